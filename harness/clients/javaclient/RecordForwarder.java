package kafkasim;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Produces one output record for each record that a consumer reads, with or without transactions. */
final class RecordForwarder {
	private final Plan plan;
	private final Journal journal;
	private final KafkaProducer<byte[], byte[]> client;
	private final boolean transactional;
	private final Map<TopicPartition, OffsetAndMetadata> pendingOffsets = new HashMap<>();
	private long sequence;
	private long commitDeadline;

	RecordForwarder(Plan plan, Journal journal) {
		this.plan = plan;
		this.journal = journal;
		sequence = plan.output().firstSequence();
		client = new KafkaProducer<>(plan.output().settings(), new ByteArraySerializer(), new ByteArraySerializer());
		transactional = plan.output().transactionNanos() > 0;
		if (transactional) {
			client.initTransactions();
		}
	}

	/** Returns how long the consumer may block in poll without delaying the next transaction commit. */
	Duration pollTimeout() {
		if (!transactional) {
			return ConsumerInstance.POLL_TIMEOUT;
		}
		return Duration.ofNanos(commitDeadline == 0 ? plan.output().transactionNanos() : Math.max(0, commitDeadline - Clock.now()));
	}

	/** Produces a copy of each record. A transactional producer first begins a transaction if none is open. */
	void forward(ConsumerRecords<byte[], byte[]> records) {
		if (records.isEmpty()) {
			return;
		}
		if (transactional && commitDeadline == 0) {
			client.beginTransaction();
			commitDeadline = Clock.now() + plan.output().transactionNanos();
		}
		for (ConsumerRecord<byte[], byte[]> record : records) {
			forward(record);
			pendingOffsets.put(new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
		}
		if (!transactional) {
			client.flush(); // the output must be written before the input offsets are committed
		}
	}

	private void forward(ConsumerRecord<byte[], byte[]> source) {
		JournalEntry sent = new JournalEntry(JournalEntry.Kind.SENT);
		sent.producer = plan.output().producer();
		sent.instance = plan.output().instance();
		sent.sequence = sequence++;
		sent.intended = sent.at;
		sent.topic = plan.topics().indexOf(source.topic());
		sent.partition = source.partition();
		sent.offset = source.offset();
		journal.append(sent);
		ByteBuffer value = ByteBuffer.wrap(source.value().clone());
		value.position(4).putShort((short) sent.producer).putShort((short) sent.instance).putLong(sent.sequence).putLong(sent.intended);
		client.send(new ProducerRecord<>(plan.output().topic(), source.key(), value.array()), (metadata, failure) -> {
			JournalEntry e = new JournalEntry(failure == null ? JournalEntry.Kind.ACKED : JournalEntry.Kind.FAILED, sent);
			e.topic = plan.topics().indexOf(plan.output().topic());
			e.partition = metadata == null ? -1 : metadata.partition();
			if (failure == null) {
				e.offset = metadata.offset();
			} else {
				e.code = Errors.forException(failure).code();
			}
			journal.append(e);
		});
	}

	/** Reports whether a transaction is open and has reached its commit deadline. */
	boolean isCommitDue() {
		return commitDeadline > 0 && Clock.now() >= commitDeadline;
	}

	/** Commits the open transaction with the consumed offsets. If that fails, aborts it and seeks back to the committed offsets. */
	void endTransaction(KafkaConsumer<byte[], byte[]> consumer) {
		if (commitDeadline == 0) {
			return;
		}
		int code = 0;
		try {
			client.sendOffsetsToTransaction(pendingOffsets, consumer.groupMetadata());
			commitWithRetry(client);
		} catch (KafkaException failure) {
			code = Errors.forException(failure).code();
			client.abortTransaction(); // throws, and so ends the process, if the producer is fenced
			consumer.committed(consumer.assignment()).forEach((partition, position) -> {
				if (position != null) {
					consumer.seek(partition, position);
				}
			});
		}
		for (var pending : pendingOffsets.entrySet()) {
			JournalEntry e = new JournalEntry(code == 0 ? JournalEntry.Kind.COMMITTED : JournalEntry.Kind.COMMIT_FAILED);
			e.topic = plan.topics().indexOf(pending.getKey().topic());
			e.partition = pending.getKey().partition();
			e.offset = pending.getValue().offset();
			e.generation = consumer.groupMetadata().generationId();
			e.code = code;
			journal.append(e);
		}
		pendingOffsets.clear();
		commitDeadline = 0;
	}

	/** Commits the transaction. A timeout does not mean that the commit failed, so the call is retried. */
	static void commitWithRetry(KafkaProducer<byte[], byte[]> client) {
		while (true) {
			try {
				client.commitTransaction();
				return;
			} catch (TimeoutException timeout) {
				// The transaction coordinator is unavailable.
			}
		}
	}

	void close() {
		client.close();
	}
}
