package impact

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/pending"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
	"github.com/kafkasim/kafkasim/sim/work"
)

// A Baseline holds the latency and lag of a topic's clients when there is no fault. It is shared,
// so callers must not modify it.
type Baseline struct {
	ProduceLatencyByProducer []*stats.Sketch // produce latency of each producer of the topic, in nanoseconds
	// end-to-end latency of each consumer group, in nanoseconds, excluding processing time
	DeliveryLatencyByGroup []*stats.Sketch
	LagTimeByGroup         []*stats.Sketch // time lag of each consumer group, in nanoseconds
	UnreplicatedRecords    pending.Unreplicated
	LongestProduceStall    time.Duration    // far below the longest latency if records queue in the producer
	LatencyWaitsByProducer []LatencyWaits   // explains ProduceLatencyByProducer; see selectWaits
	StallWait              wait.Observation // explains LongestProduceStall
	WaitsByGroup           []GroupWaits     // explains DeliveryLatencyByGroup and LagTimeByGroup

	// for each consumer group, how many of a partition's records are written but not yet consumed
	unconsumedRecordsByGroup []pending.Distribution
}

const (
	// baselineRunCount and baselineDuration set how much time is simulated without faults. Several
	// runs are needed because periodic timers have a different phase in each run.
	baselineRunCount       = 4
	baselineDuration       = 15 * time.Second
	baselinePartitionCount = 4
	// baselineMaxLog2Rate caps the load of a baseline with single records (see withRealLoad), at
	// 2^baselineMaxLog2Rate records/s per partition.
	baselineMaxLog2Rate = 12
)

// Baseline returns the fault-free latency and lag of a topic's clients, at the given rate per partition.
func (s *Sampler) Baseline(ctx context.Context, topic int, rate unit.Rate) (Baseline, error) {
	return s.sampleBaseline(ctx, topic, rate, ReassignmentTraffic{})
}

// LatencyDuringReassignment returns the latency and lag of a topic's clients on brokers that send or
// receive reassigned replicas.
func (s *Sampler) LatencyDuringReassignment(
	ctx context.Context,
	topic int,
	rate unit.Rate,
	traffic ReassignmentTraffic,
) (Baseline, error) {
	return s.sampleBaseline(ctx, topic, rate, traffic.rounded())
}

func (s *Sampler) sampleBaseline(
	ctx context.Context,
	topic int,
	rate unit.Rate,
	traffic ReassignmentTraffic,
) (Baseline, error) {
	sampled := s.representatives.ofBaselines[topic]
	if traffic.Rate > 0 {
		sampled = s.representatives.ofContention[topic]
	}
	clients := &s.topicClientsByIndex[sampled]
	load := clients.log2Rate(s.representedRate(topic, sampled, rate) * unit.Rate(clients.simulatedProducerFraction()))
	k := sampleKey{
		topicIndex:               sampled,
		warmup:                   baselineWarmup,
		unaffectedPartitionCount: min(baselinePartitionCount, s.spec.Topics[sampled].Partitions),
		isRateSensitive:          true,
		log2Rate:                 min(int(math.Round(load)), baselineMaxLog2Rate),
	}
	if traffic.Rate == 0 {
		peakLoad := clients.log2Rate(unit.Rate(s.peakPartitionRate(sampled) * clients.simulatedProducerFraction()))
		k.isOffPeak = k.log2Rate < min(int(peakLoad), baselineMaxLog2Rate)
		s.lowerRateToCapacity(&k)
		k = s.withRealLoad(k, s.representedRate(topic, sampled, rate))
	}
	b, err := s.baselinesByRequest.get(ctx, fmt.Sprint(k.encode(), traffic),
		func(ctx context.Context) (*Baseline, error) {
			spec := s.baselineSpec(&k)
			description := "a healthy cluster"
			if traffic.Rate > 0 {
				addFillerTopicReassignment(spec, traffic)
				description = "writes while replicas catch up"
			} else {
				stratifyWriteStalls(spec)
			}
			return s.baselines.get(ctx, fmt.Sprint(cacheKey(spec), traffic, s.keptWaits),
				func(ctx context.Context) (*Baseline, error) {
					runs, err := runReplications(ctx, &s.pool, description, spec,
						func(ctx context.Context, r *batch.Runner, i int) (baselineRun, error) {
							r.KeepWaits(s.keptWaits)
							run, err := runRecordingInFlight(ctx, r, i)
							if err == nil {
								run.addLatencyWaits(r, spec)
							}
							return run, err
						})
					if err != nil {
						return nil, err
					}
					return mergeBaselineRuns(spec, runs), nil
				})
		})
	if err != nil {
		return Baseline{}, err
	}
	return b.withEntryPerClient(float64(rate/k.rate()), &s.topicClientsByIndex[topic]), nil
}

// baselineSpec returns the scaled-down scenario of a baseline.
func (s *Sampler) baselineSpec(k *sampleKey) *scenario.Spec {
	spec := s.reducedSpec(k)
	spec.Replications = s.baselineRuns(k)
	spec.Duration = baselineWarmup + baselineDuration
	return spec
}

// maxWorkAtRealLoad is the work that one run of a baseline may do at the real load, even if the reduced load is
// cheaper. All runs of a baseline then take at most half a CPU second.
const maxWorkAtRealLoad = float64(work.PerCPUSecond / 2 / baselineRunCount)

// withRealLoad returns the key of a baseline in which each producer instance has about its real rate, which determines
// how fast batches fill and so how long records linger. The partitions get as much of their real rate as the budget
// allows. It returns k if that is less than in k, or if the producers' batches are too small to be drawn as ranges.
func (s *Sampler) withRealLoad(k sampleKey, rate unit.Rate) sampleKey {
	clients := &s.topicClientsByIndex[k.topicIndex]
	if !clients.drawsRanges || rate <= 0 {
		return k
	}
	budget := max(maxWorkAtRealLoad, batch.EstimateWork(s.baselineSpec(&k)))
	busier := k
	busier.log2Rate = int(math.Round(clients.log2Rate(rate)))
	for s.lowerRateToCapacity(&busier); busier.log2Rate >= k.log2Rate; busier.log2Rate-- {
		busier.realRateFraction = min(math.Sqrt2, roundToPowerOfSqrt2(float64(busier.rate()/rate)))
		if batch.EstimateWork(s.baselineSpec(&busier)) <= budget {
			return busier
		}
	}
	return k
}

// stratifyWriteStalls keeps the tail latency of a baseline from depending on the seed. All runs of the
// flow model share the baseline, so their confidence interval would not show that error. The measured
// time is rounded up to whole stall periods.
func stratifyWriteStalls(spec *scenario.Spec) {
	if c := &spec.Clusters[0]; c.Brokers[0].Hardware.WriteStall.Median > 0 {
		c.HasStratifiedStalls = true
		// Each stall must affect the same number of partitions.
		c.Brokers = c.Brokers[:spec.Topics[0].ReplicationFactor]
		c.Config.OffsetsReplicationFactor = min(c.Config.OffsetsReplicationFactor, len(c.Brokers))
		spec.Duration = spec.Warmup +
			(spec.Duration - spec.Warmup + scenario.WriteStallPeriod - 1).Truncate(scenario.WriteStallPeriod)
	}
}

// withEntryPerClient returns a copy of b that has one entry for each producer and consumer group in
// c. In b itself, clients with the same configuration share an entry. The copy's mean lag and
// probability of in-flight records are multiplied by factor.
func (b *Baseline) withEntryPerClient(factor float64, c *topicClients) Baseline {
	scaled := Baseline{
		UnreplicatedRecords: b.UnreplicatedRecords.MoreOften(factor),
		LongestProduceStall: b.LongestProduceStall,
		StallWait:           c.names.translate(b.StallWait),
	}
	for _, kind := range c.configIndexByProducer {
		scaled.ProduceLatencyByProducer = append(scaled.ProduceLatencyByProducer, b.ProduceLatencyByProducer[kind])
		scaled.LatencyWaitsByProducer = append(scaled.LatencyWaitsByProducer, LatencyWaits{
			b.LatencyWaitsByProducer[kind].samples, c.names,
		})
	}
	for _, kind := range c.configIndexByGroup {
		scaled.DeliveryLatencyByGroup = append(scaled.DeliveryLatencyByGroup, b.DeliveryLatencyByGroup[kind])
		scaled.LagTimeByGroup = append(scaled.LagTimeByGroup, b.LagTimeByGroup[kind])
		scaled.WaitsByGroup = append(scaled.WaitsByGroup, b.WaitsByGroup[kind].withNames(c.names))
		unread := b.unconsumedRecordsByGroup[kind].MoreOften(factor)
		scaled.unconsumedRecordsByGroup = append(scaled.unconsumedRecordsByGroup, unread)
	}
	return scaled
}

// A baselineRun is the result of one fault-free run of a scaled-down scenario.
type baselineRun struct {
	result                                result.Replication
	inFlightRecordsByPartition            []batch.InFlightRecords
	latencyWaitsByProducer                [][]wait.Observation // nil unless the runner kept them
	lagWaitsByGroup, deliveryWaitsByGroup [][]wait.Observation
}

func runRecordingInFlight(ctx context.Context, runner *batch.Runner, i int) (baselineRun, error) {
	out, inFlight, err := runner.MeasureInFlight(ctx, i)
	return baselineRun{result: out, inFlightRecordsByPartition: inFlight}, err
}

// runKeepingWaits performs a run and keeps the selected waits of its clients.
func runKeepingWaits(
	ctx context.Context,
	runner *batch.Runner,
	spec *scenario.Spec,
	kept batch.WaitSelection,
	i int,
) (baselineRun, error) {
	runner.KeepWaits(kept)
	out, err := runner.Run(ctx, i)
	run := baselineRun{result: out}
	if err == nil {
		run.addLatencyWaits(runner, spec)
	}
	return run, err
}

// addLatencyWaits stores the latency waits that the runner has kept for this run.
func (r *baselineRun) addLatencyWaits(runner *batch.Runner, spec *scenario.Spec) {
	for i := range spec.Producers {
		r.latencyWaitsByProducer = append(r.latencyWaitsByProducer, runner.LatencyWaits(i))
	}
	for g := range spec.Groups {
		r.lagWaitsByGroup = append(r.lagWaitsByGroup, runner.LagWaits(g))
		r.deliveryWaitsByGroup = append(r.deliveryWaitsByGroup, runner.DeliveryWaits(g))
	}
}

// mergedLatencyWaits merges the latency waits that the runs have kept for one producer.
func mergedLatencyWaits(runs []baselineRun, producer int) (all LatencyWaits) {
	for i := range runs {
		if byProducer := runs[i].latencyWaitsByProducer; byProducer != nil {
			all.add(byProducer[producer], 1)
		}
	}
	return all
}

// mergeBaselineRuns combines the fault-free runs of a scaled-down scenario into one Baseline.
func mergeBaselineRuns(spec *scenario.Spec, runs []baselineRun) *Baseline {
	var partitions []batch.InFlightRecords
	for i := range runs { // Drop the partitions of the second topic, which only generates reassignment traffic.
		partitions = append(partitions, runs[i].inFlightRecordsByPartition[:spec.Topics[0].Partitions]...)
	}
	period := batch.Interval{From: baselineWarmup, To: baselineWarmup + baselineDuration}

	b := &Baseline{UnreplicatedRecords: pending.UnreplicatedOf(partitions, period)}
	for i := range runs {
		stall := totalCount(runs[i:i+1], metricname.ProduceStall+metricname.OfTopic(spec.Topics[0].Name))
		b.LongestProduceStall = max(b.LongestProduceStall, time.Duration(stall*float64(time.Second)))
		b.StallWait = longerWait(b.StallWait, longestStallWait(&runs[i].result, spec.Topics[0].Name))
	}
	for i := range spec.Producers {
		b.ProduceLatencyByProducer = append(b.ProduceLatencyByProducer,
			mergedDistribution(runs, metricname.ProduceLatency+metricname.OfProducer(spec.Producers[i].Name)))
		b.LatencyWaitsByProducer = append(b.LatencyWaitsByProducer, mergedLatencyWaits(runs, i))
	}
	for i := range spec.Groups {
		label := metricname.OfGroup(spec.Groups[i].Name)
		b.DeliveryLatencyByGroup = append(b.DeliveryLatencyByGroup,
			mergedDistribution(runs, metricname.DeliveryLatency+label))
		b.LagTimeByGroup = append(b.LagTimeByGroup, mergedDistribution(runs, metricname.LagTime+label))
		b.WaitsByGroup = append(b.WaitsByGroup, mergedGroupWaits(runs, i))
		b.unconsumedRecordsByGroup = append(b.unconsumedRecordsByGroup, pending.DistributionOf(partitions, period,
			func(u *batch.InFlightRecords) []batch.InFlightInterval { return u.UnprocessedIntervalsByGroup[i] }))
	}
	return b
}

// mergedDistribution merges the distributions that all runs recorded for the named metric.
func mergedDistribution(runs []baselineRun, name string) *stats.Sketch {
	all := new(stats.Sketch)
	for i := range runs {
		at := slices.IndexFunc(runs[i].result.Observations, func(o result.Observation) bool { return o.Name == name })
		if at < 0 {
			panic(fmt.Sprintf("impact: a run without %s", name))
		}
		all.Merge(runs[i].result.Observations[at].Distribution)
	}
	return all
}
