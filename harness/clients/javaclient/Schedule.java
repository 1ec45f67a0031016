package kafkasim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** The records of one producer instance. They are read as they become due, because millions do not fit in the heap. */
final class Schedule {
	private static final int BUFFERED_ENTRIES = 1024;

	private final FileChannel file;
	private final ByteBuffer buffer = ByteBuffer.allocate(BUFFERED_ENTRIES * JournalEntry.SIZE).order(ByteOrder.LITTLE_ENDIAN).flip();
	private JournalEntry current;

	Schedule(String path) {
		try {
			file = FileChannel.open(Path.of(path));
		} catch (IOException failure) {
			throw new UncheckedIOException(failure);
		}
		advance();
	}

	/** Returns the next record to send, or null after the last one. */
	JournalEntry current() {
		return current;
	}

	void advance() {
		if (buffer.remaining() < JournalEntry.SIZE) {
			refill();
		}
		current = buffer.remaining() < JournalEntry.SIZE ? null : new JournalEntry(buffer);
	}

	private void refill() {
		try {
			file.read(buffer.compact());
			buffer.flip();
		} catch (IOException failure) {
			throw new UncheckedIOException(failure);
		}
	}
}
