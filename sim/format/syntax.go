package format

// The formatters in this file write values that a program reads back. Unless a comment names another
// syntax, the text is valid in a scenario file.

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// Decimal formats a number with all its digits, without an exponent or separators.
func Decimal(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// DecimalToSixPlaces formats a number with up to six decimal places, without an exponent or separators.
func DecimalToSixPlaces(v float64) string {
	return strings.TrimRight(strings.TrimRight(fmt.Sprintf("%.6f", v), "0"), ".")
}

// RoundedDecimal formats a number with three significant digits, without an exponent or separators.
func RoundedDecimal(v float64) string { return Decimal(RoundSignificantToEven(v, 3)) }

// A namedUnit is a multiple of a base unit, with its symbol.
type namedUnit[T time.Duration | unit.Bytes] struct {
	name string
	size T
}

// durationUnits lists the units of a duration in a scenario file, from the largest to the smallest.
var durationUnits = []namedUnit[time.Duration]{
	{"h", time.Hour},
	{"min", time.Minute},
	{"s", time.Second},
	{"ms", time.Millisecond},
	{"us", time.Microsecond},
	{"ns", time.Nanosecond},
}

// ExactDuration formats a non-negative duration as a sum of whole units, as in "1 min 30 s".
func ExactDuration(d time.Duration) string {
	if d == 0 {
		return "0 s"
	}
	var parts []string
	for _, u := range durationUnits {
		if n := int64(d / u.size); n > 0 {
			parts = append(parts, strconv.FormatInt(n, 10)+" "+u.name)
			d %= u.size
		}
	}
	return strings.Join(parts, " ")
}

// ExactDecimalDuration formats a duration in seconds or milliseconds, as in "90 s" or "0.25 ms".
func ExactDecimalDuration(d time.Duration) string {
	if d == 0 || d >= time.Second {
		return Decimal(d.Seconds()) + " s"
	}
	return Decimal(float64(d)/1e6) + " ms"
}

// ExactBytes formats a size in the largest binary or decimal unit that divides it evenly, as in
// "64 KiB" or "1,536 B".
func ExactBytes(b unit.Bytes) string {
	for _, u := range []namedUnit[unit.Bytes]{
		{"GiB", unit.GiB}, {"GB", unit.GB}, {"MiB", unit.MiB}, {"MB", unit.MB}, {"KiB", unit.KiB}, {"KB", unit.KB},
	} {
		if b >= u.size && b%u.size == 0 {
			return Int(b/u.size) + " " + u.name
		}
	}
	return Int(b) + " B"
}

// ExactBinaryBytes formats a size in the largest binary unit that divides it evenly, without thousands
// separators.
func ExactBinaryBytes(b unit.Bytes) string {
	for _, u := range []namedUnit[unit.Bytes]{{"GiB", unit.GiB}, {"MiB", unit.MiB}, {"KiB", unit.KiB}} {
		if b%u.size == 0 {
			return fmt.Sprintf("%d %s", b/u.size, u.name)
		}
	}
	return fmt.Sprintf("%d B", b)
}

// ExactByteRate formats a throughput in MB/s with all its digits.
func ExactByteRate(rate unit.ByteRate) string { return Decimal(float64(rate)/1e6) + " MB/s" }

// DecimalRate formats a rate per second with about three significant digits, but keeps all digits
// before the decimal point, as in "1234/s" or "12.3/s".
func DecimalRate(rate float64) string {
	if rate >= 100 {
		return fmt.Sprintf("%.0f/s", rate)
	}
	return RoundedDecimal(rate) + "/s"
}
