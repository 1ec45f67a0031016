package format

import (
	"fmt"
	"math"
	"time"
)

// Duration formats a duration in a suitable unit with up to four significant digits, as in "12.35 ms".
func Duration(d time.Duration) string { return Seconds(d.Seconds()) }

// Seconds is Duration for a number of seconds.
func Seconds(seconds float64) string { return Quantity(seconds, "s") }

// RoundedDuration formats a duration for a sentence, as in "65 s", "188 s", "27 min" or "2.3 h".
func RoundedDuration(d time.Duration) string { return RoundedSeconds(d.Seconds()) }

// RoundedSeconds is RoundedDuration for a number of seconds.
func RoundedSeconds(seconds float64) string { return Seconds(RoundSeconds(seconds)) }

// DurationInTwoUnits formats a duration with about three significant digits and without fractions of
// a minute or an hour, as in "10.4 s", "5 min 40 s" or "2 h 20 min".
func DurationInTwoUnits(d time.Duration) string {
	_, name := durationUnit(d.Seconds())
	switch name {
	case "h":
		return inSixtieths(int64(d.Round(time.Minute)/time.Minute), "h", "min")
	case "min":
		return inSixtieths(int64(d.Round(time.Second)/time.Second), "min", "s")
	}
	return Seconds(roundInDisplayUnit(d.Seconds(), 3))
}

// DurationInSeconds formats a duration in seconds with a fixed number of decimals, as in "8.250 s".
func DurationInSeconds(d time.Duration, decimals int) string {
	return fmt.Sprintf("%.*f s", decimals, d.Seconds())
}

// inSixtieths formats n small units, of which 60 make a large one, as in "2 h" or "2 h 20 min".
func inSixtieths(n int64, large, small string) string {
	if n%60 == 0 {
		return fmt.Sprintf("%d %s", n/60, large)
	}
	return fmt.Sprintf("%d %s %d %s", n/60, large, n%60, small)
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
		{2 * 365 * 86400, 86400, "days"},
		{math.Inf(1), 365 * 86400, "years"},
	}
	if seconds == 0 {
		return 1, "s"
	}
	for _, s := range steps {
		// A value that would round up to the limit uses the next unit: 999.97 ms is formatted as 1 s.
		if math.Abs(seconds) < s.upperLimitSeconds*(1-5e-5) {
			return s.unitSeconds, s.name
		}
	}
	return 1, "s" // The duration is infinite or NaN.
}
