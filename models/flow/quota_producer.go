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
	offeredRate                                   *workload.Curve // the application's rate before throttling
	queuedRecords, droppedRecords, expiredRecords float64         // numbers of records that wait in the client, were dropped, and have expired
	burstCreditRecords                            float64         // number of records above the quota that brokers still accept in a burst
	delayedRecords                                float64         // number of delayed records that the latency sketch includes
	latency                                       stats.Sketch
	throttledTime                                 time.Duration
}

// throttleProducer limits a producer's rate to its quota, if the producer ever exceeds it.
func (p *precomputedScenario) throttleProducer(producer int, a *quotaAllowance) {
	w := &p.producers[producer]
	loadEnd, last := p.loadAndRunEnd()
	h := &producerThrottle{offeredRate: w.rateCurve}
	accepted := scenario.RateCurve{Shape: scenario.StepRate, Weekend: 1}
	fineStep := max(2*shortestGroupStep, p.spec.Duration/(24*60*60)) // step length while the producer is throttled: one second in a 24-hour run
	at := sim.Time(0)
	for at < loadEnd || at < last && h.queuedRecords > 0 {
		next := min(at.Add(10*fineStep), loadEnd)
		maxRate := a.minAllowedRate(p.streams, at, at.Add(10*fineStep))
		offered := w.offeredRecords(at, next)
		if h.queuedRecords > 0 || float64(w.rateCurve.MaxRate(at, next)) > maxRate {
			if next = min(at.Add(fineStep), last); at == 0 {
				h.burstCreditRecords = a.burstWindow.Seconds() * maxRate
			}
			offered = h.runStep(w, timeSpan{at, next}, maxRate, timeSpan{sim.Time(p.spec.Warmup), last})
		} else {
			h.burstCreditRecords = a.burstWindow.Seconds() * (maxRate - offered/next.Sub(at).Seconds())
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
	w.throttle, w.rateCurve = h, workload.NewCurve(accepted, time.Duration(at))
	for i := range p.streams {
		if s := &p.streams[i]; s.producerIndex == producer {
			s.rateCurve, s.integralCache = w.rateCurve, [2]cachedIntegral{}
		}
	}
}

// runStep simulates one step in which brokers accept at most maxRecordsPerSecond records per second, and
// returns the number accepted.
//
// A record waits outside the buffer for at most max.block.ms, and inside it until it is accepted or
// delivery.timeout.ms expires. A full buffer therefore admits as many records as are accepted or
// expire, and drops the rest.
func (pt *producerThrottle) runStep(w *producerState, x timeSpan, maxRate float64, measured timeSpan) (accepted float64) {
	seconds, offered, before := x.to.Sub(x.from).Seconds(), w.offeredRecords(x.from, x.to), pt.queuedRecords
	accepted = min(pt.queuedRecords+offered, maxRate*seconds+pt.burstCreditRecords)
	pt.burstCreditRecords = min(pt.burstCreditRecords, pt.burstCreditRecords+maxRate*seconds-accepted)
	pt.queuedRecords += offered - accepted

	config, bufferCapacity := &w.spec.Config, float64(w.spec.Instances)*w.bufferCapacityRecords()
	admitted := max(maxRate, bufferCapacity/config.DeliveryTimeout.Seconds()) * seconds
	longest := min(bufferCapacity/maxRate, config.DeliveryTimeout.Seconds())
	if offered > admitted {
		longest += config.MaxBlock.Seconds()
	}
	lost := min(max(0, pt.queuedRecords-maxRate*longest), max(0, offered-accepted))
	dropped := min(lost, max(0, offered-admitted))
	pt.queuedRecords, pt.droppedRecords, pt.expiredRecords = pt.queuedRecords-lost, pt.droppedRecords+dropped, pt.expiredRecords+lost-dropped

	if pt.queuedRecords > recordCountEpsilon || before > 0 {
		pt.throttledTime += x.to.Sub(x.from)
		if x.from >= measured.from && pt.queuedRecords/maxRate <= measured.to.Sub(x.to).Seconds() { // Record latency only after the warm-up, and only for records acknowledged within the run.
			wait := func(records float64) time.Duration { return time.Duration(records / maxRate * float64(time.Second)) }
			// Round the running total, so that steps with less than one record still add up.
			addUniformDistribution(&pt.latency, wait(before), wait(pt.queuedRecords), float64(roundToInt(pt.delayedRecords+offered-lost)-roundToInt(pt.delayedRecords)))
			pt.delayedRecords += offered - lost
		}
	}
	if pt.queuedRecords <= recordCountEpsilon {
		pt.queuedRecords = 0
	}
	return accepted
}

// generatedRecords returns how many records the application generates between two times, before any
// throttling.
func (ps *producerState) generatedRecords(from, to sim.Time) float64 {
	if ps.throttle == nil {
		return ps.offeredRecords(from, to)
	}
	return ps.throttle.offeredRate.Integral(to) - ps.throttle.offeredRate.Integral(from)
}

// addThrottleEffects adds the losses and latency caused by a quota to those caused by incidents.
func (ps *producerState) addThrottleEffects() {
	h := ps.throttle
	if h == nil {
		return
	}
	ps.recordCounts.LostToFullBuffer += int64(h.droppedRecords)
	ps.recordCounts.LostExpired += int64(h.expiredRecords)
	ps.recordCounts.InFlightAtEnd += int64(h.queuedRecords)
	ps.latency.Merge(&h.latency)
	ps.delayedRecords += h.delayedRecords
}

// addProducerThrottleDelay adds the time that records waited in throttled producers to the group's
// delivery latency and lag.
func (g *consumerGroup) addProducerThrottleDelay(producers []producerState) {
	v := &g.metrics
	for k := range g.streams {
		s := &g.streams[k]
		h := producers[s.producerIndex].throttle
		if h == nil || h.delayedRecords == 0 {
			continue
		}
		late, all := s.fractionOfProducerRate*h.delayedRecords, v.deliveryLatencyByTopic[s.groupTopicIndex]
		v.deliveryLatencyByTopic = slices.Clone(v.deliveryLatencyByTopic) // Copy the slice before changing it, because several groups may share it.
		v.deliveryLatencyByTopic[s.groupTopicIndex] = stats.Sketch{}
		v.deliveryLatencyByTopic[s.groupTopicIndex].MergeScaled(&all, 1, max(0, float64(all.Count())-late))
		v.deliveryLatencyByTopic[s.groupTopicIndex].MergeScaled(&h.latency, 1, late)
		// Add the throttle delays to the lag distribution, weighted by the time that the group
		// spends processing the delayed records.
		processingSeconds := min(h.throttledTime.Seconds(), late*g.secondsPerRecord(&consumer{slowdownFactor: 1}))
		var ages stats.Sketch
		ages.Merge(&v.lagTime)
		ages.MergeScaled(&h.latency, 1, processingSeconds*float64(time.Second))
		v.lagTime = ages
	}
}
