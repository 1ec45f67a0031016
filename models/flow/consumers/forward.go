package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/forwarding"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim"
)

// unprocessedByStream returns how many records of each record stream the group has not processed.
func (g *group) unprocessedByStream() []float64 {
	if g.forwardBacklog.TracksCalls {
		return g.uncalledByStream()
	}
	ends := g.unprocessedCountsByStream
	g.unprocessedCountsByStream = slices.Clone(ends)
	g.countRemainingBacklog()
	backlog := make([]float64, len(g.unprocessedCountsByStream))
	for k := range g.unprocessedCountsByStream {
		backlog[k] = g.unprocessedCountsByStream[k].Pending + g.unprocessedCountsByStream[k].Skipped +
			g.unprocessedCountsByStream[k].Deleted + g.unprocessedCountsByStream[k].superseded +
			g.unprocessedCountsByStream[k].elsewhere
	}
	g.unprocessedCountsByStream = ends
	return backlog
}

// updateForwardedStreams delays the record streams that a group forwards according to the group's
// lag.
func (st *Stage) updateForwardedStreams(group int) {
	g := st.groups[group]
	if g.spec.Forward == nil {
		return
	}
	for _, i := range st.StreamIndexesByTopic[*g.spec.Forward] {
		s := &st.Streams[i]
		if s.ForwardingGroupIndex != group {
			continue
		}
		k := slices.Index(st.StreamsOfGroup(group), s.SourceStreamIndex)
		in := &g.streams[k]
		switch {
		case len(g.forwardBacklog.Samples) > 0:
			input := func(from, to sim.Time) float64 { return g.writtenRecords(k, from, to) }
			s.SetAcceptedRate(g.forwardBacklog.OutputRate(k, input, in.RateCurve().End()), nil)
			s.FractionOfProducerRate = retry.ForwardedFraction(g.spec)
			s.WriterPeriod = nil
			s.CopyActiveAndDropPeriods(&recordstream.Stream{})
		case in.ForwardingGroupIndex != setup.NoIndex && in.RateCurve() != s.RateCurve():
			// An earlier group has lagged.
			s.SetAcceptedRate(in.RateCurve(), nil)
			s.FractionOfProducerRate = (1 - in.abortedFraction) * retry.ForwardedFraction(g.spec) *
				in.FractionOfProducerRate
			s.CopyActiveAndDropPeriods(in.Stream)
			s.WriterPeriod = in.WriterPeriod
		}
	}
}

// sampleForwardBacklog ends a step that began at from, for a group that passes its records on.
func (g *group) sampleForwardBacklog(from sim.Time) {
	if g.spec.Forward != nil {
		g.forwardBacklog.NoteBlocked(g.now, len(g.blockedPartitions))
	}
	if g.spec.Forward != nil || g.forwardBacklog.TracksCalls {
		isLagging := len(g.laggingMembers) > 0 || len(g.blockedPartitions) > 0
		g.forwardBacklog.RecordStep(timespan.Span{From: from, To: g.now}, isLagging, g.unforwardedByStream)
	}
}

// unforwardedByStream is like unprocessedByStream. It includes all records if a standby group has yet to start.
func (g *group) unforwardedByStream() []float64 {
	if g.now > g.residence.running.From || g.arrival == nil {
		return g.unprocessedByStream()
	}
	all := make([]float64, len(g.streams))
	for k := range all {
		all[k] = g.writtenRecords(k, 0, g.now)
	}
	return all
}

// applyForwardingBackpressure makes a forwarding group stop consuming while it cannot write to its
// destination.
func (st *Stage) applyForwardingBackpressure(g *group) {
	if g.spec.Writer == nil {
		return
	}
	fullBuffers := forwarding.FullBufferOutages(st.Run, st.Effects, g.index)
	failedTasks := forwarding.OversizedRecordOutages(st.Run, g.index)
	g.timeline.addReadOutages(slices.Concat(fullBuffers, failedTasks)...)
	if len(failedTasks) > 0 {
		st.Warn(diag.RecordRejected.Warning(st.Spec.RejectedRecordMessage(g.spec)).About(g.spec.Name))
	}
}

// ForwardBacklogs returns the backlog of each group, which is empty unless the group passes its records on.
func (st *Stage) ForwardBacklogs() []forwarding.Backlog {
	backlogs := make([]forwarding.Backlog, len(st.groups))
	for i, g := range st.groups {
		backlogs[i] = g.forwardBacklog
	}
	return backlogs
}

// uncalledByStream returns for how many records of each record stream the group has made no calls.
// Calls are spread over the duration of a poll.
func (g *group) uncalledByStream() []float64 {
	records := make([]float64, len(g.streams))
	g.subtractBacklog(records, g.now)
	for k := range records {
		records[k] = g.unprocessedCountsByStream[k].gone() - records[k]
	}
	return records
}
