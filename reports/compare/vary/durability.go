package vary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// describeDurabilityTradeOff summarizes a comparison of scenario variants made with the yearly
// model. It states which variant loses the fewest records, what that variant costs, and which
// losses all variants have. The user should be able to choose without reading the table. It returns
// "" for other models.
func (t *Table) describeDurabilityTradeOff() string {
	if t.Runs[0].Set.Years == nil {
		return ""
	}
	var counted, uncounted []int
	for i := range t.Rows {
		if math.IsNaN(float64(t.Rows[i].Losses.SilentlyLostRecords)) {
			uncounted = append(uncounted, i)
		} else {
			counted = append(counted, i)
		}
	}
	var sentences []string
	if len(counted) > 1 {
		silent := func(i int) float64 { return float64(t.Rows[i].Losses.SilentlyLostRecords) }
		best, worst := t.rowsWithMinAndMaxValue(counted, silent)
		if r := t.RecommendedRowIndex; r != nil && silent(*r) == silent(best) {
			best = *r
		}
		sentences = append(sentences, t.describeSilentLoss(best, worst), t.describeDurabilityCost(best, worst, counted))
	}
	for _, i := range uncounted {
		sentences = append(sentences, "Losses with "+t.variantLabel(i)+" are not counted here, because the producer never learns of them.")
	}
	return strings.Join(slices.DeleteFunc(sentences, func(w string) bool { return w == "" }), " ")
}

// rowsWithMinAndMaxValue returns the rows with the smallest and the largest value. Ties go to the earlier row.
func (t *Table) rowsWithMinAndMaxValue(rows []int, valueOf func(int) float64) (minRow, maxRow int) {
	minRow, maxRow = rows[0], rows[0]
	for _, i := range rows {
		if valueOf(i) < valueOf(minRow) {
			minRow = i
		}
		if valueOf(i) > valueOf(maxRow) {
			maxRow = i
		}
	}
	return minRow, maxRow
}

// variantLabel returns the name of the scenario variant in row i for use in a sentence, such as
// "acks=all".
func (t *Table) variantLabel(i int) string {
	if len(t.VariedKeys) == 1 && t.RowName(i) == t.Rows[i].VariedValues[0] {
		return t.RowNameHeading() + "=" + t.RowName(i)
	}
	return t.RowName(i)
}

// describeSilentLoss returns a sentence that compares the most and the least durable option by the
// number of acknowledged records that are lost without any error to the producer.
func (t *Table) describeSilentLoss(best, worst int) string {
	least, most := float64(t.Rows[best].Losses.SilentlyLostRecords), float64(t.Rows[worst].Losses.SilentlyLostRecords)
	const none = "in any failure that was simulated"
	lose := formatApproximate(most) + t.formatAckedTotalSuffix(worst) + " acknowledged records are silently lost " + t.describeYearlyModelPeriod()
	switch {
	case most < 1:
		return "No option loses an acknowledged record " + none + "."
	case least > most*(1-notableRelativeDifference):
		return "With every option, " + lose + "."
	case least < 1:
		return fmt.Sprintf("With %s, %s; with %s, none %s.", t.variantLabel(worst), lose, t.variantLabel(best), none)
	}
	return fmt.Sprintf("With %s, %s; with %s, %s.", t.variantLabel(worst), lose, t.variantLabel(best), formatApproximate(least))
}

// formatAckedTotalSuffix returns " of N", where N is the number of records acknowledged in a row's run,
// or "" if that is unknown.
func (t *Table) formatAckedTotalSuffix(row int) string {
	if all, ok := t.Runs[row].Set.Metric("records.acked"); ok {
		return " of " + formatApproximate(all.Mean)
	}
	return ""
}

// notableRelativeDifference is the smallest relative difference between two scenario variants that
// is likely to affect which one the user chooses.
const notableRelativeDifference = 0.1

// describeDurabilityCost describes what the most durable option costs compared with the least
// durable one, in latency, money and rejected records. It also states how many records every option
// rejects.
func (t *Table) describeDurabilityCost(best, worst int, rows []int) string {
	var costs []string
	for _, c := range yearlyModelColumns() {
		phrase := map[string]string{LatencyColumnName: "a write takes %s instead of %s (p99)", PriceColumnName: "the cluster costs %s per month instead of %s"}[c.Name]
		is, was := c.valueOf(&t.Runs[best]), c.valueOf(&t.Runs[worst])
		text := func(x float64) string { return result.FormatQuantity(result.RoundSignificant(x, 2), c.Unit) }
		if c.Name == PriceColumnName {
			text = formatDollars
		}
		if phrase != "" && is > was*(1+notableRelativeDifference) {
			costs = append(costs, fmt.Sprintf(phrase, text(is), text(was)))
		}
	}
	failed := func(i int) float64 { return float64(t.Rows[i].Losses.RejectedRecords) }
	least, _ := t.rowsWithMinAndMaxValue(rows, failed)
	unavoidableFormat := "With every option, at least %s records are rejected " + t.describeYearlyModelPeriod() + "%s."
	if added := failed(best) - failed(worst); added > max(1, minReportedRelativeDifference*failed(best)) {
		costs = append(costs, fmt.Sprintf("%s more records are rejected %s%s", formatApproximate(added), t.describeYearlyModelPeriod(), t.describeMainRejectionCause(best, worst)))
	}
	var phrase []string
	if len(costs) > 0 {
		phrase = append(phrase, "In exchange, "+strings.Join(costs, ", and ")+".")
	}
	if failed(least) >= 1 {
		phrase = append(phrase, fmt.Sprintf(unavoidableFormat, formatApproximate(failed(least)), t.describeMainRejectionCause(least, -1)))
	}
	return strings.Join(phrase, " ")
}

// minReportedRelativeDifference is the smallest relative difference in rejected records or cost that is worth
// mentioning.
const minReportedRelativeDifference = 0.01

// describeMainRejectionCause explains why one row of the table has more rejected records than
// referenceRow. It returns " (mostly: CAUSE)" if one cause accounts for more than half of the
// additional records, and "" otherwise. If referenceRow is -1, it considers all of the row's
// rejected records.
func (t *Table) describeMainRejectionCause(row, referenceRow int) string {
	byCause, total := map[string]float64{}, 0.0
	add := func(row int, sign float64) {
		for _, p := range t.Runs[row].Set.Years.Parts {
			if slices.Contains(rejectedLossMetrics(), "records."+p.Lost) {
				byCause[p.Cause], total = byCause[p.Cause]+sign*p.Records, total+sign*p.Records
			}
		}
	}
	add(row, 1)
	if referenceRow >= 0 {
		add(referenceRow, -1)
	}
	for _, p := range t.Runs[row].Set.Years.Parts {
		if byCause[p.Cause] > total/2 {
			return " (mostly: " + p.Cause + ")"
		}
	}
	return ""
}

// describeYearlyModelPeriod describes the period that a run of the yearly model covers, such as "per year" or
// "in 10 years".
func (t *Table) describeYearlyModelPeriod() string {
	if years := math.Round(t.Runs[0].Set.Years.Span); years > 1 {
		return "in " + result.FormatQuantity(years, "") + " years"
	}
	return "per year"
}

// formatApproximate formats n with two significant digits, such as "5.5 million".
func formatApproximate(n float64) string {
	if n >= 1e9 {
		return result.FormatNumber(result.RoundSignificant(n/1e9, 2)) + " billion"
	}
	if n >= 1e6 {
		return result.FormatNumber(result.RoundSignificant(n/1e6, 2)) + " million"
	}
	return result.FormatNumber(result.RoundSignificant(n, 2))
}
