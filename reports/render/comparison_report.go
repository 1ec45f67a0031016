package render

import (
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// WriteComparisonHTML writes a comparison of two results as one HTML page: a summary of the
// differences, the root cause in each result, charts of both over time, and all rows.
func WriteComparisonHTML(w io.Writer, c *compare.Comparison, a, b *result.Set) error {
	return comparisonReport(c, a, b).writeHTML(w)
}

func comparisonReport(c *compare.Comparison, a, b *result.Set) *document {
	d := &document{title: c.A.Scenario + " and " + c.B.Scenario, subtitleItems: []string{result.FormatCount(c.A.Replications, "run") + " of A", result.FormatCount(c.B.Replications, "run") + " of B", "kafkasim " + c.Version}}
	if c.A.Scenario == c.B.Scenario {
		d.title = c.A.Scenario + ", compared"
	}
	overview := append([]contentBlock{{summaryLines: []summaryLine{{label: "A", text: comparedResultName(&c.A)}, {label: "B", text: comparedResultName(&c.B)}}}}, inputWarningBlocks(c.ScenarioWarnings)...)
	overview = append(overview, []contentBlock{
		paragraphBlock(strings.Join(summarizeComparison(c), " ")),
		{table: keyDifferencesTable(c)},
		{table: alertComparisonTable(c.A.Alerts, c.B.Alerts)},
		labelledBlock("", styleFaint, capitalize(describeComparedRunCounts(c))+"."),
	}...)
	if g := c.RegressionCheck; g != nil {
		overview = append(overview, labelledBlock(string(g.Verdict)+": ", regressionCheckStyle(g.Verdict), g.Message))
	}
	for _, warning := range c.Warnings {
		overview = append(overview, labelledBlock("Warning: ", styleWarning, warning))
	}
	d.addSection(section{"words", "What differs", overview})
	d.addSection(section{"cause-a", "Root cause in A", rootCauseBlocks(a)})
	d.addSection(section{"cause-b", "Root cause in B", rootCauseBlocks(b)})
	if figures := plot.ComparisonFigures(a, b); len(figures) > 0 {
		d.addSection(section{"time", "Over time", []contentBlock{
			paragraphBlock("Point at a figure to read its values; a dashed line is a fault, tinted while it lasts."), {figures: figures},
		}})
	}
	numbers := []contentBlock{paragraphBlock(strings.Join(c.Methodology, " "))}
	for _, group := range metricGroupNames(c) {
		numbers = append(numbers, contentBlock{table: metricGroupComparisonTable(c, group)})
	}
	for _, list := range describeOmittedComparisonRows(c) {
		numbers = append(numbers, labelledBlock("= ", styleFaint, list))
	}
	d.addSection(section{"numbers", "In numbers", numbers})
	d.addSection(section{"scenarios", "The scenarios", []contentBlock{{collapsedSections: []section{
		{title: "A: " + comparedResultName(&c.A), blocks: scenarioBlocks(&a.About, a.SpecSHA256)},
		{title: "B: " + comparedResultName(&c.B), blocks: scenarioBlocks(&b.About, b.SpecSHA256)},
	}}}})
	return d
}
