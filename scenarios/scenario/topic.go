package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Topic is one topic of one cluster.
type Topic struct {
	Name              string
	Cluster           int // index in Spec.Clusters
	Partitions        int
	ReplicationFactor int
	Assignment        [][]int // broker ids by partition, first preferred; nil = Kafka's own placement
	Config            TopicConfig
	Settings          []Setting `json:",omitempty"` // Config as written, for real brokers; not part of the hash
	Others            []Setting `json:"-"`          // as of a cluster
}

// EffectiveMinISR is how many replicas of so many must be in sync for acks=all: min.insync.replicas,
// and never more than there are (core/.../cluster/Partition.scala, effectiveMinIsr; KAFKA-15583).
func EffectiveMinISR(minISR, replicas int) int { return min(minISR, replicas) }

// EffectiveMinISR is that of the topic.
func (t *Topic) EffectiveMinISR() int {
	return EffectiveMinISR(t.Config.MinInsyncReplicas, t.ReplicationFactor)
}

// LacksSpareReplica reports whether a replicated topic falls below min.insync.replicas when any one replica is down.
// It is false for a nil topic.
func (t *Topic) LacksSpareReplica() bool {
	return t != nil && t.ReplicationFactor > 1 && t.EffectiveMinISR() == t.ReplicationFactor
}

// PartitionInflow is the bytes a second that each partition of a topic gets from a time until the load ends, on average.
func (s *Spec) PartitionInflow(from time.Duration) []float64 {
	bytes := make([]float64, len(s.Topics))
	var add func(topic int, rate float64, depth int)
	add = func(topic int, rate float64, depth int) {
		bytes[topic] += rate / float64(s.Topics[topic].Partitions)
		for i := range s.Groups {
			if g := &s.Groups[i]; g.Forward != nil && depth < len(s.Groups) && slices.Contains(g.Topics, topic) {
				add(*g.Forward, rate, depth+1)
			}
		}
	}
	for i := range s.Producers {
		if p := &s.Producers[i]; p.Arrivals != AfterAck {
			for _, t := range p.Writes() {
				add(t, p.Rate.mean(from, s.Duration)*float64(p.RecordSize.Mean)*p.Config.CompressionRatio/float64(len(p.Writes())), 0)
			}
		}
	}
	return bytes
}

// Keeps is about how many bytes a partition of a topic holds that has got a rate for so long. Brokers delete whole segments,
// at intervals: beyond says how much of a segment and an interval it has more than its retention, 1 at most.
func (s *Spec) Keeps(topic int, rate float64, since time.Duration, beyond float64) float64 {
	c := &s.Topics[topic].Config
	more := min(float64(c.SegmentBytes), rate*c.SegmentTime.Seconds()) + rate*s.Clusters[s.Topics[topic].Cluster].Config.RetentionCheckInterval.Seconds()
	return min(rate*since.Seconds(), min(rate*c.RetentionTime.Seconds(), float64(c.RetentionBytes))+beyond*more)
}

// DisksHaveSize reports whether some broker's disk can be full.
func (s *Spec) DisksHaveSize() bool {
	return slices.ContainsFunc(s.Clusters, func(c Cluster) bool {
		return slices.ContainsFunc(c.Brokers, func(b Broker) bool { return b.Hardware != nil && b.Hardware.Disk > 0 })
	})
}

// Refuses says whether a topic takes a record of a producer not even alone in a batch.
func (t *Topic) Refuses(p *Producer, record unit.Bytes) bool {
	size := min(p.SingleRecordBatchSize(record), int64(p.Config.MaxRequestSize)) // its client refuses larger ones
	return size > int64(t.Config.MaxMessageBytes)
}

// Written says of each topic whether records may come to it: from a producer, which also writes
// to its standby and goes where its cluster is evacuated to, or from a group that copies into it
// what it reads. offers says which producers have any records, by index.
func (s *Spec) Written(offers func(producer int) bool) []bool {
	written := make([]bool, len(s.Topics))
	for i := range s.Producers {
		if p := &s.Producers[i]; offers(i) {
			for _, t := range p.Writes() {
				written[t] = true
				s.writeRefuges(p, t, written)
			}
			if p.Standby != nil {
				written[p.Standby.Topic] = true
			}
		}
	}
	for s.forwards(written) { // a group may forward what another one has forwarded
	}
	return written
}

// forwards notes the topics into which groups copy what is written, and reports whether there
// are new ones.
func (s *Spec) forwards(written []bool) (more bool) {
	for i := range s.Groups {
		g := &s.Groups[i]
		if g.Forward != nil && !written[*g.Forward] && slices.ContainsFunc(g.Topics, func(t int) bool { return written[t] }) {
			written[*g.Forward], more = true, true
		}
	}
	return more
}

// writeRefuges notes where a topic's records go during evacuations.
func (s *Spec) writeRefuges(p *Producer, topic int, written []bool) {
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Kind == Evacuation && f.Target.Cluster == s.Topics[topic].Cluster {
			if to := s.Refuge(p, topic, f.To); to >= 0 {
				written[to] = true
			}
		}
	}
}
