package format

import (
	"fmt"
	"time"
)

// MinRunLengthInMinutes is the length of the shortest run whose times are shown in minutes.
const MinRunLengthInMinutes = 10 * time.Minute

const day = 24 * time.Hour

// TimeInRun formats a time within a run for use in a sentence, in the unit of the run's charts:
// "349 s" in a short run, "5 min 49 s" in a longer one, and hours and minutes, as in "07:20", in a
// run of an hour or more. The first ten minutes of any run are shown as a duration. A run of more than
// 24 hours also has the day, as in "01:06 on day 2".
func TimeInRun(at, runLength time.Duration) string {
	if runLength < MinRunLengthInMinutes && at >= 100*time.Second {
		return WholeNumber(at.Seconds()) + " s"
	}
	if runLength < time.Hour || (at > 0 && at < 10*time.Minute) {
		return DurationInTwoUnits(at)
	}
	if runLength > day || at.Round(time.Minute) > day {
		return TimeOnDay(at)
	}
	return hoursAndMinutes(at.Round(time.Minute))
}

// TimeOnDay formats a time since the first midnight for a sentence, as in "01:06 on day 2".
func TimeOnDay(at time.Duration) string {
	at = at.Round(time.Minute)
	return fmt.Sprintf("%s on day %d", time.Time{}.Add(at).Format("15:04"), at/day+1)
}

// TimeOfDay formats a time since the first midnight to the minute, as in "07:20", "24:00" or
// "day 2, 01:06".
func TimeOfDay(at time.Duration) string {
	at = at.Round(time.Minute)
	if at == day {
		return "24:00"
	}
	return dayPrefix(at) + hoursAndMinutes(at%day)
}

// Timestamp formats a time since the first midnight for a table or a timeline, as in "07:20:05" or
// "day 2, 01:06:00".
func Timestamp(at time.Duration) string {
	return dayPrefix(at) + time.Time{}.Add(at).Format(time.TimeOnly)
}

// Date formats the day of a time since the Unix epoch, as in "2026-12-01".
func Date(sinceEpoch time.Duration) string {
	return time.Unix(0, int64(sinceEpoch)).UTC().Format(time.DateOnly)
}

// UTCOffset formats an offset from UTC, as in "UTC+02:00".
func UTCOffset(offset time.Duration) string {
	return "UTC" + Sign(float64(offset)) + hoursAndMinutes(offset.Abs())
}

func hoursAndMinutes(d time.Duration) string {
	return fmt.Sprintf("%02d:%02d", d/time.Hour, d%time.Hour/time.Minute)
}

// dayPrefix returns a prefix such as "day 2, " for a time after the first day.
func dayPrefix(at time.Duration) string {
	if at < day {
		return ""
	}
	return fmt.Sprintf("day %d, ", at/day+1)
}
