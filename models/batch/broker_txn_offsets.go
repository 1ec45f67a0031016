package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// A txnOffsetCommitResult is the group coordinator's response to a transactional offset commit.
type txnOffsetCommitResult uint8

const (
	txnOffsetsAccepted txnOffsetCommitResult = iota
	// txnOffsetsRetry means that the offset commit must be retried, for example because the group is rebalancing.
	txnOffsetsRetry
	// txnOffsetsRejected means that the offset commit failed, because the member left the group or did not
	// finish processing.
	txnOffsetsRejected
)

// sendOffsetsToTransaction sends the offsets that a member has consumed since its last commit to
// the group coordinator, to be committed with the member's transaction
// (KafkaProducer.sendOffsetsToTransaction, TxnOffsetCommit). A member that has since lost a
// partition or been replaced is rejected (KIP-447).
func (s *servers) sendOffsetsToTransaction(
	now sim.Time,
	i memberID,
) (wait time.Duration, outcome txnOffsetCommitResult) {
	m := &s.cluster.consumers.members[i]
	g := &s.cluster.consumers.groups[m.groupIndex]
	backoff := max(m.config.Config.RetryBackoff, concurrentTxnRetryBackoff)
	request, err := m.stateMachine.CommitRequest()
	switch {
	case m.mustAbortTxn || m.hasForwardingFailed || m.stateMachine.HasStaleAssignment():
		// Reject the commit after a failure or revocation; kgo's GroupTransactSession aborts when
		// partitions are revoked.
		return 0, txnOffsetsRejected
	case err == groups.RebalanceInProgress, err == groups.NoGroupError &&
		(g.coordinator < 0 || s.isUnresponsiveTo(g.coordinator, m.node) || !s.net.processes[g.coordinator].up):
		return backoff, txnOffsetsRetry
	case err != groups.NoGroupError:
		return 0, txnOffsetsRejected
	}
	// The offsets partition is added to the transaction like any other partition
	// (CoordinatorRuntime.maybeStartTransactionVerification).
	t := &s.cluster.transactions.byProducer[m.forwardingProducer]
	// Retry later, because the previous transaction is still completing (CONCURRENT_TRANSACTIONS).
	if t.markersPending {
		return concurrentTxnRetryBackoff, txnOffsetsRetry
	}
	if t.startedAt == sim.Never {
		if _, status := s.txnCoordinator(now, m.forwardingProducer, g.coordinator); status != txnCoordinatorReady {
			return backoff, txnOffsetsRetry
		}
		t.begin(now)
	}
	s.runCoordinatorStateMachine(now, m.groupIndex,
		func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
			err, out = machine.OnOffsetCommit(now, request, out)
			return out
		})
	leader := &s.cluster.replicas[s.cluster.replicaOnBroker(g.offsetsPartition, int(g.coordinator))]
	switch {
	case err == groups.RebalanceInProgress, err == groups.CoordinatorLoading, err == groups.NotCoordinator,
		err == groups.CoordinatorNotAvailable,
		err == groups.NoGroupError && !s.canCommitWrites(leader):
		return backoff, txnOffsetsRetry
	case err != groups.NoGroupError:
		return 0, txnOffsetsRejected
	}
	t.consumerOffsets = append(t.consumerOffsets[:0], m.txnOffsets...)
	t.offsetsLocation = txnOffsetsLocation{}
	wait = s.drawRequestRoundTrip(now, m.node, g.coordinator) + s.drawReplicationDelay(leader)
	return wait + s.drawAddOffsetsDelay(now, m), txnOffsetsAccepted
}

// drawAddOffsetsDelay draws the duration of the AddOffsetsToTxn request, which only clients of Kafka 3.x
// send before they commit offsets (TransactionManager.sendOffsetsToTransaction).
func (s *servers) drawAddOffsetsDelay(now sim.Time, m *memberState) time.Duration {
	if !s.topology.clusterOf(s.producerNode(m.forwardingProducer)).Version.IsKafka3() {
		return 0
	}
	coordinator, hasLeader := s.cluster.leaderOf(s.topology.producers[m.forwardingProducer].txnStatePartition)
	if !hasLeader {
		return 0
	}
	return s.drawRequestRoundTrip(now, m.node, coordinator.broker) + s.drawReplicationDelay(coordinator)
}

// completeTxnOffsets advances the completion of a transaction on its __consumer_offsets partition
// and returns the delay until the next attempt. The offsets take effect once they are committed
// there, and OffsetFetch requests wait until then (hasUnstableOffsets).
func (s *servers) completeTxnOffsets(now sim.Time, i producerID) (retryDelay time.Duration) {
	t := &s.cluster.transactions.byProducer[i]
	if !t.isCommitDecision {
		t.consumerOffsets = t.consumerOffsets[:0]
		return 0
	}
	group := s.cluster.consumers.members[s.topology.producers[i].member].groupIndex
	g := &s.cluster.consumers.groups[group]
	leader, hasLeader := s.cluster.leaderOf(g.offsetsPartition)
	switch {
	case !hasLeader || !s.canCommitWrites(leader):
		return txnRetryBackoff
	case t.offsetsLocation.endOffset == 0 || t.offsetsLocation.leaderEpoch != leader.leaderEpoch:
		content := commitRecord{
			groupIndex: int32(group), offsets: slices.Clone(t.consumerOffsets),
		}
		s.appendToOffsetsTopic(now, s.cluster.replicaOnBroker(g.offsetsPartition, int(leader.broker)), content,
			offsetsBatchOverheadBytes+offsetRecordBytes*int32(len(t.consumerOffsets)))
		s.completeReplicaFetches(now)
		t.offsetsLocation = txnOffsetsLocation{leader.leaderEpoch, leader.log.endOffset}
		return s.drawReplicationDelay(leader)
	case leader.leaderState.HW < t.offsetsLocation.endOffset:
		return concurrentTxnRetryBackoff
	}
	if g.coordinator == leader.broker {
		for _, f := range t.consumerOffsets {
			g.committedOffsets[f.groupPartitionIndex] = f.offset
		}
	}
	t.consumerOffsets = t.consumerOffsets[:0]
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
	gp := &s.topology.groups[requester.groupIndex]
	for i := gp.firstMember; i < gp.firstMember+gp.maxMembers; i++ {
		if producer := s.cluster.consumers.members[i].forwardingProducer; producer >= 0 {
			for _, f := range s.cluster.transactions.byProducer[producer].consumerOffsets {
				if slices.ContainsFunc(m.partitions, func(p partitionData) bool {
					return p.groupPartition == f.groupPartitionIndex
				}) {
					return true
				}
			}
		}
	}
	return false
}
