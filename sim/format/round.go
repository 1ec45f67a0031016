package format

import (
	"math"
	"strconv"
)

// RoundSignificant rounds v to the given number of significant digits, and halves away from zero.
func RoundSignificant(v float64, digits int) float64 {
	if v == 0 || math.IsInf(v, 0) || math.IsNaN(v) {
		return v
	}
	scale := math.Pow(10, float64(digits)-math.Ceil(math.Log10(math.Abs(v))))
	return math.Round(v*scale) / scale
}

// RoundSignificantToEven rounds v to the given number of significant digits, and halves to even. Unlike
// RoundSignificant, it rounds in decimal, so the shortest text of the result has no further digits.
func RoundSignificantToEven(v float64, digits int) float64 {
	rounded, err := strconv.ParseFloat(strconv.FormatFloat(v, 'e', digits-1, 64), 64)
	if err != nil { // The rounded value overflows.
		return v
	}
	return rounded
}

// RoundUpSignificant rounds a positive number up to the given number of significant digits.
func RoundUpSignificant(v float64, digits int) float64 {
	step := math.Pow(10, math.Floor(math.Log10(v))-float64(digits-1))
	return math.Ceil(v/step) * step
}

// RoundUpToTwoDigits rounds an integer, such as a suggested setting, up to two significant digits.
func RoundUpToTwoDigits[N Integer](n N) N {
	step := N(1)
	for n/step >= 100 {
		step *= 10
	}
	return (n + step - 1) / step * step
}

// RoundSeconds rounds a duration in the unit in which Seconds shows it: to two significant digits,
// or to a whole number from 100 up. All summaries use it, so that one quantity has one figure.
func RoundSeconds(seconds float64) float64 { return roundInDisplayUnit(seconds, 2) }

// roundInDisplayUnit rounds a duration to the given significant digits of the unit in which it is
// shown, but keeps all digits before the decimal point.
func roundInDisplayUnit(seconds float64, digits int) float64 {
	unitSeconds, _ := durationUnit(seconds)
	shown := seconds / unitSeconds
	if math.Abs(shown) >= 100 {
		return math.Round(shown) * unitSeconds
	}
	return RoundSignificant(shown, digits) * unitSeconds
}
