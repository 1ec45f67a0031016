package markov

import (
	"fmt"
	"math"
	"math/bits"
	"slices"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// simulateLossRate estimates the losses per year by simulating cycles. A cycle starts with all
// replicas up and ends when no outage is left or the set is lost. By renewal theory, the loss rate
// is P(a cycle ends in a loss) divided by the mean cycle length, including the time before its
// first outage.
//
// Because losses are rare, the next outage is made to precede the next repair in at least half of
// the cases (forcing), and it is chosen uniformly (balanced failure biasing). Each run is then
// weighted by its likelihood ratio.
//
// Source: Nicola, Nakayama, Heidelberger, Goyal, Fast simulation of highly dependable systems with
// general failure and repair processes, IEEE Transactions on Computers 42 (1993).
//
// While the estimate has a warning, the number of runs is quadrupled until it reaches maxRuns. If
// onLoss is not nil, it is called for each loss.
func (s ReplicaSet) simulateLossRate(runs, maxRuns int, seed uint64, onLoss func(weight float64, steps []PathStep)) Estimate {
	c := newCycle(s, seed)
	if c == nil {
		return exactEstimate(0)
	}
	if runs < 1 {
		panic(fmt.Sprintf("markov: an estimate from %d runs", runs))
	}
	initialRate := c.nextOutageRate()
	var weights, lengths []float64
	for ; ; runs *= 4 {
		weights, lengths = slices.Grow(weights, runs-len(weights)), slices.Grow(lengths, runs-len(lengths))
		for len(weights) < runs {
			lost := c.run(initialRate)
			logWeight, weight := math.Inf(-1), math.Exp(c.logWeight)
			if lost {
				logWeight = c.logWeight
				if onLoss != nil {
					onLoss(weight, c.history)
				}
			}
			weights, lengths = append(weights, logWeight), append(lengths, 1/initialRate+float64(weight*c.elapsedYears))
		}
		if e := estimateFromWeights(weights, lengths); e.Warning() == "" || runs >= maxRuns {
			return e
		}
	}
}

// A cycle is the state of one simulated run, from the first outage until full recovery or the loss
// of the set.
type cycle struct {
	set          ReplicaSet
	replicaMasks []uint64 // per outage, a bit mask of the replicas that it takes down
	possibleMask uint64   // bit i is set if outage i has a positive rate
	stream       *rng.Stream

	repairs      []repair // pending repairs, in the order in which their outages began
	activeMask   uint64   // bit i is set while outage i is active
	logWeight    float64  // logarithm of the likelihood ratio
	elapsedYears float64  // time since the first outage

	history []PathStep // active outages, in the order in which they began
}

// A repair is the work that remains until an outage ends.
type repair struct {
	outage         int
	remainingYears float64
}

// minOutageProbability is the lowest simulated probability that another outage starts before the
// next repair completes.
const minOutageProbability = 0.5

// run simulates one cycle and reports whether it ends in a loss. The first outage occurs at
// initialRate.
func (c *cycle) run(initialRate float64) (lost bool) {
	c.repairs, c.history, c.activeMask, c.logWeight, c.elapsedYears = c.repairs[:0], c.history[:0], 0, 0, 0
	c.startOutage(initialRate)
	for len(c.repairs) > 0 {
		if c.allReplicasDown() {
			return true
		}
		next := c.nextRepair()
		remaining := c.repairs[next].remainingYears
		// Outages occur at a constant rate, so the next one precedes the repair with probability p,
		// regardless of the distribution of repair times.
		rate := c.nextOutageRate()
		p := -math.Expm1(-rate * remaining)
		q := p
		if p > 0 {
			q = max(p, minOutageProbability)
		}
		if c.stream.Float64() < q {
			c.logWeight += math.Log(p / q)
			c.advance(-math.Log1p(-p*c.stream.OpenFloat64()) / rate)
			c.startOutage(rate)
			continue
		}
		if q > p {
			c.logWeight += -rate*remaining - math.Log1p(-q)
		}
		c.advance(remaining)
		c.activeMask &^= 1 << c.repairs[next].outage
		c.repairs = slices.Delete(c.repairs, next, next+1)
	}
	return false
}

// allReplicasDown reports whether the active outages cover all replicas.
func (c *cycle) allReplicasDown() bool {
	down := uint64(0)
	for _, r := range c.repairs {
		down |= c.replicaMasks[r.outage]
	}
	return down == c.set.allReplicasMask()
}

// nextOutageRate returns the total rate of the outages that are not active.
func (c *cycle) nextOutageRate() (rate float64) {
	for candidates := c.possibleMask &^ c.activeMask; candidates != 0; candidates &= candidates - 1 {
		rate += c.set.Outages[bits.TrailingZeros64(candidates)].Rate
	}
	return rate
}

// startOutage starts a uniformly chosen inactive outage and draws its repair time. The rate
// argument is the total rate of all inactive outages.
func (c *cycle) startOutage(rate float64) {
	candidates := c.possibleMask &^ c.activeMask
	n := bits.OnesCount64(candidates)
	for range c.stream.IntN(n) {
		candidates &= candidates - 1
	}
	i := bits.TrailingZeros64(candidates)
	o := &c.set.Outages[i]
	c.logWeight += math.Log(o.Rate / rate * float64(n))
	c.activeMask |= 1 << i
	repairYears := o.drawRepairYears(c.stream)
	c.repairs = append(c.repairs, repair{i, repairYears})
	c.recordOutage(i, repairYears)
}

// drawRepairYears draws the repair time of the outage, in years.
func (o *Outage) drawRepairYears(stream *rng.Stream) float64 {
	if o.DrawDuration == nil {
		return stream.Exp() * float64(o.MeanDuration) / float64(Year)
	}
	d := o.DrawDuration(stream)
	if d < 0 {
		panic(fmt.Sprintf("markov: an outage that lasts %v", d))
	}
	return float64(d) / float64(Year)
}

// nextRepair returns the index of the repair that completes first if no other outage starts.
func (c *cycle) nextRepair() int {
	first := 0
	for i := range c.repairs {
		if c.repairs[i].remainingYears < c.repairs[first].remainingYears {
			first = i
		}
	}
	return first
}

// advance moves time forward by years, which must not go past the completion of the next repair.
func (c *cycle) advance(years float64) {
	c.elapsedYears += years
	for i := range c.repairs {
		c.repairs[i].remainingYears = max(c.repairs[i].remainingYears-years, 0)
	}
}
