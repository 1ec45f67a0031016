package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// generatedRecords returns how many records the application generates between two times, including
// those that the brokers do not accept.
func (ps *producerState) generatedRecords(from, to sim.Time) float64 {
	if e := ps.crashEffects; e != nil {
		return e.generatedRate.Integral(to) - e.generatedRate.Integral(from)
	}
	if ps.backlog == nil {
		return ps.offeredRecords(from, to)
	}
	return ps.backlog.OfferedRate.Integral(to) - ps.backlog.OfferedRate.Integral(from)
}

// addBacklogEffects adds the losses and latency caused by a backlog to those caused by incidents.
func (ps *producerState) addBacklogEffects() {
	h := ps.backlog
	if h == nil {
		return
	}
	ps.recordCounts.LostToFullBuffer += int64(h.DroppedRecords)
	ps.recordCounts.LostExpired += int64(h.ExpiredRecords)
	ps.recordCounts.InFlightAtEnd += int64(h.QueuedRecords)
	ps.recordCounts.WrittenButReportedFailed += int64(h.PhantomRecords)
	for position, o := range h.OutcomesByTopic {
		ps.outcomesOfTopic(position).AddScaled(o, 1)
	}
	ps.latency.Merge(&h.Latency)
	ps.delayedRecords += h.DelayedRecords
}

// addProducerDelay adds the time that records waited in producers to the group's delivery latency
// and lag. As in the batch model, a record's age counts from when the application sent it.
func (g *consumerGroup) addProducerDelay() {
	v := &g.metrics
	for k := range g.streams {
		s := &g.streams[k]
		d := s.Delay()
		if d == nil {
			continue
		}
		late, all := d.DelayedRecords/d.AcceptedRecords*s.recordsBetween(v.warmupEnd, s.RateCurve().End()), v.deliveryLatencyByTopic[s.groupTopicIndex]
		v.deliveryLatencyByTopic = slices.Clone(v.deliveryLatencyByTopic) // Copy the slice before changing it, because several groups may share it.
		v.deliveryLatencyByTopic[s.groupTopicIndex] = stats.Sketch{}
		v.deliveryLatencyByTopic[s.groupTopicIndex].MergeScaled(&all, 1, max(0, float64(all.Count())-late))
		v.deliveryLatencyByTopic[s.groupTopicIndex].MergeScaled(&d.Latency, 1, late)
		v.addDelayToLagTime(d, late*g.secondsPerRecord(&consumer{slowdownFactor: 1}))
		v.raiseLagSeries(d.Samples)
	}
}

// addDelayToLagTime adds the delays of records to the time lag, for as long as those records are in
// the log but not yet processed. Where fetches are fast, that is only the time to process them.
func (gm *groupMetrics) addDelayToLagTime(d *recordstream.Delay, processingSeconds float64) {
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
	processing, own := min(fast.Seconds(), processingSeconds)*float64(time.Second), float64(gm.lagTime.Count())
	ages.MergeScaled(&gm.lagTime, 1, max(own-processing-float64(slow), own*minRetainedLagWeight))
	ages.MergeScaled(&d.Latency, 1, processing)
	gm.lagTime = ages
}

// minRetainedLagWeight is the smallest fraction of a group's own lag distribution that remains after
// producer delays are added. It preserves the group's highest lag.
const minRetainedLagWeight = 1e-3

// raiseLagSeries raises the age of the oldest record at each time series point to the delay of the
// records that arrived since the previous point.
func (gm *groupMetrics) raiseLagSeries(samples []recordstream.DelaySample) {
	interval := sim.Time(gm.timeSeriesInterval)
	for _, x := range samples {
		for k := int(x.From/interval) + 1; k < len(gm.lagSeries) && sim.Time(k-1)*interval < x.To; k++ {
			gm.lagSeries[k].oldestRecordAge = max(gm.lagSeries[k].oldestRecordAge, x.Longest)
		}
	}
}
