package flow

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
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
	g.quota.readLimits = sm.combineStreamLimits(sm.readLimits, recordstream.Indexes(sm.precomputedScenario.streams, func(s *recordstream.Stream) bool { return slices.Contains(g.spec.Topics, s.TopicIndex) }))
	g.quota.forwardingLimits = sm.combineStreamLimits(sm.writeLimits, recordstream.Indexes(sm.precomputedScenario.streams, func(s *recordstream.Stream) bool { return s.ForwardingGroupIndex == group }))
}

// combineStreamLimits returns the limits on the total rate of the given record streams. The slowest
// lane of a stream holds up the others. A stream without a limit counts at its own peak rate.
func (sm *simulation) combineStreamLimits(limits []writeLimit, streams []int) (list groupRateLimits) {
	var b producerBacklog
	for _, i := range streams {
		b.streams = append(b.streams, backlogStream{index: i})
	}
	b.futureLimits = slices.DeleteFunc(slices.Clone(limits), func(l writeLimit) bool { return !slices.Contains(streams, l.streamIndex) })
	slices.SortStableFunc(b.futureLimits, func(x, y writeLimit) int { return cmp.Compare(x.From, y.From) })
	for b.now != sim.Never {
		next, total, isLimited := b.updateLimits(nil, false), 0.0, false
		for k := range b.streams {
			rate := math.Inf(1)
			for _, l := range b.streams[k].lanes {
				rate = min(rate, l.maxRate/l.width)
			}
			if math.IsInf(rate, 1) {
				total += sm.streams[streams[k]].PeakRate(b.now, next)
			} else {
				total, isLimited = total+rate, true
			}
		}
		if isLimited {
			list = append(list, groupRateLimit{timespan.Span{From: b.now, To: next}, max(minGroupRate, total)})
		}
		b.now = next
	}
	return list
}
