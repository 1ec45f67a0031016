package lossbound

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An ownSequence is a scenario whose faults are within the limits of worst_case. The bound for any sequence of that many
// faults holds for it too, and can be lower than the one that follows from their times and targets.
type ownSequence struct {
	*reading
	budget  FaultBudget
	spreads spreadCache
}

// ownSequenceOf returns nil if the faults exceed the limits, or if a run had further outages.
func (r *Run) ownSequenceOf(
	spec *scenario.Spec, cases [][]disruptionCase, writers [][]writer, groups []tally.Group,
) *ownSequence {
	if r.isIncident() || !HasSearchedFaults(spec, scenario.MaxSearchedFaults) {
		return nil
	}
	for _, ofCluster := range cases {
		if slices.ContainsFunc(ofCluster[0].disruptions, func(d disruption) bool { return d.isUnscheduled }) {
			return nil
		}
	}

	lags := r.unexplainedLags(spec, groups)
	return &ownSequence{newReading(spec, writers, lags, r.KeyShares), ownBudget(spec), spreadCache{}}
}

func compareStarts(a, b scenario.Fault) int { return cmp.Compare(a.At, b.At) }

func ownBudget(spec *scenario.Spec) FaultBudget {
	limits := spec.WorstCase.OrDefault()
	return FaultBudget{Faults: len(spec.Faults), Duration: limits.Duration, Zones: limits.Zones}
}

// HasSearchedFaults reports whether a scenario's own faults are a sequence that the worst case of that many faults covers.
func HasSearchedFaults(spec *scenario.Spec, maxFaults int) bool {
	if len(spec.Faults) == 0 || len(spec.Faults) > maxFaults {
		return false
	}

	budget := ownBudget(spec)
	faults := slices.SortedFunc(slices.Values(spec.Faults), compareStarts)
	end := faults[0].At
	for i := range faults {
		f := &faults[i]
		if !budget.isOneFault(f) || f.At > end+longestGap {
			return false
		}
		end = max(end, f.At+f.Duration)
	}
	return true
}

// isOneFault reports whether a fault counts as one of the budget's.
func (b *FaultBudget) isOneFault(f *scenario.Fault) bool {
	if f.Process != nil || f.Duration > b.Duration {
		return false
	}
	switch f.Kind { //nolint:exhaustive // no budget includes the other kinds
	case scenario.BrokerCrash, scenario.BrokerStop, scenario.BrokerPause, scenario.DiskLoss:
		return isOneBroker(f.Target)
	case scenario.MachineLoss, scenario.ControllerCrash:
		return isOneBroker(f.Target) || isOneController(f.Target)
	case scenario.NetworkPartition:
		return isOneCut(f.Between[0], f.Between[1]) || isOneCut(f.Between[1], f.Between[0])
	case scenario.ProducerCrash:
		return f.Target.Node > 0
	case scenario.RackLoss:
		return b.Zones
	}
	return false
}

func isOneCut(side, others []scenario.Target) bool {
	isWithinQuorum := !slices.ContainsFunc(others, func(t scenario.Target) bool { return !isOneController(t) })
	return len(side) == 1 && (isOneBroker(side[0]) || (isOneController(side[0]) && isWithinQuorum))
}

func isOneBroker(t scenario.Target) bool {
	return t.Kind == scenario.TargetBroker || t.Kind == scenario.TargetRandomBroker ||
		t.Kind == scenario.TargetLeaderOf || t.Kind == scenario.TargetFollowerOf
}

func isOneController(t scenario.Target) bool {
	return t.Kind == scenario.TargetController || t.Kind == scenario.TargetActiveController
}

// boundBelow returns the bound on a measure for a writer's records, and whether it is below a limit. q may be nil.
func (q *ownSequence) boundBelow(limit float64, m result.LossMeasure, w *writer) (guarantee.Bound, bool) {
	if q == nil || limit == 0 {
		return guarantee.Bound{}, false
	}

	s := newSequences(q.spec, w, q.budget, q.spreads, q.keyShares)
	terms := s.terms(&StoredRecords{ofRun: w.earlierRecords(q.reading)}, q.readers[w.topicIndex])
	b := guarantee.SumTerms("", "", "", terms[m])
	return b, b.Known && b.Value < limit
}

// capped returns the terms of a loss that a measure includes, or those of boundBelow if they are lower.
func (q *ownSequence) capped(own []guarantee.Term, m result.LossMeasure, w *writer) []guarantee.Term {
	if b, isLower := q.boundBelow(sumOf(own), m, w); isLower {
		return b.Terms
	}
	return own
}
