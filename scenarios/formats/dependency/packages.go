package dependency

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// A clientPackage is a package that contains a Kafka client or determines its version.
type clientPackage struct {
	ecosystem ecosystem
	name      string
	library   kafkaconfig.ClientLibrary
	// toLibrary converts the package's versions to the library's. It is nil if they are the same.
	toLibrary func(Range) Range
	defaults  string // the settings that the package gives the library, as NAME=VALUE under Kafka's names
	// setsVersion marks a package whose version also applies if only another package of the library is
	// declared. With onlySetsVersion, the package also does not show that the application uses Kafka.
	setsVersion, onlySetsVersion bool
	rank                         int // position among the packages of its ecosystem
}

// packagesOf returns the packages of an ecosystem. For one library, the first that has a version
// determines it. Among libraries, the one that an application more probably uses comes first: old
// releases of aiokafka depend on kafka-python, and franz-go is often present only for its admin client.
func packagesOf(system ecosystem) []clientPackage {
	const java, librdkafka, aiokafka = kafkaconfig.Java, kafkaconfig.Librdkafka, kafkaconfig.AIOKafka
	unknown := func(Range) Range { return Range{} }
	// Faust's producer_acks is -1, and it commits the offsets of processed events itself.
	const faust = "acks=all enable.auto.commit=false"
	// The promise API, which Confluent recommends, stores an offset after its handler returns
	// (lib/kafkajs/_consumer.js).
	const promiseAPI = "enable.auto.offset.store=false"
	// The line of kafka-clients that each line of Spring Boot and spring-kafka started with, as their POMs give it.
	boot := bundledVersions("1.0=0.10 2.0=1.0 2.1=2.0 2.2=2.3 2.3=2.5 2.4=2.6 2.5=2.7 2.6=3.0 2.7=3.1 3.0=3.3 " +
		"3.1=3.4 3.2=3.6 3.3=3.7 3.4=3.8 3.5=3.9 4.0=4.1")
	spring := bundledVersions("1.0=0.10 1.3=0.11 2.1=1.0 2.2=2.0 2.3=2.3 2.4=2.4 2.5=2.5 2.6=2.6 2.7=2.7 " +
		"2.8=3.0 2.9=3.2 3.0=3.3 3.1=3.6 3.2=3.7 3.3=3.8 4.0=4.1")
	all := map[ecosystem][]clientPackage{
		golang: {
			{name: "github.com/IBM/sarama", library: kafkaconfig.Sarama},
			{name: "github.com/Shopify/sarama", library: kafkaconfig.Sarama},
			{name: "github.com/segmentio/kafka-go", library: kafkaconfig.KafkaGo},
			{name: "github.com/confluentinc/confluent-kafka-go", library: librdkafka},
			{name: "github.com/twmb/franz-go", library: kafkaconfig.FranzGo},
		},
		node: {
			{name: "kafkajs", library: kafkaconfig.KafkaJS},
			{name: "@confluentinc/kafka-javascript", library: librdkafka, toLibrary: unknown, defaults: promiseAPI},
			{name: "node-rdkafka", library: librdkafka, toLibrary: unknown},
		},
		python: {
			{name: "confluent-kafka", library: librdkafka},
			{name: "aiokafka", library: aiokafka, setsVersion: true},
			{name: "faust-streaming", library: aiokafka, toLibrary: unknown, defaults: faust},
			{name: "faust", library: aiokafka, toLibrary: unknown, defaults: faust},
			{name: "kafka-python", library: kafkaconfig.KafkaPython},
			{name: "kafka-python-ng", library: kafkaconfig.KafkaPython, toLibrary: func(Range) Range {
				return ParseRange("2.0.2") // Every release of this fork has the defaults of kafka-python 2.0.2.
			}},
		},
		jvm: {
			{name: "kafka-clients", library: java, setsVersion: true},
			{name: "kafka-streams", library: java},
			{name: "kafka.version", library: java, onlySetsVersion: true},
			{name: "spring-boot-starter-parent", library: java, toLibrary: boot, onlySetsVersion: true},
			{name: "spring-boot-dependencies", library: java, toLibrary: boot, onlySetsVersion: true},
			{name: "org.springframework.boot", library: java, toLibrary: boot, onlySetsVersion: true},
			{name: "spring-kafka", library: java, toLibrary: spring},
			{name: "spring-boot-starter-kafka", library: java, toLibrary: boot},
		},
		dotNet: {
			{name: "Confluent.Kafka", library: librdkafka},
		},
	}[system]
	for i := range all {
		all[i].ecosystem = system
		all[i].rank = i
	}
	return all
}

// findPackage looks up a name in any case and with any separators, as Python's package index does.
func findPackage(system ecosystem, name string) (clientPackage, bool) {
	normalize := func(name string) string { return strings.ReplaceAll(strings.ReplaceAll(name, "_", "-"), ".", "-") }
	for _, p := range packagesOf(system) {
		if strings.EqualFold(normalize(p.name), normalize(name)) {
			return p, true
		}
	}
	return clientPackage{}, false
}

func (p *clientPackage) libraryVersions(own Range) Range {
	if p.toLibrary == nil {
		return own
	}
	return p.toLibrary(own)
}

// bundledVersions returns the conversion for a framework. Each step, such as 2.1=2.0, gives the release
// line of the library from a version of the framework on. The last step also covers all later lines.
func bundledVersions(steps string) func(Range) Range {
	return func(own Range) (bundled Range) {
		if own == (Range{}) {
			return own
		}
		all := strings.Fields(steps)
		for i, step := range slices.Backward(all) {
			from, line, _ := strings.Cut(step, "=")
			if own.Below == (kafkaconfig.LibraryVersion{}) || ParseRange(from).Min.IsBefore(own.Below) {
				bundled = ParseRange(line)
				if i == len(all)-1 {
					bundled.Below = kafkaconfig.LibraryVersion{}
				}
				break
			}
		}
		return bundled
	}
}
