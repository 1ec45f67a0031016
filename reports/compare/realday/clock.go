package realday

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// A clock is what people's clocks show when the run begins. What has the times of
// Prometheus, which are of UTC, is brought to it.
type clock struct {
	begins timeseries.Moment
	known  bool          // a trace or the user says when that is; else it is midnight
	ahead  time.Duration // of UTC
	told   bool          // the user says so
	unsure bool          // it matters, and nobody knows it
	utc    bool          // all times are of UTC, and so is the clock
}

// clockOf is that of a run whose traffic says what the clock shows at its beginning, if it
// does, and of which the user says that, if he does.
func clockOf(trace, user string) clock {
	begins, err := timeseries.ParseMoment(trace)
	told, errTold := timeseries.ParseMoment(user)
	if errTold != nil {
		return clock{begins: begins, known: err == nil}
	}
	if told.Date == 0 {
		told.Date = begins.Date
	}
	return clock{begins: told, known: true, ahead: told.Ahead, told: told.Zoned}
}

// shown is what this clock shows at a moment: since 1970 if that has a date, else since a
// midnight.
func (c *clock) shown(m timeseries.Moment) time.Duration {
	at := m.Date + m.OfDay
	if m.Zoned {
		at += c.ahead - m.Ahead
	}
	return at
}

// starts is the time of day at which the run begins.
func (c *clock) starts() time.Duration { return ofDay(c.shown(c.begins)) }

// ofDay is the time since the last midnight.
func ofDay(at time.Duration) time.Duration { return (at%day + day) % day }

// after is how long after the run's beginning the first time of a file is: by their dates if
// the run has seen a good part of it, else by the time of day. folds says that what lies beyond
// the run's end may stand for the same time of the day before.
func (c *clock) after(t *timeseries.Times, end time.Duration) (by time.Duration, folds bool) {
	if !t.Clock {
		return 0, false
	}
	span := t.At[len(t.At)-1]
	by = c.shown(t.Moment) - c.shown(c.begins)
	if t.Date != 0 && c.begins.Date != 0 && min(end, by+span)-max(0, by) >= min(end, span)/4 {
		return by, false
	}
	if by = ofDay(by); by > time.Hour && by-day+span >= end { // the next day is there as a whole
		return by - day, false
	}
	return by, true
}

// place puts a column on the time of a run that lasts until end.
func (c *clock) place(t *timeseries.Times, column *Column, end time.Duration) Column {
	by, folds := c.after(t, end)
	after := column.between(0, end, by)
	if !folds {
		return after
	}
	before := column.between(0, min(end, by-1), by-day)
	return before.then(after)
}

// zones are how far clocks may be ahead of UTC, in minutes beyond whole hours.
//
// Source: the time zone database (iana.org/time-zones).
func zones() []time.Duration {
	var all []time.Duration
	for hours := -12; hours <= 14; hours++ {
		all = append(all, time.Duration(hours)*time.Hour)
	}
	for _, minutes := range []int{-570, -210, -150, 210, 270, 330, 345, 390, 525, 570, 630, 765} {
		all = append(all, time.Duration(minutes)*time.Minute)
	}
	return all
}

// findZone finds how far people's clocks are ahead of UTC, where some times have a zone and
// others do not: so that the traffic that was measured fits that of the run, or as one of them says
// that is no machine's. It returns what a reader has to know.
func (c *clock) findZone(run *traffic, all []Measured) (doubt string) {
	var zoned, others []string
	var says time.Duration
	add := func(m *timeseries.Moment, name string) {
		if m.Zoned {
			zoned, says = append(zoned, name), cmp.Or(says, m.Ahead)
		} else {
			others = append(others, name)
		}
	}
	if c.known {
		add(&c.begins, "the run")
	}
	var fitting []*Measured // they have another clock than the run
	for i := range all {
		if m := &all[i]; m.Times.Clock {
			add(&m.Times.Moment, m.name())
			if c.known && m.Times.Zoned != c.begins.Zoned {
				fitting = append(fitting, m)
			}
		}
	}
	if !c.told {
		c.ahead = says
	}
	c.utc = len(others) == 0 && c.ahead == 0
	if c.told || len(zoned) == 0 || len(others) == 0 {
		return ""
	}
	best, is := bestFit(zones(), func(ahead time.Duration) float64 {
		return run.misfit(&clock{begins: c.begins, known: true, ahead: ahead}, fitting)
	})
	switch {
	case is && best != says:
		c.ahead = best
		return fmt.Sprintf("The times of %s are taken to be at %s, as the traffic of both fits then. If they are not, say when the run begins, as in --starts %s+01:00.",
			list(others), zone(best), Clock(c.starts()))
	case !is && says == 0:
		c.unsure = true
		return fmt.Sprintf("The times of %s are in UTC, and those of %s may be hours ahead. Say when the run begins, and how far clocks are ahead of UTC then, as in --starts %s+02:00.",
			list(zoned), list(others), Clock(c.starts()))
	}
	return ""
}

// otherStart says so where the traffic of both would fit much better if the run began at another
// time of day.
func (c *clock) otherStart(run *traffic, all []Measured) (doubt string) {
	if c.unsure { // which has been told
		return ""
	}
	const quarter, least = 15 * time.Minute, 30 * time.Minute // no clocks differ by less
	var clocked []*Measured
	for i := range all {
		if all[i].Times.Clock {
			clocked = append(clocked, &all[i])
		}
	}
	later := func(by time.Duration) *clock {
		there := *c
		there.begins.Date, there.begins.OfDay = 0, c.begins.OfDay+by
		return &there
	}
	best, lowest := time.Duration(0), math.Inf(1)
	for by := least; by <= day-least; by += quarter {
		if misfit := run.misfit(later(by), clocked); misfit < lowest {
			best, lowest = by, misfit
		}
	}
	now := run.misfit(c, clocked)
	if now < 0.02*0.02 || !(lowest < now/4) {
		return ""
	}
	begins := Clock(later(best).starts())
	return fmt.Sprintf("The traffic of the run fits what was measured much better if the run begins at %s and not at %s. If it does, say --starts %s.", begins, Clock(c.starts()), begins)
}

// otherDay says so where another day is compared than that of the run's traffic, or the first of
// several.
func (c *clock) otherDay(m *Measured, end time.Duration) (doubt string) {
	t := &m.Times
	by, _ := c.after(t, end)
	date := func(at time.Duration) string { return time.Unix(0, int64(at)).UTC().Format(time.DateOnly) }
	compared := c.shown(t.Moment) - min(by, 0)
	switch left := t.At[len(t.At)-1] + by - end; {
	case t.Date != 0 && c.begins.Date != 0 && date(compared) != date(c.shown(c.begins)):
		return fmt.Sprintf("%s is of %s, and the traffic of the run of %s: the same times of day are compared.", m.name(), date(compared), date(c.shown(c.begins)))
	case !t.Clock && left >= day:
		return fmt.Sprintf("%s has more than the run, of which the first %s are compared.", m.name(), result.Quantity(end.Seconds(), "s"))
	case t.Date != 0 && c.begins.Date == 0 && left >= day:
		return fmt.Sprintf("%s has several days, of which the first is compared, %s. For another say when the run begins, as in --starts '%s %s'.",
			m.name(), date(compared), date(compared+day), Clock(c.starts()))
	}
	return ""
}

// zone writes how far a clock is ahead of UTC's.
func zone(ahead time.Duration) string {
	sign := '+'
	if ahead < 0 {
		sign, ahead = '-', -ahead
	}
	return fmt.Sprintf("UTC%c%02d:%02d", sign, ahead/time.Hour, ahead%time.Hour/time.Minute)
}

// list writes names as a sentence has them.
func list(names []string) string {
	const most = 8
	names = slices.Compact(names)
	if more := len(names) - most; more > 1 {
		names = append(slices.Clone(names[:most]), strconv.Itoa(more)+" more")
	}
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
}
