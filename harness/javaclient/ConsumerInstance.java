package kafkasim;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** One member of a consumer group: a KafkaConsumer and the application loop that polls it. */
final class ConsumerInstance implements Main.Workload, ConsumerRebalanceListener {
	/** The config key through which CommitInterceptor receives this instance. */
	private static final String INSTANCE_CONFIG = "kafkasim.member";
	/** The error code that harness/journal uses for records lost from the log. */
	private static final int DATA_LOSS = -107;
	/** The same poll timeout as in the simulated application. A poll that finds no coordinator fetches nothing for this long. */
	static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

	private final Plan plan;
	private final Journal journal;
	private final RecordProcessor processor;
	private final CompletableFuture<KafkaConsumer<byte[], byte[]>> started = new CompletableFuture<>();
	private final Map<TopicPartition, Long> positions = new HashMap<>();
	private KafkaConsumer<byte[], byte[]> client;
	private RecordForwarder forwarder;
	private volatile int generation;

	ConsumerInstance(Plan plan, Journal journal) {
		this.plan = plan;
		this.journal = journal;
		processor = new RecordProcessor(plan, journal);
	}

	@Override
	public void run() {
		if (plan.restartTime() == 0) {
			Clock.sleepUntil(plan.joinTime(), () -> false);
		}
		Map<String, Object> settings = new HashMap<>(plan.clientConfigs().get(0));
		settings.put("interceptor.classes", List.of(CommitInterceptor.class.getName()));
		settings.put(INSTANCE_CONFIG, this);
		client = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
		started.complete(client);
		forwarder = plan.output() == null ? null : new RecordForwarder(plan, journal);
		try {
			connect();
			// A restarted consumer creates its client during its startup delay, because class loading takes seconds.
			Clock.sleepUntil(plan.joinTime(), () -> false);
			Main.reportReady(journal);
			client.subscribe(plan.subscriptions(), this);
			while (true) {
				poll();
			}
		} catch (WakeupException wakeup) {
			journal.append(Main.usageEntry(requestCount()));
			journal.append(new JournalEntry(JournalEntry.Kind.LEAVING));
		}
		commit("after");
		if (forwarder != null) {
			forwarder.endTransaction(client);
		}
		client.close();
		if (forwarder != null) {
			forwarder.close();
		}
		journal.append(new JournalEntry(JournalEntry.Kind.ENDED));
	}

	@Override
	public void stop() {
		started.join().wakeup();
	}

	@Override
	public void setSlowdown(double factor) {
		processor.setSlowdown(factor);
	}

	private void connect() {
		while (true) {
			try {
				client.partitionsFor(plan.subscriptions().get(0));
				return;
			} catch (TimeoutException timeout) {
				// Retry until a broker responds.
			}
		}
	}

	private void poll() {
		long pollStart = Clock.now();
		ConsumerRecords<byte[], byte[]> records = client.poll(forwarder == null ? POLL_TIMEOUT : forwarder.pollTimeout());
		long pollEnd = Clock.now();
		for (TopicPartition partition : records.partitions()) {
			recordPoll(partition, records.records(partition), pollEnd);
		}
		if (!commit("before") && plan.atMostOnce()) {
			records = rewind(records);
		}
		processor.process(records, pollEnd, pollEnd - pollStart);
		if (forwarder != null) {
			forwarder.forward(records);
			if (forwarder.isCommitDue()) {
				forwarder.endTransaction(client);
			}
		}
		commit("after");
	}

	/** Discards polled records and seeks back, so that this consumer or the next owner of the partitions receives them again. */
	private ConsumerRecords<byte[], byte[]> rewind(ConsumerRecords<byte[], byte[]> records) {
		for (TopicPartition partition : records.partitions()) {
			if (positions.remove(partition) != null) {
				client.seek(partition, records.records(partition).get(0).offset());
			}
		}
		return ConsumerRecords.empty();
	}

	/** Journals the records polled from a partition. If they start below the consumer's position, first journals a RESET. */
	private void recordPoll(TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> records, long pollEnd) {
		long first = records.get(0).offset();
		Long position = positions.put(partition, records.get(records.size() - 1).offset() + 1);
		if (position != null && first < position) {
			JournalEntry reset = newEntry(JournalEntry.Kind.RESET, partition);
			reset.code = DATA_LOSS;
			reset.offset = first;
			reset.count = (int) (position - first);
			journal.append(reset);
		}
		JournalEntry polled = newEntry(JournalEntry.Kind.POLLED, partition);
		polled.at = pollEnd;
		polled.offset = first;
		polled.count = records.size();
		journal.append(polled);
	}

	/** Commits the polled offsets if point is the commit mode of the plan. Returns false if the commit failed. */
	private boolean commit(String point) {
		if (!plan.commitMode().equals(point) || positions.isEmpty()) {
			return true;
		}
		try {
			client.commitSync();
			return true;
		} catch (WakeupException wakeup) {
			throw wakeup;
		} catch (KafkaException failure) {
			positions.forEach((partition, offset) -> {
				JournalEntry e = newEntry(JournalEntry.Kind.COMMIT_FAILED, partition);
				e.generation = generation;
				e.offset = offset;
				e.code = Errors.forException(failure).code();
				journal.append(e);
			});
			return false;
		}
	}

	private JournalEntry newEntry(JournalEntry.Kind kind, TopicPartition partition) {
		JournalEntry e = new JournalEntry(kind);
		e.topic = plan.topics().indexOf(partition.topic());
		e.partition = partition.partition();
		return e;
	}

	@Override
	public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
		generation = client.groupMetadata().generationId();
		recordOwnership(JournalEntry.Kind.ASSIGNED, partitions);
		System.out.println("joined");
	}

	@Override
	public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
		if (forwarder != null) {
			forwarder.endTransaction(client);
		}
		recordOwnership(JournalEntry.Kind.REVOKED, partitions);
	}

	@Override
	public void onPartitionsLost(Collection<TopicPartition> partitions) {
		recordOwnership(JournalEntry.Kind.LOST, partitions);
	}

	private void recordOwnership(JournalEntry.Kind kind, Collection<TopicPartition> partitions) {
		for (TopicPartition partition : partitions) {
			positions.remove(partition);
			JournalEntry e = newEntry(kind, partition);
			e.generation = generation;
			journal.append(e);
		}
	}

	private double requestCount() {
		return client.metrics().values().stream().filter(m -> m.metricName().name().equals("request-total") && m.metricName().group().equals("consumer-metrics"))
			.mapToDouble(m -> (double) m.metricValue()).sum();
	}

	/** Journals every successful offset commit, whether automatic or made by the application. */
	public static final class CommitInterceptor implements ConsumerInterceptor<byte[], byte[]> {
		private ConsumerInstance consumer;

		@Override
		public void configure(Map<String, ?> settings) {
			consumer = (ConsumerInstance) settings.get(INSTANCE_CONFIG);
		}

		@Override
		public ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
			return records;
		}

		@Override
		public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
			offsets.forEach((partition, position) -> {
				JournalEntry e = consumer.newEntry(JournalEntry.Kind.COMMITTED, partition);
				e.generation = consumer.generation;
				e.offset = position.offset();
				consumer.journal.append(e);
			});
		}

		@Override
		public void close() {}
	}
}
