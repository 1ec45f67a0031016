package flow

import (
	"math"
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// A groupRateLimit caps the records per second that a group consumes during a period.
type groupRateLimit struct {
	timespan.Span
	maxRecordsPerSecond float64
}

// groupRateLimits is a list of limits with sorted, disjoint periods.
type groupRateLimits []groupRateLimit

// minGroupRate is the lowest limit on a group's rate, in records/s. It keeps the time per record
// finite.
const minGroupRate = 1

// minRate returns the lowest limit between two times, or +Inf if there is none.
func (list groupRateLimits) minRate(from, to sim.Time) float64 {
	least := math.Inf(1)
	for i := sort.Search(len(list), func(i int) bool { return list[i].To > from }); i < len(list) && list[i].From < to; i++ {
		least = min(least, list[i].maxRecordsPerSecond)
	}
	return least
}

// applyGroupRateLimits slows a group down while brokers limit what it reads or what it forwards. A
// forwarding group loses nothing, because it stops consuming while its producers' buffers are full.
func (sm *simulation) applyGroupRateLimits(group int, g *consumerGroup) {
	if len(sm.readLimits)+len(sm.writeLimits) == 0 {
		return
	}
	g.quota.readLimits = sm.combineStreamLimits(sm.readLimits,
		recordstream.Indexes(sm.precomputedScenario.streams, func(s *recordstream.Stream) bool { return slices.Contains(g.spec.Topics, s.TopicIndex) }))
	g.quota.forwardingLimits = sm.combineStreamLimits(sm.writeLimits,
		recordstream.Indexes(sm.precomputedScenario.streams, func(s *recordstream.Stream) bool { return s.ForwardingGroupIndex == group }))
}

// combineStreamLimits returns the limits on the total rate of the given record streams.
func (sm *simulation) combineStreamLimits(limits []sendqueue.Limit, streams []int) (list groupRateLimits) {
	for period, rate := range sendqueue.TotalLimits(limits, sm.streams, streams) {
		list = append(list, groupRateLimit{period, max(minGroupRate, rate)})
	}
	return list
}
