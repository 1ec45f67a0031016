package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// A seeker is a kgo member's group request (a heartbeat, a JoinGroup, a SyncGroup) whose
// coordinator's process has ended, from one try to the next (pkg/kgo/client.go
// retryable.Request, handleReqWithCoordinator). The client's look-up (findCoordinator) goes
// on beside it, for commits and positions; the group loop hears of what it found when the
// next try is due.
type seeker struct {
	number int64    // ticket of the next try; 0: no request is without its coordinator
	since  sim.Time // its first try
	tries  int32
	unread bool   // the next try is lost with a connection of which kgo has not heard the end
	known  nodeID // broker that the next try goes to; -1: it asks for the coordinator
}

// askAny is a FindCoordinator to any broker: the one that it names, or -1; refused says
// that nobody listens there. All else that goes wrong is retriable: no coordinator yet, a
// connection that has ended unheard, a machine that does not answer (the 10 s that kgo
// waits for that one are left out).
func (cl *clients) askAny(now sim.Time, i memberID) (coordinator nodeID, refused bool) {
	m := &cl.cluster.consumers.members[i]
	b, seed := m.kgo.next(cl.plan.brokers)
	process, p := &cl.net.processes[b], &m.kgo.peers[b]
	connected := !seed && p.open(now)
	switch {
	case !process.hostUp || process.paused || !cl.net.reachable(m.node, b):
		return -1, false
	case connected && (!process.up || process.inc != p.inc):
		p.inc = notConnected
		return -1, false
	case !process.up || !cl.net.serving(b):
		return -1, true
	}
	return cl.servers.coordinatorFor(b, m.group), false
}

// lookAround is a kgo request asking for its coordinator before a try. Where the port of
// the broker that it asks is closed, it asks another one at once and backs off only then,
// so that its next try goes to whoever was the coordinator before (late). If it has no
// answer there either, whatever the reason, the request is over: what is retried is a
// change from one broker to another, and there was none before and is none now (client.go
// retryable.Request, shouldRetryNext, next != br).
func (cl *clients) lookAround(now sim.Time, i memberID) (coordinator nodeID, late, over bool) {
	coordinator, refused := cl.askAny(now, i)
	if !refused {
		return coordinator, false, false
	}
	coordinator, _ = cl.askAny(now, i)
	return coordinator, true, coordinator < 0
}

// seekCoordinator begins the tries of a kgo member's next group request, which goes to
// broker known, whose process has ended; -1: to nobody yet.
func (cl *clients) seekCoordinator(now sim.Time, i memberID, known nodeID) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.stop == leaving || !m.franzGo() {
		return
	}
	at, tries := m.machine.NextTry()
	if at == sim.Never {
		cl.endSeek(now, i)
		return
	}
	at = max(at, now)
	s := &m.seek
	s.known, s.tries, s.since = known, int32(tries), at
	s.unread = known >= 0 && tries == 0
	cl.net.tickets++
	s.number = cl.net.tickets
	cl.engine.Schedule(at, evGroupRetry, m.node, s.number)
}

// onGroupRetry is one more try.
func (cl *clients) onGroupRetry(now sim.Time, i memberID, number int64) {
	m := &cl.cluster.consumers.members[i]
	s := &m.seek
	if m.down || s.number != number {
		return
	}
	var found nodeID
	var late bool
	switch {
	case s.unread:
		s.unread = false
		cl.seekAgain(now, i)
		return
	case s.known >= 0:
		found, s.known = s.known, -1
	default:
		var over bool
		if found, late, over = cl.lookAround(now, i); over {
			cl.requestFailed(now, i)
			return
		}
	}
	switch {
	case late:
		s.known = found
	case found >= 0 && cl.net.processes[found].up && cl.net.serving(found):
		cl.endSeek(now, i)
		return
	}
	cl.seekAgain(now, i)
}

// seekAgain backs off before the next try, or gives the request up.
func (cl *clients) seekAgain(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	s, c := &m.seek, &m.config.Config
	wait := producer.BackOff(&m.kgo.draws, m.config.Client, c.RetryBackoff, c.RetryBackoffMax, s.tries)
	s.tries++
	if s.tries > kgoRequestRetries || now.Add(wait).Sub(s.since) > c.SessionTimeout {
		cl.requestFailed(now, i)
		return
	}
	cl.net.tickets++
	s.number = cl.net.tickets
	cl.engine.Schedule(now.Add(wait), evGroupRetry, m.node, s.number)
}

// requestFailed is a kgo member's group request that is not tried again: the member gives
// up what it has, looks for newer metadata and joins anew (consumer_group.go heartbeat,
// manageFailWait).
func (cl *clients) requestFailed(now sim.Time, i memberID) {
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnRequestFailed(now, out)
	})
	if s := &cl.cluster.consumers.members[i]; now >= s.metadata.answered.Add(s.config.Config.MetadataMinAge) {
		cl.wantMetadata(now, i, refreshNow)
	}
	cl.seekCoordinator(now, i, -1)
}

// endSeek lets a member's group loop go on with the coordinator that has been found, or as
// soon as one is.
func (cl *clients) endSeek(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.seek.number = 0
	if m.coordinator < 0 {
		cl.findCoordinator(now, i)
		return
	}
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnCoordinator(now, out)
	})
}
