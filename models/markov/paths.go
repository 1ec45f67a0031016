package markov

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// A LossPath is one way in which a replica set was lost: the outages that were active at the time,
// in the order in which they began.
type LossPath struct {
	LossesPerYear float64 // the rates of all paths add up to the replica set's loss rate
	Steps         []LossPathOutage
}

// A LossPathOutage is one outage of a LossPath.
type LossPathOutage struct {
	OutageIndex int
	Start       time.Duration // time since the first outage of the simulated run began
	Duration    time.Duration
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
	estimate := s.simulateLossRate(runs, maxRuns, seed, func(weight float64, steps []LossPathOutage) {
		totalWeight += weight
		paths = append(paths, LossPath{LossesPerYear: weight, Steps: slices.Clone(steps)})
	})
	if isExact {
		estimate = exactEstimate(rate)
	}
	for i := range paths {
		paths[i].LossesPerYear *= estimate.Value / totalWeight
	}
	return paths, estimate
}

// newOutageCycle returns the state for simulating the outages of s, or nil if they cannot take down
// all replicas.
func newOutageCycle(s ReplicaSet, seed uint64) *outageCycle {
	stream := rng.New(seed, "replica set", "outages")
	c := &outageCycle{replicaSet: s, replicaMasks: s.replicaMasks(), random: &stream}
	covered := uint64(0)
	for i, o := range s.Outages {
		if o.RatePerYear > 0 {
			covered |= c.replicaMasks[i]
			c.possibleOutageMask |= 1 << i
		}
	}
	if covered != s.allReplicasMask() {
		return nil
	}
	return c
}

// recordOutage appends a new outage to the history and removes the outages that have ended.
func (c *outageCycle) recordOutage(outage int, repairYears float64) {
	c.activeOutageSteps = slices.DeleteFunc(c.activeOutageSteps, func(b LossPathOutage) bool {
		return c.activeOutageMask>>b.OutageIndex&1 == 0 || b.OutageIndex == outage
	})
	c.activeOutageSteps = append(c.activeOutageSteps, LossPathOutage{OutageIndex: outage, Start: yearsToDuration(c.elapsedYears), Duration: yearsToDuration(repairYears)})
}

func yearsToDuration(years float64) time.Duration { return time.Duration(years * float64(Year)) }
