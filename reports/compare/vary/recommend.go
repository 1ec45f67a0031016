package vary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// These factors compare two options by one ranking criterion, such as lost records. If an option's
// value is more than reportedDrawbackRatio times the other's, the summary reports the drawback. If
// it is more than decisiveDrawbackRatio times the other's, the drawback also counts against
// recommending the option, unless an objective already sets a limit for that criterion. Both
// factors are heuristics: run-to-run noise and a difference of one timeout stay below
// reportedDrawbackRatio.
const (
	reportedDrawbackRatio = 3
	decisiveDrawbackRatio = 10
)

// A rankingCriterion is a value by which options are ranked, whether or not an objective refers to it.
// Lower is better.
type rankingCriterion struct {
	phraseFormat            string // has one %s for the value, as in "stalls writes for up to %s"
	unit                    string
	negligibleValue         float64  // when two options are compared, the better value counts as at least this
	penaltyWeight           int      // penalty for being decisively worse on this criterion; 0 if it is only reported
	objectiveMetricPrefixes []string // metric prefixes of the objectives that limit this criterion
	valueOf                 func(*OptionRun) float64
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

func produceLatencyP99(run *OptionRun) float64 {
	if run.Set.Years != nil {
		return nanIfZero(run.Set.Years.Latency.P99)
	}
	return quantileOf(run, "produce.latency", 0.99)
}

// isWorseByFactor reports whether the criterion's value is more than factor times as large in run a as in
// run b.
func (c *rankingCriterion) isWorseByFactor(a, b *OptionRun, factor float64) bool {
	return c.valueOf(a) > factor*max(c.valueOf(b), c.negligibleValue) // the comparison is false if either value is NaN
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
// row does. It prefers the row with the lowest penalty for being far worse than another passing
// row, then the cheapest row, then the first.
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

// describeRecommendation returns a sentence that names the recommended option and its price. It
// returns "" if no option passes. Except for the yearly model, it also returns "" if the first
// passing option is the recommended one, because the summary names that option anyway.
func (t *Table) describeRecommendation() string {
	if t.RecommendedRowIndex == nil {
		return ""
	}
	run := &t.Runs[*t.RecommendedRowIndex]
	if *t.RecommendedRowIndex == *t.FirstPassingRowIndex && run.Set.Years == nil {
		return ""
	}
	sentence := "Recommended: " + t.optionLabel(*t.RecommendedRowIndex) + ". It meets all objectives"
	if run.MonthlyPriceUSD > 0 {
		sentence += " and costs about " + formatDollars(run.MonthlyPriceUSD) + " per month"
	}
	if stall := newMaxColumn("produce.stall", "").valueOf(run); stall >= longStallSeconds {
		return sentence + ", but its longest write stall is " + result.FormatQuantity(stall, "s") + "."
	}
	return sentence + "."
}

// longStallSeconds is the shortest write stall that the recommendation always mentions, even if all
// passing options stall as long. It is the default of delivery.timeout.ms, after which a Java
// producer expires its records.
const longStallSeconds = 120

// describeTradeOffs compares the recommended option with the other passing ones. It explains why an
// earlier or cheaper option is not recommended, and where the recommended option is far worse than
// another.
func (t *Table) describeTradeOffs() (sentences []string) {
	if t.RecommendedRowIndex == nil {
		return nil
	}
	chosen, rows := *t.RecommendedRowIndex, t.passingRows()
	cheapest, _ := t.minMaxRows(rows, func(i int) float64 { return t.Runs[i].MonthlyPriceUSD })
	for _, row := range slices.Compact([]int{*t.FirstPassingRowIndex, cheapest}) {
		if worse := t.describeDrawbacks(row, chosen); len(worse) > 0 {
			sentences = append(sentences, fmt.Sprintf("The option %s also passes and %s, but it %s.",
				t.optionLabel(row), t.describeCostDifference(row, chosen), strings.Join(worse, ", and ")))
		}
	}
	var best []int // rows already mentioned as the best option for some criterion
	for _, c := range rankingCriteria() {
		better := slices.DeleteFunc(slices.Clone(rows), func(i int) bool { return !c.isWorseByFactor(&t.Runs[chosen], &t.Runs[i], reportedDrawbackRatio) })
		if len(better) == 0 {
			continue
		}
		if row, _ := t.minMaxRows(better, func(i int) float64 { return c.valueOf(&t.Runs[i]) }); !slices.Contains(best, row) {
			best = append(best, row)
			sentences = append(sentences, fmt.Sprintf("Compared with %s, which also passes and %s, %s %s.",
				t.optionLabel(row), t.describeCostDifference(row, chosen), t.optionLabel(chosen), strings.Join(t.describeDrawbacks(chosen, row), ", and ")))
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
		list = append(list, fmt.Sprintf(c.phraseFormat, figure)+" instead of "+instead)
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
