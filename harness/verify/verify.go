package verify

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// defaultResampleCount is the number of resamples used to estimate how many measured values fall
// outside their prediction intervals by chance. With this many resamples, a p-value of 1 % has a
// standard error of 0.14 %.
const defaultResampleCount = 5000

// Compare tests whether the simulator's predictions agree with the measurements on real Kafka, for
// each scenario and for all scenarios together. The result is deterministic. It returns an error if
// an input mixes results of different scenarios or if a scenario appears twice.
func Compare(inputs []ScenarioInput) (*Verification, error) {
	c, err := newComparison(inputs, defaultResampleCount)
	if err != nil {
		return nil, err
	}
	return c.buildVerification(defaultResampleCount), nil
}

// CompareWithMinCoverage is like Compare, but the verdict depends on a single test: whether the
// prediction intervals of all scenarios together contain at least the fraction minCoverage of the
// measured values. minCoverage must be above 0 and at most 0.95. Wrong predictions for single
// scenarios or metrics are reported but do not cause a failure. The function is meant as a
// regression gate, which passes while the model is as accurate as before and fails when it gets
// worse.
func CompareWithMinCoverage(inputs []ScenarioInput, minCoverage float64) (*Verification, error) {
	if !(minCoverage > 0 && minCoverage <= confidenceLevel) {
		panic(fmt.Sprintf("verify: a gate at a coverage of %g", minCoverage))
	}
	return compareWithMinCoverage(inputs, minCoverage, defaultResampleCount)
}

func compareWithMinCoverage(inputs []ScenarioInput, minCoverage float64, resamples int) (*Verification, error) {
	c, err := newComparison(inputs, resamples)
	if err != nil {
		return nil, err
	}
	v := c.buildVerification(resamples)
	v.CoverageGate = c.evaluateCoverageGate(minCoverage, v.OverallSummary, resamples)
	v.assignVerdict()
	return v, nil
}

func newComparison(inputs []ScenarioInput, resamples int) (*comparison, error) {
	var all []*comparedScenario
	for i := range inputs {
		in := &inputs[i]
		if err := in.validate(); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(all, func(s *comparedScenario) bool {
			return s.input.Measured.Scenario == in.Measured.Scenario
		}) {
			return nil, fmt.Errorf("scenario %s appears twice", in.Measured.Scenario)
		}
		all = append(all, newComparedScenario(in, resamples))
	}
	return &comparison{
		scenarios:                all,
		pooledNullDistribution:   newNullDistribution(alpha, resamples),
		nullDistributionByMetric: map[string]nullDistribution{},
	}, nil
}

// A comparedScenario holds the intermediate results of comparing one scenario's prediction with its
// measurement.
type comparedScenario struct {
	input                    *ScenarioInput
	rows                     []*metricRowState
	unobservedMetrics        []UnobservedMetric
	coverageNullDistribution nullDistribution
	nullDistributionByMetric map[string]nullDistribution
}

func newComparedScenario(in *ScenarioInput, resamples int) *comparedScenario {
	s := &comparedScenario{input: in}
	s.rows, s.unobservedMetrics = buildMetricRows(in)
	seed := in.Predicted[0].Seed
	var counted []*metricRowState
	for _, r := range s.rows {
		r.computeRanks(seed, in.Measured.Scenario)
		r.computePredictionInterval()
		r.computeScores()
		r.computeRankPValue()
		metric, _ := scenario.MetricByName(r.baseMetricName)
		r.markCountedInVerdict(counted, metric)
		if r.CountsInVerdict {
			counted = append(counted, r)
		}
	}
	s.rows = append(s.rows, s.lossProbabilityRows()...)
	s.coverageNullDistribution, s.nullDistributionByMetric = s.sampleNullDistributions(alpha, resamples, seed)
	return s
}

// hasEnoughData reports whether the scenario has enough measured repetitions and simulated runs for
// a verdict.
func (s *comparedScenario) hasEnoughData() bool {
	return s.input.Measured.Replications >= minRepetitions &&
		slices.ContainsFunc(s.rows, func(r *metricRowState) bool { return r.CountsInVerdict })
}

// rowsCountedInVerdict returns the metric rows that count towards the verdict and for which include
// returns true. It skips scenarios without enough data.
func rowsCountedInVerdict(all []*comparedScenario, include func(*metricRowState) bool) []*metricRowState {
	var rows []*metricRowState
	for _, s := range all {
		if !s.hasEnoughData() {
			continue
		}
		for _, r := range s.rows {
			if r.CountsInVerdict && include(r) {
				rows = append(rows, r)
			}
		}
	}
	return rows
}

// summarizeCoverageAndErrors returns the combined coverage and error statistics of the metric rows.
// It also tests whether more measured values lie outside their prediction intervals than chance
// explains.
func summarizeCoverageAndErrors(rows []*metricRowState, nullDist nullDistribution) Summary {
	s := Summary{RowCount: len(rows), IntervalCoverage: result.UnknownFigure()}
	var errors, scores, widths []float64
	for _, r := range rows {
		s.MeasuredValueCount += r.MeasuredValueCount
		s.ValuesInsideInterval += r.ValuesInsideInterval
		if e := float64(r.RelativeError); !math.IsNaN(e) {
			errors = append(errors, e)
		}
		if r.ReferenceIntervalScore > 0 {
			scores = append(scores, float64(r.IntervalScore/r.ReferenceIntervalScore))
		}
		if !math.IsNaN(r.widthToSpreadRatio) {
			widths = append(widths, r.widthToSpreadRatio)
		}
	}
	if s.MeasuredValueCount > 0 {
		s.IntervalCoverage = result.Figure(float64(s.ValuesInsideInterval) / float64(s.MeasuredValueCount))
		s.MinCoveredValues = nullDist.minCoveredValuesToPass(s.MeasuredValueCount, pooledSignificanceLevel)
	}
	s.PValue = result.Figure(nullDist.pValue(s.MeasuredValueCount, s.MeasuredValueCount-s.ValuesInsideInterval))
	// The mean is 0/0, which is NaN, if there are no scores.
	s.MeanIntervalScoreRatio = result.Figure(stats.Mean(scores))
	s.RelativeError = finiteMedian(errors)
	s.MedianIntervalScoreRatio = finiteMedian(scores)
	s.IntervalWidthToSpreadRatio = finiteMedian(widths)
	return s
}

// finiteMedian returns the median of values, or NaN if values is empty or the median is infinite.
func finiteMedian(values []float64) result.Figure {
	slices.Sort(values)
	m := stats.Median(values)
	if math.IsInf(m, 0) {
		return result.UnknownFigure()
	}
	return result.Figure(m)
}

// coverageWithoutDisturbedRuns counts the measured values inside their prediction intervals,
// leaving out repetitions that suffered interference on the machine. It returns nil if there were
// no such repetitions.
func coverageWithoutDisturbedRuns(all []*comparedScenario) *CoverageCount {
	var count CoverageCount
	disturbed := false
	for _, s := range all {
		for _, r := range rowsCountedInVerdict([]*comparedScenario{s}, includeAllRows) {
			disturbed = disturbed || len(s.input.DisturbedRepetitions) > 0
			count.add(r, s.input.isDisturbed)
		}
	}
	if !disturbed {
		return nil
	}
	return &count
}

// isDisturbed reports whether the repetition with index i suffered interference on the machine.
func (in *ScenarioInput) isDisturbed(i int) bool {
	return slices.ContainsFunc(in.DisturbedRepetitions, func(d DisturbedRepetition) bool { return d.Repetition == i+1 })
}

// add counts the measured values of r, and how many of them lie inside the prediction interval.
// isExcluded receives the index of a repetition.
func (c *CoverageCount) add(r *metricRowState, isExcluded func(i int) bool) {
	for i, v := range r.measuredValues {
		if math.IsNaN(v) || isExcluded(i) {
			continue
		}
		c.MeasuredValueCount++
		if r.intervalContainsExactly(v) {
			c.ValuesInsideInterval++
		}
	}
}
