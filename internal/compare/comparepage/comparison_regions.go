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
	var rows []*compare.Row
	for _, key := range []struct{ metric, statistic string }{
		{metricname.RegionsLost, "value"}, {metricname.RegionsLate, "value"}, {metricname.RegionsDelay, "max"},
	} {
		i := slices.IndexFunc(c.Rows, func(r compare.Row) bool {
			return r.Metric == key.metric && r.Statistic == key.statistic
		})
		if i < 0 {
			return nil
		}
		rows = append(rows, &c.Rows[i])
	}
	if !slices.ContainsFunc(rows[:2], func(r *compare.Row) bool { return r.EstimateA.Value+r.EstimateB.Value >= 1 }) {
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
		describe(nameA, float64(rows[0].EstimateA.Value), float64(rows[1].EstimateA.Value),
			float64(rows[2].EstimateA.Value)),
		describe(nameB, float64(rows[0].EstimateB.Value), float64(rows[1].EstimateB.Value),
			float64(rows[2].EstimateB.Value)),
	}, describeLossesWithinRegions(c, rows[0])...)
}

// describeLossesWithinRegions returns a sentence on the lost records that the row for regions.lost does
// not count, or nil if there are none. It names their kind if one kind accounts for them.
func describeLossesWithinRegions(c *compare.Comparison, betweenRegions *compare.Row) []string {
	a := -float64(betweenRegions.EstimateA.Value)
	b := -float64(betweenRegions.EstimateB.Value)
	lostByKind := make([][2]float64, len(render.RecordLossKinds))
	for k := range render.RecordLossKinds {
		i := slices.IndexFunc(c.Rows, func(r compare.Row) bool {
			return r.Metric == render.RecordLossKinds[k].MetricName && r.Statistic == "value"
		})
		if i >= 0 {
			lostByKind[k] = [2]float64{float64(c.Rows[i].EstimateA.Value), float64(c.Rows[i].EstimateB.Value)}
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
