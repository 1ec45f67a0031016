package controller

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Reassign begins to move a partition to other brokers of its PartitionInfo, preferred leader first
// (ReplicationControlManager.changePartitionReassignment). It is on the old and the new ones until the new ones are in
// sync; then the same record takes the others away, and if one of them led, the first of the new order leads. It panics
// if the partition moves already.
func (c *Controller) Reassign(p kafka.PartitionID, to []kafka.BrokerID, out []kafka.Change) []kafka.Change {
	old := c.partitions[p]
	if old.Moves() {
		panic(fmt.Sprintf("kafka: partition %d is reassigned twice", p))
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
	if c.orders == nil {
		c.orders = make([][]kafka.ReplicaIndex, len(c.partitions))
	}
	c.orders[p], c.partitions[p] = order, begun
	change := c.proposal(p, electOnline, nobody())
	next, kind := c.changed(p, &change)
	next.PartitionEpoch = old.PartitionEpoch + 1
	c.replace(p, next)
	c.imbalanced.set(p, next.Leader != c.Preferred(p))
	return c.record(kafka.Change{Kind: kafka.PartitionChanged, Election: kind, Partition: p, State: next}, out)
}

// Preferred is the replica that should lead a partition.
func (c *Controller) Preferred(p kafka.PartitionID) kafka.ReplicaIndex {
	if order := c.order(p); order != nil {
		return order[0]
	}
	return 0
}

// order is that of a partition's replicas since it was reassigned; nil: that of their indexes.
func (c *Controller) order(p kafka.PartitionID) []kafka.ReplicaIndex {
	if c.orders == nil {
		return nil
	}
	return c.orders[p]
}

// changed is a partition after a change, which ends its reassignment if it can. Replicas that go raise the leader
// epoch (PartitionChangeBuilder.completeReassignmentIfNeeded, triggerLeaderEpochBumpForReplicaReassignmentIfNeeded).
func (c *Controller) changed(p kafka.PartitionID, change *partitionChange) (kafka.PartitionState, kafka.ElectionKind) {
	old := c.partitions[p]
	if !old.Moves() || !c.arrived(p, change.targetISR) {
		return change.apply(old)
	}
	done := old
	done.Absent, done.Adding, done.Removing = old.Absent|old.Removing, 0, 0
	done.ISR, done.ELR = old.ISR&^old.Removing, old.ELR&^old.Removing
	change.targetISR, change.acceptable = change.targetISR&^old.Removing, change.acceptable&^old.Removing
	change.minISR = scenario.EffectiveMinISR(c.settings[p].minInsyncReplicas, len(c.assignments[p])-done.Absent.Len())
	next, kind := change.apply(done)
	next.PartitionEpoch = old.PartitionEpoch + 1
	if old.Removing != 0 {
		next.LeaderEpoch = old.LeaderEpoch + 1
	}
	return next, kind
}

// arrived says whether an ISR ends a reassignment (PartitionReassignmentReplicas.maybeCompleteReassignment). It has to
// hold all that stay, and from 4.3 on only those that are new (KAFKA-19975).
func (c *Controller) arrived(p kafka.PartitionID, isr kafka.ReplicaSet) bool {
	s := &c.partitions[p]
	needed := kafka.AllReplicas(len(c.assignments[p])) &^ s.Absent &^ s.Removing
	if c.config.Version >= scenario.V43 && s.Adding.Len() >= s.Removing.Len() {
		needed = s.Adding
	}
	return needed&^isr == 0
}
