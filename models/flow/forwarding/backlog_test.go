package forwarding

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

const second = sim.Time(time.Second)

// A group receives 100 records/s, stalls from 10 s to 20 s, and has caught up at 30 s.
func TestOutputIsInputMinusBacklog(t *testing.T) {
	t.Parallel()
	var b Backlog
	b.RecordStep(timespan.Span{From: 10 * second, To: 20 * second}, true, func() []float64 { return []float64{1000} })
	b.RecordStep(timespan.Span{From: 20 * second, To: 30 * second}, false, func() []float64 { return []float64{0} })
	output := b.OutputRate(0, func(from, to sim.Time) float64 { return 100 * to.Sub(from).Seconds() }, 60*second)
	for _, c := range []struct {
		at   sim.Time
		want float64
	}{{10 * second, 1000}, {20 * second, 1000}, {25 * second, 2000}, {60 * second, 6000}} {
		if got := output.Integral(c.at); !(math.Abs(got-c.want) <= 1e-6) { // Allow for rounding only.
			t.Errorf("%g records are forwarded by %v, want %g", got, c.at, c.want)
		}
	}
	if got := b.recordsAt(15 * second); got != 500 {
		t.Errorf("the backlog is %g in the middle of the stall, want 500", got)
	}
}

// A lag of 20 s has a sample at its start and after its first step, and then one per interval.
func TestBacklogOfCallsIsSampledMoreOften(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		backlog Backlog
		want    int
	}{{Backlog{}, 2 + 3}, {Backlog{TracksCalls: true}, 2 + 19}} {
		for at := sim.Time(0); at < 20*second; at += second {
			c.backlog.RecordStep(timespan.Span{From: at, To: at + second}, true, func() []float64 {
				return []float64{1}
			})
		}
		if got := len(c.backlog.Samples); got != c.want {
			t.Errorf("tracks calls %t: %d samples, want %d", c.backlog.TracksCalls, got, c.want)
		}
	}
}
