package compare

import (
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// assignVerdicts runs the significance test of every row, adjusts the p-values and sets each row's
// verdict.
func (p *resultPair) assignVerdicts(rows []*rowWithSamples, alpha float64) {
	var tested []*rowWithSamples
	var pValues []float64
	originals := map[*rowWithSamples]*rowWithSamples{}
	for i, r := range rows {
		r.Verdict = NoData
		r.computeSampleSize()
		if original := r.findRowWithSameTest(rows[:i], tested); original != nil {
			r.DuplicateOf = original.Title()
			originals[r] = original
			continue
		}
		switch {
		case r.areAAndBIdentical():
			r.Verdict = Equal
		case r.SampleSize > 0:
			r.runRankTest()
			tested = append(tested, r)
			pValues = append(pValues, float64(r.PValue))
		}
	}
	for i, adjusted := range stats.HolmAdjustPValues(pValues) {
		tested[i].AdjustedPValue = result.Figure(adjusted)
		tested[i].Verdict = NotSignificant
		if adjusted <= alpha {
			tested[i].Verdict = tested[i].directionalVerdict()
		}
	}
	for _, r := range rows { // Copy verdicts in row order, so that a row is final before its duplicates copy it.
		if original := originals[r]; original != nil {
			r.copySignificanceTestResult(original)
		}
		if r.Verdict == Equal && r.EstimateA.Value != r.EstimateB.Value {
			// Do not show "=" next to different estimates, such as two lower bounds on durability.
			r.Verdict = NotSignificant
		}
	}
}

// adjustForAcksZero changes a loss or durability verdict to Differs if it favors a result whose
// producers use acks=0. Such a result looks better only because it has no acknowledged records to
// lose.
func (p *resultPair) adjustForAcksZero(rows []*rowWithSamples) {
	_, a := p.a.ProducerAckModes()
	_, b := p.b.ProducerAckModes()
	for _, r := range rows {
		switch r.unlabeledMetricName {
		case metricname.RecordsLostAcked, metricname.RecordsTruncated, metricname.DurabilityAcked,
			metricname.DurabilityStored, metricname.DurabilityStoredNines,
			metricname.DurabilityAckedNines, metricname.LossProbability, metricname.LossBoundAcked:
			if (a && r.Verdict == Worse) || (b && r.Verdict == Better) {
				r.Verdict = Differs
			}
		}
	}
}

// findRowWithSameTest returns an earlier row whose significance test also applies to r, or nil if there
// is none. For a durability in nines, this is the row of the underlying ratio. Otherwise, it is a
// tested row with identical values.
func (r *rowWithSamples) findRowWithSameTest(earlier, tested []*rowWithSamples) *rowWithSamples {
	if ratio, isNines := strings.CutSuffix(r.unlabeledMetricName, ".nines"); isNines {
		_, labels := result.SplitMetricName(r.Metric)
		isRatio := func(o *rowWithSamples) bool { return o.Metric == ratio+labels }
		if other, found := lists.Find(earlier, isRatio); found {
			return other
		}
	}
	original, _ := lists.Find(tested, r.isDuplicateOf)
	return original
}

// copySignificanceTestResult copies the p-values and verdict from the row that r duplicates. If the difference
// is significant, the verdict is derived again, because r's metric may improve in the other
// direction.
func (r *rowWithSamples) copySignificanceTestResult(original *rowWithSamples) {
	r.PValue = original.PValue
	r.AdjustedPValue = original.AdjustedPValue
	r.Verdict = original.Verdict
	r.rankShiftFromAToB = original.rankShiftFromAToB
	if r.Verdict == Better || r.Verdict == Worse || r.Verdict == Differs {
		r.Verdict = r.directionalVerdict()
	}
}

// computeSampleSize sets the row's sample size, which is the number of pairs or the size of the
// smaller sample, and the smallest p-value attainable with that size.
func (r *rowWithSamples) computeSampleSize() {
	if r.pairedDifferences != nil {
		r.SampleSize = len(r.pairedDifferences)
		r.minAttainablePValue = stats.MinSignedRankP(len(r.pairedDifferences))
		return
	}
	n := len(result.DropNaN(r.valuesA))
	m := len(result.DropNaN(r.valuesB))
	r.SampleSize = min(n, m)
	r.minAttainablePValue = stats.MinMannWhitneyP(n, m)
}

// runRankTest runs the Wilcoxon signed-rank test on paired results and the Mann-Whitney test
// otherwise. It sets the row's p-value and the direction in which B is shifted.
func (r *rowWithSamples) runRankTest() {
	r.hasSignificanceTest = true
	if r.pairedDifferences != nil {
		t := stats.WilcoxonSignedRank(r.pairedDifferences)
		r.PValue = result.Figure(t.P)
		n := float64(stats.CountFunc(r.pairedDifferences, func(d float64) bool { return d != 0 }))
		r.rankShiftFromAToB = t.Statistic - n*(n+1)/4
		if n == 0 { // Report no difference, because every pair with both values is equal.
			r.PValue = result.Figure(1)
			r.rankShiftFromAToB = 0
		}
		return
	}
	a, b := result.DropNaN(r.valuesA), result.DropNaN(r.valuesB)
	t := stats.MannWhitney(a, b)
	r.PValue = result.Figure(t.P)
	r.rankShiftFromAToB = float64(len(a))*float64(len(b))/2 - t.Statistic
}

// directionalVerdict classifies a significant difference as Better, Worse or Differs. It returns
// Differs if neither higher nor lower values are better for the metric, or if the rank test and the
// estimates disagree on whether B is above A.
func (r *rowWithSamples) directionalVerdict() Verdict {
	improvement := r.rankShiftFromAToB
	switch r.betterDirection {
	case scenario.NoDirection:
		return Differs
	case scenario.LessIsBetter:
		improvement = -improvement
	case scenario.MoreIsBetter:
	}
	if float64(r.Difference)*r.rankShiftFromAToB < 0 || improvement == 0 {
		return Differs
	}
	if improvement > 0 {
		return Better
	}
	return Worse
}

// relativeRegression returns how much worse B is, as a fraction of A. It is 0 if B is not worse,
// and infinite if A had no losses, delay or shortfall at all.
func (r *rowWithSamples) relativeRegression() float64 {
	a, b := float64(r.EstimateA.Value), float64(r.EstimateB.Value)
	worseBy := b - a
	base := a
	if r.betterDirection == scenario.MoreIsBetter {
		worseBy = a - b
		if r.Unit == "ratio" {
			base = 1 - a // For a ratio such as availability, measure the regression against A's shortfall from 100 %.
		}
	}
	switch {
	case !(worseBy > 0): // B is not worse, or the difference is NaN.
		return 0
	case base <= 0:
		return math.Inf(1)
	}
	return worseBy / base
}
