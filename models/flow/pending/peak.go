package pending

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/shrink/excerpt"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/unit"
	"github.com/kafkasim/kafkasim/sim/work"
)

const (
	warmup = time.Second
	// minRecords is the number of a topic's records below which a run is too short to measure them.
	minRecords = 10_000
	maxSeconds = float64(budget.UnreplicatedRecords) / float64(work.PerCPUSecond)
)

// A Peak is a short run of a whole cluster at its highest traffic. A follower's fetch takes longer the more partitions
// and requests its brokers handle, so a reduced cluster has far fewer unreplicated records.
type Peak struct {
	// Key is equal for peaks with the same result. It does not depend on faults, objectives or autoscalers.
	Key string

	spec  *scenario.Spec
	rates []float64 // records per second, by topic
}

// NewPeak returns the peak of a scenario, or nil if the batch model does not support it or exceeds its budget.
func NewPeak(long *scenario.Spec) *Peak {
	spec := steadyPeakOf(long)
	if batch.EstimateTime(spec) > maxSeconds/2 { // The rest is for a lower load, if the peak overloads the cluster.
		spec.Duration = warmup + time.Second
	}
	if len(spec.UnsupportedBy(scenario.BatchModel)) > 0 || batch.EstimateTime(spec) > maxSeconds {
		return nil
	}

	spec.Unsupported = nil
	key, err := json.Marshal(spec)
	if err != nil {
		panic(fmt.Sprintf("pending: cannot encode the peak of %s: %v", long.Name, err))
	}
	return &Peak{Key: string(key), spec: spec, rates: brokerload.RecordRatesByTopic(spec)}
}

// HaveEqualPeaks reports whether two scenarios with the same topics reach nearly the same traffic in each, so that the
// Peak of one can serve both.
func HaveEqualPeaks(a, b *scenario.Spec) bool {
	const tolerance = 0.02 // Tail.At scales the records to the exact rate.
	ratesOf := func(spec *scenario.Spec) []float64 { return brokerload.RecordRatesByTopic(steadyPeakOf(spec)) }
	return slices.EqualFunc(ratesOf(a), ratesOf(b), func(x, y float64) bool { return math.Abs(x-y) <= tolerance*x })
}

// steadyPeakOf returns a scenario with only the clusters and the clients of long, at their highest traffic.
func steadyPeakOf(long *scenario.Spec) *scenario.Spec {
	at := excerpt.FindPeak(long).At
	rates := brokerload.RecordRatesByTopic(excerpt.WithLoadOf(long, excerpt.Span{From: at, To: at + time.Second}))
	pods := func(g *scenario.Group) int { return sufficientPods(long, g, rates) }
	s := excerpt.WithoutPauses(excerpt.Steady(long, at, excerpt.Span{From: warmup, To: warmup + 2*time.Second}, pods))

	for i := range s.Clusters {
		s.Clusters[i].FullLogs = false
		s.Clusters[i].RandomMetadataAges = false
	}
	for i := range s.Groups {
		s.Groups[i].Nodes = nil
		s.Groups[i].Startup = 0
	}
	return &scenario.Spec{
		Name: "peak", Source: "peak", Warmup: s.Warmup, Duration: s.Duration, Replications: 1, Seed: s.Seed,
		Clusters: s.Clusters, Links: s.Links, Topics: s.Topics, Producers: s.Producers, Groups: s.Groups,
		Services: s.Services, Requests: s.Requests, Unsupported: s.Unsupported,
	}
}

// sufficientPods returns a size at which a group is half busy, with at most one consumer per partition.
func sufficientPods(spec *scenario.Spec, g *scenario.Group, rates []float64) int {
	var rate, partitions float64
	for _, t := range g.Topics {
		rate += rates[t]
		partitions += float64(spec.Topics[t].Partitions)
	}
	busy := rate * g.Processing.TotalTimePerRecord().Seconds() / float64(max(1, g.Processing.Threads))
	return g.PodCountForConsumers(int(min(partitions, math.Ceil(2*busy))))
}

// IndexOf returns the position of a topic in the result of Measure. It returns -1 if p is nil, or if the topic has no
// followers or too few records.
func (p *Peak) IndexOf(topic *scenario.Topic) int {
	if p == nil {
		return -1
	}

	i := slices.IndexFunc(p.spec.Topics, func(t scenario.Topic) bool {
		return t.Name == topic.Name && t.Cluster == topic.Cluster
	})
	if i < 0 || !isMeasurable(p.spec, i, p.rates[i]) {
		return -1
	}
	return i
}

func isMeasurable(spec *scenario.Spec, topic int, rate float64) bool {
	return spec.Topics[topic].ReplicationFactor > 1 && rate*(spec.Duration-spec.Warmup).Seconds() >= minRecords
}

// A Tail holds the acknowledged records that only the leader of a partition has, in a cluster that keeps up.
type Tail struct {
	records Unreplicated
	rate    float64 // records per second and partition
}

// At returns the records at a rate per partition. It assumes that each record is unreplicated for the same time.
func (t *Tail) At(rate unit.Rate) Unreplicated {
	factor := float64(rate) / t.rate
	return Unreplicated{t.records.Unsent.scaled(factor), t.records.Unappended.scaled(factor)}
}

// Measure simulates the peak, and returns the tail of each topic. The backlog of an overloaded topic does not apply to
// other hours, so the load is halved until the topic keeps up. Its tail is nil if the budget or its records do not
// suffice for that.
func (p *Peak) Measure(ctx context.Context) ([]*Tail, error) {
	tails := make([]*Tail, len(p.spec.Topics))
	secondsLeft := maxSeconds
	for spec := p.spec; ; spec = withHalfLoad(spec) {
		rates := brokerload.RecordRatesByTopic(spec)
		var topics []int
		for t, tail := range tails {
			if tail == nil && isMeasurable(spec, t, rates[t]) {
				topics = append(topics, t)
			}
		}

		secondsLeft -= batch.EstimateTime(spec)
		if len(topics) == 0 || secondsLeft < 0 {
			return tails, nil
		}

		model, err := batch.New(spec)
		if err != nil {
			return tails, nil //nolint:nilerr // Only the batch model rejects the scenario.
		}
		_, partitions, err := model.NewRunner().MeasureInFlight(progress.NextPart(ctx), 0)
		if err != nil {
			return nil, err
		}

		for t := range spec.Topics {
			count := spec.Topics[t].Partitions
			if slices.Contains(topics, t) {
				tails[t] = steadyTailOf(partitions[:count], spec.Duration, rates[t]/float64(count))
			}
			partitions = partitions[count:]
		}
	}
}

func withHalfLoad(steady *scenario.Spec) *scenario.Spec {
	spec := new(*steady)
	spec.Producers = slices.Clone(spec.Producers)
	for i := range spec.Producers {
		spec.Producers[i].Rate.Scale(0.5)
	}

	spec.Requests = slices.Clone(spec.Requests)
	for i := range spec.Requests {
		spec.Requests[i].Rate.Scale(0.5)
	}
	return spec
}

// steadyTailOf returns the tail of a topic's partitions, or nil if their leaders or followers fall behind.
func steadyTailOf(partitions []batch.InFlightRecords, end time.Duration, offeredRate float64) *Tail {
	const (
		minWrittenShare = 0.9  // of the offered records; the rest allows for chance and for open batches
		maxBacklogShare = 0.01 // of the written records
	)

	var written int64
	for i := range partitions {
		written += partitions[i].WrittenRecords
	}
	rate := float64(written) / float64(len(partitions)) / (end - warmup).Seconds()

	half := (end - warmup) / 2
	early, _ := unreplicatedIn(partitions, warmup, warmup+half).Unappended.Mean()
	late, _ := unreplicatedIn(partitions, warmup+half, end).Unappended.Mean()
	if rate < minWrittenShare*offeredRate || late-early > maxBacklogShare*rate*half.Seconds() {
		return nil
	}
	return &Tail{unreplicatedIn(partitions, warmup, end), rate}
}

// unreplicatedIn returns the unreplicated records during a period, including those that outlast it.
func unreplicatedIn(partitions []batch.InFlightRecords, from, to time.Duration) Unreplicated {
	clip := func(intervals []batch.InFlightInterval) (inside []batch.InFlightInterval) {
		for _, x := range intervals {
			x.Span = batch.Interval{From: max(x.Span.From, from), To: min(x.Span.To, to)}
			if x.Span.From < x.Span.To {
				inside = append(inside, x)
			}
		}
		return inside
	}

	clipped := make([]batch.InFlightRecords, len(partitions))
	for i := range partitions {
		clipped[i].UnreplicatedIntervals = clip(partitions[i].UnreplicatedIntervals)
		clipped[i].UnappendedIntervals = clip(partitions[i].UnappendedIntervals)
	}
	return UnreplicatedOf(clipped, batch.Interval{From: from, To: to})
}
