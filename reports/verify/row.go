package verify

import (
	"math"
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A row is a Row together with the working data needed to compute it.
type row struct {
	Row
	baseName        string      // metric name without labels
	predictedBySet  [][]float64 // predicted samples of each Set; NaN where nothing was observed
	measured        []float64
	sortedPredicted []float64 // all non-NaN predicted samples, in ascending order
	ranks           [][]int   // 1-based rank of each predicted sample, ties broken at random; 0 for NaN
	intraclassCorr  float64   // intraclass correlation of the ranks within a Set
	widthRatio      float64   // like WidthRatio, but infinite if only the prediction has a spread
}

// comparedColumns returns the columns that are compared for a kind of metric.
func comparedColumns(kind result.Kind) []string {
	if kind == result.Distribution {
		return []string{"p50", "p99", "max", "mean"}
	}
	return []string{"value"}
}

const lossProbability = "loss.probability"

// buildRows returns the rows of one scenario in the order of the metric catalog, with each
// unlabeled metric before its labeled variants. It also lists the metrics that one side did not
// observe.
func buildRows(in *Input) ([]*row, []UnobservedMetric) {
	var rows []*row
	var absent []UnobservedMetric
	for _, metric := range scenario.Metrics() {
		if metric.Role == scenario.RoleExcluded {
			continue
		}
		for _, name := range labeledNames(in, metric.Name) {
			if side := missingSide(in, name, comparedColumns(metric.Kind)[0]); side != "" {
				absent = append(absent, UnobservedMetric{name, side})
				continue
			}
			for _, column := range comparedColumns(metric.Kind) {
				rows = append(rows, newRow(in, metric, name, column))
			}
		}
	}
	return rows, absent
}

// labeledNames returns the sorted full names, including labels, under which either side reports the
// metric base.
func labeledNames(in *Input, base string) []string {
	var all []string
	for _, set := range append([]*result.Set{in.Measured}, in.Predicted...) {
		for i := range set.Metrics {
			name := set.Metrics[i].Name
			if b, _ := result.SplitName(name); b == base {
				all = append(all, name)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// missingSide returns the side with no observation of a metric: "predicted", "measured", "both", or
// "" if both sides have one.
func missingSide(in *Input, name, column string) string {
	predicted := !slices.ContainsFunc(in.Predicted, func(s *result.Set) bool { return hasObservations(s, name, column) })
	switch measured := !hasObservations(in.Measured, name, column); {
	case predicted && measured:
		return "both"
	case predicted:
		return "predicted"
	case measured:
		return "measured"
	}
	return ""
}

func hasObservations(set *result.Set, name, column string) bool {
	return len(result.DropNaN(columnSamples(set, name, column))) > 0
}

// columnSamples returns the values of a metric's column, or all NaN if the Set does not have it.
func columnSamples(set *result.Set, name, column string) []float64 {
	if m, found := set.Metric(name); found {
		if values := m.Column(column); values != nil {
			return values
		}
	}
	values := make([]float64, set.Replications)
	for i := range values {
		values[i] = math.NaN()
	}
	return values
}

func newRow(in *Input, metric scenario.Metric, name, column string) *row {
	r := &row{
		baseName: metric.Name, measured: columnSamples(in.Measured, name, column),
		Row: Row{Metric: name, Column: column, Unit: metric.Unit, Kind: metric.Kind.String(), Verdict: NoData},
	}
	for _, set := range in.Predicted {
		r.predictedBySet = append(r.predictedBySet, columnSamples(set, name, column))
	}
	r.sortedPredicted = result.DropNaN(slices.Concat(r.predictedBySet...))
	slices.Sort(r.sortedPredicted)
	r.Observed = len(r.sortedPredicted)
	r.Values = len(result.DropNaN(r.measured))
	for _, v := range r.measured {
		r.Measured = append(r.Measured, result.Figure(v))
	}
	return r
}

// computeRanks ranks the predicted samples and computes their intraclass correlation. Ties are
// broken with a random stream specific to the row.
func (r *row) computeRanks(seed uint64, scenario string) {
	type place struct {
		set, index int
		value      float64
		tieBreaker uint64
	}
	stream := rng.New(seed, "compare/"+scenario+"/"+r.Metric+"/"+r.Column, "ties")
	ranked := make([]place, 0, r.Observed)
	r.ranks = make([][]int, len(r.predictedBySet))
	for s, values := range r.predictedBySet {
		r.ranks[s] = make([]int, len(values))
		for i, v := range values {
			if !math.IsNaN(v) {
				ranked = append(ranked, place{s, i, v, stream.Uint64()})
			}
		}
	}
	slices.SortFunc(ranked, func(a, b place) int {
		switch {
		case a.value < b.value:
			return -1
		case a.value > b.value:
			return 1
		case a.tieBreaker < b.tieBreaker:
			return -1
		}
		return 1
	})
	for i, p := range ranked {
		r.ranks[p.set][p.index] = i + 1
	}
	r.intraclassCorr = intraclassCorrelation(r.midRanks())
}

// midRanks returns the ranks of the predicted samples by Set, giving tied samples their average
// rank.
func (r *row) midRanks() [][]float64 {
	out := make([][]float64, len(r.predictedBySet))
	for s, values := range r.predictedBySet {
		for _, v := range result.DropNaN(values) {
			below, upTo := rankBounds(r.sortedPredicted, v)
			out[s] = append(out[s], float64(below+upTo+1)/2)
		}
	}
	return out
}

// rankBounds returns the number of sorted values less than v and the number less than or equal to
// v.
func rankBounds(sorted []float64, v float64) (below, upTo int) {
	below, _ = slices.BinarySearch(sorted, v)
	upTo = below + sort.Search(len(sorted)-below, func(i int) bool { return sorted[below+i] > v })
	return below, upTo
}

// constantPrediction returns the predicted value and true if every replication predicted the same
// value.
func (r *row) constantPrediction() (float64, bool) {
	return r.sortedPredicted[0], r.sortedPredicted[0] == r.sortedPredicted[len(r.sortedPredicted)-1]
}

// isCertain reports whether every replication predicted one value and every repetition measured
// that value.
func (r *row) isCertain() bool {
	value, constant := r.constantPrediction()
	return constant && !slices.ContainsFunc(r.measured, func(v float64) bool { return !math.IsNaN(v) && v != value })
}

// duplicateTolerance is the relative difference up to which two rows of one metric count as
// duplicates. For example, partitions fail over within milliseconds of each other, so their p50,
// p99, max and mean are one prediction, not four. Quantile sketches are accurate to 0.4 %.
const duplicateTolerance = 0.01

// isDuplicateOf reports whether two rows have the same value in every sample: within
// duplicateTolerance for rows of one metric, and exactly for different metrics.
func (r *row) isDuplicateOf(other *row) bool {
	tolerance := 0.0
	if r.baseName == other.baseName {
		tolerance = duplicateTolerance
	}
	if r.Unit != other.Unit || !sameValues(r.measured, other.measured, tolerance) {
		return false
	}
	for i := range r.predictedBySet {
		if !sameValues(r.predictedBySet[i], other.predictedBySet[i], tolerance) {
			return false
		}
	}
	return true
}

func sameValues(a, b []float64, tolerance float64) bool {
	return slices.EqualFunc(a, b, func(x, y float64) bool {
		return math.Abs(x-y) <= tolerance*math.Abs(y) || math.IsNaN(x) && math.IsNaN(y)
	})
}

// decideIfCounted marks the row as counted or records why it is not. before holds the earlier
// counted rows.
func (r *row) decideIfCounted(before []*row, metric scenario.Metric) {
	duplicate := slices.IndexFunc(before, r.isDuplicateOf)
	switch {
	case metric.Role != scenario.RoleDecisive:
		r.Reason = "informational"
	case r.Observed < minSamples:
		r.Reason = "too few runs observed it"
	case r.isCertain():
		r.Reason = "certain"
	case duplicate >= 0:
		r.Reason = "the same number as " + before[duplicate].Title()
	default:
		r.Counted = true
	}
}

// Title returns the row's display name: the metric, followed by the column for a distribution.
func (r *Row) Title() string {
	if r.Column == "value" {
		return r.Metric
	}
	return r.Metric + " " + r.Column
}
