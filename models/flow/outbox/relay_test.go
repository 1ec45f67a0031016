package outbox

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// At 100 records/s, an outage of 30 s stores 3,000 records of each part. They leave at the spare rate.
func TestRelayCatchesUpAtItsSpareRate(t *testing.T) {
	t.Parallel()
	at := func(seconds int) sim.Time { return sim.Time(time.Duration(seconds) * time.Second) }
	outage := timespan.Span{From: at(10), To: at(40)}
	for _, c := range []struct {
		name                    string
		hold                    Hold
		sent, accepted          float64
		caughtUpAt, late, still float64
	}{
		{"the relay is the limit", Hold{outage, 0, 1}, 400, 1000, 50, 4000, 0},
		{"the brokers are the limit", Hold{outage, 0, 1}, 1000, 250, 60, 5000, 0},
		{"one of two instances sends half as fast", Hold{outage, 0.5, 1}, 400, 1000, 50, 2000, 0},
		{"one of two instances gets all spare capacity", Hold{outage, 0.5, 1}, 1000, 250, 50, 2000, 0},
		{"the relay stays down", Hold{timespan.Span{From: at(10), To: sim.Never}, 0, 1}, 400, 400, 0, 0, 9000},
	} {
		steps, left := Relay(&Config{
			Records: func(from, to sim.Time) float64 {
				return 100 * min(to, at(100)).Sub(min(from, at(100))).Seconds()
			},
			MaxRates: func(timespan.Span) (float64, float64) { return c.sent, c.accepted },
			Holds:    []Hold{c.hold}, LastRecord: at(100), RunEnd: at(160), LongestStep: time.Second,
		})
		var total, late, caughtUpAt, longest float64
		for _, step := range steps {
			total += step.Records
			for _, x := range step.Late {
				late += x.Records
				caughtUpAt = step.To.Sub(0).Seconds()
				longest = max(longest, x.Longest.Seconds())
			}
		}
		// The last step of a catch-up may last up to shortestStep too long, in which 2 records arrive.
		if !(math.Abs(total+left-10_000) < 1e-6 && math.Abs(left-c.still) < 1e-6 && math.Abs(late-c.late) <= 2.1) {
			t.Errorf("%s: %g records are sent, %g of them late, and %g are left; want %g late and %g left",
				c.name, total, late, left, c.late, c.still)
		}
		if c.late > 0 && !(math.Abs(caughtUpAt-c.caughtUpAt) <= 0.021 && math.Abs(longest-30) < 0.01) {
			t.Errorf("%s: caught up at %g s after a wait of %g s, want %g s and 30 s",
				c.name, caughtUpAt, longest, c.caughtUpAt)
		}
	}
}
