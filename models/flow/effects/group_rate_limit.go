package effects

import (
	"math"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A GroupRateLimit caps the records per second that a group consumes during a period.
type GroupRateLimit struct {
	timespan.Span
	MaxRecordsPerSecond float64
}

// GroupRateLimits is a list of limits with sorted, disjoint periods.
type GroupRateLimits []GroupRateLimit

// MinGroupRate is the lowest limit on a group's rate, in records/s. It keeps the time per record
// finite.
const MinGroupRate = 1

// MinRate returns the lowest limit between two times, or +Inf if there is none.
func (list GroupRateLimits) MinRate(from, to sim.Time) float64 {
	least := math.Inf(1)
	for i := sort.Search(len(list), func(i int) bool { return list[i].To > from }); i < len(list) && list[i].From < to; i++ {
		least = min(least, list[i].MaxRecordsPerSecond)
	}
	return least
}
