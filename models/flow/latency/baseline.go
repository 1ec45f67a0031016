package latency

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// addSampledProduceLatency adds the latencies of a producer's records that were not delayed. The baseline
// covers those that met neither catch-up traffic nor a degraded cluster.
func (st *Stage) addSampledProduceLatency(producer int) error {
	if st.OmitsSamples {
		return nil
	}

	p := st.Producers.Outcome(producer)
	topic := p.Spec.Topic
	partitions := float64(st.Spec.Topics[p.Spec.Topic].Partitions)
	loads, total := st.produceLoads(p)
	slowed, err := st.addContendedProduceLatency(producer)
	if err != nil {
		return err
	}
	slowed += st.addDegradedProduceLatency(producer)
	_, delayed := p.Delays()
	run := st.MeasuredPartOf(timespan.Span{To: sim.Never})
	usersOf := st.baselineUsersIn(st.Spec.Topics[topic].Cluster)
	topics := st.Spec.TopicsReachedFrom(st.topicsWithRecordsOf(producer)...)
	for i, bucket := range loads.Buckets {
		if bucket.RecordCount == 0 {
			continue
		}
		sample, err := st.Sampler.Baseline(st.Ctx, topic, unit.Rate(loads.BucketRate(i)/partitions))
		if err != nil {
			return err
		}
		k := st.ProducerIndexInTopic(producer)
		records := bucket.RecordCount * max(0, 1-(delayed+slowed)/total)
		st.produceLatencies[producer].MergeScaled(sample.ProduceLatencyByProducer[k], 1, records)
		st.produceWaits[producer].AddSampled(sample.LatencyWaitsByProducer[k], records, run, usersOf)
		sample.StallWait.Origin.Users = usersOf(sample.StallWait.Origin.Users)
		// Forwarded writes have no baseline of their own, and are assumed to wait as long as those of their source.
		for _, t := range topics {
			st.Effects.RaiseRecurringStall(t, sample.LongestProduceStall, sample.StallWait, run)
		}
	}
	return nil
}

// topicsWithRecordsOf returns a producer's topics, and those to which it has moved in this run.
func (st *Stage) topicsWithRecordsOf(producer int) []int {
	p := &st.Spec.Producers[producer]
	loadEnd, _ := st.LoadAndRunEnd()
	return slices.DeleteFunc(st.Spec.TopicsWrittenBy(p), func(topic int) bool {
		return !slices.Contains(p.TopicIndexes(), topic) &&
			!slices.ContainsFunc(st.StreamIndexesByTopic[topic], func(i int) bool {
				return st.Streams[i].IsWrittenBy(producer) && st.Streams[i].RecordsBetween(0, loadEnd) > 0
			})
	})
}

// produceLoads divides a producer's records after the warm-up by the rate of its topic, and returns their total.
func (st *Stage) produceLoads(p producers.Outcome) (loads baseline.LoadHistogram, total float64) {
	topic := p.Spec.Topic
	end := p.OffersUntil()
	highest := st.Producers.PeakPartitionRate(topic)
	for at := sim.Time(st.Spec.Warmup); at < end; at = at.Add(setup.BaselineSampleInterval) {
		next := min(at.Add(setup.BaselineSampleInterval), end)
		rate := float64(min(highest, st.MeanPartitionRate(topic, at))) * float64(st.Spec.Topics[topic].Partitions)
		records := p.OfferedRecords(at, next)
		loads.Add(rate, next.Sub(at), records)
		total += records
	}
	return loads, total
}

// slowedShares holds the parts of a group's lag-free periods that contention and degradations cover. The
// baselines cover the rest.
type slowedShares struct {
	recordsByTopic              []float64
	contendedTime, degradedTime float64
}

// addSampledGroupMetrics adds a group's lag and latencies for the periods in which it kept up.
func (st *Stage) addSampledGroupMetrics(g *Group) (err error) {
	if st.OmitsSamples {
		return nil
	}

	if g.baselines, err = st.sampleBaselines(g.outcome); err != nil {
		return err
	}
	slowed := slowedShares{recordsByTopic: make([]float64, len(g.DeliveryLatencyByTopic))}
	if err := st.addContendedGroupMetrics(g, &slowed); err != nil {
		return err
	}
	if err := st.addDegradedGroupMetrics(g, &slowed); err != nil {
		return err
	}
	st.explainBaselines(g, &slowed)
	st.Consumers.CountBaselineRecords(g.outcome.Index, g.baselines)
	if g.LagTime.Count() > 0 || g.CommittedLag.Count() > 0 || len(st.Degradation.Periods()) > 0 {
		g.outcome.AddBacklogSizes(&g.LagAndLatencyDistributions, g.baselines)
		g.addBaselines(&slowed)
		return nil
	}
	// The group was healthy for the whole run, so it can share the distributions of an equivalent group.
	if i := slices.IndexFunc(st.lagFreeGroups, g.hasSameBaselinesAs); i >= 0 {
		g.LagAndLatencyDistributions = st.lagFreeGroups[i].LagAndLatencyDistributions
		return nil
	}
	g.addBaselines(&slowed)
	st.lagFreeGroups = append(st.lagFreeGroups, g)
	return nil
}

func (g *Group) hasSameBaselinesAs(other *Group) bool {
	return slices.Equal(g.baselines, other.baselines) &&
		len(g.DeliveryLatencyByTopic) == len(other.DeliveryLatencyByTopic)
}

// addBaselines adds the lag and latency of healthy operation.
func (g *Group) addBaselines(slowed *slowedShares) {
	topics := float64(len(g.DeliveryLatencyByTopic))
	for _, b := range g.baselines {
		g.LagRecords.MergeScaled(b.Baseline.LagRecords, b.MemberCountRatio, b.DurationNanos*(1-slowed.degradedTime))
		g.LagTime.MergeScaled(b.Baseline.LagTime, 1, b.DurationNanos*(1-slowed.contendedTime-slowed.degradedTime))
		g.CommittedLag.MergeScaled(b.Baseline.CommittedLag, b.MemberCountRatio, b.DurationNanos*(1-slowed.degradedTime))
		for k, share := range slowed.recordsByTopic {
			g.DeliveryLatencyByTopic[k].MergeScaled(b.Baseline.DeliveryLatency, 1, b.RecordCount*(1-share)/topics)
		}
	}
}

// sampleBaselines returns a group's fault-free latency and lag at each rate at which it kept up.
func (st *Stage) sampleBaselines(g consumers.Outcome) (baselines []baseline.Weighted, err error) {
	for i, bucket := range g.LagFreeLoad().Buckets {
		if bucket.Duration == 0 && bucket.RecordCount == 0 {
			continue
		}
		b, err := st.sampleBaseline(g, i)
		if err != nil {
			return nil, err
		}
		baselines = append(baselines, b)
	}
	return baselines, nil
}

// sampleBaseline returns a group's fault-free latency and lag for one bucket of its LagFreeLoad.
func (st *Stage) sampleBaseline(g consumers.Outcome, bucket int) (baseline.Weighted, error) {
	topic := g.Spec.Topics[0]
	loads := g.LagFreeLoad()
	rate := unit.Rate(loads.BucketRate(bucket) / float64(st.Spec.Topics[topic].Partitions))
	sample, err := st.Sampler.GroupBaseline(st.Ctx, topic, g.Index, rate, st.Producers.PeakPartitionRate(topic))
	if err != nil {
		return baseline.Weighted{}, err
	}
	return g.WithDrawnLag(baseline.Weighted{
		Baseline:         sample,
		MemberCountRatio: float64(g.Spec.ActiveMembers(g.Spec.Members, g.PartitionCount())) / sample.MemberCount,
		DurationNanos:    float64(loads.Buckets[bucket].Duration),
		RecordCount:      loads.Buckets[bucket].RecordCount,
	}, bucket), nil
}

// mergeBaselines returns a group's delivery latency and time lag during healthy operation.
func (g *Group) mergeBaselines() (delivery, lag *stats.Sketch) {
	delivery = new(stats.Sketch)
	lag = new(stats.Sketch)
	for _, b := range g.baselines {
		delivery.MergeScaled(b.Baseline.DeliveryLatency, 1, b.RecordCount)
		lag.MergeScaled(b.Baseline.LagTime, 1, b.DurationNanos)
	}
	return delivery, lag
}

// MeanHealthyLatency returns a group's mean delivery latency while it keeps up, including its
// links, at the rate at which it received the most records. It needs neither Collect nor Estimate.
func (st *Stage) MeanHealthyLatency(group int) (time.Duration, error) {
	g := st.Consumers.Outcome(group)
	latency := st.GroupLinkDelay(&st.Spec.Groups[group])
	buckets := g.LagFreeLoad().Buckets
	usual := 0
	for i := range buckets {
		if buckets[i].RecordCount > buckets[usual].RecordCount {
			usual = i
		}
	}
	if len(buckets) == 0 || buckets[usual].RecordCount == 0 {
		return latency, nil
	}
	b, err := st.sampleBaseline(g, usual)
	if err == nil && b.Baseline.DeliveryLatency.Count() > 0 {
		latency += time.Duration(b.Baseline.DeliveryLatency.Mean())
	}
	return latency, err
}

// MeanFetchLatency returns the mean time until a group that keeps up has fetched a record of a
// topic, at the rate just before the given time. Unlike MeanHealthyLatency, it includes neither the
// processing nor the group's own transaction.
func (st *Stage) MeanFetchLatency(group, topic int, at sim.Time) (time.Duration, error) {
	g := &st.Spec.Groups[group]
	rate := st.MeanPartitionRate(topic, max(0, at-1))
	n := st.groupIndexInTopic(group, topic)
	if rate == 0 {
		return 0, nil
	}
	latency := st.Spec.RoundTripTime(g.Location, g.Cluster)
	sample, err := st.Sampler.Baseline(st.Ctx, topic, min(rate, st.Producers.PeakPartitionRate(topic)))
	if err == nil && sample.DeliveryLatencyByGroup[n].Count() > 0 {
		latency += time.Duration(sample.DeliveryLatencyByGroup[n].Mean())
	}
	return latency, err
}
