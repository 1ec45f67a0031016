package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A producerThrottle holds the effect of a quota on a producer that exceeds it. Records queue in
// the clients, and those that would wait longer than the producer's timeouts are lost. The effect
// is the same in all replications.
type producerThrottle struct {
	offeredRate              *workload.Curve // the application's rate before throttling
	queued, dropped, expired float64         // record counts
	credit                   float64         // records that brokers accept in a burst
	delayedRecords           float64         // number of records included in latency
	latency                  stats.Sketch
	throttledTime            time.Duration
}

// throttleProducer limits a producer's rate to its quota, if the producer ever exceeds it.
func (p *plan) throttleProducer(producer int, a *quotaAllowance) {
	w := &p.producers[producer]
	loadEnds, last := p.endTimes()
	h := &producerThrottle{offeredRate: w.curve}
	accepted := scenario.RateCurve{Shape: scenario.StepRate, Weekend: 1}
	fineStep := max(2*shortestStep, p.spec.Duration/(24*60*60)) // one second in a 24-hour run
	at := sim.Time(0)
	for at < loadEnds || at < last && h.queued > 0 {
		next := min(at.Add(10*fineStep), loadEnds)
		maxRate := a.minAllowedRate(p.streams, at, at.Add(10*fineStep))
		offered := w.offered(at, next)
		if h.queued > 0 || float64(w.curve.MaxRate(at, next)) > maxRate {
			if next = min(at.Add(fineStep), last); at == 0 {
				h.credit = a.burstWindow.Seconds() * maxRate
			}
			offered = h.runStep(w, span{at, next}, maxRate, span{sim.Time(p.spec.Warmup), last})
		} else {
			h.credit = a.burstWindow.Seconds() * (maxRate - offered/next.Sub(at).Seconds())
		}
		rate := unit.Rate(offered / next.Sub(at).Seconds())
		if n := len(accepted.Points); n == 0 || accepted.Points[n-1].Rate != rate {
			accepted.Points = append(accepted.Points, scenario.RatePoint{At: time.Duration(at), Rate: rate})
		}
		at = next
	}
	if h.throttledTime == 0 {
		return
	}
	w.throttle, w.curve = h, workload.NewCurve(accepted, time.Duration(at))
	for i := range p.streams {
		if s := &p.streams[i]; s.producer == producer {
			s.curve, s.integralCache = w.curve, [2]cachedIntegral{}
		}
	}
}

// runStep simulates one step in which brokers accept at most maxRate records per second, and
// returns the number accepted.
//
// A record waits outside the buffer for at most max.block.ms, and inside it until it is accepted or
// delivery.timeout.ms expires. A full buffer therefore admits as many records as are accepted or
// expire, and drops the rest.
func (h *producerThrottle) runStep(w *producerState, x span, maxRate float64, measured span) (accepted float64) {
	seconds, offered, before := x.to.Sub(x.from).Seconds(), w.offered(x.from, x.to), h.queued
	accepted = min(h.queued+offered, maxRate*seconds+h.credit)
	h.credit = min(h.credit, h.credit+maxRate*seconds-accepted)
	h.queued += offered - accepted

	config, room := &w.spec.Config, float64(w.spec.Instances)*w.bufferCapacity()
	enters := max(maxRate, room/config.DeliveryTimeout.Seconds()) * seconds
	longest := min(room/maxRate, config.DeliveryTimeout.Seconds())
	if offered > enters {
		longest += config.MaxBlock.Seconds()
	}
	lost := min(max(0, h.queued-maxRate*longest), max(0, offered-accepted))
	dropped := min(lost, max(0, offered-enters))
	h.queued, h.dropped, h.expired = h.queued-lost, h.dropped+dropped, h.expired+lost-dropped

	if h.queued > epsilon || before > 0 {
		h.throttledTime += x.to.Sub(x.from)
		if x.from >= measured.from && h.queued/maxRate <= measured.to.Sub(x.to).Seconds() { // later records are not acknowledged within the run
			wait := func(records float64) time.Duration { return time.Duration(records / maxRate * float64(time.Second)) }
			// Round the running total, so that steps with less than one record still add up.
			addUniform(&h.latency, wait(before), wait(h.queued), float64(roundToInt(h.delayedRecords+offered-lost)-roundToInt(h.delayedRecords)))
			h.delayedRecords += offered - lost
		}
	}
	if h.queued <= epsilon {
		h.queued = 0
	}
	return accepted
}

// generated returns how many records the application generates between two times, before any
// throttling.
func (w *producerState) generated(from, to sim.Time) float64 {
	if w.throttle == nil {
		return w.offered(from, to)
	}
	return w.throttle.offeredRate.Integral(to) - w.throttle.offeredRate.Integral(from)
}

// addThrottleEffects adds the losses and latency caused by a quota to those caused by incidents.
func (w *producerState) addThrottleEffects() {
	h := w.throttle
	if h == nil {
		return
	}
	w.records.LostBuffer += int64(h.dropped)
	w.records.LostExpired += int64(h.expired)
	w.records.InFlight += int64(h.queued)
	w.latency.Merge(&h.latency)
	w.delayedRecords += h.delayedRecords
}

// addProducerThrottleDelay adds the time that records waited in throttled producers to the group's
// delivery latency and lag.
func (g *consumerGroup) addProducerThrottleDelay(producers []producerState) {
	v := &g.metrics
	for k := range g.streams {
		s := &g.streams[k]
		h := producers[s.producer].throttle
		if h == nil || h.delayedRecords == 0 {
			continue
		}
		late, all := s.fraction*h.delayedRecords, v.delivery[s.topic]
		v.delivery = slices.Clone(v.delivery) // groups with the same baseline share this slice
		v.delivery[s.topic] = stats.Sketch{}
		v.delivery[s.topic].MergeScaled(&all, 1, max(0, float64(all.Count())-late))
		v.delivery[s.topic].MergeScaled(&h.latency, 1, late)
		// A delayed record counts as lag while the group processes it.
		works := min(h.throttledTime.Seconds(), late*g.secondsPerRecord(&consumer{slowdown: 1}))
		var ages stats.Sketch
		ages.Merge(&v.lagTime)
		ages.MergeScaled(&h.latency, 1, works*float64(time.Second))
		v.lagTime = ages
	}
}
