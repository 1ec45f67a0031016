package compare

import (
	"encoding/json"
	"io"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Comparison is the outcome of comparing result B with result A. `kafkasim compare --json` writes
// it as JSON.
type Comparison struct {
	// kafkasim version that made the comparison
	Version       string                `json:"version"`
	HardwareGuess *result.HardwareGuess `json:"hardware_guess,omitempty"` // of the first result that has one
	Guesses       []scenario.LoadGuess  `json:"guesses,omitempty"`        // of either result
	A             ResultDescription     `json:"a"`
	B             ResultDescription     `json:"b"`
	// whether replication r of both results used the same random numbers
	HasPairedReplications bool `json:"paired"`
	// whether the two results come from identical simulation runs
	IsSameRun bool `json:"same_run"`
	// sentences that describe the statistical method of the comparison
	Methodology       []string `json:"design"`
	SignificanceLevel float64  `json:"alpha"`
	// number of rows tested for significance; p-values are adjusted for this count
	TestedRowCount int             `json:"tested"`
	Rows           []Row           `json:"rows"`
	GeometricMeans []GeometricMean `json:"geometric_means"`
	SkippedMetrics []SkippedMetric `json:"absent,omitempty"`
	UnlikeMetrics  []string        `json:"-"` // those of SkippedMetrics for which IsUnlike holds
	// outcome of --fail-on-regression; nil if the check was not requested
	RegressionCheck *RegressionCheckResult `json:"gate,omitempty"`

	Warnings        []string        `json:"-"` // about the rows; the table of the options has those about the results
	ChangedSettings []SettingChange `json:"-"`
	// runs per side from which a difference can be significant; 0 if there are enough
	RunsNeeded int `json:"-"`
}

// A ResultDescription identifies one of the two compared results: its scenario, model, seed and
// version.
type ResultDescription struct {
	Scenario string `json:"scenario"`
	// file or scenario name by which the user selected this result
	Source string `json:"source,omitempty"`
	// --set overrides that were applied to this result's scenario
	Overrides    []string       `json:"changes,omitempty"`
	Origin       string         `json:"origin"`
	Model        string         `json:"plane"`
	Replications int            `json:"replications"`
	Partial      bool           `json:"partial,omitempty"`
	Seed         uint64         `json:"seed"`
	SpecSHA256   string         `json:"spec_sha256"`
	Version      string         `json:"version"` // kafkasim version that produced the result
	Alerts       []result.Alert `json:"alerts,omitempty"`

	About *result.About `json:"-"` // summary of the scenario, which the text output prints
}

// Verdict states whether one metric statistic is better, worse or unchanged in result B compared
// with result A.
type Verdict string

// The possible verdicts when one metric statistic is compared between two results.
const (
	NoData         Verdict = "no data" // the results have no values of the metric that can be compared
	Equal          Verdict = "="       // both results have identical values in every replication
	NotSignificant Verdict = "~"       // the difference between the results is not statistically significant
	Better         Verdict = "better"
	Worse          Verdict = "worse"
	Differs        Verdict = "differs" // the results differ significantly, but neither is better
)

// A Row compares one statistic of one metric, taken per replication, between A and B.
type Row struct {
	Metric string `json:"metric"` // metric name, including labels
	// compared statistic: "p50", "p99", "max" or "mean" of a distribution; otherwise "value"
	Statistic       string `json:"column"`
	CategoryHeading string `json:"group"` // heading under which the row is shown
	// IsAtShorterRetention is true if a worst loss was scaled, and so differs from that of its result.
	IsAtShorterRetention bool   `json:"at_shorter_retention,omitempty"`
	Unit                 string `json:"unit"`
	MetricKind           string `json:"kind"`
	// direction in which the metric improves: "less", "more", or "" for neither
	BetterDirection string    `json:"better"`
	Estimator       Estimator `json:"centre"`
	EstimateA       Estimate  `json:"a"`
	EstimateB       Estimate  `json:"b"`
	Verdict         Verdict   `json:"verdict"`
	// Difference is B's estimate minus A's, in the row's unit. RelativeChange is the difference
	// divided by A's estimate. RelativeChange is set only if both estimates are positive and the
	// metric is neither a ratio nor a durability in nines.
	Difference     result.Figure `json:"difference"`
	RelativeChange result.Figure `json:"relative"`
	// PairedDifference is the median or mean difference between corresponding replications. It is
	// nil if the results are not paired.
	PairedDifference *Estimate `json:"pair_difference,omitempty"`

	SampleSize     int           `json:"n"` // number of replication pairs; if unpaired, the size of the smaller sample
	PValue         result.Figure `json:"p_value"`
	AdjustedPValue result.Figure `json:"adjusted_p_value"`
	// title of an earlier row whose significance test also applies to this row
	DuplicateOf  string `json:"same_as,omitempty"`
	IsRegression bool   `json:"regression,omitempty"`
	// IsUndecided is true if the few runs of the windows can neither confirm a regression nor rule it out.
	IsUndecided bool `json:"-"`
}

// An Estimate is a figure with its 95 % confidence interval, in base units.
type Estimate struct {
	Value            result.Figure `json:"value"`
	Low              result.Figure `json:"low"`  // lower end of the confidence interval; null if unknown
	High             result.Figure `json:"high"` // upper end of the confidence interval; null if unknown
	IsOneSidedBound  bool          `json:"bound,omitempty"`
	ObservedRunCount int           `json:"observed"` // number of replications in which the metric had a value
}

// A GeometricMean summarizes one category of comparison rows, such as "times". It is the geometric
// mean of the ratio B/A over the rows for which lower is better.
type GeometricMean struct {
	Category string        `json:"group"`
	Ratio    result.Figure `json:"ratio"`
	// number of rows in the mean; both of a row's estimates must be positive
	IncludedRowCount int `json:"rows"`
	TotalRowCount    int `json:"of"`
}

// A SkippedMetric is a metric that could not be compared, with the reason.
type SkippedMetric struct {
	Metric string `json:"metric"`
	Reason string `json:"reason"`

	isObservedByOne bool // both results have the metric, but only one observed it
}

// A RegressionCheckResult is the outcome of the --fail-on-regression check.
type RegressionCheckResult struct {
	// largest regression that still passes the check, in percent of result A's value
	TolerancePercent float64           `json:"percent"`
	Verdict          RegressionVerdict `json:"verdict"`
	Regressions      []string          `json:"regressions"` // titles of the comparison rows that regressed
	Message          string            `json:"words"`
	HasEnoughRuns    bool              `json:"-"`
}

// RegressionVerdict is the verdict of the regression check.
type RegressionVerdict string

// The possible verdicts of the regression check.
const (
	RegressionCheckNoData RegressionVerdict = "no data"
	RegressionCheckPass   RegressionVerdict = "pass"
	RegressionCheckFail   RegressionVerdict = "fail"
)

// ExitCode returns the process exit code for the regression check (docs/contract.md), or 0 if none was requested.
func (c *Comparison) ExitCode() int {
	const exitOK, exitNoData, exitFailed = 0, 98, 99
	switch {
	case c.RegressionCheck == nil || c.RegressionCheck.Verdict == RegressionCheckPass:
		return exitOK
	case c.RegressionCheck.Verdict == RegressionCheckFail:
		return exitFailed
	}
	return exitNoData
}

// JSONWriter returns the function that writes the output of any form of `kafkasim compare`. Equal values produce
// identical bytes.
func JSONWriter(value any) func(io.Writer) error {
	return func(w io.Writer) error {
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		encoder.SetIndent("", " ")
		return encoder.Encode(value)
	}
}

// Title returns the row's display name: the metric name, followed by the statistic if the metric is
// a distribution.
func (r *Row) Title() string {
	if r.Statistic == "value" {
		return r.Metric
	}
	return r.Metric + " " + r.Statistic
}

// Label returns the title for people, which marks a figure that is not the one of the results' own reports.
func (r *Row) Label() string {
	if r.Estimator == MedianRun {
		return r.Title() + " (median run)"
	}
	return r.Title()
}
