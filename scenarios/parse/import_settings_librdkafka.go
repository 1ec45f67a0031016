package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// newLibrdkafkaFilter returns the filter for the settings of a librdkafka producer or consumer.
func newLibrdkafkaFilter(scope kafkaconfig.SettingScope) settingFilter {
	f := settingFilter{scope: scope, isLibrdkafka: true, rules: kafkaconfig.Librdkafka.Rules(scope)}
	for _, rule := range f.rules {
		f.modelledSettings = append(f.modelledSettings, rule.Name)
	}
	if scope == kafkaconfig.ConsumerScope {
		f.modelledSettings = append(f.modelledSettings, "enable.auto.commit", "group.protocol")
	}
	return f
}

// preprocessClientConfig is preprocessConfig for a producer or group, whose setting names depend on
// its client library. client is the node of the client key, or nil.
func (r *parser) preprocessClientConfig(filter settingFilter, owner, client *node, name string) {
	r.adaptToOverriddenClient(filter.scope, owner, client)
	if config := owner.Use("config"); config != nil && client.HasText(kafkaconfig.Librdkafka.Name()) {
		filter = newLibrdkafkaFilter(filter.scope)
		config.Entries = mergeSynonyms(config.Entries, func(name, value string) (string, string) { return kafkaconfig.CanonicalLibrdkafkaName(name), value })
	} else if config != nil && client != nil && kafkaconfig.ClientLibraryNamed(client.Text).HasOwnNames() {
		library := kafkaconfig.ClientLibraryNamed(client.Text)
		filter.rules = library.Rules(filter.scope)
		filter.modelledSettings = slices.Clone(filter.modelledSettings)
		for _, rule := range filter.rules {
			filter.modelledSettings = append(filter.modelledSettings, rule.Name)
		}
		config.Entries = mergeSynonyms(config.Entries, func(name, value string) (string, string) { return library.ToKafkaSetting(filter.scope, name, value) })
	}
	r.preprocessConfig(filter, owner, name)
}

// clientOfProducer returns the client key that applies to a producer, or nil. An entry that only
// configures a group's producer inherits the group's client.
func (r *parser) clientOfProducer(root, producer *node, producerName string) *node {
	client := r.selectClient(kafkaconfig.ProducerScope, producer, producerName)
	if client == nil && len(listTopicNames(producer)) == 0 {
		forEachListEntry(root.Use("consumers"), func(group *node, name string) {
			if name == producerName {
				client = r.selectClient(kafkaconfig.ConsumerScope, group, name)
			}
		})
	}
	return client
}

// mergeSynonyms gives each setting its canonical name. If a setting appears under both
// of its names, an override wins, and otherwise the last one, as in librdkafka.
func mergeSynonyms(entries []mapEntry, canonical func(name, value string) (string, string)) (merged []mapEntry) {
	for _, e := range entries {
		name, value := canonical(e.Key, e.Value.Text)
		if e.Key = name; value != e.Value.Text {
			e.Value.IsUsed = true
			e.Value = &node{Kind: scalarNode, Position: e.Value.Position, Text: value}
		}
		i := slices.IndexFunc(merged, func(other mapEntry) bool { return other.Key == e.Key })
		if i < 0 {
			merged = append(merged, e)
		} else if min(e.Value.Line, 0) <= merged[i].Value.Line { // The n-th override has line -n.
			merged[i] = e
		}
	}
	return merged
}

// reportUnusedLibrdkafkaSetting records a setting that the librdkafka model does not use. A name
// that librdkafka does not have is an error, or a caveat if it comes from an imported file.
func (r *parser) reportUnusedLibrdkafkaSetting(scope kafkaconfig.SettingScope, config *node, e mapEntry) {
	switch c, known := scope.ClassifyUnusedLibrdkafkaSetting(e.Key, e.Value.Text); {
	case known:
		if e.Key == "max.poll.records" && scope == kafkaconfig.ConsumerScope { // Users of the Java client expect an effect.
			r.minorWarnings = append(r.minorWarnings, positionedMessage{pos: e.Position, text: "max.poll.records has no effect, because librdkafka applies it only to " +
				"share consumers; if the application takes several records per call, write processing: {batch: 500}"})
		}
		r.recordIgnoredSetting(scope, config, e, c)
	case e.ImportedFrom != "":
		r.addCaveat(e.Position, "ignored: %s", scope.ExplainUnknownLibrdkafkaSetting(e.Key))
	default:
		r.errorf(e.Position, "%s", scope.ExplainUnknownLibrdkafkaSetting(e.Key))
	}
}

// newLibrdkafkaSettingIndex returns an index of Kafka's and librdkafka's settings, in which each
// synonym leads to the canonical name.
func newLibrdkafkaSettingIndex() settingNameIndex {
	index := newKafkaSettingIndex()
	for _, name := range kafkaconfig.LibrdkafkaSettingNames() {
		index[stripSeparators(name)] = kafkaconfig.CanonicalLibrdkafkaName(name)
	}
	return index
}

// librdkafkaMatch is matchProperty for a librdkafka client, which also has synonyms and accepts the
// prefix "topic." before a topic-level setting (rd_kafka_conf_set).
func (f *clientFramework) librdkafkaMatch(p property, names settingNameIndex) (settingMatch, bool) {
	h, ok := f.matchProperty(p)
	if before, setting := names.cutSettingSuffix(h.wildcardText); setting != "" && h.kafkaName != noEffectMarker && (before == "" || before == "topic.") {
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
			p.value = strings.NewReplacer("trandom", "t_random", "2random", "2_random", "esticky", "e-sticky").Replace(strings.ToLower(p.value))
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
	if f.isLibrdkafka {
		names = append(names, "socket.max.fails", "queue.buffering.backpressure.threshold", "enable.gapless.guarantee")
	}
	return names
}

// adaptToClient rewrites a file's properties for the filter's client library, and returns the
// function that finds the setting of a property.
func (f *clientFramework) adaptToClient(filter settingFilter, all []property, names settingNameIndex) ([]property, func(property) (settingMatch, bool)) {
	if !filter.isLibrdkafka {
		return f.translateLibrdkafka(filter.scope, all, names), f.matchProperty
	}
	return normalizeLibrdkafkaValues(all, names), func(p property) (settingMatch, bool) { return f.librdkafkaMatch(p, names) }
}

// isClientSetting reports whether the producer or the consumer of the filter's library has a setting.
func (f settingFilter) isClientSetting(name string) bool {
	return kafkaconfig.SettingScope(0).IsKnownSetting(name) || f.isLibrdkafka && name != "" && slices.Contains(kafkaconfig.LibrdkafkaSettingNames(), name)
}
