package impact

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Baseline holds the latency and lag of a topic's clients when there is no fault. It is shared,
// so callers must not modify it.
type Baseline struct {
	ProduceLatency        []*stats.Sketch // produce.latency in ns, per producer of the topic
	DeliveryLatency       []*stats.Sketch // delivery.latency in ns, per group, with instant processing
	LagTime               []*stats.Sketch // lag.time in ns, per group
	MeanLagRecordsByGroup []float64       // mean lag.records of one partition, per group
	UnreplicatedRecords   PendingRecordsDistribution

	unconsumedRecordsByGroup []PendingRecordsDistribution // per group, the records of a partition that are written but not yet consumed
}

const (
	// baselineRunCount and baselineDuration set how much time is simulated without faults. Several
	// runs are needed because periodic timers have a different phase in each run.
	baselineRunCount       = 4
	baselineDuration       = 15 * time.Second
	baselinePartitionCount = 4
	// baselineMaxLog2Rate caps the load at which a baseline (a run without faults) is simulated, at
	// 2^baselineMaxLog2Rate records/s per partition. Higher rates fill producer batches in the same
	// way.
	baselineMaxLog2Rate = 12
)

// Baseline returns the fault-free latency and lag of a topic's clients, at the given rate per
// partition and with the given fraction of the brokers' capacity used by other load.
func (s *Sampler) Baseline(ctx context.Context, topic int, rate unit.Rate, utilization float64) (Baseline, error) {
	return s.sampleBaseline(ctx, topic, rate, utilization, ReassignmentTraffic{})
}

// LatencyDuringReassignment returns the latency and lag of a topic's clients on brokers that send or
// receive reassigned replicas.
func (s *Sampler) LatencyDuringReassignment(ctx context.Context, topic int, rate unit.Rate, traffic ReassignmentTraffic) (Baseline, error) {
	return s.sampleBaseline(ctx, topic, rate, 0, traffic.rounded())
}

func (s *Sampler) sampleBaseline(ctx context.Context, topic int, rate unit.Rate, utilization float64, traffic ReassignmentTraffic) (Baseline, error) {
	clients := &s.topicClientsByIndex[topic]
	load := clients.log2Rate(rate * unit.Rate(clients.simulatedProducerFraction()))
	k := sampleKey{topicIndex: topic, warmup: baselineWarmup, healthyPartitions: min(baselinePartitionCount, s.spec.Topics[topic].Partitions), isRateSensitive: true, utilizationPercent: roundUtilization(utilization), log2Rate: min(int(math.Round(load)), baselineMaxLog2Rate)}
	b, err := s.baselinesByRequest.get(ctx, fmt.Sprint(k.encode(), traffic), func(ctx context.Context) (*Baseline, error) {
		spec := s.reducedSpec(&k)
		spec.Replications, spec.Duration = baselineRunCount, baselineWarmup+baselineDuration
		description := "a quiet day"
		if traffic.Rate > 0 {
			addFillerTopicReassignment(spec, traffic)
			description = "writes beside a move"
		}
		return s.baselines.get(ctx, fmt.Sprint(cacheKey(spec), traffic), func(ctx context.Context) (*Baseline, error) {
			runs, err := runReplications(ctx, &s.pool, description, spec, runRecordingInFlight)
			if err != nil {
				return nil, err
			}
			return mergeBaselineRuns(spec, runs), nil
		})
	})
	if err != nil {
		return Baseline{}, err
	}
	return b.expandedForClients(float64(rate/k.rate()), clients), nil
}

// expandedForClients returns a copy of b with one entry per client in c; b has one entry per
// distinct client configuration. The mean lag and the probability of in-flight records are
// multiplied by factor.
func (b *Baseline) expandedForClients(factor float64, c *topicClients) Baseline {
	scaled := Baseline{UnreplicatedRecords: b.UnreplicatedRecords}
	scaled.UnreplicatedRecords.probabilityScale = factor
	for _, kind := range c.configIndexByProducer {
		scaled.ProduceLatency = append(scaled.ProduceLatency, b.ProduceLatency[kind])
	}
	for _, kind := range c.configIndexByGroup {
		scaled.DeliveryLatency, scaled.LagTime = append(scaled.DeliveryLatency, b.DeliveryLatency[kind]), append(scaled.LagTime, b.LagTime[kind])
		scaled.MeanLagRecordsByGroup = append(scaled.MeanLagRecordsByGroup, b.MeanLagRecordsByGroup[kind]*factor)
		unread := b.unconsumedRecordsByGroup[kind]
		unread.probabilityScale = factor
		scaled.unconsumedRecordsByGroup = append(scaled.unconsumedRecordsByGroup, unread)
	}
	return scaled
}

// A baselineRun is the result of one fault-free run of a reduced scenario.
type baselineRun struct {
	result   result.Replication
	inFlight []batch.InFlightRecords // indexed by partition
}

func runRecordingInFlight(ctx context.Context, runner *batch.Runner, i int) (baselineRun, error) {
	out, inFlight, err := runner.MeasureInFlight(ctx, i)
	return baselineRun{out, inFlight}, err
}

// mergeBaselineRuns combines the runs of a reduced scenario into a Baseline.
func mergeBaselineRuns(spec *scenario.Spec, runs []baselineRun) *Baseline {
	for i := range runs { // drop the second topic, which only generates reassignment traffic
		runs[i].inFlight = runs[i].inFlight[:spec.Topics[0].Partitions]
	}
	b := &Baseline{UnreplicatedRecords: pendingRecordsDistributionOf(runs, func(u *batch.InFlightRecords) []batch.InFlightInterval { return u.UnreplicatedIntervals })}
	for i := range spec.Producers {
		b.ProduceLatency = append(b.ProduceLatency, mergedDistribution(runs, "produce.latency"+tally.FormatLabel("producer", spec.Producers[i].Name)))
	}
	for i := range spec.Groups {
		label := tally.FormatLabel("group", spec.Groups[i].Name)
		b.DeliveryLatency = append(b.DeliveryLatency, mergedDistribution(runs, "delivery.latency"+label))
		b.LagTime = append(b.LagTime, mergedDistribution(runs, "lag.time"+label))
		b.MeanLagRecordsByGroup = append(b.MeanLagRecordsByGroup, mergedDistribution(runs, "lag.records"+label).Mean()/float64(spec.Topics[0].Partitions))
		b.unconsumedRecordsByGroup = append(b.unconsumedRecordsByGroup, pendingRecordsDistributionOf(runs, func(u *batch.InFlightRecords) []batch.InFlightInterval { return u.UnprocessedIntervalsByGroup[i] }))
	}
	return b
}

// mergedDistribution returns the distribution of the named observation over all runs.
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
