package stats

import (
	"encoding/binary"
	"slices"
)

// CompactCopy returns an independent copy that uses little memory: two to four bytes per non-empty
// bucket for small weights, and at most twelve. The copy can be read like any Sketch, and the first
// Add or Merge into it unpacks it. The copy of a nil Sketch is empty.
func (s *Sketch) CompactCopy() *Sketch {
	if s.Count() == 0 {
		return new(Sketch)
	}
	if s.packedBuckets != nil {
		c := *s
		c.bucketRows = nil // Packed buckets never change, so the copy can share them.
		return &c
	}
	// This stack buffer usually holds all packed buckets, so only the final copy is allocated.
	var scratch [16 << 10]byte
	packed := scratch[:0]
	next := 0
	for b := range s.nonEmptyBuckets() {
		packed = appendPackedBucket(packed, b, &next)
	}
	return &Sketch{
		totalWeight: s.totalWeight, sumHighWord: s.sumHighWord, sumLowWord: s.sumLowWord, min: s.min, max: s.max,
		packedBuckets: slices.Clip(slices.Clone(packed)),
	}
}

// Compact replaces the sketch with its CompactCopy.
func (s *Sketch) Compact() { *s = *s.CompactCopy() }

// appendPackedBucket encodes a non-empty bucket as two varints: the number of empty buckets between
// the index *next and this bucket, and the bucket's weight. It advances *next past the bucket.
func appendPackedBucket(dst []byte, b nonEmptyBucket, next *int) []byte {
	position := b.flatIndex()
	dst = binary.AppendUvarint(dst, uint64(position-*next))
	*next = position + 1
	return binary.AppendUvarint(dst, b.weight)
}

// unpackBuckets yields the non-empty buckets that appendPackedBucket encoded in src.
func unpackBuckets(src []byte, yield func(nonEmptyBucket) bool) {
	next := 0
	for len(src) > 0 {
		skipped, n := binary.Uvarint(src)
		weight, m := binary.Uvarint(src[n:])
		src = src[n+m:]
		position := next + int(skipped)
		next = position + 1
		if !yield(nonEmptyBucket{position / bucketsPerPowerOfTwo, position % bucketsPerPowerOfTwo, weight}) {
			return
		}
	}
}

// unpack expands a compact sketch so that values can be added to it.
func (s *Sketch) unpack() {
	packed := s.packedBuckets
	s.packedBuckets = nil
	unpackBuckets(packed, func(b nonEmptyBucket) bool {
		s.ensureRow(b.row)
		s.bucketRows[b.row][b.column] += b.weight
		return true
	})
}
