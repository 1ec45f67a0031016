package plot

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// ResultTimeCharts plots a result over time: record rates, lag, partition health, leaders and
// broker load. Each chart marks the injected faults.
func ResultTimeCharts(set *result.Set) []*Figure {
	figures := []*Figure{
		timeFigure(set, "time-records", "Records per second", "records/s",
			append(writeLines(set), lineOf(set, metricname.RecordsDelivered, "delivered", green, 4, 2))...),
		timeFigure(set, "time-requests", "Requests per second", "requests/s", requestLines(set)...),
		timeFigure(set, "time-wrong-results", "Wrong results per second", "requests/s", wrongResultsLine(set)),
		figureByLabel(set, metricname.ServiceBusy, "service", "time-service-busy", "Busy threads by service", "ratio"),
		figureByLabel(set, metricname.LagRecords, "group", "time-lag-records", "Consumer lag in records", "records"),
		figureByLabel(set, metricname.LagTime, "group", "time-lag-time", lagTitle, "s"),
		figureByLabel(set, metricname.ConsumersMembers, "group", "time-members", "Consumer group size", "members"),
		timeFigure(set, "time-partitions", "Unhealthy partitions", "partitions",
			lineOf(set, metricname.UnderReplicated, "under-replicated", SeriesPalette[4]),
			lineOf(set, metricname.UnderMinISR, "under min ISR", Blue, 4, 2),
			lineOf(set, metricname.Leaderless, "no leader", Orange)),
		figureByLabel(set, metricname.Leaders, "broker", "time-leaders", "Partition leaders by broker", "partitions"),
		figureByLabel(set, metricname.NetworkIn, "broker", "time-network-in", "Network in by broker", "bytes/s"),
		figureByLabel(set, metricname.NetworkOut, "broker", "time-network-out", "Network out by broker", "bytes/s"),
		figureByLabel(set, metricname.DiskWrite, "broker", "time-disk-write", "Disk writes by broker", "bytes/s"),
	}
	return slices.DeleteFunc(figures, func(f *Figure) bool { return f == nil })
}

const lagTitle = "Consumer lag (age of the oldest unprocessed record)"

// lineOf returns a chart line for the named series. The line has no data if the result lacks the series.
func lineOf(set *result.Set, name, label string, colour color.NRGBA, dashes ...vg.Length) ChartLine {
	l := ChartLine{Label: label, Colour: colour, DashPattern: dashes}
	if series, found := set.SeriesByName(name); found {
		l.TimeSeries = SeriesFromResult(set, series)
	}
	return l
}

// writeLines returns the rates of produced and of acknowledged records.
func writeLines(set *result.Set) []ChartLine {
	return []ChartLine{
		lineOf(set, metricname.RecordsGenerated, "produced", Orange),
		lineOf(set, metricname.RecordsAcked, "acknowledged", Blue),
	}
}

// requestLines returns the rates of sent and of answered requests.
func requestLines(set *result.Set) []ChartLine {
	return []ChartLine{
		lineOf(set, metricname.RequestsTotal, "sent", Orange),
		lineOf(set, metricname.RequestsAnswered, "answered", Blue),
	}
}

// wrongResultsLine returns the rate of wrong results, with its range over the runs. It has no data if none is wrong.
func wrongResultsLine(set *result.Set) (line ChartLine) {
	if set.MeanOrZero(metricname.RequestsWrong) > 0 {
		line = lineOf(set, metricname.RequestsWrong, "wrong results", Orange)
		line.addRangeOverRuns(set, TranslucentOrange)
	}
	return line
}

// timeFigure plots lines with the result's faults and alerts. It returns nil if no line has data.
func timeFigure(set *result.Set, name, title, unit string, lines ...ChartLine) *Figure {
	ch := NewTimeChart(&set.About, unit, lines...)
	ch.Markers = append(ch.Markers, alertMarkers(set)...)
	return ch.ToFigure(name, title, subtitleOf(set))
}

// MaxLinesPerChart is the maximum number of lines in one chart. More lines could not be
// distinguished.
const MaxLinesPerChart = 24

// figureByLabel plots the metric named base, with one line for each value of the label
// key, such as each broker. A chart with a single line also shows its min-max band. If there are
// too many lines, only those with the highest peaks are shown.
func figureByLabel(set *result.Set, base, key, name, title, unit string) *Figure {
	var lines []ChartLine
	all := SeriesWithLabel(set, base, key)
	for n, s := range seriesWithHighestPeaks(all) {
		l := lineOf(set, s.Name, LineLabel(s.Name, key), SeriesPalette[n%len(SeriesPalette)])
		if n >= len(SeriesPalette) {
			l.DashPattern = append(l.DashPattern, vg.Length(1+n/len(SeriesPalette)), 2)
		}
		lines = append(lines, l)
	}
	if len(lines) == 1 {
		lines[0].addRangeOverRuns(set, TranslucentBlue)
	}
	f := timeFigure(set, name, title, unit, lines...)
	if f != nil && len(lines) < len(all) {
		note := fmt.Sprintf("top %d of %s", len(lines), format.Count(len(all), key))
		f.Subtitle = f.Subtitle + "; " + note
		f.HTMLCaption = note
	}
	// Several lines have no band that would show the worst run.
	if f != nil && len(lines) > 1 && set.Replications > 1 {
		f.HTMLCaption = strings.TrimPrefix(f.HTMLCaption+"; averaged over the "+runNoun(set)+
			"s, so peaks are lower than in the worst "+runNoun(set), "; ")
	}
	return f
}

// SeriesWithLabel returns the time series of the metric named base that have a label with the given
// key, such as "broker".
func SeriesWithLabel(set *result.Set, base, key string) (all []*result.SeriesSummary) {
	for i := range set.Series {
		s := &set.Series[i]
		if result.BaseName(s.Name) == base && LineLabel(s.Name, key) != "" {
			all = append(all, s)
		}
	}
	if key == "broker" { // Sort by name length, so that broker 2 precedes broker 10.
		slices.SortStableFunc(all, func(a, b *result.SeriesSummary) int {
			return cmp.Compare(len(a.Name), len(b.Name))
		})
	}
	return all
}

// LineLabel returns the legend text for a series, such as "broker 1", from the value of its label
// with the given key. It returns "" if the series has no such label. The text includes the cluster
// name, if any, because each cluster has its own broker 1.
func LineLabel(series, key string) string {
	_, labels, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
	cluster, label, hasCluster := strings.Cut(labels, ",")
	if !hasCluster {
		cluster = ""
		label = labels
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

// seriesWithHighestPeaks returns all series if they fit in one chart. Otherwise it returns those with the
// highest peaks, in descending order.
func seriesWithHighestPeaks(all []*result.SeriesSummary) []*result.SeriesSummary {
	if len(all) <= MaxLinesPerChart {
		return all
	}
	shown := slices.Clone(all)
	slices.SortStableFunc(shown, func(a, b *result.SeriesSummary) int {
		return cmp.Compare(maxOrZero(b.Mean), maxOrZero(a.Mean))
	})
	return shown[:MaxLinesPerChart]
}

// subtitleOf returns a figure subtitle with the result's scenario, number of runs and origin.
func subtitleOf(set *result.Set) string {
	return fmt.Sprintf("%s; mean of %s, %s", set.Scenario, format.Count(set.Replications, runNoun(set)), set.Origin)
}

// runNoun returns the word that captions use for one run: "repetition" for a measured result and
// "run" for a simulated one.
func runNoun(set *result.Set) string {
	if set.Origin == result.Measured {
		return "repetition"
	}
	return "run"
}

// ResultDistributions plots the distributions of a result's main metrics. For a metric with many
// observations per run, such as latency, the observations of all replications are pooled. For a
// metric with one value per run, the plot shows how that value varies between replications.
func ResultDistributions(set *result.Set) []*Figure {
	var figures []*Figure
	for _, name := range []string{
		metricname.RecordsLostAcked, metricname.ProduceLatency, metricname.DeliveryLatency, metricname.LeaderFailover,
		metricname.LagRecords, metricname.LagTime,
		metricname.ProduceStall, metricname.LagDrain, metricname.RebalancePause, metricname.LeaderlessTime,
	} {
		if f := distributionFigure(set, name); f != nil {
			figures = append(figures, f)
		}
	}
	return figures
}

// distributionFigure plots the distribution of the named metric. It returns nil if there is none to show.
func distributionFigure(set *result.Set, name string) *Figure {
	m, found := set.Metric(name)
	if !found {
		return nil
	}

	if m.Kind == result.Distribution {
		if m.Histogram == nil || len(m.Histogram.Shares) < 2 {
			return nil
		}
		d := distribution{unit: m.Unit, binEdges: m.Histogram.Edges, binFractions: m.Histogram.Shares}
		return d.toFigure(set, m)
	}

	// Equal values are worth showing only next to a bound.
	values := result.DropNaN(m.PerRunValues("value"))
	if len(values) < 2 || (slices.Min(values) == slices.Max(values) && !(theoreticalBound(set, m) > 0)) {
		return nil
	}
	return distributionOverRuns(values, m).toFigure(set, m)
}

// theoreticalBound returns the closed-form upper bound of a metric in the worst replication, or NaN
// if there is none. Only records.lost.acked has such a bound.
func theoreticalBound(set *result.Set, m *result.Metric) float64 {
	if m.Name != metricname.RecordsLostAcked {
		return math.NaN()
	}
	if b, found := set.Metric(metricname.LossBoundAcked); found {
		if bounds := result.DropNaN(b.PerRunValues("value")); len(bounds) > 0 {
			return slices.Max(bounds)
		}
	}
	return math.NaN()
}
