package inventory

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// This file reads the settings in the commands that start a broker. The commands are never run.

// linesOf returns the lines of all scalars below some values.
func linesOf(values ...*yamltree.Node) (lines []Property) {
	for _, n := range values {
		lines = append(lines, linesOf(n.Values()...)...)
		if n == nil || n.Kind != yamltree.Scalar {
			continue
		}
		at := n.Location()
		for line := range strings.Lines(n.Text) {
			if n.IsBlock {
				at.Line++
			}
			lines = append(lines, Property{Value: strings.TrimSpace(line), Location: at})
		}
	}
	return lines
}

// wordsOf returns the text of all scalars below some values, separated by spaces.
func wordsOf(values ...*yamltree.Node) string {
	var text strings.Builder
	for _, line := range linesOf(values...) {
		text.WriteString(line.Value + " ")
	}
	return text.String()
}

// overrideArguments returns the settings that a command passes to kafka-server-start with --override.
func overrideArguments(command ...*yamltree.Node) (found []Property) {
	follows := false
	for _, source := range linesOf(command...) {
		line := source.Value
		if follows {
			line = "--override " + line
		}
		follows = strings.HasSuffix(strings.TrimRight(line, ` \`), "--override")
		if !strings.Contains(line, "--override") || strings.HasPrefix(line, "#") {
			continue
		}
		for _, parts := range overrideFlagRegex().FindAllStringSubmatch(line, -1) {
			found = append(found, Property{Name: parts[1], Value: parts[2], Location: source.Location})
		}
	}
	return found
}

// withExports adds the KAFKA_ variables that a command exports. An export may be conditional, so a variable
// that gets a second value is unresolved, unless that value is only a default.
func withExports(variables []Property, command ...*yamltree.Node) []Property {
	previous := ""
	for _, source := range linesOf(command...) {
		line := source.Value
		for strings.Contains(line, "export") {
			parts := exportedVariableRegex().FindStringSubmatch(line)
			if parts == nil {
				break
			}
			guard := defaultExportRegex().FindStringSubmatch(previous + " " + parts[0])
			line = line[len(parts[0]):]
			p := Property{
				Name: parts[1], Value: interpolateCommand(strings.Trim(parts[2], `"'`), variables),
				Location: source.Location,
			}
			if old, isSet := configfile.Find(variables, p.Name); !isSet {
				variables = configfile.Override(variables, []Property{p})
			} else if old.Value != p.Value && !slices.Contains(guard, p.Name) {
				variables = configfile.Override(variables, unresolvedSettings(p.Location, p.Name))
			}
		}
		previous = line
	}
	return variables
}
