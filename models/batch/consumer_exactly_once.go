package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// exactlyOnce says whether what a member reads and what it writes are one transaction.
func (m *memberState) exactlyOnce() bool { return m.config.Delivery == scenario.ExactlyOnce }

// stillOwns says whether nobody has had the partition of a polled record since, not even the member itself.
func (m *memberState) stillOwns(r *polledRecord) bool {
	at := m.slot[r.flat]
	return at >= 0 && m.owned[at].life == r.life
}

// workDue is the time at which a member is to commit: between two polls.
func (cl *clients) workDue(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.due = true; !m.processing {
		cl.commitWork(now, i)
	}
}

// commitWork is a member that commits what it has read and written since the last time, and does nothing else meanwhile.
func (cl *clients) commitWork(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.committing == 0 {
		cl.net.tickets++
		m.committing, m.polling = cl.net.tickets, false
	}
	cl.offerWork(now, i)
}

// offerWork begins the commit, with the positions up to which it has written.
func (cl *clients) offerWork(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.due, m.offered = false, m.offered[:0]
	for k := range m.owned {
		if o := &m.owned[k]; o.done >= 0 && o.done != o.sent {
			m.offered = append(m.offered, flatOffset{o.flat, o.done})
			o.sent = o.done
		}
	}
	m.certain = len(m.uncertain)
	cl.commit(now, m.writer)
}

// workCommitted lets a member go on whose transaction is committed: what it had processed counts now.
func (cl *clients) workCommitted(now sim.Time, i memberID) {
	cl.countWork(now, i)
	cl.resumeWork(now, i)
}

// countWork counts what a member has processed up to the commit that has just been decided.
func (cl *clients) countWork(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for k := range m.certain {
		cl.tellRead(now, i, &m.uncertain[k])
		cl.cluster.noteProcessed(now, m.group, &m.uncertain[k])
	}
	m.uncertain, m.certain = slices.Delete(m.uncertain, 0, m.certain), 0
}

// dropWork is the death of a member: only what its coordinator has decided to commit counts.
func (cl *clients) dropWork(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.exactlyOnce() && cl.cluster.producer[m.writer].stint.stage == ended {
		cl.countWork(now, i)
	}
	cl.undoWork(i)
	m.certain, m.due, m.spoiled = 0, false, false
}

// undoWork discards what a member has processed and not committed. Those records count as lag again, unless another
// member has processed them since.
func (cl *clients) undoWork(i memberID) {
	m := &cl.cluster.consumers.members[i]
	g := &cl.cluster.consumers.groups[m.group]
	for k := range m.uncertain {
		r := &m.uncertain[k]
		next := max(r.offset, g.committed[r.flat])
		if owner := g.owner[r.flat]; owner >= 0 && owner != i {
			other := &cl.cluster.consumers.members[owner]
			next = max(next, other.owned[other.slot[r.flat]].done)
		}
		g.processed[r.flat] = min(g.processed[r.flat], next)
	}
	m.uncertain = m.uncertain[:0]
}

// workAborted has a member begin again where its group's offsets are.
func (cl *clients) workAborted(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.spoiled, m.due, m.certain = false, false, 0
	m.copies = m.copies[:0]
	cl.undoWork(i)
	if m.processing && m.committing == 0 { // franz-go revokes during a poll: the application drops that poll and starts the next
		cl.net.tickets++
		m.committing = cl.net.tickets
	}
	cl.startOver(now, i)
	cl.resumeWork(now, i)
}

// resumeWork is the end of a commit, or of an attempt to make one.
func (cl *clients) resumeWork(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.revoking != 0 {
		m.revoking = 0
		cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
			return machine.OnRevoked(now, out)
		})
		m = &cl.cluster.consumers.members[i]
	}
	switch {
	case m.down || m.processing:
	case m.committing != 0:
		m.committing = 0
		cl.enterPoll(now, i)
	case m.polling && m.head < len(m.buffered):
		cl.pollNow(now, i)
	default:
		cl.tryConsume(now, i)
	}
}

// startOver forgets a member's positions, and what it has in hand, and asks for the committed ones.
func (cl *clients) startOver(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.polled, m.processing = m.polled[:0], false
	m.polls++
	for k := range m.owned {
		o := &m.owned[k]
		cl.dropChunks(i, o.flat)
		cl.net.tickets++
		*o = ownedPartition{
			flat: o.flat, partition: o.partition, fetch: positionUnknown, taken: positionUnknown, done: positionUnknown, sent: -1,
			lastEpoch: replication.NoEpoch, takenEpoch: replication.NoEpoch, life: cl.net.tickets, asked: -1, unwritten: -1, stopped: m.failed || o.stopped,
		}
	}
	cl.fetchOffsets(now, i)
}

// commitFirst is a member that commits the positions behind a poll before it processes that (delivery: at_most_once). It
// tries until it can; if its group has given its partitions to others it drops the poll, which they get.
func (cl *clients) commitFirst(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for k := range m.owned {
		m.owned[k].sent = -1
	}
	if m.committing = cl.commitPositions(now, i, true); m.committing != 0 {
		return
	}
	// Java completes a rebalance in poll() alone, and its commitSync throws meanwhile (ConsumerCoordinator.sendOffsetCommitRequest).
	if _, err := m.machine.CommitRequest(); err == groups.UnknownMemberID || err == groups.RebalanceInProgress && m.config.Client == scenario.Java {
		cl.firstCommitEnded(now, i, err)
		return
	}
	cl.engine.Schedule(now.Add(max(m.config.Config.RetryBackoff, markersWait)), evCommitFirst, m.node, m.polls)
}

// onCommitFirst tries again.
func (cl *clients) onCommitFirst(now sim.Time, i memberID, polls int64) {
	if m := &cl.cluster.consumers.members[i]; !m.down && m.polls == polls && m.committing == 0 {
		cl.commitFirst(now, i)
	}
}

// firstCommitEnded lets the member process what it has polled, if nobody else will get it.
func (cl *clients) firstCommitEnded(now sim.Time, i memberID, err groups.GroupError) {
	m := &cl.cluster.consumers.members[i]
	m.committing = 0
	switch err { //nolint:exhaustive // the others say that the group has gone on without the member
	case groups.NoGroupError:
		cl.beginWork(now, i)
	case groups.NotCoordinator, groups.CoordinatorNotAvailable, groups.CoordinatorLoading:
		cl.engine.Schedule(now.Add(max(m.config.Config.RetryBackoff, markersWait)), evCommitFirst, m.node, m.polls)
	default:
		cl.startOver(now, i)
		cl.enterPoll(now, i)
	}
}

// revokeWork commits before a member hands partitions over.
func (cl *clients) revokeWork(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	cl.net.tickets++
	m.revoking = cl.net.tickets
	switch s := &cl.cluster.producer[m.writer].stint; {
	case s.stage != writing: // the end of the commit that is under way ends this too
	case s.open:
		cl.offerWork(now, i)
	default:
		cl.resumeWork(now, i)
	}
}
