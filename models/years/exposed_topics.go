package years

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// assessSingleFailure records which losses a simulated kind of single failure can cause. A few samples can miss
// the brokers of a small topic, so they alone cannot rule out a loss.
func (l *clusterLayout) assessSingleFailure(k *incidentClass) {
	hasFaults := slices.ContainsFunc(k.simulatedIncidents, func(x incident) bool { return len(x.faults) > 0 })
	hasOutages := slices.ContainsFunc(k.simulatedIncidents, func(x incident) bool { return len(x.outages) > 0 })
	if hasOutages || !hasFaults { // Otherwise, this kind of fault takes no broker down.
		k.exposedTopics = l.topicsExposedTo(k.faultIndexes[0])
	}
	sparesLeaders := l.spec.Faults[k.faultIndexes[0]].Kind == scenario.ProducerCrash
	k.cannotLoseAckedRecords = (sparesLeaders || l.allWritersUseAcksAll()) && len(k.exposedTopics) == 0 &&
		!slices.ContainsFunc(k.simulatedIncidents, func(x incident) bool { return !x.leavesReplicaUnaffected })
}

// topicsExposedTo returns the topics with a partition whose replicas can all go down in one occurrence of a random
// fault, in the placement of any run.
func (l *clusterLayout) topicsExposedTo(fault int) (topics []int) {
	maxBrokers := l.spec.Faults[fault].Process.Together.Brokers
	domains := l.failureDomainsByBroker(fault)
	canLoseAll := func(replicas []int) bool {
		return (maxBrokers == 0 || len(replicas) <= maxBrokers) &&
			slices.ContainsFunc(domains[replicas[0]], func(brokers map[int]bool) bool {
				return countReplicasOn(replicas, brokers) == len(replicas)
			})
	}
	first := 0
	for t := range l.spec.Topics {
		end := first + l.spec.Topics[t].Partitions
		if slices.ContainsFunc(l.replicaPlacementsByRun, func(placement [][]int) bool {
			return slices.ContainsFunc(placement[first:end], canLoseAll)
		}) {
			topics = append(topics, t)
		}
		first = end
	}
	return topics
}

// failureDomainsByBroker returns the sets of brokers from which one occurrence of a random fault picks its
// targets, as failures.ExpandFailure does. Each set is listed under each of its brokers.
func (l *clusterLayout) failureDomainsByBroker(fault int) map[int][]map[int]bool {
	process := l.spec.Faults[fault].Process
	domains := map[int][]map[int]bool{}
	isListed := map[scenario.Target]bool{}
	for _, t := range l.targetsOf(fault) {
		if t.Kind == scenario.TargetBroker && process.Together.Brokers > 0 {
			rack := l.spec.Clusters[t.Cluster].Brokers[t.Node-1].Rack
			t = scenario.Target{Kind: scenario.TargetRack, Cluster: t.Cluster, Rack: rack}
		}
		if isListed[t] {
			continue
		}
		isListed[t] = true
		brokers := map[int]bool{}
		for _, b := range l.brokersOf(&t) {
			brokers[b] = true
			domains[b] = append(domains[b], brokers)
		}
	}
	return domains
}
