package stats

// Sum adds values from first to last, so that the rounding is the same on every platform.
func Sum(values []float64) (sum float64) {
	for _, v := range values {
		sum += v
	}
	return sum
}

// Mean returns the arithmetic mean, or NaN for an empty slice.
func Mean(values []float64) float64 { return Sum(values) / float64(len(values)) }

// CountFunc returns the number of items that satisfy matches.
func CountFunc[T any](items []T, matches func(T) bool) (count int) {
	for _, item := range items {
		if matches(item) {
			count++
		}
	}
	return count
}

// IsRare reports whether some values are above 0, but fewer than half of them. Their mean is then typical of none.
func IsRare(values []float64) bool {
	positive := CountFunc(values, func(v float64) bool { return v > 0 })
	return positive > 0 && 2*positive < len(values)
}
