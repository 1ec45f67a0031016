package objectives

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A judgement is one objective and what it speaks of.
type judgement struct {
	set       *result.Set
	reach     *reach
	metric    *result.Metric
	objective *scenario.Objective
	few       bool // what holds in every run passes, however few they are
}

const nothingObserved = "no run had anything to observe"

// plain judges an objective without an aggregate.
func (j *judgement) plain() answer {
	if j.metric.Kind == result.Distribution {
		return answer{words: "a distribution has no single value: ask for mean(), median(), max(), p99() or another quantile"}
	}
	e := j.set.Plain(j.metric)
	only, exact := j.only()
	switch {
	case e.Replications == 0:
		return answer{words: nothingObserved}
	case exact:
		return j.everyRun(e, only)
	case j.identical(e):
		return j.sameEverywhere(e)
	}
	return j.byInterval(e, 2)
}

// only is the one number that a count must be in every run, where the objective leaves no
// other: a count is whole and never below 0.
func (j *judgement) only() (float64, bool) {
	o := j.objective
	if j.metric.Kind != result.Count {
		return 0, false
	}
	none := o.Op == scenario.OpLessEqual && o.Value == 0
	if o.Aggregate == scenario.AggregateMax {
		return 0, none || o.Op == scenario.OpEqual && o.Value == 0 || o.Op == scenario.OpLess && o.Value <= 1
	}
	return o.Value, none || o.Op == scenario.OpEqual
}

// mean judges the mean: of a distribution over everything observed, else what a
// plain objective judges.
func (j *judgement) mean() answer {
	e := j.set.Plain(j.metric)
	switch {
	case e.Replications == 0:
		return answer{words: nothingObserved}
	case j.identical(e):
		return j.sameEverywhere(e)
	}
	return j.byInterval(e, 2)
}

// identical reports whether all runs that observed something observed the same, so that
// the interval has no width.
func (j *judgement) identical(e result.Estimate) bool {
	return e.Replications > 1 && e.CI95.Low == e.CI95.High
}

// everyRun judges a count that must be one number in every run.
func (j *judgement) everyRun(e result.Estimate, only float64) answer {
	exceptions, first := 0, -1
	values := j.set.Values(j.metric)
	for i, v := range values {
		if !math.IsNaN(v) && v != only {
			if exceptions++; first < 0 {
				first = i
			}
		}
	}
	if exceptions == 0 {
		return j.held(e, enoughForAll)
	}
	words := "exceeded"
	if values[first] < only {
		words = "missed"
	}
	words += fmt.Sprintf(" in %d of %s, first in run %d with %s", exceptions, result.Counted(e.Replications, "run"), first+1, j.quantity(values[first]))
	return answer{verdict: result.Fail, estimate: e, words: words}
}

// held is the answer where the objective holds in every run, if so many are enough to say
// so of others.
func (j *judgement) held(e result.Estimate, enough int) answer {
	a := answer{verdict: result.Pass, estimate: e, words: fmt.Sprintf("held in %d of %s", e.Replications, result.Counted(e.Replications, "run"))}
	if unseen := j.set.Replications - e.Replications; unseen > 0 {
		a.words += fmt.Sprintf("; %s had nothing to observe", result.Counted(unseen, "other"))
	}
	if e.Replications < enough && !j.few {
		a.open(enough)
	}
	return a
}

// sameEverywhere judges a mean of identical values.
func (j *judgement) sameEverywhere(e result.Estimate) answer {
	if holds(e.Value, j.objective.Op, j.objective.Value) {
		return j.held(e, result.EnoughToRank)
	}
	a := answer{verdict: result.Fail, estimate: e, words: "the same in " + result.Counted(e.Replications, "run")}
	if e.Replications < result.EnoughToRank {
		a.open(result.EnoughToRank)
	}
	return a
}

// extreme judges a greatest or a least value.
func (j *judgement) extreme(e result.Estimate, greatest bool) answer {
	if e.Replications == 0 {
		return answer{words: nothingObserved}
	}
	if only, exact := j.only(); exact {
		return j.everyRun(e, only)
	}
	op, limit := j.objective.Op, j.objective.Value
	if final, verdict := proven(e.Value, greatest, op, limit); final {
		return answer{verdict: verdict, estimate: e, words: j.seen(e, greatest, verdict)}
	}
	switch {
	case op == scenario.OpEqual || op == scenario.OpNotEqual:
		return j.byInterval(e, result.EnoughToRank)
	case holds(e.Value, op, limit):
		return j.held(e, result.EnoughToRank)
	}
	a := answer{verdict: result.Fail, estimate: e, words: "reached in none of " + result.Counted(e.Replications, "run")}
	if e.Replications < result.EnoughToRank {
		a.open(result.EnoughToRank)
	}
	return a
}

// proven reports whether an observed extreme settles `extreme op limit` for
// good, and how: the true greatest value is the observed one or more.
func proven(observed float64, greatest bool, op scenario.Op, limit float64) (bool, result.Verdict) {
	possible := result.Interval{Low: observed, High: math.Inf(1)}
	if !greatest {
		possible = result.Interval{Low: math.Inf(-1), High: observed}
	}
	v := within(possible, op, limit)
	return v != result.Inconclusive, v
}

// seen says in how many runs an extreme was seen that settles the objective.
func (j *judgement) seen(e result.Estimate, greatest bool, verdict result.Verdict) string {
	op, verb := j.objective.Op, "reached"
	if verdict == result.Fail {
		verb = "missed"
		if greatest {
			verb = "exceeded"
		}
	}
	if op == scenario.OpEqual { // what lies on the other side settles nothing
		op = scenario.OpGreaterEqual
		if greatest {
			op = scenario.OpLessEqual
		}
	}
	values := j.set.Values(j.metric)
	if j.metric.Kind == result.Distribution && greatest {
		values = j.metric.Column("max")
	}
	runs := 0
	for _, v := range result.Observed(values) {
		if holds(v, op, j.objective.Value) == (verdict == result.Pass) {
			runs++
		}
	}
	if runs == 0 { // nobody has kept the least of each run
		return verb + " in at least one run"
	}
	return fmt.Sprintf("%s in %d of %s", verb, runs, result.Counted(e.Replications, "run"))
}

// quantile judges a median or another quantile.
func (j *judgement) quantile(q float64) answer {
	e := j.set.Quantile(j.metric, q)
	distribution := j.metric.Kind == result.Distribution
	switch {
	case e.Replications == 0 && distribution && len(result.Observed(j.metric.Column("mean"))) > 0:
		return answer{words: "a result file does not hold this quantile; run the scenario to judge it"}
	case e.Replications == 0:
		return answer{words: nothingObserved}
	case !e.CI95.Known() && e.Replications >= result.EnoughToRank && distribution:
		return answer{verdict: result.Inconclusive, estimate: e, words: "a result file does not hold the interval; run the scenario to judge it"}
	case distribution:
		return j.byInterval(e, result.EnoughToRank)
	}
	if least := j.leastFor(e, q); least > e.Replications {
		a := answer{estimate: e, words: result.Counted(e.Replications, "run") + " cannot tell what so rare a run is like"}
		a.atLeast(least)
		return a
	}
	return j.byInterval(e, result.EnoughToRank)
}

// probability judges P(metric op value).
func (j *judgement) probability() answer {
	if j.metric.Kind == result.Distribution {
		return answer{words: "a distribution has no single value a run to compare"}
	}
	o := j.objective
	e := j.set.Share(j.metric, func(v float64) bool { return holds(v, o.InnerOp, o.InnerValue) })
	if e.Replications == 0 {
		return answer{words: nothingObserved}
	}
	a := answer{
		verdict: within(e.CI95, o.Op, o.Value), estimate: e,
		words: fmt.Sprintf("seen in %.0f of %s", e.Value*float64(e.Replications), result.Counted(e.Replications, "run")),
	}
	if a.verdict == result.Inconclusive {
		a.about(needForProbability(e, o.Value))
	}
	return a
}

// byInterval judges by the interval alone, of which fewer than least runs know none.
func (j *judgement) byInterval(e result.Estimate, least int) answer {
	a := answer{estimate: e}
	if !e.CI95.Known() {
		a.words = result.Counted(e.Replications, "run") + " cannot tell"
		a.atLeast(least)
		return a
	}
	a.verdict = within(e.CI95, j.objective.Op, j.objective.Value)
	switch {
	case a.verdict == result.Inconclusive && j.zeroLoss():
		a.words = fmt.Sprintf("no loss in %s; up to %s of runs may still lose something", result.Counted(e.Replications, "run"), atMostShare(e.Replications))
		a.about(j.need(e))
	case a.verdict == result.Inconclusive:
		a.words = fmt.Sprintf("the interval of %s includes %s", result.Counted(e.Replications, "run"), j.quantity(j.objective.Value))
		a.about(j.need(e))
	case e.Replications < j.set.Replications:
		a.words = fmt.Sprintf("%d of %s had something to observe", e.Replications, result.Counted(j.set.Replications, "run"))
	}
	return a
}

func (j *judgement) quantity(v float64) string { return result.Quantity(v, j.metric.Unit) }
