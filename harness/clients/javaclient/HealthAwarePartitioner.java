package kafkasim;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;

/**
 * The partitioners avoid_unavailable and avoid_under_replicated of models/kafka/producer/partitioner.go. The client hides
 * its connections, so a leader counts as unavailable only once a record has waited too long for it.
 */
final class HealthAwarePartitioner {
	/** The states of a partition, from the most to the least preferred. */
	private enum Health { HEALTHY, BACKLOGGED, UNDER_REPLICATED, UNAVAILABLE, LEADERLESS }

	/** The records of a partition that have been sent, and have no outcome yet. */
	private static final class Pending {
		long bytes;
		long lastProgress;
	}

	private final Plan.Partitioner settings;
	private final SplittableRandom random = new SplittableRandom();
	private final Map<Integer, Pending> pendingByPartition = new HashMap<>();
	private int stickyPartition = -1;
	private long stickyBytes;

	HealthAwarePartitioner(Plan.Partitioner settings) {
		this.settings = settings;
	}

	/** Returns the partition of the next record. It changes after a batch, or as soon as another one is healthier. */
	synchronized int choose(List<PartitionInfo> partitions, int bytes) {
		List<Integer> candidates = healthiest(partitions);
		if (stickyBytes >= settings.batchBytes() || !candidates.contains(stickyPartition)) {
			stickyPartition = candidates.get(random.nextInt(candidates.size()));
			stickyBytes = 0;
		}
		stickyBytes += bytes;
		Pending pending = pendingOf(stickyPartition);
		if (pending.bytes == 0) {
			pending.lastProgress = Clock.now();
		}
		pending.bytes += bytes;
		return stickyPartition;
	}

	/** Notes that a record was acknowledged or has failed. */
	synchronized void complete(int partition, int bytes) {
		Pending pending = pendingOf(partition);
		pending.bytes -= bytes;
		pending.lastProgress = Clock.now();
	}

	private List<Integer> healthiest(List<PartitionInfo> partitions) {
		long oldestAllowed = Clock.now() - settings.maxStallNanos();
		Set<Node> stalledLeaders = new HashSet<>();
		for (PartitionInfo p : partitions) {
			Pending pending = pendingOf(p.partition());
			if (pending.bytes > 0 && pending.lastProgress < oldestAllowed) {
				stalledLeaders.add(p.leader());
			}
		}
		Health best = Collections.min(partitions.stream().map(p -> healthOf(p, stalledLeaders)).toList());
		return partitions.stream().filter(p -> healthOf(p, stalledLeaders) == best).map(PartitionInfo::partition).toList();
	}

	private Health healthOf(PartitionInfo p, Set<Node> stalledLeaders) {
		if (p.leader() == null) {
			return Health.LEADERLESS;
		}
		if (stalledLeaders.contains(p.leader())) {
			return Health.UNAVAILABLE;
		}
		if (!settings.avoidsUnderReplicated()) {
			return Health.HEALTHY;
		}
		if (p.inSyncReplicas().length < p.replicas().length) {
			return Health.UNDER_REPLICATED;
		}
		return pendingOf(p.partition()).bytes > settings.batchBytes() ? Health.BACKLOGGED : Health.HEALTHY;
	}

	private Pending pendingOf(int partition) {
		return pendingByPartition.computeIfAbsent(partition, unused -> new Pending());
	}
}
