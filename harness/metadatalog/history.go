// Package metadatalog parses the logs that a Kafka cluster keeps about itself: the KRaft metadata
// log, which records every election, ISR change and fencing with a timestamp, and the brokers' text
// logs.
package metadatalog

import (
	"slices"
	"time"
)

// NoLeader is the leader ID of a partition that has no leader.
const NoLeader int32 = -1

// Kind is the type of a Change.
type Kind uint8

// Kinds of changes. The comment beside each kind lists the Change fields that it sets in addition
// to At, Offset and Kind.
const (
	TopicCreated        Kind = iota + 1 // sets Topic and TopicID
	TopicRemoved                        // sets Topic and TopicID
	PartitionRegistered                 // sets Topic, TopicID, Partition and PartitionRegistration
	PartitionChanged                    // sets Topic, TopicID, Partition, PartitionRegistration and Previous
	BrokerRegistered                    // sets Broker, BrokerEpoch and Fenced
	BrokerUnregistered                  // sets Broker and BrokerEpoch
	BrokerFenced                        // sets Broker, BrokerEpoch and InControlledShutdown
	BrokerUnfenced                      // sets Broker and BrokerEpoch
	BrokerStopping                      // controlled shutdown began; sets Broker and BrokerEpoch
	ControllerElected                   // sets Broker to the new active controller
	FeatureSet                          // sets Feature and FeatureLevel
)

// String returns a human-readable name for the kind.
func (k Kind) String() string {
	switch k {
	case TopicCreated:
		return "topic created"
	case TopicRemoved:
		return "topic removed"
	case PartitionRegistered:
		return "partition registered"
	case PartitionChanged:
		return "partition changed"
	case BrokerRegistered:
		return "broker registered"
	case BrokerUnregistered:
		return "broker unregistered"
	case BrokerFenced:
		return "broker fenced"
	case BrokerUnfenced:
		return "broker unfenced"
	case BrokerStopping:
		return "broker stopping"
	case ControllerElected:
		return "controller elected"
	case FeatureSet:
		return "feature set"
	}
	return "unknown"
}

// A TopicID is a topic's UUID.
type TopicID [16]byte

// A PartitionRegistration is the controller's state of a partition. Its slices hold broker IDs and
// must not be modified.
type PartitionRegistration struct {
	Leader           int32 // broker ID, or NoLeader
	LeaderEpoch      int32
	PartitionEpoch   int32
	Replicas         []int32 // in leader preference order
	ISR              []int32
	ELR              []int32 // eligible leader replicas (KIP-966)
	LastKnownELR     []int32
	RemovingReplicas []int32
	AddingReplicas   []int32
	Recovering       bool // the leader is recovering from an unclean election
}

// A Change is one record of the metadata log.
type Change struct {
	// At is when the active controller accepted the record, with millisecond precision. It is the
	// timestamp of the record's batch, but never earlier than the previous change. The record is
	// written and visible to other nodes one append linger later (BatchAccumulator.startNewBatch,
	// maybeResetLinger: controller.quorum.append.linger.ms, 25 ms).
	At     time.Time
	Offset int64 // offset in the metadata log
	Kind   Kind

	Topic     string
	TopicID   TopicID
	Partition int32
	PartitionRegistration
	Previous PartitionRegistration

	Broker               int32
	BrokerEpoch          int64
	Fenced               bool
	InControlledShutdown bool

	Feature      string
	FeatureLevel int16
}

// Election reports whether the change elected a new partition leader, and whether the election was
// unclean, meaning that the leader came from outside the ISR and the ELR
// (PartitionRegistration.electionWasClean). Keeping the same leader is not an election, even with a
// new epoch. A newly added replica may join the ISR and become leader in the same record
// (KAFKA-19212).
func (c *Change) Election() (elected, unclean bool) {
	if c.Kind != PartitionChanged || c.Leader == NoLeader || c.Leader == c.Previous.Leader {
		return false, false
	}
	return true, !slices.Contains(c.Previous.ISR, c.Leader) && !slices.Contains(c.Previous.ELR, c.Leader) &&
		(c.Recovering || !slices.Contains(c.Previous.AddingReplicas, c.Leader))
}

// ShrinksISR reports whether a replica left the ISR.
func (c *Change) ShrinksISR() bool {
	return c.Kind == PartitionChanged && lacksAny(c.ISR, c.Previous.ISR)
}

// ExpandsISR reports whether a replica joined the ISR.
func (c *Change) ExpandsISR() bool {
	return c.Kind == PartitionChanged && lacksAny(c.Previous.ISR, c.ISR)
}

// lacksAny reports whether list lacks at least one element of others.
func lacksAny(list, others []int32) bool {
	for _, b := range others {
		if !slices.Contains(list, b) {
			return true
		}
	}
	return false
}

// A History is the sequence of changes decoded from a metadata log.
type History struct {
	Changes []Change // in log order, which is also time order
}

// PartitionAt returns a partition's registration at the given time, including changes made at
// exactly that time. It returns false if the partition did not exist.
func (h *History) PartitionAt(at time.Time, topic string, partition int32) (PartitionRegistration, bool) {
	var state PartitionRegistration
	known := false
	for i := range h.Changes {
		c := &h.Changes[i]
		if c.At.After(at) {
			break
		}
		if c.Topic != topic {
			continue
		}
		switch {
		case c.Kind == TopicRemoved:
			known = false
		case (c.Kind == PartitionRegistered || c.Kind == PartitionChanged) && c.Partition == partition:
			state, known = c.PartitionRegistration, true
		}
	}
	return state, known
}

// A BrokerState is the controller's state of a broker.
type BrokerState struct {
	Epoch                int64
	Fenced               bool
	InControlledShutdown bool
}

// ActiveControllerAt returns the ID of the active controller at the given time, or false before the
// first election. A controller that has died is still returned until its successor is elected.
func (h *History) ActiveControllerAt(at time.Time) (int32, bool) {
	node, known := int32(0), false
	for i := range h.Changes {
		if h.Changes[i].At.After(at) {
			break
		}
		if h.Changes[i].Kind == ControllerElected {
			node, known = h.Changes[i].Broker, true
		}
	}
	return node, known
}
