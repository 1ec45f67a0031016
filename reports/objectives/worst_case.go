package objectives

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// newWorstCaseJudge returns the judge for the objectives on one search. The true worst loss lies between the loss that
// was found and the bound, so a pass is a proof only if the bound meets the limit too. A limit that allows no loss
// passes only then.
func newWorstCaseJudge(set *result.Set, spec *scenario.Spec, whole *result.WorstCase) judge {
	// The search also covers a producer that is too slow to send a record in the scenario's own runs.
	coverage := coverageOfProducers(set, spec, func(p *scenario.Producer) bool {
		return p.Rate.PeakWithoutBursts() > 0 || hasGeneratedRecords(set, p)
	})
	return func(o *scenario.Objective) result.ObjectiveResult {
		w := whole.ScopeOf(o.Metric)
		if w == nil {
			return objectiveOutcome{reason: "no producer sends records to this topic"}.toResult(o, "records")
		}

		measure := result.LossMeasureOf(o.Metric)
		// The worst loss has the limitations of the metric that it counts in each run.
		counted := *o
		counted.Metric = metricname.RecordsLostAcked + w.Labels()
		ev := objectiveEvaluator{results: set, trafficCoverage: coverage, objective: &counted}
		limitations := slices.Concat(ev.findGuesses(), ev.findUnderminingWarnings(objectiveOutcome{}))
		if measure != result.TotalLoss {
			if reason := coverage.noDataReason(counted.Metric); reason != "" {
				return objectiveOutcome{reason: reason}.toResult(o, "records")
			}
			limitations = append(limitations, coverage.unacknowledgedProducers(counted.Metric)...)
		}

		loss := w.Loss(measure)
		out := evaluateWorstLoss(o, w, loss)
		if own := lossOfOwnFaults(set, spec, w, measure); own > loss.Found && !satisfiesLimit(own, o.Op, o.Value) {
			out.verdict = result.Fail
			out.basis = result.BySearch
			out.estimate.Value = own
			out.reason = "the scenario's own faults lose more than the search found"
		}
		if out.basis != result.ByProof {
			limitations = append(limitations, limitationsOfSearch(o, loss)...)
		}
		r := decide(o, out, limitations).toResult(o, "records")

		onRealKafka := evidence.HighestOnRealKafka(
			loss.Model,
			metricname.RecordsLostAcked,
			loss.Found-loss.OlderRecords,
		)
		highest := max(loss.Found+loss.Margin, loss.OlderRecords+onRealKafka)
		if bound := float64(loss.Bound); bound >= loss.Found {
			highest = min(highest, bound)
		}
		if r.Verdict == result.Pass && !satisfiesLimit(highest, o.Op, o.Value) {
			r.Caveat = DescribeRealFigure(highest, "records")
		}
		r.IsLowerBound = loss.IsLowerBound
		r.AssumesELR = coverage.worstLossNeedsAssumedELR(o, &r, w)
		return r
	}
}

// IsWorstLossSettled reports whether an objective has the same verdict for every worst loss in an interval.
func IsWorstLossSettled(o *scenario.Objective, possible result.Interval) bool {
	return intervalVerdict(possible, o.Op, o.Value) != result.Inconclusive
}

// limitationsOfSearch returns the reasons why the sequences that were tried cannot pass an objective by themselves.
func limitationsOfSearch(o *scenario.Objective, loss *result.WorstLoss) (all []limitation) {
	if !satisfiesLimit(loss.Suspected(), o.Op, o.Value) {
		all = append(all, limitationOfSuspectedLoss(o, loss))
	}
	if !satisfiesLimit(1, o.Op, o.Value) {
		all = append(all, limitation{status: guessed, reason: describeMissingProof(loss)})
	}
	return all
}

func limitationOfSuspectedLoss(o *scenario.Objective, loss *result.WorstLoss) limitation {
	records := format.ApproximateQuantity(loss.Suspected(), "records")
	if loss.Unconfirmed == nil || loss.Unconfirmed.Backlog == nil {
		return limitation{
			status: guessed,
			reason: "a simulation of a smaller cluster suggests a loss of about " + records +
				", which no run at full size confirmed",
		}
	}

	backlog := loss.Unconfirmed.Backlog
	subject := "the backlog of " + format.Names("group", backlog.Groups)
	if len(backlog.Guesses) == 0 {
		return limitation{status: guessed, reason: subject + " keeps growing, and can raise the loss to " + records}
	}
	l := guessedLag(subject+" rests on guesses, and would raise the loss to "+records, backlog.Guesses)
	// The loss that was found does not include that backlog, but the loss of the scenario's own faults does.
	l.mayOverstate = satisfiesLimit(loss.Found, o.Op, o.Value)
	return l
}

func describeMissingProof(loss *result.WorstLoss) string {
	if !loss.Bound.Known() {
		return "only by the sequences that were tried; no bound rules out a loss: " + loss.NoBoundReason
	}
	return "only by the sequences that were tried; the bound allows a loss of " +
		format.UpperBound(float64(loss.Bound), "records")
}

// lossOfOwnFaults returns the most acknowledged records that a run lost, if the worst case covers its faults. The search
// can find less, because it tries only some sequences and takes its backlog from the flow model.
func lossOfOwnFaults(set *result.Set, spec *scenario.Spec, w *result.WorstCase, measure result.LossMeasure) float64 {
	name := metricname.RecordsLostAcked
	if measure == result.Truncation {
		name = metricname.RecordsTruncated
	}
	m, found := set.Metric(name + w.Labels())
	if !found || !lossbound.HasSearchedFaults(spec, w.Faults) {
		return 0
	}
	return set.EstimateMax(m).Value
}

func evaluateWorstLoss(o *scenario.Objective, w *result.WorstCase, loss *result.WorstLoss) objectiveOutcome {
	out := objectiveOutcome{
		verdict:  result.Pass,
		basis:    result.BySearch,
		estimate: result.Estimate{Value: loss.Found, CI95: result.UnknownInterval(), RunCount: 1},
		reason:   "the worst of " + format.Count(w.Tried, "sequence") + " tried",
	}
	possible := result.Interval{Low: loss.Found, High: float64(loss.Bound)}
	switch {
	case !w.HasTraffic():
		return objectiveOutcome{reason: "no producer sends records"}
	case !satisfiesLimit(loss.Found, o.Op, o.Value):
		out.verdict = result.Fail
	case possible.Low <= possible.High && intervalVerdict(possible, o.Op, o.Value) == result.Pass:
		out.basis = result.ByProof
		proof := "proven by the bound of " + format.RoundedQuantity(possible.High, "records")
		out.reason += "; " + proof
		if w.Tried == 0 {
			out.reason = proof
		}
	default:
		out.reason += "; a worse one may exist"
		if w.FewestReplicas <= w.Faults {
			out.reason += ", and losing " + format.Count(w.FewestReplicas, "disk") + " destroys whole partitions"
		}
	}
	return out
}
