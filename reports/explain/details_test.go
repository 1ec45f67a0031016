package explain_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/explain"
)

func TestDroppedRecordsAreExplainedByTheirOwnWait(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		spec, set := simulate(t, "slow-network-fills-the-buffer", model)
		causes := explain.Causes(spec, set)
		c := causes[0].Cause()
		w := explain.Waits(set, causes)[0]
		if c.Kind != "full_buffer" || c.Wait != "produce.latency{producer=p}" || w.Metric != c.Wait ||
			!(w.Seconds >= 0.99*set.MaxOrZero(w.Metric)) || w.Parts.ByReason()[0].Reason != wait.BrokerNetwork {
			t.Errorf("%s model: the cause is %q, with the wait %s of %g s: %v",
				model, c.Why, w.Metric, w.Seconds, w.Parts)
		}
	}
}

func TestRecoveryPointHasWaitOfMirror(t *testing.T) {
	t.Parallel()
	spec, set := simulate(t, "standby-falls-behind", "flow")
	causes := explain.Causes(spec, set)
	const lag = "lag.time{group=mirror}"
	if c, w := causes[0].Cause(), explain.Waits(set, causes)[0]; c.Wait != lag || w.Metric != lag {
		t.Errorf("the cause has the wait %q, and the first wait is %s", c.Wait, w.Metric)
	}
	for _, e := range causes[1:] {
		if e.Subject.Metric == lag {
			t.Errorf("the lag is explained again: %s", e.Why)
		}
	}
}

// A report can show a further cause far from the first.
func TestFurtherCauseIsCompleteByItself(t *testing.T) {
	t.Parallel()
	spec, set := simulate(t, "steady", "batch", "duration=30 s", "topics.t.replication_factor=1",
		"producers.p.config.buffer.memory=200000",
		"producers.p.config.max.block.ms=0", "faults=[{at: 5 s, kind: broker_crash, target: broker 1, duration: 15 s}]",
		"objectives=['max(lag.time) < 1 s']")
	causes := explain.Causes(spec, set)
	_, clause, _ := strings.Cut(causes[0].Why, ", because ")
	if len(causes) < 2 || causes[1].Subject.Wait == nil || !strings.Contains(causes[1].Why, ", because "+clause) {
		t.Errorf("the causes are %q and %q", causes[0].Why, causes[len(causes)-1].Why)
	}
}

func TestLossOnPausedLeaderStartsWithPause(t *testing.T) {
	t.Parallel()
	spec, set := simulate(t, "steady", "batch", "duration=25 s", "producers.p.config.acks=1",
		"faults=[{at: 5 s, kind: broker_pause, target: broker 1, duration: 15 s}]")
	if e := explain.Causes(spec, set)[0]; e.Kind != "zombie_leader" || (e.At-5*time.Second).Abs() > time.Second {
		t.Errorf("the loss has the way %s and starts at %v", e.Kind, e.At)
	}
}
