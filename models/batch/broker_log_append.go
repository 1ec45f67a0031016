package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// appendLeader appends a batch to a leader's log and tells who waits for it. It
// returns when the page cache has taken it.
func (s *servers) appendLeader(now sim.Time, r replicaID, id batchID) sim.Time {
	rep := &s.cluster.replicas[r]
	batch := &s.cluster.batches[id]
	if batch.appended == 0 {
		batch.at = now
		s.arriveLate(now, batch)
	}
	batch.again = now
	s.beforeAppend(rep)
	s.rollIfDue(now, rep, batch)
	s.net.brokers[rep.broker].disk += int64(batch.bytes)
	rep.log.append(rep.epoch, id, batch.count, int64(batch.bytes), s.net.brokers[rep.broker].disk)
	s.scraper.appended(rep.partition, batch.count)
	if batch.appended < 255 {
		batch.appended++
	}
	done := s.net.machines.Append(int(rep.broker), now, int64(batch.bytes))
	done = s.flushIfDue(done, rep)
	for i := range rep.leader.Followers {
		if kafka.ReplicaIndex(i) != rep.index {
			s.tellFollower(r, i, true)
		}
	}
	s.moveHW(now, r)
	return done
}

// arriveLate lets copies that could not be written for a while be as old as they have been there: who reads them was
// not behind.
func (s *servers) arriveLate(now sim.Time, batch *batchState) {
	const late = time.Second
	if batch.producer < 0 || s.plan.producers[batch.producer].member < 0 {
		return
	}
	for r := batch.first; r >= 0; r = s.cluster.records[r].next {
		if at := &s.cluster.records[r].at; now.Sub(*at) > late {
			*at = now
		}
	}
}

// beforeAppend settles what the leader knows of followers that have everything:
// each of their fetches since then found them caught up, without an event of its
// own (replication.Follower.OnFetch at the log end).
func (s *servers) beforeAppend(rep *replica) {
	base := s.plan.partitions[rep.partition].replica
	for i := range rep.leader.Followers {
		if kafka.ReplicaIndex(i) == rep.index {
			continue
		}
		f := &rep.leader.Followers[i]
		if f.LogEnd != rep.log.end {
			continue
		}
		follower := &s.cluster.replicas[base+i]
		if follower.fetcher < 0 || follower.source != rep.broker || !follower.named {
			continue
		}
		if thread := &s.net.fetchers[follower.fetcher]; thread.established && thread.lastFetch > f.LastFetch {
			f.OnFetch(thread.lastFetch, f.LogEnd, rep.log.end, f.BrokerEpoch)
		}
	}
}

// flushIfDue syncs a log after an append, on leaders and followers alike, once
// flush.messages records have come since its last flush: all of them, and not only the
// last batch (UnifiedLog.append, flush; LocalLog.unflushedMessages).
func (s *servers) flushIfDue(at sim.Time, rep *replica) sim.Time {
	log := &rep.log
	every := s.topicConfig[s.plan.partitions[rep.partition].topic].FlushMessages
	if every == scenario.Unbounded || log.end-log.flushed < kafka.Offset(every) {
		return at
	}
	return s.flush(at, rep)
}
