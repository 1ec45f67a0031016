package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
)

// refusal is why replica r does not serve who asks in an epoch, or fetchOK. The epoch
// comes first (Partition.getLocalLog): who has lost the leadership knows a newer one, so
// that readers are fenced, and never hear that it is not the leader.
func (w *logs) refusal(r replicaID, epoch kafka.LeaderEpoch) uint8 {
	switch {
	case r < 0:
		return fetchNotLeader
	case epoch > w.replicas[r].epoch:
		return fetchUnknownEpoch
	case epoch < w.replicas[r].epoch:
		return fetchFencedEpoch
	case w.replicas[r].role != roleLeader:
		return fetchNotLeader
	}
	return fetchOK
}

// moveHW lets a leader's high watermark follow its log ends, and tells who waits
// for it.
func (w *logs) moveHW(now sim.Time, r replicaID) {
	w.tellLog(now, r)
	rep := &w.replicas[r]
	l := &rep.leader
	var eligible kafka.ReplicaSet
	if l.ISR.Maximal().Len() < len(l.Followers) {
		eligible = w.eligible(rep)
	}
	hw := l.HighWatermark(now, rep.log.end, eligible, w.plan.cluster.Config.ReplicaLagTimeMax)
	if hw == l.HW {
		return
	}
	w.checkHW(rep, hw)
	l.HW, rep.hw = hw, hw
	w.tellMark(now, rep)
	for i := range l.Followers {
		if kafka.ReplicaIndex(i) != rep.index {
			w.tellFollower(r, i, false)
		}
	}
	w.completeWaits(now, rep)
	w.wakeConsumers(now, r)
}

// eligible is the set of replicas that may join the ISR as this leader's broker
// sees it: unfenced, not shutting down, and fetching with the registered epoch
// or without one (Partition.isReplicaIsrEligible).
func (w *logs) eligible(rep *replica) kafka.ReplicaSet {
	var set kafka.ReplicaSet
	for i, id := range w.assigned[rep.partition] {
		index := kafka.ReplicaIndex(i)
		if index == rep.index {
			continue
		}
		peer := &w.peers[int(rep.broker)*w.plan.brokers+int(id)-1]
		epoch := rep.leader.Followers[i].BrokerEpoch
		if !peer.fenced && !peer.stopping && (epoch == kafka.NoBrokerEpoch || epoch == peer.epoch) {
			set = set.With(index)
		}
	}
	return set &^ w.known(rep.broker, rep.partition).Absent
}

// expand proposes follower i for the ISR if it may join.
func (w *logs) expand(now sim.Time, r replicaID, i kafka.ReplicaIndex) {
	rep := &w.replicas[r]
	l := &rep.leader
	if l.ISR.Committed.Has(i) || !l.CanExpand(i) || !w.eligible(rep).Has(i) {
		return
	}
	w.propose(now, r, l.ISR.Committed.With(i))
}

// proposeFrom looks at every partition of a fetcher for a follower that may join
// the ISR though its log end has not moved: it became eligible meanwhile.
func (w *logs) proposeFrom(now sim.Time, f fetcherID) {
	s := &w.fetchers[f]
	outside := int32(0)
	for _, id := range s.replicas {
		follower := &w.replicas[id]
		r := w.replicaOn(follower.partition, int(s.leader))
		if r < 0 || w.replicas[r].role != roleLeader || w.replicas[r].epoch != follower.epoch {
			outside++
			continue
		}
		rep := &w.replicas[r]
		if rep.leader.ISR.Committed.Has(follower.index) {
			continue
		}
		outside++
		if !follower.named {
			continue
		}
		if known := &rep.leader.Followers[follower.index]; known.LogEnd != replication.UnknownOffset {
			known.BrokerEpoch = w.fetchEpoch(s)
			if known.LogEnd == rep.log.end {
				known.OnFetch(now, known.LogEnd, rep.log.end, known.BrokerEpoch)
			}
			w.expand(now, r, follower.index)
		}
	}
	s.outOfISR = outside
}

// onISRCheck is the lag rule's raster: half of replica.lag.time.max.ms
// (ReplicaManager.startup, "isr-expiration").
func (w *logs) onISRCheck(now sim.Time, b nodeID) {
	lag := w.plan.cluster.Config.ReplicaLagTimeMax
	for _, r := range w.hosts[b] {
		rep := &w.replicas[r]
		if rep.role != roleLeader {
			continue
		}
		w.beforeAppend(rep) // settle who has everything
		out := rep.leader.OutOfSync(now, rep.log.end, lag)
		if out != 0 {
			w.propose(now, r, rep.leader.ISR.Committed&^out)
		} else if !rep.leader.ISR.InFlight {
			w.noteInSync(rep)
		}
	}
	w.engine.Schedule(now.Add(lag/2), evISRCheck, b, int64(w.processes[b].inc))
}

// propose asks the controller for another ISR (AlterPartitionManager.submit):
// one request a broker is in flight, and all partitions that have something to
// ask by then go into the next one.
func (w *logs) propose(now sim.Time, r replicaID, isr kafka.ReplicaSet) {
	rep := &w.replicas[r]
	rep.leader.Propose(isr)
	w.noteProposed(now, rep)
	w.submitAlter(now, r)
}

// submitAlter queues a leader's request for another ISR.
func (w *logs) submitAlter(now sim.Time, r replicaID) {
	rep := &w.replicas[r]
	if rep.alter {
		return
	}
	rep.alter = true
	q := &w.brokers[rep.broker].alters
	q.proposals = append(q.proposals, r)
	if !q.inFlight {
		// Everything of this instant goes into one request.
		w.planAlter(now.Add(alterHandOver), rep.broker)
	}
}

// alterHandOver is the hand-over from a request thread to the controller
// channel's; tens of microseconds, and nothing depends on its size.
const alterHandOver = 50 * time.Microsecond

// onAlterReply takes the controller's answer to one proposal
// (Partition.handleAlterPartitionUpdate, handleAlterPartitionError).
func (w *logs) onAlterReply(now sim.Time, r replicaID, p *part) {
	rep := &w.replicas[r]
	if rep.role != roleLeader || rep.epoch != p.lastEpoch {
		return
	}
	l := &rep.leader
	sent := replication.Proposal{ISR: kafka.ReplicaSet(p.hw), PartitionEpoch: kafka.PartitionEpoch(p.position)}
	switch controller.AlterError(p.code) { //nolint:exhaustive // the others leave the proposal pending until metadata arrives
	case controller.AlterOK:
		if l.Granted(sent, kafka.ReplicaSet(p.from), kafka.PartitionEpoch(p.to)) {
			w.isrChanged(now, r)
		}
	case controller.AlterIneligibleReplica:
		if l.Rejected(sent) {
			w.lookAgain(rep)
		}
	case controller.AlterNotController:
		if l.Awaits(sent) {
			w.submitAlter(now, r)
		}
	}
}

// lookAgain makes the fetchers of a partition's followers look for members to
// propose at their next fetch.
func (w *logs) lookAgain(rep *replica) {
	base := w.plan.partitions[rep.partition].replica
	for i := range rep.leader.Followers {
		if f := w.replicas[base+i].fetcher; f >= 0 && !rep.leader.ISR.Committed.Has(kafka.ReplicaIndex(i)) {
			w.fetchers[f].outOfISR++
		}
	}
}

// isrChanged lets the HW follow a newly committed ISR.
func (w *logs) isrChanged(now sim.Time, r replicaID) {
	w.moveHW(now, r)
	w.lookAgain(&w.replicas[r])
}

// learnPartition makes a partition's registration what a broker tells clients, and reports
// whether it did: not if the broker knows a newer one.
func (w *logs) learnPartition(b nodeID, p kafka.PartitionID, s *kafka.PartitionState) bool {
	known := w.known(b, p)
	if s.PartitionEpoch < known.PartitionEpoch {
		return false
	}
	*known = *s
	w.views[int(b)*len(w.plan.topics)+w.plan.partitions[p].topic] = nil
	return true
}

// applyPartition is a broker taking over a partition's new registration
// (ReplicaManager.applyDelta: makeLeader, makeFollower).
func (w *logs) applyPartition(now sim.Time, b nodeID, p kafka.PartitionID, s *kafka.PartitionState) {
	if !w.learnPartition(b, p, s) {
		return // a catch-up has brought newer ones
	}
	r := w.replicaOn(p, int(b))
	if r < 0 {
		return
	}
	w.closeLossWindows(now, r, s.LeaderEpoch)
	rep := &w.replicas[r]
	leads := s.Leader == rep.index
	switch {
	case s.Absent.Has(rep.index):
		w.dropReplica(now, r, s)
	case leads && rep.role == roleLeader && rep.epoch == s.LeaderEpoch:
		rep.leader.MinISR = w.effectiveMinISR(b, p)
		if rep.leader.Committed(s.ISR, s.PartitionEpoch) {
			w.isrChanged(now, r)
		}
	case leads && s.LeaderEpoch > rep.epoch:
		w.becomeLeader(now, r, s)
	case !leads && (s.LeaderEpoch > rep.epoch || rep.role == roleNone):
		w.becomeFollower(now, r, s)
	}
	if !leads && w.brokers[b].shutdown && (s.Leader == kafka.NoReplica || !s.ISR.Has(rep.index)) {
		// A broker that shuts down stops replicating what has let it go
		// (ReplicaManager.applyLocalFollowersDelta, partitionsToStopFetching).
		w.removeFromFetcher(now, r)
	}
}

// effectiveMinISR is the effective min ISR of a partition as a broker knows it
// (Partition.effectiveMinIsr): the controllers may have changed it already.
func (w *logs) effectiveMinISR(b nodeID, p kafka.PartitionID) int {
	return scenarios.EffectiveMinISR(w.minISR[int(b)*len(w.plan.topics)+w.plan.partitions[p].topic], len(w.assigned[p])-w.known(b, p).Absent.Len())
}

// applyMinISR is a broker taking over another min.insync.replicas of a topic. What
// waits for a commit that is possible now still waits until something is appended or
// fetched: no high watermark moves for it (TopicConfigHandler.processConfigChanges).
func (w *logs) applyMinISR(b nodeID, topic, minISR int) {
	w.minISR[int(b)*len(w.plan.topics)+topic] = minISR
	for _, r := range w.hosts[b] {
		if rep := &w.replicas[r]; rep.role == roleLeader && w.plan.partitions[rep.partition].topic == topic {
			rep.leader.MinISR = w.effectiveMinISR(b, rep.partition)
		}
	}
}

// becomeLeader starts a leader epoch on a replica.
func (w *logs) becomeLeader(now sim.Time, r replicaID, s *kafka.PartitionState) {
	rep := &w.replicas[r]
	w.removeFromFetcher(now, r)
	led := rep.role == roleLeader
	rep.role, rep.epoch = roleLeader, s.LeaderEpoch
	w.tellRole(now, r)
	w.checkLeader(rep)
	rep.log.epochs.Assign(s.LeaderEpoch, rep.log.end)
	rep.leader.HW = rep.hw
	rep.leader.MinISR = w.effectiveMinISR(rep.broker, rep.partition)
	rep.leader.Become(now, rep.index, *s, rep.log.end, !led)
	w.remember(rep)
	w.moveHW(now, r)
	w.up.coordinatorElected(now, rep)
}

// becomeFollower makes a replica follow the registered leader, if there is one.
func (w *logs) becomeFollower(now sim.Time, r replicaID, s *kafka.PartitionState) {
	rep := &w.replicas[r]
	led := rep.role == roleLeader
	rep.role, rep.epoch = roleFollower, s.LeaderEpoch
	w.tellRole(now, r)
	if led {
		w.failWaits(now, rep)
		w.resigned = append(w.resigned, r) // failConsumers follows
		w.up.coordinatorResigned(now, rep)
	}
	if s.Leader == kafka.NoReplica {
		w.removeFromFetcher(now, r)
		return
	}
	w.addToFetcher(now, r, nodeID(w.assigned[rep.partition][s.Leader])-1)
}

// dropReplica deletes a replica that a reassignment has taken from its broker (ReplicaManager.applyDelta, stopPartitions).
func (w *logs) dropReplica(now sim.Time, r replicaID, s *kafka.PartitionState) {
	rep := &w.replicas[r]
	if rep.role != roleNone {
		w.becomeFollower(now, r, s)
		w.removeFromFetcher(now, r)
	}
	rep.log.files.obsolete += rep.log.bytes
	rep.log.files.deleteObsolete(now, w.plan.cluster.Config.ReplicaDeleteDelay, int64(w.processes[rep.broker].inc))
	rep.log.reset(0, 0)
	rep.role, rep.epoch, rep.hw, rep.checkpoint = roleNone, s.LeaderEpoch, 0, 0
}

// truncate cuts a replica's log at an offset and accounts for what is gone. The
// position is the leader's of that offset, for a log that is left without a batch.
func (w *logs) truncate(r replicaID, to kafka.Offset, position int64) {
	rep := &w.replicas[r]
	end := rep.log.end
	gone := rep.log.truncate(to, position)
	w.tellCut(r, end, eventlog.Truncated)
	for _, e := range gone {
		rep.log.shrink(int64(w.batches[e.batch].bytes))
	}
	rep.hw = min(rep.hw, rep.log.end)
}

// outOfRange is a follower whose position its leader, with a log of
// [leaderStart, leaderEnd), does not have (AbstractFetcherThread,
// fetchOffsetAndTruncate). Kafka asks the leader for both offsets, one after the
// other; here they come with the refusal, a round trip or two earlier.
func (w *logs) outOfRange(r replicaID, leaderStart, leaderEnd kafka.Offset, position int64) {
	rep := &w.replicas[r]
	switch {
	case leaderEnd < rep.log.end:
		w.truncate(r, leaderEnd, position)
	case leaderStart > rep.log.end:
		rep.log.files.obsolete += rep.log.bytes
		delay := w.topicConfig[w.plan.partitions[rep.partition].topic].FileDeleteDelay // LocalLog.truncateFullyAndStartAt
		rep.log.files.deleteObsolete(w.engine.Now(), delay, int64(w.processes[rep.broker].inc))
		rep.log.reset(leaderStart, position)
		rep.hw = leaderStart
	}
}

// fetchEpoch is the broker epoch that a follower's process puts into a fetch.
func (w *logs) fetchEpoch(s *fetcher) kafka.BrokerEpoch { return w.brokers[s.follower].epoch }

// planAlter makes a broker send its ISR proposals at an instant, once.
func (w *logs) planAlter(at sim.Time, b nodeID) {
	if q := &w.brokers[b].alters; !q.planned {
		q.planned = true
		w.engine.Schedule(at, evAlterSend, b, int64(w.processes[b].inc))
	}
}
