package stats

import (
	"fmt"
	"math"

	"gonum.org/v1/gonum/stat/distuv"
)

// MinRunsWithoutViolation is the number of runs in which an objective must hold to rule out, at 95 % confidence, that
// it is violated in more than 1 run in 10. It is the smallest n with 0.9ⁿ ≤ 0.05.
const MinRunsWithoutViolation = 29

// An Interval is a confidence interval that includes its endpoints. An endpoint that the data
// cannot bound is infinite.
type Interval struct{ Low, High float64 }

// UnboundedInterval returns (−Inf, +Inf), the interval for no data or a single value.
func UnboundedInterval() Interval { return Interval{math.Inf(-1), math.Inf(1)} }

// Contains reports whether v lies in the interval. It returns false for NaN.
func (i Interval) Contains(v float64) bool { return i.Low <= v && v <= i.High }

// tailProbability returns the probability outside each end of a two-sided interval. It panics
// unless confidence is in (0, 1).
func tailProbability(confidence float64) float64 {
	if !(confidence > 0 && confidence < 1) {
		panic(fmt.Sprintf("stats: a confidence must lie in (0, 1), got %g", confidence))
	}
	return (1 - confidence) / 2
}

// StudentTCriticalValue returns the value that Student's t-distribution with nu degrees of freedom
// exceeds with probability p.
func StudentTCriticalValue(nu int, p float64) float64 {
	return -distuv.StudentsT{Mu: 0, Sigma: 1, Nu: float64(nu)}.Quantile(p)
}

// An IntervalCalculator computes Student's t confidence intervals and caches the critical values,
// which are by far the most expensive part. Use it to compute many intervals from samples of
// similar size.
type IntervalCalculator struct {
	tailProb                        float64
	criticalValueByDegreesOfFreedom map[int]float64 // cached critical values of Student's t for tailProb
}

func (c *IntervalCalculator) intervalHalfWidth(n int, p, standardError float64) float64 {
	if c.criticalValueByDegreesOfFreedom == nil || c.tailProb != p {
		*c = IntervalCalculator{p, map[int]float64{}}
	}
	critical, ok := c.criticalValueByDegreesOfFreedom[n-1]
	if !ok {
		critical = StudentTCriticalValue(n-1, p)
		c.criticalValueByDegreesOfFreedom[n-1] = critical
	}
	return critical * standardError
}

// MeanInterval returns a confidence interval for the mean of independent values, using Student's t
// with n−1 degrees of freedom. It is exact for a normal distribution, and a good approximation for
// others if there are a few dozen values and the tails are not heavy. With fewer than two values
// the error cannot be estimated, and the interval is unbounded. Equal values yield an interval of
// zero width.
func MeanInterval(values []float64, confidence float64) Interval {
	return new(IntervalCalculator).MeanInterval(values, confidence)
}

// MeanInterval is like the package-level MeanInterval, but reuses cached critical values.
func (c *IntervalCalculator) MeanInterval(values []float64, confidence float64) Interval {
	p := tailProbability(confidence)
	if len(values) < 2 {
		return UnboundedInterval()
	}
	m := Mean(values)
	squares := 0.0
	for _, v := range values {
		squares += float64((v - m) * (v - m))
	}
	if squares == 0 { // Skip the expensive t critical value if all values are equal, which is common for counts.
		return Interval{m, m}
	}
	n := float64(len(values))
	halfWidth := c.intervalHalfWidth(len(values), p, math.Sqrt(squares/(n-1)/n))
	return Interval{m - halfWidth, m + halfWidth}
}

// RatioInterval returns a confidence interval for Σ numerators / Σ denominators, where each pair is
// observed in one replication. It treats the residuals numerator − ratio × denominator as having
// mean 0 (the delta method), and uses Student's t with n−1 degrees of freedom. The pairs must be
// independent. It panics if the lengths differ.
//
// The interval is unbounded if there are fewer than two pairs or the denominators sum to 0. It is
// not clamped to [0, 1]. If all residuals are 0, as for a loss that never occurred, the interval
// has zero width and is uninformative; see ZeroEventUpperBound.
//
// Source: Cochran, Sampling Techniques, 3rd edition (1977), section 6.4.
func RatioInterval(numerators, denominators []float64, confidence float64) Interval {
	return new(IntervalCalculator).RatioInterval(numerators, denominators, confidence)
}

// RatioInterval is like the package-level RatioInterval, but reuses cached critical values.
func (c *IntervalCalculator) RatioInterval(numerators, denominators []float64, confidence float64) Interval {
	if len(numerators) != len(denominators) {
		panic(fmt.Sprintf("stats: RatioInterval of %d numerators and %d denominators",
			len(numerators), len(denominators)))
	}
	p := tailProbability(confidence)
	n := float64(len(numerators))
	meanDenominator := Mean(denominators)
	if n < 2 || meanDenominator == 0 {
		return UnboundedInterval()
	}
	ratio := Mean(numerators) / meanDenominator
	squares := 0.0
	for i := range numerators {
		residual := numerators[i] - float64(ratio*denominators[i])
		squares += float64(residual * residual)
	}
	if squares == 0 {
		return Interval{ratio, ratio}
	}
	halfWidth := c.intervalHalfWidth(len(numerators), p, math.Sqrt(squares/(n-1)/n)) / math.Abs(meanDenominator)
	return Interval{ratio - halfWidth, ratio + halfWidth}
}

// checkSuccessesWithinTrials panics unless 0 <= successes <= trials.
func checkSuccessesWithinTrials(successes, trials int) {
	if successes < 0 || successes > trials {
		panic(fmt.Sprintf("stats: %d successes of %d trials", successes, trials))
	}
}

// ClopperPearsonInterval returns a confidence interval for a probability, given the number of
// successes in independent trials. Its coverage is at least confidence for any true probability.
// Each endpoint is the probability at which at least (or at most) that many successes have
// probability (1 − confidence)/2. With no trials the interval is [0, 1]. It panics unless 0 <=
// successes <= trials.
//
// Source: Clopper and Pearson, The use of confidence or fiducial limits illustrated in the case of
// the binomial, Biometrika 26 (1934).
func ClopperPearsonInterval(successes, trials int, confidence float64) Interval {
	checkSuccessesWithinTrials(successes, trials)
	p := tailProbability(confidence)
	i := Interval{0, 1}
	k := float64(successes)
	n := float64(trials)
	if successes > 0 {
		i.Low = distuv.Beta{Alpha: k, Beta: n - k + 1}.Quantile(p)
	}
	if successes < trials {
		i.High = distuv.Beta{Alpha: k + 1, Beta: n - k}.Quantile(1 - p)
	}
	return i
}

// ZeroEventUpperBound returns the one-sided upper confidence bound on the probability of an event
// that occurred in none of n independent trials: 1 − α^(1/n) with α = 1 − confidence, or about 3/n
// at 95 %. It returns 1 if n is 0, and panics if n is negative.
func ZeroEventUpperBound(n int, confidence float64) float64 {
	checkSuccessesWithinTrials(0, n)
	tailProbability(confidence)
	return -math.Expm1(math.Log1p(-confidence) / float64(n))
}
