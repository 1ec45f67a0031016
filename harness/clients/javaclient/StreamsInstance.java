package kafkasim;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/** One instance of a Kafka Streams application that runs WindowTopology on a single stream thread. */
final class StreamsInstance implements Main.Workload {
	private final Plan plan;
	private final Journal journal;
	private final ConsumerJournal consumerJournal;
	private final RecordProcessor processor;
	private final CountDownLatch stopRequested = new CountDownLatch(1);

	StreamsInstance(Plan plan, Journal journal) {
		this.plan = plan;
		this.journal = journal;
		consumerJournal = new ConsumerJournal(plan, journal);
		processor = new RecordProcessor(plan, journal);
	}

	@Override
	public void run() throws InterruptedException {
		Properties settings = new Properties();
		settings.putAll(plan.clientConfigs().get(0));
		KafkaStreams streams = new KafkaStreams(new WindowTopology(plan, journal, processor).build(), settings, new DefaultKafkaClientSupplier() {
			@Override
			public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
				return new JournalingConsumer(config);
			}
		});
		streams.setUncaughtExceptionHandler(failure -> {
			Main.abort(failure);
			return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
		});
		if (Clock.sleepUntil(plan.joinTime(), () -> stopRequested.getCount() == 0)) {
			Main.reportReady(journal);
			streams.start();
		}
		stopRequested.await();
		journal.append(new JournalEntry(JournalEntry.Kind.LEAVING));
		streams.close(CloseOptions.groupMembershipOperation(
			plan.windows().leavesGroup() ? GroupMembershipOperation.LEAVE_GROUP : GroupMembershipOperation.REMAIN_IN_GROUP));
		journal.append(new JournalEntry(JournalEntry.Kind.ENDED));
	}

	@Override
	public void stop() {
		stopRequested.countDown();
	}

	@Override
	public void setSlowdown(double factor) {
		processor.setSlowdown(factor);
	}

	/** The main consumer of the stream thread. It writes the same journal entries as a plain consumer. */
	private final class JournalingConsumer extends KafkaConsumer<byte[], byte[]> {
		JournalingConsumer(Map<String, Object> config) {
			super(consumerJournal.withCommitInterceptor(config), new ByteArrayDeserializer(), new ByteArrayDeserializer());
		}

		@Override
		public ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
			ConsumerRecords<byte[], byte[]> records = super.poll(timeout);
			consumerJournal.recordPoll(records, Clock.now());
			return records;
		}

		@Override
		public void subscribe(Collection<String> topics, ConsumerRebalanceListener streamsListener) {
			super.subscribe(topics, new ConsumerRebalanceListener() {
				@Override
				public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
					consumerJournal.recordAssignment(JournalingConsumer.this, partitions);
					streamsListener.onPartitionsAssigned(partitions);
				}

				@Override
				public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
					streamsListener.onPartitionsRevoked(partitions);
					consumerJournal.recordOwnership(JournalEntry.Kind.REVOKED, partitions);
				}

				@Override
				public void onPartitionsLost(Collection<TopicPartition> partitions) {
					streamsListener.onPartitionsLost(partitions);
					consumerJournal.recordOwnership(JournalEntry.Kind.LOST, partitions);
				}
			});
		}
	}
}
