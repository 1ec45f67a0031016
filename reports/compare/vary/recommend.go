package vary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// These ratios decide when one scenario variant is much worse than another on a criterion such as
// lost records. Above reportedDrawbackRatio, the summary mentions the drawback. Above
// decisiveDrawbackRatio, the drawback also counts against recommending the variant, unless an
// objective already limits that criterion.
//
// Both ratios are heuristics. Run-to-run noise and a difference of one timeout stay below
// reportedDrawbackRatio.
const (
	reportedDrawbackRatio = 3
	decisiveDrawbackRatio = 10
)

// A rankingCriterion is a quantity, such as lost records, by which scenario variants are ranked.
// Lower is better. It applies even if no objective refers to the quantity.
type rankingCriterion struct {
	drawbackFormat          string // format string that describes the value, such as "stalls writes for up to %s"
	unit                    string
	minComparedValue        float64  // floor for the better of two compared values, so that tiny values do not inflate their ratio
	penaltyWeight           int      // ranking penalty for a variant that is much worse on this criterion; 0 means report only
	objectiveMetricPrefixes []string // prefixes of the metric names by which an objective can limit this criterion
	valueOf                 func(*VariantRun) float64
}

// rankingCriteria returns the criteria by which options are ranked, most important first. Silently
// lost records weigh more than all other criteria together.
func rankingCriteria() []rankingCriterion {
	return []rankingCriterion{
		{"silently loses %s", "records", 0.1, 4, []string{"records.lost.acked", "durability."}, silentlyLostColumn().valueOf},
		{"rejects %s", "records", 1, 1, []string{"records.lost.buffer", "records.lost.expired", "produce.success"}, rejectedRecordsColumn().valueOf},
		{"stalls writes for up to %s", "s", noticeableDelaySeconds, 1, []string{"produce.stall"}, newMaxColumn("produce.stall", "").valueOf},
		{"lets consumers lag by up to %s", "s", noticeableDelaySeconds, 1, []string{"lag.", "delivery.latency"}, newMaxColumn("lag.time", "").valueOf},
		{"duplicates %s", "records", 1, 0, nil, newMeanColumn("records.duplicated.consumed", "").valueOf},
		{"has a p99 produce latency of %s", "s", 0.001, 0, nil, produceLatencyP99},
		{"takes %s for the reassignment", "s", noticeableDelaySeconds, 0, nil, newMeanColumn("reassign.time", "").valueOf},
		{"takes %s for the rolling restart", "s", noticeableDelaySeconds, 0, nil, newMeanColumn("restart.time", "").valueOf},
	}
}

func produceLatencyP99(run *VariantRun) float64 {
	if run.Set.Years != nil {
		return nanIfZero(run.Set.Years.Latency.P99)
	}
	return quantileOf(run, "produce.latency", 0.99)
}

// isWorseByFactor reports whether the criterion's value is more than factor times as large in run a as in
// run b.
func (c *rankingCriterion) isWorseByFactor(a, b *VariantRun, factor float64) bool {
	return c.valueOf(a) > factor*max(c.valueOf(b), c.minComparedValue) // The comparison is false if either value is NaN.
}

// hasObjective reports whether the scenario has an objective that limits the criterion.
func (c *rankingCriterion) hasObjective(spec *scenario.Spec) bool {
	return slices.ContainsFunc(spec.Objectives, func(o scenario.Objective) bool {
		return slices.ContainsFunc(c.objectiveMetricPrefixes, func(prefix string) bool { return strings.HasPrefix(o.Metric, prefix) })
	})
}

// passingRows returns the indexes of the rows that meet all objectives.
func (t *Table) passingRows() (rows []int) {
	for i := range t.Rows {
		if t.Rows[i].Verdict == result.Pass.String() {
			rows = append(rows, i)
		}
	}
	return rows
}

// chooseRecommendedRow returns the index of the best row that meets all objectives, or nil if no
// row does. A row is penalized for each ranking criterion on which it is far worse than another
// passing row. The row with the lowest penalty wins. Ties go to the cheaper row, and then to the
// earlier row.
func (t *Table) chooseRecommendedRow() *int {
	rows := t.passingRows()
	if len(rows) == 0 {
		return nil
	}
	penalty := func(row int) (sum int) {
		for _, c := range rankingCriteria() {
			worse := func(other int) bool { return c.isWorseByFactor(&t.Runs[row], &t.Runs[other], decisiveDrawbackRatio) }
			if !c.hasObjective(t.Runs[row].Spec) && slices.ContainsFunc(rows, worse) {
				sum += c.penaltyWeight
			}
		}
		return sum
	}
	best := rows[0]
	for _, row := range rows[1:] {
		price := t.Runs[row].MonthlyPriceUSD
		cheaper := price > 0 && price < t.Runs[best].MonthlyPriceUSD*(1-minReportedRelativeDifference)
		if d := penalty(row) - penalty(best); d < 0 || d == 0 && cheaper {
			best = row
		}
	}
	return &best
}

// describeRecommendation returns a sentence that names the recommended scenario variant and its
// price. It returns "" if no variant meets the objectives.
//
// It also returns "" if the recommended variant is the first passing one, which the summary names
// anyway. This omission does not apply to the yearly model.
func (t *Table) describeRecommendation() string {
	if t.RecommendedRowIndex == nil {
		return ""
	}
	run := &t.Runs[*t.RecommendedRowIndex]
	if *t.RecommendedRowIndex == *t.FirstPassingRowIndex && run.Set.Years == nil {
		return ""
	}
	sentence := "Recommended: " + t.variantLabel(*t.RecommendedRowIndex) + ". It meets all objectives"
	if run.MonthlyPriceUSD > 0 {
		sentence += " and costs about " + formatDollars(run.MonthlyPriceUSD) + " per month"
	}
	if stall := newMaxColumn("produce.stall", "").valueOf(run); stall >= longStallSeconds {
		return sentence + ", but its longest write stall is " + result.FormatQuantity(stall, "s") + "."
	}
	return sentence + "."
}

// longStallSeconds is the write stall from which the recommendation always mentions the stall. It
// is the default of delivery.timeout.ms, after which a Java producer expires its records.
const longStallSeconds = 120

// describeTradeOffs compares the recommended scenario variant with the other variants that meet the
// objectives. It explains why an earlier or cheaper variant is not recommended. It also lists the
// criteria on which the recommended variant is far worse than another.
func (t *Table) describeTradeOffs() (sentences []string) {
	if t.RecommendedRowIndex == nil {
		return nil
	}
	chosen, rows := *t.RecommendedRowIndex, t.passingRows()
	cheapest, _ := t.rowsWithMinAndMaxValue(rows, func(i int) float64 { return t.Runs[i].MonthlyPriceUSD })
	for _, row := range slices.Compact([]int{*t.FirstPassingRowIndex, cheapest}) {
		if worse := t.describeDrawbacks(row, chosen); len(worse) > 0 {
			sentences = append(sentences, fmt.Sprintf("The option %s also passes and %s, but it %s.",
				t.variantLabel(row), t.describeCostDifference(row, chosen), strings.Join(worse, ", and ")))
		}
	}
	var best []int // indexes of the rows that a sentence has already named as the better alternative
	for _, c := range rankingCriteria() {
		better := slices.DeleteFunc(slices.Clone(rows), func(i int) bool { return !c.isWorseByFactor(&t.Runs[chosen], &t.Runs[i], reportedDrawbackRatio) })
		if len(better) == 0 {
			continue
		}
		if row, _ := t.rowsWithMinAndMaxValue(better, func(i int) float64 { return c.valueOf(&t.Runs[i]) }); !slices.Contains(best, row) {
			best = append(best, row)
			sentences = append(sentences, fmt.Sprintf("Compared with %s, which also passes and %s, %s %s.",
				t.variantLabel(row), t.describeCostDifference(row, chosen), t.variantLabel(chosen), strings.Join(t.describeDrawbacks(chosen, row), ", and ")))
		}
	}
	return sentences
}

// describeDrawbacks lists the criteria by which a row is far worse than another, as in "rejects 130
// million records per year instead of 0".
func (t *Table) describeDrawbacks(row, other int) (list []string) {
	for _, c := range rankingCriteria() {
		if !c.isWorseByFactor(&t.Runs[row], &t.Runs[other], reportedDrawbackRatio) {
			continue
		}
		value, otherValue := c.valueOf(&t.Runs[row]), c.valueOf(&t.Runs[other])
		figure, instead := result.FormatQuantity(value, c.unit), result.FormatQuantity(otherValue, c.unit)
		if c.unit == "records" {
			figure, instead = formatApproximate(value)+" records "+t.describeRecordCountPeriod(), formatApproximate(otherValue)
		}
		list = append(list, fmt.Sprintf(c.drawbackFormat, figure)+" instead of "+instead)
	}
	return list
}

// describeRecordCountPeriod returns the period to which record counts refer, such as "per run" or "per year".
func (t *Table) describeRecordCountPeriod() string {
	if t.Runs[0].Set.Years == nil {
		return "per run"
	}
	return t.describeYearlyModelPeriod()
}

// describeCostDifference describes what a row costs compared with another, as in "costs $2,100 less
// per month".
func (t *Table) describeCostDifference(row, other int) string {
	a, b := &t.Runs[row], &t.Runs[other]
	direction := func(difference float64) string { return map[bool]string{true: "more", false: "less"}[difference > 0] }
	var parts []string
	if d := a.MonthlyPriceUSD - b.MonthlyPriceUSD; a.MonthlyPriceUSD > 0 && b.MonthlyPriceUSD > 0 && math.Abs(d) > minReportedRelativeDifference*b.MonthlyPriceUSD {
		parts = append(parts, fmt.Sprintf("costs %s %s per month", formatDollars(math.Abs(d)), direction(d)))
	}
	consumers := newMeanColumn("consumers.time", "").valueOf
	if d := consumers(a) - consumers(b); math.Abs(d) > notableRelativeDifference*min(consumers(a), consumers(b)) {
		parts = append(parts, fmt.Sprintf("needs %.0f %% %s consumer capacity", 100*math.Abs(d)/max(consumers(b), 1), direction(d)))
	}
	switch {
	case len(parts) > 0:
		return strings.Join(parts, " and ")
	case a.MonthlyPriceUSD > 0 && b.MonthlyPriceUSD > 0:
		return "needs a cluster of the same price"
	}
	return "has no known price"
}

func formatDollars(amount float64) string {
	return "$" + result.FormatNumber(math.Round(result.RoundSignificant(amount, 3)))
}
