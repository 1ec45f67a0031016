package scenario

import (
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// The aliases in this file cover the types and constants of other packages that appear in a Spec,
// so that code which reads a Spec needs only this import.

type (
	// Problem is a mistake in a scenario file, or a warning, with its position.
	Problem = diag.Problem
	// ModelSet is a bit set of simulation models.
	ModelSet = diag.ModelSet

	// Setting is the name and value of one Kafka setting, as written in a scenario file.
	Setting = kafkaconfig.Setting
	// BrokerConfig holds the broker settings that the models use.
	BrokerConfig = kafkaconfig.BrokerConfig
	// TopicConfig holds the topic settings that the models use.
	TopicConfig = kafkaconfig.TopicConfig
	// ProducerConfig holds the producer settings that the models use.
	ProducerConfig = kafkaconfig.ProducerConfig
	// ConsumerConfig holds the consumer settings that the models use.
	ConsumerConfig = kafkaconfig.ConsumerConfig
	// StreamsConfig holds the Kafka Streams settings that the models use.
	StreamsConfig = kafkaconfig.StreamsConfig
	// ShareConfig holds the settings of a share group.
	ShareConfig = kafkaconfig.ShareConfig
	// Quota holds a client's quotas.
	Quota = kafkaconfig.Quota
	// Client is a Kafka client library.
	Client = kafkaconfig.ClientLibrary
	// Acks is a producer's acks setting.
	Acks = kafkaconfig.Acks
	// Protocol is the rebalance protocol of a consumer group.
	Protocol = kafkaconfig.RebalanceProtocol
	// Assignor is a partition assignment strategy.
	Assignor = kafkaconfig.Assignor
)

// Forever is a duration without an end, and Unbounded is a size or a count without a limit.
const (
	Forever   = quantity.Forever
	Unbounded = quantity.Unbounded
)

// BatchModel and FlowModel identify the simulation models in a ModelSet. The batch model simulates
// every request, and the flow model simulates rates.
const (
	BatchModel  = diag.BatchModel
	FlowModel   = diag.FlowModel
	YearlyModel = diag.YearlyModel
)

// Client libraries.
const (
	Java        = kafkaconfig.Java
	FranzGo     = kafkaconfig.FranzGo
	Librdkafka  = kafkaconfig.Librdkafka
	Sarama      = kafkaconfig.Sarama
	KafkaGo     = kafkaconfig.KafkaGo
	KafkaJS     = kafkaconfig.KafkaJS
	KafkaPython = kafkaconfig.KafkaPython
	AIOKafka    = kafkaconfig.AIOKafka
)

// Values of acks.
const (
	AcksNone   = kafkaconfig.AcksNone
	AcksLeader = kafkaconfig.AcksLeader
	AcksAll    = kafkaconfig.AcksAll
)

// Rebalance protocols.
const (
	Eager            = kafkaconfig.Eager
	Cooperative      = kafkaconfig.Cooperative
	ConsumerProtocol = kafkaconfig.ConsumerProtocol
	ShareProtocol    = kafkaconfig.ShareProtocol
)

// Assignment strategies.
const (
	RangeAssignor      = kafkaconfig.RangeAssignor
	StickyAssignor     = kafkaconfig.StickyAssignor
	RoundRobinAssignor = kafkaconfig.RoundRobinAssignor
)
