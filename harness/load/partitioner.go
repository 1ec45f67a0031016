package load

import (
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// stickyPartitionBytes is how many bytes kgo's default partitioner sends to one partition before it picks
// another (config.go defaultCfg).
const stickyPartitionBytes = 64 * unit.KiB

func (in *producerInstance) setPartitioner(s *clientOptions, name string) {
	defaultPartitioner := kgo.UniformBytesPartitioner(int(stickyPartitionBytes), true, true, nil)
	if in.spec.Partitioner == scenario.DefaultPartitioner {
		s.set("RecordPartitioner", "UniformBytesPartitioner(64 KiB, adaptive, keys)",
			kgo.RecordPartitioner(&probeRejectingPartitioner{defaultPartitioner, in.metadataProbeRecord}))
		return
	}
	w := newHealthTracker(in.topicName(), in.processConfig.Spec.Topics[in.spec.Topic].Partitions, &in.spec.Config)
	avoid := &healthAwarePartitioner{
		healthTracker:        w,
		avoidUnderReplicated: in.spec.Partitioner == scenario.AvoidUnderReplicated,
		batchSizeBytes:       int64(in.spec.Config.BatchSize),
		random:               rng.New(in.processConfig.Seed, name, "client"),
	}
	label := "avoid_unavailable"
	if avoid.avoidUnderReplicated {
		label = "avoid_under_replicated"
	}
	s.set("RecordPartitioner", label, kgo.RecordPartitioner(&probeRejectingPartitioner{avoid, in.metadataProbeRecord}))
	s.options = append(s.options, kgo.WithHooks(w))
}

// A probeRejectingPartitioner wraps a partitioner and rejects one special probe record. Producing
// that record makes kgo load the topic's metadata, and rejecting it keeps it out of the topic.
type probeRejectingPartitioner struct {
	kgo.Partitioner
	metadataProbeRecord *kgo.Record
}

// ForTopic implements kgo.Partitioner.
func (p *probeRejectingPartitioner) ForTopic(topic string) kgo.TopicPartitioner {
	return &probeRejectingTopicPartitioner{
		p.Partitioner.ForTopic(topic).(kgo.TopicBackupPartitioner), p.metadataProbeRecord,
	}
}

type probeRejectingTopicPartitioner struct {
	kgo.TopicBackupPartitioner
	metadataProbeRecord *kgo.Record
}

// PartitionByBackup returns an invalid partition for the record that is produced only to load
// metadata, so that it is never sent. It delegates all other records to the wrapped partitioner.
func (p *probeRejectingTopicPartitioner) PartitionByBackup(r *kgo.Record, n int, backup kgo.TopicBackupIter) int {
	if r == p.metadataProbeRecord {
		return -1
	}
	return p.TopicBackupPartitioner.PartitionByBackup(r, n, backup)
}

// A healthAwarePartitioner behaves like kgo's default partitioner for keyless records, but uses
// only the healthiest partitions, as in the batch model (models/kafka/producer/partitioner.go). In
// avoid_unavailable mode it prefers partitions that the client expects to respond quickly. In
// avoid_under_replicated mode it also prefers partitions whose replicas are all in sync and that
// have no batch waiting.
type healthAwarePartitioner struct {
	healthTracker        *partitionHealthTracker
	avoidUnderReplicated bool
	batchSizeBytes       int64
	random               rng.Stream
}

// ForTopic implements kgo.Partitioner. A producer instance writes to only one topic.
func (a *healthAwarePartitioner) ForTopic(string) kgo.TopicPartitioner {
	return &healthAwareTopicPartitioner{healthAwarePartitioner: a, stickyPartition: -1}
}

type healthAwareTopicPartitioner struct {
	*healthAwarePartitioner
	stickyPartition            int // the partition that currently receives all records, or -1 if none is chosen
	stickyBytesSent            unit.Bytes
	bufferedRecordsByPartition []int64 // number of records in the client's buffer, per partition
	healthRankByPartition      []int   // health rank of each partition; 0 is healthiest
}

// RequiresConsistency returns true so that kgo lets the partitioner choose among all partitions,
// not only the writable ones. The chosen index then equals the partition number. The partitioner
// itself avoids unwritable partitions, because it ranks them as unhealthy.
func (*healthAwareTopicPartitioner) RequiresConsistency(*kgo.Record) bool { return true }

// Partition panics, because kgo calls PartitionByBackup instead.
func (*healthAwareTopicPartitioner) Partition(*kgo.Record, int) int {
	panic("load: partition without a backup")
}

// PartitionByBackup sends 64 KiB to one partition before it switches, unless another partition
// becomes healthier. To switch, it picks randomly among the healthiest partitions, with a weight of
// 1/(buffered records + 1).
func (t *healthAwareTopicPartitioner) PartitionByBackup(r *kgo.Record, n int, backup kgo.TopicBackupIter) int {
	size := unit.Bytes(len(r.Value) + recordOverheadBytes(len(r.Value), 0))
	t.stickyBytesSent += size
	if t.stickyBytesSent >= stickyPartitionBytes {
		t.stickyPartition = -1
		t.stickyBytesSent = size
	}
	best := t.updateHealthRanks(n)
	if t.stickyPartition >= 0 && t.stickyPartition < n && t.healthRankByPartition[t.stickyPartition] <= best {
		return t.stickyPartition
	}
	if cap(t.bufferedRecordsByPartition) < n {
		t.bufferedRecordsByPartition = make([]int64, n)
	}
	t.bufferedRecordsByPartition = t.bufferedRecordsByPartition[:n]
	for backup.Rem() > 0 {
		p, records := backup.Next()
		t.bufferedRecordsByPartition[p] = records
	}
	total := 0.0
	for p, records := range t.bufferedRecordsByPartition {
		if t.healthRankByPartition[p] == best {
			total += 1 / float64(records+1)
		}
	}
	drawn := t.random.Float64() * total
	for p, records := range t.bufferedRecordsByPartition {
		if t.healthRankByPartition[p] != best {
			continue
		}
		t.stickyPartition = p
		drawn -= 1 / float64(records+1)
		if drawn <= 0 {
			break
		}
	}
	return t.stickyPartition
}

// updateHealthRanks recomputes the health rank of each of the n partitions and returns the lowest
// rank, which is the healthiest.
func (t *healthAwareTopicPartitioner) updateHealthRanks(n int) int {
	if len(t.healthRankByPartition) < n {
		t.healthRankByPartition = make([]int, n)
	}
	t.healthRankByPartition = t.healthRankByPartition[:n]
	t.healthTracker.mutex.Lock()
	defer t.healthTracker.mutex.Unlock()
	at := nowNanos()
	best := worstHealthRank
	for p := range t.healthRankByPartition {
		t.healthRankByPartition[p] = t.healthRankOf(at, p)
		best = min(best, t.healthRankByPartition[p])
	}
	return best
}

// worstHealthRank is the rank of a partition without a leader.
const worstHealthRank = 4

// healthRankOf ranks a partition's health in the same way as the simulation model. Lower is better.
func (t *healthAwareTopicPartitioner) healthRankOf(at int64, p int) int {
	usable, available, inSync, bytes := t.healthTracker.partitionStatus(at, p)
	switch {
	case !usable:
		return worstHealthRank
	case !available:
		return worstHealthRank - 1
	case !t.avoidUnderReplicated:
		return 0
	case !inSync:
		return 2
	case bytes > t.batchSizeBytes: // Rank the partition lower, because more than a full batch is already pending on it.
		return 1
	}
	return 0
}
