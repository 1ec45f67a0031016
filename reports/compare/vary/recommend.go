package vary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An option is far worse than another if one of its harms is farWorse times as large; the text always says so.
// At decisive times as large, the other option is recommended instead, unless an objective sets a limit for that
// harm. Both are judgements: run-to-run noise and a difference of one timeout stay below the first.
const (
	farWorse = 3
	decisive = 10
)

// A harm is a figure that an engineer wants to be small, whether or not an objective names it.
type harm struct {
	words      string // with one %s for the figure, as in "stalls writes for up to %s"
	unit       string
	negligible float64  // a figure below this counts as this
	weight     int      // in the choice of an option; 0: the harm is only reported
	objectives []string // prefixes of the metrics by which an objective sets a limit for it
	of         func(*Run) float64
}

// harms lists them, the most serious first. Silent loss outweighs all others together.
func harms() []harm {
	return []harm{
		{"silently loses %s", "records", 0.1, 4, []string{"records.lost.acked", "durability."}, silentlyLost().of},
		{"rejects %s", "records", 1, 1, []string{"records.lost.buffer", "records.lost.expired", "produce.success"}, rejected().of},
		{"stalls writes for up to %s", "s", noticed, 1, []string{"produce.stall"}, greatest("produce.stall", "").of},
		{"lets consumers lag by up to %s", "s", noticed, 1, []string{"lag.", "delivery.latency"}, greatest("lag.time", "").of},
		{"duplicates %s", "records", 1, 0, nil, mean("records.duplicated.consumed", "").of},
		{"has a p99 produce latency of %s", "s", 0.001, 0, nil, produceLatency},
		{"takes %s for the reassignment", "s", noticed, 0, nil, mean("reassign.time", "").of},
		{"takes %s for the rolling restart", "s", noticed, 0, nil, mean("restart.time", "").of},
	}
}

func produceLatency(run *Run) float64 {
	if run.Set.Years != nil {
		return unlessZero(run.Set.Years.Latency.P99)
	}
	return quantile(run, "produce.latency", 0.99)
}

// exceeds reports whether the harm is more than factor times as large in run a as in run b.
func (h *harm) exceeds(a, b *Run, factor float64) bool {
	return h.of(a) > factor*max(h.of(b), h.negligible) // false if either is not known
}

// hasObjective reports whether the scenario says how much of the harm is acceptable.
func (h *harm) hasObjective(spec *scenario.Spec) bool {
	return slices.ContainsFunc(spec.Objectives, func(o scenario.Objective) bool {
		return slices.ContainsFunc(h.objectives, func(prefix string) bool { return strings.HasPrefix(o.Metric, prefix) })
	})
}

// passing returns the rows that meet all objectives.
func (t *Table) passing() (rows []int) {
	for i := range t.Rows {
		if t.Rows[i].Verdict == result.Pass.String() {
			rows = append(rows, i)
		}
	}
	return rows
}

// recommend chooses among the rows that meet all objectives: the one with the fewest decisive drawbacks, then the
// cheapest, then the first. It returns nil if no row passes.
func (t *Table) recommend() *int {
	rows := t.passing()
	if len(rows) == 0 {
		return nil
	}
	drawbacks := func(row int) (sum int) {
		for _, h := range harms() {
			worse := func(other int) bool { return h.exceeds(&t.Runs[row], &t.Runs[other], decisive) }
			if !h.hasObjective(t.Runs[row].Spec) && slices.ContainsFunc(rows, worse) {
				sum += h.weight
			}
		}
		return sum
	}
	best := rows[0]
	for _, row := range rows[1:] {
		price := t.Runs[row].Price
		cheaper := price > 0 && price < t.Runs[best].Price*(1-worthAdding)
		if d := drawbacks(row) - drawbacks(best); d < 0 || d == 0 && cheaper {
			best = row
		}
	}
	return &best
}

// recommendation names the recommended row with its price, unless the sentence about the first passing row is enough.
func (t *Table) recommendation() string {
	if t.Recommended == nil {
		return ""
	}
	run := &t.Runs[*t.Recommended]
	if *t.Recommended == *t.First && run.Set.Years == nil {
		return ""
	}
	words := "Recommended: " + t.with(*t.Recommended) + ". It meets all objectives"
	if run.Price > 0 {
		words += " and costs about " + dollars(run.Price) + " per month"
	}
	if stall := greatest("produce.stall", "").of(run); stall >= longStall {
		return words + ", but its longest write stall is " + result.Quantity(stall, "s") + "."
	}
	return words + "."
}

// longStall is the write stall, in seconds, that a recommendation mentions even if no passing option avoids it. It is
// the default of delivery.timeout.ms, after which a Java producer gives records up.
const longStall = 120

// tradeOffs compares the recommended row with the other rows that pass: why an earlier or cheaper one is not
// recommended, and where the recommended row is far worse than another.
func (t *Table) tradeOffs() (sentences []string) {
	if t.Recommended == nil {
		return nil
	}
	chosen, rows := *t.Recommended, t.passing()
	cheapest, _ := t.ends(rows, func(i int) float64 { return t.Runs[i].Price })
	for _, row := range slices.Compact([]int{*t.First, cheapest}) {
		if worse := t.drawbacks(row, chosen); len(worse) > 0 {
			sentences = append(sentences, fmt.Sprintf("The option %s also passes and %s, but it %s.",
				t.with(row), t.priceDifference(row, chosen), strings.Join(worse, ", and ")))
		}
	}
	var best []int // for each harm, the row that has the least of it
	for _, h := range harms() {
		better := slices.DeleteFunc(slices.Clone(rows), func(i int) bool { return !h.exceeds(&t.Runs[chosen], &t.Runs[i], farWorse) })
		if len(better) == 0 {
			continue
		}
		if row, _ := t.ends(better, func(i int) float64 { return h.of(&t.Runs[i]) }); !slices.Contains(best, row) {
			best = append(best, row)
			sentences = append(sentences, fmt.Sprintf("Compared with %s, which also passes and %s, %s %s.",
				t.with(row), t.priceDifference(row, chosen), t.with(chosen), strings.Join(t.drawbacks(chosen, row), ", and ")))
		}
	}
	return sentences
}

// drawbacks lists where a row is far worse than another, as in "rejects 130 million records per year instead of 0".
func (t *Table) drawbacks(row, other int) (list []string) {
	for _, h := range harms() {
		if !h.exceeds(&t.Runs[row], &t.Runs[other], farWorse) {
			continue
		}
		is, was := h.of(&t.Runs[row]), h.of(&t.Runs[other])
		figure, instead := result.Quantity(is, h.unit), result.Quantity(was, h.unit)
		if h.unit == "records" {
			figure, instead = about(is)+" records "+t.period(), about(was)
		}
		list = append(list, fmt.Sprintf(h.words, figure)+" instead of "+instead)
	}
	return list
}

// period is the time to which counts refer, as in "per year".
func (t *Table) period() string {
	if t.Runs[0].Set.Years == nil {
		return "per run"
	}
	return t.span()
}

// priceDifference says what a row costs compared with another, as in "costs $2,100 less per month".
func (t *Table) priceDifference(row, other int) string {
	a, b := &t.Runs[row], &t.Runs[other]
	direction := func(difference float64) string { return map[bool]string{true: "more", false: "less"}[difference > 0] }
	var parts []string
	if d := a.Price - b.Price; a.Price > 0 && b.Price > 0 && math.Abs(d) > worthAdding*b.Price {
		parts = append(parts, fmt.Sprintf("costs %s %s per month", dollars(math.Abs(d)), direction(d)))
	}
	consumers := mean("consumers.time", "").of
	if d := consumers(a) - consumers(b); math.Abs(d) > worthSaying*min(consumers(a), consumers(b)) {
		parts = append(parts, fmt.Sprintf("needs %.0f %% %s consumer capacity", 100*math.Abs(d)/max(consumers(b), 1), direction(d)))
	}
	switch {
	case len(parts) > 0:
		return strings.Join(parts, " and ")
	case a.Price > 0 && b.Price > 0:
		return "needs a cluster of the same price"
	}
	return "has no known price"
}

func dollars(amount float64) string { return "$" + result.Number(math.Round(result.Round(amount, 3))) }
