package render

import (
	"cmp"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/sim/format"
)

// yearlyFootnote states what the nines of the year beside a result leave out. It returns "" if there is no year.
func yearlyFootnote(set *result.Set) string {
	yearly := set.Yearly
	if yearly == nil {
		return ""
	}
	var uncounted []string
	if n := yearly.TruncatedAfterReading(); n > 0 && objectives.LeadingDurability(yearly) == result.AckedDurability {
		uncounted = append(uncounted, format.ApproximateQuantity(n, "records")+" records deleted after being read")
	}
	for _, kind := range RecordLossKinds[1:] {
		if n := yearly.MeanOrZero(kind.MetricName); n >= 1.5 {
			uncounted = append(uncounted, format.ApproximateQuantity(n, "records")+" "+kind.PluralDescription.String())
		}
	}
	text := "The year has random failures instead of the scheduled faults."
	if len(uncounted) > 0 {
		text += " Its nines exclude an average of " + format.List(uncounted) + "."
	}
	return text
}

// summarizeYearlyTables returns the main facts of yearlyModelTables: the largest causes, and the range of the nines.
func summarizeYearlyTables(set *result.Set) (lines []SummaryLine) {
	if len(yearlyModelTables(set)) == 0 {
		return nil
	}
	if text := describeLargestYearlyCauses(set, result.IsAnyBeyondLimit(set.Objectives)); text != "" {
		lines = append(lines, SummaryLine{Label: "Causes", Text: text})
	}
	var nines []float64
	for i := range set.Years.Cases {
		c := &set.Years.Cases[i]
		n := cmp.Or(c.Stored, &c.Acked)
		if n.CI95.Low > result.MaxMeaningfulNines {
			nines = append(nines, n.CI95.Low)
		} else if !math.IsNaN(n.Mean) {
			nines = append(nines, n.Mean)
		}
	}
	if len(nines) > 1 && slices.Min(nines) <= result.MaxMeaningfulNines {
		text := objectives.FormatNinesInterval(result.Interval{Low: slices.Min(nines), High: slices.Max(nines)}) +
			" nines " +
			set.Years.DescribePeriod() + ", depending on the assumed failure rates"
		lines = append(lines, SummaryLine{Label: "Range", Text: text})
	}
	return lines
}

// describeLargestYearlyCauses lists the kinds of incident that lose the most records, with their shares.
func describeLargestYearlyCauses(set *result.Set, hasFailedObjective bool) string {
	const maxCauses, minShare = 3, 0.01
	parts := leadingYearlyCauses(set, hasFailedObjective)
	total := sumLosses(parts)
	var causes []string
	for i := range parts {
		if p := &parts[i]; p.Records > minShare*total && len(causes) < maxCauses {
			causes = append(causes, formatShareOfLoss(p.Records, total)+" from "+describeLossCause(p))
		}
	}
	return format.List(causes)
}
