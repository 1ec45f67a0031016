package flow

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// topicAt returns a topic with the settings and the partition count that it has at the given time.
func (sm *simulation) topicAt(topic int, at sim.Time) *scenario.Topic {
	return &sm.specAt(at).Topics[topic]
}

// specAt returns the scenario with the topics as they are at the given time. Any negative time
// gives the topics as the scenario defines them.
func (sm *simulation) specAt(at sim.Time) *scenario.Spec {
	if h := sm.cluster.Topics(); h != nil {
		return h.SpecAt(at)
	}
	return sm.spec
}

// createdPartitionCount returns how many partitions a topic has at the time to which the cluster is
// set.
func (sm *simulation) createdPartitionCount(topic int) int {
	if h := sm.cluster.Topics(); h != nil {
		return h.CurrentSpec().Topics[topic].Partitions
	}
	return sm.spec.Topics[topic].Partitions
}
