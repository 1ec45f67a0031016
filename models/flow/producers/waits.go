package producers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// LatencyWaits divides the produce latencies of one producer among wait events.
type LatencyWaits struct {
	*breakdown.Distribution // nil if the run measures no waits
	origin                  wait.Origin
	losses                  *tally.LossWaits
}

// startLatencyWaits gives the clients of each producer a distribution. It keeps only the peak, unless an objective
// limits the producer's latency.
func (st *Stage) startLatencyWaits() {
	if !st.MeasuresWaits {
		return
	}
	for i := range st.Spec.Producers {
		st.producers[i].waits = LatencyWaits{
			new(breakdown.Distribution),
			st.OriginOf(i, st.Spec.Producers[i].Topic),
			st.Effects.WaitMixes().OfProducer(i),
		}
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

// addLoss adds records that were lost after the producer's oldest ones had waited for a cause during a period.
func (w LatencyWaits) addLoss(to *wait.Mix, cause *breakdown.Cause, period timespan.Span, records float64) {
	if records > 0 {
		o := cause.Explain(period, w.origin)
		o.Weight = records
		to.Add(&o, nil)
	}
}

// explainStalledLosses adds the waits behind the records that expire in a stall, and behind those that are dropped in
// the given periods because of it. share is its part of the producer's stalled records.
func (p *Producer) explainStalledLosses(x *WriteStall, expired float64, drops []timespan.Span, share float64) {
	if p.waits.losses == nil || x.kind.Fails() {
		return
	}
	p.waits.addLoss(&p.waits.losses.Expired, x.cause, x.Span, expired)
	for _, full := range drops {
		if from, to := max(full.From, x.From), min(full.To, x.To); from < to {
			p.waits.addLoss(&p.waits.losses.Dropped, x.cause, x.Span, share*p.OfferedRecords(from, to))
		}
	}
}

// explainBacklogLosses adds the waits behind the records that the backlog loses. They last as long as its mean latency.
func (p *Producer) explainBacklogLosses(to *wait.Mix, times sendqueue.LossTimes) {
	length := time.Second
	if len(times) > 0 && p.Backlog.Latency.Count() > 0 {
		length = time.Duration(p.Backlog.Latency.Mean())
	}
	for _, x := range times {
		p.waits.addLoss(to, p.Backlog.Cause, timespan.Ending(x.At, length), x.Records)
	}
}

// explainBacklog adds the waits of Backlog.Latency, and those behind its losses.
func (p *Producer) explainBacklog() {
	if p.waits.Distribution == nil {
		return
	}
	p.explainBacklogLosses(&p.waits.losses.Dropped, p.Backlog.Drops)
	p.explainBacklogLosses(&p.waits.losses.Expired, p.Backlog.Expiries)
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
