package lossbound

import (
	"math"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
)

// Assumptions returns the conditions under which the bounds hold, as sentences for a report.
func Assumptions() []string {
	return []string{
		"Apart from the faults, the cluster is healthy and keeps up with its load: all replicas are in sync, " +
			"and a write is acknowledged within linger.ms plus 1 s.",
		"A group with spare capacity and no other limit lags by under 1 min before the faults.",
		"A protocol step that is not blocked takes at most 1 s. Examples are answering a request, " +
			"or committing a metadata record and propagating it to all brokers.",
		"A broker restarts within 1 min, and catches up in less time than its fault lasted. " +
			"A slow broker keeps its session.",
		"A partitioner chooses evenly among the partitions that no fault affects. " +
			"A Java producer that writes to all brokers requests metadata from a random one.",
		"With random arrivals or partitioning, a run exceeds a bound with a probability of at most one in a million.",
	}
}

const recordsUnit = "records"

// sumOf returns 0 if a term is unknown.
func sumOf(terms []guarantee.Term) float64 { return guarantee.SumTerms("", "", "", terms).Value }

// outsideFormula returns the term of a feature for which there is no bound.
func outsideFormula(subject, feature string) []guarantee.Term {
	return []guarantee.Term{guarantee.UnknownTerm(subject, feature+" is outside the formula")}
}

// exposureTerms returns a term for each exposure, and one for the allowance for chance. feature is ""
// or the reason why all records are exposed.
func (w *writer) exposureTerms(name, feature string, exposures []exposure) (terms []guarantee.Term) {
	if len(exposures) > 0 && !w.hasKnownRate {
		return outsideFormula(w.name(), unknownRateFeature)
	}
	if feature != "" {
		name = "all exposed records (" + feature + " is outside the formula)"
	}
	allowance := w.limit(sumExposures(exposures))
	for _, x := range exposures {
		if x.atRisk == 0 || x.duration == 0 {
			continue
		}
		term := guarantee.Term{
			Name: name, Of: w.name(), Formula: "rate × share sent to the partitions at risk × time at risk",
			Inputs: []guarantee.Input{
				{Name: "rate", Value: x.written / x.duration.Seconds(), Unit: "1/s"},
				{Name: "share", Value: x.atRisk / x.written, Unit: "ratio"},
				guarantee.DurationInput("time at risk", x.duration),
			},
			Result: math.Round(x.atRisk),
		}
		if x.cause != nil {
			term.Fault = &guarantee.FaultRef{Kind: x.cause.Kind.String(), At: x.cause.StartAt.Seconds()}
		}
		terms = append(terms, term)
		allowance -= term.Result
	}
	if allowance <= 0 {
		return terms
	}
	return append(terms, guarantee.Term{
		Name: "allowance for chance", Of: w.name(),
		Formula: "the excess that random arrivals and partitioning reach at most once in a million runs",
		Inputs: []guarantee.Input{
			{Name: "sent per choice of a partition", Value: w.stickyRecords(), Unit: recordsUnit},
		},
		Result: allowance,
	})
}
