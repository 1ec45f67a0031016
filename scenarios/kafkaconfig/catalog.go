package kafkaconfig

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"
)

// A SettingStatus describes what the simulation does with a setting of Kafka.
type SettingStatus uint8

// The statuses, in the order in which `kafkasim settings` lists them.
const (
	Modelled     SettingStatus = iota // the models use the value
	InvalidValue                      // Kafka would reject the value; a warning precedes the result
	NotModelled                       // the value can change the results; a warning precedes them
	AssumedValue                      // not modelled, but the value is one that the models assume
	Harmless                          // no value affects the results
)

// String returns the name of the status in JSON.
func (s SettingStatus) String() string {
	return [...]string{"modelled", "invalid", "not_modelled", "assumed", "harmless"}[s]
}

// A CatalogGroup lists settings that the models do not use and that share a reason. Each list holds entries of the
// form NAME[:TYPE][=VALUE|VALUE...], separated by white space.
//
// TYPE is bool; short, int, long or double, optionally with a range such as (1,) or (0,9); oneof(WORDS);
// anycase(WORDS), which ignores case; or listof(WORDS). Any text is valid for a setting without a type.
// The VALUEs are those that the models assume, and 10+ means 10 or more. Without VALUEs they assume an empty one.
type CatalogGroup struct {
	Reason        string // why the settings are harmless, or what they would change; sentences without the last full stop
	CompactedOnly bool   // the settings are harmless unless a topic is compacted

	broker, topic, producer, consumer string
	client                            string // settings of both producers and consumers
	common                            string // settings of brokers, producers and consumers
}

// A CatalogEntry is one setting of a CatalogGroup.
type CatalogEntry struct {
	Name, ValueType, AssumedValues string
}

// Entries yields the group's settings for a scope.
func (g *CatalogGroup) Entries(scope Scope) iter.Seq[CatalogEntry] {
	lists := [...][3]string{
		BrokerScope:   {g.common, g.broker},
		TopicScope:    {g.topic},
		ProducerScope: {g.common, g.client, g.producer},
		ConsumerScope: {g.common, g.client, g.consumer},
	}[scope]
	return func(yield func(CatalogEntry) bool) {
		for _, list := range lists {
			for text := range strings.FieldsSeq(list) {
				var e CatalogEntry
				text, e.AssumedValues, _ = strings.Cut(text, "=")
				if e.Name, e.ValueType, _ = strings.Cut(text, ":"); !yield(e) {
					return
				}
			}
		}
	}
}

// findInGroups returns the group that lists a setting, or nil.
func findInGroups(groups []CatalogGroup, scope Scope, name string) (*CatalogGroup, CatalogEntry) {
	for i := range groups {
		for e := range groups[i].Entries(scope) {
			if e.Name == name {
				return &groups[i], e
			}
		}
	}
	return nil, CatalogEntry{}
}

// UnmetRequirement returns what a value must be, as in "true or false", or "" if the value is valid (ConfigDef.parseType).
// A placeholder counts as valid, because its value is not known.
func UnmetRequirement(valueType, value string) string {
	if strings.Contains(value, "${") {
		return ""
	}
	kind, arguments, _ := strings.Cut(strings.TrimSuffix(valueType, ")"), "(")
	words := strings.Split(arguments, ",")
	valid, want := true, JoinWords(words, "or")
	switch kind {
	case "bool":
		valid, want = strings.EqualFold(value, "true") || strings.EqualFold(value, "false"), "true or false"
	case "oneof":
		valid = slices.Contains(words, value)
	case "anycase":
		valid = slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(word, value) })
	case "listof":
		valid = !slices.ContainsFunc(listValue(value), func(item string) bool { return !slices.Contains(words, item) })
		want = "a list of " + JoinWords(words, "and")
	case "short", "int", "long", "double":
		return numberRequirement(kind, arguments, value)
	}
	if valid {
		return ""
	}
	return want
}

// numberRequirement implements UnmetRequirement for a numeric type. bounds has the form "LOW,HIGH",
// and either bound may be missing.
func numberRequirement(kind, bounds, value string) string {
	lowText, highText, _ := strings.Cut(bounds, ",")
	want := "a number"
	v, err := strconv.ParseFloat(value, 64)
	if bits := map[string]int{"short": 16, "int": 32, "long": 64}[kind]; bits > 0 {
		want = "a whole number"
		if _, wide := strconv.ParseInt(value, 10, 64); wide == nil && bits < 64 && math.Abs(v) >= math.Ldexp(1, bits-1) {
			highText = cmp.Or(highText, strconv.Itoa(1<<(bits-1)-1))
		}
		_, err = strconv.ParseInt(value, 10, bits)
	}
	low, noLow := strconv.ParseFloat(lowText, 64)
	high, noHigh := strconv.ParseFloat(highText, 64)
	switch {
	case err == nil && (noLow != nil || v >= low) && (noHigh != nil || v <= high):
		return ""
	case noLow == nil && noHigh == nil:
		return fmt.Sprintf("%s from %s to %s", want, lowText, highText)
	case noLow == nil:
		return want + " of at least " + lowText
	case noHigh == nil:
		return want + " of at most " + highText
	}
	return want
}

// IsAssumed reports whether the models behave as Kafka does with this value.
func (e CatalogEntry) IsAssumed(value string) bool {
	switch e.Name {
	case "log.dir", "log.dirs":
		return len(listValue(value)) <= 1
	case "group.coordinator.rebalance.protocols":
		return slices.Contains(listValue(value), "classic") && slices.Contains(listValue(value), "consumer")
	}
	v, notNumber := strconv.ParseFloat(value, 64)
	for assumed := range strings.SplitSeq(e.AssumedValues, "|") {
		assumed, orMore := strings.CutSuffix(assumed, "+")
		limit, err := strconv.ParseFloat(assumed, 64)
		if strings.EqualFold(value, assumed) || notNumber == nil && err == nil && (v == limit || orMore && v > limit) {
			return true
		}
	}
	return false
}

// listValue splits a value of Kafka's type LIST into its items.
func listValue(value string) []string {
	var items []string
	for item := range strings.SplitSeq(strings.Trim(value, "[]"), ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

// JoinWords returns "a, b and c" for the conjunction "and".
func JoinWords(words []string, conjunction string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " " + conjunction + " " + words[len(words)-1]
}

// A Classification is the status of one value of a setting, with the reason that users see.
type Classification struct {
	Status        SettingStatus
	Reason        string
	CompactedOnly bool
}

// ClassifyInvalid classifies a value that Kafka would reject; want is what it must be instead.
func ClassifyInvalid(want string) Classification {
	return Classification{Status: InvalidValue, Reason: "The value must be " + want + ". Kafka would reject it, and the simulation ignores it"}
}

// Classify returns the status of a setting that the models do not use and that is not an error. A name that no table
// or rule covers counts as not modelled, never as harmless.
func (s Scope) Classify(name, value string) Classification {
	value = strings.TrimSpace(value)
	if s == BrokerScope && enablesTLS(name, value) {
		return Classification{Status: NotModelled, Reason: tlsNotModelledReason}
	}
	if c, listed := s.classifyListed(name, value); listed {
		return c
	}
	if c, known := s.classifyForeign(name, value); known {
		return c
	}
	return Classification{Status: NotModelled, Reason: "Apache Kafka 4.3 has no such setting, so its effect is unknown"}
}

// classifyListed classifies a setting that Kafka defines for the scope, and reports whether a table
// lists it.
func (s Scope) classifyListed(name, value string) (c Classification, listed bool) {
	for _, u := range s.RejectedSettings() {
		if u.Name == name { // any value other than the default has already been rejected
			return Classification{Status: AssumedValue, Reason: "With another value, " + u.Effect}, true
		}
	}
	c.Status = Harmless
	group, e := findInGroups(HarmlessGroups(), s, name)
	if group == nil {
		c.Status = NotModelled
		if group, e = findInGroups(UnmodelledGroups(), s, name); group == nil {
			return c, false
		}
	}
	if want := UnmetRequirement(e.ValueType, value); want != "" {
		return ClassifyInvalid(want), true
	}
	if c.Status == NotModelled && e.IsAssumed(value) {
		c.Status = AssumedValue
	}
	c.Reason, c.CompactedOnly = group.Reason, group.CompactedOnly
	return c, true
}
