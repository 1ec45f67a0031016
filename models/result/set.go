package result

import (
	"math"
	"sort"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Set holds the aggregated results of all runs of one scenario, simulated or measured. Its JSON
// form (see WriteJSON and Read) is a stable contract and contains everything that a report shows. A
// Set that is read back is evaluated and printed like the original, except that distribution
// quantiles which the file does not list can no longer be estimated.
type Set struct {
	Header
	Replications int               // number of replications in the Set
	Partial      bool              // whether execution stopped before all requested replications finished
	Metrics      []Metric          // sorted by name; names are unique
	Objectives   []ObjectiveResult // in scenario order; empty until the objectives are evaluated
	Ledger       []LedgerEntry
	Series       []SeriesSummary // sorted by name
	Fingerprints []uint64        // one per replication; empty for measured results
	Warnings     []string
	Decisions    []Decision       // autoscaler decisions of the first replication, in chronological order
	Operator     []operator.Entry // Kubernetes operator log of the first replication
	Cause        *Cause           // root cause of the worst loss or stall; nil if there was none or it was not diagnosed
	Years        *YearlyResult    // set only for results of the yearly model
	Alerts       []Alert          // in rule order; empty if the scenario has no alerting rules
	Incidents    []string         // flow model only: descriptions of the incidents that supplied its outage durations
}

// A Header describes what was run and how. All of it is known before the first replication starts.
type Header struct {
	Version    string // kafkasim version
	Origin     Origin
	Plane      string // the simulation model, such as "batch" or "flow"; for a measured result, what measured it
	Scenario   string
	SpecSHA256 string
	Seed       uint64
	Grid       Grid // sample times of all series; before a run, the longest possible grid; zero if there are no series
	About      About
	Guarantees []Guarantee // sorted by kind, weakest first within a kind; empty if not computed
	// Approximations lists the metrics that the flow model is known to estimate only roughly in this scenario.
	Approximations []Approximation
}

// Origin indicates whether a Set was simulated or measured on real Kafka.
type Origin string

// The values of Origin.
const (
	Simulated Origin = "simulated"
	Measured  Origin = "measured"
)

// A Grid defines the times at which series are sampled: Start + i·Step for i in [0, Count),
// relative to the start of a run.
type Grid struct {
	Start time.Duration
	Step  time.Duration
	Count int
}

// At returns the time of grid point i.
func (g *Grid) At(i int) time.Duration { return g.Start + time.Duration(i)*g.Step }

// maxGridPoints caps the length of a time series, at 80 times the duration of the load.
const maxGridPoints = 10_000

// MaxGridCount returns the maximum number of points in a scenario's time series, which is reached
// if the drain phase does not end early.
func MaxGridCount(spec *scenario.Spec, step time.Duration) int {
	return min(int((spec.Duration+spec.Drain)/step)+1, maxGridPoints)
}

// A Metric holds the statistics of one metric over all replications. Values are in base units:
// seconds, bytes, records, or ratios in [0, 1]. NaN means that nothing was observed, and is null in
// JSON.
type Metric struct {
	Name string // metric name with labels, such as lag.records{group=viewing-history}
	Unit string // unit from the metric catalogue
	Kind Kind
	// Mean is the mean per replication for a count or gauge, the pooled value for a ratio, and the
	// mean of all observations for a distribution.
	Mean float64
	CI95 Interval // 95 % confidence interval of Mean
	// Bound is true for a nines metric of which only a lower bound is known, because no replication
	// lost a record. Mean and CI95.Low both hold that bound.
	Bound      bool
	Quantiles  []Quantile     // ascending; over all observations for a distribution, otherwise over replications
	Samples    []SampleColumn // per-replication values: "value", or "p50", "p99", "max" and "mean" for a distribution
	Histogram  *Histogram     // all observations of a distribution; nil if there are none
	Unfinished Unfinished     // runs that the statistics omit, or include only as a lower bound

	distribution *distributionStats // data for a distribution's confidence intervals; nil after Read
}

// Unfinished counts the runs that ended while the activity that a metric times, such as a
// reassignment, was still in progress.
type Unfinished struct {
	Runs              int     `json:"runs"`
	MinElapsedSeconds float64 `json:"at_least"` // shortest time that the activity had lasted in any of these runs
}

func (u *Unfinished) add(elapsed float64) {
	if u.Runs++; u.Runs == 1 || elapsed < u.MinElapsedSeconds {
		u.MinElapsedSeconds = elapsed
	}
}

// A Quantile is the value that a share P (from 0 to 1) of the observations does not exceed.
type Quantile struct {
	P     float64
	Value float64
}

// A SampleColumn holds one value per replication, in replication order.
type SampleColumn struct {
	Name   string
	Values []float64
}

// An Interval is a confidence interval. NaN at both ends means that the interval is unknown. NaN at
// one end means that it is unbounded on that side.
type Interval struct {
	Low, High float64
}

// UnknownInterval returns an Interval with NaN at both ends.
func UnknownInterval() Interval { return Interval{Low: math.NaN(), High: math.NaN()} }

// Known reports whether at least one end of the interval is known.
func (i Interval) Known() bool { return !math.IsNaN(i.Low) || !math.IsNaN(i.High) }

// clamp restricts the interval to [0, limit].
func (i Interval) clamp(limit float64) Interval {
	if i.Low < 0 {
		i.Low = 0
	}
	if i.High > limit {
		i.High = limit
	}
	return i
}

// A LedgerEntry aggregates one record count, such as records.delivered, over all replications.
type LedgerEntry struct {
	Name  string
	Mean  float64 // mean per replication
	Total float64
}

// A SeriesSummary aggregates one time series over replications. It holds the mean, minimum and
// maximum at each point of the Set's grid, or NaN where no replication had a value.
type SeriesSummary struct {
	Name           string
	Mean, Min, Max []float64
}

// PeakIndex returns the grid index at which the series had its highest value in any replication, or
// -1 if it has no values.
func (l *SeriesSummary) PeakIndex() int {
	peak := -1
	for i, v := range l.Max {
		if v == v && (peak < 0 || v > l.Max[peak]) {
			peak = i
		}
	}
	return peak
}

// An ObjectiveResult is the outcome of evaluating one of the scenario's objectives.
type ObjectiveResult struct {
	Expression string  // the objective as written in the scenario
	Metric     string  // name of the evaluated metric, with labels; "" if unknown
	Limit      float64 // threshold for the metric or its quantile; NaN if the objective is a probability
	Verdict    Verdict
	Observed   float64 // the evaluated value, in base units; NaN if there is none
	CI95       Interval
	Unit       string // unit of Observed
	Words      string // reason for the verdict and, if it is inconclusive, what would decide it
	Needs      int    // total runs needed to decide an inconclusive objective; 0 if no number is sure to
}

// Verdict is the outcome of an objective at 95 % confidence.
type Verdict uint8

// The values of Verdict. The zero value is NoData, so an objective that was never evaluated does
// not count as passed.
const (
	NoData Verdict = iota
	Pass
	Fail
	Inconclusive
)

// String returns the verdict as it appears in JSON and in reports.
func (v Verdict) String() string {
	switch v {
	case Pass:
		return "pass"
	case Fail:
		return "fail"
	case Inconclusive:
		return "inconclusive"
	case NoData:
	}
	return "no data"
}

// parseVerdict is the inverse of Verdict.String.
func parseVerdict(word string) (Verdict, bool) {
	for _, v := range []Verdict{NoData, Pass, Fail, Inconclusive} {
		if v.String() == word {
			return v, true
		}
	}
	return NoData, false
}

// Metric returns the metric with the given name, including labels, and whether it exists.
func (s *Set) Metric(name string) (*Metric, bool) {
	i := sort.Search(len(s.Metrics), func(i int) bool { return s.Metrics[i].Name >= name })
	if i == len(s.Metrics) || s.Metrics[i].Name != name {
		return nil, false
	}
	return &s.Metrics[i], true
}

// SeriesByName returns the series with the given name, including labels, and whether it exists.
func (s *Set) SeriesByName(name string) (*SeriesSummary, bool) {
	i := sort.Search(len(s.Series), func(i int) bool { return s.Series[i].Name >= name })
	if i == len(s.Series) || s.Series[i].Name != name {
		return nil, false
	}
	return &s.Series[i], true
}

// LabelledMetrics returns all metrics that have the given base name and at least one label.
func (s *Set) LabelledMetrics(name string) []Metric {
	prefix := name + "{"
	from := sort.Search(len(s.Metrics), func(i int) bool { return s.Metrics[i].Name >= prefix })
	to := from
	for to < len(s.Metrics) && strings.HasPrefix(s.Metrics[to].Name, prefix) {
		to++
	}
	return s.Metrics[from:to:to]
}

// Column returns the per-replication values with the given name: "value", or "p50", "p99", "max" or
// "mean" for a distribution. It returns nil if there is no such column.
func (m *Metric) Column(name string) []float64 {
	for _, c := range m.Samples {
		if c.Name == name {
			return c.Values
		}
	}
	return nil
}

// DropNaN returns a copy of values without the NaN elements.
func DropNaN(values []float64) []float64 {
	out := make([]float64, 0, len(values))
	for _, v := range values {
		if !math.IsNaN(v) {
			out = append(out, v)
		}
	}
	return out
}
