package objectives

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// peakMetrics are those of which a window has a well-defined part, besides sums. The flow model does not exclude the
// time before a window from the others, such as requests.latency.
var peakMetrics = []string{
	metricname.ProduceStall, metricname.RebalancePause, metricname.LagTime, metricname.LagRecords,
	metricname.LagCommitted, metricname.ProduceLatency, metricname.DeliveryLatency,
}

// CanWindowsDecide reports whether the windows of the batch model can measure what an objective limits.
func CanWindowsDecide(o *scenario.Objective) bool {
	metrics, _ := HarmMetrics(o)
	if len(metrics) == 0 {
		return false
	}
	name, _ := result.SplitMetricName(metrics[0])
	if definition, _ := scenario.MetricByName(name); definition.Kind == scenario.CountMetric {
		// The ends of an excerpt cut off sessions and the work in flight.
		return !strings.HasPrefix(name, "windows.") && !strings.HasSuffix(name, ".in_flight_at_end")
	}
	return result.IsPartitionTime(name) || slices.Contains(peakMetrics, name)
}

// minRunsToReplaceFlowModel is how many automatic runs it takes to lift an omission or overrule a failure.
const minRunsToReplaceFlowModel = result.MinRunsForQuantileInterval

// batchRuns holds the harm of the runs in which the batch model has simulated the windows.
type batchRuns struct {
	harms []float64
	// withMargin is like harms, but with the flow model's margin for the time outside the windows.
	withMargin      []float64
	coversEachFault bool
	isComplete      bool
	worst           *result.WindowRun
}

// collectBatchRuns returns nil if no window has measured the harm.
func (ev *objectiveEvaluator) collectBatchRuns(h *harmLimit) *batchRuns {
	_, statistic := HarmMetrics(ev.objective)
	b := &batchRuns{coversEachFault: true, isComplete: true}
	largest := 0.0
	for i, metric := range h.metrics {
		f := ev.results.BatchCheck.FigureOf(metric, statistic)
		if f == nil || len(f.InWindows) == 0 || len(f.Outside) != len(f.InWindows) ||
			(i > 0 && len(f.InWindows) != len(b.harms)) {
			return nil
		}
		if i == 0 {
			b.harms = make([]float64, len(f.InWindows))
			b.withMargin = make([]float64, len(f.InWindows))
		}
		for run, harm := range f.InWindows {
			b.harms[run] += f.Combine(harm, f.Outside[run])
			b.withMargin[run] += f.Combine(harm, ev.highestRealFigure(metric, f.Outside[run], false))
		}
		b.coversEachFault = b.coversEachFault && f.CoversEachFault
		b.isComplete = b.isComplete && f.IsComplete
		if peak := slices.Max(f.InWindows); peak > largest {
			largest = peak
			b.worst = f.Worst
		}
	}
	return b
}

// evaluateHarms evaluates the objective by the usual rules on other runs than the result's. isWithinLimit is true if
// their estimate meets it, whatever their number.
func (ev *objectiveEvaluator) evaluateHarms(h *harmLimit, harms []float64) (out objectiveOutcome, isWithinLimit bool) {
	metric := result.Metric{Kind: result.Gauge}
	if ev.metric.Kind == result.Count || h.records > 0 {
		metric.Kind = result.Count
	}
	metric.SetValues(harms)
	other := objectiveEvaluator{
		results: &result.Set{Replications: len(harms)}, metric: &metric, objective: &h.objective,
	}
	out = other.evaluateAggregate()
	isWithinLimit = satisfiesLimit(out.estimate.Value, h.objective.Op, h.objective.Value)
	if h.objective.Aggregate != scenario.AggregateProbability {
		out.estimate.Value = h.figureOf(out.estimate.Value)
	}
	if math.IsInf(out.estimate.Value, 0) { // Without any loss, there is no figure in nines.
		out.estimate.RunCount = 0
	}
	out.estimate.CI95 = result.UnknownInterval()
	out.basis = result.ByBatchModel
	out.reason = "held in " + format.Count(len(harms), "run") + " of the batch model"
	if missed := len(slices.DeleteFunc(slices.Clone(harms), h.allows)); missed > 0 {
		out.reason = fmt.Sprintf("beyond the limit in %d of %s of the batch model",
			missed, format.Count(len(harms), "run"))
	}
	return out, isWithinLimit
}

// applyBatchModel returns the outcome after the windows of the batch model, and the omissions and margins of the flow
// model that remain. flow is the outcome of the result's own runs.
func (ev *objectiveEvaluator) applyBatchModel(flow objectiveOutcome) (objectiveOutcome, []limitation) {
	if len(ev.results.Approximations) == 0 && ev.results.BatchCheck == nil {
		return flow, ev.omissions()
	}
	h := ev.newHarmLimit()
	if h == nil {
		return flow, ev.omissions()
	}
	all := append(ev.omissions(), ev.margins(h, flow)...)
	b := ev.collectBatchRuns(h)
	if b == nil {
		return flow, all
	}
	batch, isWithinLimit := ev.evaluateHarms(h, b.harms)
	if !isWithinLimit {
		return ev.applyViolation(h, b, flow, batch), ev.omissions()
	}

	_, holds := ev.evaluateHarms(h, b.withMargin)
	replacesMargins := holds && b.coversEachFault
	if flow.isMetSoFar() {
		flow = flow.withBatchEvidence(h, batch, replacesMargins && len(all) > 0)
	}

	switch {
	case !replacesMargins:
		return flow, all
	case !b.isComplete, len(b.harms) < minRunsToReplaceFlowModel && !ev.results.BatchCheck.IsRequested:
		return flow, ev.omissions()
	case flow.isMetSoFar() || !ev.canOverrule(h, b, batch):
		return flow, nil
	case batch.runsNeeded > ev.results.Replications:
		batch.markNeedsExactRunCount(batch.runsNeeded)
	default:
		batch.verdict = result.Pass
		batch.runsNeeded = 0
	}
	return batch, nil
}

// withBatchEvidence adds the batch model's runs to an outcome that both models meet. Their figure is shown if it is
// closer to the limit. The mean of a few runs may be closer by chance, so it is shown only if the verdict needs them.
func (out objectiveOutcome) withBatchEvidence(h *harmLimit, batch objectiveOutcome, isNeeded bool) objectiveOutcome {
	aggregate := h.objective.Aggregate
	isCloser := aggregate != scenario.AggregateProbability && batch.estimate.RunCount > 0 &&
		h.harmOf(batch.estimate.Value) > h.harmOf(out.estimate.Value)

	switch {
	case isCloser && (aggregate == scenario.AggregateMax || (isNeeded && out.verdict == result.Pass)):
		out.estimate = batch.estimate
	case !isNeeded:
		return out
	}
	out.reason = strings.TrimPrefix(out.reason+"; "+batch.reason, "; ")
	return out
}

// canOverrule reports whether runs of the batch model that meet the objective outweigh the flow model's. A few runs can
// correct an error that all runs of the flow model have, but cannot rule out a rare event.
func (ev *objectiveEvaluator) canOverrule(h *harmLimit, b *batchRuns, batch objectiveOutcome) bool {
	isSystematic := !slices.ContainsFunc(ev.harmOfEachRun(h), h.allows) && h.allows(slices.Max(b.harms))
	hasAllRuns := len(b.harms) >= ev.results.Replications && batch.verdict == result.Pass
	return (isSystematic || hasAllRuns) && !ev.usesZeroObservedLossBound()
}

// applyViolation returns the outcome if the estimate of the batch model is beyond the limit.
func (ev *objectiveEvaluator) applyViolation(
	h *harmLimit,
	b *batchRuns,
	flow, batch objectiveOutcome,
) objectiveOutcome {
	const similarFactor, explainingShare = 1.25, 0.25
	worstInFlow := slices.Max(append(ev.harmOfEachRun(h), 0))
	least, worst := slices.Min(b.harms), slices.Max(b.harms)
	// A few runs give no useful interval, but the flow model's runs show how far chance reaches.
	isBeyondChance := !h.allows(least) && least > worstInFlow && h.objective.Aggregate != scenario.AggregateProbability
	switch {
	case flow.verdict == result.Fail && worst <= similarFactor*worstInFlow:
		return flow
	case flow.verdict == result.Fail || isBeyondChance:
		batch.verdict = result.Fail
	case batch.verdict != result.Fail:
		batch.reason += ", which may be chance" + ev.batchModelAdvice()
	}
	batch.runsNeeded = 0
	batch.isMetByFlowModel = flow.verdict != result.Fail
	if batch.isMetByFlowModel && worstInFlow < explainingShare*worst {
		batch.window = b.worst
	}
	return batch
}

// EvaluateBeforeWindows returns the verdicts from which to choose the number of runs. They ignore
// the flow model's margins and omissions, which the windows may lift afterwards.
func EvaluateBeforeWindows(set *result.Set, spec *scenario.Spec) []result.ObjectiveResult {
	unlimited := set.WithOmittedCountsAsZero()
	if set.Plane == modelname.Flow {
		unlimited.Omissions = nil
		unlimited.Approximations = nil
	}
	return Verdicts(unlimited, spec)
}
