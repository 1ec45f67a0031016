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
	day     = 24 * time.Hour
	longest = 100 * 365 * day // as in a scenario
)

// Times are when a table's values are, in order.
type Times struct {
	At     []time.Duration // since the first one if Clock, else as written
	Clock  bool            // they are of a clock, and not what has passed since a start
	Moment                 // what the clock says at the first one
}

// findClock finds the column of the times: one whose cells are dates or times of day, or whose
// heading says so; else the first.
func (s *sheet) findClock() {
	best := 0
	for column, heading := range s.headings {
		likely := 0
		switch first := s.firstOf(column); {
		case s.forms.isTime(first):
			likely += 2
		case column > 0 && !hasNumber(s.firstOf(0)) && isEpoch(first):
			likely++
		}
		switch name := strings.Trim(unaccented(heading), "_@ "); {
		case name == "time" || name == "timestamp":
			likely += 3
		case namesTimes(name):
			likely += 2
		case s.mayCount(column) && Meant(heading).Per == 0 && Meant(heading).Of != Lag && unitOfTimes(heading) > 0:
			likely++
		}
		if likely > best {
			s.clock, best = column, likely
		}
	}
	for _, r := range s.rows {
		if s.clock < len(r.cells) {
			r.cells[s.clock] = s.forms.plainClock(r.cells[s.clock])
		}
	}
}

// mayCount says whether a unit of time in a heading may make it that of the times: beside a first
// column of numbers, min is a least value and US a country.
func (s *sheet) mayCount(column int) bool {
	first := s.headings[0]
	return column == 0 || !hasNumber(s.firstOf(0)) || (first == "" || Meant(first).Of != Unnamed) && len(s.headings[column]) > len("min")
}

// isEpoch says whether a cell may be the seconds or milliseconds since 1970.
func isEpoch(cell string) bool {
	whole, _, _ := strings.Cut(cell, ".")
	return (len(whole) == 10 || len(whole) == 13) && whole[0] == '1' && strings.Trim(whole, "0123456789") == ""
}

// namesTimes says whether a heading is that of the times.
func namesTimes(name string) bool {
	for _, word := range []string{"time", "date", "zeit", "datum", "uhr", "heure", "horodat", "hora", "fecha", "tijd", "czas"} {
		if strings.HasPrefix(name, word) {
			return true
		}
	}
	return name == "at" || name == "ts" || name == "ora"
}

// unitOfTimes is the unit below "time (min)", "Hour of day", "Minutes since midnight" and
// "time (ms since start)", where it is the smallest of all that are named; 0 without one.
func unitOfTimes(heading string) time.Duration {
	var unit time.Duration
	for _, w := range wordsOf(heading) {
		if w.plain == "m" {
			w.plain = "min"
		}
		if d, is := timeUnit(w.plain); is && (unit == 0 || d < unit) {
			unit = d
		}
	}
	return unit
}

// instants reads the times of all rows: numbers (seconds, or what their heading says; seconds
// since 1970; a spreadsheet's days since 1900), amounts such as 30 min, hh:mm, or a date with a
// time, as in RFC 3339 or as spreadsheets write it. clock says whether they are of one.
func (s *sheet) instants() (all []instant, clock bool, err error) {
	if len(s.rows) == 0 {
		return nil, false, errors.New("no rows in it; write a line for each time, as in 60,100 for 100 after a minute")
	}
	for _, r := range s.rows {
		if r.cell(s.clock) == "" {
			return nil, false, fmt.Errorf("%s: there is no time in column %d", r.place(), s.clock+1)
		}
	}
	if !s.forms.isTime(s.rows[0].cell(s.clock)) {
		return s.numbered()
	}
	// Only all rows together tell whether 3/5 is in March or in May.
	dayFirst, read, err := s.clocked(true)
	if err == nil && !slices.ContainsFunc(dayFirst, func(i instant) bool { return i.open }) {
		return dayFirst, true, nil
	}
	monthFirst, readOther, errOther := s.clocked(false)
	switch {
	case err != nil && (errOther == nil || readOther > read):
		return monthFirst, true, errOther
	case err != nil || errOther != nil || slices.Equal(dayFirst, monthFirst):
		return dayFirst, true, err
	}
	end := s.rows[len(s.rows)-1]
	one, other := disorder(dayFirst), disorder(monthFirst)
	if one == other {
		if cell := end.cell(s.clock); !strings.Contains(cell, ":") {
			return nil, true, fmt.Errorf("%s: %q may be a day and a month or a month and a day; write it as in 2026-03-31", end.place(), cell)
		}
		// Rows with a time of day are minutes or hours apart, not months.
		one, other = spread(dayFirst), spread(monthFirst)
	}
	if other < one {
		return monthFirst, true, nil
	}
	return dayFirst, true, nil
}

// disorder is how often instants go back or, if that is less, forth: the newest may stand first.
func disorder(all []instant) int {
	back, forth := 0, 0
	for i := 1; i < len(all); i++ {
		switch {
		case all[i].at < all[i-1].at:
			back++
		case all[i].at > all[i-1].at:
			forth++
		}
	}
	return min(back, forth)
}

// spread is how many seconds the first and the last of some instants lie apart.
func spread(all []instant) int {
	earlier := func(a, b instant) int { return cmp.Compare(a.at, b.at) }
	return int((slices.MaxFunc(all, earlier).at - slices.MinFunc(all, earlier).at) / time.Second)
}

// clocked reads times of day, with dates or without, whose days stand before their months
// or behind them where the form does not say so. It also returns how many rows it has read.
func (s *sheet) clocked(dayFirst bool) ([]instant, int, error) {
	all := make([]instant, len(s.rows))
	for i, r := range s.rows {
		var err error
		if all[i], err = s.forms.instant(r.cell(s.clock), dayFirst); err != nil {
			return nil, i, fmt.Errorf("%s: the time %q %w", r.place(), r.cell(s.clock), err)
		}
	}
	return all, len(all), nil
}

// numbered reads times that are numbers or amounts.
func (s *sheet) numbered() (all []instant, clock bool, err error) {
	decimal, err := decimalOf([]column{s.column(s.clock)}, s.others(s.clock), s.separator)
	if err != nil {
		return nil, false, err
	}
	values, amounts := make([]float64, len(s.rows)), make([]bool, len(s.rows))
	for i, r := range s.rows {
		if values[i], amounts[i], err = duration(r.cell(s.clock), decimal); err != nil {
			return nil, false, fmt.Errorf("%s: %q %w", r.place(), r.cell(s.clock), err)
		}
	}
	unit, shows := unitOf(values, s.headings[s.clock])
	first := 0.0
	if shows != nil {
		first = values[0] // what has passed since 1970 has more digits than a number holds
	}
	for i, value := range values {
		seconds := (value - first) * unit
		if amounts[i] {
			seconds = value
		}
		if !(math.Abs(seconds) <= longest.Seconds()) {
			return nil, false, fmt.Errorf("%s: the time %s is more than a century away", s.rows[i].place(), s.rows[i].cell(s.clock))
		}
		next := instant{at: time.Duration(math.Round(seconds * 1e9))}
		if unit == day.Seconds() {
			next.at = next.at.Round(time.Millisecond) // a spreadsheet writes ten digits of a day's fraction
		}
		if shows != nil {
			next.shows = shows(value)
			next.dated = next.shows.Date != 0
		}
		all = append(all, next)
	}
	return all, shows != nil, nil
}

// unitOf is how many seconds a number of a column of times stands for and, if they are of a
// clock, what that shows.
func unitOf(values []float64, heading string) (seconds float64, shows func(float64) Moment) {
	since := func(seconds float64) (float64, func(float64) Moment) {
		return seconds, func(value float64) Moment { return momentOf(value, seconds) }
	}
	first := values[0]
	switch {
	case first >= 1e17: // since 1970, in nanoseconds: from 1973 on, as those below
		return since(1e-9)
	case first >= 1e14:
		return since(1e-6)
	case first >= 1e11:
		return since(1e-3)
	case first >= 1e8:
		return since(1)
	}
	// Days since 1900, a time as a fraction: what a spreadsheet shows of a date in a cell for
	// numbers. These are the years 2000 to 2099, in steps of less than a day.
	if first >= 36526 && first < 73051 && len(values) > 1 && math.Abs(values[1]-first) < 1 {
		return since(day.Seconds())
	}
	seconds = 1
	if unit := unitOfTimes(heading); unit > 0 {
		seconds = unit.Seconds()
	} else if areShares(values) {
		seconds = day.Seconds()
	}
	if seconds == day.Seconds() && areShares(values) || ofDay(heading, seconds, slices.Max(values)) {
		shows = func(value float64) Moment {
			return Moment{OfDay: time.Duration(math.Round(value*seconds*1e3)) * time.Millisecond % day}
		}
	}
	return seconds, shows
}

// areShares says whether numbers are shares of a day, as a spreadsheet shows 14:30 in a cell for
// numbers: whole minutes, and no whole thousandths.
func areShares(values []float64) bool {
	odd := false
	for _, value := range values {
		minutes := value * 1440
		if value < 0 || value >= 1 || math.Abs(minutes-math.Round(minutes)) > 1e-3 {
			return false
		}
		odd = odd || math.Abs(value*1e4-math.Round(value*1e4)) > 1e-3
	}
	return odd
}

// ofDay says whether numbers are what a clock shows, as below "Hour of day" and "Minutes since
// midnight". One hour or another is; hours are what has passed.
func ofDay(heading string, seconds, highest float64) bool {
	if highest*seconds > day.Seconds() {
		return false
	}
	return slices.ContainsFunc(wordsOf(heading), func(w word) bool {
		switch w.plain {
		case "midnight", "mitternacht", "minuit", "medianoche", "mezzanotte", "middernacht", "polnocy", "utc", "gmt", "uhrzeit",
			"hour", "stunde", "tagesstunde", "heure", "hora", "ora", "uur", "godzina":
			return true
		}
		d, is := timeUnit(w.plain)
		return is && d == day && seconds < day.Seconds()
	})
}
