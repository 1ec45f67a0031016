package controller

import (
	"github.com/kafkasim/kafkasim/models/kafka"
)

// electionMode determines which replicas an election may choose (PartitionChangeBuilder.Election).
type electionMode uint8

const (
	electOnline    electionMode = iota // keep the current leader if eligible, else elect another eligible replica
	electPreferred                     // like electOnline, but try the preferred replica first
	electUnclean                       // like electOnline, but fall back to any live replica
)

// A partitionChange is a proposed change to a partition, together with the controller state needed
// to evaluate it. Its apply method corresponds to
// metadata/.../controller/PartitionChangeBuilder.build, except that it does not complete
// reassignments.
type partitionChange struct {
	// replicas that are unfenced, not shutting down and have an online log directory
	acceptableLeaders kafka.ReplicaSet
	targetISR         kafka.ReplicaSet // the requested ISR
	// replicas that registered without proof of a clean shutdown and are no longer eligible
	uncleanShutdownReplicas kafka.ReplicaSet
	// whether the leader is to be marked as recovering from an unclean election
	recovering bool
	minISR     int // effective min ISR, at least 1
	// order of the target replicas after a reassignment; nil means index order
	replicaOrder             []kafka.ReplicaIndex
	mode                     electionMode
	elrEnabled               bool // whether eligible leader replicas are enabled (eligible.leader.replicas.version = 1)
	allowDeadLastKnownLeader bool // whether the last known leader may be elected while it is down, as in Kafka 4.0
}

// apply returns the partition state after the change and, if the leader changed, the kind of
// election. Any difference increments the partition epoch; a new leader or the loss of the leader
// also increments the leader epoch. An ISR shrink alone does not bump the leader epoch, because
// metadata.version is at least 3.6 in every fresh 4.x cluster
// (triggerLeaderEpochBumpForIsrShrinkIfNeeded).
func (change *partitionChange) apply(old kafka.PartitionState) (kafka.PartitionState, kafka.ElectionKind) {
	next := old
	isr := change.targetISR
	elr := change.targetELR(old)
	leader, kind := change.electLeader(old, isr, elr)
	if leader == old.Leader {
		kind = kafka.NoElection
	}
	unclean := kind == kafka.UncleanElection || kind == kafka.LastKnownLeaderElection
	if leader != old.Leader {
		if elr.Has(leader) {
			isr = kafka.ReplicaSet(0).With(leader)
			elr = elr.Without(leader)
		}
		next.Leader = leader
		next.LeaderEpoch++
	}
	if unclean {
		isr = kafka.ReplicaSet(0).With(leader)
		next.Recovering = true
	}
	if unclean || !change.elrEnabled {
		elr = 0
	}
	next.ELR = elr
	if isr != 0 || change.elrEnabled { // Without ELR, never store an empty ISR: the last member stays in it.
		next.ISR = isr
	}
	next.LastKnownLeader = change.lastKnownLeader(old, leader)
	if change.recovering != old.Recovering {
		next.Recovering = change.recovering
	}
	if next == old {
		return old, kafka.NoElection
	}
	next.PartitionEpoch++
	return next, kind
}

// targetELR returns the ELR for the requested ISR, before the election. It is empty while the ISR
// has at least min ISR members. Otherwise it holds the previous ISR and ELR members that are not in
// the requested ISR and did not shut down uncleanly (maybePopulateTargetElr). Electing them is safe
// because the high watermark does not advance below min ISR.
func (change *partitionChange) targetELR(old kafka.PartitionState) kafka.ReplicaSet {
	switch {
	case !change.elrEnabled:
		return old.ELR
	case change.targetISR.Len() >= change.minISR:
		return 0
	default:
		return (old.ELR | old.ISR) &^ change.targetISR &^ change.uncleanShutdownReplicas
	}
}

// electLeader chooses the leader, trying in order: the preferred replica (with electPreferred), the
// current leader, the first ISR member in assignment order (or ELR member if the ISR is empty), the
// last known leader, and the first live replica (with electUnclean). Like Kafka's electLeader, it
// never compares log end offsets.
func (change *partitionChange) electLeader(
	old kafka.PartitionState,
	isr, elr kafka.ReplicaSet,
) (kafka.ReplicaIndex, kafka.ElectionKind) {
	candidates := isr
	if isr == 0 {
		candidates = elr
	}
	candidates &= change.acceptableLeaders
	preferred := change.firstInOrder(kafka.AllReplicas(kafka.MaxReplicas))
	switch {
	case change.mode == electPreferred && candidates.Has(preferred):
		return preferred, kafka.PreferredElection
	case candidates.Has(old.Leader):
		return old.Leader, kafka.NoElection
	case candidates != 0:
		return change.firstInOrder(candidates), kafka.CleanElection
	case change.canElectLastKnownLeader(old, isr, elr):
		return old.LastKnownLeader, kafka.LastKnownLeaderElection
	case change.mode == electUnclean && change.acceptableLeaders != 0:
		return change.firstInOrder(change.acceptableLeaders), kafka.UncleanElection
	default:
		return kafka.NoReplica, kafka.NoElection
	}
}

// firstInOrder returns the first of the given replicas in assignment order. Replicas that a
// reassignment is removing come last.
func (change *partitionChange) firstInOrder(replicas kafka.ReplicaSet) kafka.ReplicaIndex {
	for _, i := range change.replicaOrder {
		if replicas.Has(i) {
			return i
		}
	}
	return replicas.First()
}

// canElectLastKnownLeader implements the "balanced recovery" of the ELR feature: if both ISR and
// ELR are empty, the last known leader is elected uncleanly, regardless of
// unclean.leader.election.enable. Kafka 4.0 checks whether that broker is alive but ignores the
// result (KAFKA-19522, fixed in 4.1).
func (change *partitionChange) canElectLastKnownLeader(old kafka.PartitionState, isr, elr kafka.ReplicaSet) bool {
	return change.elrEnabled && isr == 0 && elr == 0 && old.LastKnownLeader != kafka.NoReplica &&
		(change.allowDeadLastKnownLeader || change.acceptableLeaders.Has(old.LastKnownLeader))
}

// lastKnownLeader returns the last known leader after the change. It is set when a partition first
// becomes leaderless and cleared when the partition has a leader again
// (maybeUpdateLastKnownLeader).
func (change *partitionChange) lastKnownLeader(old kafka.PartitionState, leader kafka.ReplicaIndex) kafka.ReplicaIndex {
	switch {
	case !change.elrEnabled || leader == old.Leader:
		return old.LastKnownLeader
	case leader != kafka.NoReplica:
		return kafka.NoReplica
	case old.LastKnownLeader == kafka.NoReplica:
		return old.Leader
	default:
		return old.LastKnownLeader
	}
}
