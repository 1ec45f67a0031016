package timeseries

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/format"
)

// toTable converts a sheet into a Table ordered by time. If a timestamp has several rows, such as
// one per topic, each topic gets its own columns.
func (s *csvSheet) toTable() (*Table, error) {
	s.joinDateAndTimeColumns()
	times, isWallClock, err := s.parseTimes()
	if err != nil {
		return nil, err
	}
	t := &Table{
		separator:           s.separator,
		times:               Times{IsWallClock: isWallClock},
		periodCountedPerRow: ParseHeading(s.headings[s.timeColumnIndex]).RatePeriod,
	}
	labels := s.labelColumns(times)
	groups := s.groupRowsByLabels(labels)
	var first time.Duration
	for i, g := range groups {
		note, err := s.orderRows(g.rowIndexes, times, isWallClock)
		if err != nil {
			return nil, err
		}
		if note != "" && !slices.Contains(t.Notes, note) {
			t.Notes = append(t.Notes, note)
		}
		if start := times[g.rowIndexes[0]]; i == 0 || start.at < first {
			first = start.at
			t.times.ClockTime = start.wallClock
		}
	}
	if !isWallClock {
		first = 0
	}
	for _, g := range groups {
		t.addRowGroupColumns(s, g, labels, times, first)
	}
	if len(t.columns) == 0 {
		return nil, errNoValues()
	}
	t.HasLabeledSeries = !slices.ContainsFunc(t.ValueColumnIndexes(), func(i int) bool {
		return !strings.Contains(t.Headings[i], `="`)
	})
	t.alignTimes()
	return t, nil
}

// addRowGroupColumns appends one table column for each value column of the sheet, using only the
// rows in g, which all have the same labels. The times of the new columns are relative to first.
func (t *Table) addRowGroupColumns(
	s *csvSheet,
	g labeledRowGroup,
	labels []int,
	times []timestamp,
	first time.Duration,
) {
	at := make([]time.Duration, len(g.rowIndexes))
	rows := make([]row, len(at))
	for k, i := range g.rowIndexes {
		at[k] = times[i].at - first
		rows[k] = s.rows[i]
	}
	for i, heading := range s.headings {
		if i == s.timeColumnIndex || slices.Contains(labels, i) {
			continue
		}
		c := columnOf(rows, i)
		c.timestamps = at
		t.columns = append(t.columns, c)
		t.Headings = append(t.Headings, g.columnHeading(heading))
	}
}

// orderRows puts rows in chronological order. It handles files that list the newest row first,
// times that wrap at midnight, and daylight saving changes. It returns a note for the user if it
// found a daylight saving change.
func (s *csvSheet) orderRows(rows []int, times []timestamp, isWallClock bool) (note string, err error) {
	timeOf := func(row int) time.Duration { return times[row].at }
	// Tolerate a few forward steps, because even a file that lists the newest row first has them at
	// midnight and at daylight saving changes.
	backward, forward := countSteps(stepsBetween(rows, timeOf))
	if backward > 0 && 10*forward <= backward && (backward > 1 || times[rows[0]].hasDate) {
		slices.Reverse(rows)
	}
	typicalStep := medianDuration(stepsBetween(rows, timeOf))
	totalShift := time.Duration(0)
	for k := 1; k < len(rows); k++ {
		previous := times[rows[k-1]]
		next := &times[rows[k]]
		next.at += totalShift
		// Add a day when a time without a date jumps back by 12 hours or more, because it has wrapped at midnight.
		for isWallClock && !next.hasDate && next.at <= previous.at-day/2 {
			next.at += day
		}
		if shift := daylightSavingShift(previous, *next, typicalStep); shift != 0 {
			totalShift += shift
			next.at += shift
			note = fmt.Sprintf("daylight saving time changes on %s, so that day has %d hours",
				format.Date(next.wallClock.Date), 24+int(shift/time.Hour))
		}
		r := s.rows[rows[k]]
		previousRow := s.rows[rows[k-1]]
		switch {
		case next.at == previous.at:
			return "", fmt.Errorf("%s: the time %s appears twice, first on %s; keep one row per time, "+
				"or add a column with each row's topic", r.location(), r.cell(s.timeColumnIndex),
				previousRow.location())
		case next.at < previous.at:
			return "", fmt.Errorf("%s: the time %s is earlier than the previous row's %s; sort the rows by time",
				r.location(), r.cell(s.timeColumnIndex), previousRow.cell(s.timeColumnIndex))
		}
	}
	return note, nil
}

// stepsBetween returns the time from each item to the next.
func stepsBetween[T any](items []T, timeOf func(T) time.Duration) (steps []time.Duration) {
	for i := 1; i < len(items); i++ {
		steps = append(steps, timeOf(items[i])-timeOf(items[i-1]))
	}
	return steps
}

func countSteps(steps []time.Duration) (backward, forward int) {
	for _, step := range steps {
		if step < 0 {
			backward++
		} else if step > 0 {
			forward++
		}
	}
	return backward, forward
}

// medianDuration returns the lower median of the durations, or 0 if there are none.
func medianDuration(durations []time.Duration) time.Duration {
	if len(durations) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(durations))[(len(durations)-1)/2]
}

// daylightSavingShift returns the correction (plus or minus one hour) to add to next if the clocks
// changed for daylight saving since previous, and otherwise 0. It detects a change when the
// interval between the two timestamps differs from typicalStep by exactly one hour. It considers
// only times without a zone on a Sunday up to 04:00, when most countries change their clocks.
func daylightSavingShift(previous, next timestamp, typicalStep time.Duration) time.Duration {
	date := time.Unix(int64(next.wallClock.Date/time.Second), 0).UTC()
	if !next.hasDate || next.wallClock.HasZone || date.Weekday() != time.Sunday ||
		next.wallClock.TimeOfDay > 4*time.Hour || typicalStep <= 0 || typicalStep > time.Hour {
		return 0
	}
	switch deviation := (next.at - previous.at - typicalStep).Round(time.Second); {
	case deviation == -time.Hour:
		return time.Hour
	case deviation == time.Hour && next.wallClock.TimeOfDay%time.Hour == 0 &&
		slices.Contains([]time.Month{time.March, time.September, time.October}, date.Month()):
		return -time.Hour
	}
	return 0
}
