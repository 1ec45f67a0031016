package advice

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// earlyStopRuns is the number of runs after which a confirmation may end early.
const earlyStopRuns = 3

// confirmBest returns the first of the screened candidates that also helps in the other runs, or nil.
func (s *fixSearch) confirmBest(ctx context.Context, previous *sample, metric string, screened []*candidate) *candidate {
	for i, c := range screened {
		if i > 0 && !s.hasBudget() || ctx.Err() != nil {
			break
		}
		c.wasTried = true
		if isDurationMetric(metric) && c.screeningResult.Plane != "batch" { // screening skipped the baseline latency and lag
			full, err := s.Rerun(ctx, c.sample.spec, s.runs[c.screeningRunIndex], true)
			if s.spentBudget += c.runCost; err != nil || valueInRun(full, metric, 0) > (1-minImprovement)*previous.value(metric, c.screeningRunIndex) {
				continue
			}
			c.screeningResult = full
		}
		if c = c.withoutUnhelpedGroups(previous, metric); s.confirm(ctx, previous, metric, c) {
			return c
		}
	}
	return nil
}

// confirm simulates a candidate in the runs of the search, and reports whether it helps.
func (s *fixSearch) confirm(ctx context.Context, previous *sample, metric string, c *candidate) bool {
	if !s.simulate(ctx, c, metric, min(earlyStopRuns, len(s.runs))) {
		return false
	}
	// In the flow model, each further run means simulating an incident, and a proof needs no more runs.
	if len(s.set.Incidents) > 0 && c.sample.isProvenLossless(metric) && sum(c.sample.lossPerRun()) == 0 {
		return true
	}
	if before, after := c.valuesInOtherRuns(previous, metric); isNoticeable(metric, sum(before)) && sum(after) >= sum(before) {
		return false
	}
	if !s.simulate(ctx, c, metric, len(s.runs)) || !c.isImprovement(previous, metric) {
		return false
	}
	// No other gain makes up for losing more acknowledged records.
	return !losesMore(previous.lossPerRun(), c.sample.lossPerRun()) && !losesMore(previous.values(metricLostAcked), c.sample.values(metricLostAcked))
}

// simulate extends a candidate's sample to n runs. It returns false if a run fails.
func (s *fixSearch) simulate(ctx context.Context, c *candidate, metric string, n int) bool {
	sets := make([]*result.Set, n)
	copy(sets, c.sample.sets)
	if c.screeningResult != nil && c.screeningRunIndex < n {
		sets[c.screeningRunIndex] = c.screeningResult
	}
	var missing []int
	for i := range sets {
		if sets[i] == nil {
			missing = append(missing, i)
		}
	}
	s.ParallelFor(len(missing), func(i int) {
		if set, err := s.Rerun(ctx, c.sample.spec, s.runs[missing[i]], isDurationMetric(metric)); err == nil {
			sets[missing[i]] = set
		}
	})
	s.spentBudget += c.runCost * float64(len(missing))
	c.sample.sets = sets
	return !slices.Contains(sets, nil)
}

// valuesInOtherRuns returns a metric without and with the candidate, in the runs that were not used to select it.
func (c *candidate) valuesInOtherRuns(previous *sample, metric string) (before, after []float64) {
	for i := range c.sample.runCount() {
		if i != c.screeningRunIndex {
			before, after = append(before, previous.value(metric, i)), append(after, c.sample.value(metric, i))
		}
	}
	return before, after
}

// isImprovement reports whether a candidate reduces the scenario's metric by enough, and not just
// by chance. Any change that draws different random numbers tends to improve the worst run, so the
// evidence has to come from the other runs. A first step that the diagnosis suggested needs less
// evidence.
func (c *candidate) isImprovement(previous *sample, metric string) bool {
	if c.sample.isProvenLossless(metric) {
		return true
	}
	oldFigure, newFigure := previous.estimate(metric), c.sample.estimate(metric)
	isFirst := len(previous.flags) == 0
	if newFigure > (1-minImprovement)*oldFigure || !isFirst && !isNoticeable(metric, oldFigure-newFigure) {
		return false
	}
	before, after := c.valuesInOtherRuns(previous, metric)
	switch {
	case len(before) == 0:
		return true
	case !isNoticeable(metric, slices.Max(before)):
		return !c.IsGuess && !isNoticeable(metric, slices.Max(after))
	case sum(after) > (1-minImprovement)*sum(before):
		return false
	case isFirst && !c.IsGuess:
		return true
	}
	return isSmallerInEachRun(metric, before, after) || isSignificantlySmaller(after, before)
}

// isSmallerInEachRun reports whether a metric fell by enough in every run where it is noticeable.
func isSmallerInEachRun(metric string, before, after []float64) bool {
	for i := range before {
		if isNoticeable(metric, after[i]) && after[i] > (1-minImprovement)*before[i] {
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

// losesMore reports whether a change loses more records than before, given the loss in each run. If records were already
// lost and there are enough runs, an increase that chance can explain does not count.
func losesMore(before, after []float64) bool {
	if sum(after) <= sum(before) {
		return false
	}
	return sum(before) == 0 || len(before) < minConfirmations || sum(after) > 2*sum(before) || isSignificantlySmaller(before, after)
}

// toFix converts a confirmed candidate to the fix with the given step number, measured against
// previous.
func (c *candidate) toFix(previous *sample, metric string, step int) result.Fix {
	fix := c.MergedFix()
	if step > 1 {
		fix.Setting = "in addition, " + fix.Setting
	}
	fix.Step, fix.NeedsHardware = step, addsMachines(c.sample.flags)
	fix.Overrides = collapseNumberedFlags(c.sample.original, c.sample.spec, c.sample.flags)
	fix.Effect = measureEffect(previous, c.sample, metric)
	fix.Gain = describeGain(fix.Effect)
	return fix
}

// measureEffect compares a metric before and after a change, and lists the losses that remain.
func measureEffect(previous, changed *sample, metric string) *result.Effect {
	e := &result.Effect{
		Metric: metric, Statistic: "mean", Runs: changed.runCount(), Proven: changed.isProvenLossless(metric),
		Before: result.Figure(previous.estimate(metric)), After: result.Figure(changed.estimate(metric)),
	}
	if isDurationMetric(metric) {
		e.Statistic = "max"
	}
	if !e.Proven {
		interval := predictionInterval(previous, changed, metric)
		e.Interval = [2]result.Figure{result.Figure(interval.Low), result.Figure(interval.High)}
	}
	for _, loss := range explain.LossMetrics() {
		if mean := changed.estimate(loss); mean > 0 {
			e.Remaining = append(e.Remaining, result.RemainingLoss{Metric: loss, Mean: result.Figure(mean), Topics: result.TopicsWithNonzero(loss, changed.sets...)})
		}
	}
	return e
}
