package kafkaconfig

import (
	"strings"

	"github.com/kafkasim/kafkasim/sim/format"
)

// DescribeNearestClient names the modelled client that is closest to another client library, and
// the defaults that differ. It returns "" for an unknown library. The defaults come from NewConfig
// in Sarama's config.go and from src/consumer/index.js and src/producer/index.js of KafkaJS.
func DescribeNearestClient(library string) string {
	const java = "the nearest modelled client is `client: java`"
	list := func(scope SettingScope) string {
		return strings.ReplaceAll(format.List(OtherClientDefaults(library, scope)), "=", ": ")
	}
	switch lower := strings.ToLower(library); lower {
	case "sarama", "kafkajs":
		name := map[string]string{"sarama": "Sarama", "kafkajs": "KafkaJS"}[lower]
		return java + ". To match " + name + "'s defaults, give producers " + list(ProducerScope) + ", and consumers " + list(ConsumerScope)
	case "kafka-python", "aiokafka":
		return java
	case "python", "confluent-kafka", "confluent-kafka-python", "confluent-kafka-go", "dotnet", ".net", "node", "node-rdkafka":
		return "for Confluent's Python, .NET, Go and Node.js clients and for node-rdkafka, write `client: librdkafka`"
	}
	return ""
}

// OtherClientDefaults returns, as NAME=VALUE, the settings with which the Java client matches the
// defaults of a library that is not modelled.
func OtherClientDefaults(library string, scope SettingScope) []string {
	producer, consumer := "", ""
	switch strings.ToLower(library) {
	case "sarama":
		producer, consumer = "acks=1 retries=3 linger.ms=0", "session.timeout.ms=10000 auto.commit.interval.ms=1000"
	case "kafkajs":
		producer, consumer = "enable.idempotence=false retries=5 linger.ms=0", "enable.auto.commit=false session.timeout.ms=30000 max.poll.interval.ms=30000"
	case "kafka-python", "aiokafka": // KafkaProducer.DEFAULT_CONFIG before version 3, and AIOKafkaProducer
		producer = "acks=1"
	}
	if scope == ProducerScope {
		return strings.Fields(producer)
	}
	return strings.Fields(consumer)
}

// SaramaNames returns pairs of a field of Sarama's Config, without the name of its client, and the
// Java client's setting. KafkaJS has the same names for the session, heartbeats and idempotence.
func SaramaNames(scope SettingScope) (pairs [][2]string) {
	if scope < ProducerScope {
		return nil
	}
	for _, a := range Sarama.definition().common[scope-ProducerScope] {
		_, name, _ := strings.Cut(a.name, ".")
		if name != "" && name != "Timeout" && name != "Offsets.Initial" { // The first is too generic, and the second has other values.
			pairs = append(pairs, [2]string{strings.TrimPrefix(name, "Group."), a.kafkaName})
		}
	}
	return pairs
}
