package incidents

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// The throttled copy takes minutes, so the leaders wait until replica.lag.time.max.ms (30 s) after the shutdown.
func TestQuickReplacementStallsWrites(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		downtime, acks string
		partitions     int
	}{{"10 s", "all", 3}, {"10 s", "1", 0}, {"40 s", "all", 0}} {
		st := newStage(t, "producers.p.rate", "3000/s", "producers.p.config", "{acks: "+c.acks+"}", "faults",
			"[{at: 5 min, kind: replace_broker, target: broker 1, throttle: 10 MB/s, duration: "+c.downtime+"}]")
		st.applyRejoinStalls()
		if got := len(st.Effects.WriteStalls()); got != c.partitions {
			t.Errorf("%+v: %d partitions stall", c, got)
		}
		for _, x := range st.Effects.WriteStalls() {
			if x.To.Sub(sim.Time(330*time.Second)).Abs() > time.Millisecond {
				t.Errorf("%+v: a stall ends at %v, want 330 s", c, x.To)
			}
		}
	}
}
