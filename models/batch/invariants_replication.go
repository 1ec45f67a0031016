package batch

import "github.com/kafkasim/kafkasim/models/kafka"

// resetInvariantState initializes the state of the invariant checks for a new replication.
func (c *cluster) resetInvariantState() {
	p := c.topology
	state := &c.metrics.invariantCheckState
	state.latestLeaderByPartition = make([]leaderOfEpoch, len(p.partitions))
	state.highWatermarks = make([]highWatermarkSample, p.replicaCount)
	state.replicaLosses = make([]replicaLossCounter, len(p.partitions))
	longest := 0
	for g := range p.groups {
		longest = max(longest, len(p.groups[g].partitions))
	}
	state.lastOwnedCheckByPartition = make([]int64, longest)
	for i := range state.latestLeaderByPartition {
		state.latestLeaderByPartition[i].epoch = -1
	}
}

// countReplicaLoss counts a replica that lost data through a machine or disk failure. With eligible
// leader replicas (ELR), committed records survive as long as fewer than min ISR replicas lose
// data. That guarantee does not apply if the scenario changes min ISR. Without ELR, a single loss
// can be enough: the ISR may have shrunk to the replica that loses data, which then becomes leader
// again (KIP-966, "last replica standing").
func (c *cluster) countReplicaLoss(r replicaID) {
	p := c.replicas[r].partition
	loss := &c.metrics.invariantCheckState.replicaLosses[p]
	loss.lostReplicaCount++
	lossThreshold := 1
	if c.topology.clusterOfPartition(p).ELR &&
		!c.topology.topics[c.topology.partitions[p].topicIndex].isMinISRChangedByFault {
		lossThreshold = c.controllersOfPartition(p).stateMachine.EffectiveMinISR(c.topology.partitions[p].idInCluster)
	}
	if loss.lostReplicaCount >= lossThreshold {
		loss.mayHaveLostCommittedRecords = true
		loss.mayEverHaveLostCommittedRecords = true
		c.metrics.partitions[p].lastAckedBatch = noBatch
	}
}

// checkHWAdvance asserts the conditions for moving a leader's high watermark to hw. It must not
// decrease within a leader epoch, must not move while the ISR is below min ISR (KAFKA-15583), and
// must not exceed the log end of the leader or of any member of the maximal ISR (TLA+: WeakIsr, HW
// ≤ log end). Followers in a newer epoch are exempt, because they may have truncated to match
// another leader.
func (c *cluster) checkHWAdvance(rep *replica, hw kafka.Offset) {
	if hw < rep.leaderState.HW {
		c.failInvariant("the high watermark of %s falls from %d to %d in leader epoch %d",
			c.partitionName(rep.partition), rep.leaderState.HW, hw, rep.leaderEpoch)
	}
	if !rep.leaderState.HasMinISR() {
		c.failInvariant("the high watermark of %s goes to %d with %d in the ISR and a min ISR of %d",
			c.partitionName(rep.partition), hw, rep.leaderState.ISR.Committed.Len(), rep.leaderState.MinISR)
	}
	if hw > rep.log.endOffset {
		c.failInvariant("the high watermark %d of %s lies beyond the leader's log end %d",
			hw, c.partitionName(rep.partition), rep.log.endOffset)
	}
	base := int(rep.firstReplica)
	maximal := rep.leaderState.ISR.Maximal()
	for i := range rep.leaderState.Followers {
		other := &c.replicas[base+i]
		if other == rep || !maximal.Has(other.indexInAssignment) || other.leaderEpoch > rep.leaderEpoch ||
			other.log.endOffset >= hw || !c.isFollowerStateCurrent(rep, other) {
			continue
		}
		c.failInvariant("%s: the high watermark goes to %d, but ISR member broker %d ends at %d",
			c.partitionName(rep.partition), hw, c.topology.serverID(other.broker), other.log.endOffset)
	}
}

// checkSingleLeaderPerEpoch asserts that a partition has at most one leader in each leader epoch.
func (c *cluster) checkSingleLeaderPerEpoch(rep *replica) {
	seen := &c.metrics.invariantCheckState.latestLeaderByPartition[rep.partition]
	if rep.leaderEpoch == seen.epoch && rep.broker != seen.broker {
		c.failInvariant("%s: brokers %d and %d both lead epoch %d",
			c.partitionName(rep.partition), c.topology.serverID(seen.broker), c.topology.serverID(rep.broker),
			rep.leaderEpoch)
	}
	if rep.leaderEpoch > seen.epoch {
		*seen = leaderOfEpoch{rep.leaderEpoch, rep.broker}
	}
}

// checkPartitionChange asserts that a committed partition change does not decrease the epochs, and
// that a replica that joins the ISR has the leader's log up to the start of the leader's epoch
// (KIP-320).
func (c *cluster) checkPartitionChange(p kafka.PartitionID, before, after *kafka.PartitionState) {
	if after.LeaderEpoch < before.LeaderEpoch || after.PartitionEpoch <= before.PartitionEpoch {
		c.failInvariant("%s: leader epoch %d and partition epoch %d follow on %d and %d", c.partitionName(p),
			after.LeaderEpoch, after.PartitionEpoch, before.LeaderEpoch, before.PartitionEpoch)
	}
	if after.Leader == kafka.NoReplica || after.LeaderEpoch != before.LeaderEpoch {
		return
	}
	base := c.topology.partitions[p].firstReplica
	leader := &c.replicas[base+int(after.Leader)]
	if leader.role != roleLeader || leader.leaderEpoch != after.LeaderEpoch {
		return
	}
	for i := range leader.leaderState.Followers {
		index := kafka.ReplicaIndex(i)
		other := &c.replicas[base+i]
		if other == leader || !after.ISR.Has(index) || before.ISR.Has(index) ||
			other.log.endOffset >= leader.leaderState.EpochStartOffset ||
			(c.lostDataByBroker[other.broker] && !c.isServingWithRegisteredEpoch(other.broker)) {
			continue
		}
		c.failInvariant("%s: broker %d joins the ISR with a log that ends at %d, before the leader's epoch start %d",
			c.partitionName(p),
			c.topology.serverID(other.broker), other.log.endOffset, leader.leaderState.EpochStartOffset)
	}
}
