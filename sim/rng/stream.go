// Package rng provides named streams of random numbers. A stream is determined by a seed, the name
// of an entity and the purpose of its draws. Streams with different names are independent, and
// adding a stream does not affect the others.
//
// The generator is Philox4x64-10 (Salmon, Moraes, Dror, Shaw: Parallel random numbers: as easy as
// 1, 2, 3, SC11), which is philox4x64 in C++26: a keyed bijection of a counter. It needs no seeding
// step and no state beyond the counter, so copying a stream forks it.
package rng

import (
	"math"
	"math/bits"
)

// A Stream is a sequence of random numbers. Copying a Stream forks it: both copies continue with
// the same numbers. The zero Stream has the key (0, 0), which is not meant to belong to any name;
// create streams with New.
type Stream struct {
	philoxKey          [2]uint64
	nextBlockIndex     uint64 // Philox counter: the index of the next block of four random words
	outputBlock        [4]uint64
	unusedWordsInBlock int // number of unused 64-bit words at the end of outputBlock
}

// New returns the stream for a seed, an entity and a purpose, as in New(seed,
// "producer/playback/3", "arrivals"). The boundary between the names matters: ("ab", "c") and ("a",
// "bc") are different streams. Names are hashed to 64 bits, so n names collide with probability
// n²/2⁶⁵.
func New(seed uint64, entity, purpose string) Stream {
	return Stream{philoxKey: [2]uint64{seed, hashNames(entity, purpose)}}
}

// DeriveSeed returns the seed for one of several independent runs (replications) of a scenario,
// given the base seed and the run's index. For a given base seed, different indices yield different
// seeds.
func DeriveSeed(seed, index uint64) uint64 {
	return mix64(mix64(seed+philoxKeyIncrement0) + index*philoxKeyIncrement0)
}

// hashNames returns a 64-bit hash of the two names. It applies FNV-1a to len(a), a and b, and then
// mixes the result so that every input bit affects every output bit.
func hashNames(a, b string) uint64 {
	const offset, prime = 0xcbf29ce484222325, 0x100000001b3
	h := uint64(offset)
	for n, i := uint64(len(a)), 0; i < 8; i++ {
		h = (h ^ n&0xff) * prime
		n >>= 8
	}
	for i := range len(a) {
		h = (h ^ uint64(a[i])) * prime
	}
	for i := range len(b) {
		h = (h ^ uint64(b[i])) * prime
	}
	return mix64(h)
}

// mix64 is a bijection of 64-bit words in which each input bit changes about half of the output
// bits. It is the finalizer of MurmurHash3 (Appleby, public domain) with the constants of variant
// 13 (Stafford, "Better bit mixing", 2011).
func mix64(h uint64) uint64 {
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return h ^ h>>31
}

// Constants of Philox4x64: the multipliers of the two lanes and the Weyl
// increments of the two key words (golden ratio and √3 − 1, times 2⁶⁴).
const (
	philoxMultiplier0   = 0xD2E7470EE14C6C93
	philoxMultiplier1   = 0xCA5A826395121157
	philoxKeyIncrement0 = 0x9E3779B97F4A7C15
	philoxKeyIncrement1 = 0xBB67AE8584CAA73B
	philoxRounds        = 10
)

// generateNextBlock computes the next block of four words.
func (s *Stream) generateNextBlock() {
	x0 := s.nextBlockIndex
	x1 := uint64(0)
	x2 := uint64(0)
	x3 := uint64(0)
	k0 := s.philoxKey[0]
	k1 := s.philoxKey[1]
	for range philoxRounds {
		high0, low0 := bits.Mul64(philoxMultiplier0, x0)
		high1, low1 := bits.Mul64(philoxMultiplier1, x2)
		x0 = high1 ^ x1 ^ k0
		x1 = low1
		x2 = high0 ^ x3 ^ k1
		x3 = low0
		k0 += philoxKeyIncrement0
		k1 += philoxKeyIncrement1
	}
	s.outputBlock = [4]uint64{x0, x1, x2, x3}
	s.nextBlockIndex++
	s.unusedWordsInBlock = len(s.outputBlock)
}

// Uint64 returns a uniformly distributed 64-bit value.
func (s *Stream) Uint64() uint64 {
	if s.unusedWordsInBlock == 0 {
		s.generateNextBlock()
	}
	s.unusedWordsInBlock--
	return s.outputBlock[(3-s.unusedWordsInBlock)&3]
}

// Float64 returns a uniformly distributed multiple of 2⁻⁵³ in [0, 1).
func (s *Stream) Float64() float64 { return float64(s.Uint64()>>11) * 0x1p-53 }

// Float64InOpenInterval returns a uniformly distributed odd multiple of 2⁻⁵³ in (0, 1). It never returns 0 or
// 1, and u and 1−u are equally likely.
func (s *Stream) Float64InOpenInterval() float64 { return (float64(s.Uint64()>>12) + 0.5) * 0x1p-52 }

// Bernoulli returns true with probability p, accurate to 2⁻⁵³. It panics unless p is in [0, 1]. It
// consumes one 64-bit word of the stream regardless of p.
func (s *Stream) Bernoulli(p float64) bool {
	if !(p >= 0 && p <= 1) {
		panic("rng: Bernoulli needs a probability in [0, 1]")
	}
	return s.Float64() < p
}

// Uint64N returns an unbiased, uniformly distributed number in [0, n). It panics if n is 0.
//
// The result is the high word of the 128-bit product of n and a random word. The word is redrawn if
// the product's low word shows that the result would be overrepresented. Source: Lemire, Fast
// random integer generation in an interval, ACM TOMACS 29 (2019).
func (s *Stream) Uint64N(n uint64) uint64 {
	if n == 0 {
		panic("rng: Uint64N needs a positive bound")
	}
	high, low := bits.Mul64(s.Uint64(), n)
	if low < n {
		for excess := -n % n; low < excess; {
			high, low = bits.Mul64(s.Uint64(), n)
		}
	}
	return high
}

// IntN returns an unbiased, uniformly distributed number in [0, n). It panics unless n is positive.
func (s *Stream) IntN(n int) int {
	if n <= 0 {
		panic("rng: IntN needs a positive bound")
	}
	return int(s.Uint64N(uint64(n)))
}

// Exp returns an exponentially distributed number with mean 1, using inverse transform sampling.
// The largest possible result is 53 ln 2 ≈ 36.7.
func (s *Stream) Exp() float64 { return -math.Log(s.Float64InOpenInterval()) }

// Norm returns a standard normal random number, using inverse transform sampling. It consumes one
// 64-bit word per call. Unlike the Box-Muller method, it caches no second value that copies of the
// stream would share.
func (s *Stream) Norm() float64 { return math.Sqrt2 * math.Erfinv(2*s.Float64InOpenInterval()-1) }
