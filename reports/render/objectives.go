package render

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// listObjectives returns the most urgent objectives, and a section with the evidence for all of them.
func listObjectives(set *result.Set) (shown OutcomeList, all Section) {
	verdicts, rest := splitAt(objectivesByUrgency(set.Objectives), maxObjectives)
	for i := range verdicts {
		shown = append(shown, newObjectiveOutcome(set, &verdicts[i]))
	}
	for len(rest) > 0 {
		v := rest[0].Verdict
		n := len(rest)
		rest = slices.DeleteFunc(rest, func(o result.ObjectiveResult) bool { return o.Verdict == v })
		reference := referTo(allObjectivesTitle, n-len(rest))
		shown = append(shown, Outcome{Label: v.String(), Style: verdictStyle(v), Name: reference})
	}
	return shown, foldedSection("objectives", allObjectivesTitle, ObjectiveOutcomes(set, set.Objectives))
}

// ObjectiveOutcomes lists verdicts on a result, each with its interval and its basis. Those that did not pass come
// first.
func ObjectiveOutcomes(set *result.Set, verdicts []result.ObjectiveResult) (list OutcomeList) {
	for _, o := range objectivesByUrgency(verdicts) {
		item := newObjectiveOutcome(set, &o)
		var notes []string
		if o.Basis == result.ByEstimate && !o.IsBoundWithoutLoss() { // Otherwise no interval decides the objective.
			notes = append(notes, PrefixIfAny("95 % interval ", formatObjectiveInterval(&o)))
		}
		if isDecidedByValue(&o) {
			notes = append(notes, o.Words)
		}
		item.Evidence = JoinNonEmpty(append(notes, item.Evidence), "; ")
		list = append(list, item)
	}
	return list
}

// newObjectiveOutcome returns an objective with its observed value, and with what else decides or qualifies its
// verdict.
func newObjectiveOutcome(set *result.Set, o *result.ObjectiveResult) Outcome {
	evidence := PrefixIfAny("caveat: ", o.Caveat)
	if !isDecidedByValue(o) {
		evidence = JoinNonEmpty([]string{o.Words, evidence}, "; ")
	}
	return Outcome{
		Label: o.Verdict.String(), Style: verdictStyle(o.Verdict), Name: o.Expression, isExpression: true,
		value: describeObserved(set, o), Evidence: evidence,
	}
}

// objectivesByUrgency returns the objectives with those that did not pass first, and then those with a caveat.
func objectivesByUrgency(verdicts []result.ObjectiveResult) []result.ObjectiveResult {
	order := []result.Verdict{result.Fail, result.Inconclusive, result.NoData, result.Pass}
	return slices.SortedStableFunc(slices.Values(verdicts), func(a, b result.ObjectiveResult) int {
		byVerdict := slices.Index(order, a.Verdict) - slices.Index(order, b.Verdict)
		byCaveat := min(1, len(b.Caveat)) - min(1, len(a.Caveat))
		return cmp.Or(byVerdict, byCaveat)
	})
}

func objectivesWithVerdict(set *result.Set, v result.Verdict) []result.ObjectiveResult {
	return slices.DeleteFunc(slices.Clone(set.Objectives), func(o result.ObjectiveResult) bool {
		return o.Verdict != v
	})
}

func verdictStyle(v result.Verdict) Style {
	switch v {
	case result.Pass:
		return StyleSuccess
	case result.Fail:
		return StyleError
	case result.NoData, result.Inconclusive:
	}
	return StyleWarning
}

// hasShownValue reports whether an objective has an observed value that is not a confusing fraction of a record.
func hasShownValue(o *result.ObjectiveResult) bool {
	return !math.IsNaN(o.Observed) && (o.Unit != "records" || o.Observed <= 0 || o.Observed >= 1)
}

// isDecidedByValue reports whether a reader can check a verdict by comparing the observed value with the limit.
func isDecidedByValue(o *result.ObjectiveResult) bool {
	switch {
	case !hasShownValue(o):
		return false
	case o.Verdict != result.Fail || o.Basis == result.ByOpenEnd || o.Basis == result.ByProof:
		return o.Verdict == result.Pass
	case o.IsLowerLimit():
		return o.Observed <= o.Limit
	}
	return o.Observed >= o.Limit && o.Observed > 0
}

// describeObserved returns the observed value of an objective with its unit and its scope, or "" if there is none to
// show.
func describeObserved(set *result.Set, o *result.ObjectiveResult) string {
	if !hasShownValue(o) {
		return ""
	}

	value := formatObserved(o)
	analysis, name := scenario.AnalysisOf(o.Metric)
	worst := set.WorstCaseOf(analysis).ScopeOf(name)
	isProven := o.Basis == result.ByProof || (worst != nil && worst.Loss(result.LossMeasureOf(name)).Bound == 0)
	switch {
	case o.Observed == 0 && isProven && !o.IsLowerBound:
		return value + " (proven)"
	case worst != nil && o.Basis == result.ByProof && o.IsLowerBound: // The pass rests on the bound.
		return value + ", at most " + format.UpperBound(float64(worst.Loss(result.LossMeasureOf(name)).Bound), o.Unit)
	case worst != nil && !o.IsLowerBound && (o.Verdict == result.Pass || o.Withheld == result.Pass):
		return value + " found"
	case o.Basis == result.ByOpenEnd && o.IsBoundWithoutLoss(): // The bound does not hold beyond the end.
		return "no loss so far"
	case o.Basis == result.ByOpenEnd:
		return value + " so far"
	}

	if source, _ := set.Source(o.Metric); o.ImpliesYear && source.Years != nil {
		value += " " + source.Years.DescribePeriod()
	}
	return value + PrefixIfAny(" in topic ", o.WeakestTopic)
}

// formatObserved rounds an objective's observed value like the tables. It keeps more digits if the value would look
// equal to the limit.
func formatObserved(o *result.ObjectiveResult) string {
	if hasCappedNines(o) && o.Observed > result.MaxMeaningfulNines {
		return objectives.FormatNines(o.Observed, false)
	}
	if text := objectives.FormatRoundedNines(o.Observed, o.IsBoundWithoutLoss()); hasCappedNines(o) &&
		text != objectives.FormatRoundedNines(o.Limit, false) {
		return text
	}

	roundings := []func(float64, string) string{format.ApproximateQuantity, format.RoundedQuantity}
	if o.Unit == "ratio" || o.Unit == "nines" {
		roundings = roundings[1:]
	}
	for _, round := range roundings {
		if text := round(o.Observed, o.Unit); text != round(o.Limit, o.Unit) {
			return format.AtLeastIf(o.IsLowerBound, text)
		}
	}
	return format.AtLeastIf(o.IsLowerBound, format.Quantity(o.Observed, o.Unit))
}

// formatObjectiveInterval formats an objective's confidence interval. It keeps more digits if rounding
// would make an end look equal to the limit.
func formatObjectiveInterval(o *result.ObjectiveResult) string {
	if hasCappedNines(o) && (o.CI95.Low > result.MaxMeaningfulNines || o.CI95.High > result.MaxMeaningfulNines) {
		return objectives.FormatNinesInterval(o.CI95)
	}
	limit := format.RoundedQuantity(o.Limit, o.Unit)
	if format.RoundedQuantity(o.CI95.Low, o.Unit) == limit || format.RoundedQuantity(o.CI95.High, o.Unit) == limit {
		return format.Interval(o.CI95.Low, o.CI95.High, o.Unit)
	}
	return format.RoundedInterval(o.CI95.Low, o.CI95.High, o.Unit)
}

// hasCappedNines reports whether an objective's nines can print as "over 12". A higher limit needs the digits.
func hasCappedNines(o *result.ObjectiveResult) bool {
	return o.Unit == "nines" && o.Limit <= result.MaxMeaningfulNines
}

// describeMissedLimit returns a clause such as "max(rebalances) is 44, but must be < 10".
func describeMissedLimit(set *result.Set, o *result.ObjectiveResult) string {
	statistic, condition := o.Split()
	if !hasShownValue(o) || condition == "" {
		return o.Expression
	}
	limit := strings.TrimSpace(strings.TrimPrefix(condition, "=="))
	return statistic + " is " + describeObserved(set, o) + ", but must be " + limit
}
