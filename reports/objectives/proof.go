package objectives

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// evaluateByProof evaluates an objective on acknowledged loss without statistics if no fault in the
// scenario can lose an acknowledged record. It returns false if no such proof applies.
func (ev *objectiveEvaluator) evaluateByProof() (objectiveOutcome, bool) {
	base, labels := result.SplitMetricName(ev.metric.Name)
	value, ok := metricValueWithoutAckedLoss(base)
	if !ok || !ev.isProvenLossless(labels) {
		return objectiveOutcome{}, false
	}
	o := ev.objective
	if o.Aggregate == scenario.AggregateProbability {
		share := 0.0
		if satisfiesLimit(value, o.InnerOp, o.InnerValue) {
			share = 1
		}
		value = share
	}
	out := objectiveOutcome{
		verdict: result.Fail, basis: result.ByProof,
		reason: "proven: no fault in this scenario can lose an acknowledged record",
	}
	if satisfiesLimit(value, o.Op, o.Value) {
		out.verdict = result.Pass
	}
	// Report the value only if it is finite; without any loss, durability in nines is infinite.
	if !math.IsInf(value, 0) {
		out.estimate = result.Estimate{
			Value: value, CI95: result.Interval{Low: value, High: value}, RunCount: ev.results.Replications,
		}
	}
	return out, true
}

// metricValueWithoutAckedLoss returns the value that a metric has if no acknowledged record is lost. It returns
// false if that alone does not determine the metric.
func metricValueWithoutAckedLoss(base string) (float64, bool) {
	switch base {
	case metricname.RecordsLostAcked, metricname.LossProbability, metricname.LossBoundAcked:
		return 0, true
	case metricname.DurabilityAcked:
		return 1, true
	case metricname.DurabilityAckedNines:
		return math.Inf(1), true
	}
	return 0, false
}

// isProvenLossless reports whether no run of the scenario can lose an acknowledged record: the loss
// bound is zero in every run, and the settings guarantee that for any seed.
func (ev *objectiveEvaluator) isProvenLossless(labels string) bool {
	m, found := ev.results.Metric(metricname.LossBoundAcked + labels)
	if !found {
		return false
	}
	bounds := ev.results.Values(m)
	// An unknown loss bound (NaN) counts as nonzero and so prevents the proof.
	return len(bounds) > 0 && !slices.ContainsFunc(bounds, func(b float64) bool { return b != 0 }) &&
		ev.trafficCoverage.guaranteesNoAckedLoss(ev.specWithoutRoomyDisks(), parseMetricScope(labels))
}

// specWithoutRoomyDisks returns the scenario without its disk sizes if the runs show that no disk fills up.
// A guarantee otherwise has to assume that any disk may. Other seeds place replicas differently, so the
// free space must exceed the spread between the runs.
func (ev *objectiveEvaluator) specWithoutRoomyDisks() *scenario.Spec {
	spec := ev.trafficCoverage.spec
	m, found := ev.results.Metric(metricname.DiskUsed)
	if !found {
		return spec
	}
	if used := ev.results.Values(m); len(used) == 0 || !(slices.Max(used)+(slices.Max(used)-slices.Min(used)) < 1) {
		return spec
	}
	unlimited := *spec
	unlimited.Clusters = slices.Clone(spec.Clusters)
	for i := range unlimited.Clusters {
		c := &unlimited.Clusters[i]
		c.Brokers = slices.Clone(c.Brokers)
		for b := range c.Brokers {
			c.Brokers[b].Hardware = new(*c.Brokers[b].Hardware)
			c.Brokers[b].Hardware.Disk = 0
		}
	}
	return &unlimited
}

// guaranteesNoAckedLoss reports whether the settings protect all acknowledged records of the
// selected topics and producers against every injected fault in the scenario.
func (c *trafficCoverage) guaranteesNoAckedLoss(spec *scenario.Spec, p metricScope) bool {
	topics := c.topicsInScope(p)
	return !slices.ContainsFunc(c.activeProducersInScope(p), func(x *scenario.Producer) bool {
		return slices.ContainsFunc(x.TopicIndexes(), func(t int) bool {
			return slices.Contains(topics, t) && !guarantee.PreservesAcked(spec, x, t)
		})
	})
}
