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

// minSamplesForPeaks is the number of values below which coarse measurements get a warning that
// they may miss a peak.
const minSamplesForPeaks = 48

// compareColumn compares one measured column with the run's series of the same quantity.
func (d *Comparison) compareColumn(set *result.Set, c *Column) Series {
	l := Series{Kind: c.Kind}
	if c.Kind.isPerGroup() && len(ConsumerGroups(set)) > 1 {
		l.Group = cmp.Or(c.Group, "all groups")
	}
	all := findSeries(set, c.Kind, c.Group)
	run := combineSeries(set, c.Kind, all)
	for _, at := range sampleTimes(set) {
		l.Times, l.Measured = append(l.Times, at), append(l.Measured, c.valueAt(at))
	}
	spans := c.coveredSpans(d.From, d.To)
	measured := c.summarize(spans)
	if run.times == nil {
		if m, found := set.Metric("consumers.members"); found && l.Kind == Members {
			l.Rows = []Row{{Statistic: Average, Simulated: m.Mean, Measured: measured.mean}}
		}
		return l
	}
	l.Simulated = run.values
	if len(all) == 1 && set.Replications > 1 && c.Kind != ByteRate {
		l.Low, l.High = all[0].Min[:len(l.Times)], all[0].Max[:len(l.Times)]
	}
	simulated := run.summarize(spans)
	if c.step > 4*set.Grid.Step { // sample the run equally coarsely, since measurements miss peaks in between
		sampled := run.resample(c.times)
		total := simulated.total
		simulated = sampled.summarize(spans)
		simulated.total = total
		if len(c.times) < minSamplesForPeaks {
			d.addWarning(fmt.Sprintf("Values were measured %s apart, which may miss a peak. The run is read at the same times.", result.FormatQuantity(c.step.Seconds(), "s")))
		}
	}
	l.Rows = l.summaryRows(simulated, measured)
	return l
}

// sampleTimes returns the times at which a result's series have values.
func sampleTimes(set *result.Set) []time.Duration {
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

// findSeries returns the result's series of the given kind for one consumer group, or for all
// groups if group is empty.
func findSeries(set *result.Set, kind Kind, group string) (all []*result.SeriesSummary) {
	wanted := kind.labels().metric
	if kind == ByteRate {
		wanted = RecordRate.labels().metric
	}
	for i := range set.Series {
		name, labels := result.SplitName(set.Series[i].Name)
		labels = strings.Trim(labels, "{}") + ","
		if name == wanted && strings.Contains(labels, "partition=") == (kind == MaxPartitionLag) &&
			(group == "" || strings.HasPrefix(labels, "group="+group+",")) {
			all = append(all, &set.Series[i])
		}
	}
	return all
}

// ConsumerGroups returns the names of the consumer groups in a result.
func ConsumerGroups(set *result.Set) []string {
	var names []string
	for _, s := range findSeries(set, Lag, "") {
		_, labels := result.SplitName(s.Name)
		names = append(names, strings.TrimPrefix(strings.Trim(labels, "{}"), "group="))
	}
	return names
}

// combineSeries combines the means of several series into one curve, by sum or by maximum depending
// on the kind. The curve is empty if there is no data.
func combineSeries(set *result.Set, kind Kind, series []*result.SeriesSummary) curve {
	factor := 1.0
	if kind == ByteRate {
		factor = set.About.RecordSize
	}
	if len(series) == 0 || factor == 0 || set.Grid.Count == 0 {
		return curve{}
	}
	c := curve{times: sampleTimes(set), isStepwise: !kind.isPerGroup()}
	for i := range c.times {
		value := 0.0
		for _, s := range series {
			if kind.aggregatesByMax() {
				value = math.Max(value, s.Mean[i])
			} else {
				value += s.Mean[i] * factor
			}
		}
		c.values = append(c.values, value)
	}
	switch {
	case kind == MaxPartitionLag && slices.Max(c.values) == 0: // the flow model does not track per-partition lag
		return curve{}
	case c.isStepwise && len(c.times) > 1: // the first sample has no preceding interval to measure a rate over
		c.values[0] = c.values[1]
	}
	return c
}

// summaryRows returns the statistics that are compared for the series' kind of quantity.
func (l *Series) summaryRows(simulated, measured curveSummary) []Row {
	peak := Row{Peak, simulated.peak, measured.peak, simulated.peakTime, measured.peakTime}
	average := Row{Statistic: Average, Simulated: simulated.mean, Measured: measured.mean}
	switch {
	case !l.Kind.isPerGroup():
		return []Row{{Statistic: Total, Simulated: simulated.total, Measured: measured.total}, peak}
	case l.Kind != Members:
		return []Row{peak, average}
	case simulated.isSteady() && measured.isSteady():
		return []Row{average}
	}
	return []Row{average, peak}
}
