package verify

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// resamples is how often the law of misses is drawn: P of 1 % is then known to
// 0.14 %.
const resamples = 5000

// Compare holds every input's prediction against its measurement, and all of
// them together. Equal inputs give equal results. It returns an error if the
// Sets of an input are not of one scenario, or if a scenario comes twice.
func Compare(inputs []Input) (*Verification, error) {
	j, err := compareWith(inputs, resamples)
	if err != nil {
		return nil, err
	}
	return j.verification(resamples), nil
}

// AsGate is Compare, but judged by everything together alone: whether intervals
// cover at least this share of what is measured, above 0 and at most 0.95. A scenario or
// a row that misses is told and fails nothing. It is the verdict of a gate, which has to
// hold for a model that is as right as it was, and to fail for one that is not.
func AsGate(inputs []Input, covered float64) (*Verification, error) {
	if !(covered > 0 && covered <= confidence) {
		panic(fmt.Sprintf("compare: a gate at a coverage of %g", covered))
	}
	return asGate(inputs, covered, resamples)
}

func asGate(inputs []Input, covered float64, resamples int) (*Verification, error) {
	j, err := compareWith(inputs, resamples)
	if err != nil {
		return nil, err
	}
	v := j.verification(resamples)
	v.Gate = j.gate(covered, v.Pooled, resamples)
	v.judge()
	return v, nil
}

func compareWith(inputs []Input, resamples int) (*judgement, error) {
	var all []*comparedScenario
	for i := range inputs {
		in := &inputs[i]
		if err := in.check(); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(all, func(s *comparedScenario) bool { return s.in.Measured.Scenario == in.Measured.Scenario }) {
			return nil, fmt.Errorf("the scenario %s is here twice", in.Measured.Scenario)
		}
		all = append(all, newScenario(in, resamples))
	}
	return &judgement{scenarios: all, pooled: newNull(alpha, resamples), metrics: map[string]null{}}, nil
}

// A comparedScenario is one input while it is being compared.
type comparedScenario struct {
	in       *Input
	rows     []*row
	absent   []Absence
	law      null
	byMetric map[string]null
}

func newScenario(in *Input, resamples int) *comparedScenario {
	s := &comparedScenario{in: in}
	s.rows, s.absent = gather(in)
	seed := in.Predicted[0].Seed
	var counted []*row
	for _, r := range s.rows {
		r.rank(seed, in.Measured.Scenario)
		r.predict()
		r.score()
		r.test()
		known, _ := scenario.MetricByName(r.base)
		r.place(counted, known)
		if r.Counted {
			counted = append(counted, r)
		}
	}
	s.rows = append(s.rows, s.lossRows()...)
	s.law, s.byMetric = s.nulls(alpha, resamples, seed)
	return s
}

// enough reports whether there are repetitions and replications to judge by.
func (s *comparedScenario) enough() bool {
	return s.in.Measured.Replications >= leastRepetitions &&
		slices.ContainsFunc(s.rows, func(r *row) bool { return r.Counted })
}

// counted are the rows that count, of those scenarios that can be judged.
func counted(all []*comparedScenario, which func(*row) bool) []*row {
	var rows []*row
	for _, s := range all {
		if !s.enough() {
			continue
		}
		for _, r := range s.rows {
			if r.Counted && which(r) {
				rows = append(rows, r)
			}
		}
	}
	return rows
}

// summarize sums rows up against the law of their misses.
func summarize(rows []*row, law null, level float64) Summary {
	s := Summary{Rows: len(rows), Share: result.NoFigure()}
	var errors, scores, widths []float64
	for _, r := range rows {
		s.Values += r.Values
		s.Covered += r.Covered
		if e := float64(r.RelativeError); !math.IsNaN(e) {
			errors = append(errors, e)
		}
		if r.Reference > 0 {
			scores = append(scores, float64(r.Score/r.Reference))
		}
		if !math.IsNaN(r.width) {
			widths = append(widths, r.width)
		}
	}
	if s.Values > 0 {
		s.Share = result.Figure(float64(s.Covered) / float64(s.Values))
		s.LeastCovered = law.leastCovered(s.Values, level)
	}
	s.P = result.Figure(law.p(s.Values, s.Values-s.Covered))
	mean := 0.0
	for _, v := range scores {
		mean += v
	}
	s.ScoreRatio = result.Figure(mean / float64(len(scores))) // NaN of none
	s.RelativeError, s.ScoreMedian, s.WidthRatio = finiteMedian(errors), finiteMedian(scores), finiteMedian(widths)
	return s
}

// finiteMedian is the median, NaN of nothing and where it is infinite.
func finiteMedian(values []float64) result.Figure {
	slices.Sort(values)
	m := stats.Median(values)
	if math.IsInf(m, 0) {
		return result.NoFigure()
	}
	return result.Figure(m)
}

// undisturbed is the coverage without disturbed repetitions, nil if none is.
func undisturbed(all []*comparedScenario) *Share {
	var share Share
	disturbed := false
	for _, s := range all {
		for _, r := range counted([]*comparedScenario{s}, every) {
			disturbed = disturbed || len(s.in.Disturbed) > 0
			share.add(r, s.in.Disturbed)
		}
	}
	if !disturbed {
		return nil
	}
	return &share
}

// add counts a row's values but for those of the repetitions that are left out.
func (s *Share) add(r *row, without []Disturbance) {
	for i, v := range r.measured {
		if math.IsNaN(v) || slices.ContainsFunc(without, func(d Disturbance) bool { return d.Repetition == i+1 }) {
			continue
		}
		s.Values++
		if float64(r.Low) <= v && v <= float64(r.High) {
			s.Covered++
		}
	}
}
