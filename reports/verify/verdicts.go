package verify

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A comparison holds the intermediate results for all scenarios.
type comparison struct {
	scenarios        []*comparedScenario
	pooledMissDist   nullDistribution
	missDistByMetric map[string]nullDistribution
}

func anyRow(*row) bool { return true }

// buildVerification runs all tests and returns the verdicts for rows, scenarios and the whole.
func (j *comparison) buildVerification(resamples int) *Verification {
	v := &Verification{
		Method:  DefaultMethod(),
		Metrics: []MetricSummary{}, Scenarios: []Scenario{},
	}
	v.Method.Resamples = resamples
	for _, s := range j.scenarios {
		if !s.hasEnoughData() {
			continue
		}
		j.pooledMissDist.add(s.missDist)
		for _, metric := range scenario.Metrics() {
			if missDist, observed := s.missDistByMetric[metric.Name]; observed {
				if _, ok := j.missDistByMetric[metric.Name]; !ok {
					j.missDistByMetric[metric.Name] = newNullDistribution(alpha, resamples)
				}
				j.missDistByMetric[metric.Name].add(missDist)
			}
		}
	}
	j.assignRowVerdicts()
	v.Pooled = summarize(countedRows(j.scenarios, anyRow), j.pooledMissDist, pooledLevel)
	v.Pooled.Undisturbed = undisturbedCoverage(j.scenarios)
	v.Goals = evaluateGoals(&v.Pooled)
	for _, metric := range scenario.Metrics() {
		if missDist, observed := j.missDistByMetric[metric.Name]; observed {
			rows := countedRows(j.scenarios, func(r *row) bool { return r.baseName == metric.Name })
			v.Metrics = append(v.Metrics, MetricSummary{metric.Name, summarize(rows, missDist, pooledLevel)})
		}
	}
	v.Scenarios = j.assignScenarioVerdicts()
	v.Partial = slices.ContainsFunc(v.Scenarios, func(s Scenario) bool { return s.Partial })
	v.Warnings = overrideWarnings(j.scenarios)
	v.assignVerdict()
	return v
}

// DefaultMethod returns the significance levels and minimum sample sizes of the tests.
func DefaultMethod() Method {
	return Method{
		Confidence: confidence, PooledLevel: pooledLevel, ScenarioLevel: scenarioLevel, RowLevel: rowLevel,
		Margin: missMargin, Resamples: defaultResamples, MinRepetitions: minRepetitions, MinReplications: minSamples,
	}
}

// assignRowVerdicts sets the verdict of every row. The family of hypotheses for Holm's correction
// is all rows that users rely on and that do not duplicate another row. The margin is applied last,
// so it can prevent a failure but never cause one.
func (j *comparison) assignRowVerdicts() {
	var family []*row
	for _, s := range j.scenarios {
		for _, r := range s.rows {
			r.AdjustedP = result.UnknownFigure()
			if s.hasEnoughData() && r.isTested() {
				family = append(family, r)
			}
		}
	}
	ps := make([]float64, len(family))
	for i, r := range family {
		ps[i] = float64(r.P)
	}
	for i, adjusted := range stats.HolmAdjust(ps) {
		r := family[i]
		r.AdjustedP = result.Figure(adjusted)
		unlikely := adjusted <= rowLevel
		switch {
		case r.Missed == 0:
			r.Verdict = Pass
		case unlikely:
			r.Verdict = Fail
		default:
			r.Verdict = Inconclusive
		}
		if r.Covered < r.Values || unlikely {
			r.Explanation = r.explain()
		}
	}
}

// isTested reports whether a row belongs to the family of hypotheses: it is counted, or it would
// have been if the measurement had differed from the constant prediction.
func (r *row) isTested() bool {
	return (r.Counted || r.Reason == "certain") && r.Values >= minRepetitions
}

// assignScenarioVerdicts returns the result of every scenario with its verdict.
func (j *comparison) assignScenarioVerdicts() []Scenario {
	out := make([]Scenario, 0, len(j.scenarios))
	var ps []float64
	var judged []int
	for i, s := range j.scenarios {
		out = append(out, s.buildResult())
		if s.hasEnoughData() {
			ps = append(ps, float64(out[i].Summary.P))
			judged = append(judged, i)
		}
	}
	for i, adjusted := range stats.HolmAdjust(ps) {
		o := &out[judged[i]]
		o.AdjustedP = result.Figure(adjusted)
		o.Verdict = Pass
		if adjusted <= scenarioLevel || slices.ContainsFunc(o.Rows, func(r Row) bool { return r.Verdict == Fail }) {
			o.Verdict = Fail
		}
	}
	for i := range out {
		out[i].Explanation = out[i].explain()
	}
	return out
}

// buildResult returns the scenario's result without a verdict.
func (s *comparedScenario) buildResult() Scenario {
	measured, predicted := s.in.Measured, s.in.Predicted
	o := Scenario{
		Name: measured.Scenario, SpecSHA256: measured.SpecSHA256, Verdict: NoData, AdjustedP: result.UnknownFigure(),
		Plane: predicted[0].Plane, Replications: s.in.totalReplications(), ProfileDraws: len(predicted), Repetitions: measured.Replications,
		Partial:   measured.Partial || slices.ContainsFunc(predicted, func(p *result.Set) bool { return p.Partial }),
		Disturbed: s.in.Disturbed, NotObserved: s.absent, Notes: presenceNotes(s.in), Rows: []Row{}, PlotData: newPlotData(s.in),
	}
	for _, r := range s.rows {
		o.Rows = append(o.Rows, r.Row)
	}
	alone := []*comparedScenario{s}
	o.Summary = summarize(countedRows(alone, anyRow), s.missDist, pooledLevel)
	o.Summary.Undisturbed = undisturbedCoverage(alone)
	for _, set := range append([]*result.Set{measured}, predicted...) {
		for _, w := range set.About.Doubts {
			if !slices.Contains(o.Ambiguities, w) {
				o.Ambiguities = append(o.Ambiguities, w)
			}
		}
		for _, w := range set.OtherWarnings() {
			if len(predicted) > 1 && set != measured {
				w = result.TrimRunCount(w) // one draw has too few replications to give a frequency
			}
			w = string(set.Origin) + ": " + w
			if !slices.Contains(o.Warnings, w) {
				o.Warnings = append(o.Warnings, w)
			}
		}
	}
	return o
}

// assignVerdict sets the overall verdict. A failure takes precedence over a scenario without data.
func (v *Verification) assignVerdict() {
	fails := func(s Scenario) bool { return s.Verdict == Fail && v.Gate == nil }
	lacksData := func(s Scenario) bool { return s.Verdict == NoData }
	p := v.Pooled.P
	if v.Gate != nil {
		p = v.Gate.P
	}
	switch {
	case slices.ContainsFunc(v.Scenarios, fails), p.Known() && p <= pooledLevel:
		v.Verdict = Fail
	case len(v.Scenarios) == 0, slices.ContainsFunc(v.Scenarios, lacksData):
		v.Verdict = NoData
	default:
		v.Verdict = Pass
	}
	v.Explanation = v.explain()
}

// evaluateGate tests the pooled coverage against minCoverage. The null distribution is resampled as
// for 95 % coverage, but with a miss rate of 1 − minCoverage.
func (j *comparison) evaluateGate(minCoverage float64, all Summary, resamples int) *Gate {
	missDist := newNullDistribution(1-minCoverage, resamples)
	for _, s := range j.scenarios {
		if s.hasEnoughData() {
			scenarioDist, _ := s.sampleNullDistributions(missDist.missRate, resamples, s.in.Predicted[0].Seed)
			missDist.add(scenarioDist)
		}
	}
	return &Gate{
		Coverage: minCoverage, P: result.Figure(missDist.pValue(all.Values, all.Values-all.Covered)), MinCovered: missDist.minCovered(all.Values, pooledLevel),
	}
}

// evaluateGoals compares the pooled statistics with the targets of the accuracy study.
func evaluateGoals(s *Summary) []Goal {
	return []Goal{
		{"p-value of the coverage being 95 % at least", goalLevel, s.P, s.P > goalLevel},
		{"median relative error of the medians at most", maxRelativeError, s.RelativeError, s.RelativeError <= maxRelativeError},
		{"median width of the intervals over the measured spread at most", maxWidthRatio, s.WidthRatio, s.WidthRatio <= maxWidthRatio},
	}
}
