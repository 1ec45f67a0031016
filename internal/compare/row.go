package compare

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A rowWithSamples is a Row together with the per-replication values and test state needed to compute
// it.
type rowWithSamples struct {
	Row
	unlabeledMetricName string
	betterDirection     scenario.MetricDirection
	valuesA, valuesB    []float64 // the statistic's value in each replication of A and B; NaN if not observed
	pairedDifferences   []float64 // B's value minus A's, for each replication observed in both; nil if unpaired
	hasSignificanceTest bool
	isFromWindows       bool    // whether windows have replaced a figure; the values are still those of the paired runs
	rankShiftFromAToB   float64 // rank test statistic, centered so that it is positive if B's values are larger
	minAttainablePValue float64 // smallest p-value that the rank test can reach with this sample size
}

// newRow builds the comparison row for one statistic, such as p99, of a metric that both results
// observed.
func (p *resultPair) newRow(m selectedMetric, statistic string) *rowWithSamples {
	inA, _ := p.a.Metric(m.name)
	inB, _ := p.b.Metric(m.name)
	ownA, _ := p.pairedA.Metric(m.name)
	ownB, _ := p.pairedB.Metric(m.name)
	r := &rowWithSamples{
		unlabeledMetricName: m.definition.Name, betterDirection: m.definition.Direction,
		valuesA: valuesPerRun(p.pairedA, ownA, statistic), valuesB: valuesPerRun(p.pairedB, ownB, statistic),
		Metric:          m.name,
		Statistic:       statistic,
		CategoryHeading: categoryHeading(m.definition),
		Unit:            m.definition.Unit,
		MetricKind:      m.definition.Kind.String(),
		BetterDirection: m.definition.Direction.String(),
		Estimator:       estimatorOf(inA, statistic),
		EstimateA:       reportedEstimate(p.a, inA, statistic),
		EstimateB:       reportedEstimate(p.b, inB, statistic),
		PValue:          result.UnknownFigure(),
		AdjustedPValue:  result.UnknownFigure(),
	}
	r.computeDifference()

	shown := []float64{float64(r.EstimateA.Value), float64(r.EstimateB.Value)}
	r.isFromWindows = !equalValues(shown, []float64{
		float64(ReportedFigure(p.pairedA, m.name, statistic)), float64(ReportedFigure(p.pairedB, m.name, statistic)),
	})
	if p.hasPairedReplications {
		r.pairedDifferences = pairedDifferences(r.valuesA, r.valuesB)
		r.computePairedDifference()
	}
	return r
}

// ofMedianRun returns a tested row with the medians of its runs instead of the reported figures.
func (r *rowWithSamples) ofMedianRun() *rowWithSamples {
	median := new(*r)
	median.Estimator = MedianRun
	median.EstimateA = medianEstimate(result.DropNaN(r.valuesA))
	median.EstimateB = medianEstimate(result.DropNaN(r.valuesB))
	median.computeDifference()
	return median
}

func categoryHeading(m scenario.Metric) string {
	switch {
	case strings.HasPrefix(m.Name, "records."):
		return "records"
	case strings.HasPrefix(m.Name, "durability."), strings.HasPrefix(m.Name, "loss."):
		return "durability"
	case m.Unit == "s":
		return "times"
	}
	return "levels and counts"
}

// pairedDifferences returns b − a for each pair in which both values were observed. Two equal
// infinite values have a difference of 0.
func pairedDifferences(a, b []float64) []float64 {
	out := []float64{}
	for i := range a {
		switch {
		case math.IsNaN(a[i]) || math.IsNaN(b[i]):
		case a[i] == b[i]:
			out = append(out, 0)
		default:
			out = append(out, b[i]-a[i])
		}
	}
	return out
}

func medianEstimate(values []float64) Estimate {
	ci := stats.QuantileInterval(values, 0.5, confidenceLevel)
	return newEstimate(stats.Median(values), result.Interval(ci), len(values), false)
}

func meanEstimate(values []float64) Estimate {
	ci := stats.MeanInterval(values, confidenceLevel)
	return newEstimate(stats.Mean(values), result.Interval(ci), len(values), false)
}

// newEstimate returns an estimate with NaN in place of an infinite end of its interval.
func newEstimate(value float64, ci result.Interval, observed int, isBound bool) Estimate {
	if math.IsInf(ci.Low, -1) {
		ci.Low = math.NaN()
	}
	if math.IsInf(ci.High, 1) {
		ci.High = math.NaN()
	}
	return Estimate{result.Figure(value), result.Figure(ci.Low), result.Figure(ci.High), isBound, observed}
}

// computeDifference sets the absolute and relative difference between the estimates of A and B.
func (r *rowWithSamples) computeDifference() {
	a, b := float64(r.EstimateA.Value), float64(r.EstimateB.Value)
	r.Difference = result.Figure(b - a)
	r.RelativeChange = result.UnknownFigure()
	if r.EstimateA.IsOneSidedBound || r.EstimateB.IsOneSidedBound {
		r.Difference = result.UnknownFigure() // The difference is unknown if either estimate is only a bound.
	}
	if a > 0 && b > 0 && r.Unit != "ratio" && r.Unit != "nines" {
		r.RelativeChange = result.Figure(b/a - 1)
	}
}

// computePairedDifference sets the typical difference between corresponding replications: their
// mean if the row shows a mean or a share, and their median otherwise.
func (r *rowWithSamples) computePairedDifference() {
	if r.Unit == "nines" || r.isFromWindows || len(r.pairedDifferences) == 0 {
		return
	}
	estimate := medianEstimate
	if r.Estimator == Mean || r.Unit == "ratio" {
		estimate = meanEstimate
	}
	r.PairedDifference = new(estimate(r.pairedDifferences))
}

// areAAndBIdentical reports whether A and B are indistinguishable: every pair is equal or, for unpaired
// results, all values of both samples are the same number.
func (r *rowWithSamples) areAAndBIdentical() bool {
	if r.pairedDifferences != nil {
		return equalValues(r.valuesA, r.valuesB)
	}
	all := slices.Concat(r.valuesA, r.valuesB)
	return len(slices.Compact(all)) == 1 && !math.IsNaN(all[0])
}

// equalValues reports whether a and b are equal element by element, treating two NaNs as equal.
func equalValues(a, b []float64) bool {
	return slices.EqualFunc(a, b, func(v, w float64) bool { return v == w || (math.IsNaN(v) && math.IsNaN(w)) })
}

// isDuplicateOf reports whether two rows have the same unit and the same values in every
// replication. Windows can make two such rows differ.
func (r *rowWithSamples) isDuplicateOf(other *rowWithSamples) bool {
	hasSameFigures := r.EstimateA.Value == other.EstimateA.Value && r.EstimateB.Value == other.EstimateB.Value
	if (r.isFromWindows || other.isFromWindows) && !hasSameFigures {
		return false
	}
	return r.Unit == other.Unit && equalValues(r.valuesA, other.valuesA) && equalValues(r.valuesB, other.valuesB)
}
