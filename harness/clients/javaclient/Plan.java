package kafkasim;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;

/**
 * The configuration of this process, read from the JSON file that harness/load writes (container_client.go). Points in time are in
 * nanoseconds since the Unix epoch.
 *
 * @param journal          the path of the journal, which already contains its header
 * @param index            the index of the producer or consumer group in the scenario
 * @param clientConfigs    the Kafka client properties: one map for each producer instance, or a single map for a consumer
 * @param topics           the names of the scenario's topics, by index; empty for those of another cluster
 * @param schedules        the path of each producer instance's schedule, a file of journal entries; null for a consumer
 * @param partitioner      how a producer avoids unhealthy partitions, or null for the client's own partitioner
 * @param restartTime      when the process was restarted, or 0 on its first start; records due earlier are skipped
 * @param subscriptions    the topics that a consumer subscribes to
 * @param joinTime         when a consumer joins its group; on its first start it also creates its client only then
 * @param commitMode       how offsets are committed: "client" (auto-commit), "before" or "after" the application processes
 *                         a poll, or "transaction"
 * @param atMostOnce       whether a consumer that commits before processing discards a poll whose commit fails
 * @param transactionNanos the duration of a producer's transactions, or 0 if it is not transactional
 * @param threads          the number of threads on which a consumer processes records
 * @param processingNanos  the processing times of successive records, repeated cyclically
 * @param output           how a consumer forwards the records that it reads, or null if it does not
 * @param windows          the windows of a Kafka Streams application, or null for a plain consumer
 * @param share            how a member of a share group acknowledges records, or null for any other consumer
 * @param mirror           the replication flow of a MirrorMaker 2 worker, whose properties are in clientConfigs; otherwise null
 */
record Plan(
	String journal,
	int index,
	@JsonProperty("clients") List<Map<String, Object>> clientConfigs,
	List<String> topics,
	List<String> schedules,
	Partitioner partitioner,
	@JsonProperty("since") long restartTime,
	@JsonProperty("reads") List<String> subscriptions,
	@JsonProperty("begins") long joinTime,
	@JsonProperty("commits") String commitMode,
	@JsonProperty("waits") boolean atMostOnce,
	@JsonProperty("every") long transactionNanos,
	int threads,
	@JsonProperty("work") long[] processingNanos,
	@JsonProperty("copies") Output output,
	Windows windows,
	Share share,
	Mirror mirror) {
	/**
	 * The settings of a HealthAwarePartitioner.
	 *
	 * @param avoidsUnderReplicated whether it also avoids partitions that are under-replicated or have a backlog
	 * @param maxStallNanos         how long a partition's records may wait before its leader counts as unavailable
	 * @param batchBytes            the producer's batch.size
	 */
	record Partitioner(boolean avoidsUnderReplicated, long maxStallNanos, long batchBytes) {}

	/**
	 * The replication flow of a MirrorMaker 2 worker.
	 *
	 * @param source     the alias of the source cluster
	 * @param target     the alias of the target cluster
	 * @param topic      the name of the topic in the target cluster
	 * @param topicIndex the index of that topic in the scenario
	 * @param connectors the connectors whose tasks must be running before the worker is ready
	 */
	record Mirror(String source, String target, String topic, int topicIndex, List<String> connectors) {}

	/**
	 * How a member of a share group acknowledges records.
	 *
	 * @param explicit       whether the application acknowledges each record itself
	 * @param failingShare   the fraction of records whose processing always fails
	 * @param failureSeed    the seed that selects the failing records; it is the same for all members
	 * @param rejectsFailure whether a failed record is rejected instead of released
	 */
	record Share(boolean explicit, double failingShare, long failureSeed, boolean rejectsFailure) {}

	/**
	 * How a Kafka Streams application aggregates the records of each key.
	 *
	 * @param gapMillis     the inactivity gap of session windows, or 0 for tumbling windows
	 * @param sizeMillis    the size of tumbling windows, or 0 for session windows
	 * @param graceMillis   the grace period
	 * @param deduplicate   whether a window ignores a record that it already contains
	 * @param scenarioStart the time at which the scenario starts
	 * @param leavesGroup   whether the application leaves its group when it is closed
	 */
	record Windows(long gapMillis, long sizeMillis, long graceMillis, boolean deduplicate, long scenarioStart, boolean leavesGroup) {}

	/**
	 * How a consumer produces a copy of each record that it reads.
	 *
	 * @param settings         the Kafka producer properties
	 * @param topic            the output topic
	 * @param producer         the producer index in the IDs of the output records
	 * @param instance         the instance index in the IDs of the output records
	 * @param firstSequence    the sequence number of the first output record
	 * @param transactionNanos the duration of a transaction, or 0 if the producer is not transactional
	 */
	record Output(
		Map<String, Object> settings,
		String topic,
		int producer,
		int instance,
		@JsonProperty("first") long firstSequence,
		@JsonProperty("every") long transactionNanos) {}
}
