package batch

import (
	"cmp"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
)

// onConsumeReply is a member taking fetched data.
func (w *readers) onConsumeReply(now sim.Time, id msgID) {
	msg := &w.messages[id]
	i := w.memberOf(msg.to)
	b := msg.from
	m := &w.consumers.members[i]
	s := &m.sources[b]
	if m.down || msg.number != s.session || !s.inFlight {
		w.free(id)
		return
	}
	s.inFlight = false
	s.peer.used = now
	m.java.answered(b)
	if msg.throttle > 0 {
		s.retryAt = now.Add(msg.throttle)
		w.engine.Schedule(s.retryAt, evSourceRetry, m.node, int64(b))
	}
	msg.open = 1 // ours, while we look
	var heard fetched
	for k := range msg.parts {
		p := &msg.parts[k]
		at := m.slot[p.flat]
		if at < 0 || m.owned[at].life != p.pid {
			continue
		}
		o := &m.owned[at]
		if o.asked != b {
			continue // it moved, and another broker was asked
		}
		o.asked = -1
		heard.asked++
		w.takeFetched(now, id, int32(k), o, &heard)
	}
	w.freeChunk(chunk{message: id})
	if heard.refresh {
		w.wantMetadata(now, i, refreshNow)
	}
	// An error is the partition's own affair: its broker is asked again at once, also for
	// it, until metadata says otherwise (FetchCollector.handleInitializeErrors). Only
	// where every partition of an answer has failed does kgo pause (source.go fetch,
	// allErrsStripped).
	if m.franzGo() && heard.failed > 0 && heard.failed == heard.asked {
		w.backOffSource(now, i, b)
	} else {
		m.sources[b].failures = 0
	}
	if heard.data && m.polling {
		w.pollNow(now, i)
		return
	}
	w.tryConsume(now, i)
}

// A fetched is what a member hears in one answer to a fetch.
type fetched struct {
	asked, failed int  // partitions that it was asked for, and those of them that failed
	data          bool // there is something to hand out
	refresh       bool // newer metadata is needed
}

// takeFetched takes what an answer has of one partition that the member owns.
func (w *readers) takeFetched(now sim.Time, id msgID, k int32, o *ownedPartition, heard *fetched) {
	i := w.memberOf(w.messages[id].to)
	m := &w.consumers.members[i]
	p := &w.messages[id].parts[k]
	if p.code == fetchOK {
		w.meter.heard(m.group, o.flat, now, w.observed.warmupEnds)
	}
	switch {
	case p.code == fetchOK && p.to == 1 && p.high == p.low:
		w.resolved(now, i, o, p)
	case p.code == fetchOK:
		if p.high > p.low {
			w.buffer(now, i, o, id, k)
			heard.data = true
		}
	case p.code == fetchDiverging:
		w.truncatedPosition(now, i, o, p)
	case p.code == fetchOutOfRange:
		w.overtaken(now, i, o, p)
	case p.from < 0: // a position that nobody has found yet
		w.positionLater(now, i, o)
		heard.refresh = true
	default:
		m.refused(o, p, heard)
	}
}

// buffer queues one partition's data of a reply.
func (w *readers) buffer(now sim.Time, i memberID, o *ownedPartition, id msgID, k int32) {
	m := &w.consumers.members[i]
	msg := &w.messages[id]
	p := &msg.parts[k]
	w.tellFetch(now, i, msg.from, p)
	msg.open++
	m.buffered = append(m.buffered, chunk{message: id, part: k, entry: p.low, record: -1, flat: o.flat, life: o.life})
	o.buffered++
	o.position = p.position
	o.lastEpoch = msg.entries[p.high-1].epoch
	o.fetch = p.to
	g := &w.consumers.groups[m.group]
	if since := g.stoppedAt[o.flat]; since != sim.Never {
		w.noteRebalancePause(m.group, o.flat, since, now)
		g.stoppedAt[o.flat] = sim.Never
	}
}

// refused is a broker that does not serve a partition to the member. kgo has a position
// that is fenced validated, with newer metadata, before it is fetched from again
// (source.go handleReqResp); the leader that the answer names it takes over with
// NOT_LEADER_OR_FOLLOWER only, which no reader hears. Java takes it over
// (Metadata.updatePartitionLeadership).
func (m *memberState) refused(o *ownedPartition, p *part, heard *fetched) {
	switch {
	case !m.franzGo():
		if p.leader > 0 && p.epoch > m.epoch[p.flat] {
			m.leader[p.flat], m.epoch[p.flat] = nodeID(p.leader)-1, p.epoch
		}
		heard.refresh = heard.refresh || p.code != fetchUnknownEpoch
		return
	case p.code == fetchFencedEpoch:
		o.mustValidate()
	default:
		heard.failed++
	}
	heard.refresh = true
}

// enterPoll is the application calling poll.
func (w *readers) enterPoll(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if m.down {
		return
	}
	if m.stop != notStopping {
		w.up.closeMember(now, i)
		return
	}
	if m.backsOff(now) {
		m.sleep(&w.engine)
		return
	}
	m.processing = false
	m.polling = true
	w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnPoll(now, out)
	})
	if m = &w.consumers.members[i]; m.processing { // a revocation with nothing to commit has already resumed polling
		return
	}
	w.autoCommit(now, i)
	if m.head < len(m.buffered) {
		w.pollNow(now, i)
		return
	}
	w.tryConsume(now, i)
}

// autoCommit is the client's automatic commit of processed positions: Java's at a
// poll when the interval is over (ConsumerCoordinator.maybeAutoCommitOffsetsAsync),
// an empty one included, kgo's by its own timer (evCommitDue). A poll without a coordinator
// does not get that far (ConsumerCoordinator.poll), so that the commit stays due.
func (w *readers) autoCommit(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if m.config.Commit != scenarios.CommitAfterProcessing || m.config.Client != scenarios.Java || now < m.commitDue() || m.coordinator < 0 {
		return
	}
	m.commitAt = now.Add(m.config.Config.AutoCommitInterval)
	unanswered := m.auto.ticket
	m.auto.ticket = cmp.Or(w.commitPositions(now, i, false), unanswered)
}

// commitDue is when a Java member's interval is over. Each rebalance begins it anew
// (ConsumerCoordinator.onJoinComplete), so that the members of a group commit together.
func (m *memberState) commitDue() sim.Time {
	if joined := m.machine.Joined(); joined > sim.Time(prologue) {
		return max(m.commitAt, joined.Add(m.config.Config.AutoCommitInterval))
	}
	return m.commitAt
}

// pollNow hands the application what is buffered, at most max.poll.records, and
// lets it work.
func (w *readers) pollNow(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if w.full(m) {
		return
	}
	m.polled = m.polled[:0]
	limit := m.config.Config.MaxPollRecords
	for m.head < len(m.buffered) && int64(len(m.polled)) < limit {
		c := &m.buffered[m.head]
		at := m.slot[c.flat]
		if at < 0 || m.owned[at].life != c.life || m.owned[at].stopped {
			w.freeChunk(*c)
			m.head++
			continue
		}
		if w.take(m, c, &m.owned[at], limit) {
			m.owned[at].buffered--
			w.freeChunk(*c)
			m.head++
		}
	}
	if m.head == len(m.buffered) {
		m.buffered, m.head = m.buffered[:0], 0
	} else if m.head > 64 && m.head > len(m.buffered)/2 {
		n := copy(m.buffered, m.buffered[m.head:])
		m.buffered, m.head = m.buffered[:n], 0
	}
	if len(m.polled) == 0 {
		w.tryConsume(now, i)
		return
	}
	w.tellPoll(now, i)
	m.polling, m.processing = false, true
	first := m.config.Delivery == scenarios.AtMostOnce
	if m.workFrom = sim.Never; !first {
		w.beginWork(now, i)
	}
	w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnProcessing(now, out)
	})
	if m = &w.consumers.members[i]; first {
		w.up.commitFirst(now, i)
	} else if m.config.Commit == scenarios.CommitBeforeProcessing {
		w.commitPositions(now, i, false)
	}
	w.consumers.members[i].handing = true
	w.tryConsume(now, i)
	w.consumers.members[i].handing = false
}

// take moves records of a chunk into the application's hands and reports whether
// the chunk is used up. Records before the position (a fetch answers whole
// batches) are skipped, as clients do.
func (w *readers) take(m *memberState, c *chunk, o *ownedPartition, limit int64) bool {
	msg := &w.messages[c.message]
	p := &msg.parts[c.part]
	for c.entry < p.high {
		e := &msg.entries[c.entry]
		batch := &w.batches[e.batch]
		if batch.aborted && m.config.Config.ReadCommitted {
			w.passAborted(m, o, e.base+kafka.Offset(batch.count))
			c.entry++
			continue
		}
		if c.record < 0 {
			c.record, c.index = batch.first, 0
		}
		for c.index < batch.count && c.record >= 0 {
			offset := e.base + kafka.Offset(c.index)
			if offset >= o.taken {
				if int64(len(m.polled)) >= limit {
					return false
				}
				m.polled = append(m.polled, polledRecord{record: c.record, flat: c.flat, offset: offset, batch: e.batch, life: o.life})
				o.taken, o.takenEpoch, o.last = offset+1, e.epoch, c.record
			}
			c.record = w.records[c.record].next
			c.index++
		}
		o.taken = max(o.taken, e.base+kafka.Offset(batch.count))
		c.entry++
		c.record = -1
	}
	return true
}

// onPollDone is the end of the work on a poll.
func (w *readers) onPollDone(now sim.Time, i memberID, polls int64) {
	m := &w.consumers.members[i]
	if m.down || m.polls != polls || !m.processing {
		return
	}
	if m.sleeps() {
		if m.wake() {
			w.tellPoll(now, i)
			w.beginWork(now, i)
			return
		}
	} else {
		w.forward(now, i)
		if m.config.Processing.Failing.Sleeps() {
			w.up.planBackoff(now, i)
		}
		w.deliver(now, i)
	}
	if len(m.backoff.rest) > 0 && !m.failed {
		m.sleep(&w.engine)
		return
	}
	if m.failed {
		w.goBack(m)
	} else if m.config.Processing.Failing != nil {
		w.up.seekBack(now, i)
	}
	if m.exactlyOnce() {
		if m.due {
			w.up.commitWork(now, i)
			return
		}
	} else if m.config.Commit == scenarios.CommitAfterEachPoll {
		if ticket := w.commitPositions(now, i, true); ticket != 0 {
			m.committing = ticket
			return
		}
	}
	w.enterPoll(now, i)
}

// deliver accounts for the records of a poll that are processed by now, and moves
// the positions behind them; before the poll is done they stop at the first record
// of each partition that is not.
func (w *readers) deliver(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	m.before = m.doneBy(now)
	if m.config.Processing.Failing != nil {
		w.up.setAside(now, i)
	}
	for k := range m.owned {
		o := &m.owned[k]
		if o.done < o.taken && o.done != positionUnknown {
			o.done = o.taken
		}
	}
	for k := range m.polled {
		r := &m.polled[k]
		if at := m.workFrom.Add(r.done); at <= now {
			if !m.exactlyOnce() {
				w.tellRead(at, i, r)
				w.noteProcessed(at, m.group, r)
			} else if m.stillOwns(r) {
				m.uncertain = append(m.uncertain, *r)
			}
		} else if at := m.slot[r.flat]; at >= 0 {
			m.owned[at].done = min(m.owned[at].done, r.offset)
		}
	}
	g := &w.consumers.groups[m.group]
	for k := range m.polled {
		r := &m.polled[k]
		if at := m.slot[r.flat]; at >= 0 && g.owner[r.flat] == i {
			g.processed[r.flat] = max(g.processed[r.flat], m.owned[at].done)
		}
	}
	m.polled = m.polled[:0]
	m.processing = false
	w.tellPollEnd(now, i)
}
