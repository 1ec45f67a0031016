package latency

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// addLinkDelays returns a latency distribution in which each delay applies to its share of the
// records.
func addLinkDelays(latency *stats.Sketch, delays []producers.LinkDelay) stats.Sketch {
	total := 0.0
	for _, d := range delays {
		total += d.Records
	}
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

// GroupLinkDelay returns the mean time that links add until a group has read and forwarded a record.
// Under load, a record waits half a round trip for the next fetch, and the response takes the other half.
func (st *Stage) GroupLinkDelay(g *scenario.Group) time.Duration {
	delay := st.Spec.RoundTripTime(g.Location, g.Cluster)
	if g.Forward != nil {
		delay += st.Spec.RoundTripTime(g.Location, st.Spec.Topics[*g.Forward].Cluster) / 2
	}
	return delay
}

// AddLinkLatency adds the time on links to the produce and delivery latencies.
func (st *Stage) AddLinkLatency() {
	if len(st.Spec.Links) == 0 {
		return
	}
	byProducer := make([][]producers.LinkDelay, len(st.Producers.All()))
	for i := range st.Streams {
		if s := &st.Streams[i]; s.ForwardingGroupIndex == setup.NoIndex && s.Config.Acks != scenario.AcksNone {
			byProducer[s.ProducerIndex] = append(byProducer[s.ProducerIndex], st.Producers.WriteDelaysOf(s)...)
		}
	}
	for i := range st.Producers.All() {
		st.Producers.All()[i].Latency = addLinkDelays(&st.Producers.All()[i].Latency, byProducer[i])
	}
	for _, g := range st.Consumers.Groups() {
		byTopic := make([][]producers.LinkDelay, len(g.Spec.Topics))
		for k := range g.Streams {
			s := &g.Streams[k]
			for _, d := range st.Producers.WriteDelaysOf(s.Stream) {
				byTopic[s.GroupTopicIndex] = append(byTopic[s.GroupTopicIndex], producers.LinkDelay{
					Delay: d.Delay/2 + st.GroupLinkDelay(g.Spec), Records: d.Records,
				})
			}
		}
		latencies := slices.Clone(g.Metrics.DeliveryLatencyByTopic) // Several groups may share the slice.
		for t := range latencies {
			latencies[t] = addLinkDelays(&latencies[t], byTopic[t])
		}
		g.Metrics.DeliveryLatencyByTopic = latencies
	}
}

// CrossRegionDelay returns the distribution of the time until records have crossed a link.
func (st *Stage) CrossRegionDelay() *stats.Sketch {
	delay := new(stats.Sketch)
	for i := range st.Producers.All() {
		if st.Spec.PublishesRemotely(&st.Spec.Producers[i]) {
			delay.Merge(&st.Producers.All()[i].Latency)
		}
	}
	for i, g := range st.Consumers.Groups() {
		if !st.Spec.CrossesLink(g.Spec) {
			continue
		}
		var read stats.Sketch
		for t := range g.Metrics.DeliveryLatencyByTopic {
			read.Merge(&g.Metrics.DeliveryLatencyByTopic[t])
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
	delay := new(stats.Sketch)
	if len(st.Effects.ForwardingStallsOf(group)) == 0 {
		return delay
	}
	w := producers.NewForwardingBuffer(st.Run, st.Effects, group)
	loadEnd, last := st.LoadAndRunEnd()
	for _, stalls := range w.OverlappingStalls() {
		full := w.FullPeriodsOf(stalls, loadEnd)
		for _, x := range stalls {
			until := min(x.StallsNewRecordsUntil, loadEnd)
			if len(full) > 0 {
				until = min(until, full[0].From)
			}
			if end := min(x.To, last); until > x.From {
				producers.AddFineUniformDistribution(delay, end.Sub(until), end.Sub(x.From),
					x.RecordFraction*w.OfferedRecords(x.From, until))
			}
		}
	}
	return delay
}
