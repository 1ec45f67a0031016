package importer

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// This file reads the settings of a librdkafka client from an imported file.

// librdkafkaSettingIndex returns the shared index of Kafka's and librdkafka's settings, in which each
// synonym leads to the canonical name.
var librdkafkaSettingIndex = sync.OnceValue(func() settingNameIndex {
	index := maps.Clone(kafkaSettingIndex())
	for _, name := range kafkaconfig.LibrdkafkaSettingNames() {
		index[stripSeparators(name)] = kafkaconfig.CanonicalLibrdkafkaName(name)
	}
	return index
})

// matchWithSynonyms is matchProperty for a client that has other names than Kafka's. librdkafka accepts the
// prefix "topic." before a topic-level setting (rd_kafka_conf_set).
func (f *clientFramework) matchWithSynonyms(p property, names settingNameIndex) (settingMatch, bool) {
	h, ok := f.matchProperty(p)
	before, setting := names.cutSettingSuffix(h.wildcardText)
	if setting != "" && h.kafkaName != noEffectMarker && (before == "" || before == "topic.") {
		h.kafkaName = setting
	}
	return h, ok
}

// normalizeLibrdkafkaValues converts the enum names of the .NET client (Config_gen.cs) to librdkafka's.
func normalizeLibrdkafkaValues(all []property, names settingNameIndex) []property {
	all = slices.Clone(all)
	for i := range all {
		p := &all[i]
		switch _, setting := names.cutSettingSuffix(normalizePropertyName(p.name)); {
		case strings.Contains(p.value, "$"):
		case setting == "partitioner" || setting == "auto.offset.reset" || setting == "partition.assignment.strategy":
			p.value = strings.NewReplacer("trandom", "t_random", "2random", "2_random", "esticky",
				"e-sticky").Replace(strings.ToLower(p.value))
		default:
			p.value = translateLibrdkafkaValue(setting, p.value)
		}
	}
	return all
}

// settingsToImport returns the settings to look for among an application's own property names. For
// librdkafka, they include those that only cause a warning.
func (f settingFilter) settingsToImport() []string {
	names := slices.Clone(f.modelledSettings)
	if f.library == kafkaconfig.Librdkafka {
		names = append(names, "socket.max.fails", "queue.buffering.backpressure.threshold", "enable.gapless.guarantee")
	}
	return names
}

// adaptToClient rewrites a file's properties for the filter's client library, and returns the
// function that finds the setting of a property.
func (f *clientFramework) adaptToClient(
	filter settingFilter,
	all []property,
	names settingNameIndex,
) ([]property, func(property) (settingMatch, bool)) {
	match := func(p property) (settingMatch, bool) { return f.matchWithSynonyms(p, names) }
	switch {
	case filter.fileNames != nil:
		return filter.adaptOwnNames(all, names), match
	case filter.library == kafkaconfig.Librdkafka:
		return normalizeLibrdkafkaValues(all, names), match
	}
	return f.translateLibrdkafka(filter.scope, all, names), f.matchProperty
}

// isClientSetting reports whether the producer or the consumer of the filter's library has a setting.
func (f settingFilter) isClientSetting(name string) bool {
	return name != "" && (kafkaconfig.SettingScope(0).IsKnownSetting(name) ||
		(f.library == kafkaconfig.Librdkafka && slices.Contains(kafkaconfig.LibrdkafkaSettingNames(), name)))
}
