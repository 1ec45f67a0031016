package realday

import (
	"math"
	"slices"
	"sort"
	"time"
)

// A sampledSeries is a time series of values at increasing times.
type sampledSeries struct {
	times  []time.Duration
	values []float64
	// if true, each value is the mean since the previous time; if false, values are interpolated linearly
	isStepwise bool
}

// interpolate returns the series' value at a time between samples i-1 and i.
func (c *sampledSeries) interpolate(i int, when time.Duration) float64 {
	if c.isStepwise {
		return c.values[i]
	}
	share := float64(when-c.times[i-1]) / float64(c.times[i]-c.times[i-1])
	return c.values[i-1] + share*(c.values[i]-c.values[i-1])
}

// valueAt returns the series' value at a time, or NaN outside its range.
func (c *sampledSeries) valueAt(at time.Duration) float64 {
	switch i, isExact := slices.BinarySearch(c.times, at); {
	case isExact:
		return c.values[i]
	case i > 0 && i < len(c.times):
		return c.interpolate(i, at)
	}
	return math.NaN()
}

type timeSpan struct{ from, to time.Duration }

// A seriesSummary holds the integral, mean and peak of a time series.
type seriesSummary struct {
	integral, mean, peak float64
	peakTime             time.Duration
}

// isSteady reports whether the peak is within 1 % of the mean.
func (s *seriesSummary) isSteady() bool { return s.peak <= 1.01*s.mean }

// summarize returns the integral, time-weighted mean and peak of the series within the given time
// spans.
func (c *sampledSeries) summarize(spans []timeSpan) seriesSummary {
	s := seriesSummary{peak: math.Inf(-1)}
	length := 0.0
	for _, in := range spans {
		before := in.from
		last := math.NaN()
		add := func(now time.Duration, value float64) {
			if value > s.peak {
				s.peak = value
				s.peakTime = now
			}
			if c.isStepwise {
				last = value
			}
			if area := (now - before).Seconds() * (value + last) / 2; !math.IsNaN(area) {
				s.integral += area
				length += (now - before).Seconds()
			}
			before = now
			last = value
		}
		i := sort.Search(len(c.times), func(i int) bool { return c.times[i] >= in.from })
		if i > 0 && i < len(c.times) && c.times[i] > in.from {
			add(in.from, c.interpolate(i, in.from))
		}
		for ; i < len(c.times) && c.times[i] <= in.to; i++ {
			add(c.times[i], c.values[i])
		}
		if i > 0 && i < len(c.times) && c.times[i-1] < in.to {
			add(in.to, c.interpolate(i, in.to))
		}
	}
	s.mean = s.integral / length
	return s
}
