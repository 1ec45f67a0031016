package plot

import (
	"math"
	"strings"
	"time"

	"gonum.org/v1/plot"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare/realday"
	"github.com/kafkasim/kafkasim/sim/format"
)

// SimulatedVsMeasuredDayFigures returns one figure for each compared time series. Each figure
// overlays a day of measurements from a real cluster on the simulated day.
func SimulatedVsMeasuredDayFigures(d *realday.Comparison) []*Figure {
	var figures []*Figure
	for i := range d.Series {
		l := &d.Series[i]
		ch := &timeChart{
			unit:    l.Quantity.Unit(),
			markers: faultMarkers(d.Faults),
			xAxis:   timeAxisOf(result.Clock{RunLength: d.OverlapEnd}),
		}
		if d.HasTimeOfDay {
			ch.xAxis = timeAxis{
				"time of day",
				timeOfDayTicks{d.StartTimeOfDay},
				func(at float64) string { return d.FormatTime(secondsToDuration(at)) },
			}
		}
		if l.SimulatedValues != nil {
			simulated := chartLine{
				timeSeries:     timeSeriesFromComparison(l, l.SimulatedValues),
				label:          "simulated",
				colour:         blue,
				bandLegendNoun: "runs",
			}
			if l.SimulatedMin != nil {
				simulated.minValues = l.SimulatedMin
				simulated.maxValues = l.SimulatedMax
				simulated.bandColour = translucentBlue
			}
			ch.lines = append(ch.lines, simulated)
		}
		ch.lines = append(ch.lines, chartLine{
			timeSeries: timeSeriesFromComparison(l, l.MeasuredValues), label: "measured", colour: orange,
		})
		name := "day-" + strings.ReplaceAll(l.Quantity.String(), " ", "-")
		if f := ch.toFigure(name, l.Title(), d.Scenario+"; simulated and measured"); f != nil {
			figures = append(figures, f)
		}
	}
	return figures
}

// timeSeriesFromComparison returns the simulated or measured values of a compared series as a timeSeries.
func timeSeriesFromComparison(l *realday.SeriesComparison, values []float64) *timeSeries {
	t := &timeSeries{minValues: values, meanValues: values, maxValues: values}
	for _, at := range l.SampleTimes {
		t.timesSeconds = append(t.timesSeconds, at.Seconds())
	}
	return t
}

func secondsToDuration(s float64) time.Duration { return time.Duration(math.Round(s * 1e9)) }

// timeOfDayTicks labels a time axis with times of day, for a run that begins at startTimeOfDay.
type timeOfDayTicks struct{ startTimeOfDay time.Duration }

// maxTimeOfDayTicks is the number of time-of-day labels that fit on an axis.
const maxTimeOfDayTicks = 7

// Ticks implements plot.Ticker. Ticks fall on round clock times.
func (t timeOfDayTicks) Ticks(low, high float64) []plot.Tick {
	from := secondsToDuration(low) + t.startTimeOfDay
	to := secondsToDuration(high) + t.startTimeOfDay
	minutes := 1
	maxTicks := maxTimeOfDayTicks
	spansDays := to-from > 25*time.Hour // Allow an hour for the drain period after a run of one day.
	if spansDays {
		maxTicks = maxTimeOfDayTicks - 2 // Labels that include the day are twice as wide.
	}
	for _, next := range []int{2, 5, 10, 15, 30, 60, 120, 180, 240, 360, 720, 1440, 2880, 10080} {
		if to-from > time.Duration(maxTicks*minutes)*time.Minute {
			minutes = next
		}
	}
	step := time.Duration(minutes) * time.Minute
	var ticks []plot.Tick
	for at := (from + step - 1).Truncate(step); at <= to; at += step {
		label := format.TimeOfDay(at)
		if !spansDays && at > 24*time.Hour {
			label = format.TimeOfDay(at % (24 * time.Hour))
		}
		ticks = append(ticks, plot.Tick{Value: (at - t.startTimeOfDay).Seconds(), Label: label})
	}
	return ticks
}
