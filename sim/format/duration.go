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

// MinutesAndSeconds formats whole seconds as in "45 s" or "2 min 15 s". From 10 minutes up, it leaves
// out the seconds.
func MinutesAndSeconds(seconds float64) string {
	switch s := int64(math.Round(seconds)); {
	case math.IsNaN(seconds) || s >= 600:
		return RoundedSeconds(math.Round(seconds/60) * 60)
	case s < 60:
		return fmt.Sprintf("%d s", s)
	default:
		return inSixtieths(s, "min", "s")
	}
}

// DurationInSeconds formats a duration in seconds with a fixed number of decimals, as in "8.250 s".
func DurationInSeconds(d time.Duration, decimals int) string {
	return fmt.Sprintf("%.*f s", decimals, d.Seconds())
}

// CoarseDuration rounds a duration to a step of 10 s, 1 min, 5 min or half an hour, as in "20 s" or
// "1.5 h". It returns "" if the duration rounds to 0.
func CoarseDuration(d time.Duration) string {
	switch {
	case d >= 45*time.Minute:
		return fmt.Sprintf("%g h", d.Round(30*time.Minute).Hours())
	case d >= 5*time.Minute:
		return fmt.Sprintf("%g min", d.Round(5*time.Minute).Minutes())
	case d >= time.Minute:
		return fmt.Sprintf("%g min", d.Round(time.Minute).Minutes())
	case d >= 5*time.Second:
		return fmt.Sprintf("%g s", d.Round(10*time.Second).Seconds())
	}
	return ""
}

// NanosecondsInWords formats a duration with two significant digits and the full name of its unit, as
// in "45 minutes" or "1,200 years". The duration may exceed the range of a time.Duration.
func NanosecondsInWords(ns float64) string {
	value := ns / float64(time.Minute)
	noun := "minutes"
	if value < 2 {
		value = value * 60
		noun = "seconds"
	} else if hours := value / 60; hours >= 1 {
		value = hours
		noun = "hours"
	}
	if years := value / (365 * 24); noun == "hours" && years >= 1 {
		value = years
		noun = "years"
	}
	return ExactNumber(RoundSignificantToEven(value, 2)) + " " + noun
}

// RoundedNanoseconds formats a short duration in µs, ms or s with three significant digits.
func RoundedNanoseconds(ns float64) string {
	const roundUpThreshold = 0.9995 // A value that would round up to 1000 of one unit uses the next unit.
	switch {
	case ns >= roundUpThreshold*float64(time.Second):
		return fmt.Sprintf("%.3g s", ns/1e9)
	case ns >= roundUpThreshold*float64(time.Millisecond):
		return fmt.Sprintf("%.3g ms", ns/1e6)
	}
	return fmt.Sprintf("%.3g µs", ns/1e3)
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
		{math.Inf(1), 86400, "days"},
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
