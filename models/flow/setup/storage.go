package setup

import (
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// MeanRetentionExcess is an argument for Spec.RetainedBytes: how far a log exceeds its retention limit on average.
const MeanRetentionExcess = 0.5

// PriorLogAge returns for how long a topic received records before the run. Disks in the yearly model
// must hold the logs until the end of the cluster's lifetime.
func (run *Run) PriorLogAge(topic int) time.Duration {
	return max(run.ClusterLifetime, run.Spec.InitialLogAge(topic))
}

// PriorRecordRate returns the records per second that a stream wrote before the run, or 0 if the logs
// start empty. The run's own mean is used only if the brokers set the rate, because it would spread a
// burst or the peak hours of a day over the whole retention time.
func (run *Run) PriorRecordRate(s *recordstream.Stream) float64 {
	if run.PriorLogAge(s.TopicIndex) == 0 || !s.IsActiveAt(0) {
		return 0
	}
	typical := float64(s.TypicalRate * run.Spec.PriorRateShare())
	runMean := func() float64 { return s.RecordsBetween(0, sim.Time(run.Spec.Duration)) / run.Spec.Duration.Seconds() }
	switch producer := &run.Spec.Producers[s.ProducerIndex]; {
	case !producer.Arrivals.IsOpenLoop():
		return runMean()
	case producer.Config.Quota.LimitsProducers():
		return min(typical, runMean())
	}
	return typical
}

// keysOfCleanedTopics returns the keys of each topic that is cleaned, or nil if no topic is.
func keysOfCleanedTopics(spec *scenario.Spec) (keys []*compaction.Keys) {
	for t := range spec.Topics {
		if spec.IsCleaned(t) {
			if keys == nil {
				keys = make([]*compaction.Keys, len(spec.Topics))
			}
			keys[t] = compaction.NewKeys(spec, t)
		}
	}
	return keys
}

// IsCleaned reports whether the log cleaner compacts a topic.
func (p *Scenario) IsCleaned(topic int) bool {
	return p.KeysByTopic != nil && p.KeysByTopic[topic] != nil
}

// NextObjectStoreChange returns the first start or end of an object store outage after at, or Never.
func (run *Run) NextObjectStoreChange(at sim.Time) sim.Time {
	next := sim.Never
	for i := 0; run.HasTieredStorage && i < len(run.Spec.Faults); i++ {
		switch f := &run.Spec.Faults[i]; {
		case f.Kind != scenario.ObjectStoreOutage:
		case sim.Time(f.At) > at:
			next = min(next, sim.Time(f.At))
		case f.Duration != scenario.Forever && sim.Time(f.At+f.Duration) > at:
			next = min(next, sim.Time(f.At+f.Duration))
		}
	}
	return next
}

// uploadDiskReadShares returns which part of each topic's uploads is read from disk, at the mean rates. It
// returns nil without tiered storage.
func uploadDiskReadShares(spec *scenario.Spec) (shares []float64) {
	if !spec.HasTieredStorage() {
		return nil
	}
	rates := spec.PartitionWriteRatesByTopic(0)
	written := make([]float64, len(spec.Clusters))
	for i, rate := range rates {
		t := &spec.Topics[i]
		written[t.Cluster] += rate * float64(t.Partitions*t.ReplicationFactor) /
			float64(len(spec.Clusters[t.Cluster].Brokers))
	}
	for i, rate := range rates {
		t := &spec.Topics[i]
		cache := float64(spec.Clusters[t.Cluster].Brokers[0].Hardware.PageCache)
		fillSeconds := t.ClosedSegmentBytes(rate) / max(1, rate)
		shares = append(shares, tiered.UploadDiskReadShare(cache, written[t.Cluster]*fillSeconds))
	}
	return shares
}

// LogAge returns for how long a topic has received records, including the time before the run.
func (run *Run) LogAge(topic int, at sim.Time) time.Duration {
	return max(time.Millisecond, at.Sub(0)+run.PriorLogAge(topic))
}
