package timeseries

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

const (
	day         = 24 * time.Hour
	maxDuration = 100 * 365 * day // largest accepted elapsed time, about 100 years, as for durations in a scenario
)

// Times holds the timestamps of a table's values, in ascending order.
type Times struct {
	// the timestamps; relative to the first one if IsWallClock is true, otherwise as written in the file
	At          []time.Duration
	IsWallClock bool // the file has dates or times of day, not elapsed times
	ClockTime        // wall-clock time of the first timestamp
}

// findTimeColumn selects the time column: one whose cells are dates or times of day, or whose
// heading names a time. It defaults to the first column.
func (s *csvSheet) findTimeColumn() {
	bestScore := 0
	for column, heading := range s.headings {
		score := 0
		switch first := s.firstValue(column); {
		case isTime(first):
			score += 2
		case column > 0 && !hasNumber(s.firstValue(0)) && isUnixTimestamp(first):
			score++
		}
		switch name := strings.Trim(foldCaseAndAccents(heading), "_@ "); {
		case name == "time" || name == "timestamp":
			score += 3
		case isTimeHeading(name):
			score += 2
		case s.mayHoldElapsedTime(column) && ParseHeading(heading).RatePeriod == 0 &&
			ParseHeading(heading).Quantity != ConsumerLag && headingTimeUnit(heading) > 0:
			score++
		}
		if score > bestScore {
			s.timeColumnIndex = column
			bestScore = score
		}
	}
	for _, r := range s.rows {
		if s.timeColumnIndex < len(r.cells) {
			r.cells[s.timeColumnIndex] = normalizeTimeOfDay(r.cells[s.timeColumnIndex])
		}
	}
}

// mayHoldElapsedTime reports whether a column whose heading names a time unit may be the time
// column. The first column always qualifies, as does any column if the first is not numeric.
// Otherwise the first column must be unnamed or hold a measured quantity, and the candidate's
// heading must be longer than three characters. Shorter headings are ambiguous: "min" may be a
// minimum and "US" a country.
func (s *csvSheet) mayHoldElapsedTime(column int) bool {
	first := s.headings[0]
	return column == 0 || !hasNumber(s.firstValue(0)) ||
		((first == "" || ParseHeading(first).Quantity != UnknownQuantity) && len(s.headings[column]) > len("min"))
}

// isUnixTimestamp reports whether a cell looks like a Unix time in seconds or milliseconds.
func isUnixTimestamp(cell string) bool {
	whole, _, _ := strings.Cut(cell, ".")
	return (len(whole) == 10 || len(whole) == 13) && whole[0] == '1' && strings.Trim(whole, "0123456789") == ""
}

func isTimeHeading(name string) bool {
	for _, word := range []string{
		"time", "date", "zeit", "datum", "uhr", "heure", "horodat", "hora", "fecha", "tijd", "czas",
	} {
		if strings.HasPrefix(name, word) {
			return true
		}
	}
	return name == "at" || name == "ts" || name == "ora"
}

// headingTimeUnit returns the time unit of a heading such as "time (min)", "Hour of day", "Minutes
// since midnight" or "time (ms since start)". It returns the smallest unit that the heading names,
// or 0 if it names none.
func headingTimeUnit(heading string) time.Duration {
	var unit time.Duration
	for _, w := range splitWords(heading) {
		if w.normalized == "m" {
			w.normalized = "min"
		}
		if d, ok := parseTimeUnit(w.normalized); ok && (unit == 0 || d < unit) {
			unit = d
		}
	}
	return unit
}

// parseTimes parses the time of every row, and reports whether these are wall-clock times. It
// accepts numbers (seconds or the heading's unit, Unix times, or a spreadsheet's days since 1900),
// durations such as 30 min, hh:mm, and dates with a time in RFC 3339 or spreadsheet formats.
func (s *csvSheet) parseTimes() (times []timestamp, isWallClock bool, err error) {
	if len(s.rows) == 0 {
		return nil, false,
			errors.New(
				"it contains no rows; put a time and a value on each line, such as 60,100 for 100 after one minute",
			)
	}
	for _, r := range s.rows {
		if r.cell(s.timeColumnIndex) == "" {
			return nil, false, fmt.Errorf("%s: the time in column %d is missing", r.location(), s.timeColumnIndex+1)
		}
	}
	if !isTime(s.rows[0].cell(s.timeColumnIndex)) {
		return s.parseNumericTimes()
	}
	// Parse all rows in both date orders if necessary, because a single date such as 3/5 may be in
	// March or in May.
	dayFirst, dayFirstRows, err := s.parseClockTimes(true)
	if err == nil && !slices.ContainsFunc(dayFirst, func(i timestamp) bool { return i.hasAmbiguousDayAndMonth }) {
		return dayFirst, true, nil
	}
	monthFirst, monthFirstRows, monthFirstErr := s.parseClockTimes(false)
	switch {
	case err != nil && (monthFirstErr == nil || monthFirstRows > dayFirstRows):
		return monthFirst, true, monthFirstErr
	case err != nil || monthFirstErr != nil || slices.Equal(dayFirst, monthFirst):
		return dayFirst, true, err
	}
	lastRow := s.rows[len(s.rows)-1]
	dayFirstScore := countOutOfOrderTimestamps(dayFirst)
	monthFirstScore := countOutOfOrderTimestamps(monthFirst)
	if dayFirstScore == monthFirstScore {
		if cell := lastRow.cell(s.timeColumnIndex); !strings.Contains(cell, ":") {
			return nil, true, fmt.Errorf("%s: %q could be day/month or month/day; use a format such as 2026-03-31",
				lastRow.location(), cell)
		}
		// If rows have a time of day, they are minutes or hours apart rather than months, so choose
		// the order of day and month that gives the shorter time range.
		dayFirstScore = timeRangeSeconds(dayFirst)
		monthFirstScore = timeRangeSeconds(monthFirst)
	}
	if monthFirstScore < dayFirstScore {
		return monthFirst, true, nil
	}
	return dayFirst, true, nil
}

// countOutOfOrderTimestamps returns how many timestamps go against the prevailing order. That order
// may be ascending or descending, because a file may list the newest row first.
func countOutOfOrderTimestamps(times []timestamp) int {
	return min(countSteps(stepsBetween(times, func(t timestamp) time.Duration { return t.at })))
}

// timeRangeSeconds returns the number of seconds between the earliest and the latest timestamp.
func timeRangeSeconds(times []timestamp) int {
	byTime := func(a, b timestamp) int { return cmp.Compare(a.at, b.at) }
	return int((slices.MaxFunc(times, byTime).at - slices.MinFunc(times, byTime).at) / time.Second)
}

// parseClockTimes parses times of day, with or without dates. For ambiguous dates, dayFirst selects
// whether the day precedes the month. It also returns the number of rows parsed.
func (s *csvSheet) parseClockTimes(dayFirst bool) ([]timestamp, int, error) {
	times := make([]timestamp, len(s.rows))
	for i, r := range s.rows {
		var err error
		if times[i], err = parseTimestamp(r.cell(s.timeColumnIndex), dayFirst); err != nil {
			return nil, i, fmt.Errorf("%s: %q %w", r.location(), r.cell(s.timeColumnIndex), err)
		}
	}
	return times, len(times), nil
}

// parseNumericTimes parses times that are plain numbers or durations with a unit.
func (s *csvSheet) parseNumericTimes() (times []timestamp, isWallClock bool, err error) {
	decimal, err := detectDecimalSeparator([]column{columnOf(s.rows, s.timeColumnIndex)},
		s.otherColumns(s.timeColumnIndex), s.separator)
	if err != nil {
		return nil, false, err
	}
	values := make([]float64, len(s.rows))
	hasUnit := make([]bool, len(s.rows))
	for i, r := range s.rows {
		if values[i], hasUnit[i], err = parseElapsedTime(r.cell(s.timeColumnIndex), decimal); err != nil {
			return nil, false, fmt.Errorf("%s: %q %w", r.location(), r.cell(s.timeColumnIndex), err)
		}
	}
	unit, toWallClock := inferTimeUnit(values, s.headings[s.timeColumnIndex])
	first := 0.0
	if toWallClock != nil {
		// Work with offsets from the first value, because nanoseconds since 1970 exceed the precision of a float64.
		first = values[0]
	}
	for i, value := range values {
		seconds := (value - first) * unit
		if hasUnit[i] {
			seconds = value
		}
		if !(math.Abs(seconds) <= maxDuration.Seconds()) {
			return nil, false, fmt.Errorf("%s: the time %s is out of range (more than 100 years)",
				s.rows[i].location(), s.rows[i].cell(s.timeColumnIndex))
		}
		next := timestamp{at: time.Duration(math.Round(seconds * 1e9))}
		if unit == day.Seconds() {
			// Round to milliseconds, because spreadsheets store the time as a fraction of a day with only ten digits.
			next.at = next.at.Round(time.Millisecond)
		}
		if toWallClock != nil {
			next.wallClock = toWallClock(value)
			next.hasDate = next.wallClock.Date != 0
		}
		times = append(times, next)
	}
	return times, toWallClock != nil, nil
}

// inferTimeUnit returns the unit, in seconds, of a numeric time column. If the numbers are
// wall-clock times, it also returns a function that converts them.
func inferTimeUnit(values []float64, heading string) (seconds float64, toWallClock func(float64) ClockTime) {
	epochUnit := func(seconds float64) (float64, func(float64) ClockTime) {
		return seconds, func(value float64) ClockTime { return clockTimeFromNumber(value, seconds) }
	}
	first := values[0]
	switch {
	case first >= 1e17:
		// Infer the unit of a Unix time from its magnitude. Each threshold corresponds to the year 1973.
		return epochUnit(1e-9)
	case first >= 1e14:
		return epochUnit(1e-6)
	case first >= 1e11:
		return epochUnit(1e-3)
	case first >= 1e8:
		return epochUnit(1)
	}
	// Treat values from 36526 to 73050 (the years 2000 to 2099) as spreadsheet dates if the first
	// two are less than a day apart. A spreadsheet stores a date as days since 1900, with the time
	// of day as the fraction.
	if first >= 36526 && first < 73051 && len(values) > 1 && math.Abs(values[1]-first) < 1 {
		return epochUnit(day.Seconds())
	}
	seconds = 1
	if unit := headingTimeUnit(heading); unit > 0 {
		seconds = unit.Seconds()
	} else if areDayFractions(values) {
		seconds = day.Seconds()
	}
	if (seconds == day.Seconds() && areDayFractions(values)) ||
		isTimeOfDayHeading(heading, seconds, slices.Max(values)) {
		toWallClock = func(value float64) ClockTime {
			return ClockTime{TimeOfDay: time.Duration(math.Round(value*seconds*1e3)) * time.Millisecond % day}
		}
	}
	return seconds, toWallClock
}

// areDayFractions reports whether the values are fractions of a day, which is how a spreadsheet
// shows 14:30 in a numeric cell. All must be whole minutes, and at least one must have more than
// four decimal places.
func areDayFractions(values []float64) bool {
	hasLongFraction := false
	for _, value := range values {
		minutes := value * 1440
		if value < 0 || value >= 1 || math.Abs(minutes-math.Round(minutes)) > 1e-3 {
			return false
		}
		hasLongFraction = hasLongFraction || math.Abs(value*1e4-math.Round(value*1e4)) > 1e-3
	}
	return hasLongFraction
}

// isTimeOfDayHeading reports whether the numbers under a heading such as "Hour of day" or "Minutes
// since midnight" are times of day. The singular "hour" means a time of day, while "hours" means
// elapsed time.
func isTimeOfDayHeading(heading string, seconds, highest float64) bool {
	if highest*seconds > day.Seconds() {
		return false
	}
	return slices.ContainsFunc(splitWords(heading), func(w headingWord) bool {
		d, ok := parseTimeUnit(w.normalized)
		return (ok && d == day && seconds < day.Seconds()) || isOneOf(w.normalized,
			"midnight mitternacht minuit medianoche mezzanotte middernacht polnocy utc gmt uhrzeit "+
				"hour stunde tagesstunde heure hora ora uur godzina")
	})
}
