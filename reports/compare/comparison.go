package compare

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim/models/result"
)

// A Comparison is the outcome of comparing result B with result A. `kafkasim compare --json` writes
// it as JSON.
type Comparison struct {
	Version          string          `json:"version"` // kafkasim version that made the comparison
	A                Side            `json:"a"`
	B                Side            `json:"b"`
	Paired           bool            `json:"paired"`   // corresponding replications share their random numbers
	IsSameRun        bool            `json:"same_run"` // A and B come from identical runs
	Methodology      []string        `json:"design"`   // sentences describing how A and B were compared
	Alpha            float64         `json:"alpha"`
	TestedRows       int             `json:"tested"` // number of tests for which p-values are adjusted
	Rows             []Row           `json:"rows"`
	GeometricMeans   []GeometricMean `json:"geometric_means"`
	Skipped          []SkippedMetric `json:"absent,omitempty"`
	Gate             *GateResult     `json:"gate,omitempty"` // nil unless a regression check was requested
	Warnings         []string        `json:"warnings"`
	ScenarioWarnings []string        `json:"doubts,omitempty"` // warnings about either scenario, from result.About
}

// A Side describes one of the two compared results.
type Side struct {
	Scenario     string         `json:"scenario"`
	Source       string         `json:"source,omitempty"`  // file or scenario name given by the user
	Overrides    []string       `json:"changes,omitempty"` // --set overrides applied to this result
	Origin       string         `json:"origin"`
	Model        string         `json:"plane"`
	Replications int            `json:"replications"`
	Partial      bool           `json:"partial,omitempty"`
	Seed         uint64         `json:"seed"`
	SpecSHA256   string         `json:"spec_sha256"`
	Version      string         `json:"version"` // kafkasim version that produced the result
	Alerts       []result.Alert `json:"alerts,omitempty"`

	About *result.About `json:"-"` // scenario summary, used for text output
}

// Verdict is the outcome of comparing one row.
type Verdict string

// The possible verdicts of a row.
const (
	NoData         Verdict = "no data" // no pair of values, or one result has no observations
	Equal          Verdict = "="       // identical in every replication
	NotSignificant Verdict = "~"       // no significant difference
	Better         Verdict = "better"
	Worse          Verdict = "worse"
	Differs        Verdict = "differs" // significantly different, but neither better nor worse
)

// A Row compares one statistic of one metric, taken per replication, between A and B.
type Row struct {
	Metric          string   `json:"metric"` // metric name, including labels
	Column          string   `json:"column"` // "value", or "p50", "p99", "max" or "mean" for a distribution
	Group           string   `json:"group"`  // heading under which the row is shown
	Unit            string   `json:"unit"`
	Kind            string   `json:"kind"`
	BetterDirection string   `json:"better"` // "less" or "more" is better; "" if neither
	Estimator       string   `json:"centre"` // statistic in A and B: "median", "mean" or "pooled"
	A               Estimate `json:"a"`
	B               Estimate `json:"b"`
	Verdict         Verdict  `json:"verdict"`
	// Difference is B's estimate minus A's, in the row's unit. RelativeChange is the difference
	// divided by A's estimate. It is set only if both estimates are positive and the unit is
	// neither a ratio nor nines.
	Difference     result.Figure `json:"difference"`
	RelativeChange result.Figure `json:"relative"`
	// PairedDifference is the median or mean difference between corresponding replications. It is
	// nil if the results are not paired.
	PairedDifference *Estimate `json:"pair_difference,omitempty"`

	SampleSize     int           `json:"n"` // number of pairs, or size of the smaller unpaired sample
	PValue         result.Figure `json:"p_value"`
	AdjustedPValue result.Figure `json:"adjusted_p_value"`
	DuplicateOf    string        `json:"same_as,omitempty"` // title of an earlier row with the same values or ranks
	IsRegression   bool          `json:"regression,omitempty"`
}

// An Estimate is a median, mean or pooled value with its 95 % confidence interval, in base units.
type Estimate struct {
	Value        result.Figure `json:"value"`
	Low          result.Figure `json:"low"`  // lower end of the interval; null if unknown
	High         result.Figure `json:"high"` // upper end of the interval; null if unknown
	IsBound      bool          `json:"bound,omitempty"`
	ObservedRuns int           `json:"observed"` // replications in which the metric had a value
}

// A GeometricMean is the geometric mean of B/A over the rows of one group for which lower is
// better.
type GeometricMean struct {
	Group        string        `json:"group"`
	Ratio        result.Figure `json:"ratio"`
	IncludedRows int           `json:"rows"` // rows in which both A and B are positive
	TotalRows    int           `json:"of"`
}

// A SkippedMetric is a metric that could not be compared, with the reason.
type SkippedMetric struct {
	Metric string `json:"metric"`
	Reason string `json:"reason"`
}

// A GateResult is the outcome of the --fail-on-regression check.
type GateResult struct {
	TolerancePercent float64     `json:"percent"` // largest regression that still passes
	Verdict          GateVerdict `json:"verdict"`
	Regressions      []string    `json:"regressions"` // titles of the rows that regressed
	Message          string      `json:"words"`
}

// GateVerdict is the verdict of the regression check.
type GateVerdict string

// The possible verdicts of the regression check.
const (
	GateNoData GateVerdict = "no data"
	GatePass   GateVerdict = "pass"
	GateFail   GateVerdict = "fail"
)

// Exit codes of `kafkasim compare` (docs/contract.md).
const (
	exitOK     = 0
	exitNoData = 98
	exitFailed = 99
)

// ExitCode returns the process exit code for the regression check, or 0 if no check was requested.
func (c *Comparison) ExitCode() int {
	if c.Gate == nil {
		return exitOK
	}
	switch c.Gate.Verdict {
	case GatePass:
		return exitOK
	case GateFail:
		return exitFailed
	case GateNoData:
	}
	return exitNoData
}

// WriteJSON writes the comparison as JSON. Equal comparisons produce identical bytes.
func (c *Comparison) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	if err := encoder.Encode(c); err != nil {
		return fmt.Errorf("writing the comparison: %w", err)
	}
	return nil
}

// Title returns the row's display name: the metric name, followed by the statistic if the metric is
// a distribution.
func (r *Row) Title() string {
	if r.Column == "value" {
		return r.Metric
	}
	return r.Metric + " " + r.Column
}
