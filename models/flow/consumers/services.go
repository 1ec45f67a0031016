package consumers

import (
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/sim"
)

// serviceCalls makes the members of a group wait for the downstream services that they call.
type serviceCalls struct {
	latencies    []timelapse.ProcessingTime // current and future; nil if the group calls no service
	allLatencies []timelapse.ProcessingTime // those of the whole run
	maxCallers   float64                    // number of members that can call the services at the same time
}

// waitSeconds returns how long a member waits for the services per record, beyond its own processing time. The
// running members share the capacity of the services.
func (sc *serviceCalls) waitSeconds(g *group, x *timelapse.ProcessingTime) float64 {
	shared := x.SecondsPerRecordAllBacklogged * min(1, float64(g.metrics.runningMemberCount)/sc.maxCallers)
	own := g.processingCost.workSecondsPerRecord / g.processingCost.threadCount
	return g.failing.secondsForFailedCalls(g, x) + max(0, max(x.SecondsPerRecordAlone, shared)-own)
}

// updateWait recomputes the service wait after the service latency or the number of running
// members has changed.
func (sc *serviceCalls) updateWait(g *group) {
	if len(sc.latencies) == 0 {
		return
	}
	for len(sc.latencies) > 1 && sc.latencies[1].From <= g.now {
		g.failing.countFailedCalls(g)
		sc.latencies = sc.latencies[1:]
	}
	g.processingCost.failedCallSecondsPerRecord = g.failing.secondsForFailedCalls(g, &sc.latencies[0])
	if waits := sc.waitSeconds(g, &sc.latencies[0]); waits != g.processingCost.serviceWaitSecondsPerRecord {
		g.processingCost.serviceWaitSecondsPerRecord = waits
		g.keepsUpUntil = 0
	}
}

// slowestDuring returns the index of the service that the group's calls waited for in most of a period. It returns
// false if the group calls none.
func (sc *serviceCalls) slowestDuring(period timespan.Span) (service int, found bool) {
	longest := sim.Time(0)
	for i, x := range sc.allLatencies {
		end := period.To
		if i+1 < len(sc.allLatencies) {
			end = min(end, sc.allLatencies[i+1].From)
		}
		if overlap := end - max(x.From, period.From); overlap >= longest {
			service = x.SlowestService
			found = true
			longest = overlap
		}
	}
	return service, found
}

// attachServiceLatency makes a group's members wait for the services that they call.
func (st *Stage) attachServiceLatency(g *group) (err error) {
	if len(g.spec.Processing.Calls) == 0 || st.ServiceModel.MaxCallingConsumers(g.index) == 0 {
		return nil
	}
	if g.services.latencies, err = st.Calls.ServiceRun().ProcessingTimes(g.index); err != nil {
		return err
	}
	g.services.allLatencies = g.services.latencies
	g.forwardBacklog.TracksCalls = setup.CallsPublishingService(st.Spec, g.spec)
	st.blockGroupOnPublishStalls(g)
	g.services.maxCallers = float64(st.ServiceModel.MaxCallingConsumers(g.index))
	for _, x := range g.services.latencies[1:] {
		g.scheduleEvent(memberEvent{at: x.From, kind: serviceLatencyChanges})
	}
	return nil
}

// blockGroupOnPublishStalls stops a group while a service that it calls waits for Kafka. A poll ends
// only when all of its records are processed, so a single stalled call holds up a member.
func (st *Stage) blockGroupOnPublishStalls(g *group) {
	calls := st.Spec.CallFanOut(g.spec.Processing.Calls...)
	var stalled []timespan.Span
	for _, x := range st.Calls.ServiceRun().ProduceStalls {
		if calls[x.ServiceIndex] > 0 && x.Timeout > 0 {
			stalled = append(stalled, timespan.Span{From: x.From, To: min(x.ResumeAt, x.Until.Add(x.Timeout))})
		}
	}
	for _, x := range timespan.Union(stalled) {
		for p := range st.GroupPartitionCount(g.index) {
			g.timeline.addReadOutages(effects.ReadOutage{
				From: x.From, Partition: int32(p), MemberResumeTimes: []effects.ConsumerResumeTime{{At: x.To}},
				ResumeCause: wait.DownstreamCall.On(wait.Consumer),
			})
		}
	}
}
