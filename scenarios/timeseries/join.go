package timeseries

import (
	"slices"
	"strings"
	"time"
)

// joinDateAndTimeColumns merges a column of dates with a separate column of times of day or hours.
func (s *sheet) joinDateAndTimeColumns() {
	for other, heading := range s.headings {
		if other == s.timeColumn || heading != "" && !isTimeHeading(foldCaseAndAccents(heading)) && headingTimeUnit(heading) == 0 {
			continue
		}
		dateColumn, timeColumn := s.timeColumn, other
		if s.hasTimesOfDay(dateColumn) {
			dateColumn, timeColumn = timeColumn, dateColumn
		}
		if isHourColumn := s.holdsTimeUnit(timeColumn, time.Hour); s.hasOnlyDates(dateColumn) && (isHourColumn || s.hasTimesOfDay(timeColumn)) {
			s.joinColumns(dateColumn, timeColumn, isHourColumn)
			return
		}
	}
}

// joinColumns writes the combined date and time into the sheet's time column and clears the other
// column.
func (s *sheet) joinColumns(dateColumn, timeColumn int, isHourColumn bool) {
	minuteColumn := -1
	for i := range s.headings {
		if isHourColumn && s.holdsTimeUnit(i, time.Minute) {
			minuteColumn = i
		}
	}
	for _, r := range s.rows {
		day, timeOfDay := r.cell(dateColumn), r.cell(timeColumn)
		if day == "" || timeOfDay == "" {
			continue
		}
		if isHourColumn {
			timeOfDay += ":" + twoDigits(r, minuteColumn)
		}
		r.cells[dateColumn], r.cells[timeColumn] = "", ""
		r.cells[s.timeColumn] = day + " " + timeOfDay
	}
}

// hasTimesOfDay reports whether a column holds times of day.
func (s *sheet) hasTimesOfDay(column int) bool {
	return splitTimeOfDay(s.formats.timeOfDay, s.firstValue(column)) != nil
}

// hasOnlyDates reports whether a column holds dates without times.
func (s *sheet) hasOnlyDates(column int) bool {
	return s.formats.splitDate(s.firstValue(column)) != nil &&
		!slices.ContainsFunc(s.rows, func(r row) bool { return strings.Contains(r.cell(column), ":") })
}

// holdsTimeUnit reports whether a column holds plain integers in the given time unit, rather than a
// rate.
func (s *sheet) holdsTimeUnit(column int, unit time.Duration) bool {
	m := ParseHeading(s.headings[column])
	return headingTimeUnit(s.headings[column]) == unit && m.Subject == UnknownSubject && m.RatePeriod == 0 && strings.Trim(s.firstValue(column), "0123456789") == ""
}

func twoDigits(r row, column int) string {
	if column < 0 {
		return "00"
	}
	return ("0" + r.cell(column))[max(0, len(r.cell(column))-1):]
}
