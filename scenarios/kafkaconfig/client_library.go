package kafkaconfig

import "github.com/kafkasim/kafkasim/scenarios/diag"

// A clientDefinition holds everything about a client library's configuration: the settings that it
// accepts, its defaults, and the adjustments and checks that it makes on construction.
type clientDefinition struct {
	common           [2][]commonSetting   // of producers and of consumers; nil if the library uses Kafka's names
	earlier          [2][]earlierDefaults // of producers and of consumers
	producerRules    func(*ProducerConfig) []SettingRule
	consumerRules    func(RebalanceProtocol, *ConsumerConfig) []SettingRule
	producerDefaults func(*ProducerConfig) // overrides the Java client's defaults
	consumerDefaults func(*ConsumerConfig)
	finalizeProducer func(c *ProducerConfig, settings, options []Setting) []diag.Problem
	finalizeConsumer func(c *ConsumerConfig, protocol RebalanceProtocol, settings, options []Setting) []diag.Problem
}

func (l ClientLibrary) definition() clientDefinition {
	switch l {
	case FranzGo:
		return clientDefinition{
			producerRules:    franzGoProducerRules,
			consumerRules:    franzGoConsumerRules,
			producerDefaults: (*ProducerConfig).applyFranzGoDefaults,
			consumerDefaults: (*ConsumerConfig).applyFranzGoDefaults,
			finalizeProducer: finalizeFranzGoProducerConfig,
			finalizeConsumer: finalizeFranzGoConsumerConfig,
		}
	case Librdkafka:
		return clientDefinition{
			producerRules:    librdkafkaProducerRules,
			consumerRules:    librdkafkaConsumerRules,
			producerDefaults: (*ProducerConfig).applyLibrdkafkaDefaults,
			consumerDefaults: (*ConsumerConfig).applyLibrdkafkaDefaults,
			finalizeProducer: finalizeLibrdkafkaProducerConfig,
			finalizeConsumer: finalizeLibrdkafkaConsumerConfig,
			earlier:          earlierLibrdkafkaDefaults,
		}
	case Sarama:
		return definitionFromTables(l.Name(), saramaProducer, saramaConsumer)
	case KafkaGo:
		return definitionFromTables(l.Name(), kafkaGoProducer, kafkaGoConsumer)
	case KafkaJS:
		return definitionFromTables(l.Name(), kafkaJSProducer, kafkaJSConsumer)
	case KafkaPython:
		return definitionFromTables(l.Name(), kafkaPythonProducer, kafkaPythonConsumer)
	case AIOKafka:
		return definitionFromTables(l.Name(), aiokafkaProducer, aiokafkaConsumer)
	case Java:
	}
	return clientDefinition{
		producerRules: ProducerSettingRules, consumerRules: ConsumerSettingRules, earlier: earlierJavaDefaults,
		producerDefaults: func(*ProducerConfig) {}, consumerDefaults: func(*ConsumerConfig) {},
		finalizeProducer: finalizeJavaProducerConfig, finalizeConsumer: finalizeJavaConsumerConfig,
	}
}

// Name returns the value of the client key that selects the library.
func (l ClientLibrary) Name() string {
	return [...]string{
		0: "java", Java: "java", FranzGo: "franz-go", Librdkafka: "librdkafka",
		Sarama: "sarama", KafkaGo: "kafka-go", KafkaJS: "kafkajs", KafkaPython: "kafka-python", AIOKafka: "aiokafka",
	}[l]
}

// DisplayName returns the library's name for messages.
func (l ClientLibrary) DisplayName() string { return l.dialect(ProducerScope).displayName }

// ProducerRules returns the rules for the library's producer settings, bound to c.
func (l ClientLibrary) ProducerRules(c *ProducerConfig) []SettingRule {
	return l.definition().producerRules(c)
}

// ConsumerRules returns the rules for the library's consumer settings, bound to c.
func (l ClientLibrary) ConsumerRules(protocol RebalanceProtocol, c *ConsumerConfig) []SettingRule {
	return l.definition().consumerRules(protocol, c)
}

// Rules returns the rules for the library's producer or consumer settings, bound to a scratch config.
func (l ClientLibrary) Rules(scope SettingScope) []SettingRule {
	if scope == ProducerScope {
		return l.ProducerRules(&ProducerConfig{})
	}
	return l.ConsumerRules(Eager, &ConsumerConfig{})
}
