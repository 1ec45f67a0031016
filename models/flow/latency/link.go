package latency

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// withLinkDelays returns a latency distribution in which each delay applies to its share of the
// records.
func withLinkDelays(latency *stats.Sketch, delays []producers.LinkDelay) stats.Sketch {
	total := recordsOf(delays)
	if total == 0 || !slices.ContainsFunc(delays, func(d producers.LinkDelay) bool { return d.Delay > 0 }) {
		return *latency
	}
	var sum stats.Sketch
	for _, d := range delays {
		if d.Records == 0 {
			continue
		}
		var delayed stats.Sketch
		baseline.MergeWithOffset(&delayed, latency, float64(d.Delay))
		sum.MergeScaled(&delayed, 1, float64(latency.Count())*d.Records/total)
	}
	return sum
}

func recordsOf(delays []producers.LinkDelay) (total float64) {
	for _, d := range delays {
		total += d.Records
	}
	return total
}

// GroupLinkDelay returns the mean time that links add until a group has read and forwarded a record.
// Under load, a record waits half a round trip for the next fetch, and the response takes the other half.
func (st *Stage) GroupLinkDelay(g *scenario.Group) time.Duration {
	delay := st.Spec.RoundTripTime(g.Location, g.Cluster)
	if g.Forward != nil {
		delay += st.Spec.RoundTripTime(g.Location, st.Spec.Topics[*g.Forward].Cluster) / 2
	}
	return delay
}

// addLinkLatency adds the time on links to the produce and delivery latencies, and to the lag.
func (st *Stage) addLinkLatency() {
	if len(st.Spec.Links) == 0 {
		return
	}
	byProducer := make([][]producers.LinkDelay, len(st.produceLatencies))
	for i := range st.Streams {
		if s := &st.Streams[i]; s.ForwardingGroupIndex == setup.NoIndex && s.Config.Acks != scenario.AcksNone {
			byProducer[s.ProducerIndex] = append(byProducer[s.ProducerIndex], st.Producers.WriteDelaysOf(s)...)
		}
	}
	for i, delays := range byProducer {
		st.produceLatencies[i] = withLinkDelays(&st.produceLatencies[i], delays)
		st.WaitsOfProducer(i).AddDelays(roundTripsOf(delays))
	}
	for i := range st.groups {
		g := &st.groups[i]
		byTopic := make([][]producers.LinkDelay, len(g.DeliveryLatencyByTopic))
		for _, s := range g.outcome.Streams() {
			for _, x := range st.Producers.WriteDelaysOf(s.Stream) {
				// A record is readable before its acknowledgement returns.
				x.Delay = x.Delay/2 + st.GroupLinkDelay(g.outcome.Spec)
				byTopic[s.TopicPosition] = append(byTopic[s.TopicPosition], x)
			}
		}
		latencies := make([]stats.Sketch, len(byTopic)) // Several groups may share the old list.
		for k, delays := range byTopic {
			latencies[k] = withLinkDelays(&g.DeliveryLatencyByTopic[k], delays)
			st.explainLinkDelays(g, k, delays)
		}
		g.DeliveryLatencyByTopic = latencies
		st.addLinkLag(g)
	}
}

// addLinkLag adds the records that are on their way to a group across a link to its lag. Each is under way for one
// round trip on average (see GroupLinkDelay). With Poisson arrivals, their number has a Poisson distribution whose mean
// is the rate times that time (Little's law).
func (st *Stage) addLinkLag(g *Group) {
	rtt := st.Spec.RoundTripTime(g.outcome.Spec.Location, g.outcome.Spec.Cluster)
	if rtt == 0 {
		return
	}
	var seconds, records, busy float64 // busy counts the seconds in which at least one record is under way
	for _, b := range g.baselines {
		if duration := time.Duration(b.DurationNanos).Seconds(); duration > 0 {
			seconds += duration
			records += b.RecordCount
			busy -= float64(duration * math.Expm1(-b.RecordCount/duration*rtt.Seconds()))
		}
	}
	if records == 0 { // The group never kept up, so its backlog dwarfs these records.
		return
	}
	g.LagTime = withLinkDelays(&g.LagTime, []producers.LinkDelay{
		{Delay: rtt, Records: busy}, {Records: max(0, seconds-busy)},
	})
	g.Waits.LagTime.AddDelays([]breakdown.Delay{
		{
			Fraction: busy / seconds,
			Parts:    wait.Parts{{State: wait.RoundTrip.On(wait.Consumer), Seconds: rtt.Seconds()}},
		},
	})
	for _, lag := range []*stats.Sketch{&g.LagRecords, &g.CommittedLag} {
		var raised stats.Sketch // Several groups may share the old sketch.
		baseline.MergeWithOffset(&raised, lag, records/seconds*rtt.Seconds())
		*lag = raised
	}
}

// roundTripsOf returns the delays of a producer's records on links as waits.
func roundTripsOf(delays []producers.LinkDelay) (all []breakdown.Delay) {
	total := recordsOf(delays)
	for _, d := range delays {
		if d.Delay > 0 && d.Records > 0 {
			parts := wait.Parts{{State: wait.RoundTrip.On(wait.Producer), Seconds: d.Delay.Seconds()}}
			all = append(all, breakdown.Delay{Fraction: d.Records / total, Parts: parts})
		}
	}
	return all
}

// explainLinkDelays adds the delays of a topic's records on links to the waits of a group.
func (st *Stage) explainLinkDelays(g *Group, topicPosition int, delays []producers.LinkDelay) {
	total := recordsOf(delays)
	spec := g.outcome.Spec
	own := st.GroupLinkDelay(spec)
	fetch := st.Spec.RoundTripTime(spec.Location, spec.Cluster)
	var all []breakdown.Delay
	for _, d := range delays {
		x := breakdown.Delay{Fraction: d.Records / total}
		x.Parts.Add(wait.RoundTrip.On(wait.Producer), (d.Delay - own).Seconds())
		x.Parts.Add(wait.RoundTrip.On(wait.Consumer), fetch.Seconds())
		x.Parts.Add(wait.RoundTrip.On(wait.Forwarder), (own - fetch).Seconds())
		if x.Parts != nil && d.Records > 0 {
			all = append(all, x)
		}
	}
	g.Waits.DeliveryLatencyByTopic[topicPosition].AddDelays(all)
}

// CrossRegionDelay returns the distribution of the time until records have crossed a link.
func (st *Stage) CrossRegionDelay() *stats.Sketch {
	delay := new(stats.Sketch)
	for i := range st.produceLatencies {
		if st.Spec.PublishesRemotely(&st.Spec.Producers[i]) {
			delay.Merge(&st.produceLatencies[i])
		}
	}
	for i := range st.groups {
		g := &st.groups[i]
		if !st.Spec.CrossesLink(g.outcome.Spec) {
			continue
		}
		var read stats.Sketch
		for t := range g.DeliveryLatencyByTopic {
			read.Merge(&g.DeliveryLatencyByTopic[t])
		}
		buffered := st.forwardingBufferDelay(i)
		delay.MergeScaled(&read, 1, float64(read.Count())-float64(buffered.Count()))
		delay.Merge(buffered)
	}
	return delay
}

// forwardingBufferDelay returns how long records wait in a forwarding group's producers while their
// destination accepts no writes. The group has read these records on time.
func (st *Stage) forwardingBufferDelay(group int) *stats.Sketch {
	if len(st.Effects.ForwardingStallsOf(group)) == 0 {
		return new(stats.Sketch)
	}
	return producers.NewForwardingBuffer(st.Run, st.Effects, group).Delay(st.LoadAndRunEnd())
}
