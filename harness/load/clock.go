package load

import (
	"time"

	"github.com/kafkasim/kafkasim/harness/timer"
)

// nowNanos returns the wall-clock time in Unix nanoseconds.
func nowNanos() int64 { return time.Now().UnixNano() }

// preciseSleepWindow is how long before a deadline a preciseSleeper switches from Go's timers to a
// high-resolution timer. The runtime rounds its own timers to a millisecond when it waits in epoll.
const preciseSleepWindow = 3 * time.Millisecond

// A preciseSleeper sleeps with sub-millisecond precision. It is not safe for concurrent use.
type preciseSleeper struct {
	alarm *timer.Alarm // high-resolution timer; nil before its first use or if it is unavailable
}

// sleepUntil sleeps until the given time in Unix nanoseconds. On Linux it is accurate to 0.1 ms
// plus scheduling delay. It returns false immediately if stop is closed, except during the last few
// milliseconds of the sleep, which cannot be interrupted.
func (s *preciseSleeper) sleepUntil(at int64, stop <-chan struct{}) bool {
	for {
		left := time.Duration(at - nowNanos())
		if left <= 0 {
			return true
		}
		if left > preciseSleepWindow {
			timer := time.NewTimer(left - preciseSleepWindow)
			select {
			case <-stop:
				timer.Stop()
				return false
			case <-timer.C:
			}
			continue
		}
		s.sleepPrecisely(left)
	}
}

func (s *preciseSleeper) sleepPrecisely(d time.Duration) {
	if s.alarm == nil {
		var err error
		if s.alarm, err = timer.New(); err != nil {
			s.alarm = nil
			time.Sleep(d) // Fall back to the less precise time.Sleep, because no high-resolution timer is available.
			return
		}
	}
	s.alarm.Set(time.Now().Add(d))
	s.alarm.Wait()
}

func (s *preciseSleeper) close() {
	if s.alarm != nil {
		_ = s.alarm.Close() // Ignore the error, because a failure to close the timer is harmless.
	}
}
