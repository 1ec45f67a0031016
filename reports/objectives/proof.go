package objectives

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// proof judges what needs no number of runs: where no fault can cost an acknowledged
// record, all that is said of such losses is known.
func (j *judgement) proof() (answer, bool) {
	base, labels := result.SplitName(j.metric.Name)
	value, is := withoutLoss(base)
	if !is || !j.lossless(labels) {
		return answer{}, false
	}
	o := j.objective
	if o.Aggregate == scenario.AggregateProbability {
		share := 0.0
		if holds(value, o.InnerOp, o.InnerValue) {
			share = 1
		}
		value = share
	}
	a := answer{verdict: result.Fail, words: "proven: no fault of this scenario can cost an acknowledged record"}
	if holds(value, o.Op, o.Value) {
		a.verdict = result.Pass
	}
	if !math.IsInf(value, 0) { // nobody observes an infinite number of nines
		a.estimate = result.Estimate{Value: value, CI95: result.Interval{Low: value, High: value}, Replications: j.set.Replications}
	}
	return a, true
}

// withoutLoss is the value of a metric where no acknowledged record is lost, if that
// alone decides it.
func withoutLoss(base string) (float64, bool) {
	switch base {
	case "records.lost.acked", "loss.probability", "loss.bound.acked":
		return 0, true
	case "durability.acked":
		return 1, true
	case "durability.acked.nines":
		return math.Inf(1), true
	}
	return 0, false
}

// lossless reports whether no run of the scenario can lose an acknowledged record: the
// faults of no run could, and that was no luck.
func (j *judgement) lossless(labels string) bool {
	m, found := j.set.Metric("loss.bound.acked" + labels)
	if !found {
		return false
	}
	bounds := j.set.Values(m)
	return len(bounds) > 0 && !slices.ContainsFunc(bounds, func(b float64) bool { return b != 0 }) && // NaN is not 0
		j.reach.spared(partOf(labels))
}

// spared reports whether settings keep all that is acknowledged of a part, whatever the scenario breaks.
func (r *reach) spared(p part) bool {
	topics := r.topics(p)
	return !slices.ContainsFunc(r.producers(p), func(x *scenario.Producer) bool {
		return slices.ContainsFunc(x.Writes(), func(t int) bool { return slices.Contains(topics, t) && !guarantee.Spares(r.spec, x, t) })
	})
}
