package rebalance

import "github.com/kafkasim/kafkasim/models/kafka/groups"

// SetPartitionCounts sets how many partitions of each topic exist, for a group whose topics gain
// partitions. The coordinator and the members that start later use the counts at once. Running
// members use them after RefreshMetadata. The caller must not modify counts afterwards.
func (g *Group) SetPartitionCounts(counts []groups.PartitionCount) {
	g.partitionCounts = counts
	g.membersHaveLatestGeneration = false
	g.coordinator.OnTopicMetadata(counts)
}

// RefreshMetadata gives the current partition counts to the running members. It returns false if a
// member has missed them because it is paused.
func (g *Group) RefreshMetadata() (isComplete bool) {
	isComplete = true
	for i := range g.Members {
		switch m := &g.Members[i]; {
		case !m.Up || m.isRepresented:
		case m.isSilent():
			isComplete = false
		default:
			g.applyMemberEffects(int32(i),
				m.stateMachine.OnTopicMetadata(g.queue.now, g.partitionCounts, g.memberEffects[:0]))
		}
	}
	return isComplete
}
