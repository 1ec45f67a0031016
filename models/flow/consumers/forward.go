package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/forwarding"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim"
)

// unprocessedByStream returns how many records of each record stream the group has not processed.
func (g *Group) unprocessedByStream() []float64 {
	if g.ForwardBacklog.TracksCalls {
		return g.uncalledByStream()
	}
	ends := g.UnprocessedCountsByStream
	g.UnprocessedCountsByStream = slices.Clone(ends)
	g.countRemainingBacklog()
	backlog := make([]float64, len(g.UnprocessedCountsByStream))
	for k := range g.UnprocessedCountsByStream {
		backlog[k] = g.UnprocessedCountsByStream[k].Pending + g.UnprocessedCountsByStream[k].Skipped +
			g.UnprocessedCountsByStream[k].Deleted + g.UnprocessedCountsByStream[k].superseded
	}
	g.UnprocessedCountsByStream = ends
	return backlog
}

// updateForwardedStreams delays the record streams that a group forwards according to the group's
// lag.
func (st *Stage) updateForwardedStreams(group int) {
	g := st.groups[group]
	if len(g.ForwardBacklog.Samples) == 0 {
		return
	}
	for i := range st.Streams {
		s := &st.Streams[i]
		if s.ForwardingGroupIndex != group {
			continue
		}
		for k := range g.Streams {
			if in := &g.Streams[k]; in.Stream == &st.Streams[s.SourceStreamIndex] {
				s.SetAcceptedRate(g.ForwardBacklog.OutputRate(k, in.UnabortedRecordsBetween, in.RateCurve().End()), s.Delay())
				s.FractionOfProducerRate = retry.ForwardedFraction(g.Spec)
				s.CopyActiveAndDropPeriods(&recordstream.Stream{})
			}
		}
	}
}

// sampleForwardBacklog ends a step that began at from, for a group that passes its records on.
func (g *Group) sampleForwardBacklog(from sim.Time) {
	if g.Spec.Forward != nil || g.ForwardBacklog.TracksCalls {
		isLagging := len(g.LaggingMembers) > 0 || len(g.BlockedPartitions) > 0
		g.ForwardBacklog.RecordStep(timespan.Span{From: from, To: g.Now}, isLagging, g.unprocessedByStream)
	}
}

// applyForwardingBackpressure makes a forwarding group stop consuming while it cannot write to its
// destination.
func (st *Stage) applyForwardingBackpressure(group int) {
	g := &st.Spec.Groups[group]
	if g.Writer == nil {
		return
	}
	fullBuffers := forwarding.FullBufferOutages(st.Run, st.Effects, group)
	failedTasks := forwarding.OversizedRecordOutages(st.Run, group)
	for _, outage := range slices.Concat(fullBuffers, failedTasks) {
		st.Effects.AddReadOutage(group, outage)
	}
	if len(failedTasks) > 0 {
		st.Warn(diag.RecordRejected.Warning(st.Spec.RejectedRecordMessage(g)).About(g.Name))
	}
}

// ForwardBacklogs returns the backlog of each group, which is empty unless the group passes its records on.
func (st *Stage) ForwardBacklogs() []forwarding.Backlog {
	backlogs := make([]forwarding.Backlog, len(st.groups))
	for i, g := range st.groups {
		backlogs[i] = g.ForwardBacklog
	}
	return backlogs
}

// uncalledByStream returns for how many records of each record stream the group has made no calls.
// Calls are spread over the duration of a poll.
func (g *Group) uncalledByStream() []float64 {
	records := make([]float64, len(g.Streams))
	g.subtractBacklog(records, g.Now)
	for k := range records {
		records[k] = g.UnprocessedCountsByStream[k].gone() - records[k]
	}
	return records
}
