package inventory

import (
	"cmp"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file reads YAML in which a deployment tool fills in a few values, as with Jinja and Handlebars.
// Nothing is rendered: a value is used if it is literal or a variable that the files define.

// Private-use characters that replace {{ and }} while a template is parsed as YAML.
const (
	openMark  = "\uE000"
	closeMark = "\uE001"
)

// parseYAML returns the documents of a file, which may be a simple template.
func (r *reader) parseYAML(f File) ([]*yamltree.Node, error) {
	start := f.At(1)
	documents, err := configfile.ReadYAML(f.Text, start)
	if !errors.Is(err, configfile.ErrTemplate) {
		return documents, err
	}
	text, ok := withoutTemplateSyntax(f.Text)
	if !ok {
		return nil, err
	}
	if documents, err = configfile.ReadYAML(text, start); err != nil {
		return nil, configfile.ErrTemplate
	}
	for _, n := range documents {
		r.fillInVariables(n)
	}
	return documents, nil
}

// withoutTemplateSyntax turns a template into YAML with the same line numbers. It removes conditions and
// loops with their content. ok is false if that could remove a setting, or if the template generates structure.
func withoutTemplateSyntax(template string) (text string, ok bool) {
	lines := strings.Split(template, "\n")
	depth := 0
	for i, line := range lines {
		if depth == 0 && !clue.ContainsAny(line, "{{", "{%") {
			continue
		}
		opened := len(blockStartRegex().FindAllString(line, -1))
		trimmed := strings.TrimSpace(line)
		switch {
		case depth > 0 || opened > 0 || strings.HasPrefix(trimmed, "{%"):
			if templateStructureRegex().MatchString(line) {
				return "", false
			}
			lines[i] = ""
		case strings.HasPrefix(trimmed, "{{"):
			return "", false
		default:
			lines[i] = templateExpressionRegex().ReplaceAllStringFunc(line, func(expression string) string {
				return openMark + cmp.Or(variableIn(expression), "unknown") + closeMark
			})
		}
		depth = max(0, depth+opened-len(blockEndRegex().FindAllString(line, -1)))
	}
	// The values of a Helm template are known only after rendering.
	return strings.Join(lines, "\n"), !clue.ContainsAny(template, ".Values.", ".Release.")
}

// fillInVariables restores the marked expressions below n, and resolves them.
func (r *reader) fillInVariables(n *yamltree.Node) {
	for _, child := range n.Values() {
		r.fillInVariables(child)
	}
	if n != nil && strings.Contains(n.Text, openMark) {
		n.Text = strings.ReplaceAll(strings.ReplaceAll(n.Text, openMark, "{{ "), closeMark, " }}")
		p := r.resolveVariables(Property{Value: n.Text, Location: n.Location()}, nil)
		n.Text = p.Value
		n.File = p.File
		n.Line = p.Line
	}
}

// variableIn returns the name in an expression such as {{ name | int }}, or "" if the expression does more.
func variableIn(expression string) string {
	if !strings.HasPrefix(expression, "{{") || !strings.HasSuffix(expression, "}}") {
		return ""
	}
	parts := strings.Split(strings.Trim(expression, "{}- "), "|")
	for _, filter := range parts[1:] {
		name, _, _ := strings.Cut(strings.TrimSpace(filter), "(")
		if !slices.Contains([]string{"int", "lower", "string", "bool", "quote", "default"}, name) {
			return ""
		}
	}
	name := strings.TrimPrefix(strings.TrimSpace(parts[0]), ".")
	if strings.ContainsAny(name, " {}()[]'\":#,+*/") {
		return ""
	}
	return name
}

// resolveVariables replaces the {{ variables }} and ${VARIABLES} in a value. A value that is just one of
// the former gets its location. item is the current item of an Ansible loop, or nil.
func (r *reader) resolveVariables(p Property, item *yamltree.Node) Property {
	if strings.Contains(p.Value, "$") {
		variables, _ := r.fileAt(p.File, ".env")
		p.Value = configfile.Interpolate(p.Value, variables)
	}
	if !strings.Contains(p.Value, "{{") {
		return p
	}
	expander := configfile.Expander{Pattern: templateExpressionRegex, Budget: configfile.MaxSubstitutedBytes}
	expander.Lookup = func(match []string) (Property, bool) {
		value := configfile.ValueAt(r.evaluateJinja(match[0], p.File, item))
		return value, value.Value != ""
	}
	return expander.Expand(p)
}

func (r *reader) resolveAll(all []Property) []Property {
	for i := range all {
		all[i] = r.resolveVariables(all[i], nil)
	}
	return all
}

// findVariable returns the value of a variable that a file uses, or nil. A role's defaults have the lowest
// precedence (Ansible's "Understanding variable precedence"). The result is nil if the other
// definitions differ, because then the value depends on the host or the environment.
func (r *reader) findVariable(name, usedIn string, item *yamltree.Node) *yamltree.Node {
	keys := strings.Split(name, ".")
	if keys[0] == "item" {
		return item.Get(keys[1:]...)
	}
	var defaults, others []*yamltree.Node
	for _, definition := range r.variables[keys[0]] {
		switch value := definition.Get(keys[1:]...); {
		case value == nil:
		case !isRoleDefault(value.File):
			others = append(others, value)
		case strings.HasPrefix("/"+usedIn, roleOf(value.File)+"/") || !strings.Contains(usedIn, "roles/"):
			defaults = append(defaults, value)
		}
	}
	if slices.ContainsFunc(others, isForBrokers) {
		others = slices.DeleteFunc(others, func(n *yamltree.Node) bool { return groupOfFile(n.File) == "all" })
	}
	if len(others) == 0 {
		others = defaults
	}
	if len(others) == 0 ||
		slices.ContainsFunc(others, func(n *yamltree.Node) bool { return n.Text != others[0].Text }) {
		return nil
	}
	return others[0]
}

// groupOfFile returns the group whose variables a file in group_vars holds, or "".
func groupOfFile(file string) string {
	_, rest, _ := strings.Cut(file, "group_vars/")
	group, _, _ := strings.Cut(rest, "/")
	return strings.TrimSuffix(group, path.Ext(group))
}

// isForBrokers reports whether a variable belongs to the group of the brokers or of a stage, which overrides all.
func isForBrokers(n *yamltree.Node) bool {
	_, isStage := stage.OfName(groupOfFile(n.File))
	return isStage || brokerGroupRegex().MatchString(groupOfFile(n.File))
}

func isRoleDefault(file string) bool { return strings.Contains("/"+file, "/defaults/") }

// roleOf returns the folder of the role whose defaults are in a file, with a leading slash.
func roleOf(defaults string) string {
	role, _, _ := strings.Cut("/"+defaults, "/defaults/")
	return role
}

// collectAnsibleVariables indexes the variables of roles, inventories and playbooks. Templates and
// commands refer to them, so they are collected before any file is imported.
func (r *reader) collectAnsibleVariables() {
	for _, f := range r.files {
		r.collectInventory(f)
		if (!variablesFileRegex().MatchString(f.Path) && !clue.ContainsAny(f.Text, "- hosts:", "\n  hosts:")) ||
			strings.Contains(f.Text, "apiVersion:") {
			continue
		}
		for _, scope := range variableScopes(r.documentAt(f.Path)) {
			for _, e := range scope.Entries {
				r.variables[e.Key] = append(r.variables[e.Key], e.Value)
			}
		}
	}
}

// documentAt returns the first document of a YAML file, or nil. Importing the file reports its errors.
func (r *reader) documentAt(name string) *yamltree.Node {
	n, isCached := r.documents[name]
	f, exists := r.filesByPath[name]
	if exists && !isCached && len(f.Text) <= configfile.MaxBytes && configfile.IsYAML(name, f.Text) {
		if documents := f.Documents(); len(documents) > 0 {
			n = documents[0]
		}
		r.documents[name] = n
	}
	return n
}

// The syntax of Jinja, Handlebars and Go templates.
var (
	templateExpressionRegex = regex.Lazy(`\{\{\{?[^{}]*(?:\{\}[^{}]*)?\}?\}\}`)
	blockStartRegex         = regex.Lazy(`\{%[-+]?\s*(?:if|for)\b|\{\{~?#|\{\{-?\s*(?:if|range|with)\b`)
	blockEndRegex           = regex.Lazy(`\{%[-+]?\s*end(?:if|for)\b|\{\{~?/|\{\{-?\s*end\b`)
	templateLineRegex       = regex.Lazy(`(?m)^\s*\{[{%]`)
	// templateStructureRegex matches a line of a template without which its YAML could mean something else.
	templateStructureRegex = regex.Lazy(
		`(?i)^kind:|^\s*(?:- )?kind: *Kafka|replica|partitions|acks\b|unclean|\{%[-+]?\s*include`,
	)
)

var variablesFileRegex = regex.Lazy(`(^|/)(defaults|vars|group_vars|host_vars)[/.]|inventory|hosts`)

// Patterns for the command of a container.
var (
	overrideFlagRegex     = regex.Lazy(`--override[\s=\\]+["']?([a-z.]+)=["']?([^\s"']*)`)
	exportedVariableRegex = regex.Lazy(`^(?:[^#]*?[\s;&"'])?export\s+(KAFKA_\w+)=("[^"]*"|'[^']*'|[^\s;&]*)`)
	defaultExportRegex    = regex.Lazy(`\[ -z "?\$+\{?(\w+)\}?"? \]+;? (?:then|&&) export \S+$`)
	clientToolRegex       = regex.Lazy(`kafka-(console|producer|consumer|verifiable|mirror|topics|configs|acls)[-. ]|` +
		`connect-(distributed|standalone|mirror)|zookeeper-server-start|^(sleep|tail) `)
)

// Patterns for the commands that create topics outside a shell script.
var (
	topicOptionRegex = regex.Lazy(
		`--(topic|partitions|replication-factor|config|entity-name|add-config)["']?(?:[\s=,\\]+(?:- +)?)((?:\{\{[^}]*\}\}|[^\s;&\\])+)`,
	)
	envPairRegex = regex.Lazy(`name: *["']?(\w+)["']?\s+value: *["']?([^\s"']+)`)
)
