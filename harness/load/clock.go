package load

import (
	"time"

	"github.com/kafkasim/kafkasim/harness/timer"
)

// now is the wall clock in Unix nanoseconds.
func now() int64 { return time.Now().UnixNano() }

// coarse is how long before a moment a sleeper goes over from Go's timers, which
// the runtime rounds to a millisecond where it waits in epoll, to an alarm.
const coarse = 3 * time.Millisecond

// A sleeper sleeps exactly. It is for one goroutine.
type sleeper struct {
	alarm *timer.Alarm // nil until it is needed, or where there is none
}

// until sleeps until the wall clock shows a moment: on Linux to within a tenth of a
// millisecond and the scheduler's delays. It returns false at once when stop is closed
// before the last few milliseconds.
func (s *sleeper) until(at int64, stop <-chan struct{}) bool {
	for {
		left := time.Duration(at - now())
		if left <= 0 {
			return true
		}
		if left > coarse {
			timer := time.NewTimer(left - coarse)
			select {
			case <-stop:
				timer.Stop()
				return false
			case <-timer.C:
			}
			continue
		}
		s.nap(left)
	}
}

func (s *sleeper) nap(d time.Duration) {
	if s.alarm == nil {
		var err error
		if s.alarm, err = timer.New(); err != nil {
			s.alarm = nil
			time.Sleep(d) // less exact, and never wrong
			return
		}
	}
	s.alarm.Set(time.Now().Add(d))
	s.alarm.Wait()
}

// close ends the sleeper.
func (s *sleeper) close() {
	if s.alarm != nil {
		_ = s.alarm.Close() // it holds nothing
	}
}
