package aggregation

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A SessionPart is the part of a session that a group sees when the session changes region.
type SessionPart int

// Parts of a session that changes region.
const (
	BeforeMove SessionPart = iota
	AfterMove
)

// EstimateMoves corrects an estimate for the given number of a source's sessions that change region,
// if the group sees only one part of them. Each session moves between two random adjacent events.
// The source's disturbances are ignored.
func (t *Tally) EstimateMoves(s *Source, moves float64, seen SessionPart, random *rng.Stream) {
	e := &estimator{Source: s, tally: t, random: random}
	n := e.sampleSize() / disturbedSampleRatio
	every := s.Sessions.Every
	weight := moves / float64(n)
	wholeLoad := &Disturbance{To: sim.Time(s.Duration)}
	for i := range n {
		at := e.eventTimeAt(wholeLoad, (float64(i)+random.Float64())/float64(n))
		intervals := e.intervalsAt(random.Float64())
		before := min(1+random.IntN(intervals), int(at/sim.Time(every))) // No event precedes the run.
		if before == 0 {
			continue
		}
		hasStop := !random.Bernoulli(s.Sessions.NoStop)
		// The rate of the other region's producer has counted these events as a session of their own.
		if seen == AfterMove {
			e.generate(at, intervals-before, hasStop)
			e.scoreUndisturbed(-weight)
		}
		e.generate(at.Add(-time.Duration(before)*every), intervals, hasStop)
		if seen == BeforeMove {
			e.scoreUndisturbed(-weight)
		}
		e.resetSession()
		for _, event := range e.events {
			if (event.Time < at) == (seen == BeforeMove) {
				e.session.Process(t.rules, event.Number, Clock{event.Time, event.Time})
			}
		}
		e.session.Score(t, weight)
	}
}
