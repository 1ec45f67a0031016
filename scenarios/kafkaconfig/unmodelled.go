package kafkaconfig

import "slices"

// UnmodelledSettingGroups lists the settings that matter in real Kafka but that the models do not
// use. If a scenario sets one to a value that is not listed here, the report shows a warning.
// Types, ranges and defaults are those of the ConfigDefs of Kafka 4.3.1. UnusedSettingGroup
// explains the notation.
var UnmodelledSettingGroups = slices.Concat(
	unmodelledNetworkSettings,
	unmodelledStorageSettings,
	unmodelledCoordinatorSettings,
	unmodelledClientSettings,
)

// unmodelledNetworkSettings lists the unmodelled settings for sockets, connections and replication
// traffic.
var unmodelledNetworkSettings = []UnusedSettingGroup{
	{
		Explanation: "Simulated brokers accept every connection. " +
			"A limit that is reached delays or rejects clients, above all " +
			"when they reconnect after a fault",
		brokerSettings: `max.connection.creation.rate:int(0,)=2147483647 max.connections.per.ip.overrides
				max.connections.per.ip:int(0,)=2147483647 max.connections:int(0,)=2147483647
				socket.listen.backlog.size:int(1,)=50+`,
	},
	{
		Explanation: "Simulated connections stay open without re-authentication. " +
			"Closing or re-authenticating them delays the " +
			"next request",
		brokerSettings: `connections.max.idle.ms:long=600000+|-1 connections.max.reauth.ms:long=0`,
		clientSettings: `connections.max.idle.ms:long=540000+|-1`,
	},
	{
		Explanation: "Simulated brokers do not limit the size of a request or of their request queue in bytes. " +
			"A lower limit " +
			"rejects large requests or slows down producers",
		brokerSettings: `queued.max.request.bytes:long=-1 socket.request.max.bytes:int(1,)=104857600+`,
	},
	{
		Explanation: "Every simulated consumer and follower has a fetch session. " +
			"Without a free slot they send full fetch " +
			"requests, which cost CPU time and latency",
		brokerSettings: `max.incremental.fetch.session.cache.slots:int(0,)=1000+`,
	},
	{
		Explanation: "Only the throttle key of a fault limits replication, " +
			"and it is measured over Kafka's default window. " +
			"These settings change how long reassignments and re-replication take",
		brokerSettings: `follower.replication.throttled.rate:long(0,)=9223372036854775807
				leader.replication.throttled.rate:long(0,)=9223372036854775807 replication.quota.window.num:int(1,)=11
				replication.quota.window.size.seconds:int(1,)=1`,
	},
}

// unmodelledStorageSettings lists the unmodelled settings for log directories, segments and the metadata
// log.
var unmodelledStorageSettings = []UnusedSettingGroup{
	{
		Explanation: "The simulation measures the upload quota over 11 s. " +
			"A longer period enforces the quota more strictly for large segments",
		brokerSettings: `remote.log.manager.copy.quota.window.num:int(1,)=11 remote.log.manager.copy.quota.window.size.seconds:int(1,)=1`,
	},
	{
		Explanation: "Each simulated broker has one log directory. " +
			"Several directories add disk bandwidth and recovery threads," +
			" and they fill up and fail separately",
		brokerSettings: `log.dir log.dirs`,
	},
	{
		Explanation: "Simulated brokers accept every new replica. A cordoned log directory accepts none, " +
			"which changes " +
			"placement and can make a reassignment fail",
		brokerSettings: `cordoned.log.dirs`,
	},
	{
		Explanation: "Simulated segments roll only by segment.bytes and segment.ms. " +
			"Other limits roll them earlier, which " +
			"changes when retention frees disk space and how much a broker recovers after a crash",
		brokerSettings: `log.index.size.max.bytes:int(4,)=10485760+ log.roll.jitter.hours:int(0,)=0 log.roll.jitter.ms:long=0`,
		topicSettings:  `internal.segment.bytes:int segment.index.bytes:int(4,)=10485760+ segment.jitter.ms:long(0,)=0`,
	},
	{
		Explanation: "Index files are not simulated. A denser index takes disk space and rolls segments " +
			"earlier, and a sparser " +
			"one makes fetches read more",
		brokerSettings: `log.index.interval.bytes:int(0,)=4096`,
		topicSettings:  `index.interval.bytes:int(0,)=4096`,
	},
	{
		Explanation: "A simulated segment occupies only the bytes written to it. " +
			"A preallocated one occupies segment.bytes from" +
			" the start, so disks fill up earlier",
		brokerSettings: `log.preallocate:bool=false`,
		topicSettings:  `preallocate:bool=false`,
	},
	{
		Explanation: "The simulation does not limit the age of a record. " +
			"Brokers reject records that are older than this, for " +
			"example after a long outage",
		brokerSettings: `log.message.timestamp.before.max.ms:long(0,)=9223372036854775807`,
		topicSettings:  `message.timestamp.before.max.ms:long(0,)=9223372036854775807`,
	},
	{
		Explanation: "The simulation uses Kafka's default schedule for background work. " +
			"Other values change when logs are " +
			"flushed, checkpointed and deleted, and thus disk usage and the recovery time after a crash",
		brokerSettings: `background.threads:int(1,)=10+ log.flush.offset.checkpoint.interval.ms:int(0,)=60000
				log.initial.task.delay.ms:long(0,)=30000`,
	},
	{
		Explanation: "The metadata log and its snapshots are not simulated in detail. " +
			"These settings change its disk usage and " +
			"how long brokers and controllers take to start",
		brokerSettings: `controller.quorum.fetch.max.bytes:int(1,)=1048576 controller.quorum.fetch.snapshot.max.bytes:int(1,)=1048576
				internal.metadata.delete.delay.millis:long=60000 internal.metadata.log.segment.bytes:int
				internal.metadata.max.batch.size.in.bytes:int=8388608
				metadata.log.max.record.bytes.between.snapshots:long(1,)=20971520
				metadata.log.max.snapshot.interval.ms:long(0,)=3600000 metadata.log.segment.bytes:int(8388608,)=1073741824
				metadata.log.segment.ms:long=604800000 metadata.max.retention.bytes:long=104857600
				metadata.max.retention.ms:long=604800000`,
	},
	{
		Explanation: "The simulated log cleaner reads in chunks of the default size. " +
			"Smaller chunks slow it down",
		MattersOnlyIfCompacted: true,
		brokerSettings:         `log.cleaner.io.buffer.size:int(0,)=524288+`,
	},
}

// unmodelledCoordinatorSettings lists the unmodelled settings for startup and for the group and
// transaction coordinators.
var unmodelledCoordinatorSettings = []UnusedSettingGroup{
	{
		Explanation: "Simulated brokers never give up starting. With a limit, " +
			"a broker with a long log recovery shuts down " +
			"instead",
		brokerSettings: `server.max.startup.time.ms:long(0,)=9223372036854775807`,
	},
	{
		Explanation: "The simulated group coordinator has Kafka's default threads and batching. " +
			"Other values change the latency" +
			" of offset commits and rebalances",
		brokerSettings: `group.coordinator.append.linger.ms:int(-1,)=-1 group.coordinator.background.threads:int(1,)=2
				group.coordinator.threads:int(1,)=4`,
	},
	{
		Explanation: "Simulated brokers allow both the classic and the consumer group protocol, " +
			"and a live migration between " +
			"them. A group that needs a disabled protocol or migration cannot join",
		brokerSettings: `group.consumer.migration.policy:anycase(disabled,downgrade,upgrade,bidirectional)=bidirectional
				group.coordinator.rebalance.protocols:listof(consumer,classic,share,streams)`,
	},
	{
		Explanation: "The contents of __consumer_offsets and __transaction_state are not simulated. " +
			"These settings change their" +
			" disk usage and how long a new coordinator takes to load them after a failover",
		brokerSettings: `offsets.load.buffer.size:int(1,)=5242880
				offsets.topic.compression.codec:int=0 offsets.topic.segment.bytes:int(1,)=104857600
				transaction.state.log.load.buffer.size:int(1,)=5242880 transaction.state.log.segment.bytes:int(1,)=104857600`,
	},
	{
		Explanation: "Producer IDs and transactional IDs do not expire in the simulation. " +
			"An earlier expiry can duplicate the " +
			"records that a producer retries, or make an idle producer fail",
		brokerSettings: `producer.id.expiration.ms:int(1,)=86400000+ transactional.id.expiration.ms:int(1,)=604800000+`,
	},
	{
		Explanation: "Requests between brokers use Kafka's default checks, backoff and timeout. " +
			"Other values change the latency" +
			" of transactions and how long they hang after a fault",
		brokerSettings: `add.partitions.to.txn.retry.backoff.max.ms:int(0,)=100 add.partitions.to.txn.retry.backoff.ms:int(1,)=20
				request.timeout.ms:int=30000 transaction.partition.verification.enable:bool=true`,
	},
	{
		Explanation: "Only released features are simulated. " +
			"Unstable ones can change any behaviour of the cluster",
		brokerSettings: `unstable.api.versions.enable:bool=false unstable.feature.versions.enable:bool=false`,
	},
}

// unmodelledClientSettings lists the unmodelled producer and consumer settings for compression
// levels, metadata and API timeouts.
var unmodelledClientSettings = []UnusedSettingGroup{
	{
		Explanation: "The simulation assumes one ratio for each codec, whatever the level. " +
			"The level changes the bytes sent and" +
			" stored; set compression_ratio on the producer to the ratio that you measure",
		producerSettings: `compression.gzip.level:oneof(-1,1,2,3,4,5,6,7,8,9)=-1 compression.lz4.level:int(1,17)=9
				compression.zstd.level:int(-131072,22)=3`,
	},
	{
		Explanation: "Simulated clients keep their metadata and can always find a broker. " +
			"Other values change how long a client" +
			" waits after it was idle, or after all brokers it knows were unreachable",
		clientSettings: `metadata.recovery.rebootstrap.trigger.ms:long(0,)=300000
				metadata.recovery.strategy:anycase(rebootstrap,none)=rebootstrap`,
		producerSettings: `metadata.max.idle.ms:long(5000,)=300000+`,
	},
	{
		Explanation: "The simulation always uses the default of this timeout. " +
			"It changes how long a synchronous commit or an offset lookup " +
			"blocks the consumer before it fails",
		consumerSettings: `default.api.timeout.ms:int(0,)=60000`,
	},
}
