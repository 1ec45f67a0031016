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
func (c *Controller) Reassign(p kafka.PartitionID, to []kafka.BrokerID, out []kafka.Change) []kafka.Change {
	old := c.partitions[p]
	if old.IsReassigning() {
		panic(fmt.Sprintf("controller: partition %d is reassigned twice", p))
	}
	var order []kafka.ReplicaIndex
	var target kafka.ReplicaSet
	for _, b := range to {
		i := kafka.ReplicaIndex(slices.Index(c.assignments[p], b))
		order, target = append(order, i), target.With(i)
	}
	begun := old
	begun.Adding, begun.Absent = old.Absent&target, old.Absent&^target
	begun.Removing = kafka.AllReplicas(len(c.assignments[p])) &^ old.Absent &^ target
	if c.replicaOrders == nil {
		c.replicaOrders = make([][]kafka.ReplicaIndex, len(c.partitions))
	}
	c.replicaOrders[p], c.partitions[p] = order, begun
	change := c.newPartitionChange(p, electOnline, noOverrides())
	next, kind := c.applyChange(p, &change)
	next.PartitionEpoch = old.PartitionEpoch + 1
	c.storePartition(p, next)
	c.imbalanced.set(p, next.Leader != c.PreferredReplica(p))
	return c.appendRecord(kafka.Change{Kind: kafka.PartitionChanged, Election: kind, Partition: p, State: next}, out)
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
func (c *Controller) applyChange(p kafka.PartitionID, change *partitionChange) (kafka.PartitionState, kafka.ElectionKind) {
	old := c.partitions[p]
	if !old.IsReassigning() || !c.canCompleteReassignment(p, change.targetISR) {
		return change.apply(old)
	}
	done := old
	done.Absent, done.Adding, done.Removing = old.Absent|old.Removing, 0, 0
	done.ISR, done.ELR = old.ISR&^old.Removing, old.ELR&^old.Removing
	change.targetISR, change.acceptableLeaders = change.targetISR&^old.Removing, change.acceptableLeaders&^old.Removing
	change.minISR = scenario.EffectiveMinISR(c.settings[p].minInsyncReplicas, len(c.assignments[p])-done.Absent.Len())
	next, kind := change.apply(done)
	next.PartitionEpoch = old.PartitionEpoch + 1
	if old.Removing != 0 {
		next.LeaderEpoch = old.LeaderEpoch + 1
	}
	return next, kind
}

// canCompleteReassignment reports whether isr completes the reassignment of p
// (PartitionReassignmentReplicas.maybeCompleteReassignment). The ISR must contain all target
// replicas; since Kafka 4.3 only the added ones, unless the replication factor shrinks
// (KAFKA-19975).
func (c *Controller) canCompleteReassignment(p kafka.PartitionID, isr kafka.ReplicaSet) bool {
	s := &c.partitions[p]
	needed := kafka.AllReplicas(len(c.assignments[p])) &^ s.Absent &^ s.Removing
	if c.config.Version >= scenario.V43 && s.Adding.Len() >= s.Removing.Len() {
		needed = s.Adding
	}
	return needed&^isr == 0
}
