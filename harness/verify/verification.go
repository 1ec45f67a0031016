package verify

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// A Verification is the result of comparing predictions with measurements. `kafkasim verify --json`
// writes it as JSON.
type Verification struct {
	Version string `json:"version"` // version of kafkasim that produced the verification
	// true if the verification was interrupted before all scenarios and repetitions finished
	Partial     bool     `json:"partial,omitempty"`
	Verdict     Verdict  `json:"verdict"`
	Explanation []string `json:"words"` // sentences that explain the verdict
	// tests whether enough measured values lie in their prediction intervals; if not nil, it alone decides the verdict
	CoverageGate   *CoverageGate  `json:"gate,omitempty"`
	TestParameters TestParameters `json:"method"`
	// interval coverage and prediction errors of all scenarios together
	OverallSummary Summary        `json:"pooled"`
	AccuracyGoals  []AccuracyGoal `json:"goals"` // accuracy targets, and whether these scenarios meet them
	// summary of each metric over all scenarios, in the order of the metric catalog
	Metrics     []MetricSummary  `json:"metrics"`
	Scenarios   []ScenarioResult `json:"scenarios"`
	Series      *Series          `json:"series,omitempty"` // nil unless the suite is scored as a series
	WithMargin  *MarginCoverage  `json:"with_margin,omitempty"`
	Calibration *Calibration     `json:"calibration,omitempty"`
	Environment *Environment     `json:"environment,omitempty"`
	Warnings    []string         `json:"warnings,omitempty"`
}

// A CoverageGate tests whether the prediction intervals of all scenarios together contain a
// required fraction of the measured values. If a verification has a gate, the gate alone decides
// the verdict.
type CoverageGate struct {
	// required fraction of measured values inside their prediction intervals
	MinCoverage float64       `json:"coverage"`
	PValue      result.Figure `json:"p_value"` // p-value of the hypothesis that the required coverage is met
	// number of measured values that must lie inside their prediction intervals to pass
	MinCoveredValues int `json:"least_covered"`
}

// A Verdict is the outcome of testing a prediction.
type Verdict string

// The possible verdicts. Inconclusive applies only to a single metric: a measured value lies
// outside the prediction interval by more than the tolerance, but chance can explain it because so
// many metrics are tested.
const (
	NoData       Verdict = "no data"
	Pass         Verdict = "pass"
	Fail         Verdict = "fail"
	Inconclusive Verdict = "inconclusive"
)

// TestParameters holds the parameters of the statistical tests, which the package comment explains.
type TestParameters struct {
	// probability with which a prediction interval should contain a measured value
	Confidence float64 `json:"confidence"`
	// significance level for the interval coverage of all scenarios together
	PooledSignificanceLevel float64 `json:"pooled_level"`
	// family-wise significance level for the coverage of single scenarios
	ScenarioSignificanceLevel float64 `json:"scenario_level"`
	// family-wise significance level for the rank tests of single metrics
	MetricSignificanceLevel float64 `json:"row_level"`
	// how far a value may lie outside its prediction interval, as a fraction of the nearest bound
	RelativeIntervalTolerance float64 `json:"margin"`
	ResampleCount             int     `json:"resamples"` // number of resamples of the null distribution
	// fewest runs on real Kafka that a scenario needs; with fewer, its verdict is NoData
	MinRepetitions int `json:"least_repetitions"`
	// fewest simulated runs that can give a prediction interval at the confidence level
	MinReplications int `json:"least_replications"`
}

// A Summary holds the prediction interval coverage and the prediction errors of the metrics that
// count towards the verdict.
type Summary struct {
	RowCount             int           `json:"rows"`     // number of metric rows that count towards the verdict
	MeasuredValueCount   int           `json:"values"`   // number of measured values that count towards the verdict
	ValuesInsideInterval int           `json:"covered"`  // number of measured values inside their prediction interval
	IntervalCoverage     result.Figure `json:"coverage"` // fraction of measured values inside their prediction interval
	// PValue is the probability that at least this many measured values lie outside their
	// prediction intervals if the intervals really cover 95 %.
	PValue result.Figure `json:"p_value"`
	// MinCoveredValues is the number of measured values that must lie inside their prediction
	// intervals for the test to pass.
	MinCoveredValues int `json:"least_covered"`
	// RelativeError is the median, over all compared metrics, of the relative error of the
	// predicted median.
	RelativeError result.Figure `json:"median_relative_error"`
	// MeanIntervalScoreRatio is the mean, over all compared metrics, of the prediction interval's
	// score divided by the score of an interval built from the measurements alone (like the mean
	// scaled interval score of the M4 competition). Lower is better. MedianIntervalScoreRatio is
	// the median of these ratios.
	MeanIntervalScoreRatio   result.Figure `json:"score_ratio"`
	MedianIntervalScoreRatio result.Figure `json:"score_ratio_median"`
	// IntervalWidthToSpreadRatio is the median, over all compared metrics, of the prediction
	// interval's width divided by the spread of the measured values. It is null if most metrics
	// have no measured spread.
	IntervalWidthToSpreadRatio result.Figure `json:"width_ratio"`
	// CoverageWithoutDisturbedRuns is the prediction interval coverage without the repetitions that
	// suffered interference on the machine. It is nil if there were no such repetitions.
	CoverageWithoutDisturbedRuns *CoverageCount `json:"undisturbed,omitempty"`
}

// A CoverageCount is a number of measured values and how many of them lie inside their prediction
// intervals.
type CoverageCount struct {
	MeasuredValueCount   int `json:"values"`
	ValuesInsideInterval int `json:"covered"`
}

// An AccuracyGoal is an accuracy target (docs/contract.md) and whether this verification meets it.
type AccuracyGoal struct {
	Name     GoalName      `json:"name"`
	Limit    result.Figure `json:"limit"`
	Observed result.Figure `json:"observed"`
	Met      bool          `json:"met"`
}

// A GoalName identifies an AccuracyGoal. Verifications store it, so its values must never change.
type GoalName string

// The values of GoalName.
const (
	CoverageGoal GoalName = "p-value of the coverage being 95 % at least"
	ErrorGoal    GoalName = "median relative error of the medians at most"
	WidthGoal    GoalName = "median width of the intervals over the measured spread at most"
)

// A MetricSummary summarizes one metric over all scenarios and labels.
type MetricSummary struct {
	Name string `json:"name"`
	Summary
}

// A ScenarioResult is the verification result for one scenario.
type ScenarioResult struct {
	Name       string  `json:"name"`
	SpecSHA256 string  `json:"spec_sha256"`
	Verdict    Verdict `json:"verdict"`
	// sentences that explain which predictions were wrong, and by how much
	Explanation   []string `json:"words"`
	ModelName     string   `json:"plane"` // name of the model that made the prediction
	SimulatedRuns int      `json:"replications"`
	// number of randomly drawn hardware profiles that were simulated
	HardwareProfileCount int                   `json:"profile_draws"`
	MeasuredRuns         int                   `json:"repetitions"`
	Partial              bool                  `json:"partial,omitempty"`
	DisturbedRepetitions []DisturbedRepetition `json:"disturbed,omitempty"`
	Summary              Summary               `json:"summary"`
	// p-value of the interval coverage, Holm-adjusted over scenarios
	AdjustedPValue    result.Figure      `json:"adjusted_p_value"`
	Rows              []MetricRow        `json:"rows"`
	Paths             []PathComparison   `json:"paths,omitempty"`
	UnobservedMetrics []UnobservedMetric `json:"not_observed,omitempty"`
	// ways in which the scenario's input files may have been misread
	InputAmbiguities []string `json:"doubts,omitempty"`
	// notes on metrics and steps of paths that occurred far more often on one side
	Notes []string `json:"notes,omitempty"`
	// warnings from the measurement and the prediction
	Warnings []string `json:"warnings,omitempty"`
	// data for the report's plots; optional
	PlotData *PlotData `json:"picture,omitempty"`

	SmallCopy *SmallCopy `json:"small_copy,omitempty"` // nil unless the scenario is a copy of a larger one

	Facts ScenarioFacts `json:"facts"`
}

// A SmallCopy identifies the scenario for which a smaller one was verified, and lists their differences.
type SmallCopy struct {
	Of         string   `json:"of"`
	SpecSHA256 string   `json:"spec_sha256"` // of the original, with Overrides
	Overrides  []string `json:"overrides,omitempty"`
	Changes    []string `json:"changes"`
}

// Notice states which scenario was checked.
func (c *SmallCopy) Notice() string {
	return "Only a small copy of " + c.Of + " was checked, not the scenario at its full size."
}

// ScenarioFacts records what the sentences of a ScenarioResult state, so that reports need not search them.
type ScenarioFacts struct {
	FailedPredictions []int `json:"failed,omitempty"` // indexes into Explanation of the rows that fail
	// indexes into Warnings of those that DisturbedRepetitions covers
	Disturbances   []int `json:"disturbances,omitempty"`
	HasModelCaveat bool  `json:"model_caveat,omitempty"` // whether one of InputAmbiguities is a limit of the model
}

// An UnobservedMetric is a metric that the prediction, the measurement or both did not observe.
type UnobservedMetric struct {
	Metric      string `json:"metric"`
	MissingFrom string `json:"side"` // results that lack the metric: "predicted", "measured" or "both"
}

// The values of MetricRow.NotCountedReason that code inspects. Verifications store them, so they must
// never change.
const (
	ReasonInformational = "informational" // the metric never decides a verdict
	ReasonCertain       = "certain"       // the prediction is a constant, and the measurement matches it
)

// A MetricRow compares the prediction and the measurement of one statistic of a metric, such as the
// p99 of produce latency. The statistic has one value per run.
type MetricRow struct {
	Metric string `json:"metric"` // metric name, including labels
	// compared statistic: "p50", "p99", "max", "mean", "share" (fraction of runs) or a plain "value"
	Statistic           string  `json:"column"`
	Unit                string  `json:"unit"`
	MetricKind          string  `json:"kind"`
	Verdict             Verdict `json:"verdict"`
	CountsInVerdict     bool    `json:"counted"`
	NotCountedReason    string  `json:"reason,omitempty"` // why the row does not count towards the verdict
	PredictedValueCount int     `json:"observed"`         // number of simulated runs in which the metric had a value

	PredictedMedian result.Figure `json:"predicted_median"`
	IntervalLow     result.Figure `json:"low"` // lower bound of the prediction interval
	IntervalHigh    result.Figure `json:"high"`
	// minimum probability that the prediction interval contains the value of one more run
	GuaranteedCoverage result.Figure `json:"promised"`
	Quantiles          []Quantile    `json:"predicted_quantiles"`

	// value measured in each run on real Kafka; null for a run without a value
	Measured             []result.Figure `json:"measured"`
	MeasuredMedian       result.Figure   `json:"measured_median"`
	MeasuredValueCount   int             `json:"values"` // number of measured values
	ValuesInsideInterval int             `json:"covered"`
	// number of measured values that lie more than 1 % outside the prediction interval
	ValuesOutsideTolerance int `json:"missed"`

	RelativeError result.Figure `json:"relative_error"`
	// mean interval score (Gneiting and Raftery), in the metric's unit
	IntervalScore result.Figure `json:"score"`
	// interval score of a baseline interval that is built from the measurements alone
	ReferenceIntervalScore result.Figure `json:"reference"`
	// prediction interval width divided by the spread of the measured values; null if that is 0
	IntervalWidthToSpreadRatio result.Figure `json:"width_ratio"`
	PValue                     result.Figure `json:"p_value"` // p-value of the rank test on the measured values
	AdjustedPValue             result.Figure `json:"adjusted_p_value"`
	// how the measurement differs from the prediction; "" if they agree
	Explanation string `json:"words,omitempty"`
}

// A Quantile is the value that a fraction P of the predicted samples does not exceed.
type Quantile struct {
	P     float64       `json:"p"`
	Value result.Figure `json:"value"`
}

// A Calibration describes the origin of the hardware profile.
type Calibration struct {
	Profile string `json:"profile"` // name of the hardware profile
	// origin of the profile, such as "measured here" or a file name
	Source string `json:"source"`
	// number of profiles drawn to represent calibration uncertainty
	HardwareProfileCount int `json:"draws"`
	// lines describing the data that the profile was fitted to
	Provenance []string `json:"provenance,omitempty"`
}

// An Environment describes the software on which the measurement ran.
type Environment struct {
	KafkaVersions []string `json:"kafka,omitempty"` // versions of Kafka on which the scenarios were measured
	Image         string   `json:"image,omitempty"` // container image, if one was specified
}

// Exit codes of a verification (docs/contract.md).
const (
	exitPassed       = 0
	exitInconclusive = 98
	exitFailed       = 99
)

// ExitCode returns the process exit code for the verdict.
func (v *Verification) ExitCode() int {
	switch v.Verdict {
	case Pass:
		return exitPassed
	case Fail:
		return exitFailed
	case NoData, Inconclusive:
	}
	return exitInconclusive
}

// Format is the number of the format that WriteJSON writes (CONTRIBUTING.md).
const Format = 2

type verificationFile struct {
	Format int `json:"format"`
	*Verification
}

// WriteJSON writes the verification as JSON. Equal verifications produce identical bytes.
func (v *Verification) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	if err := encoder.Encode(verificationFile{Format, v}); err != nil {
		return fmt.Errorf("writing the verification: %w", err)
	}
	return nil
}

// Read decodes a verification that WriteJSON has written, and upgrades it if its format is lower than Format. It
// ignores unknown keys.
func Read(r io.Reader) (*Verification, error) {
	text, err := io.ReadAll(r)
	if err != nil {
		return nil, fmt.Errorf("reading the verification: %w", err)
	}
	f := verificationFile{Verification: &Verification{}}
	err = json.Unmarshal(text, &f)
	if err == nil {
		err = f.upgrade(text)
	}
	switch {
	case f.Format > Format:
		return nil, diag.NewerFormatError("verification", f.Format, Format)
	case err != nil:
		return nil, fmt.Errorf("this is not a verification: %w", err)
	case f.Verdict == "" || f.TestParameters.Confidence == 0:
		return nil, errors.New("this is not a verification: verdict or method is missing")
	}
	return f.Verification, nil
}
