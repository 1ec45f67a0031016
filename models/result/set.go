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
	// JudgedBy is the version of kafkasim that merged and judged the runs, if it is not the one that simulated them.
	JudgedBy string `json:"judged_by,omitempty"`

	Replications int      `json:"replications"`      // number of runs that were aggregated
	Partial      bool     `json:"partial,omitempty"` // whether execution stopped before all runs finished
	Metrics      []Metric `json:"metrics"`           // statistics of all metrics, sorted by their unique names
	// outcome of each objective, in scenario order; empty until the objectives are evaluated
	Objectives   []ObjectiveResult    `json:"objectives"`
	Ledger       []RecordCountSummary `json:"ledger"`
	Activity     Activity             `json:"activity,omitzero"`      // events and peaks between the samples of Series
	Fingerprints Fingerprints         `json:"fingerprints"`           // empty for measured results
	Omissions    []Omission           `json:"not_computed,omitempty"` // what the model did not compute, in any run
	// HardwareGuess is nil unless the scenario omits its hardware and the default is the bottleneck.
	HardwareGuess *HardwareGuess `json:"hardware_guess,omitempty"`

	// These describe the first run.
	Decisions    []Decision           `json:"decisions,omitempty"`    // of the autoscalers, in chronological order
	Operator     []operator.Entry     `json:"operator,omitempty"`     // log of the Kubernetes operator's actions
	Reassignment *ReassignmentDetails `json:"reassignment,omitempty"` // the longest; nil if there are no details

	CommitOutage CommitOutage `json:"commit_outage,omitzero"` // the longest of any run; zero if there was none
	// root cause of the worst loss or stall; nil if there was none or it was not diagnosed
	Cause *Cause `json:"cause,omitempty"`
	// Waits explains each lag, stall or latency that the headline or a failed objective refers to. The
	// subject of Cause comes first.
	Waits  []wait.Wait   `json:"waits,omitempty"`
	Years  *YearlyResult `json:"years,omitempty"`  // nil unless this is a result of the yearly model
	Alerts []Alert       `json:"alerts,omitempty"` // outcome of each Prometheus alerting rule, in rule order
	// descriptions of the fault simulations that supplied outage durations to the flow model
	Incidents []string `json:"incidents,omitempty"`
	// Exact compares the flow model with the batch model around each scheduled fault, in chronological order. It
	// is nil if the user chose the model without --exact, and empty if there is no scheduled fault.
	Exact      []ExactWindow `json:"exact,omitzero"`
	BatchCheck *BatchCheck   `json:"batch_check,omitempty"` // optional, and only together with Exact
	// FlowModel is nil unless the windows have replaced some figures; see MergeWindows.
	FlowModel *FlowFigures `json:"flow_model,omitempty"`
	// WorstCases has an entry for each number of faults from 1, if the search for the worst case has run.
	WorstCases []WorstCase `json:"worst_case,omitempty"`
	// Continuation is nil unless it has been determined what happens after the end of the runs.
	Continuation *Continuation `json:"open_at_end,omitzero"`
	// LossBoundAssumesELR is true if loss.bound.acked is 0 only with the eligible leader replicas that the scenario
	// assumes.
	LossBoundAssumesELR bool `json:"loss_bound_assumes_elr,omitempty"`
	// one run over time, for the player in the HTML report; nil if it was not recorded
	Replay *playback.Replay `json:"replay,omitempty"`

	// resultFile stores these under keys of its own.
	Series   []SeriesSummary `json:"-"` // time series aggregated over all runs, sorted by name
	Warnings []diag.Warning  `json:"-"`
	// Yearly is the result of the yearly model for the same scenario, if that was requested in
	// addition. Its Years is set.
	Yearly *Set `json:"-"`

	// The remaining fields are not stored.
	Overloads []Overload       `json:"-"` // those of all runs, without duplicates
	Wiped     []TopicPartition `json:"-"` // the partitions that the first run lost with a disk
	// WhyNoYear and WhyNoWorstCase are the reasons why those analyses were rejected or did not finish, or "".
	WhyNoYear, WhyNoWorstCase string `json:"-"`
	// WithoutELR has a few runs without the eligible leader replicas that the scenario assumes. It is nil unless they
	// may decide an objective.
	WithoutELR    *Set            `json:"-"`
	IsScreening   bool            `json:"-"` // whether the result is too rough for a pass
	AddedRounds   int             `json:"-"` // how often runs were added after a look at the result
	MeasuredWaits []wait.Wait     `json:"-"` // all waits that the model measured; see MeasuredWait
	ChoicesByRun  map[int]Choices `json:"-"` // the choices of the runs that made any, by Replication.Index
	// Work is the cost of simulating the runs and the samples that they used. It is nil for the yearly model,
	// and for a result that was measured, merged or read from a file.
	Work *work.Account `json:"-"`

	waitIndex    waitIndex               // of MeasuredWaits
	waysByMetric map[string][]WaySummary // see Ways
}

// Fingerprints holds the hash of each run's simulated events.
type Fingerprints []uint64

// A Header describes which scenario was run and how. All its fields are known before the first run
// starts.
type Header struct {
	Version    string `json:"version"` // kafkasim version
	Origin     Origin `json:"origin"`
	Plane      string `json:"plane"` // name of the model, such as "batch" or "flow", or of the measuring tool
	Scenario   string `json:"scenario"`
	SpecSHA256 string `json:"spec_sha256"`
	Seed       uint64 `json:"seed"`
	// sample times of all time series, if any; Grid.Count is an upper limit until runs are aggregated
	Grid  Grid  `json:"-"`
	About About `json:"about,omitzero"`
	// properties that follow from the settings, sorted by kind and then weakest first; may be empty
	Guarantees []Guarantee `json:"guarantees,omitempty"`
	// Approximations lists by how much the figures of the flow model can be too low in this scenario.
	Approximations []Approximation `json:"approximations,omitempty"`
	// Paths is indexed like Spec.Paths. Its counts are meaningless until runs are aggregated. It is optional.
	Paths    []Path    `json:"paths,omitempty"`
	Evidence *Evidence `json:"evidence,omitempty"` // optional; measured results have none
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
	Start time.Duration `json:"start"`
	Step  time.Duration `json:"step"`
	Count int           `json:"count"`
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
	Name string `json:"-"`    // metric name with labels, such as lag.records{group=viewing-history}
	Unit string `json:"unit"` // unit of the metric's values, such as "s" or "bytes"
	Kind Kind   `json:"kind"`
	// Mean is the mean per replication for a count or gauge, the pooled value for a ratio, and the
	// mean of all observations for a distribution.
	Mean float64  `json:"mean"`
	CI95 Interval `json:"ci95"` // 95 % confidence interval of Mean
	// Bound is true if the metric gives durability in nines and only a lower bound is known,
	// because no run lost a record. Mean and CI95.Low both hold that bound.
	Bound bool `json:"bound,omitempty"`
	// quantiles in ascending order: of all observations for a distribution, otherwise of per-run values
	Quantiles []Quantile `json:"quantiles"`
	// the metric's value in each run; for a distribution, its p50, p99, max and mean in each run
	Samples []PerRunValues `json:"samples"`
	// histogram of all observations of a distribution metric; nil if there are none
	Histogram *Histogram `json:"histogram,omitempty"`
	// runs that ended while the measured activity, such as a reassignment, was still in progress
	Unfinished UnfinishedRuns `json:"unfinished,omitzero"`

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

// Plus returns an interval for the sum of two figures.
func (i Interval) Plus(other Interval) Interval {
	return Interval{Low: i.Low + other.Low, High: i.High + other.High}
}

// IsRough reports whether the interval of a count leaves even its order of magnitude open. That happens if rare
// incidents dominate a year, and no objective has asked for a larger sample of them.
func (i Interval) IsRough() bool { return i.High > 10*max(1, i.Low) }

// Known reports whether at least one end of the interval is known.
func (i Interval) Known() bool { return !math.IsNaN(i.Low) || !math.IsNaN(i.High) }

func (i Interval) clamp(limit float64) Interval {
	return Interval{min(max(i.Low, 0), limit), min(max(i.High, 0), limit)}
}

// A RecordCountSummary aggregates one record count, such as records.delivered, over all replications.
type RecordCountSummary struct {
	Name  string  `json:"-"`
	Mean  float64 `json:"mean"` // mean number of records per run
	Total float64 `json:"total"`
}

// A SeriesSummary aggregates one time series over runs. It holds the mean, minimum and maximum at
// each sample time, or NaN where no run had a value.
type SeriesSummary struct {
	Name string    `json:"-"`
	Mean []float64 `json:"mean"`
	Min  []float64 `json:"min"`
	Max  []float64 `json:"max"`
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
	Expression string `json:"expression"` // the objective as written in the scenario
	Metric     string `json:"metric"`     // name of the evaluated metric, with labels; "" if unknown
	// threshold that the objective sets for the metric or its quantile; NaN for a probability objective
	Limit   float64 `json:"limit"`
	Verdict Verdict `json:"verdict"`
	// value that was compared with the objective, in seconds, bytes, records or as a ratio; NaN if none
	Observed float64  `json:"observed"`
	CI95     Interval `json:"ci95"`
	Unit     string   `json:"unit"` // unit of the observed value, such as "s" or "nines"
	// explanation of the verdict; for an inconclusive one, also how to get a pass or fail
	Words string `json:"words"`
	// total runs needed to turn an inconclusive verdict into pass or fail; 0 if no number is sure to suffice
	Needs  int    `json:"needs,omitempty"`
	Caveat string `json:"caveat,omitempty"` // why a real cluster may miss an objective that passed; usually empty
	// AssumesELR is true if a pass or its proof needs eligible leader replicas that the scenario does not state.
	AssumesELR bool `json:"assumes_elr,omitempty"`
	// Withheld is the Pass or Fail that the figures gave before a guess or an approximation made the
	// verdict Inconclusive. It is NoData otherwise.
	Withheld Verdict      `json:"withheld,omitzero"`
	Basis    VerdictBasis `json:"basis"` // what Words cites as the reason for the verdict
	// GuessedKeys holds the paths of the guessed rates and processing times that make a lag inconclusive.
	GuessedKeys []string `json:"guesses,omitempty"`
	// WeakestTopic is the topic that decided the verdict, if the objective limits the durability of several topics.
	WeakestTopic string `json:"weakest_topic,omitempty"`
	// ImpliesYear is true if the objective names no period, and must hold in the runs and over a year.
	ImpliesYear bool `json:"implies_year,omitempty"`
	// IsLowerBound is the WorstLoss.IsLowerBound of an objective on the worst case.
	IsLowerBound bool `json:"at_least,omitempty"`
	// WorstGroup is the group that decided the verdict, if the objective limits the lag of each of several groups.
	WorstGroup string `json:"-"`
	// IsMissedByEstimate is true if the verdict is inconclusive although Observed misses the limit.
	IsMissedByEstimate bool `json:"-"`
	// IsMetByFlowModel is true if the objective fails only in the batch model's windows. Window is then the run that
	// shows why.
	IsMetByFlowModel bool       `json:"-"`
	Window           *WindowRun `json:"-"`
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

// String returns the name under which a result stores the basis.
func (b VerdictBasis) String() string {
	return [...]string{
		ByEstimate: "estimate", ByRuns: "runs", ByExceedingRuns: "exceeding_runs", ByProof: "proof",
		ByOpenEnd: "open_end", ByBatchModel: "batch_model", BySearch: "search",
	}[b]
}

// Split returns the objective's statistic and its condition, such as "max(lag.time)" and "< 5 s". A saved result has
// them only as text.
func (o *ObjectiveResult) Split() (statistic, condition string) {
	end := strings.LastIndexAny(o.Expression, "<>=")
	if end < 0 {
		return o.Expression, ""
	}
	statistic = strings.TrimRight(o.Expression[:end], "<>=!")
	return strings.TrimSpace(statistic), o.Expression[len(statistic):]
}

// Function returns the function that the objective applies to its metric, such as "max", or "" if it has none.
func (o *ObjectiveResult) Function() string {
	if name, _, isCall := strings.Cut(o.Expression, "("); isCall {
		return strings.TrimSpace(name)
	}
	return ""
}

// IsLowerLimit reports whether the objective's operator is > or >=.
func (o *ObjectiveResult) IsLowerLimit() bool {
	_, condition := o.Split()
	return strings.HasPrefix(condition, ">")
}

// RestsOnGuesses reports whether the objective has no verdict until the user supplies its GuessedKeys.
func (o *ObjectiveResult) RestsOnGuesses() bool { return len(o.GuessedKeys) > 0 }

// IsBoundWithoutLoss reports whether no run lost a record, so that Observed is only the least that the nines can be.
func (o *ObjectiveResult) IsBoundWithoutLoss() bool {
	return o.Unit == "nines" && math.IsNaN(o.CI95.High) && o.Observed == o.CI95.Low
}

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
