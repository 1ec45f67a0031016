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
	ProduceLatency   []*stats.Sketch // produce.latency in ns, per producer of the topic
	DeliveryLatency  []*stats.Sketch // delivery.latency in ns, per group, with instant processing
	LagTime          []*stats.Sketch // lag.time in ns, per group
	MeanLag          []float64       // mean lag.records of one partition, per group
	UnreplicatedTail TailDistribution

	unreadTails []TailDistribution // per group, the records of a partition that are written but not yet consumed
}

const (
	// baselineRuns and baselineDuration set how much fault-free time is simulated. Several runs are
	// needed because periodic timers have a different phase in each.
	baselineRuns       = 4
	baselineDuration   = 15 * time.Second
	baselinePartitions = 4
	// baselineMaxLog2Rate is the highest load step at which a baseline is simulated. Rates above
	// 2^baselineMaxLog2Rate records/s per partition fill batches in the same way.
	baselineMaxLog2Rate = 12
)

// Baseline returns the fault-free latency and lag of a topic's clients, at the given rate per
// partition and with the given fraction of the brokers' capacity used by other load.
func (s *Sampler) Baseline(ctx context.Context, topic int, rate unit.Rate, utilization float64) (Baseline, error) {
	return s.sampleBaseline(ctx, topic, rate, utilization, ReassignmentTraffic{})
}

// DuringReassignment returns the latency and lag of a topic's clients on brokers that send or
// receive reassigned replicas.
func (s *Sampler) DuringReassignment(ctx context.Context, topic int, rate unit.Rate, traffic ReassignmentTraffic) (Baseline, error) {
	return s.sampleBaseline(ctx, topic, rate, 0, traffic.rounded())
}

func (s *Sampler) sampleBaseline(ctx context.Context, topic int, rate unit.Rate, utilization float64, traffic ReassignmentTraffic) (Baseline, error) {
	clients := &s.topics[topic]
	load := clients.log2Rate(rate * unit.Rate(clients.simulatedInstanceShare()))
	k := sampleKey{topic: topic, warmup: baselineWarmup, healthyPartitions: min(baselinePartitions, s.spec.Topics[topic].Partitions), isRateSensitive: true, utilizationPercent: roundUtilization(utilization), log2Rate: min(int(math.Round(load)), baselineMaxLog2Rate)}
	b, err := s.baselinesByRequest.get(ctx, fmt.Sprint(k.encode(), traffic), func(ctx context.Context) (*Baseline, error) {
		spec := s.reducedSpec(&k)
		spec.Replications, spec.Duration = baselineRuns, baselineWarmup+baselineDuration
		description := "a quiet day"
		if traffic.Rate > 0 {
			addBallastReassignment(spec, traffic)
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
	return b.scaledFor(float64(rate/k.rate()), clients), nil
}

// scaledFor expands a baseline that has one entry per kind of client to one entry per client in c.
// It multiplies the lag and the frequency of in-flight batches by factor.
func (b *Baseline) scaledFor(factor float64, c *topicClients) Baseline {
	scaled := Baseline{UnreplicatedTail: b.UnreplicatedTail}
	scaled.UnreplicatedTail.probabilityScale = factor
	for _, kind := range c.kindByProducer {
		scaled.ProduceLatency = append(scaled.ProduceLatency, b.ProduceLatency[kind])
	}
	for _, kind := range c.kindByGroup {
		scaled.DeliveryLatency, scaled.LagTime = append(scaled.DeliveryLatency, b.DeliveryLatency[kind]), append(scaled.LagTime, b.LagTime[kind])
		scaled.MeanLag = append(scaled.MeanLag, b.MeanLag[kind]*factor)
		unread := b.unreadTails[kind]
		unread.probabilityScale = factor
		scaled.unreadTails = append(scaled.unreadTails, unread)
	}
	return scaled
}

// A baselineRun is the result of one fault-free run of a reduced scenario.
type baselineRun struct {
	result   result.Replication
	inFlight []batch.InFlight // indexed by partition
}

func runRecordingInFlight(ctx context.Context, runner *batch.Runner, i int) (baselineRun, error) {
	out, inFlight, err := runner.MeasureInFlight(ctx, i)
	return baselineRun{out, inFlight}, err
}

// mergeBaselineRuns combines the runs of a reduced scenario into a Baseline.
func mergeBaselineRuns(spec *scenario.Spec, runs []baselineRun) *Baseline {
	for i := range runs { // clients use only the first topic; a second one is reassignment ballast
		runs[i].inFlight = runs[i].inFlight[:spec.Topics[0].Partitions]
	}
	b := &Baseline{UnreplicatedTail: tailDistributionOf(runs, func(u *batch.InFlight) []batch.InFlightSpan { return u.Unreplicated })}
	for i := range spec.Producers {
		b.ProduceLatency = append(b.ProduceLatency, mergedDistribution(runs, "produce.latency"+tally.Label("producer", spec.Producers[i].Name)))
	}
	for i := range spec.Groups {
		label := tally.Label("group", spec.Groups[i].Name)
		b.DeliveryLatency = append(b.DeliveryLatency, mergedDistribution(runs, "delivery.latency"+label))
		b.LagTime = append(b.LagTime, mergedDistribution(runs, "lag.time"+label))
		b.MeanLag = append(b.MeanLag, mergedDistribution(runs, "lag.records"+label).Mean()/float64(spec.Topics[0].Partitions))
		b.unreadTails = append(b.unreadTails, tailDistributionOf(runs, func(u *batch.InFlight) []batch.InFlightSpan { return u.Unprocessed[i] }))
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
