// Package kafka implements Kafka's rules as pure state machines for the controller, partition
// leader, follower, producer, group coordinator and group member. It has no clock, queue or
// randomness: time and random draws are arguments. A state machine takes a small input value and
// appends small effect values to a slice owned by the caller. The batch model turns effects into
// events and feeds the outcomes back in; the flow model drives the same state machines.
//
// State is flat: integer ids index into slices. Replica sets are bit masks over the assignment
// order of a partition (ReplicaSet), which is also the order in which Kafka elects leaders.
//
// docs/kafka.md lists the rules with their sources, and comments cite its sections, as in kafka.md
// A.8. Source file names refer to the Kafka 4.3.1 tree (metadata/, core/, server/, storage/,
// clients/, group-coordinator/, raft/).
package kafka

import "math/bits"

// Offset is a position in a partition's log; ends are exclusive.
type Offset int64

// LeaderEpoch counts the elections of a partition.
type LeaderEpoch int32

// PartitionEpoch counts the controller's changes to a partition.
type PartitionEpoch int32

// BrokerEpoch identifies one registration of a broker. A process that has not registered yet sends
// NoBrokerEpoch.
type BrokerEpoch int64

// NoBrokerEpoch means that the broker epoch is unknown. It is -1 in the Kafka protocol.
const NoBrokerEpoch BrokerEpoch = -1

// BrokerID is a broker's node id, 1..n in a scenario.
type BrokerID int32

// NoBroker means that there is no broker. It is -1 in the Kafka protocol.
const NoBroker BrokerID = -1

// PartitionID is the index of a partition among all partitions of a cluster.
type PartitionID int32

// ReplicaIndex is a position in a partition's assignment; 0 is the preferred
// leader.
type ReplicaIndex int8

// NoReplica is the absence of a replica, such as the leader of a leaderless partition.
const NoReplica ReplicaIndex = -1

// MaxReplicas is the largest replication factor that the model supports.
const MaxReplicas = 32

// A ReplicaSet is a set of replicas of one partition: bit i is the i-th broker
// of its assignment. ISR, ELR and the maximal ISR are such sets.
type ReplicaSet uint32

// Has reports whether i is in the set.
func (s ReplicaSet) Has(i ReplicaIndex) bool { return i >= 0 && s&(1<<uint(i)) != 0 }

// With returns the set with i added.
func (s ReplicaSet) With(i ReplicaIndex) ReplicaSet { return s | 1<<uint(i) }

// Without returns the set without i.
func (s ReplicaSet) Without(i ReplicaIndex) ReplicaSet { return s &^ (1 << uint(i)) }

// Len is the number of replicas in the set.
func (s ReplicaSet) Len() int { return bits.OnesCount32(uint32(s)) }

// First returns the first replica of the set in assignment order, or NoReplica if the set is empty.
func (s ReplicaSet) First() ReplicaIndex {
	if s == 0 {
		return NoReplica
	}
	return ReplicaIndex(bits.TrailingZeros32(uint32(s)))
}

// AllReplicas is the set of the first n replicas.
func AllReplicas(n int) ReplicaSet { return ReplicaSet(1)<<uint(n) - 1 }

// PartitionState is the state of a partition in the metadata log
// (metadata/.../PartitionRegistration.java).
type PartitionState struct {
	Leader ReplicaIndex // current leader; NoReplica if the partition has none
	// most recent leader of a leaderless partition; NoReplica if there is a leader or ELR is disabled
	LastKnownLeader ReplicaIndex
	Recovering      bool // true from an unclean election until the new leader's first AlterPartition request
	ISR             ReplicaSet
	ELR             ReplicaSet // eligible leader replicas (KIP-966)
	LeaderEpoch     LeaderEpoch
	PartitionEpoch  PartitionEpoch
	// AbsentReplicas holds the positions in the assignment whose brokers currently host no replica,
	// because a reassignment has not added the replica yet or has removed it. AddingReplicas and
	// RemovingReplicas hold the replicas that the current reassignment adds and removes.
	AbsentReplicas, AddingReplicas, RemovingReplicas ReplicaSet
}

// IsReassigning reports whether a reassignment is in progress.
func (s *PartitionState) IsReassigning() bool { return s.AddingReplicas|s.RemovingReplicas != 0 }

// ElectionKind describes how a leader was chosen.
type ElectionKind uint8

// Election kinds. CleanElection covers the election of an ISR or ELR member.
const (
	NoElection ElectionKind = iota
	CleanElection
	PreferredElection
	UncleanElection
	LastKnownLeaderElection // the last known leader was elected from an empty ISR and ELR, which is unclean
)

// MetadataChangeKind is a kind of metadata record.
type MetadataChangeKind uint8

// Metadata records that the model needs.
const (
	PartitionChanged MetadataChangeKind = iota + 1
	BrokerRegistered
	BrokerFenced
	BrokerUnfenced
	BrokerInControlledShutdown
	MinISRChanged // a ConfigRecord that changes min.insync.replicas of a topic
)

// A MetadataChange is one record of the KRaft metadata log. Changes are ordered as the active
// controller wrote them. The records that one controller call produces form an atomic batch.
type MetadataChange struct {
	Kind      MetadataChangeKind
	Election  ElectionKind // for PartitionChanged: how the new leader was chosen, if any
	Broker    BrokerID     // for broker records: the broker that changed
	Epoch     BrokerEpoch  // for broker records: the broker's epoch
	Partition PartitionID  // partition that changed; for MinISRChanged, the first partition of the topic
	MinISR    int          // for MinISRChanged: the new min.insync.replicas
	State     PartitionState
}
