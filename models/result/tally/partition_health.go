package tally

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// A PartitionState combines the controller's metadata for a partition with whether its brokers
// respond.
type PartitionState struct {
	ReplicaCount, ISRSize, MinISR int
	AddingReplicaCount            int // replicas that a reassignment is adding; they do not count as under-replication (Partition.isUnderReplicated)

	HasLeader               bool // a leader is assigned, and its process is running and registered
	LeaderResponds          bool // the leader responds to clients
	HasUnresponsiveFollower bool // a follower in the ISR does not respond to the leader
	AcksAll                 bool // producers wait for the whole ISR (acks=all)
}

// A PartitionHealth lists the problems of a partition at one point in time. Simulations and
// measurements of real Kafka both use it to compute availability.
type PartitionHealth struct {
	Leaderless, UnderReplicated, UnderMinISR bool
	Unavailable                              bool // a write with the producers' acks setting would have to wait for recovery
}

// Health returns the problems that follow from the partition's state.
func (p *PartitionState) Health() PartitionHealth {
	h := PartitionHealth{
		Leaderless: !p.HasLeader, UnderReplicated: p.ISRSize < p.ReplicaCount-p.AddingReplicaCount,
		UnderMinISR: p.ISRSize < scenario.EffectiveMinISR(p.MinISR, p.ReplicaCount),
	}
	h.Unavailable = h.Leaderless || !p.LeaderResponds || p.AcksAll && (h.UnderMinISR || p.HasUnresponsiveFollower)
	return h
}
