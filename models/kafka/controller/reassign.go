package controller

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Reassign starts moving partition p to the brokers in to, preferred leader first, all of which
// must be listed in its PartitionInfo (ReplicationControlManager.changePartitionReassignment). The
// partition has both the old and the new replicas until the new ones are in sync. The record that
// adds them to the ISR also removes the old replicas; if one of those was the leader, the first
// replica in the new order takes over. Reassign panics if p is already being reassigned.
func (c *Controller) Reassign(
	p kafka.PartitionID,
	to []kafka.BrokerID,
	out []kafka.MetadataChange,
) []kafka.MetadataChange {
	old := c.partitions[p]
	if old.IsReassigning() {
		panic(fmt.Sprintf("controller: partition %d is reassigned twice", p))
	}
	var order []kafka.ReplicaIndex
	var target kafka.ReplicaSet
	for _, b := range to {
		i := kafka.ReplicaIndex(slices.Index(c.assignments[p], b))
		order = append(order, i)
		target = target.With(i)
	}
	reassigning := old
	reassigning.AddingReplicas = old.AbsentReplicas & target
	reassigning.AbsentReplicas = old.AbsentReplicas &^ target
	reassigning.RemovingReplicas = kafka.AllReplicas(len(c.assignments[p])) &^ old.AbsentReplicas &^ target
	if c.replicaOrders == nil {
		c.replicaOrders = make([][]kafka.ReplicaIndex, len(c.partitions))
	}
	c.replicaOrders[p] = order
	c.partitions[p] = reassigning
	change := c.newPartitionChange(p, electOnline, noOverrides())
	next, kind := c.applyChange(p, &change)
	next.PartitionEpoch = old.PartitionEpoch + 1
	c.storePartition(p, next)
	c.imbalancedPartitions.setMembership(p, next.Leader != c.PreferredReplica(p))
	return c.appendMetadataRecord(kafka.MetadataChange{
		Kind: kafka.PartitionChanged, Election: kind, Partition: p, State: next,
	}, out)
}

// PreferredReplica returns the preferred leader of p.
func (c *Controller) PreferredReplica(p kafka.PartitionID) kafka.ReplicaIndex {
	if order := c.replicaOrder(p); order != nil {
		return order[0]
	}
	return 0
}

// replicaOrder returns the order of p's replicas after a reassignment, or nil if they are in index
// order.
func (c *Controller) replicaOrder(p kafka.PartitionID) []kafka.ReplicaIndex {
	if c.replicaOrders == nil {
		return nil
	}
	return c.replicaOrders[p]
}

// applyChange returns the state of p after change, completing its reassignment if possible.
// Removing replicas bumps the leader epoch (PartitionChangeBuilder.completeReassignmentIfNeeded,
// triggerLeaderEpochBumpForReplicaReassignmentIfNeeded).
func (c *Controller) applyChange(
	p kafka.PartitionID,
	change *partitionChange,
) (kafka.PartitionState, kafka.ElectionKind) {
	old := c.partitions[p]
	if !old.IsReassigning() || !c.canCompleteReassignment(p, change.targetISR) {
		return change.apply(old)
	}
	completed := old
	completed.AbsentReplicas = old.AbsentReplicas | old.RemovingReplicas
	completed.AddingReplicas = 0
	completed.RemovingReplicas = 0
	completed.ISR = old.ISR &^ old.RemovingReplicas
	completed.ELR = old.ELR &^ old.RemovingReplicas
	change.targetISR = change.targetISR &^ old.RemovingReplicas
	change.acceptableLeaders = change.acceptableLeaders &^ old.RemovingReplicas
	change.minISR = scenario.EffectiveMinISR(c.settingsByPartition[p].minInsyncReplicas,
		len(c.assignments[p])-completed.AbsentReplicas.Len())
	next, kind := change.apply(completed)
	next.PartitionEpoch = old.PartitionEpoch + 1
	if old.RemovingReplicas != 0 {
		next.LeaderEpoch = old.LeaderEpoch + 1
	}
	return next, kind
}

// canCompleteReassignment reports whether isr completes the reassignment of p
// (PartitionReassignmentReplicas.maybeCompleteReassignment). Before Kafka 4.3, the ISR must contain
// all target replicas. Since 4.3 it needs only the added replicas, unless the replication factor
// shrinks (KAFKA-19975).
func (c *Controller) canCompleteReassignment(p kafka.PartitionID, isr kafka.ReplicaSet) bool {
	s := &c.partitions[p]
	needed := kafka.AllReplicas(len(c.assignments[p])) &^ s.AbsentReplicas &^ s.RemovingReplicas
	if !c.config.Version.IsBefore(scenario.V43) && s.AddingReplicas.Len() >= s.RemovingReplicas.Len() {
		needed = s.AddingReplicas
	}
	return needed&^isr == 0
}
