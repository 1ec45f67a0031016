package kafkasim;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The event log of this process. Each entry is a separate write call, so no entry is lost if the process is killed. */
final class Journal {
	private final FileChannel file;
	private final ByteBuffer buffer = ByteBuffer.allocateDirect(JournalEntry.SIZE).order(ByteOrder.LITTLE_ENDIAN);

	/** Opens a journal for appending. The file must already contain its header. */
	Journal(String path) throws IOException {
		file = FileChannel.open(Path.of(path), StandardOpenOption.APPEND);
	}

	synchronized void append(JournalEntry e) {
		buffer.clear();
		e.writeTo(buffer);
		buffer.flip();
		try {
			file.write(buffer);
		} catch (IOException failure) {
			Main.abort(failure);
		}
	}
}
