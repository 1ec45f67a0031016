package kafkaconfig

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A SettingScope is the kind of entity that a Kafka setting applies to: a broker, topic, producer
// or consumer.
type SettingScope uint8

// The scopes of settings.
const (
	BrokerScope SettingScope = iota + 1
	TopicScope
	ProducerScope
	ConsumerScope
)

// ScopeSettings lists the settings of one scope: all names that Kafka defines, and the rules of
// those that the models use.
type ScopeSettings struct {
	ScopeName    string // name of the scope in messages: "broker", "topic", "producer" or "consumer"
	SettingNames string // names of all settings that Kafka 4.3 defines for the scope, separated by white space
	Rules        func() []SettingRule
}

// NamesAndRules returns the setting names and rules of the scope.
func (s SettingScope) NamesAndRules() ScopeSettings {
	return [...]ScopeSettings{
		BrokerScope: {"broker", BrokerSettingNames, func() []SettingRule {
			return append(BrokerSettingRules(&BrokerConfig{}), topicDefaultRules(nil, &TopicConfig{})...)
		}},
		TopicScope: {"topic", TopicSettingNames, func() []SettingRule { return TopicSettingRules(&TopicConfig{}) }},
		ProducerScope: {
			"producer", ProducerSettingNames, func() []SettingRule { return ProducerSettingRules(&ProducerConfig{}) },
		},
		ConsumerScope: {
			"consumer",
			ConsumerSettingNames,
			func() []SettingRule { return ConsumerSettingRules(Eager, &ConsumerConfig{}) },
		},
	}[s]
}

func (s SettingScope) String() string { return s.NamesAndRules().ScopeName }

func (s SettingScope) isClient() bool { return s == ProducerScope || s == ConsumerScope }

// ConfigSectionDescription describes where in a scenario file the settings of this scope belong.
func (s SettingScope) ConfigSectionDescription() string {
	if s == BrokerScope {
		return "the cluster's config"
	}
	return "a " + s.String() + "'s config"
}

// DefinesSetting reports whether Kafka defines the setting for the scope.
func (s SettingScope) DefinesSetting(name string) bool {
	return containsName(s.NamesAndRules().SettingNames, name)
}

// containsName reports whether a list that is separated by white space has a name, without splitting the list.
func containsName(list, name string) bool {
	if name == "" || strings.ContainsFunc(name, unicode.IsSpace) {
		return false
	}
	for start := 0; ; start++ {
		i := strings.Index(list[start:], name)
		if i < 0 {
			return false
		}
		start += i
		if end := start + len(name); (start == 0 || list[start-1] <= ' ') && (end == len(list) || list[end] <= ' ') {
			return true
		}
	}
}

// ScopeOfSetting returns the first scope for which Kafka defines a setting, or 0 if there is none.
func ScopeOfSetting(name string) SettingScope {
	for _, scope := range []SettingScope{BrokerScope, TopicScope, ProducerScope, ConsumerScope} {
		if scope.DefinesSetting(name) {
			return scope
		}
	}
	return 0
}

// A SettingRule describes one Kafka setting that the models use: its name, its default and how its
// value is parsed. To model a new setting, add a SettingRule and the config field that it sets.
type SettingRule struct {
	Name        string
	Default     string // Kafka's default value for the setting, as text; "" if the setting is disabled by default
	Description string
	Binding
}

// A Binding connects a setting's text value to a config field.
type Binding struct {
	// parses the setting's text and stores it in the config field; an error describes the valid values
	Set func(text string) error
	Get func() string // returns the config field's value as Kafka would write it; may be nil
}

// JavaLongMaxText is Java's Long.MAX_VALUE, which Kafka uses to mean never or unlimited.
const JavaLongMaxText = "9223372036854775807"

const javaIntMaxText = "2147483647"

// defaultConfig returns a config in which each rule's setting has Kafka's default value.
func defaultConfig[C any](rules func(*C) []SettingRule) C {
	var config C
	applyDefaults(rules(&config))
	return config
}

func applyDefaults(rules []SettingRule) {
	for _, rule := range rules {
		if rule.Default == "" {
			continue
		}
		if err := rule.Set(rule.Default); err != nil {
			panic("kafkaconfig: the default of " + rule.Name + ": " + err.Error())
		}
	}
}

// applySettings applies each setting through its rule. It returns a problem, and stores nothing,
// for a setting that is duplicated, unknown, misplaced or not modelled, or whose value Kafka would
// reject.
func applySettings(scope SettingScope, settings []Setting, rules []SettingRule) []diag.Problem {
	return ApplyRules(settings, rules, func(s Setting) diag.Problem { return unusedSettingProblem(scope, s, rules) })
}

// ApplyRules applies each setting through its rule, and returns the problems. unknown returns the problem for a
// setting without a rule.
func ApplyRules(settings []Setting, rules []SettingRule, unknown func(Setting) diag.Problem) []diag.Problem {
	var problems []diag.Problem
	for i, s := range settings {
		if first, isDuplicate := FindSetting(settings[:i], s.Name); isDuplicate {
			problems = append(problems, duplicateSettingProblem(first, s))
			continue
		}
		rule, ok := FindRule(rules, s.Name)
		if !ok {
			problems = append(problems, unknown(s))
			continue
		}
		if err := rule.Set(strings.TrimSpace(s.Value)); err != nil {
			problems = append(problems, invalidValueProblem(s, err))
		}
	}
	return problems
}

func duplicateSettingProblem(first, second Setting) diag.Problem {
	if first.Line > 0 {
		return ProblemAtName(second, "%s appears twice, first on line %d; keep one", second.Name, first.Line)
	}
	return ProblemAtName(second, "%s appears twice; keep one", second.Name)
}

// ExplainUnusedSetting returns a message that explains why the models do not use a setting in the
// given scope.
func ExplainUnusedSetting(scope SettingScope, name string, rules []SettingRule) string {
	if instead := suggestReplacement(scope, name); instead != "" {
		return fmt.Sprintf("%s is not valid here; %s", name, instead)
	}
	if scope.isClient() && !scope.DefinesSetting(name) &&
		slices.Contains(LibrdkafkaSettingNames(), name) {
		if explanation := ExplainAlias(scope, name); explanation != "" || ScopeOfSetting(name) == 0 {
			return cmp.Or(explanation, name+" exists only in librdkafka") +
				"; to simulate librdkafka, set client: librdkafka"
		}
	}
	if explanation := ExplainAlias(scope, name); explanation != "" {
		return explanation
	}
	if effect := scope.rejectionMessage(name); effect != "" {
		return effect
	}
	if scope.DefinesSetting(name) {
		return fmt.Sprintf("%s is a Kafka setting that is not modelled; remove it", name)
	}
	if isQuotaSetting(name) {
		return name + " is not modelled here; the supported quotas are producer_byte_rate, " +
			"consumer_byte_rate and request_percentage, in the config of a producer, a consumer group or a user"
	}
	if other := ScopeOfSetting(name); other != 0 {
		return fmt.Sprintf("%s is a %s setting; move it to %s", name, other, other.ConfigSectionDescription())
	}
	known := append(strings.Fields(scope.NamesAndRules().SettingNames), RuleNames(rules)...)
	if nearest := suggestSettings(name, known, scope.modelledNames(rules)); nearest != "" {
		return fmt.Sprintf("unknown setting %q; did you mean %s?", name, nearest)
	}
	if scope.isClient() {
		if library, s := findInOtherLibraries(scope, name); s != nil {
			return fmt.Sprintf("%s is a setting of %s; set client: %[2]s, or use %s", name, library.Name(), s.kafkaName)
		}
	}
	if strings.HasPrefix(name, "zookeeper.") {
		return fmt.Sprintf("unknown setting %q; Kafka 4.x does not use ZooKeeper, so remove it", name)
	}
	return fmt.Sprintf("unknown setting %q; Kafka 4.3 has no %s setting with this name, so remove it", name, scope)
}

// suggestReplacement returns advice for a setting that has another name in this scope or its own
// scenario key. It returns "" for all other settings.
func suggestReplacement(scope SettingScope, name string) string {
	switch {
	case scope == BrokerScope && !scope.DefinesSetting(name) && TopicScope.DefinesSetting(name):
		if names := BrokerSynonyms(name); names != nil {
			return "it is a topic setting; the cluster-wide default is called " + names[0]
		}
	case scope == TopicScope && !scope.DefinesSetting(name) && BrokerScope.DefinesSetting(name):
		if topicName := topicSynonym(name); topicName != "" {
			return fmt.Sprintf("it is a broker setting; the topic setting is called %s", topicName)
		}
	case scope == TopicScope && name == "replication.factor":
		return "write replication_factor next to config"
	}
	return ""
}

// FindRule returns the rule for the setting with the given name.
func FindRule(rules []SettingRule, name string) (SettingRule, bool) {
	return lists.Find(rules, func(r SettingRule) bool { return r.Name == name })
}

// RuleNames returns the names of the settings that rules describe.
func RuleNames(rules []SettingRule) []string {
	return lists.Map(rules, func(r SettingRule) string { return r.Name })
}

// FindSetting returns the first setting with the given name and reports whether there is one.
func FindSetting(settings []Setting, name string) (Setting, bool) {
	return lists.Find(settings, func(s Setting) bool { return s.Name == name })
}

// HasSetting reports whether settings contains a setting with the given name.
func HasSetting(settings []Setting, name string) bool {
	_, ok := FindSetting(settings, name)
	return ok
}

// ConflictProblem returns a problem about conflicting settings, positioned at the value of the
// first of names that is set. If none is set, the problem has no position.
func ConflictProblem(settings []Setting, names []string, format string, args ...any) diag.Problem {
	for _, name := range names {
		if s, ok := FindSetting(settings, name); ok {
			return ProblemAtValue(s, format, args...)
		}
	}
	return diag.Problem{Message: fmt.Sprintf(format, args...)}
}

// ProblemAtName returns a problem at the position of the setting's name.
func ProblemAtName(s Setting, format string, args ...any) diag.Problem {
	return diag.Problem{Line: s.Line, Column: s.Column, Message: s.locationPrefix() + fmt.Sprintf(format, args...)}
}

// ProblemAtValue returns a problem at the position of the setting's value.
func ProblemAtValue(s Setting, format string, args ...any) diag.Problem {
	return diag.Problem{
		Line: s.ValueLine, Column: s.ValueColumn, Message: s.locationPrefix() + fmt.Sprintf(format, args...),
	}
}

// locationPrefix returns the prefix for a message about a setting from an imported file, or "" for
// other settings.
func (s *Setting) locationPrefix() string {
	if s.ImportLocation == "" {
		return ""
	}
	return s.ImportLocation + ": "
}

// UnknownKeyMessage returns the error message for an unknown key. It suggests the closest known
// key, or lists all of them. The parameter what describes the unknown key in the message.
func UnknownKeyMessage(what, name string, known []string) string {
	if nearest := diag.Suggest(name, known); nearest != "" {
		return fmt.Sprintf("unknown %s; did you mean %s?", what, nearest)
	}
	return fmt.Sprintf("unknown %s; use one of %s", what, strings.Join(known, ", "))
}

// IsExclusiveSetting reports whether only this kind of client, producer or consumer, has the setting.
func (s SettingScope) IsExclusiveSetting(name string) bool {
	has := func(scope SettingScope) bool {
		_, inLibrdkafka := FindRule(Librdkafka.Rules(scope), name)
		return inLibrdkafka || scope.DefinesSetting(name)
	}
	return has(s) && has(ProducerScope) != has(ConsumerScope)
}

// connectionSettings are the times, in milliseconds, that Java's producer and consumer define alike
// (CommonClientConfigs.java).
var connectionSettings = map[string]struct {
	defaultValue, description string
	valid                     IntRange
}{
	"metadata.max.age.ms": {
		"300000", "how often the client refreshes its metadata when there are no errors", longRangeAtLeast(0),
	},
	"reconnect.backoff.max.ms": {
		"1000", "maximum wait before reconnecting to a broker", longRangeAtLeast(0),
	},
	"reconnect.backoff.ms": {
		"50", "initial wait before reconnecting to a broker", longRangeAtLeast(0),
	},
	"request.timeout.ms": {
		"30000", "how long the client waits for a response", intRangeAtLeast(0),
	},
	"retry.backoff.max.ms": {
		"1000", "maximum wait before retrying a failed request", longRangeAtLeast(0),
	},
	"retry.backoff.ms": {
		"100", "initial wait before retrying a failed request", longRangeAtLeast(0),
	},
	"socket.connection.setup.timeout.max.ms": {
		"30000", "maximum timeout for establishing a connection", longRangeAtLeast(0),
	},
	"socket.connection.setup.timeout.ms": {
		"10000", "initial timeout for establishing a connection", longRangeAtLeast(0),
	},
}

func connectionRule(name string, field *time.Duration) SettingRule {
	s := connectionSettings[name]
	return SettingRule{name, s.defaultValue, s.description, bindMillis(s.valid, field)}
}

// A Setting is one name-value pair from a scenario file: a Kafka setting under config, a client
// option under client_options, or a key of an inline hardware profile. Value is the text as
// written, without quotes. Lines and columns start at 1. If the setting comes from the n-th --set
// override, its line numbers are -n.
type Setting struct {
	Name, Value            string
	Line, Column           int // position of the setting's name in the scenario file
	ValueLine, ValueColumn int // position of the setting's value in the scenario file
	// ImportLocation is the setting's position in an imported file, or "" if it was not imported.
	// For an imported setting, Line and Column give the place where the scenario file names the
	// imported file.
	ImportLocation string `json:"-"`
	// name of the framework, such as Spring Boot, whose default this value is; "" if set explicitly
	DefaultSource string `json:"-"`
	// Status is what the simulation does with the setting. Reason explains any status other than Modelled.
	Status SettingStatus `json:"-"`
	Reason string        `json:"-"`
}

// ValidateBrokerSetting returns an error if a cluster's config may not contain the given broker
// setting and value. It does not check constraints between settings.
func ValidateBrokerSetting(name, value string) error {
	return applySetting(BrokerScope, BrokerScope.NamesAndRules().Rules(), name, value)
}

// ValidateTopicSetting returns an error if a topic's config may not contain the given setting and
// value.
func ValidateTopicSetting(name, value string) error {
	return applySetting(TopicScope, TopicScope.NamesAndRules().Rules(), name, value)
}

func applySetting(scope SettingScope, rules []SettingRule, name, value string) error {
	rule, ok := FindRule(rules, name)
	if !ok {
		return fmt.Errorf("scenarios: %s", ExplainUnusedSetting(scope, name, rules))
	}
	if err := rule.Set(strings.TrimSpace(value)); err != nil {
		return fmt.Errorf("scenarios: %s: %w", name, err)
	}
	return nil
}

// LookupClientSetting reports whether Kafka's producer or consumer has a setting with the given
// name. If not, it also returns the closest name, or "" if none is close.
func LookupClientSetting(name string) (known bool, suggestion string) {
	all := strings.Fields(ProducerSettingNames + ConsumerSettingNames)
	if slices.Contains(all, name) {
		return true, ""
	}
	return false, diag.Suggest(name, all)
}
