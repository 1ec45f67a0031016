package comparepage

import (
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare/realday"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// SimulatedVsMeasuredDayFigures returns one figure for each compared time series. Each figure
// overlays a day of measurements from a real cluster on the simulated day.
func SimulatedVsMeasuredDayFigures(d *realday.Comparison) []*plot.Figure {
	var figures []*plot.Figure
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
		if f := ch.ToFigure(name, l.Title(), d.Scenario+"; simulated and measured"); f != nil {
			figures = append(figures, f)
		}
	}
	return figures
}

func timeSeriesFromComparison(l *realday.SeriesComparison, values []float64) *plot.TimeSeries {
	t := &plot.TimeSeries{MinValues: values, MeanValues: values, MaxValues: values}
	for _, at := range l.SampleTimes {
		t.TimesSeconds = append(t.TimesSeconds, at.Seconds())
	}
	return t
}
