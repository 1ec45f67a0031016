package controller

import (
	"math/bits"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// A partitionSet is a bit set of partitions that is iterated in ascending order.
type partitionSet []uint64

func newPartitionSet(partitions int) partitionSet {
	return make(partitionSet, (partitions+63)/64)
}

// setMembership adds p to the set if isMember is true, and removes it otherwise.
func (s partitionSet) setMembership(p kafka.PartitionID, isMember bool) {
	word := p >> 6
	bit := uint64(1) << uint(p&63)
	if isMember {
		s[word] |= bit
	} else {
		s[word] &^= bit
	}
}

// firstAtOrAfter returns the first member at or after p, or false if there is none.
func (s partitionSet) firstAtOrAfter(p kafka.PartitionID) (kafka.PartitionID, bool) {
	for word := int(p >> 6); word < len(s); word++ {
		rest := s[word]
		if word == int(p>>6) {
			rest &= ^uint64(0) << uint(p&63)
		}
		if rest != 0 {
			return kafka.PartitionID(word<<6 + bits.TrailingZeros64(rest)), true
		}
	}
	return 0, false
}
