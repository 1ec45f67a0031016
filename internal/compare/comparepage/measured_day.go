package comparepage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/compare/realday"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// MeasuredDayReport compares a simulated day with a day that was measured on a real cluster.
func MeasuredDayReport(d *realday.Comparison) *render.Document {
	charts := func() []*plot.Figure { return measuredDayFigures(d) }
	doc := &render.Document{
		Title: d.Scenario + ": simulated vs. measured", Metadata: measuredDayMetadata(d),
		Verdict: render.VerdictFromText(cmp.Or(d.Summary(), "No measured series can be compared with the simulation."),
			render.StyleNormal),
		Chart: func() *plot.Figure { return cmp.Or(charts()...) },
	}
	for i := range d.Series {
		if l := &d.Series[i]; len(l.SummaryRows) > 0 && len(doc.KeyFigures) < render.MaxKeyFigures {
			r := &l.SummaryRows[0]
			doc.KeyFigures = append(doc.KeyFigures, render.KeyFigure{
				Label: format.Capitalize(l.RowLabel(r)),
				Value: l.FormatRowValue(r, r.SimulatedValue),
				Note:  "simulated; " + l.FormatRowValue(r, r.MeasuredValue) + " measured",
			})
		}
	}
	doc.SetCaveats(d.Warnings, d.HasModelCaveat)
	doc.Sections = []render.Section{
		render.NewAnchoredSection("differences", "Differences", measuredDayTable(d),
			render.NewSection("", render.FaintParagraph(strings.Join(measuredDayNotes(d), " ")))),
		render.NewAnchoredSection("time", "Over time",
			render.ChartGrid{Build: func() []*plot.Figure { return otherCharts(charts()) }}),
	}
	return doc
}

func otherCharts(charts []*plot.Figure) []*plot.Figure { return charts[min(len(charts), 1):] }

// measuredDayMetadata returns the measurement sources and the time range that were
// compared.
func measuredDayMetadata(d *realday.Comparison) []string {
	zone := ""
	if d.HasTimeOfDay && d.IsUTC {
		zone = " UTC"
	}
	return []string{
		string(d.Origin),
		format.Count(d.Replications, "run"),
		"measured: " + strings.Join(d.MeasurementFileNames, ", "),
		d.FormatTime(d.OverlapStart) + " to " + d.FormatTime(d.OverlapEnd) + zone,
	}
}

func measuredDayTable(d *realday.Comparison) *render.Table {
	t := &render.Table{Title: "metric", Headers: []string{"simulated", "when", "measured", "when", "simulated is"}}
	for i := range d.Series {
		l := &d.Series[i]
		for k := range l.SummaryRows {
			r := &l.SummaryRows[k]
			cells := []string{
				l.FormatRowValue(r, r.SimulatedValue),
				"",
				l.FormatRowValue(r, r.MeasuredValue),
				"",
				r.DescribeDifference(),
			}
			if r.Statistic == realday.StatisticPeak && r.SimulatedValue > 0 {
				cells[1] = d.FormatTime(r.SimulatedPeakTime)
			}
			if r.Statistic == realday.StatisticPeak && r.MeasuredValue > 0 {
				cells[3] = d.FormatTime(r.MeasuredPeakTime)
			}
			t.Rows = append(t.Rows, render.TableRow{Name: l.RowLabel(r), Cells: cells})
		}
	}
	return t
}

// measuredDayNotes returns the caveats that are printed below the comparison with a measured day.
func measuredDayNotes(d *realday.Comparison) []string {
	var notes []string
	for i := range d.Series {
		if l := &d.Series[i]; len(l.SummaryRows) == 0 {
			notes = append(notes, fmt.Sprintf("The result has no time series of %s.", l.Quantity))
		}
	}
	for _, note := range d.Notes {
		notes = append(notes, strings.TrimSuffix(note, ".")+".")
	}
	return notes
}

// measuredDayFigures overlays each measured series on the simulated one. The series that differs most comes first.
func measuredDayFigures(d *realday.Comparison) (figures []*plot.Figure) {
	worst, _ := d.WorstSeries()
	for i := range d.Series {
		l := &d.Series[i]
		ch := &plot.TimeChart{
			Unit:    l.Quantity.Unit(),
			Markers: plot.FaultMarkers(d.Faults),
			XAxis:   plot.TimeAxisOf(result.Clock{RunLength: d.OverlapEnd}),
		}
		if d.HasTimeOfDay {
			ch.XAxis = plot.TimeOfDayAxis(d.StartTimeOfDay, d.FormatTime)
		}
		if l.SimulatedValues != nil {
			simulated := plot.ChartLine{
				TimeSeries:     timeSeriesFromComparison(l, l.SimulatedValues),
				Label:          "simulated",
				Colour:         plot.Blue,
				BandLegendNoun: "runs",
			}
			if l.SimulatedMin != nil {
				simulated.MinValues = l.SimulatedMin
				simulated.MaxValues = l.SimulatedMax
				simulated.BandColour = plot.TranslucentBlue
			}
			ch.Lines = append(ch.Lines, simulated)
		}
		ch.Lines = append(ch.Lines, plot.ChartLine{
			TimeSeries: timeSeriesFromComparison(l, l.MeasuredValues), Label: "measured", Colour: plot.Orange,
		})
		name := "day-" + strings.ReplaceAll(l.Quantity.String(), " ", "-")
		if f := ch.ToFigure(name, l.Title(), d.Scenario+"; simulated and measured"); f != nil && i == worst {
			figures = slices.Insert(figures, 0, f)
		} else if f != nil {
			figures = append(figures, f)
		}
	}
	return figures
}

func timeSeriesFromComparison(l *realday.SeriesComparison, values []float64) *plot.TimeSeries {
	return &plot.TimeSeries{TimesSeconds: lists.Map(l.SampleTimes, time.Duration.Seconds), MeanValues: values}
}
