package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A loadHistogram records how much time and how many records passed at each record rate, while
// there was no fault or backlog. The rates of adjacent buckets differ by a factor of √2. The batch
// model provides the fault-free latency and lag for each bucket.
type loadHistogram struct{ buckets []loadBucket }

type loadBucket struct {
	duration    time.Duration
	recordCount float64
}

const (
	bucketsPerDoubling   = 2  // number of histogram buckets for each doubling of the record rate
	lowestBucketExponent = 10 // the lowest bucket is 2^-lowestBucketExponent records/s
)

// add records a period at the given rate, and returns the index of its bucket.
func (h *loadHistogram) add(rate float64, d time.Duration, records float64) (at int) {
	if rate > 0 {
		at = max(0, int(math.Round(bucketsPerDoubling*(math.Log2(rate)+lowestBucketExponent))))
	}
	for len(h.buckets) <= at {
		h.buckets = append(h.buckets, loadBucket{})
	}
	h.buckets[at].duration += d
	h.buckets[at].recordCount += records
	return at
}

// bucketRate returns the records per second at the center of bucket i.
func (h *loadHistogram) bucketRate(i int) float64 {
	return math.Exp2(float64(i)/bucketsPerDoubling - lowestBucketExponent)
}

// addBaselineMetrics adds the latency and lag of producers and consumers during healthy operation, which
// the flow model does not simulate itself.
func (sm *simulation) addBaselineMetrics() error {
	for i := range sm.producers {
		if err := sm.addBaselineProduceLatency(i); err != nil {
			return err
		}
	}
	for i, g := range sm.groups {
		if err := sm.addBaselineConsumerMetrics(i, g); err != nil {
			return err
		}
	}
	for _, g := range sm.groups {
		g.addProducerDelay()
	}
	sm.addBacklogStalls()
	return nil
}

// addBaselineProduceLatency adds the latencies of a producer's records that were not delayed.
func (sm *simulation) addBaselineProduceLatency(producer int) error {
	w, topic := &sm.producers[producer], sm.spec.Producers[producer].Topic
	var c loadHistogram
	total := 0.0
	end, highest := w.rateCurve.End(), sm.peakPartitionRate(topic)
	for at := sim.Time(sm.spec.Warmup); at < end; at = at.Add(baselineSampleInterval) {
		next := min(at.Add(baselineSampleInterval), end)
		records := w.offeredRecords(at, next)
		c.add(float64(min(highest, sm.meanPartitionRate(topic, at)))*float64(sm.spec.Topics[topic].Partitions), next.Sub(at), records)
		total += records
	}
	contended, err := sm.addContendedProduceLatency(producer)
	if err != nil {
		return err
	}
	contended += sm.addDegradedProduceLatency(producer)
	for i := range c.buckets {
		if c.buckets[i].recordCount == 0 {
			continue
		}
		q, err := sm.sampler.Baseline(sm.ctx, topic, unit.Rate(c.bucketRate(i)/float64(sm.spec.Topics[topic].Partitions)), 0)
		if err != nil {
			return err
		}
		latency := q.ProduceLatencyByProducer[sm.producerIndexInTopic(producer)]
		w.latency.MergeScaled(latency, 1, c.buckets[i].recordCount*max(0, 1-(w.delayedRecords+contended)/total))
		// Forwarded writes have no baseline of their own, and are assumed to wait as long as those of their source.
		for _, t := range sm.spec.TopicsReachedFrom(w.spec.TopicIndexes()...) {
			sm.topicResults[t].LongestProduceStall = max(sm.topicResults[t].LongestProduceStall, q.LongestProduceStall)
		}
	}
	return nil
}

// raiseProduceStalls records a stall in each topic of a producer.
func (sm *simulation) raiseProduceStalls(p *scenario.Producer, stall time.Duration) {
	for _, t := range p.TopicIndexes() {
		sm.topicResults[t].LongestProduceStall = max(sm.topicResults[t].LongestProduceStall, stall)
	}
}

// baselineSampleInterval is the time between load samples during healthy operation.
const baselineSampleInterval = 5 * time.Minute

// producerIndexInTopic returns a producer's position among the producers that write to its topic.
func (sm *simulation) producerIndexInTopic(producer int) int {
	n := 0
	for i := range producer {
		if slices.Contains(sm.spec.Producers[i].TopicIndexes(), sm.spec.Producers[producer].Topic) {
			n++
		}
	}
	return n
}

// addBaselineConsumerMetrics adds a group's lag and latencies for the periods in which it kept up.
func (sm *simulation) addBaselineConsumerMetrics(group int, g *consumerGroup) error {
	baselines, err := sm.sampleGroupBaselines(group, g)
	if err != nil {
		return err
	}
	contended, contendedTime, err := sm.addContendedConsumerMetrics(group, g, baselines)
	if err != nil {
		return err
	}
	degradedTime, err := sm.addDegradedConsumerMetrics(group, g, baselines, contended, contendedTime)
	if err != nil {
		return err
	}
	if g.share != nil {
		g.share.countBaselineRecords(baselines)
	}
	v := &g.metrics
	neverLagged := v.lagTime.Count() == 0 && len(sm.degradedPeriods) == 0 // true if the group was healthy for the whole run
	if at := slices.IndexFunc(sm.lagFreeGroups, func(o *consumerGroup) bool {
		return slices.Equal(o.metrics.baselines, baselines) && len(o.spec.Topics) == len(g.spec.Topics)
	}); neverLagged && at >= 0 {
		v.lagAndLatencyDistributions = sm.lagFreeGroups[at].metrics.lagAndLatencyDistributions // Share an equivalent group's lag and latency distributions, which no longer change.
		return nil
	}
	if !neverLagged {
		v.addInFlightLag(baselines)
	}
	for _, b := range baselines {
		v.lagRecords.MergeScaled(b.baseline.LagRecords, b.memberCountRatio, b.durationNanos*(1-degradedTime))
		v.lagTime.MergeScaled(b.baseline.LagTime, 1, b.durationNanos*(1-contendedTime-degradedTime))
		v.committedLag.MergeScaled(b.baseline.CommittedLag, b.memberCountRatio, b.durationNanos)
		for k := range v.deliveryLatencyByTopic {
			v.deliveryLatencyByTopic[k].MergeScaled(b.baseline.DeliveryLatency, 1, b.recordCount*(1-contended[k])/float64(len(v.deliveryLatencyByTopic)))
		}
	}
	if neverLagged {
		v.baselines, sm.lagFreeGroups = baselines, append(sm.lagFreeGroups, g)
	}
	return nil
}

// addInFlightLag adds the normal lag of healthy members to each recorded backlog size. Even a
// member that keeps up has some records in flight. The flow model does not track those records, so
// their number comes from the batch model.
func (gm *groupMetrics) addInFlightLag(baselines []weightedBaseline) {
	time, lag, committed := backlog.Epsilon, 0.0, 0.0
	mean := func(s *stats.Sketch) float64 { return s.Sum() / max(1, float64(s.Count())) }
	for _, b := range baselines {
		time += b.durationNanos
		lag += b.durationNanos * b.memberCountRatio * mean(b.baseline.LagRecords)
		committed += b.durationNanos * b.memberCountRatio * mean(b.baseline.CommittedLag)
	}
	for i := range gm.backlogSizesByLagFreeFraction {
		share := float64(i) / float64(len(gm.backlogSizesByLagFreeFraction)-1)
		mergeWithOffset(&gm.lagRecords, &gm.backlogSizesByLagFreeFraction[i], share*lag/time)
		mergeWithOffset(&gm.committedLag, &gm.backlogSizesByLagFreeFraction[i], share*committed/time)
	}
}

// mergeWithOffset adds every value of sketch s to the destination sketch, increased by a constant
// offset.
func mergeWithOffset(to, s *stats.Sketch, by float64) {
	for b := range s.Buckets() {
		at := b.Low + (b.High-b.Low)/2
		if b.High == s.Max() {
			at = b.High
		}
		to.Add(at+int64(by+0.5), b.Weight)
	}
}

// A weightedBaseline holds a consumer group's fault-free latency and lag at one record rate. Its
// weights are the time that the group spent at that rate and the number of records that it
// received.
type weightedBaseline struct {
	baseline                   *impact.GroupBaseline
	memberCountRatio           float64 // the group's member count divided by that of the group in the batch model
	durationNanos, recordCount float64
}

func (sm *simulation) sampleGroupBaselines(group int, g *consumerGroup) ([]weightedBaseline, error) {
	topic := g.spec.Topics[0]
	partitions, highest := float64(sm.spec.Topics[topic].Partitions), sm.peakPartitionRate(topic)
	var baselines []weightedBaseline
	for i, l := range g.metrics.lagFreeLoadHistogram.buckets {
		if l.duration == 0 && l.recordCount == 0 {
			continue
		}
		r, err := sm.sampler.GroupBaseline(sm.ctx, topic, group, unit.Rate(g.metrics.lagFreeLoadHistogram.bucketRate(i)/partitions), highest, 0)
		if err != nil {
			return nil, err
		}
		times := float64(g.spec.ActiveMembers(g.spec.Members, len(g.partitions))) / r.MemberCount
		baselines = append(baselines, g.queue.withDrawnLag(weightedBaseline{r, times, float64(l.duration), l.recordCount}, i))
	}
	return baselines, nil
}

// peakPartitionRate returns the peak records per second of a topic, divided by its number of
// partitions. It leaves out the much higher rates at which producers drain a backlog, because
// baselines describe a steady load.
func (sm *simulation) peakPartitionRate(topic int) unit.Rate {
	sum := 0.0
	for _, i := range sm.streamIndexesByTopic[topic] {
		s := &sm.streams[i]
		peak := s.PeakRate(0, s.RateCurve().End())
		if b := sm.producers[s.ProducerIndex].backlog; b != nil {
			peak = min(peak, s.FractionOfProducerRate*float64(b.OfferedRate.MaxRate(0, b.OfferedRate.End())))
		}
		sum += peak
	}
	return unit.Rate(sum / float64(sm.spec.Topics[topic].Partitions))
}
