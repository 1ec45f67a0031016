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

// timeChartHeight is the height of a time chart including its title, in points.
const timeChartHeight = 240

// ResultTimeCharts plots a result over time: record rates, lag, partition health, leaders and
// broker load. Each chart marks the injected faults.
func ResultTimeCharts(set *result.Set) []*Figure {
	d := timeChartBuilder{set: set}
	d.addChart("time-records", "Records a second: produced, acknowledged, delivered", "records/s",
		d.lineFor("records.generated", "produced", seriesPalette()[1]),
		d.lineFor("records.acked", "acknowledged", blue()),
		d.lineFor("records.delivered", "delivered", seriesPalette()[2], 4, 2))
	d.addChart("time-requests", "Requests a second: made, answered", "requests/s",
		d.lineFor("requests.total", "made", seriesPalette()[1]), d.lineFor("requests.answered", "answered", blue()))
	d.addChartByLabel("service.busy", "service", "time-service-busy", "Threads of services that work or wait for another service", "ratio")
	d.addChartByLabel("lag.records", "group", "time-lag-records", "Lag of consumer groups, in records", "records")
	d.addChartByLabel("lag.time", "group", "time-lag-time", "Lag of consumer groups: age of the oldest unprocessed record", "s")
	d.addChartByLabel("consumers.members", "group", "time-members", "Members of consumer groups", "members")
	d.addChart("time-partitions", "Partitions without leader, under-replicated, under min ISR", "partitions",
		d.lineFor("under_replicated", "under-replicated", seriesPalette()[4]),
		d.lineFor("under_min_isr", "under min ISR", blue(), 4, 2),
		d.lineFor("leaderless", "without leader", orange()))
	d.addChartByLabel("leaders", "broker", "time-leaders", "Leaders: partitions that each broker leads", "partitions")
	d.addChartByLabel("network.in", "broker", "time-network-in", "Network in, by broker", "bytes/s")
	d.addChartByLabel("network.out", "broker", "time-network-out", "Network out, by broker", "bytes/s")
	d.addChartByLabel("disk.write", "broker", "time-disk-write", "Written to disk, by broker", "bytes/s")
	return d.figures
}

// A timeChartBuilder collects the time charts of one result.
type timeChartBuilder struct {
	set     *result.Set
	figures []*Figure
}

// lineFor returns a chart line for the named series. The line has no data if the result lacks the
// series.
func (d *timeChartBuilder) lineFor(name, label string, colour color.NRGBA, dashes ...float64) chartLine {
	l := chartLine{label: label, colour: colour}
	for _, n := range dashes {
		l.dashes = append(l.dashes, points(n))
	}
	if at, found := d.set.SeriesByName(name); found {
		l.timeSeries = seriesFromResult(d.set, at)
	}
	return l
}

func (d *timeChartBuilder) addChart(name, title, unit string, lines ...chartLine) *Figure {
	about := &d.set.About
	ch := &timeChart{unit: unit, lines: lines, faults: about.Faults, alerts: alertMarks(d.set), warmup: about.Warmup, loadDuration: about.Duration}
	f := ch.toFigure(name, title, subtitleOf(d.set), timeChartHeight)
	if f != nil {
		d.figures = append(d.figures, f)
	}
	return f
}

// maxLinesPerChart is the maximum number of lines in one chart. More lines could not be
// distinguished.
const maxLinesPerChart = 24

// addChartByLabel adds a chart of the metric base, with one line for each value of the label key. A
// single line is drawn with its min-max band. If there are too many lines, only the highest are
// shown.
func (d *timeChartBuilder) addChartByLabel(base, key, name, title, unit string) {
	var lines []chartLine
	colours := seriesPalette()
	all := d.seriesWithLabel(base, key)
	for n, s := range topSeries(all) {
		l := d.lineFor(s.Name, lineLabel(s.Name, key), colours[n%len(colours)])
		l.colour.A = 0xff
		if n >= len(colours) {
			l.dashes = append(l.dashes, points(float64(1+n/len(colours))), 2)
		}
		lines = append(lines, l)
	}
	if len(lines) == 1 && d.set.Replications > 1 {
		lines[0].bandColour, lines[0].rangeLabel = bandBlue(), runNoun(d.set)+"s"
	}
	if f := d.addChart(name, title, unit, lines...); f != nil && len(lines) < len(all) {
		note := fmt.Sprintf("the %d highest of %s", len(lines), result.Plural(len(all), key))
		f.Subtitle, f.Note = f.Subtitle+"; "+note, note
	}
}

// seriesWithLabel returns the series of the metric base that have the label key.
func (d *timeChartBuilder) seriesWithLabel(base, key string) (all []*result.SeriesSummary) {
	for i := range d.set.Series {
		s := &d.set.Series[i]
		if name, _, _ := strings.Cut(s.Name, "{"); name == base && lineLabel(s.Name, key) != "" {
			all = append(all, s)
		}
	}
	if key == "broker" { // sort numerically, so broker 2 precedes broker 10
		slices.SortStableFunc(all, func(a, b *result.SeriesSummary) int { return cmp.Compare(len(a.Name), len(b.Name)) })
	}
	return all
}

// lineLabel returns the legend text for a series from its value of the label key, or "" if it lacks
// that label. The cluster is included if present, because each cluster has its own broker 1.
func lineLabel(series, key string) string {
	_, labels, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
	cluster, label, hasCluster := strings.Cut(labels, ",")
	if !hasCluster {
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

// topSeries returns all series if they fit in one chart. Otherwise it returns those with the
// highest peaks, in descending order.
func topSeries(all []*result.SeriesSummary) []*result.SeriesSummary {
	if len(all) <= maxLinesPerChart {
		return all
	}
	shown := slices.Clone(all)
	slices.SortStableFunc(shown, func(a, b *result.SeriesSummary) int { return cmp.Compare(maxOrZero(b.Mean), maxOrZero(a.Mean)) })
	return shown[:maxLinesPerChart]
}

// subtitleOf returns a figure subtitle with the result's scenario, number of runs and origin.
func subtitleOf(set *result.Set) string {
	return fmt.Sprintf("%s; mean of %s, %s", set.Scenario, result.Plural(set.Replications, runNoun(set)), set.Origin)
}

// runNoun returns "repetition" for a measured result and "run" for a simulated one.
func runNoun(set *result.Set) string {
	if set.Origin == result.Measured {
		return "repetition"
	}
	return "run"
}

// ResultDistributions plots the distributions of a result's main metrics. Distribution metrics are
// pooled over all replications, and metrics with one value per replication are plotted across
// replications.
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
		d.collectLimits(set, m)
		figures = append(figures, d.toFigure(set, m))
	}
	return figures
}

// distributionOf returns the distribution to plot for a metric, or nil if the plot would be
// uninformative.
func distributionOf(set *result.Set, m *result.Metric) *distribution {
	if m.Kind == result.Distribution {
		if m.Histogram == nil || len(m.Histogram.Shares) < 2 {
			return nil
		}
		return &distribution{unit: m.Unit, binEdges: m.Histogram.Edges, binFractions: m.Histogram.Shares, quantiles: m.Quantiles}
	}
	values := result.DropNaN(m.Column("value"))
	bound := theoreticalBound(set, m)
	if len(values) < 2 || m.Mean == 0 && !(bound > 0) || m.Mean == 0 && set.Replications < 2 {
		return nil
	}
	d := distributionOverRuns(values, m)
	if len(d.binFractions) < 2 && !(bound > 0) {
		return nil
	}
	return d
}

// theoreticalBound returns the closed-form upper bound of a metric in the worst replication, or NaN
// if there is none. Only records.lost.acked has such a bound.
func theoreticalBound(set *result.Set, m *result.Metric) float64 {
	if m.Name != "records.lost.acked" {
		return math.NaN()
	}
	b, found := set.Metric("loss.bound.acked")
	if !found {
		return math.NaN()
	}
	maxBound := math.NaN()
	for _, v := range result.DropNaN(b.Column("value")) {
		if !(v <= maxBound) {
			maxBound = v
		}
	}
	return maxBound
}
