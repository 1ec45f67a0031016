package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// leadershipError returns the error for a fetch from replica r in the given leader epoch, or
// fetchOK. The epoch is checked first (Partition.getLocalLog). A former leader knows a newer epoch,
// so its clients get FENCED_LEADER_EPOCH rather than NOT_LEADER_OR_FOLLOWER.
func (s *servers) leadershipError(r replicaID, epoch kafka.LeaderEpoch) uint8 {
	switch {
	case r < 0:
		return fetchNotLeader
	case epoch > s.cluster.replicas[r].leaderEpoch:
		return fetchUnknownEpoch
	case epoch < s.cluster.replicas[r].leaderEpoch:
		return fetchFencedEpoch
	case s.cluster.replicas[r].role != roleLeader:
		return fetchNotLeader
	}
	return fetchOK
}

// advanceHighWatermark recomputes a leader's high watermark. If it moves, the followers are
// notified and delayed produce and fetch requests are completed.
func (s *servers) advanceHighWatermark(now sim.Time, r replicaID) {
	s.logLeaderAppends(now, r)
	rep := &s.cluster.replicas[r]
	l := &rep.leaderState
	var eligible kafka.ReplicaSet
	if l.ISR.Maximal().Len() < len(l.Followers) {
		eligible = s.isrEligibleReplicas(rep)
	}
	hw := l.ComputeHighWatermark(now, rep.log.endOffset, eligible,
		s.topology.clusterOf(rep.broker).Config.ReplicaLagTimeMax)
	if hw == l.HW {
		return
	}
	s.cluster.checkHWAdvance(rep, hw)
	s.cluster.noteCommit(now, rep, hw)
	l.HW = hw
	rep.highWatermark = hw
	for i := range l.Followers {
		if kafka.ReplicaIndex(i) != rep.indexInAssignment {
			s.notifyFollower(r, i, false)
		}
	}
	s.completeDelayedProduces(now, rep)
	s.completeConsumerFetches(now, r)
}

// isrEligibleReplicas returns the followers that may join the ISR according to the leader's
// metadata: those that are unfenced, not shutting down, and fetching with their registered broker
// epoch or with none (Partition.isReplicaIsrEligible).
func (s *servers) isrEligibleReplicas(rep *replica) kafka.ReplicaSet {
	var set kafka.ReplicaSet
	for i, id := range s.cluster.replicaAssignments[rep.partition] {
		index := kafka.ReplicaIndex(i)
		if index == rep.indexInAssignment {
			continue
		}
		peer := &s.cluster.registrationsSeenByBrokers[int(rep.broker)*s.topology.brokerCount+int(id)-1]
		epoch := rep.leaderState.Followers[i].BrokerEpoch
		if !peer.fenced && !peer.inControlledShutdown && (epoch == kafka.NoBrokerEpoch || epoch == peer.epoch) {
			set = set.With(index)
		}
	}
	return set &^ s.cluster.partitionStateOn(rep.broker, rep.partition).AbsentReplicas
}

// maybeExpandISR proposes adding follower i to the ISR if it is caught up and eligible.
func (s *servers) maybeExpandISR(now sim.Time, r replicaID, i kafka.ReplicaIndex) {
	rep := &s.cluster.replicas[r]
	l := &rep.leaderState
	if l.ISR.Committed.Has(i) || !l.CanAddToISR(i) || !s.isrEligibleReplicas(rep).Has(i) {
		return
	}
	s.proposeISR(now, r, l.ISR.Committed.With(i))
}

// maybeExpandISRsOfFetcher checks each partition of a fetcher for a follower that has become
// eligible for the ISR even though its log end has not moved.
func (s *servers) maybeExpandISRsOfFetcher(now sim.Time, f fetcherID) {
	thread := &s.net.fetchers[f]
	outOfISR := int32(0)
	for _, id := range thread.replicas {
		follower := &s.cluster.replicas[id]
		r := s.cluster.replicaOnBroker(follower.partition, int(thread.leader))
		if r < 0 || s.cluster.replicas[r].role != roleLeader ||
			s.cluster.replicas[r].leaderEpoch != follower.leaderEpoch {
			outOfISR++
			continue
		}
		rep := &s.cluster.replicas[r]
		if rep.leaderState.ISR.Committed.Has(follower.indexInAssignment) {
			continue
		}
		outOfISR++
		if !follower.inFetchSession {
			continue
		}
		followerState := &rep.leaderState.Followers[follower.indexInAssignment]
		if followerState.LogEnd != replication.UnknownOffset {
			followerState.BrokerEpoch = s.followerBrokerEpoch(thread)
			if followerState.LogEnd == rep.log.endOffset {
				followerState.OnFetch(now, followerState.LogEnd, rep.log.endOffset, followerState.BrokerEpoch)
			}
			s.maybeExpandISR(now, r, follower.indexInAssignment)
		}
	}
	thread.outOfISRReplicaCount = outOfISR
}

// onISRCheck proposes removing lagging followers from the ISRs that a broker leads. It runs every
// replica.lag.time.max.ms / 2 (ReplicaManager.startup, "isr-expiration").
func (s *servers) onISRCheck(now sim.Time, b nodeID) {
	maxLag := s.topology.clusterOf(b).Config.ReplicaLagTimeMax
	for _, r := range s.cluster.replicasByBroker[b] {
		rep := &s.cluster.replicas[r]
		if rep.role != roleLeader {
			continue
		}
		// Apply the latest empty fetches first, so that followers of idle partitions do not appear to lag.
		s.refreshCaughtUpFollowers(rep)
		outOfSync := rep.leaderState.OutOfSyncReplicas(now, rep.log.endOffset, maxLag)
		if outOfSync != 0 {
			s.cluster.traceSlowestFollower(now, rep)
			s.proposeISR(now, r, rep.leaderState.ISR.Committed&^outOfSync)
		} else if !rep.leaderState.ISR.HasPendingChange {
			s.cluster.clearISRProposalTime(rep)
		}
	}
	s.engine.Schedule(now.Add(maxLag/2), evISRCheck, b, int64(s.net.processes[b].incarnation))
}

// proposeISR submits an ISR change to the controller (AlterPartitionManager.submit). Each broker
// has at most one request in flight, and proposals made in the meantime go into the next one.
func (s *servers) proposeISR(now sim.Time, r replicaID, isr kafka.ReplicaSet) {
	rep := &s.cluster.replicas[r]
	rep.leaderState.ProposeISR(isr)
	s.cluster.trackISRProposal(now, rep)
	s.queueAlterPartition(now, r)
}

// queueAlterPartition adds a leader's ISR proposal to its broker's next AlterPartition request.
func (s *servers) queueAlterPartition(now sim.Time, r replicaID) {
	rep := &s.cluster.replicas[r]
	if rep.alterPartitionQueued {
		return
	}
	rep.alterPartitionQueued = true
	q := &s.net.brokers[rep.broker].alterPartitionQueue
	q.proposals = append(q.proposals, r)
	if !q.inFlight {
		// The short delay lets all ISR proposals made at the same simulated time share one request.
		s.scheduleAlterPartition(now.Add(alterPartitionHandoffDelay), rep.broker)
	}
}

// alterPartitionHandoffDelay is the time to hand a proposal from a request thread to the controller
// channel's thread. It is tens of microseconds, and results do not depend on the exact value.
const alterPartitionHandoffDelay = 50 * time.Microsecond

// onISRProposalResult handles the controller's response to one partition's ISR proposal
// (Partition.handleAlterPartitionUpdate, handleAlterPartitionError).
func (s *servers) onISRProposalResult(now sim.Time, r replicaID, p *partitionData) {
	rep := &s.cluster.replicas[r]
	if rep.role != roleLeader || rep.leaderEpoch != p.lastFetchedEpoch {
		return
	}
	l := &rep.leaderState
	sent := replication.ISRProposal{
		ISR: kafka.ReplicaSet(p.highWatermark), PartitionEpoch: kafka.PartitionEpoch(p.logPosition),
	}
	//nolint:exhaustive // other errors leave the proposal pending until new metadata arrives
	switch controller.AlterPartitionError(p.errorCode) {
	case controller.AlterOK:
		if l.OnProposalAccepted(sent, kafka.ReplicaSet(p.fromOffset), kafka.PartitionEpoch(p.toOffset)) {
			s.onISRChanged(now, r)
		}
	case controller.AlterIneligibleReplica:
		if l.OnProposalRejected(sent) {
			s.requestISRRecheck(rep)
		}
	case controller.AlterNotController:
		if l.IsProposalPending(sent) {
			s.queueAlterPartition(now, r)
		}
	}
}

// requestISRRecheck makes the leader reconsider each follower outside the ISR at that follower's
// next fetch.
func (s *servers) requestISRRecheck(rep *replica) {
	base := int(rep.firstReplica)
	for i := range rep.leaderState.Followers {
		f := s.cluster.replicas[base+i].fetcher
		if f >= 0 && !rep.leaderState.ISR.Committed.Has(kafka.ReplicaIndex(i)) {
			s.net.fetchers[f].outOfISRReplicaCount++
		}
	}
}

// onISRChanged updates the high watermark after an ISR change has been committed.
func (s *servers) onISRChanged(now sim.Time, r replicaID) {
	s.advanceHighWatermark(now, r)
	s.requestISRRecheck(&s.cluster.replicas[r])
}

// updatePartitionMetadata stores a partition's state in the metadata that broker b serves to
// clients. It returns false if the broker already has a newer state.
func (s *servers) updatePartitionMetadata(b nodeID, p kafka.PartitionID, state *kafka.PartitionState) bool {
	known := s.cluster.partitionStateOn(b, p)
	if state.PartitionEpoch < known.PartitionEpoch {
		return false
	}
	*known = *state
	s.cluster.metadataCache[int(b)*len(s.topology.topics)+s.topology.partitions[p].topicIndex] = nil
	return true
}

// applyPartitionState applies a partition's new state on broker b, making its replica a leader or
// follower (ReplicaManager.applyDelta: makeLeader, makeFollower).
func (s *servers) applyPartitionState(now sim.Time, b nodeID, p kafka.PartitionID, state *kafka.PartitionState) {
	if !s.updatePartitionMetadata(b, p, state) {
		return // Ignore the partition state, because the broker already has a newer one.
	}
	r := s.cluster.replicaOnBroker(p, int(b))
	if r < 0 {
		return
	}
	s.cluster.closeElectionLossWindows(now, r, state.LeaderEpoch)
	rep := &s.cluster.replicas[r]
	isLeader := state.Leader == rep.indexInAssignment
	switch {
	case state.AbsentReplicas.Has(rep.indexInAssignment):
		s.deleteReplica(now, r, state)
	case isLeader && rep.role == roleLeader && rep.leaderEpoch == state.LeaderEpoch:
		rep.leaderState.MinISR = s.effectiveMinISR(b, p)
		if rep.leaderState.ApplyISRFromMetadata(state.ISR, state.PartitionEpoch) {
			s.onISRChanged(now, r)
		}
	case isLeader && state.LeaderEpoch > rep.leaderEpoch:
		s.becomeLeader(now, r, state)
	case !isLeader && (state.LeaderEpoch > rep.leaderEpoch || rep.role == roleNone):
		s.becomeFollower(now, r, state)
	}
	if !isLeader && s.net.brokers[b].wantsShutdown &&
		(state.Leader == kafka.NoReplica || !state.ISR.Has(rep.indexInAssignment)) {
		// A broker that is shutting down stops fetching partitions that have no leader or whose ISR
		// it has left (ReplicaManager.applyLocalFollowersDelta, partitionsToStopFetching).
		s.removeFromFetcher(now, r)
	}
}

// effectiveMinISR returns a partition's effective min ISR according to the metadata of broker b,
// which may lag behind the controller's (Partition.effectiveMinIsr).
func (s *servers) effectiveMinISR(b nodeID, p kafka.PartitionID) int {
	return scenario.EffectiveMinISR(
		s.cluster.minISRByBrokerAndTopic[int(b)*len(s.topology.topics)+s.topology.partitions[p].topicIndex],
		len(s.cluster.replicaAssignments[p])-s.cluster.partitionStateOn(b, p).AbsentReplicas.Len(),
	)
}

// applyMinISR applies a topic's new min.insync.replicas on broker b. The change does not advance
// any high watermark, so delayed produce requests keep waiting until the next append or fetch
// (TopicConfigHandler.processConfigChanges).
func (s *servers) applyMinISR(b nodeID, topic, minISR int) {
	s.cluster.minISRByBrokerAndTopic[int(b)*len(s.topology.topics)+topic] = minISR
	for _, r := range s.cluster.replicasByBroker[b] {
		rep := &s.cluster.replicas[r]
		if rep.role == roleLeader && s.topology.partitions[rep.partition].topicIndex == topic {
			rep.leaderState.MinISR = s.effectiveMinISR(b, rep.partition)
		}
	}
}

// becomeLeader makes replica r the leader in a new leader epoch.
func (s *servers) becomeLeader(now sim.Time, r replicaID, state *kafka.PartitionState) {
	rep := &s.cluster.replicas[r]
	s.removeFromFetcher(now, r)
	wasLeader := rep.role == roleLeader
	rep.role = roleLeader
	rep.leaderEpoch = state.LeaderEpoch
	s.logRoleChange(now, r)
	s.cluster.checkSingleLeaderPerEpoch(rep)
	s.partitionMeter.onBecomeLeader(now, rep)
	rep.log.leaderEpochCache.Assign(state.LeaderEpoch, rep.log.endOffset)
	rep.leaderState.HW = rep.highWatermark
	rep.leaderState.MinISR = s.effectiveMinISR(rep.broker, rep.partition)
	rep.leaderState.StartEpoch(now, rep.indexInAssignment, *state, rep.log.endOffset, !wasLeader)
	s.rebuildProducerState(rep)
	s.advanceHighWatermark(now, r)
	s.onCoordinatorElected(now, rep)
}

// becomeFollower makes replica r a follower and starts fetching from the leader, if there is one.
func (s *servers) becomeFollower(now sim.Time, r replicaID, state *kafka.PartitionState) {
	rep := &s.cluster.replicas[r]
	wasLeader := rep.role == roleLeader
	rep.role = roleFollower
	rep.leaderEpoch = state.LeaderEpoch
	s.logRoleChange(now, r)
	if wasLeader {
		s.failDelayedProduces(now, rep)
		// failConsumerFetches later fails this replica's delayed consumer fetches
		s.formerLeaderReplicas = append(s.formerLeaderReplicas, r)
		s.onCoordinatorResigned(now, rep)
	} else if len(rep.waitingConsumers) > 0 && s.topology.clusterOf(rep.broker).Config.RackAwareSelector {
		// The new epoch also fences the consumers of a follower.
		s.formerLeaderReplicas = append(s.formerLeaderReplicas, r)
	}
	if state.Leader == kafka.NoReplica {
		s.removeFromFetcher(now, r)
		return
	}
	s.addToFetcher(now, r, nodeID(s.cluster.replicaAssignments[rep.partition][state.Leader])-1)
}

// deleteReplica deletes a replica that a reassignment has removed from its broker
// (ReplicaManager.applyDelta, stopPartitions).
func (s *servers) deleteReplica(now sim.Time, r replicaID, state *kafka.PartitionState) {
	rep := &s.cluster.replicas[r]
	if rep.role != roleNone {
		s.becomeFollower(now, r, state)
		s.removeFromFetcher(now, r)
	}
	rep.log.deletedFiles.obsoleteBytes += rep.log.localBytes()
	rep.log.deletedFiles.scheduleObsoleteFileRemoval(now, s.topology.clusterOf(rep.broker).Config.ReplicaDeleteDelay,
		int64(s.net.processes[rep.broker].incarnation))
	rep.log.reset(0)
	s.dropPriorData(rep)
	rep.role = roleNone
	rep.leaderEpoch = state.LeaderEpoch
	rep.highWatermark = 0
	rep.checkpointedHW = 0
}

// truncateReplica truncates a replica's log to an offset and adjusts its size and high watermark.
func (s *servers) truncateReplica(r replicaID, to kafka.Offset) {
	rep := &s.cluster.replicas[r]
	end := rep.log.endOffset
	s.cluster.unpackForRead(rep, to, 0)
	removed := rep.log.truncate(to)
	s.logTruncationEvent(r, end, eventlog.DivergedFromLeader)
	for _, e := range removed {
		rep.log.subtractBytes(s.cluster.entryBytes(&e))
	}
	rep.highWatermark = min(rep.highWatermark, rep.log.endOffset)
}

// onFollowerOutOfRange truncates or resets a follower whose fetch offset is outside the leader's
// log [leaderStart, leaderEnd) (AbstractFetcherThread, fetchOffsetAndTruncate). Kafka requests the
// two offsets separately. Here they arrive with the error, one or two round trips earlier.
func (s *servers) onFollowerOutOfRange(r replicaID, leaderStart, leaderEnd kafka.Offset) {
	rep := &s.cluster.replicas[r]
	switch {
	case leaderEnd < rep.log.endOffset:
		s.truncateReplica(r, leaderEnd)
	case leaderStart > rep.log.endOffset:
		rep.log.deletedFiles.obsoleteBytes += rep.log.localBytes()
		// Deleted segment files stay on disk for this long (LocalLog.truncateFullyAndStartAt).
		delay := s.topicConfig[rep.topicIndex].FileDeleteDelay
		rep.log.deletedFiles.scheduleObsoleteFileRemoval(s.engine.Now(), delay,
			int64(s.net.processes[rep.broker].incarnation))
		rep.log.reset(leaderStart)
		rep.highWatermark = leaderStart
	}
}

// followerBrokerEpoch returns the broker epoch that a follower sends in its fetch requests.
func (s *servers) followerBrokerEpoch(thread *fetcher) kafka.BrokerEpoch {
	return s.net.brokers[thread.follower].epoch
}

// scheduleAlterPartition schedules the sending of a broker's ISR proposals, unless it is already
// scheduled.
func (s *servers) scheduleAlterPartition(at sim.Time, b nodeID) {
	if q := &s.net.brokers[b].alterPartitionQueue; !q.sendScheduled {
		q.sendScheduled = true
		s.engine.Schedule(at, evSendAlterPartition, b, int64(s.net.processes[b].incarnation))
	}
}
