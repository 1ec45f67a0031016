package realday

import (
	"math"
	"slices"
	"sort"
	"time"
)

// A MeasuredColumn is the time series of one measured quantity in a file.
type MeasuredColumn struct {
	Quantity      Quantity
	ConsumerGroup string // name of the consumer group; "" for all groups combined
	sampledSeries
	hasGapBefore   []bool        // for each value, whether monitoring was down since the previous value
	sampleInterval time.Duration // median interval between consecutive values
}

// newColumn builds a column, dropping negative and NaN values as unknown. Exporters report a lag of
// -1 for a group that has never committed (Amazon Managed Service for Prometheus, "Consumer-group
// metrics").
func newColumn(kind Quantity, group string, at []time.Duration, values []float64) MeasuredColumn {
	c := MeasuredColumn{Quantity: kind, ConsumerGroup: group}
	for i, value := range values {
		if value >= 0 {
			c.times = append(c.times, at[i])
			c.values = append(c.values, value)
		}
	}
	c.detectIntervalAndGaps()
	return c
}

// detectIntervalAndGaps computes the column's median sampling interval and marks its gaps.
func (c *MeasuredColumn) detectIntervalAndGaps() {
	c.hasGapBefore = detectGaps(c.times)
	steps := make([]time.Duration, 0, len(c.times))
	for i := 1; i < len(c.times); i++ {
		steps = append(steps, c.times[i]-c.times[i-1])
	}
	slices.Sort(steps)
	if len(steps) > 0 {
		c.sampleInterval = steps[len(steps)/2]
	}
}

// detectGaps reports for each timestamp whether monitoring was down just before it. A gap is an
// interval more than three times as long as the nearby intervals. Gaps are detected only where the
// nearby timestamps are regularly spaced, so irregular data, such as values recorded by hand, has
// none.
func detectGaps(at []time.Duration) []bool {
	const windowRadius = 3 // number of intervals on each side that are used to find the usual spacing
	all := make([]bool, len(at))
	for i := 1; i < len(at); i++ {
		var nearbySteps []time.Duration
		for k := max(1, i-windowRadius); k <= min(len(at)-1, i+windowRadius); k++ {
			if k != i {
				nearbySteps = append(nearbySteps, at[k]-at[k-1])
			}
		}
		slices.Sort(nearbySteps)
		// Ignore the shortest and the longest nearby interval, which may be outliers themselves.
		outliers := len(nearbySteps) / (2 * windowRadius)
		all[i] = len(nearbySteps) >= windowRadius && at[i]-at[i-1] > 3*nearbySteps[len(nearbySteps)/2] &&
			nearbySteps[len(nearbySteps)-1-outliers] <= 3*nearbySteps[outliers]/2
	}
	return all
}

// shiftAndClip returns a copy of the column with offset added to its times, keeping only the values
// that then fall between 0 and to.
func (c *MeasuredColumn) shiftAndClip(to, offset time.Duration) MeasuredColumn {
	first := sort.Search(len(c.times), func(i int) bool { return c.times[i]+offset >= 0 })
	end := max(first, sort.Search(len(c.times), func(i int) bool { return c.times[i]+offset > to }))
	clipped := *c
	clipped.times = slices.Clone(c.times[first:end])
	clipped.values = c.values[first:end]
	clipped.hasGapBefore = c.hasGapBefore[first:end]
	for i := range clipped.times {
		clipped.times[i] += offset
	}
	return clipped
}

// concat returns a column with the values of c followed by those of later.
func (c *MeasuredColumn) concat(later MeasuredColumn) MeasuredColumn {
	joined := later
	joined.times = slices.Concat(c.times, later.times)
	joined.values = slices.Concat(c.values, later.values)
	joined.hasGapBefore = slices.Concat(c.hasGapBefore, later.hasGapBefore)
	if first := len(c.times); first > 0 && first < len(joined.times) {
		joined.hasGapBefore[first] = joined.times[first]-joined.times[first-1] > 3*joined.sampleInterval
	}
	return joined
}

// valueAt returns the column's value at the given time, or NaN within a gap or outside the column's
// range.
func (c *MeasuredColumn) valueAt(at time.Duration) float64 {
	if i, isExact := slices.BinarySearch(c.times, at); !isExact && i < len(c.times) && c.hasGapBefore[i] {
		return math.NaN()
	}
	return c.sampledSeries.valueAt(at)
}

// downsample averages the column's values over consecutive intervals of length step. The simulation
// reports incoming traffic as such averages too.
func (c *MeasuredColumn) downsample(step time.Duration) MeasuredColumn {
	means := *c
	means.sampledSeries = sampledSeries{isStepwise: true}
	sum := 0.0
	count := 0
	for i, value := range c.values {
		sum += value
		count++
		ends := (c.times[i] + step - 1).Truncate(step)
		if i+1 == len(c.times) || c.times[i+1] > ends {
			means.times = append(means.times, ends)
			means.values = append(means.values, sum/float64(count))
			sum = 0
			count = 0
		}
	}
	means.detectIntervalAndGaps()
	return means
}

// gapFreePeriods returns the periods in which the column has measurements without gaps, clipped to
// the interval [from, to].
func (c *MeasuredColumn) gapFreePeriods(from, to time.Duration) []timeSpan {
	var all []timeSpan
	for i, at := range c.times {
		if i == 0 || c.hasGapBefore[i] {
			all = append(all, timeSpan{at, at})
		}
		all[len(all)-1].to = at
	}
	for i, s := range all {
		all[i] = timeSpan{max(s.from, from), min(s.to, to)}
	}
	return slices.DeleteFunc(all, func(s timeSpan) bool { return s.from > s.to })
}
