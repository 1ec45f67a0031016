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

// refusal is why replica r does not serve who asks in an epoch, or fetchOK. The epoch
// comes first (Partition.getLocalLog): who has lost the leadership knows a newer one, so
// that readers are fenced, and never hear that it is not the leader.
func (s *servers) refusal(r replicaID, epoch kafka.LeaderEpoch) uint8 {
	switch {
	case r < 0:
		return fetchNotLeader
	case epoch > s.cluster.replicas[r].epoch:
		return fetchUnknownEpoch
	case epoch < s.cluster.replicas[r].epoch:
		return fetchFencedEpoch
	case s.cluster.replicas[r].role != roleLeader:
		return fetchNotLeader
	}
	return fetchOK
}

// moveHW lets a leader's high watermark follow its log ends, and tells who waits
// for it.
func (s *servers) moveHW(now sim.Time, r replicaID) {
	s.tellLog(now, r)
	rep := &s.cluster.replicas[r]
	l := &rep.leader
	var eligible kafka.ReplicaSet
	if l.ISR.Maximal().Len() < len(l.Followers) {
		eligible = s.eligible(rep)
	}
	hw := l.HighWatermark(now, rep.log.end, eligible, s.plan.cluster.Config.ReplicaLagTimeMax)
	if hw == l.HW {
		return
	}
	s.cluster.checkHW(rep, hw)
	l.HW, rep.hw = hw, hw
	s.tellMark(now, rep)
	for i := range l.Followers {
		if kafka.ReplicaIndex(i) != rep.index {
			s.tellFollower(r, i, false)
		}
	}
	s.completeWaits(now, rep)
	s.wakeConsumers(now, r)
}

// eligible is the set of replicas that may join the ISR as this leader's broker
// sees it: unfenced, not shutting down, and fetching with the registered epoch
// or without one (Partition.isReplicaIsrEligible).
func (s *servers) eligible(rep *replica) kafka.ReplicaSet {
	var set kafka.ReplicaSet
	for i, id := range s.cluster.assigned[rep.partition] {
		index := kafka.ReplicaIndex(i)
		if index == rep.index {
			continue
		}
		peer := &s.cluster.peers[int(rep.broker)*s.plan.brokers+int(id)-1]
		epoch := rep.leader.Followers[i].BrokerEpoch
		if !peer.fenced && !peer.stopping && (epoch == kafka.NoBrokerEpoch || epoch == peer.epoch) {
			set = set.With(index)
		}
	}
	return set &^ s.cluster.known(rep.broker, rep.partition).Absent
}

// expand proposes follower i for the ISR if it may join.
func (s *servers) expand(now sim.Time, r replicaID, i kafka.ReplicaIndex) {
	rep := &s.cluster.replicas[r]
	l := &rep.leader
	if l.ISR.Committed.Has(i) || !l.CanExpand(i) || !s.eligible(rep).Has(i) {
		return
	}
	s.propose(now, r, l.ISR.Committed.With(i))
}

// proposeFrom looks at every partition of a fetcher for a follower that may join
// the ISR though its log end has not moved: it became eligible meanwhile.
func (s *servers) proposeFrom(now sim.Time, f fetcherID) {
	thread := &s.net.fetchers[f]
	outside := int32(0)
	for _, id := range thread.replicas {
		follower := &s.cluster.replicas[id]
		r := s.cluster.replicaOn(follower.partition, int(thread.leader))
		if r < 0 || s.cluster.replicas[r].role != roleLeader || s.cluster.replicas[r].epoch != follower.epoch {
			outside++
			continue
		}
		rep := &s.cluster.replicas[r]
		if rep.leader.ISR.Committed.Has(follower.index) {
			continue
		}
		outside++
		if !follower.named {
			continue
		}
		if known := &rep.leader.Followers[follower.index]; known.LogEnd != replication.UnknownOffset {
			known.BrokerEpoch = s.fetchEpoch(thread)
			if known.LogEnd == rep.log.end {
				known.OnFetch(now, known.LogEnd, rep.log.end, known.BrokerEpoch)
			}
			s.expand(now, r, follower.index)
		}
	}
	thread.outOfISR = outside
}

// onISRCheck is the lag rule's raster: half of replica.lag.time.max.ms
// (ReplicaManager.startup, "isr-expiration").
func (s *servers) onISRCheck(now sim.Time, b nodeID) {
	lag := s.plan.cluster.Config.ReplicaLagTimeMax
	for _, r := range s.cluster.hosts[b] {
		rep := &s.cluster.replicas[r]
		if rep.role != roleLeader {
			continue
		}
		s.beforeAppend(rep) // settle who has everything
		out := rep.leader.OutOfSync(now, rep.log.end, lag)
		if out != 0 {
			s.propose(now, r, rep.leader.ISR.Committed&^out)
		} else if !rep.leader.ISR.InFlight {
			s.cluster.noteInSync(rep)
		}
	}
	s.engine.Schedule(now.Add(lag/2), evISRCheck, b, int64(s.net.processes[b].inc))
}

// propose asks the controller for another ISR (AlterPartitionManager.submit):
// one request a broker is in flight, and all partitions that have something to
// ask by then go into the next one.
func (s *servers) propose(now sim.Time, r replicaID, isr kafka.ReplicaSet) {
	rep := &s.cluster.replicas[r]
	rep.leader.Propose(isr)
	s.cluster.noteProposed(now, rep)
	s.submitAlter(now, r)
}

// submitAlter queues a leader's request for another ISR.
func (s *servers) submitAlter(now sim.Time, r replicaID) {
	rep := &s.cluster.replicas[r]
	if rep.alter {
		return
	}
	rep.alter = true
	q := &s.net.brokers[rep.broker].alters
	q.proposals = append(q.proposals, r)
	if !q.inFlight {
		// Everything of this instant goes into one request.
		s.planAlter(now.Add(alterHandOver), rep.broker)
	}
}

// alterHandOver is the hand-over from a request thread to the controller
// channel's; tens of microseconds, and nothing depends on its size.
const alterHandOver = 50 * time.Microsecond

// onAlterReply takes the controller's answer to one proposal
// (Partition.handleAlterPartitionUpdate, handleAlterPartitionError).
func (s *servers) onAlterReply(now sim.Time, r replicaID, p *part) {
	rep := &s.cluster.replicas[r]
	if rep.role != roleLeader || rep.epoch != p.lastEpoch {
		return
	}
	l := &rep.leader
	sent := replication.Proposal{ISR: kafka.ReplicaSet(p.hw), PartitionEpoch: kafka.PartitionEpoch(p.position)}
	switch controller.AlterError(p.code) { //nolint:exhaustive // the others leave the proposal pending until metadata arrives
	case controller.AlterOK:
		if l.Granted(sent, kafka.ReplicaSet(p.from), kafka.PartitionEpoch(p.to)) {
			s.isrChanged(now, r)
		}
	case controller.AlterIneligibleReplica:
		if l.Rejected(sent) {
			s.lookAgain(rep)
		}
	case controller.AlterNotController:
		if l.Awaits(sent) {
			s.submitAlter(now, r)
		}
	}
}

// lookAgain makes the fetchers of a partition's followers look for members to
// propose at their next fetch.
func (s *servers) lookAgain(rep *replica) {
	base := s.plan.partitions[rep.partition].replica
	for i := range rep.leader.Followers {
		if f := s.cluster.replicas[base+i].fetcher; f >= 0 && !rep.leader.ISR.Committed.Has(kafka.ReplicaIndex(i)) {
			s.net.fetchers[f].outOfISR++
		}
	}
}

// isrChanged lets the HW follow a newly committed ISR.
func (s *servers) isrChanged(now sim.Time, r replicaID) {
	s.moveHW(now, r)
	s.lookAgain(&s.cluster.replicas[r])
}

// learnPartition makes a partition's registration what a broker tells clients, and reports
// whether it did: not if the broker knows a newer one.
func (s *servers) learnPartition(b nodeID, p kafka.PartitionID, state *kafka.PartitionState) bool {
	known := s.cluster.known(b, p)
	if state.PartitionEpoch < known.PartitionEpoch {
		return false
	}
	*known = *state
	s.cluster.views[int(b)*len(s.plan.topics)+s.plan.partitions[p].topic] = nil
	return true
}

// applyPartition is a broker taking over a partition's new registration
// (ReplicaManager.applyDelta: makeLeader, makeFollower).
func (s *servers) applyPartition(now sim.Time, b nodeID, p kafka.PartitionID, state *kafka.PartitionState) {
	if !s.learnPartition(b, p, state) {
		return // a catch-up has brought newer ones
	}
	r := s.cluster.replicaOn(p, int(b))
	if r < 0 {
		return
	}
	s.cluster.closeLossWindows(now, r, state.LeaderEpoch)
	rep := &s.cluster.replicas[r]
	leads := state.Leader == rep.index
	switch {
	case state.Absent.Has(rep.index):
		s.dropReplica(now, r, state)
	case leads && rep.role == roleLeader && rep.epoch == state.LeaderEpoch:
		rep.leader.MinISR = s.effectiveMinISR(b, p)
		if rep.leader.Committed(state.ISR, state.PartitionEpoch) {
			s.isrChanged(now, r)
		}
	case leads && state.LeaderEpoch > rep.epoch:
		s.becomeLeader(now, r, state)
	case !leads && (state.LeaderEpoch > rep.epoch || rep.role == roleNone):
		s.becomeFollower(now, r, state)
	}
	if !leads && s.net.brokers[b].shutdown && (state.Leader == kafka.NoReplica || !state.ISR.Has(rep.index)) {
		// A broker that shuts down stops replicating what has let it go
		// (ReplicaManager.applyLocalFollowersDelta, partitionsToStopFetching).
		s.removeFromFetcher(now, r)
	}
}

// effectiveMinISR is the effective min ISR of a partition as a broker knows it
// (Partition.effectiveMinIsr): the controllers may have changed it already.
func (s *servers) effectiveMinISR(b nodeID, p kafka.PartitionID) int {
	return scenario.EffectiveMinISR(s.cluster.minISR[int(b)*len(s.plan.topics)+s.plan.partitions[p].topic], len(s.cluster.assigned[p])-s.cluster.known(b, p).Absent.Len())
}

// applyMinISR is a broker taking over another min.insync.replicas of a topic. What
// waits for a commit that is possible now still waits until something is appended or
// fetched: no high watermark moves for it (TopicConfigHandler.processConfigChanges).
func (s *servers) applyMinISR(b nodeID, topic, minISR int) {
	s.cluster.minISR[int(b)*len(s.plan.topics)+topic] = minISR
	for _, r := range s.cluster.hosts[b] {
		if rep := &s.cluster.replicas[r]; rep.role == roleLeader && s.plan.partitions[rep.partition].topic == topic {
			rep.leader.MinISR = s.effectiveMinISR(b, rep.partition)
		}
	}
}

// becomeLeader starts a leader epoch on a replica.
func (s *servers) becomeLeader(now sim.Time, r replicaID, state *kafka.PartitionState) {
	rep := &s.cluster.replicas[r]
	s.removeFromFetcher(now, r)
	led := rep.role == roleLeader
	rep.role, rep.epoch = roleLeader, state.LeaderEpoch
	s.tellRole(now, r)
	s.cluster.checkLeader(rep)
	rep.log.epochs.Assign(state.LeaderEpoch, rep.log.end)
	rep.leader.HW = rep.hw
	rep.leader.MinISR = s.effectiveMinISR(rep.broker, rep.partition)
	rep.leader.Become(now, rep.index, *state, rep.log.end, !led)
	s.remember(rep)
	s.moveHW(now, r)
	s.coordinatorElected(now, rep)
}

// becomeFollower makes a replica follow the registered leader, if there is one.
func (s *servers) becomeFollower(now sim.Time, r replicaID, state *kafka.PartitionState) {
	rep := &s.cluster.replicas[r]
	led := rep.role == roleLeader
	rep.role, rep.epoch = roleFollower, state.LeaderEpoch
	s.tellRole(now, r)
	if led {
		s.failWaits(now, rep)
		s.resigned = append(s.resigned, r) // failConsumers follows
		s.coordinatorResigned(now, rep)
	}
	if state.Leader == kafka.NoReplica {
		s.removeFromFetcher(now, r)
		return
	}
	s.addToFetcher(now, r, nodeID(s.cluster.assigned[rep.partition][state.Leader])-1)
}

// dropReplica deletes a replica that a reassignment has taken from its broker (ReplicaManager.applyDelta, stopPartitions).
func (s *servers) dropReplica(now sim.Time, r replicaID, state *kafka.PartitionState) {
	rep := &s.cluster.replicas[r]
	if rep.role != roleNone {
		s.becomeFollower(now, r, state)
		s.removeFromFetcher(now, r)
	}
	rep.log.files.obsolete += rep.log.bytes
	rep.log.files.deleteObsolete(now, s.plan.cluster.Config.ReplicaDeleteDelay, int64(s.net.processes[rep.broker].inc))
	rep.log.reset(0, 0)
	rep.role, rep.epoch, rep.hw, rep.checkpoint = roleNone, state.LeaderEpoch, 0, 0
}

// truncate cuts a replica's log at an offset and accounts for what is gone. The
// position is the leader's of that offset, for a log that is left without a batch.
func (s *servers) truncate(r replicaID, to kafka.Offset, position int64) {
	rep := &s.cluster.replicas[r]
	end := rep.log.end
	gone := rep.log.truncate(to, position)
	s.tellCut(r, end, eventlog.Truncated)
	for _, e := range gone {
		rep.log.shrink(int64(s.cluster.batches[e.batch].bytes))
	}
	rep.hw = min(rep.hw, rep.log.end)
}

// outOfRange is a follower whose position its leader, with a log of
// [leaderStart, leaderEnd), does not have (AbstractFetcherThread,
// fetchOffsetAndTruncate). Kafka asks the leader for both offsets, one after the
// other; here they come with the refusal, a round trip or two earlier.
func (s *servers) outOfRange(r replicaID, leaderStart, leaderEnd kafka.Offset, position int64) {
	rep := &s.cluster.replicas[r]
	switch {
	case leaderEnd < rep.log.end:
		s.truncate(r, leaderEnd, position)
	case leaderStart > rep.log.end:
		rep.log.files.obsolete += rep.log.bytes
		delay := s.topicConfig[s.plan.partitions[rep.partition].topic].FileDeleteDelay // LocalLog.truncateFullyAndStartAt
		rep.log.files.deleteObsolete(s.engine.Now(), delay, int64(s.net.processes[rep.broker].inc))
		rep.log.reset(leaderStart, position)
		rep.hw = leaderStart
	}
}

// fetchEpoch is the broker epoch that a follower's process puts into a fetch.
func (s *servers) fetchEpoch(thread *fetcher) kafka.BrokerEpoch {
	return s.net.brokers[thread.follower].epoch
}

// planAlter makes a broker send its ISR proposals at an instant, once.
func (s *servers) planAlter(at sim.Time, b nodeID) {
	if q := &s.net.brokers[b].alters; !q.planned {
		q.planned = true
		s.engine.Schedule(at, evAlterSend, b, int64(s.net.processes[b].inc))
	}
}
