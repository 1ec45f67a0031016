package calibrate

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/sim/format"
)

// WriteText writes a human-readable report of the calibration: the initial and estimated parameters
// with their uncertainty, the residual of each measured value, and any warnings.
func (p *Profile) WriteText(w io.Writer) error {
	var out bytes.Buffer
	rows := [][]string{{"parameter", "before", "after", "95 % interval"}}
	for i := range p.Parameters {
		q := &p.Parameters[i]
		source := string(q.Source)
		switch {
		case q.Source == SourceMeasuredDirectly:
			source = q.formatReadingCount()
		case !q.DeterminedByData:
			source = "not determined"
		}
		before := formatParameter(q.Name, q.InitialValue)
		if q.InitialValue == 0 {
			before = format.Missing
		}
		rows = append(rows, []string{
			q.Name,
			before,
			formatParameter(q.Name, q.Value),
			formatParameter(q.Name, q.Value/q.UncertaintyFactor()) + " … " +
				formatParameter(q.Name, q.Value*q.UncertaintyFactor()),
			source,
		})
	}
	writeTable(&out, rows)
	out.WriteByte('\n')
	writeTable(&out, p.relativeErrorTable())
	for _, warning := range p.Warnings {
		fmt.Fprintf(&out, "\nwarning: %s\n", warning)
	}
	_, err := w.Write(out.Bytes())
	return err
}

// relativeErrorTable returns a table of the measured values and the fitted profile's relative
// errors, with one row per metric of each measurement.
func (p *Profile) relativeErrorTable() [][]string {
	head := []string{"measured, simulation error"}
	for _, k := range latencyStatisticNames {
		head = append(head, k, "")
	}
	rows := [][]string{head}
	for i := 0; i < len(p.MetricComparisons); {
		first := &p.MetricComparisons[i]
		row := []string{first.Metric}
		for _, k := range latencyStatisticNames {
			if i < len(p.MetricComparisons) && p.MetricComparisons[i].Metric == first.Metric &&
				p.MetricComparisons[i].Scenario == first.Scenario && p.MetricComparisons[i].Statistic == k {
				row = append(row, p.MetricComparisons[i].formatValue(p.MetricComparisons[i].Measured),
					fmt.Sprintf("%+.0f %%", 100*p.MetricComparisons[i].RelativeError()))
				i++
			} else {
				row = append(row, format.Missing, "")
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// writeTable writes rows as aligned columns. The first column is left-aligned and the others are
// right-aligned.
func writeTable(out *bytes.Buffer, rows [][]string) {
	var widths []int
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	for _, row := range rows {
		var line strings.Builder
		for i, cell := range row {
			gap := strings.Repeat(" ", widths[i]-utf8.RuneCountInString(cell))
			if i == 0 {
				line.WriteString(cell + gap)
			} else {
				line.WriteString("  " + gap + cell)
			}
		}
		out.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
}
