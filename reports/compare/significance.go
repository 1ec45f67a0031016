package compare

import (
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// assignVerdicts runs the significance test of every row, adjusts the p-values and sets each row's
// verdict.
func (p *resultPair) assignVerdicts(rows []*workingRow, alpha float64) {
	var tested []*workingRow
	var pValues []float64
	originals := map[*workingRow]*workingRow{}
	for i, r := range rows {
		r.Verdict = NoData
		r.computeSampleSize()
		if original := r.findDuplicate(rows[:i], tested); original != nil {
			r.DuplicateOf, originals[r] = original.Title(), original
			continue
		}
		switch {
		case r.hasEqualSides():
			r.Verdict = Equal
		case r.SampleSize > 0:
			r.runRankTest()
			tested, pValues = append(tested, r), append(pValues, float64(r.PValue))
		}
	}
	for i, adjusted := range stats.HolmAdjust(pValues) {
		tested[i].AdjustedPValue = toFigure(adjusted)
		tested[i].setVerdict(alpha)
	}
	for _, r := range rows { // in order, because an original precedes its duplicates
		if original := originals[r]; original != nil {
			r.copyTestResult(original)
		}
		if r.Verdict == Equal && r.A.Value != r.B.Value {
			r.Verdict = NotSignificant // nines: neither side lost records, but their bounds differ
		}
	}
}

// adjustForAcksZero changes a loss or durability verdict to Differs if it favors a result whose
// producers use acks=0. Such a result looks better only because it has no acknowledged records to
// lose.
func (p *resultPair) adjustForAcksZero(rows []*workingRow) {
	_, a := p.a.AckModes()
	_, b := p.b.AckModes()
	for _, r := range rows {
		switch r.baseName {
		case "records.lost.acked", "records.truncated", "durability.acked", "durability.acked.nines", "loss.probability", "loss.bound.acked":
			if a && r.Verdict == Worse || b && r.Verdict == Better {
				r.Verdict = Differs
			}
		}
	}
}

// findDuplicate returns the earlier row whose test also applies to r: the ratio from which a nines
// metric is derived, or a tested row with identical values. It returns nil if there is none.
func (r *workingRow) findDuplicate(earlier, tested []*workingRow) *workingRow {
	if ratio, isNines := cutNinesSuffix(r.baseName); isNines {
		_, labels := result.SplitName(r.Metric)
		for _, other := range earlier {
			if other.Metric == ratio+labels {
				return other
			}
		}
	}
	for _, other := range tested {
		if r.isDuplicateOf(other) {
			return other
		}
	}
	return nil
}

// copyTestResult copies the p-values and verdict from the row that r duplicates. A significant
// verdict is then re-derived for r's own metric.
func (r *workingRow) copyTestResult(original *workingRow) {
	r.PValue, r.AdjustedPValue, r.Verdict, r.rankShift = original.PValue, original.AdjustedPValue, original.Verdict, original.rankShift
	if r.Verdict == Better || r.Verdict == Worse || r.Verdict == Differs {
		r.Verdict = r.directionalVerdict()
	}
}

// computeSampleSize sets the row's sample size, which is the number of pairs or the size of the
// smaller sample, and the smallest p-value attainable with that size.
func (r *workingRow) computeSampleSize() {
	if r.differences != nil {
		r.SampleSize, r.minPValue = len(r.differences), stats.MinSignedRankP(len(r.differences))
		return
	}
	n, m := len(result.DropNaN(r.a)), len(result.DropNaN(r.b))
	r.SampleSize, r.minPValue = min(n, m), stats.MinMannWhitneyP(n, m)
}

// runRankTest runs the Wilcoxon signed-rank test on paired results and the Mann-Whitney test
// otherwise. It sets the row's p-value and the direction in which B is shifted.
func (r *workingRow) runRankTest() {
	r.tested = true
	if r.differences != nil {
		t := stats.SignedRank(r.differences)
		r.PValue = toFigure(t.P)
		n := 0.0
		for _, d := range r.differences {
			if d != 0 {
				n++
			}
		}
		r.rankShift = t.Statistic - n*(n+1)/4
		if n == 0 { // all observed pairs are equal, but some values are missing
			r.PValue, r.rankShift = toFigure(1), 0
		}
		return
	}
	a, b := result.DropNaN(r.a), result.DropNaN(r.b)
	t := stats.MannWhitney(a, b)
	r.PValue = toFigure(t.P)
	r.rankShift = float64(len(a))*float64(len(b))/2 - t.Statistic
}

// setVerdict sets the row's verdict from its adjusted p-value at significance level alpha.
func (r *workingRow) setVerdict(alpha float64) {
	if float64(r.AdjustedPValue) > alpha {
		r.Verdict = NotSignificant
		return
	}
	r.Verdict = r.directionalVerdict()
}

// directionalVerdict classifies a significant difference as Better, Worse or Differs. It returns
// Differs if the metric has no preferred direction, or if the ranks and the estimates move in
// opposite directions.
func (r *workingRow) directionalVerdict() Verdict {
	improvement := r.rankShift
	switch r.direction {
	case scenario.NoDirection:
		return Differs
	case scenario.LessIsBetter:
		improvement = -improvement
	case scenario.MoreIsBetter:
	}
	if float64(r.Difference)*r.rankShift < 0 || improvement == 0 {
		return Differs
	}
	if improvement > 0 {
		return Better
	}
	return Worse
}

// relativeRegression returns how much worse B is, as a fraction of A. It is 0 if B is not worse,
// and infinite if A had no losses, delay or shortfall at all.
func (r *workingRow) relativeRegression() float64 {
	a, b := float64(r.A.Value), float64(r.B.Value)
	worseBy, base := b-a, a
	if r.direction == scenario.MoreIsBetter {
		worseBy = a - b
		if r.Unit == "ratio" {
			base = 1 - a // relative to the shortfall from 100 %
		}
	}
	switch {
	case !(worseBy > 0): // also true for NaN
		return 0
	case base <= 0:
		return math.Inf(1)
	}
	return worseBy / base
}
