package fixes

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/continuation"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// runInFull replaces the runs of a variant with those of the user's command and the variant's flags. It returns false
// if they are too expensive.
func (r *round) runInFull(ctx context.Context, v *variant) bool {
	allowance := budget.MinorConfirmations
	if result.IsAnyBeyondLimit(r.set.Objectives) {
		allowance = budget.Confirmations
	}

	set := r.rerunner.RunInFull(ctx, v.spec, allowance)
	if set == nil {
		return false
	}

	v.full = set
	v.isQuick = false
	v.runCount = set.Replications
	v.numbers = nil
	v.runs = nil
	for i := range set.Replications {
		number := (r.number + i) % set.Replications
		v.add(number, rerun.Run{Set: set, Index: number})
	}
	return true
}

// isMetBy uses the verdict on the goal's objective if that is definite, and otherwise the figure of the test runs.
func (g *goal) isMetBy(v *variant) bool {
	if v.full != nil && g.objective > 0 {
		if o := &v.full.Objectives[g.objective-1]; o.Verdict == result.Pass || o.IsBeyondLimit() {
			return o.Verdict == result.Pass
		}
	}
	return v.shortfall(&g.Limit) <= g.Bound
}

// failsMetObjective reports whether a variant misses an objective that the original scenario does not.
func (s *search) failsMetObjective(v *variant) bool { return s.findBrokenObjective(v) >= 0 }

// findBrokenObjective returns the index of the first objective that only the variant misses, or -1.
func (s *search) findBrokenObjective(v *variant) int {
	for i := range s.set.Objectives {
		if s.set.Objectives[i].IsBeyondLimit() {
			continue
		}
		if after := v.verdictOn(i); after.Verdict != result.NoData {
			if after.IsMissed() {
				return i
			}
			continue
		}

		// The limit is for a whole run, so a window cannot judge it.
		limit, hasLimit := rerun.LimitOf(&s.spec.Objectives[i])
		if hasLimit && len(v.runs) > 0 && s.rerunner.WindowLength == 0 && !v.lacksLatency(limit.Measure) &&
			v.shortfall(&limit) > limit.Bound && s.original.shortfall(&limit) <= limit.Bound {
			return i
		}
	}
	return -1
}

// keepsAnalyses repeats the year and the worst case with a fix for a missed objective, if it can affect them. It reports
// whether their objectives that were met still are.
func (s *search) keepsAnalyses(ctx context.Context, series []*step) bool {
	v := series[len(series)-1].variant
	changesDurability := func(o scenario.Override) bool {
		return !result.HasPrefix(o.Path, "consumers.", "faults.", "services.", "requests.")
	}
	canAffect := slices.ContainsFunc(v.overrides, changesDurability) || guarantee.IsRiskier(s.spec, v.spec)
	all := s.analysedObjectives(func(*result.ObjectiveResult) bool { return true })
	if !canAffect || len(all) == 0 || s.rerunner.JudgeAnalyses == nil || !result.IsAnyBeyondLimit(s.set.Objectives) {
		return true
	}

	var err error
	v.analyses, err = s.rerunner.JudgeAnalyses(ctx, v.spec, all)
	return err == nil && !s.failsMetObjective(v)
}

// analysedObjectives returns the indexes of some objectives on the year and the worst case.
func (s *search) analysedObjectives(isWanted func(*result.ObjectiveResult) bool) (indexes []int) {
	for i := range s.set.Objectives {
		o := &s.set.Objectives[i]
		if (s.set.Years != nil || !scenario.IsOfOwnRuns(o.Metric)) && o.Verdict != result.NoData && isWanted(o) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// onlyPostpones reports whether a variant is within the limit of the goal's objective only because its runs end.
func (r *round) onlyPostpones(ctx context.Context, v *variant) (bool, error) {
	if r.goal.objective == 0 {
		return false, nil
	}
	o := &r.set.Objectives[r.goal.objective-1]
	if !objectives.DependsOnEnd(o.Metric) || (r.goal.hasObjectiveLimit && v.shortfall(&r.goal.Limit) > r.goal.Bound) {
		return false, nil
	}

	number := v.worstRun(&r.goal.Limit)
	run, _ := v.run(number)
	if run.Set.Continuation == nil {
		c, err := continuation.Follow(progress.Silence(ctx), v.spec, run, number, r.rerunner.Cache)
		if err != nil {
			return false, err
		}
		r.rerunner.ChargeContinuation(c)
		run.Set.Continuation = c
	}

	c := run.Set.Continuation
	// A later miss does not name its group, so it may be one whose lag rests on guesses.
	isOfOneGroup := o.Metric != r.spec.Objectives[r.goal.objective-1].Metric
	return hasEndlessProblem(c, o.Metric) || (!isOfOneGroup && c.MissOf(o.Expression) != nil), nil
}

// hasEndlessProblem reports whether a problem that never ends makes a metric worse, or may do so later. A growing lag
// reaches any retention, even if that takes longer than the longest run. c may be nil.
func hasEndlessProblem(c *result.Continuation, metric string) bool {
	return c != nil && slices.ContainsFunc(c.Problems, func(p result.Problem) bool {
		return p.IsEndless && (p.IsWorsening(metric) || p.IsThreatening(metric))
	})
}

// metObjectives returns the objectives that the original scenario misses, and that pass in all runs of a variant.
func (s *search) metObjectives(v *variant) (expressions []string) {
	for i := range s.set.Objectives {
		if o := &s.set.Objectives[i]; o.IsBeyondLimit() && v.verdictOn(i).Verdict == result.Pass {
			expressions = append(expressions, o.Expression)
		}
	}
	return expressions
}

// runsNeededToPass returns how many runs the objectives are known to need with a variant, or 0 if the user has not set
// fewer. It ignores an objective that needs too many to suggest.
func (s *search) runsNeededToPass(v *variant) (runs int) {
	const maxSuggested = 2 * scenario.DefaultRuns
	for i := range s.set.Objectives {
		if needed := s.runsNeededBy(v, i); needed <= maxSuggested {
			runs = max(runs, needed)
		}
	}

	if s.spec.MayAddRuns || runs <= s.set.Replications {
		return 0
	}
	return runs
}

// runsNeededBy returns the runs that an objective needs to pass with a variant, or 0 if they are unknown.
func (s *search) runsNeededBy(v *variant, objective int) int {
	before, after := &s.set.Objectives[objective], v.verdictOn(objective)
	aggregate := s.spec.Objectives[objective].Aggregate
	switch {
	case !scenario.IsOfOwnRuns(before.Metric) || after.IsBeyondLimit():
		return 0
	case after.Verdict != result.NoData:
		return after.Needs
	case !before.IsBeyondLimit():
		return before.Needs
	case aggregate == scenario.AggregateMax || aggregate == scenario.AggregateQuantile:
		return result.MinRunsForQuantileInterval
	}
	return 0
}

// describeObjectives returns sentences about the objectives that the original scenario or a fix misses. Unless the fix
// was run in full, they state only what the test runs measured.
func (s *search) describeObjectives(series []*step) (text string) {
	var failing, undecided, within, beyond, untested, needRuns, unproven, inBatchModel []string
	v := series[len(series)-1].variant
	passed := 0
	for i := range s.set.Objectives {
		o := &s.set.Objectives[i]
		after := v.verdictOn(i)
		verdict := after.Verdict
		limit, hasLimit := judgedLimit(s.spec, s.set, i)
		isMeasured := hasLimit && canEvaluate(series, &limit)

		switch {
		case verdict == result.Pass:
			passed++
		case s.rerunner.WindowLength > 0 && !o.IsBeyondLimit(): // Its limit is for a whole run.
		case verdict == result.Fail && after.IsMetByFlowModel:
			inBatchModel = append(inBatchModel, o.Expression)
		case verdict == result.Fail:
			failing = append(failing, o.Expression)
		case o.RestsOnGuesses():
		case isMeasured && v.shortfall(&limit) > limit.Bound:
			beyond = append(beyond, o.Expression)
		case verdict == result.Inconclusive && o.IsBeyondLimit() && after.Needs > 0:
			needRuns = append(needRuns, o.Expression)
		case verdict == result.Inconclusive && o.IsBeyondLimit() && after.Basis == result.BySearch:
			unproven = append(unproven, o.Expression)
		case verdict == result.Inconclusive && (o.IsBeyondLimit() || o.Verdict == result.Pass):
			undecided = append(undecided, o.Expression)
		case o.IsBeyondLimit() && isMeasured:
			within = append(within, o.Expression)
		case o.IsBeyondLimit():
			untested = append(untested, o.Expression)
		}
	}

	met := s.metObjectives(v)
	if len(met) > 0 && passed > 1 && passed == len(s.set.Objectives) {
		return ". The fix meets all objectives"
	}

	add := func(sentence string, expressions []string) {
		if len(expressions) > 0 {
			text += ". " + fmt.Sprintf(sentence, format.Names("objective", expressions))
		}
	}
	add("The fix meets the %s", met)
	add("The test runs are within the limit of the %s; rerun with the fix for a verdict", within)
	add("The test runs are within the limit of the %s; a verdict needs more runs", needRuns)
	add("That does not prove the %s, because faults that were not tried may lose more", unproven)
	add("The fix leaves the %s inconclusive", undecided)
	add("The test runs miss the limit of the %s", beyond)
	add("Detailed runs of the fix fail the %s", inBatchModel)
	text += describeFailing(failing)
	add("The test runs do not evaluate the %s", untested)
	return text
}

// describeCaveats returns a sentence for each objective that a fix meets in the model, but may miss on real Kafka.
func (s *search) describeCaveats(series []*step) (text string) {
	missed := stats.CountFunc(s.set.Objectives, func(o result.ObjectiveResult) bool { return o.IsBeyondLimit() })
	for i := range s.set.Objectives {
		o := &s.set.Objectives[i]
		if !o.IsBeyondLimit() {
			continue
		}
		switch caveat := s.caveatAfter(series, i); {
		case caveat == "":
		case missed == 1:
			text = format.Capitalize(caveat)
		default:
			text = joinSentences(text, "For "+o.Expression+", "+caveat)
		}
	}
	return text
}

// caveatAfter returns the caveat of an objective after a fix, or "". Without a verdict, it uses the test runs.
func (s *search) caveatAfter(series []*step, objective int) string {
	v := series[len(series)-1].variant
	if o := v.verdictOn(objective); o.Verdict == result.Pass || o.Verdict == result.Fail {
		return o.Caveat
	}

	limit, hasLimit := rerun.LimitOf(&s.spec.Objectives[objective])
	harms, _ := objectives.HarmMetrics(&s.spec.Objectives[objective])
	if !hasLimit || len(harms) == 0 || !canEvaluate(series, &limit) {
		return ""
	}

	figure := v.shortfall(&limit)
	highest := evidence.HighestOnRealKafka(s.set.Plane, limit.Metric, figure)
	if figure > limit.Bound || highest <= limit.Bound {
		return ""
	}
	return objectives.DescribeRealFigure(highest, limit.Definition().Unit)
}

// canEvaluate reports whether the runs of a fix have the figure that a limit bounds. Quick runs have only a part of
// the latency, which is enough if a step has reproduced the problem with them.
func canEvaluate(series []*step, l *rerun.Limit) bool {
	v := series[len(series)-1].variant
	isGoal := slices.ContainsFunc(series, func(st *step) bool { return st.round.goal.Measure == l.Measure })
	return !math.IsNaN(v.shortfall(l)) && (isGoal || !v.lacksLatency(l.Measure))
}

func describeFailing(expressions []string) string {
	switch len(expressions) {
	case 0:
		return ""
	case 1:
		return ". The " + format.Names("objective", expressions) + " still fails"
	}
	return ". The " + format.Names("objective", expressions) + " still fail"
}
