// Package replication implements the replication state of a partition's leader and followers: the
// high watermark, ISR membership, log divergence and duplicate batch detection.
package replication

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// UnknownOffset is the log end of a follower that has not fetched from this
// leader yet (UnifiedLog.UNKNOWN_OFFSET).
const UnknownOffset kafka.Offset = -1

// UnknownBrokerEpoch is the broker epoch of a follower that has not fetched from this leader yet.
// Unlike a follower that fetches with NoBrokerEpoch, it may not join the ISR
// (Partition.isBrokerEpochIsrEligible). It never appears in a request.
const UnknownBrokerEpoch kafka.BrokerEpoch = -2

// A Follower is the leader's state for one follower replica (server/.../replica/ReplicaState.java).
type Follower struct {
	LogEnd kafka.Offset // the follower's log end offset; UnknownOffset until it has fetched in this leader epoch
	// LastCaughtUpTime is the last time at which the follower had the leader's entire log.
	LastCaughtUpTime sim.Time
	// LastFetchTime is the time of the previous fetch, and LeaderEndAtLastFetch is the leader's log
	// end at that time. A later fetch at or beyond that offset proves that the follower was caught
	// up at LastFetchTime.
	LastFetchTime        sim.Time
	LeaderEndAtLastFetch kafka.Offset
	// BrokerEpoch is the broker epoch in the follower's last fetch. It is NoBrokerEpoch if the
	// process has not registered yet, and UnknownBrokerEpoch before the first fetch.
	BrokerEpoch kafka.BrokerEpoch
	// BrokerEpochAtISRProposal is the value of BrokerEpoch when the last ISR change was proposed. A resent
	// proposal still carries it (Partition.addBrokerEpochToIsr), so a follower that has restarted
	// in the meantime is rejected.
	BrokerEpochAtISRProposal kafka.BrokerEpoch
}

// OnFetch records a fetch at offset from, which shows that the follower has all earlier records.
// leaderEnd is the leader's current log end (Replica.updateFetchStateOrThrow).
func (f *Follower) OnFetch(now sim.Time, from, leaderEnd kafka.Offset, epoch kafka.BrokerEpoch) {
	switch {
	case from >= leaderEnd:
		f.LastCaughtUpTime = max(f.LastCaughtUpTime, now)
	case from >= f.LeaderEndAtLastFetch:
		f.LastCaughtUpTime = max(f.LastCaughtUpTime, f.LastFetchTime)
	}
	f.LogEnd = from
	f.LastFetchTime = now
	f.LeaderEndAtLastFetch = max(f.LeaderEndAtLastFetch, leaderEnd)
	f.BrokerEpoch = epoch
}

// IsCaughtUp reports whether the follower counts as in sync: it has the whole log, or had it at
// most lagTimeMax ago (ReplicaState.isCaughtUp).
func (f *Follower) IsCaughtUp(now sim.Time, leaderEnd kafka.Offset, lagTimeMax time.Duration) bool {
	return f.LogEnd == leaderEnd || now.Sub(f.LastCaughtUpTime) <= lagTimeMax
}

// Reset initializes the follower state for a new leader epoch. An ISR member gets a full lagTimeMax
// to catch up. A new leader discards everything else, while a re-elected leader that never lost
// leadership keeps the follower's log end (Partition.makeLeader, Replica.resetReplicaState).
func (f *Follower) Reset(now sim.Time, leaderEnd kafka.Offset, newLeader, inISR bool) {
	lastCaughtUp := neverCaughtUp
	if inISR {
		lastCaughtUp = now
	}
	if newLeader {
		*f = Follower{
			LogEnd: UnknownOffset, LeaderEndAtLastFetch: UnknownOffset, BrokerEpoch: UnknownBrokerEpoch,
			LastCaughtUpTime: lastCaughtUp, LastFetchTime: neverCaughtUp,
		}
		return
	}
	f.LeaderEndAtLastFetch = leaderEnd
	f.LastFetchTime = lastCaughtUp
	f.LastCaughtUpTime = lastCaughtUp
}

// neverCaughtUp is a time so far in the past that it exceeds any lag limit.
const neverCaughtUp sim.Time = -1 << 62

// An ISRState is the leader's view of its ISR: the set committed by the controller, and any
// proposed set that is awaiting a response (core/.../cluster/Partition.scala, PartitionState and
// its Pending forms).
type ISRState struct {
	Committed        kafka.ReplicaSet
	Pending          kafka.ReplicaSet // the proposed ISR; valid only while HasPendingChange is set
	HasPendingChange bool
	PartitionEpoch   kafka.PartitionEpoch
}

// Maximal returns the replicas that the high watermark waits for: the committed ISR plus any
// pending additions. A pending shrink takes effect only once it is committed (Partition.scala,
// "maximal ISR").
func (s ISRState) Maximal() kafka.ReplicaSet {
	if s.HasPendingChange {
		return s.Committed | s.Pending
	}
	return s.Committed
}

// A Leader is the leader's side of replication for one partition and one
// leader epoch.
type Leader struct {
	OwnReplicaIndex  kafka.ReplicaIndex
	Epoch            kafka.LeaderEpoch
	EpochStartOffset kafka.Offset // the leader's log end offset when this leader epoch began
	// high watermark: the offset below which records are committed and visible to consumers
	HW        kafka.Offset
	MinISR    int // effective min ISR: the smaller of min.insync.replicas and the replication factor
	ISR       ISRState
	Followers []Follower // state of each follower, indexed by replica; the leader's own entry is unused
}

// StartEpoch starts a leader epoch (Partition.makeLeader). The replica keeps its high watermark, a
// new leader treats every follower's log end as unknown, and ISR members get a fresh lag time.
// newLeader is false if the replica stays leader in a new epoch without having seen another leader
// in between.
func (l *Leader) StartEpoch(
	now sim.Time,
	self kafka.ReplicaIndex,
	state kafka.PartitionState,
	logEnd kafka.Offset,
	newLeader bool,
) {
	l.OwnReplicaIndex = self
	l.Epoch = state.LeaderEpoch
	l.EpochStartOffset = logEnd
	l.ISR = ISRState{Committed: state.ISR, PartitionEpoch: state.PartitionEpoch}
	for i := range l.Followers {
		l.Followers[i].Reset(now, logEnd, newLeader, state.ISR.Has(kafka.ReplicaIndex(i)))
	}
}

// HasMinISR reports whether the committed ISR has at least MinISR members. Below that, the high
// watermark does not advance (KAFKA-15583) and the leader rejects acks=all requests
// (Partition.appendRecordsToLeader, NotEnoughReplicasException).
func (l *Leader) HasMinISR() bool { return l.ISR.Committed.Len() >= l.MinISR }

// ComputeHighWatermark computes the high watermark from the replicas' log ends
// (Partition.maybeIncrementLeaderHW). It never decreases, and does not advance while the committed
// ISR is smaller than min ISR (KAFKA-15583). Otherwise it is the smallest log end among the leader,
// the maximal ISR, and any other caught-up replica that is eligible to join the ISR.
//
// eligible holds the replicas that may join: those that are unfenced, not shutting down, and
// fetching with their registered broker epoch.
func (l *Leader) ComputeHighWatermark(
	now sim.Time,
	logEnd kafka.Offset,
	eligible kafka.ReplicaSet,
	lagTimeMax time.Duration,
) kafka.Offset {
	if !l.HasMinISR() {
		return l.HW
	}
	maximal := l.ISR.Maximal()
	hw := logEnd
	for i := range l.Followers {
		index := kafka.ReplicaIndex(i)
		if index == l.OwnReplicaIndex {
			continue
		}
		f := &l.Followers[i]
		if f.LogEnd >= hw {
			continue
		}
		if maximal.Has(index) || (eligible.Has(index) && f.IsCaughtUp(now, logEnd, lagTimeMax)) {
			hw = f.LogEnd
		}
	}
	return max(hw, l.HW)
}

// OutOfSyncReplicas returns the ISR members that have lagged for longer than lagTimeMax
// (Partition.getOutOfSyncReplicas). It returns none while an AlterPartition is in flight.
func (l *Leader) OutOfSyncReplicas(now sim.Time, logEnd kafka.Offset, lagTimeMax time.Duration) kafka.ReplicaSet {
	if l.ISR.HasPendingChange {
		return 0
	}
	var out kafka.ReplicaSet
	for i := range l.Followers {
		index := kafka.ReplicaIndex(i)
		if index != l.OwnReplicaIndex && l.ISR.Committed.Has(index) &&
			!l.Followers[i].IsCaughtUp(now, logEnd, lagTimeMax) {
			out = out.With(index)
		}
	}
	return out
}

// CanAddToISR reports whether follower i may be proposed for the ISR: it is not a member, no proposal
// is in flight, and its log end has reached both the high watermark and the start of this leader
// epoch (Partition.isFollowerInSync, needsExpandIsr). The caller must check that the broker is
// unfenced and has the right broker epoch.
func (l *Leader) CanAddToISR(i kafka.ReplicaIndex) bool {
	f := &l.Followers[i]
	return !l.ISR.HasPendingChange && !l.ISR.Committed.Has(i) && f.LogEnd >= l.HW && f.LogEnd >= l.EpochStartOffset
}

// An ISRProposal identifies one AlterPartition request, so that its response can be matched to it.
type ISRProposal struct {
	ISR            kafka.ReplicaSet
	PartitionEpoch kafka.PartitionEpoch
}

// ProposeISR marks an AlterPartition as in flight.
func (l *Leader) ProposeISR(isr kafka.ReplicaSet) {
	l.ISR.Pending = isr
	l.ISR.HasPendingChange = true
	for i := range l.Followers {
		l.Followers[i].BrokerEpochAtISRProposal = l.Followers[i].BrokerEpoch
	}
}

// PendingProposal returns the AlterPartition request in flight, or false if there is none.
func (l *Leader) PendingProposal() (ISRProposal, bool) {
	return ISRProposal{l.ISR.Pending, l.ISR.PartitionEpoch}, l.ISR.HasPendingChange
}

// IsProposalPending reports whether p is still the pending proposal. A metadata update, a new leader epoch
// or another proposal may have superseded it (Partition.submitAlterPartition).
func (l *Leader) IsProposalPending(p ISRProposal) bool {
	current, pending := l.PendingProposal()
	return pending && current == p
}

// OnProposalAccepted applies the ISR in the controller's response to p, and returns false if the
// response is stale. The partition epoch is unchanged if the ISR already had that value
// (Partition.handleAlterPartitionUpdate).
func (l *Leader) OnProposalAccepted(p ISRProposal, isr kafka.ReplicaSet, epoch kafka.PartitionEpoch) bool {
	if !l.IsProposalPending(p) || epoch < l.ISR.PartitionEpoch {
		return false
	}
	l.ISR = ISRState{Committed: isr, PartitionEpoch: epoch}
	return true
}

// OnProposalRejected reverts to the committed ISR after an error that guarantees that nothing
// changed: INELIGIBLE_REPLICA or OPERATION_NOT_ATTEMPTED. After any other error the proposal, and
// with it the maximal ISR, stays pending until metadata arrives
// (Partition.handleAlterPartitionError). It returns false if the response is stale.
func (l *Leader) OnProposalRejected(p ISRProposal) bool {
	if !l.IsProposalPending(p) {
		return false
	}
	l.ISR.HasPendingChange = false
	l.ISR.Pending = 0
	return true
}

// ApplyISRFromMetadata applies an ISR from the metadata log if its partition epoch is newer than the
// leader's, and reports whether it did.
//
// Kafka also applies an ISR with the same partition epoch. That discards any proposal made since
// the response with that epoch arrived; the proposal's response is then ignored, and metadata
// delivers the result tens of milliseconds later. The model keeps the proposal, which is the safer
// choice.
func (l *Leader) ApplyISRFromMetadata(isr kafka.ReplicaSet, epoch kafka.PartitionEpoch) bool {
	if epoch <= l.ISR.PartitionEpoch {
		return false
	}
	l.ISR = ISRState{Committed: isr, PartitionEpoch: epoch}
	return true
}
