// Package advice finds the configuration changes that fix a scenario's worst problem.
//
// Each candidate change is first screened: it is simulated in the worst run only, with the same
// random numbers. The best candidate is then confirmed in further runs of the whole scenario, which
// give the reported effect and its interval. The search repeats on the changed scenario, so that up
// to three changes are tested together.
package advice

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A Rerunner simulates single runs of a scenario again, to diagnose a result and to test fixes.
type Rerunner struct {
	// ReplayWithEventLog simulates a run (0-based) again and returns its event log. It returns nil for a flow
	// model run without a broker incident, which has no event log.
	ReplayWithEventLog func(ctx context.Context, replication int) (*eventlog.Log, error)
	// ReplayChangedScenario returns the event log of a run of a changed scenario.
	ReplayChangedScenario func(ctx context.Context, changed *scenario.Spec, replication int) (*eventlog.Log, error)
	// Rerun simulates one run of a changed scenario. If full is false, the flow model may skip
	// measuring the baseline (the latency and lag without faults), which is the most expensive part
	// of a run.
	Rerun func(ctx context.Context, changed *scenario.Spec, replication int, full bool) (*result.Set, error)
	// ParallelFor distributes work over the CPU cores.
	ParallelFor result.ForEachFunc
}

const (
	// minRelativeImprovement is the fraction by which a change must reduce the metric to be worth
	// making.
	minRelativeImprovement = 0.1
	// dominantLossFactor is the ratio by which one kind of record loss must exceed another to be
	// treated as the more important problem.
	dominantLossFactor = 10
	// maxFixes is the maximum number of fixes that are offered.
	maxFixes = 3
	// parallelSimulationCount is the number of runs that the fix search simulates in parallel before it
	// checks its simulation budget again.
	parallelSimulationCount = 4
	// minConfirmationRuns and maxConfirmationRuns bound the number of runs that are simulated to
	// confirm that a change helps. That number never exceeds the number of runs in the original
	// result.
	minConfirmationRuns = result.MinRunsForQuantileInterval
	maxConfirmationRuns = 40
)

// A fixSearch looks for changes that improve one scenario. It has a simulation budget, whose unit
// is the cost of one run of the unchanged scenario.
type fixSearch struct {
	*Rerunner
	originalSpec           *scenario.Spec
	originalResult         *result.Set // simulation result of the scenario without any fix
	confirmationRunIndexes []int       // indexes of the runs that are simulated again to confirm that a fix helps, the worst run first
	screeningBudgetInRuns  float64     // number of simulation runs that may be spent on trial runs of the candidates for one fix
	budgetSpentInRuns      float64
}

// findFixes returns up to maxFixes changes that were confirmed by simulation to reduce the target
// metric. The changes are cumulative: each includes the flags of the earlier ones. If they add no
// machines and do not solve the whole problem, the best change that adds machines may follow as an
// alternative.
//
// budget is a number of simulation runs. The first change is confirmed regardless of the budget,
// and so are a second change that addresses a far larger loss, or an acknowledged loss after a
// stall, and further autoscaler changes while an objective fails.
// Other work starts only while the search has simulated fewer than budget runs
// plus the runs of one confirmation.
func (r *Rerunner) findFixes(ctx context.Context, spec *scenario.Spec, set *result.Set, target string, diagnosed []result.Fix, budget float64) ([]result.Fix, error) {
	s := &fixSearch{Rerunner: r, originalSpec: spec, originalResult: set, screeningBudgetInRuns: budget, confirmationRunIndexes: selectConfirmationRuns(set, target, budget)}
	unchanged := &scenarioWithFixes{fixSearch: s, spec: spec}
	if unchanged.isWithinObjectives(target) {
		return nil, nil
	}
	first := s.screenCandidateFixes(ctx, unchanged, target, diagnosed)
	var fixes []result.Fix
	previous, metric, candidates := unchanged, target, first
	for len(fixes) < maxFixes {
		best := s.confirmBestCandidate(ctx, previous, metric, candidates)
		if best == nil {
			break
		}
		if len(fixes) == 0 && !best.IsGenericSuggestion {
			addTopicsWithSameCause(set.Cause, unchanged, best.fixedScenario)
		}
		fix := best.toFix(previous, metric, len(fixes)+1)
		fixes = append(fixes, fix)
		fix.Effect.FailsObjective = best.fixedScenario.describeFailingObjectives(fixes...) != ""
		previous, metric = best.fixedScenario, nextMetricToReduce(best.fixedScenario, metric)
		isUrgent := len(fixes) == 1 && needsSecondFix(set, target, metric)
		if remaining := s.diagnoseRemainingLag(previous, metric); len(remaining) > 0 {
			diagnosed, isUrgent = remaining, fix.Effect.FailsObjective
		}
		if metric == "" || !s.hasBudgetLeft() && !isUrgent {
			break
		}
		if cause := s.diagnoseRemainingLoss(ctx, previous, metric); cause != nil {
			setRemainingLossCause(fix.Effect, cause)
			diagnosed = cause.Cures
		}
		if len(fixes) < maxFixes {
			candidates = s.screenCandidateFixes(ctx, previous, metric, diagnosed)
		}
	}
	previous.addObjectiveOutcome(fixes)
	if metric != "" {
		fixes = s.appendHardwareAlternative(ctx, fixes, unchanged, target, first)
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return fixes, nil
}

// needsSecondFix reports whether a metric that remains after the fix for target is too serious to leave.
func needsSecondFix(set *result.Set, target, metric string) bool {
	return metric == largerLossMetric(set, target, dominantLossFactor) || metric == metricname.RecordsLostAcked &&
		target == explain.MetricStall
}

// appendHardwareAlternative extends a list of fixes that add no machines with one alternative: the
// best candidate that does add machines, if simulation confirms that it helps.
func (s *fixSearch) appendHardwareAlternative(ctx context.Context, steps []result.Fix, unchanged *scenarioWithFixes, target string, screened []*candidateFix) []result.Fix {
	if n := len(steps); n == 0 || n == maxFixes || steps[n-1].NeedsHardware || !s.hasBudgetLeft() {
		return steps
	}
	screened = slices.DeleteFunc(screened, func(c *candidateFix) bool { return !c.addsMachines || c.wasConfirmationAttempted })
	best := s.confirmBestCandidate(ctx, unchanged, target, screened)
	if best == nil {
		return steps
	}
	fix := best.toFix(unchanged, target, 1)
	fix.Improvement += best.fixedScenario.describeObjectiveOutcome(fix)
	fix.Effect.FailsObjective = best.fixedScenario.describeFailingObjectives(fix) != ""
	return append(steps, fix)
}

func (s *fixSearch) hasBudgetLeft() bool {
	confirmation := float64(len(s.confirmationRunIndexes))
	return s.budgetSpentInRuns < max(s.screeningBudgetInRuns, confirmation)+confirmation
}

// selectConfirmationRuns returns the indexes of the runs that are simulated again to confirm that a
// fix helps. They are the run with the worst value of metric and the runs that follow it. budget is
// the number of runs that the fix search may simulate. Beyond a fixed minimum, confirming three
// fixes may use at most half of the budget.
func selectConfirmationRuns(set *result.Set, metric string, budget float64) []int {
	worst := worstRunIndex(set, metric)
	runs := make([]int, min(set.Replications, max(minConfirmationRuns, int(budget/(2*maxFixes))), maxConfirmationRuns))
	for i := range runs {
		runs[i] = (worst + i) % set.Replications
	}
	return runs
}

// nextMetricToReduce returns the metric that the next fix should reduce, or "" if no problem is
// left. In order of preference, it returns:
//   - a record loss that is far larger than the current metric;
//   - lost acknowledged records, if the previous fix was for a stall;
//   - the current metric, if it is still large enough to report and no objective allows its value;
//   - wrong or missing window results, if the current metric counts the other of the two;
//   - the most severe remaining record loss, if the current metric is also a loss.
func nextMetricToReduce(s *scenarioWithFixes, metric string) string {
	if larger := largerLossMetric(s.originalResult, metric, dominantLossFactor); larger != "" && s.estimateMetric(larger) > dominantLossFactor*s.estimateMetric(metric) {
		return larger
	}
	if metric == explain.MetricStall && s.estimateMetric(metricname.RecordsLostAcked) > 0 {
		return metricname.RecordsLostAcked
	}
	if isLargeEnoughToReport(metric, s.estimateMetric(metric)) && !s.isWithinObjectives(metric) {
		return metric
	}
	if isWindowMetric(metric) {
		return s.remainingWindowMetric()
	}
	if isLossMetric(metric) || metric == explain.MetricLossBound {
		for _, loss := range explain.LossMetrics() {
			if s.estimateMetric(loss) > 0 {
				return loss
			}
		}
	}
	return ""
}

// diagnoseRemainingLoss finds the root cause of a record loss that remains after a fix was applied.
// It returns nil if the cause is unknown. It also returns nil for metrics other than record loss,
// for which the original diagnosis still applies.
func (s *fixSearch) diagnoseRemainingLoss(ctx context.Context, changed *scenarioWithFixes, metric string) *result.Cause {
	if !isLossMetric(metric) {
		return nil
	}
	worst := changed.worstRunPosition(metric)
	explanation, err := explain.Diagnose(changed.resultsByRun[worst], changed.spec, metric, 0, func() (*eventlog.Log, error) {
		s.budgetSpentInRuns += replayCostInRuns
		return s.ReplayChangedScenario(ctx, changed.spec, s.confirmationRunIndexes[worst])
	})
	if err != nil || !explanation.HasCause() {
		return nil
	}
	return explanation.Cause()
}

// diagnoseRemainingLag returns the fixes for the lag that remains in the flow model after a change.
// It returns nil unless one of them changes an autoscaler: several of its settings can limit a
// group, and lifting one limit reveals the next. The diagnosis needs no further simulation.
func (s *fixSearch) diagnoseRemainingLag(changed *scenarioWithFixes, metric string) []result.Fix {
	if metric != explain.MetricLag || s.originalResult.Plane == modelname.Batch || len(changed.spec.Services) > 0 {
		return nil
	}
	explanation, err := explain.Diagnose(changed.resultsByRun[changed.worstRunPosition(metric)], changed.spec, metric, 0, nil)
	if err != nil || !explanation.HasCause() {
		return nil
	}
	fixes := explain.ToResultFixes(explanation.Fixes)
	if !slices.ContainsFunc(fixes, func(f result.Fix) bool { return changesAutoscaler(f.Overrides) }) {
		return nil
	}
	return fixes
}

// setRemainingLossCause stores a root cause in the entry of effect.RemainingLosses that has the
// same metric as the cause.
func setRemainingLossCause(effect *result.FixEffect, cause *result.Cause) {
	for i := range effect.RemainingLosses {
		if loss := &effect.RemainingLosses[i]; loss.Metric == cause.Metric {
			loss.Cause = cause.Why
			if len(cause.Topics) > 0 && len(loss.Topics) > len(cause.Topics) && loss.Cause != "" {
				loss.Cause = "in " + format.Names("topic", cause.Topics) + ", " + loss.Cause
			}
		}
	}
}

// addTopicsWithSameCause adds topics to a root cause that was diagnosed from a single record. A
// topic is assumed to share the cause if the fix removes more than half of that topic's loss.
func addTopicsWithSameCause(cause *result.Cause, before, after *scenarioWithFixes) {
	if len(cause.Topics) == 0 {
		return
	}
	for _, topic := range result.TopicsWithNonzeroMetric(cause.Metric, before.originalResult) {
		name := cause.Metric + metricname.OfTopic(topic)
		if !slices.Contains(cause.Topics, topic) && after.estimateMetric(name) < before.estimateMetric(name)/2 {
			cause.Topics = append(cause.Topics, topic)
		}
	}
	slices.Sort(cause.Topics)
}
