package advice

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// minFixSearchBudgetRecords is the minimum simulation budget of the search for fixes, in records.
// Simulating this many records takes only a moment. If the original result simulated more, the
// budget is the number of runs in that result.
const minFixSearchBudgetRecords = 200_000

// replayCostInRuns is an upper bound on the cost of simulating a run while recording its event log,
// relative to a run without an event log.
const replayCostInRuns = 1.5

// maxFlowModelBudgetFactor limits how many times larger the simulation budget for testing fixes may
// become when the flow model's runs are cheap.
const maxFlowModelBudgetFactor = 4

// maxCheapFlowRunDuration is the longest simulated duration for which another flow model run
// without broker incidents counts as cheap. Such a run takes less time than the one-time
// measurement of the scenario's baseline latency and lag.
const maxCheapFlowRunDuration = 4 * 7 * 24 * time.Hour

// Explain finds the root cause of the most important problem in a simulation result, and stores it
// in the result together with fixes that were tested by simulation. The result's objectives must
// already be evaluated. For the flow model, the timeline comes from one separately simulated
// incident, if that incident shows the problem.
func (r *Rerunner) Explain(ctx context.Context, spec *scenario.Spec, set *result.Set) error {
	budget := float64(set.Replications)
	switch {
	case set.Plane == modelname.Batch && extraRunBudget(set) < 2: // Test no fixes, because the simulation budget is only enough to diagnose the problem.
		budget = 0
	case set.Plane == modelname.Batch:
		budget = max(1, float64(extraRunBudget(set))-replayCostInRuns)
	case len(spec.Services) > 0: // Test only a few fixes, because each one requires simulating the services again at every load level.
		budget = min(budget, parallelSimulationCount)
	case len(set.Incidents) == 0: // Raise the budget, because further runs reuse the cached fault-free baseline and are cheap.
		budget *= float64(min(maxFlowModelBudgetFactor, int(maxCheapFlowRunDuration/spec.Duration)))
	case set.Replications == 1: // Test no fixes, because with a single run even one test would double the total time.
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
			continue // Try the next metric, because the event log has nothing to explain, as with a lag of barely a second.
		}
		return r.storeCauseAndFixes(ctx, spec, set, explanation, budget)
	}
	return nil
}

// storeCauseAndFixes stores an explanation's root cause in a simulation result, together with fixes
// that were tested by simulation. If another kind of record loss is larger than the explained one,
// its cause is stored too.
func (r *Rerunner) storeCauseAndFixes(ctx context.Context, spec *scenario.Spec, set *result.Set, explanation *explain.Explanation, budget float64) (err error) {
	cause := explanation.Cause()
	set.Cause, cause.Cures = cause, nil
	cause.Why += explanation.DescribeTopicsWithSameCause(spec, set)
	var larger *explain.Explanation
	if metric := largerLossMetric(set, explanation.Metric, 1); metric != "" {
		if larger, err = r.diagnoseRun(ctx, spec, set, metric, explain.SelectRun(set, metric, 0)); err != nil {
			return err
		}
	}
	named := []*explain.Explanation{explanation}
	if larger.HasCause() && !explanation.Includes(larger) {
		cause.Others = []result.OtherCause{{Metric: larger.Metric, Why: larger.RootCause, Facts: larger.Facts}}
		named = append(named, larger)
	}
	if err := r.addOtherCauses(ctx, spec, set, named); err != nil {
		return err
	}
	if budget < 1 || explanation.Metric == explain.MetricProduceLatency { // The search does not compare quantiles.
		return nil
	}
	cause.Cures, err = r.findFixes(ctx, spec, set, explanation.Metric, explain.ToResultFixes(explanation.Fixes), budget)
	if err == nil && len(cause.Cures) == 0 && larger.HasCause() && largerLossMetric(set, explanation.Metric, dominantLossFactor) != "" {
		cause.Cures, err = r.findFixes(ctx, spec, set, larger.Metric, explain.ToResultFixes(larger.Fixes), budget)
	}
	return err
}

// addOtherCauses adds the causes of a result's other problems to its root cause: those of lost
// acknowledged records, the largest loss, the write stall, the duplicates and the lag. It leaves out
// those that an explanation in named, or an earlier addition, includes.
func (r *Rerunner) addOtherCauses(
	ctx context.Context, spec *scenario.Spec, set *result.Set, named []*explain.Explanation,
) error {
	cause := set.Cause
	metrics := slices.Concat([]string{explain.MetricStall}, explain.DuplicateMetrics(), []string{explain.MetricLag})
	if !isLossMetric(cause.Metric) { // Otherwise the cause of the largest loss is already stored.
		metrics = slices.Insert(metrics, 0, slices.Compact([]string{
			metricname.RecordsLostAcked,
			explain.MetricWithLargestMean(set, explain.LossMetrics()),
		})...)
	}
	for _, metric := range metrics {
		run := explain.SelectRunPreferring(set, metric, cause.Run-1) // Each further run costs another replay.
		if run < 0 || metric == cause.Metric {
			continue
		}
		explanation, err := r.diagnoseRun(ctx, spec, set, metric, run)
		if err != nil {
			return err
		}
		includes := func(e *explain.Explanation) bool { return e.Includes(explanation) }
		if explanation.HasCause() && !slices.ContainsFunc(named, includes) {
			cause.Others = append(cause.Others, result.OtherCause{
				Metric: metric, Why: explanation.DescribeRootCause(), Facts: explanation.Facts,
			})
			named = append(named, explanation)
		}
	}
	return nil
}

// largerLossMetric returns the name of the loss metric with the largest mean in a result, if that
// loss is more than factor times the loss that metric counts. It returns "" otherwise.
func largerLossMetric(set *result.Set, metric string, factor float64) string {
	largest := explain.MetricWithLargestMean(set, explain.LossMetrics())
	if !isLossMetric(metric) || summaryMetricValue(set, largest) <= factor*summaryMetricValue(set, metric) {
		return ""
	}
	return largest
}

// extraRunBudget returns how many additional runs may be simulated to diagnose a result and test
// fixes.
func extraRunBudget(set *result.Set) int {
	if m, ok := set.Metric(metricname.RecordsGenerated); ok && m.Mean > 0 {
		return max(set.Replications, int(minFixSearchBudgetRecords/m.Mean))
	}
	return set.Replications
}

// diagnoseRun explains a metric in one run. It returns nil if there is nothing to explain.
func (r *Rerunner) diagnoseRun(ctx context.Context, spec *scenario.Spec, set *result.Set, metric string, run int) (*explain.Explanation, error) {
	replay := func() (*eventlog.Log, error) { return r.ReplayWithEventLog(ctx, run) }
	if set.Plane == modelname.Batch && set.Replications == 1 && !explain.IsQuickToReplay(set) {
		replay = nil // Do not replay the run, because recording its event log would take longer than the original simulation.
	}
	return explain.Diagnose(set, spec, metric, run, replay)
}
