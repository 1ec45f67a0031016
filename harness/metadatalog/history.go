// Package metadatalog parses the logs that a Kafka cluster keeps about itself: the KRaft metadata
// log, which records every election, ISR change and fencing with a timestamp, and the brokers' text
// logs.
package metadatalog

import (
	"cmp"
	"slices"
	"time"
)

// NoLeader is the leader ID of a partition that has no leader.
const NoLeader int32 = -1

// ChangeKind identifies what a record in the KRaft metadata log changed.
type ChangeKind uint8

// Kinds of metadata changes. The comment beside each kind lists the MetadataChange fields that it
// sets in addition to At, Offset and Kind.
const (
	TopicCreated ChangeKind = iota + 1 // a topic was created; the change has Topic and TopicID
	TopicRemoved                       // a topic was deleted; the change has Topic and TopicID
	// PartitionRegistered means that a partition was created; the change has Topic, TopicID, Partition and
	// PartitionRegistration.
	PartitionRegistered
	// PartitionChanged means that a partition's leader, ISR, ELR or replicas changed; the change has the
	// old and new registration.
	PartitionChanged
	// BrokerRegistered means that a broker registered; the change has NodeID, BrokerEpoch and Fenced.
	BrokerRegistered
	BrokerUnregistered // a broker was unregistered; the change has NodeID and BrokerEpoch
	// BrokerFenced means that a broker was fenced; the change has NodeID, BrokerEpoch and InControlledShutdown.
	BrokerFenced
	BrokerUnfenced // a broker was unfenced; the change has NodeID and BrokerEpoch
	// BrokerInControlledShutdown means that a broker began a controlled shutdown; the change has NodeID
	// and BrokerEpoch.
	BrokerInControlledShutdown
	ControllerElected // a new active controller was elected; the change has its NodeID
	FeatureLevelSet   // a feature level was set; the change has Feature and FeatureLevel
)

// String returns a human-readable name for the kind.
func (k ChangeKind) String() string {
	return cmp.Or(map[ChangeKind]string{
		TopicCreated:               "topic created",
		TopicRemoved:               "topic removed",
		PartitionRegistered:        "partition registered",
		PartitionChanged:           "partition changed",
		BrokerRegistered:           "broker registered",
		BrokerUnregistered:         "broker unregistered",
		BrokerFenced:               "broker fenced",
		BrokerUnfenced:             "broker unfenced",
		BrokerInControlledShutdown: "broker stopping",
		ControllerElected:          "controller elected",
		FeatureLevelSet:            "feature set",
	}[k], "unknown")
}

// A TopicID is a topic's UUID.
type TopicID [16]byte

// A PartitionRegistration is the controller's state of a partition. Its slices hold broker IDs and
// must not be modified.
type PartitionRegistration struct {
	Leader             int32 // broker ID of the partition's leader, or NoLeader
	LeaderEpoch        int32
	PartitionEpoch     int32
	Replicas           []int32 // IDs of the brokers that host a replica; the first is the preferred leader
	ISR                []int32
	ELR                []int32 // eligible leader replicas (KIP-966)
	LastKnownELR       []int32
	RemovingReplicas   []int32
	AddingReplicas     []int32
	IsLeaderRecovering bool // true while the leader is recovering from an unclean election
}

// A MetadataChange describes one change to the cluster that the KRaft metadata log records.
type MetadataChange struct {
	// At is when the active controller accepted the record, with millisecond precision. It is the
	// timestamp of the record's batch, but never earlier than the previous change. The record is
	// written and visible to other nodes one append linger later (BatchAccumulator.startNewBatch,
	// maybeResetLinger: controller.quorum.append.linger.ms, 25 ms).
	At     time.Time
	Offset int64 // offset in the metadata log
	Kind   ChangeKind

	Topic     string
	TopicID   TopicID
	Partition int32
	PartitionRegistration
	PreviousRegistration PartitionRegistration

	NodeID               int32
	BrokerEpoch          int64
	Fenced               bool
	InControlledShutdown bool

	Feature      string
	FeatureLevel int16
}

// IsElection reports whether the change elected a new partition leader, and whether the election
// was unclean. An election is unclean if the leader came from outside the ISR and the ELR (Kafka's
// PartitionRegistration.electionWasClean).
//
// Keeping the same leader is not an election, even with a new epoch. Electing a replica that a
// reassignment is adding counts as clean, because it may join the ISR and become leader in the same
// record (KAFKA-19212).
func (c *MetadataChange) IsElection() (elected, unclean bool) {
	if c.Kind != PartitionChanged || c.Leader == NoLeader || c.Leader == c.PreviousRegistration.Leader {
		return false, false
	}
	return true, !slices.Contains(c.PreviousRegistration.ISR, c.Leader) &&
		!slices.Contains(c.PreviousRegistration.ELR, c.Leader) &&
		(c.IsLeaderRecovering || !slices.Contains(c.PreviousRegistration.AddingReplicas, c.Leader))
}

// ShrinksISR reports whether a replica left the ISR.
func (c *MetadataChange) ShrinksISR() bool {
	return c.Kind == PartitionChanged && isMissingAnyOf(c.ISR, c.PreviousRegistration.ISR)
}

// ExpandsISR reports whether a replica joined the ISR.
func (c *MetadataChange) ExpandsISR() bool {
	return c.Kind == PartitionChanged && isMissingAnyOf(c.PreviousRegistration.ISR, c.ISR)
}

// isMissingAnyOf reports whether at least one broker ID in the second slice is missing from the
// first.
func isMissingAnyOf(list, others []int32) bool {
	return slices.ContainsFunc(others, func(b int32) bool { return !slices.Contains(list, b) })
}

// A History is the sequence of changes decoded from a metadata log.
type History struct {
	Changes []MetadataChange // the decoded changes in log order, which is also time order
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
			state = c.PartitionRegistration
			known = true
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
	node := int32(0)
	known := false
	for i := range h.Changes {
		if h.Changes[i].At.After(at) {
			break
		}
		if h.Changes[i].Kind == ControllerElected {
			node = h.Changes[i].NodeID
			known = true
		}
	}
	return node, known
}
