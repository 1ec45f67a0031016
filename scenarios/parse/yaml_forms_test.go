package parse

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A schemaKey is a key of the scenario schema. Its template is a scenario with VALUE as the key's value.
type schemaKey struct {
	name, template string
	schema         *jsonSchema
}

func collectSchemaKeys(s *jsonSchema, template string) (all []schemaKey) {
	nest := func(inner string) string { return strings.Replace(template, "VALUE", inner, 1) }
	for _, form := range s.forms() {
		if form.Items != nil {
			all = append(all, collectSchemaKeys(form.Items, nest("[VALUE]"))...)
		}
		if named, ok := form.AdditionalProperties.(*jsonSchema); ok {
			all = append(all, collectSchemaKeys(named, nest("{a: VALUE}"))...)
		}
		for _, key := range slices.Sorted(maps.Keys(form.Properties)) {
			inner := nest("{" + key + ": VALUE}")
			// Its keys depend on its kind.
			if strings.HasSuffix(strings.TrimRight(template, "]}"), "autoscaler: VALUE") && key != "kind" {
				inner = nest("{kind: " + map[bool]string{true: "schedule", false: "hpa"}[key == "steps"] + ", " + key +
					": VALUE}")
			}
			all = append(append(all, schemaKey{key, inner, form.Properties[key]}),
				collectSchemaKeys(form.Properties[key], inner)...)
		}
	}
	return all
}

// decodeErrors returns the errors at or after the key's value. The template lacks required keys, which
// are reported earlier in the line.
func (k schemaKey) decodeErrors(value string) (messages []string) {
	r := newParser("", Options{}, "")
	scenarioSchema(&rawScenario{}).decode(r, "scenario",
		loadYAML(r, []byte(strings.Replace(k.template, "VALUE", value, 1)), position{}))
	for _, p := range r.problems {
		if p.Column > strings.Index(k.template, "VALUE") {
			messages = append(messages, p.Message)
		}
	}
	return messages
}

func TestErrorShowsEachFormOfAKey(t *testing.T) {
	t.Parallel()
	var tested []string
	for _, k := range collectSchemaKeys(scenarioSchema(&rawScenario{}).toJSONSchema(), "VALUE") {
		forms := k.schema.forms()
		if len(forms) < 2 {
			continue
		}
		tested = append(tested, k.name)
		for _, mistake := range []string{"[[1]]", "{nonsense: [1]}", "what is this"} {
			messages := k.decodeErrors(mistake)
			if (len(messages) == 0 && mistake == "what is this") || (k.name == "hardware" && mistake[0] == '{') {
				continue // Names, and the keys of hardware, are checked after decoding.
			}
			var kinds []*jsonSchema
			for _, match := range regexp.MustCompile("`"+k.name+
				": ([^`]+)`").FindAllStringSubmatch(strings.Join(messages, "\n"), -1) {
				if errs := k.decodeErrors(match[1]); len(errs) > 0 {
					t.Errorf("%s: the example %s is invalid: %s", k.template, match[0], errs)
				}
				example := loadYAML(newParser("", Options{}, ""), []byte(match[1]), position{})
				kinds = append(kinds, slices.DeleteFunc(slices.Clone(forms), func(form *jsonSchema) bool {
					return form.nodeKind() != example.Kind ||
						(example.Kind == scalarNode && !form.acceptsScalar(example.Text))
				})...)
			}
			if slices.ContainsFunc(forms, func(form *jsonSchema) bool { return !slices.Contains(kinds, form) }) {
				t.Errorf("%s with %s: want an example of each of the %d forms, got %q",
					k.template, mistake, len(forms), messages)
			}
		}
	}
	for key := range strings.FieldsSeq("at brokers controllers duration forward from hardware keys lasts processing " +
		"racks rate record_size restart time to zones") {
		if !slices.Contains(tested, key) {
			t.Errorf("%s was not tested", key)
		}
	}
}
