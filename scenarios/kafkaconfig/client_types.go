package kafkaconfig

import "strings"

// ClientLibrary identifies a Kafka client library, which determines a client's defaults and behaviour.
type ClientLibrary uint8

// Modelled client libraries (docs/kafka.md B.3).
const (
	Java ClientLibrary = iota + 1
	FranzGo
	Librdkafka // also the Python, .NET and Node.js clients that are built on it
	Sarama
	KafkaGo
	KafkaJS
	KafkaPython
	AIOKafka
)

// ClientLibraries lists all modelled client libraries.
var ClientLibraries = []ClientLibrary{Java, FranzGo, Librdkafka, Sarama, KafkaGo, KafkaJS, KafkaPython, AIOKafka}

// ClientLibraryNamed returns the library that a value of the client key selects, or 0.
func ClientLibraryNamed(name string) ClientLibrary {
	for _, l := range ClientLibraries {
		if l.Name() == name {
			return l
		}
	}
	return 0
}

// SuggestClientLibrary returns the library that a name most likely refers to, or 0. It recognizes other
// spellings, the paths of Go modules, and the clients that are built on librdkafka.
func SuggestClientLibrary(name string) ClientLibrary {
	squeeze := strings.NewReplacer("-", "", "_", "", " ", "", ".", "").Replace
	name = squeeze(strings.ToLower(name))
	switch {
	case strings.Contains(name, "confluent"), strings.Contains(name, "rdkafka"), name == "dotnet", name == "net":
		return Librdkafka
	case name == "kgo":
		return FranzGo
	}
	for _, l := range ClientLibraries {
		if strings.HasSuffix(name, squeeze(l.Name())) {
			return l
		}
	}
	return 0
}

// Acks is a producer's acks setting: which replicas must have a record before it is acknowledged.
type Acks uint8

// Acknowledgement levels. The zero value is not a valid level.
const (
	AcksNone Acks = iota + 1
	AcksLeader
	AcksAll
)

// SettingValue returns the value of the acks setting that selects the level.
func (a Acks) SettingValue() string {
	return [...]string{AcksNone: "0", AcksLeader: "1", AcksAll: "all"}[a]
}

// Setting returns the level as a setting of the Java client, such as acks=all.
func (a Acks) Setting() string { return "acks=" + a.SettingValue() }

// RebalanceProtocol is a consumer group's rebalance protocol.
type RebalanceProtocol uint8

// Rebalance protocols.
const (
	Eager RebalanceProtocol = iota + 1
	Cooperative
	ConsumerProtocol // the consumer rebalance protocol of KIP-848
	ShareProtocol    // a share group (KIP-932), whose members share partitions and acknowledge single records
)

// IsBrokerAssigned reports whether the coordinator computes the assignment and sends it in heartbeat
// responses.
func (p RebalanceProtocol) IsBrokerAssigned() bool {
	return p == ConsumerProtocol || p == ShareProtocol
}

// Assignor is a classic group's partition assignor.
type Assignor uint8

// Assignors of the classic protocol.
const (
	RangeAssignor Assignor = iota + 1
	StickyAssignor
	RoundRobinAssignor
)
