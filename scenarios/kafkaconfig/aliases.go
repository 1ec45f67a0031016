package kafkaconfig

import (
	"fmt"
	"strings"
)

// An alias is another client's name for a setting of Kafka.
type alias struct {
	client, name string
	kafka        string // Kafka's own name; "" if it has nothing equal
	remark       string
}

// aliases are the names that differ and change answers: librdkafka's CONFIGURATION.md, and the
// Config of Sarama.
func aliases(place Scope) []alias {
	const rd, sarama = "librdkafka", "Sarama"
	const inBytes, span = "in bytes", "in milliseconds"
	switch place {
	case ProducerScope:
		return []alias{
			{rd, "request.required.acks", "acks", ""},
			{rd, "message.send.max.retries", "retries", ""},
			{rd, "message.timeout.ms", "delivery.timeout.ms", ""},
			{rd, "queue.buffering.max.ms", "linger.ms", ""},
			{rd, "queue.buffering.max.kbytes", "buffer.memory", inBytes},
			{rd, "queue.buffering.max.messages", "", "whose buffer is bounded by buffer.memory, in bytes"},
			{rd, "batch.num.messages", "", "whose batches are bounded by batch.size, in bytes"},
			{rd, "compression.codec", "compression.type", ""},
			{rd, "message.max.bytes", "max.request.size", ""},
			{rd, "max.in.flight", "max.in.flight.requests.per.connection", ""},
			{rd, "socket.timeout.ms", "request.timeout.ms", ""},
			{rd, "topic.metadata.refresh.interval.ms", "metadata.max.age.ms", ""},
			{sarama, "Producer.RequiredAcks", "acks", ""},
			{sarama, "Producer.Retry.Max", "retries", ""},
			{sarama, "Producer.Retry.Backoff", "retry.backoff.ms", span},
			{sarama, "Producer.Flush.Frequency", "linger.ms", span},
			{sarama, "Producer.Flush.Bytes", "batch.size", ""},
			{sarama, "Producer.Compression", "compression.type", ""},
			{sarama, "Producer.MaxMessageBytes", "max.request.size", ""},
			{sarama, "Producer.Timeout", "request.timeout.ms", span},
			{sarama, "Producer.Idempotent", "enable.idempotence", ""},
			{sarama, "Net.MaxOpenRequests", "max.in.flight.requests.per.connection", ""},
		}
	case ConsumerScope:
		return []alias{
			{rd, "fetch.wait.max.ms", "fetch.max.wait.ms", ""},
			{rd, "fetch.message.max.bytes", "max.partition.fetch.bytes", ""},
			{rd, "fetch.error.backoff.ms", "retry.backoff.ms", ""},
			{rd, "auto.commit.enable", "enable.auto.commit", ""},
			{rd, "socket.timeout.ms", "request.timeout.ms", ""},
			{rd, "topic.metadata.refresh.interval.ms", "metadata.max.age.ms", ""},
			{rd, "queued.min.messages", "", "which fetches no more than its next poll needs"},
			{rd, "queued.max.messages.kbytes", "", "which fetches no more than its next poll needs"},
			{rd, "enable.auto.offset.store", "", "which commits what it has returned from poll"},
			{sarama, "Consumer.Group.Session.Timeout", "session.timeout.ms", span},
			{sarama, "Consumer.Group.Heartbeat.Interval", "heartbeat.interval.ms", span},
			{sarama, "Consumer.MaxWaitTime", "fetch.max.wait.ms", span},
			{sarama, "Consumer.Fetch.Min", "fetch.min.bytes", ""},
			{sarama, "Consumer.Fetch.Default", "max.partition.fetch.bytes", ""},
			{sarama, "Consumer.Offsets.Initial", "auto.offset.reset", "earliest or latest"},
			{sarama, "Consumer.Offsets.AutoCommit.Interval", "auto.commit.interval.ms", span},
		}
	case BrokerScope, TopicScope:
	}
	return nil
}

// CanonicalName says which setting of Kafka another client's is; "" if the name is nobody's.
func CanonicalName(place Scope, name string) string {
	for _, a := range aliases(place) {
		switch {
		case a.name != name:
		case a.kafka == "":
			return fmt.Sprintf("%s's %s has no equal in Kafka's own client, %s", a.client, name, a.remark)
		case a.remark == "":
			return fmt.Sprintf("%s's %s is Kafka's %s", a.client, name, a.kafka)
		default:
			return fmt.Sprintf("%s's %s is Kafka's %s, %s", a.client, name, a.kafka, a.remark)
		}
	}
	if dotted := strings.ReplaceAll(name, "_", "."); dotted != name && place.Defines(dotted) {
		return fmt.Sprintf("kafka-python's %s is Kafka's %s", name, dotted)
	}
	return ""
}
