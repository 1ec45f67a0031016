package years

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A setup is what a scenario says of its brokers, of where partitions stand on them, and of what fails.
type setup struct {
	spec   *scenario.Spec
	period time.Duration // after which the load is as before
	// placements are where partitions stand, by number of a run.
	placements [][][]int
	peaks      []float64           // records/s at the peak, by partition
	units      [][]scenario.Target // what may fail, by fault
	keyed      *workload.Shares
}

// longestPeriod is the longest curve that is taken as it is.
const longestPeriod = 14 * 24 * time.Hour

// periodOf is the time after which a scenario's load is as before: a day, a week with weekends, the
// length of a trace.
func periodOf(spec *scenario.Spec) time.Duration {
	longest := time.Hour
	for i := range spec.Producers {
		c := &spec.Producers[i].Rate
		longest = max(longest, c.Period)
		if c.Weekend != 1 && c.Period > 0 {
			longest = max(longest, 7*c.Period)
		}
		for _, p := range c.Points {
			longest = max(longest, p.At)
		}
		for _, b := range c.Bursts {
			longest = max(longest, (b.At + b.Rise + b.Hold + b.Decay + 24*time.Hour).Truncate(24*time.Hour))
		}
	}
	return min(longest, longestPeriod, spec.Duration)
}

// kept is how old logs are: as old as the longest retention lets them get, or as the scenario.
func (s *setup) kept() time.Duration {
	longest := time.Duration(0)
	for i := range s.spec.Topics {
		longest = max(longest, s.spec.Topics[i].Config.RetentionTime)
	}
	return min(longest, s.spec.Duration)
}

// placement is where the partitions of a run stand, by broker as numbered through all clusters.
func (s *setup) placement(number int) [][]int {
	placed := flow.Sharing(s.spec, s.keyed).Placement(number)
	sets := make([][]int, len(placed))
	for i, replicas := range placed {
		for _, b := range replicas {
			sets[i] = append(sets[i], int(b))
		}
	}
	return sets
}

// hit is the brokers that were away at some time of an incident.
func (x *incident) hit() map[int]bool {
	hit := make(map[int]bool)
	for i := range x.outages {
		for _, b := range x.outages[i].Brokers {
			hit[int(b)] = true
		}
	}
	return hit
}

// spares says whether each partition kept a copy on a broker that nothing had hit.
func (s *setup) spares(x *incident) bool {
	hit := x.hit()
	for _, replicas := range s.placements[x.number] {
		if !slices.ContainsFunc(replicas, func(b int) bool { return !hit[b] }) {
			return false
		}
	}
	return true
}

// partition is the place of a target's partition among all.
func (s *setup) partition(t *scenario.Target) int {
	before := 0
	for i := range t.Topic {
		before += s.spec.Topics[i].Partitions
	}
	return before + t.Partition
}

// brokersOf are those that a target names, numbered through all clusters.
func (s *setup) brokersOf(t *scenario.Target) []int {
	before := 0
	for i := range t.Cluster {
		before += len(s.spec.Clusters[i].Brokers)
	}
	switch t.Kind { //nolint:exhaustive // the others are no brokers, or meet nobody by chance
	case scenario.TargetBroker:
		return []int{before + t.Node}
	case scenario.TargetRack, scenario.TargetCluster:
		var all []int
		for b := range s.spec.Clusters[t.Cluster].Brokers {
			if t.Kind == scenario.TargetCluster || s.spec.Clusters[t.Cluster].Brokers[b].Rack == t.Rack {
				all = append(all, before+b+1)
			}
		}
		return all
	}
	return nil
}

// brokerAt is the target that a broker's number through all clusters stands for.
func (s *setup) brokerAt(number int) scenario.Target {
	for i := range s.spec.Clusters {
		if n := len(s.spec.Clusters[i].Brokers); number > n {
			number -= n
			continue
		}
		return scenario.Target{Kind: scenario.TargetBroker, Cluster: i, Node: number}
	}
	panic(fmt.Sprintf("years: there is no broker %d", number))
}

// confirmed says whether all producers wait for all copies. What they are told is written then is on
// each copy in sync, so that nothing is lost while one of them is untouched.
func (s *setup) confirmed() bool {
	return !slices.ContainsFunc(s.spec.Producers, func(p scenario.Producer) bool { return p.Config.Acks != scenario.AcksAll })
}
