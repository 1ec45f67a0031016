package render

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
)

// WriteComparison writes a comparison of result B with result A as text: the two scenarios, their
// injected faults, and the key metrics that differ. If no key metric differs, it lists the other
// metrics that differ. With options.ShowAllTables it also writes the statistical method and one
// table per metric group. Warnings come last. No line exceeds options.Width. It fails only if
// writing to w fails.
func WriteComparison(w io.Writer, c *compare.Comparison, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := printer{terminalWidth: min(max(width, minWidth), maxWidth), useColour: options.UseColour, showFullOutput: options.ShowAllTables}
	p.writeComparedResultHeader("A", &c.A)
	p.writeComparedResultHeader("B", &c.B)
	p.writeInputWarnings(c.ScenarioWarnings)
	if sentences := summarizeComparison(c); len(sentences) > 0 {
		p.writeLine("")
		p.writeParagraph("", styleBold, sanitizeLine(strings.Join(sentences, " ")))
	}
	differences := keyDifferencesTable(c)
	if !p.showFullOutput && len(differences.rows) == 0 {
		differences = allDifferencesTable(c)
	}
	p.writeTable(differences)
	p.writeTable(alertComparisonTable(c.A.Alerts, c.B.Alerts))
	if p.showFullOutput {
		p.writeLine("")
		p.writeParagraph("", styleNormal, sanitizeLine(strings.Join(c.Methodology, " ")))
		for _, group := range metricGroupNames(c) {
			p.writeTable(metricGroupComparisonTable(c, group))
		}
		p.writeOmittedComparisonRows(c)
	} else if len(differences.rows) == 0 {
		p.writeLine("")
		p.writeParagraph("", styleNormal, fmt.Sprintf("Nothing surely differs by %g %% or more in %s.", 100*minShownRelativeChange, describeComparedRunCounts(c)))
	} else {
		p.writeParagraph("", styleFaint, describeComparedRunCounts(c)+"; what hardly or not surely differs is left out")
	}
	p.writeWarnings(c.Warnings)
	if g := c.RegressionCheck; g != nil {
		p.writeLine("")
		p.writeParagraph(string(g.Verdict)+spaces(spacesBetweenColumns), regressionCheckStyle(g.Verdict), sanitizeLine(g.Message))
	}
	if !p.showFullOutput && options.Footer != "" {
		p.writeLine("")
		p.writeParagraph("", styleFaint, options.Footer)
	}
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// writeComparedResultHeader writes the name of one compared result and, in full output, its metadata.
func (p *printer) writeComparedResultHeader(letter string, s *compare.ResultDescription) {
	p.writeParagraph(letter+spaces(spacesBetweenColumns), styleBold, sanitizeLine(comparedResultName(s)))
	if !p.showFullOutput {
		return
	}
	for _, line := range joinAndWrap(comparedResultMetadata(s), ", ", p.terminalWidth-3) {
		p.writeLine(spaces(3) + line)
	}
}

// comparedResultName returns the scenario name of a compared result, followed by its overrides.
func comparedResultName(s *compare.ResultDescription) string {
	if len(s.Overrides) == 0 {
		return s.Scenario
	}
	return s.Scenario + " with " + strings.Join(s.Overrides, ", ")
}

// comparedResultMetadata returns the origin (simulated or measured), model, run count, seed,
// scenario hash and kafkasim version of one of the two compared results.
func comparedResultMetadata(s *compare.ResultDescription) []string {
	parts := []string{s.Origin, s.Model, result.FormatCount(s.Replications, "run"), fmt.Sprintf("seed %d", s.Seed)}
	if s.Partial {
		parts = append(parts, "partial")
	}
	if s.SpecSHA256 != "" {
		parts = append(parts, "spec "+s.SpecSHA256[:min(len(s.SpecSHA256), 12)])
	}
	if s.Version != "" {
		parts = append(parts, "kafkasim "+s.Version)
	}
	return parts
}

// metricGroupNames returns the distinct names of the metric groups to which a comparison's rows
// belong, in order of appearance. Each metric group gets its own table.
func metricGroupNames(c *compare.Comparison) []string {
	var out []string
	seen := map[string]bool{}
	for i := range c.Rows {
		if g := c.Rows[i].CategoryHeading; !seen[g] {
			seen[g] = true
			out = append(out, g)
		}
	}
	return out
}

// metricGroupComparisonTable returns a table that compares the metrics of one metric group. It
// omits the metrics on which both results are equal in every run.
func metricGroupComparisonTable(c *compare.Comparison, group string) *table {
	t := &table{
		title:   group,
		headers: []columnHeader{{"A", 1}, {"±", 3}, {"B", 1}, {"±", 3}, {"change", 0}, {"in a pair, 95 %", 5}, {"p", 2}, {"n", 4}},
	}
	for i := range c.Rows {
		r := &c.Rows[i]
		if r.CategoryHeading != group || r.Verdict == compare.Equal || !isComparisonRowShown(r) {
			continue
		}
		t.rows = append(t.rows, tableRow{name: sanitizeLine(comparisonRowTitle(r)), cells: []string{
			formatEstimate(&r.EstimateA, r.Unit), formatErrorMargin(&r.EstimateA, r.Unit), formatEstimate(&r.EstimateB, r.Unit), formatErrorMargin(&r.EstimateB, r.Unit),
			formatChangeWithVerdict(r), formatPairedDifferenceInterval(r), formatPValue(float64(r.AdjustedPValue)), formatSampleSizes(r),
		}, style: comparisonRowStyle(r)})
	}
	for _, m := range c.GeometricMeans {
		if m.Category == group && len(t.rows) > 0 {
			t.rows = append(t.rows, tableRow{name: fmt.Sprintf("geomean of %d rows", m.IncludedRowCount), cells: []string{
				"", "", "", "", formatRelativeChange(float64(m.Ratio) - 1), "", "", "",
			}, style: styleBold})
		}
	}
	return t
}

// isComparisonRowShown reports whether a comparison table should include the row. A row that
// duplicates an earlier row is hidden and appears only in the JSON. The exception is a row measured
// in nines (99.9 % is 3 nines), because it shows the value in a different form.
func isComparisonRowShown(r *compare.Row) bool { return r.DuplicateOf == "" || r.Unit == "nines" }

// comparisonRowTitle returns the title of a comparison row, with "(mean)" appended if the row compares means
// instead of medians.
func comparisonRowTitle(r *compare.Row) string {
	name := strings.TrimPrefix(r.Title(), "records.")
	if r.Estimator == "mean" {
		name += " (mean)"
	}
	return name
}

func formatEstimate(v *compare.Estimate, unit string) string {
	if v.IsOneSidedBound {
		return "≥ " + result.FormatQuantity(float64(v.Value), unit)
	}
	return result.FormatQuantity(float64(v.Value), unit)
}

// formatErrorMargin formats the distance from a value to the farther end of its confidence
// interval. The margin is normally a percentage of the value, as in benchstat. For a ratio it is in
// percentage points, and for a value of 0 the upper end of the interval is shown instead.
func formatErrorMargin(v *compare.Estimate, unit string) string {
	value, low, high := float64(v.Value), float64(v.Low), float64(v.High)
	if v.IsOneSidedBound || math.IsNaN(value) {
		return ""
	}
	if math.IsNaN(low) || math.IsNaN(high) {
		return "±∞"
	}
	margin := max(value-low, high-value)
	switch {
	case unit == "ratio":
		return "±" + formatTwoSignificantDigits(100*margin) + " pp"
	case unit == "nines":
		return "±" + formatTwoSignificantDigits(margin)
	case value == 0 && margin > 0:
		return "… " + result.FormatQuantity(high, unit)
	case value == 0:
		return "±0 %"
	}
	return "±" + formatCoarsePercent(100*margin/math.Abs(value)) + " %"
}

// formatCoarsePercent formats a percentage with one decimal below 10 and none from 10 up.
func formatCoarsePercent(v float64) string {
	if v < 9.95 {
		return result.FormatNumber(math.Round(10*v) / 10)
	}
	return result.FormatNumber(math.Round(v))
}

// formatPercentagePoints formats a difference between two ratios in percentage points.
func formatPercentagePoints(fraction float64) string {
	return formatThreeSignificantDigits(100*fraction) + " pp"
}

// formatThreeSignificantDigits formats v with at most 3 significant digits, so that a small difference between
// large ratios is not rounded to zero.
func formatThreeSignificantDigits(v float64) string {
	if a := math.Abs(v); a > 0 && a < 1e-4 {
		return fmt.Sprintf("%.0e", v)
	}
	return result.FormatNumber(result.RoundSignificant(v, 3))
}

// formatChangeWithVerdict formats the difference between results B and A, followed by a verdict
// such as "better". Like benchstat, it omits a difference that is not statistically significant.
func formatChangeWithVerdict(r *compare.Row) string {
	if r.Verdict == compare.NotSignificant || r.Verdict == compare.NoData {
		return string(r.Verdict)
	}
	return formatDifference(r) + " " + verdictLabel(r)
}

// formatDifference formats the value of result B minus that of result A, as a relative change where
// possible.
func formatDifference(r *compare.Row) string {
	d := float64(r.Difference)
	switch {
	case math.IsNaN(d):
		return missingValuePlaceholder
	case d == 0:
		return "0 %"
	case !math.IsNaN(float64(r.RelativeChange)):
		return formatRelativeChange(float64(r.RelativeChange))
	case r.Unit == "ratio":
		return signPrefix(d) + formatPercentagePoints(math.Abs(d))
	}
	return signPrefix(d) + result.FormatQuantity(math.Abs(d), r.Unit)
}

// formatRelativeChange formats a relative change as a signed percentage, or as a factor if it is
// very large.
func formatRelativeChange(fraction float64) string {
	if fraction >= 10 {
		return "×" + formatThreeSignificantDigits(1+fraction)
	}
	return signPrefix(fraction) + formatPercent(math.Abs(fraction))
}

func signPrefix(v float64) string {
	if v < 0 {
		return "-"
	}
	return "+"
}

// formatPairedDifferenceInterval formats the confidence interval of the typical difference between
// paired runs. A pair is one run of result A and one run of result B that used the same random
// numbers. It returns "" if the runs are not paired.
func formatPairedDifferenceInterval(r *compare.Row) string {
	if r.PairedDifference == nil {
		return ""
	}
	low, high := float64(r.PairedDifference.Low), float64(r.PairedDifference.High)
	if math.IsNaN(low) || math.IsNaN(high) {
		return ""
	}
	if noise := 1e-9 * math.Abs(low); high-low <= noise { // Collapse the interval to a point if its width is only floating-point rounding error.
		high = low
	}
	if r.Unit == "ratio" {
		return signPrefix(low) + formatThreeSignificantDigits(100*math.Abs(low)) + " … " + signPrefix(high) + formatPercentagePoints(math.Abs(high))
	}
	return result.FormatRange(low, high, r.Unit)
}

// formatPValue formats a p-value with three decimals.
func formatPValue(p float64) string {
	switch {
	case math.IsNaN(p):
		return ""
	case p < 0.001:
		return "<0.001"
	}
	return fmt.Sprintf("%.3f", p)
}

// formatSampleSizes formats the number of run pairs on which a comparison row is based. If the runs
// are unpaired and the two results have different run counts, it formats both counts, as in
// "20+30".
func formatSampleSizes(r *compare.Row) string {
	if r.PairedDifference == nil && r.EstimateA.ObservedRunCount != r.EstimateB.ObservedRunCount {
		return fmt.Sprintf("%d+%d", r.EstimateA.ObservedRunCount, r.EstimateB.ObservedRunCount)
	}
	return result.FormatNumber(float64(r.SampleSize))
}

// verdictLabel returns the verdict of a comparison row as text.
func verdictLabel(r *compare.Row) string {
	if r.IsRegression {
		return "regression"
	}
	return string(r.Verdict)
}

func comparisonRowStyle(r *compare.Row) style {
	switch r.Verdict {
	case compare.Better:
		return styleSuccess
	case compare.Worse:
		return styleError
	case compare.NotSignificant, compare.NoData, compare.Equal:
		return styleFaint
	case compare.Differs:
	}
	return styleNormal
}

func regressionCheckStyle(v compare.RegressionVerdict) style {
	switch v {
	case compare.RegressionCheckPass:
		return styleSuccess
	case compare.RegressionCheckFail:
		return styleError
	case compare.RegressionCheckNoData:
	}
	return styleWarning
}

// writeOmittedComparisonRows lists the metrics that appear in no comparison table, because they are equal,
// duplicate another row or could not be compared.
func (p *printer) writeOmittedComparisonRows(c *compare.Comparison) {
	for i, list := range describeOmittedComparisonRows(c) {
		if i == 0 {
			p.writeLine("")
		}
		p.writeParagraph("= ", styleFaint, sanitizeLine(list))
	}
}

// describeOmittedComparisonRows returns up to four labelled lists of the metrics that appear in no comparison
// table:
//   - metrics that are 0 in every run;
//   - other metrics that are equal in both results, with their value;
//   - metrics that duplicate another row;
//   - metrics that could not be compared, with the reason.
func describeOmittedComparisonRows(c *compare.Comparison) []string {
	var zero, same, duplicates, absent []string
	for i := range c.Rows {
		r := &c.Rows[i]
		switch {
		case r.Verdict != compare.Equal && !isComparisonRowShown(r):
			duplicates = append(duplicates, comparisonRowTitle(r)+" (as "+strings.TrimPrefix(r.DuplicateOf, "records.")+")")
		case r.Verdict != compare.Equal:
		case r.EstimateA.Value == 0: // An estimate of 0 means 0 in every run, because a mostly zero metric is estimated by its mean.
			zero = append(zero, comparisonRowTitle(r))
		default:
			same = append(same, comparisonRowTitle(r)+" "+formatEstimate(&r.EstimateA, r.Unit))
		}
	}
	byReason := map[string][]string{}
	var reasons []string
	for _, a := range c.SkippedMetrics {
		if byReason[a.Reason] == nil {
			reasons = append(reasons, a.Reason)
		}
		byReason[a.Reason] = append(byReason[a.Reason], a.Metric)
	}
	for _, reason := range reasons {
		absent = append(absent, strings.Join(byReason[reason], ", ")+" ("+reason+")")
	}
	var out []string
	for _, list := range []struct {
		label string
		names []string
	}{
		{"all zero", zero},
		{"the same on both sides in each run", same},
		{"the same number as another row", duplicates},
		{"not compared", absent},
	} {
		if len(list.names) > 0 {
			out = append(out, list.label+": "+strings.Join(list.names, ", "))
		}
	}
	return out
}
