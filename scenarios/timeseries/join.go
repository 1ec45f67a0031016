package timeseries

import (
	"slices"
	"strings"
	"time"
)

// joinTimes puts dates together with the times of day, or the hours, in another column.
func (s *sheet) joinTimes() {
	for other, heading := range s.headings {
		if other == s.clock || heading != "" && !namesTimes(unaccented(heading)) && unitOfTimes(heading) == 0 {
			continue
		}
		date, clock := s.clock, other
		if s.hasClocks(date) {
			date, clock = clock, date
		}
		if hours := s.counts(clock, time.Hour); s.hasDates(date) && (hours || s.hasClocks(clock)) {
			s.join(date, clock, hours)
			return
		}
	}
}

// join writes dates and times into the column of the times, and empties the other.
func (s *sheet) join(date, clock int, hours bool) {
	minutes := -1
	for i := range s.headings {
		if hours && s.counts(i, time.Minute) {
			minutes = i
		}
	}
	for _, r := range s.rows {
		day, ofDay := r.cell(date), r.cell(clock)
		if day == "" || ofDay == "" {
			continue
		}
		if hours {
			ofDay += ":" + twoDigits(r, minutes)
		}
		r.cells[date], r.cells[clock] = "", ""
		r.cells[s.clock] = day + " " + ofDay
	}
}

// hasClocks says whether a column has times of day.
func (s *sheet) hasClocks(column int) bool {
	return clockOf(s.forms.time, s.firstOf(column)) != nil
}

// hasDates says whether a column has dates alone.
func (s *sheet) hasDates(column int) bool {
	return s.forms.dateOf(s.firstOf(column)) != nil &&
		!slices.ContainsFunc(s.rows, func(r row) bool { return strings.Contains(r.cell(column), ":") })
}

// counts says whether a column has plain numbers of a unit of time, and no rate.
func (s *sheet) counts(column int, unit time.Duration) bool {
	m := Meant(s.headings[column])
	return unitOfTimes(s.headings[column]) == unit && m.Of == Unnamed && m.Per == 0 && strings.Trim(s.firstOf(column), "0123456789") == ""
}

func twoDigits(r row, column int) string {
	if column < 0 {
		return "00"
	}
	return ("0" + r.cell(column))[max(0, len(r.cell(column))-1):]
}
