package objectives

import (
	"slices"
	"sync"

	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/shrink/coarse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// A Dependence is how much of an objective's outcome can change if coarse copies replace the windows of the faults.
type Dependence uint8

// The values of Dependence, in ascending order.
const (
	NothingDepends Dependence = iota
	CaveatDepends             // it passes either way, but the tolerance of a copy could add a caveat
	VerdictDepends            // or its figure does
)

// DependenceOnCoarseness returns the highest of all objectives. set.BatchCheck has the windows that have run so far.
func DependenceOnCoarseness(set *result.Set, spec *scenario.Spec) (highest Dependence) {
	for _, ev := range evaluatorsForWindows(set, spec) {
		highest = max(highest, ev.dependenceOnCoarseness())
	}
	return highest
}

// evaluatorsForWindows returns an evaluator for each objective that windows can decide.
func evaluatorsForWindows(set *result.Set, spec *scenario.Spec) (all []*objectiveEvaluator) {
	coverage := sync.OnceValue(func() *trafficCoverage { return newTrafficCoverage(set, spec) })
	for i := range spec.Objectives {
		o := &spec.Objectives[i]
		if metric, found := set.Metric(o.Metric); found && CanWindowsDecide(o) {
			all = append(
				all,
				&objectiveEvaluator{results: set, trafficCoverage: coverage(), objective: o, metric: metric},
			)
		}
	}
	return all
}

func (ev *objectiveEvaluator) dependenceOnCoarseness() Dependence {
	h := ev.newHarmLimit()
	if _, isProven := ev.evaluateByProof(); isProven || h == nil {
		return NothingDepends
	}

	// A coarse copy bounds only the peak of a delay, and cannot supply what the flow model omits.
	name, _ := result.SplitMetricName(ev.objective.Metric)
	isPeak := ev.objective.Aggregate == scenario.AggregateMax && slices.Contains(peakMetrics, name)
	if !isPeak || len(ev.omissions()) > 0 {
		return VerdictDepends
	}

	// Reports show a figure that is clearly above the flow model's, and fixes are tested in its window.
	f := ev.batchFigures(h)[0]
	worstInFlow := slices.Max(append(ev.harmOfEachRun(h), 0))
	worstInWindows := slices.Max(append(slices.Clip(f.InWindows), 0))
	if worstInWindows > max(similarFactor*worstInFlow, f.AtPeak) {
		return VerdictDepends
	}

	// Windows can overrule a failure only if they cover each fault, and the time outside them is within the limit.
	flow := ev.evaluateRuns()
	least := slices.Max(append(slices.Clip(f.Outside), worstInWindows/coarse.Tolerance))
	if flow.verdict == result.Fail && (!f.CoversEachFault || !h.allows(least)) {
		return NothingDepends
	}

	// Until a copy has run, it is expected to agree with the flow model.
	highest := max(coarse.Tolerance*worstInFlow, f.Highest)
	if ev.metric.Unit == "s" {
		highest = max(highest, coarse.Resolution.Seconds())
	}
	switch {
	case !flow.isMetSoFar(), !h.allows(highest), len(ev.projections(h)) > 0:
		return VerdictDepends
	case !h.allows(evidence.HighestOnRealKafka(modelname.Batch, name, highest)):
		return CaveatDepends
	}
	return NothingDepends
}
