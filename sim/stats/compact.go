package stats

import (
	"encoding/binary"
	"slices"
)

// Compact returns an independent copy that uses little memory: two to four bytes per non-empty
// bucket for small weights, and at most twelve. The copy can be read like any Sketch, and the first
// Add or Merge into it unpacks it. The copy of a nil Sketch is empty.
func (s *Sketch) Compact() *Sketch {
	if s.Count() == 0 {
		return new(Sketch)
	}
	if s.packed != nil {
		c := *s
		c.packed, c.rows = slices.Clone(s.packed), nil
		return &c
	}
	var scratch [16 << 10]byte // on the stack and usually large enough, so only the copy is allocated
	packed, next := scratch[:0], 0
	for b := range s.cells() {
		packed = packCell(packed, b, &next)
	}
	return &Sketch{
		count: s.count, sumHigh: s.sumHigh, sumLow: s.sumLow, min: s.min, max: s.max,
		packed: slices.Clip(slices.Clone(packed)),
	}
}

// packCell appends two varints: the number of buckets skipped since next, and the cell's weight.
func packCell(dst []byte, b cell, next *int) []byte {
	position := b.flatIndex()
	dst = binary.AppendUvarint(dst, uint64(position-*next))
	*next = position + 1
	return binary.AppendUvarint(dst, b.weight)
}

// unpackCells yields the cells that packCell encoded.
func unpackCells(src []byte, yield func(cell) bool) {
	next := 0
	for len(src) > 0 {
		skipped, n := binary.Uvarint(src)
		weight, m := binary.Uvarint(src[n:])
		src = src[n+m:]
		position := next + int(skipped)
		next = position + 1
		if !yield(cell{position / subBuckets, position % subBuckets, weight}) {
			return
		}
	}
}

// unpack expands a compact sketch so that values can be added to it.
func (s *Sketch) unpack() {
	packed := s.packed
	s.packed = nil
	unpackCells(packed, func(b cell) bool {
		s.ensureRow(b.row)
		s.rows[b.row][b.column] += b.weight
		return true
	})
}
