// Package configfile reads the syntax of other programs' configuration files: .properties, .env, INI,
// YAML, JSON and Terraform, including files that are embedded in them. Every value keeps its file and
// line. The package does not know what the values mean to Kafka.
package configfile

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// MaxBytes is the size of the largest configuration file that is read.
const MaxBytes = 1 << 20

// A Location is a line of a file. Line is 0 for the file as a whole.
type Location struct {
	File string
	Line int
}

// String returns the location as FILE:LINE.
func (l Location) String() string {
	if l.Line == 0 {
		return l.File
	}
	return fmt.Sprintf("%s:%d", l.File, l.Line)
}

// A Property is a value with its fully qualified name, such as spring.kafka.producer.acks.
type Property struct {
	Name, Value string
	Location
	Profile string // expression that selects the profiles in which the property applies; "" for all
	// IsArgument reports that the property is on a command line, where it overrides all files.
	IsArgument bool
}

// Find returns the last property that has one of the names.
func Find(all []Property, names ...string) (Property, bool) {
	for _, p := range slices.Backward(all) {
		if slices.Contains(names, p.Name) {
			return p, true
		}
	}
	return Property{}, false
}

// Override returns base followed by overrides, without the properties that an override replaces.
func Override(base, overrides []Property) []Property {
	type key struct{ name, profile string }
	replaced := make(map[key]bool, len(overrides))
	for _, p := range overrides {
		replaced[key{p.Name, p.Profile}] = true
	}
	return append(slices.DeleteFunc(slices.Clone(base), func(p Property) bool { return replaced[key{p.Name, p.Profile}] }), overrides...)
}

// Read returns the properties of a file in any supported syntax, for all profiles. start gives the
// name of the file and the number of the first line of text.
func Read(text string, start Location) ([]Property, error) {
	return readEmbedded(start.File, text, start, 0)
}

// readEmbedded is like Read for a text that may be part of another file. name determines the syntax,
// and depth is the number of enclosing files.
func readEmbedded(name, text string, start Location, depth int) (all []Property, err error) {
	if IsYAML(name, text) {
		documents, err := ReadYAML(text, start)
		return flattenDocuments(documents, depth), err
	}
	for _, document := range regexp.MustCompile(`(?m)^[#!]---[ \t]*$`).Split(text, -1) {
		found, err := readSections(name, document, start)
		if err != nil {
			return nil, err
		}
		for i := range found {
			if IsEnvVarName(found[i].Name) {
				found[i].Value = Interpolate(found[i].Value, nil)
			}
		}
		all, start.Line = Override(all, assignProfiles(found)), start.Line+strings.Count(document, "\n")
		if len(all) > maxPropertiesPerDocument {
			return nil, errors.New("the file has too many settings; the maximum is 2,000")
		}
	}
	return all, nil
}

// IsYAML reports whether a file is YAML or JSON. The extension alone is not enough: an
// application.yml that was saved with a simulation result keeps its name, but is in .properties
// format.
func IsYAML(name, text string) bool {
	first := ""
	for line := range strings.Lines(text) {
		if first = strings.TrimSpace(line); first != "" && first[0] != '#' && first[0] != '!' {
			break
		}
	}
	key, _, isAssignment := strings.Cut(first, "=")
	lower := strings.ToLower(name)
	switch {
	case strings.HasPrefix(first, "{"), strings.HasPrefix(first, "/*"), strings.HasPrefix(first, "//"):
		return !strings.HasSuffix(lower, ".properties") || strings.HasPrefix(first, "{") && !strings.HasPrefix(first, "{{")
	case isAssignment && !strings.ContainsAny(strings.TrimSpace(key), " \t:{"):
		return false
	case strings.HasSuffix(lower, ".yaml"), strings.HasSuffix(lower, ".yml"), strings.HasSuffix(lower, ".json"):
		return strings.Contains(text, ":")
	}
	return regexp.MustCompile(`(?m)^( *)[\w"'%][^\s:=]*:[ \t]*(#.*)?\n(\s*(#.*)?\n)*( *- |( +)[\w"'%][^\s=]*:)`).MatchString(text)
}
