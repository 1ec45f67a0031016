package objectives

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// margins returns a limitation if the flow model's error against the batch model could overturn a pass.
func (ev *objectiveEvaluator) margins(h *harmLimit, out objectiveOutcome) []limitation {
	if !out.isMetSoFar() {
		return nil
	}
	harm := ev.observedHarm(h, out)
	highest := harm
	for _, metric := range h.metrics {
		part := harm
		if len(h.metrics) > 1 {
			part = ev.results.MeanOrZero(metric)
		}
		highest += ev.highestRealFigure(metric, part, true) - part
	}
	if h.allows(highest) {
		return nil
	}
	highest = max(highest, evidence.HighestOnRealKafka(ev.results.Plane, h.metrics[0], harm))
	reason := ev.describeRealHarm(h, highest) + ", so it may miss the limit, and no detailed run has ruled that out"
	if harm == 0 && ev.metric.Kind == result.Count {
		reason = "no detailed run has confirmed that it is 0"
	}
	return []limitation{{status: guessed, reason: reason + ev.batchModelAdvice()}}
}

// observedHarm returns the harm behind an outcome that meets the objective.
func (ev *objectiveEvaluator) observedHarm(h *harmLimit, out objectiveOutcome) float64 {
	if ev.objective.Aggregate == scenario.AggregateProbability || ev.metric.Bound {
		// The worst of the runs that are within the limit would be the first to exceed it.
		return h.worstAllowed(ev.harmOfEachRun(h))
	}
	return h.harmOf(out.estimate.Value)
}

// marginCaveat returns what real Kafka could reach if the objective passes by less than the model's margin, or "".
func (ev *objectiveEvaluator) marginCaveat(out objectiveOutcome) string {
	if out.verdict != result.Pass || out.basis == result.ByProof || ev.isExpectation || ev.metric == nil {
		return ""
	}
	h := ev.newHarmLimit()
	if h == nil {
		return ""
	}
	harms := []float64{ev.observedHarm(h, out)}
	if harms[0] > 0 && ev.objective.Aggregate != scenario.AggregateProbability {
		harms = append(harms, h.harmOf(out.estimate.CI95.Low), h.harmOf(out.estimate.CI95.High))
	}
	model := ev.results.Plane
	if b := ev.collectBatchRuns(h); b != nil {
		harms = append(harms, b.withMargin...)
		if b.coversEachFault {
			model = modelname.Batch
		}
	}
	harm := h.worstAllowed(harms)
	highest := evidence.HighestOnRealKafka(model, h.metrics[0], harm)
	if highest == harm || h.allows(highest) {
		return ""
	}
	return ev.describeRealHarm(h, highest)
}

func (ev *objectiveEvaluator) describeRealHarm(h *harmLimit, harm float64) string {
	if h.isShare {
		return "real Kafka could fall to " + format.ApproximateQuantity(h.figureOf(harm), ev.metric.Unit)
	}
	return DescribeRealFigure(harm, ev.metric.Unit)
}

// DescribeRealFigure returns the clause for a figure that includes its margin.
func DescribeRealFigure(highest float64, unit string) string {
	return "real Kafka could reach " + format.UpperBound(highest, unit)
}

// highestRealFigure applies the margins of the statistics that are closest to the objective's.
func (ev *objectiveEvaluator) highestRealFigure(metric string, figure float64, withFaults bool) float64 {
	if name, _ := result.SplitMetricName(metric); figure == 0 && ev.trafficCoverage.provenZeroReason(name) != "" {
		return 0
	}
	highest := figure
	for _, statistic := range ClosestStatistics(ev.objective, ev.metric.Kind) {
		highest = max(highest, ev.results.HighestRealFigure(metric, statistic, figure, withFaults))
	}
	if withFaults && figure == 0 {
		highest = max(highest, ev.recordsExpiringWithinMargin(metric))
	}
	return highest
}

// recordsExpiringWithinMargin returns how many records expire if the waits that end before delivery.timeout.ms are as
// long as their margin allows. No factor on the count covers that threshold. It returns 0 for other metrics.
func (ev *objectiveEvaluator) recordsExpiringWithinMargin(metric string) (records float64) {
	name, label := result.SplitMetricName(metric)
	if name != metricname.RecordsLostExpired {
		return 0
	}
	spec := ev.trafficCoverage.spec
	for i := range spec.Producers {
		p := &spec.Producers[i]
		own := metricname.OfProducer(p.Name)
		hasLabel := func(topic int) bool { return label == metricname.OfTopic(spec.Topics[topic].Name) }
		if label != "" && label != own && !slices.ContainsFunc(p.TopicIndexes(), hasLabel) {
			continue
		}
		latency := ev.results.MaxOrZero(metricname.ProduceLatency + own)
		// A longer wait shows that the timeout does not apply, as with an outbox.
		if timeout := p.Config.DeliveryTimeout.Seconds(); latency <= timeout {
			excess := ev.results.HighestRealFigure(metricname.ProduceLatency, "max", latency, true) - timeout
			records += float64(max(0, excess) * p.Rate.PeakWithoutBursts())
		}
	}
	return records
}

// batchModelAdvice returns a clause to append to a reason, or "" if the batch model cannot help.
func (ev *objectiveEvaluator) batchModelAdvice() string {
	spec := ev.trafficCoverage.spec
	switch {
	case ev.results.Years != nil:
		return ""
	case ev.canExactSettle():
		return "; to settle it, use kafkasim run --exact"
	case len(spec.UnsupportedBy(scenario.BatchModel)) > 0, spec.Duration <= result.MaxFaultInOneWindow:
		return ""
	}
	return "; try a scenario of only the worst minutes, with --exact"
}

// canExactSettle reports whether only the budget has kept the windows from deciding the objective.
func (ev *objectiveEvaluator) canExactSettle() bool {
	spec := ev.trafficCoverage.spec
	check := ev.results.BatchCheck
	isOmitted := ev.results.FindOmission(ev.metric.Name) != nil
	isPeak := ev.objective.Aggregate == scenario.AggregateMax && ev.metric.Kind != result.Count
	escapesWindows := func(f scenario.Fault) bool {
		isLong := min(f.Duration, spec.Duration-f.At) > result.MaxFaultInOneWindow
		return f.Process != nil || (isLong && (isOmitted || (f.Kind.Traits().IsOngoing && !isPeak)))
	}
	canCover := len(spec.Faults) > 0 && !slices.ContainsFunc(spec.Faults, escapesWindows) &&
		CanWindowsDecide(ev.objective)

	switch {
	case check == nil:
		return canCover && len(spec.UnsupportedBy(scenario.BatchModel)) == 0
	case check.IsRequested:
		return false
	case check.Peak != nil && check.Peak.Skipped != nil && len(ev.results.Exact) == 0:
		return check.Peak.Skipped.Kind == result.SkipOverBudget && len(check.Figures) > 0
	}

	// No window removes the margin of the time outside the windows.
	if h := ev.newHarmLimit(); h != nil && slices.ContainsFunc(ev.batchFigures(h), func(f *result.BatchFigure) bool {
		return len(f.Outside) > 0 && !h.allows(ev.highestRealFigure(f.Metric, slices.Max(f.Outside), false))
	}) {
		return false
	}

	isImpossible := func(w result.ExactWindow) bool { return w.Skipped != nil && w.Skipped.Kind != result.SkipOverBudget }
	isCutShort := func(w result.ExactWindow) bool {
		return w.IsCoarse || w.BatchRuns < min(ev.results.Replications, minRunsToReplaceFlowModel)
	}
	return canCover && !slices.ContainsFunc(ev.results.Exact, isImpossible) &&
		slices.ContainsFunc(ev.results.Exact, isCutShort)
}

// ClosestStatistics returns the per-run statistics of a metric, such as "p99", that are closest to the
// figure that an objective limits.
func ClosestStatistics(o *scenario.Objective, kind result.Kind) []string {
	switch {
	case kind != result.Distribution:
		return []string{"value"}
	case o.Aggregate == scenario.AggregateMax:
		return []string{"max"}
	case o.Aggregate == scenario.AggregateQuantile && o.Quantile > 0.99:
		return []string{"p99", "max"}
	case o.Aggregate == scenario.AggregateQuantile && o.Quantile > 0.5:
		return []string{"p99"}
	case o.Aggregate == scenario.AggregateMin, o.Aggregate == scenario.AggregateMedian,
		o.Aggregate == scenario.AggregateQuantile:
		return []string{"p50"}
	}
	return []string{"mean"}
}
