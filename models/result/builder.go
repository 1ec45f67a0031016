package result

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Builder aggregates replications into a Set. It stores a few numbers per metric and replication,
// and a bounded number of sketches per distribution.
type Builder struct {
	header           Header
	count            int
	lastIndex        int // index of the most recently added replication
	columns          []metricColumn
	lossScopes       []lossScope
	sortedIndex      []int // position in Set.Metrics of each column, then of each metric derived from lossScopes
	series           []seriesColumn
	fingerprints     []uint64
	warnings         warningCollector
	decisions        []Decision // autoscaler decisions of the first replication
	operatorLog      []operator.Entry
	alerts           alertAggregator
	scenarioWarnings []string // warnings about the scenario itself, independent of any run
}

// A metricColumn holds a Builder's data for one metric. Each slice has one value per replication.
type metricColumn struct {
	name         string
	unit         string
	kind         Kind
	values       []float64 // the value of a count or gauge, or the quotient of a ratio
	numerators   []float64 // used for ratios only; 0 if not observed
	denominators []float64
	distribution distributionStats // used for distributions only
	unfinished   Unfinished
}

// distributionStats holds a Builder's data for a distribution metric. Each slice has one value per
// replication.
type distributionStats struct {
	p50, p99, max, mean        []float64
	min                        []float64
	weightedSums, totalWeights []float64 // Σ value·weight and Σ weight; 0 if not observed
	sketches                   sketchPool
	unitsPerBase               float64 // sketch units per base unit, such as 1e9 ns per second
}

// NewBuilder returns a Builder for a Set with the given header. It panics if header.Grid is
// invalid.
func NewBuilder(header Header) *Builder {
	if g := header.Grid; g.Count < 0 || g.Count > 0 && (g.Step <= 0 || g.Start < 0) {
		panic(fmt.Sprintf("result: the grid %+v has no instants", g))
	}
	return &Builder{header: header, lastIndex: -1}
}

// AddScenarioWarnings adds the warnings that were raised when the scenario was parsed.
func (b *Builder) AddScenarioWarnings(spec *scenario.Spec) { b.AddWarnings(ScenarioWarnings(spec)) }

// AddWarnings adds warnings that concern the scenario itself rather than a particular run.
func (b *Builder) AddWarnings(messages []string) {
	b.scenarioWarnings = append(b.scenarioWarnings, messages...)
}

// ScenarioWarnings returns the messages of a scenario's warnings.
func ScenarioWarnings(spec *scenario.Spec) []string {
	var messages []string
	for i := range spec.Warnings {
		messages = append(messages, spec.Warnings[i].Message)
	}
	return messages
}

// Add adds the next replication, whose index must be greater than the previous one's. It returns an
// error and adds nothing if records are not conserved, if a value is invalid for its metric, or if
// the replication's observations differ from those of the first replication.
func (b *Builder) Add(r Replication) error {
	if r.Index <= b.lastIndex {
		return fmt.Errorf("replication %d was added after replication %d", r.Index, b.lastIndex)
	}
	if err := CheckConservation(r); err != nil {
		return err
	}
	if b.count == 0 {
		if err := b.initColumns(r); err != nil {
			return err
		}
	}
	if err := b.validate(r); err != nil {
		return err
	}
	for i := range r.Observations {
		b.columns[i].add(&r.Observations[i])
	}
	for i := range r.Series {
		b.series[i].add(r.Series[i].Values)
	}
	b.fingerprints = append(b.fingerprints, r.Fingerprint)
	b.warnings.add(r.Warnings)
	b.alerts.add(r.Alerts)
	b.lastIndex = r.Index
	b.count++
	return nil
}

// initColumns creates a column for each observation and series of the first replication.
func (b *Builder) initColumns(r Replication) error {
	catalogue := map[string]scenario.Metric{}
	for _, m := range scenario.Metrics() {
		catalogue[m.Name] = m
	}
	columns := make([]metricColumn, 0, len(r.Observations))
	index := make(map[string]int, len(r.Observations))
	for i := range r.Observations {
		name := r.Observations[i].Name
		base, _ := SplitName(name)
		metric, known := catalogue[base]
		_, isDuplicate := index[name]
		switch {
		case !known:
			return fmt.Errorf("replication %d observed %s, which is not in the catalogue of metrics", r.Index, name)
		case isDerived(base):
			return fmt.Errorf("replication %d observed %s, which follows from other metrics", r.Index, name)
		case isDuplicate:
			return fmt.Errorf("replication %d observed %s twice", r.Index, name)
		}
		index[name] = i
		columns = append(columns, newMetricColumn(name, metric.Unit, metric.Kind))
	}
	series := make([]seriesColumn, len(r.Series))
	seenSeries := make(map[string]bool, len(r.Series))
	for i := range r.Series {
		name := r.Series[i].Name
		if seenSeries[name] || name == "grid" {
			return fmt.Errorf("replication %d: the series %q stands twice, or has the grid's name", r.Index, name)
		}
		seenSeries[name] = true
		series[i].name = name
	}
	b.columns, b.series, b.decisions, b.operatorLog = columns, series, r.Decisions, r.Operator
	b.lossScopes = findLossScopes(columns, index)
	names := make([]string, 0, len(columns)+len(columns)/4)
	for i := range columns {
		names = append(names, columns[i].name)
	}
	for i := range b.lossScopes {
		b.lossScopes[i].firstDerived = len(names)
		names = append(names, b.lossScopes[i].derivedNames()...)
	}
	b.sortedIndex = sortedPositions(names)
	return nil
}

// sortedPositions returns, for each name, the index that it would have if names were sorted.
func sortedPositions(names []string) []int {
	order := make([]int, len(names))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(x, y int) int { return strings.Compare(names[x], names[y]) })
	positions := make([]int, len(names))
	for position, i := range order {
		positions[i] = position
	}
	return positions
}

func newMetricColumn(name, unit string, kind Kind) metricColumn {
	c := metricColumn{name: name, unit: unit, kind: kind}
	c.distribution.unitsPerBase = 1
	if unit == "s" {
		c.distribution.unitsPerBase = 1e9 // sketches store durations in nanoseconds
	}
	return c
}

// validate returns an error if r has invalid values, or if its observations and series do not match
// those of the first replication.
func (b *Builder) validate(r Replication) error {
	if len(r.Observations) != len(b.columns) || len(r.Series) != len(b.series) {
		return fmt.Errorf("replication %d has %d observations and %d series, the first had %d and %d",
			r.Index, len(r.Observations), len(r.Series), len(b.columns), len(b.series))
	}
	for i := range r.Observations {
		o := &r.Observations[i]
		if o.Name != b.columns[i].name {
			return fmt.Errorf("replication %d observed %s where the first observed %s", r.Index, o.Name, b.columns[i].name)
		}
		if err := b.columns[i].validate(o); err != nil {
			return fmt.Errorf("replication %d: %w", r.Index, err)
		}
	}
	for i := range r.Series {
		s := &r.Series[i]
		if s.Name != b.series[i].name || len(s.Values) != len(r.Series[0].Values) || len(s.Values) > b.header.Grid.Count {
			return fmt.Errorf("replication %d has the series %s of %d values where the first had %s, and the grid has at most %d instants",
				r.Index, s.Name, len(s.Values), b.series[i].name, b.header.Grid.Count)
		}
		for _, v := range s.Values {
			if math.IsInf(v, 0) {
				return fmt.Errorf("replication %d: the series %s has an infinite value", r.Index, s.Name)
			}
		}
	}
	return nil
}

// validate returns an error if the observed value is out of range for the column's kind of metric.
func (c *metricColumn) validate(o *Observation) error {
	if !o.Observed {
		return nil
	}
	switch c.kind {
	case Count:
		if !isCount(o.Value) {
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

// add appends one replication's observation, which must already be validated.
func (c *metricColumn) add(o *Observation) {
	if o.Unfinished {
		c.unfinished.add(o.Elapsed)
	}
	switch c.kind {
	case Count, Gauge:
		c.values = append(c.values, valueOrNaN(o))
	case Ratio:
		numerator, denominator := o.Numerator, o.Denominator
		if !o.Observed {
			numerator, denominator = 0, 0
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

// addRatio appends one replication's ratio. 0/0 means that nothing was observed.
func (c *metricColumn) addRatio(numerator, denominator float64) {
	c.numerators = append(c.numerators, numerator)
	c.denominators = append(c.denominators, denominator)
	c.values = append(c.values, numerator/denominator)
}

func valueOrNaN(o *Observation) float64 {
	if !o.Observed {
		return math.NaN()
	}
	return o.Value
}

// add appends one replication's distribution. A nil or empty sketch means that nothing was
// observed.
func (d *distributionStats) add(s *stats.Sketch) {
	p50, p99, low, high, mean := math.NaN(), math.NaN(), math.NaN(), math.NaN(), math.NaN()
	if s.Count() > 0 {
		quantiles := s.Quantiles([]float64{0.5, 0.99})
		p50, p99 = quantiles[0]/d.unitsPerBase, quantiles[1]/d.unitsPerBase
		low, high, mean = float64(s.Min())/d.unitsPerBase, float64(s.Max())/d.unitsPerBase, s.Mean()/d.unitsPerBase
	}
	d.p50, d.p99 = append(d.p50, p50), append(d.p99, p99)
	d.min, d.max = append(d.min, low), append(d.max, high)
	d.mean = append(d.mean, mean)
	d.weightedSums = append(d.weightedSums, s.Sum()/d.unitsPerBase)
	d.totalWeights = append(d.totalWeights, float64(s.Count()))
	d.sketches.add(s)
}

// A ForEachFunc calls do for each i in [0, n), in any order and possibly concurrently, and returns
// when all calls are done. It lets callers spread the aggregation of a large result over several
// cores.
type ForEachFunc func(n int, do func(i int))

// Sequential is a ForEachFunc that makes the calls in order on the calling goroutine.
func Sequential(n int, do func(i int)) {
	for i := range n {
		do(i)
	}
}

// inChunks splits [0, n) into ranges that are large enough to be worth a separate task, and calls
// do for each range.
func (forEach ForEachFunc) inChunks(n int, do func(from, to int)) {
	const chunkSize = 512
	forEach((n+chunkSize-1)/chunkSize, func(chunk int) { do(chunk*chunkSize, min((chunk+1)*chunkSize, n)) })
}

// Set returns the aggregate of all replications added so far, without objective verdicts. More
// replications may be added afterwards.
func (b *Builder) Set() *Set { return b.SetWith(Sequential) }

// SetWith is like Set but distributes the work with forEach. The result does not depend on forEach.
func (b *Builder) SetWith(forEach ForEachFunc) *Set {
	s := &Set{Header: b.header, Replications: b.count, Warnings: slices.Concat(b.scenarioWarnings, b.warnings.list(b.count)), Decisions: b.decisions, Operator: b.operatorLog}
	s.About.Doubts = slices.Concat(s.About.Doubts, slices.DeleteFunc(slices.Clone(s.Warnings), func(w string) bool { return !IsOverloadWarning(w) }))
	s.Metrics = b.buildMetrics(forEach)
	s.Ledger, s.Alerts = ledgerEntries(s), b.alerts.list()
	if len(b.series) > 0 {
		s.Series = make([]SeriesSummary, len(b.series))
		s.Grid.Count = len(b.series[0].counts)
	}
	forEach.inChunks(len(b.series), func(from, to int) {
		for i := from; i < to; i++ {
			s.Series[i] = b.series[i].summary()
		}
	})
	slices.SortFunc(s.Series, func(a, b SeriesSummary) int { return strings.Compare(a.Name, b.Name) })
	if slices.ContainsFunc(b.fingerprints, func(f uint64) bool { return f != 0 }) {
		s.Fingerprints = slices.Clone(b.fingerprints)
	}
	return s
}

// buildMetrics returns the observed metrics and the durability metrics derived from them, sorted by
// name.
func (b *Builder) buildMetrics(forEach ForEachFunc) []Metric {
	metrics := make([]Metric, len(b.sortedIndex))
	forEach.inChunks(len(b.columns), func(from, to int) {
		var sz summarizer
		for i := from; i < to; i++ {
			metrics[b.sortedIndex[i]] = b.columns[i].summarize(&sz)
		}
	})
	forEach.inChunks(len(b.lossScopes), func(from, to int) {
		var sz summarizer
		for i := from; i < to; i++ {
			s := &b.lossScopes[i]
			derived, zeroLossCI := s.derivedMetrics(b.columns, &sz)
			for k := range derived {
				metrics[b.sortedIndex[s.firstDerived+k]] = derived[k]
			}
			if zeroLossCI.Known() {
				metrics[b.sortedIndex[s.lostColumns[0]]].CI95 = zeroLossCI
			}
		}
	})
	return metrics
}

// ledgerEntries returns the mean and the total of each record count in LedgerNames that s contains.
func ledgerEntries(s *Set) []LedgerEntry {
	var entries []LedgerEntry
	for _, name := range LedgerNames() {
		m, found := s.Metric(name)
		if !found {
			continue
		}
		total := 0.0
		for _, v := range DropNaN(m.Column("value")) {
			total += v
		}
		entries = append(entries, LedgerEntry{Name: name, Mean: m.Mean, Total: total})
	}
	return entries
}
