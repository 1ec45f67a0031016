package timeseries

import (
	"math"
	"slices"
	"time"
)

// alignTimes computes the table's times from those of its columns. If each column has its own
// timestamps, as when brokers are scraped one after another, it uses an evenly spaced grid.
func (t *Table) alignTimes() {
	var union, medianSteps []time.Duration
	var previous *time.Duration
	for i := range t.columns {
		at := t.columns[i].timestamps
		if len(at) == 0 || &at[0] == previous {
			continue
		}
		previous = &at[0]
		union = append(union, at...)
		if step := MedianInterval(at); step > 0 {
			medianSteps = append(medianSteps, step)
		}
	}
	slices.Sort(union)
	union = slices.Compact(union)
	t.times.At = union
	step := medianDuration(medianSteps)
	if len(medianSteps) < 2 || len(union) < 2 {
		return
	}
	if steps := int((union[len(union)-1]-union[0])/step) + 1; float64(len(union)) > 1.2*float64(steps) {
		t.isResampled = true
		t.times.At = make([]time.Duration, steps)
		for i := range t.times.At {
			t.times.At[i] = union[0] + time.Duration(i)*step
		}
	}
}

// MedianInterval returns the median interval between timestamps, or 0 if there are fewer than two.
func MedianInterval(at []time.Duration) time.Duration {
	return medianDuration(stepsBetween(at, func(t time.Duration) time.Duration { return t }))
}

// resample returns the values of a column at the table's timestamps, with NaN where the column has
// no value. If the table uses an evenly spaced time grid, each sample stays valid until the next
// one. That validity is limited to 1.5 sampling intervals, which allows for late samples.
func (t *Table) resample(c *column, values []float64) []float64 {
	if len(c.timestamps) == len(t.times.At) && !t.isResampled {
		return values
	}
	var maxAge time.Duration
	step := MedianInterval(c.timestamps)
	if t.isResampled || (len(c.timestamps) > 3 && 2*step >= 3*MedianInterval(t.times.At)) {
		maxAge = step + step/2
	}
	out := make([]float64, len(t.times.At))
	next := 0 // index of the first sample after the current time
	for i, at := range t.times.At {
		for next < len(c.timestamps) && c.timestamps[next] <= at {
			next++
		}
		switch {
		case next > 0 && at-c.timestamps[next-1] <= maxAge:
			out[i] = values[next-1]
		case next < len(c.timestamps) && 3*(c.timestamps[next]-at) < 2*maxAge:
			// Without a recent sample, use the next one if it is less than one sampling interval away.
			out[i] = values[next]
		default:
			out[i] = math.NaN()
		}
	}
	return out
}
