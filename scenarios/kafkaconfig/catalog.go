package kafkaconfig

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/sim/format"
)

// A SettingStatus describes what the simulation does with a setting of Kafka.
type SettingStatus uint8

// The statuses, in the order in which `kafkasim settings` lists them.
const (
	Modelled     SettingStatus = iota // the simulation uses the setting's value
	InvalidValue                      // Kafka would reject the value; the report shows a warning
	// NotModelled means that the simulation ignores a value that matters in real Kafka; the report shows a warning.
	NotModelled
	// ValueAssumedByModels means that the simulation ignores the setting, but already behaves as its value specifies.
	ValueAssumedByModels
	NoEffectOnResults // the setting does not affect the results, whatever its value
)

// String returns the name of the status in JSON.
func (s SettingStatus) String() string {
	return [...]string{"modelled", "invalid", "not_modelled", "assumed", "harmless"}[s]
}

// An UnusedSettingGroup lists Kafka settings that the models do not use, with one explanation for
// all of them. Each list holds entries of the form NAME[:TYPE][=VALUE|VALUE...], separated by white
// space. A NAME that ends in * stands for all names with that prefix.
//
// TYPE is one of:
//   - bool
//   - short, int, long or double, optionally with a range such as (1,) or (0,9)
//   - oneof(WORDS), or anycase(WORDS) to ignore case
//   - listof(WORDS)
//
// Any text is valid for a setting without a type. The VALUEs are the values that match the
// simulated behaviour, and 10+ means 10 or more. If there are no VALUEs, only the empty value
// matches.
type UnusedSettingGroup struct {
	// why the settings do not affect results, or what they would change in real Kafka; has no final period
	Explanation            string
	MattersOnlyIfCompacted bool // true if the settings affect results only for compacted topics

	brokerSettings, topicSettings, producerSettings, consumerSettings string
	// list of the setting names that apply to both producers and consumers
	clientSettings string
	// list of the setting names that apply to brokers, producers and consumers
	commonSettings string
}

// An UnusedSetting is a Kafka setting that the models do not use, with its type and the values that
// match the simulated behaviour.
type UnusedSetting struct {
	Name, ValueType, AssumedValues string
}

// SettingsForScope yields the listed settings that apply to a scope: broker, topic, producer or consumer.
func (g *UnusedSettingGroup) SettingsForScope(scope SettingScope) iter.Seq[UnusedSetting] {
	lists := [...][3]string{
		BrokerScope:   {g.commonSettings, g.brokerSettings},
		TopicScope:    {g.topicSettings},
		ProducerScope: {g.commonSettings, g.clientSettings, g.producerSettings},
		ConsumerScope: {g.commonSettings, g.clientSettings, g.consumerSettings},
	}[scope]
	return func(yield func(UnusedSetting) bool) {
		for _, list := range lists {
			for text := range strings.FieldsSeq(list) {
				var e UnusedSetting
				text, e.AssumedValues, _ = strings.Cut(text, "=")
				e.Name, e.ValueType, _ = strings.Cut(text, ":")
				if !yield(e) {
					return
				}
			}
		}
	}
}

// findUnusedSetting looks up a setting by scope and name. It returns the setting's entry and the
// group that lists it, or a nil group if it is not listed.
func findUnusedSetting(
	groups []UnusedSettingGroup,
	scope SettingScope,
	name string,
) (*UnusedSettingGroup, UnusedSetting) {
	for i := range groups {
		for e := range groups[i].SettingsForScope(scope) {
			prefix, isFamily := strings.CutSuffix(e.Name, "*")
			if e.Name == name || (isFamily && strings.HasPrefix(name, prefix)) {
				return &groups[i], e
			}
		}
	}
	return nil, UnusedSetting{}
}

// UnmetValueRequirement validates a value against a Kafka setting type (ConfigDef.parseType). It
// returns "" if the value is valid, and otherwise describes the valid values, as in "true or
// false". A ${...} placeholder counts as valid, because its value is unknown.
func UnmetValueRequirement(valueType, value string) string {
	if strings.Contains(value, "${") {
		return ""
	}
	kind, arguments, _ := strings.Cut(strings.TrimSuffix(valueType, ")"), "(")
	words := strings.Split(arguments, ",")
	valid := true
	want := format.Alternatives(words)
	switch kind {
	case "bool":
		valid = strings.EqualFold(value, "true") || strings.EqualFold(value, "false")
		want = "true or false"
	case "oneof":
		valid = slices.Contains(words, value)
	case "anycase":
		valid = slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(word, value) })
	case "listof":
		valid = !slices.ContainsFunc(splitListValue(value), func(item string) bool {
			return !slices.Contains(words, item)
		})
		want = "a list of " + format.List(words)
	case "short", "int", "long", "double":
		return unmetNumberRequirement(kind, arguments, value)
	}
	if valid {
		return ""
	}
	return want
}

// unmetNumberRequirement implements UnmetValueRequirement for a numeric type. bounds has the form "LOW,HIGH",
// and either bound may be missing.
func unmetNumberRequirement(kind, bounds, value string) string {
	lowText, highText, _ := strings.Cut(bounds, ",")
	want := "a number"
	v, err := strconv.ParseFloat(value, 64)
	if bits := map[string]int{"short": 16, "int": 32, "long": 64}[kind]; bits > 0 {
		want = "a whole number"
		_, int64Err := strconv.ParseInt(value, 10, 64)
		if int64Err == nil && bits < 64 && math.Abs(v) >= math.Ldexp(1, bits-1) {
			highText = cmp.Or(highText, strconv.Itoa(1<<(bits-1)-1))
		}
		_, err = strconv.ParseInt(value, 10, bits)
	}
	low, lowErr := strconv.ParseFloat(lowText, 64)
	high, highErr := strconv.ParseFloat(highText, 64)
	switch {
	case err == nil && (lowErr != nil || v >= low) && (highErr != nil || v <= high):
		return ""
	case lowErr == nil && highErr == nil:
		return fmt.Sprintf("%s from %s to %s", want, lowText, highText)
	case lowErr == nil:
		return want + " of at least " + lowText
	case highErr == nil:
		return want + " of at most " + highText
	}
	return want
}

// MatchesAssumedValue reports whether the given value of the setting matches the behaviour that the
// models simulate.
func (e UnusedSetting) MatchesAssumedValue(value string) bool {
	switch e.Name {
	case "log.dir", "log.dirs":
		return len(splitListValue(value)) <= 1
	case "group.coordinator.rebalance.protocols":
		return slices.Contains(splitListValue(value), "classic") && slices.Contains(splitListValue(value), "consumer")
	}
	v, parseErr := strconv.ParseFloat(value, 64)
	for assumed := range strings.SplitSeq(e.AssumedValues, "|") {
		assumed, orMore := strings.CutSuffix(assumed, "+")
		limit, err := strconv.ParseFloat(assumed, 64)
		if strings.EqualFold(value, assumed) ||
			(parseErr == nil && err == nil && (v == limit || (orMore && v > limit))) {
			return true
		}
	}
	return false
}

// splitListValue splits a value of Kafka's type LIST into its items.
func splitListValue(value string) []string {
	var items []string
	for item := range strings.SplitSeq(strings.Trim(value, "[]"), ",") {
		item = strings.TrimSpace(item)
		if item != "" {
			items = append(items, item)
		}
	}
	return items
}

// A SettingClassification states how the simulation treats a setting's value, with an explanation
// for the user.
type SettingClassification struct {
	Status                 SettingStatus
	Reason                 string
	MattersOnlyIfCompacted bool
	IsAboutTLS             bool // whether the setting is a listener with TLS
}

// InvalidValueClassification returns the classification of a value that Kafka would reject. want describes the
// valid values.
func InvalidValueClassification(want string) SettingClassification {
	return SettingClassification{
		Status: InvalidValue,
		Reason: "The value must be " + want + ". Kafka would reject it, and the simulation ignores it",
	}
}

// ClassifyUnusedSetting returns the status of a setting that the parser accepts but the models do not use. An
// unknown name is classified as NotModelled, because it might affect the results.
func (s SettingScope) ClassifyUnusedSetting(name, value string) SettingClassification {
	value = strings.TrimSpace(value)
	if s == BrokerScope && enablesTLS(name, value) {
		return SettingClassification{Status: NotModelled, Reason: tlsListenerReason, IsAboutTLS: true}
	}
	if c, listed := s.classifyDefinedSetting(name, value); listed {
		return c
	}
	if c, known := s.classifyNonKafkaSetting(name, value); known {
		return c
	}
	return SettingClassification{
		Status: NotModelled, Reason: "Apache Kafka 4.3 has no such setting, so its effect is unknown",
	}
}

// classifyDefinedSetting classifies a setting that Kafka defines for the scope but the models do
// not use. It reports whether the setting is in the rejected, harmless or unmodelled table.
func (s SettingScope) classifyDefinedSetting(name, value string) (c SettingClassification, listed bool) {
	for _, u := range s.RejectedSettings() {
		if u.Name == name { // The setting has its default value here, because the parser rejects any other value.
			return SettingClassification{
				Status: ValueAssumedByModels, Reason: "With another value, " + u.EffectOfOtherValue,
			}, true
		}
	}
	c, listed = classifyUnmodelled(HarmlessSettingGroups, s, name, value)
	if !listed {
		return classifyUnmodelled(UnmodelledSettingGroups, s, name, value)
	}
	if c.Status != InvalidValue {
		c.Status = NoEffectOnResults
	}
	return c, true
}

// classifyUnmodelled classifies a setting by its entry in a table, as if it could affect the results.
func classifyUnmodelled(
	groups []UnusedSettingGroup,
	scope SettingScope,
	name, value string,
) (c SettingClassification, listed bool) {
	group, e := findUnusedSetting(groups, scope, name)
	if group == nil {
		return c, false
	}
	if want := UnmetValueRequirement(e.ValueType, value); want != "" {
		return InvalidValueClassification(want), true
	}
	c = SettingClassification{Status: NotModelled, Reason: group.Explanation}
	c.MattersOnlyIfCompacted = group.MattersOnlyIfCompacted
	if e.MatchesAssumedValue(value) {
		c.Status = ValueAssumedByModels
	}
	return c, true
}

func harmlessBecause(reason string) SettingClassification {
	return SettingClassification{Status: NoEffectOnResults, Reason: reason}
}
