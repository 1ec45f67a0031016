package markov

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// Year is the time that rates are for.
const Year = 8760 * time.Hour

// A Set is the copies of a partition, numbered from 0, and all that takes them away. It
// is lost when all copies are away at once.
type Set struct {
	Copies  int
	Outages []Outage
	// Serial says that one outage after the other is repaired, in the order in which they
	// began: say, when all copy over one network. Else each ends by itself.
	Serial bool
}

// An Outage takes copies away together, and they return together: one copy with its
// broker, several with their rack. It begins at its rate while it is not going on,
// whatever else is; a copy is back when no outage holds it any more.
type Outage struct {
	Takes []int
	Rate  float64       // a year
	Mean  time.Duration // how long it lasts, by an exponential law
	// Draw is another law than the exponential one; Mean does not count then.
	Draw func(*rng.Stream) time.Duration
}

// check panics if the set makes no sense.
func (s Set) check() {
	if s.Copies < 1 || s.Copies > 64 || len(s.Outages) > 64 {
		panic(fmt.Sprintf("chain: a set of %d copies with %d outages", s.Copies, len(s.Outages)))
	}
	for i, o := range s.Outages {
		if !(o.Rate >= 0 && o.Rate <= math.MaxFloat64) || o.Draw == nil && o.Mean <= 0 || len(o.Takes) == 0 {
			panic(fmt.Sprintf("chain: outage %d takes %v at a rate of %g for %v", i, o.Takes, o.Rate, o.Mean))
		}
		for _, c := range o.Takes {
			if c < 0 || c >= s.Copies {
				panic(fmt.Sprintf("chain: outage %d takes copy %d of %d", i, c, s.Copies))
			}
		}
	}
}

// takes is which copies each outage takes: copy c is bit c.
func (s Set) takes() []uint64 {
	masks := make([]uint64, len(s.Outages))
	for i, o := range s.Outages {
		for _, c := range o.Takes {
			masks[i] |= 1 << c
		}
	}
	return masks
}

// all is the mask of all copies.
func (s Set) all() uint64 { return 1<<s.Copies - 1 }
