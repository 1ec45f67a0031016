package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/realday"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// WriteMeasuredDayComparison writes a text comparison of a simulated day with a day that was
// measured on a real cluster. No line exceeds options.Width. It fails only if writing to w fails.
func WriteMeasuredDayComparison(w io.Writer, d *realday.Comparison, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := printer{terminalWidth: min(max(width, minWidth), maxWidth), useColour: options.UseColour}
	p.writeParagraph("", styleFaint, strings.Join(measuredDayMetadata(d), " · "))
	p.writeLine("")
	for _, warning := range d.Warnings {
		p.writeParagraph("Warning: ", styleWarning, sanitizeLine(warning))
		p.writeLine("")
	}
	if summary := d.Summary(); summary != "" {
		p.writeParagraph("", styleNormal, sanitizeLine(summary))
	}
	p.writeTable(measuredDayTable(d))
	p.writeLine("")
	p.writeParagraph("", styleFaint, sanitizeLine(strings.Join(measuredDayNotes(d), " ")))
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// WriteMeasuredDayHTML writes a comparison of a simulated day with a measured one as an HTML page
// with charts.
func WriteMeasuredDayHTML(w io.Writer, d *realday.Comparison) error {
	return measuredDayReport(d).writeHTML(w)
}

// WriteMeasuredDayMarkdown writes a comparison of a simulated day with a measured one as Markdown.
func WriteMeasuredDayMarkdown(w io.Writer, d *realday.Comparison) error {
	return measuredDayReport(d).writeMarkdown(w)
}

func measuredDayReport(d *realday.Comparison) *document {
	doc := &document{title: d.Scenario + " and a measured day", subtitleItems: measuredDayMetadata(d)}
	var blocks []contentBlock
	for _, warning := range d.Warnings {
		blocks = append(blocks, labelledBlock("Warning: ", styleWarning, warning))
	}
	blocks = append(blocks, paragraphBlock(d.Summary()), contentBlock{table: measuredDayTable(d)})
	blocks = append(blocks, paragraphBlock(strings.Join(measuredDayNotes(d), " ")))
	doc.addSection(section{"differences", "By how much they differ", blocks})
	doc.addSection(section{"time", "Over time", []contentBlock{
		paragraphBlock("Point at a figure to read its values; a dashed line is a fault of the simulated day, tinted while it lasts."),
		{figures: plot.SimulatedVsMeasuredDayFigures(d)},
	}})
	return doc
}

// measuredDayMetadata returns the scenario, the measurement sources and the time range that were
// compared.
func measuredDayMetadata(d *realday.Comparison) []string {
	zone := ""
	if d.HasTimeOfDay && d.IsUTC {
		zone = " UTC"
	}
	return []string{
		d.Scenario, string(d.Origin), result.FormatCount(d.Replications, "run"),
		"measured: " + strings.Join(d.MeasurementFileNames, ", "), d.FormatTime(d.OverlapStart) + " to " + d.FormatTime(d.OverlapEnd) + zone,
	}
}

func measuredDayTable(d *realday.Comparison) *table {
	t := &table{title: "the day", headers: []columnHeader{{"simulated", 0}, {"when", 2}, {"measured", 0}, {"when", 2}, {"simulated is", 1}}}
	for i := range d.Series {
		l := &d.Series[i]
		for k := range l.SummaryRows {
			r := &l.SummaryRows[k]
			cells := []string{l.FormatRowValue(r, r.SimulatedValue), "", l.FormatRowValue(r, r.MeasuredValue), "", r.DescribeDifference()}
			if r.Statistic == realday.StatisticPeak && r.SimulatedValue > 0 {
				cells[1] = d.FormatTime(r.SimulatedPeakTime)
			}
			if r.Statistic == realday.StatisticPeak && r.MeasuredValue > 0 {
				cells[3] = d.FormatTime(r.MeasuredPeakTime)
			}
			t.rows = append(t.rows, tableRow{name: l.RowLabel(r), cells: cells})
		}
	}
	return t
}

// measuredDayNotes returns the caveats that are printed below the comparison with a measured day.
func measuredDayNotes(d *realday.Comparison) []string {
	var notes []string
	for i := range d.Series {
		if l := &d.Series[i]; len(l.SummaryRows) == 0 {
			notes = append(notes, fmt.Sprintf("The run does not tell its %s over time.", l.Quantity))
		}
	}
	for _, note := range d.Notes {
		notes = append(notes, strings.TrimSuffix(note, ".")+".")
	}
	return notes
}
