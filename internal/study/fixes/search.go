// Package fixes searches for the changes to a scenario that fix the figure that a result's cause explains.
//
// One table (setting.go and table_*.go) lists the settings, each with the waits, ways or metrics that it governs
// and a ladder of round values. The search knows no individual setting. In each round it
//
//  1. selects the rows for the largest measured parts of the problem, and applies them to every group, topic or
//     producer that has the problem;
//  2. simulates the largest value of each in the explained run, until none that is left can rank before one
//     that meets the goal (rank.go);
//  3. finds the smallest value that does nearly as well, and the cheapest change of that rank;
//  4. confirms it in further runs, which give the reported effect. If it is affordable, these are all runs of the
//     scenario, and only then does a fix claim to meet an objective (verdicts.go).
//
// If no single change meets the goal, the next round starts from the best one and its own largest parts. Once the
// first failed objective is met, further steps address the others. An objective that these steps do not reach gets a
// fix of its own, which starts from the original scenario and uses the rest of the budget. If no series meets an
// objective, the search tries pairs of settings (pairs.go).
//
// A change is rejected if it stops an operation from finishing, or fails an objective that was met. Objectives on the
// year and the worst case have a search of their own (durability.go), because each test repeats that analysis.
//
// A new fix is one row of the table, with its trade-off and whether it costs money or weakens a guarantee, and a
// scenario in testdata. Rows use the Java client's setting names, and convert them with a kafkaconfig.Vocabulary.
// They read models/kafka/clientrules instead of comparing libraries.
package fixes

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

const (
	// maxSteps is the number of changes that one fix may combine.
	maxSteps = 3
	// maxSuggestions is the number of untested fixes that Suggest returns.
	maxSuggestions = 5
)

// An Outcome holds the values for the fields of result.Cause with the same names.
type Outcome struct {
	Cures []result.Fix
	NoFix *result.NoFix // nil if there is a fix, or if no objective fails and there is nothing to report
	// Others has an entry for each further subject. It is empty if an earlier fix covers that subject.
	Others []Outcome
}

type search struct {
	rerunner *rerun.Rerunner
	spec     *scenario.Spec
	set      *result.Set
	original *variant

	rounds []*round  // all that have been started
	chosen [][]*step // the first fix of each subject that has one
}

// A step is a confirmed change.
type step struct {
	round     *round
	candidate *candidate
	rung      int
	variant   *variant
	meetsGoal bool
	remainder string // see describeRemainder
}

func (st *step) isComplete() bool { return st.meetsGoal && st.remainder == "" }

// Search returns a fix of up to three steps, which may be followed by an alternative. Fixes that meet the goal
// completely come first, in the order of their ranks. others holds the subjects of further failed objectives. The
// objectives of set must have been evaluated.
func Search(
	ctx context.Context, rerunner *rerun.Rerunner, spec *scenario.Spec, set *result.Set, subject *result.Subject,
	others ...*result.Subject,
) (Outcome, error) {
	s := &search{rerunner: rerunner, spec: spec, set: set, original: originalVariant(spec, set)}
	s.original.rerunner = rerunner
	outcome, err := s.solve(ctx, subject, s.findAlternatives)
	for i := 0; i < len(others) && err == nil; i++ {
		var other Outcome
		other, err = s.solveOther(ctx, others[i])
		outcome.Others = append(outcome.Others, other)
	}
	return outcome, err
}

// solve describes the series of steps that find returns for a subject, the best first.
func (s *search) solve(
	ctx context.Context,
	subject *result.Subject,
	find func(context.Context, *round) [][]*step,
) (Outcome, error) {
	g := goalOf(s.spec, s.set, subject)
	switch {
	case g == nil && subject.Objective >= 0:
		return Outcome{NoFix: &result.NoFix{}}, nil
	case g == nil:
		return Outcome{}, nil
	}
	if g.hasObjectiveLimit || subject.IsWithinLimit {
		g.objective = subject.Objective + 1
	}

	first := s.newRound(s.original, g, subject.Run-1, subject)
	if len(first.candidates) > 0 {
		if err := s.rerunner.Start(ctx, subject.Run-1); err != nil {
			return Outcome{}, err
		}
	}

	var outcome Outcome
	for _, series := range find(ctx, first) {
		// An alternative is not worth another year, unless it weakens a guarantee.
		isBest := len(outcome.Cures) == 0
		isChecked := isBest || rankOfSeries(series).class() == result.WeakeningFix
		if len(series) == 0 || (isChecked && !s.keepsAnalyses(ctx, series)) {
			continue
		}

		outcome.Cures = append(outcome.Cures, s.describeSeries(dropOverwrittenSteps(series))...)
		if isBest {
			s.chosen = append(s.chosen, series)
		}
	}

	if ctx.Err() != nil { // The search has not reached its limit.
		return outcome, ctx.Err()
	}

	none := first.describeNoFix()
	if len(outcome.Cures) == 0 && (subject.Objective >= 0 || len(none.Tried)+none.Untried > 0 || none.Advice != "") {
		outcome.NoFix = none
	}
	return outcome, nil
}

// solveOther is solve for a further objective, unless an earlier fix meets it or the search has already worked on it.
func (s *search) solveOther(ctx context.Context, subject *result.Subject) (Outcome, error) {
	limit, hasLimit := rerun.FailedLimit(s.spec, subject)
	isForLimit := func(r *round) bool { return r.goal.Limit == limit }
	covers := func(series []*step) bool {
		return slices.ContainsFunc(series, func(st *step) bool { return isForLimit(st.round) }) ||
			(canEvaluate(series, &limit) && series[len(series)-1].variant.shortfall(&limit) <= limit.Bound)
	}
	passes := func(series []*step) bool {
		return series[len(series)-1].variant.verdictOn(subject.Objective).Verdict == result.Pass
	}

	if slices.ContainsFunc(s.chosen, passes) || (hasLimit && slices.ContainsFunc(s.chosen, covers)) {
		return Outcome{}, nil
	}
	if i := slices.IndexFunc(s.rounds, isForLimit); i >= 0 {
		return Outcome{NoFix: s.rounds[i].describeNoFix()}, nil
	}
	return s.solve(ctx, subject, s.findFurtherFix)
}

// findFurtherFix returns one series of steps, and no alternative. It starts no probe beyond the budget.
func (s *search) findFurtherFix(ctx context.Context, first *round) [][]*step {
	series := s.findSafeFix(ctx, first, important)
	if len(series) > 0 {
		return [][]*step{series}
	}
	if st := first.findLastResort(ctx, important); st != nil {
		return [][]*step{{st}}
	}
	return nil
}

// findAlternatives returns up to two series of steps that each start from the original scenario.
func (s *search) findAlternatives(ctx context.Context, first *round) [][]*step {
	series := s.findSafeFix(ctx, first, required)
	isComplete := slices.ContainsFunc(series, (*step).isComplete)
	isInsufficient := !isComplete &&
		(first.goal.hasObjectiveLimit || len(series) == 0 || series[len(series)-1].meetsGoal)

	var other *step
	switch drawbacks := rankOfSeries(series); {
	case drawbacks&weakensGuarantee != 0:
	case isInsufficient:
		other = first.findLastResort(ctx, required)
	case !isComplete:
		other = first.findCompleteStep(ctx, optional, (*candidate).isLastResort)
	default: // A fix without drawbacks is not worth a weaker guarantee.
		other = first.findCompleteStep(ctx, optional, func(c *candidate) bool {
			return c.rank() > drawbacks && (drawbacks > 0 || c.class != result.WeakeningFix)
		})
	}

	switch {
	case other == nil:
		return [][]*step{series}
	case isInsufficient && (len(series) == 0 || other.isComplete()):
		return [][]*step{{other}, series}
	case first.goal.isWorse(other.variant, series[len(series)-1].variant): // It also has the higher rank.
		return [][]*step{series}
	}
	return [][]*step{series, {other}}
}

// findSafeFix returns a series that does not lose far more records than it saves. If that misses an objective, it
// returns a pair of changes that meets it, if there is one. It may fall short if a required fix has no series or advice.
func (s *search) findSafeFix(ctx context.Context, first *round, start urgency) []*step {
	series := s.findSeries(ctx, first, start)
	for len(series) > 0 && first.losesFarMore(series[len(series)-1].variant) {
		series = series[:len(series)-1]
		if len(series) == 0 && first.hasBudget(important) {
			series = s.findSeries(ctx, first, start)
		}
	}
	if first.goal.hasObjectiveLimit && !slices.ContainsFunc(series, func(st *step) bool { return st.meetsGoal }) {
		hasNothing := start == required && len(series) == 0 && first.describeNoFix().Advice == ""
		if st := first.findPair(ctx, hasNothing); st != nil {
			return []*step{st}
		}
	}
	return series
}

// findNextStep returns the best change of a round for a series, or nil.
func (r *round) findNextStep(ctx context.Context, urgency urgency, followsOthers bool) *step {
	st := r.findSafeStep(ctx, urgency)
	if st == nil && followsOthers && r.goal.hasObjectiveLimit {
		st = r.findCompleteStep(ctx, optional, (*candidate).isLastResort)
	}
	if st == nil || st.candidate.rank() <= costsMoney {
		return st
	}

	// A fixed size is a last resort, but its only drawback is its price.
	return cmp.Or(r.findCompleteStep(ctx, urgency, func(c *candidate) bool { return c.givesUpScaling }), st)
}

// findSeries returns changes that build on each other. Only a later one may be a last resort, and only to
// meet an objective. Only a series whose start is required continues with other goals.
func (s *search) findSeries(ctx context.Context, r *round, start urgency) (series []*step) {
	for urgency := start; ; {
		st := r.findNextStep(ctx, urgency, len(series) > 0)
		if st == nil {
			return series
		}
		series = s.dropNeedlessSteps(ctx, append(series, st))
		st = series[len(series)-1]

		next := r.goal
		if st.meetsGoal {
			next = s.nextGoal(st.variant, r.goal)
		}
		if next == nil || len(series) == maxSteps || (st.meetsGoal && start != required) {
			return series
		}

		urgency = optional
		if !st.meetsGoal || next.hasObjectiveLimit {
			urgency = important
		}

		var subject *result.Subject
		if st.variant.isQuick && next == r.goal { // The parts of the previous wait are the best guess.
			subject = &result.Subject{Metric: r.sites[0].metric, Wait: r.sites[0].wait}
		}
		r = s.newRound(st.variant, next, st.variant.worstRun(&next.Limit), subject)
		r.candidates = slices.DeleteFunc(r.candidates, func(c *candidate) bool {
			return (next.isResidue && c.class != result.FreeFix) || c.isInSeries(series)
		})
	}
}

// dropNeedlessSteps tries the last change of a series in place of the steps before it, and then the last two changes
// alone, if it meets an objective. It returns the shortest series that does as well without a larger value, which
// would cost more.
func (s *search) dropNeedlessSteps(ctx context.Context, series []*step) []*step {
	last := series[len(series)-1]
	if !last.meetsGoal || !last.round.goal.hasObjectiveLimit {
		return series
	}

	for i, earlier := range series[:len(series)-1] {
		st := earlier.round.findCompleteStep(ctx, required, last.candidate.hasSameSetting)
		if st != nil && st.rung <= last.rung && s.canReplace(st, series[i:]) {
			return append(series[:i], st)
		}
	}

	if len(series) == maxSteps {
		if st := series[0].round.findAsPair(ctx, series[1], last); st != nil && s.canReplace(st, series) {
			return []*step{st}
		}
	}
	return series
}

// canReplace reports whether one step meets the goals that several others meet, and passes the objectives that they do.
func (s *search) canReplace(st *step, others []*step) bool {
	passed := s.metObjectives(st.variant)
	isLost := func(expression string) bool { return !slices.Contains(passed, expression) }
	meetsMore := func(other *step) bool { return other.meetsGoal && !other.round.goal.isMetBy(st.variant) }

	together := others[len(others)-1].variant
	return !slices.ContainsFunc(others, meetsMore) && !slices.ContainsFunc(s.metObjectives(together), isLost)
}

// dropOverwrittenSteps returns a series without the steps whose settings the next step all replaces. That step has the
// same scenario either way, so it needs no further runs.
func dropOverwrittenSteps(series []*step) (kept []*step) {
	for _, st := range series {
		for len(kept) > 0 && st.overwrites(kept[len(kept)-1]) {
			st = st.movedTo(kept[len(kept)-1].round)
			kept = kept[:len(kept)-1]
		}
		kept = append(kept, st)
	}
	return kept
}

// overwrites reports whether a step replaces every setting of an earlier one, and can be reported against its goal.
func (st *step) overwrites(earlier *step) bool {
	own := st.candidate.overridesAt(st.rung)
	isKept := func(o scenario.Override) bool { // A list of triggers carries the earlier thresholds along.
		return !setsPath(own, o.Path) || strings.HasSuffix(o.Path, triggersKey)
	}
	return !slices.ContainsFunc(earlier.candidate.overridesAt(earlier.rung), isKept) &&
		st.meetsGoal == earlier.round.goal.isMetBy(st.variant)
}

// movedTo returns a copy of a step that starts from the scenario of an earlier round.
func (st *step) movedTo(r *round) *step {
	moved := new(*st)
	moved.round = r
	moved.candidate = st.candidate.fixedAt(st.rung)
	moved.rung = 0
	for i := range moved.candidate.changes {
		x := &moved.candidate.changes[i]
		if t := r.findTarget(st.candidate.scope, x.target.path); t != nil {
			x.target = t
			x.from = x.row.valueIn(t)
		}
	}
	return moved
}

// findTarget returns the target with a path at any site of the round, or nil.
func (r *round) findTarget(sc scope, path string) *target {
	for _, s := range r.sites {
		for _, side := range sides {
			if t, found := lists.Find(sc.targetsIn(s, side), func(t *target) bool { return t.path == path }); found {
				return t
			}
		}
	}
	return nil
}

// isInSeries reports whether a step of the series already changes the candidate's setting.
func (c *candidate) isInSeries(series []*step) bool {
	return slices.ContainsFunc(series, func(st *step) bool { return c.hasSameSetting(st.candidate) })
}

func (c *candidate) hasSameSetting(other *candidate) bool {
	return c.row == other.row && c.changes[0].target.path == other.changes[0].target.path
}

// Suggest returns changes that may improve a subject, without simulating them.
func Suggest(spec *scenario.Spec, set *result.Set, subject *result.Subject) (all []result.Fix) {
	original := originalVariant(spec, set)
	g := goalOf(spec, set, subject)
	if g == nil {
		g = goalWithoutObjective(rerun.MeasureOf(subject.Metric, subject.Statistic), original)
	}

	sites := findSites(spec, rerun.Run{Set: set, Index: subject.Run - 1}, g, subject)
	var suggested []*candidate
	for _, c := range findCandidates(sites, g) {
		if len(suggested) < maxSuggestions && c.prepare(original) {
			suggested = append(suggested, c)
		}
	}
	slices.SortStableFunc(suggested, func(a, b *candidate) int { return cmp.Compare(a.rank(), b.rank()) })

	for _, c := range suggested {
		rung := (c.top + 1) / 2
		if v := c.variantAt(original, rung); v != nil {
			setting, tradeOffs, namedKeys := c.describe(rung, spec, v.spec)
			flags := flagsOf(spec, v)
			tradeOffs = append(tradeOffs, c.describeFurtherFlags(rung, flags, namedKeys))
			all = append(all, result.Fix{
				Setting:       setting,
				TradeOff:      joinSentences(tradeOffs...),
				Overrides:     flags,
				Class:         c.class,
				NeedsHardware: c.class == result.PaidFix,
			})
		}
	}

	if text := adviceFor(sites[0]); text != "" {
		all = append(all, result.Fix{Setting: text, TradeOff: "changes to the application"})
	}
	return all
}

// adviceFor returns what an application can do about the largest way at a site, or "".
func adviceFor(s *site) string {
	switch {
	case s.isUnrecoverable:
		return "give each stranded group its input and output topics on the standby, " +
			"and a group_switch that moves it there"
	case s.isInTransit:
		return "keep acknowledged records at their source for a few seconds, and send them again after a failover. " +
			"The loss is under 1 s of traffic, and even groups and mirrors that keep up have records in transit"
	}
	for _, a := range applicationAdvice {
		if len(s.ways) > 0 && slices.Contains(a.ways, s.ways[0].Way) {
			return a.text
		}
	}
	return ""
}
