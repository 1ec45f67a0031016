package kafkaconfig

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// librdkafkaSynonyms maps each second name that librdkafka accepts for a setting to the name under
// which kafkasim reports it.
var librdkafkaSynonyms = map[string]string{
	"request.required.acks": "acks", "message.send.max.retries": "retries", "queue.buffering.max.ms": "linger.ms",
	"compression.codec": "compression.type", "max.in.flight": "max.in.flight.requests.per.connection",
	"delivery.timeout.ms": "message.timeout.ms", "fetch.message.max.bytes": "max.partition.fetch.bytes",
}

// CanonicalLibrdkafkaName returns the name under which kafkasim reports a librdkafka setting.
func CanonicalLibrdkafkaName(name string) string { return cmp.Or(librdkafkaSynonyms[name], name) }

// LibrdkafkaSynonymOf returns the second name that librdkafka accepts for a setting, or "".
func LibrdkafkaSynonymOf(name string) string {
	for synonym, canonical := range librdkafkaSynonyms { // order: a setting has at most one synonym
		if canonical == name {
			return synonym
		}
	}
	return ""
}

// SettingName returns the library's name for a setting of the Java client. The unit differs only
// for buffer.memory, which librdkafka counts in KiB.
func (l ClientLibrary) SettingName(scope SettingScope, javaName string) string {
	if l == Librdkafka && (javaName == "send.buffer.bytes" || javaName == "receive.buffer.bytes") {
		return "socket." + javaName
	}
	for _, pair := range LibrdkafkaNames(scope) {
		if l == Librdkafka && pair[1] == javaName && javaName != "enable.auto.commit" {
			return CanonicalLibrdkafkaName(pair[0])
		}
	}
	return javaName
}

// harmlessLibrdkafkaSettings lists the settings of librdkafka that do not affect the results.
var harmlessLibrdkafkaSettings = []UnusedSettingGroup{
	{
		Explanation: "It configures names, addresses, logging, callbacks or version negotiation",
		clientSettings: librdkafkaPlumbingSettings +
			` allow.auto.create.topics bootstrap.servers check.crcs client.dns.lookup client.id
				dr_cb dr_msg_cb enable.metrics.push enable.sasl.oauthbearer.unsecure.jwt event_cb group.id group.protocol.type https.ca.location
				https.ca.pem offset_commit_cb produce.offset.report rebalance_cb throttle_cb`,
	},
	{
		Explanation: "Only librdkafka's legacy consumer reads it",
		clientSettings: "auto.commit.enable consume.callback.max.messages offset.store.method offset.store.path " +
			"offset.store.sync.interval.ms",
	},
}

// ignoredLibrdkafkaSettings lists the settings of librdkafka that can change the results but are
// not modelled.
var ignoredLibrdkafkaSettings = []UnusedSettingGroup{
	{
		Explanation: "The simulation hashes keys with CRC32 and spreads records without a key. " +
			"The partitioner random ignores keys, and " +
			"consistent, murmur2 and fnv1a send all records without a key to one partition",
		clientSettings: "partitioner=consistent_random|murmur2_random|fnv1a_random",
	},
	{
		Explanation: "The simulation uses librdkafka's default. Another value changes the client's throughput, " +
			"or how soon it " +
			"notices a fault and recovers",
		clientSettings: `compression.level=-1 connections.max.idle.ms=0 coordinator.query.interval.ms=600000
				enable.gapless.guarantee=false metadata.max.age.ms=900000+ metadata.recovery.rebootstrap.trigger.ms=300000
				metadata.recovery.strategy=rebootstrap queue.buffering.backpressure.threshold=1 queuing.strategy=fifo
				receive.message.max.bytes=100000000+ socket.max.fails=1 socket.nagle.disable=true topic.blacklist
				topic.metadata.propagation.max.ms=30000 topic.metadata.refresh.fast.interval.ms=100`,
	},
}

// librdkafkaShareSettingTypes holds the types of the settings that librdkafka accepts for every client,
// but reads only in a share consumer (CONFIGURATION.md of 2.15.0, rdkafka_fetcher.c).
var librdkafkaShareSettingTypes = map[string]string{
	"max.poll.records":       "int(1,)",
	ShareAcknowledgementMode: "anycase(implicit,explicit)",
}

// LibrdkafkaSettingNames returns all names that librdkafka's producer and consumer accept, apart
// from those of TLS, SASL and the share consumer.
func LibrdkafkaSettingNames() []string {
	names := append(slices.Sorted(maps.Keys(librdkafkaSynonyms)), "enable.auto.commit", "group.protocol")
	names = slices.Concat(names, RuleNames(Librdkafka.Rules(ProducerScope)), RuleNames(Librdkafka.Rules(ConsumerScope)))
	for _, group := range append(slices.Clip(harmlessLibrdkafkaSettings), ignoredLibrdkafkaSettings...) {
		for e := range group.SettingsForScope(ProducerScope) {
			names = append(names, e.Name)
		}
	}
	return names
}

// classifyUnusedLibrdkafkaSetting classifies a setting for which the scope's librdkafka client has
// no rule. known is false if librdkafka has no such setting.
func (s SettingScope) classifyUnusedLibrdkafkaSetting(name, value string) (c SettingClassification, known bool) {
	if c, listed := classifyUnmodelled(ignoredLibrdkafkaSettings, s, name, strings.TrimSpace(value)); listed {
		return c, true
	}
	if group, _ := findUnusedSetting(harmlessLibrdkafkaSettings, s, name); group != nil {
		return harmlessBecause(group.Explanation), true
	}
	if valueType := librdkafkaShareSettingTypes[name]; valueType != "" {
		if want := UnmetValueRequirement(valueType, strings.TrimSpace(value)); want != "" {
			return InvalidValueClassification(want), true
		}
		return harmlessBecause("Only librdkafka's share consumer reads it"), true
	}
	if IsPluginSetting(name) {
		return s.ClassifyUnusedSetting(name, value), true
	}
	return harmlessBecause("It does not apply to a librdkafka " + s.String()),
		slices.Contains(LibrdkafkaSettingNames(), name)
}

// explainUnknownLibrdkafkaSetting returns the error message for a name that librdkafka does not have.
func (s SettingScope) explainUnknownLibrdkafkaSetting(name string) string {
	hint := map[string]string{
		"buffer.memory":        "use queue.buffering.max.kbytes and queue.buffering.max.messages",
		"max.block.ms":         "it rejects records immediately when its queue is full, so remove it",
		"receive.buffer.bytes": "use socket.receive.buffer.bytes",
		"send.buffer.bytes":    "use socket.send.buffer.bytes",
	}[name]
	switch own, nearest := Librdkafka.SettingName(s, name),
		suggestSettings(name, LibrdkafkaSettingNames(), s.modelledNames(Librdkafka.Rules(s))); {
	case hint != "":
	case own != name:
		hint = "use " + own
	case s.DefinesSetting(name):
		hint = "remove it, or set client: java"
	case nearest != "":
		hint = "did you mean " + nearest + "?"
	default:
		hint = "remove it"
	}
	return fmt.Sprintf("librdkafka has no %s setting %s; %s", s, name, hint)
}

// WriteLibrdkafkaReference writes the Markdown reference of librdkafka's settings.
func WriteLibrdkafkaReference(out *strings.Builder) {
	for _, scope := range []SettingScope{ProducerScope, ConsumerScope} {
		fmt.Fprintf(out, "| Setting of a %s | Default | Description |\n|---|---|---|\n", scope)
		for _, rule := range Librdkafka.Rules(scope) {
			names := []string{rule.Name}
			if synonym := LibrdkafkaSynonymOf(rule.Name); synonym != "" {
				names = append(names, synonym)
			}
			fmt.Fprintf(out, "| `%s` | %s | %s |\n",
				strings.Join(names, "`, `"), strings.TrimPrefix("`"+rule.Default+"`", "``"), rule.Description)
		}
		out.WriteString("\n")
	}
	out.WriteString("These settings are not modelled. A value other than the one in parentheses causes a warning " +
		"before the result:\n\n| Settings | Effect |\n|---|---|\n")
	writeSettingGroupRows(out, ProducerScope, ignoredLibrdkafkaSettings, UnusedSetting.formatWithAssumedValues)
}
