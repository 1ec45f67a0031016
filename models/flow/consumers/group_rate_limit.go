package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
)

// applyGroupRateLimits slows a group down while brokers limit what it reads or what it forwards. A
// forwarding group loses nothing, because it stops consuming while its producers' buffers are full.
func (st *Stage) applyGroupRateLimits(group int, g *Group) {
	if len(st.Effects.ReadLimits())+len(st.Effects.WriteLimits()) == 0 {
		return
	}
	g.quota.readLimits = st.combineStreamLimits(st.Effects.ReadLimits(),
		recordstream.Indexes(st.Scenario.Streams, func(s *recordstream.Stream) bool {
			return slices.Contains(g.Spec.Topics, s.TopicIndex)
		}))
	g.quota.forwardingLimits = st.combineStreamLimits(st.Effects.WriteLimits(),
		recordstream.Indexes(st.Scenario.Streams, func(s *recordstream.Stream) bool { return s.ForwardingGroupIndex == group }))
}

// combineStreamLimits returns the limits on the total rate of the given record streams.
func (st *Stage) combineStreamLimits(limits []sendqueue.Limit, streams []int) (list effects.GroupRateLimits) {
	for period, rate := range sendqueue.TotalLimits(limits, st.Streams, streams) {
		list = append(list, effects.GroupRateLimit{Span: period, MaxRecordsPerSecond: max(effects.MinGroupRate, rate)})
	}
	return list
}
