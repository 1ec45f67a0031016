package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// knownFrameworks returns the frameworks that have their own names for the settings of a scope.
func knownFrameworks(scope kafkaconfig.SettingScope) []clientFramework {
	if scope == kafkaconfig.BrokerScope {
		return []clientFramework{brokerEnvVarFramework}
	}
	return clientFrameworks
}

// clientFrameworks lists the frameworks for clients, in the order in which they are tried.
var clientFrameworks = []clientFramework{
	springCloudStreamFramework("kafka.binder.*", "kafka.bindings.*"), springCloudKafkaStreamsFramework(),
	springCloudStreamFramework("*"),
	springStreamsFramework(), springBootFramework, smallRyeFramework(), quarkusStreamsFramework,
	micronautFramework, mirrorMakerFramework(), kafkaConnectFramework(), flinkFramework,
	kafkaStreamsFramework,
}

// plainKafkaFramework describes a file that uses Kafka's own names. A file shared by several
// clients may prefix them with the client type, as StreamsConfig.getClientPropsWithPrefix expects.
func plainKafkaFramework(scope kafkaconfig.SettingScope) clientFramework {
	if scope == kafkaconfig.BrokerScope || scope == kafkaconfig.TopicScope {
		return clientFramework{settingMappings: []settingMapping{{"**", scope, ""}}}
	}
	return clientFramework{
		settingMappings: append([]settingMapping{
			{"**", 0, ""}, {"properties.**", 0, ""}, {"admin.*", 0, noEffectMarker},
		}, clientPrefixMappings("")...),
	}
}

// clientPrefixMappings returns the mappings for producer.* and consumer.* settings under prefix.
func clientPrefixMappings(prefix string) []settingMapping {
	return []settingMapping{
		{prefix + "producer.**", kafkaconfig.ProducerScope, ""},
		{prefix + "producer.properties.**", kafkaconfig.ProducerScope, ""},
		{prefix + "producer.override.**", kafkaconfig.ProducerScope, ""},
		{prefix + "consumer.**", kafkaconfig.ConsumerScope, ""},
		{prefix + "consumer.properties.**", kafkaconfig.ConsumerScope, ""},
		{prefix + "consumer.override.**", kafkaconfig.ConsumerScope, ""},
	}
}

// brokerEnvVarFramework describes the environment variables of a broker container: the Apache and
// Confluent images (KafkaDockerWrapper.scala) and the Bitnami image
// (kafka_configure_from_environment_variables).
var brokerEnvVarFramework = clientFramework{
	name:                "Kafka",
	identifyingPatterns: []settingMapping{{"KAFKA_*", kafkaconfig.BrokerScope, ""}},
	settingMappings: []settingMapping{
		{"kafka.**", kafkaconfig.BrokerScope, ""}, {"kafka.cfg.**", kafkaconfig.BrokerScope, ""},
	},
	ignoredNamePrefixes: `opts heap.opts jvm log4j gc.log.opts jmx tools version home user uid gid data volume base.dir conf.dir certs.dir mounted extra.flags
			rest. connect. kraft.cluster.id cluster.id enable.kraft client.users client.passwords inter.broker.user inter.broker.password controller.user
			controller.password tls certificate interbroker initscripts.dir skip.kraft.storage.init`,
}

// springBootFramework describes the properties of Spring Boot 3 and 4 (KafkaProperties.java). Its listeners
// commit after each poll (KafkaMessageListenerContainer.determineAutoCommit, AckMode.BATCH).
var springBootFramework = clientFramework{
	name:             SpringBootName,
	optionalPrefixes: []string{"spring.kafka.", "spring.kafka.consumer.", "spring.kafka.listener."},
	identifyingPatterns: []settingMapping{
		{"spring.kafka.producer.*", kafkaconfig.ProducerScope, ""},
		{"spring.kafka.consumer.*", kafkaconfig.ConsumerScope, ""},
		{"spring.kafka.listener.*", kafkaconfig.ConsumerScope, ""},
		{"spring.kafka.*", 0, ""},
	},
	settingMappings: springBootSettingMappings(),
	defaultSettings: []settingMapping{{"", kafkaconfig.ConsumerScope, "enable.auto.commit=false"}},
}

func springBootSettingMappings() []settingMapping {
	const periodicCommit = notModelledPrefix +
		"Spring would commit by time or by record count, but a commit after each poll is simulated"
	mappings := []settingMapping{{"spring.kafka.*", 0, unknownNamePrefix}}
	for name := range strings.FieldsSeq(
		`topic topic* bootstrap-servers client-id ssl.* security.* jaas.* admin.* template.* retry.* streams.* listener.type
		listener.ack-mode listener.ack-count listener.ack-time listener.async-acks listener.auth-exception-retry-interval listener.auto-startup
		listener.change-consumer-thread-name listener.client-id listener.idle-event-interval listener.idle-partition-event-interval
		listener.immediate-stop listener.log-container-config listener.missing-topics-fatal listener.monitor-interval
		listener.no-poll-threshold listener.observation-enabled listener.poll-timeout`,
	) {
		mappings = append(mappings, settingMapping{"spring.kafka." + name, 0, noEffectMarker})
	}
	return append(
		mappings,
		settingMapping{"spring.kafka.listener.ack-mode=time", kafkaconfig.ConsumerScope, periodicCommit},
		settingMapping{"spring.kafka.listener.ack-mode=count", kafkaconfig.ConsumerScope, periodicCommit},
		settingMapping{"spring.kafka.listener.ack-mode=count_time", kafkaconfig.ConsumerScope, periodicCommit},
		settingMapping{
			"spring.kafka.listener.idle-between-polls",
			kafkaconfig.ConsumerScope,
			notModelledPrefix + "the listener would sleep between polls",
		},
		settingMapping{"spring.kafka.listener.concurrency", kafkaconfig.ConsumerScope, concurrencyKey},
		settingMapping{"spring.kafka.security.protocol", 0, "security.protocol"},
		settingMapping{"spring.kafka.properties.**", 0, ""},
		settingMapping{
			"spring.kafka.producer.*",
			kafkaconfig.ProducerScope,
			unknownNamePrefix + "spring.kafka.producer.properties.",
		},
		settingMapping{"spring.kafka.producer.ssl.*", kafkaconfig.ProducerScope, noEffectMarker},
		settingMapping{"spring.kafka.producer.security.*", kafkaconfig.ProducerScope, noEffectMarker},
		settingMapping{"spring.kafka.producer.security.protocol", kafkaconfig.ProducerScope, "security.protocol"},
		settingMapping{"spring.kafka.producer.bootstrap-servers", kafkaconfig.ProducerScope, noEffectMarker},
		settingMapping{"spring.kafka.producer.client-id", kafkaconfig.ProducerScope, noEffectMarker},
		settingMapping{"spring.kafka.producer.key-serializer", kafkaconfig.ProducerScope, noEffectMarker},
		settingMapping{"spring.kafka.producer.value-serializer", kafkaconfig.ProducerScope, noEffectMarker},
		settingMapping{"spring.kafka.producer.acks", kafkaconfig.ProducerScope, "acks"},
		settingMapping{"spring.kafka.producer.batch-size", kafkaconfig.ProducerScope, "batch.size"},
		settingMapping{"spring.kafka.producer.buffer-memory", kafkaconfig.ProducerScope, "buffer.memory"},
		settingMapping{"spring.kafka.producer.compression-type", kafkaconfig.ProducerScope, "compression.type"},
		settingMapping{"spring.kafka.producer.retries", kafkaconfig.ProducerScope, "retries"},
		settingMapping{"spring.kafka.producer.transaction-id-prefix", kafkaconfig.ProducerScope, "transactional.id"},
		settingMapping{"spring.kafka.producer.properties.**", kafkaconfig.ProducerScope, ""},
		settingMapping{
			"spring.kafka.consumer.*",
			kafkaconfig.ConsumerScope,
			unknownNamePrefix + "spring.kafka.consumer.properties.",
		},
		settingMapping{"spring.kafka.consumer.ssl.*", kafkaconfig.ConsumerScope, noEffectMarker},
		settingMapping{"spring.kafka.consumer.security.*", kafkaconfig.ConsumerScope, noEffectMarker},
		settingMapping{"spring.kafka.consumer.security.protocol", kafkaconfig.ConsumerScope, "security.protocol"},
		settingMapping{"spring.kafka.consumer.bootstrap-servers", kafkaconfig.ConsumerScope, noEffectMarker},
		settingMapping{"spring.kafka.consumer.client-id", kafkaconfig.ConsumerScope, noEffectMarker},
		settingMapping{"spring.kafka.consumer.key-deserializer", kafkaconfig.ConsumerScope, noEffectMarker},
		settingMapping{"spring.kafka.consumer.value-deserializer", kafkaconfig.ConsumerScope, noEffectMarker},
		settingMapping{"spring.kafka.consumer.group-id", kafkaconfig.ConsumerScope, noEffectMarker},
		settingMapping{
			"spring.kafka.consumer.auto-commit-interval", kafkaconfig.ConsumerScope, "auto.commit.interval.ms",
		},
		settingMapping{"spring.kafka.consumer.auto-offset-reset", kafkaconfig.ConsumerScope, "auto.offset.reset"},
		settingMapping{"spring.kafka.consumer.enable-auto-commit", kafkaconfig.ConsumerScope, "enable.auto.commit"},
		settingMapping{"spring.kafka.consumer.fetch-max-wait", kafkaconfig.ConsumerScope, "fetch.max.wait.ms"},
		settingMapping{"spring.kafka.consumer.fetch-min-size", kafkaconfig.ConsumerScope, "fetch.min.bytes"},
		settingMapping{"spring.kafka.consumer.heartbeat-interval", kafkaconfig.ConsumerScope, "heartbeat.interval.ms"},
		settingMapping{"spring.kafka.consumer.isolation-level", kafkaconfig.ConsumerScope, "isolation.level"},
		settingMapping{"spring.kafka.consumer.max-poll-interval", kafkaconfig.ConsumerScope, "max.poll.interval.ms"},
		settingMapping{"spring.kafka.consumer.max-poll-records", kafkaconfig.ConsumerScope, "max.poll.records"},
		settingMapping{"spring.kafka.consumer.properties.**", kafkaconfig.ConsumerScope, ""},
	)
}

// springCloudStreamFramework describes the Kafka binder of Spring Cloud Stream on top of Spring Boot. The
// order of the mappings follows BindingUtils.createProducerConfigs and createConsumerConfigs.
func springCloudStreamFramework(markers ...string) clientFramework {
	const binder, allBindings, oneBinding = "spring.cloud.stream.kafka.binder.", "spring.cloud.stream.kafka.default.", "spring.cloud.stream.kafka.bindings.{}."
	mappings := []settingMapping{
		{"spring.cloud.stream.*", 0, noEffectMarker}, {binder + "required-acks", kafkaconfig.ProducerScope, "acks"},
	}
	for _, prefix := range []string{allBindings, oneBinding} {
		mappings = append(
			mappings,
			settingMapping{prefix + "producer.buffer-size", kafkaconfig.ProducerScope, "batch.size"},
			settingMapping{prefix + "producer.batch-timeout", kafkaconfig.ProducerScope, "linger.ms"},
			settingMapping{prefix + "producer.compression-type", kafkaconfig.ProducerScope, "compression.type"},
		)
	}
	mappings = append(append(mappings, springBootSettingMappings()...),
		// Spring's Kafka binder ignores this setting (filterStreamManagedConfiguration).
		settingMapping{"spring.kafka.consumer.enable-auto-commit", kafkaconfig.ConsumerScope, noEffectMarker},
		settingMapping{binder + "configuration.**", 0, ""},
		settingMapping{binder + "producer-properties.**", kafkaconfig.ProducerScope, ""},
		settingMapping{binder + "consumer-properties.**", kafkaconfig.ConsumerScope, ""},
		settingMapping{binder + "transaction.transaction-id-prefix", kafkaconfig.ProducerScope, "transactional.id"},
		settingMapping{binder + "transaction.producer.configuration.**", kafkaconfig.ProducerScope, ""},
		settingMapping{binder + "configuration.enable.auto.commit", kafkaconfig.ConsumerScope, noEffectMarker},
		settingMapping{binder + "consumer-properties.enable.auto.commit", kafkaconfig.ConsumerScope, noEffectMarker},
		settingMapping{"spring.cloud.stream.default.consumer.concurrency", kafkaconfig.ConsumerScope, concurrencyKey},
		settingMapping{
			"spring.cloud.stream.bindings.{}.consumer.concurrency", kafkaconfig.ConsumerScope, concurrencyKey,
		},
		settingMapping{"spring.cloud.stream.bindings.{}.destination", 0, channelTopicMarker},
		settingMapping{"spring.cloud.stream.bindings.{}.group", 0, "group.id"},
		settingMapping{"spring.cloud.stream.bindings.{}.binder", 0, channelTransportMarker},
	)
	for _, prefix := range []string{allBindings, oneBinding} {
		mappings = append(
			mappings,
			settingMapping{prefix + "producer.configuration.**", kafkaconfig.ProducerScope, ""},
			settingMapping{prefix + "consumer.configuration.**", kafkaconfig.ConsumerScope, ""},
			settingMapping{prefix + "consumer.start-offset", kafkaconfig.ConsumerScope, "auto.offset.reset"},
		)
	}
	f := clientFramework{
		name: "Spring Cloud Stream", settingMappings: mappings,
		defaultSettings: []settingMapping{
			// This default comes from Spring's KafkaBinderConfigurationProperties.
			{
				"Spring Cloud Stream defaults to 1 before version 5.0.2 and to all since then",
				kafkaconfig.ProducerScope,
				"acks=1",
			},
			{"", kafkaconfig.ProducerScope, "linger.ms=0"}, // This default comes from Spring's KafkaProducerProperties.
			{"", kafkaconfig.ConsumerScope, "enable.auto.commit=false"},
			{"", kafkaconfig.ConsumerScope, "auto.offset.reset=earliest"},
		},
	}
	for _, marker := range markers {
		f.identifyingPatterns = append(f.identifyingPatterns,
			settingMapping{"spring.cloud.stream." + marker, kafkaconfig.ProducerScope, ""}, settingMapping{
				"spring.cloud.stream." + marker, kafkaconfig.ConsumerScope, "",
			})
	}
	return f
}

// springCloudKafkaStreamsFramework describes the Kafka Streams binder of Spring Cloud Stream.
func springCloudKafkaStreamsFramework() clientFramework {
	const binder = "spring.cloud.stream.kafka.streams.binder."
	f := kafkaStreamsWithPrefix(binder + "configuration.")
	f.identifyingPatterns = []settingMapping{
		{"spring.cloud.stream.kafka.streams.*", kafkaconfig.ProducerScope, ""},
		{"spring.cloud.stream.kafka.streams.*", kafkaconfig.ConsumerScope, ""},
	}
	f.settingMappings = slices.Concat([]settingMapping{{"spring.cloud.stream.*", 0, noEffectMarker}},
		springBootSettingMappings(), f.settingMappings, []settingMapping{
			{binder + "functions.{}.configuration.**", 0, ""},
			{"spring.cloud.stream.kafka.streams.bindings.{}.consumer.configuration.**", kafkaconfig.ConsumerScope, ""},
			{"spring.cloud.stream.kafka.streams.bindings.{}.producer.configuration.**", kafkaconfig.ProducerScope, ""},
			{"spring.cloud.stream.bindings.{}.consumer.concurrency", kafkaconfig.ConsumerScope, concurrencyKey},
		})
	return f
}

// smallRyeFramework describes the Kafka connector of SmallRye Reactive Messaging, which Quarkus uses
// (KafkaConnector.java, ReactiveKafkaProducer, KafkaThrottledLatestProcessedCommit). A channel's
// settings override those of the connector and kafka.* (default-configuration.md).
func smallRyeFramework() clientFramework {
	const out, in = "mp.messaging.outgoing.{}.", "mp.messaging.incoming.{}."
	mappings := []settingMapping{
		{"kafka.**", 0, ""},
		{"mp.messaging.connector.smallrye-kafka.**", 0, ""},
		{out + "**", kafkaconfig.ProducerScope, ""},
		{in + "**", kafkaconfig.ConsumerScope, ""},
	}
	// Ignore enable.auto.commit, because SmallRye commits periodically even if it is off.
	for _, prefix := range []string{"kafka.", "mp.messaging.connector.smallrye-kafka.", in} {
		mappings = append(mappings, settingMapping{
			prefix + "enable.auto.commit", kafkaconfig.ConsumerScope, noEffectMarker,
		})
	}
	return clientFramework{
		name: SmallRyeName,
		identifyingPatterns: []settingMapping{
			{"mp.messaging.outgoing.*", kafkaconfig.ProducerScope, ""},
			{"mp.messaging.incoming.*", kafkaconfig.ConsumerScope, ""},
			{"mp.messaging.connector.smallrye-kafka.*", 0, ""},
		},
		settingMappings: append(
			mappings,
			settingMapping{out + "topic", kafkaconfig.ProducerScope, channelTopicMarker},
			settingMapping{in + "topic", kafkaconfig.ConsumerScope, channelTopicMarker},
			settingMapping{in + "topics", kafkaconfig.ConsumerScope, channelTopicMarker},
			settingMapping{in + "group.id", kafkaconfig.ConsumerScope, "group.id"},
			settingMapping{out + "connector", kafkaconfig.ProducerScope, channelTransportMarker},
			settingMapping{in + "connector", kafkaconfig.ConsumerScope, channelTransportMarker},
			settingMapping{in + "partitions", kafkaconfig.ConsumerScope, concurrencyKey},
			settingMapping{in + "concurrency", kafkaconfig.ConsumerScope, concurrencyKey},
			settingMapping{in + "commit-strategy=latest", kafkaconfig.ConsumerScope, "enable.auto.commit=false"},
			settingMapping{
				in + "commit-strategy=ignore",
				kafkaconfig.ConsumerScope,
				notModelledPrefix + "no offsets would be committed unless enable.auto.commit is true",
			},
			settingMapping{
				in + "commit-strategy=checkpoint",
				kafkaconfig.ConsumerScope,
				notModelledPrefix + "offsets would be kept in a separate state store",
			},
			settingMapping{
				out + "kafka-configuration",
				kafkaconfig.ProducerScope,
				notModelledPrefix + "it refers to settings that are defined in code",
			},
			settingMapping{
				in + "kafka-configuration",
				kafkaconfig.ConsumerScope,
				notModelledPrefix + "it refers to settings that are defined in code",
			},
		),
		defaultSettings: []settingMapping{
			{"", kafkaconfig.ProducerScope, "acks=1"},
			{"", kafkaconfig.ProducerScope, "reconnect.backoff.max.ms=10000"},
		},
		ignoredNamePrefixes: `assign-seek auto-commit batch broadcast channel-name checkpoint. client-id-prefix close-timeout cloud-events commit-strategy
			consumer-rebalance-listener. dead-letter-queue. delayed-retry-topic. enabled fail-on-deserialization-failure failure-strategy
			graceful-shutdown health- interceptor-bean key- lazy-client max-inflight-messages max-queue-size-factor merge ordered partition
			pattern pause-if-no-requests poll-timeout pooled-producer propagate- reply requests retry retry-attempts retry-max-wait share-group
			throttled. topic tracing-enabled value- waitForWriteCompletion apicurio.`,
	}
}

// micronautFramework describes Micronaut's KafkaProducerConfiguration and
// KafkaConsumerConfiguration. Settings under a client ID or group name override the shared kafka.*
// settings. A client without such settings uses the ones under "default".
var micronautFramework = clientFramework{
	name: micronautName,
	identifyingPatterns: []settingMapping{
		{"kafka.producers.*", kafkaconfig.ProducerScope, ""},
		{"kafka.consumers.*", kafkaconfig.ConsumerScope, ""},
		{"micronaut.*", 0, ""},
	},
	settingMappings: []settingMapping{
		{"kafka.**", 0, ""},
		{"kafka.producers.{}.**", kafkaconfig.ProducerScope, ""},
		{"kafka.consumers.{}.**", kafkaconfig.ConsumerScope, ""},
	},
	ignoredNamePrefixes: "enabled embedded. health topics. streams. metrics default-listener-exception-handler. " +
		"health-timeout producers. consumers. schema.",
}

// kafkaConnectFramework describes the settings of a Kafka Connect worker or connector
// (Worker.baseProducerConfigs and baseConsumerConfigs). WorkerSinkTask commits every
// offset.flush.interval.ms.
func kafkaConnectFramework() clientFramework {
	f := clientFramework{
		name: kafkaConnectName,
		defaultSettings: []settingMapping{
			{"", kafkaconfig.ProducerScope, "enable.idempotence=false"},
			{"", kafkaconfig.ProducerScope, "max.in.flight.requests.per.connection=1"},
			{"", kafkaconfig.ProducerScope, "delivery.timeout.ms=2147483647"},
			{"", kafkaconfig.ProducerScope, "max.block.ms=9223372036854775807"},
			{"", kafkaconfig.ConsumerScope, "auto.offset.reset=earliest"},
			{"", kafkaconfig.ConsumerScope, "auto.commit.interval.ms=60000"},
			{"", kafkaconfig.ConsumerScope, "scheduled.rebalance.max.delay.ms=300000"},
		},
	}
	// Cover worker files, environment variables, connector JSON and Strimzi manifests.
	for _, prefix := range []string{"", "connect.", "config.", "spec.config."} {
		for name := range strings.FieldsSeq(
			`connector.class config.storage.topic offset.storage.topic offset.storage.file.filename status.storage.topic
			offset.flush.interval.ms plugin.path key.converter producer.override.* consumer.override.*`,
		) {
			f.identifyingPatterns = append(f.identifyingPatterns, settingMapping{prefix + name, 0, ""})
		}
		f.settingMappings = append(f.settingMappings, settingMapping{prefix + "*", 0, noEffectMarker})
		for name := range strings.FieldsSeq("acks batch.size buffer.memory compression.type delivery.timeout.ms " +
			"enable.idempotence linger.ms max.in.flight.requests.per.connection retries") {
			f.settingMappings = append(f.settingMappings, settingMapping{
				prefix + name, kafkaconfig.ProducerScope, unknownNamePrefix + prefix + "producer." + name,
			})
		}
		for name := range strings.FieldsSeq("auto.offset.reset fetch.max.bytes fetch.max.wait.ms fetch.min.bytes " +
			"max.partition.fetch.bytes max.poll.interval.ms max.poll.records") {
			f.settingMappings = append(f.settingMappings, settingMapping{
				prefix + name, kafkaconfig.ConsumerScope, unknownNamePrefix + prefix + "consumer." + name,
			})
		}
		f.settingMappings = append(f.settingMappings, clientPrefixMappings(prefix)...)
		f.settingMappings = append(
			f.settingMappings,
			settingMapping{prefix + "consumer.enable.auto.commit", kafkaconfig.ConsumerScope, noEffectMarker},
			settingMapping{prefix + "tasks.max", kafkaconfig.ConsumerScope, membersKey},
			settingMapping{prefix + "offset.flush.interval.ms", kafkaconfig.ConsumerScope, "auto.commit.interval.ms"},
			settingMapping{
				prefix + "scheduled.rebalance.max.delay.ms",
				kafkaconfig.ConsumerScope,
				"scheduled.rebalance.max.delay.ms",
			},
			settingMapping{
				prefix + "exactly.once.source.support=enabled",
				kafkaconfig.ProducerScope,
				notModelledPrefix + "a source connector would write its records and offsets in one transaction",
			},
		)
	}
	f.identifyingPatterns = append(f.identifyingPatterns, settingMapping{"CONNECT_*", 0, ""},
		settingMapping{"spec.tasksMax", 0, ""}, settingMapping{"kind=KafkaConnect", 0, ""})
	f.settingMappings = append(f.settingMappings, settingMapping{
		"spec.tasksMax", kafkaconfig.ConsumerScope, membersKey,
	})
	return f
}

// mirrorMakerFramework describes MirrorMaker 2, which is Kafka Connect with client settings prefixed by a
// cluster alias.
func mirrorMakerFramework() clientFramework {
	f := kafkaConnectFramework()
	f.name = mirrorMakerName
	f.identifyingPatterns = []settingMapping{{"clusters", 0, ""}}
	f.settingMappings = append(f.settingMappings, settingMapping{"{}.producer.**", kafkaconfig.ProducerScope, ""},
		settingMapping{"{}.consumer.**", kafkaconfig.ConsumerScope, ""})
	return f
}

// kafkaStreamsWithPrefix describes Kafka Streams settings under a prefix (StreamsConfig.java). The
// defaults come from PRODUCER_DEFAULT_OVERRIDES and CONSUMER_DEFAULT_OVERRIDES. A stream thread
// commits its work every commit.interval.ms, and groups rebalance cooperatively
// (AssignorConfiguration).
func kafkaStreamsWithPrefix(prefix string, markers ...string) clientFramework {
	f := clientFramework{
		name: kafkaStreamsName,
		settingMappings: append(
			append([]settingMapping{
				{prefix + "**", 0, ""}, {prefix + "enable.auto.commit", kafkaconfig.ConsumerScope, noEffectMarker},
			}, clientPrefixMappings(prefix)...),
			settingMapping{prefix + "main.consumer.**", kafkaconfig.ConsumerScope, ""},
			settingMapping{prefix + "consumer.enable.auto.commit", kafkaconfig.ConsumerScope, noEffectMarker},
			settingMapping{prefix + "main.consumer.enable.auto.commit", kafkaconfig.ConsumerScope, noEffectMarker},
			settingMapping{prefix + "num.stream.threads", kafkaconfig.ConsumerScope, concurrencyKey},
			settingMapping{prefix + "commit.interval.ms", kafkaconfig.ConsumerScope, "auto.commit.interval.ms"},
			settingMapping{prefix + "acceptable.recovery.lag", kafkaconfig.ConsumerScope, "acceptable.recovery.lag"},
			settingMapping{prefix + "max.warmup.replicas", kafkaconfig.ConsumerScope, "max.warmup.replicas"},
			settingMapping{prefix + "num.standby.replicas", kafkaconfig.ConsumerScope, "num.standby.replicas"},
			settingMapping{
				prefix + "probing.rebalance.interval.ms", kafkaconfig.ConsumerScope, "probing.rebalance.interval.ms",
			},
			settingMapping{
				prefix + kafkaconfig.StreamsCacheSetting, kafkaconfig.ConsumerScope, kafkaconfig.StreamsCacheSetting,
			},
			settingMapping{
				prefix + "cache.max.bytes.buffering", kafkaconfig.ConsumerScope, kafkaconfig.StreamsCacheSetting,
			},
			settingMapping{
				prefix + "task.assignor.class",
				kafkaconfig.ConsumerScope,
				notModelledPrefix + "the default task assignor is simulated instead",
			},
			settingMapping{prefix + "processing.guarantee", kafkaconfig.ConsumerScope, "processing.guarantee"},
		),
		defaultSettings: []settingMapping{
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
		ignoredNamePrefixes: `application. buffered.records.per.partition built.in.metrics.version client.tag.
			default. deserialization.exception.handler dsl.store. log.summary.interval.ms max.task.idle.ms poll.ms
			processing. production.exception.handler rack.aware. repartition.purge.interval.ms replication.factor
			rocksdb. state. statestore. task. topology. upgrade.from window. windowstore. admin. restore.consumer. global.consumer. topic.`,
	}
	for _, marker := range markers {
		f.identifyingPatterns = append(f.identifyingPatterns, settingMapping{marker, 0, ""})
	}
	return f
}

var kafkaStreamsFramework = kafkaStreamsWithPrefix("", "application.id", "num.stream.threads", "processing.guarantee",
	"default.key.serde", "default.value.serde", "main.consumer.*", "state.dir",
	"acceptable.recovery.lag", "max.warmup.replicas", "num.standby.replicas", "probing.rebalance.interval.ms")

// quarkusStreamsFramework describes Kafka Streams in Quarkus, whose KafkaStreamsProducer passes on all
// kafka-streams.* properties.
var quarkusStreamsFramework = kafkaStreamsWithPrefix("kafka-streams.", "kafka-streams.*", "quarkus.kafka-streams.*")

// springStreamsFramework describes a Spring Boot application whose only Kafka client is Kafka Streams.
func springStreamsFramework() clientFramework {
	f := kafkaStreamsWithPrefix("spring.kafka.streams.properties.", "spring.kafka.streams.application-id",
		"spring.kafka.streams.properties.*")
	f.settingMappings = slices.Concat(springBootSettingMappings(), f.settingMappings)
	return f
}

// flinkFramework describes the configuration of Flink and the options of its Kafka table connector. At each
// checkpoint, sources commit their offsets and sinks commit their transaction
// (KafkaSourceReader.notifyCheckpointComplete, KafkaConnectorOptions).
var flinkFramework = clientFramework{
	name: "Flink",
	identifyingPatterns: []settingMapping{
		{"execution.checkpointing.*", 0, ""},
		{"jobmanager.*", 0, ""},
		{"taskmanager.*", 0, ""},
		{"sink.delivery-guarantee", 0, ""},
	},
	settingMappings: []settingMapping{
		{"*", 0, noEffectMarker},
		{"properties.**", 0, ""},
		{"parallelism.default", kafkaconfig.ConsumerScope, membersKey},
		{"execution.checkpointing.interval", kafkaconfig.ConsumerScope, "auto.commit.interval.ms"},
		{"sink.delivery-guarantee=exactly-once", kafkaconfig.ConsumerScope, "processing.guarantee=exactly_once"},
	},
}
