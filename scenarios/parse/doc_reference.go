package parse

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Reference tells in Markdown what may stand at a path of a scenario file, as in faults.kind; of the
// whole file where the path is empty. It is made from the tables that the parser reads files with.
func Reference(path string) (string, error) {
	at, doc := scenarioShape(&fileScenario{}).schema(), ""
	walked := ""
	for key := range strings.SplitSeq(path, ".") {
		if path == "" {
			break
		}
		next := at.property(key)
		if next == nil {
			known := at.keys()
			if len(known) == 0 {
				return "", fmt.Errorf("%s has no keys below it", strings.TrimSuffix(walked, "."))
			}
			return "", fmt.Errorf("there is no key %s%s; %s", walked, key, didYouMean(key, known, "known keys"))
		}
		at, doc = next, next.Description
		walked += key + "."
	}
	var out strings.Builder
	if doc != "" {
		fmt.Fprintf(&out, "`%s`: %s\n\nValue: %s\n", path, doc, at.words())
	}
	at.sections(&out, path)
	out.WriteString(particulars(path))
	return strings.TrimLeft(out.String(), "\n"), nil
}

// forms are the schema and its alternatives, those of a list's entries among them.
func (s *schema) forms() []*schema {
	all := []*schema{s}
	for _, one := range s.OneOf {
		all = append(all, one.forms()...)
	}
	if s.Items != nil {
		all = append(all, s.Items.forms()...)
	}
	return all
}

func (s *schema) property(key string) *schema {
	for _, f := range s.forms() {
		if p := f.Properties[key]; p != nil {
			return p
		}
	}
	return nil
}

func (s *schema) keys() []string {
	var all []string
	for _, f := range s.forms() {
		all = append(all, slices.Sorted(maps.Keys(f.Properties))...)
	}
	return all
}

// sections write a table of the keys of a map, and of each map below it.
func (s *schema) sections(out *strings.Builder, path string) {
	for _, f := range s.forms() {
		if len(f.Properties) == 0 {
			continue
		}
		if path != "" {
			fmt.Fprintf(out, "\n### `%s`\n", path)
		}
		out.WriteString("\n| key | value | meaning; default |\n|---|---|---|\n")
		names := slices.Sorted(maps.Keys(f.Properties))
		names = slices.DeleteFunc(names, f.otherName)
		for _, name := range names {
			p := f.Properties[name]
			must := ""
			if slices.Contains(f.Required, name) {
				must = " **(required)**"
			}
			fmt.Fprintf(out, "| `%s` | %s | %s%s |\n", name, p.words(), strings.ReplaceAll(p.Description, "|", `\|`), must)
		}
		for _, name := range names {
			f.Properties[name].sections(out, strings.TrimPrefix(path+"."+name, "."))
		}
	}
}

// otherName reports whether a key in Kubernetes' spelling is only another name of one in ours.
func (s *schema) otherName(name string) bool {
	if name == strings.ToLower(name) {
		return false
	}
	return slices.ContainsFunc(slices.Sorted(maps.Keys(s.Properties)), func(other string) bool {
		return other == strings.ToLower(other) && s.Properties[other].Description == s.Properties[name].Description
	})
}

// words say what kind of value a schema asks for.
func (s *schema) words() string {
	switch {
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
	for _, one := range s.OneOf {
		if one.Maximum != nil && one.Minimum != nil && *one.Minimum == *one.Maximum {
			continue // the zero that needs no unit
		}
		add(one.words())
	}
	for _, kind := range []quantity.Kind{quantity.DurationKind(), quantity.SizeKind(), quantity.RateKind(), quantity.ByteRateKind()} {
		if s.Pattern != "" && strings.Contains(s.Pattern, kind.Pattern) {
			add(kind.Noun)
		}
	}
	if len(all) == 0 {
		switch {
		case len(s.Types) > 0 && s.Pattern == "" && s.MinLength == 0:
			add("a value")
		case len(s.Types) > 0:
			add("text")
		}
		switch s.Type {
		case "integer":
			add("a whole number")
		case "number":
			add("a number")
		case "boolean":
			add("`true`, `false`")
		case "string":
			add("text")
		}
	}
	return strings.Join(all, " or ")
}

// particulars are what a table of keys has no room for.
func particulars(path string) string {
	var out strings.Builder
	if path == "" || path == "faults" || path == "faults.kind" {
		kindTable(&out)
	}
	if path == "" {
		out.WriteString("\n### Units\n\n| value | units | example |\n|---|---|---|\n")
		for _, kind := range []quantity.Kind{quantity.DurationKind(), quantity.SizeKind(), quantity.RateKind(), quantity.ByteRateKind()} {
			fmt.Fprintf(&out, "| %s | %s | `%s` |\n", kind.Noun, kind.UnitList, kind.Example)
		}
	}
	if path == "" || path == "objectives" {
		metricTable(&out)
	}
	if path == "" || path == "cluster.hardware" {
		hardwareTable(&out)
	}
	for _, p := range []struct {
		path  string
		place kafkaconfig.Scope
	}{
		{"cluster.config", kafkaconfig.BrokerScope}, {"topics.config", kafkaconfig.TopicScope}, {"producers.config", kafkaconfig.ProducerScope}, {"consumers.config", kafkaconfig.ConsumerScope},
	} {
		if path == "" || path == p.path {
			fmt.Fprintf(&out, "\n### Settings of Kafka in `%s`\n\n", p.path)
			kafkaconfig.WriteReference(&out, p.place)
		}
	}
	return out.String()
}

func kindTable(out *strings.Builder) {
	out.WriteString("\n### Kinds of faults\n\n| `kind` | what breaks | target | needs |\n|---|---|---|---|\n")
	for _, kind := range scenario.Kinds() {
		traits := kind.Traits()
		rule := traits.Rule
		var targets []string
		for _, t := range rule.Targets {
			targets = append(targets, "`"+t.String()+"`")
		}
		if rule.AllowsBetween {
			targets = append(targets, "or `between: [[…], […]]`")
		}
		fmt.Fprintf(out, "| `%s` | %s | %s | %s |\n", traits.Name, traits.Does, strings.Join(targets, ", "), strings.Join(rule.RequiredKeys, ", "))
	}
}

// metricTable has what an objective can judge.
func metricTable(out *strings.Builder) {
	out.WriteString("\n### Metrics\n\n| metric | unit | kind | meaning |\n|---|---|---|---|\n")
	for _, m := range scenario.Metrics() {
		fmt.Fprintf(out, "| `%s` | %s | %s | %s |\n", m.Name, m.Unit, m.Kind, m.Meaning)
	}
}

// hardwareTable has the profiles with the first sentence of each file.
func hardwareTable(out *strings.Builder) {
	out.WriteString("\n### Hardware profiles\n\n| `hardware` | the machine |\n|---|---|\n")
	for _, name := range hardware.ProfileNames() {
		text, err := hardware.Profile(name)
		if err != nil {
			panic("scenarios: an embedded profile cannot be read: " + err.Error())
		}
		first, _, _ := strings.Cut(strings.ReplaceAll(string(text), "\n# ", " "), "\n")
		first, _, _ = strings.Cut(strings.TrimPrefix(first, "# "), ". ")
		fmt.Fprintf(out, "| `%s` | %s |\n", name, first)
	}
	fmt.Fprintf(out, "\nThere is also each machine that `kafkasim plan` offers, with its own disks or with a gp3 volume of 1 TiB at its base rate: `%s`.\n",
		strings.Join(scenario.HardwareNames()[len(hardware.ProfileNames()):], "`, `"))
}
