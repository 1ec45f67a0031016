package ceiling

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// PeakRate returns a producer's highest rate in records per second.
func PeakRate(spec *scenario.Spec, p *scenario.Producer) float64 {
	c := workload.NewCurve(p.Rate, spec.Duration)
	return float64(c.MaxRate(0, c.End()))
}

// A topicLoad is the peak traffic of a topic, per second.
type topicLoad struct{ records, bytes, busiestPartitionRecords float64 }

func (s *Search) loadOf(topic int) (l topicLoad) {
	var cache workload.PartitionFractionCache
	byPartition := make([]float64, s.Spec.Topics[topic].Partitions)
	for _, in := range s.Spec.TopicInflows(topic) {
		rate := float64(PeakRate(s.Spec, in.Producer) * in.RecordFraction)
		l.records += rate
		l.bytes += float64(rate * in.MeanRecordBytes)
		for i := range byPartition {
			share := 1 / float64(len(byPartition))
			if in.Producer.Keys.Count > 0 {
				share = cache.RecordFractionsByPartition(in.Producer.Keys, len(byPartition))[i]
			}
			byPartition[i] += float64(rate * share)
		}
	}
	l.busiestPartitionRecords = slices.Max(byPartition)
	return l
}

// upperBound returns the lowest calculated limit that a simulation cannot exceed, or that a short one would
// miss. Disk space counts only if the scenario simulates full logs.
func (s *Search) upperBound(limits []sizing.Limit) *sizing.Limit {
	var lowest *sizing.Limit
	for _, l := range limits {
		if l.IsNetwork() { // Its queues are estimated, but its bandwidth is not.
			l.Traffic = 1 / l.Used
			l.IsEstimate = false
		}
		if !l.IsEstimate && (!l.IsDiskSpace() || s.Spec.Clusters[0].FullLogs) &&
			(lowest == nil || l.Traffic < lowest.Traffic) {
			lowest = &l
		}
	}
	return lowest
}

func (s *Search) describePartition(topic int) string {
	return "a single partition of topic " + s.Spec.Topics[topic].Name
}

// busiestPartition returns the topic of the partition with the most bytes, and its share of all bytes.
func (s *Search) busiestPartition() (topic int, share float64) {
	for t := range s.Spec.Topics {
		l := s.loadOf(t)
		if x := l.busiestPartitionRecords / l.records * l.bytes / float64(s.Demand.PeakIngress); x > share {
			topic = t
			share = x
		}
	}
	return topic, share
}
