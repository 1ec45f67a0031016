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
func (s *servers) wakeFetchers(now sim.Time) {
	enough := s.plan.cluster.Config.ReplicaFetchMinBytes <= 1 && s.throttles == nil // any data is
	for _, f := range s.touched {
		thread := &s.net.fetchers[f]
		if thread.parked == noMessage || !enough && !s.hasData(f) {
			continue
		}
		id := thread.parked
		thread.parked = noMessage
		s.answerFetch(now, f, id)
	}
	s.touched = s.touched[:0]
}

// onFetch is a leader's broker taking a follower's fetch: what it asks for is
// what it has (ReplicaManager.fetchMessages, Partition.fetchRecords).
func (s *servers) onFetch(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	f := m.fetcher
	thread := &s.net.fetchers[f]
	if m.number != int64(thread.session) {
		s.net.free(id) // its sender has given it up
		return
	}
	urgent := false
	for i := range m.parts {
		if refused := s.takeFetchPart(now, thread, &s.net.messages[id].parts[i]); refused {
			urgent = true
		}
	}
	thread = &s.net.fetchers[f]
	if !thread.established {
		thread.answerAcked, thread.fetchAcked = 0, 0
	} else if thread.answerSent > 0 {
		thread.answerAcked += (min(now.Sub(thread.answerSent), tcpDelayedAck) - thread.answerAcked) / tcpSmoothing
	}
	thread.lastFetch = now
	thread.established = true
	if thread.outOfISR > 0 {
		s.proposeFrom(now, f)
	}
	if urgent || s.hasData(f) {
		s.answerFetch(now, f, id)
	} else {
		config := &s.plan.cluster.Config
		thread.parked = id
		thread.parkedUntil = now.Add(config.ReplicaFetchWaitMax)
		if !thread.timer {
			thread.timer = true
			s.engine.Schedule(thread.parkedUntil, evFetcherTimeout, sim.Entity(f), 0)
		}
	}
	s.wakeFetchers(now)
}

// takeFetchPart checks one partition of a fetch and moves the leader's view of
// the follower. It reports whether the request must be answered at once.
func (s *servers) takeFetchPart(now sim.Time, thread *fetcher, p *part) bool {
	follower := &s.cluster.replicas[p.replica]
	follower.named = false // unless it may stay in the session
	r := s.cluster.replicaOn(p.partition, int(thread.leader))
	if p.code = s.refusal(r, p.epoch); p.code != fetchOK {
		return true
	}
	rep := &s.cluster.replicas[r]
	if s.cluster.known(thread.leader, p.partition).Absent.Has(follower.index) { // Partition.followerReplicaOrThrow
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
	known.OnFetch(now, p.from, rep.log.end, s.fetchEpoch(thread))
	if p.from < rep.log.end || rep.hw > follower.hw {
		s.addNews(p.replica)
	}
	if before != p.from || first {
		s.expand(now, r, follower.index)
		s.moveHW(now, r)
	}
	return false
}

// hasData says whether a fetch could be answered with replica.fetch.min.bytes of
// records now (DelayedFetch.tryComplete): each partition counts up to
// replica.fetch.max.bytes.
func (s *servers) hasData(f fetcherID) bool {
	config := &s.plan.cluster.Config
	thread := &s.net.fetchers[f]
	missing := int64(config.ReplicaFetchMinBytes)
	for _, id := range thread.news {
		if missing <= 0 {
			break
		}
		rep := &s.cluster.replicas[id]
		if !rep.news || rep.fetcher != f {
			continue
		}
		if lead := s.leaderReplica(thread, rep); lead != nil && rep.named && !s.withholds(s.engine.Now(), lead, rep) {
			known := lead.leader.Followers[rep.index].LogEnd
			missing -= s.bytesFrom(lead, known, rep.log.endPosition(), min(missing, int64(config.ReplicaFetchMaxBytes)))
		}
	}
	return missing <= 0
}

// bytesFrom is how many bytes a leader's log holds from an offset on, counted up
// to limit; the hint is where the offset's batch may stand.
func (s *servers) bytesFrom(lead *replica, from kafka.Offset, hint, limit int64) int64 {
	if from == replication.UnknownOffset || from >= lead.log.end {
		return 0
	}
	if from < lead.log.start {
		return limit // deleted meanwhile: the error is answered at once
	}
	bytes := int64(0)
	for at := lead.log.position(from, hint); at < lead.log.endPosition() && bytes < limit; at++ {
		bytes += int64(s.cluster.batches[lead.log.at(at).batch].bytes)
	}
	return min(bytes, limit)
}

// leaderReplica is the replica that a follower's fetcher reads, or nil when that
// broker does not lead the partition in the follower's epoch.
func (s *servers) leaderReplica(thread *fetcher, follower *replica) *replica {
	r := s.cluster.replicaOn(follower.partition, int(thread.leader))
	if r < 0 {
		return nil
	}
	rep := &s.cluster.replicas[r]
	if rep.role != roleLeader || rep.epoch != follower.epoch {
		return nil
	}
	return rep
}

// answerFetch sends a follower what it may have: at most replica.fetch.max.bytes
// of a partition and replica.fetch.response.max.bytes in all, and the HW.
func (s *servers) answerFetch(now sim.Time, f fetcherID, id msgID) {
	thread := &s.net.fetchers[f]
	m := &s.net.messages[id]
	config := &s.plan.cluster.Config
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
	for _, fid := range thread.news {
		rep := &s.cluster.replicas[fid]
		if rep.fetcher != f || !rep.news {
			continue
		}
		lead := s.leaderReplica(thread, rep)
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
		n := s.copyEntries(m, fid, lead, known.LogEnd, s.roomFor(now, lead, rep, room-total))
		total += n
		throttled += n * int64(lead.throttled&throttledLeader)
		ready = max(ready, s.load(now, lead, m.entries[m.parts[len(m.parts)-1].low:]))
		if m.parts[len(m.parts)-1].to == lead.log.end {
			rep.news = false
		} else {
			s.followerOrder.add(fid, n > 0)
		}
	}
	thread.news = s.followerOrder.finish(thread.news)
	if throttled > 0 {
		s.throttles[thread.leader].sent.Record(now, throttled)
	}
	bytes := 80 + 32*int64(len(m.parts)) + total
	s.net.reply(id, msgFetchReply, bytes, ready)
}

// roomFor is how many bytes a follower may get of one partition, in a response that has room for so many.
func (s *servers) roomFor(now sim.Time, lead, follower *replica, room int64) int64 {
	if s.withholds(now, lead, follower) {
		return 0
	}
	return min(int64(s.plan.cluster.Config.ReplicaFetchMaxBytes), room)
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
func (s *servers) copyEntries(m *message, fid replicaID, lead *replica, from kafka.Offset, limit int64) int64 {
	log := &lead.log
	p := part{
		partition: lead.partition, replica: fid, from: from, to: from, hw: lead.leader.HW,
		epoch: lead.epoch, low: int32(len(m.entries)), start: log.start,
	}
	hint := s.cluster.replicas[fid].log.endPosition()
	bytes := int64(0)
	for at := log.position(from, hint); at < log.endPosition() && limit > 0; at++ {
		e := log.at(at)
		size := int64(s.cluster.batches[e.batch].bytes)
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
func (s *servers) onFetcherTimeout(now sim.Time, f fetcherID) {
	thread := &s.net.fetchers[f]
	thread.timer = false
	if thread.parked == noMessage {
		return
	}
	if thread.parkedUntil > now {
		thread.timer = true
		s.engine.Schedule(thread.parkedUntil, evFetcherTimeout, sim.Entity(f), 0)
		return
	}
	id := thread.parked
	thread.parked = noMessage
	s.answerFetch(now, f, id)
}

// onFetchReply is a follower's broker applying what it fetched
// (AbstractFetcherThread.processFetchRequest).
//
// A partition that truncates at its first fetch after a back-off backs off once
// more: updateFetchOffsetAndMaybeMarkTruncationComplete builds its state anew with
// the delay of the old one, and a PartitionFetchState counts its delay from when it
// is built. Seen in a broker's log: the truncation a second after the new leader,
// the next HW another second later.
func (s *servers) onFetchReply(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	f := m.fetcher
	thread := &s.net.fetchers[f]
	if m.number != int64(thread.session) {
		s.net.free(id)
		return
	}
	thread.inFlight = false
	done := now
	for i := range m.parts {
		p := &m.parts[i]
		rep := &s.cluster.replicas[p.replica]
		if rep.fetcher != f || rep.epoch != p.epoch || rep.role != roleFollower {
			continue
		}
		switch p.code {
		case fetchOK:
			rep.backed = false
			done = max(done, s.appendFollower(now, p.replica, m, p))
		case fetchDiverging:
			cut := rep.log.epochs.TruncationOffset(replication.Divergence{Epoch: p.lastEpoch, End: p.to}, rep.log.end)
			s.truncate(p.replica, cut, p.position)
			if rep.backed {
				s.delayReplica(now, p.replica)
			} else {
				s.askFor(p.replica)
			}
		case fetchOutOfRange:
			rep.backed = false
			s.outOfRange(p.replica, p.start, p.to, p.position)
			s.askFor(p.replica)
		case fetchFencedEpoch:
			s.removeFromFetcher(now, p.replica) // waits for the metadata of the new epoch
		default:
			s.delayReplica(now, p.replica)
		}
	}
	s.net.free(id)
	if done > now {
		thread.busy = done
		s.engine.Schedule(done, evFetcher, sim.Entity(f), 0)
		return
	}
	s.tryFetch(now, f)
}

// appendFollower appends fetched batches and takes over the HW.
func (s *servers) appendFollower(now sim.Time, r replicaID, m *message, p *part) sim.Time {
	rep := &s.cluster.replicas[r]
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
		s.violate("%s: broker %d, whose log ends at %d, was sent what follows %d", s.partitionName(rep.partition), rep.broker+1, rep.log.end, p.from)
		return done
	}
	if p.low < p.high {
		bytes := int64(0)
		for _, e := range m.entries[p.low:p.high] {
			b := &s.cluster.batches[e.batch]
			s.rollIfDue(now, rep, b)
			s.net.brokers[rep.broker].disk += int64(b.bytes)
			rep.log.append(e.epoch, e.batch, b.count, int64(b.bytes), s.net.brokers[rep.broker].disk)
			bytes += int64(b.bytes)
		}
		s.tellCopy(now, rep, p.from)
		if rep.level = rep.log.end >= p.hw; rep.throttled&throttledFollower != 0 {
			s.throttles[rep.broker].taken.Record(now, bytes)
		}
		if bytes > 0 {
			done = s.net.machines.Append(int(rep.broker), now, bytes)
			done = s.flushIfDue(done, rep)
			s.askFor(r)
		}
	}
	rep.hw = max(rep.log.start, min(rep.log.end, p.hw))
	if p.start > rep.log.start {
		s.raiseStart(rep, p.start)
	}
	return done
}
