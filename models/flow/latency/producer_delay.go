package latency

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// minRetainedLagWeight is the smallest fraction of a group's own lag distribution that remains after
// producer delays are added. It preserves the group's highest lag.
const minRetainedLagWeight = 1e-3

// addProducerDelay adds the time that records waited in producers to a group's delivery latency
// and lag. As in the batch model, a record's age counts from when the application sent it.
func (st *Stage) addProducerDelay(g *Group) {
	for k, s := range g.outcome.Streams() {
		delay := s.Delay()
		if delay == nil {
			continue
		}
		origin := st.Consumers.OriginOf(g.outcome.Index, s.TopicPosition)
		origin.Producer = st.Spec.Producers[s.ProducerIndex].Name
		measured := g.outcome.StreamInputBetween(k, sim.Time(st.Spec.Warmup), s.RateCurve().End())
		late := delay.DelayedRecords / delay.AcceptedRecords * measured
		all := &g.DeliveryLatencyByTopic[s.TopicPosition]
		var latency stats.Sketch
		latency.MergeScaled(all, 1, max(0, float64(all.Count())-late))
		latency.MergeScaled(&delay.Latency, 1, late)
		waits := g.Waits.DeliveryLatencyByTopic[s.TopicPosition]
		waits.Scale(1 - late/float64(all.Count()))
		delay.AddWaitsTo(waits, &delay.Latency, late, origin)
		g.setDeliveryLatency(s.TopicPosition, latency)
		if seconds := late * g.outcome.SecondsPerRecord(); st.isDelayMeasured(g, delay, seconds) {
			g.addDelayToLagTime(delay, seconds, origin)
			g.raiseLagSeries(delay.Samples, sim.Time(st.TimeGrid.Step))
		}
	}
}

// isDelayMeasured draws whether a periodic measurement of the lag meets any delayed record. A short burst can be
// written, fetched and processed between two measurements.
func (st *Stage) isDelayMeasured(g *Group, delay *recordstream.Delay, processingSeconds float64) bool {
	spec := g.outcome.Spec
	writing := time.Duration(0)
	for _, x := range delay.Samples {
		writing += x.Length()
	}
	members := float64(max(1, spec.ActiveMembers(spec.Members, g.outcome.PartitionCount())))
	seconds := max(writing.Seconds(), processingSeconds/members) +
		st.Spec.RoundTripTime(spec.Location, spec.Cluster).Seconds()
	random := rng.New(st.Seed, "group/"+spec.Name, "measurement of delayed records")
	return random.Float64() < seconds/setup.ShortestGroupStep.Seconds()
}

// addDelayToLagTime adds the delays of records to the time lag, for as long as those records are in
// the log but not yet processed. Where fetches are fast, that is only the time to process them.
func (g *Group) addDelayToLagTime(delay *recordstream.Delay, processingSeconds float64, origin wait.Origin) {
	var ages stats.Sketch
	var fast, slow time.Duration
	for _, x := range delay.Samples {
		length := x.To.Sub(x.From)
		if x.HasSlowFetches || x.Repeated > 0 {
			slow += length
			ages.Add(int64(x.Longest), uint64(length))
		} else {
			fast += length
		}
	}
	processing := min(fast.Seconds(), processingSeconds) * float64(time.Second)
	own := float64(g.LagTime.Count())
	retained := max(own-processing-float64(slow), own*minRetainedLagWeight)
	ages.MergeScaled(&delay.Latency, 1, processing)
	g.Waits.LagTime.Scale(retained / own)
	delay.AddWaitsTo(g.Waits.LagTime, &ages, float64(ages.Count()), origin)
	ages.MergeScaled(&g.LagTime, 1, retained)
	g.LagTime = ages
}

// raiseLagSeries raises the age of the oldest record at each time series point to the delay of the
// records that arrived since the previous point.
func (g *Group) raiseLagSeries(samples []recordstream.DelaySample, interval sim.Time) {
	g.LagSeries = slices.Clone(g.LagSeries) // The original belongs to the group's outcome.
	for _, x := range samples {
		for k := int(x.From/interval) + 1; k < len(g.LagSeries) && sim.Time(k-1)*interval < x.To; k++ {
			g.LagSeries[k].OldestRecordAge = max(g.LagSeries[k].OldestRecordAge, x.Longest)
		}
	}
}
