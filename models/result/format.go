package result

import (
	"math"
	"strconv"
	"strings"
)

// FormatQuantity formats a value in base units for display. Durations use a suitable unit, numbers
// from 1,000 up are rounded to integers with separators, and ratios close to 1 get enough digits to
// show their distance from 1. Other values have at most 4 significant digits, so that the text does
// not depend on CPU-specific rounding. NaN is formatted as "–".
func FormatQuantity(value float64, unit string) string {
	switch {
	case math.IsNaN(value):
		return "–"
	case math.IsInf(value, 1):
		return "∞"
	case math.IsInf(value, -1):
		return "-∞"
	}
	switch unit {
	case "s":
		return formatSeconds(value)
	case "bytes":
		return formatWithUnitPrefix(value, 1024, []string{"B", "KiB", "MiB", "GiB", "TiB", "PiB"})
	case "bytes/s":
		return formatWithUnitPrefix(value, 1000, []string{"B/s", "KB/s", "MB/s", "GB/s", "TB/s", "PB/s"})
	case "ratio":
		return FormatPercent(value)
	case "member-seconds":
		return FormatNumber(value) + " member-s"
	case "node-seconds":
		return FormatNumber(value) + " node-s"
	}
	return FormatNumber(value)
}

// FormatCount formats a count followed by a noun in the singular or plural, as in "1 run" or "1,000
// runs".
func FormatCount(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return FormatNumber(float64(n)) + " " + noun + "s"
}

// FormatNumber formats a number without a unit: as an integer with thousands separators from 1,000
// up, and with 4 significant digits below that.
func FormatNumber(value float64) string {
	switch a := math.Abs(value); {
	case a >= 1e15:
		return strconv.FormatFloat(value, 'e', 3, 64)
	case a >= 999.95:
		return addThousandsSeparators(strconv.FormatFloat(value, 'f', 0, 64))
	}
	return formatFourSignificantDigits(value)
}

// FormatPercent formats a fraction in [0, 1] as a percentage with 4 significant digits. Above 99 %,
// it uses enough decimals to show 2 digits of the distance from 100 %. A fraction below 1e-5 is
// formatted as a plain number with 2 digits, as in scenario files: 1e-06.
func FormatPercent(fraction float64) string {
	if a := math.Abs(fraction); a > 0 && a < 1e-5 {
		return strconv.FormatFloat(fraction, 'g', 2, 64)
	}
	const roundingError = 1e-14 // largest difference from 1 that is treated as floating-point error; real losses are larger
	if missing := 1 - fraction; missing > roundingError && missing < 0.01 {
		digits := int(math.Ceil(-math.Log10(missing)))
		return strconv.FormatFloat(100*fraction, 'f', max(digits-1, 0), 64) + " %"
	}
	return formatFourSignificantDigits(100*fraction) + " %"
}

// formatFourSignificantDigits formats a value with up to 4 significant digits and no trailing zeros.
func formatFourSignificantDigits(value float64) string {
	if value == 0 {
		return "0"
	}
	if a := math.Abs(value); a < 1e-4 {
		return strconv.FormatFloat(value, 'e', 1, 64)
	}
	rounded, err := strconv.ParseFloat(strconv.FormatFloat(value, 'e', 3, 64), 64)
	if err != nil {
		return strconv.FormatFloat(value, 'g', 4, 64)
	}
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}

// addThousandsSeparators inserts a comma between each group of three digits of an integer.
func addThousandsSeparators(digits string) string {
	sign := ""
	if strings.HasPrefix(digits, "-") {
		sign, digits = "-", digits[1:]
	}
	var b strings.Builder
	for i, d := range digits {
		if i > 0 && (len(digits)-i)%3 == 0 {
			b.WriteByte(',')
		}
		b.WriteRune(d)
	}
	return sign + b.String()
}

// formatSeconds formats a duration in seconds using the unit that keeps the number readable.
func formatSeconds(seconds float64) string {
	unitSeconds, name := durationUnit(seconds)
	return FormatNumber(seconds/unitSeconds) + " " + name
}

// durationUnit returns the length and the name of the unit in which a duration is shown.
func durationUnit(seconds float64) (unitSeconds float64, name string) {
	steps := []struct {
		upperLimitSeconds float64 // the unit is used for durations below this many seconds
		unitSeconds       float64
		name              string
	}{
		{1e-6, 1e-9, "ns"},
		{1e-3, 1e-6, "µs"},
		{1, 1e-3, "ms"},
		{300, 1, "s"},
		{7200, 60, "min"},
		{48 * 3600, 3600, "h"},
		{math.Inf(1), 86400, "days"},
	}
	if seconds == 0 {
		return 1, "s"
	}
	for _, s := range steps {
		// A value that would round up to the limit uses the next unit: 999.97 ms is formatted as 1
		// s.
		if math.Abs(seconds) < s.upperLimitSeconds*(1-5e-5) {
			return s.unitSeconds, s.name
		}
	}
	return 1, "s" // The duration is infinite or NaN.
}

// formatWithUnitPrefix divides value by base until it is less than base, and formats it with the
// matching unit from names, as in "1.5 KiB".
func formatWithUnitPrefix(value, base float64, names []string) string {
	i := 0
	for i < len(names)-1 && math.Abs(value) >= base*(1-5e-5) {
		value /= base
		i++
	}
	return FormatNumber(value) + " " + names[i]
}

// FormatInterval formats an interval of values in base units. The unit appears once if it is the
// same for both ends. It returns "" if both ends are unknown.
func FormatInterval(i Interval, unit string) string {
	switch {
	case !i.Known():
		return ""
	case math.IsNaN(i.Low):
		return "≤ " + FormatQuantity(i.High, unit)
	case math.IsNaN(i.High):
		return "≥ " + FormatQuantity(i.Low, unit)
	}
	low, high := FormatQuantity(i.Low, unit), FormatQuantity(i.High, unit)
	figure, lowUnit, found := strings.Cut(low, " ")
	if _, highUnit, _ := strings.Cut(high, " "); found && lowUnit == highUnit {
		low = figure
	}
	return low + " … " + high
}

// FormatRange formats a range of values in base units. Equal ends are shown as a single value. Ends
// that differ but would look the same are shown as that value ± half the width of the range.
func FormatRange(low, high float64, unit string) string {
	if low == high {
		return FormatQuantity(low, unit)
	}
	if text := FormatQuantity(low, unit); text == FormatQuantity(high, unit) {
		return text + " ± " + FormatQuantity((high-low)/2, unit)
	}
	return FormatInterval(Interval{Low: low, High: high}, unit)
}
