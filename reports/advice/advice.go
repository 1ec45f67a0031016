// Package advice finds the changes that fix a scenario's worst problem.
//
// Each candidate is first screened in the worst run, with the same random numbers. The best one is then
// confirmed in further runs of the whole scenario, which give the reported figure and its interval. The
// search repeats on the changed scenario, so that up to three changes are tested together.
package advice

import (
	"cmp"
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Rerunner simulates single runs of a scenario again, to diagnose a result and to test fixes.
type Rerunner struct {
	// Replay returns the event log of a run (0-based), or nil if the run has no incident to replay.
	Replay func(ctx context.Context, replication int) (*eventlog.Log, error)
	// ReplayChanged returns the event log of a run of a changed scenario.
	ReplayChanged func(ctx context.Context, changed *scenario.Spec, replication int) (*eventlog.Log, error)
	// Rerun simulates one run of a changed scenario. Unless full is set, the flow model may skip
	// the baseline latency and lag, which take most of its time.
	Rerun func(ctx context.Context, changed *scenario.Spec, replication int, full bool) (*result.Set, error)
	// ParallelFor distributes work over the CPU cores.
	ParallelFor result.ForEachFunc
}

const (
	// minImprovement is the share by which a change must reduce the metric to be worth making.
	minImprovement = 0.1
	// dominantLossFactor is the factor by which one loss must exceed another to take precedence over it.
	dominantLossFactor = 10
	// maxFixes is the maximum number of fixes that are offered.
	maxFixes = 3
	// parallelRuns is the number of runs that are simulated in parallel before the budget is checked again.
	parallelRuns = 4
	// minConfirmations and maxConfirmations bound the number of runs in which a change is
	// confirmed. That number never exceeds the number of runs in the result.
	minConfirmations = result.MinRunsForQuantiles
	maxConfirmations = 40
)

// A fixSearch looks for changes that improve one scenario. Its costs are measured in runs of the
// unchanged scenario.
type fixSearch struct {
	*Rerunner
	original        *scenario.Spec
	set             *result.Set // result of the unchanged scenario
	runs            []int       // the replications in which changes are confirmed, the worst first
	screeningBudget float64     // maximum cost of screening the candidates for one step
	spentBudget     float64
}

// findFixes returns up to maxFixes confirmed changes that reduce the target metric. Each includes
// the flags of the preceding steps. If they add no machines and leave part of the problem, the best
// change that adds machines may follow as an alternative.
//
// The first change is always confirmed, and so is a second one for a far larger loss. Further work
// starts only while the search has cost less than budget runs plus one confirmation.
func (r *Rerunner) findFixes(ctx context.Context, spec *scenario.Spec, set *result.Set, target string, diagnosed []result.Fix, budget float64) ([]result.Fix, error) {
	s := &fixSearch{Rerunner: r, original: spec, set: set, screeningBudget: budget, runs: runsToConfirm(set, target, budget)}
	unchanged := &sample{fixSearch: s, spec: spec}
	if unchanged.isWithinObjectives(target) {
		return nil, nil
	}
	first := s.screen(ctx, unchanged, target, diagnosed)
	var fixes []result.Fix
	previous, metric, candidates := unchanged, target, first
	for len(fixes) < maxFixes {
		best := s.confirmBest(ctx, previous, metric, candidates)
		if best == nil {
			break
		}
		if len(fixes) == 0 && !best.IsGuess {
			addSharedTopics(set.Cause, unchanged, best.sample)
		}
		fix := best.toFix(previous, metric, len(fixes)+1)
		fixes = append(fixes, fix)
		fix.Effect.FailsObjective = best.sample.describeFailingObjectives(fixes...) != ""
		previous, metric = best.sample, nextMetric(best.sample, metric)
		isUrgent := len(fixes) == 1 && metric == dominantLoss(set, target)
		if metric == "" || !s.hasBudget() && !isUrgent {
			break
		}
		if cause := s.diagnoseRemainingLoss(ctx, previous, metric); cause != nil {
			explainRemaining(fix.Effect, cause)
			diagnosed = cause.Cures
		}
		if len(fixes) < maxFixes {
			candidates = s.screen(ctx, previous, metric, diagnosed)
		}
	}
	if n := len(fixes); n > 0 {
		fixes[n-1].Gain += previous.describeFailingObjectives(fixes...)
	}
	if metric != "" {
		fixes = s.appendAlternative(ctx, fixes, unchanged, target, first)
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return fixes, nil
}

// appendAlternative appends the best screened change that adds machines to a series of steps that adds none.
func (s *fixSearch) appendAlternative(ctx context.Context, steps []result.Fix, unchanged *sample, target string, screened []*candidate) []result.Fix {
	if n := len(steps); n == 0 || n == maxFixes || steps[n-1].NeedsHardware || !s.hasBudget() {
		return steps
	}
	screened = slices.DeleteFunc(screened, func(c *candidate) bool { return !c.addsMachines || c.wasTried })
	best := s.confirmBest(ctx, unchanged, target, screened)
	if best == nil {
		return steps
	}
	fix := best.toFix(unchanged, target, 1)
	failing := best.sample.describeFailingObjectives(fix)
	fix.Gain += failing
	fix.Effect.FailsObjective = failing != ""
	return append(steps, fix)
}

func (s *fixSearch) hasBudget() bool {
	confirmation := float64(len(s.runs))
	return s.spentBudget < max(s.screeningBudget, confirmation)+confirmation
}

// runsToConfirm returns the worst run and the runs that follow it. A larger budget allows more
// runs, as long as three confirmations use at most half of it.
func runsToConfirm(set *result.Set, metric string, budget float64) []int {
	worst := worstRun(set, metric)
	runs := make([]int, min(set.Replications, max(minConfirmations, int(budget/(2*maxFixes))), maxConfirmations))
	for i := range runs {
		runs[i] = (worst + i) % set.Replications
	}
	return runs
}

// nextMetric returns what the next step has to reduce: a far larger loss, else the same metric while it
// is noticeable and no objective allows it, and after a loss the worst kind of loss that remains. It returns
// "" if nothing is left.
func nextMetric(s *sample, metric string) string {
	if larger := dominantLoss(s.set, metric); larger != "" && s.estimate(larger) > dominantLossFactor*s.estimate(metric) {
		return larger
	}
	if isNoticeable(metric, s.estimate(metric)) && !s.isWithinObjectives(metric) {
		return metric
	}
	if isLossMetric(metric) || metric == explain.MetricLossBound {
		for _, loss := range explain.LossMetrics() {
			if s.estimate(loss) > 0 {
				return loss
			}
		}
	}
	return ""
}

// diagnoseRemainingLoss explains a loss that remains in a changed scenario. It returns nil for other metrics, whose
// first diagnosis still applies, and if the cause is unknown.
func (s *fixSearch) diagnoseRemainingLoss(ctx context.Context, changed *sample, metric string) *result.Cause {
	if !isLossMetric(metric) {
		return nil
	}
	worst := changed.worstRunIndex(metric)
	explanation, err := explain.Diagnose(changed.sets[worst], changed.spec, metric, 0, func() (*eventlog.Log, error) {
		s.spentBudget += replayCost
		return s.ReplayChanged(ctx, changed.spec, s.runs[worst])
	})
	if err != nil || !explanation.HasCause() {
		return nil
	}
	return explanation.Cause()
}

// explainRemaining attaches a root cause to the remaining loss with the same metric.
func explainRemaining(effect *result.Effect, cause *result.Cause) {
	for i := range effect.Remaining {
		if loss := &effect.Remaining[i]; loss.Metric == cause.Metric {
			loss.Why = cause.Why
			if len(loss.Topics) > max(1, len(cause.Topics)) && loss.Why != "" {
				loss.Why = "in " + cmp.Or(result.FormatNames("topic", cause.Topics), "one of them") + ", " + loss.Why
			}
		}
	}
}

// addSharedTopics adds to a cause, which was diagnosed for one record, the other topics in which its fix
// removes at least half of the loss.
func addSharedTopics(cause *result.Cause, before, after *sample) {
	if len(cause.Topics) == 0 {
		return
	}
	for _, topic := range result.TopicsWithNonzero(cause.Metric, before.set) {
		name := cause.Metric + "{topic=" + topic + "}"
		if !slices.Contains(cause.Topics, topic) && after.estimate(name) < before.estimate(name)/2 {
			cause.Topics = append(cause.Topics, topic)
		}
	}
	slices.Sort(cause.Topics)
}
