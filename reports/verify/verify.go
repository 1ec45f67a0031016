package verify

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// defaultResamples is the number of resamples of the null distribution of misses. It gives a
// p-value of 1 % a standard error of 0.14 %.
const defaultResamples = 5000

// Compare tests each input's prediction against its measurement, and all inputs pooled. The result
// is deterministic. It returns an error if an input's Sets belong to different scenarios or if a
// scenario appears twice.
func Compare(inputs []Input) (*Verification, error) {
	j, err := newComparison(inputs, defaultResamples)
	if err != nil {
		return nil, err
	}
	return j.buildVerification(defaultResamples), nil
}

// CompareAsGate is like Compare, but the verdict depends only on whether the pooled coverage is at
// least minCoverage, which must be above 0 and at most 0.95. Scenarios and rows that miss are
// reported but do not cause a failure. It is meant as a regression gate, which passes while the
// model is as accurate as before and fails when it gets worse.
func CompareAsGate(inputs []Input, minCoverage float64) (*Verification, error) {
	if !(minCoverage > 0 && minCoverage <= confidence) {
		panic(fmt.Sprintf("verify: a gate at a coverage of %g", minCoverage))
	}
	return compareAsGate(inputs, minCoverage, defaultResamples)
}

func compareAsGate(inputs []Input, minCoverage float64, resamples int) (*Verification, error) {
	j, err := newComparison(inputs, resamples)
	if err != nil {
		return nil, err
	}
	v := j.buildVerification(resamples)
	v.Gate = j.evaluateGate(minCoverage, v.Pooled, resamples)
	v.assignVerdict()
	return v, nil
}

func newComparison(inputs []Input, resamples int) (*comparison, error) {
	var all []*comparedScenario
	for i := range inputs {
		in := &inputs[i]
		if err := in.validate(); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(all, func(s *comparedScenario) bool { return s.in.Measured.Scenario == in.Measured.Scenario }) {
			return nil, fmt.Errorf("the scenario %s is here twice", in.Measured.Scenario)
		}
		all = append(all, newComparedScenario(in, resamples))
	}
	return &comparison{scenarios: all, pooledMissDist: newNullDistribution(alpha, resamples), missDistByMetric: map[string]nullDistribution{}}, nil
}

// A comparedScenario holds the intermediate results for one Input during a comparison.
type comparedScenario struct {
	in               *Input
	rows             []*row
	absent           []UnobservedMetric
	missDist         nullDistribution
	missDistByMetric map[string]nullDistribution
}

func newComparedScenario(in *Input, resamples int) *comparedScenario {
	s := &comparedScenario{in: in}
	s.rows, s.absent = buildRows(in)
	seed := in.Predicted[0].Seed
	var counted []*row
	for _, r := range s.rows {
		r.computeRanks(seed, in.Measured.Scenario)
		r.computeInterval()
		r.computeScores()
		r.computeRankPValue()
		metric, _ := scenario.MetricByName(r.baseName)
		r.decideIfCounted(counted, metric)
		if r.Counted {
			counted = append(counted, r)
		}
	}
	s.rows = append(s.rows, s.lossRows()...)
	s.missDist, s.missDistByMetric = s.sampleNullDistributions(alpha, resamples, seed)
	return s
}

// hasEnoughData reports whether the scenario has enough repetitions and replications for a verdict.
func (s *comparedScenario) hasEnoughData() bool {
	return s.in.Measured.Replications >= minRepetitions &&
		slices.ContainsFunc(s.rows, func(r *row) bool { return r.Counted })
}

// countedRows returns the counted rows that satisfy include, from the scenarios with enough data.
func countedRows(all []*comparedScenario, include func(*row) bool) []*row {
	var rows []*row
	for _, s := range all {
		if !s.hasEnoughData() {
			continue
		}
		for _, r := range s.rows {
			if r.Counted && include(r) {
				rows = append(rows, r)
			}
		}
	}
	return rows
}

// summarize aggregates rows and tests their number of misses against its null distribution.
func summarize(rows []*row, missDist nullDistribution, level float64) Summary {
	s := Summary{Rows: len(rows), Coverage: result.UnknownFigure()}
	var errors, scores, widths []float64
	for _, r := range rows {
		s.Values += r.Values
		s.Covered += r.Covered
		if e := float64(r.RelativeError); !math.IsNaN(e) {
			errors = append(errors, e)
		}
		if r.ReferenceScore > 0 {
			scores = append(scores, float64(r.Score/r.ReferenceScore))
		}
		if !math.IsNaN(r.widthRatio) {
			widths = append(widths, r.widthRatio)
		}
	}
	if s.Values > 0 {
		s.Coverage = result.Figure(float64(s.Covered) / float64(s.Values))
		s.MinCovered = missDist.minCovered(s.Values, level)
	}
	s.P = result.Figure(missDist.pValue(s.Values, s.Values-s.Covered))
	mean := 0.0
	for _, v := range scores {
		mean += v
	}
	s.ScoreRatio = result.Figure(mean / float64(len(scores))) // NaN if there are no scores
	s.RelativeError, s.ScoreMedian, s.WidthRatio = finiteMedian(errors), finiteMedian(scores), finiteMedian(widths)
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

// undisturbedCoverage returns the coverage excluding disturbed repetitions, or nil if none was
// disturbed.
func undisturbedCoverage(all []*comparedScenario) *CoverageCount {
	var share CoverageCount
	disturbed := false
	for _, s := range all {
		for _, r := range countedRows([]*comparedScenario{s}, anyRow) {
			disturbed = disturbed || len(s.in.Disturbed) > 0
			share.add(r, s.in.Disturbed)
		}
	}
	if !disturbed {
		return nil
	}
	return &share
}

// add counts a row's measured and covered values, skipping the excluded repetitions.
func (s *CoverageCount) add(r *row, excluded []Disturbance) {
	for i, v := range r.measured {
		if math.IsNaN(v) || slices.ContainsFunc(excluded, func(d Disturbance) bool { return d.Repetition == i+1 }) {
			continue
		}
		s.Values++
		if float64(r.Low) <= v && v <= float64(r.High) {
			s.Covered++
		}
	}
}
