package objectives

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// evaluateByProof evaluates an objective without statistics if a calculated bound determines its metric. It returns
// false if there is no such bound.
func (ev *objectiveEvaluator) evaluateByProof() (objectiveOutcome, bool) {
	value, reason := ev.provenValue()
	if reason == "" {
		return objectiveOutcome{}, false
	}
	o := ev.objective
	value = figureOfConstant(o, value)
	out := objectiveOutcome{verdict: result.Fail, basis: result.ByProof, reason: "proven: " + reason}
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

// provenValue returns the value that the metric has with any seed, and why. The reason is "" if there is no proof. A
// run that contradicts a bound shows that its assumptions do not hold.
func (ev *objectiveEvaluator) provenValue() (value float64, reason string) {
	base, labels := result.SplitMetricName(ev.metric.Name)
	if value, ok := metricValueWithoutAckedLoss(base); ok {
		// The guarantee is that records stay in the log. It does not rely on consumers, so it covers truncation too.
		isContradicted := countsTruncation(base) && ev.results.MeanOrZero(metricname.RecordsTruncated+labels) > 0
		if isContradicted || !ev.isProvenLossless(labels) {
			return 0, ""
		}
		return value, "no fault in this scenario can lose an acknowledged record"
	}
	if ev.isExpectation || ev.results.Origin == result.Measured || ev.metric.Mean > 0 ||
		ev.results.Continuation.MissOf(ev.objective.Expression) != nil {
		return 0, ""
	}
	if base == metricname.RecordsLostUnconfirmed && ev.trafficCoverage.waitsForAcks(parseMetricScope(labels)) {
		return 0, "no record is sent with acks=0"
	}
	return 0, ev.trafficCoverage.provenZeroReason(base)
}

// waitsForAcks reports whether neither a producer in the scope nor the writer of any group has acks=0.
func (c *trafficCoverage) waitsForAcks(scope metricScope) bool {
	writers := c.activeProducersInScope(scope)
	for i := range c.spec.Groups {
		g := &c.spec.Groups[i]
		writers = append(writers, g.Writer)
		if g.Processing.Failing != nil {
			writers = append(writers, g.Processing.Failing.Writer)
		}
	}
	return len(writers) > 0 && !slices.ContainsFunc(writers, func(p *scenario.Producer) bool {
		return p != nil && p.Config.Acks == scenario.AcksNone
	})
}

// provenZeroReason returns why `kafkasim bounds` gives 0 for a metric, or "" if it does not.
func (c *trafficCoverage) provenZeroReason(name string) string {
	if c.bounds == nil && len(c.spec.Clusters) > 0 {
		c.bounds = guarantee.Bounds(c.specWithTightDisks())
	}
	if i := slices.IndexFunc(c.bounds, func(b guarantee.Bound) bool { return b.Metric == name }); i >= 0 {
		return c.bounds[i].Why
	}
	return ""
}

// IsProvenLossless reports whether no seed can lose an acknowledged record of the topic or producer with the given
// labels, or of any if they are "".
func IsProvenLossless(set *result.Set, spec *scenario.Spec, labels string) bool {
	ev := objectiveEvaluator{results: set, trafficCoverage: newTrafficCoverage(set, spec)}
	return ev.isProvenLossless(labels)
}

// metricValueWithoutAckedLoss returns the value that a metric has if no acknowledged record is lost. It returns
// false if that alone does not determine the metric.
func metricValueWithoutAckedLoss(base string) (float64, bool) {
	switch base {
	case metricname.RecordsLostAcked,
		metricname.RecordsTruncated,
		metricname.LossProbability,
		metricname.LossBoundAcked:
		return 0, true
	case metricname.DurabilityStored, metricname.DurabilityAcked:
		return 1, true
	case metricname.DurabilityStoredNines, metricname.DurabilityAckedNines:
		return math.Inf(1), true
	}
	return 0, false
}

func countsTruncation(base string) bool {
	return base == metricname.RecordsTruncated || result.DurabilityOf(base) == result.StoredDurability
}

// isProvenLossless reports whether no run of the scenario can lose an acknowledged record: the loss
// bound is zero in every run, and the settings guarantee that for any seed.
func (ev *objectiveEvaluator) isProvenLossless(labels string) bool {
	m, found := ev.results.Metric(metricname.LossBoundAcked + labels)
	if !found {
		return false
	}
	spec := ev.specWithoutRoomyDisks()
	if below, isKnown := ev.results.Metric(metricname.UnderMinISRTime); isKnown && below.Mean == 0 {
		spec = guarantee.WithHealthyISR(spec)
	}

	bounds := ev.results.Values(m)
	// An unknown loss bound (NaN) counts as nonzero and so prevents the proof.
	return len(bounds) > 0 && !slices.ContainsFunc(bounds, func(b float64) bool { return b != 0 }) &&
		(ev.trafficCoverage.guaranteesNoAckedLoss(spec, parseMetricScope(labels)) ||
			ev.trafficCoverage.provenZeroReason(metricname.RecordsLostAcked) != "")
}

// peakDiskUsage returns the highest used fraction of a disk to expect, or NaN if the runs do not report it. Other seeds
// place replicas differently, so it includes the spread between the runs.
func (c *trafficCoverage) peakDiskUsage() float64 {
	m, found := c.results.Metric(metricname.DiskUsed)
	if !found {
		return math.NaN()
	}
	used := c.results.Values(m)
	if len(used) == 0 {
		return math.NaN()
	}
	return slices.Max(used) + (slices.Max(used) - slices.Min(used))
}

// specWithTightDisks returns the scenario, with its disk sizes counting as stated if the runs show that a disk may fill
// up. Skewed keys can fill a local disk that the calculation expects to hold its data.
func (c *trafficCoverage) specWithTightDisks() *scenario.Spec {
	if !(c.peakDiskUsage() >= 1) {
		return c.spec
	}
	limited := *c.spec
	limited.Clusters = slices.Clone(c.spec.Clusters)
	for i := range limited.Clusters {
		limited.Clusters[i].StatesDiskSize = true
	}
	return &limited
}

// specWithoutRoomyDisks returns the scenario without its disk sizes if the runs show that no disk fills up.
// A guarantee otherwise has to assume that any disk may.
func (ev *objectiveEvaluator) specWithoutRoomyDisks() *scenario.Spec {
	if !(ev.trafficCoverage.peakDiskUsage() < 1) {
		return ev.trafficCoverage.specWithTightDisks()
	}
	unlimited := *ev.trafficCoverage.spec
	unlimited.Clusters = slices.Clone(unlimited.Clusters)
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
