package stats

import (
	"math"
	"testing"
)

// A decoded sketch equals the original and does not share memory with the encoded bytes.
func TestSketchBinaryRoundTrip(t *testing.T) {
	full := sketchOf(randomWeightedValues(7, 2000))
	one := new(Sketch)
	last := new(Sketch)
	reset := sketchOf(randomWeightedValues(8, 10))
	one.Add(0, 1)
	last.Add(math.MaxInt64, math.MaxUint64)
	reset.Reset()
	for name, s := range map[string]*Sketch{
		"full":                          full,
		"compact":                       full.CompactCopy(),
		"empty":                         {},
		"reset":                         reset,
		"0":                             one,
		"the greatest value and weight": last,
	} {
		data, err := s.MarshalBinary()
		if err != nil {
			t.Fatal(err)
		}
		decoded := new(Sketch)
		if err := decoded.UnmarshalBinary(data); err != nil || !decoded.Equal(s) {
			t.Errorf("%s: another sketch came back (%v)", name, err)
		}
		clear(data) // Overwrite the buffer, as callers may do after decoding.
		if !decoded.Equal(s) {
			t.Errorf("%s: the sketch shares the memory of its bytes", name)
		}
	}
}

// Truncated data is rejected. Data with one changed byte is either rejected or decodes to a usable
// sketch.
func TestUnmarshalHandlesCorruptData(t *testing.T) {
	s := sketchOf(randomWeightedValues(9, 50))
	data, err := s.MarshalBinary()
	if err != nil {
		t.Fatal(err)
	}
	for n := range data {
		decoded := new(Sketch)
		if err := decoded.UnmarshalBinary(data[:n]); err == nil {
			t.Errorf("%d of %d bytes are a sketch", n, len(data))
		}
		for _, flip := range []byte{1, 0x7f, 0x80, 0xff} {
			corrupted := append([]byte(nil), data...)
			corrupted[n] ^= flip
			if decoded.UnmarshalBinary(corrupted) == nil {
				// Merge to check that the decoded sketch is usable; this panics if a bucket index is out of range.
				decoded.Merge(s)
			}
		}
	}
}
