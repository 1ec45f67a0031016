package plot

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// timeHeight is the height of a time line's figure with its title, in points.
const timeHeight = 240

// ResultTimes draws a Set over time: records, lag, partitions, leaders, and the load
// of brokers, each with the marks of what broke.
func ResultTimes(set *result.Set) []*Figure {
	d := resultTimes{set: set}
	d.add("time-records", "Records a second: produced, acknowledged, delivered", "records/s",
		d.line("records.generated", "produced", several()[1]),
		d.line("records.acked", "acknowledged", blue()),
		d.line("records.delivered", "delivered", several()[2], 4, 2))
	d.add("time-requests", "Requests a second: made, answered", "requests/s",
		d.line("requests.total", "made", several()[1]), d.line("requests.answered", "answered", blue()))
	d.byLabel("service.busy", "service", "time-service-busy", "Threads of services that work or wait for another service", "ratio")
	d.byLabel("lag.records", "group", "time-lag-records", "Lag of consumer groups, in records", "records")
	d.byLabel("lag.time", "group", "time-lag-time", "Lag of consumer groups: age of the oldest unprocessed record", "s")
	d.byLabel("consumers.members", "group", "time-members", "Members of consumer groups", "members")
	d.add("time-partitions", "Partitions without leader, under-replicated, under min ISR", "partitions",
		d.line("under_replicated", "under-replicated", several()[4]),
		d.line("under_min_isr", "under min ISR", blue(), 4, 2),
		d.line("leaderless", "without leader", orange()))
	d.byLabel("leaders", "broker", "time-leaders", "Leaders: partitions that each broker leads", "partitions")
	d.byLabel("network.in", "broker", "time-network-in", "Network in, by broker", "bytes/s")
	d.byLabel("network.out", "broker", "time-network-out", "Network out, by broker", "bytes/s")
	d.byLabel("disk.write", "broker", "time-disk-write", "Written to disk, by broker", "bytes/s")
	return d.figures
}

// resultTimes are the figures in the making.
type resultTimes struct {
	set     *result.Set
	figures []*Figure
}

// line is a series of the Set; without it, a line of nothing.
func (d *resultTimes) line(name, label string, colour color.NRGBA, dashes ...float64) chartLine {
	l := chartLine{label: label, colour: colour}
	for _, n := range dashes {
		l.dashes = append(l.dashes, points(n))
	}
	if at, found := d.set.SeriesNamed(name); found {
		l.timeLine = seriesLine(d.set, at)
	}
	return l
}

func (d *resultTimes) add(name, title, unit string, lines ...chartLine) *Figure {
	about := &d.set.About
	ch := &chart{unit: unit, lines: lines, faults: about.Faults, alerts: alertMarks(d.set), warmup: about.Warmup, load: about.Duration}
	f := ch.figure(name, title, subtitleOf(d.set), timeHeight)
	if f != nil {
		d.figures = append(d.figures, f)
	}
	return f
}

// mostLines is how many lines of one label a figure shows: more cannot be told apart.
const mostLines = 24

// byLabel draws the series of a name with one label, a line each; a single one with
// its range; of many the highest.
func (d *resultTimes) byLabel(base, key, name, title, unit string) {
	var lines []chartLine
	colours := several()
	all := d.labelled(base, key)
	for n, s := range highest(all) {
		l := d.line(s.Name, lineLabel(s.Name, key), colours[n%len(colours)])
		l.colour.A = 0xff
		if n >= len(colours) {
			l.dashes = append(l.dashes, points(float64(1+n/len(colours))), 2)
		}
		lines = append(lines, l)
	}
	if len(lines) == 1 && d.set.Replications > 1 {
		lines[0].band, lines[0].over = sky(), runOf(d.set)+"s"
	}
	if f := d.add(name, title, unit, lines...); f != nil && len(lines) < len(all) {
		words := fmt.Sprintf("the %d highest of %s", len(lines), result.Counted(len(all), key))
		f.Subtitle, f.Note = f.Subtitle+"; "+words, words
	}
}

// labelled are the series of a name with a value each for a label.
func (d *resultTimes) labelled(base, key string) (all []*result.SeriesSummary) {
	for i := range d.set.Series {
		s := &d.set.Series[i]
		if name, _, _ := strings.Cut(s.Name, "{"); name == base && lineLabel(s.Name, key) != "" {
			all = append(all, s)
		}
	}
	if key == "broker" { // 2 before 10
		slices.SortStableFunc(all, func(a, b *result.SeriesSummary) int { return cmp.Compare(len(a.Name), len(b.Name)) })
	}
	return all
}

// lineLabel is what a series is of, by its value for a label: each of several clusters has its
// own broker 1. It is empty where the series has none.
func lineLabel(series, key string) string {
	_, labels, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
	cluster, label, several := strings.Cut(labels, ",")
	if !several {
		cluster, label = "", labels
	}
	value, found := strings.CutPrefix(label, key+"=")
	if !found {
		return ""
	}
	if key == "broker" {
		value = "broker " + value
	}
	if cluster != "" {
		value += " of " + strings.TrimPrefix(cluster, "cluster=")
	}
	return value
}

// highest are the series that a figure shows: all, or those that rise highest, the
// highest first.
func highest(all []*result.SeriesSummary) []*result.SeriesSummary {
	if len(all) <= mostLines {
		return all
	}
	shown := slices.Clone(all)
	slices.SortStableFunc(shown, func(a, b *result.SeriesSummary) int { return cmp.Compare(greatest(b.Mean), greatest(a.Mean)) })
	return shown[:mostLines]
}

// subtitleOf says what a figure is of.
func subtitleOf(set *result.Set) string {
	return fmt.Sprintf("%s; mean of %s, %s", set.Scenario, result.Counted(set.Replications, runOf(set)), set.Origin)
}

// runOf is what a run of a Set is called.
func runOf(set *result.Set) string {
	if set.Origin == result.Measured {
		return "repetition"
	}
	return "run"
}

// ResultDistributions draws how everything observed of a Set is spread: its
// distributions pooled, and what has one value a replication over replications.
func ResultDistributions(set *result.Set) []*Figure {
	var figures []*Figure
	for _, name := range []string{
		"records.lost.acked", "produce.latency", "delivery.latency", "leader.failover", "lag.records", "lag.time",
		"produce.stall", "lag.drain", "rebalance.pause", "leaderless.time",
	} {
		m, found := set.Metric(name)
		if !found {
			continue
		}
		d := distributionOf(set, m)
		if d == nil {
			continue
		}
		d.addLines(set, m)
		figures = append(figures, d.figure(set, m))
	}
	return figures
}

// distributionOf is what a metric's picture shows; nil where there is nothing to see.
func distributionOf(set *result.Set, m *result.Metric) *distribution {
	if m.Kind == result.Distribution {
		if m.Histogram == nil || len(m.Histogram.Shares) < 2 {
			return nil
		}
		return &distribution{unit: m.Unit, edges: m.Histogram.Edges, shares: m.Histogram.Shares, quantiles: m.Quantiles}
	}
	values := result.Observed(m.Column("value"))
	bound := boundOf(set, m)
	if len(values) < 2 || m.Mean == 0 && !(bound > 0) || m.Mean == 0 && set.Replications < 2 {
		return nil
	}
	d := overReplications(values, m)
	if len(d.shares) < 2 && !(bound > 0) {
		return nil
	}
	return d
}

// boundOf is the most that a metric can be by the closed form, in the worst
// replication; NaN where there is none.
func boundOf(set *result.Set, m *result.Metric) float64 {
	if m.Name != "records.lost.acked" {
		return math.NaN()
	}
	b, found := set.Metric("loss.bound.acked")
	if !found {
		return math.NaN()
	}
	most := math.NaN()
	for _, v := range result.Observed(b.Column("value")) {
		if !(v <= most) {
			most = v
		}
	}
	return most
}
