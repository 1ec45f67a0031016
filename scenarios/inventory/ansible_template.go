package inventory

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/configfile"
)

// importAnsibleTemplate imports a Jinja template of server.properties, and reports whether f is
// one. The template is not rendered: a value is used if it is literal or a single variable.
func (r *reader) importAnsibleTemplate(f File) bool {
	if path.Ext(f.Path) != ".j2" || strings.Contains(path.Base(f.Path), ".y") {
		return false
	}
	all, err := configfile.ReadProperties(withoutJinjaBlocks(f.Text), configfile.Location{File: f.Path, Line: 1})
	if err != nil || !isBrokerConfig(all) {
		return false
	}
	if regexp.MustCompile(`(?m)^\s*\{\{`).MatchString(f.Text) {
		r.note(configfile.Location{File: f.Path}, false, "the template generates settings from a variable; they are read only if its name starts with kafka_")
	}
	r.addServerProperties(f, r.resolveAnsibleVariables(all))
	return true
}

// withoutJinjaBlocks removes the statements of a template, and makes the value of each setting
// inside a condition or loop unresolved. It keeps the line numbers.
func withoutJinjaBlocks(text string) string {
	start, end := regexp.MustCompile(`\{%[-+]?\s*(if|for)\b`), regexp.MustCompile(`\{%[-+]?\s*end(if|for)\b`)
	lines, depth := strings.Split(text, "\n"), 0
	for i, line := range lines {
		name, _, isSetting := strings.Cut(line, "=")
		switch {
		case !isSetting || strings.Contains(name, "{"):
			lines[i] = ""
		case depth > 0 || strings.Contains(line, "{%"):
			lines[i] = name + "=" + unresolvedValue
		}
		depth += len(start.FindAllString(line, -1)) - len(end.FindAllString(line, -1))
	}
	return strings.Join(lines, "\n")
}

// resolveAnsibleVariables replaces each value of the form {{ name }} with the value and location of
// that variable.
func (r *reader) resolveAnsibleVariables(all []Property) []Property {
	reference := regexp.MustCompile(`^\{\{\s*([\w.]+)\s*(\|\s*(int|lower|string|bool|default\([^)]*\))\s*)*\}\}$`)
	for i, p := range all {
		if parts := reference.FindStringSubmatch(strings.TrimSpace(p.Value)); parts != nil {
			if variable := r.ansibleVariable(parts[1], p.File); variable.Value != "" {
				all[i].Value, all[i].Location = variable.Value, variable.Location
			}
		}
	}
	return all
}

// ansibleVariable returns the value of a variable that a file uses. A role's defaults have the lowest
// precedence (Ansible's "Understanding variable precedence"). The result is missing if the other
// definitions differ, because then the value depends on the host or the playbook.
func (r *reader) ansibleVariable(name, usedIn string) Property {
	var defaults, others []Property
	for _, scope := range r.ansibleScopes {
		p := configfile.PropertyOf(scope.Get(strings.Split(name, ".")...), name)
		switch {
		case p.Value == "":
		case path.Base(path.Dir(p.File)) != "defaults":
			others = append(others, p)
		case sharedPathLength(p.File, usedIn) >= strings.Count(p.File, "/")-1 || !strings.Contains(usedIn, "roles/"):
			defaults = append(defaults, p)
		}
	}
	if len(others) == 0 {
		others = defaults
	}
	if slices.ContainsFunc(others, func(p Property) bool { return p.Value != others[0].Value }) {
		return Property{}
	}
	return firstPresent(others...)
}

// collectAnsibleScopes finds the maps that may define variables. Templates and commands refer to
// them, so they are collected before any file is imported.
func (r *reader) collectAnsibleScopes() {
	isVariablesFile := regexp.MustCompile(`(^|/)(defaults|vars|group_vars|host_vars)[/.]|inventory|hosts`)
	for _, f := range r.files {
		if !isVariablesFile.MatchString(f.Path) && !strings.Contains(f.Text, " hosts:") || len(f.Text) > configfile.MaxBytes || !configfile.IsYAML(f.Path, f.Text) {
			continue
		}
		documents, _ := configfile.ReadYAML(f.Text, configfile.Location{File: f.Path, Line: 1}) // Importing the file reports its errors.
		for _, n := range documents {
			r.ansibleScopes = append(r.ansibleScopes, variableScopes(n)...)
		}
	}
}
