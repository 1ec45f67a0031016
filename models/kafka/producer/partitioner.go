package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// KgoBytesPerStickyPartition is how much kgo writes to a partition before it picks again
// (config.go defaultCfg: UniformBytesPartitioner(64<<10, true, true, nil)).
const KgoBytesPerStickyPartition = 64 * unit.KiB

// A stickyPartition is the current destination of records without a key.
type stickyPartition struct {
	partition     int32 // partition that currently receives records without a key; AnyPartition before the first choice
	producedBytes unit.Bytes
	expiresAt     sim.Time // when librdkafka picks the next partition
}

// A partitionPicker chooses the partition of a record without a key, based on the client's current
// view of partitions and brokers. It updates only the sticky partition.
type partitionPicker struct {
	now                 sim.Time
	keyless             clientrules.KeylessPolicy
	partitioner         scenario.Partitioner
	config              *scenario.ProducerConfig
	knownPartitionCount int
	acc                 *accumulator
	connections         *connections
	stickyPartition     *stickyPartition
	rng                 *rng.Stream
}

func (p *Producer) newPartitionPicker(now sim.Time) *partitionPicker {
	return &partitionPicker{
		now, p.rules.Keyless, p.partitioner, p.config, p.knownPartitionCount, &p.acc, &p.connections,
		&p.stickyPartition, &p.rng,
	}
}

// stickyPartitionJava returns the Java client's partition for the next record without a key
// (BuiltInPartitioner.peekCurrentPartitionInfo).
func (p *partitionPicker) stickyPartitionJava() int32 {
	if p.stickyPartition.partition == AnyPartition || p.shouldLeaveStickyPartitionEarly(p.stickyPartition.partition) {
		*p.stickyPartition = stickyPartition{partition: p.pickPartitionJava()}
	}
	return p.stickyPartition.partition
}

// updateStickyPartition counts bytes written to the sticky partition and reports whether a new
// partition was picked. The partition changes after batch.size bytes if its last batch is full, and
// after 2 × batch.size bytes in any case (BuiltInPartitioner.updatePartitionInfo).
func (p *partitionPicker) updateStickyPartition(appended unit.Bytes, complete bool) bool {
	p.stickyPartition.producedBytes += appended
	size := p.config.BatchSize
	if (p.stickyPartition.producedBytes >= size && complete) || p.stickyPartition.producedBytes >= 2*size {
		*p.stickyPartition = stickyPartition{partition: p.pickPartitionJava()}
		return true
	}
	return false
}

// pickPartitionJava chooses the Java client's next sticky partition
// (BuiltInPartitioner.nextPartition, updatePartitionLoadStats). The choice is uniform until every
// partition has had a batch. After that, the adaptive partitioner gives each partition the weight
// (longest queue + 1 − its own queue), counted in batches. Kafka uses the queue lengths last seen
// by its sender thread, whereas the model uses the current ones.
func (p *partitionPicker) pickPartitionJava() int32 {
	adaptive := p.config.AdaptivePartitioner && p.acc.usedPartitionCount >= p.knownPartitionCount &&
		p.acc.usedPartitionCount > 1
	if p.partitioner == scenario.DefaultPartitioner && p.config.AvailabilityTimeout == scenario.Forever &&
		!p.acc.leaderlessPartitions.intersects(p.acc.allPartitions) {
		return p.pickAmongAllPartitions(adaptive)
	}
	best := p.bestPreferenceRank()
	count, longest, queued := p.queueStats(best, adaptive)
	// Pick uniformly instead, because every candidate partition exceeds partitioner.availability.timeout.ms.
	if count == 0 {
		adaptive = false
		count, longest, queued = p.queueStats(best, adaptive)
	}
	total := count
	if adaptive {
		total = count*(longest+1) - queued
	}
	drawn := p.rng.IntN(total)
	for partition := range p.knownPartitionCount {
		if p.preferenceRank(int32(partition)) != best || (adaptive && p.exceedsAvailabilityTimeout(int32(partition))) {
			continue
		}
		weight := 1
		if adaptive {
			weight = longest + 1 - int(p.acc.partitions[partition].queuedBatchCount)
		}
		drawn -= weight
		if drawn < 0 {
			return int32(partition)
		}
	}
	panic("producer: no partition was picked")
}

// pickAmongAllPartitions makes the choice of pickPartitionJava if every partition is a candidate. It visits only
// those that have a queue.
func (p *partitionPicker) pickAmongAllPartitions(adaptive bool) int32 {
	if !adaptive {
		return int32(p.rng.IntN(p.knownPartitionCount))
	}
	nonEmpty := p.acc.nonEmptyPartitions
	fullWeight := 1
	queued := 0
	for partition := range nonEmpty.commonMembers(nonEmpty, 0) {
		length := int(p.acc.partitions[partition].queuedBatchCount)
		fullWeight = max(fullWeight, length+1)
		queued += length
	}
	// Each partition has fullWeight consecutive numbers. Skip as many of its last ones as it has batches.
	drawn := p.rng.IntN(p.knownPartitionCount*fullWeight - queued)
	for partition := range nonEmpty.commonMembers(nonEmpty, 0) {
		length := int(p.acc.partitions[partition].queuedBatchCount)
		if drawn < int(partition+1)*fullWeight-length {
			break
		}
		drawn += length
	}
	return int32(drawn / fullWeight)
}

// queueStats returns the number of partitions with the given preference rank, their longest queue
// and their total queue length, in batches. If adaptive is set, it skips partitions that exceed
// partitioner.availability.timeout.ms.
func (p *partitionPicker) queueStats(rank int, adaptive bool) (count, longest, queued int) {
	for partition := range p.knownPartitionCount {
		if p.preferenceRank(int32(partition)) != rank || (adaptive && p.exceedsAvailabilityTimeout(int32(partition))) {
			continue
		}
		count++
		longest = max(longest, int(p.acc.partitions[partition].queuedBatchCount))
		queued += int(p.acc.partitions[partition].queuedBatchCount)
	}
	return count, longest, queued
}

// exceedsAvailabilityTimeout reports whether partitioner.availability.timeout.ms excludes a
// partition. It compares the timeout with the gap between two times: when a batch was last ready
// for the partition's leader, and when a batch could last be sent to that leader
// (RecordAccumulator.partitionReady, updateNodeLatencyStats). As in Kafka, the gap includes time in
// which the producer was idle.
func (p *partitionPicker) exceedsAvailabilityTimeout(partition int32) bool {
	leader := p.acc.partitions[partition].leader
	if p.config.AvailabilityTimeout == scenario.Forever || leader == kafka.NoBroker {
		return false
	}
	b := &p.connections.brokers[leader]
	last := b.lastReadyAt
	if !p.acc.brokersToDrain.has(int32(leader)) && p.acc.readyPartitions.intersects(p.acc.partitionsLedBy(leader)) {
		// Count the stall up to now: batches are still ready because the broker accepted none at the last attempt.
		last = p.now
	}
	return last.Sub(b.lastDrainedAt) > p.config.AvailabilityTimeout
}

// stickyPartitionKgo returns kgo's partition for a record of the given size without a key. It picks
// again after every 64 KiB, with a weight of 1/(buffered records + 1) (partitioner.go
// PartitionByBackup). kgo stores an index into the writable partitions, so its choice shifts when
// any partition becomes writable or unwritable. The model keeps its choice unless the chosen
// partition itself becomes unwritable.
func (p *partitionPicker) stickyPartitionKgo(size unit.Bytes) int32 {
	s := p.stickyPartition
	s.producedBytes += size
	if s.producedBytes >= KgoBytesPerStickyPartition {
		*s = stickyPartition{partition: AnyPartition, producedBytes: size}
	}
	if s.partition == AnyPartition || p.shouldLeaveStickyPartitionEarly(s.partition) {
		s.partition = p.pickPartitionKgo()
	}
	return s.partition
}

func (p *partitionPicker) pickPartitionKgo() int32 {
	best := p.bestPreferenceRank()
	total := 0.0
	for partition := range p.knownPartitionCount {
		if p.preferenceRank(int32(partition)) == best {
			total += 1 / float64(p.acc.partitions[partition].bufferedRecordCount+1)
		}
	}
	drawn := p.rng.Float64() * total
	last := AnyPartition
	for partition := range p.knownPartitionCount {
		if p.preferenceRank(int32(partition)) != best {
			continue
		}
		last = int32(partition)
		drawn -= 1 / float64(p.acc.partitions[partition].bufferedRecordCount+1)
		if drawn <= 0 {
			break
		}
	}
	return last
}

// isWritable reports whether the client considers a partition writable.
func (p *partitionPicker) isWritable(partition int32) bool {
	q := &p.acc.partitions[partition]
	return q.leader != kafka.NoBroker && !q.hasMetadataLoadError
}

// unresponsiveThreshold is how long a request may go unanswered before the custom partitioners
// consider its broker unavailable. No real client has this setting. The value is above any healthy
// response time of the hardware profiles and below the shortest failover (7 s).
const unresponsiveThreshold = 500 * time.Millisecond

// maxPreferredQueueLength is the number of queued batches above which the avoid_under_replicated
// partitioner prefers another fully replicated partition. A value of 1 allows only the batch that
// is being filled.
const maxPreferredQueueLength = 1

// isAvailable reports whether the client expects a prompt response for a record sent to the
// partition now: the partition has a leader, none of its batches is being retried, and the leader
// is neither unreachable nor unresponsive.
func (p *partitionPicker) isAvailable(partition int32) bool {
	q := &p.acc.partitions[partition]
	if !p.isWritable(partition) || q.awaitingMetadata {
		return false
	}
	if head := q.queue.head; head != NoBatch && p.acc.batches[head].failedAttempts > 0 {
		return false
	}
	return !p.connections.brokers[q.leader].isUnreachable() &&
		p.connections.oldestRequestAge(p.now, q.leader) <= unresponsiveThreshold
}

// preferenceRank returns the partitioner's preference for a partition, where 0 is best. A record goes to one
// of the partitions with the best rank.
func (p *partitionPicker) preferenceRank(partition int32) int {
	leaderless := 0
	if !p.isWritable(partition) {
		leaderless = 1
	}
	switch p.partitioner {
	case scenario.DefaultPartitioner:
		return leaderless
	case scenario.AvoidUnavailable:
		if p.isAvailable(partition) {
			return 0
		}
		return 1 + leaderless
	case scenario.AvoidUnderReplicated:
		q := &p.acc.partitions[partition]
		switch {
		case !p.isAvailable(partition):
			return 3 + leaderless
		case !q.allReplicasInSync:
			return 2
		case q.queuedBatchCount > maxPreferredQueueLength:
			return 1
		}
		return 0
	}
	panic("producer: unknown partitioner")
}

func (p *partitionPicker) bestPreferenceRank() int {
	best := p.preferenceRank(0)
	for partition := 1; partition < p.knownPartitionCount && best > 0; partition++ {
		best = min(best, p.preferenceRank(int32(partition)))
	}
	return best
}

// shouldLeaveStickyPartitionEarly reports whether to leave the sticky partition before its byte limit. A custom
// partitioner switches to a better-ranked partition, kgo switches to one with a leader, and Java's
// default never switches.
func (p *partitionPicker) shouldLeaveStickyPartitionEarly(partition int32) bool {
	if p.keyless == clientrules.StickyByBatch && p.partitioner == scenario.DefaultPartitioner {
		return false
	}
	rank := p.preferenceRank(partition)
	return rank > 0 && p.bestPreferenceRank() < rank
}
