package batch

import (
	"cmp"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// onConsumeReply is a member taking fetched data.
func (cl *clients) onConsumeReply(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i := cl.memberOf(msg.to)
	b := msg.from
	m := &cl.cluster.consumers.members[i]
	s := &m.sources[b]
	if m.down || msg.number != s.session || !s.inFlight {
		cl.net.free(id)
		return
	}
	s.inFlight = false
	s.peer.used = now
	m.java.answered(b)
	if msg.throttle > 0 {
		s.retryAt = now.Add(msg.throttle)
		cl.engine.Schedule(s.retryAt, evSourceRetry, m.node, int64(b))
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
		cl.takeFetched(now, id, int32(k), o, &heard)
	}
	cl.freeChunk(chunk{message: id})
	if heard.refresh {
		cl.wantMetadata(now, i, refreshNow)
	}
	// An error is the partition's own affair: its broker is asked again at once, also for
	// it, until metadata says otherwise (FetchCollector.handleInitializeErrors). Only
	// where every partition of an answer has failed does kgo pause (source.go fetch,
	// allErrsStripped).
	if m.franzGo() && heard.failed > 0 && heard.failed == heard.asked {
		cl.backOffSource(now, i, b)
	} else {
		m.sources[b].failures = 0
	}
	if heard.data && m.polling {
		cl.pollNow(now, i)
		return
	}
	cl.tryConsume(now, i)
}

// A fetched is what a member hears in one answer to a fetch.
type fetched struct {
	asked, failed int  // partitions that it was asked for, and those of them that failed
	data          bool // there is something to hand out
	refresh       bool // newer metadata is needed
}

// takeFetched takes what an answer has of one partition that the member owns.
func (cl *clients) takeFetched(now sim.Time, id msgID, k int32, o *ownedPartition, heard *fetched) {
	i := cl.memberOf(cl.net.messages[id].to)
	m := &cl.cluster.consumers.members[i]
	p := &cl.net.messages[id].parts[k]
	if p.code == fetchOK {
		cl.meter.heard(m.group, o.flat, now, cl.cluster.observed.warmupEnds)
	}
	switch {
	case p.code == fetchOK && p.to == 1 && p.high == p.low:
		cl.resolved(now, i, o, p)
	case p.code == fetchOK:
		if p.high > p.low {
			cl.buffer(now, i, o, id, k)
			heard.data = true
		}
	case p.code == fetchDiverging:
		cl.truncatedPosition(now, i, o, p)
	case p.code == fetchOutOfRange:
		cl.overtaken(now, i, o, p)
	case p.from < 0: // a position that nobody has found yet
		cl.positionLater(now, i, o)
		heard.refresh = true
	default:
		m.refused(o, p, heard)
	}
}

// buffer queues one partition's data of a reply.
func (cl *clients) buffer(now sim.Time, i memberID, o *ownedPartition, id msgID, k int32) {
	m := &cl.cluster.consumers.members[i]
	msg := &cl.net.messages[id]
	p := &msg.parts[k]
	cl.tellFetch(now, i, msg.from, p)
	msg.open++
	m.buffered = append(m.buffered, chunk{message: id, part: k, entry: p.low, record: -1, flat: o.flat, life: o.life})
	o.buffered++
	o.position = p.position
	o.lastEpoch = msg.entries[p.high-1].epoch
	o.fetch = p.to
	g := &cl.cluster.consumers.groups[m.group]
	if since := g.stoppedAt[o.flat]; since != sim.Never {
		cl.cluster.noteRebalancePause(m.group, o.flat, since, now)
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
func (cl *clients) enterPoll(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.down {
		return
	}
	if m.stop != notStopping {
		cl.closeMember(now, i)
		return
	}
	if m.backsOff(now) {
		m.sleep(&cl.engine)
		return
	}
	m.processing = false
	m.polling = true
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnPoll(now, out)
	})
	if m = &cl.cluster.consumers.members[i]; m.processing { // a revocation with nothing to commit has already resumed polling
		return
	}
	cl.autoCommit(now, i)
	if m.head < len(m.buffered) {
		cl.pollNow(now, i)
		return
	}
	cl.tryConsume(now, i)
}

// autoCommit is the client's automatic commit of processed positions: Java's at a
// poll when the interval is over (ConsumerCoordinator.maybeAutoCommitOffsetsAsync),
// an empty one included, kgo's by its own timer (evCommitDue). A poll without a coordinator
// does not get that far (ConsumerCoordinator.poll), so that the commit stays due.
func (cl *clients) autoCommit(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.config.Commit != scenario.CommitAfterProcessing || m.config.Client != scenario.Java || now < m.commitDue() || m.coordinator < 0 {
		return
	}
	m.commitAt = now.Add(m.config.Config.AutoCommitInterval)
	unanswered := m.auto.ticket
	m.auto.ticket = cmp.Or(cl.commitPositions(now, i, false), unanswered)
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
func (cl *clients) pollNow(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if cl.full(m) {
		return
	}
	m.polled = m.polled[:0]
	limit := m.config.Config.MaxPollRecords
	for m.head < len(m.buffered) && int64(len(m.polled)) < limit {
		c := &m.buffered[m.head]
		at := m.slot[c.flat]
		if at < 0 || m.owned[at].life != c.life || m.owned[at].stopped {
			cl.freeChunk(*c)
			m.head++
			continue
		}
		if cl.take(m, c, &m.owned[at], limit) {
			m.owned[at].buffered--
			cl.freeChunk(*c)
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
		cl.tryConsume(now, i)
		return
	}
	cl.tellPoll(now, i)
	m.polling, m.processing = false, true
	first := m.config.Delivery == scenario.AtMostOnce
	if m.workFrom = sim.Never; !first {
		cl.beginWork(now, i)
	}
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnProcessing(now, out)
	})
	if m = &cl.cluster.consumers.members[i]; first {
		cl.commitFirst(now, i)
	} else if m.config.Commit == scenario.CommitBeforeProcessing {
		cl.commitPositions(now, i, false)
	}
	cl.cluster.consumers.members[i].handing = true
	cl.tryConsume(now, i)
	cl.cluster.consumers.members[i].handing = false
}

// take moves records of a chunk into the application's hands and reports whether
// the chunk is used up. Records before the position (a fetch answers whole
// batches) are skipped, as clients do.
func (cl *clients) take(m *memberState, c *chunk, o *ownedPartition, limit int64) bool {
	msg := &cl.net.messages[c.message]
	p := &msg.parts[c.part]
	for c.entry < p.high {
		e := &msg.entries[c.entry]
		batch := &cl.cluster.batches[e.batch]
		if batch.aborted && m.config.Config.ReadCommitted {
			cl.servers.passAborted(m, o, e.base+kafka.Offset(batch.count))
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
			c.record = cl.cluster.records[c.record].next
			c.index++
		}
		o.taken = max(o.taken, e.base+kafka.Offset(batch.count))
		c.entry++
		c.record = -1
	}
	return true
}

// onPollDone is the end of the work on a poll.
func (cl *clients) onPollDone(now sim.Time, i memberID, polls int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.polls != polls || !m.processing {
		return
	}
	if m.sleeps() {
		if m.wake() {
			cl.tellPoll(now, i)
			cl.beginWork(now, i)
			return
		}
	} else {
		cl.forward(now, i)
		if m.config.Processing.Failing.Sleeps() {
			cl.planBackoff(now, i)
		}
		cl.deliver(now, i)
	}
	if len(m.backoff.rest) > 0 && !m.failed {
		m.sleep(&cl.engine)
		return
	}
	if m.failed {
		cl.goBack(m)
	} else if m.config.Processing.Failing != nil {
		cl.seekBack(now, i)
	}
	if m.exactlyOnce() {
		if m.due {
			cl.commitWork(now, i)
			return
		}
	} else if m.config.Commit == scenario.CommitAfterEachPoll {
		if ticket := cl.commitPositions(now, i, true); ticket != 0 {
			m.committing = ticket
			return
		}
	}
	cl.enterPoll(now, i)
}

// deliver accounts for the records of a poll that are processed by now, and moves
// the positions behind them; before the poll is done they stop at the first record
// of each partition that is not.
func (cl *clients) deliver(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.before = m.doneBy(now)
	if m.config.Processing.Failing != nil {
		cl.setAside(now, i)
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
				cl.tellRead(at, i, r)
				cl.cluster.noteProcessed(at, m.group, r)
			} else if m.stillOwns(r) {
				m.uncertain = append(m.uncertain, *r)
			}
		} else if at := m.slot[r.flat]; at >= 0 {
			m.owned[at].done = min(m.owned[at].done, r.offset)
		}
	}
	g := &cl.cluster.consumers.groups[m.group]
	for k := range m.polled {
		r := &m.polled[k]
		if at := m.slot[r.flat]; at >= 0 && g.owner[r.flat] == i {
			g.processed[r.flat] = max(g.processed[r.flat], m.owned[at].done)
		}
	}
	m.polled = m.polled[:0]
	m.processing = false
	cl.tellPollEnd(now, i)
}
