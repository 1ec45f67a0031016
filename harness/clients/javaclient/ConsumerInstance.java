package kafkasim;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** One member of a consumer group: a KafkaConsumer and the application loop that polls it. */
final class ConsumerInstance implements Main.Workload, ConsumerRebalanceListener {
	/** The same poll timeout as in the simulated application. A poll that finds no coordinator fetches nothing for this long. */
	static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

	private final Plan plan;
	private final Journal journal;
	private final ConsumerJournal consumerJournal;
	private final RecordProcessor processor;
	private final CompletableFuture<KafkaConsumer<byte[], byte[]>> started = new CompletableFuture<>();
	private KafkaConsumer<byte[], byte[]> client;
	private RecordForwarder forwarder;
	private volatile boolean stopping;

	ConsumerInstance(Plan plan, Journal journal) {
		this.plan = plan;
		this.journal = journal;
		consumerJournal = new ConsumerJournal(plan, journal);
		processor = new RecordProcessor(plan, journal);
	}

	@Override
	public void run() {
		if (plan.restartTime() == 0) {
			Clock.sleepUntil(plan.joinTime(), () -> stopping);
		}
		Map<String, Object> settings = consumerJournal.withCommitInterceptor(plan.clientConfigs().get(0));
		client = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
		started.complete(client);
		forwarder = plan.output() == null ? null : new RecordForwarder(plan, journal);
		try {
			connect();
			// A restarted consumer creates its client during its startup delay, because class loading takes seconds.
			Clock.sleepUntil(plan.joinTime(), () -> stopping);
			Main.reportReady(journal);
			client.subscribe(plan.subscriptions(), this);
			while (true) {
				poll();
			}
		} catch (WakeupException wakeup) {
			journal.append(Main.usageEntry(ConsumerJournal.requestCount(client)));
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
		stopping = true;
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
		consumerJournal.recordPoll(records, pollEnd);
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
			if (consumerJournal.positions.remove(partition) != null) {
				client.seek(partition, records.records(partition).get(0).offset());
			}
		}
		return ConsumerRecords.empty();
	}

	/** Commits the polled offsets if point is the commit mode of the plan. Returns false if the commit failed. */
	private boolean commit(String point) {
		if (!plan.commitMode().equals(point) || consumerJournal.positions.isEmpty()) {
			return true;
		}
		try {
			client.commitSync();
			return true;
		} catch (WakeupException wakeup) {
			throw wakeup;
		} catch (KafkaException failure) {
			consumerJournal.recordCommitFailure(failure);
			return false;
		}
	}

	@Override
	public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
		consumerJournal.recordAssignment(client, partitions);
	}

	@Override
	public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
		if (forwarder != null) {
			forwarder.endTransaction(client);
		}
		consumerJournal.recordOwnership(JournalEntry.Kind.REVOKED, partitions);
	}

	@Override
	public void onPartitionsLost(Collection<TopicPartition> partitions) {
		consumerJournal.recordOwnership(JournalEntry.Kind.LOST, partitions);
	}
}
