package tally

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// A PartitionState combines the controller's metadata for a partition with whether its brokers
// respond.
type PartitionState struct {
	ReplicaCount, ISRSize, MinISR int
	// number of replicas being added by a reassignment; Kafka's Partition.isUnderReplicated ignores them
	AddingReplicaCount int

	HasLeader               bool // whether the partition has a leader whose process is running and registered
	IsLeaderResponsive      bool // whether the leader responds to clients
	HasUnresponsiveFollower bool // whether some follower in the ISR does not respond to the leader
	UsesAcksAll             bool // whether producers wait for the whole ISR (acks=all)
}

// A PartitionHealth lists the problems of a partition at one point in time. Simulations and
// measurements of real Kafka both use it to compute availability.
type PartitionHealth struct {
	Leaderless, UnderReplicated, UnderMinISR bool
	// whether writes are blocked until the partition recovers, given the producers' acks setting
	Unavailable bool
}

// Health returns the problems that follow from the partition's state.
func (p *PartitionState) Health() PartitionHealth {
	h := PartitionHealth{
		Leaderless: !p.HasLeader, UnderReplicated: p.ISRSize < p.ReplicaCount-p.AddingReplicaCount,
		UnderMinISR: p.ISRSize < scenario.EffectiveMinISR(p.MinISR, p.ReplicaCount),
	}
	h.Unavailable = h.Leaderless || !p.IsLeaderResponsive ||
		(p.UsesAcksAll && (h.UnderMinISR || p.HasUnresponsiveFollower))
	return h
}
