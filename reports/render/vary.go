package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare/vary"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/models/result"
)

// Varied writes what came of one value after another for a key: which is enough, and a row for
// each. No line is longer than the width. The only errors are w's.
func Varied(w io.Writer, t *vary.Table, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := page{width: min(max(width, leastWidth), mostWidth), colour: options.Colour}
	p.paragraph("", faint, clean(t.Scenario+" · "+strings.Join(variedParts(t), " · ")))
	p.doubts(t.Doubts)
	p.line("")
	p.paragraph("", bold, clean(t.Words()))
	p.add(variedTable(t))
	if len(t.Alike()) > 0 {
		p.paragraph("= ", faint, clean(alikeWords(t)))
	}
	for i, note := range append(t.Legend(), t.Notes...) {
		if i == 0 {
			p.line("")
		}
		p.paragraph("", normal, clean(note))
	}
	p.warnings(withoutDoubts(t.Warnings, t.Doubts))
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// VariedHTML writes it as one page with figures; VariedMarkdown as Markdown.
func VariedHTML(w io.Writer, t *vary.Table) error { return variedReport(t).html(w) }

// VariedMarkdown writes it as Markdown.
func VariedMarkdown(w io.Writer, t *vary.Table) error { return variedReport(t).markdown(w) }

// variedParts are what was run.
func variedParts(t *vary.Table) []string {
	return []string{"simulated", t.Plane, result.Counted(t.Replications, "run") + " each", fmt.Sprintf("seed %d", t.Seed), "kafkasim " + t.Version}
}

func alikeWords(t *vary.Table) string { return "the same for all: " + strings.Join(t.Alike(), ", ") }

func variedTable(t *vary.Table) *table {
	shown := &table{title: t.Heading(), tall: true}
	for i := range t.Columns {
		if t.IsShown(i) {
			shown.heads = append(shown.heads, head{t.Columns[i].Title, i})
		}
	}
	judged := t.Rows[0].Verdict != ""
	if judged {
		shown.heads = append(shown.heads, head{"objectives", 0})
	}
	for i := range t.Rows {
		r := row{name: t.Name(i)}
		for k := range t.Columns {
			if t.IsShown(k) {
				r.figures = append(r.figures, t.Figure(i, k))
			}
		}
		if judged {
			verdict := t.Rows[i].Verdict
			if t.Recommended != nil && i == *t.Recommended {
				if verdict, r.style = "recommended", good; i == *t.First {
					verdict = "first pass"
				}
			}
			r.figures = append(r.figures, verdict)
		}
		shown.rows = append(shown.rows, r)
	}
	return shown
}

func variedReport(t *vary.Table) *document {
	d := &document{title: t.Scenario + ", varied", parts: variedParts(t), lead: t.Words()}
	blocks := append(doubtBlocks(t.Doubts), block{table: variedTable(t)})
	if len(t.Alike()) > 0 {
		blocks = append(blocks, paragraph("Also "+alikeWords(t)+"."))
	}
	for _, note := range append(t.Legend(), t.Notes...) {
		blocks = append(blocks, paragraph(note))
	}
	for _, w := range withoutDoubts(t.Warnings, t.Doubts) {
		blocks = append(blocks, marked("Warning: ", unsure, w))
	}
	d.add(section{"values", "Value by value", blocks})
	if f := plot.Durability(t); f != nil {
		d.add(section{"durability", "Durability and cost", []block{
			paragraph("Latency is that of writes while nothing is broken. Writes wait where too few copies are there, or no leader: a year of an average partition."),
			{figures: []*plot.Figure{f}},
		}})
	}
	d.add(section{"verdicts", "Objectives", variedVerdicts(t)})
	if figures := plot.Varied(t); len(figures) > 0 {
		d.add(section{"time", "Over time", []block{
			paragraph("A line is the mean over " + result.Counted(t.Replications, "run") + " with one value. Point at a figure to read them; a dashed line is a fault, tinted while it lasts."),
			{figures: figures},
		}})
	}
	set := t.Runs[0].Set
	d.add(section{"scenario", "The scenario", []block{{source: set.About.Text}}})
	return d
}

// variedVerdicts are the objectives of each value.
func variedVerdicts(t *vary.Table) []block {
	var blocks []block
	for i := range t.Runs {
		var all []verdict
		for k := range t.Runs[i].Set.Objectives {
			o := &t.Runs[i].Set.Objectives[k]
			all = append(all, verdict{word: o.Verdict.String(), style: verdictStyle(o.Verdict), subject: o.Expression, evidence: evidence(o)})
		}
		if len(all) > 0 {
			blocks = append(blocks, block{folded: []section{{title: t.Name(i) + ": " + t.Rows[i].Verdict, blocks: []block{{verdicts: all}}}}})
		}
	}
	return blocks
}
