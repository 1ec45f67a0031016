package parse

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/lists"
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
			if n.Kind != mapNode {
				r.errorf(n.Position, "%s is %s; it must be a map with the keys %s",
					label, scenariotree.Describe(n), s.joinedKeyNames())
				return
			}
			dst.valid = true
			s.decode(r, label, n)
		},
	}
}

func (s mapSchema) keyNames() []string {
	return lists.Map(s.fields, func(f mapField) string { return f.key })
}

func (s mapSchema) joinedKeyNames() string { return strings.Join(s.keyNames(), ", ") }

// decode decodes each key of the map n, in file order.
func (s mapSchema) decode(r *parser, label string, n *node) {
	known := s.keyNames()
	suggested := make(map[string]bool)
	seen := make(map[string]mapEntry)
	for _, e := range n.Entries {
		f, ok := s.lookupField(e.Key)
		if before, duplicate := seen[f.key]; ok && duplicate && e.OverridePath == "" {
			r.errorf(e.Position, "%s and %s are two names for the same key in %s; keep one",
				before.Key, e.Key, s.displayName)
			continue
		}
		seen[f.key] = e
		if !ok {
			hint := cmp.Or(s.keyAsSettingHint(r.root, n, e), s.misplacedSettingHint(e.Key),
				s.shortenedSettingHint(e.Key), s.misspelledAliasHint(e.Key),
				didYouMean(s.translateKubernetesKey(e.Key), known, "known keys"))
			suggested[closestName(s.translateKubernetesKey(e.Key), known)] = true
			r.errorf(e.Position, "unknown key %s in %s; %s", quantity.Quote(e.Key), s.displayName, hint)
			continue
		}
		e.Value = f.emptyIfNull(e.Value)
		if e.Value.Kind == emptyNode {
			r.errorf(e.Value.Position, "%s has no value; add a value or remove the key", e.Key)
			continue
		}
		f.decodeValue(r, e.Key, e.Value)
	}
	for _, f := range s.fields {
		if f.decoder.isRequired && n.Use(f.key) == nil && !suggested[f.key] {
			r.errorf(n.Position, "%s is missing in %s; add %s: %s",
				f.key, describeMap(s.displayName, label), f.key, f.description)
		}
	}
}

// translateKubernetesKey returns this map's own name for the Kubernetes key replicas. It returns
// other keys unchanged.
func (s mapSchema) translateKubernetesKey(key string) string {
	if key != "replicas" {
		return key
	}
	return cmp.Or(
		map[string]string{
			"a cluster": "brokers", "a producer": "instances", "a consumer group": "members", "a service": "instances",
		}[s.displayName], key,
	)
}

// settingScope returns the scope of the Kafka settings in this map's config key, or 0 if it has none.
func (s mapSchema) settingScope() kafkaconfig.SettingScope {
	return map[string]kafkaconfig.SettingScope{
		"a cluster":        kafkaconfig.BrokerScope,
		"a topic":          kafkaconfig.TopicScope,
		"a fault":          kafkaconfig.TopicScope,
		"a producer":       kafkaconfig.ProducerScope,
		"a consumer group": kafkaconfig.ConsumerScope,
	}[s.displayName]
}

// shortenedSettingHint returns a hint if an unknown key is not a typo, but part of the name of a Kafka
// setting, as compression is.
func (s mapSchema) shortenedSettingHint(key string) string {
	nearest := closestName(s.translateKubernetesKey(key), s.keyNames())
	if s.settingScope() == 0 || kafkaconfig.ScopeOfSetting(key) != 0 ||
		(nearest != "" && diag.EditDistance(strings.ToLower(s.translateKubernetesKey(key)), nearest) <= 2) {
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
	if value.Kind != emptyNode {
		return value
	}
	switch f.decoder.schema().Type {
	case "array":
		return &node{Kind: listNode, Position: value.Position}
	case "object":
		return &node{Kind: mapNode, Position: value.Position}
	}
	return value
}

// describeMap returns the name of a YAML map for error messages, such as "a topic". For a list item
// it appends the label, as in "a topic (topics[2])".
func describeMap(name, label string) string {
	if strings.HasSuffix(label, "]") {
		return name + " (" + label + ")"
	}
	return name
}

// keyAliases lists the alternative spellings of scenario keys. Each element holds the display
// name of the enclosing map, the alias and the canonical key.
var keyAliases = [][3]string{
	{"the scenario", "replications", "runs"},
	{"a cluster", "zones", "racks"},
	{"a topic", "replicas", "replication_factor"},
	{"a broker", "zone", "rack"},
	{"a broker", "az", "rack"},
	{"a controller", "zone", "rack"},
	{"a controller", "az", "rack"},
}

// misspelledAliasHint returns a hint if an unknown key is closer to an alias than to the map's keys.
func (s mapSchema) misspelledAliasHint(key string) string {
	for _, alias := range keyAliases {
		if alias[0] == s.displayName && closestName(key, append(s.keyNames(), alias[1])) == alias[1] {
			return "did you mean " + alias[1] + "?"
		}
	}
	return ""
}

func (s mapSchema) lookupField(key string) (mapField, bool) {
	for _, alias := range keyAliases {
		if alias[0] == s.displayName && alias[1] == key {
			key = alias[2]
		}
	}
	return lists.Find(s.fields, func(f mapField) bool { return f.key == key })
}

// checkCollection reports whether n is a list or map of at most maxLen entries, and records a problem if not.
func (r *parser) checkCollection(label string, n *node, kind yamltree.Kind, maxLen int, wanted string) bool {
	count := len(n.Items) + len(n.Entries)
	if n.Kind != kind {
		r.errorf(n.Position, "%s is %s; it must be %s", label, scenariotree.Describe(n), wanted)
	} else if count > maxLen {
		r.errorf(n.Position, "%s has %d entries; the maximum is %d", label, count, maxLen)
	}
	return n.Kind == kind && count <= maxLen
}

func listDecoder[T any](dst *yamlValue[[]T], maxLen int, element func(*T) decoder) decoder {
	return decoder{
		schema: func() *jsonSchema {
			var example T
			return &jsonSchema{Type: "array", Items: element(&example).schema()}
		},
		decode: func(r *parser, label string, n *node) {
			dst.node = n
			if !r.checkCollection(label, n, listNode, maxLen, "a list") {
				return
			}
			dst.set(n, make([]T, len(n.Items)))
			for i, item := range n.Items {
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
			return &jsonSchema{
				Type: "object", MinProperties: 1, AdditionalProperties: schemaOf(&example).toJSONSchema(),
			}
		},
		decode: func(r *parser, label string, n *node) {
			dst.node = n
			if !r.checkCollection(
				label,
				n,
				mapNode,
				maxLen,
				"a map from names to settings, such as "+label+": {primary: {...}}",
			) {
				return
			}
			dst.set(n, make([]namedValue[T], len(n.Entries)))
			for i, e := range n.Entries {
				if _, err := quantity.DecodeName(e.Key); err != nil {
					r.errorf(e.Position, "%s: the name %s %v", label, quantity.Quote(e.Key), err)
				}
				dst.val[i].name = e.Key
				dst.val[i].pos = e.Position
				mapDecoder(&dst.val[i].value, schemaOf).decode(r, e.Key, e.Value)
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
			case n.Kind == mapNode && u.object.decode != nil:
				chosen = u.object
			case n.Kind == listNode && u.list.decode != nil:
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
			return &jsonSchema{
				Type: "object", AdditionalProperties: &jsonSchema{Types: scalarTypes},
			}
		},
		decode: func(r *parser, label string, n *node) {
			dst.node = n
			if !r.checkCollection(
				label,
				n,
				mapNode,
				maxSettings,
				"a map of settings, such as "+label+": {name: value}",
			) {
				return
			}
			var settings []scenario.Setting
			for _, e := range n.Entries {
				if name, _, isProperty := strings.Cut(e.Key, "="); isProperty && e.Value.Kind == emptyNode {
					r.errorf(e.Value.Position, "the setting has no value; write %[1]s: VALUE instead of %[1]s=VALUE",
						strings.TrimSpace(name))
					continue
				}
				if e.Value.Kind != scalarNode {
					description := "empty"
					if e.Value.Kind != emptyNode {
						description = scenariotree.Describe(e.Value)
					}
					r.errorf(e.Value.Position, "%s is %s; a setting must have a single value", e.Key, description)
					continue
				}
				settings = append(settings, scenariotree.SettingOf(e))
			}
			dst.set(n, settings)
		},
	}
}

// unmodelledSettingsOf returns the settings of a config: map that the models do not use directly. n may be
// nil.
func unmodelledSettingsOf(n *node) []scenario.Setting {
	if n == nil {
		return nil
	}
	return scenariotree.AnnotationOf(n).ExtraSettings
}

// mapListDecoder decodes a list of at most maxLen maps with the same schema.
func mapListDecoder[T any](dst *yamlValue[[]yamlValue[T]], maxLen int, schemaOf func(*T) mapSchema) decoder {
	return listDecoder(dst, maxLen, func(item *yamlValue[T]) decoder { return mapDecoder(item, schemaOf) })
}
