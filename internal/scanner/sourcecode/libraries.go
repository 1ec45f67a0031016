package sourcecode

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// Names that the client libraries define.
const (
	enumTypes = "SaslMechanism Acks Acknowledge AutoOffsetReset IsolationLevel CompressionType CompressionTypes " +
		"PartitionAssignmentStrategy"
	// keyClasses have a constant for each setting. importedKeys are those that matter most, for static imports.
	keyClasses = "ProducerConfig ConsumerConfig CommonClientConfigs StreamsConfig TopicConfig SslConfigs " +
		"SaslConfigs AdminClientConfig " +
		"AbstractKafkaSchemaSerDeConfig KafkaAvroSerializerConfig KafkaAvroDeserializerConfig JsonSerializer " +
		"JsonDeserializer ErrorHandlingDeserializer"
	importedKeys = "ACKS_CONFIG REPLICATION_FACTOR_CONFIG RETRIES_CONFIG ENABLE_IDEMPOTENCE_CONFIG GROUP_ID_CONFIG " +
		"ENABLE_AUTO_COMMIT_CONFIG " +
		"BOOTSTRAP_SERVERS_CONFIG CLIENT_ID_CONFIG LINGER_MS_CONFIG BATCH_SIZE_CONFIG KEY_SERIALIZER_CLASS_CONFIG " +
		"VALUE_SERIALIZER_CLASS_CONFIG " +
		"MIN_IN_SYNC_REPLICAS_CONFIG"
	// acksKeys are the normalized names of acks in all libraries.
	acksKeys = "acks requiredacks requireacks requestrequiredacks producerrequiredacks produceracks"
	// sections are the normalized keys under which any library accepts a nested map of settings.
	sections = "config conf configs properties defaulttopicconfig topicconfigs configentries"
)

var goEnumMemberRegex = regex.Lazy(
	`^(WaitFor(All|Local)|NoResponse|Require(All|One|None)|Compression(None|GZIP|Snappy|LZ4|ZSTD)|Gzip|Snappy|Lz4|Zstd|` +
		`Offset(Old|New)est|(First|Last)Offset|ReadUncommitted|ReadCommitted|Disable\w+|V\d+(_\d+)+)$`,
)

// A role is what a call does.
type role uint8

const (
	producer role = 1 << iota
	consumer
	topic     // creates a topic
	send      // names the topic of a producer, and may have further settings
	subscribe // the same for a consumer
	other     // uses the library without producing, and without a group

	both = producer | consumer
)

// A trait changes how a pattern is read.
type trait uint16

const (
	builder      trait = 1 << iota // the settings are in the methods that are called on the result
	marker                         // the name is a member or a key in the literal that has the settings
	fromSettings                   // a framework adds the application's settings
	implicit                       // the framework creates the client, from a factory if the code has one
	needsSend                      // it is a producer only if the project sends, or if it sets acks
	needsGroup                     // it is a consumer only if it has a group
	endpoint                       // the settings are in a URI
	managed                        // a framework commits each record after its handler
	wrapper                        // the library is not known, so its defaults are not either
)

// A pattern is a call that matters.
type pattern struct {
	role role
	// names is a space-separated list. A name may have a qualifier, which is a regular expression that
	// matches the receiver in any case, as in producer|kafka.send.
	names      string
	parameters string // see evaluator.arguments
	traits     trait
	// defaults holds the settings, as NAME=VALUE, in which the call differs from the library.
	defaults string
}

// A library is a client library, or a framework that wraps one.
type library struct {
	name     string // for the defaults of its patterns; "" if it has none
	client   kafkaconfig.ClientLibrary
	platform syntax.Language
	imports  importPatterns
	// goPackage is the default name of a Go package. Only calls in that package match.
	goPackage string
	patterns  []pattern
	// keys lists the keys that are not the client's own names, as KEY=NAME, or KEY=NAME=VALUE for a switch.
	keys     string
	sections string // normalized keys of further nested settings
	// sharedBy is set if a file can use the library without an import, through another file that contains this text.
	sharedBy string
	// setsAcksInSend reports that the constructor's settings cannot include acks.
	setsAcksInSend bool
}

// importPatterns match the imports of a library.
type importPatterns struct {
	parsed regex.Pattern // an element of syntax.File.Imports
	inText regex.Pattern // an import in the text of a file
	blank  regex.Pattern // a Go import for its side effects
}

// importsOf derives the patterns from a regular expression for an element of syntax.File.Imports.
func importsOf(parsed string) importPatterns {
	inText := strings.ReplaceAll(parsed, `"`, `["']`)
	inText = strings.ReplaceAll(inText, `^\w+ `, `(import|from) `)
	inText = strings.ReplaceAll(inText, "^from", "from")
	return importPatterns{
		parsed: regex.Lazy(parsed),
		inText: regex.Lazy("(?m)" + inText),
		blank:  regex.Lazy(`\b_ "\S*` + parsed),
	}
}

// libraries lists all tables. A framework comes before the library that it wraps.
var libraries = slices.Concat(jvmLibraries(), goLibraries, pythonLibraries(), nodeLibraries(), []library{{
	client:   kafkaconfig.Librdkafka,
	platform: syntax.CSharp,
	imports:  importsOf(`Confluent\.Kafka`),
	sharedBy: "Confluent.Kafka",
	patterns: []pattern{
		{role: producer, names: "ProducerBuilder", parameters: "*"},
		{role: consumer, names: "ConsumerBuilder", parameters: "*"},
		{role: topic, names: "TopicSpecification"},
		{role: other, names: "AdminClientBuilder"},
	},
}})

func onPlatform(platform syntax.Language, all []library) []library {
	for i := range all {
		all[i].platform = platform
	}
	return all
}

func jvmLibraries() []library {
	const java, commits = kafkaconfig.Java, "enable.auto.commit=false"
	const streams = commits + " linger.ms=100"
	return onPlatform(syntax.Java, []library{
		{
			name:    "Spring",
			client:  java,
			imports: importsOf(`springframework\.kafka`),
			patterns: []pattern{
				{role: producer, names: "DefaultKafkaProducerFactory", parameters: "*"},
				{
					role:       consumer,
					names:      "DefaultKafkaConsumerFactory",
					parameters: "*",
					traits:     managed,
					defaults:   commits,
				},
				{
					role:       producer,
					names:      "template|kafka.send template|kafka.sendDefault",
					parameters: "topic",
					traits:     implicit | fromSettings,
				},
				{role: consumer, names: "KafkaListener", traits: implicit | fromSettings | managed, defaults: commits},
				{role: topic, names: "TopicBuilder.name", parameters: "topic", traits: builder},
			},
		},
		{
			name:    "Micronaut",
			client:  java,
			imports: importsOf(`micronaut\.configuration\.kafka`),
			patterns: []pattern{
				{role: producer, names: "KafkaClient", traits: fromSettings},
				{role: consumer, names: "KafkaListener", parameters: "groupId", traits: fromSettings | managed},
			},
		},
		{
			name: "Kafka Streams", client: java, imports: importsOf(`apache\.kafka\.streams`),
			keys: "producer.acks=acks producer.retries=retries producer.enable.idempotence=enable.idempotence " +
				"application.id=group.id",
			patterns: []pattern{
				{role: both, names: "KafkaStreams", parameters: "- *", traits: managed, defaults: streams},
				{role: both, names: "KafkaStreamsConfiguration", parameters: "*", traits: managed, defaults: streams},
			},
		},
		{name: "Flink", client: java, imports: importsOf(`flink\..*kafka`), patterns: []pattern{
			{role: producer, names: "KafkaSink.builder", traits: builder},
			{role: consumer, names: "KafkaSource.builder", traits: builder | managed},
			{
				role:       producer,
				names:      "FlinkKafkaProducer FlinkKafkaProducer011 FlinkKafkaProducer010",
				parameters: "topic - *",
			},
			{
				role:       consumer,
				names:      "FlinkKafkaConsumer FlinkKafkaConsumer011 FlinkKafkaConsumer010",
				traits:     managed,
				parameters: "topic - *",
			},
		}},
		{
			client: java, imports: importsOf(`apache\.camel`), keys: "requestRequiredAcks=acks",
			patterns: []pattern{
				{role: producer, names: ".to .toD .wireTap", traits: endpoint | fromSettings},
				{role: consumer, names: "from", traits: endpoint | fromSettings | needsGroup | managed},
			},
		},
		{
			name:    "Alpakka",
			client:  java,
			imports: importsOf(`(akka|pekko)\.kafka`),
			patterns: []pattern{
				{role: producer, names: "ProducerSettings", traits: builder | fromSettings},
				{role: consumer, names: "ConsumerSettings", traits: builder | fromSettings, defaults: commits},
			},
		},
		{
			name:    "the Scala client",
			client:  java,
			imports: importsOf(`(fs2|zio)\.kafka`),
			patterns: []pattern{
				{role: producer, names: "ProducerSettings", traits: builder},
				{role: consumer, names: "ConsumerSettings", traits: builder, defaults: commits},
			},
		},
		{
			client:  java,
			imports: importsOf(`reactor\.kafka|vertx\.(\w+\.)?kafka`),
			patterns: []pattern{
				{role: producer, names: "SenderOptions.create", parameters: "*", traits: builder},
				{role: consumer, names: "ReceiverOptions.create", parameters: "*", traits: builder},
				{role: producer, names: "KafkaProducer|KafkaWriteStream.create", parameters: "- *"},
				{role: consumer, names: "KafkaConsumer|KafkaReadStream.create", parameters: "- *"},
			},
		},
		{client: java, imports: importsOf(`apache\.kafka`), patterns: []pattern{
			{role: producer, names: "KafkaProducer", parameters: "*"},
			{role: consumer, names: "KafkaConsumer", parameters: "*", traits: needsGroup},
			{role: topic, names: "NewTopic", parameters: "topic partitions replicas", traits: builder},
			{role: other, names: "Admin.create", parameters: "*"},
		}},
	})
}

var goLibraries = onPlatform(syntax.Go, []library{
	{
		client:    kafkaconfig.Sarama,
		imports:   importsOf(`(IBM|Shopify)/sarama[.\w]*"`),
		goPackage: "sarama",
		patterns: []pattern{
			{role: producer, names: "NewSyncProducer NewAsyncProducer", parameters: "- *"},
			{role: producer, names: "NewSyncProducerFromClient NewAsyncProducerFromClient", parameters: "*"},
			{role: consumer, names: "NewConsumerGroup", parameters: "- groupId *"},
			{role: consumer, names: "NewConsumerGroupFromClient", parameters: "groupId *"},
			{role: topic, names: "admin.CreateTopic", parameters: "topic *"},
			{role: other, names: "NewConsumer NewClient NewClusterAdmin", parameters: "- *"},
		},
	},
	{
		client:    kafkaconfig.Sarama,
		imports:   importsOf(`watermill-kafka.*/kafka"`),
		goPackage: "kafka",
		sections:  "overwritesaramaconfig",
		patterns: []pattern{
			{role: producer, names: "NewPublisher", parameters: "*"},
			{role: consumer, names: "NewSubscriber", parameters: "*", traits: managed},
		},
	},
	{
		client:    kafkaconfig.Sarama,
		imports:   importsOf(`gocloud\.dev/pubsub/kafkapubsub"`),
		goPackage: "kafkapubsub",
		patterns: []pattern{
			{role: producer, names: "OpenTopic", parameters: "- * topic"},
			{role: consumer, names: "OpenSubscription", parameters: "- * groupId topic"},
		},
	},
	{
		name:      "kafka.NewWriter",
		client:    kafkaconfig.KafkaGo,
		imports:   importsOf(`segmentio/kafka-go"`),
		goPackage: "kafka",
		patterns: []pattern{
			{role: producer, names: "Writer", traits: builder},
			// writer.go replaces 0 with all.
			{role: producer, names: "NewWriter", parameters: "*", traits: builder, defaults: "acks=all"},
			{role: consumer, names: "NewReader", parameters: "*", traits: needsGroup},
			{role: topic, names: "TopicConfig"},
			{role: other, names: "Dial DialContext Client"},
		},
	},
	{
		client:    kafkaconfig.Librdkafka,
		imports:   importsOf(`confluent-kafka-go.*/kafka"`),
		goPackage: "kafka",
		patterns: []pattern{
			{role: producer, names: "NewProducer", parameters: "*"},
			{role: consumer, names: "NewConsumer", parameters: "*"},
			{role: topic, names: "TopicSpecification"},
			{role: other, names: "NewAdminClient", parameters: "*"},
		},
	},
	{
		client:    kafkaconfig.FranzGo,
		imports:   importsOf(`franz-go/pkg/k(go|adm)"`),
		goPackage: "kgo",
		keys: "RequiredAcks=acks DisableIdempotentWrite=enable.idempotence=false ProducerLinger=linger.ms " +
			"RecordRetries=retries " +
			"DisableAutoCommit=enable.auto.commit=false SessionTimeout=session.timeout.ms " +
			"AutoCommitInterval=auto.commit.interval.ms",
		patterns: []pattern{
			{role: both, names: "NewClient", parameters: "*...", traits: needsSend | needsGroup},
			{
				role:       topic,
				names:      "adm|client.CreateTopic adm|client.CreateTopics",
				parameters: "- partitions replicas * topic...",
			},
		},
	},
})

func pythonLibraries() []library {
	newTopic := pattern{role: topic, names: "NewTopic", parameters: "topic partitions replicas"}
	return onPlatform(syntax.Python, []library{
		{
			name:    "Faust",
			client:  kafkaconfig.AIOKafka,
			imports: importsOf(`^\w+ faust\b`),
			keys:    "producer_acks=acks",
			patterns: []pattern{
				{
					role:       both,
					names:      "App",
					parameters: "groupId",
					traits:     managed,
					defaults:   "acks=all enable.auto.commit=false",
				},
			},
		},
		{
			client:   kafkaconfig.AIOKafka,
			imports:  importsOf(`^from faststream\.kafka\b`),
			sharedBy: "faststream.kafka",
			keys:     "auto_commit=enable_auto_commit ack_policy=enable_auto_commit",
			patterns: faststreamPatterns,
		},
		{
			client:   kafkaconfig.Librdkafka,
			imports:  importsOf(`^from faststream\.confluent\b`),
			sharedBy: "faststream.confluent",
			keys:     "auto_commit=enable.auto.commit ack_policy=enable.auto.commit",
			patterns: faststreamPatterns,
		},
		{
			client:  kafkaconfig.AIOKafka,
			imports: importsOf(`^from faststream\.kafka\.fastapi\b`),
			patterns: []pattern{
				// Unlike FastStream's other routers, it creates a broker.
				{role: producer, names: "KafkaRouter", traits: needsSend},
			},
		},
		{
			client:  kafkaconfig.Librdkafka,
			imports: importsOf(`^\w+ confluent_kafka\b`),
			patterns: []pattern{
				{role: producer, names: "Producer SerializingProducer AvroProducer AIOProducer", parameters: "*"},
				{role: consumer, names: "Consumer DeserializingConsumer AvroConsumer AIOConsumer", parameters: "*"},
				{role: other, names: "AdminClient", parameters: "*"},
				newTopic,
			},
		},
		{
			client:  kafkaconfig.AIOKafka,
			imports: importsOf(`^\w+ aiokafka\b`),
			patterns: []pattern{
				{role: producer, names: "AIOKafkaProducer"},
				{role: consumer, names: "AIOKafkaConsumer", parameters: "topic...", traits: needsGroup},
				newTopic,
			},
		},
		{
			client:  kafkaconfig.KafkaPython,
			imports: importsOf(`^\w+ kafka\b`),
			patterns: []pattern{
				{role: producer, names: "KafkaProducer"},
				{role: consumer, names: "KafkaConsumer", parameters: "topic...", traits: needsGroup},
				{role: other, names: "KafkaAdminClient"},
				newTopic,
			},
		},
		{
			name:    "pykafka",
			imports: importsOf(`^\w+ pykafka\b`),
			keys:    "required_acks=acks",
			patterns: []pattern{
				{role: producer, names: "get_producer get_sync_producer", defaults: "acks=1"},
			},
		},
	})
}

var faststreamPatterns = []pattern{
	{role: producer, names: "^$|faststream.KafkaBroker", traits: needsSend},
	{role: consumer, names: "broker|router.subscriber", parameters: "topic...", traits: needsGroup | managed},
}

func nodeLibraries() []library {
	createTopics := pattern{role: topic, names: "replicationFactor replication_factor", traits: marker}
	callbackAPI := []pattern{
		{role: producer, names: "Producer HighLevelProducer Producer.createWriteStream", parameters: "* *"},
		{role: consumer, names: "KafkaConsumer KafkaConsumer.createReadStream", parameters: "* * *"},
		createTopics,
	}
	return onPlatform(syntax.JavaScript, []library{
		{
			client:         kafkaconfig.KafkaJS,
			imports:        importsOf(`"@nestjs/microservices`),
			sections:       "options client producer send consumer run subscribe",
			setsAcksInSend: true,
			patterns: []pattern{
				{role: both, names: "Transport.KAFKA", traits: marker | needsSend | needsGroup},
			},
		},
		{
			client:         kafkaconfig.KafkaJS,
			imports:        importsOf(`"kafkajs"`),
			sharedBy:       "kafkajs",
			setsAcksInSend: true,
			patterns: []pattern{
				{role: producer, names: ".producer", parameters: "*"},
				{role: consumer, names: ".consumer", parameters: "*"},
				createTopics,
			},
		},
		{
			// The promise API stores an offset after its handler returns (lib/kafkajs/_consumer.js).
			name:     "Confluent's promise API",
			client:   kafkaconfig.Librdkafka,
			imports:  importsOf(`"@confluentinc/kafka-javascript"`),
			sharedBy: "@confluentinc/kafka-javascript",
			sections: "kafkajs",
			keys:     "idempotent=enable.idempotence autoCommit=enable.auto.commit sessionTimeout=session.timeout.ms",
			patterns: append([]pattern{
				{role: producer, names: ".producer", parameters: "*"},
				{role: consumer, names: ".consumer", parameters: "*", defaults: "enable.auto.offset.store=false"},
			}, callbackAPI...),
		},
		{client: kafkaconfig.Librdkafka, imports: importsOf(`"node-rdkafka"`), patterns: callbackAPI},
		// These libraries are not modelled, so the Java client is simulated with their acks.
		{
			name:    "kafka-node",
			imports: importsOf(`"kafka-node"`),
			keys:    "requireAcks=acks",
			patterns: []pattern{
				{role: producer, names: "Producer HighLevelProducer", parameters: "- *", defaults: "acks=1"},
				createTopics,
			},
		},
		{
			name:    "no-kafka",
			imports: importsOf(`"no-kafka"`),
			keys:    "requiredAcks=acks",
			patterns: []pattern{
				{role: producer, names: "Producer", parameters: "*", defaults: "acks=1"},
			},
		},
	})
}

// Qualifiers for the receivers of calls that send and subscribe.
const (
	onProducer = "produc|kafka|publish|broker|router|transaction|^p$."
	onConsumer = "consum|kafka|^c$."
)

// usePatterns holds the calls that name the topics of a client that is created elsewhere.
var usePatterns = map[syntax.Language][]pattern{
	syntax.Java: {
		{role: send, names: "ProducerRecord Record|Schema.setTopic stream.to", parameters: "topic"},
		{
			role:       subscribe,
			names:      onConsumer + "subscribe Subscriptions?.topics builder.stream builder.table",
			parameters: "topic",
		},
	},
	syntax.Go: {
		{role: send, names: "sarama.ProducerMessage kafka.Message kafka.TopicPartition kgo.Record"},
		{role: send, names: ".Produce .ProduceSync .TryProduce"},
		{role: subscribe, names: onConsumer + "Subscribe .SubscribeTopics", parameters: "topic"},
		{role: subscribe, names: ".Consume", parameters: "- topic"},
	},
	syntax.Python: {
		{
			role:       send,
			names:      onProducer + "send " + onProducer + "send_and_wait .produce " + onProducer + "publisher",
			parameters: "topic",
		},
		{role: send, names: onProducer + "publish", parameters: "- topic"},
		{role: subscribe, names: onConsumer + "subscribe", parameters: "topic"},
	},
	syntax.JavaScript: {
		{role: send, names: onProducer + "send .sendBatch", parameters: "*"},
		{role: send, names: ".produce kafka|client.emit", parameters: "topic"},
		{role: subscribe, names: onConsumer + "subscribe " + onConsumer + "run", parameters: "*"},
		{role: subscribe, names: "EventPattern MessagePattern", parameters: "topic"},
	},
	syntax.CSharp: {
		{role: send, names: ".Produce .ProduceAsync", parameters: "topic"},
		{role: subscribe, names: onConsumer + "Subscribe", parameters: "topic"},
	},
}

// unsupportedImportRegex matches the frameworks whose clients are not read.
var unsupportedImportRegex = regex.Lazy(
	`\b(KafkaFlow|MassTransit\.Kafka|Silverback\.\S*Kafka|DotNetCore\.CAP\.Kafka|quixstreams|bytewax\.connectors\.kafka|` +
		`lovoo/goka|sarama-cluster|optiopay/kafka|platformatic/kafka|"sinek"|"kafka-streams"|beam\.sdk\.io\.kafka|apache_beam\.io\.kafka|` +
		`pyflink\.\S*kafka|storm\.kafka|streaming\.kafka0\d+|kafka\.javaapi|monix\.kafka|cakesolutions\.kafka|` +
		`(go-)?micro/\S*broker/kafka|sdk-go/protocol/kafka_\w+|go-queue/kq|(Wolverine|Rebus|MessagingGateway)\.Kafka)`,
)

// unsupportedConnectors matches the clients that are not read, and that no imported package shows.
var unsupportedConnectors = []struct {
	name    string
	pattern regex.Pattern
}{
	{"Spark", regex.Lazy(`\b[fF]ormat\(\s*["']kafka["']\s*\)|pyspark\.streaming\.kafka`)},
	{"Flink's Table API", regex.Lazy(`('connector'\s*=\s*|for(C|_c)onnector\()["'](upsert-)?kafka["']`)},
	{"PyFlink", regex.Lazy(`pyflink\.datastream\.connectors import .*Kafka`)},
	{"AWS Lambda", regex.Lazy(`ManagedKafkaEventSource(\(|\.Builder)`)},
}

var (
	cClientRegex      = regex.Lazy(`rd_kafka_new|RdKafka::\w+::create|cppkafka::|KafkaProducer`)
	jvmClientRegex    = regex.Lazy(`Kafka(Producer|Consumer|Streams)\b|jackdaw`)
	beamClientRegex   = regex.Lazy(`\bbrod(_\w+)?[.:]|KafkaEx\.|BroadwayKafka|Kaffe\.|Elsa\.|erlkaf`)
	dotNetClientRegex = regex.Lazy(`(Producer|Consumer)Builder`)
)

// otherLanguageClients matches the use of a Kafka client in a language that is not read, by the extension of its files.
var otherLanguageClients = map[string]regex.Pattern{
	".rb":     regex.Lazy(`Kafka\.new|Rdkafka::Config|Karafka::App|WaterDrop::Producer|Racecar|DeliveryBoy`),
	".rs":     regex.Lazy(`\b(rdkafka|rskafka)::|kafka::(producer|consumer)::`),
	".php":    regex.Lazy(`RdKafka\\|Junges\\Kafka|longlang\\phpkafka`),
	".c":      cClientRegex,
	".cc":     cClientRegex,
	".cpp":    cClientRegex,
	".cxx":    cClientRegex,
	".hpp":    cClientRegex,
	".ex":     beamClientRegex,
	".exs":    beamClientRegex,
	".erl":    beamClientRegex,
	".clj":    jvmClientRegex,
	".groovy": jvmClientRegex,
	".fs":     dotNetClientRegex,
	".vb":     dotNetClientRegex,
	".lua":    regex.Lazy(`resty\.kafka`),
	".swift":  regex.Lazy(`KafkaProducer|KafkaConsumer`),
	".dart":   regex.Lazy(`package:kafka`),
	".pl":     regex.Lazy(`Kafka::Producer`),
	".pm":     regex.Lazy(`Kafka::Producer`),
	".hs":     regex.Lazy(`Kafka\.(Producer|Consumer)`),
	".ipynb":  regex.Lazy(`Kafka(Producer|Consumer)\(|confluent_kafka`),
}

// importOf returns the import by which a file uses the library, or "".
func (l *library) importOf(file *syntax.File) string {
	i := slices.IndexFunc(file.Imports, l.imports.parsed().MatchString)
	if i >= 0 && file.Language.Platform() == l.platform {
		return file.Imports[i]
	}
	return ""
}

// isImportedIn is a quick test for an import in the text of a file.
func (l *library) isImportedIn(text string) bool {
	return l.imports.inText().MatchString(text)
}

// packageIn returns the name of a Go library in a file that imports it.
func (l *library) packageIn(file *syntax.File) string {
	if alias, _, hasAlias := strings.Cut(strings.TrimPrefix(l.importOf(file), "import "), " "); hasAlias {
		return alias
	}
	return l.goPackage
}

// isLibraryPackage reports whether a qualifier in a file is the package of a client library or of Go itself.
func isLibraryPackage(file *syntax.File, qualifier string) bool {
	if file.Language != syntax.Go || qualifier == "" {
		return false
	}
	return syntax.HasWord("os fmt strings strconv time errors context json yaml", qualifier) ||
		slices.ContainsFunc(goLibraries, func(l library) bool {
			return l.importOf(file) != "" && l.packageIn(file) == qualifier
		})
}
