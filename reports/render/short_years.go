package render

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// listYearlyDurability returns the line with the nines of the year beside a result. For a day without a year, the line
// explains how to get them.
func listYearlyDurability(set *result.Set) []summaryLine {
	yearly := set.Yearly
	if yearly == nil {
		if needsNinesHint(set) {
			return []summaryLine{{label: "Durability", text: "not estimated; " + ninesHint}}
		}
		return nil
	}
	loss := yearlyLossFinding(yearly)
	nines, isKnown := ninesKeyFigure(yearly)
	if hasAckedProducers, _ := yearly.ProducerAckModes(); !isKnown || !hasAckedProducers {
		return []summaryLine{{"Durability", loss.clause, styleWarning}}
	}
	text := nines.value + " " + yearly.Years.DescribePeriod()
	switch probability := yearly.MeanOrZero(metricname.LossProbability); {
	case probability >= 0.5:
		lost := format.ApproximateQuantity(yearly.MeanOrZero(metricname.RecordsLostAcked), "records")
		text += " (random failures lose about " + withNoun(lost, "record") + ")"
	case probability > 0:
		text += " (the chance of any loss is " + format.Probability(probability) + ")"
	default:
		text += " (no simulated incident loses an acknowledged record)"
	}
	line := summaryLine{"Durability", text, styleOfObjectives(set, yearly, metricname.DurabilityAckedNines)}
	return append([]summaryLine{line}, summarizeUncountedRecords(yearly)...)
}

// yearlyFootnote states what the nines of the year beside a result leave out. It returns "" if there is no year.
func yearlyFootnote(set *result.Set) string {
	yearly := set.Yearly
	if yearly == nil {
		return ""
	}
	var uncounted []string
	if n := yearly.TruncatedAfterReading(); n > 0 {
		uncounted = append(uncounted, format.ApproximateQuantity(n, "records")+" records deleted after being read")
	}
	for _, kind := range recordLossKinds[1:] {
		if n := yearly.MeanOrZero(kind.metricName); n >= 1.5 {
			uncounted = append(uncounted, format.ApproximateQuantity(n, "records")+" "+kind.pluralDescription.String())
		}
	}
	text := "The year has random failures instead of the scheduled faults." +
		prefixIfAny(" ", yearly.Years.DescribeOmittedFailures())
	if len(uncounted) > 0 {
		text += " Its nines exclude an average of " + format.List(uncounted) + "."
	}
	return text + groupFailoverNote(set)
}

// summarizeYearlyTables returns the main facts of yearlyModelTables: the largest causes, and the range of the nines.
func summarizeYearlyTables(set *result.Set) (lines []summaryLine) {
	if len(yearlyModelTables(set)) == 0 {
		return nil
	}
	if text := describeLargestYearlyCauses(set); text != "" {
		lines = append(lines, summaryLine{label: "Causes", text: text})
	}
	var nines []float64
	for i := range set.Years.Cases {
		nines = append(nines, set.Years.Cases[i].Acked.Mean)
	}
	nines = result.DropNaN(nines)
	if len(nines) > 1 {
		text := format.RoundedInterval(slices.Min(nines), slices.Max(nines), "") + " nines " +
			set.Years.DescribePeriod() + ", depending on the assumed failure rates"
		lines = append(lines, summaryLine{label: "Range", text: text})
	}
	return lines
}

// describeLargestYearlyCauses lists the kinds of incident that lose the most records, with their shares.
func describeLargestYearlyCauses(set *result.Set) string {
	const maxCauses, minShare = 3, 0.01
	total := 0.0
	for i := range set.Years.Parts {
		total += set.Years.Parts[i].Records
	}
	var causes []string
	for i := range set.Years.Parts {
		if p := &set.Years.Parts[i]; p.Records > minShare*total && len(causes) < maxCauses {
			causes = append(causes, formatShareOfLoss(p.Records, total)+" from "+describeLossCause(p))
		}
	}
	return format.List(causes)
}
