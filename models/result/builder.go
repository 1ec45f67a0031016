package result

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Builder aggregates the runs of a scenario into a result Set. To limit memory, it stores only a
// few numbers per metric and run, and a bounded number of quantile sketches per distribution
// metric.
type Builder struct {
	header             Header
	runCount           int
	lastRunIndex       int // index of the most recently added run
	metricAccumulators []metricAccumulator
	durabilityScopes   []durabilityScope
	// final index in Set.Metrics of each metric; observed metrics come first, then derived ones
	sortedMetricPositions []int
	seriesAccumulators    []seriesAccumulator
	activity              Activity
	runFingerprints       []uint64
	runWarnings           warningCollector
	overloads             []Overload
	omissions             []Omission
	scalingDecisions      []Decision // autoscaler decisions of the first run
	operatorLog           []operator.Entry
	wiped                 []TopicPartition
	reassignment          *ReassignmentDetails
	commitOutage          CommitOutage
	alerts                alertAggregator
	choicesByRun          map[int]Choices
	waits                 []wait.Wait
	waitIndex             waitIndex
	ways                  wayCollector
	paths                 pathCollector
	scenarioWarnings      []diag.Warning // warnings about the scenario itself, independent of any run
}

// A metricAccumulator collects the values of one metric as runs are added to a Builder. Each slice
// has one value per run.
type metricAccumulator struct {
	name           string
	unit           string
	kind           Kind
	valueByRun     []float64 // value in each run; for a ratio metric, the numerator divided by the denominator
	numerators     []float64 // numerator of a ratio metric in each run; 0 if the run did not observe it
	denominators   []float64
	distribution   distributionStats // per-run statistics, used only if the metric is a distribution
	unfinishedRuns UnfinishedRuns
}

// distributionStats collects the statistics of a distribution metric, such as a latency. Each slice
// has one value per run.
type distributionStats struct {
	p50, p99, max, mean []float64
	min                 []float64
	// weighted sum of the values and total weight in each run; 0 if nothing was observed
	weightedSums, totalWeights []float64
	sketches                   groupedSketches
	// divisor that converts sketch values to the metric's unit, such as 1e9 for ns to seconds
	sketchUnitsPerMetricUnit float64
}

// NewBuilder returns a Builder for a Set with the given header. It panics if header.Grid is
// invalid.
func NewBuilder(header Header) *Builder {
	if g := header.Grid; g.Count < 0 || (g.Count > 0 && (g.Step <= 0 || g.Start < 0)) {
		panic(fmt.Sprintf("result: the grid %+v has no instants", g))
	}
	return &Builder{header: header, lastRunIndex: -1, choicesByRun: map[int]Choices{}}
}

// AddScenarioWarnings adds the warnings that were raised when the scenario was parsed.
func (b *Builder) AddScenarioWarnings(spec *scenario.Spec) { b.AddWarnings(ScenarioWarnings(spec)) }

// AddWarnings adds warnings that concern the scenario itself rather than a particular run.
func (b *Builder) AddWarnings(warnings []diag.Warning) {
	b.scenarioWarnings = append(b.scenarioWarnings, warnings...)
}

// ScenarioWarnings returns a scenario's warnings without their positions.
func ScenarioWarnings(spec *scenario.Spec) []diag.Warning {
	return lists.Map(spec.Warnings, scenario.Problem.Warning)
}

// Add adds the next run, whose index must be greater than that of the previous run. It returns an
// error and adds nothing in these cases:
//   - The delivered, lost and in-flight records do not add up to the generated records.
//   - A value is invalid for its metric.
//   - The run reports different metrics than the first run did.
func (b *Builder) Add(r Replication) error {
	if r.Index <= b.lastRunIndex {
		return fmt.Errorf("replication %d was added after replication %d", r.Index, b.lastRunIndex)
	}
	if err := CheckRecordConservation(r); err != nil {
		return err
	}
	if b.runCount == 0 {
		if err := b.initAccumulators(r); err != nil {
			return err
		}
	}
	if err := b.validate(r); err != nil {
		return err
	}
	for i := range r.Observations {
		b.metricAccumulators[i].add(&r.Observations[i])
	}
	for i := range r.Series {
		b.seriesAccumulators[i].add(r.Series[i].Values)
	}
	b.activity = highestActivity(&b.activity, &r.Activity)
	b.commitOutage.Raise(r.CommitOutage)
	b.runFingerprints = append(b.runFingerprints, r.Fingerprint)
	b.runWarnings.add(r.TypedWarnings)
	for _, o := range r.Overloads {
		b.overloads = lists.AppendNew(b.overloads, o)
	}
	b.omissions = AppendOmissions(b.omissions, r.Omissions...)
	b.alerts.addRun(r.Alerts)
	if len(r.Choices.Targets)+len(r.Choices.Samples) > 0 {
		b.choicesByRun[r.Index] = r.Choices
	}
	b.lastRunIndex = r.Index
	b.runCount++
	b.waits = b.waitIndex.merge(b.waits, b.runCount, r.Waits, r.Decisions)
	b.ways.add(b.runCount, r.Ways)
	b.paths.add(b.header.Paths, r.Paths)
	return nil
}

// initAccumulators creates an accumulator for each metric and time series that the first run
// reports.
func (b *Builder) initAccumulators(r Replication) error {
	catalogue := map[string]scenario.Metric{}
	for _, m := range scenario.Metrics {
		catalogue[m.Name] = m
	}
	columns := make([]metricAccumulator, 0, len(r.Observations))
	index := make(map[string]int, len(r.Observations))
	for i := range r.Observations {
		name := r.Observations[i].Name
		base, _ := SplitMetricName(name)
		metric, known := catalogue[base]
		_, isDuplicate := index[name]
		switch {
		case !known:
			return fmt.Errorf("replication %d observed %s, which is not in the catalogue of metrics", r.Index, name)
		case isDerivedMetric(base):
			return fmt.Errorf("replication %d observed %s, which follows from other metrics", r.Index, name)
		case isDuplicate:
			return fmt.Errorf("replication %d observed %s twice", r.Index, name)
		}
		index[name] = i
		columns = append(columns, newMetricAccumulator(name, metric.Unit, metric.Kind))
	}
	series := make([]seriesAccumulator, len(r.Series))
	seenSeries := make(map[string]bool, len(r.Series))
	for i := range r.Series {
		name := r.Series[i].Name
		if seenSeries[name] || name == "grid" { // name: a key of the JSON, next to the series
			return fmt.Errorf("replication %d: the series name %q is duplicated or reserved", r.Index, name)
		}
		seenSeries[name] = true
		series[i].name = name
	}
	b.metricAccumulators = columns
	b.seriesAccumulators = series
	b.scalingDecisions = r.Decisions
	b.operatorLog = r.Operator
	b.reassignment = r.Reassignment
	b.wiped = r.Wiped
	b.durabilityScopes = findDurabilityScopes(columns, index, &b.header.About)
	names := make([]string, 0, len(columns)+len(columns)/4)
	for i := range columns {
		names = append(names, columns[i].name)
	}
	for i := range b.durabilityScopes {
		b.durabilityScopes[i].firstDerivedMetricIndex = len(names)
		names = append(names, b.durabilityScopes[i].derivedMetricNames()...)
	}
	b.sortedMetricPositions = sortedPositions(names)
	return nil
}

// sortedPositions returns, for each name, the index that it would have if names were sorted.
func sortedPositions(names []string) []int {
	order := lists.Indexes(len(names))
	slices.SortFunc(order, func(x, y int) int { return strings.Compare(names[x], names[y]) })
	positions := make([]int, len(names))
	for position, i := range order {
		positions[i] = position
	}
	return positions
}

func newMetricAccumulator(name, unit string, kind Kind) metricAccumulator {
	c := metricAccumulator{name: name, unit: unit, kind: kind}
	c.distribution.sketchUnitsPerMetricUnit = 1
	if unit == "s" {
		// Quantile sketches store durations in nanoseconds, but the metric is in seconds.
		c.distribution.sketchUnitsPerMetricUnit = 1e9
	}
	return c
}

// validate returns an error if r has invalid values, or if its observations and series do not match
// those of the first replication.
func (b *Builder) validate(r Replication) error {
	if len(r.Observations) != len(b.metricAccumulators) || len(r.Series) != len(b.seriesAccumulators) {
		return fmt.Errorf("replication %d has %d observations and %d series, the first had %d and %d",
			r.Index, len(r.Observations), len(r.Series), len(b.metricAccumulators), len(b.seriesAccumulators))
	}
	for i := range r.Observations {
		o := &r.Observations[i]
		if o.Name != b.metricAccumulators[i].name {
			return fmt.Errorf("replication %d observed %s where the first observed %s",
				r.Index, o.Name, b.metricAccumulators[i].name)
		}
		if err := b.metricAccumulators[i].validate(o); err != nil {
			return fmt.Errorf("replication %d: %w", r.Index, err)
		}
	}
	for i := range r.Series {
		s := &r.Series[i]
		if s.Name != b.seriesAccumulators[i].name || len(s.Values) != len(r.Series[0].Values) ||
			len(s.Values) > b.header.Grid.Count {
			return fmt.Errorf("replication %d has the series %s of %d values where the first had %s, "+
				"and the grid has at most %d instants",
				r.Index, s.Name, len(s.Values), b.seriesAccumulators[i].name, b.header.Grid.Count)
		}
		for _, v := range s.Values {
			if math.IsInf(v, 0) {
				return fmt.Errorf("replication %d: the series %s has an infinite value", r.Index, s.Name)
			}
		}
	}
	return validatePathCounts(b.header.Paths, &r)
}

// validate returns an error if the observed value is out of range for the metric's kind (count,
// gauge or ratio).
func (c *metricAccumulator) validate(o *Observation) error {
	if !o.Observed {
		return nil
	}
	switch c.kind {
	case Count:
		if !isValidCount(o.Value) {
			return fmt.Errorf("the count %s is %v", o.Name, o.Value)
		}
	case Gauge:
		if math.IsNaN(o.Value) || math.IsInf(o.Value, 0) {
			return fmt.Errorf("the gauge %s is %v", o.Name, o.Value)
		}
	case Ratio:
		if !(o.Numerator >= 0 && o.Numerator <= o.Denominator) || math.IsInf(o.Denominator, 0) {
			return fmt.Errorf("the ratio %s is %v of %v", o.Name, o.Numerator, o.Denominator)
		}
	case Distribution:
	}
	return nil
}

// add appends the metric's value from one more run. The observation must already be validated.
func (c *metricAccumulator) add(o *Observation) {
	if o.Unfinished {
		c.unfinishedRuns.add(o.Elapsed)
	}
	switch c.kind {
	case Count, Gauge:
		c.valueByRun = append(c.valueByRun, valueOrNaN(o))
	case Ratio:
		numerator := o.Numerator
		denominator := o.Denominator
		if !o.Observed {
			numerator = 0
			denominator = 0
		}
		c.addRatio(numerator, denominator)
	case Distribution:
		s := o.Distribution
		if !o.Observed {
			s = nil
		}
		c.distribution.add(s)
	}
}

// addRatio appends the numerator and denominator of a ratio metric from one more run. 0/0 means
// that the run observed nothing.
func (c *metricAccumulator) addRatio(numerator, denominator float64) {
	c.numerators = append(c.numerators, numerator)
	c.denominators = append(c.denominators, denominator)
	c.valueByRun = append(c.valueByRun, numerator/denominator)
}

func valueOrNaN(o *Observation) float64 {
	if !o.Observed {
		return math.NaN()
	}
	return o.Value
}

// add appends the statistics of one more run, given as a quantile sketch. A nil or empty sketch
// means that the run observed nothing.
func (d *distributionStats) add(s *stats.Sketch) {
	p50 := math.NaN()
	p99 := math.NaN()
	low := math.NaN()
	high := math.NaN()
	mean := math.NaN()
	if s.Count() > 0 {
		quantiles := s.Quantiles([]float64{0.5, 0.99})
		p50 = quantiles[0] / d.sketchUnitsPerMetricUnit
		p99 = quantiles[1] / d.sketchUnitsPerMetricUnit
		low = float64(s.Min()) / d.sketchUnitsPerMetricUnit
		high = float64(s.Max()) / d.sketchUnitsPerMetricUnit
		mean = s.Mean() / d.sketchUnitsPerMetricUnit
	}
	d.p50 = append(d.p50, p50)
	d.p99 = append(d.p99, p99)
	d.min, d.max = append(d.min, low), append(d.max, high)
	d.mean = append(d.mean, mean)
	d.weightedSums = append(d.weightedSums, s.Sum()/d.sketchUnitsPerMetricUnit)
	d.totalWeights = append(d.totalWeights, float64(s.Count()))
	d.sketches.add(s)
}

// A ForEachFunc calls do for each i in [0, n), in any order and possibly concurrently, and returns
// when all calls are done. It lets callers spread the aggregation of a large result over several
// cores.
type ForEachFunc func(n int, do func(i int))

// ForEachSequential is a ForEachFunc that makes the calls in order on the calling goroutine.
func ForEachSequential(n int, do func(i int)) {
	for i := range n {
		do(i)
	}
}

// runInChunks splits [0, n) into ranges that are large enough to be worth a separate task, and calls
// do for each range.
func (forEach ForEachFunc) runInChunks(n int, do func(from, to int)) {
	const chunkSize = 512
	forEach((n+chunkSize-1)/chunkSize, func(chunk int) { do(chunk*chunkSize, min((chunk+1)*chunkSize, n)) })
}

// Build returns the aggregate of all runs added so far. It does not evaluate the scenario's
// objectives. More runs may be added afterwards.
func (b *Builder) Build() *Set { return b.BuildWith(ForEachSequential) }

// BuildWith is like Build but distributes the work with forEach. The result does not depend on
// forEach.
func (b *Builder) BuildWith(forEach ForEachFunc) *Set {
	s := &Set{
		Header:       b.header,
		Replications: b.runCount,
		Warnings:     slices.Concat(b.scenarioWarnings, b.runWarnings.formattedWarnings(b.runCount)),
		Activity:     b.activity,
		Decisions:    b.scalingDecisions,
		Operator:     b.operatorLog,
		Reassignment: b.reassignment,
		Wiped:        b.wiped,
		CommitOutage: b.commitOutage,
	}
	for _, w := range s.Warnings {
		if w.Kind == diag.UnsimulatedOverload {
			s.About.Doubts = append(slices.Clip(s.About.Doubts), w.Text)
		}
	}
	s.Metrics = b.buildMetrics(forEach)
	s.Overloads = slices.Clone(b.overloads)
	s.Warnings = append(s.Warnings, s.tombstoneWarnings()...)
	s.Ledger, s.Alerts = summarizeRecordCounts(s), b.alerts.aggregatedAlerts()
	s.Paths = b.paths.means(b.header.Paths)
	s.SetOmissions(slices.Clone(b.omissions))
	s.MeasuredWaits = slices.Clone(b.waits)
	s.waitIndex = b.waitIndex.clone()
	s.ChoicesByRun = maps.Clone(b.choicesByRun)
	s.waysByMetric = b.ways.means(b.runCount)
	if len(b.seriesAccumulators) > 0 {
		s.Series = make([]SeriesSummary, len(b.seriesAccumulators))
		s.Grid.Count = len(b.seriesAccumulators[0].runCountBySampleTime)
	}
	forEach.runInChunks(len(b.seriesAccumulators), func(from, to int) {
		for i := from; i < to; i++ {
			s.Series[i] = b.seriesAccumulators[i].summary()
		}
	})
	slices.SortFunc(s.Series, func(a, b SeriesSummary) int { return strings.Compare(a.Name, b.Name) })
	if slices.ContainsFunc(b.runFingerprints, func(f uint64) bool { return f != 0 }) {
		s.Fingerprints = slices.Clone(b.runFingerprints)
	}
	return s
}

// buildMetrics returns the observed metrics and the durability metrics derived from them, sorted by
// name.
func (b *Builder) buildMetrics(forEach ForEachFunc) []Metric {
	metrics := make([]Metric, len(b.sortedMetricPositions))
	forEach.runInChunks(len(b.metricAccumulators), func(from, to int) {
		var sz metricSummarizer
		for i := from; i < to; i++ {
			metrics[b.sortedMetricPositions[i]] = b.metricAccumulators[i].summarize(&sz)
		}
	})
	forEach.runInChunks(len(b.durabilityScopes), func(from, to int) {
		var sz metricSummarizer
		for i := from; i < to; i++ {
			s := &b.durabilityScopes[i]
			derived, zeroLossCI := s.derivedMetrics(b.metricAccumulators, &sz)
			for k := range derived {
				metrics[b.sortedMetricPositions[s.firstDerivedMetricIndex+k]] = derived[k]
			}
			if zeroLossCI.Known() {
				metrics[b.sortedMetricPositions[s.lostMetricIndices[0]]].CI95 = zeroLossCI
			}
		}
	})
	return metrics
}

// summarizeRecordCounts returns the mean per run and the total of each record count in s, such as
// records.generated, in the order of RecordCountMetricNames.
func summarizeRecordCounts(s *Set) []RecordCountSummary {
	var entries []RecordCountSummary
	for _, name := range RecordCountMetricNames {
		m, found := s.Metric(name)
		if !found {
			continue
		}
		total := stats.Sum(DropNaN(m.PerRunValues("value")))
		entries = append(entries, RecordCountSummary{Name: name, Mean: m.Mean, Total: total})
	}
	return entries
}
