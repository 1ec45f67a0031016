package plot

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"gonum.org/v1/plot"

	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A DisplayUnit is the unit in which an axis shows its values.
type DisplayUnit struct {
	factor float64 // factor that converts base units to the displayed unit
	symbol string  // unit symbol; "" for a plain number
}

// displayUnitFor returns the most readable display unit for values up to maxValue.
func displayUnitFor(unit string, maxValue float64) DisplayUnit {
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

// FitAxis is like FitLinearAxis, but makes the axis logarithmic if the positive values differ widely. Such an axis
// has a place for 0, and its ticks name their unit. A linear axis of durations starts at 0.
func FitAxis(a *plot.Axis, unit string, values []float64) DisplayUnit {
	const minLogRatio = 20 // of the largest to the smallest value
	high := slices.Max(values)
	low := slices.Min(append(lists.Filter(values, func(v float64) bool { return v > 0 }), high))
	if high <= minLogRatio*low || high <= 0 {
		if unit == "s" {
			values = []float64{0, high}
		}
		return FitLinearAxis(a, unit, values)
	}

	margin := math.Pow(high/low, axisMargin)
	scale := logScale{left: low / margin, zero: low / margin}
	a.Min = scale.left
	a.Max = high * margin
	a.Tick.Marker = LogTicks{Unit: unit}
	if slices.Min(values) <= 0 {
		scale.zero = low / math.Pow(margin, 3)
		scale.left = scale.zero / margin
		ticks := append([]plot.Tick{{Value: 0, Label: "0"}}, a.Tick.Marker.Ticks(a.Min, a.Max)...)
		a.Tick.Marker = plot.ConstantTicks(ticks)
		a.Min = 0
	}
	a.Scale = scale
	return DisplayUnit{}
}

// axisMargin is the space beyond the extreme values of an axis, as a fraction of their distance.
const axisMargin = 0.05

// FitLinearAxis sets the range and ticks of an axis for values in base units, and returns the unit of its ticks.
// Adding a line to the panel afterwards can widen the range.
func FitLinearAxis(a *plot.Axis, unit string, values []float64) DisplayUnit {
	low, high := slices.Min(values), slices.Max(values)
	if low == 0 && high == 0 {
		high = 1
	}
	margin := axisMargin * cmp.Or(high-low, math.Abs(high))
	a.Min = low - margin
	a.Max = high + margin
	shown := displayUnitFor(unit, high)
	a.Tick.Marker = LinearTicks{Unit: shown}
	return shown
}

// A logScale is logarithmic from the value at its left end. It draws smaller values, such as 0, at the value zero.
type logScale struct{ left, zero float64 }

// Normalize implements plot.Normalizer.
func (s logScale) Normalize(_, high, v float64) float64 {
	return plot.LogScale{}.Normalize(s.left, high, max(v, s.zero))
}

// LinearTicks places ticks at round numbers of a unit, on a linear axis of base units. It divides the axis into about
// TargetIntervalCount intervals, and never more than one extra. A TargetIntervalCount of 0 means 5.
type LinearTicks struct {
	TargetIntervalCount float64
	Unit                DisplayUnit
}

// NarrowPanelTickCount is the target number of ticks for a small panel next to others.
const NarrowPanelTickCount = 3

// Ticks implements plot.Ticker. Ticks are spaced by 1, 2 or 5 times a power of ten.
func (t LinearTicks) Ticks(low, high float64) (ticks []plot.Tick) {
	if !(high > low) || math.IsInf(high-low, 0) {
		return []plot.Tick{{Value: low, Label: format.Number(low)}}
	}
	scale := cmp.Or(t.Unit.factor, 1)
	low, high = low*scale, high*scale
	wanted := cmp.Or(t.TargetIntervalCount, 5)
	step := math.Pow(10, math.Floor(math.Log10((high-low)/wanted)))
	// Widen the tick spacing to 2, 5 or 10 times the power of ten until few enough ticks remain.
	for _, factor := range []float64{2, 2.5, 2} {
		if (high-low)/step > wanted+1 {
			step *= factor
		}
	}

	digits := int(math.Ceil(-math.Log10(step) - 1e-9))
	for i := math.Ceil(low/step - 1e-9); i*step <= high+1e-9*step; i++ {
		v := i*step + 0 // Adding 0 removes the sign of -0.
		label := format.WholeNumber(v)
		if digits > 0 {
			label = strconv.FormatFloat(v, 'f', digits, 64)
		}
		ticks = append(ticks, plot.Tick{Value: v / scale, Label: label})
	}
	return ticks
}

// LogTicks places ticks on a logarithmic axis at 1, 2 and 5 times each power of ten, and labels them with their unit.
// The 2 and 5 ticks are labeled only if the axis spans less than two decades, and a long axis skips decades.
type LogTicks struct{ Unit string }

// Ticks implements plot.Ticker.
func (t LogTicks) Ticks(low, high float64) (ticks []plot.Tick) {
	const maxLabels = 6
	decades := math.Log10(high / low)
	stride := max(1, int(math.Ceil(decades/maxLabels)))
	for e := int(math.Floor(math.Log10(low))); e <= int(math.Ceil(math.Log10(high))); e++ {
		for _, factor := range []float64{1, 2, 5} {
			tick := plot.Tick{Value: factor * t.decade(e)}
			if (factor == 1 && e%stride == 0) || decades < 2 {
				tick.Label = formatTick(tick.Value, t.Unit)
			}
			if tick.Value >= low*(1-1e-9) && tick.Value <= high*(1+1e-9) {
				ticks = append(ticks, tick)
			}
		}
	}
	return ticks
}

// formatTick formats a round value, and abbreviates millions of records.
func formatTick(v float64, unit string) string {
	if strings.HasPrefix(unit, "records") && v >= 1e6 {
		return format.Number(v/1e6) + " M"
	}
	return format.Quantity(v, unit)
}

// decade returns a power of ten or, for seconds, a nearby round number of minutes, hours or days.
func (t LogTicks) decade(exponent int) float64 {
	switch {
	case t.Unit != "s" || exponent < 2:
		return math.Pow10(exponent)
	case exponent < 4:
		return 60 * math.Pow10(exponent-2)
	case exponent == 4:
		return 3600
	}
	return 86400 * math.Pow10(exponent-5)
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
