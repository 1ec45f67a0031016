package latency

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// AddBaselineMetrics adds the latency and lag of producers and consumers during healthy operation, which
// the flow model does not simulate itself.
func (st *Stage) AddBaselineMetrics() error {
	for i := range st.Producers.All() {
		if err := st.addBaselineProduceLatency(i); err != nil {
			return err
		}
	}
	for i, g := range st.Consumers.Groups() {
		if err := st.addBaselineConsumerMetrics(i, g); err != nil {
			return err
		}
	}
	for _, g := range st.Consumers.Groups() {
		g.AddProducerDelay()
	}
	st.addBacklogStalls()
	return nil
}

// addBaselineProduceLatency adds the latencies of a producer's records that were not delayed.
func (st *Stage) addBaselineProduceLatency(producer int) error {
	w, topic := &st.Producers.All()[producer], st.Spec.Producers[producer].Topic
	var c baseline.LoadHistogram
	total := 0.0
	end, highest := w.RateCurve.End(), st.Producers.PeakPartitionRate(topic)
	for at := sim.Time(st.Spec.Warmup); at < end; at = at.Add(setup.BaselineSampleInterval) {
		next := min(at.Add(setup.BaselineSampleInterval), end)
		records := w.OfferedRecords(at, next)
		c.Add(float64(min(highest, st.MeanPartitionRate(topic, at)))*float64(st.Spec.Topics[topic].Partitions), next.Sub(at),
			records)
		total += records
	}
	contended, err := st.addContendedProduceLatency(producer)
	if err != nil {
		return err
	}
	contended += st.addDegradedProduceLatency(producer)
	for i := range c.Buckets {
		if c.Buckets[i].RecordCount == 0 {
			continue
		}
		q, err := st.Sampler.Baseline(st.Ctx, topic, unit.Rate(c.BucketRate(i)/float64(st.Spec.Topics[topic].Partitions)), 0)
		if err != nil {
			return err
		}
		latency := q.ProduceLatencyByProducer[st.ProducerIndexInTopic(producer)]
		w.Latency.MergeScaled(latency, 1, c.Buckets[i].RecordCount*max(0, 1-(w.DelayedRecords+contended)/total))
		// Forwarded writes have no baseline of their own, and are assumed to wait as long as those of their source.
		for _, t := range st.Spec.TopicsReachedFrom(w.Spec.TopicIndexes()...) {
			st.Effects.RaiseLongestStall(t, q.LongestProduceStall)
		}
	}
	return nil
}

// addBaselineConsumerMetrics adds a group's lag and latencies for the periods in which it kept up.
func (st *Stage) addBaselineConsumerMetrics(group int, g *consumers.Group) error {
	baselines, err := st.SampleGroupBaselines(group, g)
	if err != nil {
		return err
	}
	contended, contendedTime, err := st.addContendedConsumerMetrics(group, g, baselines)
	if err != nil {
		return err
	}
	degradedTime, err := st.addDegradedConsumerMetrics(group, g, baselines, contended, contendedTime)
	if err != nil {
		return err
	}
	if g.Share != nil {
		g.Share.CountBaselineRecords(baselines)
	}
	v := &g.Metrics
	neverLagged := v.LagTime.Count() == 0 && len(st.Degradation.Periods()) == 0 // true if the group was healthy for the whole run
	if at := slices.IndexFunc(st.lagFreeGroups, func(o *consumers.Group) bool {
		return slices.Equal(o.Metrics.Baselines, baselines) && len(o.Spec.Topics) == len(g.Spec.Topics)
	}); neverLagged && at >= 0 {
		// Share an equivalent group's lag and latency distributions, which no longer change.
		v.LagAndLatencyDistributions = st.lagFreeGroups[at].Metrics.LagAndLatencyDistributions
		return nil
	}
	if !neverLagged {
		v.AddInFlightLag(baselines)
	}
	for _, b := range baselines {
		v.LagRecords.MergeScaled(b.Baseline.LagRecords, b.MemberCountRatio, b.DurationNanos*(1-degradedTime))
		v.LagTime.MergeScaled(b.Baseline.LagTime, 1, b.DurationNanos*(1-contendedTime-degradedTime))
		v.CommittedLag.MergeScaled(b.Baseline.CommittedLag, b.MemberCountRatio, b.DurationNanos)
		for k := range v.DeliveryLatencyByTopic {
			v.DeliveryLatencyByTopic[k].MergeScaled(b.Baseline.DeliveryLatency, 1,
				b.RecordCount*(1-contended[k])/float64(len(v.DeliveryLatencyByTopic)))
		}
	}
	if neverLagged {
		v.Baselines, st.lagFreeGroups = baselines, append(st.lagFreeGroups, g)
	}
	return nil
}

func (st *Stage) SampleGroupBaselines(group int, g *consumers.Group) ([]baseline.Weighted, error) {
	topic := g.Spec.Topics[0]
	partitions, highest := float64(st.Spec.Topics[topic].Partitions), st.Producers.PeakPartitionRate(topic)
	var baselines []baseline.Weighted
	for i, l := range g.Metrics.LagFreeLoadHistogram.Buckets {
		if l.Duration == 0 && l.RecordCount == 0 {
			continue
		}
		r, err := st.Sampler.GroupBaseline(st.Ctx, topic, group,
			unit.Rate(g.Metrics.LagFreeLoadHistogram.BucketRate(i)/partitions), highest, 0)
		if err != nil {
			return nil, err
		}
		times := float64(g.Spec.ActiveMembers(g.Spec.Members, len(g.Partitions))) / r.MemberCount
		baselines = append(baselines, g.Queue.WithDrawnLag(baseline.Weighted{
			Baseline: r, MemberCountRatio: times, DurationNanos: float64(l.Duration), RecordCount: l.RecordCount,
		}, i))
	}
	return baselines, nil
}
