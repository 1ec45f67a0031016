package reruntest_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/internal/study/rerun/reruntest"
	"github.com/kafkasim/kafkasim/models/result"
)

// A limit must agree with package objectives, whichever way an objective is written.
func TestLimitsAgreeWithVerdicts(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, `scenario: limits
duration: 20 s
runs: 6
cluster: {brokers: 3}
topics: [{name: a, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: a, rate: 10/s, record_size: 100 B, config: {acks: 1, linger.ms: 0}}]
objectives:
  - max(produce.stall) < 1 ms
  - max(produce.stall) < 1 min
  - p99.9(produce.latency) < 1 us
  - median(produce.latency) < 1 min
  - records.generated > 1000
  - records.generated > 10
  - records.generated == 0
  - produce.success >= 50 %
  - P(records.generated > 10) < 0.5
`, "batch")
	for i := range c.Set.Objectives {
		limit, ok := rerun.LimitOf(&c.Spec.Objectives[i])
		o := &c.Set.Objectives[i]
		if got := limit.Shortfall(rerun.Run{Set: c.Set}); !ok || got <= limit.Bound != (o.Verdict == result.Pass) {
			t.Errorf("%s has the verdict %s, but the shortfall %g and the bound %g",
				o.Expression, o.Verdict, got, limit.Bound)
		}
	}
}
