package timeseries

import (
	"errors"
	"math"
	"time"
)

// A Moment is what a clock says, as far as it is known.
type Moment struct {
	OfDay time.Duration // since its midnight
	Date  time.Duration // of that midnight since 1970; 0 without a date
	Zoned bool          // it is known how far the clock is ahead of UTC's
	Ahead time.Duration
}

// momentOf is that of a number of units: seconds since 1970, which are of UTC, or a
// spreadsheet's days since 1900, which are of any clock.
func momentOf(number, seconds float64) Moment {
	const days1970 = 25569 // from 1900 on, as spreadsheets count them
	if seconds == day.Seconds() {
		return shown((number - days1970) * seconds)
	}
	m := shown(number * seconds)
	m.Zoned = true
	return m
}

// shown is what a clock says some seconds after it showed the first midnight of 1970.
func shown(since1970 float64) Moment {
	date := math.Floor(since1970 / day.Seconds())
	return Moment{
		OfDay: time.Duration((since1970 - date*day.Seconds()) * 1e9).Round(time.Millisecond),
		Date:  time.Duration(date) * day,
	}
}

// Later is how much later in the day it is than another moment, from 0 to 24 hours: by the
// sun where both zones are known.
func (m Moment) Later(than Moment) time.Duration {
	by := m.OfDay - than.OfDay
	if m.Zoned && than.Zoned {
		by -= m.Ahead - than.Ahead
	}
	return (by%day + day) % day
}

// ParseMoment reads a time of day, perhaps with a date before it and a zone behind it:
// 14:30, 2026-03-31 14:30, 14:30+02:00.
func ParseMoment(text string) (Moment, error) {
	f := newForms()
	i, err := f.instant(text, true)
	if err == nil && i.shows.OfDay > day {
		err = errors.New("is on no clock; write it as in 14:30")
	}
	return i.shows, err
}

// Clock writes the time of day for people: 14:30, 12:30 UTC, 14:30+02:00.
func (m Moment) Clock() string {
	text := time.Unix(0, int64(m.OfDay)).UTC().Format("15:04")
	if m.Zoned && m.Ahead == 0 {
		return text + " UTC"
	}
	return text + m.zone()
}

// String writes it so that ParseMoment reads the same.
func (m Moment) String() string {
	form := "15:04:05.999"
	if m.Date != 0 {
		form = "2006-01-02T" + form
	}
	return time.Unix(0, int64(m.Date+m.OfDay)).UTC().Format(form) + m.zone()
}

// zone is how far the clock is ahead of UTC's, as in +02:00; "" where nobody knows.
func (m Moment) zone() string {
	if !m.Zoned {
		return ""
	}
	return time.Unix(0, 0).In(time.FixedZone("", int(m.Ahead.Seconds()))).Format("Z07:00")
}
