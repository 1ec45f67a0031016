package failures

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// ExpandFailure returns the concrete faults that make up one failure of a component, such as a
// broker or rack. They are in chronological order, starting at time 0. All affected brokers have
// the same downtime. The result may be empty if each broker of a rack fails only with some
// probability.
func ExpandFailure(
	spec *scenario.Spec,
	random *scenario.Fault,
	unit scenario.Target,
	downtime time.Duration,
	draws *rng.Stream,
) []scenario.Fault {
	config := random.Process
	targets := []scenario.Target{unit}
	switch t := &config.Together; {
	case t.Copies:
		targets = pickReplicasOfRandomPartition(spec, unit.Cluster, draws)
	case t.Brokers > 0:
		targets = pickRandomBrokers(spec, unit, t.Brokers, draws)
	case t.Share > 0 && (t.Share < 1 || t.Within > 0 || config.Emptied > 0):
		targets = slices.DeleteFunc(brokersOf(spec, unit), func(scenario.Target) bool {
			return !draws.Bernoulli(t.Share)
		})
	}
	// The first fault starts at once, and the others start within Together.Within of it.
	delays := make([]time.Duration, len(targets))
	for i := 1; i < len(delays); i++ {
		delays[i] = draws.UniformDuration(0, config.Together.Within)
	}
	slices.Sort(delays)
	faults := make([]scenario.Fault, len(targets))
	for i, target := range targets {
		faults[i] = Occurrence(spec, random, delays[i], downtime, target)
		if config.Emptied > 0 && draws.Bernoulli(config.Emptied) {
			faults[i].Kind = scenario.DiskLoss
		}
	}
	if config.PriorCut > 0 {
		return WithPriorCut(spec, faults[0], config.PriorCut)
	}
	return faults
}

// WithPriorCut delays the failure of a broker, and cuts it off from the other brokers until just after that.
func WithPriorCut(spec *scenario.Spec, failure scenario.Fault, length time.Duration) []scenario.Fault {
	cut := failure
	cut.Kind = scenario.NetworkPartition
	cut.Duration = length + time.Second
	cut.Target = scenario.Target{}
	cut.Between = [2][]scenario.Target{{failure.Target}, otherBrokers(spec, failure.Target)}

	failure.At += length
	if length == 0 || len(cut.Between[1]) == 0 {
		return []scenario.Fault{failure}
	}
	return []scenario.Fault{cut, failure}
}

func otherBrokers(spec *scenario.Spec, broker scenario.Target) []scenario.Target {
	return slices.DeleteFunc(brokersOf(spec, broker), func(b scenario.Target) bool { return b == broker })
}

// Candidates returns the numbers of the brokers that a failure of a broker, a rack or a cluster can affect.
func Candidates(spec *scenario.Spec, process *scenario.FaultProcess, unit scenario.Target) (brokers []int) {
	if unit.Kind == scenario.TargetBroker {
		if process.Together.Brokers == 0 {
			return []int{unit.Node}
		}
		unit = rackOf(spec, unit)
	}
	for _, b := range brokersOf(spec, unit) {
		brokers = append(brokers, b.Node)
	}
	return brokers
}

func rackOf(spec *scenario.Spec, broker scenario.Target) scenario.Target {
	rack := spec.Clusters[broker.Cluster].Brokers[broker.Node-1].Rack
	return scenario.Target{Kind: scenario.TargetRack, Cluster: broker.Cluster, Rack: rack}
}

// brokersOf returns the brokers of unit if it is a rack, and otherwise all brokers of its cluster.
func brokersOf(spec *scenario.Spec, unit scenario.Target) []scenario.Target {
	var all []scenario.Target
	for b := range spec.Clusters[unit.Cluster].Brokers {
		if unit.Kind != scenario.TargetRack || spec.Clusters[unit.Cluster].Brokers[b].Rack == unit.Rack {
			all = append(all, scenario.Target{Kind: scenario.TargetBroker, Cluster: unit.Cluster, Node: b + 1})
		}
	}
	return all
}

// pickRandomBrokers returns up to n brokers, in random order, from the rack or cluster that unit
// names. If unit is a broker, it comes first and the others are from its rack.
func pickRandomBrokers(spec *scenario.Spec, unit scenario.Target, n int, draws *rng.Stream) []scenario.Target {
	var chosen []scenario.Target
	scope := unit
	if unit.Kind == scenario.TargetBroker {
		chosen = append(chosen, unit)
		scope = rackOf(spec, unit)
	}
	others := slices.DeleteFunc(brokersOf(spec, scope), func(b scenario.Target) bool { return b == unit })
	for len(chosen) < n && len(others) > 0 {
		i := draws.IntN(len(others))
		chosen = append(chosen, others[i])
		others = slices.Delete(others, i, i+1)
	}
	return chosen
}

// pickReplicasOfRandomPartition returns targets for all replicas of a random partition of a cluster. The
// followers come before the leader, because any of them could take over if the leader failed first.
func pickReplicasOfRandomPartition(spec *scenario.Spec, cluster int, draws *rng.Stream) []scenario.Target {
	partitions := 0
	for i := range spec.Topics {
		if spec.Topics[i].Cluster == cluster {
			partitions += spec.Topics[i].Partitions
		}
	}
	if partitions == 0 {
		return nil
	}
	partition := draws.IntN(partitions)
	for i := range spec.Topics {
		topic := &spec.Topics[i]
		if topic.Cluster != cluster {
			continue
		}
		if partition >= topic.Partitions {
			partition -= topic.Partitions
			continue
		}
		targetOf := func(kind scenario.TargetKind) scenario.Target {
			return scenario.Target{Kind: kind, Cluster: cluster, Topic: i, Partition: partition}
		}
		return append(slices.Repeat([]scenario.Target{targetOf(scenario.TargetFollowerOf)}, topic.ReplicationFactor-1),
			targetOf(scenario.TargetLeaderOf))
	}
	return nil
}
