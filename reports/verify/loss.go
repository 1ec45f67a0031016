package verify

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
)

// lossRows returns rows that compare the fraction of repetitions that lost acknowledged records
// with the same fraction of replications. They are informational only, because records.lost.acked
// is already counted.
func (s *comparedScenario) lossRows() []*row {
	var rows []*row
	for _, name := range labeledNames(s.in, lossProbability) {
		if missingSide(s.in, name, "value") != "" {
			continue
		}
		var predicted []float64
		for _, set := range s.in.Predicted {
			predicted = append(predicted, result.DropNaN(columnSamples(set, name, "value"))...)
		}
		measured := result.DropNaN(columnSamples(s.in.Measured, name, "value"))
		share, observed := sum(predicted)/float64(len(predicted)), sum(measured)/float64(len(measured))
		low, high := proportionInterval(int(sum(predicted)), len(predicted), len(measured))
		r := &row{baseName: lossProbability, Row: Row{
			Metric: name, Column: "share", Unit: "ratio", Kind: result.Ratio.String(), Verdict: NoData, Reason: "informational",
			Observed: len(predicted), Median: result.Figure(share), Low: result.Figure(low), High: result.Figure(high), GuaranteedCoverage: confidence,
			Quantiles: []Quantile{}, Measured: []result.Figure{result.Figure(observed)}, MeasuredMedian: result.Figure(observed), Values: 1,
			RelativeError: result.Figure(relativeError(share, observed, "ratio")), Score: result.Figure(intervalScore(low, high, observed)),
			ReferenceScore: result.UnknownFigure(), WidthRatio: result.UnknownFigure(), P: result.UnknownFigure(), AdjustedP: result.UnknownFigure(),
		}}
		if low <= observed && observed <= high {
			r.Covered = 1
		}
		if r.isMiss(observed) {
			r.Missed = 1
		}
		rows = append(rows, r)
	}
	return rows
}

// proportionInterval returns the 95 % prediction interval for the proportion of successes in n
// further trials, given k successes in m trials. It is the central interval of the beta-binomial
// distribution under the Jeffreys prior.
//
// Source: Brown, Cai and DasGupta, Interval estimation for a binomial proportion, Statistical
// Science 16 (2001), for the prior.
func proportionInterval(k, m, n int) (low, high float64) {
	a, b := float64(k)+0.5, float64(m-k)+0.5
	cumulated := make([]float64, n+1)
	total := 0.0
	for i := range n + 1 {
		x := float64(i)
		total += binomial(float64(n), x) * math.Exp(logBeta(a+x, b+float64(n)-x)-logBeta(a, b))
		cumulated[i] = total
	}
	at := func(p float64) float64 {
		i, _ := slices.BinarySearch(cumulated, p)
		return float64(min(i, n)) / float64(n)
	}
	return at(alpha / 2), at(1 - alpha/2)
}

func logBeta(a, b float64) float64 {
	x, _ := math.Lgamma(a)
	y, _ := math.Lgamma(b)
	z, _ := math.Lgamma(a + b)
	return x + y - z
}

func sum(values []float64) float64 {
	total := 0.0
	for _, v := range values {
		total += v
	}
	return total
}
