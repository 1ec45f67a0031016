package timeseries

import (
	"errors"
	"math"
	"time"
)

// A ClockTime is a wall-clock time whose date and time zone may be unknown.
type ClockTime struct {
	TimeOfDay time.Duration // time since local midnight
	Date      time.Duration // start of the day as time since 1970; 0 if the date is unknown
	HasZone   bool          // whether UTCOffset is known
	UTCOffset time.Duration
}

// clockTimeFromNumber converts a numeric timestamp, in units of unitSeconds seconds, to a
// ClockTime. If the unit is a day, the number is a spreadsheet date (days since 1900) without a
// time zone. In any other unit, the number is a Unix time in UTC.
func clockTimeFromNumber(number, unitSeconds float64) ClockTime {
	const unixEpochDays = 25569 // days from 1900 to 1970, as spreadsheets count them
	if unitSeconds == day.Seconds() {
		return clockTimeFromUnix((number - unixEpochDays) * unitSeconds)
	}
	c := clockTimeFromUnix(number * unitSeconds)
	c.HasZone = true
	return c
}

// clockTimeFromUnix splits the seconds since 1970 into a date and a time of day, without a time
// zone.
func clockTimeFromUnix(unixSeconds float64) ClockTime {
	date := math.Floor(unixSeconds / day.Seconds())
	return ClockTime{
		TimeOfDay: time.Duration((unixSeconds - date*day.Seconds()) * 1e9).Round(time.Millisecond),
		Date:      time.Duration(date) * day,
	}
}

// TimeOfDaySince returns how much later in the day c is than other, from 0 to 24 hours. It accounts
// for the time zones if both are known.
func (c ClockTime) TimeOfDaySince(other ClockTime) time.Duration {
	diff := c.TimeOfDay - other.TimeOfDay
	if c.HasZone && other.HasZone {
		diff -= c.UTCOffset - other.UTCOffset
	}
	return (diff%day + day) % day
}

// Add returns the time that is d later.
func (c ClockTime) Add(d time.Duration) ClockTime {
	if c.Date != 0 {
		c.Date += (c.TimeOfDay + d).Truncate(day)
	}
	c.TimeOfDay = (c.TimeOfDay + d) % day
	return c
}

// ParseClockTime parses a time of day with an optional date and time zone, such as 14:30,
// 2026-03-31 14:30 or 14:30+02:00.
func ParseClockTime(text string) (ClockTime, error) {
	ts, err := parseTimestamp(text, true)
	if err == nil && ts.wallClock.TimeOfDay > day {
		err = errors.New("is not a valid time of day; use a format such as 14:30")
	}
	return ts.wallClock, err
}

// FormatTimeOfDay formats the time of day for display, as in 14:30, 12:30 UTC or 14:30+02:00.
func (c ClockTime) FormatTimeOfDay() string {
	text := time.Unix(0, int64(c.TimeOfDay)).UTC().Format("15:04")
	if c.HasZone && c.UTCOffset == 0 {
		return text + " UTC"
	}
	return text + c.formatZone()
}

// String formats the time so that ParseClockTime returns the same value.
func (c ClockTime) String() string {
	layout := "15:04:05.999"
	if c.Date != 0 {
		layout = "2006-01-02T" + layout
	}
	return time.Unix(0, int64(c.Date+c.TimeOfDay)).UTC().Format(layout) + c.formatZone()
}

// formatZone returns the UTC offset, such as +02:00, or "" if it is unknown.
func (c ClockTime) formatZone() string {
	if !c.HasZone {
		return ""
	}
	return time.Unix(0, 0).In(time.FixedZone("", int(c.UTCOffset.Seconds()))).Format("Z07:00")
}
