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

// A holdup is what a quota does to a producer that offers more: records queue in its clients, and those that would wait
// for longer than its settings let them are lost. It is the same in all replications.
type holdup struct {
	offers                  *workload.Curve // the application's; the writer's is what brokers take
	waits, dropped, expired float64         // records
	credit                  float64         // records that brokers take at once
	late                    float64         // records that are in latency
	latency                 stats.Sketch
	throttled               time.Duration
}

// holdUp lets a producer write no more than it may, if it ever wants to.
func (p *plan) holdUp(producer int, a *allowance) {
	w := &p.writers[producer]
	loadEnds, last := p.ends()
	h := &holdup{offers: w.curve}
	taken := scenario.Curve{Shape: scenario.StepRate, Weekend: 1}
	fine := max(2*shortest, p.spec.Duration/(24*60*60)) // a second of a day
	at := sim.Time(0)
	for at < loadEnds || at < last && h.waits > 0 {
		next := min(at.Add(10*fine), loadEnds)
		most := a.least(p.streams, at, at.Add(10*fine))
		offered := w.offered(at, next)
		if h.waits > 0 || float64(w.curve.MaxRate(at, next)) > most {
			if next = min(at.Add(fine), last); at == 0 {
				h.credit = a.window.Seconds() * most
			}
			offered = h.pass(w, span{at, next}, most, span{sim.Time(p.spec.Warmup), last})
		} else {
			h.credit = a.window.Seconds() * (most - offered/next.Sub(at).Seconds())
		}
		rate := unit.Rate(offered / next.Sub(at).Seconds())
		if n := len(taken.Points); n == 0 || taken.Points[n-1].Rate != rate {
			taken.Points = append(taken.Points, scenario.RatePoint{At: time.Duration(at), Rate: rate})
		}
		at = next
	}
	if h.throttled == 0 {
		return
	}
	w.held, w.curve = h, workload.NewCurve(taken, time.Duration(at))
	for i := range p.streams {
		if s := &p.streams[i]; s.producer == producer {
			s.curve, s.sums = w.curve, [2]sum{}
		}
	}
}

// pass lets a step go by in which brokers take so many records a second at most, and returns how many they took.
//
// A record waits outside the buffer for max.block.ms at most, and inside until it is taken or delivery.timeout.ms is over.
// So a full buffer takes in as many as brokers take, or as expire; what it does not take in is dropped.
func (h *holdup) pass(w *writer, x span, most float64, counts span) (taken float64) {
	seconds, offered, before := x.to.Sub(x.from).Seconds(), w.offered(x.from, x.to), h.waits
	taken = min(h.waits+offered, most*seconds+h.credit)
	h.credit = min(h.credit, h.credit+most*seconds-taken)
	h.waits += offered - taken

	config, room := &w.spec.Config, float64(w.spec.Instances)*w.room()
	enters := max(most, room/config.DeliveryTimeout.Seconds()) * seconds
	longest := min(room/most, config.DeliveryTimeout.Seconds())
	if offered > enters {
		longest += config.MaxBlock.Seconds()
	}
	lost := min(max(0, h.waits-most*longest), max(0, offered-taken))
	dropped := min(lost, max(0, offered-enters))
	h.waits, h.dropped, h.expired = h.waits-lost, h.dropped+dropped, h.expired+lost-dropped

	if h.waits > smallest || before > 0 {
		h.throttled += x.to.Sub(x.from)
		if x.from >= counts.from && h.waits/most <= counts.to.Sub(x.to).Seconds() { // else they get no answer in this run
			wait := func(records float64) time.Duration { return time.Duration(records / most * float64(time.Second)) }
			// Whole records, so that steps with less than one add up.
			spread(&h.latency, wait(before), wait(h.waits), float64(whole(h.late+offered-lost)-whole(h.late)))
			h.late += offered - lost
		}
	}
	if h.waits <= smallest {
		h.waits = 0
	}
	return taken
}

// generated is what the producer's application offers between two times, whatever brokers take.
func (w *writer) generated(from, to sim.Time) float64 {
	if w.held == nil {
		return w.offered(from, to)
	}
	return w.held.offers.Integral(to) - w.held.offers.Integral(from)
}

// addHoldup adds what a quota has done to a producer to what incidents have.
func (w *writer) addHoldup() {
	h := w.held
	if h == nil {
		return
	}
	w.records.LostBuffer += int64(h.dropped)
	w.records.LostExpired += int64(h.expired)
	w.records.InFlight += int64(h.waits)
	w.latency.Merge(&h.latency)
	w.late += h.late
}

// ageBy adds to what a group has seen for how long records had waited in their producers.
func (g *readers) ageBy(writers []writer) {
	v := &g.seen
	for k := range g.streams {
		s := &g.streams[k]
		h := writers[s.producer].held
		if h == nil || h.late == 0 {
			continue
		}
		late, all := s.part*h.late, v.delivery[s.topic]
		v.delivery = slices.Clone(v.delivery) // groups that are alike share theirs
		v.delivery[s.topic] = stats.Sketch{}
		v.delivery[s.topic].Blend(&all, 1, max(0, float64(all.Count())-late))
		v.delivery[s.topic].Blend(&h.latency, 1, late)
		// A group has a lag while it works on a record.
		works := min(h.throttled.Seconds(), late*g.effort(&reader{slow: 1}))
		var ages stats.Sketch
		ages.Merge(&v.lagTime)
		ages.Blend(&h.latency, 1, works*float64(time.Second))
		v.lagTime = ages
	}
}
