package kafkasim;

import java.util.Comparator;
import java.util.Iterator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;

/** Simulates record processing: each record goes to the first free thread and occupies it for its processing time. */
final class RecordProcessor {
	/** Tasks that end within this time from now are journaled together, without sleeping. */
	private static final long MIN_SLEEP_NANOS = 250_000;
	/** A poll that takes at most this long found records already waiting. */
	private static final long IMMEDIATE_POLL_NANOS = 1_000_000;
	/** The most oversleep that is carried over and deducted from the processing of the next poll. */
	private static final long MAX_OVERSLEEP_NANOS = 2_000_000;

	private record Task(ConsumerRecord<byte[], byte[]> record, long end) {}

	private final Plan plan;
	private final Journal journal;
	private final ToIntFunction<ConsumerRecord<byte[], byte[]>> deliveryCount;
	private int nextIndex;
	private long oversleepNanos;
	private long lastRecordEnd;
	private volatile double slowdown = 1;

	RecordProcessor(Plan plan, Journal journal) {
		this(plan, journal, record -> 0);
	}

	/** The caller supplies the delivery count of a record, because Kafka 3.x has no method for it. */
	RecordProcessor(Plan plan, Journal journal, ToIntFunction<ConsumerRecord<byte[], byte[]>> deliveryCount) {
		this.plan = plan;
		this.journal = journal;
		this.deliveryCount = deliveryCount;
	}

	void setSlowdown(double factor) {
		slowdown = factor;
	}

	/** Processes the records of one poll, which returned at pollEnd after blocking for pollNanos. */
	void process(ConsumerRecords<byte[], byte[]> records, long pollEnd, long pollNanos) {
		if (pollNanos > IMMEDIATE_POLL_NANOS) {
			oversleepNanos = 0; // the consumer was idle, so there is no delay to make up for
		}
		Iterator<ConsumerRecord<byte[], byte[]>> remaining = records.iterator();
		PriorityQueue<Task> running = new PriorityQueue<>(Comparator.comparingLong(Task::end));
		while (running.size() < plan.threads() && remaining.hasNext()) {
			running.add(startTask(remaining.next(), pollEnd - oversleepNanos));
		}
		long lastEnd = pollEnd;
		while (!running.isEmpty()) {
			Task task = running.poll();
			lastEnd = task.end();
			if (remaining.hasNext()) {
				running.add(startTask(remaining.next(), lastEnd));
			}
			if (running.isEmpty() || lastEnd - Clock.now() > MIN_SLEEP_NANOS) {
				Clock.sleepUntil(lastEnd, () -> false);
			}
			finishTask(task);
		}
		oversleepNanos = Math.min(MAX_OVERSLEEP_NANOS, Math.max(0, Clock.now() - lastEnd));
	}

	/**
	 * Sleeps for the processing time of one record, for a framework that passes records one at a time. The time of a record
	 * that directly follows another starts when the other was due to end, so that oversleep does not accumulate.
	 */
	void sleepForOneRecord() {
		long now = Clock.now();
		lastRecordEnd = (now - lastRecordEnd <= MAX_OVERSLEEP_NANOS ? lastRecordEnd : now) + nextProcessingNanos();
		Clock.sleepUntil(lastRecordEnd, () -> false);
	}

	/** Returns whether every attempt to process the record fails. The result depends only on the record's ID. */
	boolean isPoison(ConsumerRecord<byte[], byte[]> record) {
		if (plan.share() == null) {
			return false;
		}
		JournalEntry id = new JournalEntry(JournalEntry.Kind.PROCESSED, record.value());
		long seed = plan.share().failureSeed() ^ (long) id.producer << 48 ^ (long) id.instance << 32 ^ id.sequence;
		return new SplittableRandom(seed).nextDouble() < plan.share().failingShare();
	}

	private Task startTask(ConsumerRecord<byte[], byte[]> record, long start) {
		return new Task(record, start + nextProcessingNanos());
	}

	private long nextProcessingNanos() {
		return (long) (plan.processingNanos()[nextIndex++ % plan.processingNanos().length] * slowdown);
	}

	private void finishTask(Task task) {
		JournalEntry e = new JournalEntry(isPoison(task.record()) ? JournalEntry.Kind.PROCESSING_FAILED : JournalEntry.Kind.PROCESSED, task.record().value());
		e.count = deliveryCount.applyAsInt(task.record());
		e.at = Math.max(e.at, task.end());
		e.topic = plan.topics().indexOf(task.record().topic());
		e.partition = task.record().partition();
		e.offset = task.record().offset();
		journal.append(e);
	}
}
