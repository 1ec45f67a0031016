package markov

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// An Estimate is a rate or a probability, and how far to trust it.
type Estimate struct {
	Value    float64
	Interval stats.Interval // 95 %; without width where the value is exact
	Runs     int            // simulated; 0 where the value is exact
	Hits     int            // runs that met what is counted
	// Effective is how many hits of equal weight would tell as much: (Σw)²/Σw².
	// Source: Kong, A note on importance sampling using standardized weights,
	// University of Chicago, technical report 348 (1992).
	Effective float64
	Largest   float64 // the largest weight's share of the value
}

// fewHits is how many effective hits make a trustworthy interval: with some 100 of them 93 to
// 96 % of the intervals of TestIntervalsCover hold the truth, with 10 some 90 %, with 4 some 83 %.
const fewHits = 100

func exactly(value float64) Estimate {
	return Estimate{Value: value, Interval: stats.Interval{Low: value, High: value}}
}

// Doubt says in words why the interval may be too narrow, or nothing.
func (e Estimate) Doubt() string {
	switch {
	case e.Runs == 0:
		return ""
	case e.Hits == 0:
		return fmt.Sprintf("none of %d simulated runs met it: there is no upper bound", e.Runs)
	case e.Effective < fewHits:
		return fmt.Sprintf("of %d simulated runs as few as %.0f carry the answer, one alone %.0f %% of it",
			e.Runs, math.Ceil(e.Effective), 100*e.Largest)
	default:
		return ""
	}
}

// weigh estimates Σ weights / Σ lengths, with a pair for each run. Weights come as logarithms,
// −Inf for a run that did not meet what is counted; none is cut off, as that would make
// the answer too small.
//
// The interval is as wide on both sides in the logarithm (delta method): the answer is
// positive, and too low a one comes with too small a spread.
func weigh(logs, lengths []float64) Estimate {
	e := Estimate{Runs: len(logs), Interval: stats.Interval{Low: 0, High: math.Inf(1)}}
	top := math.Inf(-1)
	for _, l := range logs {
		top = max(top, l)
	}
	if math.IsInf(top, -1) {
		return e
	}
	weights := make([]float64, len(logs)) // in units of the largest
	total, squares, length := 0.0, 0.0, 0.0
	for i, l := range logs {
		length += lengths[i]
		if math.IsInf(l, -1) {
			continue
		}
		w := math.Exp(l - top)
		e.Hits++
		weights[i] = w
		total += w
		squares += float64(w * w)
	}
	e.Effective = total * total / squares
	e.Largest = 1 / total
	e.Value = total / length * math.Exp(top)
	spread := stats.RatioInterval(weights, lengths, 0.95).High/(total/length) - 1
	e.Interval = stats.Interval{Low: e.Value * math.Exp(-spread), High: e.Value * math.Exp(spread)}
	return e
}
