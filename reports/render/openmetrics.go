package render

import (
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// WriteOpenMetrics writes a result's time series and final values in the OpenMetrics 1.0.0 text
// format, which `promtool tsdb create-blocks-from openmetrics` reads. Simulated time 0 maps to
// epoch, and timestamps are in Unix seconds.
//
// Values are means over all runs. A gauge has a sample at every point of the result's time grid. A
// counter accumulates along the grid and ends at the mean total of the runs. If there are several
// runs, each gauge also has _min and _max families with the extremes. A metric with one value per
// run is placed at the end of the grid; if it is a counter, it also has a 0 at the start. Where
// Kafka has an equivalent metric, the name is the one that the Prometheus JMX exporter uses; other
// names start with kafkasim_ (see prometheusMetricFor). It fails only if writing to w fails.
func WriteOpenMetrics(w io.Writer, set *result.Set, epoch time.Time) error {
	e := openMetricsEncoder{results: set, wallClockStart: epoch, familiesByName: map[string]*metricFamily{}}
	e.addRunInfo()
	for i := range set.Series {
		e.addTimeSeries(&set.Series[i])
	}
	e.addLagByTopic()
	for i := range set.Metrics {
		e.addWholeRunMetric(&set.Metrics[i])
	}
	if _, err := io.WriteString(w, e.encode()); err != nil {
		return fmt.Errorf("writing OpenMetrics: %w", err)
	}
	return nil
}

// An openMetricsEncoder collects the metric families of one result and encodes them as OpenMetrics
// text.
type openMetricsEncoder struct {
	results        *result.Set
	wallClockStart time.Time
	familiesByName map[string]*metricFamily // metric families collected so far, keyed by family name
}

// A metricFamily holds the metadata and all series of one OpenMetrics metric name.
type metricFamily struct {
	name, metricType, unit, help string
	series                       []labelledSeries
}

// A labelledSeries is one labelled series of a metric family, with its points in time order.
type labelledSeries struct {
	nameSuffix string // suffix that is appended to the metric family name, such as _total
	labels     string // formatted label pairs, without braces
	points     []timedValue
}

type timedValue struct {
	at    time.Duration
	value float64
}

// endTime returns the simulated time at which the run ends, which is the time of the last point in
// the result's time series.
func (e *openMetricsEncoder) endTime() time.Duration {
	g := e.results.Grid
	return g.Start + time.Duration(max(g.Count-1, 0))*g.Step
}

// addRunInfo adds the info metric kafkasim_run, whose labels hold the scenario name, seed and other
// metadata. Its only sample is at the start of the run.
func (e *openMetricsEncoder) addRunInfo() {
	s := e.results
	labels := strings.Join([]string{
		formatLabel("scenario", s.Scenario), formatLabel("origin", string(s.Origin)), formatLabel("plane", s.Plane),
		formatLabel("seed", strconv.FormatUint(s.Seed, 10)),
		formatLabel("replications", strconv.Itoa(s.Replications)), formatLabel("spec_sha256", s.SpecSHA256),
		formatLabel("version", s.Version),
	}, ",")
	e.addToFamily(prometheusMetric{
		familyName: "kafkasim_run", metricType: "info", help: "What was run; all values are means over its runs.",
	},
		labelledSeries{"_info", labels, []timedValue{{s.Grid.Start, 1}}})
}

// addToFamily appends a series to its metric family, which it creates if necessary. It ignores an
// empty series.
func (e *openMetricsEncoder) addToFamily(x prometheusMetric, series labelledSeries) {
	if len(series.points) == 0 {
		return
	}
	f := e.familiesByName[x.familyName]
	if f == nil {
		f = &metricFamily{name: x.familyName, metricType: x.metricType, unit: x.unit, help: x.help}
		e.familiesByName[x.familyName] = f
	}
	f.series = append(f.series, series)
}

// addTimeSeries adds one time series of the result. If the metric counts events, its series holds
// events per second, and is converted to a cumulative counter.
func (e *openMetricsEncoder) addTimeSeries(s *result.SeriesSummary) {
	base, labels := result.SplitMetricName(s.Name)
	x := prometheusMetricFor(base, labels, true)
	labels = e.formatLabels(x, labels)
	if x.metricType == "counter" {
		e.addToFamily(x, labelledSeries{"_total", labels, e.counterPointsFromRate(s)})
		return
	}
	e.addToFamily(x, labelledSeries{"", labels, e.pointsOnTimeGrid(s.Mean)})
	if e.results.Replications < 2 {
		return
	}
	for _, extreme := range []struct {
		suffix, description string
		values              []float64
	}{{"_min", "the least of all runs", s.Min}, {"_max", "the greatest of all runs", s.Max}} {
		extremeFamily := x
		extremeFamily.familyName = familyNameWithSuffix(x, extreme.suffix)
		extremeFamily.help = strings.TrimSuffix(x.help, ".") + ": " + extreme.description + "."
		e.addToFamily(extremeFamily, labelledSeries{"", labels, e.pointsOnTimeGrid(extreme.values)})
	}
}

// familyNameWithSuffix adds a suffix such as _max to a family name. The suffix goes before the unit,
// which must come last.
func familyNameWithSuffix(x prometheusMetric, suffix string) string {
	if x.unit == "" {
		return x.familyName + suffix
	}
	return strings.TrimSuffix(x.familyName, "_"+x.unit) + suffix + "_" + x.unit
}

// pointsOnTimeGrid pairs each value of a time series with its timestamp on the result's evenly
// spaced time grid. It skips NaN values.
func (e *openMetricsEncoder) pointsOnTimeGrid(values []float64) []timedValue {
	var out []timedValue
	for i, v := range values {
		if !math.IsNaN(v) {
			out = append(out, timedValue{e.results.Grid.Start + time.Duration(i)*e.results.Grid.Step, v})
		}
	}
	return out
}

// counterPointsFromRate integrates a rate, averaged over runs, into cumulative counter values. The
// values are capped at the mean total of all runs, and the last value equals that total. Without
// the cap they would overshoot, because late averages include only the runs that have not yet
// ended.
func (e *openMetricsEncoder) counterPointsFromRate(s *result.SeriesSummary) []timedValue {
	out := e.pointsOnTimeGrid(s.Mean)
	total := math.Inf(1)
	if m, found := e.results.Metric(s.Name); found && m.Kind == result.Count {
		total = m.Mean
	}
	sum := 0.0
	for i := range out {
		sum += float64(out[i].value * e.results.Grid.Step.Seconds())
		out[i].value = min(sum, total)
	}
	if len(out) > 0 && !math.IsInf(total, 1) {
		if last := &out[len(out)-1]; last.at < e.endTime() {
			out = append(out, timedValue{e.endTime(), total})
		} else {
			last.value = total
		}
	}
	return out
}

// addWholeRunMetric adds a metric that has a single value or distribution for the whole run, rather
// than a time series.
func (e *openMetricsEncoder) addWholeRunMetric(m *result.Metric) {
	base, labels := result.SplitMetricName(m.Name)
	x := prometheusMetricFor(base, labels, false)
	if m.Bound {
		x.familyName += "_at_least"
		x.help = strings.TrimSuffix(x.help, ".") + ": a lower bound, as nothing was lost."
	}
	labels = e.formatLabels(x, labels)
	switch {
	case math.IsNaN(m.Mean):
	case m.Kind == result.Distribution:
		for _, q := range m.Quantiles {
			quantileLabel := formatLabel("quantile", format.Decimal(q.P))
			e.addToFamily(x, labelledSeries{"", labels + "," + quantileLabel, []timedValue{{e.endTime(), q.Value}}})
		}
	case m.Kind == result.Count:
		if e.hasSeries(x.familyName, labels) {
			return // Skip the counter, because addTimeSeries has already added it with the same final total.
		}
		points := []timedValue{{e.endTime(), m.Mean}}
		if start := e.results.Grid.Start; start < e.endTime() {
			points = append([]timedValue{{start, 0}}, points...)
		}
		e.addToFamily(x, labelledSeries{"_total", labels, points})
	default:
		e.addToFamily(x, labelledSeries{"", labels, []timedValue{{e.endTime(), m.Mean}}})
	}
}

func (e *openMetricsEncoder) hasSeries(name, labels string) bool {
	f := e.familiesByName[name]
	return f != nil && slices.ContainsFunc(f.series, func(l labelledSeries) bool { return l.labels == labels })
}

// formatLabels converts labels such as {group=g,topic=t} to OpenMetrics syntax, with the scenario
// label in front. If x.firstLabelName is set, it replaces the name of the first label, as in
// consumergroup for group.
func (e *openMetricsEncoder) formatLabels(x prometheusMetric, labels string) string {
	out := formatLabel("scenario", e.results.Scenario)
	for i, pair := range strings.Split(strings.TrimSuffix(strings.TrimPrefix(labels, "{"), "}"), ",") {
		key, value, found := strings.Cut(pair, "=")
		if !found {
			return out
		}
		if i == 0 && x.firstLabelName != "" {
			key = x.firstLabelName
		}
		out += "," + formatLabel(key, value)
	}
	return out
}

// formatLabel formats a name="value" pair, with the value escaped as OpenMetrics requires.
func formatLabel(name, value string) string {
	return name + `="` +
		strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(strings.ToValidUTF8(value, "�")) + `"`
}

// encode returns the OpenMetrics text: all metric families sorted by name, each preceded by its
// metadata.
func (e *openMetricsEncoder) encode() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(e.familiesByName)) {
		f := e.familiesByName[name]
		fmt.Fprintf(&b, "# TYPE %s %s\n", f.name, f.metricType)
		if f.unit != "" {
			fmt.Fprintf(&b, "# UNIT %s %s\n", f.name, f.unit)
		}
		fmt.Fprintf(&b, "# HELP %s %s\n", f.name, strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(f.help))
		for _, l := range f.series {
			for _, p := range l.points {
				fmt.Fprintf(&b, "%s%s{%s} %s %s\n",
					f.name, l.nameSuffix, l.labels, formatSampleValue(p.value), e.formatTimestamp(p.at))
			}
		}
	}
	b.WriteString("# EOF\n")
	return b.String()
}

// formatSampleValue formats v with at most 15 significant digits, because further digits of a sum
// are rounding error.
func formatSampleValue(v float64) string { return strconv.FormatFloat(v, 'g', 15, 64) }

// formatTimestamp formats a time of the run as Unix seconds, at the millisecond resolution of
// Prometheus.
func (e *openMetricsEncoder) formatTimestamp(at time.Duration) string {
	ms := e.wallClockStart.Add(at).UnixMilli()
	return fmt.Sprintf("%d.%03d", ms/1000, ms%1000)
}

// openMetricsType returns the OpenMetrics type of a kafkasim metric: counter, summary or gauge.
func openMetricsType(m scenario.Metric) string {
	switch m.Kind {
	case scenario.CountMetric:
		return "counter"
	case scenario.DistributionMetric:
		return "summary"
	case scenario.RatioMetric, scenario.GaugeMetric:
	}
	return "gauge"
}
