package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// kgoStickyBytes is how much kgo writes to a partition before it picks again
// (config.go defaultCfg: UniformBytesPartitioner(64<<10, true, true, nil)).
const kgoStickyBytes = 64 * unit.KiB

// A stickyPartition is the current destination of records without a key.
type stickyPartition struct {
	partition     int32 // AnyPartition before the first choice
	producedBytes unit.Bytes
}

// A partitionPicker chooses the partition of a record without a key, based on the client's current
// view of partitions and brokers. It updates only the sticky partition.
type partitionPicker struct {
	now             sim.Time
	client          scenario.Client
	partitioner     scenario.Partitioner
	config          *scenario.ProducerConfig
	knownPartitions int
	acc             *accumulator
	connections     *connections
	sticky          *stickyPartition
	rng             *rng.Stream
}

func (p *Producer) newPicker(now sim.Time) *partitionPicker {
	return &partitionPicker{now, p.client, p.partitioner, p.config, p.knownPartitions, &p.acc, &p.connections, &p.sticky, &p.rng}
}

// stickyPartitionJava returns the Java client's partition for the next record without a key
// (BuiltInPartitioner.peekCurrentPartitionInfo).
func (k *partitionPicker) stickyPartitionJava() int32 {
	if k.sticky.partition == AnyPartition || k.shouldSwitchEarly(k.sticky.partition) {
		*k.sticky = stickyPartition{partition: k.pickJava()}
	}
	return k.sticky.partition
}

// advanceSticky counts bytes written to the sticky partition and reports whether a new partition
// was picked. That happens after batch.size bytes if the last batch is complete, and always after
// twice as many (BuiltInPartitioner.updatePartitionInfo).
func (k *partitionPicker) advanceSticky(appended unit.Bytes, complete bool) bool {
	k.sticky.producedBytes += appended
	size := k.config.BatchSize
	if k.sticky.producedBytes >= size && complete || k.sticky.producedBytes >= 2*size {
		*k.sticky = stickyPartition{partition: k.pickJava()}
		return true
	}
	return false
}

// pickJava chooses the next partition: uniformly until every partition has had a batch, and then
// with a weight of (longest queue + 1 − its own queue), counted in batches
// (BuiltInPartitioner.nextPartition, updatePartitionLoadStats). Kafka uses the queue lengths last
// seen by its sender thread, whereas the model uses the current ones.
func (k *partitionPicker) pickJava() int32 {
	best := k.bestRank()
	adaptive := k.config.AdaptivePartitioner && k.acc.usedPartitions >= k.knownPartitions && k.acc.usedPartitions > 1
	count, longest, queued := k.queueStats(best, adaptive)
	if count == 0 { // every candidate partition is slow
		adaptive = false
		count, longest, queued = k.queueStats(best, adaptive)
	}
	total := count
	if adaptive {
		total = count*(longest+1) - queued
	}
	drawn := k.rng.IntN(total)
	for part := range k.knownPartitions {
		if k.rank(int32(part)) != best || adaptive && k.isSlow(int32(part)) {
			continue
		}
		weight := 1
		if adaptive {
			weight = longest + 1 - int(k.acc.partitions[part].queuedBatches)
		}
		if drawn -= weight; drawn < 0 {
			return int32(part)
		}
	}
	panic("producer: no partition was picked")
}

// queueStats returns the number of partitions with the given rank, their longest queue and their
// total queue length, in batches. If adaptive is set, it skips slow partitions.
func (k *partitionPicker) queueStats(rank int, adaptive bool) (count, longest, queued int) {
	for part := range k.knownPartitions {
		if k.rank(int32(part)) != rank || adaptive && k.isSlow(int32(part)) {
			continue
		}
		count++
		longest = max(longest, int(k.acc.partitions[part].queuedBatches))
		queued += int(k.acc.partitions[part].queuedBatches)
	}
	return count, longest, queued
}

// isSlow reports whether partitioner.availability.timeout.ms excludes a partition: the last time
// that a batch was ready for its leader, the leader had accepted nothing for longer than the
// timeout (RecordAccumulator.partitionReady, updateNodeLatencyStats). As in Kafka, preceding idle
// time counts.
func (k *partitionPicker) isSlow(part int32) bool {
	leader := k.acc.partitions[part].leader
	if k.config.AvailabilityTimeout == scenario.Forever || leader == kafka.NoBroker {
		return false
	}
	b := &k.connections.brokers[leader]
	last := b.readyAt
	if !k.acc.dirtyBrokers.has(int32(leader)) && k.acc.ready.intersects(k.acc.ledBy(leader)) {
		last = k.now // a send was attempted and the broker accepted nothing
	}
	return last.Sub(b.drainedAt) > k.config.AvailabilityTimeout
}

// stickyPartitionKgo returns kgo's partition for a record of the given size without a key. It picks
// again after every 64 KiB, with a weight of 1/(buffered records + 1) (partitioner.go
// PartitionByBackup). kgo stores an index into the writable partitions, so its choice shifts when
// any partition becomes writable or unwritable. The model keeps its choice unless the chosen
// partition itself becomes unwritable.
func (k *partitionPicker) stickyPartitionKgo(size unit.Bytes) int32 {
	s := k.sticky
	s.producedBytes += size
	if s.producedBytes >= kgoStickyBytes {
		*s = stickyPartition{partition: AnyPartition, producedBytes: size}
	}
	if s.partition == AnyPartition || k.shouldSwitchEarly(s.partition) {
		s.partition = k.pickKgo()
	}
	return s.partition
}

func (k *partitionPicker) pickKgo() int32 {
	best := k.bestRank()
	total := 0.0
	for part := range k.knownPartitions {
		if k.rank(int32(part)) == best {
			total += 1 / float64(k.acc.partitions[part].bufferedRecords+1)
		}
	}
	drawn := k.rng.Float64() * total
	last := AnyPartition
	for part := range k.knownPartitions {
		if k.rank(int32(part)) != best {
			continue
		}
		last = int32(part)
		if drawn -= 1 / float64(k.acc.partitions[part].bufferedRecords+1); drawn <= 0 {
			break
		}
	}
	return last
}

// isWritable reports whether the client considers a partition writable.
func (k *partitionPicker) isWritable(part int32) bool {
	q := &k.acc.partitions[part]
	return q.leader != kafka.NoBroker && !q.loadError
}

// unresponsiveThreshold is how long a request may go unanswered before the custom partitioners
// consider its broker unavailable. No real client has this setting. The value is above any healthy
// response time of the hardware profiles and below the shortest failover (7 s).
const unresponsiveThreshold = 500 * time.Millisecond

// maxPreferredQueueLength is the number of queued batches above which avoid_under_replicated
// prefers another in-sync partition. It allows only the batch being filled.
const maxPreferredQueueLength = 1

// isAvailable reports whether the client expects a prompt response for a record sent to the
// partition now: the partition has a leader, none of its batches is being retried, and the leader
// is neither unreachable nor unresponsive.
func (k *partitionPicker) isAvailable(part int32) bool {
	q := &k.acc.partitions[part]
	if !k.isWritable(part) || q.awaitingMetadata {
		return false
	}
	if head := q.queue.head; head != NoBatch && k.acc.batches[head].attempts > 0 {
		return false
	}
	return !k.connections.brokers[q.leader].isUnreachable() && k.connections.oldestRequestAge(k.now, q.leader) <= unresponsiveThreshold
}

// rank returns the partitioner's preference for a partition, where 0 is best. A record goes to one
// of the partitions with the best rank.
func (k *partitionPicker) rank(part int32) int {
	leaderless := 0
	if !k.isWritable(part) {
		leaderless = 1
	}
	switch k.partitioner {
	case scenario.DefaultPartitioner:
		return leaderless
	case scenario.AvoidUnavailable:
		if k.isAvailable(part) {
			return 0
		}
		return 1 + leaderless
	case scenario.AvoidUnderReplicated:
		q := &k.acc.partitions[part]
		switch {
		case !k.isAvailable(part):
			return 3 + leaderless
		case !q.inSync:
			return 2
		case q.queuedBatches > maxPreferredQueueLength:
			return 1
		}
		return 0
	}
	panic("producer: unknown partitioner")
}

func (k *partitionPicker) bestRank() int {
	best := k.rank(0)
	for part := 1; part < k.knownPartitions && best > 0; part++ {
		best = min(best, k.rank(int32(part)))
	}
	return best
}

// shouldSwitchEarly reports whether to leave the sticky partition before its byte limit. A custom
// partitioner switches to a better-ranked partition, kgo switches to one with a leader, and Java's
// default never switches.
func (k *partitionPicker) shouldSwitchEarly(part int32) bool {
	if k.client == scenario.Java && k.partitioner == scenario.DefaultPartitioner {
		return false
	}
	rank := k.rank(part)
	return rank > 0 && k.bestRank() < rank
}
