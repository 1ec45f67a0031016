package parse

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// mapDecoder decodes a map according to its mapSchema, and reports unknown and missing keys.
func mapDecoder[T any](dst *yamlValue[T], schemaOf func(*T) mapSchema) decoder {
	return decoder{
		schema: func() *jsonSchema {
			var example T
			return schemaOf(&example).toJSONSchema()
		},
		decode: func(r *parser, label string, n *node) {
			dst.node = n
			s := schemaOf(&dst.val)
			if n.kind != mapNode {
				r.errorf(n.pos, "%s is %s; it must be a map with the keys %s", label, n.describe(), s.joinedKeyNames())
				return
			}
			dst.valid = true
			s.decode(r, label, n)
		},
	}
}

func (s mapSchema) keyNames() []string {
	names := make([]string, len(s.fields))
	for i, f := range s.fields {
		names[i] = f.key
	}
	return names
}

func (s mapSchema) joinedKeyNames() string { return strings.Join(s.keyNames(), ", ") }

// decode decodes each key of the map n, in file order.
func (s mapSchema) decode(r *parser, label string, n *node) {
	known := s.keyNames()
	suggested := make(map[string]bool)
	seen := make(map[string]mapEntry)
	for _, e := range n.entries {
		f, ok := s.lookupField(e.key)
		if before, duplicate := seen[f.key]; ok && duplicate && e.pos.overridePath == "" {
			r.errorf(e.pos, "%s and %s are two names for the same key in %s; keep one", before.key, e.key, s.displayName)
			continue
		}
		seen[f.key] = e
		if !ok {
			hint := didYouMean(s.translateKubernetesKey(e.key), known, "known keys")
			suggested[closestName(s.translateKubernetesKey(e.key), known)] = true
			r.errorf(e.pos, "unknown key %s in %s; %s", quantity.Quote(e.key), s.displayName, cmp.Or(s.misplacedSettingHint(e.key), s.shortenedSettingHint(e.key), hint))
			continue
		}
		if e.value = f.emptyIfNull(e.value); e.value.kind == emptyNode {
			r.errorf(e.value.pos, "%s has no value; add a value or remove the key", e.key)
			continue
		}
		f.decodeValue(r, e.key, e.value)
	}
	for _, f := range s.fields {
		if f.required && n.get(f.key) == nil && !suggested[f.key] {
			r.errorf(n.pos, "%s is missing in %s; add %s: %s", f.key, describeMap(s.displayName, label), f.key, f.description)
		}
	}
}

// translateKubernetesKey returns this map's own name for the Kubernetes key replicas. It returns
// other keys unchanged.
func (s mapSchema) translateKubernetesKey(key string) string {
	if key != "replicas" {
		return key
	}
	return cmp.Or(map[string]string{"a cluster": "brokers", "a producer": "instances", "a consumer group": "members", "a service": "instances"}[s.displayName], key)
}

// settingScope returns the scope of the Kafka settings in this map's config key, or 0 if it has none.
func (s mapSchema) settingScope() kafkaconfig.SettingScope {
	return map[string]kafkaconfig.SettingScope{
		"a cluster": kafkaconfig.BrokerScope, "a topic": kafkaconfig.TopicScope, "a fault": kafkaconfig.TopicScope, "a producer": kafkaconfig.ProducerScope, "a consumer group": kafkaconfig.ConsumerScope,
	}[s.displayName]
}

// shortenedSettingHint returns a hint if an unknown key is not a typo, but part of the name of a Kafka
// setting, as compression is.
func (s mapSchema) shortenedSettingHint(key string) string {
	nearest := closestName(s.translateKubernetesKey(key), s.keyNames())
	if s.settingScope() == 0 || kafkaconfig.ScopeOfSetting(key) != 0 || nearest != "" && diag.EditDistance(strings.ToLower(s.translateKubernetesKey(key)), nearest) <= 2 {
		return ""
	}
	names := s.settingScope().CompleteSettingName(key)
	if len(names) == 0 {
		return ""
	}
	otherwise := "use one of " + listFirstNames(s.keyNames())
	if nearest != "" {
		otherwise = "did you mean " + nearest + "?"
	}
	return "for the Kafka setting, write config: {" + strings.Join(names, ": …} or {") + ": …}. Otherwise, " + otherwise
}

// misplacedSettingHint returns a hint on where a Kafka setting belongs if it was written as a key of this
// map. It returns "" if moving the setting would not help.
func (s mapSchema) misplacedSettingHint(name string) string {
	scope := s.settingScope()
	if scope == 0 {
		return ""
	}
	if scope == kafkaconfig.BrokerScope && (name == "disk" || name == "cores") {
		return "it describes the hardware, so write hardware: {profile: …, " + name + ": …}"
	}
	if _, used := kafkaconfig.FindRule(scope.NamesAndRules().Rules(), name); used {
		return "it is a Kafka setting, so move it to config: {" + name + ": …}"
	}
	if other := kafkaconfig.ScopeOfSetting(name); other != 0 && !scope.DefinesSetting(name) {
		return fmt.Sprintf("it is a Kafka %s setting, so move it to %s", other, other.ConfigSectionDescription())
	}
	return ""
}

// emptyIfNull turns a missing value into an empty list or map if the field has such a type, because
// all entries of a section may be commented out.
func (f *mapField) emptyIfNull(value *node) *node {
	if value.kind != emptyNode {
		return value
	}
	switch f.decoder.schema().Type {
	case "array":
		return &node{kind: listNode, pos: value.pos}
	case "object":
		return &node{kind: mapNode, pos: value.pos}
	}
	return value
}

// describeMap returns the name of a YAML map for error messages, such as "a topic". For a list item
// it appends the label, as in "a topic (topics[2])".
func describeMap(name, label string) string {
	if len(label) > 0 && label[len(label)-1] == ']' {
		return name + " (" + label + ")"
	}
	return name
}

// keyAliases returns the alternative spellings of scenario keys. Each element holds the display
// name of the enclosing map, the alias and the canonical key.
func keyAliases() [][3]string {
	return [][3]string{
		{"the scenario", "runs", "replications"},
		{"a cluster", "zones", "racks"},
		{"a topic", "replicas", "replication_factor"},
		{"a broker", "zone", "rack"},
		{"a broker", "az", "rack"},
		{"a controller", "zone", "rack"},
		{"a controller", "az", "rack"},
	}
}

// lookupField finds a field by its key or an alias.
func (s mapSchema) lookupField(key string) (mapField, bool) {
	for _, alias := range keyAliases() {
		if alias[0] == s.displayName && alias[1] == key {
			key = alias[2]
		}
	}
	for _, f := range s.fields {
		if f.key == key {
			return f, true
		}
	}
	return mapField{}, false
}

// listDecoder decodes a list of at most maxLen elements.
func listDecoder[T any](dst *yamlValue[[]T], maxLen int, element func(*T) decoder) decoder {
	return decoder{
		schema: func() *jsonSchema {
			var example T
			return &jsonSchema{Type: "array", Items: element(&example).schema()}
		},
		decode: func(r *parser, label string, n *node) {
			dst.node = n
			if n.kind != listNode {
				r.errorf(n.pos, "%s is %s; it must be a list", label, n.describe())
				return
			}
			if len(n.items) > maxLen {
				r.errorf(n.pos, "%s has %d entries; the maximum is %d", label, len(n.items), maxLen)
				return
			}
			dst.set(n, make([]T, len(n.items)))
			for i, item := range n.items {
				element(&dst.val[i]).decode(r, fmt.Sprintf("%s[%d]", label, i), item)
			}
		},
	}
}

// A namedValue is an entry of a map whose keys are user-defined names.
type namedValue[T any] struct {
	name  string
	pos   position
	value yamlValue[T]
}

// namedMapDecoder decodes a map from at most maxLen names to maps with the same schema.
func namedMapDecoder[T any](dst *yamlValue[[]namedValue[T]], maxLen int, schemaOf func(*T) mapSchema) decoder {
	return decoder{
		schema: func() *jsonSchema {
			var example T
			return &jsonSchema{Type: "object", MinProperties: 1, AdditionalProperties: schemaOf(&example).toJSONSchema()}
		},
		decode: func(r *parser, label string, n *node) {
			dst.node = n
			if n.kind != mapNode {
				r.errorf(n.pos, "%s is %s; it must be a map from names to settings, such as %s: {primary: {...}}", label, n.describe(), label)
				return
			}
			if len(n.entries) > maxLen {
				r.errorf(n.pos, "%s has %d entries; the maximum is %d", label, len(n.entries), maxLen)
				return
			}
			dst.set(n, make([]namedValue[T], len(n.entries)))
			for i, e := range n.entries {
				if _, err := quantity.DecodeName(e.key); err != nil {
					r.errorf(e.pos, "%s: the name %s %v", label, quantity.Quote(e.key), err)
				}
				dst.val[i].name, dst.val[i].pos = e.key, e.pos
				mapDecoder(&dst.val[i].value, schemaOf).decode(r, e.key, e.value)
			}
		},
	}
}

// A unionDecoder chooses a decoder by the kind of node: scalar, list or map. The decoders of
// unsupported kinds are left zero.
type unionDecoder struct{ scalar, list, object decoder }

func (u unionDecoder) toDecoder() decoder {
	return decoder{
		schema: func() *jsonSchema {
			s := &jsonSchema{}
			for _, f := range []decoder{u.scalar, u.list, u.object} {
				if f.schema != nil {
					s.OneOf = append(s.OneOf, f.schema())
				}
			}
			return s
		},
		decode: func(r *parser, label string, n *node) {
			chosen := u.scalar
			switch {
			case n.kind == mapNode && u.object.decode != nil:
				chosen = u.object
			case n.kind == listNode && u.list.decode != nil:
				chosen = u.list
			}
			chosen.decode(r, label, n)
		},
	}
}

// maxSettings limits the size of a map of settings. A Kafka 4.3 broker has about 300.
const maxSettings = 500

// settingsDecoder decodes a map with arbitrary keys and scalar values. The names and values are
// validated later.
func settingsDecoder(dst *yamlValue[[]scenario.Setting]) decoder {
	return decoder{
		schema: func() *jsonSchema {
			return &jsonSchema{Type: "object", AdditionalProperties: &jsonSchema{Types: []string{"string", "number", "boolean"}}}
		},
		decode: func(r *parser, label string, n *node) {
			dst.node = n
			if n.kind != mapNode {
				r.errorf(n.pos, "%s is %s; it must be a map of settings, such as %s: {name: value}", label, n.describe(), label)
				return
			}
			if len(n.entries) > maxSettings {
				r.errorf(n.pos, "%s has %d entries; the maximum is %d", label, len(n.entries), maxSettings)
				return
			}
			var settings []scenario.Setting
			for _, e := range n.entries {
				if name, _, isProperty := strings.Cut(e.key, "="); isProperty && e.value.kind == emptyNode {
					r.errorf(e.value.pos, "the setting has no value; write %[1]s: VALUE instead of %[1]s=VALUE", strings.TrimSpace(name))
					continue
				}
				if e.value.kind != scalarNode {
					r.errorf(e.value.pos, "%s is %s; a setting must have a single value", e.key, describeSettingValue(e.value))
					continue
				}
				settings = append(settings, e.toSetting())
			}
			dst.set(n, settings)
		},
	}
}

// toSetting converts a map entry with a scalar value to a Setting.
func (e *mapEntry) toSetting() scenario.Setting {
	return scenario.Setting{
		Name: e.key, Value: e.value.text,
		Line: e.pos.line, Column: e.pos.column,
		ValueLine: e.value.pos.line, ValueColumn: e.value.pos.column, ImportLocation: e.pos.importedFrom, DefaultSource: e.pos.defaultOfFramework,
	}
}

// unmodelledSettings returns the settings of a config: map that the models do not use directly. n may be
// nil.
func (n *node) unmodelledSettings() []scenario.Setting {
	if n == nil {
		return nil
	}
	return n.extraSettings
}

func describeSettingValue(n *node) string {
	if n.kind == emptyNode {
		return "empty"
	}
	return n.describe()
}
