package producers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// LatencyWaits divides the produce latencies of one producer among wait events.
type LatencyWaits struct {
	*breakdown.Distribution // nil if the run measures no waits
	origin                  wait.Origin
}

// startLatencyWaits gives the clients of each producer a distribution. It keeps only the peak, unless an objective
// limits the producer's latency.
func (st *Stage) startLatencyWaits() {
	if !st.MeasuresWaits {
		return
	}
	for i := range st.Spec.Producers {
		st.producers[i].waits = LatencyWaits{new(breakdown.Distribution), st.OriginOf(i, st.Spec.Producers[i].Topic)}
	}
	for _, r := range wait.Requests(st.Spec, metricname.ProduceLatency) {
		for _, i := range st.ProducersOf(r.Metric) {
			st.producers[i].waits.Distribution = breakdown.NewDistribution()
		}
	}
	for i := range st.producers {
		st.producers[i].waits = st.producers[st.producers[i].ProducerIndex].waits
	}
}

// AddSampled adds records whose latencies in a period are those of a sample. If usersOf is not nil, it replaces the
// users of each sampled wait.
func (w LatencyWaits) AddSampled(
	sample impact.LatencyWaits, records float64, period timespan.Span, usersOf func(sampled []wait.User) []wait.User,
) {
	if w.Distribution == nil {
		return
	}
	all := sample.Observations()
	for i := 0; usersOf != nil && i < len(all); i++ {
		all[i].Origin.Users = usersOf(all[i].Origin.Users)
	}
	w.AddSample(all, records, period, w.origin)
}

// addStalled adds records that wait until the end of a stall, for times that are spread evenly between two bounds.
func (w LatencyWaits) addStalled(x *WriteStall, shortest, longest time.Duration, records float64) {
	if w.Distribution == nil || math.Round(records) < 1 {
		return
	}
	if !w.KeepsAll() {
		shortest = longest
	}
	for position, share := range breakdown.Spread(shortest, longest) {
		o := x.cause.Explain(timespan.Ending(x.To, shortest+timespan.Scale(longest-shortest, position)), w.origin)
		o.Weight = share * records
		w.Add(&o)
	}
	w.AddToTimeline(timespan.Span{From: x.To, To: x.To}, x.cause.PartsDuring(timespan.Ending(x.To, longest)))
}

// explainBacklog adds the waits of Backlog.Latency.
func (p *Producer) explainBacklog() {
	if p.waits.Distribution == nil {
		return
	}
	for _, d := range p.Backlog.Delays {
		d.AddWaitsTo(p.waits.Distribution, &d.Latency, float64(d.Latency.Count()), p.waits.origin)
	}
	if sp := p.synchronous; sp != nil {
		for _, x := range sp.endedWaits {
			o := x.Cause.Explain(x.Span, p.waits.origin)
			o.Weight = x.records
			p.waits.Add(&o)
			p.waits.AddToTimeline(timespan.Span{From: x.To, To: x.To}, o.Parts)
		}
		sp.explainBusyInstances(p.waits, &sp.atFullSpeed)
		sp.explainBusyInstances(p.waits, &sp.slowedDown)
	}
}

// An endedWait is a period in which records of a synchronous producer waited for a stall.
type endedWait struct {
	breakdown.Stall
	records float64
}

// explainBusyInstances adds the waits of records that were sent without a pause. The time by which they exceed the
// sample was spent on the limits that slowed the instances down.
func (sp *synchronousProducer) explainBusyInstances(to LatencyWaits, b *busyInstances) {
	if b.records < 1 {
		return
	}
	sample := sp.latencyWaits.Observations()
	for i := 0; len(b.limited.Parts) > 0 && i < len(sample); i++ {
		o := &sample[i]
		excess := o.Parts.Total() * (b.latencyFactor(sp.secondsPerRecord) - 1)
		o.Parts = slices.Clone(o.Parts)
		o.Origin = b.limited.Origin
		o.Parts.AddAll(b.limited.Parts, excess/b.limited.Parts.Total())
	}
	to.AddSample(sample, b.records, b.period, to.origin)
}

// addStep notes a step in which the instances are busy. limit is the cause of their pace, or nil at full speed.
func (b *busyInstances) addStep(step timespan.Span, limit *breakdown.Cause) {
	if b.period.To == 0 {
		b.period.From = step.From
	}
	o := limit.Explain(step, b.limited.Origin)
	b.period.To = step.To
	b.limited.Origin = o.Origin
	b.limited.Parts.AddAll(o.Parts, 1)
}
