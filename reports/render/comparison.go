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
// faults, and the key metrics that differ or, if none do, the other metrics that differ. With Full
// it also writes the statistical method and one table per metric group. Warnings come last. No line
// exceeds the width. It fails only if writing to w fails.
func WriteComparison(w io.Writer, c *compare.Comparison, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := printer{width: min(max(width, minWidth), maxWidth), colour: options.Colour, full: options.Full}
	p.writeComparisonSide("A", &c.A)
	p.writeComparisonSide("B", &c.B)
	p.writeInputWarnings(c.ScenarioWarnings)
	if sentences := summarizeComparison(c); len(sentences) > 0 {
		p.writeLine("")
		p.writeParagraph("", styleBold, sanitizeLine(strings.Join(sentences, " ")))
	}
	brief := keyDifferencesTable(c)
	if !p.full && len(brief.rows) == 0 {
		brief = allDifferencesTable(c)
	}
	p.writeTable(brief)
	p.writeTable(alertComparisonTable(c.A.Alerts, c.B.Alerts))
	if p.full {
		p.writeLine("")
		p.writeParagraph("", styleNormal, sanitizeLine(strings.Join(c.Methodology, " ")))
		for _, group := range comparisonGroups(c) {
			p.writeTable(comparisonTable(c, group))
		}
		p.writeOmittedRows(c)
	} else if len(brief.rows) == 0 {
		p.writeLine("")
		p.writeParagraph("", styleNormal, fmt.Sprintf("Nothing surely differs by %g %% or more in %s.", 100*minRelativeChange, describeSampling(c)))
	} else {
		p.writeParagraph("", styleFaint, describeSampling(c)+"; what hardly or not surely differs is left out")
	}
	p.writeWarnings(c.Warnings)
	if g := c.Gate; g != nil {
		p.writeLine("")
		p.writeParagraph(string(g.Verdict)+spaces(columnGap), gateStyle(g.Verdict), sanitizeLine(g.Message))
	}
	if !p.full && options.Footer != "" {
		p.writeLine("")
		p.writeParagraph("", styleFaint, options.Footer)
	}
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// writeComparisonSide writes the name of one compared result and, in full output, its metadata.
func (p *printer) writeComparisonSide(letter string, s *compare.Side) {
	p.writeParagraph(letter+spaces(columnGap), styleBold, sanitizeLine(sideName(s)))
	if !p.full {
		return
	}
	for _, line := range joinWrapped(sideMetadata(s), ", ", p.width-3) {
		p.writeLine(spaces(3) + line)
	}
}

// sideName returns the scenario name of a compared result, followed by its overrides.
func sideName(s *compare.Side) string {
	if len(s.Overrides) == 0 {
		return s.Scenario
	}
	return s.Scenario + " with " + strings.Join(s.Overrides, ", ")
}

// sideMetadata returns the origin, model, run count, seed, spec hash and version of a compared
// result.
func sideMetadata(s *compare.Side) []string {
	parts := []string{s.Origin, s.Model, result.Plural(s.Replications, "run"), fmt.Sprintf("seed %d", s.Seed)}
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

// comparisonGroups returns the distinct group names of a comparison's rows, in order of appearance.
func comparisonGroups(c *compare.Comparison) []string {
	var out []string
	seen := map[string]bool{}
	for i := range c.Rows {
		if g := c.Rows[i].Group; !seen[g] {
			seen[g] = true
			out = append(out, g)
		}
	}
	return out
}

// comparisonTable returns a table of the rows in a group, except those that are equal in every run.
func comparisonTable(c *compare.Comparison, group string) *table {
	t := &table{
		title:   group,
		headers: []columnHeader{{"A", 1}, {"±", 3}, {"B", 1}, {"±", 3}, {"change", 0}, {"in a pair, 95 %", 5}, {"p", 2}, {"n", 4}},
	}
	for i := range c.Rows {
		r := &c.Rows[i]
		if r.Group != group || r.Verdict == compare.Equal || !isRowShown(r) {
			continue
		}
		t.rows = append(t.rows, tableRow{name: sanitizeLine(rowName(r)), cells: []string{
			formatEstimate(&r.A, r.Unit), formatErrorMargin(&r.A, r.Unit), formatEstimate(&r.B, r.Unit), formatErrorMargin(&r.B, r.Unit),
			formatChange(r), formatPairedInterval(r), formatPValue(float64(r.AdjustedPValue)), formatSampleSizes(r),
		}, style: comparisonStyle(r)})
	}
	for _, m := range c.GeometricMeans {
		if m.Group == group && len(t.rows) > 0 {
			t.rows = append(t.rows, tableRow{name: fmt.Sprintf("geomean of %d rows", m.IncludedRows), cells: []string{
				"", "", "", "", formatRelativeChange(float64(m.Ratio) - 1), "", "", "",
			}, style: styleBold})
		}
	}
	return t
}

// isRowShown reports whether a comparison row belongs in a table. A row that duplicates an earlier
// one appears only in the JSON, unless its unit is nines, which is a different way to read the
// value.
func isRowShown(r *compare.Row) bool { return r.DuplicateOf == "" || r.Unit == "nines" }

// rowName returns the title of a comparison row, with "(mean)" appended if the row compares means
// instead of medians.
func rowName(r *compare.Row) string {
	name := strings.TrimPrefix(r.Title(), "records.")
	if r.Estimator == "mean" {
		name += " (mean)"
	}
	return name
}

func formatEstimate(v *compare.Estimate, unit string) string {
	if v.IsBound {
		return "≥ " + result.FormatQuantity(float64(v.Value), unit)
	}
	return result.FormatQuantity(float64(v.Value), unit)
}

// formatErrorMargin formats the distance from a value to the farther end of its confidence
// interval. The margin is normally a percentage of the value, as in benchstat. For a ratio it is in
// percentage points, and for a value of 0 the upper end of the interval is shown instead.
func formatErrorMargin(v *compare.Estimate, unit string) string {
	value, low, high := float64(v.Value), float64(v.Low), float64(v.High)
	if v.IsBound || math.IsNaN(value) {
		return ""
	}
	if math.IsNaN(low) || math.IsNaN(high) {
		return "±∞"
	}
	margin := max(value-low, high-value)
	switch {
	case unit == "ratio":
		return "±" + formatTwoDigits(100*margin) + " pp"
	case unit == "nines":
		return "±" + formatTwoDigits(margin)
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
func formatPercentagePoints(share float64) string { return formatThreeDigits(100*share) + " pp" }

// formatThreeDigits formats v with at most 3 significant digits, so that a small difference between
// large ratios is not rounded to zero.
func formatThreeDigits(v float64) string {
	if a := math.Abs(v); a > 0 && a < 1e-4 {
		return fmt.Sprintf("%.0e", v)
	}
	return result.FormatNumber(result.RoundSignificant(v, 3))
}

// formatChange formats the difference between B and A, followed by its verdict. Like benchstat, it
// omits a difference that is not statistically significant.
func formatChange(r *compare.Row) string {
	if r.Verdict == compare.NotSignificant || r.Verdict == compare.NoData {
		return string(r.Verdict)
	}
	return formatDifference(r) + " " + verdictLabel(r)
}

// formatDifference formats B's value minus A's, as a relative change where possible.
func formatDifference(r *compare.Row) string {
	d := float64(r.Difference)
	switch {
	case math.IsNaN(d):
		return noValue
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
func formatRelativeChange(share float64) string {
	if share >= 10 {
		return "×" + formatThreeDigits(1+share)
	}
	return signPrefix(share) + formatPercent(math.Abs(share))
}

func signPrefix(v float64) string {
	if v < 0 {
		return "-"
	}
	return "+"
}

// formatPairedInterval formats the confidence interval of the typical difference between paired
// runs.
func formatPairedInterval(r *compare.Row) string {
	if r.PairedDifference == nil {
		return ""
	}
	low, high := float64(r.PairedDifference.Low), float64(r.PairedDifference.High)
	if math.IsNaN(low) || math.IsNaN(high) {
		return ""
	}
	if noise := 1e-9 * math.Abs(low); high-low <= noise { // floating-point rounding error
		high = low
	}
	if r.Unit == "ratio" {
		return signPrefix(low) + formatThreeDigits(100*math.Abs(low)) + " … " + signPrefix(high) + formatPercentagePoints(math.Abs(high))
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

// formatSampleSizes formats the number of pairs behind a row, or the sample size of each side if
// they are unpaired and differ.
func formatSampleSizes(r *compare.Row) string {
	if r.PairedDifference == nil && r.A.ObservedRuns != r.B.ObservedRuns {
		return fmt.Sprintf("%d+%d", r.A.ObservedRuns, r.B.ObservedRuns)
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

func comparisonStyle(r *compare.Row) style {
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

func gateStyle(v compare.GateVerdict) style {
	switch v {
	case compare.GatePass:
		return styleSuccess
	case compare.GateFail:
		return styleError
	case compare.GateNoData:
	}
	return styleWarning
}

// writeOmittedRows lists the metrics that appear in no comparison table, because they are equal,
// duplicate another row or could not be compared.
func (p *printer) writeOmittedRows(c *compare.Comparison) {
	for i, list := range describeOmittedRows(c) {
		if i == 0 {
			p.writeLine("")
		}
		p.writeParagraph("= ", styleFaint, sanitizeLine(list))
	}
}

// describeOmittedRows returns up to four lists of the metrics that appear in no comparison table:
// those that are 0 in every replication, other equal ones with their value, duplicates of another
// row, and those that could not be compared, with the reason.
func describeOmittedRows(c *compare.Comparison) []string {
	var zero, same, duplicates, absent []string
	for i := range c.Rows {
		r := &c.Rows[i]
		switch {
		case r.Verdict != compare.Equal && !isRowShown(r):
			duplicates = append(duplicates, rowName(r)+" (as "+strings.TrimPrefix(r.DuplicateOf, "records.")+")")
		case r.Verdict != compare.Equal:
		case r.A.Value == 0: // rows that are only mostly zero use the mean, so this one is always zero
			zero = append(zero, rowName(r))
		default:
			same = append(same, rowName(r)+" "+formatEstimate(&r.A, r.Unit))
		}
	}
	byReason := map[string][]string{}
	var reasons []string
	for _, a := range c.Skipped {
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
		words string
		names []string
	}{
		{"all zero", zero},
		{"the same on both sides in each run", same},
		{"the same number as another row", duplicates},
		{"not compared", absent},
	} {
		if len(list.names) > 0 {
			out = append(out, list.words+": "+strings.Join(list.names, ", "))
		}
	}
	return out
}
