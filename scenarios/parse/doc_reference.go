package parse

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// Reference returns the Markdown documentation of the keys at a path of a scenario file, such as
// faults.kind or producers.config.acks. An empty path selects the whole file. The text is
// generated from the parser's own key tables.
func Reference(path string) (string, error) {
	current := scenarioSchema(&rawScenario{}).toJSONSchema()
	doc := ""
	walked := ""
	for key := range strings.SplitSeq(path, ".") {
		if path == "" {
			break
		}
		next := current.property(key)
		if next == nil {
			if tables := settingTables(strings.TrimSuffix(walked, ".")); walked != "" && tables != "" {
				return describeSetting(tables, strings.TrimPrefix(path, walked))
			}
			known := current.propertyNames()
			if len(known) == 0 {
				return "", fmt.Errorf("%s has no nested keys", strings.TrimSuffix(walked, "."))
			}
			hint := settingPathHint(settingAtEndOf(path), func(section string) string { return section })
			return "", fmt.Errorf("unknown key %s%s; %s",
				walked, key, cmp.Or(hint, didYouMean(key, known, "known keys")))
		}
		current = next
		doc = next.Description
		walked += key + "."
	}
	var out strings.Builder
	if doc != "" {
		fmt.Fprintf(&out, "`%s`: %s\n\nValue: %s\n", path, doc, current.describeType())
	}
	current.writeKeyTables(&out, path)
	out.WriteString(referenceAppendix(path))
	return strings.TrimLeft(out.String(), "\n"), nil
}

// selfAndAlternativeSchemas returns s and, recursively, its anyOf alternatives and the schemas of
// its list items.
func (s *jsonSchema) selfAndAlternativeSchemas() []*jsonSchema {
	all := []*jsonSchema{s}
	for _, variant := range s.OneOf {
		all = append(all, variant.selfAndAlternativeSchemas()...)
	}
	if s.Items != nil {
		all = append(all, s.Items.selfAndAlternativeSchemas()...)
	}
	return all
}

func (s *jsonSchema) property(key string) *jsonSchema {
	for _, f := range s.selfAndAlternativeSchemas() {
		if p := f.Properties[key]; p != nil {
			return p
		}
	}
	return nil
}

func (s *jsonSchema) propertyNames() []string {
	var all []string
	for _, f := range s.selfAndAlternativeSchemas() {
		all = append(all, slices.Sorted(maps.Keys(f.Properties))...)
	}
	return all
}

// writeKeyTables writes a Markdown table of the keys of a map, and one for each nested map.
func (s *jsonSchema) writeKeyTables(out *strings.Builder, path string) {
	for _, f := range s.selfAndAlternativeSchemas() {
		if len(f.Properties) == 0 {
			continue
		}
		if path != "" {
			fmt.Fprintf(out, "\n### `%s`\n", path)
		}
		out.WriteString("\n| Key | Value | Description |\n|---|---|---|\n")
		names := slices.Sorted(maps.Keys(f.Properties))
		names = slices.DeleteFunc(names, f.isCamelCaseAlias)
		for _, name := range names {
			p := f.Properties[name]
			requiredMark := ""
			if slices.Contains(f.Required, name) {
				requiredMark = " **(required)**"
			}
			fmt.Fprintf(out, "| `%s` | %s | %s%s |\n",
				name, p.describeType(), strings.ReplaceAll(p.Description, "|", `\|`), requiredMark)
		}
		for _, name := range names {
			f.Properties[name].writeKeyTables(out, strings.TrimPrefix(path+"."+name, "."))
		}
	}
}

// isCamelCaseAlias reports whether name is the Kubernetes spelling of another, lower-case key.
func (s *jsonSchema) isCamelCaseAlias(name string) bool {
	if name == strings.ToLower(name) {
		return false
	}
	return slices.ContainsFunc(slices.Sorted(maps.Keys(s.Properties)), func(other string) bool {
		return other == strings.ToLower(other) && s.Properties[other].Description == s.Properties[name].Description
	})
}

// describeType returns a phrase such as "a whole number" for the kind of value that the schema
// accepts.
func (s *jsonSchema) describeType() string {
	switch {
	case s.typeName != "":
		return s.typeName
	case len(s.Enum) > 0:
		return "`" + strings.Join(s.Enum, "`, `") + "`"
	case s.Type == "array":
		return "a list"
	case s.Type == "object":
		return "a map"
	}
	var all []string
	add := func(words string) {
		if words != "" && !slices.Contains(all, words) {
			all = append(all, words)
		}
	}
	for _, variant := range s.OneOf {
		if variant.Maximum != nil && variant.Minimum != nil && *variant.Minimum == *variant.Maximum {
			continue // Skip the alternative that only allows a 0 without a unit.
		}
		add(variant.describeType())
	}
	for _, kind := range dimensions {
		if s.Pattern != "" && strings.Contains(s.Pattern, kind.SchemaRegexp) {
			add(kind.DisplayName)
		}
	}
	switch {
	case len(all) > 0:
	case len(s.Types) > 0 && s.Pattern == "" && s.MinLength == 0:
		return "a value"
	case len(s.Types) > 0 || s.Type == "string":
		return "text"
	default:
		return map[string]string{"integer": "a whole number", "number": "a number", "boolean": "`true`, `false`"}[s.Type]
	}
	return strings.Join(all, " or ")
}

// referenceAppendix returns the extra tables that apply to path: fault kinds, units, metrics,
// hardware profiles and Kafka settings.
func referenceAppendix(path string) string {
	var out strings.Builder
	if path == "" || path == "faults" || path == "faults.kind" {
		writeFaultKindTable(&out)
	}
	if path == "" {
		out.WriteString("\n### Units\n\n| Value | Units | Example |\n|---|---|---|\n")
		for _, kind := range dimensions {
			fmt.Fprintf(&out, "| %s | %s | `%s` |\n", kind.DisplayName, kind.UnitListText, kind.ExampleValue)
		}
	}
	if path == "" || path == "objectives" {
		writeMetricTable(&out)
	}
	if path == "" || path == "cluster.hardware" {
		writeHardwareTable(&out)
	}
	return out.String() + settingTables(path)
}

// settingTables returns the tables of the Kafka settings that a config key accepts, or "" for any other key.
func settingTables(path string) string {
	var out strings.Builder
	for _, p := range configSections {
		if configPath := p.key + ".config"; path == "" || path == configPath {
			fmt.Fprintf(&out, "\n### Kafka settings in `%s`\n\n", configPath)
			kafkaconfig.WriteSettingsReference(&out, p.scope)
		}
	}
	if path == "" || path == "producers.config" || path == "consumers.config" {
		out.WriteString("\n### Settings of `client: librdkafka`\n\n")
		kafkaconfig.WriteLibrdkafkaReference(&out)
		for _, library := range kafkaconfig.ClientLibraries {
			if library.HasOwnNames() {
				fmt.Fprintf(&out, "\n### Settings of `client: %s`\n\n", library.Name())
				kafkaconfig.WriteLibraryReference(&out, library)
			}
		}
	}
	return out.String()
}

func writeFaultKindTable(out *strings.Builder) {
	out.WriteString("\n### Kinds of faults\n\n| `kind` | Effect | Targets | Required keys |\n|---|---|---|---|\n")
	for _, kind := range scenario.AllFaultKinds {
		traits := kind.Traits()
		rule := traits.YAMLSyntax
		var targets []string
		for _, t := range rule.AllowedTargets {
			targets = append(targets, "`"+t.String()+"`")
			if t == scenario.TargetGroupMember {
				targets = append(targets, "`members of GROUP`")
			}
		}
		if rule.AllowsBetweenKey {
			targets = append(targets, "or `between: [[…], […]]`")
		}
		fmt.Fprintf(out, "| `%s` | %s | %s | %s |\n",
			traits.Name, traits.Description, strings.Join(targets, ", "), strings.Join(rule.RequiredKeys, ", "))
	}
}

// writeMetricTable writes a Markdown table of the metrics that objectives can use.
func writeMetricTable(out *strings.Builder) {
	out.WriteString("\n### Metrics\n\n| Metric | Unit | Kind | Description |\n|---|---|---|---|\n")
	for _, m := range scenario.Metrics {
		fmt.Fprintf(out, "| `%s` | %s | %s | %s |\n", m.Name, m.Unit, m.Kind, m.Description)
	}
}

// writeHardwareTable writes a Markdown table of the hardware profiles, each with the first sentence
// of its file.
func writeHardwareTable(out *strings.Builder) {
	out.WriteString("\n### Hardware profiles\n\n| `hardware` | Description |\n|---|---|\n")
	for _, name := range hardware.ProfileNames() {
		text, err := hardware.ProfileYAML(name)
		if err != nil {
			panic("parse: an embedded profile cannot be read: " + err.Error())
		}
		first, _, _ := strings.Cut(strings.ReplaceAll(string(text), "\n# ", " "), "\n")
		first, _, _ = strings.Cut(strings.TrimPrefix(first, "# "), ". ")
		fmt.Fprintf(out, "| `%s` | %s |\n", name, first)
	}
	fmt.Fprintf(
		out, "\nYou can also use any instance type that `kafkasim plan` offers. It has its local disks, "+
			"or a volume (gp3 on AWS) with baseline throughput, which has no size limit unless `disk` is set: `%s`.\n",
		strings.Join(scenario.HardwareNames[len(hardware.ProfileNames()):], "`, `"),
	)
	fmt.Fprintf(
		out, "\nA map overrides values of a profile, as in `{profile: m7g.xlarge, disk: 2 TB, disk_write: 500 MB/s, "+
			"disk_read: 500 MB/s}`. Its keys are `%s`.\n",
		strings.Join(scenario.HardwareKeys, "`, `"),
	)
}

var dimensions = []quantity.Dimension{
	quantity.DurationDimension, quantity.SizeDimension, quantity.EventRateDimension, quantity.ByteRateDimension,
}

// Paths returns the override path of every leaf value in a scenario file, in file order.
func Paths(source []byte) []string {
	root := loadYAML(newParser("", Options{}, ""), source, position{})
	if root == nil {
		return nil
	}
	var all []string
	var walk func(n *node, path string)
	walk = func(n *node, path string) {
		for _, e := range n.Entries {
			walk(e.Value, path+e.Key+".")
		}
		for i, item := range n.Items {
			walk(item, path+cmp.Or(scenariotree.EntryName(item), strconv.Itoa(i))+".")
		}
		if len(n.Entries)+len(n.Items) == 0 && path != "" {
			all = append(all, path[:len(path)-1])
		}
	}
	walk(root, "")
	return all
}
