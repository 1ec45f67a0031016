package importer

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// Libraries such as Sarama are configured in code, so an application chooses the names in its settings
// file. It usually follows the library's names, as in kafka.producer.retry_max, or Kafka's.

// ownNameIndex maps the spellings of a library's own setting names to the names that a Spec has.
func ownNameIndex(c *kafkaconfig.ClientCatalog) settingNameIndex {
	index := settingNameIndex{}
	for _, setting := range c.ModelledNames() {
		name := stripSeparators(kafkaconfig.ShortSettingName(c.OwnName(setting)))
		index[name] = setting
		if c.TakesGoDuration(setting) {
			index[name+"ms"] = setting
		}
	}
	return index
}

// settingIndex returns the index of the setting names that a file may use for the filter's client. It may be
// shared, and must not be changed.
func (f settingFilter) settingIndex() settingNameIndex {
	index := kafkaSettingIndex()
	if f.library == kafkaconfig.Librdkafka {
		index = librdkafkaSettingIndex()
	}
	if f.fileNames != nil {
		index = maps.Clone(index)
		maps.Copy(index, ownNameIndex(f.fileNames))
	}
	return index
}

// countOwnNames returns how many properties have one of a library's setting names that is not Kafka's.
func countOwnNames(all []property, library kafkaconfig.ClientLibrary) (n int) {
	if !library.HasOwnNames() {
		return 0
	}
	for _, scope := range []kafkaconfig.SettingScope{kafkaconfig.ProducerScope, kafkaconfig.ConsumerScope} {
		index := ownNameIndex(library.Catalog(scope, kafkaconfig.LibraryVersion{}))
		for _, p := range all {
			before, setting := index.cutSettingSuffix(normalizePropertyName(p.name))
			if setting != "" && setting != "acks" && !hasKafkaName(p, before, setting) && isKafkaSection(all, before) {
				n++
			}
		}
	}
	return n
}

// hasKafkaName reports whether the name of a property after its prefix is Kafka's name of a setting.
func hasKafkaName(p property, prefix, setting string) bool {
	return stripSeparators(normalizePropertyName(p.name)[len(prefix):]) == stripSeparators(setting) &&
		kafkaconfig.SettingScope(0).IsKnownSetting(setting)
}

// isKafkaSection reports whether the properties under a prefix configure a Kafka client.
func isKafkaSection(all []property, prefix string) bool {
	return clue.NamesKafka(prefix) || isOnlyRole(prefix) || listsBrokers(all, prefix) ||
		slices.ContainsFunc(all, func(p property) bool { return normalizePropertyName(p.name) == prefix+"brokers" })
}

// adaptOwnNames prepares the properties for a library with its own names. Many of those names are common
// elsewhere, as in db.connectionTimeout, so they count only in a section about Kafka. A Go duration
// with an unclear unit is marked as unreadable.
func (f settingFilter) adaptOwnNames(all []property, names settingNameIndex) (adapted []property) {
	for _, p := range all {
		before, setting := names.cutSettingSuffix(normalizePropertyName(p.name))
		if setting != "" && setting != "acks" && !hasKafkaName(p, before, setting) && !isKafkaSection(all, before) {
			continue
		}
		if setting != "" && (f.isForOtherKafkaGoClient(before) ||
			f.fileNames.SelectsDefault(f.fileNames.OwnName(setting), configfile.WithDefaults(p.value))) {
			continue
		}
		if n, isUnclear := f.hasUnclearUnit(p, setting); isUnclear {
			p.value = "<" + strconv.Itoa(n) + " without a unit>"
		}
		adapted = append(adapted, p)
	}
	return adapted
}

// hasUnclearUnit reports whether a property gives a Go duration as a number n that is probably not in
// milliseconds. A small number may be in seconds, and a large one in nanoseconds, Go's own unit.
func (f settingFilter) hasUnclearUnit(p property, setting string) (n int, isUnclear bool) {
	const smallestMillis, nanosPerMilli = 1000, 1_000_000
	n, _ = strconv.Atoi(configfile.WithDefaults(p.value))
	return n, n > 0 && (n < smallestMillis || n >= nanosPerMilli) && f.fileNames.TakesGoDuration(setting) &&
		!strings.HasSuffix(stripSeparators(p.name), "ms")
}

// isForOtherKafkaGoClient reports whether the prefix of a property names kafka-go's other kind of client.
func (f settingFilter) isForOtherKafkaGoClient(prefix string) bool {
	other := "reader"
	if f.scope == kafkaconfig.ConsumerScope {
		other = "writer"
	}
	return f.fileNames.Library == kafkaconfig.KafkaGo && strings.Contains(strings.ToLower(prefix), other)
}

var acksLevelRegex = regex.Lazy(`^(?:waitfor|require)?(?:(none|noresponse)|(one|local|leader)|(all))$`)

// toKafkaValue converts the value of a matched property from the syntax of the filter's library.
func (f settingFilter) toKafkaValue(h settingMatch) string {
	if f.fileNames == nil {
		return h.value
	}
	switch _, err := strconv.Atoi(h.value); {
	case err != nil:
	case !f.scope.DefinesSetting(h.kafkaName) && f.fileNames.TakesGoDuration(h.kafkaName):
		return h.value + "ms" // A scenario needs a unit under the library's own name.
	case strings.HasSuffix(stripSeparators(h.name), stripSeparators(h.kafkaName)):
		return h.value // Kafka's retries do not count the first attempt, unlike kafka-go's MaxAttempts.
	}
	_, value := f.fileNames.Canonical(f.fileNames.OwnName(h.kafkaName), h.value)
	if acks := acksLevelRegex().FindStringSubmatch(stripSeparators(value)); acks != nil && h.kafkaName == "acks" {
		return []string{"0", "1", "all"}[slices.IndexFunc(acks[1:], func(s string) bool { return s != "" })]
	}
	resets := map[string]string{"oldest": "earliest", "first": "earliest", "newest": "latest", "last": "latest"}
	if reset := resets[strings.ToLower(value)]; reset != "" && h.kafkaName == "auto.offset.reset" {
		return reset
	}
	return translateLibrdkafkaValue(h.kafkaName, value)
}
