package stats

import (
	"fmt"
	"iter"
	"math"
	"math/bits"
	"slices"
)

// subBuckets is the number of equal-width buckets into which a Sketch divides each power-of-two
// range [2^k, 2^(k+1)). With 256, the width of a bucket is at most 1/256 of its values.
const (
	subBucketBits = 8
	subBuckets    = 1 << subBucketBits
)

// A Sketch is a mergeable, weighted histogram of integers from 0 to 2⁶³−1, such as nanoseconds or
// record counts. Values below 512 are counted exactly. Above that, the values in a bucket are
// within 1/256 (0.4 %) of each other. Count, sum, minimum and maximum are exact. All state is
// integer, so the result of merging does not depend on the order.
//
// The zero value is an empty sketch, and a nil *Sketch can be read as an empty one. The total
// weight must stay below 2⁶⁴ (585 years in nanoseconds); exceeding it panics. Assigning a Sketch
// shares its memory, so use Merge or Compact to copy one.
type Sketch struct {
	count   uint64
	sumHigh uint64 // high word of Σ value × weight, which is below 2¹²⁷ because count is below 2⁶⁴
	sumLow  uint64
	min     int64 // undefined while count is 0
	max     int64
	// rows[0] counts the values 0 to 255, and rows[r] the range [2^(r+7), 2^(r+8)). A row is nil
	// until it receives a value.
	rows []*[subBuckets]uint64
	// If packed is not nil, it holds the buckets instead of rows. See Compact.
	packed []byte
}

// bucketIndex returns the row and column of the bucket that holds v.
func bucketIndex(v int64) (row, column int) {
	row = bits.Len64(uint64(v)|(subBuckets-1)) - subBucketBits
	return row, int(uint64(v)>>uint(max(row-1, 0))) & (subBuckets - 1)
}

// bucketBounds returns the smallest and the largest value of a bucket.
func bucketBounds(row, column int) (low, high int64) {
	if row == 0 {
		return int64(column), int64(column)
	}
	shift := uint(row - 1)
	low = int64(subBuckets+column) << shift
	return low, low + (1<<shift - 1)
}

// Add records value v with an integer weight, such as 1 for a record or nanoseconds for a
// time-weighted quantity. A weight of 0 has no effect. It panics if v is negative or if the total
// weight reaches 2⁶⁴.
func (s *Sketch) Add(v int64, weight uint64) {
	if weight == 0 {
		return
	}
	row, column := bucketIndex(v)
	if v < 0 || row >= len(s.rows) || s.rows[row] == nil {
		s.prepareAdd(v, row)
	}
	s.rows[row][column] += weight
	s.updateTotals(v, v, weight)
	high, low := bits.Mul64(uint64(v), weight)
	s.addSum(high, low)
}

// prepareAdd unpacks the sketch and allocates the given row. It panics if v is negative.
func (s *Sketch) prepareAdd(v int64, row int) {
	if v < 0 {
		panic(fmt.Sprintf("stats: a sketch takes no negative value, got %d", v))
	}
	s.unpack()
	s.ensureRow(row)
}

// ensureRow allocates rows[row] if it does not exist.
func (s *Sketch) ensureRow(row int) {
	for len(s.rows) <= row {
		s.rows = append(s.rows, nil)
	}
	if s.rows[row] == nil {
		s.rows[row] = new([subBuckets]uint64)
	}
}

// updateTotals updates count, min and max for a positive weight of values between low and high.
func (s *Sketch) updateTotals(low, high int64, weight uint64) {
	if s.count == 0 {
		s.min, s.max = low, high
	}
	s.min, s.max = min(s.min, low), max(s.max, high)
	count, carry := bits.Add64(s.count, weight, 0)
	if carry != 0 {
		panic("stats: the total weight of a sketch reached 2^64")
	}
	s.count = count
}

func (s *Sketch) addSum(high, low uint64) {
	var carry uint64
	s.sumLow, carry = bits.Add64(s.sumLow, low, 0)
	s.sumHigh, _ = bits.Add64(s.sumHigh, high, carry)
}

// Merge adds all values of other to s. A nil other is treated as empty. It panics if the total
// weight reaches 2⁶⁴.
func (s *Sketch) Merge(other *Sketch) {
	if other.Count() == 0 {
		return
	}
	if other == s {
		other = s.Compact()
	}
	s.unpack()
	s.updateTotals(other.min, other.max, other.count)
	s.addSum(other.sumHigh, other.sumLow)
	for b := range other.cells() {
		s.ensureRow(b.row)
		s.rows[b.row][b.column] += b.weight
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
	cumulative, added := 0.0, uint64(0)
	for c := range other.cells() {
		cumulative += float64(c.weight)
		upTo := uint64(weight*cumulative/otherWeight + 0.5)
		if n := upTo - added; n > 0 {
			low, high := bucketBounds(c.row, c.column)
			low, high = max(low, other.min), min(high, other.max)
			middle, row, column := low+(high-low)/2, c.row, c.column
			if scale != 1 {
				middle = int64(float64(float64(middle)*scale) + 0.5)
				row, column = bucketIndex(middle)
			}
			s.ensureRow(row)
			s.rows[row][column] += n
			s.updateTotals(middle, middle, n)
			s.addSum(bits.Mul64(uint64(middle), n))
			added = upTo
		}
	}
}

// Reset empties the sketch and keeps its allocated memory.
func (s *Sketch) Reset() {
	for _, row := range s.rows {
		if row != nil {
			*row = [subBuckets]uint64{}
		}
	}
	*s = Sketch{rows: s.rows}
}

// Count returns the total weight.
func (s *Sketch) Count() uint64 {
	if s == nil {
		return 0
	}
	return s.count
}

// Sum returns Σ value × weight, which is exact up to float64 rounding.
func (s *Sketch) Sum() float64 {
	if s == nil {
		return 0
	}
	return float64(s.sumHigh)*0x1p64 + float64(s.sumLow)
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
		for c := range s.cells() {
			if !yield(s.bucketOf(c)) {
				return
			}
		}
	}
}

func (s *Sketch) bucketOf(c cell) Bucket {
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
	n, below := float64(s.Count()), 0.0
	out := make([]float64, 0, len(qs))
	target := 0.0 // lower bound on the cumulative weight at the next quantile
	for c := range s.cells() {
		weight := float64(c.weight)
		for len(out) < len(qs) && below+weight >= target {
			if target = quantileRank(qs[len(out)], n); below+weight < target {
				break
			}
			value := float64(s.min)
			if b := s.bucketOf(c); target > 0 {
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

// A cell is a non-empty bucket, identified by its row and column.
type cell struct {
	row, column int
	weight      uint64
}

// flatIndex returns the cell's index among all buckets, in ascending order of value.
func (c cell) flatIndex() int { return c.row*subBuckets + c.column }

// cells yields the non-empty buckets in ascending order.
func (s *Sketch) cells() iter.Seq[cell] {
	return func(yield func(cell) bool) {
		if s.Count() == 0 {
			return
		}
		if s.packed != nil {
			unpackCells(s.packed, yield)
			return
		}
		for r, row := range s.rows {
			if row == nil {
				continue
			}
			for c, weight := range row {
				if weight != 0 && !yield(cell{r, c, weight}) {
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
	return s.sumHigh == other.sumHigh && s.sumLow == other.sumLow && s.min == other.min && s.max == other.max &&
		slices.Equal(slices.Collect(s.cells()), slices.Collect(other.cells()))
}
