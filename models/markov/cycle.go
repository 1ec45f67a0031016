package markov

import (
	"fmt"
	"math"
	"math/bits"
	"slices"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// simulateLossRate simulates cycles, each from when all copies are there until no outage is
// left or the set is lost. By renewal, losses a year are P(a cycle ends in a loss) / the mean
// length of a cycle, the quiet time before it included.
//
// As losses are rare, the next outage is made to come before a repair in half of the cases
// (forcing), and which one it is is drawn evenly (balanced failure biasing). A run then counts
// by how likely it truly is beside how likely it was made: its weight.
//
// Source: Nicola, Nakayama, Heidelberger, Goyal, Fast simulation of highly dependable systems
// with general failure and repair processes, IEEE Transactions on Computers 42 (1993).
//
// While the estimate is in doubt it goes on to four times as many runs, up to most. It tells of
// each loss, if somebody wants to hear.
func (s Set) simulateLossRate(runs, most int, seed uint64, tell func(weight float64, begun []Begun)) Estimate {
	c := newCycle(s, seed)
	if c == nil {
		return exactly(0)
	}
	if runs < 1 {
		panic(fmt.Sprintf("chain: an estimate from %d runs", runs))
	}
	quiet := c.waiting()
	var weights, lengths []float64
	for ; ; runs *= 4 {
		weights, lengths = slices.Grow(weights, runs-len(weights)), slices.Grow(lengths, runs-len(lengths))
		for len(weights) < runs {
			lost := c.run(quiet)
			logarithm, weight := math.Inf(-1), math.Exp(c.weight)
			if lost {
				logarithm = c.weight
				if tell != nil {
					tell(weight, c.history)
				}
			}
			weights, lengths = append(weights, logarithm), append(lengths, 1/quiet+float64(weight*c.length))
		}
		if e := weigh(weights, lengths); e.Doubt() == "" || runs >= most {
			return e
		}
	}
}

// A cycle is one simulated run.
type cycle struct {
	set      Set
	takes    []uint64 // by outage, which copies
	possible uint64   // which outages have a rate: outage i is bit i
	stream   *rng.Stream

	going  []repair // in the order in which the outages began
	begun  uint64   // which outages are going on
	weight float64  // logarithm
	length float64  // years since the first outage

	history []Begun // outages that are going on, in the order in which they began
}

// A repair ends an outage after some years of work.
type repair struct {
	outage int
	left   float64
}

// forced is the least probability with which an outage comes before the next repair is done.
const forced = 0.5

// run simulates one cycle, whose first outage comes at the rate quiet, and reports whether it ends in a loss.
func (c *cycle) run(quiet float64) (lost bool) {
	c.going, c.history, c.begun, c.weight, c.length = c.going[:0], c.history[:0], 0, 0, 0
	c.begin(quiet)
	for len(c.going) > 0 {
		if c.lost() {
			return true
		}
		next := c.next()
		left := c.going[next].left
		// Outages come at a constant rate, so that the first of them is before the repair
		// with probability p, whatever the law of repairs.
		rate := c.waiting()
		p := -math.Expm1(-rate * left)
		q := p
		if p > 0 {
			q = max(p, forced)
		}
		if c.stream.Float64() < q {
			c.weight += math.Log(p / q)
			c.pass(-math.Log1p(-p*c.stream.OpenFloat64()) / rate)
			c.begin(rate)
			continue
		}
		if q > p {
			c.weight += -rate*left - math.Log1p(-q)
		}
		c.pass(left)
		c.begun &^= 1 << c.going[next].outage
		c.going = slices.Delete(c.going, next, next+1)
	}
	return false
}

// lost reports whether the outages that are going on hold all copies.
func (c *cycle) lost() bool {
	held := uint64(0)
	for _, r := range c.going {
		held |= c.takes[r.outage]
	}
	return held == c.set.all()
}

// waiting is the rate of all outages that may begin now.
func (c *cycle) waiting() (rate float64) {
	for may := c.possible &^ c.begun; may != 0; may &= may - 1 {
		rate += c.set.Outages[bits.TrailingZeros64(may)].Rate
	}
	return rate
}

// begin draws which outage begins now, each as often, and how long its repair takes. All that
// may begin come at a rate.
func (c *cycle) begin(rate float64) {
	may := c.possible &^ c.begun
	n := bits.OnesCount64(may)
	for range c.stream.IntN(n) {
		may &= may - 1
	}
	i := bits.TrailingZeros64(may)
	o := &c.set.Outages[i]
	c.weight += math.Log(o.Rate / rate * float64(n))
	c.begun |= 1 << i
	lasts := o.lasts(c.stream)
	c.going = append(c.going, repair{i, lasts})
	c.note(i, lasts)
}

// lasts draws how many years an outage takes to repair.
func (o *Outage) lasts(stream *rng.Stream) float64 {
	if o.Draw == nil {
		return stream.Exp() * float64(o.Mean) / float64(Year)
	}
	d := o.Draw(stream)
	if d < 0 {
		panic(fmt.Sprintf("chain: an outage that lasts %v", d))
	}
	return float64(d) / float64(Year)
}

// next is the repair that is done first if no other outage begins.
func (c *cycle) next() int {
	first := 0
	for i := range c.going {
		if !c.set.Serial && c.going[i].left < c.going[first].left {
			first = i
		}
	}
	return first
}

// pass lets time go by, at most until the next repair is done.
func (c *cycle) pass(years float64) {
	c.length += years
	for i := range c.going {
		if i == 0 || !c.set.Serial {
			c.going[i].left = max(c.going[i].left-years, 0)
		}
	}
}
