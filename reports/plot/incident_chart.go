package plot

import (
	"image/color"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/sim/format"
)

// IncidentChart plots the minutes around the worst incident of a long run, from the run that the replay shows. It
// returns nil if there is no replay, or no incident that is too short for DayChart.
func IncidentChart(set *result.Set) *Figure {
	const steps = 120
	if set.Replay == nil || set.Replay.Run == 0 {
		return nil
	}
	totals := &set.Replay.Main.Totals
	period := set.About.CloseUp(totals)
	if period.To == 0 {
		return nil
	}
	grid := result.Grid{Start: period.From, Step: (period.To - period.From) / steps, Count: steps + 1}

	ch := &dayChart{TimeChart: NewTimeChart(&set.About, ""), grid: grid}
	add := func(title, unit string, colour color.NRGBA, track playback.Track, base int64) {
		values := peaksOnGrid(track, grid, base)
		if peak := maxOrZero(values); peak > 0 {
			ch.panels = append(ch.panels, dayPanel{
				title: title, note: "up to " + format.ApproximateQuantity(peak, "records"), unit: unit, colour: colour,
				values: values, isStepped: true,
			})
		}
	}
	add("Under-replicated partitions", "partitions", SeriesPalette[4], totals.UnderReplicated, 0)
	add("Records waiting in producers", "records", MutedColour, totals.Buffered, 0)
	add("Records that consumers are behind", "records", Blue, totals.Lag, 0)
	add("Records lost", "records", Orange, totals.Lost, totals.Lost.At(playback.MillisOf(period.From)))

	clock := set.About.Clock()
	title := "Close-up from " + clock.Format(period.From) + " to " + clock.Format(period.To)
	caption := "Run " + format.Int(set.Replay.Run) + " of " + format.Int(set.Replications) + ", all topics and groups"
	return ch.figure("incident", title, caption, period.From.Seconds())
}

// peaksOnGrid returns how far a track rises above a base in the step before each point of a grid.
func peaksOnGrid(track playback.Track, grid result.Grid, base int64) []float64 {
	values := make([]float64, grid.Count)
	for i := range values {
		values[i] = float64(track.At(playback.MillisOf(grid.At(max(0, i-1)))) - base)
	}
	for _, p := range track {
		if at := p.At.Duration(); at > grid.Start && at <= grid.At(grid.Count-1) {
			i := grid.PointAtOrAfter(at)
			values[i] = max(values[i], float64(p.Value-base))
		}
	}
	return values
}
