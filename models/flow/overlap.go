package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// countedUntil holds, for each partition, the time up to which a state such as "leaderless" has
// been counted. Separately sampled incidents can affect a partition at the same time, and that time
// must count only once.
type countedUntil []sim.Time

// overlap records that partitions are in the state for some time, and returns how much of that time, summed over
// the partitions, was already counted. Calls come in the order in which incidents begin.
func (c *countedUntil) overlap(partitions []int32, from sim.Time, length time.Duration) (sum time.Duration) {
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
