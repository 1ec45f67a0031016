package kafkasim;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Runs all instances of one producer. */
final class ProducerWorkload implements Main.Workload {
	private static final String DEFAULT_MAX_BLOCK_MILLIS = ProducerConfig.configDef().defaultValues().get(ProducerConfig.MAX_BLOCK_MS_CONFIG).toString();

	private final Journal journal;
	private final List<ProducerInstance> instances = new ArrayList<>();
	private final boolean transactional;
	private volatile boolean stopping;

	ProducerWorkload(Plan plan, Journal journal) {
		this.journal = journal;
		transactional = plan.transactionNanos() > 0;
		for (var settings : plan.clientConfigs()) {
			var client = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
			long maxBlockMillis = Long.parseLong(String.valueOf(settings.getOrDefault(ProducerConfig.MAX_BLOCK_MS_CONFIG, DEFAULT_MAX_BLOCK_MILLIS)));
			instances.add(new ProducerInstance(client, maxBlockMillis, instances.size(), plan, journal, () -> stopping));
		}
	}

	@Override
	public void run() throws InterruptedException {
		List<Thread> generators = new ArrayList<>();
		for (ProducerInstance instance : instances) {
			generators.add(new Thread(instance::generate));
		}
		for (Thread thread : generators) {
			thread.setUncaughtExceptionHandler((failedThread, failure) -> Main.abort(failure));
			thread.start();
		}
		instances.forEach(ProducerInstance::connect);
		Main.reportReady(journal);
		synchronized (this) {
			while (!stopping) {
				wait();
			}
		}
		journal.append(Main.usageEntry(instances.stream().mapToDouble(ProducerInstance::requestCount).sum()));
		journal.append(new JournalEntry(JournalEntry.Kind.LEAVING));
		for (int i = 0; transactional && i < generators.size(); i++) {
			generators.get(i).join(); // wait for its last transaction to end
		}
		instances.parallelStream().forEach(ProducerInstance::close);
		for (Thread thread : generators) {
			thread.join();
		}
		instances.forEach(ProducerInstance::recordEnd);
	}

	@Override
	public synchronized void stop() {
		stopping = true;
		notifyAll();
	}
}
