package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare/realday"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/models/result"
)

// RealDay writes how a simulated day differs from a measured one as tables. No line is
// longer than the width. The only errors are w's.
func RealDay(w io.Writer, d *realday.Day, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := page{width: min(max(width, leastWidth), mostWidth), colour: options.Colour}
	p.paragraph("", faint, strings.Join(dayParts(d), " · "))
	p.line("")
	for _, doubt := range d.Doubts {
		p.paragraph("Warning: ", unsure, clean(doubt))
		p.line("")
	}
	if words := d.Words(); words != "" {
		p.paragraph("", normal, clean(words))
	}
	p.add(dayTable(d))
	p.line("")
	p.paragraph("", faint, clean(strings.Join(dayNotes(d), " ")))
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// RealDayHTML writes it as one page with figures; RealDayMarkdown as Markdown.
func RealDayHTML(w io.Writer, d *realday.Day) error { return dayReport(d).html(w) }

// RealDayMarkdown writes it as Markdown.
func RealDayMarkdown(w io.Writer, d *realday.Day) error { return dayReport(d).markdown(w) }

func dayReport(d *realday.Day) *document {
	doc := &document{title: d.Scenario + " and a measured day", parts: dayParts(d)}
	var blocks []block
	for _, doubt := range d.Doubts {
		blocks = append(blocks, marked("Warning: ", unsure, doubt))
	}
	blocks = append(blocks, paragraph(d.Words()), block{table: dayTable(d)})
	blocks = append(blocks, paragraph(strings.Join(dayNotes(d), " ")))
	doc.add(section{"differences", "By how much they differ", blocks})
	doc.add(section{"time", "Over time", []block{
		paragraph("Point at a figure to read its values; a dashed line is a fault of the simulated day, tinted while it lasts."),
		{figures: plot.RealDay(d)},
	}})
	return doc
}

// dayParts are what was held against what.
func dayParts(d *realday.Day) []string {
	zone := ""
	if d.Clock && d.UTC {
		zone = " UTC"
	}
	return []string{
		d.Scenario, string(d.Origin), result.Counted(d.Replications, "run"),
		"measured: " + strings.Join(d.Sources, ", "), d.When(d.From) + " to " + d.When(d.To) + zone,
	}
}

func dayTable(d *realday.Day) *table {
	t := &table{title: "the day", heads: []head{{"simulated", 0}, {"when", 2}, {"measured", 0}, {"when", 2}, {"simulated is", 1}}}
	for i := range d.Lines {
		l := &d.Lines[i]
		for k := range l.Rows {
			r := &l.Rows[k]
			figures := []string{l.Value(r, r.Simulated), "", l.Value(r, r.Measured), "", r.Difference()}
			if r.What == realday.Peak && r.Simulated > 0 {
				figures[1] = d.When(r.SimulatedAt)
			}
			if r.What == realday.Peak && r.Measured > 0 {
				figures[3] = d.When(r.MeasuredAt)
			}
			t.rows = append(t.rows, row{name: l.Name(r), figures: figures})
		}
	}
	return t
}

// dayNotes are what a reader must know beside the numbers.
func dayNotes(d *realday.Day) []string {
	var notes []string
	for i := range d.Lines {
		if l := &d.Lines[i]; len(l.Rows) == 0 {
			notes = append(notes, fmt.Sprintf("The run does not tell its %s over time.", l.Kind))
		}
	}
	for _, note := range d.Notes {
		notes = append(notes, strings.TrimSuffix(note, ".")+".")
	}
	return notes
}
