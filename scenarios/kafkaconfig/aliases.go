package kafkaconfig

import (
	"fmt"
	"slices"
	"strings"
)

// A settingAlias is another client library's name for a Kafka setting.
type settingAlias struct {
	clientLibrary, name string
	kafkaName           string // name of the equivalent setting in Kafka's Java client; "" if there is none
	conversionNote      string
}

// settingAliases returns the settings that affect results and that have a different name in
// librdkafka (CONFIGURATION.md).
func settingAliases(scope SettingScope) []settingAlias {
	const rd, inBytes = "librdkafka", "in bytes"
	switch scope {
	case ProducerScope:
		return []settingAlias{
			{rd, "request.required.acks", "acks", ""},
			{rd, "message.send.max.retries", "retries", ""},
			{rd, "message.timeout.ms", "delivery.timeout.ms", ""},
			{rd, "queue.buffering.max.ms", "linger.ms", ""},
			{rd, "queue.buffering.max.kbytes", "buffer.memory", inBytes},
			{rd, "queue.buffering.max.messages", "", "which limits its buffer in bytes with buffer.memory"},
			{rd, "batch.num.messages", "", "which limits its batches in bytes with batch.size"},
			{rd, "compression.codec", "compression.type", ""},
			{rd, "message.max.bytes", "max.request.size", ""},
			{rd, "max.in.flight", "max.in.flight.requests.per.connection", ""},
			{rd, "socket.timeout.ms", "request.timeout.ms", ""},
			{rd, "topic.metadata.refresh.interval.ms", "metadata.max.age.ms", ""},
		}
	case ConsumerScope:
		return []settingAlias{
			{rd, "fetch.wait.max.ms", "fetch.max.wait.ms", ""},
			{rd, "fetch.message.max.bytes", "max.partition.fetch.bytes", ""},
			{rd, "fetch.error.backoff.ms", "retry.backoff.ms", ""},
			{rd, "auto.commit.enable", "enable.auto.commit", ""},
			{rd, "socket.timeout.ms", "request.timeout.ms", ""},
			{rd, "topic.metadata.refresh.interval.ms", "metadata.max.age.ms", ""},
			{rd, "queued.min.messages", "", "which prefetches only what its next poll needs"},
			{rd, "queued.max.messages.kbytes", "", "which prefetches only what its next poll needs"},
			{rd, "enable.auto.offset.store", "", "which commits the offsets that poll has returned"},
		}
	case BrokerScope, TopicScope:
	}
	return nil
}

// ExplainAlias returns a message that names the Kafka equivalent of another client library's
// setting, or "" if the name is not a known alias.
func ExplainAlias(scope SettingScope, name string) string {
	for _, a := range settingAliases(scope) {
		switch {
		case a.name != name:
		case a.kafkaName == "":
			return fmt.Sprintf("%s's %s has no equivalent in the Java client, %s",
				a.clientLibrary, name, a.conversionNote)
		case a.conversionNote == "":
			return fmt.Sprintf("%s's %s is called %s in the Java client", a.clientLibrary, name, a.kafkaName)
		default:
			return fmt.Sprintf("%s's %s is called %s in the Java client, %s",
				a.clientLibrary, name, a.kafkaName, a.conversionNote)
		}
	}
	if isField := name != strings.ToLower(name) && strings.Contains(name, "."); isField && scope >= ProducerScope {
		if s := findByOwnName(Sarama.catalogOfNames(scope).spellings, name); s != nil {
			return fmt.Sprintf("Sarama's %s is called %s in the Java client; to simulate Sarama, set client: sarama",
				name, s.kafkaName)
		}
	}
	if dotted := strings.ReplaceAll(name, "_", "."); dotted != name && scope.DefinesSetting(dotted) {
		return fmt.Sprintf("kafka-python's %s is called %s in the Java client", name, dotted)
	}
	return ""
}

// LibrdkafkaNames returns pairs of a setting's name in librdkafka and in the Java client.
func LibrdkafkaNames(scope SettingScope) (pairs [][2]string) {
	for _, a := range settingAliases(scope) {
		if a.clientLibrary == "librdkafka" && a.kafkaName != "" {
			pairs = append(pairs, [2]string{a.name, a.kafkaName})
		}
	}
	return pairs
}

// IsDurabilitySetting reports whether a Kafka setting or scenario key decides if acknowledged
// records can be lost.
func IsDurabilitySetting(name string) bool {
	return slices.Contains([]string{
		"acks",
		"replication_factor",
		"default.replication.factor",
		"min.insync.replicas",
		"unclean.leader.election.enable",
	}, name)
}
