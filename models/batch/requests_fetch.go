package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// Error codes of a fetch part (clients/.../common/protocol/Errors.java).
const (
	fetchOK uint8 = iota
	fetchNotLeader
	fetchUnknownEpoch
	fetchFencedEpoch
	fetchOutOfRange
	fetchDiverging
)

// wakeFetchers answers the parked follower fetches that have data now. Kafka
// does so after the request that brought the data has been answered
// (KafkaApis, tryCompleteActions).
func (w *requests) wakeFetchers(now sim.Time) {
	enough := w.plan.cluster.Config.ReplicaFetchMinBytes <= 1 && w.throttles == nil // any data is
	for _, f := range w.touched {
		s := &w.fetchers[f]
		if s.parked == noMessage || !enough && !w.hasData(f) {
			continue
		}
		id := s.parked
		s.parked = noMessage
		w.answerFetch(now, f, id)
	}
	w.touched = w.touched[:0]
}

// onFetch is a leader's broker taking a follower's fetch: what it asks for is
// what it has (ReplicaManager.fetchMessages, Partition.fetchRecords).
func (w *requests) onFetch(now sim.Time, id msgID) {
	m := &w.messages[id]
	f := m.fetcher
	s := &w.fetchers[f]
	if m.number != int64(s.session) {
		w.free(id) // its sender has given it up
		return
	}
	urgent := false
	for i := range m.parts {
		if refused := w.takeFetchPart(now, s, &w.messages[id].parts[i]); refused {
			urgent = true
		}
	}
	s = &w.fetchers[f]
	if !s.established {
		s.answerAcked, s.fetchAcked = 0, 0
	} else if s.answerSent > 0 {
		s.answerAcked += (min(now.Sub(s.answerSent), tcpDelayedAck) - s.answerAcked) / tcpSmoothing
	}
	s.lastFetch = now
	s.established = true
	if s.outOfISR > 0 {
		w.proposeFrom(now, f)
	}
	if urgent || w.hasData(f) {
		w.answerFetch(now, f, id)
	} else {
		config := &w.plan.cluster.Config
		s.parked = id
		s.parkedUntil = now.Add(config.ReplicaFetchWaitMax)
		if !s.timer {
			s.timer = true
			w.engine.Schedule(s.parkedUntil, evFetcherTimeout, sim.Entity(f), 0)
		}
	}
	w.wakeFetchers(now)
}

// takeFetchPart checks one partition of a fetch and moves the leader's view of
// the follower. It reports whether the request must be answered at once.
func (w *requests) takeFetchPart(now sim.Time, s *fetcher, p *part) bool {
	follower := &w.replicas[p.replica]
	follower.named = false // unless it may stay in the session
	r := w.replicaOn(p.partition, int(s.leader))
	if p.code = w.refusal(r, p.epoch); p.code != fetchOK {
		return true
	}
	rep := &w.replicas[r]
	if w.known(s.leader, p.partition).Absent.Has(follower.index) { // Partition.followerReplicaOrThrow
		p.code = fetchUnknownEpoch
		return true
	}
	verdict, d := rep.log.epochs.CheckFetch(p.lastEpoch, p.from, rep.log.start, rep.log.end)
	switch verdict {
	case replication.FetchDiverges:
		p.code, p.lastEpoch, p.to = fetchDiverging, d.Epoch, d.End
		p.position = rep.log.position(max(d.End, rep.log.start), rep.log.endPosition())
		return true
	case replication.FetchOutOfRange:
		rep.log.refuse(p)
		return true
	case replication.FetchInRange:
	}
	follower.named, follower.level = true, follower.level || p.from >= rep.hw
	known := &rep.leader.Followers[follower.index]
	first := known.LogEnd == replication.UnknownOffset
	before := known.LogEnd
	known.OnFetch(now, p.from, rep.log.end, w.fetchEpoch(s))
	if p.from < rep.log.end || rep.hw > follower.hw {
		w.addNews(p.replica)
	}
	if before != p.from || first {
		w.expand(now, r, follower.index)
		w.moveHW(now, r)
	}
	return false
}

// hasData says whether a fetch could be answered with replica.fetch.min.bytes of
// records now (DelayedFetch.tryComplete): each partition counts up to
// replica.fetch.max.bytes.
func (w *requests) hasData(f fetcherID) bool {
	config := &w.plan.cluster.Config
	s := &w.fetchers[f]
	missing := int64(config.ReplicaFetchMinBytes)
	for _, id := range s.news {
		if missing <= 0 {
			break
		}
		rep := &w.replicas[id]
		if !rep.news || rep.fetcher != f {
			continue
		}
		if lead := w.leaderReplica(s, rep); lead != nil && rep.named && !w.withholds(w.engine.Now(), lead, rep) {
			known := lead.leader.Followers[rep.index].LogEnd
			missing -= w.bytesFrom(lead, known, rep.log.endPosition(), min(missing, int64(config.ReplicaFetchMaxBytes)))
		}
	}
	return missing <= 0
}

// bytesFrom is how many bytes a leader's log holds from an offset on, counted up
// to limit; the hint is where the offset's batch may stand.
func (w *requests) bytesFrom(lead *replica, from kafka.Offset, hint, limit int64) int64 {
	if from == replication.UnknownOffset || from >= lead.log.end {
		return 0
	}
	if from < lead.log.start {
		return limit // deleted meanwhile: the error is answered at once
	}
	bytes := int64(0)
	for at := lead.log.position(from, hint); at < lead.log.endPosition() && bytes < limit; at++ {
		bytes += int64(w.batches[lead.log.at(at).batch].bytes)
	}
	return min(bytes, limit)
}

// leaderReplica is the replica that a follower's fetcher reads, or nil when that
// broker does not lead the partition in the follower's epoch.
func (w *requests) leaderReplica(s *fetcher, follower *replica) *replica {
	r := w.replicaOn(follower.partition, int(s.leader))
	if r < 0 {
		return nil
	}
	rep := &w.replicas[r]
	if rep.role != roleLeader || rep.epoch != follower.epoch {
		return nil
	}
	return rep
}

// answerFetch sends a follower what it may have: at most replica.fetch.max.bytes
// of a partition and replica.fetch.response.max.bytes in all, and the HW.
func (w *requests) answerFetch(now sim.Time, f fetcherID, id msgID) {
	s := &w.fetchers[f]
	m := &w.messages[id]
	config := &w.plan.cluster.Config
	kept := m.parts[:0]
	for i := range m.parts {
		if m.parts[i].code != fetchOK {
			kept = append(kept, m.parts[i])
		}
	}
	m.parts = kept
	m.entries = m.entries[:0]
	room := int64(config.ReplicaFetchResponseMax)
	total, throttled, ready := int64(0), int64(0), now
	for _, fid := range s.news {
		rep := &w.replicas[fid]
		if rep.fetcher != f || !rep.news {
			continue
		}
		lead := w.leaderReplica(s, rep)
		if lead == nil || !rep.named {
			rep.news = false
			continue
		}
		known := &lead.leader.Followers[rep.index]
		if known.LogEnd == replication.UnknownOffset {
			rep.news = false
			continue
		}
		if known.LogEnd < lead.log.start {
			rep.news = false
			m.parts = append(m.parts, part{partition: lead.partition, replica: fid, epoch: lead.epoch, from: known.LogEnd})
			lead.log.refuse(&m.parts[len(m.parts)-1])
			continue
		}
		n := w.copyEntries(m, fid, lead, known.LogEnd, w.roomFor(now, lead, rep, room-total))
		total += n
		throttled += n * int64(lead.throttled&throttledLeader)
		ready = max(ready, w.load(now, lead, m.entries[m.parts[len(m.parts)-1].low:]))
		if m.parts[len(m.parts)-1].to == lead.log.end {
			rep.news = false
		} else {
			w.followerOrder.add(fid, n > 0)
		}
	}
	s.news = w.followerOrder.finish(s.news)
	if throttled > 0 {
		w.throttles[s.leader].sent.Record(now, throttled)
	}
	bytes := 80 + 32*int64(len(m.parts)) + total
	w.reply(id, msgFetchReply, bytes, ready)
}

// roomFor is how many bytes a follower may get of one partition, in a response that has room for so many.
func (w *requests) roomFor(now sim.Time, lead, follower *replica, room int64) int64 {
	if w.withholds(now, lead, follower) {
		return 0
	}
	return min(int64(w.plan.cluster.Config.ReplicaFetchMaxBytes), room)
}

// refuse answers OFFSET_OUT_OF_RANGE: where the leader's log begins and ends, and
// the position of the one at which a follower would go on.
func (l *replicaLog) refuse(p *part) {
	p.code, p.start, p.to, p.position = fetchOutOfRange, l.start, l.end, l.first
	if p.from > l.end {
		p.position = l.endPosition()
	}
}

// copyEntries adds one partition's data to a response: whole batches, at least
// one while the response has room.
func (w *requests) copyEntries(m *message, fid replicaID, lead *replica, from kafka.Offset, limit int64) int64 {
	log := &lead.log
	p := part{
		partition: lead.partition, replica: fid, from: from, to: from, hw: lead.leader.HW,
		epoch: lead.epoch, low: int32(len(m.entries)), start: log.start,
	}
	hint := w.replicas[fid].log.endPosition()
	bytes := int64(0)
	for at := log.position(from, hint); at < log.endPosition() && limit > 0; at++ {
		e := log.at(at)
		size := int64(w.batches[e.batch].bytes)
		if bytes > 0 && bytes+size > limit {
			break
		}
		bytes += size
		m.entries = append(m.entries, *e)
		p.to = log.next(at)
	}
	p.position = log.position(from, hint)
	p.high = int32(len(m.entries))
	m.parts = append(m.parts, p)
	return bytes
}

// onFetcherTimeout answers a parked fetch whose wait is over.
func (w *requests) onFetcherTimeout(now sim.Time, f fetcherID) {
	s := &w.fetchers[f]
	s.timer = false
	if s.parked == noMessage {
		return
	}
	if s.parkedUntil > now {
		s.timer = true
		w.engine.Schedule(s.parkedUntil, evFetcherTimeout, sim.Entity(f), 0)
		return
	}
	id := s.parked
	s.parked = noMessage
	w.answerFetch(now, f, id)
}

// onFetchReply is a follower's broker applying what it fetched
// (AbstractFetcherThread.processFetchRequest).
//
// A partition that truncates at its first fetch after a back-off backs off once
// more: updateFetchOffsetAndMaybeMarkTruncationComplete builds its state anew with
// the delay of the old one, and a PartitionFetchState counts its delay from when it
// is built. Seen in a broker's log: the truncation a second after the new leader,
// the next HW another second later.
func (w *requests) onFetchReply(now sim.Time, id msgID) {
	m := &w.messages[id]
	f := m.fetcher
	s := &w.fetchers[f]
	if m.number != int64(s.session) {
		w.free(id)
		return
	}
	s.inFlight = false
	done := now
	for i := range m.parts {
		p := &m.parts[i]
		rep := &w.replicas[p.replica]
		if rep.fetcher != f || rep.epoch != p.epoch || rep.role != roleFollower {
			continue
		}
		switch p.code {
		case fetchOK:
			rep.backed = false
			done = max(done, w.appendFollower(now, p.replica, m, p))
		case fetchDiverging:
			cut := rep.log.epochs.TruncationOffset(replication.Divergence{Epoch: p.lastEpoch, End: p.to}, rep.log.end)
			w.truncate(p.replica, cut, p.position)
			if rep.backed {
				w.delayReplica(now, p.replica)
			} else {
				w.askFor(p.replica)
			}
		case fetchOutOfRange:
			rep.backed = false
			w.outOfRange(p.replica, p.start, p.to, p.position)
			w.askFor(p.replica)
		case fetchFencedEpoch:
			w.removeFromFetcher(now, p.replica) // waits for the metadata of the new epoch
		default:
			w.delayReplica(now, p.replica)
		}
	}
	w.free(id)
	if done > now {
		s.busy = done
		w.engine.Schedule(done, evFetcher, sim.Entity(f), 0)
		return
	}
	w.tryFetch(now, f)
}

// appendFollower appends fetched batches and takes over the HW.
func (w *requests) appendFollower(now sim.Time, r replicaID, m *message, p *part) sim.Time {
	rep := &w.replicas[r]
	done := now
	if rep.log.start == rep.log.end && p.low < p.high && p.from == rep.log.end {
		// An empty log may begin in the middle of what the leader has as one batch:
		// it is begun anew where that batch begins
		// (Partition.appendRecordsToFollowerOrFutureReplica, truncateFullyAndStartAt).
		p.from = min(p.from, m.entries[p.low].base)
		rep.log.reset(p.from, p.position)
	}
	if p.from == rep.log.end && (p.from == p.start || rep.log.start == rep.log.end) {
		// The leader has deleted everything before, or the follower has: nobody can have
		// told where the logs differed there, and positions are counted as the leader
		// counts them.
		rep.log.first += p.position - rep.log.endPosition()
	}
	if p.from != rep.log.end || p.position != rep.log.endPosition() {
		w.violate("%s: broker %d, whose log ends at %d, was sent what follows %d", w.partitionName(rep.partition), rep.broker+1, rep.log.end, p.from)
		return done
	}
	if p.low < p.high {
		bytes := int64(0)
		for _, e := range m.entries[p.low:p.high] {
			b := &w.batches[e.batch]
			w.rollIfDue(now, rep, b)
			w.brokers[rep.broker].disk += int64(b.bytes)
			rep.log.append(e.epoch, e.batch, b.count, int64(b.bytes), w.brokers[rep.broker].disk)
			bytes += int64(b.bytes)
		}
		w.tellCopy(now, rep, p.from)
		if rep.level = rep.log.end >= p.hw; rep.throttled&throttledFollower != 0 {
			w.throttles[rep.broker].taken.Record(now, bytes)
		}
		if bytes > 0 {
			done = w.machines.Append(int(rep.broker), now, bytes)
			done = w.flushIfDue(done, rep)
			w.askFor(r)
		}
	}
	rep.hw = max(rep.log.start, min(rep.log.end, p.hw))
	if p.start > rep.log.start {
		w.raiseStart(rep, p.start)
	}
	return done
}
