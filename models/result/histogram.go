package result

import (
	"math"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Histogram bins all observations of a distribution metric. Bin i covers Edges[i] to Edges[i+1],
// in base units, and holds the fraction Shares[i] of the observations. The first bin may have zero
// width; it then holds the observations that are exactly 0.
type Histogram struct {
	Edges  []float64 `json:"edges"`  // bin boundaries in ascending order; one more than the number of bins
	Shares []float64 `json:"shares"` // fraction of the observations in each bin; they sum to 1
}

// Limits on the number and width of histogram bins. Histograms are built from quantile sketches,
// whose buckets have a relative error of 1/256. A bin is several times as wide as that error, so a
// bin edge that splits a sketch bucket causes little distortion.
const (
	maxBins                = 60
	minSketchBucketsPerBin = 4
	sketchRelativeError    = 1. / 256
	// minRangeRatioForLogBins is the ratio of the largest to the smallest positive value above which bins are
	// logarithmic.
	minRangeRatioForLogBins = 20
)

// newHistogram converts a quantile sketch to a Histogram. The sketch's values are divided by scale,
// such as 1e9 to convert nanoseconds to seconds. It returns nil if the sketch is empty.
func newHistogram(s *stats.Sketch, scale float64) *Histogram {
	total := float64(s.Count())
	if total == 0 {
		return nil
	}
	var h Histogram
	// low is the smallest positive observation; zeroWeight is the weight of those equal to 0
	var low, zeroWeight float64
	for b := range s.Buckets() {
		if b.High > 0 {
			low = max(float64(b.Low), 1)
			break
		}
		zeroWeight = float64(b.Weight)
	}
	high := float64(s.Max())
	if low == 0 { // All observations are 0, so return a single bin of zero width.
		return &Histogram{Edges: []float64{0, 0}, Shares: []float64{1}}
	}
	logarithmic := high > minRangeRatioForLogBins*low
	switch {
	case zeroWeight > 0 && logarithmic:
		h.Edges = append(h.Edges, 0)
		h.Shares = append(h.Shares, zeroWeight/total)
	case zeroWeight > 0:
		low = 0
	}
	first := len(h.Shares)
	edges := binEdges(low, high, logarithmic)
	h.Edges = append(h.Edges, edges...)
	h.Shares = append(h.Shares, make([]float64, len(edges)-1)...)
	bin := 0
	for b := range s.Buckets() {
		if b.High == 0 && first > 0 {
			continue
		}
		middle := (float64(b.Low) + float64(b.High)) / 2
		for bin+2 < len(edges) && middle >= edges[bin+1] {
			bin++
		}
		h.Shares[first+bin] += float64(b.Weight) / total
	}
	for i := range h.Edges {
		h.Edges[i] /= scale
	}
	return &h
}

// binEdges divides the range from low to high into bins of equal width or, if logarithmic is set,
// of equal ratio.
func binEdges(low, high float64, logarithmic bool) []float64 {
	if high <= low {
		return []float64{low, high}
	}
	width := high * sketchRelativeError * minSketchBucketsPerBin
	// Make each bin at least 1 wide, because the sketch holds only integers.
	n := math.Min(maxBins, (high-low)/math.Max(width, 1))
	if logarithmic {
		n = maxBins
	}
	bins := max(int(n), 1)
	edges := []float64{low}
	for i := 1; i < bins; i++ {
		fraction := float64(i) / float64(bins)
		edge := low + fraction*(high-low)
		if logarithmic {
			edge = low * math.Pow(high/low, fraction)
		}
		edge = math.Round(edge)
		if edge > edges[len(edges)-1] && edge < high {
			edges = append(edges, edge)
		}
	}
	return append(edges, high)
}
