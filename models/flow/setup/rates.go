package setup

import (
	"iter"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// TopicRecordsDuring returns the number of records that a topic receives during a period.
func (run *Run) TopicRecordsDuring(topic int, x timespan.Span) (records float64) {
	for _, i := range run.StreamIndexesByTopic[topic] {
		records += run.Streams[i].RecordsBetween(x.From, x.To)
	}
	return records
}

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
	runMean := func() float64 { return s.RecordsBetween(0, sim.Time(run.Spec.Duration)) / run.Spec.Duration.Seconds() }
	switch producer := &run.Spec.Producers[s.ProducerIndex]; {
	case !producer.Arrivals.IsOpenLoop():
		return runMean()
	case producer.Config.Quota.LimitsProducers():
		return min(s.TypicalRate, runMean())
	}
	return s.TypicalRate
}

// RecordsAppendedBetween is like UnabortedRecordsBetween, but the times may lie before the run.
func (run *Run) RecordsAppendedBetween(s *recordstream.Stream, from, to sim.Time) float64 {
	n := s.RecordsBetween(max(0, from), max(0, to))
	if from < 0 {
		n += float64(run.PriorRecordRate(s) * min(0, to).Sub(from).Seconds())
	}
	return n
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

// HasOnlyForwardedRecords reports whether all records of a topic are written by forwarding groups.
func (run *Run) HasOnlyForwardedRecords(topic int) bool {
	return !slices.ContainsFunc(run.StreamIndexesByTopic[topic], func(i int) bool {
		return run.Streams[i].ForwardingGroupIndex == NoIndex
	})
}

// SumGroupStreams sums value over the record streams that a group consumes, ignoring any records
// that producers drop.
func (p *Scenario) SumGroupStreams(group int, value func(*recordstream.Stream) float64) float64 {
	return SumStreams(p, p.Streams, group, value)
}

// SumGroupStreams sums value over the record streams that a group consumes, excluding the records
// dropped in this run.
func (run *Run) SumGroupStreams(group int, value func(*recordstream.Stream) float64) float64 {
	return SumStreams(run.Scenario, run.Streams, group, value)
}

func SumStreams(p *Scenario, streams []recordstream.Stream, group int, value func(*recordstream.Stream) float64) (sum float64) {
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

// LogAge returns for how long a topic has received records, including the time before the run.
func (run *Run) LogAge(topic int, at sim.Time) time.Duration {
	return max(time.Millisecond, at.Sub(0)+run.PriorLogAge(topic))
}

// MeanWriteRates returns the bytes/s that each partition received in a window of its topic before at.
func (run *Run) MeanWriteRates(at sim.Time, windowOf func(*scenario.TopicConfig) time.Duration) []float64 {
	return run.BytesByPartition(func(s *recordstream.Stream) float64 {
		window := min(run.LogAge(s.TopicIndex, at), max(time.Second, windowOf(&run.TopicAt(s.TopicIndex, at).Config)))
		return run.RecordsAppendedBetween(s, at.Add(-window), at) / window.Seconds()
	})
}
