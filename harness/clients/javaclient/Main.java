package kafkasim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;

/**
 * The client process of a measured run that uses the Kafka Java client; harness/load is the franz-go equivalent. Its
 * argument is the path of a plan file. It prints "ready" when its clients are connected, and executes JSON commands
 * from stdin until stdin is closed.
 */
public final class Main {
	/** The Kafka clients that one process runs. */
	interface Workload {
		/** Runs until stop is called, then shuts down gracefully. */
		void run() throws Exception;

		void stop();

		/** Multiplies the processing time of every record started from now on by factor. */
		default void setSlowdown(double factor) {}
	}

	/** The CPU time used before the clients were ready. It is subtracted so that JVM startup does not count as the clients' cost. */
	private static volatile long cpuNanosAtReady;

	private Main() {}

	public static void main(String[] arguments) throws IOException {
		ObjectMapper json = new ObjectMapper();
		Plan plan = json.readValue(new File(arguments[0]), Plan.class);
		Journal journal = new Journal(plan.journal());
		Workload workload = newWorkload(plan, journal);
		new Thread(() -> {
			try {
				workload.run();
				Runtime.getRuntime().halt(0);
			} catch (Exception | Error failure) {
				abort(failure);
			}
		}).start();
		BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
		for (String line = commands.readLine(); line != null; line = commands.readLine()) {
			JsonNode command = json.readTree(line);
			if (command.has("slow")) {
				workload.setSlowdown(command.get("slow").asDouble());
			}
			if (command.path("leave").asBoolean()) {
				workload.stop();
			}
		}
		abort(new IOException("whoever gave the commands is gone"));
	}

	private static Workload newWorkload(Plan plan, Journal journal) {
		if (plan.schedules() != null) {
			return new ProducerWorkload(plan, journal);
		}
		if (plan.mirror() != null) {
			return new MirrorInstance(plan, journal);
		}
		if (plan.share() != null) {
			return newOptionalWorkload("ShareConsumerInstance", plan, journal);
		}
		return plan.windows() == null ? new ConsumerInstance(plan, journal) : newOptionalWorkload("StreamsInstance", plan, journal);
	}

	/** Creates a workload whose class the Dockerfile leaves out for older Kafka versions. */
	private static Workload newOptionalWorkload(String name, Plan plan, Journal journal) {
		try {
			return (Workload) Class.forName("kafkasim." + name).getDeclaredConstructor(Plan.class, Journal.class).newInstance(plan, journal);
		} catch (ReflectiveOperationException failure) {
			throw new IllegalStateException(failure);
		}
	}

	/** Reports to the journal and to the parent process that the clients are ready. */
	static void reportReady(Journal journal) {
		cpuNanosAtReady = cpuNanos();
		journal.append(new JournalEntry(JournalEntry.Kind.READY));
		System.out.println("ready");
	}

	/** Returns an entry with the CPU time used since the clients were ready and the number of requests they have sent. */
	static JournalEntry usageEntry(double requestCount) {
		JournalEntry e = new JournalEntry(JournalEntry.Kind.USED);
		e.offset = cpuNanos() - cpuNanosAtReady;
		e.count = (int) requestCount;
		return e;
	}

	private static long cpuNanos() {
		return ProcessHandle.current().info().totalCpuDuration().map(Duration::toNanos).orElse(0L);
	}

	/** Prints the failure and halts the process immediately. */
	static void abort(Throwable failure) {
		failure.printStackTrace();
		Runtime.getRuntime().halt(1);
	}
}
