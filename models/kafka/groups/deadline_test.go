package groups

import (
	"math/rand/v2"
	"testing"

	"github.com/kafkasim/kafkasim/sim"
)

// For any sequence of set and cancel calls, a deadline is reached exactly when a naive timer would
// fire, and few wake-ups are pending.
func TestGroupDeadlineMatchesNaiveTimer(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	d := noDeadline()
	due := sim.Never
	var wakes []sim.Time
	reached := 0
	for now := range sim.Time(20_000) {
		for i := 0; i < len(wakes); i++ {
			if wakes[i] != now {
				continue
			}
			wakes = append(wakes[:i], wakes[i+1:]...)
			i--
			fired, nextWake := d.onWakeUp(now, now)
			if fired {
				if due != now {
					t.Fatalf("reached at %d, due at %d", now, due)
				}
				due = sim.Never
				reached++
			}
			if nextWake != sim.Never {
				wakes = append(wakes, nextWake)
			}
		}
		if due <= now {
			t.Fatalf("nothing at %d, due at %d", now, due)
		}
		switch r.IntN(10) {
		case 0:
			d.cancel()
			due = sim.Never
		case 1, 2, 3:
			due = now + 1 + sim.Time(r.IntN(50))
			if d.set(due) {
				wakes = append(wakes, due)
			}
		}
		// Check that pending wake-ups do not pile up. Moving the deadline earlier may leave one
		// stale wake-up behind, but a stale wake-up never schedules another.
		if len(wakes) > 50 {
			t.Fatalf("%d wake-ups under way at %d", len(wakes), now)
		}
	}
	if reached < 100 {
		t.Errorf("only %d deadlines were reached", reached)
	}
}
