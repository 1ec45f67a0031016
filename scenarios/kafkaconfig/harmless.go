package kafkaconfig

import "slices"

// HarmlessSettingGroups lists the settings that do not affect the results, grouped by reason. Their
// values are still checked against the types and ranges in the ConfigDefs of Kafka 4.3.1.
// UnusedSettingGroup explains the notation.
var HarmlessSettingGroups = slices.Concat(harmlessSecuritySettings, harmlessAddressAndAdminSettings,
	harmlessOptionalFeatureSettings, harmlessHousekeepingSettings)

// harmlessSecuritySettings lists the harmless settings for authentication and authorization.
var harmlessSecuritySettings = []UnusedSettingGroup{
	{
		Explanation: "Simulated clients are authenticated and authorized. " +
			"Credentials and certificates matter only when a " +
			"connection opens",
		commonSettings: `sasl.client.callback.handler.class sasl.jaas.config sasl.kerberos.kinit.cmd
				sasl.kerberos.min.time.before.relogin:long sasl.kerberos.service.name sasl.kerberos.ticket.renew.jitter:double
				sasl.kerberos.ticket.renew.window.factor:double sasl.login.callback.handler.class sasl.login.class
				sasl.login.connect.timeout.ms:int sasl.login.read.timeout.ms:int sasl.login.retry.backoff.max.ms:long
				sasl.login.retry.backoff.ms:long sasl.oauthbearer.assertion.algorithm:anycase(es256,rs256)
				sasl.oauthbearer.assertion.claim.aud sasl.oauthbearer.assertion.claim.exp.seconds:int(0,86400)
				sasl.oauthbearer.assertion.claim.iss sasl.oauthbearer.assertion.claim.jti.include:bool
				sasl.oauthbearer.assertion.claim.nbf.seconds:int(0,3600) sasl.oauthbearer.assertion.claim.sub
				sasl.oauthbearer.assertion.file sasl.oauthbearer.assertion.private.key.file
				sasl.oauthbearer.assertion.private.key.passphrase sasl.oauthbearer.assertion.template.file
				sasl.oauthbearer.client.credentials.client.id sasl.oauthbearer.client.credentials.client.secret
				sasl.oauthbearer.clock.skew.seconds:int sasl.oauthbearer.expected.audience sasl.oauthbearer.expected.issuer
				sasl.oauthbearer.jwks.endpoint.refresh.ms:long sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms:long
				sasl.oauthbearer.jwks.endpoint.retry.backoff.ms:long sasl.oauthbearer.jwks.endpoint.url
				sasl.oauthbearer.jwt.retriever.class sasl.oauthbearer.jwt.validator.class sasl.oauthbearer.scope
				sasl.oauthbearer.scope.claim.name sasl.oauthbearer.sub.claim.name sasl.oauthbearer.token.endpoint.url
				security.providers ssl.cipher.suites ssl.enabled.protocols ssl.endpoint.identification.algorithm
				ssl.engine.factory.class ssl.key.password ssl.keymanager.algorithm ssl.keystore.certificate.chain
				ssl.keystore.key ssl.keystore.location ssl.keystore.password ssl.keystore.type ssl.protocol ssl.provider
				ssl.secure.random.implementation ssl.trustmanager.algorithm ssl.truststore.certificates ssl.truststore.location
				ssl.truststore.password ssl.truststore.type`,
		brokerSettings: `authorizer.class.name connection.failed.authentication.delay.ms:int(0,)
				delegation.token.expiry.check.interval.ms:long(1,) delegation.token.expiry.time.ms:long(1,)
				delegation.token.max.lifetime.ms:long(1,) delegation.token.secret.key principal.builder.class
				sasl.enabled.mechanisms sasl.kerberos.principal.to.local.rules sasl.login.refresh.buffer.seconds:short
				sasl.login.refresh.min.period.seconds:short sasl.login.refresh.window.factor:double
				sasl.login.refresh.window.jitter:double sasl.mechanism.controller.protocol sasl.mechanism.inter.broker.protocol
				sasl.server.callback.handler.class sasl.server.max.receive.size:int ssl.allow.dn.changes:bool
				ssl.allow.san.changes:bool ssl.client.auth:anycase(required,requested,none) ssl.principal.mapping.rules`,
		clientSettings: `sasl.login.refresh.buffer.seconds:short(0,3600) sasl.login.refresh.min.period.seconds:short(0,900)
				sasl.login.refresh.window.factor:double(0.5,1.0) sasl.login.refresh.window.jitter:double(0.0,0.25)
				sasl.mechanism sasl.oauthbearer.header.urlencode:bool`,
	},
}

// harmlessAddressAndAdminSettings lists the settings for names, addresses, monitoring and
// administration, none of which affect the results. It also has the settings that scenario keys
// supersede, such as broker.rack.
var harmlessAddressAndAdminSettings = []UnusedSettingGroup{
	{
		Explanation:    "Names, addresses and paths do not change timing or durability",
		commonSettings: `config.providers`,
		brokerSettings: `advertised.listeners broker.id:int controller.listener.names early.start.listeners inter.broker.listener.name
				listener.security.protocol.map listeners metadata.log.dir node.id:int(0,)`,
		clientSettings:   `bootstrap.servers client.dns.lookup:oneof(use_all_dns_ips,resolve_canonical_bootstrap_servers_only) client.id`,
		consumerSettings: `group.id`,
	},
	{
		Explanation:    "The scenario's racks and controllers keys define the layout of the cluster",
		brokerSettings: `broker.rack controller.quorum.auto.join.enable:bool`,
	},
	{
		Explanation: "This socket buffer holds only small messages: a producer's acknowledgements or a " +
			"consumer's requests",
		producerSettings: `receive.buffer.bytes:int(-1,)`,
		consumerSettings: `send.buffer.bytes:int(-1,)`,
	},
	{
		Explanation:    "Monitoring does not take part in producing, replicating or consuming",
		commonSettings: `metric.reporters metrics.num.samples:int(1,)`,
		brokerSettings: `controller.performance.always.log.threshold.ms:long(0,) controller.performance.sample.period.ms:long(100,)
				kafka.metrics.polling.interval.secs:int(1,) kafka.metrics.reporters metrics.recording.level
				metrics.sample.window.ms:long(1,) telemetry.max.bytes:int(1,)`,
		clientSettings: `enable.metrics.push:bool metrics.recording.level:oneof(INFO,DEBUG,TRACE) metrics.sample.window.ms:long(0,)`,
	},
	{
		Explanation: "The scenario gives the serialized record size and the processing time, " +
			"which include this work",
		clientSettings:   `interceptor.classes`,
		producerSettings: `key.serializer value.serializer`,
		consumerSettings: `check.crcs:bool key.deserializer value.deserializer`,
	},
	{
		Explanation: "The scenario lists all topics and subscriptions, so none is created, " +
			"deleted or matched by a pattern",
		brokerSettings:   `auto.create.topics.enable:bool delete.topic.enable:bool group.consumer.regex.refresh.interval.ms:int(10000,)`,
		consumerSettings: `allow.auto.create.topics:bool exclude.internal.topics:bool`,
	},
	{
		Explanation: "It applies only to requests of administration tools",
		brokerSettings: `alter.config.policy.class.name controller.quota.window.num:int(1,) controller.quota.window.size.seconds:int(1,)
				create.topic.policy.class.name log.flush.start.offset.checkpoint.interval.ms:int(0,)
				max.request.partition.size.limit:int(1,)`,
	},
}

// harmlessOptionalFeatureSettings lists the settings of optional features, such as tiered
// storage. They have no effect unless another setting enables the feature.
var harmlessOptionalFeatureSettings = []UnusedSettingGroup{
	{
		Explanation: "It applies only to brokers with several log directories, which are reported separately",
		brokerSettings: `alter.log.dirs.replication.quota.window.num:int(1,) alter.log.dirs.replication.quota.window.size.seconds:int(1,)
				log.dir.failure.timeout.ms:long(1,) num.replica.alter.log.dirs.threads:int
				replica.alter.log.dirs.io.max.bytes.per.second:long(0,)`,
	},
	{
		Explanation: tieredPluginExplanation,
		brokerSettings: `remote.log.index.file.cache.total.size.bytes:long(1,) remote.log.index.file.cache.ttl.ms:long(-1,)
				remote.log.metadata.custom.metadata.max.bytes:int(0,)
				remote.log.metadata.manager.class.name remote.log.metadata.manager.class.path
				remote.log.metadata.manager.impl.prefix remote.log.metadata.manager.listener.name
				remote.log.storage.manager.class.name remote.log.storage.manager.class.path remote.log.storage.manager.impl.prefix`,
	},
	{
		Explanation: "It tunes background work of tiered storage that does not limit the mean rate of uploads " +
			"or reads",
		brokerSettings: `remote.list.offsets.request.timeout.ms:long(1,) remote.log.manager.expiration.thread.pool.size:int(1,)
				remote.log.manager.fetch.quota.window.num:int(1,) remote.log.manager.fetch.quota.window.size.seconds:int(1,)
				remote.log.manager.follower.thread.pool.size:int(1,) remote.log.manager.task.retry.backoff.max.ms:long(1,)
				remote.log.manager.task.retry.backoff.ms:long(1,) remote.log.manager.task.retry.jitter:double(0,0.5)
				remote.log.manager.thread.pool.size:int(1,)`,
		topicSettings: `remote.log.delete.on.disable:bool`,
	},
	{
		Explanation: "It applies only when brokers recompress batches (compression.type), " +
			"which is reported separately",
		brokerSettings: `compression.gzip.level:oneof(-1,1,2,3,4,5,6,7,8,9) compression.lz4.level:int(1,17)
				compression.zstd.level:int(-131072,22)`,
		topicSettings: `compression.gzip.level:oneof(-1,1,2,3,4,5,6,7,8,9) compression.lz4.level:int(1,17)
				compression.zstd.level:int(-131072,22)`,
	},
	{
		Explanation: "It applies only to groups with group.protocol=streams, which are reported separately",
		brokerSettings: `group.streams.assignment.interval.ms:int(0,) group.streams.heartbeat.interval.ms:int(1,)
				group.streams.initial.rebalance.delay.ms:int(0,) group.streams.max.assignment.interval.ms:int(0,)
				group.streams.max.heartbeat.interval.ms:int(1,) group.streams.max.session.timeout.ms:int(1,)
				group.streams.max.size:int(1,) group.streams.max.standby.replicas:int(0,)
				group.streams.min.assignment.interval.ms:int(0,) group.streams.min.heartbeat.interval.ms:int(1,)
				group.streams.min.session.timeout.ms:int(1,) group.streams.num.standby.replicas:int(0,)
				group.streams.session.timeout.ms:int(1,)`,
	},
	{
		Explanation: "It tunes the internals of share groups; a scenario with a share group reports it as not " +
			"modelled",
		brokerSettings: `group.share.assignors group.share.initialize.retry.interval.ms:int(1,) group.share.max.share.sessions:int(1,)
				group.share.persister.class.name share.coordinator.append.linger.ms:int(-1,)
				share.coordinator.cached.buffer.max.bytes:int(524288,)
				share.coordinator.cold.partition.snapshot.interval.ms:int(1,) share.coordinator.load.buffer.size:int(1,)
				share.coordinator.snapshot.update.records.per.snapshot:int(0,500)
				share.coordinator.state.topic.compression.codec:int share.coordinator.state.topic.prune.interval.ms:int(1,)
				share.coordinator.state.topic.segment.bytes:int(1,) share.coordinator.threads:int(1,)
				share.fetch.purgatory.purge.interval.requests:int`,
	},
	{
		Explanation:      "Simulated share consumers never renew their locks",
		consumerSettings: `share.renew.acknowledge.enable:bool`,
	},
	{
		Explanation:    "It applies only to producers that use two-phase commit, which are reported separately",
		brokerSettings: `transaction.two.phase.commit.enable:bool`,
	},
}

// harmlessHousekeepingSettings lists the harmless settings for housekeeping and for limits that no
// simulated client reaches.
var harmlessHousekeepingSettings = []UnusedSettingGroup{
	{
		Explanation: "It changes only when a broker frees memory that it no longer needs",
		brokerSettings: `delete.records.purgatory.purge.interval.requests:int fetch.purgatory.purge.interval.requests:int
				group.coordinator.cached.buffer.max.bytes:int(524288,) producer.id.expiration.check.interval.ms:int(1,)
				producer.purgatory.purge.interval.requests:int
				transaction.remove.expired.transaction.cleanup.interval.ms:int(1,)`,
	},
	{
		Explanation: "Simulated clocks agree, so no timestamp lies in the future, " +
			"and a record's two timestamps differ only by " +
			"its produce latency",
		brokerSettings: `log.message.timestamp.after.max.ms:long(0,) log.message.timestamp.type:oneof(CreateTime,LogAppendTime)`,
		topicSettings:  `message.timestamp.after.max.ms:long(0,) message.timestamp.type:oneof(CreateTime,LogAppendTime)`,
	},
	{
		Explanation:    "Simulated consumers commit offsets without metadata",
		brokerSettings: `offset.metadata.max.bytes:int`,
	},
	{
		Explanation:      "It applies only to brokers older than Kafka 2.5",
		consumerSettings: `internal.throw.on.fetch.stable.offset.unsupported:bool`,
	},
}
