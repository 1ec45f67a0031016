package timeseries

import (
	"math"
	"slices"
	"time"
)

// align finds the times at which columns are given. Where each has times of its own, as brokers
// that were scraped one after the other, these are common steps.
func (t *Table) align() {
	var union, usual []time.Duration
	var before *time.Duration
	for i := range t.columns {
		at := t.columns[i].at
		if len(at) == 0 || &at[0] == before {
			continue
		}
		before = &at[0]
		union = append(union, at...)
		if step := usualStep(at); step > 0 {
			usual = append(usual, step)
		}
	}
	slices.Sort(union)
	union = slices.Compact(union)
	t.times.At = union
	step := middle(usual)
	if len(usual) < 2 || len(union) < 2 {
		return
	}
	if steps := int((union[len(union)-1]-union[0])/step) + 1; float64(len(union)) > 1.2*float64(steps) {
		t.own = true
		t.times.At = make([]time.Duration, steps)
		for i := range t.times.At {
			t.times.At[i] = union[0] + time.Duration(i)*step
		}
	}
}

// usualStep is how far the times of a column are apart as a rule; 0 where it has one.
func usualStep(at []time.Duration) time.Duration {
	var steps []time.Duration
	for i := 1; i < len(at); i++ {
		steps = append(steps, at[i]-at[i-1])
	}
	return middle(steps)
}

// onto brings the values of a column to the times of the table; NaN where it has none. In
// common steps a value holds until the next, and as long as one may be late.
func (t *Table) onto(c *column, values []float64) []float64 {
	if len(c.at) == len(t.times.At) && !t.own {
		return values
	}
	var holds time.Duration
	if usual := usualStep(c.at); t.own || len(c.at) > 3 && 2*usual >= 3*usualStep(t.times.At) {
		holds = usual + usual/2
	}
	out := make([]float64, len(t.times.At))
	next := 0 // the first sample after the time
	for i, at := range t.times.At {
		for next < len(c.at) && c.at[next] <= at {
			next++
		}
		switch {
		case next > 0 && at-c.at[next-1] <= holds:
			out[i] = values[next-1]
		case next < len(c.at) && 3*(c.at[next]-at) < 2*holds: // the first one comes within a step
			out[i] = values[next]
		default:
			out[i] = math.NaN()
		}
	}
	return out
}
