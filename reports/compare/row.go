package compare

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A workingRow is a Row together with the per-replication values and test state needed to compute
// it.
type workingRow struct {
	Row
	baseName    string
	direction   scenario.Direction
	a, b        []float64 // one value per replication; NaN if not observed
	differences []float64 // b − a for each pair observed on both sides; nil if unpaired
	tested      bool
	rankShift   float64 // positive if the rank test places B above A
	minPValue   float64 // smallest p-value attainable with this sample size
}

// newRow builds the row for one column of a metric that both results observed.
func (p *resultPair) newRow(m selectedMetric, column string) *workingRow {
	inA, _ := p.a.Metric(m.name)
	inB, _ := p.b.Metric(m.name)
	r := &workingRow{
		baseName: m.definition.Name, direction: m.definition.Direction,
		a: valuesPerRun(p.a, inA, column), b: valuesPerRun(p.b, inB, column),
		Row: Row{
			Metric: m.name, Column: column, Group: groupHeading(m.definition), Unit: m.definition.Unit, Kind: m.definition.Kind.String(),
			BetterDirection: m.definition.Direction.String(), PValue: toFigure(math.NaN()), AdjustedPValue: toFigure(math.NaN()),
		},
	}
	if p.paired {
		r.differences = pairedDifferences(r.a, r.b)
	}
	r.computeEstimates(inA, inB)
	r.computeDifference()
	r.computePairedDifference()
	return r
}

// groupHeading returns the heading under which a metric is shown.
func groupHeading(m scenario.Metric) string {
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

// cutNinesSuffix reports whether base names a nines metric, and returns the name of the ratio from
// which it is derived. Both metrics have the same ranks.
func cutNinesSuffix(base string) (ratio string, ok bool) { return strings.CutSuffix(base, ".nines") }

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

// computeEstimates chooses the row's estimator (pooled value, median or mean) and computes the
// estimates for A and B.
func (r *workingRow) computeEstimates(inA, inB *result.Metric) {
	a, b := result.DropNaN(r.a), result.DropNaN(r.b)
	_, isNines := cutNinesSuffix(r.baseName)
	if isNines || inA.Kind == result.Ratio {
		r.Estimator = "pooled"
		r.A, r.B = overallEstimate(inA, len(a)), overallEstimate(inB, len(b))
		return
	}
	r.Estimator = "median"
	r.A, r.B = medianEstimate(a), medianEstimate(b)
	if r.A.Value != r.B.Value || isConstant(a) && isConstant(b) || r.hasEqualSides() && r.A.Value != 0 {
		r.A.widenForUnseenEvents(inA, a)
		r.B.widenForUnseenEvents(inB, b)
		return
	}
	r.Estimator = "mean"
	if r.Column == "value" {
		r.A, r.B = overallEstimate(inA, len(a)), overallEstimate(inB, len(b))
		return
	}
	r.A, r.B = meanEstimate(a), meanEstimate(b)
}

// widenForUnseenEvents widens the interval of a count that was zero in every replication to the
// result's own upper bound. A rare event, such as a loss, may simply not have occurred in so few
// replications.
func (v *Estimate) widenForUnseenEvents(m *result.Metric, values []float64) {
	if m.Kind == result.Count && isConstant(append([]float64{0}, values...)) && m.CI95.High > 0 {
		v.Low, v.High = toFigure(0), toFigure(m.CI95.High)
	}
}

// overallEstimate returns the mean and confidence interval that the result itself reports for a
// metric over all replications.
func overallEstimate(m *result.Metric, observed int) Estimate {
	return Estimate{
		Value: toFigure(m.Mean), Low: toFigure(m.CI95.Low), High: toFigure(m.CI95.High), IsBound: m.Bound, ObservedRuns: observed,
	}
}

func medianEstimate(values []float64) Estimate {
	low, high := finiteBounds(stats.QuantileInterval(values, 0.5, confidenceLevel))
	return Estimate{Value: toFigure(stats.Median(values)), Low: toFigure(low), High: toFigure(high), ObservedRuns: len(values)}
}

func meanEstimate(values []float64) Estimate {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	low, high := finiteBounds(stats.MeanInterval(values, confidenceLevel))
	return Estimate{Value: toFigure(sum / float64(len(values))), Low: toFigure(low), High: toFigure(high), ObservedRuns: len(values)}
}

func isConstant(values []float64) bool {
	return !slices.ContainsFunc(values, func(v float64) bool { return v != values[0] })
}

// computeDifference sets the absolute and relative difference between the estimates of A and B.
func (r *workingRow) computeDifference() {
	a, b := float64(r.A.Value), float64(r.B.Value)
	r.Difference, r.RelativeChange = toFigure(b-a), toFigure(math.NaN())
	if r.A.IsBound || r.B.IsBound {
		r.Difference = toFigure(math.NaN()) // a difference involving a bound is meaningless
	}
	if a > 0 && b > 0 && r.Unit != "ratio" && r.Unit != "nines" {
		r.RelativeChange = toFigure(b/a - 1)
	}
}

// computePairedDifference sets the typical difference between corresponding replications: their
// median if the row's estimator is the median, and their mean otherwise.
func (r *workingRow) computePairedDifference() {
	if _, isNines := cutNinesSuffix(r.baseName); isNines || len(r.differences) == 0 {
		return
	}
	var v Estimate
	if r.Estimator == "median" {
		v = medianEstimate(r.differences)
	} else {
		v = meanEstimate(r.differences)
	}
	r.PairedDifference = &v
}

// toFigure converts v to a result.Figure, which is written to JSON as null if it is not finite.
func toFigure(v float64) result.Figure { return result.Figure(v) }

// hasEqualSides reports whether A and B are indistinguishable: every pair is equal or, for unpaired
// results, all values of both samples are the same number.
func (r *workingRow) hasEqualSides() bool {
	if r.differences != nil {
		return equalValues(r.a, r.b)
	}
	all := slices.Concat(r.a, r.b)
	return len(result.DropNaN(all)) == len(all) && isConstant(all)
}

// equalValues reports whether a and b are equal element by element, treating two NaNs as equal.
func equalValues(a, b []float64) bool {
	return slices.EqualFunc(a, b, func(v, w float64) bool { return v == w || math.IsNaN(v) && math.IsNaN(w) })
}

// isDuplicateOf reports whether two rows have the same unit and the same values in every
// replication.
func (r *workingRow) isDuplicateOf(other *workingRow) bool {
	return r.Unit == other.Unit && equalValues(r.a, other.a) && equalValues(r.b, other.b)
}
