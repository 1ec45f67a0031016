package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// AddProducerDelay adds the time that records waited in producers to the group's delivery latency
// and lag. As in the batch model, a record's age counts from when the application sent it.
func (g *Group) AddProducerDelay() {
	v := &g.Metrics
	for k := range g.Streams {
		s := &g.Streams[k]
		d := s.Delay()
		if d == nil {
			continue
		}
		late := d.DelayedRecords / d.AcceptedRecords * s.UnabortedRecordsBetween(v.warmupEnd, s.RateCurve().End())
		all := v.DeliveryLatencyByTopic[s.GroupTopicIndex]
		// Copy the slice before changing it, because several groups may share it.
		v.DeliveryLatencyByTopic = slices.Clone(v.DeliveryLatencyByTopic)
		v.DeliveryLatencyByTopic[s.GroupTopicIndex] = stats.Sketch{}
		v.DeliveryLatencyByTopic[s.GroupTopicIndex].MergeScaled(&all, 1, max(0, float64(all.Count())-late))
		v.DeliveryLatencyByTopic[s.GroupTopicIndex].MergeScaled(&d.Latency, 1, late)
		v.addDelayToLagTime(d, late*g.secondsPerRecord(&Member{slowdownFactor: 1}))
		v.raiseLagSeries(d.Samples)
	}
}

// addDelayToLagTime adds the delays of records to the time lag, for as long as those records are in
// the log but not yet processed. Where fetches are fast, that is only the time to process them.
func (gm *GroupMetrics) addDelayToLagTime(d *recordstream.Delay, processingSeconds float64) {
	var ages stats.Sketch
	var fast, slow time.Duration
	for _, x := range d.Samples {
		if length := x.To.Sub(x.From); x.HasSlowFetches {
			slow += length
			ages.Add(int64(x.Longest), uint64(length))
		} else {
			fast += length
		}
	}
	processing, own := min(fast.Seconds(), processingSeconds)*float64(time.Second), float64(gm.LagTime.Count())
	ages.MergeScaled(&gm.LagTime, 1, max(own-processing-float64(slow), own*producers.MinRetainedLagWeight))
	ages.MergeScaled(&d.Latency, 1, processing)
	gm.LagTime = ages
}

// raiseLagSeries raises the age of the oldest record at each time series point to the delay of the
// records that arrived since the previous point.
func (gm *GroupMetrics) raiseLagSeries(samples []recordstream.DelaySample) {
	interval := sim.Time(gm.TimeSeriesInterval)
	for _, x := range samples {
		for k := int(x.From/interval) + 1; k < len(gm.LagSeries) && sim.Time(k-1)*interval < x.To; k++ {
			gm.LagSeries[k].OldestRecordAge = max(gm.LagSeries[k].OldestRecordAge, x.Longest)
		}
	}
}
