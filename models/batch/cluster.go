package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// replicaOnBroker returns the ID of a partition's replica on broker b (counted from 0), or -1 if it has
// none there.
func (c *cluster) replicaOnBroker(p kafka.PartitionID, b int) replicaID {
	return c.replicaByPartitionAndBroker[int(p)*c.topology.brokerCount+b]
}

// partitionStateOn returns the state of a partition in the metadata of broker b.
func (c *cluster) partitionStateOn(b nodeID, p kafka.PartitionID) *kafka.PartitionState {
	return &c.partitionStates[int(b)*len(c.topology.partitions)+int(p)]
}

// isServingWithRegisteredEpoch reports whether a broker's process is serving and is the incarnation that the
// controller has registered. A dead or starting broker remains a nominal ISR member until its new
// registration removes it.
func (c *cluster) isServingWithRegisteredEpoch(b nodeID) bool {
	return c.net.processes[b].up && c.net.isServing(b) &&
		c.net.brokers[b].epoch == c.controlPlane.brokerRegistrations[b].epoch
}

// isFollowerStateCurrent reports whether a leader's view of a follower describes the follower's
// current log. After a follower loses data with its machine, the leader's view is stale until the
// leader learns of the broker's new registration.
func (c *cluster) isFollowerStateCurrent(leader, follower *replica) bool {
	b := follower.broker
	return !c.lostDataByBroker[b] ||
		(c.isServingWithRegisteredEpoch(b) &&
			c.registrationsSeenByBrokers[int(leader.broker)*c.topology.brokerCount+int(b)].epoch ==
				c.net.brokers[b].epoch &&
			leader.leaderState.ISR.PartitionEpoch >=
				c.controlPlane.committedPartitionStates[leader.partition].PartitionEpoch)
}

// isUpAndNotPaused reports whether a broker's process is up and not paused.
func (c *cluster) isUpAndNotPaused(b nodeID) bool {
	return c.net.processes[b].up && !c.net.processes[b].paused
}

// leaderOf returns a partition's leader replica according to the controller, and whether it has a
// leader.
func (c *cluster) leaderOf(p kafka.PartitionID) (*replica, bool) {
	s := &c.controlPlane.committedPartitionStates[p]
	if s.Leader == kafka.NoReplica {
		return nil, false
	}
	return &c.replicas[c.topology.partitions[p].firstReplica+int(s.Leader)], true
}

// readableEndOffset returns the offset up to which a consumer may read from a replica: the last stable
// offset for read_committed, and otherwise the high watermark.
func (c *cluster) readableEndOffset(rep *replica, config *scenario.ConsumerConfig) kafka.Offset {
	hw := rep.leaderState.HW
	if rep.role != roleLeader {
		hw = rep.highWatermark
	}
	if config.ReadCommitted {
		return c.transactions.lastStableOffset(rep.partition, hw)
	}
	return hw
}

// eventLogPartitionState converts a partition's state to its event log representation.
func (c *cluster) eventLogPartitionState(p kafka.PartitionID, s *kafka.PartitionState) eventlog.PartitionState {
	out := eventlog.PartitionState{
		Leader: eventlog.NoIndex, LeaderEpoch: int32(s.LeaderEpoch), ISR: uint32(s.ISR), ELR: uint32(s.ELR),
	}
	if s.Leader != kafka.NoReplica {
		out.Leader = int32(c.replicaAssignments[p][s.Leader]) - 1
	}
	return out
}

// isNextLeader reports whether a broker would be elected if the partition's leader died. The
// successor is the first in-sync follower in assignment order.
func (c *cluster) isNextLeader(p kafka.PartitionID, broker nodeID) bool {
	s := &c.controlPlane.committedPartitionStates[p]
	for i, id := range c.replicaAssignments[p] {
		if r := kafka.ReplicaIndex(i); r != s.Leader && s.ISR.Has(r) {
			return nodeID(id)-1 == broker
		}
	}
	return false
}

// runningMemberCount returns the number of members of a group that are up.
func (c *cluster) runningMemberCount(g int) int {
	gp := &c.topology.groups[g]
	up := 0
	for i := gp.firstMember; i < gp.firstMember+gp.maxMembers; i++ {
		if !c.consumers.members[i].down {
			up++
		}
	}
	return up
}

// processedOffset returns the offset up to which a group has processed a partition, or 0 if it has
// not started yet.
func (c *cluster) processedOffset(g *groupState, partitionIndex int32) kafka.Offset {
	return max(g.processedOffsets[partitionIndex], 0)
}

// committedLag returns a partition's high watermark minus the group's committed offset.
func (c *cluster) committedLag(group, partitionIndex int) int64 {
	rep, hasLeader := c.leaderOf(c.topology.groups[group].partitions[partitionIndex].partition)
	committed := max(c.consumers.groups[group].lastCommittedOffset(groupPartitionID(partitionIndex)), 0)
	if hasLeader && rep.highWatermark > committed {
		return int64(rep.highWatermark - committed)
	}
	return 0
}

// currentLag returns a group's lag in records (high watermark minus position, summed over its
// partitions) and the age of the oldest unprocessed record below the high watermark. The retry
// topic is excluded.
func (c *cluster) currentLag(now sim.Time, group int) (lag int64, oldest time.Duration) {
	lag, oldest, _ = c.measureLag(now, group)
	return lag, oldest
}

// measureLag is currentLag, and also returns the partition of the oldest record.
func (c *cluster) measureLag(now sim.Time, group int) (lag int64, oldest time.Duration, oldestIn groupPartitionID) {
	g := &c.consumers.groups[group]
	for partitionIndex := range c.topology.groups[group].nonRetryPartitionCount {
		rep, hasLeader := c.leaderOf(c.topology.groups[group].partitions[partitionIndex].partition)
		if !hasLeader {
			continue
		}
		if at := c.processedOffset(g, int32(partitionIndex)); rep.highWatermark > at {
			lag += max(0, int64(rep.highWatermark-at)-g.processedOutOfTurn(partitionIndex))
			if age := c.recordAge(now, rep, at); age > oldest {
				oldest = age
				oldestIn = groupPartitionID(partitionIndex)
			}
		}
	}
	return lag, oldest, oldestIn
}

// recordAge returns the time since the record at offset was created.
func (c *cluster) recordAge(now sim.Time, rep *replica, offset kafka.Offset) time.Duration {
	if createdAt, batch, _ := c.recordAt(rep, offset); batch != noBatch {
		return now.Sub(createdAt)
	}
	return 0
}

// recordAt returns the creation time of the record at offset or, if retention has deleted it, of the first one of
// the log. It also returns that record's batch and offset. The batch is noBatch if there is no such record.
func (c *cluster) recordAt(rep *replica, offset kafka.Offset) (sim.Time, batchID, kafka.Offset) {
	offset = max(offset, rep.log.startOffset)
	if offset >= rep.log.endOffset {
		return 0, noBatch, offset
	}
	at := rep.log.positionOf(offset, rep.lastLookupPosition)
	rep.lastLookupPosition = at
	e := rep.log.entryAt(at)
	r, k := c.findRecord(c.batches[e.batch].firstRecord, int32(offset-e.baseOffset))
	if r < 0 {
		return 0, noBatch, offset
	}
	return c.records[r].at(k), e.batch, offset
}
