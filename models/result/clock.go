package result

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// FormatTimeInRun formats a time within a run for use in a sentence. In a run of an hour or more, it
// returns hours and minutes since the start, as in "07:20". In a shorter run, and in the first ten
// minutes of any run, it returns a rounded duration.
func FormatTimeInRun(at, runLength time.Duration) string {
	if runLength < time.Hour || at > 0 && at < 10*time.Minute {
		return FormatRoundedDuration(at)
	}
	minutes := int(at.Round(time.Minute).Minutes())
	return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60)
}

// A Clock formats the times within one run. It uses the time of day if the scenario's traffic has
// timestamps.
type Clock struct {
	RunLength      time.Duration
	StartTimeOfDay time.Duration // time since midnight at which the run starts; 0 if it is unknown
	HasTimeOfDay   bool          // whether StartTimeOfDay is known
}

// NewClock returns the clock of a run. begins is the start time as in About.Begins, and may be empty.
func NewClock(begins string, runLength time.Duration) Clock {
	if begins == "" {
		return Clock{RunLength: runLength}
	}
	start, err := timeseries.ParseClockTime(begins)
	return Clock{RunLength: runLength, StartTimeOfDay: start.TimeOfDay, HasTimeOfDay: err == nil}
}

// Clock returns the clock of the scenario's runs.
func (a *About) Clock() Clock { return NewClock(a.Begins, a.Duration) }

// Format formats a time since the start of the run for use in a sentence, as in "08:40". The time of
// day includes seconds in a run of less than an hour, and the day in a run of more than 24 hours.
// Without a time of day, Format is the same as FormatTimeInRun.
func (c Clock) Format(at time.Duration) string {
	const day = 24 * time.Hour
	if !c.HasTimeOfDay {
		return FormatTimeInRun(at, c.RunLength)
	}
	layout, precision := "15:04", time.Minute
	if c.RunLength < time.Hour {
		layout, precision = "15:04:05", time.Second
	}
	at = (c.StartTimeOfDay + at).Round(precision)
	text := time.Time{}.Add(at).Format(layout)
	if c.RunLength > day {
		text += fmt.Sprintf(" on day %d", at/day+1)
	}
	return text
}

// FormatRoundedDuration formats a duration with at most three significant digits, as in "28.7 min".
func FormatRoundedDuration(d time.Duration) string {
	exact := FormatQuantity(d.Seconds(), "s")
	number, unit, _ := strings.Cut(exact, " ")
	value, err := strconv.ParseFloat(number, 64)
	if err != nil {
		return exact
	}
	return FormatNumber(RoundSignificant(value, 3)) + " " + unit
}
