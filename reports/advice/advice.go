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

// A Lab can run replications of a scenario again, one at a time.
type Lab struct {
	// Look tells what happened in a replication, from 0; nil where no incident shows it.
	Look func(ctx context.Context, replication int) (*eventlog.Story, error)
	// Follow is Look for a changed scenario.
	Follow func(ctx context.Context, changed *scenario.Spec, replication int) (*eventlog.Story, error)
	// Again runs a replication of a changed scenario. Unless full is set, the flow model may leave out the
	// latency and lag that clients have without any fault, which takes most of its time.
	Again func(ctx context.Context, changed *scenario.Spec, replication int, full bool) (*result.Set, error)
	// Each spreads work over the processors.
	Each result.Each
}

const (
	// worthAdvice is the share by which a change must reduce the metric to be worth making.
	worthAdvice = 0.1
	// farLarger is the factor by which one loss must exceed another to take precedence over it.
	farLarger = 10
	// maxFixes is the number of changes that are offered at most.
	maxFixes = 3
	// together is the number of runs that are simulated in parallel before the budget is checked again.
	together = 4
	// minConfirmations and maxConfirmations limit the number of runs in which a change is confirmed.
	// It is never more than the result has.
	minConfirmations = result.EnoughToRank
	maxConfirmations = 40
)

// A search looks for changes to one scenario. Its costs are counted in runs of the unchanged scenario.
type search struct {
	*Lab
	original *scenario.Spec
	set      *result.Set // of the unchanged scenario
	runs     []int       // the replications in which changes are confirmed, the worst first
	tries    float64     // limit for the screening of one step
	spent    float64
}

// find returns up to maxFixes confirmed changes that reduce the target metric. Each includes the flags of
// the steps before it. If they add no machines and leave some of the problem, the best change that adds
// machines may follow as an alternative.
//
// The first change is always confirmed, and so is a second one for a far larger loss. Further work starts
// only while the search has cost less than tries runs and one confirmation.
func (l *Lab) find(ctx context.Context, spec *scenario.Spec, set *result.Set, target string, diagnosed []result.Cure, tries float64) ([]result.Cure, error) {
	s := &search{Lab: l, original: spec, set: set, tries: tries, runs: runsToConfirm(set, target, tries)}
	unchanged := &sample{search: s, spec: spec}
	if unchanged.isAllowed(target) {
		return nil, nil
	}
	first := s.screen(ctx, unchanged, target, diagnosed)
	var cures []result.Cure
	previous, metric, candidates := unchanged, target, first
	for len(cures) < maxFixes {
		best := s.confirmBest(ctx, previous, metric, candidates)
		if best == nil {
			break
		}
		if len(cures) == 0 && !best.IsGuess {
			addSharedTopics(set.Cause, unchanged, best.sample)
		}
		cure := best.cure(previous, metric, len(cures)+1)
		cures = append(cures, cure)
		cure.Effect.FailsObjective = best.sample.stillFailing(cures...) != ""
		previous, metric = best.sample, nextMetric(best.sample, metric)
		isUrgent := len(cures) == 1 && metric == largerLoss(set, target)
		if metric == "" || !s.hasBudget() && !isUrgent {
			break
		}
		if cause := s.diagnose(ctx, previous, metric); cause != nil {
			explainRemaining(cure.Effect, cause)
			diagnosed = cause.Cures
		}
		if len(cures) < maxFixes {
			candidates = s.screen(ctx, previous, metric, diagnosed)
		}
	}
	if n := len(cures); n > 0 {
		cures[n-1].Gain += previous.stillFailing(cures...)
	}
	if metric != "" {
		cures = s.withAlternative(ctx, cures, unchanged, target, first)
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return cures, nil
}

// withAlternative appends the best screened change that adds machines to a series of steps that adds none.
func (s *search) withAlternative(ctx context.Context, steps []result.Cure, unchanged *sample, target string, screened []*candidate) []result.Cure {
	if n := len(steps); n == 0 || n == maxFixes || steps[n-1].Machines || !s.hasBudget() {
		return steps
	}
	screened = slices.DeleteFunc(screened, func(c *candidate) bool { return !c.addsMachines || c.isTried })
	best := s.confirmBest(ctx, unchanged, target, screened)
	if best == nil {
		return steps
	}
	cure := best.cure(unchanged, target, 1)
	failing := best.sample.stillFailing(cure)
	cure.Gain += failing
	cure.Effect.FailsObjective = failing != ""
	return append(steps, cure)
}

func (s *search) hasBudget() bool {
	confirmation := float64(len(s.runs))
	return s.spent < max(s.tries, confirmation)+confirmation
}

// runsToConfirm returns the worst run and those that follow it. A large budget buys more of them: three
// confirmations take at most half of it.
func runsToConfirm(set *result.Set, metric string, tries float64) []int {
	worst := worstRun(set, metric)
	runs := make([]int, min(set.Replications, max(minConfirmations, int(tries/(2*maxFixes))), maxConfirmations))
	for i := range runs {
		runs[i] = (worst + i) % set.Replications
	}
	return runs
}

// nextMetric returns what the next step has to reduce: a far larger loss, else the same metric while it
// is noticeable and no objective allows it, and after a loss the worst kind of loss that remains. It returns
// "" if nothing is left.
func nextMetric(s *sample, metric string) string {
	if larger := largerLoss(s.set, metric); larger != "" && s.figure(larger) > farLarger*s.figure(metric) {
		return larger
	}
	if isNoticeable(metric, s.figure(metric)) && !s.isAllowed(metric) {
		return metric
	}
	if isLoss(metric) || metric == explain.AtRisk {
		for _, loss := range explain.Losses() {
			if s.figure(loss) > 0 {
				return loss
			}
		}
	}
	return ""
}

// diagnose explains a loss that remains in a changed scenario. It returns nil for other metrics, whose
// first diagnosis still applies, and if the cause is unknown.
func (s *search) diagnose(ctx context.Context, changed *sample, metric string) *result.Cause {
	if !isLoss(metric) {
		return nil
	}
	worst := changed.worst(metric)
	told, err := explain.Diagnose(changed.sets[worst], changed.spec, metric, 0, func() (*eventlog.Story, error) {
		s.spent += lookTakes
		return s.Follow(ctx, changed.spec, s.runs[worst])
	})
	if err != nil || !told.HasCause() {
		return nil
	}
	return told.Cause()
}

// explainRemaining adds a diagnosis to the remaining loss that it is about.
func explainRemaining(effect *result.Effect, cause *result.Cause) {
	for i := range effect.Remaining {
		if loss := &effect.Remaining[i]; loss.Metric == cause.Metric {
			loss.Why = cause.Why
			if len(loss.Topics) > max(1, len(cause.Topics)) && loss.Why != "" {
				loss.Why = "in " + cmp.Or(result.Named("topic", cause.Topics), "one of them") + ", " + loss.Why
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
	for _, topic := range result.TopicsWith(cause.Metric, before.set) {
		name := cause.Metric + "{topic=" + topic + "}"
		if !slices.Contains(cause.Topics, topic) && after.figure(name) < before.figure(name)/2 {
			cause.Topics = append(cause.Topics, topic)
		}
	}
	slices.Sort(cause.Topics)
}
