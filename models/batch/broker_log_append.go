package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// appendAsLeader appends a batch to a leader's log, notifies its followers and advances the high
// watermark. It returns when the write to the page cache, and any required flush, completes.
func (s *servers) appendAsLeader(now sim.Time, r replicaID, id batchID) sim.Time {
	rep := &s.cluster.replicas[r]
	batch := &s.cluster.batches[id]
	if batch.appendCount == 0 {
		batch.firstAppendAt = now
		s.cluster.metrics.partitions[rep.partition].undeliveredRecords += int64(batch.recordCount)
		s.resetTimestampsOfDelayedForwardedRecords(now, batch)
	} else {
		s.cluster.noteResend(batch, rep.leaderEpoch)
	}
	if rep.partition == batch.partition && (batch.appendCount == 0 || rep.leaderEpoch > batch.newestLeaderEpoch) {
		batch.newestLeaderAppendAt = now
		batch.newestLeaderEpoch = rep.leaderEpoch
	}
	batch.lastAppendAt = now
	s.refreshCaughtUpFollowers(rep)
	s.rollSegmentIfDue(now, rep, batch)
	s.net.brokers[rep.broker].appendedBytes += int64(batch.bytes)
	rep.log.append(rep.leaderEpoch, id, batch.recordCount, int64(batch.bytes), s.net.brokers[rep.broker].appendedBytes)
	s.logEntryWritten(&rep.log.entries[len(rep.log.entries)-1])
	s.scraper.onAppended(rep.partition, batch.recordCount)
	if batch.appendCount < 255 {
		batch.appendCount++
	}
	done := s.net.machines.AppendToPageCache(int(rep.broker), now, int64(batch.bytes))
	done = s.flushIfDue(max(done, rep.log.rolledAt), rep)
	for i := range rep.leaderState.Followers {
		if kafka.ReplicaIndex(i) != rep.indexInAssignment {
			s.notifyFollower(r, i, true)
		}
	}
	s.advanceHighWatermark(now, r)
	return done
}

// resetTimestampsOfDelayedForwardedRecords sets the creation time of forwarded records to now if they were delayed by
// more than a second before being appended. The delay should not count as lag of the downstream
// consumers.
func (s *servers) resetTimestampsOfDelayedForwardedRecords(now sim.Time, batch *batchState) {
	const maxDelay = time.Second
	if batch.producer < 0 || s.topology.producers[batch.producer].member < 0 {
		return
	}
	for r := batch.firstRecord; r >= 0; r = s.cluster.records[r].nextInBatch {
		created := &s.cluster.records[r].evenTimes
		if now.Sub(created.first) > maxDelay {
			*created = singleTime(now)
		}
		batch.maxTimestamp = created.last
	}
}

// refreshCaughtUpFollowers updates the leader's last-fetch time for followers that are at the log
// end. To save work, the model does not process an idle partition in each fetch of a session. This
// function applies the latest such fetch afterwards, as replication.Follower.OnFetch at the log
// end.
func (s *servers) refreshCaughtUpFollowers(rep *replica) {
	base := int(rep.firstReplica)
	for i := range rep.leaderState.Followers {
		if kafka.ReplicaIndex(i) == rep.indexInAssignment {
			continue
		}
		f := &rep.leaderState.Followers[i]
		if f.LogEnd != rep.log.endOffset {
			continue
		}
		follower := &s.cluster.replicas[base+i]
		if follower.fetcher < 0 || follower.fetchSourceBroker != rep.broker || !follower.inFetchSession {
			continue
		}
		thread := &s.net.fetchers[follower.fetcher]
		if thread.sessionEstablished && thread.lastFetchAt > f.LastFetchTime {
			f.OnFetch(thread.lastFetchAt, f.LogEnd, rep.log.endOffset, f.BrokerEpoch)
		}
	}
}

// flushIfDue syncs a leader's or follower's log after an append, once flush.messages records have
// accumulated since the last flush. The flush covers all of those records, not just the last batch
// (UnifiedLog.append, flush; LocalLog.unflushedMessages).
func (s *servers) flushIfDue(at sim.Time, rep *replica) sim.Time {
	log := &rep.log
	flushMessages := s.topicConfig[rep.topicIndex].FlushMessages
	if flushMessages == scenario.Unbounded || log.endOffset-log.flushedOffset < kafka.Offset(flushMessages) {
		return at
	}
	return s.flushLog(at, rep)
}
