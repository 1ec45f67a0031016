package verify

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim/models/result"
)

// A Verification is the result of comparing predictions with measurements. `kafkasim verify --json`
// writes it as JSON.
type Verification struct {
	Version     string          `json:"version"`           // kafkasim version
	Partial     bool            `json:"partial,omitempty"` // interrupted before all scenarios and repetitions finished
	Verdict     Verdict         `json:"verdict"`
	Explanation []string        `json:"words"`          // the verdict in sentences
	Gate        *Gate           `json:"gate,omitempty"` // if not nil, the only test that decides the verdict
	Method      Method          `json:"method"`
	Pooled      Summary         `json:"pooled"`  // summary over all scenarios
	Goals       []Goal          `json:"goals"`   // goals of the accuracy study, evaluated on these scenarios
	Metrics     []MetricSummary `json:"metrics"` // per metric over all scenarios, in catalog order
	Scenarios   []Scenario      `json:"scenarios"`
	Calibration *Calibration    `json:"calibration,omitempty"`
	Environment *Environment    `json:"environment,omitempty"`
	Warnings    []string        `json:"warnings,omitempty"`
}

// A Gate is a test of the pooled coverage against a required minimum. If present, it alone decides
// a verification's verdict.
type Gate struct {
	Coverage   float64       `json:"coverage"`      // required minimum coverage of the intervals
	P          result.Figure `json:"p_value"`       // probability of at least this many misses at the required coverage
	MinCovered int           `json:"least_covered"` // smallest number of covered values that passes
}

// A Verdict is the outcome of testing a prediction.
type Verdict string

// The possible verdicts. Inconclusive applies only to single rows: a value missed by more than the
// margin, but chance can explain it given the number of rows.
const (
	NoData       Verdict = "no data"
	Pass         Verdict = "pass"
	Fail         Verdict = "fail"
	Inconclusive Verdict = "inconclusive"
)

// A Method holds the parameters of the statistical tests, which the package comment explains.
type Method struct {
	Confidence      float64 `json:"confidence"`         // nominal coverage of a prediction interval
	PooledLevel     float64 `json:"pooled_level"`       // significance level for the pooled coverage
	ScenarioLevel   float64 `json:"scenario_level"`     // family-wise significance level for the coverage of single scenarios
	RowLevel        float64 `json:"row_level"`          // family-wise significance level for gross misses of single rows
	Margin          float64 `json:"margin"`             // tolerated distance outside an interval, as a fraction of the nearest bound
	Resamples       int     `json:"resamples"`          // number of resamples of the null distribution
	MinRepetitions  int     `json:"least_repetitions"`  // fewer repetitions give the verdict NoData
	MinReplications int     `json:"least_replications"` // fewer replications cannot guarantee the confidence level
}

// A Summary holds the coverage and error statistics of the counted rows.
type Summary struct {
	Rows     int           `json:"rows"`     // number of counted rows
	Values   int           `json:"values"`   // number of measured values in the counted rows
	Covered  int           `json:"covered"`  // number of values inside their interval
	Coverage result.Figure `json:"coverage"` // Covered / Values
	// P is the probability of at least this many misses if the intervals cover 95 %.
	P result.Figure `json:"p_value"`
	// MinCovered is the smallest number of covered values that passes.
	MinCovered int `json:"least_covered"`
	// RelativeError is the median, over all rows, of the relative error of the predicted median.
	RelativeError result.Figure `json:"median_relative_error"`
	// ScoreRatio is the mean, over all rows, of the interval score divided by the reference score
	// (like the mean scaled interval score of the M4 competition). ScoreMedian is the median of the
	// same ratios.
	ScoreRatio  result.Figure `json:"score_ratio"`
	ScoreMedian result.Figure `json:"score_ratio_median"`
	// WidthRatio is the median, over all rows, of the interval width divided by the measured
	// spread. It is null if most rows have no measured spread.
	WidthRatio result.Figure `json:"width_ratio"`
	// Undisturbed is the coverage excluding disturbed repetitions, or nil if none was disturbed.
	Undisturbed *CoverageCount `json:"undisturbed,omitempty"`
}

// A CoverageCount is a number of measured values and how many of them lie inside their intervals.
type CoverageCount struct {
	Values  int `json:"values"`
	Covered int `json:"covered"`
}

// A Goal is an accuracy target (docs/contract.md) and whether this verification meets it.
type Goal struct {
	Name     string        `json:"name"`
	Limit    result.Figure `json:"limit"`
	Observed result.Figure `json:"observed"`
	Met      bool          `json:"met"`
}

// A MetricSummary summarizes one metric over all scenarios and labels.
type MetricSummary struct {
	Name string `json:"name"`
	Summary
}

// A Scenario is the verification result for one scenario.
type Scenario struct {
	Name         string             `json:"name"`
	SpecSHA256   string             `json:"spec_sha256"`
	Verdict      Verdict            `json:"verdict"`
	Explanation  []string           `json:"words"` // sentences describing what missed, and by how much
	Plane        string             `json:"plane"` // name of the model that made the prediction
	Replications int                `json:"replications"`
	ProfileDraws int                `json:"profile_draws"` // number of hardware profiles drawn for the replications
	Repetitions  int                `json:"repetitions"`
	Partial      bool               `json:"partial,omitempty"`
	Disturbed    []Disturbance      `json:"disturbed,omitempty"`
	Summary      Summary            `json:"summary"`
	AdjustedP    result.Figure      `json:"adjusted_p_value"` // p-value of the coverage, Holm-adjusted over scenarios
	Rows         []Row              `json:"rows"`
	NotObserved  []UnobservedMetric `json:"not_observed,omitempty"`
	Ambiguities  []string           `json:"doubts,omitempty"`   // possible misreadings of the scenario's files (see result.About)
	Notes        []string           `json:"notes,omitempty"`    // metrics that had a value far more often on one side
	Warnings     []string           `json:"warnings,omitempty"` // warnings from the measurement and the prediction
	PlotData     *PlotData          `json:"picture,omitempty"`  // nil in files written by older versions
}

// An UnobservedMetric is a metric that the prediction, the measurement or both did not observe.
type UnobservedMetric struct {
	Metric string `json:"metric"`
	Side   string `json:"side"` // side without observations: "predicted", "measured" or "both"
}

// A Row compares the prediction and the measurement of one statistic that has one value per
// repetition.
type Row struct {
	Metric   string  `json:"metric"` // metric name, including labels
	Column   string  `json:"column"` // "value"; "p50", "p99", "max" or "mean" for a distribution; "share" for a fraction of repetitions
	Unit     string  `json:"unit"`
	Kind     string  `json:"kind"`
	Verdict  Verdict `json:"verdict"`
	Counted  bool    `json:"counted"`
	Reason   string  `json:"reason,omitempty"` // why the row is not counted
	Observed int     `json:"observed"`         // number of replications that had a value

	Median             result.Figure `json:"predicted_median"`
	Low                result.Figure `json:"low"` // lower bound of the prediction interval
	High               result.Figure `json:"high"`
	GuaranteedCoverage result.Figure `json:"promised"` // minimum coverage that the sample size guarantees
	Quantiles          []Quantile    `json:"predicted_quantiles"`

	Measured       []result.Figure `json:"measured"` // one value per repetition; null if not observed
	MeasuredMedian result.Figure   `json:"measured_median"`
	Values         int             `json:"values"` // number of measured values
	Covered        int             `json:"covered"`
	Missed         int             `json:"missed"` // number of values outside the interval by more than Method.Margin

	RelativeError  result.Figure `json:"relative_error"`
	Score          result.Figure `json:"score"`       // mean interval score, in the metric's unit
	ReferenceScore result.Figure `json:"reference"`   // mean interval score of the reference interval
	WidthRatio     result.Figure `json:"width_ratio"` // interval width divided by measured spread; null if the spread is 0
	P              result.Figure `json:"p_value"`     // p-value of the rank test on the measured values
	AdjustedP      result.Figure `json:"adjusted_p_value"`
	Explanation    string        `json:"words,omitempty"` // description of the miss, if any
}

// A Quantile is the value that a fraction P of the predicted samples does not exceed.
type Quantile struct {
	P     float64       `json:"p"`
	Value result.Figure `json:"value"`
}

// A Calibration describes the origin of the hardware profile.
type Calibration struct {
	Profile    string   `json:"profile"`              // name of the hardware profile
	Source     string   `json:"source"`               // origin of the profile, such as "measured here" or a file name
	Draws      int      `json:"draws"`                // number of profiles drawn to represent calibration uncertainty
	Provenance []string `json:"provenance,omitempty"` // lines describing the data that the profile was fitted to
}

// An Environment describes the software on which the measurement ran.
type Environment struct {
	Kafka []string `json:"kafka,omitempty"` // Kafka versions
	Image string   `json:"image,omitempty"` // container image, if one was specified
}

// Exit codes of a verification (docs/contract.md).
const (
	exitDone         = 0
	exitInconclusive = 98
	exitFailed       = 99
)

// ExitCode returns the process exit code for the verdict.
func (v *Verification) ExitCode() int {
	switch v.Verdict {
	case Pass:
		return exitDone
	case Fail:
		return exitFailed
	case NoData, Inconclusive:
	}
	return exitInconclusive
}

// WriteJSON writes the verification as JSON. Equal verifications produce identical bytes.
func (v *Verification) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	if err := encoder.Encode(v); err != nil {
		return fmt.Errorf("writing the verification: %w", err)
	}
	return nil
}

// Read decodes a verification written by WriteJSON. It ignores unknown fields.
func Read(r io.Reader) (*Verification, error) {
	decoder := json.NewDecoder(r)
	var v Verification
	if err := decoder.Decode(&v); err != nil {
		return nil, fmt.Errorf("this is not a verification: %w", err)
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("this is not a verification: something follows after its end")
	}
	if v.Verdict == "" || v.Method.Confidence == 0 {
		return nil, errors.New("this is not a verification: verdict or method is missing")
	}
	return &v, nil
}
