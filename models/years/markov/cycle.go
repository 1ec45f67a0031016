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
func (s ReplicaSet) simulateLossRate(
	runs, maxRuns int,
	seed uint64,
	onLoss func(weight float64, steps []LossPathOutage),
) Estimate {
	c := newOutageCycle(s, seed)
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
			lost := c.simulateUntilRecoveryOrLoss(initialRate)
			logWeight := math.Inf(-1)
			weight := math.Exp(c.logLikelihoodRatio)
			if lost {
				logWeight = c.logLikelihoodRatio
				if onLoss != nil {
					onLoss(weight, c.activeOutageSteps)
				}
			}
			weights = append(weights, logWeight)
			lengths = append(lengths, 1/initialRate+float64(weight*c.elapsedYears))
		}
		if e := estimateFromWeights(weights, lengths); e.Warning() == "" || runs >= maxRuns {
			return e
		}
	}
}

// An outageCycle is the state of one simulated run of a replica set, from the first outage until
// full recovery or the loss of all replicas.
type outageCycle struct {
	replicaSet         ReplicaSet
	replicaMasks       []uint64 // for each outage, a bit mask of the replicas that it takes down
	possibleOutageMask uint64   // bit i is set if outage i has a positive rate
	random             *rng.Stream

	pendingRepairs     []pendingRepair // repairs of the active outages, in the order in which the outages began
	activeOutageMask   uint64          // bit i is set while outage i is active
	logLikelihoodRatio float64         // logarithm of the run's importance-sampling weight
	elapsedYears       float64         // time since the first outage

	activeOutageSteps []LossPathOutage // active outages, in the order in which they began
}

// A pendingRepair holds the time that remains until an active outage ends.
type pendingRepair struct {
	outageIndex    int
	remainingYears float64
}

// minOutageProbability is the lowest simulated probability that another outage starts before the
// next repair completes.
const minOutageProbability = 0.5

// simulateUntilRecoveryOrLoss simulates the replica set from a first outage until all outages have
// ended or all replicas are down, and reports whether all replicas went down. initialRate is the
// total outage rate while all replicas are up.
func (c *outageCycle) simulateUntilRecoveryOrLoss(initialRate float64) (lost bool) {
	c.pendingRepairs = c.pendingRepairs[:0]
	c.activeOutageSteps = c.activeOutageSteps[:0]
	c.activeOutageMask = 0
	c.logLikelihoodRatio = 0
	c.elapsedYears = 0
	c.startOutage(initialRate)
	for len(c.pendingRepairs) > 0 {
		if c.allReplicasDown() {
			return true
		}
		next := c.nextRepairIndex()
		remaining := c.pendingRepairs[next].remainingYears
		// Outages occur at a constant rate, so the next one precedes the repair with probability p,
		// regardless of the distribution of repair times.
		rate := c.nextOutageRate()
		p := -math.Expm1(-rate * remaining)
		q := p
		if p > 0 {
			q = max(p, minOutageProbability)
		}
		if c.random.Float64() < q {
			c.logLikelihoodRatio += math.Log(p / q)
			c.advanceTime(-math.Log1p(-p*c.random.Float64InOpenInterval()) / rate)
			c.startOutage(rate)
			continue
		}
		if q > p {
			c.logLikelihoodRatio += -rate*remaining - math.Log1p(-q)
		}
		c.advanceTime(remaining)
		c.activeOutageMask &^= 1 << c.pendingRepairs[next].outageIndex
		c.pendingRepairs = slices.Delete(c.pendingRepairs, next, next+1)
	}
	return false
}

// allReplicasDown reports whether the active outages cover all replicas.
func (c *outageCycle) allReplicasDown() bool {
	down := uint64(0)
	for _, r := range c.pendingRepairs {
		down |= c.replicaMasks[r.outageIndex]
	}
	return down == c.replicaSet.allReplicasMask()
}

// nextOutageRate returns the total rate of the outages that are not active.
func (c *outageCycle) nextOutageRate() (rate float64) {
	for candidates := c.possibleOutageMask &^ c.activeOutageMask; candidates != 0; candidates &= candidates - 1 {
		rate += c.replicaSet.Outages[bits.TrailingZeros64(candidates)].RatePerYear
	}
	return rate
}

// startOutage starts a uniformly chosen inactive outage and draws its repair time. The rate
// argument is the total rate of all inactive outages.
func (c *outageCycle) startOutage(rate float64) {
	candidates := c.possibleOutageMask &^ c.activeOutageMask
	n := bits.OnesCount64(candidates)
	for range c.random.IntN(n) {
		candidates &= candidates - 1
	}
	i := bits.TrailingZeros64(candidates)
	o := &c.replicaSet.Outages[i]
	c.logLikelihoodRatio += math.Log(o.RatePerYear / rate * float64(n))
	c.activeOutageMask |= 1 << i
	repairYears := o.drawRepairYears(c.random)
	c.pendingRepairs = append(c.pendingRepairs, pendingRepair{i, repairYears})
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

// nextRepairIndex returns the index of the repair that completes first if no other outage starts.
func (c *outageCycle) nextRepairIndex() int {
	first := 0
	for i := range c.pendingRepairs {
		if c.pendingRepairs[i].remainingYears < c.pendingRepairs[first].remainingYears {
			first = i
		}
	}
	return first
}

// advanceTime moves time forward by years, which must not go past the completion of the next repair.
func (c *outageCycle) advanceTime(years float64) {
	c.elapsedYears += years
	for i := range c.pendingRepairs {
		c.pendingRepairs[i].remainingYears = max(c.pendingRepairs[i].remainingYears-years, 0)
	}
}
