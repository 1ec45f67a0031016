package result

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
	"github.com/kafkasim/kafkasim/sim/format"
)

const day = 24 * time.Hour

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
// Without a time of day, Format is the same as format.TimeInRun.
func (c Clock) Format(at time.Duration) string {
	if !c.HasTimeOfDay {
		return format.TimeInRun(at, c.RunLength)
	}
	if c.RunLength > day {
		return format.TimeOnDay(c.StartTimeOfDay + at)
	}
	layout := "15:04"
	precision := time.Minute
	if c.RunLength < time.Hour {
		layout = "15:04:05"
		precision = time.Second
	}
	return time.Time{}.Add((c.StartTimeOfDay + at).Round(precision)).Format(layout)
}
