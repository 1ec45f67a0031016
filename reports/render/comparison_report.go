package render

import (
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/models/result"
)

// ComparisonHTML writes a comparison of two results as one page: what differs in words, how the worst
// of each came about, both over time in one picture, and all rows.
func ComparisonHTML(w io.Writer, c *compare.Comparison, a, b *result.Set) error {
	return comparisonReport(c, a, b).html(w)
}

func comparisonReport(c *compare.Comparison, a, b *result.Set) *document {
	d := &document{title: c.A.Scenario + " and " + c.B.Scenario, parts: []string{result.Counted(c.A.Replications, "run") + " of A", result.Counted(c.B.Replications, "run") + " of B", "kafkasim " + c.Version}}
	if c.A.Scenario == c.B.Scenario {
		d.title = c.A.Scenario + ", compared"
	}
	first := append([]block{{statements: []statement{{lead: "A", words: sideName(&c.A)}, {lead: "B", words: sideName(&c.B)}}}}, doubtBlocks(c.Doubts)...)
	first = append(first, []block{
		paragraph(strings.Join(comparisonInWords(c), " ")),
		{table: answers(c)},
		{table: alertsOfBoth(c.A.Alerts, c.B.Alerts)},
		marked("", faint, capital(design(c))+"."),
	}...)
	if g := c.Gate; g != nil {
		first = append(first, marked(string(g.Verdict)+": ", gateStyle(g.Verdict), g.Words))
	}
	for _, warning := range c.Warnings {
		first = append(first, marked("Warning: ", unsure, warning))
	}
	d.add(section{"words", "What differs", first})
	d.add(section{"cause-a", "Root cause in A", causeBlocks(a)})
	d.add(section{"cause-b", "Root cause in B", causeBlocks(b)})
	if figures := plot.Comparison(a, b); len(figures) > 0 {
		d.add(section{"time", "Over time", []block{
			paragraph("Point at a figure to read its values; a dashed line is a fault, tinted while it lasts."), {figures: figures},
		}})
	}
	numbers := []block{paragraph(strings.Join(c.Design, " "))}
	for _, group := range groups(c) {
		numbers = append(numbers, block{table: comparisonTable(c, group)})
	}
	for _, list := range unchanged(c) {
		numbers = append(numbers, marked("= ", faint, list))
	}
	d.add(section{"numbers", "In numbers", numbers})
	d.add(section{"scenarios", "The scenarios", []block{{folded: []section{
		{title: "A: " + sideName(&c.A), blocks: scenarioBlocks(&a.About, a.SpecSHA256)},
		{title: "B: " + sideName(&c.B), blocks: scenarioBlocks(&b.About, b.SpecSHA256)},
	}}}})
	return d
}
