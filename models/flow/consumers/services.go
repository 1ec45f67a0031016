package consumers

import (
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
)

// attachServiceLatency makes a group's members wait for the services that they call.
func (st *Stage) attachServiceLatency(group int, g *Group) (err error) {
	if len(g.Spec.Processing.Calls) == 0 || st.ServiceModel.MaxCallingConsumers(group) == 0 {
		return nil
	}
	if g.processingCost.serviceLatencies, err = st.Calls.ServiceRun().ProcessingTimes(group); err != nil {
		return err
	}
	g.ForwardBacklog.TracksCalls = setup.CallsPublishingService(st.Spec, g.Spec)
	st.blockGroupOnPublishStalls(group, g)
	g.processingCost.maxConcurrentServiceCallers = float64(st.ServiceModel.MaxCallingConsumers(group))
	for _, x := range g.processingCost.serviceLatencies[1:] {
		g.scheduleEvent(memberEvent{at: x.From, kind: serviceLatencyChanges})
	}
	return nil
}

// blockGroupOnPublishStalls stops a group while a service that it calls waits for Kafka. A poll ends
// only when all of its records are processed, so a single stalled call holds up a member.
func (st *Stage) blockGroupOnPublishStalls(group int, g *Group) {
	calls := st.Spec.CallFanOut(g.Spec.Processing.Calls...)
	var stalled []timespan.Span
	for _, x := range st.Calls.ServiceRun().ProduceStalls {
		if calls[x.ServiceIndex] > 0 && x.Timeout > 0 {
			stalled = append(stalled, timespan.Span{From: x.From, To: min(x.ResumeAt, x.Until.Add(x.Timeout))})
		}
	}
	for _, x := range timespan.Union(stalled) {
		for p := range st.GroupPartitionCount(group) {
			st.Effects.AddReadOutage(group, effects.ReadOutage{
				From: x.From, Partition: int32(p), MemberResumeTimes: []effects.ConsumerResumeTime{{At: x.To}},
			})
		}
	}
}
