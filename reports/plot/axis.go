package plot

import (
	"cmp"
	"math"
	"strconv"
	"time"

	"gonum.org/v1/plot"

	"github.com/kafkasim/kafkasim/sim/format"
)

// A DisplayUnit is the unit in which an axis shows its values.
type DisplayUnit struct {
	ConversionFactor float64 // factor that converts base units to the displayed unit
	symbol           string  // unit symbol; "" for a plain number
}

// DisplayUnitFor returns the most readable display unit for values up to maxValue.
func DisplayUnitFor(unit string, maxValue float64) DisplayUnit {
	switch unit {
	case "s":
		switch {
		case maxValue < 1e-3:
			return DisplayUnit{1e6, "µs"}
		case maxValue < 1:
			return DisplayUnit{1e3, "ms"}
		case maxValue < 300:
			return DisplayUnit{1, "s"}
		case maxValue < 7200:
			return DisplayUnit{1. / 60, "min"}
		}
		return DisplayUnit{1. / 3600, "h"}
	case "bytes/s":
		switch {
		case maxValue < 1e5:
			return DisplayUnit{1e-3, "KB/s"}
		case maxValue < 1e9:
			return DisplayUnit{1e-6, "MB/s"}
		}
		return DisplayUnit{1e-9, "GB/s"}
	case "ratio":
		return DisplayUnit{100, "%"}
	}
	return DisplayUnit{1, unit}
}

// name returns the unit as a word, for an axis whose quantity is in the chart's title.
func (u DisplayUnit) name() string {
	return cmp.Or(map[string]string{"s": "seconds", "min": "minutes", "h": "hours"}[u.symbol], u.symbol)
}

// AxisLabel returns the unit in brackets, or "" for a plain number.
func (u DisplayUnit) AxisLabel() string {
	if u.symbol == "" {
		return ""
	}
	return "[" + u.symbol + "]"
}

// LinearTicks places ticks at round numbers on a linear axis. It divides the axis into about
// TargetIntervalCount intervals, and never more than one extra. A TargetIntervalCount of 0 means 5.
type LinearTicks struct{ TargetIntervalCount float64 }

// NarrowPanelTickCount is the target number of ticks for a small panel next to others.
const NarrowPanelTickCount = 3

// Ticks implements plot.Ticker. Ticks are spaced by 1, 2 or 5 times a power of ten.
func (t LinearTicks) Ticks(low, high float64) []plot.Tick {
	if !(high > low) || math.IsInf(high-low, 0) {
		return []plot.Tick{{Value: low, Label: format.Number(low)}}
	}
	wanted := cmp.Or(t.TargetIntervalCount, 5)
	step := math.Pow(10, math.Floor(math.Log10((high-low)/wanted)))
	// Widen the tick spacing to 2, 5 or 10 times the power of ten until few enough ticks remain.
	for _, factor := range []float64{2, 2.5, 2} {
		if (high-low)/step > wanted+1 {
			step *= factor
		}
	}
	digits := max(0, int(math.Ceil(-math.Log10(step)-1e-9)))
	var ticks []plot.Tick
	for i := math.Ceil(low/step - 1e-9); i*step <= high+1e-9*step; i++ {
		ticks = append(ticks, plot.Tick{Value: i * step, Label: tickLabel(i*step+0, digits)})
	}
	return ticks
}

// tickLabel formats a tick value with the given number of decimals.
func tickLabel(v float64, digits int) string {
	if digits == 0 {
		return format.WholeNumber(v)
	}
	return strconv.FormatFloat(v, 'f', digits, 64)
}

// hourTicks places ticks at multiples of whole hours on an axis whose values are in seconds.
type hourTicks struct{}

// Ticks implements plot.Ticker.
func (hourTicks) Ticks(low, high float64) []plot.Tick {
	const maxTicks = 9
	step := 3600.0
	for _, hours := range []float64{1, 2, 3, 6, 12, 24, 48, 168} {
		step = hours * 3600
		if (high-low)/step <= maxTicks {
			break
		}
	}
	var ticks []plot.Tick
	for at := math.Ceil(low/step-1e-9) * step; at <= high+1e-9*step; at += step {
		ticks = append(ticks, plot.Tick{Value: at, Label: format.Number(at/3600 + 0)})
	}
	return ticks
}

// LogTicks places ticks on a logarithmic axis at 1, 2 and 5 times each power of ten. Values are in
// base units and are labeled with their unit. The 2 and 5 ticks are labeled only if the axis spans
// less than two decades.
type LogTicks struct{ Unit string }

// Ticks implements plot.Ticker.
func (t LogTicks) Ticks(low, high float64) []plot.Tick {
	decades := math.Log10(high / low)
	var ticks []plot.Tick
	for e := math.Floor(math.Log10(low)); e <= math.Ceil(math.Log10(high)); e++ {
		for _, factor := range []float64{1, 2, 5} {
			v := factor * math.Pow(10, e)
			if v < low*(1-1e-9) || v > high*(1+1e-9) {
				continue
			}
			tick := plot.Tick{Value: v}
			if factor == 1 || decades < 2 {
				tick.Label = format.Quantity(v, t.Unit)
			}
			ticks = append(ticks, tick)
		}
	}
	return ticks
}

// PercentileTicks places ticks on a percentile axis, on which quantile p is at −log10(1−p).
type PercentileTicks struct{}

// Ticks implements plot.Ticker.
func (PercentileTicks) Ticks(_, high float64) []plot.Tick {
	ticks := []plot.Tick{{Value: 0, Label: "0 %"}, {Value: PercentilePosition(0.5), Label: "50"}}
	for _, t := range []plot.Tick{
		{Value: 1, Label: "90"},
		{Value: 2, Label: "99"},
		{Value: 3, Label: "99.9"},
		{Value: 4, Label: "99.99"},
		{Value: maxPercentilePosition, Label: "max"},
	} {
		if t.Value <= high+1e-9 {
			ticks = append(ticks, t)
		}
	}
	return ticks
}

// maxPercentilePosition is the x coordinate at which a percentile axis shows the maximum (the 100th
// percentile), which would otherwise lie at infinity.
const maxPercentilePosition = 4.7

// PercentilePosition returns the position of quantile p on a percentile axis.
func PercentilePosition(p float64) float64 {
	if p >= 1 {
		return maxPercentilePosition
	}
	return -math.Log10(1 - p)
}

// minuteTicks labels an axis of seconds at round numbers of minutes.
type minuteTicks struct{}

// Ticks implements plot.Ticker.
func (minuteTicks) Ticks(low, high float64) []plot.Tick {
	ticks := LinearTicks{}.Ticks(low/60, high/60)
	for i := range ticks {
		ticks[i].Value *= 60
	}
	return ticks
}

// LogScaleThresholdRatio is the ratio of the largest to the smallest value above which an axis becomes
// logarithmic.
const LogScaleThresholdRatio = 20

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
