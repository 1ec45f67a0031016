package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// frameworks are those that have names of their own for the settings of a place.
func frameworks(of kafkaconfig.Scope) []framework {
	if of == kafkaconfig.BrokerScope {
		return []framework{container()}
	}
	return []framework{
		springCloudStream("kafka.binder.*", "kafka.bindings.*"), cloudStreams(), springCloudStream("*"), springStreams(), springBoot(), smallRye(), quarkusStreams(), micronaut(), mirrorMaker(), connect(), flink(), kafkaStreams(),
	}
}

// kafkasOwn is a file with Kafka's own names. One that all clients of an application share may have
// names before which stands whose they are, as StreamsConfig.getClientPropsWithPrefix takes them.
func kafkasOwn(of kafkaconfig.Scope) framework {
	if of == kafkaconfig.BrokerScope || of == kafkaconfig.TopicScope {
		return framework{rows: []row{{"**", of, ""}}}
	}
	return framework{rows: append([]row{{"**", 0, ""}, {"properties.**", 0, ""}, {"admin.*", 0, idle}}, prefixed("")...)}
}

// prefixed are the names of Kafka's clients below a common beginning.
func prefixed(begin string) []row {
	return []row{
		{begin + "producer.**", kafkaconfig.ProducerScope, ""},
		{begin + "producer.properties.**", kafkaconfig.ProducerScope, ""},
		{begin + "producer.override.**", kafkaconfig.ProducerScope, ""},
		{begin + "consumer.**", kafkaconfig.ConsumerScope, ""},
		{begin + "consumer.properties.**", kafkaconfig.ConsumerScope, ""},
		{begin + "consumer.override.**", kafkaconfig.ConsumerScope, ""},
	}
}

// container is the environment of a broker in a container: of Apache and Confluent
// (KafkaDockerWrapper.scala), and of Bitnami (kafka_configure_from_environment_variables).
func container() framework {
	return framework{
		name:  "Kafka",
		marks: []row{{"KAFKA_*", kafkaconfig.BrokerScope, ""}},
		rows:  []row{{"kafka.**", kafkaconfig.BrokerScope, ""}, {"kafka.cfg.**", kafkaconfig.BrokerScope, ""}},
		own: `opts heap.opts jvm log4j gc.log.opts jmx tools version home user uid gid data volume base.dir conf.dir certs.dir mounted extra.flags
			rest. connect. kraft.cluster.id cluster.id enable.kraft client.users client.passwords inter.broker.user inter.broker.password controller.user
			controller.password tls certificate interbroker initscripts.dir skip.kraft.storage.init`,
	}
}

// springBoot is KafkaProperties.java of Spring Boot 3 and 4. Its listeners commit after each poll
// (KafkaMessageListenerContainer.determineAutoCommit, AckMode.BATCH).
func springBoot() framework {
	return framework{
		name: "Spring Boot",
		marks: []row{
			{"spring.kafka.producer.*", kafkaconfig.ProducerScope, ""},
			{"spring.kafka.consumer.*", kafkaconfig.ConsumerScope, ""},
			{"spring.kafka.listener.*", kafkaconfig.ConsumerScope, ""},
			{"spring.kafka.*", 0, ""},
		},
		rows:     springRows(),
		defaults: []row{{"", kafkaconfig.ConsumerScope, "enable.auto.commit=false"}},
	}
}

func springRows() []row {
	const byItself = beyond + "listeners then commit by a time or a count of their own; a commit after each poll is simulated"
	rows := []row{{"spring.kafka.*", 0, nameless}}
	for name := range strings.FieldsSeq(`topic topic* bootstrap-servers client-id ssl.* security.* jaas.* admin.* template.* retry.* streams.* listener.type
		listener.ack-mode listener.ack-count listener.ack-time listener.async-acks listener.auth-exception-retry-interval listener.auto-startup
		listener.change-consumer-thread-name listener.client-id listener.idle-event-interval listener.idle-partition-event-interval
		listener.immediate-stop listener.log-container-config listener.missing-topics-fatal listener.monitor-interval
		listener.no-poll-threshold listener.observation-enabled listener.poll-timeout`) {
		rows = append(rows, row{"spring.kafka." + name, 0, idle})
	}
	return append(
		rows,
		row{"spring.kafka.listener.ack-mode=time", kafkaconfig.ConsumerScope, byItself},
		row{"spring.kafka.listener.ack-mode=count", kafkaconfig.ConsumerScope, byItself},
		row{"spring.kafka.listener.ack-mode=count_time", kafkaconfig.ConsumerScope, byItself},
		row{"spring.kafka.listener.idle-between-polls", kafkaconfig.ConsumerScope, beyond + "a listener rests between two polls"},
		row{"spring.kafka.listener.concurrency", kafkaconfig.ConsumerScope, concurrency},
		row{"spring.kafka.security.protocol", 0, "security.protocol"},
		row{"spring.kafka.properties.**", 0, ""},
		row{"spring.kafka.producer.*", kafkaconfig.ProducerScope, nameless + "spring.kafka.producer.properties."},
		row{"spring.kafka.producer.ssl.*", kafkaconfig.ProducerScope, idle},
		row{"spring.kafka.producer.security.*", kafkaconfig.ProducerScope, idle},
		row{"spring.kafka.producer.security.protocol", kafkaconfig.ProducerScope, "security.protocol"},
		row{"spring.kafka.producer.bootstrap-servers", kafkaconfig.ProducerScope, idle},
		row{"spring.kafka.producer.client-id", kafkaconfig.ProducerScope, idle},
		row{"spring.kafka.producer.key-serializer", kafkaconfig.ProducerScope, idle},
		row{"spring.kafka.producer.value-serializer", kafkaconfig.ProducerScope, idle},
		row{"spring.kafka.producer.acks", kafkaconfig.ProducerScope, "acks"},
		row{"spring.kafka.producer.batch-size", kafkaconfig.ProducerScope, "batch.size"},
		row{"spring.kafka.producer.buffer-memory", kafkaconfig.ProducerScope, "buffer.memory"},
		row{"spring.kafka.producer.compression-type", kafkaconfig.ProducerScope, "compression.type"},
		row{"spring.kafka.producer.retries", kafkaconfig.ProducerScope, "retries"},
		row{"spring.kafka.producer.transaction-id-prefix", kafkaconfig.ProducerScope, "transactional.id"},
		row{"spring.kafka.producer.properties.**", kafkaconfig.ProducerScope, ""},
		row{"spring.kafka.consumer.*", kafkaconfig.ConsumerScope, nameless + "spring.kafka.consumer.properties."},
		row{"spring.kafka.consumer.ssl.*", kafkaconfig.ConsumerScope, idle},
		row{"spring.kafka.consumer.security.*", kafkaconfig.ConsumerScope, idle},
		row{"spring.kafka.consumer.security.protocol", kafkaconfig.ConsumerScope, "security.protocol"},
		row{"spring.kafka.consumer.bootstrap-servers", kafkaconfig.ConsumerScope, idle},
		row{"spring.kafka.consumer.client-id", kafkaconfig.ConsumerScope, idle},
		row{"spring.kafka.consumer.key-deserializer", kafkaconfig.ConsumerScope, idle},
		row{"spring.kafka.consumer.value-deserializer", kafkaconfig.ConsumerScope, idle},
		row{"spring.kafka.consumer.group-id", kafkaconfig.ConsumerScope, idle},
		row{"spring.kafka.consumer.auto-commit-interval", kafkaconfig.ConsumerScope, "auto.commit.interval.ms"},
		row{"spring.kafka.consumer.auto-offset-reset", kafkaconfig.ConsumerScope, "auto.offset.reset"},
		row{"spring.kafka.consumer.enable-auto-commit", kafkaconfig.ConsumerScope, "enable.auto.commit"},
		row{"spring.kafka.consumer.fetch-max-wait", kafkaconfig.ConsumerScope, "fetch.max.wait.ms"},
		row{"spring.kafka.consumer.fetch-min-size", kafkaconfig.ConsumerScope, "fetch.min.bytes"},
		row{"spring.kafka.consumer.heartbeat-interval", kafkaconfig.ConsumerScope, "heartbeat.interval.ms"},
		row{"spring.kafka.consumer.isolation-level", kafkaconfig.ConsumerScope, "isolation.level"},
		row{"spring.kafka.consumer.max-poll-interval", kafkaconfig.ConsumerScope, "max.poll.interval.ms"},
		row{"spring.kafka.consumer.max-poll-records", kafkaconfig.ConsumerScope, "max.poll.records"},
		row{"spring.kafka.consumer.properties.**", kafkaconfig.ConsumerScope, ""},
	)
}

// springCloudStream is the Kafka binder of Spring Cloud Stream on top of Spring Boot, in the order
// of BindingUtils.createProducerConfigs and createConsumerConfigs.
func springCloudStream(marks ...string) framework {
	const binder, each, one = "spring.cloud.stream.kafka.binder.", "spring.cloud.stream.kafka.default.", "spring.cloud.stream.kafka.bindings.{}."
	rows := []row{{"spring.cloud.stream.*", 0, idle}, {binder + "required-acks", kafkaconfig.ProducerScope, "acks"}}
	for _, of := range []string{each, one} {
		rows = append(
			rows,
			row{of + "producer.buffer-size", kafkaconfig.ProducerScope, "batch.size"},
			row{of + "producer.batch-timeout", kafkaconfig.ProducerScope, "linger.ms"},
			row{of + "producer.compression-type", kafkaconfig.ProducerScope, "compression.type"},
		)
	}
	rows = append(append(rows, springRows()...),
		row{"spring.kafka.consumer.enable-auto-commit", kafkaconfig.ConsumerScope, idle}, // filterStreamManagedConfiguration
		row{binder + "configuration.**", 0, ""},
		row{binder + "producer-properties.**", kafkaconfig.ProducerScope, ""},
		row{binder + "consumer-properties.**", kafkaconfig.ConsumerScope, ""},
		row{binder + "transaction.transaction-id-prefix", kafkaconfig.ProducerScope, "transactional.id"},
		row{binder + "transaction.producer.configuration.**", kafkaconfig.ProducerScope, ""},
		row{binder + "configuration.enable.auto.commit", kafkaconfig.ConsumerScope, idle},
		row{binder + "consumer-properties.enable.auto.commit", kafkaconfig.ConsumerScope, idle},
		row{"spring.cloud.stream.default.consumer.concurrency", kafkaconfig.ConsumerScope, concurrency},
		row{"spring.cloud.stream.bindings.{}.consumer.concurrency", kafkaconfig.ConsumerScope, concurrency},
		row{"spring.cloud.stream.bindings.{}.destination", 0, topicOf},
		row{"spring.cloud.stream.bindings.{}.group", 0, "group.id"},
		row{"spring.cloud.stream.bindings.{}.binder", 0, viaOf},
	)
	for _, of := range []string{each, one} {
		rows = append(
			rows,
			row{of + "producer.configuration.**", kafkaconfig.ProducerScope, ""},
			row{of + "consumer.configuration.**", kafkaconfig.ConsumerScope, ""},
			row{of + "consumer.start-offset", kafkaconfig.ConsumerScope, "auto.offset.reset"},
		)
	}
	f := framework{
		name: "Spring Cloud Stream", rows: rows,
		defaults: []row{
			{"Spring Cloud Stream takes 1 before its version 5.0.2, and all since then", kafkaconfig.ProducerScope, "acks=1"}, // KafkaBinderConfigurationProperties
			{"", kafkaconfig.ProducerScope, "linger.ms=0"},                                                                    // KafkaProducerProperties
			{"", kafkaconfig.ConsumerScope, "enable.auto.commit=false"},
			{"", kafkaconfig.ConsumerScope, "auto.offset.reset=earliest"},
		},
	}
	for _, mark := range marks {
		f.marks = append(f.marks, row{"spring.cloud.stream." + mark, kafkaconfig.ProducerScope, ""}, row{"spring.cloud.stream." + mark, kafkaconfig.ConsumerScope, ""})
	}
	return f
}

// cloudStreams is the binder of Spring Cloud Stream for Kafka Streams.
func cloudStreams() framework {
	const binder = "spring.cloud.stream.kafka.streams.binder."
	f := streams(binder + "configuration.")
	f.marks = []row{{"spring.cloud.stream.kafka.streams.*", kafkaconfig.ProducerScope, ""}, {"spring.cloud.stream.kafka.streams.*", kafkaconfig.ConsumerScope, ""}}
	f.rows = slices.Concat([]row{{"spring.cloud.stream.*", 0, idle}}, springRows(), f.rows, []row{
		{binder + "functions.{}.configuration.**", 0, ""},
		{"spring.cloud.stream.kafka.streams.bindings.{}.consumer.configuration.**", kafkaconfig.ConsumerScope, ""},
		{"spring.cloud.stream.kafka.streams.bindings.{}.producer.configuration.**", kafkaconfig.ProducerScope, ""},
		{"spring.cloud.stream.bindings.{}.consumer.concurrency", kafkaconfig.ConsumerScope, concurrency},
	})
	return f
}

// smallRye is the Kafka connector of SmallRye Reactive Messaging, which Quarkus has
// (KafkaConnector.java, ReactiveKafkaProducer, KafkaThrottledLatestProcessedCommit). Below a
// channel's settings lie those of the connector and kafka.* (default-configuration.md).
func smallRye() framework {
	const out, in = "mp.messaging.outgoing.{}.", "mp.messaging.incoming.{}."
	rows := []row{{"kafka.**", 0, ""}, {"mp.messaging.connector.smallrye-kafka.**", 0, ""}, {out + "**", kafkaconfig.ProducerScope, ""}, {in + "**", kafkaconfig.ConsumerScope, ""}}
	for _, of := range []string{"kafka.", "mp.messaging.connector.smallrye-kafka.", in} { // where it is off the connector commits by time itself
		rows = append(rows, row{of + "enable.auto.commit", kafkaconfig.ConsumerScope, idle})
	}
	return framework{
		name:  "SmallRye",
		marks: []row{{"mp.messaging.outgoing.*", kafkaconfig.ProducerScope, ""}, {"mp.messaging.incoming.*", kafkaconfig.ConsumerScope, ""}, {"mp.messaging.connector.smallrye-kafka.*", 0, ""}},
		rows: append(
			rows,
			row{out + "topic", kafkaconfig.ProducerScope, topicOf},
			row{in + "topic", kafkaconfig.ConsumerScope, topicOf},
			row{in + "topics", kafkaconfig.ConsumerScope, topicOf},
			row{in + "group.id", kafkaconfig.ConsumerScope, "group.id"},
			row{out + "connector", kafkaconfig.ProducerScope, viaOf},
			row{in + "connector", kafkaconfig.ConsumerScope, viaOf},
			row{in + "partitions", kafkaconfig.ConsumerScope, concurrency},
			row{in + "concurrency", kafkaconfig.ConsumerScope, concurrency},
			row{in + "commit-strategy=latest", kafkaconfig.ConsumerScope, "enable.auto.commit=false"},
			row{in + "commit-strategy=ignore", kafkaconfig.ConsumerScope, beyond + "nothing is committed unless enable.auto.commit is true"},
			row{in + "commit-strategy=checkpoint", kafkaconfig.ConsumerScope, beyond + "positions are kept in a store of their own"},
			row{out + "kafka-configuration", kafkaconfig.ProducerScope, beyond + "it names settings that stand in the program"},
			row{in + "kafka-configuration", kafkaconfig.ConsumerScope, beyond + "it names settings that stand in the program"},
		),
		defaults: []row{{"", kafkaconfig.ProducerScope, "acks=1"}, {"", kafkaconfig.ProducerScope, "reconnect.backoff.max.ms=10000"}},
		own: `assign-seek auto-commit batch broadcast channel-name checkpoint. client-id-prefix close-timeout cloud-events commit-strategy
			consumer-rebalance-listener. dead-letter-queue. delayed-retry-topic. enabled fail-on-deserialization-failure failure-strategy
			graceful-shutdown health- interceptor-bean key- lazy-client max-inflight-messages max-queue-size-factor merge ordered partition
			pattern pause-if-no-requests poll-timeout pooled-producer propagate- reply requests retry retry-attempts retry-max-wait share-group
			throttled. topic tracing-enabled value- waitForWriteCompletion apicurio.`,
	}
}

// micronaut is KafkaProducerConfiguration and KafkaConsumerConfiguration of Micronaut: the settings
// of a client id or a group, or else of default, on those of all.
func micronaut() framework {
	return framework{
		name:  "Micronaut",
		marks: []row{{"kafka.producers.*", kafkaconfig.ProducerScope, ""}, {"kafka.consumers.*", kafkaconfig.ConsumerScope, ""}, {"micronaut.*", 0, ""}},
		rows:  []row{{"kafka.**", 0, ""}, {"kafka.producers.{}.**", kafkaconfig.ProducerScope, ""}, {"kafka.consumers.{}.**", kafkaconfig.ConsumerScope, ""}},
		own:   "enabled embedded. health topics. streams. metrics default-listener-exception-handler. health-timeout producers. consumers. schema.",
	}
}

// connect is a worker of Kafka Connect, or a connector in it (Worker.baseProducerConfigs and
// baseConsumerConfigs; WorkerSinkTask commits by offset.flush.interval.ms).
func connect() framework {
	f := framework{
		name: "Kafka Connect",
		defaults: []row{
			{"", kafkaconfig.ProducerScope, "enable.idempotence=false"},
			{"", kafkaconfig.ProducerScope, "max.in.flight.requests.per.connection=1"},
			{"", kafkaconfig.ProducerScope, "delivery.timeout.ms=2147483647"},
			{"", kafkaconfig.ProducerScope, "max.block.ms=9223372036854775807"},
			{"", kafkaconfig.ConsumerScope, "auto.offset.reset=earliest"},
			{"", kafkaconfig.ConsumerScope, "auto.commit.interval.ms=60000"},
			{"", kafkaconfig.ConsumerScope, "scheduled.rebalance.max.delay.ms=300000"},
		},
	}
	for _, begin := range []string{"", "connect.", "config.", "spec.config."} { // a file, the environment, a connector's JSON, Strimzi
		for name := range strings.FieldsSeq(`connector.class config.storage.topic offset.storage.topic offset.storage.file.filename status.storage.topic
			offset.flush.interval.ms plugin.path key.converter producer.override.* consumer.override.*`) {
			f.marks = append(f.marks, row{begin + name, 0, ""})
		}
		f.rows = append(f.rows, row{begin + "*", 0, idle})
		for name := range strings.FieldsSeq("acks batch.size buffer.memory compression.type delivery.timeout.ms enable.idempotence linger.ms max.in.flight.requests.per.connection retries") {
			f.rows = append(f.rows, row{begin + name, kafkaconfig.ProducerScope, nameless + begin + "producer." + name})
		}
		for name := range strings.FieldsSeq("auto.offset.reset fetch.max.bytes fetch.max.wait.ms fetch.min.bytes max.partition.fetch.bytes max.poll.interval.ms max.poll.records") {
			f.rows = append(f.rows, row{begin + name, kafkaconfig.ConsumerScope, nameless + begin + "consumer." + name})
		}
		f.rows = append(f.rows, prefixed(begin)...)
		f.rows = append(
			f.rows,
			row{begin + "consumer.enable.auto.commit", kafkaconfig.ConsumerScope, idle},
			row{begin + "tasks.max", kafkaconfig.ConsumerScope, members},
			row{begin + "offset.flush.interval.ms", kafkaconfig.ConsumerScope, "auto.commit.interval.ms"},
			row{begin + "scheduled.rebalance.max.delay.ms", kafkaconfig.ConsumerScope, "scheduled.rebalance.max.delay.ms"},
			row{begin + "exactly.once.source.support=enabled", kafkaconfig.ProducerScope, beyond + "a source's records and positions are one transaction"},
		)
	}
	f.marks = append(f.marks, row{"CONNECT_*", 0, ""}, row{"spec.tasksMax", 0, ""})
	f.rows = append(f.rows, row{"spec.tasksMax", kafkaconfig.ConsumerScope, members})
	return f
}

// mirrorMaker is MirrorMaker 2, whose connectors write to and read from the clusters that it names.
func mirrorMaker() framework {
	f := connect()
	f.name, f.marks = "MirrorMaker", []row{{"clusters", 0, ""}}
	f.rows = append(f.rows, row{"{}.producer.**", kafkaconfig.ProducerScope, ""}, row{"{}.consumer.**", kafkaconfig.ConsumerScope, ""})
	return f
}

// streams is StreamsConfig.java: its defaults (PRODUCER_DEFAULT_OVERRIDES and
// CONSUMER_DEFAULT_OVERRIDES), and that a thread commits all that it has done by
// commit.interval.ms. Its groups are cooperative (AssignorConfiguration).
func streams(begin string, marks ...string) framework {
	f := framework{
		name: "Kafka Streams",
		rows: append(
			append([]row{{begin + "**", 0, ""}, {begin + "enable.auto.commit", kafkaconfig.ConsumerScope, idle}}, prefixed(begin)...),
			row{begin + "main.consumer.**", kafkaconfig.ConsumerScope, ""},
			row{begin + "consumer.enable.auto.commit", kafkaconfig.ConsumerScope, idle},
			row{begin + "main.consumer.enable.auto.commit", kafkaconfig.ConsumerScope, idle},
			row{begin + "num.stream.threads", kafkaconfig.ConsumerScope, concurrency},
			row{begin + "commit.interval.ms", kafkaconfig.ConsumerScope, "auto.commit.interval.ms"},
			row{begin + "acceptable.recovery.lag", kafkaconfig.ConsumerScope, "acceptable.recovery.lag"},
			row{begin + "max.warmup.replicas", kafkaconfig.ConsumerScope, "max.warmup.replicas"},
			row{begin + "num.standby.replicas", kafkaconfig.ConsumerScope, "num.standby.replicas"},
			row{begin + "probing.rebalance.interval.ms", kafkaconfig.ConsumerScope, "probing.rebalance.interval.ms"},
			row{begin + "task.assignor.class", kafkaconfig.ConsumerScope, beyond + "it replaces the default task assignor, which is simulated"},
			row{begin + "processing.guarantee", kafkaconfig.ConsumerScope, "processing.guarantee"},
		),
		defaults: []row{
			{"", kafkaconfig.ProducerScope, "linger.ms=100"},
			{"", kafkaconfig.ProducerScope, "transaction.timeout.ms=10000"},
			{"", kafkaconfig.ConsumerScope, "max.poll.records=1000"},
			{"", kafkaconfig.ConsumerScope, "auto.offset.reset=earliest"},
			{"", kafkaconfig.ConsumerScope, "auto.commit.interval.ms=30000"},
			{"", kafkaconfig.ConsumerScope, "partition.assignment.strategy=cooperative-sticky"},
			{"", kafkaconfig.ConsumerScope, "internal.leave.group.on.close=false"},
			{"", kafkaconfig.ConsumerScope, "acceptable.recovery.lag=10000"},
			{"", kafkaconfig.ConsumerScope, "max.warmup.replicas=2"},
			{"", kafkaconfig.ConsumerScope, "num.standby.replicas=0"},
			{"", kafkaconfig.ConsumerScope, "probing.rebalance.interval.ms=600000"},
		},
		own: `application. buffered.records.per.partition built.in.metrics.version cache.max.bytes.buffering client.tag.
			default. deserialization.exception.handler dsl.store. log.summary.interval.ms max.task.idle.ms poll.ms
			processing. production.exception.handler rack.aware. repartition.purge.interval.ms replication.factor
			rocksdb. state. statestore. task. topology. upgrade.from window. windowstore. admin. restore.consumer. global.consumer. topic.`,
	}
	for _, mark := range marks {
		f.marks = append(f.marks, row{mark, 0, ""})
	}
	return f
}

func kafkaStreams() framework {
	return streams("", "application.id", "num.stream.threads", "processing.guarantee", "default.key.serde", "default.value.serde", "main.consumer.*", "state.dir",
		"acceptable.recovery.lag", "max.warmup.replicas", "num.standby.replicas", "probing.rebalance.interval.ms")
}

// quarkusStreams: KafkaStreamsProducer of Quarkus hands all of kafka-streams.* on.
func quarkusStreams() framework {
	return streams("kafka-streams.", "kafka-streams.*", "quarkus.kafka-streams.*")
}

// springStreams is an application of Spring Boot with no client but Kafka Streams.
func springStreams() framework {
	f := streams("spring.kafka.streams.properties.", "spring.kafka.streams.application-id", "spring.kafka.streams.properties.*")
	f.rows = slices.Concat(springRows(), f.rows)
	return f
}

// flink is the configuration of Flink, whose sources commit offsets with each checkpoint, and the options of its table
// connector, whose sinks end a transaction with it (KafkaSourceReader.notifyCheckpointComplete, KafkaConnectorOptions).
func flink() framework {
	return framework{
		name:  "Flink",
		marks: []row{{"execution.checkpointing.*", 0, ""}, {"jobmanager.*", 0, ""}, {"taskmanager.*", 0, ""}, {"sink.delivery-guarantee", 0, ""}},
		rows: []row{
			{"*", 0, idle},
			{"properties.**", 0, ""},
			{"parallelism.default", kafkaconfig.ConsumerScope, members},
			{"execution.checkpointing.interval", kafkaconfig.ConsumerScope, "auto.commit.interval.ms"},
			{"sink.delivery-guarantee=exactly-once", kafkaconfig.ConsumerScope, "processing.guarantee=exactly_once"},
		},
	}
}
