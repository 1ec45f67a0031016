package advice

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// firstLook is the number of runs after which a confirmation may end early.
const firstLook = 3

// confirmBest returns the first of the screened candidates that also helps in the other runs, or nil.
func (s *search) confirmBest(ctx context.Context, previous *sample, metric string, screened []*candidate) *candidate {
	for i, c := range screened {
		if i > 0 && !s.hasBudget() || ctx.Err() != nil {
			break
		}
		c.isTried = true
		if isTime(metric) && c.screened.Plane != "batch" { // screening left out the times without a fault
			full, err := s.Again(ctx, c.sample.spec, s.runs[c.position], true)
			if s.spent += c.cost; err != nil || valueIn(full, metric, 0) > (1-worthAdvice)*previous.value(metric, c.position) {
				continue
			}
			c.screened = full
		}
		if c = c.withoutUnhelpedGroups(previous, metric); s.confirm(ctx, previous, metric, c) {
			return c
		}
	}
	return nil
}

// confirm simulates a candidate in the runs of the search, and reports whether it helps.
func (s *search) confirm(ctx context.Context, previous *sample, metric string, c *candidate) bool {
	if !s.simulate(ctx, c, metric, min(firstLook, len(s.runs))) {
		return false
	}
	// In the flow model, each further run means simulating an incident, and a proof needs no more runs.
	if len(s.set.Incidents) > 0 && c.sample.isProven(metric) && sum(c.sample.lost()) == 0 {
		return true
	}
	if before, after := c.otherRuns(previous, metric); isNoticeable(metric, sum(before)) && sum(after) >= sum(before) {
		return false
	}
	if !s.simulate(ctx, c, metric, len(s.runs)) || !c.helps(previous, metric) {
		return false
	}
	// No other gain makes up for losing more acknowledged records.
	return !losesMore(previous.lost(), c.sample.lost()) && !losesMore(previous.values(lostAcked), c.sample.values(lostAcked))
}

// simulate extends a candidate's sample to n runs. It returns false if a run fails.
func (s *search) simulate(ctx context.Context, c *candidate, metric string, n int) bool {
	sets := make([]*result.Set, n)
	copy(sets, c.sample.sets)
	if c.screened != nil && c.position < n {
		sets[c.position] = c.screened
	}
	var missing []int
	for i := range sets {
		if sets[i] == nil {
			missing = append(missing, i)
		}
	}
	s.Each(len(missing), func(i int) {
		if set, err := s.Again(ctx, c.sample.spec, s.runs[missing[i]], isTime(metric)); err == nil {
			sets[missing[i]] = set
		}
	})
	s.spent += c.cost * float64(len(missing))
	c.sample.sets = sets
	return !slices.Contains(sets, nil)
}

// otherRuns returns a metric without and with the candidate, in the runs that were not used to select it.
func (c *candidate) otherRuns(previous *sample, metric string) (before, after []float64) {
	for i := range c.sample.size() {
		if i != c.position {
			before, after = append(before, previous.value(metric, i)), append(after, c.sample.value(metric, i))
		}
	}
	return before, after
}

// helps reports whether a candidate reduces the scenario's figure by enough, and not just by chance. Any
// change that draws other random numbers tends to improve the worst run, so the evidence has to come from
// the other runs. The first step that the diagnosis suggests needs less of it.
func (c *candidate) helps(previous *sample, metric string) bool {
	if c.sample.isProven(metric) {
		return true
	}
	was, is := previous.figure(metric), c.sample.figure(metric)
	isFirst := len(previous.flags) == 0
	if is > (1-worthAdvice)*was || !isFirst && !isNoticeable(metric, was-is) {
		return false
	}
	before, after := c.otherRuns(previous, metric)
	switch {
	case len(before) == 0:
		return true
	case !isNoticeable(metric, slices.Max(before)):
		return !c.IsGuess && !isNoticeable(metric, slices.Max(after))
	case sum(after) > (1-worthAdvice)*sum(before):
		return false
	case isFirst && !c.IsGuess:
		return true
	}
	return isSmallerInEachRun(metric, before, after) || isSignificantlySmaller(after, before)
}

// isSmallerInEachRun reports whether a metric fell by enough in every run where it is noticeable.
func isSmallerInEachRun(metric string, before, after []float64) bool {
	for i := range before {
		if isNoticeable(metric, after[i]) && after[i] > (1-worthAdvice)*before[i] {
			return false
		}
	}
	return true
}

// isSignificantlySmaller is Student's paired t-test, one-sided at 5 %.
func isSignificantlySmaller(a, b []float64) bool {
	const twoSided = 0.9
	differences := make([]float64, len(a))
	for i := range a {
		differences[i] = b[i] - a[i]
	}
	return stats.MeanInterval(differences, twoSided).Low > 0
}

// losesMore reports whether a change loses more records than before, given the loss in each run. If records were already
// lost and there are enough runs, an increase that chance can explain does not count.
func losesMore(before, after []float64) bool {
	if sum(after) <= sum(before) {
		return false
	}
	return sum(before) == 0 || len(before) < minConfirmations || sum(after) > 2*sum(before) || isSignificantlySmaller(before, after)
}

// cure describes a confirmed candidate as the step that follows a sample.
func (c *candidate) cure(previous *sample, metric string, step int) result.Cure {
	cure := c.Cure()
	if step > 1 {
		cure.Setting = "in addition, " + cure.Setting
	}
	cure.Step, cure.Machines = step, addsMachines(c.sample.flags)
	cure.Set = shortened(c.sample.original, c.sample.spec, c.sample.flags)
	cure.Effect = effectOf(previous, c.sample, metric)
	cure.Gain = gainOf(cure.Effect)
	return cure
}

// effectOf collects the figures of a step.
func effectOf(previous, changed *sample, metric string) *result.Effect {
	e := &result.Effect{
		Metric: metric, Statistic: "mean", Runs: changed.size(), Proven: changed.isProven(metric),
		Before: result.Figure(previous.figure(metric)), After: result.Figure(changed.figure(metric)),
	}
	if isTime(metric) {
		e.Statistic = "max"
	}
	if !e.Proven {
		interval := predict(previous, changed, metric)
		e.Interval = [2]result.Figure{result.Figure(interval.Low), result.Figure(interval.High)}
	}
	for _, loss := range explain.Losses() {
		if mean := changed.figure(loss); mean > 0 {
			e.Remaining = append(e.Remaining, result.RemainingLoss{Metric: loss, Mean: result.Figure(mean), Topics: result.TopicsWith(loss, changed.sets...)})
		}
	}
	return e
}
