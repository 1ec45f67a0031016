package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An autoCommit is kgo's automatic commit under way. There is one at a time: what the
// timer brings meanwhile waits for it (groupConsumer.commit, "waiting for prior commit
// to finish before issuing another"), with the positions of its own tick. Of
// Java's, which do not wait for each other, it has the ticket of the last one and the timer.
type autoCommit struct {
	request groups.GroupRequest
	parts   []part   // positions of its tick; empty: none is under way
	since   sim.Time // when it was first sent
	tries   int
	ticket  int64 // of the request that is not answered; 0: it backs off
	timer   int64 // number of the back-off
	stale   bool  // its next try goes to a coordinator that was looked up before the back-off
	refused bool  // by the coordinator, whom its next try looks up anew

	nextRequest groups.GroupRequest
	next        []part // the one that waits; empty: none
}

// Limits of kgo's requests (franz-go, pkg/kgo/config.go: requestRetries,
// retryTimeout).
const (
	kgoRequestRetries = 20
	kgoRetryTimeout   = 30 * time.Second
)

// commitTick is kgo's commit timer.
func (cl *clients) commitTick(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	c := &m.auto
	request, err := m.machine.CommitRequest()
	if err != groups.NoGroupError {
		return
	}
	if len(c.parts) > 0 {
		c.nextRequest, c.next = request, m.uncommitted(c.next[:0])
		return
	}
	c.request, c.parts = request, m.uncommitted(c.parts[:0])
	cl.beginAutoCommit(now, i)
}

// uncommitted appends the positions that the group does not know.
func (m *memberState) uncommitted(parts []part) []part {
	if m.writer >= 0 && m.config.Delivery != scenario.AtMostOnce {
		m.holdBack()
	}
	for k := range m.owned {
		o := &m.owned[k]
		at := o.done
		if m.config.Commit == scenario.CommitBeforeProcessing {
			at = o.taken
		}
		if o.unwritten >= 0 {
			at = min(at, o.unwritten)
		}
		if at >= 0 && at != o.sent {
			parts = append(parts, part{flat: o.flat, from: at})
		}
	}
	return parts
}

func (cl *clients) beginAutoCommit(now sim.Time, i memberID) {
	c := &cl.cluster.consumers.members[i].auto
	if len(c.parts) == 0 {
		return
	}
	c.since, c.tries, c.stale, c.refused = now, 0, false, false
	cl.tryAutoCommit(now, i)
}

// tryAutoCommit sends an automatic commit to the coordinator. Where none is known it
// asks any broker, from the second try on (lookAround); the first one is lost with the
// connection. Seen in kgo 1.22's log: commits that came 7.5 and 12.5 s after their tick
// where the coordinator had died and another was elected after 5.
func (cl *clients) tryAutoCommit(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	c := &m.auto
	c.tries++
	if c.refused && !c.stale && m.coordinator >= 0 {
		found, late, over := cl.lookAround(now, i)
		if over {
			cl.endAutoCommit(now, i)
			return
		}
		if c.stale = late; late || found < 0 {
			cl.autoCommitFailed(now, i)
			return
		}
		c.refused = false
		m.coordinator, m.coordinatorInc = found, cl.net.incarnation(found)
	}
	switch {
	case c.stale:
		c.stale = false
		cl.autoCommitFailed(now, i)
	case m.coordinator >= 0:
		c.ticket = cl.sendCommit(now, i, &c.request, c.parts)
		cl.engine.Schedule(now.Add(m.machine.RequestTimeout(groups.OffsetCommit)), evCommitSilent, m.node, c.ticket)
	case c.tries > 1:
		_, late, over := cl.lookAround(now, i)
		if over {
			cl.endAutoCommit(now, i)
			return
		}
		c.stale = late
		cl.autoCommitFailed(now, i)
	default:
		cl.autoCommitFailed(now, i)
	}
}

// autoCommitFailed backs off after a try, or gives up.
func (cl *clients) autoCommitFailed(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	c, config := &m.auto, &m.config.Config
	c.ticket = 0
	wait := producer.BackOff(&m.backoffs, m.config.Client, config.RetryBackoff, config.RetryBackoffMax, int32(c.tries-1))
	if c.tries > kgoRequestRetries || now.Add(wait).Sub(c.since) > kgoRetryTimeout {
		cl.endAutoCommit(now, i)
		return
	}
	c.timer++
	cl.engine.Schedule(now.Add(wait), evCommitRetry, m.node, c.timer)
}

// onCommitRetry ends a back-off.
func (cl *clients) onCommitRetry(now sim.Time, i memberID, timer int64) {
	m := &cl.cluster.consumers.members[i]
	switch c := &m.auto; {
	case m.down || c.timer != timer || c.ticket != 0:
	case len(c.parts) > 0:
		cl.tryAutoCommit(now, i)
	case m.polling:
		cl.autoCommit(now, i)
	}
}

// autoCommitAnswered is the answer to an automatic commit, or its final failure.
func (cl *clients) autoCommitAnswered(now sim.Time, i memberID, err groups.GroupError) {
	m := &cl.cluster.consumers.members[i]
	c := &m.auto
	switch err { //nolint:exhaustive // the others end it
	case groups.NotCoordinator, groups.CoordinatorNotAvailable, groups.CoordinatorLoading:
		if !m.franzGo() {
			cl.commitSoon(now, i)
			return
		}
		c.refused = true // client.go maybeDeleteStaleCoordinator
		cl.autoCommitFailed(now, i)
		return
	case groups.NoGroupError:
		for k := range c.parts {
			if at := m.slot[c.parts[k].flat]; at >= 0 {
				m.owned[at].sent = c.parts[k].from
			}
		}
	}
	cl.endAutoCommit(now, i)
}

// commitSoon makes Java's next automatic commit due after retry.backoff.ms, not after its interval
// (ConsumerCoordinator.autoCommitOffsetsAsync, CommitRequestManager.maybeResetTimerWithBackoff).
func (cl *clients) commitSoon(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.dropAutoCommit()
	for k := range m.owned {
		m.owned[k].sent = -1
	}
	m.commitAt = now.Add(m.config.Config.RetryBackoff)
	cl.engine.Schedule(m.commitAt, evCommitRetry, m.node, m.auto.timer)
}

// resumeCommits is a Java member that has a coordinator again. A commit that was under way has failed with
// the connection to the old one (AbstractCoordinator.markCoordinatorUnknown); one that fell due is sent now.
func (cl *clients) resumeCommits(now sim.Time, i memberID) {
	switch m := &cl.cluster.consumers.members[i]; {
	case m.franzGo():
	case m.auto.ticket != 0:
		cl.commitSoon(now, i)
	case m.polling:
		cl.autoCommit(now, i)
	}
}

// endAutoCommit lets the commit go on that waits.
func (cl *clients) endAutoCommit(now sim.Time, i memberID) {
	c := &cl.cluster.consumers.members[i].auto
	c.ticket = 0
	c.timer++
	c.request, c.nextRequest = c.nextRequest, groups.GroupRequest{}
	c.parts, c.next = c.next, c.parts[:0]
	cl.beginAutoCommit(now, i)
}

// dropAutoCommit forgets automatic commits: a later one says all that they would.
func (m *memberState) dropAutoCommit() {
	c := &m.auto
	c.ticket = 0
	c.timer++
	c.parts, c.next = c.parts[:0], c.next[:0]
}
