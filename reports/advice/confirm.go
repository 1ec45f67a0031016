package advice

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// minRunsBeforeEarlyStop is the number of runs in which a candidate fix is simulated before it may
// be accepted or rejected without the remaining runs.
const minRunsBeforeEarlyStop = 3

// confirmBestCandidate takes ranked candidate fixes that helped in one run, and returns the first
// that also helps in further runs, or nil.
func (s *fixSearch) confirmBestCandidate(ctx context.Context, previous *scenarioWithFixes, metric string, screened []*candidateFix) *candidateFix {
	for i, c := range screened {
		if i > 0 && !s.hasBudgetLeft() || ctx.Err() != nil {
			break
		}
		c.wasConfirmationAttempted = true
		if isDurationMetric(metric) && c.screeningResult.Plane != modelname.Batch { // Repeat the trial as a full run, because the flow model's quick trial skipped the fault-free latency and lag.
			full, err := s.Rerun(ctx, c.fixedScenario.spec, s.confirmationRunIndexes[c.screeningRunPosition], true)
			if s.budgetSpentInRuns += c.relativeRunCost; err != nil || metricValueInRun(full, metric, 0) > (1-minRelativeImprovement)*previous.metricInRun(metric, c.screeningRunPosition) {
				continue
			}
			c.screeningResult = full
		}
		if c = c.withoutUnimprovedGroups(previous, metric); s.confirmCandidate(ctx, previous, metric, c) {
			return c
		}
	}
	return nil
}

// confirmCandidate simulates a candidate fix in the search's confirmation runs, and reports whether
// it helps.
func (s *fixSearch) confirmCandidate(ctx context.Context, previous *scenarioWithFixes, metric string, c *candidateFix) bool {
	if !s.simulateCandidate(ctx, c, metric, min(minRunsBeforeEarlyStop, len(s.confirmationRunIndexes))) {
		return false
	}
	// Stop early if the fix provably prevents all loss. More runs would add no evidence, and each
	// flow model run requires simulating an incident.
	if len(s.originalResult.Incidents) > 0 && c.fixedScenario.isProvenLossless(metric) && sum(c.fixedScenario.lossPerRun()) == 0 {
		return true
	}
	if before, after := c.valuesInNonScreeningRuns(previous, metric); isLargeEnoughToReport(metric, sum(before)) && sum(after) >= sum(before) {
		return false
	}
	if !s.simulateCandidate(ctx, c, metric, len(s.confirmationRunIndexes)) || !c.isImprovement(previous, metric) {
		return false
	}
	// Reject a fix that increases the total loss or the loss of acknowledged records.
	before, after, ackedAfter := previous.lossPerRun(), c.fixedScenario.lossPerRun(), c.fixedScenario.metricPerRun(metricname.RecordsLostAcked)
	return !losesMoreRecords(before, after) &&
		(!losesMoreRecords(previous.metricPerRun(metricname.RecordsLostAcked), ackedAfter) ||
			previous.isAckedLossNegligible(sum(ackedAfter), sum(before)-sum(after)))
}

// isAckedLossNegligible reports whether the acknowledged records that are lost after a further fix should
// not count against it. The scenario must already lose some, and the fix must save far more records. Each
// candidate keeps an acknowledged record on as many brokers as before, or on at least two, so the
// difference is then likely to be chance.
func (v *scenarioWithFixes) isAckedLossNegligible(lostAcked, savedRecords float64) bool {
	const minSavedPerLostRecord = 1000
	return v.estimateMetric(metricname.RecordsLostAcked) > 0 && savedRecords > minSavedPerLostRecord*lostAcked
}

// simulateCandidate simulates a candidate fix until it has results for the first n confirmation
// runs. It returns false if a run fails.
func (s *fixSearch) simulateCandidate(ctx context.Context, c *candidateFix, metric string, n int) bool {
	sets := make([]*result.Set, n)
	copy(sets, c.fixedScenario.resultsByRun)
	if c.screeningResult != nil && c.screeningRunPosition < n {
		sets[c.screeningRunPosition] = c.screeningResult
	}
	var missing []int
	for i := range sets {
		if sets[i] == nil {
			missing = append(missing, i)
		}
	}
	s.ParallelFor(len(missing), func(i int) {
		if set, err := s.Rerun(ctx, c.fixedScenario.spec, s.confirmationRunIndexes[missing[i]], isDurationMetric(metric)); err == nil {
			sets[missing[i]] = set
		}
	})
	s.budgetSpentInRuns += c.relativeRunCost * float64(len(missing))
	c.fixedScenario.resultsByRun = sets
	return !slices.Contains(sets, nil)
}

// valuesInNonScreeningRuns returns a metric's per-run values without and with the candidate fix. It
// omits the trial run that was used to select the candidate, because that run is biased in the
// candidate's favor.
func (c *candidateFix) valuesInNonScreeningRuns(previous *scenarioWithFixes, metric string) (before, after []float64) {
	for i := range c.fixedScenario.runCount() {
		if i != c.screeningRunPosition {
			before, after = append(before, previous.metricInRun(metric, i)), append(after, c.fixedScenario.metricInRun(metric, i))
		}
	}
	return before, after
}

// isImprovement reports whether a candidate fix reduces a metric by enough, and not just by chance.
// Any change that draws different random numbers tends to improve the worst run, so the evidence
// has to come from the other runs. Less evidence is required for the first fix if the root cause
// analysis suggested it.
func (c *candidateFix) isImprovement(previous *scenarioWithFixes, metric string) bool {
	if c.fixedScenario.isProvenLossless(metric) {
		return true
	}
	oldFigure, newFigure := previous.estimateMetric(metric), c.fixedScenario.estimateMetric(metric)
	isFirst := len(previous.appliedFlags) == 0
	if newFigure > (1-minRelativeImprovement)*oldFigure || !isFirst && !isLargeEnoughToReport(metric, oldFigure-newFigure) {
		return false
	}
	before, after := c.valuesInNonScreeningRuns(previous, metric)
	switch {
	case len(before) == 0:
		return true
	case !isLargeEnoughToReport(metric, slices.Max(before)):
		hasKnownMechanism := !c.IsGenericSuggestion || metric == metricname.RecordsLostAcked &&
			c.fixedScenario.protectsTopicsLostIn(previous)
		return hasKnownMechanism && !isLargeEnoughToReport(metric, slices.Max(after))
	case sum(after) > (1-minRelativeImprovement)*sum(before):
		return false
	case isFirst && !c.IsGenericSuggestion:
		return true
	}
	return isSmallerInEachRun(metric, before, after) || isSignificantlySmaller(after, before)
}

// isSmallerInEachRun reports whether, in every run, a fix either reduced a metric by at least
// minRelativeImprovement or left it too small to report.
func isSmallerInEachRun(metric string, before, after []float64) bool {
	for i := range before {
		if isLargeEnoughToReport(metric, after[i]) && after[i] > (1-minRelativeImprovement)*before[i] {
			return false
		}
	}
	return true
}

// isSignificantlySmaller reports whether a is smaller than b by Student's paired t-test, one-sided
// at 5 %.
func isSignificantlySmaller(a, b []float64) bool {
	const twoSidedConfidence = 0.9
	differences := make([]float64, len(a))
	for i := range a {
		differences[i] = b[i] - a[i]
	}
	return stats.MeanInterval(differences, twoSidedConfidence).Low > 0
}

// losesMoreRecords reports whether a fix increases record loss. before and after hold the loss in
// each run without and with the fix. If records were already lost without the fix and there are
// enough runs, an increase must be statistically significant or more than double the loss.
func losesMoreRecords(before, after []float64) bool {
	if sum(after) <= sum(before) {
		return false
	}
	return sum(before) == 0 || len(before) < minConfirmationRuns || sum(after) > 2*sum(before) || isSignificantlySmaller(before, after)
}

// toFix converts a confirmed candidate to a result.Fix. step is its 1-based position in the
// sequence of fixes. Its effect is measured against previous, the scenario with the earlier fixes
// applied.
func (c *candidateFix) toFix(previous *scenarioWithFixes, metric string, step int) result.Fix {
	fix := c.MergedFix()
	if step > 1 {
		fix.Setting = "in addition, " + fix.Setting
	}
	fix.StepNumber, fix.NeedsHardware = step, addsMachines(c.fixedScenario.appliedFlags)
	fix.Overrides = collapseFlags(c.fixedScenario.originalSpec, c.fixedScenario.spec, c.fixedScenario.appliedFlags)
	fix.Effect = measureFixEffect(previous, c.fixedScenario, metric)
	fix.Improvement = describeFixEffect(fix.Effect) + describePreventedLoss(previous, c.fixedScenario, metric)
	if changesAutoscaler(c.FlagsByResource[0].Flags) {
		fix.TradeOff += describeConsumerHours(previous, c.fixedScenario) + describeExtraRebalances(c.fixedScenario)
	}
	if isWindowMetric(metric) {
		fix.TradeOff += describeWindowCosts(previous, c.fixedScenario)
	}
	return fix
}

// measureFixEffect compares a metric before and after a change, and lists the losses that remain.
func measureFixEffect(previous, changed *scenarioWithFixes, metric string) *result.FixEffect {
	e := &result.FixEffect{
		Metric: metric, Statistic: "mean", Runs: changed.runCount(), IsProvenLossless: changed.isProvenLossless(metric),
		ValueBeforeFix: result.Figure(previous.estimateMetric(metric)), ValueAfterFix: result.Figure(changed.estimateMetric(metric)),
	}
	if isDurationMetric(metric) {
		e.Statistic = "max"
	}
	if !e.IsProvenLossless {
		interval := predictionInterval(previous, changed, metric)
		e.PredictionInterval = [2]result.Figure{result.Figure(interval.Low), result.Figure(interval.High)}
	}
	for _, loss := range explain.LossMetrics() {
		if mean := changed.estimateMetric(loss); mean > 0 {
			e.RemainingLosses = append(e.RemainingLosses, result.RemainingLoss{Metric: loss, MeanRecordsPerRun: result.Figure(mean), Topics: result.TopicsWithNonzeroMetric(loss, changed.resultsByRun...)})
		}
	}
	return e
}
