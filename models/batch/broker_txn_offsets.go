package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// A txnOffsetResult is the group coordinator's response to a transactional offset commit.
type txnOffsetResult uint8

const (
	txnOffsetsAccepted txnOffsetResult = iota
	txnOffsetsRetry                    // the coordinator is unavailable or the group is rebalancing
	txnOffsetsRejected                 // the member has left the group, or its processing was incomplete
)

// sendOffsetsToTransaction sends the offsets that a member has consumed since its last commit to
// the group coordinator, to be committed with the member's transaction
// (KafkaProducer.sendOffsetsToTransaction, TxnOffsetCommit). A member that has since lost a
// partition or been replaced is rejected (KIP-447).
func (s *servers) sendOffsetsToTransaction(now sim.Time, i memberID) (wait time.Duration, outcome txnOffsetResult) {
	m := &s.cluster.consumers.members[i]
	g := &s.cluster.consumers.groups[m.group]
	backoff := max(m.config.Config.RetryBackoff, concurrentTxnBackoff)
	request, err := m.stateMachine.CommitRequest()
	switch {
	case m.mustAbort || m.hasFailed || m.stateMachine.HasStaleAssignment(): // kgo's GroupTransactSession aborts when partitions are revoked
		return 0, txnOffsetsRejected
	case err == groups.RebalanceInProgress, err == groups.NoGroupError && (g.coordinator < 0 || s.isUnresponsiveTo(g.coordinator, m.node) || !s.net.processes[g.coordinator].up):
		return backoff, txnOffsetsRetry
	case err != groups.NoGroupError:
		return 0, txnOffsetsRejected
	}
	// The offsets partition is added to the transaction like any other partition
	// (CoordinatorRuntime.maybeStartTransactionVerification).
	t := &s.cluster.transactions.byProducer[m.producer]
	if t.completing { // CONCURRENT_TRANSACTIONS: the previous transaction is completing
		return concurrentTxnBackoff, txnOffsetsRetry
	}
	if t.startedAt == sim.Never {
		if _, status := s.txnCoordinator(now, m.producer, g.coordinator); status != txnCoordinatorReady {
			return backoff, txnOffsetsRetry
		}
		t.begin(now)
	}
	s.stepCoordinator(now, m.group, func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
		err, out = machine.OnCommit(now, request, out)
		return out
	})
	leader := &s.cluster.replicas[s.cluster.replicaOn(g.offsetsPartition, int(g.coordinator))]
	switch {
	case err == groups.RebalanceInProgress, err == groups.CoordinatorLoading, err == groups.NotCoordinator, err == groups.CoordinatorNotAvailable,
		err == groups.NoGroupError && !s.canCommitWrites(leader):
		return backoff, txnOffsetsRetry
	case err != groups.NoGroupError:
		return 0, txnOffsetsRejected
	}
	t.offsets, t.offsetsLocation = append(t.offsets[:0], m.txnOffsets...), txnOffsetsLocation{}
	return s.drawRequestRoundTrip(now, m.node, g.coordinator) + s.drawReplicationDelay(leader), txnOffsetsAccepted
}

// completeTxnOffsets advances the completion of a transaction on its __consumer_offsets partition
// and returns the delay until the next attempt. The offsets take effect once they are committed
// there, and OffsetFetch requests wait until then (hasUnstableOffsets).
func (s *servers) completeTxnOffsets(now sim.Time, i producerID) (retryDelay time.Duration) {
	t := &s.cluster.transactions.byProducer[i]
	if !t.committing {
		t.offsets = t.offsets[:0]
		return 0
	}
	group := s.cluster.consumers.members[s.topology.producers[i].member].group
	g := &s.cluster.consumers.groups[group]
	leader, hasLeader := s.cluster.leaderOf(g.offsetsPartition)
	switch {
	case !hasLeader || !s.canCommitWrites(leader):
		return txnRetryBackoff
	case t.offsetsLocation.end == 0 || t.offsetsLocation.epoch != leader.leaderEpoch:
		content := commitRecord{group: int32(group), offsets: slices.Clone(t.offsets), version: -1}
		s.appendToOffsetsTopic(now, s.cluster.replicaOn(g.offsetsPartition, int(leader.broker)), content, commitBatchBytes+offsetRecordBytes*int32(len(t.offsets)))
		s.completeReplicaFetches(now)
		t.offsetsLocation = txnOffsetsLocation{leader.leaderEpoch, leader.log.end}
		return s.drawReplicationDelay(leader)
	case leader.leaderState.HW < t.offsetsLocation.end:
		return concurrentTxnBackoff
	}
	if g.coordinator == leader.broker {
		for _, f := range t.offsets {
			g.committedOffsets[f.flatPartition] = f.offset
		}
	}
	t.offsets = t.offsets[:0]
	return 0
}

// hasUnstableOffsets reports whether an open transaction holds offsets for any partition in an
// OffsetFetch request. A read_committed consumer must then wait for the transaction to end
// (UNSTABLE_OFFSET_COMMIT).
func (s *servers) hasUnstableOffsets(m *message) bool {
	requester := &s.cluster.consumers.members[s.memberOf(m.from)]
	if len(s.cluster.transactions.byProducer) == 0 || !requester.config.Config.ReadCommitted {
		return false
	}
	gp := &s.topology.groups[requester.group]
	for i := gp.firstMember; i < gp.firstMember+gp.maxMembers; i++ {
		if producer := s.cluster.consumers.members[i].producer; producer >= 0 {
			for _, f := range s.cluster.transactions.byProducer[producer].offsets {
				if slices.ContainsFunc(m.parts, func(p partitionData) bool { return p.groupPartition == f.flatPartition }) {
					return true
				}
			}
		}
	}
	return false
}
