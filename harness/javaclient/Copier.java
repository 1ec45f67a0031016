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

/** Writes what a member makes of the records that it reads, one for each: in transactions, or as they come. */
final class Copier {
	private final Plan plan;
	private final Journal journal;
	private final KafkaProducer<byte[], byte[]> client;
	private final boolean transacts;
	private final Map<TopicPartition, OffsetAndMetadata> worked = new HashMap<>();
	private long sequence;
	private long ends;

	Copier(Plan plan, Journal journal) {
		this.plan = plan;
		this.journal = journal;
		sequence = plan.copies().first();
		client = new KafkaProducer<>(plan.copies().settings(), new ByteArraySerializer(), new ByteArraySerializer());
		transacts = plan.copies().every() > 0;
		if (transacts) {
			client.initTransactions();
		}
	}

	/** How long the member may wait for records. */
	Duration patience() {
		if (!transacts) {
			return Member.POLL;
		}
		return Duration.ofNanos(ends == 0 ? plan.copies().every() : Math.max(0, ends - Clock.now()));
	}

	/** Writes a copy of each record, which begins a transaction where none is open. */
	void copy(ConsumerRecords<byte[], byte[]> records) {
		if (records.isEmpty()) {
			return;
		}
		if (transacts && ends == 0) {
			client.beginTransaction();
			ends = Clock.now() + plan.copies().every();
		}
		for (ConsumerRecord<byte[], byte[]> record : records) {
			copy(record);
			worked.put(new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
		}
		if (!transacts) {
			client.flush(); // no position is committed before what it stands for is written
		}
	}

	private void copy(ConsumerRecord<byte[], byte[]> from) {
		Entry sent = new Entry(Entry.Kind.SENT);
		sent.producer = plan.copies().producer();
		sent.instance = plan.copies().instance();
		sent.sequence = sequence++;
		sent.intended = sent.at;
		sent.topic = plan.topics().indexOf(from.topic());
		sent.partition = from.partition();
		sent.offset = from.offset();
		journal.append(sent);
		ByteBuffer value = ByteBuffer.wrap(from.value().clone());
		value.position(4).putShort((short) sent.producer).putShort((short) sent.instance).putLong(sent.sequence).putLong(sent.intended);
		client.send(new ProducerRecord<>(plan.copies().topic(), from.key(), value.array()), (where, failure) -> {
			Entry e = new Entry(failure == null ? Entry.Kind.ACKED : Entry.Kind.FAILED, sent);
			e.topic = plan.topics().indexOf(plan.copies().topic());
			e.partition = where == null ? -1 : where.partition();
			if (failure == null) {
				e.offset = where.offset();
			} else {
				e.code = Errors.forException(failure).code();
			}
			journal.append(e);
		});
	}

	/** Whether the open transaction is to end. */
	boolean due() {
		return ends > 0 && Clock.now() >= ends;
	}

	/** Commits what the member has read and written since the last time. If that cannot be, it begins again where its group is. */
	void end(KafkaConsumer<byte[], byte[]> member) {
		if (ends == 0) {
			return;
		}
		int code = 0;
		try {
			client.sendOffsetsToTransaction(worked, member.groupMetadata());
			commit(client);
		} catch (KafkaException refused) {
			code = Errors.forException(refused).code();
			client.abortTransaction(); // which ends the process if the producer is fenced
			member.committed(member.assignment()).forEach((at, position) -> {
				if (position != null) {
					member.seek(at, position);
				}
			});
		}
		for (var at : worked.entrySet()) {
			Entry e = new Entry(code == 0 ? Entry.Kind.COMMITTED : Entry.Kind.COMMIT_FAILED);
			e.topic = plan.topics().indexOf(at.getKey().topic());
			e.partition = at.getKey().partition();
			e.offset = at.getValue().offset();
			e.generation = member.groupMetadata().generationId();
			e.code = code;
			journal.append(e);
		}
		worked.clear();
		ends = 0;
	}

	/** A commit that takes long has not failed, and is waited for again. */
	static void commit(KafkaProducer<byte[], byte[]> client) {
		while (true) {
			try {
				client.commitTransaction();
				return;
			} catch (TimeoutException again) {
				// The coordinator is away.
			}
		}
	}

	void close() {
		client.close();
	}
}
