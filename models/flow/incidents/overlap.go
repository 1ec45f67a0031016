package incidents

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// countedUntilByPartition holds, for each partition, the time up to which a state such as "leaderless" has
// been counted. Separately sampled incidents can affect a partition at the same time, and that time
// must count only once.
type countedUntilByPartition []sim.Time

// addAndReturnOverlap records that the partitions are in a state, such as leaderless, for the given
// period. It returns the part of that period that was already counted, summed over the partitions.
// Calls must come in the order in which incidents begin.
func (c *countedUntilByPartition) addAndReturnOverlap(partitions []int32, from sim.Time, length time.Duration) (sum time.Duration) {
	if length == 0 {
		return 0
	}
	for _, p := range partitions {
		for len(*c) <= int(p) {
			*c = append(*c, 0)
		}
		until := &(*c)[p]
		sum += min(length, max(0, until.Sub(from)))
		*until = max(*until, from.Add(length))
	}
	return sum
}
