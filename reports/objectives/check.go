// Package objectives turns a scenario's objectives and a result into verdicts.
//
// A verdict is a statement at 95 % confidence: an objective passes when the
// whole 95 % interval of what it judges satisfies it, fails when none of it does,
// and is inconclusive when the interval straddles the value or is not known.
// Nothing passes for lack of data, and where no record was there to judge there is
// none. These cases need more than the interval:
//
//   - A plain `count == value` speaks of every run, and so does any objective that
//     leaves a count no value but 0: one exception fails it. It passes when the runs
//     rule out that more than 1 in 10 differ (29 of them), and is inconclusive until
//     then.
//   - What a closed form proves needs no number of runs: that nothing acknowledged
//     can be lost (proof.go).
//   - A greatest (least) value that already lies beyond the limit fails, although
//     its interval straddles: no further run can take it back.
//   - What had not ended when a run did, such as a reassignment, may take any longer time.
//     No upper limit passes then, and one that the elapsed time exceeds fails.
//   - Identical values in every run give Student's interval no width. They are a
//     property of the scenario rather than an estimate, so a plain objective is
//     judged on every run; fewer than result.EnoughToRank say nothing at 95 %. Lost
//     acknowledged records are the exception: losses are rare and large, so none
//     seen in n runs leaves the interval of result's zero-loss rule. To demand that
//     none is ever lost, write `records.lost.acked == 0`.
//
// Real Kafka is run a few times: what holds in every measured run passes, and the words
// say in how many.
package objectives

import (
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Judge judges every objective of spec on set, in their order, stores the
// verdicts in set.Objectives and returns them.
func Judge(set *result.Set, spec *scenario.Spec) []result.ObjectiveResult {
	set.Objectives = judgeAll(set, spec, spec.Objectives, set.Origin == result.Measured)
	return set.Objectives
}

// Expected judges what a scenario's author expects of the model. These are no verdicts for
// its users, and are not stored. As with measured runs, what holds in every run is enough.
func Expected(set *result.Set, spec *scenario.Spec) []result.ObjectiveResult {
	return judgeAll(set, spec, spec.Expect, true)
}

func judgeAll(set *result.Set, spec *scenario.Spec, objectives []scenario.Objective, few bool) []result.ObjectiveResult {
	results := make([]result.ObjectiveResult, 0, len(objectives))
	reach := reachOf(set, spec)
	for i := range objectives {
		results = append(results, judge(&judgement{set: set, reach: &reach, objective: &objectives[i], few: few}))
	}
	return results
}

// Exit codes of a judged run (docs/contract.md).
const (
	exitDone         = 0
	exitInconclusive = 98
	exitFailed       = 99
)

// ExitCode is the exit code that objectives call for: 99 if any failed, else 98
// if any is inconclusive or has no data, else 0.
func ExitCode(objectives []result.ObjectiveResult) int {
	code := exitDone
	for i := range objectives {
		switch objectives[i].Verdict {
		case result.Fail:
			return exitFailed
		case result.Inconclusive, result.NoData:
			code = exitInconclusive
		case result.Pass:
		}
	}
	return code
}

// judge judges one objective.
func judge(j *judgement) result.ObjectiveResult {
	o := j.objective
	if o.Alert != nil {
		return j.alert().result(o, "s")
	}
	m, found := j.set.Metric(o.Metric)
	if !found {
		return answer{words: "the result has no metric " + o.Metric}.result(o, "")
	}
	j.metric = m
	unit := m.Unit
	if o.Aggregate == scenario.AggregateProbability {
		unit = "ratio"
	}
	if words := j.reach.nothing(o.Metric); words != "" {
		return answer{words: words}.result(o, unit)
	}
	if a, proven := j.proof(); proven {
		return a.result(o, unit)
	}
	a := j.withUnfinished(j.aggregate())
	if a.verdict != result.Fail && j.overloaded() { // which makes nothing better, so that what fails does
		return answer{words: "brokers get more than they can do, and what has to wait for that is not simulated; run some minutes with --plane batch"}.result(o, unit)
	}
	a.needs = a.ofAll(j.set.Replications)
	return a.result(o, unit)
}

// aggregate judges by the runs.
func (j *judgement) aggregate() answer {
	switch j.objective.Aggregate {
	case scenario.AggregateNone:
		return j.plain()
	case scenario.AggregateMean:
		return j.mean()
	case scenario.AggregateMin:
		return j.extreme(j.set.Least(j.metric), false)
	case scenario.AggregateMax:
		return j.extreme(j.set.Greatest(j.metric), true)
	case scenario.AggregateMedian:
		return j.quantile(0.5)
	case scenario.AggregateQuantile:
		return j.quantile(j.objective.Quantile)
	case scenario.AggregateProbability:
		return j.probability()
	}
	return answer{words: "nobody knows how to judge this aggregate"}
}

// An answer is a verdict with what it rests on.
type answer struct {
	verdict  result.Verdict
	estimate result.Estimate
	words    string
	needs    int // runs that would settle an inconclusive one; 0: no number is sure to
}

func (a answer) result(o *scenario.Objective, unit string) result.ObjectiveResult {
	r := result.ObjectiveResult{
		Expression: o.Expression,
		Metric:     o.Metric,
		Limit:      limit(o),
		Verdict:    a.verdict,
		Observed:   a.estimate.Value,
		CI95:       a.estimate.CI95,
		Unit:       unit,
		Words:      a.words,
		Needs:      a.needs,
	}
	if a.estimate.Replications == 0 {
		r.Observed, r.CI95 = nothing()
	}
	return r
}

// limit is the value that an objective sets to its metric: none where it sets one to
// a probability.
func limit(o *scenario.Objective) float64 {
	if o.Aggregate == scenario.AggregateProbability || o.Alert != nil && o.Alert.Never {
		return math.NaN()
	}
	return o.Value
}
