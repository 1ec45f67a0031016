package groups

import "github.com/kafkasim/kafkasim/sim"

// A groupDeadline is a lazy timer for a deadline that is moved far more often than it is reached.
// It keeps one wake-up scheduled and requests another only if the deadline moves earlier, so a
// heartbeat can extend a session without emitting an effect.
type groupDeadline struct {
	expiresAt sim.Time // time at which the deadline expires; sim.Never if no deadline is set
	wakeAt    sim.Time // time of the scheduled wake-up, or sim.Never; a wake-up at any other time is ignored
}

func noDeadline() groupDeadline { return groupDeadline{expiresAt: sim.Never, wakeAt: sim.Never} }

// set moves the deadline to at and reports whether the caller must schedule a wake-up for that
// time.
func (d *groupDeadline) set(at sim.Time) bool {
	d.expiresAt = at
	if d.wakeAt <= at {
		return false
	}
	d.wakeAt = at
	return true
}

// cancel clears the deadline. A wake-up that is already scheduled will do nothing.
func (d *groupDeadline) cancel() { d.expiresAt = sim.Never }

// onWakeUp handles the wake-up that was scheduled for time at. It reports whether the deadline has been
// reached and, if not, returns the time of the next wake-up to schedule, or Never.
func (d *groupDeadline) onWakeUp(now, at sim.Time) (reached bool, nextWake sim.Time) {
	if at != d.wakeAt {
		return false, sim.Never
	}
	d.wakeAt = sim.Never
	if d.expiresAt > now {
		d.wakeAt = d.expiresAt
		return false, d.expiresAt
	}
	d.expiresAt = sim.Never
	return true, sim.Never
}
