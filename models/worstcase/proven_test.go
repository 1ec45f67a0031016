package worstcase_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/worstcase"
)

// With min.insync.replicas=1, a leader can be the only in-sync replica, but one fault cannot both isolate and wipe it.
func TestOneFaultIsProvenSafeOnlyIfReplicasKeepUp(t *testing.T) {
	t.Parallel()
	slowFollowers := []string{
		"cluster.config={replica.fetch.wait.max.ms: 50, replica.lag.time.max.ms: 100}",
		"cluster.hardware={profile: m7g.xlarge, rtt_cross_rack: 300 ms, rtt_cross_rack_p99: 400 ms}",
	}
	for name, c := range map[string]struct {
		changes  []string
		isProven bool
	}{
		"in sync": {isProven: true},
		"lagging": {changes: slowFollowers},
		"overloaded in the flow model": {changes: []string{
			"cluster.hardware=m7g.large", "producers.p.rate=400000/s", "producers.p.record_size=2 KiB",
			"producers.p.instances=300", "topics.t.partitions=30",
		}},
	} {
		spec := mustParse(t, safeScenario, append(c.changes, "topics.t.config={min.insync.replicas: 1}")...)
		loss := mustSearch(t, spec, worstcase.Options{Faults: 1, BudgetShare: 0.01})[0].Truncated
		if (loss.Bound == 0) != c.isProven || !(loss.Found <= float64(loss.Bound)) {
			t.Errorf("%s: %q loses %g records, with a bound of %g", name, loss.Story, loss.Found, loss.Bound)
		}
	}
}
