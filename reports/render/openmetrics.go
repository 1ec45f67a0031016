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
)

// WriteOpenMetrics writes a result's time series and final values in the WriteOpenMetrics 1.0.0
// text format, which `promtool tsdb create-blocks-from openmetrics` reads. Simulated time 0 maps to
// epoch, and timestamps are in Unix seconds.
//
// Values are means over replications. A gauge has a sample at every point of the time grid. A
// counter accumulates along the grid and ends at the mean count in the record ledger. If there are
// several replications, each gauge also has _min and _max families with the extremes. A metric with
// one value per run is placed at the end of the grid; if it is a counter, it also has a 0 at the
// start. Where Kafka has an equivalent metric, the name is the one that the Prometheus JMX exporter
// uses; other names start with kafkasim_ (see exposedAs). It fails only if writing to w fails.
func WriteOpenMetrics(w io.Writer, set *result.Set, epoch time.Time) error {
	e := exposition{set: set, epoch: epoch, families: map[string]*metricFamily{}}
	e.addRunInfo()
	for i := range set.Series {
		e.addTimeSeries(&set.Series[i])
	}
	e.addLagByTopic()
	for i := range set.Metrics {
		e.addRunMetric(&set.Metrics[i])
	}
	if _, err := io.WriteString(w, e.encode()); err != nil {
		return fmt.Errorf("writing OpenMetrics: %w", err)
	}
	return nil
}

// An exposition collects the metric families of one WriteOpenMetrics document.
type exposition struct {
	set      *result.Set
	epoch    time.Time
	families map[string]*metricFamily // keyed by family name
}

// A metricFamily holds the metadata and all series of one WriteOpenMetrics metric name.
type metricFamily struct {
	name, metricType, unit, help string
	series                       []sampleSeries
}

// A sampleSeries is one labelled series of a metric family, with its points in time order.
type sampleSeries struct {
	nameSuffix string // appended to the family name, such as _total
	labels     string // formatted label pairs, without braces
	points     []samplePoint
}

type samplePoint struct {
	at    time.Duration
	value float64
}

// endTime returns the end of the run, which is the last point of the time grid.
func (e *exposition) endTime() time.Duration {
	g := e.set.Grid
	return g.Start + time.Duration(max(g.Count-1, 0))*g.Step
}

// addRunInfo adds an info metric with the run's metadata at the start of the time grid.
func (e *exposition) addRunInfo() {
	s := e.set
	labels := strings.Join([]string{
		formatLabel("scenario", s.Scenario), formatLabel("origin", string(s.Origin)), formatLabel("plane", s.Plane), formatLabel("seed", strconv.FormatUint(s.Seed, 10)),
		formatLabel("replications", strconv.Itoa(s.Replications)), formatLabel("spec_sha256", s.SpecSHA256), formatLabel("version", s.Version),
	}, ",")
	e.addToFamily(exposedMetric{family: "kafkasim_run", metricType: "info", help: "What was run; all values are means over its runs."},
		sampleSeries{"_info", labels, []samplePoint{{s.Grid.Start, 1}}})
}

// addToFamily appends a series to its metric family, which it creates if necessary. It ignores an
// empty series.
func (e *exposition) addToFamily(x exposedMetric, series sampleSeries) {
	if len(series.points) == 0 {
		return
	}
	f := e.families[x.family]
	if f == nil {
		f = &metricFamily{name: x.family, metricType: x.metricType, unit: x.unit, help: x.help}
		e.families[x.family] = f
	}
	f.series = append(f.series, series)
}

// addTimeSeries adds one time series of the result. The time series of a count holds rates in
// events per second, and is converted to a counter.
func (e *exposition) addTimeSeries(s *result.SeriesSummary) {
	base, labels := result.SplitName(s.Name)
	x := exposedAs(base, labels, true)
	labels = e.formatLabels(x, labels)
	if x.metricType == "counter" {
		e.addToFamily(x, sampleSeries{"_total", labels, e.cumulativePoints(s)})
		return
	}
	e.addToFamily(x, sampleSeries{"", labels, e.gridPoints(s.Mean)})
	if e.set.Replications < 2 {
		return
	}
	for _, extreme := range []struct {
		suffix, words string
		values        []float64
	}{{"_min", "the least of all runs", s.Min}, {"_max", "the greatest of all runs", s.Max}} {
		extremeFamily := x
		extremeFamily.family = nameWithSuffix(x, extreme.suffix)
		extremeFamily.help = strings.TrimSuffix(x.help, ".") + ": " + extreme.words + "."
		e.addToFamily(extremeFamily, sampleSeries{"", labels, e.gridPoints(extreme.values)})
	}
}

// nameWithSuffix adds a suffix such as _max to a family name. The suffix goes before the unit,
// which must come last.
func nameWithSuffix(x exposedMetric, suffix string) string {
	if x.unit == "" {
		return x.family + suffix
	}
	return strings.TrimSuffix(x.family, "_"+x.unit) + suffix + "_" + x.unit
}

// gridPoints pairs values with their times on the grid, skipping NaN values.
func (e *exposition) gridPoints(values []float64) []samplePoint {
	var out []samplePoint
	for i, v := range values {
		if !math.IsNaN(v) {
			out = append(out, samplePoint{e.set.Grid.Start + time.Duration(i)*e.set.Grid.Step, v})
		}
	}
	return out
}

// cumulativePoints integrates a mean rate into counter values. After some replications have ended,
// the mean rate covers only the remaining ones, so the sum would exceed the mean count. Points are
// therefore capped at the mean count, and the last point equals it.
func (e *exposition) cumulativePoints(s *result.SeriesSummary) []samplePoint {
	out := e.gridPoints(s.Mean)
	total := math.Inf(1)
	if m, found := e.set.Metric(s.Name); found && m.Kind == result.Count {
		total = m.Mean
	}
	sum := 0.0
	for i := range out {
		sum += float64(out[i].value * e.set.Grid.Step.Seconds())
		out[i].value = min(sum, total)
	}
	if len(out) > 0 && !math.IsInf(total, 1) {
		if last := &out[len(out)-1]; last.at < e.endTime() {
			out = append(out, samplePoint{e.endTime(), total})
		} else {
			last.value = total
		}
	}
	return out
}

// addRunMetric adds a metric that summarizes the whole run.
func (e *exposition) addRunMetric(m *result.Metric) {
	base, labels := result.SplitName(m.Name)
	x := exposedAs(base, labels, false)
	if m.Bound {
		x.family += "_at_least"
		x.help = strings.TrimSuffix(x.help, ".") + ": a lower bound, as nothing was lost."
	}
	labels = e.formatLabels(x, labels)
	switch {
	case math.IsNaN(m.Mean):
	case m.Kind == result.Distribution:
		for _, q := range m.Quantiles {
			quantileLabel := formatLabel("quantile", strconv.FormatFloat(q.P, 'f', -1, 64))
			e.addToFamily(x, sampleSeries{"", labels + "," + quantileLabel, []samplePoint{{e.endTime(), q.Value}}})
		}
	case m.Kind == result.Count:
		if e.hasSeries(x.family, labels) {
			return // the counter's time series already ends at this value
		}
		points := []samplePoint{{e.endTime(), m.Mean}}
		if start := e.set.Grid.Start; start < e.endTime() {
			points = append([]samplePoint{{start, 0}}, points...)
		}
		e.addToFamily(x, sampleSeries{"_total", labels, points})
	default:
		e.addToFamily(x, sampleSeries{"", labels, []samplePoint{{e.endTime(), m.Mean}}})
	}
}

func (e *exposition) hasSeries(name, labels string) bool {
	f := e.families[name]
	return f != nil && slices.ContainsFunc(f.series, func(l sampleSeries) bool { return l.labels == labels })
}

// formatLabels converts labels such as {group=g,topic=t} to WriteOpenMetrics syntax, with the
// scenario label in front. If the family has its own name for the first label, that name is used.
func (e *exposition) formatLabels(x exposedMetric, labels string) string {
	out := formatLabel("scenario", e.set.Scenario)
	for i, pair := range strings.Split(strings.TrimSuffix(strings.TrimPrefix(labels, "{"), "}"), ",") {
		key, value, found := strings.Cut(pair, "=")
		if !found {
			return out
		}
		if i == 0 && x.labelName != "" {
			key = x.labelName
		}
		out += "," + formatLabel(key, value)
	}
	return out
}

// formatLabel formats a name="value" pair, with the value escaped as WriteOpenMetrics requires.
func formatLabel(name, value string) string {
	return name + `="` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(strings.ToValidUTF8(value, "�")) + `"`
}

// encode returns the WriteOpenMetrics text: all families sorted by name, each preceded by its
// metadata.
func (e *exposition) encode() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(e.families)) {
		f := e.families[name]
		fmt.Fprintf(&b, "# TYPE %s %s\n", f.name, f.metricType)
		if f.unit != "" {
			fmt.Fprintf(&b, "# UNIT %s %s\n", f.name, f.unit)
		}
		fmt.Fprintf(&b, "# HELP %s %s\n", f.name, strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(f.help))
		for _, l := range f.series {
			for _, p := range l.points {
				fmt.Fprintf(&b, "%s%s{%s} %s %s\n", f.name, l.nameSuffix, l.labels, formatSampleValue(p.value), e.formatTimestamp(p.at))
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
func (e *exposition) formatTimestamp(at time.Duration) string {
	ms := e.epoch.Add(at).UnixMilli()
	return fmt.Sprintf("%d.%03d", ms/1000, ms%1000)
}

// openMetricsType returns the WriteOpenMetrics type for a metric of the catalogue.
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
