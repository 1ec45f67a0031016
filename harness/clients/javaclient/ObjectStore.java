package kafkasim;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.server.log.remote.storage.LocalTieredStorage;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/**
 * The brokers' plugin for tiered storage. Kafka's LocalTieredStorage keeps the segments in a directory that all brokers
 * share. This class adds the scenario's latency, throughput and outages, and logs each transfer. The files that it shares
 * with the harness are described in harness/cluster/object_store.go.
 */
public final class ObjectStore implements RemoteStorageManager {
	private final LocalTieredStorage storage = new LocalTieredStorage();
	private Path directory;
	private long latencyNanos;
	private double nanosPerByte;

	@Override
	public void configure(Map<String, ?> settings) {
		storage.configure(settings);
		directory = Path.of((String) settings.get(LocalTieredStorage.STORAGE_DIR_CONFIG));
		latencyNanos = Long.parseLong((String) settings.get("latency.ns"));
		nanosPerByte = 1e9 / Double.parseDouble((String) settings.get("bytes.per.second"));
	}

	@Override
	public Optional<RemoteLogSegmentMetadata.CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData data)
			throws RemoteStorageException {
		awaitResponse(segment.segmentSizeInBytes());
		Optional<RemoteLogSegmentMetadata.CustomMetadata> metadata = storage.copyLogSegmentData(segment, data);
		logTransfer("upload", segment, segment.segmentSizeInBytes());
		return metadata;
	}

	@Override
	public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
		return fetchLogSegment(segment, start, segment.segmentSizeInBytes());
	}

	@Override
	public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end) throws RemoteStorageException {
		awaitResponse(0);
		return new FilterInputStream(storage.fetchLogSegment(segment, start, end)) {
			private long bytesRead;

			@Override
			public int read(byte[] buffer, int offset, int length) throws IOException {
				int count = super.read(buffer, offset, length);
				if (count > 0) {
					bytesRead += count;
					delay(count * nanosPerByte);
				}
				return count;
			}

			@Override
			public void close() throws IOException {
				super.close();
				logTransfer("read", segment, bytesRead);
				bytesRead = 0;
			}
		};
	}

	@Override
	public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
		awaitResponse(0);
		return storage.fetchIndex(segment, type);
	}

	@Override
	public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
		awaitResponse(0);
		storage.deleteLogSegmentData(segment);
		logTransfer("delete", segment, segment.segmentSizeInBytes());
	}

	@Override
	public void close() {
		storage.close();
	}

	/** Waits as long as a request that carries the given bytes takes. It fails if the store is down at its start or end. */
	private void awaitResponse(long bytes) throws RemoteStorageException {
		checkAvailable();
		delay(latencyNanos + bytes * nanosPerByte);
		checkAvailable();
	}

	private void checkAvailable() throws RemoteStorageException {
		if (directory.resolve("outages").toFile().length() > 0) {
			throw new RemoteStorageException("injected object_store_outage");
		}
	}

	private void delay(double nanos) {
		if (Files.exists(directory.resolve("unthrottled"))) {
			return;
		}
		long end = System.nanoTime() + (long) nanos;
		while (end - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
			LockSupport.parkNanos(end - System.nanoTime());
		}
	}

	private void logTransfer(String operation, RemoteLogSegmentMetadata segment, long bytes) {
		String line = System.currentTimeMillis() + " " + operation + " " + segment.remoteLogSegmentId().id() + " " + bytes + "\n";
		try {
			Files.writeString(directory.resolve("transfers"), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
		} catch (IOException failure) {
			throw new UncheckedIOException(failure);
		}
	}
}
