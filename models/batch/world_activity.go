package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim"
)

// An activityMeter collects the result.Activity of a long run.
type activityMeter struct {
	result.Activity
	rebalanceTotal, uncleanElectionTotal int64 // at the previous sample
	hasNewUnderReplication               bool  // since the previous sample
}

// sampleActivity records what has happened since the previous sample, and the number of running consumers.
func (w *world) sampleActivity(now sim.Time, consumers int) {
	if w.topology.spec.Duration < result.MinLongRun {
		return
	}
	metrics := &w.cluster.metrics
	m := &metrics.activity
	grid := result.Grid{Step: metrics.timeSeries.grid.step, Count: metrics.timeSeries.grid.maxPoints}
	at := timeSinceScenarioStart(now)
	m.Consumers.Raise(grid, at, consumers)

	var rebalances int64
	for g := range metrics.groups {
		rebalances += metrics.groups[g].rebalances
	}
	m.Rebalances.Add(grid, at, int(rebalances-m.rebalanceTotal))
	m.rebalanceTotal = rebalances

	var elections int64
	for t := range metrics.topics {
		if !w.topology.topics[t].internal {
			elections += metrics.topics[t].uncleanElections
		}
	}
	m.UncleanElections.Add(grid, at, int(elections-m.uncleanElectionTotal))
	m.uncleanElectionTotal = elections

	if m.hasNewUnderReplication && at >= 0 {
		m.UnderReplicated.Raise(grid, at, w.countUnderReplicated())
		m.hasNewUnderReplication = false
	}
}

// countUnderReplicated returns the number of under-replicated partitions in the scenario's topics.
func (w *world) countUnderReplicated() (count int) {
	for t := range w.topology.topics {
		topic := &w.topology.topics[t]
		for p := range kafka.PartitionID(w.createdPartitionCountByTopic[t]) {
			if !topic.internal && w.cluster.metrics.partitions[topic.firstPartition+p].UnderReplicated {
				count++
			}
		}
	}
	return count
}
