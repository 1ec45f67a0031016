package setup

import (
	"iter"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// BytesByPartition returns the bytes per partition, given a function that returns the number of
// records in each record stream.
func (run *Run) BytesByPartition(records func(s *recordstream.Stream) float64) []float64 {
	all := make([]float64, run.Cluster.PartitionCount())
	for i := range run.Streams {
		s := &run.Streams[i]
		bytes := records(s) * float64(s.MeanRecordBytes)
		for n := range s.PartitionCount() {
			all[run.Cluster.FirstPartition(s.TopicIndex)+n] += bytes * s.RecordFractionOfPartition(n)
		}
	}
	return all
}

// PartitionWriteRates returns the bytes/s written to each partition at the given time.
func (run *Run) PartitionWriteRates(at sim.Time) []float64 {
	return run.BytesByPartition(func(s *recordstream.Stream) float64 { return s.RateAt(at) })
}

// PeakGroupInputRate returns an upper bound on the records per second that a group receives.
func (p *Scenario) PeakGroupInputRate(g *scenario.Group) (rate float64) {
	for _, topic := range g.Topics {
		for _, i := range p.StreamIndexesByTopic[topic] {
			rate += p.Streams[i].PeakRate(0, p.Streams[i].RateCurve().End())
		}
	}
	return rate
}

// SumGroupStreams sums value over the record streams that a group consumes. streams are those of the
// scenario or of a run.
func (p *Scenario) SumGroupStreams(streams []recordstream.Stream, group int, value func(*recordstream.Stream) float64) float64 {
	sum := 0.0
	for _, t := range p.Spec.Groups[group].Topics {
		for _, i := range p.StreamIndexesByTopic[t] {
			sum += value(&streams[i])
		}
	}
	return sum
}

// MeanPartitionRate returns the mean records per second per partition of a topic at the given time.
func (run *Run) MeanPartitionRate(topic int, at sim.Time) unit.Rate {
	sum := 0.0
	for _, i := range run.StreamIndexesByTopic[topic] {
		sum += run.Streams[i].RateAt(at)
	}
	return unit.Rate(sum / float64(run.Spec.Topics[topic].Partitions))
}

// PartitionsOfTopic yields the cluster-wide indexes of a topic's partitions.
func (run *Run) PartitionsOfTopic(topic int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for n := range run.Spec.Topics[topic].Partitions {
			if !yield(run.Cluster.FirstPartition(topic) + n) {
				return
			}
		}
	}
}
