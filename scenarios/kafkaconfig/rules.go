// Package kafkaconfig describes Kafka's broker, topic, producer and consumer settings: their names,
// defaults and valid ranges. It decodes the settings that the models use into BrokerConfig,
// TopicConfig, ProducerConfig and ConsumerConfig, and classifies every other setting as harmless,
// not modelled or invalid.
package kafkaconfig

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// A Scope is a map of the file that takes Kafka's settings.
type Scope uint8

// The scopes of settings.
const (
	BrokerScope Scope = iota + 1
	TopicScope
	ProducerScope
	ConsumerScope
)

// A Table is what is known of a place.
type Table struct {
	Name     string // as messages have it
	Names    string // all settings that Kafka 4.3 defines
	Rules    func() []Rule
	Rejected func() []RejectedSetting
}

// Table returns the setting names and rules of the scope.
func (p Scope) Table() Table {
	return [...]Table{
		BrokerScope: {"broker", BrokerSettingNames, func() []Rule {
			return append(BrokerRules(&BrokerConfig{}), topicDefaultRules(nil, &TopicConfig{})...)
		}, unmodelledOfBrokers},
		TopicScope:    {"topic", TopicSettingNames, func() []Rule { return TopicRules(&TopicConfig{}) }, unmodelledOfTopics},
		ProducerScope: {"producer", ProducerSettingNames, func() []Rule { return ProducerRules(&ProducerConfig{}) }, unmodelledOfProducers},
		ConsumerScope: {"consumer", ConsumerSettingNames, func() []Rule { return ConsumerRules(Eager, &ConsumerConfig{}) }, unmodelledOfConsumers},
	}[p]
}

func (p Scope) String() string { return p.Table().Name }

// Location says in which map of the file settings of this place stand.
func (p Scope) Location() string {
	if p == BrokerScope {
		return "the cluster's config"
	}
	return "a " + p.String() + "'s config"
}

// Defines reports whether Kafka defines the setting for the place.
func (p Scope) Defines(name string) bool {
	for known := range strings.FieldsSeq(p.Table().Names) {
		if known == name {
			return true
		}
	}
	return false
}

// ScopeOf is the place for which Kafka defines a setting, the first of several; 0 if it
// defines none.
func ScopeOf(name string) Scope {
	for _, place := range []Scope{BrokerScope, TopicScope, ProducerScope, ConsumerScope} {
		if place.Defines(name) {
			return place
		}
	}
	return 0
}

// A Rule is a setting that the model uses: a row of its place's table. A new one is a row, and the field that it
// fills.
type Rule struct {
	Name    string
	Default string // Kafka's default, as Kafka writes it; "": it is off unless somebody gives it
	Meaning string
	Binding
}

// Binding says how a setting becomes a value of the model.
type Binding struct {
	Set func(text string) error // stores it, or says what is wrong with the text and what would be right
	Get func() string           // what is stored, as Kafka writes it; nil where the text alone tells
}

// MaxLong is Java's greatest whole number, with which Kafka says never.
const MaxLong = "9223372036854775807"

// byDefault is a config with what Kafka gives to those who say nothing.
func byDefault[C any](rules func(*C) []Rule) C {
	var config C
	for _, rule := range rules(&config) {
		if rule.Default == "" {
			continue
		}
		if err := rule.Set(rule.Default); err != nil {
			panic("scenarios: the default of " + rule.Name + ": " + err.Error())
		}
	}
	return config
}

// applySettings stores each setting through its rule. Settings given twice,
// unknown, misplaced or not modelled, and values that Kafka would refuse, are
// problems; nothing of such a setting is stored.
func applySettings(place Scope, settings []Setting, rules []Rule) []diag.Problem {
	var problems []diag.Problem
	for i, s := range settings {
		if first, again := Find(settings[:i], s.Name); again {
			problems = append(problems, DuplicateProblem(first, s))
			continue
		}
		rule, ok := FindRule(rules, s.Name)
		if !ok {
			problems = append(problems, NameProblem(s, "%s", UnusedReason(place, s.Name, rules)))
			continue
		}
		if err := rule.Set(strings.TrimSpace(s.Value)); err != nil {
			problems = append(problems, ValueProblem(s, "%s: %v", s.Name, err))
		}
	}
	return problems
}

// DuplicateProblem is the problem of a second entry for a name.
func DuplicateProblem(first, second Setting) diag.Problem {
	if first.Line > 0 {
		return NameProblem(second, "%s is given twice, first in line %d; keep one", second.Name, first.Line)
	}
	return NameProblem(second, "%s is given twice; keep one", second.Name)
}

// UnusedReason says why the model has no use for a name in this place.
func UnusedReason(place Scope, name string, rules []Rule) string {
	if instead := replacedBy(place, name); instead != "" {
		return fmt.Sprintf("%s does not belong here; %s", name, instead)
	}
	if words := CanonicalName(place, name); words != "" {
		return words
	}
	if effect := place.refusal(name); effect != "" {
		return effect
	}
	if place.Defines(name) {
		return fmt.Sprintf("%s is a Kafka setting that is not modelled; remove it", name)
	}
	if isQuota(name) {
		return name + " is a quota that is not modelled here; producer_byte_rate, consumer_byte_rate and request_percentage are, in the config of a producer, a group or a user"
	}
	if other := ScopeOf(name); other != 0 {
		return fmt.Sprintf("%s is a %s setting; it belongs in %s", name, other, other.Location())
	}
	known := strings.Fields(place.Table().Names)
	for _, rule := range rules {
		known = append(known, rule.Name)
	}
	if nearest := diag.Suggest(strings.ReplaceAll(name, "isr", "insync.replicas"), known); nearest != "" {
		return fmt.Sprintf("unknown setting %q; the nearest known is %s", name, nearest)
	}
	if strings.HasPrefix(name, "zookeeper.") {
		return fmt.Sprintf("unknown setting %q; Kafka 4.x runs without ZooKeeper, remove it", name)
	}
	return fmt.Sprintf("unknown setting %q; Kafka 4.3 has no %s setting of this name, remove it", name, place)
}

// replacedBy says what to write instead of settings that Kafka takes in this
// place, but that have another name in it or a key of the scenario of their own.
func replacedBy(place Scope, name string) string {
	switch {
	case place == BrokerScope && !place.Defines(name) && TopicScope.Defines(name):
		if names := BrokerSynonyms(name); names != nil {
			return "it is a topic setting, and the cluster's default for it is " + names[0]
		}
	case place == TopicScope && !place.Defines(name) && BrokerScope.Defines(name):
		if own := topicSynonym(name); own != "" {
			return fmt.Sprintf("it is a broker setting, and a topic's own is %s", own)
		}
	case place == TopicScope && name == "replication.factor":
		return "write replication_factor beside config:"
	}
	return ""
}

// FindRule returns the rule for the setting with the given name.
func FindRule(rules []Rule, name string) (Rule, bool) {
	for _, r := range rules {
		if r.Name == name {
			return r, true
		}
	}
	return Rule{}, false
}

// Find finds the first setting of that name.
func Find(settings []Setting, name string) (Setting, bool) {
	for _, s := range settings {
		if s.Name == name {
			return s, true
		}
	}
	return Setting{}, false
}

// Has reports whether the file gives the setting.
func Has(settings []Setting, name string) bool {
	_, ok := Find(settings, name)
	return ok
}

// conflict is a problem between settings: it stands at the value of the first
// of names that the file gives. A conflict among defaults cannot be.
func conflict(settings []Setting, names []string, format string, args ...any) diag.Problem {
	for _, name := range names {
		if s, ok := Find(settings, name); ok {
			return ValueProblem(s, format, args...)
		}
	}
	panic("scenarios: a conflict between settings of which none is given: " + strings.Join(names, ", "))
}

// NameProblem returns a problem at the position of the setting's name.
func NameProblem(s Setting, format string, args ...any) diag.Problem {
	return diag.Problem{Line: s.Line, Column: s.Column, Message: s.within() + fmt.Sprintf(format, args...)}
}

// ValueProblem returns a problem at the position of the setting's value.
func ValueProblem(s Setting, format string, args ...any) diag.Problem {
	return diag.Problem{Line: s.ValueLine, Column: s.ValueColumn, Message: s.within() + fmt.Sprintf(format, args...)}
}

// within begins a message about a setting that stands in another file.
func (s *Setting) within() string {
	if s.Within == "" {
		return ""
	}
	return s.Within + ": "
}

// UnknownKeyMessage is the message about a key that nothing has, of a kind that is called
// what, with the known one that is near.
func UnknownKeyMessage(what, name string, known []string) string {
	if nearest := diag.Suggest(name, known); nearest != "" {
		return fmt.Sprintf("unknown %s; the nearest known is %s", what, nearest)
	}
	return fmt.Sprintf("unknown %s; known are %s", what, strings.Join(known, ", "))
}
