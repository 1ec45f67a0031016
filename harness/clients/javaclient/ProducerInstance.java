package kafkasim;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/**
 * One producer instance: a KafkaProducer and its scheduled records. The load is open-loop: a record is due at its
 * scheduled time even if the client is blocked. As in the models, each record has its own caller, who waits for
 * max.block.ms from that time. One thread stands for all callers, so that the records stay in order.
 */
final class ProducerInstance {
	/** The shortest sleep of the generator thread. Records that become due within it are sent together. */
	private static final long MIN_SLEEP_NANOS = 100_000;
	/** A send call that takes longer than this was blocked by a full buffer. */
	private static final long BLOCKED_SEND_NANOS = 1_000_000;
	private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
	/** Error codes that harness/journal defines for failures that have no Kafka error code. */
	private static final int TIMED_OUT = -101;
	private static final int BUFFER_FULL = -102;
	private static final int CLOSED = -104;

	private final KafkaProducer<byte[], byte[]> client;
	/** Null if the client's own partitioner is used. */
	private final HealthAwarePartitioner partitioner;
	private final int producer;
	private final int instanceIndex;
	private final Journal journal;
	private final long restartTime;
	private final BooleanSupplier stopping;
	private final Schedule schedule;
	/** Null if the instance has no records. */
	private final String topic;
	private final long transactionNanos;
	private boolean transactionsInitialized;
	/** When to commit the open transaction, or 0 if none is open. */
	private long commitDeadline;
	/** When the generator thread became ready for the next record. */
	private long idleSince;
	private final long maxBlockNanos;
	/** The client's total wait for buffer space, and that total when no record was overdue. */
	private long bufferWaitNanos;
	private long bufferWaitOnSchedule;
	private Thread generator;
	private int nextIndex;

	ProducerInstance(KafkaProducer<byte[], byte[]> client, long maxBlockMillis, int instanceIndex, Plan plan, Journal journal, BooleanSupplier stopping) {
		this.client = client;
		this.maxBlockNanos = TimeUnit.MILLISECONDS.toNanos(maxBlockMillis);
		this.partitioner = plan.partitioner() == null ? null : new HealthAwarePartitioner(plan.partitioner());
		this.producer = plan.index();
		this.instanceIndex = instanceIndex;
		this.journal = journal;
		this.restartTime = plan.restartTime();
		this.transactionNanos = plan.transactionNanos();
		this.stopping = stopping;
		this.schedule = new Schedule(plan.schedules().get(instanceIndex));
		this.topic = schedule.current() == null ? null : plan.topics().get(schedule.current().topic);
	}

	/** Blocks until the client has its topic's metadata. */
	void connect() {
		initTransactionsOnce();
		while (topic != null) {
			try {
				client.partitionsFor(topic);
				return;
			} catch (TimeoutException timeout) {
				// Retry until a broker responds.
			}
		}
	}

	/** Registers with the transaction coordinator, which aborts any transaction that a previous incarnation left open. */
	private synchronized void initTransactionsOnce() {
		while (transactionNanos > 0 && !transactionsInitialized) {
			try {
				client.initTransactions();
				transactionsInitialized = true;
			} catch (TimeoutException timeout) {
				// Retry until the coordinator responds.
			}
		}
	}

	void generate() {
		generator = Thread.currentThread();
		while (schedule.current() != null && schedule.current().intended < restartTime) {
			schedule.advance();
			nextIndex++;
		}
		initTransactionsOnce();
		idleSince = Clock.now();
		while (schedule.current() != null) {
			JournalEntry scheduled = schedule.current();
			var record = new ProducerRecord<>(topic, scheduled.offset < 0 ? null : Long.toString(scheduled.offset).getBytes(), buildValue(scheduled));
			if (commitDeadline > 0 && commitDeadline <= Math.max(scheduled.intended, Clock.now())) {
				endTransaction();
			}
			long now = Clock.now();
			if (scheduled.intended > now) {
				bufferWaitOnSchedule = bufferWaitNanos;
			}
			if (scheduled.intended > now && !Clock.sleepUntil(Math.max(scheduled.intended, now + MIN_SLEEP_NANOS), stopping) || stopping.getAsBoolean()) {
				break;
			}
			if (transactionNanos > 0 && commitDeadline == 0) {
				client.beginTransaction();
				commitDeadline = Clock.now() + transactionNanos;
			}
			send(scheduled, record);
			schedule.advance();
			nextIndex++;
		}
		if (commitDeadline > 0) {
			endTransaction();
		}
	}

	/** Commits the open transaction at its deadline, or immediately on shutdown. Records that become due meanwhile wait. */
	private void endTransaction() {
		Clock.sleepUntil(commitDeadline, stopping);
		try {
			RecordForwarder.commitWithRetry(client);
		} catch (KafkaException failure) {
			System.err.println("a transaction did not end: " + failure);
			client.abortTransaction();
		}
		commitDeadline = 0;
		bufferWaitOnSchedule = bufferWaitNanos;
		idleSince = Clock.now();
	}

	/** Sends a record, and returns when the client has buffered or rejected it. */
	private void send(JournalEntry scheduled, ProducerRecord<byte[], byte[]> record) {
		JournalEntry sent = new JournalEntry(JournalEntry.Kind.SENT, scheduled);
		sent.late = sent.at - Math.max(scheduled.intended, idleSince);
		journal.append(sent);
		try {
			if (Math.min(sent.at - scheduled.intended, bufferWaitNanos - bufferWaitOnSchedule) > maxBlockNanos) {
				throw new TimeoutException("the record has waited for max.block.ms behind earlier ones");
			}
			partitionAndSend(record, (metadata, failure) -> recordOutcome(scheduled, metadata, failure));
		} catch (KafkaException failure) {
			recordOutcome(scheduled, null, failure);
		}
		JournalEntry admitted = new JournalEntry(JournalEntry.Kind.ADMITTED, scheduled);
		if (admitted.at - sent.at > BLOCKED_SEND_NANOS) {
			journal.append(admitted);
			bufferWaitNanos = maxBlockNanos > 0 ? (long) metric("bufferpool-wait-time-ns-total") : 0;
		}
		idleSince = admitted.at;
	}

	private void partitionAndSend(ProducerRecord<byte[], byte[]> record, Callback callback) {
		if (partitioner == null) {
			client.send(record, callback);
			return;
		}
		int bytes = record.value().length;
		int partition = partitioner.choose(client.partitionsFor(record.topic()), bytes);
		try {
			client.send(new ProducerRecord<>(record.topic(), partition, null, record.value()), (metadata, failure) -> {
				partitioner.complete(partition, bytes);
				callback.onCompletion(metadata, failure);
			});
		} catch (KafkaException failure) {
			partitioner.complete(partition, bytes);
			throw failure;
		}
	}

	private void recordOutcome(JournalEntry scheduled, RecordMetadata metadata, Exception failure) {
		JournalEntry e = new JournalEntry(failure == null ? JournalEntry.Kind.ACKED : JournalEntry.Kind.FAILED, scheduled);
		e.partition = metadata == null ? -1 : metadata.partition();
		if (failure == null) {
			e.offset = metadata.offset();
		} else {
			e.code = errorCode(failure);
		}
		journal.append(e);
	}

	private int errorCode(Exception failure) {
		if (failure instanceof TimeoutException) { // on the sending thread, the timeout is max.block.ms
			return Thread.currentThread() == generator ? BUFFER_FULL : TIMED_OUT;
		}
		return stopping.getAsBoolean() ? CLOSED : Errors.forException(failure).code();
	}

	/**
	 * Builds a record value in the format of harness/load (value.go): the record ID, the scheduled time, and random bytes.
	 * In a scheduled record, count is the size of the value and generation is the position where the random bytes end.
	 */
	private static byte[] buildValue(JournalEntry scheduled) {
		ByteBuffer value = ByteBuffer.allocate(scheduled.count);
		value.putInt(0x6b73696d).putShort((short) scheduled.producer).putShort((short) scheduled.instance).putLong(scheduled.sequence).putLong(scheduled.intended);
		byte[] randomBytes = new byte[Math.max(0, scheduled.generation - value.position())];
		new SplittableRandom(scheduled.sequence * 31 + scheduled.instance).nextBytes(randomBytes);
		return value.put(randomBytes).array();
	}

	double requestCount() {
		return metric("request-total");
	}

	private double metric(String name) {
		return client.metrics().values().stream().filter(m -> m.metricName().name().equals(name) && m.metricName().group().equals("producer-metrics"))
			.mapToDouble(m -> (double) m.metricValue()).sum();
	}

	/** Closes the client, waiting at most CLOSE_TIMEOUT for buffered records. */
	void close() {
		client.close(CLOSE_TIMEOUT);
	}

	/** Writes the ENDED entry, which counts the records that were due but never passed to the client. */
	void recordEnd() {
		JournalEntry e = new JournalEntry(JournalEntry.Kind.ENDED);
		e.producer = producer;
		e.instance = instanceIndex;
		e.sequence = nextIndex;
		while (schedule.current() != null && schedule.current().intended <= e.at) {
			schedule.advance();
			e.count++;
		}
		journal.append(e);
	}
}
