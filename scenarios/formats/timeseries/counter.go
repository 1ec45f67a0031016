package timeseries

import (
	"fmt"
	"math"
	"time"
)

// convertCounterToRates converts the values of a cumulative counter into rates, and returns other values
// unchanged. A column is a counter if its heading indicates one, or if its values increase and are
// too large to be a rate. If the column merely might be a counter or a per-row record count,
// convertCounterToRates sets a warning.
func (h *HeadingInfo) convertCounterToRates(heading string, at []time.Duration, values []float64) ([]float64, error) {
	// These thresholds are in records per second, unless the column holds bytes.
	suspiciousRate := 1e6
	maxPlausibleRate := 1e9
	if h.Unit == Bytes {
		suspiciousRate = 1e10
		maxPlausibleRate = 1e13
	}
	isIncreasing, lowest, highest := looksLikeCounter(values)
	switch {
	case h.IsCumulativeCounter && len(values) == 1:
		return nil, fmt.Errorf(
			"%q is a counter, and a single value gives no rate; export several points in time, or query rate(%s[5m])",
			heading, heading,
		)
	case (h.IsCumulativeCounter && isIncreasing) || (lowest < highest && isIncreasing && highest > maxPlausibleRate):
		h.RatePeriod = time.Second
		h.Note = fmt.Sprintf("%q is a counter, so its increase is used as the rate; a decrease counts as a restart",
			heading)
		return counterRatesPerSecond(at, values), nil
	case h.IsCumulativeCounter && !isIncreasing:
		h.Warning = fmt.Sprintf("%q is named like a counter but decreases, so it is read as records per second; "+
			"put the unit in the heading, such as records/s", heading)
	case isIncreasing && lowest < highest && lowest > suspiciousRate:
		h.Warning = fmt.Sprintf("%q only increases, from %.3g to %.3g, but is read as a rate; if it is a counter, "+
			"end its heading with _total", heading, lowest, highest)
	case h.MayBePerRowCount && h.Warning == "":
		h.Warning = fmt.Sprintf("%q may be a count per row, but is read as records per second; "+
			"put the unit in the heading, such as records/min", heading)
	}
	return values, nil
}

// looksLikeCounter reports whether the values only increase, apart from sharp drops caused by
// process restarts. It also returns the lowest and the highest value.
func looksLikeCounter(values []float64) (isCounter bool, lowest, highest float64) {
	previous := math.NaN()
	rises := 0
	falls := 0
	restarts := 0
	lowest = math.Inf(1)
	for _, value := range values {
		switch {
		case math.IsNaN(value):
			continue
		case value > previous:
			rises++
		case value < previous/2:
			restarts++
		case value < previous:
			falls++
		}
		previous = value
		lowest = min(lowest, value)
		highest = max(highest, value)
	}
	return falls == 0 && restarts <= rises, lowest, highest
}

// counterRatesPerSecond returns a counter's increase per second since the previous value. The first value
// has no predecessor and gets the rate of the second.
func counterRatesPerSecond(at []time.Duration, values []float64) []float64 {
	rates := make([]float64, len(values))
	previous := -1
	first := -1
	for i, value := range values {
		rates[i] = math.NaN()
		if math.IsNaN(value) {
			continue
		}
		if previous >= 0 {
			increase := value - values[previous]
			if increase < 0 { // Count the increase from zero, because a drop means that the counter was reset.
				increase = value
			}
			rates[i] = increase / (at[i] - at[previous]).Seconds()
			if first >= 0 {
				rates[first] = rates[i]
				first = -1
			}
		} else {
			first = i
		}
		previous = i
	}
	return rates
}
