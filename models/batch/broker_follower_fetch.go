package batch

import (
	"github.com/kafkasim/kafkasim/models/host/tcp"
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
	fetchRedirected // not an error in Kafka: partitionData.leader holds the preferred read replica
	fetchMovedToTieredStorage
)

// completeReplicaFetches responds to the delayed follower fetches that now have data. Kafka does
// this after responding to the request that appended the data (KafkaApis, tryCompleteActions).
func (s *servers) completeReplicaFetches(now sim.Time) {
	for _, f := range s.fetchersToWake {
		thread := &s.net.fetchers[f]
		// With no minimum size and no throttle, any new data completes a fetch.
		anyDataSuffices := s.topology.clusterOf(thread.leader).Config.ReplicaFetchMinBytes <= 1 &&
			s.replicationThrottles == nil
		if thread.delayedFetch == noMessage || (!anyDataSuffices && !s.hasMinFetchBytes(f)) {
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
		s.net.freeMessage(id) // Discard the fetch request, because the follower has abandoned it.
		return
	}
	respondNow := false
	for i := range m.partitions {
		if rejected := s.updateFollowerFetchState(now, thread, &s.net.messages[id].partitions[i]); rejected {
			respondNow = true
		}
	}
	thread = &s.net.fetchers[f]
	if !thread.sessionEstablished {
		thread.responseAckDelay = 0
		thread.requestAckDelay = 0
	} else if thread.responseSentAt > 0 {
		thread.responseAckDelay += (min(now.Sub(thread.responseSentAt), tcp.DelayedAck) - thread.responseAckDelay) /
			tcp.RTTSmoothingDivisor
	}
	thread.lastFetchAt = now
	thread.sessionEstablished = true
	if thread.outOfISRReplicaCount > 0 {
		s.maybeExpandISRsOfFetcher(now, f)
	}
	if respondNow || s.hasMinFetchBytes(f) {
		s.respondToReplicaFetch(now, f, id)
	} else {
		config := &s.topology.clusterOf(thread.leader).Config
		thread.delayedFetch = id
		thread.fetchDeadline = now.Add(config.ReplicaFetchWaitMax)
		if !thread.fetchWaitTimerSet {
			thread.fetchWaitTimerSet = true
			s.engine.Schedule(thread.fetchDeadline, evReplicaFetchWait, sim.Entity(f), 0)
		}
	}
	s.completeReplicaFetches(now)
}

// updateFollowerFetchState validates one partition of a follower's fetch and updates the leader's
// view of that follower. It reports whether the request must be answered immediately.
func (s *servers) updateFollowerFetchState(now sim.Time, thread *fetcher, p *partitionData) bool {
	follower := &s.cluster.replicas[p.replica]
	// Drop the replica from the fetch session until its fetch has passed validation below.
	follower.inFetchSession = false
	r := s.cluster.replicaOnBroker(p.partition, int(thread.leader))
	p.errorCode = s.leadershipError(r, p.leaderEpoch)
	if p.errorCode != fetchOK {
		return true
	}
	rep := &s.cluster.replicas[r]
	// Reject a follower that is not an assigned replica (Partition.followerReplicaOrThrow).
	if s.cluster.partitionStateOn(thread.leader, p.partition).AbsentReplicas.Has(follower.indexInAssignment) {
		p.errorCode = fetchUnknownEpoch
		return true
	}
	verdict, d := rep.log.leaderEpochCache.CheckFetch(p.lastFetchedEpoch, p.fromOffset, rep.log.startOffset,
		rep.log.endOffset)
	switch verdict {
	case replication.FetchDiverges:
		p.errorCode = fetchDiverging
		p.lastFetchedEpoch = d.Epoch
		p.toOffset = d.EndOffset
		return true
	case replication.FetchOutOfRange:
		rep.log.setOutOfRangeError(p)
		return true
	case replication.FetchInRange:
	}
	if rep.log.isMovedToTieredStorage(p.fromOffset) {
		rep.log.setOutOfRangeError(p)
		return true
	}
	follower.inFetchSession = true
	if s.acceptPriorDataFetch(rep, p.replica) {
		return false
	}
	follower.caughtUp = follower.caughtUp || p.fromOffset >= rep.highWatermark
	followerState := &rep.leaderState.Followers[follower.indexInAssignment]
	isFirstFetch := followerState.LogEnd == replication.UnknownOffset
	before := followerState.LogEnd
	s.cluster.traceFollowerProgress(now, rep, follower, thread, p.fromOffset)
	followerState.OnFetch(now, p.fromOffset, rep.log.endOffset, s.followerBrokerEpoch(thread))
	if p.fromOffset < rep.log.endOffset || rep.highWatermark > follower.highWatermark {
		s.markReplicaUpdated(p.replica)
	}
	if before != p.fromOffset || isFirstFetch {
		s.maybeExpandISR(now, r, follower.indexInAssignment)
		s.advanceHighWatermark(now, r)
	}
	return false
}

// hasMinFetchBytes reports whether a follower's fetch could be answered now with at least
// replica.fetch.min.bytes (DelayedFetch.tryComplete). Each partition counts for at most
// replica.fetch.max.bytes.
func (s *servers) hasMinFetchBytes(f fetcherID) bool {
	thread := &s.net.fetchers[f]
	config := &s.topology.clusterOf(thread.leader).Config
	missing := int64(config.ReplicaFetchMinBytes)
	for _, id := range thread.updatedReplicas {
		if missing <= 0 {
			break
		}
		rep := &s.cluster.replicas[id]
		if !rep.hasUpdateToFetch || rep.fetcher != f {
			continue
		}
		leader := s.leaderReplica(thread, rep)
		if leader != nil && rep.inFetchSession && !s.shouldLeaderThrottle(s.engine.Now(), leader, rep) {
			if prior := rep.priorBytesBehind(leader); prior > 0 {
				missing -= min(prior, int64(config.ReplicaFetchMaxBytes))
				continue
			}
			followerEnd := leader.leaderState.Followers[rep.indexInAssignment].LogEnd
			missing -= s.logBytesFromOffset(leader, followerEnd, rep.log.endPosition(),
				min(missing, int64(config.ReplicaFetchMaxBytes)))
		}
	}
	return missing <= 0
}

// logBytesFromOffset returns the number of bytes in a leader's log from an offset onward, capped at limit.
// hint is the likely log position of that offset.
func (s *servers) logBytesFromOffset(leader *replica, from kafka.Offset, hint, limit int64) int64 {
	if from == replication.UnknownOffset || from >= leader.log.endOffset {
		return 0
	}
	if from < max(leader.log.startOffset, leader.log.tiers.localStart) {
		// Report a full response, because a deleted offset causes an error that completes the fetch immediately.
		return limit
	}
	bytes := int64(0)
	for at := leader.log.positionOf(from, hint); at < leader.log.endPosition() && bytes < limit; at++ {
		bytes += s.cluster.entryBytes(leader.log.entryAt(at))
	}
	return min(bytes, limit)
}

// leaderReplica returns the replica that a follower fetches from, or nil if that broker does not
// lead the partition in the follower's leader epoch.
func (s *servers) leaderReplica(thread *fetcher, follower *replica) *replica {
	r := s.cluster.replicaOnBroker(follower.partition, int(thread.leader))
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
	config := &s.topology.clusterOf(thread.leader).Config
	kept := m.partitions[:0]
	for i := range m.partitions {
		if m.partitions[i].errorCode != fetchOK {
			kept = append(kept, m.partitions[i])
		}
	}
	m.partitions = kept
	m.logEntries = m.logEntries[:0]
	room := int64(config.ReplicaFetchResponseMax)
	total := int64(0)
	throttled := int64(0)
	catchUp := int64(0)
	ready := now
	for _, followerID := range thread.updatedReplicas {
		rep := &s.cluster.replicas[followerID]
		if rep.fetcher != f || !rep.hasUpdateToFetch {
			continue
		}
		leader := s.leaderReplica(thread, rep)
		if leader == nil || !rep.inFetchSession {
			rep.hasUpdateToFetch = false
			continue
		}
		if rep.priorBytesBehind(leader) > 0 {
			n, loadedAt := s.addPriorDataToResponse(now, m, leader, followerID, room-total)
			total += n
			throttled += n * int64(leader.throttleFlags&throttledLeader)
			catchUp += n
			ready = max(ready, loadedAt)
			s.followerFetchOrder.add(followerID, n > 0)
			continue
		}
		followerState := &leader.leaderState.Followers[rep.indexInAssignment]
		if followerState.LogEnd == replication.UnknownOffset {
			rep.hasUpdateToFetch = false
			continue
		}
		if followerState.LogEnd < max(leader.log.startOffset, leader.log.tiers.localStart) {
			rep.hasUpdateToFetch = false
			m.partitions = append(m.partitions, partitionData{
				partition:   leader.partition,
				replica:     followerID,
				leaderEpoch: leader.leaderEpoch,
				fromOffset:  followerState.LogEnd,
			})
			leader.log.setOutOfRangeError(&m.partitions[len(m.partitions)-1])
			continue
		}
		n := s.addBatchesToResponse(m, followerID, leader, followerState.LogEnd,
			s.partitionFetchLimit(now, leader, rep, room-total))
		total += n
		throttled += n * int64(leader.throttleFlags&throttledLeader)
		loadedAt, diskBytes := s.loadBatchesIntoMemory(now, leader,
			m.logEntries[m.partitions[len(m.partitions)-1].firstEntryIndex:])
		ready = max(ready, loadedAt)
		catchUp += s.cluster.countFetchedBatches(m, leader, rep, diskBytes)
		if m.partitions[len(m.partitions)-1].toOffset == leader.log.endOffset {
			rep.hasUpdateToFetch = false
		} else {
			s.followerFetchOrder.add(followerID, n > 0)
		}
	}
	thread.updatedReplicas = s.followerFetchOrder.buildAndReset(thread.updatedReplicas)
	if throttled > 0 {
		s.replicationThrottles[thread.leader].leaderTraffic.RecordBytes(now, throttled)
	}
	bytes := 80 + 32*int64(len(m.partitions)) + total
	thread.isCatchingUp = 2*catchUp > total
	s.net.traceDelay(m, now, ready, stageDisk, thread.leader)
	s.net.replyToRequest(id, msgReplicaFetchReply, bytes, ready)
}

// partitionFetchLimit returns the number of bytes of one partition that a follower may receive in a
// response with room bytes left.
func (s *servers) partitionFetchLimit(now sim.Time, leader, follower *replica, room int64) int64 {
	if s.shouldLeaderThrottle(now, leader, follower) {
		return 0
	}
	return min(int64(s.topology.clusterOf(leader.broker).Config.ReplicaFetchMaxBytes), room)
}

// setOutOfRangeError fills p with an OFFSET_OUT_OF_RANGE error and the start and end offsets of the log.
func (l *replicaLog) setOutOfRangeError(p *partitionData) {
	p.errorCode = fetchOutOfRange
	p.logStartOffset = l.startOffset
	p.toOffset = l.endOffset
	if l.isMovedToTieredStorage(p.fromOffset) {
		p.errorCode = fetchMovedToTieredStorage
	}
}

// addBatchesToResponse adds whole batches of one partition to a fetch response and returns their
// size. It adds at least one batch if limit is positive.
func (s *servers) addBatchesToResponse(
	m *message,
	followerID replicaID,
	leader *replica,
	from kafka.Offset,
	limit int64,
) int64 {
	log := &leader.log
	p := appendZero(&m.partitions)
	p.partition = leader.partition
	p.replica = followerID
	p.fromOffset = from
	p.toOffset = from
	p.highWatermark = leader.leaderState.HW
	p.leaderEpoch = leader.leaderEpoch
	p.firstEntryIndex = int32(len(m.logEntries))
	p.logStartOffset = log.startOffset
	s.cluster.unpackForRead(leader, from, limit)
	hint := s.cluster.replicas[followerID].log.endPosition()
	bytes := int64(0)
	for at := log.positionOf(from, hint); at < log.endPosition() && limit > 0; at++ {
		e := log.entryAt(at)
		size := s.cluster.entryBytes(e)
		if bytes > 0 && bytes+size > limit {
			break
		}
		bytes += size
		m.logEntries = append(m.logEntries, *e)
		p.toOffset = log.offsetAfter(at)
	}
	p.endEntryIndex = int32(len(m.logEntries))
	return bytes
}

// onReplicaFetchWait responds to a delayed follower fetch once replica.fetch.wait.max.ms has
// elapsed.
func (s *servers) onReplicaFetchWait(now sim.Time, f fetcherID) {
	thread := &s.net.fetchers[f]
	thread.fetchWaitTimerSet = false
	if thread.delayedFetch == noMessage {
		return
	}
	if thread.fetchDeadline > now {
		thread.fetchWaitTimerSet = true
		s.engine.Schedule(thread.fetchDeadline, evReplicaFetchWait, sim.Entity(f), 0)
		return
	}
	id := thread.delayedFetch
	thread.delayedFetch = noMessage
	if s.topology.clusterOf(thread.leader).Config.ReplicaFetchMinBytes > 1 {
		s.net.traceDelay(&s.net.messages[id], thread.lastFetchAt, now, stageSlowFetch, thread.leader)
	}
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
	thread.requestInFlight = false
	done := now
	for i := range m.partitions {
		p := &m.partitions[i]
		rep := &s.cluster.replicas[p.replica]
		if rep.fetcher != f || rep.leaderEpoch != p.leaderEpoch || rep.role != roleFollower {
			continue
		}
		switch p.errorCode {
		case fetchOK:
			rep.recentlyBackedOff = false
			done = max(done, s.appendAsFollower(now, p.replica, m, p))
		case fetchDiverging:
			truncateTo := rep.log.leaderEpochCache.TruncationOffset(replication.DivergingEpoch{
				Epoch: p.lastFetchedEpoch, EndOffset: p.toOffset,
			}, rep.log.endOffset)
			s.truncateReplica(p.replica, truncateTo)
			if rep.recentlyBackedOff {
				s.backOffReplica(now, p.replica)
			} else {
				s.includeInNextFetch(p.replica)
			}
		case fetchOutOfRange:
			rep.recentlyBackedOff = false
			s.onFollowerOutOfRange(p.replica, p.logStartOffset, p.toOffset)
			s.includeInNextFetch(p.replica)
		case fetchMovedToTieredStorage:
			done = done.Add(s.skipTieredSegments(now, thread, p.replica))
		case fetchFencedEpoch:
			s.removeFromFetcher(now, p.replica) // Stop fetching until the new leader epoch arrives in the metadata.
		default:
			s.backOffReplica(now, p.replica)
		}
	}
	s.net.traceDelay(m, now, done, stageDisk, thread.follower)
	s.completeReadsAfterReplicaFetch(now, m.partitions)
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
	if p.priorBytes > 0 {
		return s.appendPriorData(now, r, int64(p.priorBytes))
	}

	rep := &s.cluster.replicas[r]
	done := now
	if rep.log.startOffset == rep.log.endOffset && p.firstEntryIndex < p.endEntryIndex &&
		p.fromOffset == rep.log.endOffset {
		// An empty log may start in the middle of one of the leader's batches. It is then restarted
		// at that batch's base offset (Partition.appendRecordsToFollowerOrFutureReplica,
		// truncateFullyAndStartAt).
		p.fromOffset = min(p.fromOffset, m.logEntries[p.firstEntryIndex].baseOffset)
		// A log that starts full keeps its older data.
		if (rep.log.cleaning == nil && rep.log.tiers.prior.Bytes() == 0) || p.fromOffset > 0 {
			rep.log.reset(p.fromOffset)
		}
	}
	if p.fromOffset != rep.log.endOffset {
		s.failInvariant("%s: broker %d, whose log ends at %d, was sent what follows %d",
			s.partitionName(rep.partition), s.topology.serverID(rep.broker), rep.log.endOffset, p.fromOffset)
		return done
	}
	if p.firstEntryIndex < p.endEntryIndex {
		bytes := int64(0)
		for k := p.firstEntryIndex; k < p.endEntryIndex; k++ {
			e := &m.logEntries[k]
			b := &s.cluster.batches[e.batch]
			size := s.cluster.entryBytes(e)
			s.rollSegmentIfDue(now, rep, b)
			s.net.brokers[rep.broker].appendedBytes += size
			rep.log.append(e.leaderEpoch, e.batch, b.recordCount, size, s.net.brokers[rep.broker].appendedBytes)
			rep.log.entries[len(rep.log.entries)-1].remnant = e.remnant
			bytes += size
		}
		s.logFollowerAppend(now, rep, p.fromOffset)
		s.inFlightMeter.onFollowerAppend(now, rep, m.logEntries[p.firstEntryIndex:p.endEntryIndex])
		rep.caughtUp = rep.log.endOffset >= p.highWatermark
		done = s.writeFetchedBytes(now, r, bytes)
		done = s.flushIfDue(max(done, rep.log.rolledAt), rep)
	}
	rep.highWatermark = max(rep.log.startOffset, min(rep.log.endOffset, p.highWatermark))
	if p.logStartOffset > rep.log.startOffset {
		s.advanceLogStart(rep, p.logStartOffset)
	}
	return done
}

// writeFetchedBytes charges fetched data to a follower's throttle and disk, and returns when the write completes. The
// next fetch reports the progress.
func (s *servers) writeFetchedBytes(now sim.Time, r replicaID, bytes int64) sim.Time {
	rep := &s.cluster.replicas[r]
	if rep.throttleFlags&throttledFollower != 0 {
		s.replicationThrottles[rep.broker].followerTraffic.RecordBytes(now, bytes)
	}
	s.includeInNextFetch(r)
	return s.net.machines.AppendToPageCache(int(rep.broker), now, bytes)
}
