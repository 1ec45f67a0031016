package kafkasim;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.apache.kafka.streams.state.KeyValueStore;

/**
 * A windowed aggregation in the Kafka Streams DSL. The aggregate of a window is the list of its records' IDs, 8
 * bytes each. The store is in memory and has a changelog. Its cache is off, so every update is emitted and journaled.
 * A second store counts the records of each key. It is cached unless statestore.cache.max.bytes is 0, as in most applications.
 */
final class WindowTopology {
	private static final long NANOS_PER_MILLI = 1_000_000;

	private final Plan plan;
	private final Plan.Windows windows;
	private final Journal journal;
	private final RecordProcessor processor;
	/**
	 * The event time of the scenario's start. Streams aligns tumbling windows to the Unix epoch, so this is a multiple of
	 * their size. It is close to the real time, because retention would delete a changelog with old timestamps.
	 */
	private final long originMillis;
	/** The PROCESSED entry of the record that is passing through the topology. */
	private JournalEntry current;
	private boolean currentUpdatedWindow;

	WindowTopology(Plan plan, Journal journal, RecordProcessor processor) {
		this.plan = plan;
		this.journal = journal;
		this.processor = processor;
		windows = plan.windows();
		long startMillis = windows.scenarioStart() / NANOS_PER_MILLI;
		originMillis = startMillis - startMillis % Math.max(1, windows.sizeMillis());
	}

	Topology build() {
		StreamsBuilder builder = new StreamsBuilder();
		KGroupedStream<String, byte[]> byKey = builder
			.stream(plan.subscriptions(), Consumed.with(Serdes.String(), Serdes.ByteArray()).withTimestampExtractor(this::eventTime))
			.processValues(() -> new JournalingProcessor())
			.groupByKey(Grouped.with(Serdes.String(), Serdes.ByteArray()));
		aggregate(byKey).toStream().foreach(this::recordUpdate);
		byKey.count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("counts").withStoreType(Materialized.StoreType.IN_MEMORY));
		return builder.build();
	}

	private KTable<Windowed<String>, byte[]> aggregate(KGroupedStream<String, byte[]> byKey) {
		Duration grace = Duration.ofMillis(windows.graceMillis());
		if (windows.gapMillis() > 0) {
			return byKey.windowedBy(SessionWindows.ofInactivityGapAndGrace(Duration.ofMillis(windows.gapMillis()), grace))
				.aggregate(() -> new byte[0], this::add, (key, first, second) -> concatenate(first, second), store());
		}
		return byKey.windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMillis(windows.sizeMillis()), grace))
			.aggregate(() -> new byte[0], this::add, store());
	}

	/** The store's name is part of the changelog topic's name, which harness/load (streams.go) repeats. */
	private static <S extends StateStore> Materialized<String, byte[], S> store() {
		return Materialized.<String, byte[], S>as("windows").withStoreType(Materialized.StoreType.IN_MEMORY)
			.withKeySerde(Serdes.String()).withValueSerde(Serdes.ByteArray()).withCachingDisabled();
	}

	/** Returns the time at which the scenario generated a record, however late the producer sent it. */
	private long eventTime(ConsumerRecord<Object, Object> record, long partitionTime) {
		long scheduled = new JournalEntry(JournalEntry.Kind.PROCESSED, (byte[]) record.value()).intended;
		return originMillis + (scheduled - windows.scenarioStart()) / NANOS_PER_MILLI;
	}

	/** Adds a record to an aggregate. Deduplication uses the aggregate itself, so a crash cannot make the two disagree. */
	private byte[] add(String key, byte[] id, byte[] aggregate) {
		for (int i = 0; windows.deduplicate() && i < aggregate.length; i += Long.BYTES) {
			if (Arrays.equals(aggregate, i, i + Long.BYTES, id, 0, Long.BYTES)) {
				return aggregate;
			}
		}
		return concatenate(aggregate, id);
	}

	private static byte[] concatenate(byte[] first, byte[] second) {
		return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
	}

	/** Packs a record's ID into 8 bytes. A producer instance schedules far fewer than 2^32 records in a measured run. */
	private static byte[] idOf(JournalEntry record) {
		return ByteBuffer.allocate(Long.BYTES).putShort((short) record.producer).putShort((short) record.instance).putInt((int) record.sequence).array();
	}

	/** Journals a result as a WindowUpdated entry of harness/journal. The aggregate is null for a session that was merged. */
	private void recordUpdate(Windowed<String> window, byte[] aggregate) {
		JournalEntry e = new JournalEntry(JournalEntry.Kind.WINDOW_UPDATED);
		e.topic = current.topic;
		e.partition = current.partition;
		e.offset = Long.parseLong(window.key());
		e.intended = (window.window().start() - originMillis) * NANOS_PER_MILLI;
		e.sequence = (window.window().end() - originMillis) * NANOS_PER_MILLI;
		e.count = aggregate == null ? 0 : aggregate.length / Long.BYTES;
		journal.append(e);
		currentUpdatedWindow = true;
	}

	/**
	 * Spends a record's processing time and passes its ID to the aggregation, which runs within forward. A record
	 * that updates no window was dropped by Streams as late.
	 */
	private final class JournalingProcessor extends ContextualFixedKeyProcessor<String, byte[], byte[]> {
		@Override
		public void process(FixedKeyRecord<String, byte[]> record) {
			processor.sleepForOneRecord();
			RecordMetadata source = context().recordMetadata().orElseThrow();
			current = new JournalEntry(JournalEntry.Kind.PROCESSED, record.value());
			current.topic = plan.topics().indexOf(source.topic());
			current.partition = source.partition();
			current.offset = source.offset();
			currentUpdatedWindow = false;
			context().forward(record.withValue(idOf(current)));
			current.at = Clock.now();
			if (!currentUpdatedWindow) {
				current.kind = JournalEntry.Kind.LATE;
				journal.append(current);
				current.kind = JournalEntry.Kind.PROCESSED;
			}
			journal.append(current);
		}
	}
}
