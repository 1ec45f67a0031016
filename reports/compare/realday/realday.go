// Package realday compares a simulated day with a measured one: the same times of both, line
// by line.
package realday

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

const day = 24 * time.Hour

// A Day is both on the time of the simulated run.
type Day struct {
	Scenario     string
	Sources      []string // names of the files that were measured
	Origin       result.Origin
	Replications int
	Clock        bool          // what was measured has times of day
	UTC          bool          // and these are of UTC
	Starts       time.Duration // what the clock says when the run begins
	From, To     time.Duration // of the run, that both have
	Faults       []result.Fault
	Lines        []Line
	Doubts       []string // what may be meant otherwise, and what is left out: to be read first
	Notes        []string // how the files were read
}

// A Line is one quantity of both, at the instants of the run's grid; NaN where there is
// no value.
type Line struct {
	Kind      Kind
	Of        string // the group that it is of; "" for all together
	At        []time.Duration
	Simulated []float64 // means over replications; nil if the run has no such line
	Low, High []float64 // over replications; nil where these are not known
	Measured  []float64
	Rows      []Row
}

// A Row is a number of both.
type Row struct {
	What                    What
	Simulated, Measured     float64
	SimulatedAt, MeasuredAt time.Duration // of a peak, since the run began
}

// What a row is about.
type What uint8

// What is compared of a line.
const (
	Total   What = iota + 1 // everything that came
	Peak                    // the highest value, and when
	Average                 // over time
)

// CheckStart says what is wrong with a time at which a run is said to begin.
func CheckStart(starts string) error {
	_, err := timeseries.ParseMoment(starts)
	if starts == "" {
		return nil
	}
	return err
}

// Compare compares a result with what was measured. starts is when the run begins, if the user
// says it; if it is "" the run's own traffic tells or, if that has no clock, it begins at midnight.
func Compare(set *result.Set, measured []Measured, starts string) (*Day, error) {
	d := &Day{
		Scenario: set.Scenario, Origin: set.Origin, Replications: set.Replications, To: set.About.Duration,
		Faults: set.About.Faults, Doubts: slices.Clone(set.About.Doubts),
	}
	if d.To == 0 {
		d.To = set.Grid.Start + time.Duration(set.Grid.Count)*set.Grid.Step
	}
	c := clockOf(set.About.Begins, starts)
	t := trafficOf(set, d.To)
	d.doubt(c.findZone(&t, measured))
	d.Starts, d.UTC = c.starts(), c.utc
	columns, err := d.place(&c, set.Grid.Step, measured)
	if err != nil {
		return nil, err
	}
	d.doubt(c.otherStart(&t, measured))
	d.tellOfGaps(columns)
	slices.SortStableFunc(columns, func(a, b Column) int { return int(a.Kind) - int(b.Kind) })
	for i := range columns {
		d.Lines = append(d.Lines, d.line(set, &columns[i]))
	}
	return d, nil
}

// doubt notes what has to be read first, once.
func (d *Day) doubt(words string) {
	if words != "" && !slices.Contains(d.Doubts, words) {
		d.Doubts = append(d.Doubts, words)
	}
}

// place puts all columns on the time of the run, and finds the time that they have in common.
func (d *Day) place(c *clock, step time.Duration, measured []Measured) ([]Column, error) {
	var columns []Column
	end := d.To
	for i := range measured {
		m := &measured[i]
		d.Sources = append(d.Sources, m.name())
		d.Clock = d.Clock || m.Times.Clock
		d.Notes = append(d.Notes, m.Notes...)
		for _, words := range m.Doubts {
			d.doubt(words)
		}
		d.doubt(c.otherDay(m, end))
		for k := range m.Columns {
			column := c.place(&m.Times, &m.Columns[k], end)
			if len(m.Columns[k].at) < 2 {
				return nil, fmt.Errorf("%s has %s of %s; at least 2 are needed", m.Source, result.Counted(len(m.Columns[k].at), "value"), column.Kind)
			}
			if len(column.at) < 2 {
				return nil, d.apart(m, end)
			}
			if !column.Kind.isGroups() && 2*column.step <= step { // single seconds have higher peaks than minutes
				column = column.inSteps(step)
				d.Notes = append(d.Notes, fmt.Sprintf("Rates are means of %s, as the run has them", result.Quantity(step.Seconds(), "s")))
			}
			d.From, d.To = max(d.From, column.at[0]), min(d.To, column.at[len(column.at)-1])
			columns = append(columns, column)
		}
	}
	switch {
	case len(columns) == 0:
		return nil, errors.New("nothing was measured that a run can be compared with")
	case d.To-d.From < 2*step:
		return nil, d.apart(&measured[0], end)
	}
	return columns, nil
}

// apart says that the run and a file have no time in common.
func (d *Day) apart(m *Measured, end time.Duration) error {
	if !m.Times.Clock {
		return fmt.Errorf("%s has less than two values within the %s of the run", m.Source, result.Quantity(end.Seconds(), "s"))
	}
	example := ""
	if m.Times.Zoned {
		example = fmt.Sprintf(", as in --starts %s+02:00 where clocks are 2 h ahead of UTC", Clock(d.Starts))
	}
	return fmt.Errorf("%s begins at %s, and the run lasts from %s to %s: say with --starts at what time of day the run begins%s",
		m.Source, m.Times.Moment.Clock(), Clock(d.Starts), Clock(d.Starts+end), example)
}

// tellOfGaps says when monitoring was down, and what the files do not have of the run.
func (d *Day) tellOfGaps(columns []Column) {
	type gap struct {
		when  string
		kinds []string
	}
	var all []gap
	for i := range columns {
		spans := columns[i].spans(d.From, d.To)
		if len(spans) < 2 {
			continue
		}
		when := d.gapWords(spans)
		same := slices.IndexFunc(all, func(g gap) bool { return g.when == when })
		if same < 0 {
			same, all = len(all), append(all, gap{when: when})
		}
		all[same].kinds = append(all[same].kinds, columns[i].Kind.String())
	}
	for _, g := range all {
		what := "No " + strings.Join(g.kinds, " and no ")
		if len(g.kinds) == len(columns) {
			what = "Nothing"
		}
		d.doubt(fmt.Sprintf("%s was measured %s. Both sides are compared without that time.", what, g.when))
	}
}

// gapWords say when there was nothing between some spans.
func (d *Day) gapWords(spans []span) string {
	var together time.Duration
	var longest span
	for i := 1; i < len(spans); i++ {
		gap := span{spans[i-1].to, spans[i].from}
		together += gap.to - gap.from
		if gap.to-gap.from > longest.to-longest.from {
			longest = gap
		}
	}
	words := "from " + d.When(longest.from) + " to " + d.When(longest.to)
	if n := len(spans) - 1; n > 1 {
		return fmt.Sprintf("at %d times, for %s together, the longest %s", n, result.Quantity(together.Seconds(), "s"), words)
	}
	return words
}

// Clock writes a time of day, or of a later one.
func Clock(at time.Duration) string {
	at = at.Round(time.Minute)
	text := fmt.Sprintf("%02d:%02d", at%day/time.Hour, at%time.Hour/time.Minute)
	if days := at / day; days > 0 && at != day {
		return fmt.Sprintf("day %d, %s", days+1, text)
	}
	if at == day {
		return "24:00"
	}
	return text
}
