package kafkasim;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A member of a group: a client, and the application that polls it. */
final class Member implements Main.Clients, ConsumerRebalanceListener {
	/** The name of a setting by which the client's interceptor finds the member. */
	private static final String SELF = "kafkasim.member";
	/** What the log has lost, as harness/journal names it. */
	private static final int DATA_LOSS = -107;
	/** The timeout of a poll, as the simulated application has it: for so long one that finds no coordinator fetches nothing. */
	static final Duration POLL = Duration.ofMillis(100);

	private final Plan plan;
	private final Journal journal;
	private final Work work;
	private final CompletableFuture<KafkaConsumer<byte[], byte[]>> started = new CompletableFuture<>();
	private final Map<TopicPartition, Long> positions = new HashMap<>();
	private KafkaConsumer<byte[], byte[]> client;
	private Copier copier;
	private volatile int generation;

	Member(Plan plan, Journal journal) {
		this.plan = plan;
		this.journal = journal;
		work = new Work(plan, journal);
	}

	@Override
	public void run() {
		if (plan.since() == 0) {
			Clock.until(plan.begins(), () -> false);
		}
		Map<String, Object> settings = new HashMap<>(plan.clients().get(0));
		settings.put("interceptor.classes", List.of(Commits.class.getName()));
		settings.put(SELF, this);
		client = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
		started.complete(client);
		copier = plan.copies() == null ? null : new Copier(plan, journal);
		try {
			connect();
			// A member that starts again makes its client within its startup: loading the classes takes seconds.
			Clock.until(plan.begins(), () -> false);
			Main.ready(journal);
			client.subscribe(plan.reads(), this);
			while (true) {
				poll();
			}
		} catch (WakeupException leaving) {
			journal.append(Main.used(requests()));
			journal.append(new Entry(Entry.Kind.LEAVING));
		}
		commit("after");
		if (copier != null) {
			copier.end(client);
		}
		client.close();
		if (copier != null) {
			copier.close();
		}
		journal.append(new Entry(Entry.Kind.ENDED));
	}

	@Override
	public void leave() {
		started.join().wakeup();
	}

	@Override
	public void slow(double factor) {
		work.slow(factor);
	}

	private void connect() {
		while (true) {
			try {
				client.partitionsFor(plan.reads().get(0));
				return;
			} catch (TimeoutException nobody) {
				// It is asked again until a broker answers.
			}
		}
	}

	private void poll() {
		long asked = Clock.now();
		ConsumerRecords<byte[], byte[]> records = client.poll(copier == null ? POLL : copier.patience());
		long began = Clock.now();
		for (TopicPartition at : records.partitions()) {
			polled(at, records.records(at), began);
		}
		if (!commit("before") && plan.waits()) {
			records = handBack(records);
		}
		work.on(records, began, began - asked);
		if (copier != null) {
			copier.copy(records);
			if (copier.due()) {
				copier.end(client);
			}
		}
		commit("after");
	}

	/** Does without a poll, which this member or the next owner of its partitions gets again. */
	private ConsumerRecords<byte[], byte[]> handBack(ConsumerRecords<byte[], byte[]> records) {
		for (TopicPartition at : records.partitions()) {
			if (positions.remove(at) != null) {
				client.seek(at, records.records(at).get(0).offset());
			}
		}
		return ConsumerRecords.empty();
	}

	/** Notes what the application was handed of a partition, and before it that the log had ended below the position. */
	private void polled(TopicPartition at, List<ConsumerRecord<byte[], byte[]>> records, long began) {
		long first = records.get(0).offset();
		Long position = positions.put(at, records.get(records.size() - 1).offset() + 1);
		if (position != null && first < position) {
			Entry reset = entry(Entry.Kind.RESET, at);
			reset.code = DATA_LOSS;
			reset.offset = first;
			reset.count = (int) (position - first);
			journal.append(reset);
		}
		Entry polled = entry(Entry.Kind.POLLED, at);
		polled.at = began;
		polled.offset = first;
		polled.count = records.size();
		journal.append(polled);
	}

	/** Commits what the client has handed out, if the application does so at this point; false: it was refused. */
	private boolean commit(String point) {
		if (!plan.commits().equals(point) || positions.isEmpty()) {
			return true;
		}
		try {
			client.commitSync();
			return true;
		} catch (WakeupException leaving) {
			throw leaving;
		} catch (KafkaException refused) {
			positions.forEach((at, offset) -> {
				Entry e = entry(Entry.Kind.COMMIT_FAILED, at);
				e.generation = generation;
				e.offset = offset;
				e.code = Errors.forException(refused).code();
				journal.append(e);
			});
			return false;
		}
	}

	private Entry entry(Entry.Kind kind, TopicPartition at) {
		Entry e = new Entry(kind);
		e.topic = plan.topics().indexOf(at.topic());
		e.partition = at.partition();
		return e;
	}

	@Override
	public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
		generation = client.groupMetadata().generationId();
		owns(Entry.Kind.ASSIGNED, partitions);
		System.out.println("joined");
	}

	@Override
	public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
		if (copier != null) {
			copier.end(client);
		}
		owns(Entry.Kind.REVOKED, partitions);
	}

	@Override
	public void onPartitionsLost(Collection<TopicPartition> partitions) {
		owns(Entry.Kind.LOST, partitions);
	}

	private void owns(Entry.Kind kind, Collection<TopicPartition> partitions) {
		for (TopicPartition at : partitions) {
			positions.remove(at);
			Entry e = entry(kind, at);
			e.generation = generation;
			journal.append(e);
		}
	}

	private double requests() {
		return client.metrics().values().stream().filter(m -> m.metricName().name().equals("request-total") && m.metricName().group().equals("consumer-metrics"))
			.mapToDouble(m -> (double) m.metricValue()).sum();
	}

	/** Hears of the positions that the group has taken, whoever has committed them. */
	public static final class Commits implements ConsumerInterceptor<byte[], byte[]> {
		private Member member;

		@Override
		public void configure(Map<String, ?> settings) {
			member = (Member) settings.get(SELF);
		}

		@Override
		public ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
			return records;
		}

		@Override
		public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
			offsets.forEach((at, position) -> {
				Entry e = member.entry(Entry.Kind.COMMITTED, at);
				e.generation = member.generation;
				e.offset = position.offset();
				member.journal.append(e);
			});
		}

		@Override
		public void close() {}
	}
}
