package timeseries

import (
	"slices"
	"strings"
	"time"
)

// joinDateAndTimeColumns merges a column of dates with a separate column of times of day or hours.
func (s *csvSheet) joinDateAndTimeColumns() {
	for other, heading := range s.headings {
		if other == s.timeColumnIndex ||
			(heading != "" && !isTimeHeading(foldCaseAndAccents(heading)) && headingTimeUnit(heading) == 0) {
			continue
		}
		dateColumn := s.timeColumnIndex
		timeColumn := other
		if s.hasTimesOfDay(dateColumn) {
			dateColumn, timeColumn = timeColumn, dateColumn
		}
		isHourColumn := s.holdsIntegersInTimeUnit(timeColumn, time.Hour)
		if s.hasOnlyDates(dateColumn) && (isHourColumn || s.hasTimesOfDay(timeColumn)) {
			s.joinColumns(dateColumn, timeColumn, isHourColumn)
			return
		}
	}
}

// joinColumns writes the combined date and time into the sheet's time column and clears the other
// column.
func (s *csvSheet) joinColumns(dateColumn, timeColumn int, isHourColumn bool) {
	minuteColumn := -1
	for i := range s.headings {
		if isHourColumn && s.holdsIntegersInTimeUnit(i, time.Minute) {
			minuteColumn = i
		}
	}
	for _, r := range s.rows {
		day := r.cell(dateColumn)
		timeOfDay := r.cell(timeColumn)
		if day == "" || timeOfDay == "" {
			continue
		}
		if isHourColumn {
			timeOfDay += ":" + twoDigitMinutes(r, minuteColumn)
		}
		r.cells[dateColumn] = ""
		r.cells[timeColumn] = ""
		r.cells[s.timeColumnIndex] = day + " " + timeOfDay
	}
}

func (s *csvSheet) hasTimesOfDay(column int) bool {
	return splitTimeOfDay(timeOfDayRegex(), s.firstValue(column)) != nil
}

// hasOnlyDates reports whether a column holds dates without times.
func (s *csvSheet) hasOnlyDates(column int) bool {
	return splitDate(s.firstValue(column)) != nil &&
		!slices.ContainsFunc(s.rows, func(r row) bool { return strings.Contains(r.cell(column), ":") })
}

// holdsIntegersInTimeUnit reports whether a column holds plain integers in the given time unit, rather than a
// rate.
func (s *csvSheet) holdsIntegersInTimeUnit(column int, unit time.Duration) bool {
	info := ParseHeading(s.headings[column])
	return headingTimeUnit(s.headings[column]) == unit && info.Quantity == UnknownQuantity && info.RatePeriod == 0 &&
		strings.Trim(s.firstValue(column), "0123456789") == ""
}

func twoDigitMinutes(r row, column int) string {
	if column < 0 {
		return "00"
	}
	return ("0" + r.cell(column))[max(0, len(r.cell(column))-1):]
}
