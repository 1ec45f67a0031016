package kafkaconfig

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A libraryTable describes the producer or consumer settings of a client library whose names are
// not Kafka's. C is ProducerConfig or ConsumerConfig.
//
// A Spec holds each common setting under Kafka's name and in Kafka's syntax. The parser converts
// the library's spelling with a ClientCatalog, and reports convert it back with a Vocabulary.
type libraryTable[C any] struct {
	common []commonSetting
	// own returns the rules of the settings that the Java client lacks. It may be nil.
	own func(*C) []SettingRule
	// derive sets the fields that the library fixes or computes from its settings.
	derive func(c *C, settings []Setting)
	// check records the combinations of settings that the library rejects. It may be nil.
	check func(*C, *conflictList)
	// earlier lists the defaults of earlier versions, oldest first.
	earlier []earlierDefaults
}

// A commonSetting is a setting that both a library and the Java client have.
type commonSetting struct {
	name         string // the library's name
	kafkaName    string
	defaultValue string      // in the library's syntax
	syntax       valueSyntax // catalogOfNames replaces that of the assignors
}

// earlierDefaults holds the defaults that differ in the versions before a release.
type earlierDefaults struct {
	since    LibraryVersion // the first version with these defaults; zero for all earlier ones
	before   LibraryVersion
	settings string // NAME=VALUE under Kafka's names, separated by spaces
	only     producerCondition
}

// A producerCondition limits earlier defaults to some producers. The zero value applies to all clients.
type producerCondition uint8

const (
	withoutIdempotence producerCondition = iota + 1 // the settings enable neither idempotence nor transactions
	withIdempotence                                 // they enable one, and the library rejects any other value
)

// A valueSyntax converts between a library's and Kafka's way to write a value. Both functions
// return a value that they do not recognize unchanged, so that the setting's rule reports it.
type valueSyntax struct {
	toKafka, toOwn func(string) string
	pairs          []string // the arguments of namedValues
	description    string   // describes the valid values; "" if the rule's error or pairs do
}

// validValues describes the library's values for an error message. It returns "" if they are Kafka's.
func (s valueSyntax) validValues() string {
	var names []string
	for pair := range slices.Chunk(s.pairs, 2) {
		names = append(names, pair[0])
	}
	names = slices.Compact(names)
	if len(names) > 1 { // A single name only adds to Kafka's values.
		return format.Alternatives(names)
	}
	return s.description
}

// sameSyntax is for values that the library writes as Kafka does.
func sameSyntax() valueSyntax {
	same := func(text string) string { return text }
	return valueSyntax{toKafka: same, toOwn: same}
}

// namedValues is for values that have names. Each pair is the library's value and Kafka's.
func namedValues(pairs ...string) valueSyntax {
	lookUp := func(from int, key, fallback string) string {
		for pair := range slices.Chunk(pairs, 2) {
			if strings.EqualFold(pair[from], key) {
				return pair[1-from]
			}
		}
		return fallback
	}
	return valueSyntax{
		toKafka: func(text string) string { return lookUp(0, text, text) },
		toOwn:   func(text string) string { return lookUp(1, text, text) },
		pairs:   pairs,
	}
}

// goDuration is for a time.Duration, such as 250ms or 10s, that Kafka counts in milliseconds.
var goDuration = valueSyntax{
	description: "a duration such as 250ms or 10s",
	toKafka: func(text string) string {
		if d, err := time.ParseDuration(strings.ReplaceAll(text, " ", "")); err == nil {
			if d > 0 { // A short duration must not become 0, which has a special meaning.
				d = max(d, time.Millisecond)
			}
			return strconv.FormatInt(d.Round(time.Millisecond).Milliseconds(), 10)
		}
		return text
	},
	toOwn: func(text string) string {
		if millis, err := strconv.ParseInt(text, 10, 32); err == nil {
			return strings.Replace((time.Duration(millis) * time.Millisecond).String(), "m0s", "m", 1)
		}
		return text
	},
}

// attemptCount is for a limit that counts the first attempt as well as the retries.
func attemptCount() valueSyntax {
	add := func(n int64) func(string) string {
		return mapInteger(func(v int64) string { return strconv.FormatInt(v+n, 10) })
	}
	return valueSyntax{toKafka: add(-1), toOwn: add(1), description: "a whole number of at least 1"}
}

// bindGoDuration binds a setting that is written as a time.Duration, or in milliseconds.
func bindGoDuration(field *time.Duration) Binding {
	millis := bindMillis(intRangeAtLeast(1), field)
	syntax := goDuration
	return Binding{
		Set: func(text string) error {
			if millis.Set(syntax.toKafka(text)) != nil {
				return fmt.Errorf("%q is not a valid value; use %s", text, syntax.description)
			}
			return nil
		},
		Get: func() string { return syntax.toOwn(millis.Get()) },
	}
}

// rules returns the library's rules, bound to c. java holds the Java client's, also bound to c.
func (t *libraryTable[C]) rules(c *C, java ruleTemplates) []SettingRule {
	var rules []SettingRule
	for _, rule := range java {
		if i := slices.IndexFunc(t.common, func(s commonSetting) bool { return s.kafkaName == rule.Name }); i >= 0 {
			rule.Default = t.common[i].syntax.toKafka(t.common[i].defaultValue)
		} else if !isQuotaSetting(rule.Name) && rule.Name != "security.protocol" {
			// Every library can have quotas and TLS.
			continue
		}
		rules = append(rules, rule)
	}
	if t.own != nil {
		rules = append(rules, t.own(c)...)
	}
	return rules
}

// finalize derives the remaining fields of c, and returns the conflicts between its settings.
func (t *libraryTable[C]) finalize(library string, c *C, settings []Setting) []diag.Problem {
	t.derive(c, settings)
	l := conflictList{library: library, settings: settings}
	if t.check != nil {
		t.check(c, &l)
	}
	return l.problems
}

// definitionFromTables returns the definition of a library from its two tables.
func definitionFromTables(
	name string,
	producer *libraryTable[ProducerConfig],
	consumer *libraryTable[ConsumerConfig],
) clientDefinition {
	d := clientDefinition{
		common:        [2][]commonSetting{producer.common, consumer.common},
		earlier:       [2][]earlierDefaults{producer.earlier, consumer.earlier},
		producerRules: func(c *ProducerConfig) []SettingRule { return producer.rules(c, ProducerSettingRules(c)) },
		consumerRules: func(protocol RebalanceProtocol, c *ConsumerConfig) []SettingRule {
			return consumer.rules(c, ConsumerSettingRules(protocol, c))
		},
		finalizeProducer: func(c *ProducerConfig, settings, _ []Setting) []diag.Problem {
			return append(producer.finalize(name, c, settings), checkTransactionalIsIdempotent(c, settings)...)
		},
		finalizeConsumer: func(c *ConsumerConfig, protocol RebalanceProtocol, settings, _ []Setting) []diag.Problem {
			// The Java client's adjustments read derived fields, such as the maximum backoff.
			consumer.derive(c, settings)
			return append(finalizeJavaConsumerConfig(c, protocol, settings, nil),
				consumer.finalize(name, c, settings)...)
		},
	}
	d.producerDefaults = func(c *ProducerConfig) {
		applyDefaults(d.producerRules(c))
		producer.derive(c, nil)
	}
	d.consumerDefaults = func(c *ConsumerConfig) {
		applyDefaults(d.consumerRules(Eager, c))
		consumer.derive(c, nil)
	}
	return d
}

// HasOwnNames reports whether the library's settings are converted to Kafka's names in a Spec.
func (l ClientLibrary) HasOwnNames() bool { return l > Librdkafka }

// ToOwnSetting converts a setting from its canonical name and syntax to the library's. To convert many
// settings, use a ClientCatalog.
func (l ClientLibrary) ToOwnSetting(scope SettingScope, kafkaName, kafkaValue string) (name, value string) {
	return l.catalogOfNames(scope).Own(kafkaName, kafkaValue)
}

var settingPrefixRegex = regex.Lazy(
	`^(?:Consumer\.Offsets\.(AutoCommit)|(?:Producer|Consumer(?:\.Group)?|Net|Transport)\.)`,
)

// ShortSettingName returns the part of a library's setting name that an application's settings file
// is likely to have, such as Retry.Max for Sarama's Producer.Retry.Max.
func ShortSettingName(name string) string {
	if strings.EqualFold(strings.TrimPrefix(name, "Producer."), "timeout") { // The word alone is too general.
		return "Producer.Timeout"
	}
	return settingPrefixRegex().ReplaceAllString(name, "$1")
}
