package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
)

// exactlyOnce says whether what a member reads and what it writes are one transaction.
func (m *memberState) exactlyOnce() bool { return m.config.Delivery == scenarios.ExactlyOnce }

// stillOwns says whether nobody has had the partition of a polled record since, not even the member itself.
func (m *memberState) stillOwns(r *polledRecord) bool {
	at := m.slot[r.flat]
	return at >= 0 && m.owned[at].life == r.life
}

// workDue is the time at which a member is to commit: between two polls.
func (w *workers) workDue(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if m.due = true; !m.processing {
		w.commitWork(now, i)
	}
}

// commitWork is a member that commits what it has read and written since the last time, and does nothing else meanwhile.
func (w *workers) commitWork(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if m.committing == 0 {
		w.tickets++
		m.committing, m.polling = w.tickets, false
	}
	w.offerWork(now, i)
}

// offerWork begins the commit, with the positions up to which it has written.
func (w *workers) offerWork(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	m.due, m.offered = false, m.offered[:0]
	for k := range m.owned {
		if o := &m.owned[k]; o.done >= 0 && o.done != o.sent {
			m.offered = append(m.offered, flatOffset{o.flat, o.done})
			o.sent = o.done
		}
	}
	m.certain = len(m.uncertain)
	w.commit(now, m.writer)
}

// workCommitted lets a member go on whose transaction is committed: what it had processed counts now.
func (w *workers) workCommitted(now sim.Time, i memberID) {
	w.countWork(now, i)
	w.resumeWork(now, i)
}

// countWork counts what a member has processed up to the commit that has just been decided.
func (w *workers) countWork(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	for k := range m.certain {
		w.tellRead(now, i, &m.uncertain[k])
		w.noteProcessed(now, m.group, &m.uncertain[k])
	}
	m.uncertain, m.certain = slices.Delete(m.uncertain, 0, m.certain), 0
}

// dropWork is the death of a member: only what its coordinator has decided to commit counts.
func (w *workers) dropWork(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if m.exactlyOnce() && w.producer[m.writer].stint.stage == ended {
		w.countWork(now, i)
	}
	w.undoWork(i)
	m.certain, m.due, m.spoiled = 0, false, false
}

// undoWork discards what a member has processed and not committed. Those records count as lag again, unless another
// member has processed them since.
func (w *workers) undoWork(i memberID) {
	m := &w.consumers.members[i]
	g := &w.consumers.groups[m.group]
	for k := range m.uncertain {
		r := &m.uncertain[k]
		next := max(r.offset, g.committed[r.flat])
		if owner := g.owner[r.flat]; owner >= 0 && owner != i {
			other := &w.consumers.members[owner]
			next = max(next, other.owned[other.slot[r.flat]].done)
		}
		g.processed[r.flat] = min(g.processed[r.flat], next)
	}
	m.uncertain = m.uncertain[:0]
}

// workAborted has a member begin again where its group's offsets are.
func (w *workers) workAborted(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	m.spoiled, m.due, m.certain = false, false, 0
	m.copies = m.copies[:0]
	w.undoWork(i)
	if m.processing && m.committing == 0 { // franz-go revokes during a poll: the application drops that poll and starts the next
		w.tickets++
		m.committing = w.tickets
	}
	w.startOver(now, i)
	w.resumeWork(now, i)
}

// resumeWork is the end of a commit, or of an attempt to make one.
func (w *workers) resumeWork(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if m.revoking != 0 {
		m.revoking = 0
		w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
			return machine.OnRevoked(now, out)
		})
		m = &w.consumers.members[i]
	}
	switch {
	case m.down || m.processing:
	case m.committing != 0:
		m.committing = 0
		w.enterPoll(now, i)
	case m.polling && m.head < len(m.buffered):
		w.pollNow(now, i)
	default:
		w.tryConsume(now, i)
	}
}

// startOver forgets a member's positions, and what it has in hand, and asks for the committed ones.
func (w *workers) startOver(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	m.polled, m.processing = m.polled[:0], false
	m.polls++
	for k := range m.owned {
		o := &m.owned[k]
		w.dropChunks(i, o.flat)
		w.tickets++
		*o = ownedPartition{
			flat: o.flat, partition: o.partition, fetch: positionUnknown, taken: positionUnknown, done: positionUnknown, sent: -1,
			lastEpoch: replication.NoEpoch, takenEpoch: replication.NoEpoch, life: w.tickets, asked: -1, unwritten: -1, stopped: m.failed || o.stopped,
		}
	}
	w.fetchOffsets(now, i)
}

// commitFirst is a member that commits the positions behind a poll before it processes that (delivery: at_most_once). It
// tries until it can; if its group has given its partitions to others it drops the poll, which they get.
func (w *workers) commitFirst(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	for k := range m.owned {
		m.owned[k].sent = -1
	}
	if m.committing = w.commitPositions(now, i, true); m.committing != 0 {
		return
	}
	// Java completes a rebalance in poll() alone, and its commitSync throws meanwhile (ConsumerCoordinator.sendOffsetCommitRequest).
	if _, err := m.machine.CommitRequest(); err == groups.UnknownMemberID || err == groups.RebalanceInProgress && m.config.Client == scenarios.Java {
		w.firstCommitEnded(now, i, err)
		return
	}
	w.engine.Schedule(now.Add(max(m.config.Config.RetryBackoff, markersWait)), evCommitFirst, m.node, m.polls)
}

// onCommitFirst tries again.
func (w *workers) onCommitFirst(now sim.Time, i memberID, polls int64) {
	if m := &w.consumers.members[i]; !m.down && m.polls == polls && m.committing == 0 {
		w.commitFirst(now, i)
	}
}

// firstCommitEnded lets the member process what it has polled, if nobody else will get it.
func (w *workers) firstCommitEnded(now sim.Time, i memberID, err groups.GroupError) {
	m := &w.consumers.members[i]
	m.committing = 0
	switch err { //nolint:exhaustive // the others say that the group has gone on without the member
	case groups.NoGroupError:
		w.beginWork(now, i)
	case groups.NotCoordinator, groups.CoordinatorNotAvailable, groups.CoordinatorLoading:
		w.engine.Schedule(now.Add(max(m.config.Config.RetryBackoff, markersWait)), evCommitFirst, m.node, m.polls)
	default:
		w.startOver(now, i)
		w.enterPoll(now, i)
	}
}

// revokeWork commits before a member hands partitions over.
func (w *workers) revokeWork(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	w.tickets++
	m.revoking = w.tickets
	switch s := &w.producer[m.writer].stint; {
	case s.stage != writing: // the end of the commit that is under way ends this too
	case s.open:
		w.offerWork(now, i)
	default:
		w.resumeWork(now, i)
	}
}
