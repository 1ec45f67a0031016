package kafkaconfig

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// This file has the checks of rd_kafka_conf_finalize and rd_kafka_topic_conf_finalize (librdkafka
// 2.15.0) that involve a setting that the models do not use. librdkafka applies each of them only to a
// value that the user has set, and adjusts its defaults instead.

const defaultLibrdkafkaMessageMaxBytes = 1_000_000

// CheckLibrdkafkaConsumer returns the conflicts for which librdkafka cannot create a consumer. settings
// includes those that are not modelled.
func CheckLibrdkafkaConsumer(c *ConsumerConfig, protocol RebalanceProtocol, settings []Setting) []diag.Problem {
	const fetchMax, receiveMax, framingBytes = "fetch.max.bytes", "receive.message.max.bytes", 512
	l := conflictList{library: Librdkafka.Name(), settings: settings}
	messageMax, isKnown := l.number("message.max.bytes")
	if !HasSetting(settings, "message.max.bytes") {
		messageMax = defaultLibrdkafkaMessageMaxBytes
		isKnown = true
	}
	fetchBytes := int64(c.FetchMaxBytes)
	if HasSetting(settings, fetchMax) {
		l.addIf(isKnown && fetchBytes < messageMax, fetchMax,
			fmt.Sprintf("%s to be at least the consumer's message.max.bytes (%d); raise it, or lower message.max.bytes",
				fetchMax, messageMax))
	} else {
		fetchBytes = max(fetchBytes, messageMax)
	}
	receiveBytes, isSet := l.number(receiveMax)
	l.addIf(isSet && receiveBytes < fetchBytes+framingBytes, receiveMax,
		fmt.Sprintf("%s to be at least %s + %d, which is %d",
			receiveMax, fetchMax, framingBytes, fetchBytes+framingBytes))
	l.addIf(protocol == ConsumerProtocol && HasSetting(settings, "group.protocol.type"), "group.protocol.type",
		"group.protocol.type to be unset with the consumer protocol")
	return l.problems
}

// CheckLibrdkafkaProducer is CheckLibrdkafkaConsumer for a producer.
func CheckLibrdkafkaProducer(c *ProducerConfig, settings []Setting) []diag.Problem {
	const threshold, gapless, strategy = "queue.buffering.backpressure.threshold", "enable.gapless.guarantee", "queuing.strategy"
	l := conflictList{library: Librdkafka.Name(), settings: settings}
	requests, _ := l.number(threshold)
	l.addIf(c.Idempotence && requests > 1, threshold, threshold+" to be 1 in an idempotent producer")
	l.addIf(c.Idempotence && l.hasValue(strategy, "lifo"), strategy, strategy+": fifo in an idempotent producer")
	l.addIf(!c.Idempotence && l.hasValue(gapless, "true"), gapless, "enable.idempotence: true for "+gapless)
	return l.problems
}

// number returns the value of an integer setting. ok is false if it is unset or not a number.
func (l *conflictList) number(name string) (value int64, ok bool) {
	s, _ := FindSetting(l.settings, name)
	value, err := strconv.ParseInt(strings.TrimSpace(s.Value), 10, 64)
	return value, err == nil
}

func (l *conflictList) hasValue(name, value string) bool {
	s, _ := FindSetting(l.settings, name)
	return strings.EqualFold(strings.TrimSpace(s.Value), value)
}
