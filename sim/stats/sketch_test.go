package stats

import (
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"
	"unsafe"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// randomWeightedValues returns n values that span many orders of magnitude, and their weights.
func randomWeightedValues(seed uint64, n int) (values []int64, weights []uint64) {
	s := rng.New(seed, "sketch", "values")
	for range n {
		values = append(values, int64(s.Uint64()>>(1+s.IntN(63))))
		weights = append(weights, s.Uint64N(5))
	}
	return values, weights
}

func sketchOf(values []int64, weights []uint64) *Sketch {
	s := new(Sketch)
	for i, v := range values {
		s.Add(v, weights[i])
	}
	return s
}

// repeatValuesByWeight returns the values in sorted order, each repeated as often as its weight. It is the
// naive reference for a Sketch.
func repeatValuesByWeight(values []int64, weights []uint64) []int64 {
	var expanded []int64
	for i, v := range values {
		for range weights[i] {
			expanded = append(expanded, v)
		}
	}
	slices.Sort(expanded)
	return expanded
}

func TestBucketsCoverAllValues(t *testing.T) {
	row := 0
	column := 0
	for want := int64(0); ; {
		low, high := bucketBounds(row, column)
		if low != want || high < low || (row > 0 && float64(high-low) > float64(low)/bucketsPerPowerOfTwo) {
			t.Fatalf("bucket %d/%d is %d to %d, want it to begin at %d and be narrow", row, column, low, high, want)
		}
		if low < 512 && high != low {
			t.Fatalf("bucket %d/%d is %d to %d: not exact", row, column, low, high)
		}
		for _, v := range []int64{low, high, low + (high-low)/2} {
			if r, c := bucketRowAndColumn(v); r != row || c != column {
				t.Fatalf("value %d is at %d/%d, want %d/%d", v, r, c, row, column)
			}
		}
		if high == math.MaxInt64 {
			break
		}
		want = high + 1
		column++
		if column == bucketsPerPowerOfTwo {
			row++
			column = 0
		}
	}
}

// A sketch's count, sum, minimum and maximum equal those of the raw values, and its quantiles
// differ by at most 1/256.
func TestSketchMatchesSortedValues(t *testing.T) {
	values, weights := randomWeightedValues(1, 3000)
	expanded := repeatValuesByWeight(values, weights)
	sum := new(big.Int)
	for _, v := range expanded {
		sum.Add(sum, big.NewInt(v))
	}
	exact, _ := new(big.Float).SetInt(sum).Float64()
	for name, s := range map[string]*Sketch{
		"sketch": sketchOf(values, weights), "compact": sketchOf(values, weights).CompactCopy(),
	} {
		if s.Count() != uint64(len(expanded)) || s.Min() != expanded[0] || s.Max() != expanded[len(expanded)-1] {
			t.Errorf("%s: count %d, min %d, max %d; the twin has %d, %d, %d",
				name, s.Count(), s.Min(), s.Max(), len(expanded), expanded[0], expanded[len(expanded)-1])
		}
		// The tolerance allows for two rounding errors of 2⁻⁵³ each.
		if got := s.Sum(); !(math.Abs(got-exact) <= 0x1p-52*exact) {
			t.Errorf("%s: sum %g, want %g", name, got, exact)
		}
		if got, want := s.Mean(), exact/float64(len(expanded)); !(math.Abs(got-want) <= 0x1p-51*want) {
			t.Errorf("%s: mean %g, want %g", name, got, want)
		}
		for _, q := range []float64{0, 0.001, 0.01, 0.07, 0.5, 0.9, 0.99, 0.999, 1} {
			want := float64(expanded[max(int(math.Ceil(q*float64(len(expanded))-1e-9)), 1)-1])
			if got := s.Quantile(q); !(math.Abs(got-want) <= want/bucketsPerPowerOfTwo) {
				t.Errorf("%s: Quantile(%g) = %g, want %g", name, q, got, want)
			}
		}
	}
}

func TestQuantileOfSmallValuesIsExact(t *testing.T) {
	var s Sketch
	for v := range int64(100) {
		s.Add(v+1, 1)
	}
	for k := range 101 {
		// The k-th percentile of 1 to 100 is k, although k/100 × 100 is not always k in float64.
		if got := s.Quantile(float64(k) / 100); got != float64(max(k, 1)) {
			t.Errorf("Quantile(%d/100) = %g", k, got)
		}
	}
	var one Sketch
	one.Add(123_456_789, 3)
	for _, q := range []float64{0, 0.5, 1} {
		if got := one.Quantile(q); got != 123_456_789 {
			t.Errorf("Quantile(%g) of a single value = %f", q, got)
		}
	}
}

func TestQuantilesMatchesIndividualQuantileCalls(t *testing.T) {
	var s Sketch
	for v := range int64(40) {
		s.Add(v*v*v*1000, uint64(v%7))
	}
	qs := []float64{0, 0, 0.01, 0.3, 0.301, 0.5, 0.99, 1, 1}
	for i, got := range nonempty.List(t, s.Quantiles(qs)) {
		if want := s.Quantile(qs[i]); got != want {
			t.Errorf("Quantile(%g) = %g, among others %g", qs[i], want, got)
		}
	}
}

// Merging partial sketches forwards, backwards or as a tree, compacted or not, gives the same
// result as adding all values to one sketch.
func TestMergeIsOrderIndependent(t *testing.T) {
	values, weights := randomWeightedValues(2, 4000)
	want := sketchOf(values, weights)
	var pieces []*Sketch
	for i := 0; i < len(values); i += 500 {
		pieces = append(pieces, sketchOf(values[i:i+500], weights[i:i+500]))
	}
	var forwards, backwards Sketch
	for i := range pieces {
		forwards.Merge(pieces[i])
		backwards.Merge(pieces[len(pieces)-1-i].CompactCopy())
	}
	tree := slices.Clone(pieces)
	for len(tree) > 1 {
		into := tree[0].CompactCopy()
		into.Merge(tree[1])
		tree = append(tree[2:], into.CompactCopy())
	}
	for name, got := range map[string]*Sketch{
		"forwards": &forwards, "backwards": &backwards, "tree": tree[0], "compact": want.CompactCopy(),
	} {
		if !got.Equal(want) || !want.Equal(got) {
			t.Errorf("%s: not what one sketch saw", name)
		}
		if got.Quantile(0.9) != want.Quantile(0.9) || got.Sum() != want.Sum() {
			t.Errorf("%s: quantile or sum differ", name)
		}
	}
	forwards.Add(7, 1)
	if forwards.Equal(want) {
		t.Error("Equal does not see one more value")
	}
	double := want.CompactCopy()
	double.Merge(double)
	if double.Count() != 2*want.Count() || double.Sum() != 2*want.Sum() || double.Quantile(0.5) != want.Quantile(0.5) {
		t.Error("merging a sketch into itself does not double it")
	}
}

func TestCompactCopyIsIndependentAndSmall(t *testing.T) {
	s := rng.New(1, "sketch", "latencies")
	var live Sketch
	for range 100_000 { // Add latencies in nanoseconds that resemble those of a typical simulation run.
		live.Add(int64(s.LognormalDuration(5_000_000, 50_000_000)), 1)
	}
	c := live.CompactCopy()
	before := c.CompactCopy()
	live.Add(1, 1)
	if !c.Equal(before) {
		t.Error("the compact copy moved with its original")
	}
	// The copy must fit in 8 KiB, because the sketch has about 2,000 non-empty buckets of two to
	// four bytes each.
	size := int(unsafe.Sizeof(*c)) + cap(c.packedBuckets)
	if size > 8192 || cap(c.packedBuckets) != len(c.packedBuckets) {
		t.Errorf("a compact sketch takes %d bytes", size)
	}
	c.Add(1, 1)
	if !c.Equal(&live) {
		t.Error("adding to a compact copy is not adding to the original")
	}
	var empty Sketch
	if got := empty.CompactCopy(); got.Count() != 0 {
		t.Error("the compact copy of nothing is not empty")
	}
}

func TestSketchReset(t *testing.T) {
	values, weights := randomWeightedValues(3, 100)
	s := sketchOf(values, weights)
	s.Reset()
	if !s.Equal(new(Sketch)) || !math.IsNaN(s.Quantile(0.5)) || s.Sum() != 0 {
		t.Error("a sketch is not empty after Reset")
	}
	for i, v := range values {
		s.Add(v, weights[i])
	}
	if !s.Equal(sketchOf(values, weights)) {
		t.Error("a sketch after Reset counts otherwise")
	}
}

func TestEmptyAndNilSketches(t *testing.T) {
	var zero Sketch
	zero.Add(5, 0)
	for name, s := range map[string]*Sketch{"nil": nil, "empty": &zero} {
		if s.Count() != 0 || s.Min() != 0 || s.Max() != 0 || s.Sum() != 0 {
			t.Errorf("%s: count %d, min %d, max %d", name, s.Count(), s.Min(), s.Max())
		}
		if !math.IsNaN(s.Mean()) || !math.IsNaN(s.Quantile(0.5)) {
			t.Errorf("%s: has a mean or a quantile", name)
		}
		for b := range s.Buckets() {
			t.Errorf("%s: has bucket %v", name, b)
		}
		if c := s.CompactCopy(); c == nil || c.Count() != 0 {
			t.Errorf("%s: its compact copy is not empty", name)
		}
		into := sketchOf([]int64{3}, []uint64{1})
		into.Merge(s)
		if into.Count() != 1 || into.Max() != 3 {
			t.Errorf("%s: merging it changed something", name)
		}
	}
}

func TestBucketWeightsSumToCount(t *testing.T) {
	values, weights := randomWeightedValues(4, 1000)
	s := sketchOf(values, weights)
	last := int64(-1)
	sum := uint64(0)
	for b := range s.Buckets() {
		if b.Low <= last || b.High < b.Low || b.Weight == 0 {
			t.Fatalf("bucket %v after %d", b, last)
		}
		last = b.High
		sum += b.Weight
	}
	if sum != s.Count() || last != s.Max() {
		t.Errorf("buckets hold %d up to %d; the sketch %d up to %d", sum, last, s.Count(), s.Max())
	}
	for b := range s.Buckets() {
		if b.Low != s.Min() {
			t.Errorf("first bucket begins at %d, least value %d", b.Low, s.Min())
		}
		break
	}
}

// Sums that exceed 64 bits stay exact, but a total weight that exceeds 64 bits panics.
func TestLargeWeightsStayExactUntilOverflow(t *testing.T) {
	messages := golden.NewMessages(t)
	var s Sketch
	s.Add(math.MaxInt64, math.MaxUint64-1)
	s.Add(1, 1)
	if got, want := s.Mean(), float64(math.MaxInt64); got != want {
		t.Errorf("mean %g, want %g", got, want)
	}
	defer func() {
		message, _ := recover().(string)
		if !strings.HasPrefix(message, "stats: ") {
			t.Errorf("panic %q", message)
		}
		messages.Check(t, "overflow", message)
	}()
	s.Add(1, 1)
}

func TestInvalidArgumentsPanic(t *testing.T) {
	messages := golden.NewMessages(t)
	for name, action := range map[string]func(){
		"Add":                    func() { new(Sketch).Add(-1, 1) },
		"Quantile above 1":       func() { new(Sketch).Quantile(1.5) },
		"Quantile of NaN":        func() { new(Sketch).Quantile(math.NaN()) },
		"MeanInterval":           func() { MeanInterval(nil, 95) },
		"ClopperPearsonInterval": func() { ClopperPearsonInterval(3, 2, 0.95) },
		"RatioInterval":          func() { RatioInterval(make([]float64, 1), make([]float64, 2), 0.95) },
		"BootstrapQuantiles":     func() { BootstrapQuantiles(nil, nil, 0.95, 0, nil) },
		"MannWhitney":            func() { MannWhitney([]float64{math.NaN()}, []float64{1}) },
	} {
		func() {
			defer func() {
				message, _ := recover().(string)
				if !strings.HasPrefix(message, "stats: ") {
					t.Errorf("%s: panic %q", name, message)
				}
				messages.Check(t, name, message)
			}()
			action()
		}()
	}
}

func TestAddDoesNotAllocate(t *testing.T) {
	values, weights := randomWeightedValues(5, 1000)
	s := sketchOf(values, weights)
	other := sketchOf(values, weights)
	if n := testing.AllocsPerRun(10, func() {
		for i, v := range values {
			s.Add(v, weights[i])
		}
	}); n != 0 {
		t.Errorf("1,000 values cost %g allocations", n)
	}
	if n := testing.AllocsPerRun(10, func() { s.Reset(); s.Merge(other) }); n != 0 {
		t.Errorf("Reset and Merge cost %g allocations", n)
	}
}

func TestMergeScaledSetsWeightAndPreservesShape(t *testing.T) {
	t.Parallel()
	var from Sketch
	stream := rng.New(1, "blend", "values")
	for range 10_000 {
		from.Add(int64(stream.ExpDuration(time.Millisecond)), 1)
	}
	for _, scale := range []float64{1, 3} {
		var to Sketch
		to.MergeScaled(&from, scale, 1e9)
		if to.Count() != 1e9 {
			t.Errorf("the weight is %d, not 1e9", to.Count())
		}
		// Allow a relative error of 1/256, because each of the two sketches may be off by half a bucket (1/512).
		for _, q := range []float64{0, 0.1, 0.5, 0.99, 1} {
			if a, b := scale*from.Quantile(q), to.Quantile(q); !(math.Abs(a-b) <= a/256) {
				t.Errorf("quantile %v times %v: %v became %v", q, scale, a, b)
			}
		}
	}
}

func TestRaiseMaxKeepsTheCountAndTheMean(t *testing.T) {
	var s Sketch
	s.Add(10, 3)
	s.Add(30, 1)
	packed := s.CompactCopy()

	packed.RaiseMax(400)
	if packed.Max() != 400 || packed.Quantile(1) != 400 || packed.Count() != 4 || packed.Mean() != 15 {
		t.Errorf("%d values have the mean %g and the maximum %d", packed.Count(), packed.Mean(), packed.Max())
	}
}
