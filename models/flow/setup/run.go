package setup

import (
	"context"
	"iter"
	"slices"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Run holds what all stages of one replication share. Its Scenario is a shallow copy whose Spec includes the
// random faults of the replication.
type Run struct {
	*Scenario
	Streams []recordstream.Stream // copy of the scenario's record streams, which the stages change
	Ctx     context.Context
	Sampler *impact.Sampler // nil in a run that samples no incident
	Seed    uint64
	Cluster topology.Topology // the brokers and replicas of all clusters
	// Choices holds the targets and samples that the stages have selected.
	Choices result.Choices
	// RepeatedSamples holds the samples of an earlier run that this run repeats.
	RepeatedSamples []result.SampleChoice
	// MeasuresWaits makes the stages charge lags and latencies to wait events. It changes no other result.
	MeasuresWaits bool
	warnings      []diag.Warning
	progress      runProgress
}

// Start prepares the replication with the given number: it draws the random faults and places the replicas.
func (run *Run) Start(ctx context.Context, p *Scenario, sampler *impact.Sampler, number int) {
	run.Ctx = ctx
	run.Sampler = sampler
	run.Seed = rng.DeriveSeed(p.Spec.Seed, uint64(number))
	run.progress = runProgress{run: ctx, stage: ctx}
	run.Scenario = new(*p)
	run.Streams = slices.Clone(p.Streams)
	run.Spec = failures.SampleRandomFaults(p.Spec, run.Seed)
	run.Cluster = topology.New(run.Spec, run.Seed)
}

// ChooseSample returns the index of the batch model run that provides the impact of the incident or period
// with the given key and start. It draws one number from random, even if it repeats the sample of an earlier run.
func (run *Run) ChooseSample(key string, at sim.Time, random *rng.Stream) int {
	choice := result.SampleChoice{Key: key, At: at.Sub(0), Index: random.IntN(run.Sampler.SampleCount())}
	isSame := func(c result.SampleChoice) bool { return c.Key == key && c.At == choice.At }
	if i := slices.IndexFunc(run.RepeatedSamples, isSame); i >= 0 {
		choice = run.RepeatedSamples[i]
	}
	run.Choices.Samples = append(run.Choices.Samples, choice)
	return choice.Index
}

// ApplyTopicFaults applies the faults that change the settings and the partitions of topics.
func (run *Run) ApplyTopicFaults() { run.Spec = run.Cluster.ApplyTopicFaults(run.Spec, run.Seed) }

// Detach makes the record streams and warnings of a copy independent of its original.
func (run *Run) Detach() {
	run.Streams = slices.Clone(run.Streams)
	run.warnings = nil
}

// Warn adds warnings to the run.
func (run *Run) Warn(warnings ...diag.Warning) { run.warnings = append(run.warnings, warnings...) }

// ClearWarnings removes the warnings, before the stages that raised them are repeated.
func (run *Run) ClearWarnings() { run.warnings = nil }

// Warnings returns the warnings of the run, in the order in which they were added.
func (run *Run) Warnings() []diag.Warning { return run.warnings }

// TopicAt returns a topic with the settings and the partition count that it has at the given time.
func (run *Run) TopicAt(topic int, at sim.Time) *scenario.Topic {
	return &run.SpecAt(at).Topics[topic]
}

// SpecAt returns the scenario with the topics as they are at the given time. Any negative time
// gives the topics as the scenario defines them.
func (run *Run) SpecAt(at sim.Time) *scenario.Spec {
	if h := run.Cluster.Topics(); h != nil {
		return h.SpecAt(at)
	}
	return run.Spec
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

// MeasuredPartOf returns the part of a period between the warm-up and the end of the load. It is
// empty or reversed if there is none.
func (run *Run) MeasuredPartOf(x timespan.Span) timespan.Span {
	loadEnd, _ := run.LoadAndRunEnd()
	return timespan.Span{From: max(x.From, sim.Time(run.Spec.Warmup)), To: min(x.To, loadEnd)}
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

// MeanPartitionRate returns the mean records per second per partition of a topic at the given time.
func (run *Run) MeanPartitionRate(topic int, at sim.Time) unit.Rate {
	sum := 0.0
	for _, i := range run.StreamIndexesByTopic[topic] {
		sum += run.Streams[i].RateAt(at)
	}
	return unit.Rate(sum / float64(run.Spec.Topics[topic].Partitions))
}

// AvoidsUnderReplication reports whether a stream's partitioner prefers fully replicated partitions.
func (run *Run) AvoidsUnderReplication(s *recordstream.Stream) bool {
	p := &run.Spec.Producers[s.ProducerIndex]
	return s.ForwardingGroupIndex == NoIndex && p.Keys.Count == 0 && p.Partitioner == scenario.AvoidUnderReplicated
}
