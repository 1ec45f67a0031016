package stats

import (
	"encoding/binary"
	"errors"
	"math/bits"
	"slices"
)

// errCorruptSketch is returned by UnmarshalBinary for data that MarshalBinary cannot have produced.
var errCorruptSketch = errors.New("the encoded sketch is corrupt")

// MarshalBinary implements encoding.BinaryMarshaler. The encoding is lossless: UnmarshalBinary
// restores an equal sketch.
func (s *Sketch) MarshalBinary() ([]byte, error) {
	c := s.CompactCopy()
	out := make([]byte, 0, 5*binary.MaxVarintLen64+len(c.packedBuckets))
	for _, v := range [...]uint64{c.totalWeight, c.sumHighWord, c.sumLowWord, uint64(c.min), uint64(c.max)} {
		out = binary.AppendUvarint(out, v)
	}
	return append(out, c.packedBuckets...), nil
}

// UnmarshalBinary implements encoding.BinaryUnmarshaler. It leaves s unchanged if data is not a
// valid sketch.
func (s *Sketch) UnmarshalBinary(data []byte) error {
	var header [5]uint64
	for i := range header {
		v, n := binary.Uvarint(data)
		if n <= 0 {
			return errCorruptSketch
		}
		header[i] = v
		data = data[n:]
	}
	decoded := Sketch{
		totalWeight: header[0],
		sumHighWord: header[1],
		sumLowWord:  header[2],
		min:         int64(header[3]),
		max:         int64(header[4]),
	}
	if !decoded.isConsistentWithPackedBuckets(data) {
		return errCorruptSketch
	}
	if decoded.totalWeight > 0 {
		decoded.packedBuckets = slices.Clone(data)
	}
	*s = decoded
	return nil
}

// isConsistentWithPackedBuckets reports whether the packed buckets match the sketch's count, minimum and
// maximum.
func (s *Sketch) isConsistentWithPackedBuckets(packed []byte) bool {
	if s.totalWeight == 0 {
		return len(packed) == 0
	}
	if s.min < 0 || s.max < s.min {
		return false
	}
	row, column := bucketRowAndColumn(s.min)
	first := uint64(nonEmptyBucket{row: row, column: column}.flatIndex())
	row, column = bucketRowAndColumn(s.max)
	last := uint64(nonEmptyBucket{row: row, column: column}.flatIndex())
	next := uint64(0)
	count := uint64(0)
	for isFirst := true; len(packed) > 0; isFirst = false {
		skipped, n := binary.Uvarint(packed)
		if n <= 0 || skipped > last || (isFirst && skipped != first) {
			return false
		}
		weight, m := binary.Uvarint(packed[n:])
		if m <= 0 || weight == 0 {
			return false
		}
		packed = packed[n+m:]
		next += skipped + 1
		var carry uint64
		count, carry = bits.Add64(count, weight, 0)
		if carry != 0 || next > last+1 {
			return false
		}
	}
	return count == s.totalWeight && next == last+1
}
