package parse

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// An application's configuration can be a .properties file, an application.yml or a list of
// environment variables. Each format is flattened into properties with fully qualified names.

// maxProperties limits the number of properties in an application's configuration file.
const maxProperties = 2_000

// loadProperties parses a configuration file in any supported format. On failure it reports a
// problem and returns false.
func (r *parser) loadProperties(name string, source []byte, pos position) (all []property, ok bool) {
	if len(source) > yamltree.MaxSourceBytes {
		r.errorf(pos, "file: %s has %d bytes; the maximum for a settings file is 1 MiB", name, len(source))
		return nil, false
	}
	text := timeseries.DecodeText(source)
	read, separator := r.parsePropertiesDocument, regexp.MustCompile(`^[#!]---\s*$`)
	if isYAML(name, text) {
		read, separator = r.parseYAMLDocument, regexp.MustCompile(`^(---(\s.*)?|\.\.\.)$`)
	}
	for _, part := range splitKeepingLineNumbers(text, separator) {
		found, ok := read(name, part, pos)
		if !ok {
			return nil, false
		}
		found = prefixWithProfile(found)
		all = slices.DeleteFunc(all, func(before property) bool { // Drop the properties that this later document overrides.
			return slices.ContainsFunc(found, func(p property) bool { return p.name == before.name })
		})
		if all = append(all, found...); len(all) > maxProperties {
			r.errorf(pos, "file: %s has too many settings; the maximum is %s", name, quantity.FormatInt(maxProperties))
			return nil, false
		}
	}
	for i := range all { // Strip the prefix of a named Spring Cloud Stream binder from each name.
		all[i].name = regexp.MustCompile(`^spring\.cloud\.stream\.binders\.[^.]+\.environment\.`).ReplaceAllString(all[i].name, "")
	}
	all, skippedProfiles := selectProductionProfile(all)
	if len(skippedProfiles) > 0 {
		pos.importedFrom = name
		r.minorWarnings = append(r.minorWarnings, positionedMessage{pos, "these profiles are ignored, because their names do not suggest production: " + strings.Join(skippedProfiles, ", ")})
	}
	return all, true
}

// splitKeepingLineNumbers splits text into documents. Each is padded with leading empty lines, so
// that line numbers match the file.
func splitKeepingLineNumbers(text string, separator *regexp.Regexp) []string {
	lines := strings.Split(text, "\n")
	var all []string
	start := 0
	for i, line := range lines {
		if separator.MatchString(line) {
			all = append(all, strings.Repeat("\n", start)+strings.Join(lines[start:i], "\n"))
			start = i + 1
		}
	}
	return append(all, strings.Repeat("\n", start)+strings.Join(lines[start:], "\n"))
}

func (r *parser) parsePropertiesDocument(name, text string, pos position) ([]property, bool) {
	all, err := readProperties([]byte(text))
	if err != nil {
		r.errorf(pos, "file: %s, %v", name, err)
	}
	return all, err == nil
}

// parseYAMLDocument flattens one document of a YAML file into properties.
func (r *parser) parseYAMLDocument(name, text string, pos position) ([]property, bool) {
	// Quote Maven's @name@ placeholders, which are not valid YAML.
	text = regexp.MustCompile(`(?m)(:\s+)(@[\w.-]+@)\s*$`).ReplaceAllString(text, `$1"$2"`)
	inner := &parser{fileName: name}
	root := loadYAML(inner, []byte(text), position{})
	for _, p := range inner.sortedProblems() {
		r.errorf(pos, "%s", p.Error())
	}
	if root == nil || len(inner.problems) > 0 {
		return nil, false
	}
	return root.flattenToProperties("", nil), true
}

// isYAML reports whether a file is YAML or JSON. The extension alone is not enough: an
// application.yml that was saved with a simulation result keeps its name, but is in .properties
// format.
func isYAML(name, text string) bool {
	text = regexp.MustCompile(`(?m)^\s*([#!].*)?$\n?`).ReplaceAllString(text, "")
	hasYAMLExtension := regexp.MustCompile(`(?i)\.(ya?ml|json)$`).MatchString(name)
	nested := regexp.MustCompile(`(?m)^( *)[\w"'%][^\s:=]*:[ \t]*(#.*)?\n( *- |( +)[\w"'%][^\s=]*:)`)
	switch {
	case regexp.MustCompile(`\A\s*[^\s:={]+\s*=`).MatchString(text):
		return false
	case strings.HasPrefix(strings.TrimSpace(text), "{"):
		return true
	}
	return hasYAMLExtension && strings.Contains(text, ":") || nested.MatchString(text)
}

// flattenToProperties appends each value of the YAML tree n to the slice all, as a property with a
// dotted name. A container's environment variable keeps its own name, regardless of nesting.
func (n *node) flattenToProperties(name string, all []property) []property {
	switch n.kind {
	case scalarNode:
		if variable, value, ok := strings.Cut(n.text, "="); ok && isEnvVarName(variable) && strings.HasSuffix(name, "]") {
			return append(all, property{variable, value, n.pos.line})
		}
		value := strings.TrimSpace(n.text)
		if boolean := map[string]string{"yes": "true", "on": "true", "no": "false", "off": "false"}[strings.ToLower(value)]; boolean != "" && !n.quoted {
			value = boolean // Convert yes, no, on and off to booleans, as YAML 1.1 does.
		}
		return append(all, property{name, value, n.pos.line})
	case mapNode:
		if variable, value := n.get("name"), n.get("value"); variable != nil && value != nil && isEnvVarName(variable.text) {
			return value.flattenToProperties(variable.text, all) // Treat a Kubernetes env entry (name and value) as one variable.
		}
		for _, e := range n.entries {
			fullName := strings.TrimPrefix(name+"."+e.key, ".")
			if isEnvVarName(e.key) && strings.Contains(e.key, "_") {
				fullName = e.key
			}
			all = e.value.flattenToProperties(fullName, all)
		}
	case listNode:
		if words, ok := n.scalarItems(); ok {
			return append(all, property{name, strings.Join(words, ","), n.pos.line})
		}
		for i, item := range n.items {
			all = item.flattenToProperties(name+"["+strconv.Itoa(i)+"]", all)
		}
	case emptyNode:
	}
	return all
}

// scalarItems returns the items of a list if all of them are scalars and none assigns an
// environment variable.
func (n *node) scalarItems() (words []string, ok bool) {
	for _, item := range n.items {
		if before, _, _ := strings.Cut(item.text, "="); item.kind != scalarNode || isEnvVarName(before) {
			return nil, false
		}
		words = append(words, item.text)
	}
	return words, true
}

// prefixWithProfile prefixes the properties of a Spring profile document with the profile name, in
// Quarkus syntax: %prod.kafka.acks.
func prefixWithProfile(part []property) []property {
	for _, p := range part {
		if name := strings.ReplaceAll(p.name, "-", ""); name == "spring.config.activate.onprofile" || name == "spring.profiles" {
			for i := range part {
				part[i].name = "%" + p.value + "." + part[i].name
			}
			return part
		}
	}
	return part
}

// selectProductionProfile returns the properties that apply in production, where the production
// profile overrides the shared properties. It also returns the other profiles that contain Kafka
// settings.
func selectProductionProfile(all []property) (effective []property, skippedProfiles []string) {
	var production []property
	for _, p := range all {
		before, name, _ := strings.Cut(p.name, ".")
		profile, ok := strings.CutPrefix(before, "%")
		if !ok {
			effective = append(effective, p)
			continue
		}
		p.name = name
		if regexp.MustCompile(`(?i)^\W*(prod|production|prd|live|default)\b|\bprod\b|^!(dev|test|local)`).MatchString(profile) {
			production = append(production, p)
		} else if regexp.MustCompile(`(?i)kafka|mp\.messaging`).MatchString(name) && !slices.Contains(skippedProfiles, profile) {
			skippedProfiles = append(skippedProfiles, profile)
		}
	}
	for _, p := range production {
		effective = slices.DeleteFunc(effective, func(before property) bool { return before.name == p.name })
		effective = append(effective, p)
	}
	return effective, skippedProfiles
}
