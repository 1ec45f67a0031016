package producer

import (
	"iter"
	"math/bits"
	"slices"
)

// An indexSet is a bit set of small integers. Member i is bit i%64 of word i/64.
type indexSet []uint64

// bitsetWordCount returns the number of words needed for a set of the integers 0..n-1.
func bitsetWordCount(n int) int { return (n + 63) / 64 }

func (s indexSet) add(i int32)      { s[i>>6] |= 1 << (uint32(i) & 63) }
func (s indexSet) remove(i int32)   { s[i>>6] &^= 1 << (uint32(i) & 63) }
func (s indexSet) has(i int32) bool { return s[i>>6]&(1<<(uint32(i)&63)) != 0 }

func (s indexSet) clear() {
	for w := range s {
		s[w] = 0
	}
}

// members iterates over the set in ascending order. The loop may remove the current member, but change no other.
func (s indexSet) members(yield func(int32) bool) {
	for w, word := range s {
		for ; word != 0; word &= word - 1 {
			if !yield(int32(w<<6 + bits.TrailingZeros64(word))) {
				return
			}
		}
	}
}

// nextCommonMember returns the smallest integer ≥ from that is in both s and t, or -1.
func (s indexSet) nextCommonMember(t indexSet, from int32) int32 {
	w := int(from >> 6)
	if w >= len(s) {
		return -1
	}
	word := s[w] & t[w] &^ (1<<(uint32(from)&63) - 1)
	for word == 0 {
		w++
		if w >= len(s) {
			return -1
		}
		word = s[w] & t[w]
	}
	return int32(w<<6 + bits.TrailingZeros64(word))
}

// commonMembers yields the members of both sets in ascending order, starting at from. The loop may
// add and remove members.
func (s indexSet) commonMembers(t indexSet, from int32) iter.Seq[int32] {
	return func(yield func(int32) bool) {
		for i := s.nextCommonMember(t, from); i >= 0; i = s.nextCommonMember(t, i+1) {
			if !yield(i) {
				return
			}
		}
	}
}

// previousMemberCyclic returns the largest member that is smaller than before. If there is none, it
// wraps around and returns the largest member. It returns -1 if the set is empty.
func (s indexSet) previousMemberCyclic(before int32) int32 {
	last := int32(-1)
	for w, word := range slices.Backward(s) {
		if word == 0 {
			continue
		}
		if last < 0 {
			last = int32(w<<6 + bits.Len64(word) - 1)
		}
		if int32(w<<6) >= before {
			continue
		}
		if int32(w) == before>>6 {
			word &= 1<<(uint32(before)&63) - 1
		}
		if word != 0 {
			return int32(w<<6 + bits.Len64(word) - 1)
		}
	}
	return last
}

// intersects reports whether s and t have a common member.
func (s indexSet) intersects(t indexSet) bool {
	for w := range s {
		if s[w]&t[w] != 0 {
			return true
		}
	}
	return false
}
