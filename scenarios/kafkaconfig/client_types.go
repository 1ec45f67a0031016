package kafkaconfig

// Client is whose defaults and habits a client has.
type Client uint8

// The clients that the model knows (kafka.md B.3).
const (
	Java Client = iota + 1
	FranzGo
)

// Acks is what a producer waits for.
type Acks uint8

// Acknowledgement levels; the zero value is none of them.
const (
	AcksNone Acks = iota + 1
	AcksLeader
	AcksAll
)

// Protocol is a consumer group's rebalance protocol.
type Protocol uint8

// Rebalance protocols.
const (
	Eager Protocol = iota + 1
	Cooperative
	ConsumerProtocol // KIP-848
)

// Assignor is a classic group's partition assignor.
type Assignor uint8

// Assignors of the classic protocol.
const (
	RangeAssignor Assignor = iota + 1
	StickyAssignor
	RoundRobinAssignor
)
