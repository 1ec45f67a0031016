package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
)

// WriteComparisonMarkdown writes a comparison as Markdown, for a pull request or a wiki. It has the
// content of the terminal output, with confidence intervals in full. It fails only if writing to w
// fails.
func WriteComparisonMarkdown(w io.Writer, c *compare.Comparison) error {
	var b strings.Builder
	for _, s := range []struct {
		letter string
		side   *compare.ResultDescription
	}{{"A", &c.A}, {"B", &c.B}} {
		fmt.Fprintf(&b, "- **%s** %s (%s)\n", s.letter, escapeMarkdown(comparedResultName(s.side)), escapeMarkdown(strings.Join(comparedResultMetadata(s.side), ", ")))
	}
	for _, inputWarning := range c.ScenarioWarnings {
		fmt.Fprintf(&b, "\nWarning: %s.\n", escapeMarkdown(inputWarning))
	}
	if sentences := summarizeComparison(c); len(sentences) > 0 {
		fmt.Fprintf(&b, "\n%s\n", escapeMarkdown(strings.Join(sentences, " ")))
	}
	keyDifferencesTable(c).writeMarkdown(&b)
	alertComparisonTable(c.A.Alerts, c.B.Alerts).writeMarkdown(&b)
	fmt.Fprintf(&b, "\n%s\n", escapeMarkdown(strings.Join(c.Methodology, " ")))
	if g := c.RegressionCheck; g != nil {
		fmt.Fprintf(&b, "\n**%s**: %s\n", g.Verdict, escapeMarkdown(g.Message))
	}
	for _, warning := range c.Warnings {
		fmt.Fprintf(&b, "\n> **Warning:** %s\n", escapeMarkdown(warning))
	}
	for _, group := range metricGroupNames(c) {
		writeMetricGroupTableMarkdown(&b, c, group)
	}
	for _, list := range describeOmittedComparisonRows(c) {
		fmt.Fprintf(&b, "\n%s\n", escapeMarkdown(list))
	}
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("writing the Markdown: %w", err)
	}
	return nil
}

// writeMetricGroupTableMarkdown writes the comparison rows of one metric group as a Markdown table.
func writeMetricGroupTableMarkdown(b *strings.Builder, c *compare.Comparison, group string) {
	hasHeader := false
	for i := range c.Rows {
		r := &c.Rows[i]
		if r.CategoryHeading != group || r.Verdict == compare.Equal || !isComparisonRowShown(r) {
			continue
		}
		if !hasHeader {
			fmt.Fprintf(b, "\n| %s | A (95 %%) | B (95 %%) | B against A | in a pair (95 %%) | p | n | |\n", group)
			b.WriteString("|---|--:|--:|--:|--:|--:|--:|---|\n")
			hasHeader = true
		}
		verdict := verdictLabel(r)
		if r.Verdict == compare.Better || r.Verdict == compare.Worse {
			verdict = "**" + verdict + "**"
		}
		fmt.Fprintf(b, "| %s | %s | %s | %s | %s | %s | %s | %s |\n", escapeMarkdown(comparisonRowTitle(r)),
			formatWithConfidenceInterval(&r.EstimateA, r.Unit), formatWithConfidenceInterval(&r.EstimateB, r.Unit), formatDifference(r), formatPairedDifferenceInterval(r), escapeMarkdown(formatPValue(float64(r.AdjustedPValue))), formatSampleSizes(r), verdict)
	}
	for _, m := range c.GeometricMeans {
		if m.Category == group && hasHeader {
			fmt.Fprintf(b, "| *geometric mean* of %d of %d rows | | | %s | | | | |\n", m.IncludedRowCount, m.TotalRowCount, formatRelativeChange(float64(m.Ratio)-1))
		}
	}
}

// formatWithConfidenceInterval formats a value followed by its confidence interval in parentheses.
func formatWithConfidenceInterval(v *compare.Estimate, unit string) string {
	text := formatEstimate(v, unit)
	interval := result.FormatInterval(result.Interval{Low: float64(v.Low), High: float64(v.High)}, unit)
	if interval == "" || v.IsOneSidedBound {
		return text
	}
	return text + " (" + interval + ")"
}
