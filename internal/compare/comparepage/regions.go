package comparepage

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// describeCrossRegionComparison returns a sentence for each compared result, with the records that it
// loses and delays between regions. It returns nil if neither loses or delays any.
func describeCrossRegionComparison(c *compare.Comparison) (sentences []string) {
	lost := findRow(c, metricname.RegionsLost, "value")
	late := findRow(c, metricname.RegionsLate, "value")
	delay := findRow(c, metricname.RegionsDelay, "max")
	hasRecords := func(r *compare.Row) bool { return r.EstimateA.Value+r.EstimateB.Value >= 1 }
	if lost == nil || late == nil || delay == nil || (!hasRecords(lost) && !hasRecords(late)) {
		return nil
	}
	describe := func(name string, lost, late, delay float64) string {
		loss := " loses no records between regions"
		connective := ", but delivers "
		if lost >= 1 {
			loss = " loses " + format.ApproximateQuantity(lost, "records") + " records between regions"
			connective = ", and delivers another "
		}
		if late < 1 {
			return name + loss + ", and delivers none late."
		}
		return name + loss + connective + format.ApproximateQuantity(late, "records") + " to the other region up to " +
			format.ApproximateQuantity(delay, "s") + " late."
	}
	nameA, nameB := shortResultNames(c)
	return append([]string{
		describe(nameA, float64(lost.EstimateA.Value), float64(late.EstimateA.Value), float64(delay.EstimateA.Value)),
		describe(nameB, float64(lost.EstimateB.Value), float64(late.EstimateB.Value), float64(delay.EstimateB.Value)),
	}, describeLossesWithinRegions(c, lost)...)
}

// describeLossesWithinRegions returns a sentence on the lost records that the row for regions.lost does
// not count, or nil if there are none. It names their kind if one kind accounts for them.
func describeLossesWithinRegions(c *compare.Comparison, betweenRegions *compare.Row) []string {
	a := -float64(betweenRegions.EstimateA.Value)
	b := -float64(betweenRegions.EstimateB.Value)
	lostByKind := make([][2]float64, len(render.RecordLossKinds))
	for k := range render.RecordLossKinds {
		if r := findRow(c, render.RecordLossKinds[k].MetricName, "value"); r != nil {
			lostByKind[k] = [2]float64{float64(r.EstimateA.Value), float64(r.EstimateB.Value)}
			a, b = a+lostByKind[k][0], b+lostByKind[k][1]
		}
	}
	if !(max(a, b) >= 1) {
		return nil
	}
	count := func(lost float64) string {
		if lost < 1 {
			return "none"
		}
		return format.ApproximateQuantity(lost, "records")
	}
	const tolerance = 0.01 // less than the rounding of the counts
	noun := "records"
	k := slices.IndexFunc(lostByKind, func(lost [2]float64) bool {
		return math.Abs(lost[0]-a)+math.Abs(lost[1]-b) <= tolerance*(a+b)
	})
	if k >= 0 {
		noun = render.RecordLossKinds[k].PluralDescription.String()
	}
	return []string{"Within a region, " + noun + " are also lost: " + count(a) + " in A and " + count(b) + " in B."}
}

// findRow returns nil if the comparison has no such row.
func findRow(c *compare.Comparison, metric, statistic string) *compare.Row {
	for i := range c.Rows {
		if r := &c.Rows[i]; r.Metric == metric && r.Statistic == statistic {
			return r
		}
	}
	return nil
}
