package failures

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Hits are the ordinary faults that one failure of a unit of random is, in order of time, from its
// own time 0 on. All that it hits are away for the same time. A rack of which a share fails may have
// none that does.
func Hits(spec *scenario.Spec, random *scenario.Fault, unit scenario.Target, away time.Duration, draws *rng.Stream) []scenario.Fault {
	law := random.Process
	targets := []scenario.Target{unit}
	switch t := &law.Together; {
	case t.Copies:
		targets = copies(spec, unit.Cluster, draws)
	case t.Brokers > 0:
		targets = some(spec, unit, t.Brokers, draws)
	case t.Share > 0 && (t.Share < 1 || t.Within > 0 || law.Emptied > 0):
		targets = slices.DeleteFunc(brokersOf(spec, unit), func(scenario.Target) bool { return !draws.Bernoulli(t.Share) })
	}
	after := make([]time.Duration, len(targets)) // the first at once, and between them no more than Within
	for i := 1; i < len(after); i++ {
		after[i] = draws.UniformDuration(0, law.Together.Within)
	}
	slices.Sort(after)
	faults := make([]scenario.Fault, len(targets))
	for i, target := range targets {
		faults[i] = ordinary(random, after[i], away, target)
		if law.Emptied > 0 && draws.Bernoulli(law.Emptied) {
			faults[i].Kind = scenario.DiskLoss
		}
	}
	return faults
}

// brokersOf are a unit's: those of its rack, or all of its cluster.
func brokersOf(spec *scenario.Spec, unit scenario.Target) []scenario.Target {
	var all []scenario.Target
	for b := range spec.Clusters[unit.Cluster].Brokers {
		if unit.Kind != scenario.TargetRack || spec.Clusters[unit.Cluster].Brokers[b].Rack == unit.Rack {
			all = append(all, scenario.Target{Kind: scenario.TargetBroker, Cluster: unit.Cluster, Node: b + 1})
		}
	}
	return all
}

// some are n brokers of a unit, in any order; of a broker itself first, and then others of its rack.
func some(spec *scenario.Spec, unit scenario.Target, n int, draws *rng.Stream) []scenario.Target {
	var chosen []scenario.Target
	rest := unit
	if unit.Kind == scenario.TargetBroker {
		chosen = append(chosen, unit)
		rest = scenario.Target{Kind: scenario.TargetRack, Cluster: unit.Cluster, Rack: spec.Clusters[unit.Cluster].Brokers[unit.Node-1].Rack}
	}
	others := slices.DeleteFunc(brokersOf(spec, rest), func(b scenario.Target) bool { return b == unit })
	for len(chosen) < n && len(others) > 0 {
		i := draws.IntN(len(others))
		chosen = append(chosen, others[i])
		others = slices.Delete(others, i, i+1)
	}
	return chosen
}

// copies are all brokers that hold one partition of a cluster, whichever it is: those that follow,
// and then the one that leads, as a leader that is lost first may be followed by any of them.
func copies(spec *scenario.Spec, cluster int, draws *rng.Stream) []scenario.Target {
	partitions := 0
	for i := range spec.Topics {
		if spec.Topics[i].Cluster == cluster {
			partitions += spec.Topics[i].Partitions
		}
	}
	if partitions == 0 {
		return nil
	}
	which := draws.IntN(partitions)
	for i := range spec.Topics {
		topic := &spec.Topics[i]
		if topic.Cluster != cluster {
			continue
		}
		if which >= topic.Partitions {
			which -= topic.Partitions
			continue
		}
		of := func(kind scenario.TargetKind) scenario.Target {
			return scenario.Target{Kind: kind, Cluster: cluster, Topic: i, Partition: which}
		}
		return append(slices.Repeat([]scenario.Target{of(scenario.TargetFollowerOf)}, topic.ReplicationFactor-1), of(scenario.TargetLeaderOf))
	}
	return nil
}
