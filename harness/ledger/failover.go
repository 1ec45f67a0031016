package ledger

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// firstStandbyGeneration is added to a group's generations in its standby, where they start at 1 again.
const firstStandbyGeneration = 1 << 24

// A groupFailover is a failover that began during the run.
type groupFailover struct {
	scenario.Failover
	primaryTopics []int        // the counterpart of each of Topics
	stoppedAt     scenarioTime // when the members were asked to stop
	resumedAt     scenarioTime // when they were started on the standby; scenario.Forever if that did not happen
}

// A standbyPartition holds when and where a group began to read a partition of its standby.
type standbyPartition struct {
	assignedAt  scenarioTime // scenario.Forever if it was never assigned
	firstPolled int64        // the first offset that the group received; math.MaxInt64 if there is none
}

// readFailover adds the partitions of a group's standby, if the group was stopped for a failover.
func (a *runAnalyzer) readFailover(b *groupLedger) {
	failover, found := a.spec.FailoverOf(b.groupIndex)
	i := slices.IndexFunc(a.runObservations.Faults, func(f AppliedFault) bool {
		return f.FaultIndex == failover.Fault && !f.At.IsZero()
	})
	if !found || i < 0 {
		return
	}
	f := &a.runObservations.Faults[i]
	b.failover = &groupFailover{failover, a.spec.Groups[b.groupIndex].Topics, a.toScenarioTime(f.At), scenario.Forever}
	if !f.HealedAt.IsZero() {
		b.failover.resumedAt = a.toScenarioTime(f.HealedAt)
	}
	first := len(b.partitions)
	for _, t := range failover.Topics {
		b.subscribe(t, a.spec.Topics[t].Partitions)
	}
	for k := first; k < len(b.partitions); k++ {
		b.partitionStates[k].standby = &standbyPartition{assignedAt: scenario.Forever, firstPolled: math.MaxInt64}
		b.partitionStates[k].markStopped(b.failover.stoppedAt)
	}
}

// isReading reports whether one of the group's partitions is in the cluster that the group uses at a time. A group
// counts as having moved once it is stopped, because it never returns to the primary cluster.
func (g *groupLedger) isReading(partitionIndex int, now scenarioTime) bool {
	return g.failover == nil || (g.partitionStates[partitionIndex].standby != nil) == (now >= g.failover.stoppedAt)
}

// primaryTopic returns the topic under which a group's figures for a topic are reported.
func (g *groupLedger) primaryTopic(topic int) int {
	if g.failover != nil {
		if k := slices.Index(g.failover.Topics, topic); k >= 0 {
			return g.failover.primaryTopics[k]
		}
	}
	return topic
}

// uniqueGeneration returns the generation of a journal entry, such that those of the two clusters differ.
func (a *runAnalyzer) uniqueGeneration(b *groupLedger, e *journal.Entry) int32 {
	if b.failover != nil && e.GroupGeneration > 0 && a.spec.Topics[e.TopicIndex].Cluster == b.failover.Cluster {
		return firstStandbyGeneration + e.GroupGeneration
	}
	return e.GroupGeneration
}

// observeStandby applies a journal entry to a partition of the standby.
func (s *partitionConsumptionState) observeStandby(e *groupEvent) {
	switch x := s.standby; {
	case x == nil:
	case e.entry.Kind == journal.PartitionAssigned:
		x.assignedAt = min(x.assignedAt, e.at)
	case e.entry.Kind == journal.RecordsPolled:
		x.firstPolled = min(x.firstPolled, e.entry.Offset)
	}
}

// passCopiesInStandby moves a group's position in its standby past the copies of a record that it
// has processed in the primary cluster. As after a consumer's crash, the position returns to the
// committed offset only when a partition is assigned.
func (a *runAnalyzer) passCopiesInStandby(b *groupLedger, r *trackedRecord) {
	if b.failover == nil {
		return
	}
	for _, t := range b.failover.Topics {
		for _, at := range a.lineage.copies[recordAt{r, t}] {
			if s := &b.partitionStates[b.indexByPartition[at.Partition]]; s.standby.assignedAt == scenario.Forever {
				s.position = max(s.position, at.offset+1)
			}
		}
	}
}

// isBeforeResume reports whether an offset precedes all that the group read in the standby. It is false if x is nil.
func (x *standbyPartition) isBeforeResume(offset int64) bool {
	return x != nil && offset < x.firstPolled
}

// wasSkippedByFailover reports whether a group jumped over a record in the standby, or left it unread in a primary
// cluster that still exists.
func (a *runAnalyzer) wasSkippedByFailover(r *trackedRecord, group int) bool {
	b := &a.groupLedgers[group]
	if b.failover == nil {
		return false
	}
	for k, t := range b.failover.Topics {
		copies := a.lineage.copies[recordAt{r, t}]
		primary := b.failover.primaryTopics[k]
		if len(copies) == 0 && !a.isDestroyed(primary) && len(a.lineage.copies[recordAt{r, primary}]) > 0 {
			return true
		}
		for _, at := range copies {
			if b.hasSkipped(at.Partition, at.offset) &&
				b.partitionStates[b.indexByPartition[at.Partition]].standby.isBeforeResume(at.offset) {
				return true
			}
		}
	}
	return false
}

// wasReadInBothClusters reports whether a group processed a record both before and after its failover.
func (a *runAnalyzer) wasReadInBothClusters(r *trackedRecord, group int) bool {
	positions := a.lineage.visitOf(r, group).positions
	return slices.ContainsFunc(positions, func(at logPosition) bool {
		return a.spec.Topics[at.Topic].Cluster != a.spec.Topics[positions[0].Topic].Cluster
	})
}
