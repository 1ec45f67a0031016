package markov

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// An Estimate is a rate or a probability, with measures of its reliability.
type Estimate struct {
	Value         float64
	Interval      stats.Interval // 95 % confidence interval; zero width if Value is exact
	RunCount      int            // number of simulated runs; 0 if Value is exact
	RunsWithEvent int            // number of runs in which the estimated event occurred
	// EffectiveSampleSize is (Σw)²/Σw² over the importance-sampling weights w of the runs in which
	// the event occurred. Source: Kong, A note on importance sampling using standardized weights,
	// University of Chicago, technical report 348 (1992).
	EffectiveSampleSize float64
	LargestWeightShare  float64 // fraction of Value that the run with the largest weight contributes
}

// minEffectiveSampleSize is the effective sample size needed for a reliable confidence interval. In
// TestLossRateConfidenceIntervalCoverage, 93 to 96 % of the intervals contain the true value at a
// size of about 100, about 90 % at 10, and about 83 % at 4.
const minEffectiveSampleSize = 100

func exactEstimate(value float64) Estimate {
	return Estimate{Value: value, Interval: stats.Interval{Low: value, High: value}}
}

// Warning returns the reason why the interval may be too narrow, or "" if it is reliable.
func (e Estimate) Warning() string {
	switch {
	case e.RunCount == 0:
		return ""
	case e.RunsWithEvent == 0:
		return fmt.Sprintf("the event occurred in none of %d simulated runs, so there is no upper bound", e.RunCount)
	case e.EffectiveSampleSize < minEffectiveSampleSize:
		return fmt.Sprintf(
			"of %d simulated runs, only about %.0f determine the estimate, and one contributes %.0f %% of it",
			e.RunCount, math.Ceil(e.EffectiveSampleSize), 100*e.LargestWeightShare,
		)
	default:
		return ""
	}
}

// estimateFromWeights estimates Σ weights / Σ lengths from one weight and one length per run.
// Weights are given as logarithms, with −Inf for a run in which the event did not occur. No weight
// is clipped, because that would bias the estimate downwards.
//
// The interval is symmetric on a log scale (delta method), because the value is positive and an
// underestimate tends to come with an underestimated variance.
func estimateFromWeights(logWeights, lengths []float64) Estimate {
	e := Estimate{RunCount: len(logWeights), Interval: stats.Interval{Low: 0, High: math.Inf(1)}}
	maxLogWeight := math.Inf(-1)
	for _, l := range logWeights {
		maxLogWeight = max(maxLogWeight, l)
	}
	if math.IsInf(maxLogWeight, -1) {
		return e
	}
	// Scale the weights relative to the largest one, so that they do not underflow.
	weights := make([]float64, len(logWeights))
	total := 0.0
	squares := 0.0
	length := 0.0
	for i, l := range logWeights {
		length += lengths[i]
		if math.IsInf(l, -1) {
			continue
		}
		w := math.Exp(l - maxLogWeight)
		e.RunsWithEvent++
		weights[i] = w
		total += w
		squares += float64(w * w)
	}
	e.EffectiveSampleSize = total * total / squares
	e.LargestWeightShare = 1 / total
	e.Value = total / length * math.Exp(maxLogWeight)
	spread := stats.RatioInterval(weights, lengths, 0.95).High/(total/length) - 1
	e.Interval = stats.Interval{Low: e.Value * math.Exp(-spread), High: e.Value * math.Exp(spread)}
	return e
}
