package kafkaconfig

import (
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A SocketBuffer is the configured size in bytes of a socket's send or receive buffer, or
// AutotunedBuffer.
type SocketBuffer int64

// AutotunedBuffer leaves the size of a socket buffer to the operating system.
const AutotunedBuffer SocketBuffer = -1

// minSocketBuffer is about the size to which Linux raises smaller buffers (socket(7)).
const minSocketBuffer = SocketBuffer(2 * unit.KiB)

// bindSocketBuffer binds the size of a socket buffer. The lowest value of r selects autotuning.
func bindSocketBuffer(r IntRange, field *SocketBuffer) Binding {
	b := bindIntFunc(r, func(v int64) {
		*field = AutotunedBuffer
		if v > r.Min {
			*field = max(SocketBuffer(v), minSocketBuffer)
		}
	})
	b.Get = func() string { return strconv.FormatInt(max(int64(*field), r.Min), 10) }
	return b
}

// socketBufferRule returns the rule for a socket buffer of a broker or a Java client.
func socketBufferRule(name, defaultSize, description string, field *SocketBuffer) SettingRule {
	return SettingRule{
		name,
		defaultSize,
		description + "; -1 lets the operating system tune it",
		bindSocketBuffer(intRangeAtLeast(-1), field),
	}
}

// librdkafkaBufferRule returns the rule for librdkafka's "send" or "receive" buffer.
func librdkafkaBufferRule(direction string, field *SocketBuffer) SettingRule {
	return SettingRule{
		"socket." + direction + ".buffer.bytes",
		"0",
		"socket " + direction + " buffer; 0 lets the operating system tune it",
		bindSocketBuffer(IntRange{0, 1e8}, field),
	}
}

// IsSocketBufferSetting reports whether a broker or client setting is the size of a socket buffer.
func IsSocketBufferSetting(name string) bool {
	return strings.HasSuffix(name, "send.buffer.bytes") || strings.HasSuffix(name, "receive.buffer.bytes")
}

// RackAwareReplicaSelector is the value of replica.selector.class that enables follower fetching
// (KIP-392).
const RackAwareReplicaSelector = "org.apache.kafka.common.replica.RackAwareReplicaSelector"

// brokerNetworkRules returns the rules for a broker's socket buffers and its replica selector
// (SocketServerConfigs and ReplicationConfigs of Kafka 4.3).
func brokerNetworkRules(c *BrokerConfig) []SettingRule {
	return []SettingRule{
		{
			"replica.selector.class",
			"",
			RackAwareReplicaSelector + " lets consumers fetch from a follower in their client.rack",
			Binding{Set: func(text string) error {
				if text != "" && text != RackAwareReplicaSelector {
					return &unmodelledValueError{
						reason:     "only " + RackAwareReplicaSelector + " is modelled",
						workaround: diag.Setting{Name: "replica.selector.class", Value: `""`},
					}
				}
				c.RackAwareSelector = text != ""
				return nil
			}},
		},
		socketBufferRule("replica.socket.receive.buffer.bytes", "65536",
			"a follower's socket buffer for fetched records", &c.ReplicaReceiveBuffer),
		socketBufferRule("socket.receive.buffer.bytes", "102400", "socket buffer for requests from producers",
			&c.ReceiveBuffer),
		socketBufferRule("socket.send.buffer.bytes", "102400", "socket buffer for responses to consumers and followers",
			&c.SendBuffer),
	}
}

// OwnRack is the value of client.rack with which each consumer reports the rack that it runs in.
const OwnRack = "own"

// consumerNetworkRules returns the rules for a Java consumer's rack and socket buffer.
func consumerNetworkRules(c *ConsumerConfig) []SettingRule {
	return []SettingRule{
		{
			"client.rack",
			"",
			"the rack in which the group runs and from which it prefers to fetch; own spreads it over all racks",
			Binding{Set: func(text string) error {
				c.Rack = text
				return nil
			}},
		},
		socketBufferRule("receive.buffer.bytes", "65536", "socket buffer for fetched records", &c.ReceiveBuffer),
	}
}
