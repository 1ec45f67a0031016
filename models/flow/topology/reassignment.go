package topology

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// A Reassignment is the move of one partition to a new set of replicas.
type Reassignment struct {
	Partition                int32
	OldReplicas, NewReplicas []kafka.BrokerID
	StartedAt, CompletedAt   sim.Time // start and end of the move; Never if the load ends first
	CopiedFraction           float64  // fraction of the log that the new replicas hold when the move or the load ends
}

// AddedBrokers returns the brokers that receive a new replica.
func (r *Reassignment) AddedBrokers() []kafka.BrokerID {
	return slices.DeleteFunc(slices.Clone(r.NewReplicas), func(b kafka.BrokerID) bool {
		return slices.Contains(r.OldReplicas, b)
	})
}

// SetPlacementToTime applies or reverts reassignments until the replica placement matches the given
// time. It does the same for changes to topics.
func (c *Topology) SetPlacementToTime(now sim.Time) {
	c.SetTopicsToTime(now)
	before := c.appliedReassignmentCount
	for ; c.appliedReassignmentCount < len(c.reassignments) &&
		c.reassignments[c.appliedReassignmentCount].CompletedAt <= now; c.appliedReassignmentCount++ {
		c.replicasByPartition[c.reassignments[c.appliedReassignmentCount].Partition] = c.reassignments[c.appliedReassignmentCount].NewReplicas
	}
	for ; c.appliedReassignmentCount > 0 &&
		c.reassignments[c.appliedReassignmentCount-1].CompletedAt > now; c.appliedReassignmentCount-- {
		c.replicasByPartition[c.reassignments[c.appliedReassignmentCount-
			1].Partition] = c.reassignments[c.appliedReassignmentCount-1].OldReplicas
	}
	if c.appliedReassignmentCount != before {
		c.indexHostedPartitions()
	}
}

// Reassignments returns the reassignments of the run.
func (c *Topology) Reassignments() []Reassignment { return c.reassignments }

// AppliedReassignmentCount returns how many of the reassignments the current placement includes.
func (c *Topology) AppliedReassignmentCount() int { return c.appliedReassignmentCount }

// ClearReassignments restores the initial placement and forgets all reassignments.
func (c *Topology) ClearReassignments() {
	c.SetPlacementToTime(-1)
	c.reassignments = nil
}

// AddReassignment records a reassignment. SortReassignments must follow the last call.
func (c *Topology) AddReassignment(r Reassignment) { c.reassignments = append(c.reassignments, r) }

// SortReassignments sorts the reassignments by completion time, as SetPlacementToTime requires.
func (c *Topology) SortReassignments() {
	slices.SortStableFunc(c.reassignments, func(a, b Reassignment) int {
		return cmp.Compare(a.CompletedAt, b.CompletedAt)
	})
}
