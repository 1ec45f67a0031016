package format

import (
	"math"
	"strconv"
	"strings"
)

// Quantity formats a value in the base unit of a metric, such as "s", "bytes", "bytes/s" or "ratio".
// Durations and sizes use a suitable unit, numbers from 1,000 up are rounded to integers with
// separators, and ratios close to 1 get enough digits to show their distance from 1. Other values
// have at most 4 significant digits, so that the text does not depend on CPU-specific rounding. NaN
// is formatted as Missing.
func Quantity(value float64, unit string) string {
	switch {
	case math.IsNaN(value):
		return Missing
	case math.IsInf(value, 1):
		return "∞"
	case math.IsInf(value, -1):
		return "-∞"
	}
	switch unit {
	case "s":
		unitSeconds, name := durationUnit(value)
		return Number(value/unitSeconds) + " " + name
	case "bytes":
		return withUnitPrefix(value, 1024, []string{"B", "KiB", "MiB", "GiB", "TiB", "PiB"})
	case "bytes/s":
		return withUnitPrefix(value, 1000, []string{"B/s", "KB/s", "MB/s", "GB/s", "TB/s", "PB/s"})
	case "ratio":
		return Percent(value)
	case "member-seconds":
		return Number(value) + " member-s"
	case "node-seconds":
		return Number(value) + " node-s"
	}
	return Number(value)
}

// SignificantQuantity is like Quantity, but first rounds to significant digits of the base unit.
func SignificantQuantity(value float64, unit string, digits int) string {
	return Quantity(RoundSignificant(value, digits), unit)
}

// RoundedQuantity formats a quantity with three significant digits of the unit in which it is shown,
// for the details of a report. Record counts of 1,000 or more keep all their digits.
func RoundedQuantity(value float64, unit string) string {
	if unit == "records" && value >= 1000 {
		return Quantity(value, unit)
	}
	return roundedInDisplayUnit(value, unit, 3)
}

// ApproximateQuantity formats a quantity with two significant digits, for a verdict or a key figure.
// Large counts are given in millions or billions, and record counts of 1 or more are whole numbers.
func ApproximateQuantity(value float64, unit string) string {
	if (unit != "records" && unit != "requests") || math.IsInf(value, 0) {
		return roundedInDisplayUnit(value, unit, 2)
	}
	value = RoundSignificant(value, 2)
	if value >= 1 {
		return RoundedCount(math.Round(value))
	}
	return Quantity(value, unit)
}

// DistinctQuantities formats two quantities like ApproximateQuantity, with more digits if they would look equal. Nines
// have at least three digits, because they are a logarithm.
func DistinctQuantities(a, b float64, unit string) (textOfA, textOfB string) {
	formats := []func(float64, string) string{ApproximateQuantity, RoundedQuantity, Quantity}
	if unit == "nines" {
		formats = formats[1:]
	}

	for _, formatValue := range formats {
		textOfA, textOfB = formatValue(a, unit), formatValue(b, unit)
		if textOfA != textOfB {
			return textOfA, textOfB
		}
	}
	return formats[0](a, unit), formats[0](b, unit)
}

// roundedInDisplayUnit formats a quantity that is rounded in the unit in which it is shown, such as
// MiB. A ratio close to 1 keeps the digits that distinguish it from 100 %. A duration is always
// rounded by RoundSeconds, so that the verdict and the details show the same figure.
func roundedInDisplayUnit(value float64, unit string, digits int) string {
	switch unit {
	case "s":
		return RoundedSeconds(value)
	case "member-seconds", "node-seconds":
		return Significant(value/3600, digits) + " h"
	}
	exact := Quantity(value, unit)
	number, symbol, hasSymbol := strings.Cut(exact, " ")
	shown, err := strconv.ParseFloat(strings.ReplaceAll(number, ",", ""), 64)
	switch {
	case err != nil || (unit == "ratio" && value > 0.99):
		return exact
	case hasSymbol:
		return Significant(shown, digits) + " " + symbol
	case math.Abs(shown-value) <= 1e-3*math.Abs(value):
		return Significant(value, digits) // Round only once: 6.8749 is 6.87, although it is first shown as 6.875.
	}
	return Significant(shown, digits)
}

// Interval formats an interval of values in base units, as in "1 … 250 ms". The unit appears once if
// it is the same for both ends. An unknown end is NaN, and Interval returns "" if both are unknown.
func Interval(low, high float64, unit string) string {
	switch {
	case math.IsNaN(low) && math.IsNaN(high):
		return ""
	case math.IsNaN(low):
		return "≤ " + Quantity(high, unit)
	case math.IsNaN(high):
		return "≥ " + Quantity(low, unit)
	}
	return joinEnds(Quantity(low, unit), Quantity(high, unit))
}

// RoundedInterval is like Interval, but formats two known ends as RoundedQuantity does.
func RoundedInterval(low, high float64, unit string) string {
	if math.IsNaN(low) || math.IsNaN(high) {
		return Interval(low, high, unit)
	}
	from, to := RoundedQuantity(low, unit), RoundedQuantity(high, unit)
	if unit == "s" && low >= 60 && strings.HasSuffix(from, " s") && !strings.HasSuffix(to, " s") {
		from = Significant(low/60, 2) + " min"
	}
	return joinEnds(from, to)
}

// Range is like Interval, but shows equal ends as a single value. Ends that differ but would look the
// same are shown as that value ± half the width of the range.
func Range(low, high float64, unit string) string {
	if low == high {
		return Quantity(low, unit)
	}
	if text := Quantity(low, unit); text == Quantity(high, unit) {
		return text + " ± " + Quantity((high-low)/2, unit)
	}
	return Interval(low, high, unit)
}

// joinEnds joins the formatted ends of an interval. A unit that both have appears only at the end.
func joinEnds(low, high string) string {
	if _, symbol, found := strings.Cut(high, " "); found {
		low = strings.TrimSuffix(low, " "+symbol)
	}
	return low + " … " + high
}

// AtLeastIf marks a formatted figure that is only a lower bound.
func AtLeastIf(isLowerBound bool, figure string) string {
	if isLowerBound {
		return "at least " + figure
	}
	return figure
}

// UpperBound is like ApproximateQuantity for a count or a time, but never shows less than the value.
func UpperBound(value float64, unit string) string {
	if !(value > 0) || math.IsInf(value, 0) {
		return ApproximateQuantity(value, unit)
	}
	if unit != "s" {
		return ApproximateQuantity(RoundUpSignificant(math.Ceil(value), 2), unit)
	}

	// A time is rounded in the unit in which it is shown.
	const step = 1.005
	raised := value
	for RoundSeconds(raised) < value {
		raised *= step
	}
	return ApproximateQuantity(raised, unit)
}
