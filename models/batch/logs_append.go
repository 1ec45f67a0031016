package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
)

// appendLeader appends a batch to a leader's log and tells who waits for it. It
// returns when the page cache has taken it.
func (w *logs) appendLeader(now sim.Time, r replicaID, id batchID) sim.Time {
	rep := &w.replicas[r]
	batch := &w.batches[id]
	if batch.appended == 0 {
		batch.at = now
		w.arriveLate(now, batch)
	}
	batch.again = now
	w.beforeAppend(rep)
	w.rollIfDue(now, rep, batch)
	w.brokers[rep.broker].disk += int64(batch.bytes)
	rep.log.append(rep.epoch, id, batch.count, int64(batch.bytes), w.brokers[rep.broker].disk)
	w.scraper.appended(rep.partition, batch.count)
	if batch.appended < 255 {
		batch.appended++
	}
	done := w.machines.Append(int(rep.broker), now, int64(batch.bytes))
	done = w.flushIfDue(done, rep)
	for i := range rep.leader.Followers {
		if kafka.ReplicaIndex(i) != rep.index {
			w.tellFollower(r, i, true)
		}
	}
	w.moveHW(now, r)
	return done
}

// arriveLate lets copies that could not be written for a while be as old as they have been there: who reads them was
// not behind.
func (w *logs) arriveLate(now sim.Time, batch *batchState) {
	const late = time.Second
	if batch.producer < 0 || w.plan.producers[batch.producer].member < 0 {
		return
	}
	for r := batch.first; r >= 0; r = w.records[r].next {
		if at := &w.records[r].at; now.Sub(*at) > late {
			*at = now
		}
	}
}

// beforeAppend settles what the leader knows of followers that have everything:
// each of their fetches since then found them caught up, without an event of its
// own (replication.Follower.OnFetch at the log end).
func (w *logs) beforeAppend(rep *replica) {
	base := w.plan.partitions[rep.partition].replica
	for i := range rep.leader.Followers {
		if kafka.ReplicaIndex(i) == rep.index {
			continue
		}
		f := &rep.leader.Followers[i]
		if f.LogEnd != rep.log.end {
			continue
		}
		follower := &w.replicas[base+i]
		if follower.fetcher < 0 || follower.source != rep.broker || !follower.named {
			continue
		}
		if s := &w.fetchers[follower.fetcher]; s.established && s.lastFetch > f.LastFetch {
			f.OnFetch(s.lastFetch, f.LogEnd, rep.log.end, f.BrokerEpoch)
		}
	}
}

// flushIfDue syncs a log after an append, on leaders and followers alike, once
// flush.messages records have come since its last flush: all of them, and not only the
// last batch (UnifiedLog.append, flush; LocalLog.unflushedMessages).
func (w *logs) flushIfDue(at sim.Time, rep *replica) sim.Time {
	log := &rep.log
	every := w.topicConfig[w.plan.partitions[rep.partition].topic].FlushMessages
	if every == scenarios.Unbounded || log.end-log.flushed < kafka.Offset(every) {
		return at
	}
	return w.flush(at, rep)
}
