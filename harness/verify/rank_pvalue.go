package verify

import (
	"math"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/models/result"
)

// computeRankPValue sets the p-value of a two-sided test on the ranks of the measured values among
// the predicted values.
func (r *metricRowState) computeRankPValue() {
	n := 0.0
	sum := 0.0
	for _, v := range r.measuredValues {
		if math.IsNaN(v) {
			continue
		}
		below, upTo := countBelowAndUpTo(r.sortedPredictedValues, v)
		level := (float64(below) + float64(upTo-below+1)/2) / float64(len(r.sortedPredictedValues)+1)
		sum += distuv.UnitNormal.Quantile(level)
		n++
	}
	// The n measured runs share one machine and are correlated with coefficient ρ, so their
	// effective number is n/(1+(n−1)ρ).
	effectiveN := n / (1 + float64((n-1)*r.intraclassCorrelation))
	samples := r.effectiveSampleSize()
	z := sum / n * math.Sqrt(effectiveN) / math.Sqrt(1+effectiveN/samples)
	p := 2 * distuv.UnitNormal.CDF(-math.Abs(z))
	r.PValue = result.Figure(min(max(p, 2/binomialCoefficient(samples+effectiveN, effectiveN)), 1))
}

// binomialCoefficient returns the binomial coefficient, generalized to non-integer arguments.
func binomialCoefficient(n, k float64) float64 {
	a, _ := math.Lgamma(n + 1)
	b, _ := math.Lgamma(k + 1)
	c, _ := math.Lgamma(n - k + 1)
	return math.Exp(a - b - c)
}
