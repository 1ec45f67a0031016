package load

import (
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// stickyBytes is how many bytes kgo's default partitioner sends to one partition before it picks
// another (config.go defaultCfg).
const stickyBytes = 64 * unit.KiB

// setPartitioner configures the producer's partitioner.
func (in *producerInstance) setPartitioner(s *clientOptions, name string) {
	defaultPartitioner := kgo.UniformBytesPartitioner(int(stickyBytes), true, true, nil)
	if in.spec.Partitioner == scenario.DefaultPartitioner {
		s.set("RecordPartitioner", "UniformBytesPartitioner(64 KiB, adaptive, keys)", kgo.RecordPartitioner(&probeRejectingPartitioner{defaultPartitioner, in.probe}))
		return
	}
	w := newHealthTracker(in.topicName(), in.plan.Spec.Topics[in.spec.Topic].Partitions, &in.spec.Config)
	avoid := &healthAwarePartitioner{health: w, avoidUnderReplicated: in.spec.Partitioner == scenario.AvoidUnderReplicated, batchSize: int64(in.spec.Config.BatchSize), stream: rng.New(in.plan.Seed, name, "client")}
	label := "avoid_unavailable"
	if avoid.avoidUnderReplicated {
		label = "avoid_under_replicated"
	}
	s.set("RecordPartitioner", label, kgo.RecordPartitioner(&probeRejectingPartitioner{avoid, in.probe}))
	s.options = append(s.options, kgo.WithHooks(w))
}

// A probeRejectingPartitioner wraps a partitioner and rejects the probe record that
// producerInstance.warmUp uses to load topic metadata.
type probeRejectingPartitioner struct {
	kgo.Partitioner
	probe *kgo.Record
}

// ForTopic implements kgo.Partitioner.
func (p *probeRejectingPartitioner) ForTopic(topic string) kgo.TopicPartitioner {
	return &probeRejectingTopicPartitioner{p.Partitioner.ForTopic(topic).(kgo.TopicBackupPartitioner), p.probe}
}

type probeRejectingTopicPartitioner struct {
	kgo.TopicBackupPartitioner
	probe *kgo.Record
}

// PartitionByBackup returns an invalid partition for the probe record and delegates all other
// records.
func (p *probeRejectingTopicPartitioner) PartitionByBackup(r *kgo.Record, n int, backup kgo.TopicBackupIter) int {
	if r == p.probe {
		return -1
	}
	return p.TopicBackupPartitioner.PartitionByBackup(r, n, backup)
}

// A healthAwarePartitioner behaves like kgo's default partitioner for keyless records, restricted
// to the healthiest partitions, as in the simulation model (models/kafka/partitioner.go).
// avoid_unavailable prefers partitions that the client expects to respond quickly.
// avoid_under_replicated also prefers partitions whose replicas are all in sync and that have no
// batch waiting.
type healthAwarePartitioner struct {
	health               *healthTracker
	avoidUnderReplicated bool
	batchSize            int64
	stream               rng.Stream
}

// ForTopic implements kgo.Partitioner. A producer instance writes to only one topic.
func (a *healthAwarePartitioner) ForTopic(string) kgo.TopicPartitioner {
	return &healthAwareTopicPartitioner{healthAwarePartitioner: a, stickyPartition: -1}
}

type healthAwareTopicPartitioner struct {
	*healthAwarePartitioner
	stickyPartition int // current partition, or -1 if none is chosen
	stickyBytesSent unit.Bytes
	bufferedRecords []int64 // indexed by partition
	ranks           []int   // indexed by partition; 0 is best
}

// RequiresConsistency returns true so that kgo offers all partitions, not only the writable ones,
// and an index equals the partition number. The ranks account for unwritable partitions.
func (*healthAwareTopicPartitioner) RequiresConsistency(*kgo.Record) bool { return true }

// Partition panics, because kgo calls PartitionByBackup instead.
func (*healthAwareTopicPartitioner) Partition(*kgo.Record, int) int {
	panic("load: partition without a backup")
}

// PartitionByBackup stays on one partition for 64 KiB unless a better-ranked one appears. It then
// picks among the best-ranked partitions with a weight of 1/(buffered records + 1).
func (t *healthAwareTopicPartitioner) PartitionByBackup(r *kgo.Record, n int, backup kgo.TopicBackupIter) int {
	size := unit.Bytes(len(r.Value) + recordOverhead(len(r.Value), 0))
	t.stickyBytesSent += size
	if t.stickyBytesSent >= stickyBytes {
		t.stickyPartition, t.stickyBytesSent = -1, size
	}
	best := t.updateRanks(n)
	if t.stickyPartition >= 0 && t.stickyPartition < n && t.ranks[t.stickyPartition] <= best {
		return t.stickyPartition
	}
	if cap(t.bufferedRecords) < n {
		t.bufferedRecords = make([]int64, n)
	}
	t.bufferedRecords = t.bufferedRecords[:n]
	for backup.Rem() > 0 {
		p, records := backup.Next()
		t.bufferedRecords[p] = records
	}
	total := 0.0
	for p, records := range t.bufferedRecords {
		if t.ranks[p] == best {
			total += 1 / float64(records+1)
		}
	}
	drawn := t.stream.Float64() * total
	for p, records := range t.bufferedRecords {
		if t.ranks[p] != best {
			continue
		}
		t.stickyPartition = p
		if drawn -= 1 / float64(records+1); drawn <= 0 {
			break
		}
	}
	return t.stickyPartition
}

// updateRanks recomputes the ranks of n partitions and returns the best one.
func (t *healthAwareTopicPartitioner) updateRanks(n int) int {
	if len(t.ranks) < n {
		t.ranks = make([]int, n)
	}
	t.ranks = t.ranks[:n]
	t.health.mutex.Lock()
	defer t.health.mutex.Unlock()
	at := nowNanos()
	best := worstRank
	for p := range t.ranks {
		t.ranks[p] = t.rankOf(at, p)
		best = min(best, t.ranks[p])
	}
	return best
}

// worstRank is the rank of a partition without a leader.
const worstRank = 4

// rankOf ranks a partition's health in the same way as the simulation model. Lower is better.
func (t *healthAwareTopicPartitioner) rankOf(at int64, p int) int {
	usable, available, inSync, bytes := t.health.partitionStatus(at, p)
	switch {
	case !usable:
		return worstRank
	case !available:
		return worstRank - 1
	case !t.avoidUnderReplicated:
		return 0
	case !inSync:
		return 2
	case bytes > t.batchSize: // a full batch is waiting and another is being filled
		return 1
	}
	return 0
}
