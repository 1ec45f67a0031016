package realday

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// few values of a day or an hour do not tell its peaks.
const few = 48

// line compares one column with the run's line of the same quantity.
func (d *Day) line(set *result.Set, c *Column) Line {
	l := Line{Kind: c.Kind}
	if c.Kind.isGroups() && len(Groups(set)) > 1 {
		l.Of = cmp.Or(c.Of, "all groups")
	}
	all := seriesOf(set, c.Kind, c.Of)
	run := curveOf(set, c.Kind, all)
	for _, at := range gridOf(set) {
		l.At, l.Measured = append(l.At, at), append(l.Measured, c.value(at))
	}
	spans := c.spans(d.From, d.To)
	measured := c.over(spans)
	if run.at == nil {
		if m, found := set.Metric("consumers.members"); found && l.Kind == Members {
			l.Rows = []Row{{What: Average, Simulated: m.Mean, Measured: measured.mean}}
		}
		return l
	}
	l.Simulated = run.values
	if len(all) == 1 && set.Replications > 1 && c.Kind != Bytes {
		l.Low, l.High = all[0].Min[:len(l.At)], all[0].Max[:len(l.At)]
	}
	simulated := run.over(spans)
	if c.step > 4*set.Grid.Step { // what was higher in between nobody has measured
		sampled := run.sampled(c.at)
		total := simulated.total
		simulated = sampled.over(spans)
		simulated.total = total
		if len(c.at) < few {
			d.doubt(fmt.Sprintf("Values were measured %s apart, which may miss a peak. The run is read at the same times.", result.Quantity(c.step.Seconds(), "s")))
		}
	}
	l.Rows = l.rows(simulated, measured)
	return l
}

// gridOf are the instants at which a run has values.
func gridOf(set *result.Set) []time.Duration {
	var all []time.Duration
	for k := range set.Grid.Count {
		at := set.Grid.Start + time.Duration(k)*set.Grid.Step
		if at > set.About.Duration && set.About.Duration > 0 {
			break
		}
		all = append(all, at)
	}
	return all
}

// seriesOf are the run's series of a kind, of one group or of all.
func seriesOf(set *result.Set, kind Kind, group string) (all []*result.SeriesSummary) {
	wanted := kind.words().metric
	if kind == Bytes {
		wanted = Traffic.words().metric
	}
	for i := range set.Series {
		name, labels := result.SplitName(set.Series[i].Name)
		labels = strings.Trim(labels, "{}") + ","
		if name == wanted && strings.Contains(labels, "partition=") == (kind == WorstLag) &&
			(group == "" || strings.HasPrefix(labels, "group="+group+",")) {
			all = append(all, &set.Series[i])
		}
	}
	return all
}

// Groups are the consumer groups of a result.
func Groups(set *result.Set) []string {
	var names []string
	for _, s := range seriesOf(set, Lag, "") {
		_, labels := result.SplitName(s.Name)
		names = append(names, strings.TrimPrefix(strings.Trim(labels, "{}"), "group="))
	}
	return names
}

// curveOf is what the means of some series make together; empty if there are none.
func curveOf(set *result.Set, kind Kind, series []*result.SeriesSummary) curve {
	factor := 1.0
	if kind == Bytes {
		factor = set.About.RecordSize
	}
	if len(series) == 0 || factor == 0 || set.Grid.Count == 0 {
		return curve{}
	}
	c := curve{at: gridOf(set), steps: !kind.isGroups()}
	for i := range c.at {
		value := 0.0
		for _, s := range series {
			if kind.isWorst() {
				value = math.Max(value, s.Mean[i])
			} else {
				value += s.Mean[i] * factor
			}
		}
		c.values = append(c.values, value)
	}
	switch {
	case kind == WorstLag && slices.Max(c.values) == 0: // a day does not count it
		return curve{}
	case c.steps && len(c.at) > 1: // the first one has nothing before it to count
		c.values[0] = c.values[1]
	}
	return c
}

// rows are what can be said in a number.
func (l *Line) rows(simulated, measured summary) []Row {
	peak := Row{Peak, simulated.peak, measured.peak, simulated.at, measured.at}
	average := Row{What: Average, Simulated: simulated.mean, Measured: measured.mean}
	switch {
	case !l.Kind.isGroups():
		return []Row{{What: Total, Simulated: simulated.total, Measured: measured.total}, peak}
	case l.Kind != Members:
		return []Row{peak, average}
	case simulated.steady() && measured.steady():
		return []Row{average}
	}
	return []Row{average, peak}
}
