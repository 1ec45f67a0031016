package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A loadHistogram holds the time and the records of healthy operation by load level, in buckets
// that differ by a factor of √2. The batch model provides the baseline latency and lag for each
// level.
type loadHistogram struct{ buckets []loadBucket }

type loadBucket struct {
	duration time.Duration
	records  float64
}

const (
	bucketsPerDoubling = 2  // buckets for each factor of 2 in load
	minRateExponent    = 10 // the lowest bucket is 2^-minRateExponent records/s
)

func (c *loadHistogram) add(rate float64, d time.Duration, records float64) {
	at := 0
	if rate > 0 {
		at = max(0, int(math.Round(bucketsPerDoubling*(math.Log2(rate)+minRateExponent))))
	}
	for len(c.buckets) <= at {
		c.buckets = append(c.buckets, loadBucket{})
	}
	c.buckets[at].duration += d
	c.buckets[at].records += records
}

// bucketRate returns the records per second at the center of bucket i.
func (c *loadHistogram) bucketRate(i int) float64 {
	return math.Exp2(float64(i)/bucketsPerDoubling - minRateExponent)
}

// addBaselines adds the latency and lag of producers and consumers during healthy operation, which
// the flow model does not simulate itself.
func (d *simulation) addBaselines() error {
	for i := range d.producers {
		if err := d.addBaselineWrites(i); err != nil {
			return err
		}
	}
	for i, g := range d.groups {
		if err := d.addBaselineReads(i, g); err != nil {
			return err
		}
	}
	for _, g := range d.groups {
		g.addProducerThrottleDelay(d.producers)
	}
	return nil
}

// addBaselineWrites adds the latencies of a producer's records that were not delayed.
func (d *simulation) addBaselineWrites(producer int) error {
	w, topic := &d.producers[producer], d.spec.Producers[producer].Topic
	var c loadHistogram
	total := 0.0
	end := w.curve.End()
	for at := sim.Time(d.spec.Warmup); at < end; at = at.Add(baselineSampleInterval) {
		next := min(at.Add(baselineSampleInterval), end)
		records := w.offered(at, next)
		c.add(float64(d.meanPartitionRate(topic, at))*float64(d.spec.Topics[topic].Partitions), next.Sub(at), records)
		total += records
	}
	contended, err := d.addContendedWrites(producer)
	if err != nil {
		return err
	}
	for i := range c.buckets {
		if c.buckets[i].records == 0 {
			continue
		}
		q, err := d.sampler.Baseline(d.ctx, topic, unit.Rate(c.bucketRate(i)/float64(d.spec.Topics[topic].Partitions)), 0)
		if err != nil {
			return err
		}
		latency := q.ProduceLatency[d.producerIndexInTopic(producer)]
		w.latency.MergeScaled(latency, 1, c.buckets[i].records*max(0, 1-(w.delayedRecords+contended)/total))
		d.topics[topic].Stall = max(d.topics[topic].Stall, time.Duration(latency.Max()))
	}
	return nil
}

// baselineSampleInterval is the time between load samples during healthy operation.
const baselineSampleInterval = 5 * time.Minute

// producerIndexInTopic returns a producer's position among the producers that write to its topic.
func (d *simulation) producerIndexInTopic(producer int) int {
	n := 0
	for i := range producer {
		if slices.Contains(d.spec.Producers[i].TopicIndexes(), d.spec.Producers[producer].Topic) {
			n++
		}
	}
	return n
}

// addBaselineReads adds a group's lag and latencies for the periods in which it kept up.
func (d *simulation) addBaselineReads(group int, g *consumerGroup) error {
	baselines, err := d.sampleBaselines(group, g)
	if err != nil {
		return err
	}
	contended, contendedTime, err := d.addContendedReads(group, g, baselines)
	if err != nil {
		return err
	}
	v := &g.metrics
	neverLagged := v.lagTime.Count() == 0 // the group always kept up
	if at := slices.IndexFunc(d.baselineGroups, func(o *consumerGroup) bool {
		return slices.Equal(o.metrics.baselines, baselines) && len(o.spec.Topics) == len(g.spec.Topics)
	}); neverLagged && at >= 0 {
		v.groupDistributions = d.baselineGroups[at].metrics.groupDistributions // safe to share, because the distributions are final
		return nil
	}
	if !neverLagged {
		v.addInFlightLag(baselines)
	}
	for _, b := range baselines {
		v.lagRecords.MergeScaled(b.baseline.LagRecords, b.memberScale, b.durationNanos)
		v.lagTime.MergeScaled(b.baseline.LagTime, 1, b.durationNanos*(1-contendedTime))
		v.committed.MergeScaled(b.baseline.CommittedLag, b.memberScale, b.durationNanos)
		for k := range v.delivery {
			v.delivery[k].MergeScaled(b.baseline.DeliveryLatency, 1, b.records*(1-contended[k])/float64(len(v.delivery)))
		}
	}
	if neverLagged {
		v.baselines, d.baselineGroups = baselines, append(d.baselineGroups, g)
	}
	return nil
}

// addInFlightLag adds to each recorded backlog the records in flight at members that keep up, which
// the flow model does not track.
func (v *groupMetrics) addInFlightLag(baselines []weightedBaseline) {
	time, lag, committed := epsilon, 0.0, 0.0
	mean := func(s *stats.Sketch) float64 { return s.Sum() / max(1, float64(s.Count())) }
	for _, b := range baselines {
		time += b.durationNanos
		lag += b.durationNanos * b.memberScale * mean(b.baseline.LagRecords)
		committed += b.durationNanos * b.memberScale * mean(b.baseline.CommittedLag)
	}
	for i := range v.backlogByShare {
		share := float64(i) / float64(len(v.backlogByShare)-1)
		addShifted(&v.lagRecords, &v.backlogByShare[i], share*lag/time)
		addShifted(&v.committed, &v.backlogByShare[i], share*committed/time)
	}
}

// addShifted adds all values of s to the sketch to, each increased by the given amount.
func addShifted(to, s *stats.Sketch, by float64) {
	for b := range s.Buckets() {
		at := b.Low + (b.High-b.Low)/2
		if b.High == s.Max() {
			at = b.High
		}
		to.Add(at+int64(by+0.5), b.Weight)
	}
}

// A weightedBaseline is a group's baseline at one load level, with the time and the number of
// records at that level.
type weightedBaseline struct {
	baseline               *impact.GroupBaseline
	memberScale            float64 // group size relative to the sampled group
	durationNanos, records float64
}

func (d *simulation) sampleBaselines(group int, g *consumerGroup) ([]weightedBaseline, error) {
	topic := g.spec.Topics[0]
	partitions, highest := float64(d.spec.Topics[topic].Partitions), d.peakPartitionRate(topic)
	var baselines []weightedBaseline
	for i, l := range g.metrics.baselineLoad.buckets {
		if l.duration == 0 && l.records == 0 {
			continue
		}
		r, err := d.sampler.GroupBaseline(d.ctx, topic, group, unit.Rate(g.metrics.baselineLoad.bucketRate(i)/partitions), highest, 0)
		if err != nil {
			return nil, err
		}
		times := float64(min(g.spec.Members, len(g.partitions))) / r.Members
		baselines = append(baselines, weightedBaseline{r, times, float64(l.duration), l.records})
	}
	return baselines, nil
}

// peakPartitionRate returns the peak records per second of a topic, divided by its number of
// partitions.
func (d *simulation) peakPartitionRate(topic int) unit.Rate {
	sum := 0.0
	for _, i := range d.byTopic[topic] {
		sum += d.streams[i].peakRate(0, d.streams[i].curve.End())
	}
	return unit.Rate(sum / float64(d.spec.Topics[topic].Partitions))
}
