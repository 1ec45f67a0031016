package kafkasim;

import java.nio.ByteBuffer;

/** One event in the journal, in the binary layout of harness/journal (entry.go, file.go), which documents the fields. */
final class JournalEntry {
	/** The order must match harness/journal, where the values start at 1. */
	enum Kind {
		READY, SENT, ACKED, FAILED, ASSIGNED, REVOKED, LOST, POLLED, PROCESSED, COMMITTED, ENDED, ADMITTED, COMMIT_FAILED, RESET,
		LEAVING, FETCHED, USED, REQUESTED, REPLIED, THREAD_ACQUIRED, THREAD_RELEASED, PUBLISHED, WINDOW_UPDATED, LATE,
		PROCESSING_FAILED
	}

	static final int SIZE = 64;

	Kind kind;
	int code;
	int producer;
	int instance;
	int topic;
	int partition;
	int count;
	int generation;
	long at;
	long sequence;
	long intended;
	long offset;
	long late;

	JournalEntry(Kind kind) {
		this.kind = kind;
		at = Clock.now();
	}

	/** Creates an entry that refers to the same record as another entry. */
	JournalEntry(Kind kind, JournalEntry other) {
		this(kind);
		producer = other.producer;
		instance = other.instance;
		topic = other.topic;
		sequence = other.sequence;
		intended = other.intended;
	}

	/** Creates an entry that refers to the record with the given value, which has the format of harness/load (value.go). */
	JournalEntry(Kind kind, byte[] recordValue) {
		this(kind);
		ByteBuffer value = ByteBuffer.wrap(recordValue).position(4);
		producer = value.getShort();
		instance = value.getShort();
		sequence = value.getLong();
		intended = value.getLong();
	}

	JournalEntry(ByteBuffer from) {
		kind = Kind.values()[from.get() - 1];
		from.get();
		code = from.getShort();
		producer = from.getShort() & 0xffff;
		instance = from.getShort() & 0xffff;
		topic = from.getShort() & 0xffff;
		from.getShort();
		partition = from.getInt();
		count = from.getInt();
		generation = from.getInt();
		at = from.getLong();
		sequence = from.getLong();
		intended = from.getLong();
		offset = from.getLong();
		late = from.getLong();
	}

	void writeTo(ByteBuffer to) {
		to.put((byte) (kind.ordinal() + 1)).put((byte) 0).putShort((short) code).putShort((short) producer).putShort((short) instance)
			.putShort((short) topic).putShort((short) 0).putInt(partition).putInt(count).putInt(generation)
			.putLong(at).putLong(sequence).putLong(intended).putLong(offset).putLong(late);
	}
}
