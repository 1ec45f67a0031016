package markov

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// A LossPath is one way in which a replica set was lost: the outages that were active at the time,
// in the order in which they began.
type LossPath struct {
	Rate  float64 // losses per year along this path; the rates of all paths sum to the loss rate
	Steps []PathStep
}

// A PathStep is one outage of a LossPath.
type PathStep struct {
	Outage   int
	Start    time.Duration // time since the first outage of the cycle began
	Duration time.Duration
}

// SimulateLossPaths simulates the given number of runs, or up to maxRuns if a few runs dominate the
// estimate. It returns the runs that ended in a loss, and the losses per year, which is 1 / the
// mean time to a loss starting with all replicas up. If there are few outages and all repair times
// are exponential, the rate is exact and is divided among the paths.
func SimulateLossPaths(s ReplicaSet, runs, maxRuns int, seed uint64) ([]LossPath, Estimate) {
	s.mustBeValid()
	rate, isExact := s.exactLossRate()
	if isExact {
		maxRuns = runs
	}
	var paths []LossPath
	totalWeight := 0.0
	estimate := s.simulateLossRate(runs, maxRuns, seed, func(weight float64, steps []PathStep) {
		totalWeight += weight
		paths = append(paths, LossPath{Rate: weight, Steps: slices.Clone(steps)})
	})
	if isExact {
		estimate = exactEstimate(rate)
	}
	for i := range paths {
		paths[i].Rate *= estimate.Value / totalWeight
	}
	return paths, estimate
}

// newCycle returns a cycle for s, or nil if the outages of s cannot take down all replicas.
func newCycle(s ReplicaSet, seed uint64) *cycle {
	stream := rng.New(seed, "replica set", "outages")
	c := &cycle{set: s, replicaMasks: s.replicaMasks(), stream: &stream}
	covered := uint64(0)
	for i, o := range s.Outages {
		if o.Rate > 0 {
			covered |= c.replicaMasks[i]
			c.possibleMask |= 1 << i
		}
	}
	if covered != s.allReplicasMask() {
		return nil
	}
	return c
}

// recordOutage appends a new outage to the history and removes the outages that have ended.
func (c *cycle) recordOutage(outage int, repairYears float64) {
	c.history = slices.DeleteFunc(c.history, func(b PathStep) bool { return c.activeMask>>b.Outage&1 == 0 || b.Outage == outage })
	c.history = append(c.history, PathStep{Outage: outage, Start: yearsToDuration(c.elapsedYears), Duration: yearsToDuration(repairYears)})
}

func yearsToDuration(years float64) time.Duration { return time.Duration(years * float64(Year)) }
