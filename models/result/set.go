package result

import (
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/work"
)

// A Set holds the aggregated results of all runs of one scenario, simulated or measured. Its JSON
// form (see WriteJSON and Read) is a stable contract and contains everything that a report shows. A
// Set that is read from JSON is evaluated and printed like the original, but for distribution
// metrics it has only the quantiles listed in the file.
type Set struct {
	Header
	Replications int      // number of runs that were aggregated
	Partial      bool     // whether execution stopped before all requested replications finished
	Metrics      []Metric // statistics of all metrics, sorted by their unique names
	// outcome of each objective, in scenario order; empty until the objectives are evaluated
	Objectives    []ObjectiveResult
	Ledger        []RecordCountSummary
	Series        []SeriesSummary // time series aggregated over all runs, sorted by name
	Activity      Activity        // events and peaks between the samples of Series
	Fingerprints  []uint64        // hash of each run's simulated events; empty for measured results
	Warnings      []diag.Warning
	Overloads     []Overload           // those of all runs, without duplicates; not stored in JSON
	Omissions     []Omission           // what the model did not compute, in any run
	HardwareGuess *HardwareGuess       // nil unless the scenario omits its hardware and the default is the bottleneck
	Decisions     []Decision           // autoscaler decisions of the first run, in chronological order
	Operator      []operator.Entry     // log of the Kubernetes operator's actions in the first run
	Reassignment  *ReassignmentDetails // the longest reassignment of the first run; nil if there are no details
	Wiped         []TopicPartition     // the partitions that the first run lost with a disk; not stored in JSON
	CommitOutage  CommitOutage         // the longest of any run; zero if there was none
	// root cause of the worst loss or stall; nil if there was none or it was not diagnosed
	Cause *Cause
	Years *YearlyResult // additional results of the yearly durability model; nil for other models
	// outcome of each Prometheus alerting rule, in rule order; empty if there are no rules
	Alerts []Alert
	// descriptions of the fault simulations that supplied outage durations to the flow model
	Incidents []string
	// one run over time, for the player in the HTML report; nil if it was not recorded
	Replay *playback.Replay
	// Exact compares the flow model with the batch model around each scheduled fault, in chronological order. It
	// is nil if the user chose the model without --exact, and empty if there is no scheduled fault.
	Exact []ExactWindow
	// BatchCheck is nil if Exact is, and in the files of earlier releases.
	BatchCheck *BatchCheck
	// Yearly is the result of the yearly model for the same scenario, if that was requested in
	// addition. Its Years is set.
	Yearly *Set
	// WhyNoYear and WhyNoWorstCase are the reasons why those analyses were rejected or did not finish, or "". JSON stores
	// them only in the verdicts.
	WhyNoYear, WhyNoWorstCase string
	// WorstCases has an entry for each number of faults from 1, if the search for the worst case has run.
	WorstCases []WorstCase
	// Continuation is nil unless it has been determined what happens after the end of the runs.
	Continuation *Continuation
	// WithoutELR has a few runs without the eligible leader replicas that the scenario assumes. It is nil unless they
	// may decide an objective. JSON does not store it.
	WithoutELR *Set
	// LossBoundAssumesELR is true if loss.bound.acked is 0 only with those replicas.
	LossBoundAssumesELR bool
	// IsScreening is true if the result is too rough for a pass. JSON does not store it.
	IsScreening bool
	// AddedRounds counts how often runs were added after a look at the result. JSON does not store it.
	AddedRounds int
	// Waits explains each lag, stall or latency that the headline or a failed objective refers to. The
	// subject of Cause comes first.
	Waits []wait.Wait
	// MeasuredWaits holds all waits that the model measured; see MeasuredWait. JSON does not store them.
	MeasuredWaits []wait.Wait
	// ChoicesByRun holds the choices of the runs that made any, by Replication.Index. JSON does not store them.
	ChoicesByRun map[int]Choices
	// Work is the cost of simulating the runs and the samples that they used. It is nil for the yearly model,
	// and for a result that was measured, merged or read from a file.
	Work *work.Account

	waitIndex             waitIndex               // of MeasuredWaits
	runsWithoutCauses     []int                   // see LacksCausesOfRun
	waysByMetric          map[string][]WaySummary // see Ways; JSON does not store them
	wasStoredWithoutKinds bool                    // whether the Set was read from a file without warning_kinds
}

// A Header describes which scenario was run and how. All its fields are known before the first run
// starts.
type Header struct {
	Version    string // kafkasim version
	Origin     Origin
	Plane      string // name of the simulation model, such as "batch" or "flow", or of the measuring tool
	Scenario   string
	SpecSHA256 string
	Seed       uint64
	Grid       Grid // sample times of all time series, if any; Grid.Count is an upper limit until runs are aggregated
	About      About
	// properties that follow from the settings, sorted by kind and then weakest first; may be empty
	Guarantees []Guarantee
	// Approximations lists by how much the figures of the flow model can be too low in this scenario.
	Approximations []Approximation
	// Paths is indexed like Spec.Paths. Its counts are meaningless until runs are aggregated. It is missing in the
	// files of earlier releases.
	Paths []Path
	// Evidence is nil in measured results and in the files of earlier releases.
	Evidence *Evidence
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

// maxSeriesPoints is the maximum number of points in a time series. It is enough for a run that
// lasts 80 times as long as its producers generate records.
const maxSeriesPoints = 10_000

// MaxSeriesLength returns the maximum number of points in a scenario's time series, given the
// sampling interval step. It allows for the load phase and for the whole drain period, in which
// pending records are delivered after the producers stop.
func MaxSeriesLength(spec *scenario.Spec, step time.Duration) int {
	return min(int((spec.Duration+spec.Drain)/step)+1, maxSeriesPoints)
}

// A Metric holds the statistics of one metric over all replications. Values are in base units:
// seconds, bytes, records, or ratios in [0, 1]. NaN means that nothing was observed, and is null in
// JSON.
type Metric struct {
	Name string // metric name with labels, such as lag.records{group=viewing-history}
	Unit string // unit of the metric's values, such as "s" or "bytes"
	Kind Kind
	// Mean is the mean per replication for a count or gauge, the pooled value for a ratio, and the
	// mean of all observations for a distribution.
	Mean float64
	CI95 Interval // 95 % confidence interval of Mean
	// Bound is true if the metric gives durability in nines and only a lower bound is known,
	// because no run lost a record. Mean and CI95.Low both hold that bound.
	Bound bool
	// quantiles in ascending order: of all observations for a distribution, otherwise of per-run values
	Quantiles []Quantile
	// the metric's value in each run; for a distribution, its p50, p99, max and mean in each run
	Samples   []PerRunValues
	Histogram *Histogram // histogram of all observations of a distribution metric; nil if there are none
	// runs that ended while the measured activity, such as a reassignment, was still in progress
	Unfinished UnfinishedRuns

	// per-run data for a distribution's confidence intervals; nil if the result was read from a file
	distribution *distributionStats
}

// UnfinishedRuns counts the runs in which a duration metric could not be measured fully, because
// the activity, such as a reassignment, was still in progress at the end.
type UnfinishedRuns struct {
	Runs int `json:"runs"`
	// shortest time, over the unfinished runs, that the activity had lasted when the run ended
	MinElapsedSeconds float64 `json:"at_least"`
}

func (u *UnfinishedRuns) add(elapsed float64) {
	u.Runs++
	if u.Runs == 1 || elapsed < u.MinElapsedSeconds {
		u.MinElapsedSeconds = elapsed
	}
}

// A Quantile is the value that a fraction P (from 0 to 1) of the observations do not exceed.
type Quantile struct {
	P     float64
	Value float64
}

// PerRunValues holds one named statistic of a metric, such as "p99", with one value per run in run
// order.
type PerRunValues struct {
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

// IsBelow reports whether i lies entirely below other. It is false if one of the two facing ends is unknown.
func (i Interval) IsBelow(other Interval) bool { return i.High < other.Low }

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

// A RecordCountSummary aggregates one record count, such as records.delivered, over all replications.
type RecordCountSummary struct {
	Name  string
	Mean  float64 // mean number of records per run
	Total float64
}

// A SeriesSummary aggregates one time series over runs. It holds the mean, minimum and maximum at
// each sample time, or NaN where no run had a value.
type SeriesSummary struct {
	Name           string
	Mean, Min, Max []float64
}

// PeakIndex returns the index of the sample at which the series had its highest value in any run,
// or -1 if it has no values.
func (s *SeriesSummary) PeakIndex() int {
	peak := -1
	for i, v := range s.Max {
		if v == v && (peak < 0 || v > s.Max[peak]) {
			peak = i
		}
	}
	return peak
}

// An ObjectiveResult is the outcome of evaluating one of the scenario's objectives.
type ObjectiveResult struct {
	Expression string // the objective as written in the scenario
	Metric     string // name of the evaluated metric, with labels; "" if unknown
	// threshold that the objective sets for the metric or its quantile; NaN for a probability objective
	Limit   float64
	Verdict Verdict
	// value that was compared with the objective, in seconds, bytes, records or as a ratio; NaN if none
	Observed float64
	CI95     Interval
	Unit     string // unit of the observed value, such as "s" or "nines"
	Words    string // explanation of the verdict; for an inconclusive one, also how to get a pass or fail
	// total runs needed to turn an inconclusive verdict into pass or fail; 0 if no number is sure to suffice
	Needs  int
	Caveat string // why a real cluster may miss an objective that passed; usually empty
	// AssumesELR is true if a pass or its proof needs eligible leader replicas that the scenario does not state.
	AssumesELR bool
	// Withheld is the Pass or Fail that the figures gave before a guess or an approximation made the
	// verdict Inconclusive. It is NoData otherwise.
	Withheld Verdict
	Basis    VerdictBasis // what Words cites as the reason for the verdict
	// GuessedKeys holds the paths of the guessed rates and processing times that make a lag inconclusive.
	GuessedKeys []string
	// WorstGroup is the group that decided the verdict, if the objective limits the lag of each of several groups.
	// JSON does not store it.
	WorstGroup string
	// IsMissedByEstimate is true if the verdict is inconclusive although Observed misses the limit.
	// JSON does not store it.
	IsMissedByEstimate bool
	// IsMetByFlowModel is true if the objective fails only in the batch model's windows. Window is then the run that
	// shows why. JSON stores neither.
	IsMetByFlowModel bool
	Window           *WindowRun
}

// A VerdictBasis is the type of evidence that decided an objective.
type VerdictBasis uint8

// The values of VerdictBasis.
const (
	ByEstimate      VerdictBasis = iota // the observed value and its confidence interval
	ByRuns                              // the number of runs that met or missed the limit
	ByExceedingRuns                     // the number of runs that exceeded an upper limit
	ByProof                             // the settings, whatever the runs show
	ByOpenEnd                           // what had not ended when the runs did
	ByBatchModel                        // the windows of a flow model result
	BySearch                            // the sequences of faults that were tried
)

// verdictBasisNames lists the stored name of each VerdictBasis, indexed by its value.
var verdictBasisNames = []string{
	ByEstimate:      "estimate",
	ByRuns:          "runs",
	ByExceedingRuns: "exceeding_runs",
	ByProof:         "proof",
	ByOpenEnd:       "open_end",
	ByBatchModel:    "batch_model",
	BySearch:        "search",
}

// RestsOnGuesses reports whether the objective has no verdict until the user supplies its GuessedKeys.
func (o *ObjectiveResult) RestsOnGuesses() bool { return len(o.GuessedKeys) > 0 }

// IsMissed reports whether the figures miss the objective, even if that verdict is withheld. A figure that rests on
// guesses misses nothing, so it gets no fix.
func (o *ObjectiveResult) IsMissed() bool {
	return o.Verdict == Fail || (o.Withheld == Fail && !o.RestsOnGuesses())
}

// IsBeyondLimit reports whether the objective is missed, or would be if further runs confirmed its observed value.
// Such an objective gets a cause.
func (o *ObjectiveResult) IsBeyondLimit() bool { return o.IsMissed() || o.IsMissedByEstimate }

// IsAnyBeyondLimit reports whether one of the objectives is beyond its limit.
func IsAnyBeyondLimit(all []ObjectiveResult) bool {
	return slices.ContainsFunc(all, func(o ObjectiveResult) bool { return o.IsBeyondLimit() })
}

// ObjectiveOf returns the objective that a cause explains, or nil.
func (s *Set) ObjectiveOf(c *Cause) *ObjectiveResult {
	if c.Objective < 1 || c.Objective > len(s.Objectives) {
		return nil
	}
	return &s.Objectives[c.Objective-1]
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

// PerRunValues returns one statistic of the metric for each run. name is "value", or "p50", "p99",
// "max" or "mean" for a distribution. It returns nil if the metric has no such statistic.
func (m *Metric) PerRunValues(name string) []float64 {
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
