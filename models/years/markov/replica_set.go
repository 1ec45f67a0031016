package markov

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// Year is the unit of time for all outage and loss rates.
const Year = 8760 * time.Hour

// A ReplicaSet describes the replicas of a partition, numbered from 0, and the outages that affect
// them. Each outage ends independently. The set is lost when all replicas are down at once.
type ReplicaSet struct {
	ReplicaCount int
	Outages      []Outage
}

// An Outage takes down a group of replicas and later restores them together: one replica for a
// broker failure, or several for a rack failure. While it is inactive it starts at its rate,
// independently of other outages. A replica is up when no active outage includes it.
type Outage struct {
	Replicas     []int
	RatePerYear  float64
	MeanDuration time.Duration // mean duration of the outage, which is exponentially distributed
	// DrawDuration, if not nil, replaces the exponential distribution, and MeanDuration is ignored.
	DrawDuration func(*rng.Stream) time.Duration
}

// mustBeValid panics if the set or one of its outages is malformed.
func (s ReplicaSet) mustBeValid() {
	if s.ReplicaCount < 1 || s.ReplicaCount > 64 || len(s.Outages) > 64 {
		panic(fmt.Sprintf("markov: a set of %d copies with %d outages", s.ReplicaCount, len(s.Outages)))
	}
	for i, o := range s.Outages {
		if !(o.RatePerYear >= 0 && o.RatePerYear <= math.MaxFloat64) ||
			(o.DrawDuration == nil && o.MeanDuration <= 0) || len(o.Replicas) == 0 {
			panic(fmt.Sprintf("markov: outage %d takes %v at a rate of %g for %v",
				i, o.Replicas, o.RatePerYear, o.MeanDuration))
		}
		for _, c := range o.Replicas {
			if c < 0 || c >= s.ReplicaCount {
				panic(fmt.Sprintf("markov: outage %d takes copy %d of %d", i, c, s.ReplicaCount))
			}
		}
	}
}

// replicaMasks returns, for each outage, a mask in which bit c is set if the outage takes down
// replica c.
func (s ReplicaSet) replicaMasks() []uint64 {
	masks := make([]uint64, len(s.Outages))
	for i, o := range s.Outages {
		for _, c := range o.Replicas {
			masks[i] |= 1 << c
		}
	}
	return masks
}

// allReplicasMask returns the mask with one bit set for each replica.
func (s ReplicaSet) allReplicasMask() uint64 { return 1<<s.ReplicaCount - 1 }
