package markov

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Path is one way in which a set was lost: the outages that were going on then, in the order in
// which they began.
type Path struct {
	Rate  float64 // how often a year the set is lost in this way: those of all paths add up to the loss rate
	Begun []Begun
}

// A Begun is an outage of a path.
type Begun struct {
	Outage int
	After  time.Duration // since the first one began
	Lasts  time.Duration
}

// Paths simulates so many runs, and up to most where few of them carry the answer. It returns those
// that ended in a loss, and how many times a year the set is lost: 1 / the mean time to a loss from
// when all copies are there. Where all laws are exponential and there are few outages that is exact,
// and the paths share it.
func Paths(s Set, runs, most int, seed uint64) ([]Path, Estimate) {
	s.check()
	rate, known := s.exactLossRate()
	if known {
		most = runs
	}
	var paths []Path
	all := 0.0
	estimate := s.simulateLossRate(runs, most, seed, func(weight float64, begun []Begun) {
		all += weight
		paths = append(paths, Path{Rate: weight, Begun: slices.Clone(begun)})
	})
	if known {
		estimate = exactly(rate)
	}
	for i := range paths {
		paths[i].Rate *= estimate.Value / all
	}
	return paths, estimate
}

// newCycle is nil where nothing takes the last copy.
func newCycle(s Set, seed uint64) *cycle {
	stream := rng.New(seed, "replica set", "outages")
	c := &cycle{set: s, takes: s.takes(), stream: &stream}
	reach := uint64(0)
	for i, o := range s.Outages {
		if o.Rate > 0 {
			reach |= c.takes[i]
			c.possible |= 1 << i
		}
	}
	if reach != s.all() {
		return nil
	}
	return c
}

// note writes down that an outage has begun, and forgets those that are over.
func (c *cycle) note(outage int, lasts float64) {
	c.history = slices.DeleteFunc(c.history, func(b Begun) bool { return c.begun>>b.Outage&1 == 0 || b.Outage == outage })
	c.history = append(c.history, Begun{Outage: outage, After: inTime(c.length), Lasts: inTime(lasts)})
}

func inTime(years float64) time.Duration { return time.Duration(years * float64(Year)) }
