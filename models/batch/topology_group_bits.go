package batch

import (
	"fmt"
	"math/bits"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// CheckGroupLimit returns an error if more consumer groups share a topic than the batch model
// supports.
func CheckGroupLimit(spec *scenario.Spec) error {
	spec, _ = spec.WithStandbyGroups()
	usedBits := make([]uint32, len(spec.Topics))
	for i := range spec.Groups {
		bit, err := freeGroupBit(&spec.Groups[i], func(topic int) uint32 { return usedBits[topic] })
		if err != nil {
			return err
		}
		for _, t := range spec.Groups[i].Topics {
			usedBits[t] |= 1 << bit
		}
	}
	return nil
}

// freeGroupBit returns the lowest bit of recordRange.processedByGroupMask that no other group uses in
// any of the topics of g.
func freeGroupBit(g *scenario.Group, usedBitsOf func(topic int) uint32) (uint, error) {
	var used uint32
	for _, t := range g.Topics {
		used |= usedBitsOf(t)
	}
	bit := bits.TrailingZeros32(^used)
	if bit == maxGroupsPerTopic {
		return 0, fmt.Errorf("the batch model cannot simulate more than %d groups that share a topic (group %s)",
			maxGroupsPerTopic, g.Name)
	}
	return uint(bit), nil
}
