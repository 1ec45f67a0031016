package inventory

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// importAnsibleTemplate imports a Jinja template of server.properties, and reports whether f is
// one. The template is not rendered: a value is used if it is literal or a simple expression.
func (r *reader) importAnsibleTemplate(f File) bool {
	if !isJinjaFile(f.Path) || strings.Contains(path.Base(f.Path), ".y") {
		return false
	}
	all, err := configfile.ReadProperties(withoutJinjaBlocks(f.Text), f.At(1))
	if err != nil || !isBrokerConfig(all) {
		return false
	}
	if generatesSettings(f.Text) {
		r.note(f.At(0), false,
			"the template generates settings from a variable; they are read only if its name starts with kafka_")
	}
	r.addServerProperties(f, r.resolveAll(all))
	return true
}

// generatesSettings reports whether a template has settings whose names it does not show.
func generatesSettings(template string) bool {
	for line := range strings.Lines(template) {
		name, _, _ := strings.Cut(line, "=")
		if (strings.Contains(name, "{{") && !strings.HasPrefix(name, "#")) || strings.Contains(name, "{% include") {
			return true
		}
	}
	return false
}

// withoutJinjaBlocks removes the statements of a template, and makes the value of each setting
// inside a condition or loop unresolved. It keeps the line numbers.
func withoutJinjaBlocks(text string) string {
	lines := strings.Split(text, "\n")
	depth := 0
	for i, line := range lines {
		name, _, isSetting := strings.Cut(line, "=")
		switch {
		case !isSetting || strings.Contains(name, "{"):
			lines[i] = ""
		case depth > 0 || strings.Contains(line, "{%"):
			lines[i] = name + "=" + unresolvedValue
		}
		depth += len(blockStartRegex().FindAllString(line, -1)) - len(blockEndRegex().FindAllString(line, -1))
	}
	return strings.Join(lines, "\n")
}

// completeWithTemplate applies a template to the cluster that a role's variables describe. A variable
// that is named after a setting has no effect unless the template has that setting.
func (c *Cluster) completeWithTemplate(template *Cluster, showsAllSettings bool) {
	variables := c.Settings
	written := slices.DeleteFunc(slices.Clone(template.Settings), func(p Property) bool {
		_, isSet := configfile.Find(variables, p.Name)
		return isSet && strings.ContainsAny(p.Value, "${") // The variable with the setting's name is the better source.
	})
	c.Settings = configfile.Override(variables, written)
	c.addIneffective(template.Ineffective...)
	if !showsAllSettings {
		return
	}
	for _, p := range variables {
		_, isUsed := configfile.Find(template.Settings, p.Name)
		if !isUsed && kafkaconfig.IsDurabilitySetting(p.Name) {
			c.Settings = slices.DeleteFunc(c.Settings, func(other Property) bool { return other == p })
			reason := "the template " + path.Base(template.File) + " does not have this setting"
			c.addIneffective(IneffectiveSetting{Property: p, KafkaName: p.Name, Reason: reason})
		}
	}
}

// checkAnsibleVariables finds the variables of a cluster that no expression uses. Beside a template, their effect is
// unknown. Without one, a role outside the files probably reads them.
func (r *reader) checkAnsibleVariables(c *Cluster) {
	for _, p := range c.Settings {
		variable, isVariable := r.ledger.variables[p.Location]
		if !isVariable {
			continue
		}
		if variable.Key == "kafka_broker_custom_properties" && c.controllers == nil && c.Controllers.Value != "" {
			c.setControllerSettings(unresolvedSettings(c.Controllers.Location, minISRSetting), nil)
		}
		if !variable.Value.IsMap() {
			c.VariableLines = append(c.VariableLines, p.Location)
		}
		if r.isAnsibleVariableUsed(variable.Key) {
			continue
		}
		c.OpaqueLines = append(c.OpaqueLines, p.Location)
		if kafkaconfig.IsDurabilitySetting(p.Name) && slices.ContainsFunc(c.Files, isJinjaFile) {
			r.note(p.Location, true, "no template uses the variable %s, so it may have no effect", variable.Key)
		}
	}
}

// isAnsibleVariableUsed reports whether cp-ansible or an expression in the files reads a variable.
func (r *reader) isAnsibleVariableUsed(name string) bool {
	use, err := regexp.Compile(`\{[{%](?:[^}]|[^%}]\}[^}])*\b` + regexp.QuoteMeta(name) + `\b`)
	return name == "kafka_broker_custom_properties" || (err == nil && slices.ContainsFunc(r.files, func(f File) bool {
		return strings.Contains(f.Text, name) && use.MatchString(f.Text)
	}))
}

func isJinjaFile(name string) bool { return path.Ext(name) == ".j2" }
