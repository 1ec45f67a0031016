// Package configfile reads the syntax of other programs' configuration files: .properties, .env, INI,
// TOML, HOCON, YAML, JSON and Terraform, including files that are embedded in them. Every value keeps its
// file and line. The package does not know what the values mean to Kafka.
package configfile

import (
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A Location is a line of a file. Line is 0 for the file as a whole.
type Location = yamltree.Location

// StartOf returns the first line of a file.
func StartOf(file string) Location { return Location{File: file, Line: 1} }

// Paths converts the name of a file in a repository to the path by which the user knows it. Only messages have such
// paths, so that no result depends on their spelling. nil leaves the names unchanged.
type Paths func(name string) string

// Of returns the path of a file.
func (p Paths) Of(name string) string {
	if p == nil {
		return name
	}
	return p(name)
}

// Show returns a location as PATH:LINE.
func (p Paths) Show(at Location) string { return Location{File: p.Of(at.File), Line: at.Line}.String() }

// A Property is a value with its fully qualified name, such as spring.kafka.producer.acks.
type Property struct {
	Name, Value string
	Location
	Profile string // expression that selects the profiles in which the property applies; "" for all
	// IsArgument reports that the property is on a command line, where it overrides all files.
	IsArgument bool
	// IsUnreadFile reports that the value is an embedded file which is invalid or exceeds a limit.
	IsUnreadFile bool
	// Basis says where a value comes from if its line does not state it, such as "default of Kafka".
	Basis   string
	IsGuess bool // the basis is only a similar name or an assumption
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

// Override joins lists, without the properties that a later list replaces.
func Override(lists ...[]Property) []Property {
	type key struct{ name, profile string }
	lastList := map[key]int{}
	count := 0
	for i, list := range lists {
		count += len(list)
		if i == 0 {
			continue
		}
		for _, p := range list {
			lastList[key{p.Name, p.Profile}] = i
		}
	}
	all := slices.Grow([]Property(nil), count)
	for i, list := range lists {
		for _, p := range list {
			if lastList[key{p.Name, p.Profile}] <= i {
				all = append(all, p)
			}
		}
	}
	return all
}

// Read returns the properties of a file in any supported syntax, for all profiles. start gives the
// name of the file and the number of the first line of text.
func Read(text string, start Location) ([]Property, error) {
	return readEmbedded(start.File, text, start, newBudget(), 0)
}

var propertiesSeparatorRegex = regex.Lazy(`(?m)^[#!]---[ \t]*$`)

// readEmbedded is like Read for a text that may be part of another file. name determines the syntax,
// and depth is the number of enclosing files.
func readEmbedded(name, text string, start Location, remaining *budget, depth int) ([]Property, error) {
	if isNested(name, text) {
		return limitProperties(readNested(text, start))
	}
	if IsYAML(name, text) {
		documents, err := readYAML(text, start, remaining)
		return flattenDocuments(documents, remaining, depth), err
	}
	documents := []string{text}
	if strings.Contains(text, "---") {
		documents = propertiesSeparatorRegex().Split(text, -1)
	}
	var lists [][]Property
	for _, document := range documents {
		found, err := readSections(name, document, start)
		if err != nil {
			return nil, err
		}
		for i := range found {
			if IsEnvVarName(found[i].Name) {
				found[i].Value = Interpolate(found[i].Value, nil)
			}
		}
		lists = append(lists, assignProfiles(found))
		start.Line += strings.Count(document, "\n")
	}
	return limitProperties(Override(lists...))
}

func limitProperties(all []Property) ([]Property, error) {
	if len(all) > maxPropertiesPerDocument {
		return nil, errors.New("the file has too many settings; the maximum is 2,000")
	}
	return all, nil
}

var yamlBlockRegex = regex.Lazy(`(?m)^( *)[\w"'%][^\s:=]*:[ \t]*(#.*)?\n(\s*(#.*)?\n)*( *- |( +)[\w"'%][^\s=]*:)`)

// IsYAML reports whether a file is YAML or JSON. The extension alone is not enough: an
// application.yml that was saved with a simulation result keeps its name, but is in .properties
// format.
func IsYAML(name, text string) bool {
	first := ""
	for line := range strings.Lines(text) {
		first = strings.TrimSpace(line)
		if first != "" && first[0] != '#' && first[0] != '!' {
			break
		}
	}
	key, _, isAssignment := strings.Cut(first, "=")
	lower := strings.ToLower(name)
	switch {
	case isNested(name, text):
		return false
	case strings.HasPrefix(first, "{"), strings.HasPrefix(first, "/*"), strings.HasPrefix(first, "//"):
		return !strings.HasSuffix(lower, ".properties") ||
			(strings.HasPrefix(first, "{") && !strings.HasPrefix(first, "{{"))
	case isAssignment && !strings.ContainsAny(strings.TrimSpace(key), " \t:{"):
		return false
	case strings.HasSuffix(lower, ".yaml"), strings.HasSuffix(lower, ".yml"), strings.HasSuffix(lower, ".json"):
		return strings.Contains(text, ":")
	}
	return yamlBlockRegex().MatchString(text)
}

// DottedName converts an environment variable such as LOG_DIRS to a property name, as Kafka's
// KafkaDockerWrapper.scala does.
func DottedName(variable string) string {
	if !strings.Contains(variable, "__") {
		return strings.ReplaceAll(strings.ToLower(variable), "_", ".")
	}
	return strings.NewReplacer("___", "-", "__", "_", "_", ".").Replace(strings.ToLower(variable))
}

// ApplicationDir returns the root folder of the application that a configuration file belongs to.
func ApplicationDir(file string) string {
	dir := path.Dir(file)
	for slices.Contains([]string{"config", "configs", "conf", "settings", "src"}, path.Base(dir)) {
		dir = path.Dir(dir)
	}
	return dir
}
