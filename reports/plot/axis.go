package plot

import (
	"cmp"
	"math"
	"strconv"

	"gonum.org/v1/plot"

	"github.com/kafkasim/kafkasim/sim/format"
)

// A displayUnit is the unit in which an axis shows its values.
type displayUnit struct {
	conversionFactor float64 // factor that converts base units to the displayed unit
	symbol           string  // unit symbol; "" for a plain number
}

// displayUnitFor returns the most readable display unit for values up to maxValue.
func displayUnitFor(unit string, maxValue float64) displayUnit {
	switch unit {
	case "s":
		switch {
		case maxValue < 1e-3:
			return displayUnit{1e6, "µs"}
		case maxValue < 1:
			return displayUnit{1e3, "ms"}
		case maxValue < 300:
			return displayUnit{1, "s"}
		case maxValue < 7200:
			return displayUnit{1. / 60, "min"}
		}
		return displayUnit{1. / 3600, "h"}
	case "bytes/s":
		switch {
		case maxValue < 1e5:
			return displayUnit{1e-3, "KB/s"}
		case maxValue < 1e9:
			return displayUnit{1e-6, "MB/s"}
		}
		return displayUnit{1e-9, "GB/s"}
	case "ratio":
		return displayUnit{100, "%"}
	}
	return displayUnit{1, unit}
}

// name returns the unit as a word, for an axis whose quantity is in the chart's title.
func (u displayUnit) name() string {
	return cmp.Or(map[string]string{"s": "seconds", "min": "minutes", "h": "hours"}[u.symbol], u.symbol)
}

// axisLabel returns the unit in brackets, or "" for a plain number.
func (u displayUnit) axisLabel() string {
	if u.symbol == "" {
		return ""
	}
	return "[" + u.symbol + "]"
}

// linearTicks places ticks at round numbers on a linear axis. It divides the axis into about
// targetIntervalCount intervals, and never more than one extra. A targetIntervalCount of 0 means 5.
type linearTicks struct{ targetIntervalCount float64 }

// narrowPanelTickCount is the target number of ticks for a small panel next to others.
const narrowPanelTickCount = 3

// Ticks implements plot.Ticker. Ticks are spaced by 1, 2 or 5 times a power of ten.
func (t linearTicks) Ticks(low, high float64) []plot.Tick {
	if !(high > low) || math.IsInf(high-low, 0) {
		return []plot.Tick{{Value: low, Label: format.Number(low)}}
	}
	wanted := t.targetIntervalCount
	if wanted == 0 {
		wanted = 5
	}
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

// logTicks places ticks on a logarithmic axis at 1, 2 and 5 times each power of ten. Values are in
// base units and are labeled with their unit. The 2 and 5 ticks are labeled only if the axis spans
// less than two decades.
type logTicks struct{ unit string }

// Ticks implements plot.Ticker.
func (t logTicks) Ticks(low, high float64) []plot.Tick {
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
				tick.Label = format.Quantity(v, t.unit)
			}
			ticks = append(ticks, tick)
		}
	}
	return ticks
}

// percentileTicks places ticks on a percentile axis, on which quantile p is at −log10(1−p).
type percentileTicks struct{}

// Ticks implements plot.Ticker.
func (percentileTicks) Ticks(_, high float64) []plot.Tick {
	ticks := []plot.Tick{{Value: 0, Label: "0 %"}, {Value: percentilePosition(0.5), Label: "50"}}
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

// percentilePosition returns the position of quantile p on a percentile axis.
func percentilePosition(p float64) float64 {
	if p >= 1 {
		return maxPercentilePosition
	}
	return -math.Log10(1 - p)
}

// padAxis extends both ends of an axis by a fraction of its range. An axis with a single value is
// also padded.
func padAxis(a *plot.Axis, fraction float64) {
	padding := fraction * (a.Max - a.Min)
	if padding <= 0 {
		padding = max(math.Abs(a.Max)*0.05, 0.5)
	}
	a.Min -= padding
	a.Max += padding
}

// minuteTicks labels an axis of seconds at round numbers of minutes.
type minuteTicks struct{}

// Ticks implements plot.Ticker.
func (minuteTicks) Ticks(low, high float64) []plot.Tick {
	ticks := linearTicks{}.Ticks(low/60, high/60)
	for i := range ticks {
		ticks[i].Value *= 60
	}
	return ticks
}
