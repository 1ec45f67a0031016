package fixes

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/work"
)

const (
	// minGain is the fraction of a figure that a change must save to be worth making.
	minGain = 0.1
	// largeGain is the gain from which a change is preferred to a more effective one of a higher class.
	largeGain = 0.25
	// majorGain is the gain from which a pair or a last resort is offered although it misses the goal.
	majorGain = 0.5
	// quickTolerance is the relative error up to which quick runs stand in for full ones.
	quickTolerance = 0.2
	// sitesPerParse is the number of sites whose candidates take about as long to find as parsing the scenario.
	sitesPerParse = 700
)

// An urgency determines how much of the budget a round may use to look for a change. Refining and confirming a
// change that it has found can exceed that, but not the limit of rerun.Rerunner.Run.
type urgency uint8

const (
	optional  urgency = iota // an alternative, or a step after all objectives are met
	important                // a further step towards the goal, or a step for another objective
	required                 // the first step, or a shorter fix, which get minRequiredProbes even beyond the budget
)

const (
	minRequiredProbes = 2
	// runsPerStep is the least number of runs that it takes to find and confirm a change.
	runsPerStep = 4
	// probingShare is the part of the budget and its reserve that is not kept for confirmation.
	probingShare = 0.85
)

func (r *round) hasBudget(u urgency) bool {
	switch {
	case r.rerunner.RunsWithinLimit() == 0:
		return false
	case u != optional && r.goal.objective > 0, r.goal.isResidue:
		return r.rerunner.AffordableRuns(probingShare) > 0
	}
	return r.rerunner.SpareRuns() >= runsPerStep
}

// A round looks for one change to a variant. Its trials all simulate the same run: in the first round the
// explained run, and later the variant's worst one.
type round struct {
	*search
	from       *variant
	goal       *goal
	focus      rerun.Limit // the goal at the worst site
	number     int         // of the run of the trials
	sites      []*site
	candidates []*candidate

	base    rerun.Run // that run without a change, simulated in the same way as the trials; see chooseMode
	isQuick bool
	probed  map[string]bool // the hashes of the probed scenarios
}

// A trial is the run of a round with one change.
type trial struct {
	run   rerun.Run
	grade grade
	// gain is the fraction of the problem at the worst site that the change removes.
	gain float64
	// figure is that of the goal, which covers all sites.
	figure float64
}

// A grade rates a change against the goal.
type grade uint8

const (
	useless grade = iota
	helps
	hidesProblem // The figure meets the goal, but see describeRemainder.
	meetsAtRisk  // The change breaks another objective, or does not rule out the loss of acknowledged records.
	barelyMeets
	meets // with a margin
)

func (s *search) newRound(from *variant, g *goal, number int, subject *result.Subject) *round {
	run, _ := from.run(number)
	r := &round{search: s, from: from, goal: g, number: number, base: run, sites: findSites(from.spec, run, g, subject)}
	// Each site looks at every entry of the scenario.
	s.rerunner.TryCharge(rerun.ParseCost(from.spec) * work.Units(len(r.sites)) / sitesPerParse)
	r.focus, r.candidates = g.Limit, findCandidates(r.sites, g)
	if g.objective == 0 && !g.hasObjectiveLimit && lossIn(run) == 0 { // Nothing justifies the risk of losing records.
		r.candidates = slices.DeleteFunc(r.candidates, func(c *candidate) bool { return c.losesRecords })
	}
	if narrowed := g.NarrowedTo(r.sites[0].metric, run.Set); narrowed.Shortfall(run) >= g.Shortfall(run) {
		r.focus = narrowed // The goal's figure is a maximum over sites, and not a sum.
	}
	s.rounds = append(s.rounds, r)
	return r
}

// chooseMode selects quick trials if a quick run shows the problem.
func (r *round) chooseMode(ctx context.Context) {
	if r.probed != nil {
		return
	}

	r.probed = map[string]bool{}
	r.isQuick = r.from.isQuick
	if r.isQuick || r.set.Plane != modelname.Flow {
		return
	}

	if set := r.rerunner.QuickRun(ctx, r.from.spec, r.number); set != nil {
		quick := rerun.Run{Set: set}
		full := r.goal.Shortfall(r.base)
		if math.Abs(r.goal.Shortfall(quick)-full) <= quickTolerance*(full-r.goal.safeBound()) {
			r.base = quick
			r.isQuick = true
		}
	}
}

// findSafeStep returns the best change that is not a last resort, whether or not it meets the goal, or nil.
func (r *round) findSafeStep(ctx context.Context, u urgency) *step {
	return r.findStep(ctx, u, 0, func(c *candidate) bool { return !c.isLastResort() })
}

// findCompleteStep returns an eligible change that meets the goal completely and ends its series, or nil.
func (r *round) findCompleteStep(ctx context.Context, u urgency, isEligible func(*candidate) bool) *step {
	if st := r.findFinalStep(ctx, u, math.Inf(1), isEligible); st != nil && st.isComplete() {
		return st
	}
	return nil
}

// findLastResort returns a last resort that meets the goal or removes most of the problem, or nil.
func (r *round) findLastResort(ctx context.Context, u urgency) *step {
	return r.findFinalStep(ctx, u, majorGain, (*candidate).isLastResort)
}

// findFinalStep is findStep for a change that ends its series, so that no later step prevents a loss that it adds.
func (r *round) findFinalStep(
	ctx context.Context, u urgency, leastGain float64, isEligible func(*candidate) bool,
) *step {
	st := r.findStep(ctx, u, leastGain, isEligible)
	if st == nil || r.losesFarMore(st.variant) {
		return nil
	}
	return st
}

// findStep returns the best eligible change, or nil. One that is not a complete fix needs at least leastGain.
func (r *round) findStep(ctx context.Context, u urgency, leastGain float64, isEligible func(*candidate) bool) *step {
	if len(r.candidates) == 0 {
		return nil
	}

	var fallback *step
	for probes := 0; ctx.Err() == nil; {
		hasBudget := r.hasBudget(u)
		if r.canProbe(u, probes) && r.probeNext(ctx, func() bool { return r.canProbe(u, probes) }, isEligible) {
			probes += rerun.BatchSize
			continue
		}

		c, rung := r.best(isEligible)
		if c == nil || !c.trials[rung].achieves(leastGain) || (!hasBudget && probes == 0 && u == optional) {
			break
		}
		if fallback != nil && c.trials[rung].grade <= helps {
			break
		}

		best := c
		c, rung = r.findCheapest(ctx, best, rung, isEligible)
		c.isSpent = true
		st := r.confirmSmallest(ctx, c, rung)
		if st != nil && (st.meetsGoal || c.trials[rung].grade == helps) {
			return st
		}

		fallback = cmp.Or(fallback, st)
		if c == best && !r.canContinueAfter(c, u) { // The search for a cheaper change must not displace the best one.
			break
		}
	}
	return fallback
}

// canContinueAfter reports whether a round turns to its next best trial once a candidate has failed. A change that only
// postpones the problem outranks real improvements in its trial, so rejecting it must not end a required search.
func (r *round) canContinueAfter(c *candidate, u urgency) bool {
	return r.hasBudget(u) || (u == required && c.hasPostponed)
}

// achieves reports whether a trial meets the goal, or else has a given gain.
func (t *trial) achieves(gain float64) bool {
	return t.grade > hidesProblem || (t.grade > useless && t.gain >= gain)
}

// canProbe reports whether the budget allows another probe after the given number of them.
func (r *round) canProbe(u urgency, probes int) bool {
	return r.hasBudget(u) || (u == required && probes < minRequiredProbes && r.rerunner.RunsWithinLimit() > 0)
}

// probeNext simulates the next batch of candidates that could beat the best one so far, and reports whether there
// were any. Each candidate is probed at its top rung. The largest change can overshoot, so if none meets the goal,
// the lowest rungs follow. Admitting a candidate is work too, even if it is then given up, so each needs canProbe.
func (r *round) probeNext(ctx context.Context, canProbe func() bool, isEligible func(*candidate) bool) bool {
	best, bestRung := r.best(isEligible)
	isSolved := best != nil && best.trials[bestRung].grade == meets
	cannotWin := func(c *candidate) bool {
		return (isSolved && c.rank() == best.rank()) ||
			(best != nil && best.trials[bestRung].grade >= barelyMeets && c.rank() > best.rank())
	}

	var batch []probe
	for _, isTop := range []bool{true, false} {
		for _, c := range slices.Clone(r.candidates) {
			if len(batch) == rerun.BatchSize || c.isSpent || !isEligible(c) || cannotWin(c) {
				continue
			}
			if isTop && len(c.trials) == 0 && canProbe() && r.admit(ctx, c) {
				batch = append(batch, probe{c, c.top})
			} else if !isTop && !isSolved && c.overshoots() {
				batch = append(batch, probe{c, 0})
			}
		}
	}

	r.simulate(ctx, batch)
	for _, p := range batch {
		r.widen(p.candidate, p.candidate.trials[p.rung])
	}
	return len(batch) > 0
}

// widen queues a copy of a helpful candidate that also covers the sites that miss the goal only in its trial, such as
// a downstream group that falls behind once its input arrives on time.
func (r *round) widen(c *candidate, t *trial) {
	if t.run.Set == nil || t.figure <= r.goal.Bound || !(t.gain >= minGain) {
		return
	}
	names := r.goal.missingMetrics(r.goal.problemIn(t.run), t.run)
	sites := appendSites([]*site{r.sites[0]}, r.from.spec, t.run, r.goal, names, nil)
	if wider := c.widenedTo(sites[1:], r.goal); wider != nil {
		r.candidates = slices.Insert(r.candidates, slices.Index(r.candidates, c)+1, wider)
	}
}

// overshoots reports whether only the top rung has been tried, and made things worse.
func (c *candidate) overshoots() bool {
	return len(c.trials) == 1 && c.top > 0 && c.trials[c.top].grade == useless &&
		math.Abs(c.trials[c.top].gain) >= minGain
}

// admit prepares a candidate for its first trial, and reports whether that can start. It gives up a candidate that
// is invalid, is out of budget or equals an earlier one. One that turns out to weaken a guarantee goes to the end of
// the queue.
func (r *round) admit(ctx context.Context, c *candidate) bool {
	r.chooseMode(ctx)
	class := c.class
	c.isSpent = !c.prepare(r.from) || r.probed[c.variants[c.top].spec.SHA256]
	if c.isSpent {
		return false
	}
	if c.class != class {
		r.candidates = append(slices.DeleteFunc(r.candidates, func(other *candidate) bool { return other == c }), c)
		return false
	}
	r.probed[c.variants[c.top].spec.SHA256] = true
	return true
}

// best returns the trial to pursue among the candidates that are left, or nil.
func (r *round) best(isEligible func(*candidate) bool) (best *candidate, bestRung int) {
	for _, c := range r.candidates {
		for rung := c.top; rung >= 0 && !c.isSpent && isEligible(c); rung-- {
			t := c.trials[rung]
			if t != nil && t.grade > useless && (best == nil || isBetter(c, t, best, best.trials[bestRung])) {
				best = c
				bestRung = rung
			}
		}
	}
	return best, bestRung
}

func isBetter(c *candidate, t *trial, other *candidate, than *trial) bool {
	switch {
	case c.rank() != other.rank() && min(t.grade, than.grade) >= barelyMeets: // A thin margin does not justify a cost.
		return c.rank() < other.rank()
	case t.grade != than.grade:
		return t.grade > than.grade
	case c.row == other.row && len(c.changes) > len(other.changes): // See widen.
		return t.figure < (1-minGain)*than.figure
	case c.rank() != other.rank() && (t.grade > helps || min(t.gain, than.gain) >= largeGain):
		return c.rank() < other.rank()
	}
	return t.grade != meets && 1-t.gain < (1-minGain)*(1-than.gain)
}

// A probe is a candidate at one rung.
type probe struct {
	candidate *candidate
	rung      int
}

// simulate adds the trials of some probes to their candidates.
func (r *round) simulate(ctx context.Context, probes []probe) {
	var jobs []rerun.Job
	probes = slices.DeleteFunc(slices.Clone(probes), func(p probe) bool {
		p.candidate.trials[p.rung] = &trial{}
		return p.candidate.variantAt(r.from, p.rung) == nil
	})
	for _, p := range probes {
		jobs = append(jobs, rerun.Job{Run: r.number, Changed: p.candidate.variants[p.rung].spec, IsQuick: r.isQuick})
	}
	for i, set := range r.rerunner.Run(ctx, jobs) {
		c := probes[i].candidate
		rung := probes[i].rung
		if set != nil {
			c.trials[rung] = r.rate(c, c.variants[rung], rerun.Run{Set: set})
		}
	}
}

// leastGain returns the gain from which a change is worth making. A further change needs more, unless an objective
// still fails.
func (r *round) leastGain() float64 {
	if r.goal.hasObjectiveLimit || r.from == r.original {
		return minGain
	}
	return largeGain
}

func (r *round) rate(c *candidate, v *variant, run rerun.Run) *trial {
	figure := shortfallIn(&r.goal.Limit, run, r.isQuick)
	before := r.goal.Shortfall(r.base)
	t := &trial{run: run, figure: figure, gain: 1 - shortfallIn(&r.focus, run, r.isQuick)/r.focus.Shortfall(r.base)}

	switch isMet := figure <= r.goal.Bound && figure < before; {
	case r.movesProblem(c, r.base, run):
	case isMet && r.describeRemainder(c, v.spec, run) != "":
		t.grade = hidesProblem
	case isMet && (r.breaksObjective(run) || (countsAckedLoss(r.goal.reported) && !guaranteesNoAckedLoss(v.spec))):
		t.grade = meetsAtRisk
	case isMet && figure <= r.goal.safeBound():
		t.grade = meets
	case isMet:
		t.grade = barelyMeets
	case t.gain >= r.leastGain() && figure <= (1+minGain)*before:
		t.grade = helps
	}
	return t
}
