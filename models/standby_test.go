package models_test

import (
	"testing"
)

// The mirror copies 80 of 100 records/s, so it falls behind by 20 records each second. Its current poll
// of 500 records may count as copied or as lost, and up to 200 more are on the link.
func TestDestroyedClusterLosesWhatWasNotMirrored(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		overrides  []string
		lost       float64
		rpoSeconds float64
	}{
		"a later failure": {[]string{"faults.0.at=15 min"}, 18_000, 180 + 30},
		"no link":         {[]string{"links=[]", "consumers.mirror.processing.time=12.5 ms"}, 6000, 60 + 30},
		"no standby":      {[]string{"producers=[{name: p, topic: t, rate: 100/s, record_size: 1 KiB}]"}, 6000, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, set := runRegressionScenario(t, "destroyed-primary-loses-the-mirror-lag",
				append(c.overrides, "duration=20 min", "expect=[]")...)
			if lost := set.MaxOrZero("records.lost.acked"); !(lost >= c.lost-500 && lost <= c.lost+700) {
				t.Errorf("%g acknowledged records are lost, want about %g", lost, c.lost)
			}
			if rpo := set.MaxOrZero("rpo.time"); !(rpo >= c.rpoSeconds && rpo <= c.rpoSeconds+7) {
				t.Errorf("the RPO is %g s, want %g s or up to 7 s more", rpo, c.rpoSeconds)
			}
			// As in the batch model, the backlog stops aging when it is destroyed. It holds 100 records per second.
			if lag, age := set.MaxOrZero("lag.time"), c.lost/100; !(lag >= age-5 && lag <= age+7) {
				t.Errorf("the lag peaks at %g s, want the age of the destroyed backlog, about %g s", lag, age)
			}
		})
	}
}
