package vary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An option is far worse than another if its value for a criterion is farWorseFactor times as
// large, and the summary always reports this. At decisiveFactor times as large, the other option is
// recommended instead, unless an objective sets a limit for that criterion. Both factors are
// heuristics: run-to-run noise and a difference of one timeout stay below farWorseFactor.
const (
	farWorseFactor = 3
	decisiveFactor = 10
)

// A criterion is a value by which options are ranked, whether or not an objective refers to it.
// Lower is better.
type criterion struct {
	format            string // has one %s for the value, as in "stalls writes for up to %s"
	unit              string
	negligible        float64  // smaller values are rounded up to this
	weight            int      // weight in the recommendation; 0 if only reported
	objectivePrefixes []string // metric prefixes of the objectives that limit this criterion
	valueOf           func(*Run) float64
}

// criteria returns the ranking criteria, most important first. Silent loss outweighs all others
// together.
func criteria() []criterion {
	return []criterion{
		{"silently loses %s", "records", 0.1, 4, []string{"records.lost.acked", "durability."}, silentlyLostColumn().valueOf},
		{"rejects %s", "records", 1, 1, []string{"records.lost.buffer", "records.lost.expired", "produce.success"}, rejectedColumn().valueOf},
		{"stalls writes for up to %s", "s", noticeableDelaySeconds, 1, []string{"produce.stall"}, maxColumn("produce.stall", "").valueOf},
		{"lets consumers lag by up to %s", "s", noticeableDelaySeconds, 1, []string{"lag.", "delivery.latency"}, maxColumn("lag.time", "").valueOf},
		{"duplicates %s", "records", 1, 0, nil, meanColumn("records.duplicated.consumed", "").valueOf},
		{"has a p99 produce latency of %s", "s", 0.001, 0, nil, produceLatencyP99},
		{"takes %s for the reassignment", "s", noticeableDelaySeconds, 0, nil, meanColumn("reassign.time", "").valueOf},
		{"takes %s for the rolling restart", "s", noticeableDelaySeconds, 0, nil, meanColumn("restart.time", "").valueOf},
	}
}

func produceLatencyP99(run *Run) float64 {
	if run.Set.Years != nil {
		return nanIfZero(run.Set.Years.Latency.P99)
	}
	return quantileOf(run, "produce.latency", 0.99)
}

// exceeds reports whether the criterion's value is more than factor times as large in run a as in
// run b.
func (c *criterion) exceeds(a, b *Run, factor float64) bool {
	return c.valueOf(a) > factor*max(c.valueOf(b), c.negligible) // false if either value is NaN
}

// hasObjective reports whether the scenario has an objective that limits the criterion.
func (c *criterion) hasObjective(spec *scenario.Spec) bool {
	return slices.ContainsFunc(spec.Objectives, func(o scenario.Objective) bool {
		return slices.ContainsFunc(c.objectivePrefixes, func(prefix string) bool { return strings.HasPrefix(o.Metric, prefix) })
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

// chooseRecommendedRow chooses among the rows that meet all objectives: the one with the fewest
// decisive drawbacks, then the cheapest, then the first. It returns nil if no row passes.
func (t *Table) chooseRecommendedRow() *int {
	rows := t.passingRows()
	if len(rows) == 0 {
		return nil
	}
	penalty := func(row int) (sum int) {
		for _, c := range criteria() {
			worse := func(other int) bool { return c.exceeds(&t.Runs[row], &t.Runs[other], decisiveFactor) }
			if !c.hasObjective(t.Runs[row].Spec) && slices.ContainsFunc(rows, worse) {
				sum += c.weight
			}
		}
		return sum
	}
	best := rows[0]
	for _, row := range rows[1:] {
		price := t.Runs[row].MonthlyPrice
		cheaper := price > 0 && price < t.Runs[best].MonthlyPrice*(1-minorDifference)
		if d := penalty(row) - penalty(best); d < 0 || d == 0 && cheaper {
			best = row
		}
	}
	return &best
}

// describeRecommendation names the recommended option and its price. It returns "" if no option
// passes, or if the sentence about the first passing option is sufficient.
func (t *Table) describeRecommendation() string {
	if t.Recommended == nil {
		return ""
	}
	run := &t.Runs[*t.Recommended]
	if *t.Recommended == *t.FirstPassing && run.Set.Years == nil {
		return ""
	}
	sentence := "Recommended: " + t.optionLabel(*t.Recommended) + ". It meets all objectives"
	if run.MonthlyPrice > 0 {
		sentence += " and costs about " + formatDollars(run.MonthlyPrice) + " per month"
	}
	if stall := maxColumn("produce.stall", "").valueOf(run); stall >= longStallSeconds {
		return sentence + ", but its longest write stall is " + result.FormatQuantity(stall, "s") + "."
	}
	return sentence + "."
}

// longStallSeconds is the write stall that a recommendation mentions even if no passing option
// avoids it. It is the default of delivery.timeout.ms, after which a Java producer expires its
// records.
const longStallSeconds = 120

// describeTradeOffs compares the recommended option with the other passing ones. It explains why an
// earlier or cheaper option is not recommended, and where the recommended option is far worse than
// another.
func (t *Table) describeTradeOffs() (sentences []string) {
	if t.Recommended == nil {
		return nil
	}
	chosen, rows := *t.Recommended, t.passingRows()
	cheapest, _ := t.minMaxRows(rows, func(i int) float64 { return t.Runs[i].MonthlyPrice })
	for _, row := range slices.Compact([]int{*t.FirstPassing, cheapest}) {
		if worse := t.describeDrawbacks(row, chosen); len(worse) > 0 {
			sentences = append(sentences, fmt.Sprintf("The option %s also passes and %s, but it %s.",
				t.optionLabel(row), t.describeCostDifference(row, chosen), strings.Join(worse, ", and ")))
		}
	}
	var best []int // for each criterion, the row with the lowest value
	for _, c := range criteria() {
		better := slices.DeleteFunc(slices.Clone(rows), func(i int) bool { return !c.exceeds(&t.Runs[chosen], &t.Runs[i], farWorseFactor) })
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
	for _, c := range criteria() {
		if !c.exceeds(&t.Runs[row], &t.Runs[other], farWorseFactor) {
			continue
		}
		value, otherValue := c.valueOf(&t.Runs[row]), c.valueOf(&t.Runs[other])
		figure, instead := result.FormatQuantity(value, c.unit), result.FormatQuantity(otherValue, c.unit)
		if c.unit == "records" {
			figure, instead = formatApproximate(value)+" records "+t.countPeriod(), formatApproximate(otherValue)
		}
		list = append(list, fmt.Sprintf(c.format, figure)+" instead of "+instead)
	}
	return list
}

// countPeriod returns the period to which record counts refer, such as "per run" or "per year".
func (t *Table) countPeriod() string {
	if t.Runs[0].Set.Years == nil {
		return "per run"
	}
	return t.yearlyPeriod()
}

// describeCostDifference describes what a row costs compared with another, as in "costs $2,100 less
// per month".
func (t *Table) describeCostDifference(row, other int) string {
	a, b := &t.Runs[row], &t.Runs[other]
	direction := func(difference float64) string { return map[bool]string{true: "more", false: "less"}[difference > 0] }
	var parts []string
	if d := a.MonthlyPrice - b.MonthlyPrice; a.MonthlyPrice > 0 && b.MonthlyPrice > 0 && math.Abs(d) > minorDifference*b.MonthlyPrice {
		parts = append(parts, fmt.Sprintf("costs %s %s per month", formatDollars(math.Abs(d)), direction(d)))
	}
	consumers := meanColumn("consumers.time", "").valueOf
	if d := consumers(a) - consumers(b); math.Abs(d) > notableDifference*min(consumers(a), consumers(b)) {
		parts = append(parts, fmt.Sprintf("needs %.0f %% %s consumer capacity", 100*math.Abs(d)/max(consumers(b), 1), direction(d)))
	}
	switch {
	case len(parts) > 0:
		return strings.Join(parts, " and ")
	case a.MonthlyPrice > 0 && b.MonthlyPrice > 0:
		return "needs a cluster of the same price"
	}
	return "has no known price"
}

func formatDollars(amount float64) string {
	return "$" + result.FormatNumber(math.Round(result.RoundSignificant(amount, 3)))
}
