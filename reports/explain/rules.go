package explain

import (
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// A rule is a behaviour of Kafka or its clients that the tables of events and ways cite. Its text is followed by
// definedIn and the place that defines it. situation.forClients fills in the settings in angle brackets.
type rule string

const definedIn = "\n"

func toBehaviors(rules []rule) (all []result.KafkaBehavior) {
	for _, r := range rules {
		description, source, _ := strings.Cut(string(r), definedIn)
		all = append(all, result.KafkaBehavior{Description: description, Source: source})
	}
	return all
}

const (
	lingerRule rule = "A producer holds a batch until it is full or <linger.ms> has passed." + definedIn +
		"clients/.../producer/internals/RecordAccumulator.java"
	lastStableOffsetRule rule = "A consumer with <isolation.level=read_committed> reads only up to the oldest open " +
		"transaction. The coordinator aborts the transaction of a dead producer after <transaction.timeout.ms>, " +
		"or when its " +
		"<transactional.id> starts again." + definedIn +
		"core/.../coordinator/transaction/TransactionCoordinator.scala; storage/.../log/UnifiedLog.java, " +
		"lastStableOffset"
	transactionCommitRule rule = "A commit waits for all records of its transaction and for the transaction " +
		"coordinator. " +
		"The producer cannot send to any partition until then." + definedIn +
		"clients/.../producer/KafkaProducer.java, commitTransaction"
	transactionTimeoutRule rule = "The coordinator aborts a transaction that exceeds <transaction.timeout.ms> " +
		"and fences " +
		"its producer. Consumers with <isolation.level=read_committed> skip its records." + definedIn +
		"core/.../coordinator/transaction/TransactionCoordinator.scala, abortTimedOutTransactions"
	failedTransactionRule rule = "A transaction cannot commit after one of its batches has failed. Consumers with " +
		"<isolation.level=read_committed> skip all of its records." + definedIn +
		"clients/.../producer/internals/TransactionManager.java, maybeTransitionToErrorState"
	oneRequestRule rule = "A broker processes one request per connection at a time, " +
		"so a slow request delays every later " +
		"one." + definedIn + "core/.../network/SocketServer.scala (a channel is muted while its request is processed)"
	inFlightRule rule = "A producer has at most <max.in.flight.requests.per.connection> requests in flight per " +
		"broker, and " +
		"a consumer one fetch. Their throughput falls as the round-trip time grows." + definedIn +
		"clients/.../producer/internals/RecordAccumulator.java; clients/.../consumer/internals/AbstractFetch.java"
	tcpWindowRule rule = "A TCP connection carries at most one window per round trip. The smaller of the send and " +
		"receive buffers limits the window." + definedIn + "socket(7), tcp(7)"
	silentBrokerRule rule = "A paused, lost or unreachable broker does not close its connections. " +
		"Clients get no error " +
		"and wait for their request timeout, even if a new leader was elected long before." + definedIn +
		"clients/.../NetworkClient.java, handleTimedOutRequests"
	quotaRule rule = "A broker does not reject a client that exceeds its quota. It returns a throttle time and stops " +
		"reading from the connection for that long." + definedIn +
		"core/.../server/KafkaApis.scala, ClientQuotaManager; KIP-219"
	fencingRule rule = "The controller detects a dead broker only by its missing heartbeats. " +
		"It fences the broker once " +
		"broker.session.timeout.ms has expired." + definedIn +
		"metadata/.../controller/QuorumController.java, maybeFenceStaleBroker; server/.../BrokerLifecycleManager.java"
	zooKeeperSessionRule rule = "With ZooKeeper, the controller detects a dead broker only when its session " +
		"ends, once " +
		"zookeeper.session.timeout.ms has expired." + definedIn +
		"core/.../controller/KafkaController.scala of Kafka 3.9, processBrokerChange"
	metadataRule rule = "After a leader election, each client gets an error and has to refresh its metadata." +
		definedIn +
		"clients/.../producer/internals/Sender.java; pkg/kgo/metadata.go of franz-go; src/rdkafka_topic.c of librdkafka"
	offlinePartitionRule rule = "Only a live replica in the ISR or ELR can become the leader. Without one, " +
		"the partition " +
		"is offline for producers and consumers." + definedIn +
		"metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader; KIP-966"
	quorumRule rule = "While no controller is active, brokers are not fenced or unfenced, " +
		"leaders are not elected and " +
		"ISRs cannot change." + definedIn +
		"raft/.../KafkaRaftClient.java; metadata/.../controller/QuorumController.java"
	fullDiskRule rule = "Retention limits the age and size of each partition, and ignores free space. When an append " +
		"fails, the log directory goes offline, and a broker without another directory halts." + definedIn +
		"core/.../log/LogManager.scala, handleLogDirFailure"
	localDeletionRule rule = "With tiered storage, a broker deletes a local segment only after it has been uploaded, " +
		"regardless of the retention settings." + definedIn +
		"storage/.../log/UnifiedLog.java, isSegmentEligibleForDeletion"
	minISRRule rule = "While the ISR is smaller than min.insync.replicas, writes with <acks=all> are rejected " +
		"(NOT_ENOUGH_REPLICAS) and the high watermark does not advance, so consumers get no new records." + definedIn +
		"core/.../cluster/Partition.scala, appendRecordsToLeader and maybeIncrementLeaderHW; KAFKA-15583"
	wholeISRRule rule = "The high watermark waits for the whole ISR, not just for min.insync.replicas. Writes with " +
		"<acks=all> and consumers wait for the high watermark." + definedIn +
		"core/.../cluster/Partition.scala, maybeIncrementLeaderHW and maybeShrinkIsr"
	isrRule rule = "A follower leaves the ISR when its broker is fenced, or when it has not caught up for " +
		"replica.lag.time.max.ms. It rejoins once it has reached the high watermark." + definedIn +
		"core/.../cluster/Partition.scala, maybeShrinkIsr and maybeExpandIsr"
	sharedFetcherRule rule = "A follower has one fetcher per leader, with one request in flight. " +
		"New records share its " +
		"responses and links with re-replication traffic, which delays writes with <acks=all>." + definedIn +
		"core/.../server/AbstractFetcherThread.scala; replica.fetch.response.max.bytes, num.replica.fetchers"
	remoteReadRule rule = "A fetch below the local log start reads at most <max.partition.fetch.bytes> per " +
		"partition from " +
		"the object store. Before Kafka 4.2, it reads only one partition." + definedIn +
		"core/.../server/ReplicaManager.scala, processRemoteFetches"
	pollIntervalRule rule = "A consumer that does not poll again within <max.poll.interval.ms> leaves its group, " +
		"even if " +
		"its heartbeats are on time. Its partitions are reassigned, its commit fails, " +
		"and the records are delivered again." + definedIn +
		"clients/.../consumer/internals/AbstractCoordinator.java, HeartbeatThread"
	oversizedRecordRule rule = "A record above <max.request.size> or the topic's max.message.bytes is rejected " +
		"and not " +
		"retried. A MirrorMaker 2 task then fails, and keeps its partitions until it is restarted." + definedIn +
		"connect/.../runtime/WorkerSourceTask.java, producerSendFailed"
	rebalanceRule rule = "When a consumer joins, leaves or exceeds <session.timeout.ms>, " +
		"the partitions that move have no " +
		"owner until the members have received their new assignments." + definedIn +
		"clients/.../consumer/internals/AbstractCoordinator.java"
	cooperativeRule rule = "An eager consumer commits and stops before it rejoins the group. A cooperative consumer " +
		"keeps processing until it learns which partitions it loses, " +
		"so the new owner repeats those records unless the " +
		"application commits in onPartitionsRevoked." + definedIn +
		"clients/.../consumer/internals/ConsumerCoordinator.java, onJoinPrepare"
	coordinatorRule rule = "A group's coordinator is the leader of its __consumer_offsets partition. While that " +
		"partition has no leader, the group cannot commit or rebalance." + definedIn +
		"group-coordinator/.../GroupCoordinatorService.java, partitionFor"
	newPartitionRule rule = "Producers and consumers learn of added partitions independently, each with its next " +
		"metadata refresh." + definedIn + "clients/.../Metadata.java; <metadata.max.age.ms>"
	restoreRule rule = "A stateful consumer processes a partition only after it has restored that partition's state." +
		definedIn +
		"streams/.../processor/internals/StoreChangelogReader.java"
	cleanerRule rule = "The log cleaner keeps only the latest record of each key. It skips the active segment, " +
		"and waits " +
		"until a log exceeds min.cleanable.dirty.ratio." + definedIn +
		"storage/.../log/LogCleanerManager.java, grabFilthiestCompactedLog"
	lockRule rule = "A consumer of a share group locks the records that it fetches. " +
		"Unless it acknowledges them in time, " +
		"they are delivered again, up to the delivery limit." + definedIn +
		"core/.../share/SharePartition.java, releaseAcquisitionLockOnTimeout"
	lockWindowRule rule = "A partition delivers at most share.partition.max.record.locks offsets beyond its oldest " +
		"unacknowledged record." + definedIn + "core/.../share/SharePartition.java, canAcquireRecords"
	shareStateRule rule = "Acknowledgements are written to __share_group_state, " +
		"and a new leader reads that state first. " +
		"Locks are not stored." + definedIn + "server-common/.../persister/PersisterStateManager.java"
	fetchWaitRule rule = "A broker responds to a fetch once it has <fetch.min.bytes> of data, " +
		"or after <fetch.max.wait.ms>." + definedIn +
		"core/.../server/DelayedFetch.scala, tryComplete"
	batchCallRule rule = "A batch call of librdkafka returns only when the batch is full or its timeout expires." +
		definedIn +
		"src/rdkafka_queue.c of librdkafka, rd_kafka_q_serve_rkmessages"
	prefetchRule rule = "When its local queue is full, librdkafka pauses fetching for fetch.queue.backoff.ms, " +
		"even if " +
		"the application empties the queue sooner." + definedIn + "CONFIGURATION.md of librdkafka"
	oneConsumerRule rule = "Each partition is assigned to one consumer of a group, except in a share group. " +
		"Its lag grows while records arrive faster than that consumer processes them." +
		definedIn + "clients/.../consumer/KafkaConsumer.java, Consumer Groups"
	commitRule rule = "A synchronous commit blocks the consumer until the coordinator has replicated the " +
		"offsets to the " +
		"ISR of __consumer_offsets." + definedIn +
		"clients/.../consumer/KafkaConsumer.java, commitSync; group-coordinator/.../OffsetMetadataManager.java"
	seekRule rule = "A consumer has one position per partition. To retry a record, it seeks back to it, " +
		"which blocks all " +
		"later records in that partition." + definedIn + "clients/.../consumer/KafkaConsumer.java, seek"
	resumeRule rule = "Kafka tracks only a group's committed offsets, not which records it has processed. " +
		"A partition's " +
		"new owner repeats everything after that offset, and skips everything before it." + definedIn +
		"clients/.../consumer/internals/ConsumerCoordinator.java; group-coordinator/.../OffsetMetadataManager.java"
	offsetStoreRule rule = "With enable.auto.offset.store=true, librdkafka stores an offset when the application " +
		"receives the record. A background timer commits it, even if the record is still being processed." + definedIn +
		"src/rdkafka_op.c of librdkafka, rd_kafka_fetch_op_app_prepare"
	offsetResetRule rule = "If a group has no committed offset, or the offset is out of range, <auto.offset.reset> " +
		"applies. With latest, the consumer skips all existing records." + definedIn +
		"clients/.../consumer/internals/SubscriptionState.java; ConsumerCoordinator.java, " +
		"refreshCommittedOffsetsIfNeeded"
	offsetExpiryRule rule = "The coordinator deletes the committed offsets of a group that has had no members for " +
		"offsets.retention.minutes." + definedIn +
		"group-coordinator/.../OffsetMetadataManager.java, cleanupExpiredOffsets; KIP-211"
	reusedOffsetRule rule = "If a log is truncated below a group's committed offset and then grows again, " +
		"new records " +
		"get offsets that the group has already passed. A consumer cannot detect this if the offset was committed " +
		"without a " +
		"leader epoch." + definedIn +
		"clients/.../consumer/internals/SubscriptionState.java, maybeCompleteValidation; KIP-320; KAFKA-20507"
	offsetTranslationRule rule = "Offsets are not valid across clusters. " +
		"MirrorMaker 2 periodically translates committed " +
		"offsets and writes them to the target cluster. Without them, " +
		"a group starts according to <auto.offset.reset>." + definedIn +
		"connect/mirror/.../MirrorCheckpointTask.java, OffsetSyncStore.java"
	mirrorRule rule = "Mirroring is asynchronous, so the other cluster lacks the latest records even if the " +
		"mirror keeps " +
		"up." + definedIn + "connect/mirror/.../MirrorSourceTask.java"
	acksRule rule = "With <acks=1>, the leader responds as soon as the batch is in its own page cache, " +
		"without waiting for " +
		"any follower. With <acks=0>, a batch counts as delivered once it is written to the socket." + definedIn +
		"core/.../cluster/Partition.scala, appendRecordsToLeader; core/.../server/KafkaApis.scala, handleProduceRequest"
	electionRule rule = "The controller elects the first replica in the assignment that is in the ISR (or in the " +
		"ELR, if " +
		"the ISR is empty), unfenced and not shutting down. It does not compare log lengths, " +
		"and an ISR member can lag by up " +
		"to replica.lag.time.max.ms." + definedIn +
		"metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader; core/.../cluster/Partition.scala, " +
		"getOutOfSyncReplicas"
	truncationRule rule = "A follower truncates its log where it diverges from the leader's. " +
		"Records that the new leader " +
		"lacks are deleted from every replica, even if they were acknowledged." + definedIn +
		"core/.../server/AbstractFetcherThread.scala, getOffsetTruncationState; KIP-101, KIP-279"
	leaderChangeRule rule = "Brokers learn of a leader change tens of milliseconds apart. " +
		"Neither a controlled shutdown " +
		"nor a preferred election waits for followers to catch up." + definedIn +
		"core/.../server/metadata/BrokerMetadataPublisher.scala; KAFKA-20554"
	zombieRule rule = "A broker never fences itself. If it is paused or cut off from the controller, it keeps " +
		"acknowledging writes with <acks=1> until it receives the new leader epoch." + definedIn +
		"server/.../BrokerLifecycleManager.java; core/.../cluster/Partition.scala, appendRecordsToLeader"
	uncleanElectionRule rule = "With unclean.leader.election.enable=true, " +
		"a partition whose whole ISR is down elects its " +
		"first live replica, however far behind it is." + definedIn +
		"metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader; ConfigurationControlManager.java, " +
		"uncleanLeaderElectionEnabledForTopic"
	lastKnownLeaderRule rule = "If both the ISR and the ELR are empty, " +
		"the last known leader is elected when it returns, " +
		"even with unclean.leader.election.enable=false." + definedIn +
		"metadata/.../controller/PartitionChangeBuilder.java; KIP-966, part 1"
	pageCacheRule rule = "Kafka acknowledges a record once it is in the page cache, without an fsync. The record " +
		"survives a process crash, but not the loss of the host or disk." + definedIn +
		"storage/.../log/UnifiedLog.java; core/.../log/LogManager.scala; flush.messages is unset by default"
	retentionRule rule = "Retention deletes whole segments by age or size, whether or not any group has read them." +
		definedIn +
		"storage/.../log/UnifiedLog.java, deleteOldSegments; core/.../log/LogManager.scala, cleanupLogs"
	sequenceRule rule = "A leader remembers the sequence numbers of an idempotent producer's last five batches. It " +
		"acknowledges a batch with the same numbers without appending it." + definedIn +
		"storage/.../log/ProducerStateEntry.java, NUM_BATCHES_TO_RETAIN; KIP-98"
	outOfOrderRule rule = "A leader with no state for an idempotent producer accepts any sequence number. If a later " +
		"batch arrives first, all earlier batches are rejected as out of order." + definedIn +
		"storage/.../log/ProducerAppendInfo.java, checkSequence; KAFKA-14359"
	retryRule rule = "A producer retries a batch after a timeout, a lost connection or a retriable error, up to its " +
		"retries setting. A timeout or a lost connection does not show whether the first attempt was written." +
		definedIn +
		"clients/.../producer/internals/Sender.java, canRetry"
	noLeaderFailureRule rule = "Some client libraries fail a send within seconds if its partition has no leader, " +
		"however many retries it has left." + definedIn +
		libraryProducersSection
	bufferRule rule = "When its buffer is full, the Java producer blocks for up to max.block.ms and then fails " +
		"the send. " +
		"librdkafka fails at once with QUEUE_FULL, and franz-go blocks unless the application does not wait." +
		definedIn +
		"clients/.../producer/KafkaProducer.java; rd_kafka_curr_msgs_add of librdkafka; pkg/kgo/producer.go of franz-go"
	noMetadataRule rule = "A producer needs the topic's metadata before it can buffer a record. send() waits up to " +
		"<max.block.ms> for it, and then fails." + definedIn + "clients/.../producer/KafkaProducer.java, waitOnMetadata"
	expiryRule rule = "A producer fails a record once its delivery timeout has expired. " +
		"A record that was in flight may " +
		"still be written." + definedIn +
		"clients/.../producer/internals/Sender.java, failExpiredBatches; rd_kafka_broker_toppar_msgq_scan of librdkafka"
	recordSizeRule rule = "A record that exceeds the producer's request size or its buffer fails at once." + definedIn +
		"clients/.../producer/KafkaProducer.java, ensureValidRecordSize"
	batchSizeRule rule = "A broker rejects a batch that exceeds max.message.bytes after compression. The Java client " +
		"splits a batch of several records, but librdkafka and franz-go fail all of them." + definedIn +
		"storage/.../log/UnifiedLog.java, analyzeAndValidateRecords; clients/.../producer/internals/Sender.java, " +
		"completeBatch"
	outboxRule rule = "A relay removes a record from its outbox, or stores its position, " +
		"only after the acknowledgement. " +
		"Idempotence does not recognize a record that the relay sends again, because that is a new send." + definedIn +
		"connect/runtime/.../WorkerSourceTask.java, commitOffsets"
	producerMemoryRule rule = "send() returns before a record is delivered. " +
		"The record stays in the producer's memory " +
		"until it is acknowledged, and is lost if the process dies." + definedIn +
		"clients/.../producer/internals/RecordAccumulator.java; KafkaProducer.send"
	threadRule rule = "A thread is blocked until the downstream service responds or the call times out. " +
		"Calls queue when " +
		"no thread is free, and a timeout does not cancel the downstream work." + definedIn + "docs/migration.md"
)

// These sections have the rules of Sarama, kafka-go, KafkaJS, kafka-python and aiokafka, with their sources.
const (
	libraryProducersSection = "docs/kafka.md B.5"
	libraryConsumersSection = "docs/kafka.md B.6"
)

// These rules replace others for the libraries that behave differently; see situation.variantOf.
const (
	metadataTimerRule rule = "This client library refreshes its metadata only on a timer. An error does not cause a " +
		"refresh, so it keeps sending to the former leader until then." + definedIn + libraryProducersSection
	connectRetryRule rule = "This client library has no delivery timeout, and gives up when it reaches <retries>. " +
		"A refused " +
		"connection counts as an attempt. A timeout or a lost connection does not show whether an attempt was " +
		"written." +
		definedIn + libraryProducersSection
	timedRetryRule rule = "This client library retries a batch for <delivery.timeout.ms>. " +
		"A timeout or a lost connection " +
		"does not show whether the first attempt was written." + definedIn + libraryProducersSection
	blockingSendRule rule = "When the producer cannot take more records, a send blocks. " +
		"The record is lost if the send " +
		"times out or the application does not wait." + definedIn + libraryProducersSection
	heartbeatBetweenRecordsRule rule = "This client library sends heartbeats between records, " +
		"so a record that takes longer than " +
		"<session.timeout.ms> can evict its consumer. The record is then delivered again." + definedIn +
		libraryConsumersSection
	noPollIntervalRule rule = "This client library has no poll interval. It keeps sending heartbeats however long " +
		"processing takes." + definedIn + libraryConsumersSection
	backgroundCommitRule rule = "This client library commits on a timer, " +
		"up to the last record that the application has " +
		"received, even if that record is still being processed." + definedIn + libraryConsumersSection
)
