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
