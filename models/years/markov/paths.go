package markov

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// A ReplicaSetLossPath is one way in which all replicas of a replica set went down. It lists the
// outages that were active at the time, in the order in which they began.
type ReplicaSetLossPath struct {
	LossesPerYear      float64 // this path's share of the replica set's total losses per year
	OverlappingOutages []LossPathOutage
}

// A LossPathOutage is one of the overlapping outages that took down all replicas of a replica set.
type LossPathOutage struct {
	OutageIndex int
	Start       time.Duration // time since the first outage of the simulated run began
	Duration    time.Duration
}

// SimulateLossPaths simulates the outages of a replica set for the given number of runs, or up to
// maxRuns if a few runs dominate the estimate. It returns the runs in which all replicas went down,
// and the rate of such losses per year. The rate is the inverse of the mean time to a loss,
// starting with all replicas up.
//
// If there are few outages and all repair times are exponential, the rate is computed exactly. It
// is then divided among the returned paths.
func SimulateLossPaths(s ReplicaSet, runs, maxRuns int, seed uint64) ([]ReplicaSetLossPath, Estimate) {
	s.mustBeValid()
	rate, isExact := s.exactLossRate()
	if isExact {
		maxRuns = runs
	}
	var paths []ReplicaSetLossPath
	totalWeight := 0.0
	estimate := s.simulateLossRate(runs, maxRuns, seed, func(weight float64, steps []LossPathOutage) {
		totalWeight += weight
		paths = append(paths, ReplicaSetLossPath{LossesPerYear: weight, OverlappingOutages: slices.Clone(steps)})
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

// recordOutage adds a new outage to the list of active outages and removes the outages that have
// ended.
func (c *outageCycle) recordOutage(outage int, repairYears float64) {
	c.activeOutageSteps = slices.DeleteFunc(c.activeOutageSteps, func(b LossPathOutage) bool {
		return c.activeOutageMask>>b.OutageIndex&1 == 0 || b.OutageIndex == outage
	})
	c.activeOutageSteps = append(c.activeOutageSteps, LossPathOutage{
		OutageIndex: outage, Start: yearsToDuration(c.elapsedYears), Duration: yearsToDuration(repairYears),
	})
}

func yearsToDuration(years float64) time.Duration { return time.Duration(years * float64(Year)) }
