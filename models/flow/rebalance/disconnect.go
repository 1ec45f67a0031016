package rebalance

import "time"

// SetDisconnected cuts a running member off from the coordinator, or reconnects it. For the group
// protocol, a disconnected member is the same as a paused one, but its application keeps processing
// records. sinceCommit is the time since the member's last commit.
func (g *Group) SetDisconnected(i int32, isDisconnected bool, sinceCommit time.Duration) {
	m := &g.Members[i]
	switch {
	case !m.Up || m.Paused || m.isDisconnected == isDisconnected:
		m.isDisconnected = isDisconnected && m.Up
	case isDisconnected:
		g.PauseMember(i, sinceCommit)
		m.Paused = false
		m.isDisconnected = true
	default:
		m.Paused = true
		m.isDisconnected = false
		g.ResumeMember(i, 0)
	}
}

// notifySessionTimeout lets the client of a disconnected member act on the expiry of its session.
func (g *Group) notifySessionTimeout(i int32) {
	if m := &g.Members[i]; m.isDisconnected && !m.Paused {
		g.applyMemberEffects(i, m.stateMachine.OnSessionTimeout(g.queue.now, g.memberEffects[:0]))
	}
}

// isSilent reports whether the member is paused or cannot reach the coordinator.
func (m *Member) isSilent() bool { return m.Paused || m.isDisconnected }
