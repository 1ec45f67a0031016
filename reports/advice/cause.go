package advice

import (
	"context"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// minBudgetRecords is a number of records that takes only a moment to simulate. The search for
// fixes may use about as many runs as the result has, or as many as add up to this number of
// records, whichever is more.
const minBudgetRecords = 200_000

// replayCost is the maximum cost of replaying a run with an event log, measured in runs without
// one.
const replayCost = 1.5

// maxBudgetFactor is the maximum factor by which the budget grows when further runs of the flow
// model are cheap.
const maxBudgetFactor = 4

// cheapFlowDuration is the longest duration of a flow model scenario without incidents for which
// another run takes less time than simulating its baseline did.
const cheapFlowDuration = 4 * 7 * 24 * time.Hour

// Explain stores the root cause of the most important problem in set, together with tested fixes.
// The objectives of set must already be evaluated. For the flow model, the steps come from one
// sampled incident, if that incident shows the problem.
func (r *Rerunner) Explain(ctx context.Context, spec *scenario.Spec, set *result.Set) error {
	budget := float64(set.Replications)
	switch {
	case set.Plane == "batch" && rerunBudget(set) < 2: // the budget covers at most the diagnosis
		budget = 0
	case set.Plane == "batch":
		budget = max(1, float64(rerunBudget(set))-replayCost)
	case len(spec.Services) > 0: // each change requires simulating the services again at all loads
		budget = min(budget, parallelRuns)
	case len(set.Incidents) == 0: // most of the time was spent on the baseline, which is reused
		budget *= float64(min(maxBudgetFactor, int(cheapFlowDuration/spec.Duration)))
	case set.Replications == 1: // testing even one change would double the time
		budget = 0
	}
	for _, metric := range explain.MetricsByPriority(set) {
		run := explain.SelectRun(set, metric, 0)
		if run < 0 {
			continue
		}
		explanation, err := r.diagnoseRun(ctx, spec, set, metric, run)
		if err != nil {
			return err
		}
		if explanation == nil {
			continue // the time series shows a second of lag, but no record waited that long
		}
		return r.storeCauseAndFixes(ctx, spec, set, explanation, budget)
	}
	return nil
}

// storeCauseAndFixes stores a cause in a result, together with the cause of any far larger loss and the tested fixes.
func (r *Rerunner) storeCauseAndFixes(ctx context.Context, spec *scenario.Spec, set *result.Set, explanation *explain.Explanation, budget float64) (err error) {
	cause := explanation.Cause()
	set.Cause, cause.Cures = cause, nil
	var larger *explain.Explanation
	if metric := dominantLoss(set, explanation.Metric); metric != "" {
		if larger, err = r.diagnoseRun(ctx, spec, set, metric, explain.SelectRun(set, metric, 0)); err != nil {
			return err
		}
	}
	if larger.HasCause() && !strings.Contains(explanation.RootCause, larger.RootCause) {
		cause.Why = "most records are lost because " + larger.RootCause + "; a smaller loss has another cause: " + explanation.RootCause
	}
	if budget < 1 {
		return nil
	}
	cause.Cures, err = r.findFixes(ctx, spec, set, explanation.Metric, explain.ToResultFixes(explanation.Fixes), budget)
	if err == nil && len(cause.Cures) == 0 && larger.HasCause() {
		cause.Cures, err = r.findFixes(ctx, spec, set, larger.Metric, explain.ToResultFixes(larger.Fixes), budget)
	}
	return err
}

// dominantLoss returns the largest kind of loss in a result if it is far larger than the given loss, or else "".
func dominantLoss(set *result.Set, metric string) string {
	largest := explain.LargestMetric(set, explain.LossMetrics())
	if !isLossMetric(metric) || summaryValue(set, largest) <= dominantLossFactor*summaryValue(set, metric) {
		return ""
	}
	return largest
}

// rerunBudget returns how many additional runs may be simulated for a result.
func rerunBudget(set *result.Set) int {
	if m, ok := set.Metric("records.generated"); ok && m.Mean > 0 {
		return max(set.Replications, int(minBudgetRecords/m.Mean))
	}
	return set.Replications
}

// diagnoseRun explains a metric in one run. It returns nil if there is nothing to explain.
func (r *Rerunner) diagnoseRun(ctx context.Context, spec *scenario.Spec, set *result.Set, metric string, run int) (*explain.Explanation, error) {
	replay := func() (*eventlog.Log, error) { return r.Replay(ctx, run) }
	if set.Plane == "batch" && set.Replications == 1 && !explain.IsQuickToReplay(set) {
		replay = nil // a replay would take longer than the original run
	}
	return explain.Diagnose(set, spec, metric, run, replay)
}
