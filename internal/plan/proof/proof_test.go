package proof_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/plan/proof"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// TestBrokersAreAddedOnlyIfTheyFixTheFailure checks that the plan stays at its original size in
// three cases: records are lost because producers do not wait for replicas, lag does not improve
// with more brokers, or lag improves but never meets the objective.
func TestBrokersAreAddedOnlyIfTheyFixTheFailure(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		name, metric string
		// returns the metric's value for a broker count; the objective passes at 1 or less
		observed func(brokers float64) float64
		warning  string
		want     int
		fails    bool
	}{
		{"mended", "lag.time", func(n float64) float64 { return 16 / (n * n) }, "", 4, false},
		{"settings", "records.lost.acked", func(n float64) float64 { return 16 / (n * n) }, "", 3, true},
		{"a year's nines", "durability.acked.nines", func(n float64) float64 { return 16 / (n * n) }, "", 3, true},
		{"a hot partition", "lag.time", func(float64) float64 { return 100 }, "", 3, true},
		{"client time-outs", "lag.time", func(n float64) float64 { return 900 / (n * n) }, "", 3, true},
		{"too small by far", "lag.time", func(n float64) float64 { return 900 / (n * n) }, "an overload", 5, true},
	} {
		simulate := func(p *sizing.Plan) (proof.Simulation, error) {
			o := result.ObjectiveResult{
				Expression: c.metric, Metric: c.metric, Observed: c.observed(float64(p.Brokers)), Limit: 1,
			}
			if o.Observed > o.Limit {
				o.Verdict = result.Fail
			}
			set := &result.Set{Objectives: []result.ObjectiveResult{o}}
			if c.warning != "" {
				set.Warnings = []diag.Warning{diag.BrokersOverloaded.Warning(c.warning)}
			}
			return proof.Simulation{Results: set}, nil
		}
		larger := func(p *sizing.Plan) sizing.Plan { return sizing.Plan{Brokers: p.Brokers + 1, Machine: p.Machine} }
		found, err := proof.FindPassingPlan(
			sizing.Plan{Brokers: 3, Machine: &sizing.InstanceType{Name: "m7g.large"}},
			2,
			simulate,
			larger,
		)
		if err != nil || found.Plan.Brokers != c.want || (found.FailureReason != "") != c.fails {
			t.Errorf("%s: %d brokers are left (%v), want %d: %q",
				c.name, found.Plan.Brokers, err, c.want, found.FailureReason)
		} else if c.fails {
			messages.Check(t, c.name, found.FailureReason)
		}
	}
}
