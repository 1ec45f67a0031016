package format

import (
	"math"
	"strconv"
)

// Percent formats a fraction in [0, 1] as a percentage with 4 significant digits. Above 99 %, it uses
// enough decimals to show 2 digits of the distance from 100 %. A fraction below 1e-5 is formatted as
// a plain number with 2 digits, as in scenario files: 1e-06.
func Percent(fraction float64) string {
	if a := math.Abs(fraction); a > 0 && a < 1e-5 {
		return strconv.FormatFloat(fraction, 'g', 2, 64)
	}
	const roundingError = 1e-14 // largest difference from 1 that is floating-point error; real losses are larger
	if missing := 1 - fraction; missing > roundingError && missing < 0.01 {
		digits := int(math.Ceil(-math.Log10(missing)))
		return strconv.FormatFloat(100*fraction, 'f', max(digits-1, 0), 64) + " %"
	}
	return fourSignificantDigits(100*fraction) + " %"
}

// WholePercent formats a fraction as a percentage without decimals.
func WholePercent(fraction float64) string {
	if math.IsNaN(fraction) {
		return Missing
	}
	return WholeNumber(100*fraction) + " %"
}

// CoarsePercent formats a non-negative fraction, such as a relative error, as a percentage in the
// style of CoarseNumber.
func CoarsePercent(fraction float64) string {
	if math.IsNaN(fraction) {
		return Missing
	}
	return CoarseNumber(100*fraction) + " %"
}

// RelativeChange formats a relative change as a signed percentage, or as a factor if it is very
// large, as in "-12 %" or "×25".
func RelativeChange(fraction float64) string {
	if fraction >= 10 {
		return "×" + Significant(1+fraction, 3)
	}
	return Sign(fraction) + CoarsePercent(math.Abs(fraction))
}

// Share formats a fraction as a percentage with three significant digits, or as in "1 in 14 million"
// if it is tiny.
func Share(fraction float64) string {
	if fraction > 0 && fraction < 1e-5 {
		return oneIn(fraction)
	}
	return RoundedQuantity(fraction, "ratio")
}

// Probability formats a probability with two significant digits, as in "12 %", "1 in 50,000" or
// "> 99.9 %".
func Probability(p float64) string {
	switch {
	case p > 0 && p < 1e-4:
		return oneIn(p)
	case p > 0.999 && p < 1:
		return "> 99.9 %"
	}
	return ApproximateQuantity(p, "ratio")
}

func oneIn(fraction float64) string { return "1 in " + ApproximateQuantity(1/fraction, "records") }
