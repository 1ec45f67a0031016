package timeseries

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// toTable converts a sheet into a Table ordered by time. If a timestamp has several rows, such as
// one per topic, each topic gets its own columns.
func (s *sheet) toTable() (*Table, error) {
	s.joinDateAndTimeColumns()
	times, isWallClock, err := s.parseTimes()
	if err != nil {
		return nil, err
	}
	t := &Table{separator: s.separator, times: Times{IsWallClock: isWallClock}, countPeriod: ParseHeading(s.headings[s.timeColumn]).RatePeriod}
	labels := s.labelColumns(times)
	groups := s.groupRows(labels)
	var first time.Duration
	for i, g := range groups {
		note, err := s.orderRows(g.rows, times, isWallClock)
		if err != nil {
			return nil, err
		}
		if note != "" && !slices.Contains(t.Notes, note) {
			t.Notes = append(t.Notes, note)
		}
		if start := times[g.rows[0]]; i == 0 || start.at < first {
			first, t.times.ClockTime = start.at, start.wallClock
		}
	}
	if !isWallClock {
		first = 0
	}
	for _, g := range groups {
		t.addGroupColumns(s, g, labels, times, first)
	}
	if len(t.columns) == 0 {
		return nil, errNoValues()
	}
	t.HasSeries = !slices.ContainsFunc(t.Values(), func(i int) bool { return !strings.Contains(t.Headings[i], `="`) })
	t.alignTimes()
	return t, nil
}

// addGroupColumns appends columns built from a group's rows, with times relative to first.
func (t *Table) addGroupColumns(s *sheet, g rowGroup, labels []int, times []timestamp, first time.Duration) {
	at := make([]time.Duration, len(g.rows))
	for k, i := range g.rows {
		at[k] = times[i].at - first
	}
	for i, heading := range s.headings {
		if i == s.timeColumn || slices.Contains(labels, i) {
			continue
		}
		c := column{number: i + 1, at: at, cells: make([]string, len(at)), lines: make([]int, len(at))}
		for k, row := range g.rows {
			c.cells[k], c.lines[k] = s.rows[row].cell(i), s.rows[row].line
		}
		t.columns = append(t.columns, c)
		t.Headings = append(t.Headings, g.columnHeading(heading))
	}
}

// orderRows puts rows in chronological order. It handles files that list the newest row first,
// times that wrap at midnight, and daylight saving changes. It returns a note for the user if it
// found a daylight saving change.
func (s *sheet) orderRows(rows []int, times []timestamp, isWallClock bool) (note string, err error) {
	if isNewestFirst(rows, times) {
		slices.Reverse(rows)
	}
	var steps []time.Duration
	for k := 1; k < len(rows); k++ {
		steps = append(steps, times[rows[k]].at-times[rows[k-1]].at)
	}
	typicalStep, totalShift := medianDuration(steps), time.Duration(0)
	for k := 1; k < len(rows); k++ {
		previous, next := times[rows[k-1]], &times[rows[k]]
		next.at += totalShift
		for isWallClock && !next.hasDate && next.at <= previous.at-day/2 { // the time wrapped at midnight
			next.at += day
		}
		if shift := daylightSavingShift(previous, *next, typicalStep); shift != 0 {
			totalShift, next.at = totalShift+shift, next.at+shift
			note = fmt.Sprintf("the clocks are changed on %s, which has %d hours", formatDate(next.wallClock), 24+int(shift/time.Hour))
		}
		r, previousRow := s.rows[rows[k]], s.rows[rows[k-1]]
		switch {
		case next.at == previous.at:
			return "", fmt.Errorf("%s: the time %s is there twice, first in %s; leave one row for each time, or give each a topic in a column of its own", r.location(), r.cell(s.timeColumn), previousRow.location())
		case next.at < previous.at:
			return "", fmt.Errorf("%s: the time %s is not after the %s of the row before it; sort the rows", r.location(), r.cell(s.timeColumn), previousRow.cell(s.timeColumn))
		}
	}
	return note, nil
}

// isNewestFirst reports whether the rows are in reverse chronological order.
func isNewestFirst(rows []int, times []timestamp) bool {
	backward, forward := 0, 0
	for k := 1; k < len(rows); k++ {
		switch cmp.Compare(times[rows[k]].at, times[rows[k-1]].at) {
		case -1:
			backward++
		case 1:
			forward++
		}
	}
	// A few steps may go in the opposite direction, at midnight and at daylight saving changes.
	return backward > 0 && 10*forward <= backward && (backward > 1 || times[rows[0]].hasDate)
}

// medianDuration returns the lower median of the durations, or 0 if there are none.
func medianDuration(durations []time.Duration) time.Duration {
	if len(durations) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(durations))[(len(durations)-1)/2]
}

// daylightSavingShift returns the correction to add to next if a daylight saving change occurred
// since previous. It applies only to times without a zone, on a Sunday up to 04:00, when most
// countries change their clocks. The corrected step must equal typicalStep.
func daylightSavingShift(previous, next timestamp, typicalStep time.Duration) time.Duration {
	date := time.Unix(int64(next.wallClock.Date/time.Second), 0).UTC()
	if !next.hasDate || next.wallClock.HasZone || date.Weekday() != time.Sunday || next.wallClock.TimeOfDay > 4*time.Hour || typicalStep <= 0 || typicalStep > time.Hour {
		return 0
	}
	switch deviation := (next.at - previous.at - typicalStep).Round(time.Second); {
	case deviation == -time.Hour:
		return time.Hour
	case deviation == time.Hour && next.wallClock.TimeOfDay%time.Hour == 0 && slices.Contains([]time.Month{time.March, time.September, time.October}, date.Month()):
		return -time.Hour
	}
	return 0
}

func formatDate(m ClockTime) string {
	return time.Unix(int64(m.Date/time.Second), 0).UTC().Format(time.DateOnly)
}
