package timeseries

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// table puts a sheet in the order of its times. Where a time has several rows, as with one
// for each topic, the rows of each topic make columns of their own.
func (s *sheet) table() (*Table, error) {
	s.joinTimes()
	all, clock, err := s.instants()
	if err != nil {
		return nil, err
	}
	t := &Table{separator: s.separator, times: Times{Clock: clock}, every: Meant(s.headings[s.clock]).Per}
	labels := s.labels(all)
	groups := s.groups(labels)
	var first time.Duration
	for i, g := range groups {
		note, err := s.follow(g.rows, all, clock)
		if err != nil {
			return nil, err
		}
		if note != "" && !slices.Contains(t.Notes, note) {
			t.Notes = append(t.Notes, note)
		}
		if begins := all[g.rows[0]]; i == 0 || begins.at < first {
			first, t.times.Moment = begins.at, begins.shows
		}
	}
	if !clock {
		first = 0
	}
	for _, g := range groups {
		t.add(s, g, labels, all, first)
	}
	if len(t.columns) == 0 {
		return nil, errNoValues()
	}
	t.Series = !slices.ContainsFunc(t.Values(), func(i int) bool { return !strings.Contains(t.Headings[i], `="`) })
	t.align()
	return t, nil
}

// add makes columns of a group's rows. Their times count from the first.
func (t *Table) add(s *sheet, g group, labels []int, all []instant, first time.Duration) {
	at := make([]time.Duration, len(g.rows))
	for k, i := range g.rows {
		at[k] = all[i].at - first
	}
	for i, heading := range s.headings {
		if i == s.clock || slices.Contains(labels, i) {
			continue
		}
		c := column{number: i + 1, at: at, cells: make([]string, len(at)), lines: make([]int, len(at))}
		for k, row := range g.rows {
			c.cells[k], c.lines[k] = s.rows[row].cell(i), s.rows[row].line
		}
		t.columns = append(t.columns, c)
		t.Headings = append(t.Headings, g.heading(heading))
	}
}

// follow puts rows in the order of time: the newest may stand first, and midnight or a change
// of clocks may lie between two of them. It returns what is to be said of that.
func (s *sheet) follow(rows []int, all []instant, clock bool) (note string, err error) {
	if newestFirst(rows, all) {
		slices.Reverse(rows)
	}
	var steps []time.Duration
	for k := 1; k < len(rows); k++ {
		steps = append(steps, all[rows[k]].at-all[rows[k-1]].at)
	}
	usual, set := middle(steps), time.Duration(0)
	for k := 1; k < len(rows); k++ {
		before, next := all[rows[k-1]], &all[rows[k]]
		next.at += set
		for clock && !next.dated && next.at <= before.at-day/2 { // it has passed midnight
			next.at += day
		}
		if by := clocksSet(before, *next, usual); by != 0 {
			set, next.at = set+by, next.at+by
			note = fmt.Sprintf("the clocks are changed on %s, which has %d hours", onDay(next.shows), 24+int(by/time.Hour))
		}
		r, above := s.rows[rows[k]], s.rows[rows[k-1]]
		switch {
		case next.at == before.at:
			return "", fmt.Errorf("%s: the time %s is there twice, first in %s; leave one row for each time, or give each a topic in a column of its own", r.place(), r.cell(s.clock), above.place())
		case next.at < before.at:
			return "", fmt.Errorf("%s: the time %s is not after the %s of the row before it; sort the rows", r.place(), r.cell(s.clock), above.cell(s.clock))
		}
	}
	return note, nil
}

// newestFirst says whether rows go back in time.
func newestFirst(rows []int, all []instant) bool {
	back, forth := 0, 0
	for k := 1; k < len(rows); k++ {
		switch cmp.Compare(all[rows[k]].at, all[rows[k-1]].at) {
		case -1:
			back++
		case 1:
			forth++
		}
	}
	// Midnight and a change of clocks go the other way.
	return back > 0 && 10*forth <= back && (back > 1 || all[rows[0]].dated)
}

// middle is the middle one of some times; 0 of none.
func middle(all []time.Duration) time.Duration {
	if len(all) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(all))[(len(all)-1)/2]
}

// clocksSet is how long later than its clock says an instant is, because clocks without a zone
// were set since the one before it: in most countries that have summer time, on a Sunday
// before four. Rows are as far apart as usual then.
func clocksSet(before, next instant, usual time.Duration) time.Duration {
	date := time.Unix(int64(next.shows.Date/time.Second), 0).UTC()
	if !next.dated || next.shows.Zoned || date.Weekday() != time.Sunday || next.shows.OfDay > 4*time.Hour || usual <= 0 || usual > time.Hour {
		return 0
	}
	switch odd := (next.at - before.at - usual).Round(time.Second); {
	case odd == -time.Hour:
		return time.Hour
	case odd == time.Hour && next.shows.OfDay%time.Hour == 0 && slices.Contains([]time.Month{time.March, time.September, time.October}, date.Month()):
		return -time.Hour
	}
	return 0
}

func onDay(m Moment) string {
	return time.Unix(int64(m.Date/time.Second), 0).UTC().Format(time.DateOnly)
}
