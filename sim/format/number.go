package format

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Integer is the set of types in which counts are stored.
type Integer interface{ ~int | ~int32 | ~int64 }

// Int formats an integer with commas as thousands separators.
func Int[N Integer](n N) string { return addThousandsSeparators(strconv.FormatInt(int64(n), 10)) }

// Number formats a number without a unit: as an integer with thousands separators from 1,000 up, and
// with 4 significant digits below that. Very large and very small numbers have an exponent.
func Number(v float64) string {
	switch a := math.Abs(v); {
	case a >= 1e15:
		return strconv.FormatFloat(v, 'e', 3, 64)
	case a >= 999.95:
		return addThousandsSeparators(strconv.FormatFloat(v, 'f', 0, 64))
	}
	return fourSignificantDigits(v)
}

// WholeNumber formats the nearest integer, as in "1,235".
func WholeNumber(v float64) string { return Number(math.Round(v)) }

// Significant formats a number with the given significant digits, as in "1,200" or "0.57".
func Significant(v float64, digits int) string { return Number(RoundSignificant(v, digits)) }

// RoundedCount formats a count with two significant digits, such as "2,800" or "5.5 million".
func RoundedCount(n float64) string {
	n = RoundSignificant(n, 2)
	switch whole := math.Round(n); { // The rounded value can be slightly below a power of ten.
	case whole >= 1e9:
		return Number(n/1e9) + " billion"
	case whole >= 1e6:
		return Number(n/1e6) + " million"
	}
	return Number(n)
}

// CoarseNumber formats a non-negative number with at most two decimals and two significant digits, as
// in "1.0", "0.05" or "<0.01". From 100 up, it shows the nearest integer. A division by zero gives Missing.
func CoarseNumber(v float64) string {
	switch {
	case math.IsNaN(v) || math.IsInf(v, 0):
		return Missing
	case v >= 99.5:
		return WholeNumber(v)
	case v >= 9.95:
		return fmt.Sprintf("%.0f", v)
	case v >= 0.95:
		return fmt.Sprintf("%.1f", v)
	case v >= 0.005:
		return fmt.Sprintf("%.2f", v)
	case v > 0:
		return "<0.01"
	}
	return "0"
}

// NumberRoundedDown rounds down to two significant digits, or to one decimal below 1. It suits a
// figure that must not be overstated, such as headroom.
func NumberRoundedDown(v float64) string {
	step := math.Pow(10, math.Floor(math.Log10(max(v, 1)))-1)
	return Number(math.Floor(v/step+1e-9) * step)
}

// ExactNumber formats a number in decimal notation, with thousands separators if it is an integer.
func ExactNumber(v float64) string {
	if v == float64(int64(v)) {
		return Int(int64(v))
	}
	return Decimal(v)
}

// PValue formats a p-value with three decimals. It returns "" for NaN.
func PValue(p float64) string {
	switch {
	case math.IsNaN(p):
		return ""
	case p < 0.001:
		return "<0.001"
	}
	return fmt.Sprintf("%.3f", p)
}

// Sign returns "-" for a negative number, and otherwise "+".
func Sign(v float64) string {
	if v < 0 {
		return "-"
	}
	return "+"
}

// Money formats a price in whole units of a currency, as in "$1,200" or "1,200 EUR".
func Money(amount float64, currency string) string {
	if currency == "USD" {
		return "$" + WholeNumber(amount)
	}
	return WholeNumber(amount) + " " + currency
}

// fourSignificantDigits formats a value with up to 4 significant digits and no trailing zeros.
func fourSignificantDigits(v float64) string {
	if v == 0 {
		return "0"
	}
	if math.Abs(v) < 1e-4 {
		return strconv.FormatFloat(v, 'e', 1, 64)
	}
	return Decimal(RoundSignificantToEven(v, 4))
}

// addThousandsSeparators inserts a comma between each group of three digits of an integer.
func addThousandsSeparators(integer string) string {
	digits := strings.TrimPrefix(integer, "-")
	sign := integer[:len(integer)-len(digits)]
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return sign + digits
}
