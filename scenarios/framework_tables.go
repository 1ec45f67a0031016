package scenarios

import (
	"slices"
	"strings"
)

// frameworks are those that have names of their own for the settings of a place.
func frameworks(of settingPlace) []framework {
	if of == brokerPlace {
		return []framework{container()}
	}
	return []framework{
		springCloudStream("kafka.binder.*", "kafka.bindings.*"), cloudStreams(), springCloudStream("*"), springStreams(), springBoot(), smallRye(), quarkusStreams(), micronaut(), mirrorMaker(), connect(), flink(), kafkaStreams(),
	}
}

// kafkasOwn is a file with Kafka's own names. One that all clients of an application share may have
// names before which stands whose they are, as StreamsConfig.getClientPropsWithPrefix takes them.
func kafkasOwn(of settingPlace) framework {
	if of == brokerPlace || of == topicPlace {
		return framework{rows: []row{{"**", of, ""}}}
	}
	return framework{rows: append([]row{{"**", 0, ""}, {"properties.**", 0, ""}, {"admin.*", 0, idle}}, prefixed("")...)}
}

// prefixed are the names of Kafka's clients below a common beginning.
func prefixed(begin string) []row {
	return []row{
		{begin + "producer.**", producerPlace, ""},
		{begin + "producer.properties.**", producerPlace, ""},
		{begin + "producer.override.**", producerPlace, ""},
		{begin + "consumer.**", consumerPlace, ""},
		{begin + "consumer.properties.**", consumerPlace, ""},
		{begin + "consumer.override.**", consumerPlace, ""},
	}
}

// container is the environment of a broker in a container: of Apache and Confluent
// (KafkaDockerWrapper.scala), and of Bitnami (kafka_configure_from_environment_variables).
func container() framework {
	return framework{
		name:  "Kafka",
		marks: []row{{"KAFKA_*", brokerPlace, ""}},
		rows:  []row{{"kafka.**", brokerPlace, ""}, {"kafka.cfg.**", brokerPlace, ""}},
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
			{"spring.kafka.producer.*", producerPlace, ""},
			{"spring.kafka.consumer.*", consumerPlace, ""},
			{"spring.kafka.listener.*", consumerPlace, ""},
			{"spring.kafka.*", 0, ""},
		},
		rows:     springRows(),
		defaults: []row{{"", consumerPlace, "enable.auto.commit=false"}},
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
		row{"spring.kafka.listener.ack-mode=time", consumerPlace, byItself},
		row{"spring.kafka.listener.ack-mode=count", consumerPlace, byItself},
		row{"spring.kafka.listener.ack-mode=count_time", consumerPlace, byItself},
		row{"spring.kafka.listener.idle-between-polls", consumerPlace, beyond + "a listener rests between two polls"},
		row{"spring.kafka.listener.concurrency", consumerPlace, concurrency},
		row{"spring.kafka.security.protocol", 0, "security.protocol"},
		row{"spring.kafka.properties.**", 0, ""},
		row{"spring.kafka.producer.*", producerPlace, nameless + "spring.kafka.producer.properties."},
		row{"spring.kafka.producer.ssl.*", producerPlace, idle},
		row{"spring.kafka.producer.security.*", producerPlace, idle},
		row{"spring.kafka.producer.security.protocol", producerPlace, "security.protocol"},
		row{"spring.kafka.producer.bootstrap-servers", producerPlace, idle},
		row{"spring.kafka.producer.client-id", producerPlace, idle},
		row{"spring.kafka.producer.key-serializer", producerPlace, idle},
		row{"spring.kafka.producer.value-serializer", producerPlace, idle},
		row{"spring.kafka.producer.acks", producerPlace, "acks"},
		row{"spring.kafka.producer.batch-size", producerPlace, "batch.size"},
		row{"spring.kafka.producer.buffer-memory", producerPlace, "buffer.memory"},
		row{"spring.kafka.producer.compression-type", producerPlace, "compression.type"},
		row{"spring.kafka.producer.retries", producerPlace, "retries"},
		row{"spring.kafka.producer.transaction-id-prefix", producerPlace, "transactional.id"},
		row{"spring.kafka.producer.properties.**", producerPlace, ""},
		row{"spring.kafka.consumer.*", consumerPlace, nameless + "spring.kafka.consumer.properties."},
		row{"spring.kafka.consumer.ssl.*", consumerPlace, idle},
		row{"spring.kafka.consumer.security.*", consumerPlace, idle},
		row{"spring.kafka.consumer.security.protocol", consumerPlace, "security.protocol"},
		row{"spring.kafka.consumer.bootstrap-servers", consumerPlace, idle},
		row{"spring.kafka.consumer.client-id", consumerPlace, idle},
		row{"spring.kafka.consumer.key-deserializer", consumerPlace, idle},
		row{"spring.kafka.consumer.value-deserializer", consumerPlace, idle},
		row{"spring.kafka.consumer.group-id", consumerPlace, idle},
		row{"spring.kafka.consumer.auto-commit-interval", consumerPlace, "auto.commit.interval.ms"},
		row{"spring.kafka.consumer.auto-offset-reset", consumerPlace, "auto.offset.reset"},
		row{"spring.kafka.consumer.enable-auto-commit", consumerPlace, "enable.auto.commit"},
		row{"spring.kafka.consumer.fetch-max-wait", consumerPlace, "fetch.max.wait.ms"},
		row{"spring.kafka.consumer.fetch-min-size", consumerPlace, "fetch.min.bytes"},
		row{"spring.kafka.consumer.heartbeat-interval", consumerPlace, "heartbeat.interval.ms"},
		row{"spring.kafka.consumer.isolation-level", consumerPlace, "isolation.level"},
		row{"spring.kafka.consumer.max-poll-interval", consumerPlace, "max.poll.interval.ms"},
		row{"spring.kafka.consumer.max-poll-records", consumerPlace, "max.poll.records"},
		row{"spring.kafka.consumer.properties.**", consumerPlace, ""},
	)
}

// springCloudStream is the Kafka binder of Spring Cloud Stream on top of Spring Boot, in the order
// of BindingUtils.createProducerConfigs and createConsumerConfigs.
func springCloudStream(marks ...string) framework {
	const binder, each, one = "spring.cloud.stream.kafka.binder.", "spring.cloud.stream.kafka.default.", "spring.cloud.stream.kafka.bindings.{}."
	rows := []row{{"spring.cloud.stream.*", 0, idle}, {binder + "required-acks", producerPlace, "acks"}}
	for _, of := range []string{each, one} {
		rows = append(
			rows,
			row{of + "producer.buffer-size", producerPlace, "batch.size"},
			row{of + "producer.batch-timeout", producerPlace, "linger.ms"},
			row{of + "producer.compression-type", producerPlace, "compression.type"},
		)
	}
	rows = append(append(rows, springRows()...),
		row{"spring.kafka.consumer.enable-auto-commit", consumerPlace, idle}, // filterStreamManagedConfiguration
		row{binder + "configuration.**", 0, ""},
		row{binder + "producer-properties.**", producerPlace, ""},
		row{binder + "consumer-properties.**", consumerPlace, ""},
		row{binder + "transaction.transaction-id-prefix", producerPlace, "transactional.id"},
		row{binder + "transaction.producer.configuration.**", producerPlace, ""},
		row{binder + "configuration.enable.auto.commit", consumerPlace, idle},
		row{binder + "consumer-properties.enable.auto.commit", consumerPlace, idle},
		row{"spring.cloud.stream.default.consumer.concurrency", consumerPlace, concurrency},
		row{"spring.cloud.stream.bindings.{}.consumer.concurrency", consumerPlace, concurrency},
		row{"spring.cloud.stream.bindings.{}.destination", 0, topicOf},
		row{"spring.cloud.stream.bindings.{}.group", 0, "group.id"},
		row{"spring.cloud.stream.bindings.{}.binder", 0, viaOf},
	)
	for _, of := range []string{each, one} {
		rows = append(
			rows,
			row{of + "producer.configuration.**", producerPlace, ""},
			row{of + "consumer.configuration.**", consumerPlace, ""},
			row{of + "consumer.start-offset", consumerPlace, "auto.offset.reset"},
		)
	}
	f := framework{
		name: "Spring Cloud Stream", rows: rows,
		defaults: []row{
			{"Spring Cloud Stream takes 1 before its version 5.0.2, and all since then", producerPlace, "acks=1"}, // KafkaBinderConfigurationProperties
			{"", producerPlace, "linger.ms=0"}, // KafkaProducerProperties
			{"", consumerPlace, "enable.auto.commit=false"},
			{"", consumerPlace, "auto.offset.reset=earliest"},
		},
	}
	for _, mark := range marks {
		f.marks = append(f.marks, row{"spring.cloud.stream." + mark, producerPlace, ""}, row{"spring.cloud.stream." + mark, consumerPlace, ""})
	}
	return f
}

// cloudStreams is the binder of Spring Cloud Stream for Kafka Streams.
func cloudStreams() framework {
	const binder = "spring.cloud.stream.kafka.streams.binder."
	f := streams(binder + "configuration.")
	f.marks = []row{{"spring.cloud.stream.kafka.streams.*", producerPlace, ""}, {"spring.cloud.stream.kafka.streams.*", consumerPlace, ""}}
	f.rows = slices.Concat([]row{{"spring.cloud.stream.*", 0, idle}}, springRows(), f.rows, []row{
		{binder + "functions.{}.configuration.**", 0, ""},
		{"spring.cloud.stream.kafka.streams.bindings.{}.consumer.configuration.**", consumerPlace, ""},
		{"spring.cloud.stream.kafka.streams.bindings.{}.producer.configuration.**", producerPlace, ""},
		{"spring.cloud.stream.bindings.{}.consumer.concurrency", consumerPlace, concurrency},
	})
	return f
}

// smallRye is the Kafka connector of SmallRye Reactive Messaging, which Quarkus has
// (KafkaConnector.java, ReactiveKafkaProducer, KafkaThrottledLatestProcessedCommit). Below a
// channel's settings lie those of the connector and kafka.* (default-configuration.md).
func smallRye() framework {
	const out, in = "mp.messaging.outgoing.{}.", "mp.messaging.incoming.{}."
	rows := []row{{"kafka.**", 0, ""}, {"mp.messaging.connector.smallrye-kafka.**", 0, ""}, {out + "**", producerPlace, ""}, {in + "**", consumerPlace, ""}}
	for _, of := range []string{"kafka.", "mp.messaging.connector.smallrye-kafka.", in} { // where it is off the connector commits by time itself
		rows = append(rows, row{of + "enable.auto.commit", consumerPlace, idle})
	}
	return framework{
		name:  "SmallRye",
		marks: []row{{"mp.messaging.outgoing.*", producerPlace, ""}, {"mp.messaging.incoming.*", consumerPlace, ""}, {"mp.messaging.connector.smallrye-kafka.*", 0, ""}},
		rows: append(
			rows,
			row{out + "topic", producerPlace, topicOf},
			row{in + "topic", consumerPlace, topicOf},
			row{in + "topics", consumerPlace, topicOf},
			row{in + "group.id", consumerPlace, "group.id"},
			row{out + "connector", producerPlace, viaOf},
			row{in + "connector", consumerPlace, viaOf},
			row{in + "partitions", consumerPlace, concurrency},
			row{in + "concurrency", consumerPlace, concurrency},
			row{in + "commit-strategy=latest", consumerPlace, "enable.auto.commit=false"},
			row{in + "commit-strategy=ignore", consumerPlace, beyond + "nothing is committed unless enable.auto.commit is true"},
			row{in + "commit-strategy=checkpoint", consumerPlace, beyond + "positions are kept in a store of their own"},
			row{out + "kafka-configuration", producerPlace, beyond + "it names settings that stand in the program"},
			row{in + "kafka-configuration", consumerPlace, beyond + "it names settings that stand in the program"},
		),
		defaults: []row{{"", producerPlace, "acks=1"}, {"", producerPlace, "reconnect.backoff.max.ms=10000"}},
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
		marks: []row{{"kafka.producers.*", producerPlace, ""}, {"kafka.consumers.*", consumerPlace, ""}, {"micronaut.*", 0, ""}},
		rows:  []row{{"kafka.**", 0, ""}, {"kafka.producers.{}.**", producerPlace, ""}, {"kafka.consumers.{}.**", consumerPlace, ""}},
		own:   "enabled embedded. health topics. streams. metrics default-listener-exception-handler. health-timeout producers. consumers. schema.",
	}
}

// connect is a worker of Kafka Connect, or a connector in it (Worker.baseProducerConfigs and
// baseConsumerConfigs; WorkerSinkTask commits by offset.flush.interval.ms).
func connect() framework {
	f := framework{
		name: "Kafka Connect",
		defaults: []row{
			{"", producerPlace, "enable.idempotence=false"},
			{"", producerPlace, "max.in.flight.requests.per.connection=1"},
			{"", producerPlace, "delivery.timeout.ms=2147483647"},
			{"", producerPlace, "max.block.ms=9223372036854775807"},
			{"", consumerPlace, "auto.offset.reset=earliest"},
			{"", consumerPlace, "auto.commit.interval.ms=60000"},
			{"", consumerPlace, "scheduled.rebalance.max.delay.ms=300000"},
		},
	}
	for _, begin := range []string{"", "connect.", "config.", "spec.config."} { // a file, the environment, a connector's JSON, Strimzi
		for name := range strings.FieldsSeq(`connector.class config.storage.topic offset.storage.topic offset.storage.file.filename status.storage.topic
			offset.flush.interval.ms plugin.path key.converter producer.override.* consumer.override.*`) {
			f.marks = append(f.marks, row{begin + name, 0, ""})
		}
		f.rows = append(f.rows, row{begin + "*", 0, idle})
		for name := range strings.FieldsSeq("acks batch.size buffer.memory compression.type delivery.timeout.ms enable.idempotence linger.ms max.in.flight.requests.per.connection retries") {
			f.rows = append(f.rows, row{begin + name, producerPlace, nameless + begin + "producer." + name})
		}
		for name := range strings.FieldsSeq("auto.offset.reset fetch.max.bytes fetch.max.wait.ms fetch.min.bytes max.partition.fetch.bytes max.poll.interval.ms max.poll.records") {
			f.rows = append(f.rows, row{begin + name, consumerPlace, nameless + begin + "consumer." + name})
		}
		f.rows = append(f.rows, prefixed(begin)...)
		f.rows = append(
			f.rows,
			row{begin + "consumer.enable.auto.commit", consumerPlace, idle},
			row{begin + "tasks.max", consumerPlace, members},
			row{begin + "offset.flush.interval.ms", consumerPlace, "auto.commit.interval.ms"},
			row{begin + "scheduled.rebalance.max.delay.ms", consumerPlace, "scheduled.rebalance.max.delay.ms"},
			row{begin + "exactly.once.source.support=enabled", producerPlace, beyond + "a source's records and positions are one transaction"},
		)
	}
	f.marks = append(f.marks, row{"CONNECT_*", 0, ""}, row{"spec.tasksMax", 0, ""})
	f.rows = append(f.rows, row{"spec.tasksMax", consumerPlace, members})
	return f
}

// mirrorMaker is MirrorMaker 2, whose connectors write to and read from the clusters that it names.
func mirrorMaker() framework {
	f := connect()
	f.name, f.marks = "MirrorMaker", []row{{"clusters", 0, ""}}
	f.rows = append(f.rows, row{"{}.producer.**", producerPlace, ""}, row{"{}.consumer.**", consumerPlace, ""})
	return f
}

// streams is StreamsConfig.java: its defaults (PRODUCER_DEFAULT_OVERRIDES and
// CONSUMER_DEFAULT_OVERRIDES), and that a thread commits all that it has done by
// commit.interval.ms. Its groups are cooperative (AssignorConfiguration).
func streams(begin string, marks ...string) framework {
	f := framework{
		name: "Kafka Streams",
		rows: append(
			append([]row{{begin + "**", 0, ""}, {begin + "enable.auto.commit", consumerPlace, idle}}, prefixed(begin)...),
			row{begin + "main.consumer.**", consumerPlace, ""},
			row{begin + "consumer.enable.auto.commit", consumerPlace, idle},
			row{begin + "main.consumer.enable.auto.commit", consumerPlace, idle},
			row{begin + "num.stream.threads", consumerPlace, concurrency},
			row{begin + "commit.interval.ms", consumerPlace, "auto.commit.interval.ms"},
			row{begin + "acceptable.recovery.lag", consumerPlace, "acceptable.recovery.lag"},
			row{begin + "max.warmup.replicas", consumerPlace, "max.warmup.replicas"},
			row{begin + "num.standby.replicas", consumerPlace, "num.standby.replicas"},
			row{begin + "probing.rebalance.interval.ms", consumerPlace, "probing.rebalance.interval.ms"},
			row{begin + "task.assignor.class", consumerPlace, beyond + "it replaces the default task assignor, which is simulated"},
			row{begin + "processing.guarantee", consumerPlace, "processing.guarantee"},
		),
		defaults: []row{
			{"", producerPlace, "linger.ms=100"},
			{"", producerPlace, "transaction.timeout.ms=10000"},
			{"", consumerPlace, "max.poll.records=1000"},
			{"", consumerPlace, "auto.offset.reset=earliest"},
			{"", consumerPlace, "auto.commit.interval.ms=30000"},
			{"", consumerPlace, "partition.assignment.strategy=cooperative-sticky"},
			{"", consumerPlace, "internal.leave.group.on.close=false"},
			{"", consumerPlace, "acceptable.recovery.lag=10000"},
			{"", consumerPlace, "max.warmup.replicas=2"},
			{"", consumerPlace, "num.standby.replicas=0"},
			{"", consumerPlace, "probing.rebalance.interval.ms=600000"},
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
			{"parallelism.default", consumerPlace, members},
			{"execution.checkpointing.interval", consumerPlace, "auto.commit.interval.ms"},
			{"sink.delivery-guarantee=exactly-once", consumerPlace, "processing.guarantee=exactly_once"},
		},
	}
}
