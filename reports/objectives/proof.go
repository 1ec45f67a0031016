package objectives

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// evaluateByProof evaluates an objective on acknowledged loss without statistics if no fault in the
// scenario can lose an acknowledged record. It returns false if no such proof applies.
func (ev *evaluation) evaluateByProof() (outcome, bool) {
	base, labels := result.SplitName(ev.metric.Name)
	value, ok := losslessValue(base)
	if !ok || !ev.isProvenLossless(labels) {
		return outcome{}, false
	}
	o := ev.objective
	if o.Aggregate == scenario.AggregateProbability {
		share := 0.0
		if satisfies(value, o.InnerOp, o.InnerValue) {
			share = 1
		}
		value = share
	}
	out := outcome{verdict: result.Fail, reason: "proven: no fault of this scenario can cost an acknowledged record"}
	if satisfies(value, o.Op, o.Value) {
		out.verdict = result.Pass
	}
	if !math.IsInf(value, 0) { // an infinite number of nines is not reported as an observation
		out.estimate = result.Estimate{Value: value, CI95: result.Interval{Low: value, High: value}, Replications: ev.set.Replications}
	}
	return out, true
}

// losslessValue returns the value that a metric has if no acknowledged record is lost. It returns
// false if that alone does not determine the metric.
func losslessValue(base string) (float64, bool) {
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

// isProvenLossless reports whether no run of the scenario can lose an acknowledged record: the loss
// bound is zero in every run, and the settings guarantee that for any seed.
func (ev *evaluation) isProvenLossless(labels string) bool {
	m, found := ev.set.Metric("loss.bound.acked" + labels)
	if !found {
		return false
	}
	bounds := ev.set.Values(m)
	return len(bounds) > 0 && !slices.ContainsFunc(bounds, func(b float64) bool { return b != 0 }) && // NaN counts as nonzero
		ev.coverage.guaranteesNoAckedLoss(parseMetricScope(labels))
}

// guaranteesNoAckedLoss reports whether the settings protect all acknowledged records in a scope
// against every fault in the scenario.
func (c *recordCoverage) guaranteesNoAckedLoss(p metricScope) bool {
	topics := c.topicsIn(p)
	return !slices.ContainsFunc(c.activeProducersIn(p), func(x *scenario.Producer) bool {
		return slices.ContainsFunc(x.TopicIndexes(), func(t int) bool { return slices.Contains(topics, t) && !guarantee.PreservesAcked(c.spec, x, t) })
	})
}
