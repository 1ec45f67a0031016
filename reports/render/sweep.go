package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/vary"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// WriteParameterSweep writes the result of a parameter sweep as text: a summary of which parameter
// value meets the objectives, and a table with one row per value. No line exceeds options.Width. It
// fails only if writing to w fails.
func WriteParameterSweep(w io.Writer, t *vary.Table, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := printer{terminalWidth: min(max(width, minWidth), maxWidth), useColour: options.UseColour}
	p.writeParagraph("", styleFaint, sanitizeLine(t.Scenario+" · "+strings.Join(sweepMetadata(t), " · ")))
	p.writeInputWarnings(t.ScenarioWarnings)
	p.writeLine("")
	p.writeParagraph("", styleBold, sanitizeLine(t.Summary()))
	p.writeTable(sweepTable(t))
	if len(t.DescribeConstantColumns()) > 0 {
		p.writeParagraph("= ", styleFaint, sanitizeLine(describeConstantColumns(t)))
	}
	for i, note := range append(t.Legend(), t.Notes...) {
		if i == 0 {
			p.writeLine("")
		}
		p.writeParagraph("", styleNormal, sanitizeLine(note))
	}
	p.writeWarnings(withoutInputWarnings(t.Warnings, t.ScenarioWarnings))
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// WriteSweepHTML writes the result of a parameter sweep as an HTML page with charts.
func WriteSweepHTML(w io.Writer, t *vary.Table) error { return sweepReport(t).writeHTML(w) }

// WriteSweepMarkdown writes the result of a parameter sweep as Markdown.
func WriteSweepMarkdown(w io.Writer, t *vary.Table) error { return sweepReport(t).writeMarkdown(w) }

// sweepMetadata returns the model, run count, seed and version of a parameter sweep.
func sweepMetadata(t *vary.Table) []string {
	return []string{"simulated", t.Model, result.FormatCount(t.Replications, "run") + " each", fmt.Sprintf("seed %d", t.Seed), "kafkasim " + t.Version}
}

func describeConstantColumns(t *vary.Table) string {
	return "the same for all: " + strings.Join(t.DescribeConstantColumns(), ", ")
}

func sweepTable(t *vary.Table) *table {
	out := &table{title: t.RowNameHeading(), hasTwoLineHeaders: true}
	for i := range t.Columns {
		if t.IsColumnShown(i) {
			out.headers = append(out.headers, columnHeader{t.Columns[i].Title, i})
		}
	}
	hasVerdicts := t.Rows[0].Verdict != ""
	if hasVerdicts {
		out.headers = append(out.headers, columnHeader{"objectives", 0})
	}
	for i := range t.Rows {
		r := tableRow{name: t.RowName(i)}
		for k := range t.Columns {
			if t.IsColumnShown(k) {
				r.cells = append(r.cells, t.FormatCell(i, k))
			}
		}
		if hasVerdicts {
			verdict := t.Rows[i].Verdict
			if t.RecommendedRowIndex != nil && i == *t.RecommendedRowIndex {
				if verdict, r.style = "recommended", styleSuccess; i == *t.FirstPassingRowIndex {
					verdict = "first pass"
				}
			}
			r.cells = append(r.cells, verdict)
		}
		out.rows = append(out.rows, r)
	}
	return out
}

func sweepReport(t *vary.Table) *document {
	d := &document{title: t.Scenario + ", varied", subtitleItems: sweepMetadata(t), description: t.Summary()}
	blocks := append(inputWarningBlocks(t.ScenarioWarnings), contentBlock{table: sweepTable(t)})
	if len(t.DescribeConstantColumns()) > 0 {
		blocks = append(blocks, paragraphBlock("Also "+describeConstantColumns(t)+"."))
	}
	for _, note := range append(t.Legend(), t.Notes...) {
		blocks = append(blocks, paragraphBlock(note))
	}
	for _, w := range withoutInputWarnings(t.Warnings, t.ScenarioWarnings) {
		blocks = append(blocks, labelledBlock("Warning: ", styleWarning, w))
	}
	d.addSection(section{"values", "Value by value", blocks})
	if f := plot.DurabilityFigure(t); f != nil {
		d.addSection(section{"durability", "Durability and cost", []contentBlock{
			paragraphBlock("Latency is that of writes while nothing is broken. Writes wait where too few copies are there, or no leader: a year of an average partition."),
			{figures: []*plot.Figure{f}},
		}})
	}
	d.addSection(section{"verdicts", "Objectives", sweepVerdictBlocks(t)})
	if figures := plot.VariantComparisonFigures(t); len(figures) > 0 {
		d.addSection(section{"time", "Over time", []contentBlock{
			paragraphBlock("A line is the mean over " + result.FormatCount(t.Replications, "run") + " with one value. Point at a figure to read them; a dashed line is a fault, tinted while it lasts."),
			{figures: figures},
		}})
	}
	set := t.Runs[0].Set
	d.addSection(section{"scenario", "The scenario", []contentBlock{{preformattedText: set.About.Text}}})
	return d
}

// sweepVerdictBlocks returns a collapsed list of objective verdicts for each value of a parameter
// sweep.
func sweepVerdictBlocks(t *vary.Table) []contentBlock {
	var blocks []contentBlock
	for i := range t.Runs {
		var all []verdictEntry
		for k := range t.Runs[i].Set.Objectives {
			o := &t.Runs[i].Set.Objectives[k]
			all = append(all, verdictEntry{verdictLabel: o.Verdict.String(), style: verdictStyle(o.Verdict), objectiveOrScenarioName: o.Expression, evidenceText: describeEvidence(o)})
		}
		if len(all) > 0 {
			blocks = append(blocks, contentBlock{collapsedSections: []section{{title: t.RowName(i) + ": " + t.Rows[i].Verdict, blocks: []contentBlock{{verdicts: all}}}}})
		}
	}
	return blocks
}
