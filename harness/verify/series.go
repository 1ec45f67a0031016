package verify

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/evidence"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Accuracy targets for a series of generated scenarios (docs/real-kafka.md).
const (
	// MinSeriesCoverage is the fraction of the measured values that should lie in their prediction intervals.
	MinSeriesCoverage = 0.9
	// MaxSeriesWidthRatio is how many times as wide as the measured spread a typical interval may be.
	MaxSeriesWidthRatio = maxIntervalWidthToSpreadRatio
	// MaxUnderestimate is how many times the predicted median a measured stall or lag may be.
	MaxUnderestimate = 3.0
)

// A Series summarizes how well the losses, duplicates, stalls and lags of several scenarios were predicted.
// Each repetition contributes one value per metric: the total of a count, or the peak of a stall or lag.
type Series struct {
	Suite         string `json:"suite,omitempty"` // of shipped scenarios, which have no Seed
	Seed          uint64 `json:"seed"`
	ScenarioCount int    `json:"scenarios"` // including those that were not compared

	Total  SeriesCoverage `json:"total"`
	Groups []SeriesGroup  `json:"groups"`

	Misses      []Miss            `json:"misses"` // largest first
	Discarded   []DiscardedRun    `json:"discarded"`
	NotCompared []ScenarioProblem `json:"not_compared"`
	// Flawed lists the warnings of measurements that were disturbed, skipped a fault or ended before recovery.
	Flawed []ScenarioProblem `json:"flawed,omitempty"`

	// Only the suite of losses has the following fields.
	Losses      []LossRun    `json:"losses,omitempty"`
	LossSummary *LossSummary `json:"loss_summary,omitempty"`

	// Only the loaded suite has the following fields.
	Loaded        []LoadedRun    `json:"loaded,omitempty"`
	LoadedSummary *LoadedSummary `json:"loaded_summary,omitempty"`
}

// SeriesCoverage describes the measured values of some metrics and their prediction intervals.
type SeriesCoverage struct {
	All CoverageCount `json:"all"`
	// NonZero leaves out the values that are 0 on real Kafka and in the whole prediction interval.
	NonZero CoverageCount `json:"non_zero"`
	// Undisturbed is NonZero without the disturbed repetitions.
	Undisturbed CoverageCount `json:"undisturbed"`
	// WidthRatio is the median width of the intervals divided by the measured spread, among the intervals that are
	// more than a point. It is null without repetitions.
	WidthRatio result.Figure `json:"width_ratio"`

	widthRatios []float64
}

// A SeriesGroup is the coverage of one kind of metric, such as the losses.
type SeriesGroup struct {
	Name string `json:"name"`
	SeriesCoverage
}

// A Miss is a measured value outside its prediction interval, or a stall or lag above MaxUnderestimate times the
// predicted median.
type Miss struct {
	Scenario   string  `json:"scenario"`
	Repetition int     `json:"repetition"` // from 1
	Metric     string  `json:"metric"`
	Unit       string  `json:"unit"`
	Measured   float64 `json:"measured"`
	Median     float64 `json:"predicted_median"`
	Low        float64 `json:"low"`
	High       float64 `json:"high"`
	// IsInside is true if the interval contains the value, as when a fault hits a coordinator in only some runs.
	IsInside        bool `json:"inside,omitempty"`
	IsUnderestimate bool `json:"underestimate,omitempty"` // a stall or lag above MaxUnderestimate times Median
}

// A DiscardedRun is an attempt at a repetition whose values are not part of the measurement.
type DiscardedRun struct {
	Scenario   string      `json:"scenario"`
	Repetition int         `json:"repetition"` // from 1
	Kind       DiscardKind `json:"kind"`
	Reason     string      `json:"reason"`
}

// A DiscardKind classifies a DiscardedRun. Series store it, so its values must never change.
type DiscardKind string

// The values of DiscardKind.
const (
	RunDisturbed   DiscardKind = "disturbed"
	RunFailed      DiscardKind = "failed"
	RunInterrupted DiscardKind = "interrupted"
)

// A ScenarioProblem is the reason why the measurement or prediction of a scenario is missing or flawed.
type ScenarioProblem struct {
	Scenario string `json:"scenario"`
	Reason   string `json:"reason"`
}

// SetSeries adds the figures of a series, which may be nil. In the loaded suite and that of losses they replace the
// verdict, because one repetition is too few for the tests of the intervals.
func (v *Verification) SetSeries(series *Series) {
	v.Series = series
	switch {
	case series == nil:
	case len(series.Losses) > 0:
		v.judgeLossSuite(series)
	case len(series.Loaded) > 0:
		v.judgeLoadedSuite(series)
	}
}

// ScoreSuite scores the named scenarios of a shipped suite. If it ended early, only the first ones have inputs.
func ScoreSuite(suite string, names []string, inputs []ScenarioInput, discarded []DiscardedRun) *Series {
	s := &Series{
		Suite:         suite,
		ScenarioCount: len(names),
		Misses:        []Miss{},
		Discarded:     append([]DiscardedRun{}, discarded...),
		NotCompared:   []ScenarioProblem{},
	}
	for _, name := range names[len(inputs):] {
		s.NotCompared = append(s.NotCompared, ScenarioProblem{name, "the suite ended early"})
	}
	s.Score(inputs)
	return s
}

// Score sets the coverage and the misses from the scenarios' predictions and measurements. Unlike a verdict, it
// includes the scenarios with a single repetition.
func (s *Series) Score(inputs []ScenarioInput) {
	for _, metrics := range evidence.ScoredMetricGroups {
		group := SeriesGroup{Name: metrics.Name}
		for i := range inputs {
			for _, name := range metrics.Metrics {
				if r := newSeriesRow(&inputs[i], name); r != nil {
					group.add(r, &inputs[i])
					s.Total.add(r, &inputs[i])
					s.Misses = append(s.Misses, r.misses(inputs[i].Measured.Scenario, metrics.IsDelay)...)
				}
			}
		}
		group.WidthRatio = finiteMedian(group.widthRatios)
		s.Groups = append(s.Groups, group)
	}
	s.ListFlawedRuns(inputs)
	s.Total.WidthRatio = finiteMedian(s.Total.widthRatios)
	slices.SortStableFunc(s.Misses, func(a, b Miss) int { return cmp.Compare(b.size(), a.size()) })
}

// ListFlawedRuns sets Flawed.
func (s *Series) ListFlawedRuns(inputs []ScenarioInput) {
	for i := range inputs {
		for _, w := range inputs[i].Measured.Warnings {
			if w.Kind == diag.MeasurementDisturbed || w.Kind == diag.FaultSkipped ||
				w.Kind == diag.ClusterNotRecovered {
				s.Flawed = append(s.Flawed, ScenarioProblem{inputs[i].Measured.Scenario, w.Text})
			}
		}
	}
}

// scoredStatistic returns the name of the total or the peak of a kind of metric.
func scoredStatistic(kind result.Kind) string {
	if kind == result.Distribution {
		return "max"
	}
	return "value"
}

// newSeriesRow compares the total or the peak of a metric. It returns nil if neither side has a value.
func newSeriesRow(in *ScenarioInput, name string) *metricRowState {
	metric, _ := scenario.MetricByName(name)
	column := scoredStatistic(metric.Kind)
	isObserved := false
	r := newMetricRowState(metric, name, column, in, func(set *result.Set) []float64 {
		values := slices.Clone(statisticValuesPerRun(set, name, column))
		for i, v := range values {
			isObserved = isObserved || !math.IsNaN(v)
			if math.IsNaN(v) { // Without this, an event that only one side has, such as a rebalance, would be no miss.
				values[i] = 0
			}
		}
		return values
	})
	if !isObserved || r.PredictedValueCount == 0 || r.MeasuredValueCount == 0 {
		return nil
	}
	r.computeRanks(in.Predicted[0].Seed, in.Measured.Scenario)
	r.computePredictionInterval()
	r.computeScores()
	return r
}

func (c *SeriesCoverage) add(r *metricRowState, in *ScenarioInput) {
	isZero := func(i int) bool { return r.measuredValues[i] == 0 && r.IntervalHigh == 0 }
	c.All.add(r, func(int) bool { return false })
	c.NonZero.add(r, isZero)
	c.Undisturbed.add(r, func(i int) bool { return isZero(i) || in.isDisturbed(i) })
	if !math.IsNaN(r.widthToSpreadRatio) && r.IntervalHigh > r.IntervalLow {
		c.widthRatios = append(c.widthRatios, r.widthToSpreadRatio)
	}
}

func (r *metricRowState) misses(scenarioName string, isDelay bool) (all []Miss) {
	for i, v := range r.measuredValues {
		m := Miss{
			Scenario:        scenarioName,
			Repetition:      i + 1,
			Metric:          r.Title(),
			Unit:            r.Unit,
			Measured:        v,
			Median:          float64(r.PredictedMedian),
			Low:             float64(r.IntervalLow),
			High:            float64(r.IntervalHigh),
			IsInside:        r.intervalContainsExactly(v),
			IsUnderestimate: isDelay && v > MaxUnderestimate*float64(r.PredictedMedian),
		}
		if !math.IsNaN(v) && (!m.IsInside || m.IsUnderestimate) {
			all = append(all, m)
		}
	}
	return all
}

// size returns the factor between the measured value and the interval. Both are raised by a second or by 100
// records, so that the difference between two negligible values ranks low.
func (m *Miss) size() float64 {
	negligible := evidence.Negligible(m.Unit)
	return max(1, (m.Measured+negligible)/(m.High+negligible), (m.Low+negligible)/(m.Measured+negligible))
}

// Describe returns the measured value and its prediction, without the scenario's name.
func (m *Miss) Describe() string {
	return fmt.Sprintf("%s was %s in repetition %d; predicted %s, median %s",
		m.Metric, format.Quantity(m.Measured, m.Unit), m.Repetition,
		format.Range(m.Low, m.High, m.Unit), format.Quantity(m.Median, m.Unit))
}

// Share returns the fraction of the values that lie inside their intervals, or NaN if there are none.
func (c CoverageCount) Share() float64 {
	return float64(c.ValuesInsideInterval) / float64(c.MeasuredValueCount)
}
