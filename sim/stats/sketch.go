package stats

import (
	"fmt"
	"iter"
	"math"
	"math/bits"
	"slices"
)

// bucketsPerPowerOfTwo is the number of equal-width buckets into which a Sketch divides each power-of-two
// range [2^k, 2^(k+1)). With 256, the width of a bucket is at most 1/256 of its values.
const (
	log2BucketsPerPowerOfTwo = 8
	bucketsPerPowerOfTwo     = 1 << log2BucketsPerPowerOfTwo
)

// A Sketch is a mergeable, weighted histogram of integers from 0 to 2⁶³−1, such as nanoseconds or
// record counts. Values below 512 are counted exactly. Above that, the values in a bucket are
// within 1/256 (0.4 %) of each other. Count, sum, minimum and maximum are exact. All state is
// integer, so the result of merging does not depend on the order.
//
// The zero value is an empty sketch, and a nil *Sketch can be read as an empty one. The total
// weight must stay below 2⁶⁴ (585 years in nanoseconds); exceeding it panics. Assigning a Sketch
// shares its memory, so use Merge or CompactCopy to copy one.
type Sketch struct {
	totalWeight uint64
	// upper 64 bits of the 128-bit sum of value × weight; it cannot overflow, as the total weight is below 2⁶⁴
	sumHighWord uint64
	sumLowWord  uint64
	min         int64 // smallest value added; undefined while the sketch is empty
	max         int64
	// bucketRows holds the bucket weights. Row 0 counts the values 0 to 255, and row r the range
	// [2^(r+7), 2^(r+8)). A row is nil until it receives a value.
	bucketRows []*[bucketsPerPowerOfTwo]uint64
	// packedBuckets holds the varint-encoded buckets of a sketch that CompactCopy returned. If it
	// is not nil, it replaces bucketRows.
	packedBuckets []byte
}

// bucketRowAndColumn returns the row and column of the bucket that holds v.
func bucketRowAndColumn(v int64) (row, column int) {
	row = bits.Len64(uint64(v)|(bucketsPerPowerOfTwo-1)) - log2BucketsPerPowerOfTwo
	return row, int(uint64(v)>>uint(max(row-1, 0))) & (bucketsPerPowerOfTwo - 1)
}

// bucketBounds returns the smallest and the largest value of a bucket.
func bucketBounds(row, column int) (low, high int64) {
	if row == 0 {
		return int64(column), int64(column)
	}
	shift := uint(row - 1)
	low = int64(bucketsPerPowerOfTwo+column) << shift
	return low, low + (1<<shift - 1)
}

// Add records value v with an integer weight, such as 1 for a record or nanoseconds for a
// time-weighted quantity. A weight of 0 has no effect. It panics if v is negative or if the total
// weight reaches 2⁶⁴.
func (s *Sketch) Add(v int64, weight uint64) {
	if weight == 0 {
		return
	}
	row, column := bucketRowAndColumn(v)
	if v < 0 || row >= len(s.bucketRows) || s.bucketRows[row] == nil {
		s.prepareRowForAdd(v, row)
	}
	s.bucketRows[row][column] += weight
	s.updateWeightAndRange(v, v, weight)
	high, low := bits.Mul64(uint64(v), weight)
	s.addToSum(high, low)
}

// RaiseMax moves one unit of weight from the maximum up to v, and keeps the count and the mean. It has no effect if the
// sketch is empty or v is not above its maximum.
func (s *Sketch) RaiseMax(v int64) {
	if s.Count() == 0 || v <= s.max {
		return
	}
	row, column := bucketRowAndColumn(v)
	s.prepareRowForAdd(v, row)
	s.bucketRows[row][column]++

	row, column = bucketRowAndColumn(s.max)
	s.bucketRows[row][column]--
	s.max = v
	if s.totalWeight == 1 { // The only value is also the minimum and the mean.
		s.min = v
		s.sumLowWord = uint64(v)
	}
}

// prepareRowForAdd unpacks the sketch and allocates the given row. It panics if v is negative.
func (s *Sketch) prepareRowForAdd(v int64, row int) {
	if v < 0 {
		panic(fmt.Sprintf("stats: a sketch takes no negative value, got %d", v))
	}
	s.unpack()
	s.ensureRow(row)
}

// ensureRow allocates the given row of buckets if it does not exist.
func (s *Sketch) ensureRow(row int) {
	for len(s.bucketRows) <= row {
		s.bucketRows = append(s.bucketRows, nil)
	}
	if s.bucketRows[row] == nil {
		s.bucketRows[row] = new([bucketsPerPowerOfTwo]uint64)
	}
}

// updateWeightAndRange adds a positive weight to the sketch's total weight, and extends its minimum
// and maximum to include low and high.
func (s *Sketch) updateWeightAndRange(low, high int64, weight uint64) {
	if s.totalWeight == 0 {
		s.min, s.max = low, high
	}
	s.min, s.max = min(s.min, low), max(s.max, high)
	count, carry := bits.Add64(s.totalWeight, weight, 0)
	if carry != 0 {
		panic("stats: the total weight of a sketch reached 2^64")
	}
	s.totalWeight = count
}

func (s *Sketch) addToSum(high, low uint64) {
	var carry uint64
	s.sumLowWord, carry = bits.Add64(s.sumLowWord, low, 0)
	s.sumHighWord, _ = bits.Add64(s.sumHighWord, high, carry)
}

// Merge adds all values of other to s. A nil other is treated as empty. It panics if the total
// weight reaches 2⁶⁴.
func (s *Sketch) Merge(other *Sketch) {
	if other.Count() == 0 {
		return
	}
	if s.Count() == 0 && s.bucketRows == nil && other.packedBuckets != nil {
		*s = *other.CompactCopy()
		return
	}
	if other == s {
		other = s.CompactCopy()
	}
	s.unpack()
	s.updateWeightAndRange(other.min, other.max, other.totalWeight)
	s.addToSum(other.sumHighWord, other.sumLowWord)
	for b := range other.nonEmptyBuckets() {
		s.ensureRow(b.row)
		s.bucketRows[b.row][b.column] += b.weight
	}
}

// MergeScaled adds the distribution of other to s, with its values multiplied by scale and its
// total weight set to weight. Each bucket is represented by its midpoint, and the bucket weights
// are rounded so that they add up to the total.
func (s *Sketch) MergeScaled(other *Sketch, scale, weight float64) {
	otherWeight := float64(other.Count())
	if otherWeight == 0 || weight <= 0 {
		return
	}
	s.unpack()
	cumulative := 0.0
	added := uint64(0)
	for c := range other.nonEmptyBuckets() {
		cumulative += float64(c.weight)
		upTo := uint64(weight*cumulative/otherWeight + 0.5)
		if n := upTo - added; n > 0 {
			low, high := bucketBounds(c.row, c.column)
			low, high = max(low, other.min), min(high, other.max)
			middle := low + (high-low)/2
			row := c.row
			column := c.column
			if scale != 1 {
				middle = int64(float64(float64(middle)*scale) + 0.5)
				row, column = bucketRowAndColumn(middle)
			}
			s.ensureRow(row)
			s.bucketRows[row][column] += n
			s.updateWeightAndRange(middle, middle, n)
			s.addToSum(bits.Mul64(uint64(middle), n))
			added = upTo
		}
	}
}

// Reset empties the sketch and keeps its allocated memory.
func (s *Sketch) Reset() {
	for _, row := range s.bucketRows {
		if row != nil {
			*row = [bucketsPerPowerOfTwo]uint64{}
		}
	}
	*s = Sketch{bucketRows: s.bucketRows}
}

// Count returns the total weight.
func (s *Sketch) Count() uint64 {
	if s == nil {
		return 0
	}
	return s.totalWeight
}

// Sum returns Σ value × weight, which is exact up to float64 rounding.
func (s *Sketch) Sum() float64 {
	if s == nil {
		return 0
	}
	return float64(s.sumHighWord)*0x1p64 + float64(s.sumLowWord)
}

// Mean returns the weighted mean, which is exact up to rounding, or NaN if the sketch is empty.
func (s *Sketch) Mean() float64 { return s.Sum() / float64(s.Count()) }

// Min returns the smallest value added, or 0 if the sketch is empty.
func (s *Sketch) Min() int64 {
	if s.Count() == 0 {
		return 0
	}
	return s.min
}

// Max returns the largest value added, or 0 if the sketch is empty.
func (s *Sketch) Max() int64 {
	if s.Count() == 0 {
		return 0
	}
	return s.max
}

// A Bucket is an inclusive range of values and the weight recorded in it.
type Bucket struct {
	Low, High int64
	Weight    uint64
}

// Buckets yields the non-empty buckets in ascending order. The first and the last are clamped to
// the sketch's minimum and maximum.
func (s *Sketch) Buckets() iter.Seq[Bucket] {
	return func(yield func(Bucket) bool) {
		for c := range s.nonEmptyBuckets() {
			if !yield(s.bucketOf(c)) {
				return
			}
		}
	}
}

func (s *Sketch) bucketOf(c nonEmptyBucket) Bucket {
	low, high := bucketBounds(c.row, c.column)
	return Bucket{max(low, s.min), min(high, s.max), c.weight}
}

// Quantile returns the q-quantile: the smallest value that is greater than or equal to a fraction q
// of the weight. The result is accurate to 1/256, and exact if the nearby values are below 512.
// Within a wider bucket, the weight is assumed to be spread evenly. Quantile(0) is Min and
// Quantile(1) is Max. It returns NaN if the sketch is empty, and panics unless q is in [0, 1].
func (s *Sketch) Quantile(q float64) float64 { return s.Quantiles([]float64{q})[0] }

// Quantiles returns the Quantile for each element of qs in a single pass. qs must be in ascending
// order.
func (s *Sketch) Quantiles(qs []float64) []float64 {
	n := float64(s.Count())
	below := 0.0
	out := make([]float64, 0, len(qs))
	target := 0.0 // cumulative weight that must be reached before the next requested quantile can occur
	for c := range s.nonEmptyBuckets() {
		weight := float64(c.weight)
		for len(out) < len(qs) && below+weight >= target {
			target = quantileRank(qs[len(out)], n)
			if below+weight < target {
				break
			}
			value := float64(s.min)
			b := s.bucketOf(c)
			if target > 0 {
				value = float64(b.Low) + float64((target-below)/weight*float64(b.High-b.Low))
			}
			out = append(out, value)
		}
		if len(out) == len(qs) {
			break
		}
		below += weight
	}
	fallback := float64(s.Max())
	if n == 0 {
		fallback = math.NaN()
	}
	for i, q := range qs {
		checkQuantile(q)
		if i >= len(out) {
			out = append(out, fallback)
		}
	}
	return out
}

// A nonEmptyBucket holds the position (row and column) and the weight of a sketch's bucket.
type nonEmptyBucket struct {
	row, column int
	weight      uint64
}

// flatIndex returns the bucket's index among all buckets, in ascending order of value.
func (c nonEmptyBucket) flatIndex() int { return c.row*bucketsPerPowerOfTwo + c.column }

// nonEmptyBuckets yields the non-empty buckets in ascending order.
func (s *Sketch) nonEmptyBuckets() iter.Seq[nonEmptyBucket] {
	return func(yield func(nonEmptyBucket) bool) {
		if s.Count() == 0 {
			return
		}
		if s.packedBuckets != nil {
			unpackBuckets(s.packedBuckets, yield)
			return
		}
		for r, row := range s.bucketRows {
			if row == nil {
				continue
			}
			for c, weight := range row {
				if weight != 0 && !yield(nonEmptyBucket{r, c, weight}) {
					return
				}
			}
		}
	}
}

// Equal reports whether two sketches have the same buckets, count, sum, minimum and maximum.
func (s *Sketch) Equal(other *Sketch) bool {
	if s.Count() != other.Count() || s.Count() == 0 {
		return s.Count() == other.Count()
	}
	return s.sumHighWord == other.sumHighWord && s.sumLowWord == other.sumLowWord && s.min == other.min &&
		s.max == other.max &&
		slices.Equal(slices.Collect(s.nonEmptyBuckets()), slices.Collect(other.nonEmptyBuckets()))
}
