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

// A stickyPartition is where records without a key go now.
type stickyPartition struct {
	partition int32 // AnyPartition before the first choice
	produced  unit.Bytes
}

// A picker chooses the partition of a record without a key, by what the client sees of partitions and brokers
// now. It changes nothing but the choice.
type picker struct {
	now         sim.Time
	client      scenario.Client
	partitioner scenario.Partitioner
	config      *scenario.ProducerConfig
	known       int
	acc         *accumulator
	connections *connections
	sticky      *stickyPartition
	rng         *rng.Stream
}

func (p *Producer) picker(now sim.Time) *picker {
	return &picker{now, p.client, p.partitioner, p.config, p.known, &p.acc, &p.connections, &p.sticky, &p.rng}
}

// stickyJava is the partition of the next record without a key
// (BuiltInPartitioner.peekCurrentPartitionInfo).
func (k *picker) stickyJava() int32 {
	if k.sticky.partition == AnyPartition || k.mustLeave(k.sticky.partition) {
		*k.sticky = stickyPartition{partition: k.pickJava()}
	}
	return k.sticky.partition
}

// advanceSticky counts bytes written to the sticky partition and reports
// whether it was given up for another choice: after batch.size bytes if its last batch is
// complete, at twice that anyway (BuiltInPartitioner.updatePartitionInfo).
func (k *picker) advanceSticky(appended unit.Bytes, complete bool) bool {
	k.sticky.produced += appended
	size := k.config.BatchSize
	if k.sticky.produced >= size && complete || k.sticky.produced >= 2*size {
		*k.sticky = stickyPartition{partition: k.pickJava()}
		return true
	}
	return false
}

// pickJava chooses the next partition: uniformly until each has had a batch,
// then in proportion to the longest queue + 1 − its own queue, in batches
// (BuiltInPartitioner.nextPartition, updatePartitionLoadStats). Kafka takes the
// queues as its sender thread saw them last, here they are those of the moment.
func (k *picker) pickJava() int32 {
	best := k.bestRank()
	adaptive := k.config.AdaptivePartitioner && k.acc.seen >= k.known && k.acc.seen > 1
	count, longest, queued := k.census(best, adaptive)
	if count == 0 { // all are slow
		adaptive = false
		count, longest, queued = k.census(best, adaptive)
	}
	total := count
	if adaptive {
		total = count*(longest+1) - queued
	}
	drawn := k.rng.IntN(total)
	for part := range k.known {
		if k.rank(int32(part)) != best || adaptive && k.slow(int32(part)) {
			continue
		}
		weight := 1
		if adaptive {
			weight = longest + 1 - int(k.acc.partitions[part].queued)
		}
		if drawn -= weight; drawn < 0 {
			return int32(part)
		}
	}
	panic("kafka: no partition was picked")
}

// census counts the partitions of a rank, without the slow ones if adaptive,
// and finds their longest queue and the sum of all, in batches.
func (k *picker) census(rank int, adaptive bool) (count, longest, queued int) {
	for part := range k.known {
		if k.rank(int32(part)) != rank || adaptive && k.slow(int32(part)) {
			continue
		}
		count++
		longest = max(longest, int(k.acc.partitions[part].queued))
		queued += int(k.acc.partitions[part].queued)
	}
	return count, longest, queued
}

// slow reports whether partitioner.availability.timeout.ms leaves a partition
// out: when its broker last had something ready to be sent, it had taken nothing for
// longer (RecordAccumulator.partitionReady, updateNodeLatencyStats). Idle time
// before counts, as in Kafka.
func (k *picker) slow(part int32) bool {
	leader := k.acc.partitions[part].leader
	if k.config.AvailabilityTimeout == scenario.Forever || leader == kafka.NoBroker {
		return false
	}
	b := &k.connections.brokers[leader]
	last := b.readyAt
	if !k.acc.dirty.has(int32(leader)) && k.acc.ready.meets(k.acc.ledBy(leader)) {
		last = k.now // it was tried and takes nothing
	}
	return last.Sub(b.drainedAt) > k.config.AvailabilityTimeout
}

// stickyKgo is the partition of a record without a key of that size: another
// one after each 64 KiB, with a weight of 1/(buffered records + 1)
// (partitioner.go PartitionByBackup). kgo remembers an index among the writable
// partitions, so that one that comes or goes moves it elsewhere; here it stays,
// unless its own partition goes.
func (k *picker) stickyKgo(size unit.Bytes) int32 {
	s := k.sticky
	s.produced += size
	if s.produced >= kgoStickyBytes {
		*s = stickyPartition{partition: AnyPartition, produced: size}
	}
	if s.partition == AnyPartition || k.mustLeave(s.partition) {
		s.partition = k.pickKgo()
	}
	return s.partition
}

func (k *picker) pickKgo() int32 {
	best := k.bestRank()
	total := 0.0
	for part := range k.known {
		if k.rank(int32(part)) == best {
			total += 1 / float64(k.acc.partitions[part].buffered+1)
		}
	}
	drawn := k.rng.Float64() * total
	last := AnyPartition
	for part := range k.known {
		if k.rank(int32(part)) != best {
			continue
		}
		last = int32(part)
		if drawn -= 1 / float64(k.acc.partitions[part].buffered+1); drawn <= 0 {
			break
		}
	}
	return last
}

// usable reports whether the client takes a partition for writable.
func (k *picker) usable(part int32) bool {
	q := &k.acc.partitions[part]
	return q.leader != kafka.NoBroker && !q.loadError
}

// overdue is after how long without an answer the wrappers take a broker for
// unavailable. No client has such a setting; it is above any healthy answer of
// the hardware profiles and below the shortest failover (7 s).
const overdue = 500 * time.Millisecond

// shortQueue is how many batches avoid_under_replicated lets wait at a partition
// before another in-sync one is better: the one being filled.
const shortQueue = 1

// available reports whether a record sent to a partition now would be answered
// soon, as far as the client can tell: it has a leader, nothing of it is being
// retried, and its leader's connection neither fails nor waits for an overdue
// answer.
func (k *picker) available(part int32) bool {
	q := &k.acc.partitions[part]
	if !k.usable(part) || q.failing {
		return false
	}
	if head := q.queue.head; head != NoBatch && k.acc.batches[head].attempts > 0 {
		return false
	}
	return !k.connections.brokers[q.leader].failing() && k.connections.silentFor(k.now, q.leader) <= overdue
}

// rank orders partitions by how well the partitioner likes them; 0 is best, and
// a record goes to one of the best.
func (k *picker) rank(part int32) int {
	leaderless := 0
	if !k.usable(part) {
		leaderless = 1
	}
	switch k.partitioner {
	case scenario.DefaultPartitioner:
		return leaderless
	case scenario.AvoidUnavailable:
		if k.available(part) {
			return 0
		}
		return 1 + leaderless
	case scenario.AvoidUnderReplicated:
		q := &k.acc.partitions[part]
		switch {
		case !k.available(part):
			return 3 + leaderless
		case !q.inSync:
			return 2
		case q.queued > shortQueue:
			return 1
		}
		return 0
	}
	panic("kafka: unknown partitioner")
}

func (k *picker) bestRank() int {
	best := k.rank(0)
	for part := 1; part < k.known && best > 0; part++ {
		best = min(best, k.rank(int32(part)))
	}
	return best
}

// mustLeave reports whether the sticky partition is left before its bytes are
// full: a wrapper leaves for a better one, kgo for one with a leader, Java stays.
func (k *picker) mustLeave(part int32) bool {
	if k.client == scenario.Java && k.partitioner == scenario.DefaultPartitioner {
		return false
	}
	rank := k.rank(part)
	return rank > 0 && k.bestRank() < rank
}
