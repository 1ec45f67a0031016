package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// Per-partition error codes in a fetch response (clients/.../common/protocol/Errors.java).
const (
	fetchOK uint8 = iota
	fetchNotLeader
	fetchUnknownEpoch
	fetchFencedEpoch
	fetchOutOfRange
	fetchDiverging
)

// completeReplicaFetches responds to the delayed follower fetches that now have data. Kafka does
// this after responding to the request that appended the data (KafkaApis, tryCompleteActions).
func (s *servers) completeReplicaFetches(now sim.Time) {
	anyDataSuffices := s.topology.cluster.Config.ReplicaFetchMinBytes <= 1 && s.throttles == nil // any new data completes a fetch
	for _, f := range s.fetchersToWake {
		thread := &s.net.fetchers[f]
		if thread.delayedFetch == noMessage || !anyDataSuffices && !s.hasMinFetchBytes(f) {
			continue
		}
		id := thread.delayedFetch
		thread.delayedFetch = noMessage
		s.respondToReplicaFetch(now, f, id)
	}
	s.fetchersToWake = s.fetchersToWake[:0]
}

// onReplicaFetch handles a follower's fetch request on the leader. The fetch offsets tell the
// leader how much the follower has replicated (ReplicaManager.fetchMessages,
// Partition.fetchRecords).
func (s *servers) onReplicaFetch(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	f := m.fetcher
	thread := &s.net.fetchers[f]
	if m.requestNumber != int64(thread.requestNumber) {
		s.net.freeMessage(id) // the follower has abandoned this request
		return
	}
	respondNow := false
	for i := range m.parts {
		if rejected := s.updateFollowerFetchState(now, thread, &s.net.messages[id].parts[i]); rejected {
			respondNow = true
		}
	}
	thread = &s.net.fetchers[f]
	if !thread.sessionEstablished {
		thread.responseAckDelay, thread.requestAckDelay = 0, 0
	} else if thread.responseSentAt > 0 {
		thread.responseAckDelay += (min(now.Sub(thread.responseSentAt), tcpDelayedAck) - thread.responseAckDelay) / tcpRTTSmoothing
	}
	thread.lastFetchAt = now
	thread.sessionEstablished = true
	if thread.outOfISRCount > 0 {
		s.maybeExpandISRsOfFetcher(now, f)
	}
	if respondNow || s.hasMinFetchBytes(f) {
		s.respondToReplicaFetch(now, f, id)
	} else {
		config := &s.topology.cluster.Config
		thread.delayedFetch = id
		thread.fetchDeadline = now.Add(config.ReplicaFetchWaitMax)
		if !thread.waitTimerSet {
			thread.waitTimerSet = true
			s.engine.Schedule(thread.fetchDeadline, evReplicaFetchWait, sim.Entity(f), 0)
		}
	}
	s.completeReplicaFetches(now)
}

// updateFollowerFetchState validates one partition of a follower's fetch and updates the leader's
// view of that follower. It reports whether the request must be answered immediately.
func (s *servers) updateFollowerFetchState(now sim.Time, thread *fetcher, p *partitionData) bool {
	follower := &s.cluster.replicas[p.replica]
	follower.inFetchSession = false // set again below if the fetch is valid
	r := s.cluster.replicaOn(p.partition, int(thread.leader))
	if p.errorCode = s.leadershipError(r, p.leaderEpoch); p.errorCode != fetchOK {
		return true
	}
	rep := &s.cluster.replicas[r]
	if s.cluster.partitionStateOn(thread.leader, p.partition).Absent.Has(follower.index) { // not an assigned replica (Partition.followerReplicaOrThrow)
		p.errorCode = fetchUnknownEpoch
		return true
	}
	verdict, d := rep.log.epochs.CheckFetch(p.lastEpoch, p.from, rep.log.start, rep.log.end)
	switch verdict {
	case replication.FetchDiverges:
		p.errorCode, p.lastEpoch, p.to = fetchDiverging, d.Epoch, d.End
		p.position = rep.log.positionOf(max(d.End, rep.log.start), rep.log.endPosition())
		return true
	case replication.FetchOutOfRange:
		rep.log.setOutOfRange(p)
		return true
	case replication.FetchInRange:
	}
	follower.inFetchSession, follower.caughtUp = true, follower.caughtUp || p.from >= rep.hw
	followerState := &rep.leaderState.Followers[follower.index]
	isFirstFetch := followerState.LogEnd == replication.UnknownOffset
	before := followerState.LogEnd
	followerState.OnFetch(now, p.from, rep.log.end, s.followerBrokerEpoch(thread))
	if p.from < rep.log.end || rep.hw > follower.hw {
		s.markReplicaUpdated(p.replica)
	}
	if before != p.from || isFirstFetch {
		s.maybeExpandISR(now, r, follower.index)
		s.advanceHighWatermark(now, r)
	}
	return false
}

// hasMinFetchBytes reports whether a follower's fetch could be answered now with at least
// replica.fetch.min.bytes (DelayedFetch.tryComplete). Each partition counts for at most
// replica.fetch.max.bytes.
func (s *servers) hasMinFetchBytes(f fetcherID) bool {
	config := &s.topology.cluster.Config
	thread := &s.net.fetchers[f]
	missing := int64(config.ReplicaFetchMinBytes)
	for _, id := range thread.updatedReplicas {
		if missing <= 0 {
			break
		}
		rep := &s.cluster.replicas[id]
		if !rep.hasUpdate || rep.fetcher != f {
			continue
		}
		if leader := s.leaderReplica(thread, rep); leader != nil && rep.inFetchSession && !s.shouldLeaderThrottle(s.engine.Now(), leader, rep) {
			followerEnd := leader.leaderState.Followers[rep.index].LogEnd
			missing -= s.bytesFrom(leader, followerEnd, rep.log.endPosition(), min(missing, int64(config.ReplicaFetchMaxBytes)))
		}
	}
	return missing <= 0
}

// bytesFrom returns the number of bytes in a leader's log from an offset onward, capped at limit.
// hint is the likely log position of that offset.
func (s *servers) bytesFrom(leader *replica, from kafka.Offset, hint, limit int64) int64 {
	if from == replication.UnknownOffset || from >= leader.log.end {
		return 0
	}
	if from < leader.log.start {
		return limit // the offset was deleted, and the error completes the fetch immediately
	}
	bytes := int64(0)
	for at := leader.log.positionOf(from, hint); at < leader.log.endPosition() && bytes < limit; at++ {
		bytes += int64(s.cluster.batches[leader.log.entryAt(at).batch].bytes)
	}
	return min(bytes, limit)
}

// leaderReplica returns the replica that a follower fetches from, or nil if that broker does not
// lead the partition in the follower's leader epoch.
func (s *servers) leaderReplica(thread *fetcher, follower *replica) *replica {
	r := s.cluster.replicaOn(follower.partition, int(thread.leader))
	if r < 0 {
		return nil
	}
	rep := &s.cluster.replicas[r]
	if rep.role != roleLeader || rep.leaderEpoch != follower.leaderEpoch {
		return nil
	}
	return rep
}

// respondToReplicaFetch sends a follower the high watermarks and new batches, limited to
// replica.fetch.max.bytes per partition and replica.fetch.response.max.bytes in total.
func (s *servers) respondToReplicaFetch(now sim.Time, f fetcherID, id msgID) {
	thread := &s.net.fetchers[f]
	m := &s.net.messages[id]
	config := &s.topology.cluster.Config
	kept := m.parts[:0]
	for i := range m.parts {
		if m.parts[i].errorCode != fetchOK {
			kept = append(kept, m.parts[i])
		}
	}
	m.parts = kept
	m.entries = m.entries[:0]
	room := int64(config.ReplicaFetchResponseMax)
	total, throttled, ready := int64(0), int64(0), now
	for _, fid := range thread.updatedReplicas {
		rep := &s.cluster.replicas[fid]
		if rep.fetcher != f || !rep.hasUpdate {
			continue
		}
		leader := s.leaderReplica(thread, rep)
		if leader == nil || !rep.inFetchSession {
			rep.hasUpdate = false
			continue
		}
		followerState := &leader.leaderState.Followers[rep.index]
		if followerState.LogEnd == replication.UnknownOffset {
			rep.hasUpdate = false
			continue
		}
		if followerState.LogEnd < leader.log.start {
			rep.hasUpdate = false
			m.parts = append(m.parts, partitionData{partition: leader.partition, replica: fid, leaderEpoch: leader.leaderEpoch, from: followerState.LogEnd})
			leader.log.setOutOfRange(&m.parts[len(m.parts)-1])
			continue
		}
		n := s.addBatchesToResponse(m, fid, leader, followerState.LogEnd, s.partitionFetchLimit(now, leader, rep, room-total))
		total += n
		throttled += n * int64(leader.throttleFlags&throttledLeader)
		ready = max(ready, s.readBatches(now, leader, m.entries[m.parts[len(m.parts)-1].firstEntry:]))
		if m.parts[len(m.parts)-1].to == leader.log.end {
			rep.hasUpdate = false
		} else {
			s.followerOrder.add(fid, n > 0)
		}
	}
	thread.updatedReplicas = s.followerOrder.finish(thread.updatedReplicas)
	if throttled > 0 {
		s.throttles[thread.leader].sent.Record(now, throttled)
	}
	bytes := 80 + 32*int64(len(m.parts)) + total
	s.net.reply(id, msgReplicaFetchReply, bytes, ready)
}

// partitionFetchLimit returns the number of bytes of one partition that a follower may receive in a
// response with room bytes left.
func (s *servers) partitionFetchLimit(now sim.Time, leader, follower *replica, room int64) int64 {
	if s.shouldLeaderThrottle(now, leader, follower) {
		return 0
	}
	return min(int64(s.topology.cluster.Config.ReplicaFetchMaxBytes), room)
}

// setOutOfRange fills p with an OFFSET_OUT_OF_RANGE error, the start and end offsets of the log,
// and the log position at which the follower should continue.
func (l *replicaLog) setOutOfRange(p *partitionData) {
	p.errorCode, p.logStart, p.to, p.position = fetchOutOfRange, l.start, l.end, l.firstPosition
	if p.from > l.end {
		p.position = l.endPosition()
	}
}

// addBatchesToResponse adds whole batches of one partition to a fetch response and returns their
// size. It adds at least one batch if limit is positive.
func (s *servers) addBatchesToResponse(m *message, fid replicaID, leader *replica, from kafka.Offset, limit int64) int64 {
	log := &leader.log
	p := partitionData{
		partition: leader.partition, replica: fid, from: from, to: from, hw: leader.leaderState.HW,
		leaderEpoch: leader.leaderEpoch, firstEntry: int32(len(m.entries)), logStart: log.start,
	}
	hint := s.cluster.replicas[fid].log.endPosition()
	bytes := int64(0)
	for at := log.positionOf(from, hint); at < log.endPosition() && limit > 0; at++ {
		e := log.entryAt(at)
		size := int64(s.cluster.batches[e.batch].bytes)
		if bytes > 0 && bytes+size > limit {
			break
		}
		bytes += size
		m.entries = append(m.entries, *e)
		p.to = log.offsetAfter(at)
	}
	p.position = log.positionOf(from, hint)
	p.endEntry = int32(len(m.entries))
	m.parts = append(m.parts, p)
	return bytes
}

// onReplicaFetchWait responds to a delayed follower fetch once replica.fetch.wait.max.ms has
// elapsed.
func (s *servers) onReplicaFetchWait(now sim.Time, f fetcherID) {
	thread := &s.net.fetchers[f]
	thread.waitTimerSet = false
	if thread.delayedFetch == noMessage {
		return
	}
	if thread.fetchDeadline > now {
		thread.waitTimerSet = true
		s.engine.Schedule(thread.fetchDeadline, evReplicaFetchWait, sim.Entity(f), 0)
		return
	}
	id := thread.delayedFetch
	thread.delayedFetch = noMessage
	s.respondToReplicaFetch(now, f, id)
}

// onReplicaFetchResponse applies a fetch response on the follower
// (AbstractFetcherThread.processFetchRequest).
//
// A partition that truncates on its first fetch after a backoff backs off once more:
// updateFetchOffsetAndMaybeMarkTruncationComplete creates a new PartitionFetchState with the old
// delay, and the delay counts from creation. A real broker's log shows the truncation one second
// after the leader change, and the next high watermark another second later.
func (s *servers) onReplicaFetchResponse(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	f := m.fetcher
	thread := &s.net.fetchers[f]
	if m.requestNumber != int64(thread.requestNumber) {
		s.net.freeMessage(id)
		return
	}
	thread.inFlight = false
	done := now
	for i := range m.parts {
		p := &m.parts[i]
		rep := &s.cluster.replicas[p.replica]
		if rep.fetcher != f || rep.leaderEpoch != p.leaderEpoch || rep.role != roleFollower {
			continue
		}
		switch p.errorCode {
		case fetchOK:
			rep.recentlyBackedOff = false
			done = max(done, s.appendAsFollower(now, p.replica, m, p))
		case fetchDiverging:
			truncateTo := rep.log.epochs.TruncationOffset(replication.Divergence{Epoch: p.lastEpoch, End: p.to}, rep.log.end)
			s.truncateReplica(p.replica, truncateTo, p.position)
			if rep.recentlyBackedOff {
				s.backOffReplica(now, p.replica)
			} else {
				s.includeInNextFetch(p.replica)
			}
		case fetchOutOfRange:
			rep.recentlyBackedOff = false
			s.onFollowerOutOfRange(p.replica, p.logStart, p.to, p.position)
			s.includeInNextFetch(p.replica)
		case fetchFencedEpoch:
			s.removeFromFetcher(now, p.replica) // resumes when the new epoch arrives in the metadata
		default:
			s.backOffReplica(now, p.replica)
		}
	}
	s.net.freeMessage(id)
	if done > now {
		thread.busyUntil = done
		s.engine.Schedule(done, evReplicaFetch, sim.Entity(f), 0)
		return
	}
	s.maybeSendReplicaFetch(now, f)
}

// appendAsFollower appends fetched batches to a follower's log, updates its high watermark and
// returns when the append completes.
func (s *servers) appendAsFollower(now sim.Time, r replicaID, m *message, p *partitionData) sim.Time {
	rep := &s.cluster.replicas[r]
	done := now
	if rep.log.start == rep.log.end && p.firstEntry < p.endEntry && p.from == rep.log.end {
		// An empty log may start in the middle of one of the leader's batches. It is then restarted
		// at that batch's base offset (Partition.appendRecordsToFollowerOrFutureReplica,
		// truncateFullyAndStartAt).
		p.from = min(p.from, m.entries[p.firstEntry].baseOffset)
		rep.log.reset(p.from, p.position)
	}
	if p.from == rep.log.end && (p.from == p.logStart || rep.log.start == rep.log.end) {
		// The leader or the follower has deleted all earlier batches, so a divergence there could
		// not have been detected. Adopt the leader's numbering of log positions.
		rep.log.firstPosition += p.position - rep.log.endPosition()
	}
	if p.from != rep.log.end || p.position != rep.log.endPosition() {
		s.failInvariant("%s: broker %d, whose log ends at %d, was sent what follows %d", s.partitionName(rep.partition), rep.broker+1, rep.log.end, p.from)
		return done
	}
	if p.firstEntry < p.endEntry {
		bytes := int64(0)
		for _, e := range m.entries[p.firstEntry:p.endEntry] {
			b := &s.cluster.batches[e.batch]
			s.rollIfDue(now, rep, b)
			s.net.brokers[rep.broker].appendedBytes += int64(b.bytes)
			rep.log.append(e.leaderEpoch, e.batch, b.recordCount, int64(b.bytes), s.net.brokers[rep.broker].appendedBytes)
			bytes += int64(b.bytes)
		}
		s.recordFollowerAppend(now, rep, p.from)
		if rep.caughtUp = rep.log.end >= p.hw; rep.throttleFlags&throttledFollower != 0 {
			s.throttles[rep.broker].received.Record(now, bytes)
		}
		if bytes > 0 {
			done = s.net.machines.Append(int(rep.broker), now, bytes)
			done = s.flushIfDue(done, rep)
			s.includeInNextFetch(r)
		}
	}
	rep.hw = max(rep.log.start, min(rep.log.end, p.hw))
	if p.logStart > rep.log.start {
		s.advanceLogStart(rep, p.logStart)
	}
	return done
}
