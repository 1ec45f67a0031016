package regions

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// measureGroupFailovers determines the RPO and the RTO of each group that fails over.
func (st *Stage) measureGroupFailovers() {
	st.groupRecoveries = nil
	loadEnd, _ := st.LoadAndRunEnd()
	for i := range st.StandbyGroups {
		x := &st.StandbyGroups[i]
		failedAt, _ := st.Faults.ClusterOutageStart(x.Group, sim.Time(x.StopAt))
		hasMoved := sim.Time(x.ResumeAt) < loadEnd
		resumeAt := st.Consumers.Outcome(x.Index).ReadableOnStandbyAt().Sub(0)
		st.groupRecoveries = append(st.groupRecoveries, tally.Recovery{
			IsOfGroup:         true,
			HasConsumers:      true,
			HasFailedOver:     hasMoved,
			FailedAt:          failedAt.Sub(0),
			ConsumersResumeAt: resumeAt,
			ResumeAtByGroup:   map[int]time.Duration{x.Group: resumeAt},
		})
		for _, stream := range st.StreamsOfGroup(x.Group) {
			if hasMoved && !st.hasProducerFailedOver(x, stream) {
				st.groupRecoveries = append(st.groupRecoveries, st.recoveryPointOf(x, stream))
			}
		}
	}
}

// hasProducerFailedOver reports whether the producer of a stream fails over in the same outage as a group.
func (st *Stage) hasProducerFailedOver(x *scenario.StandbyGroup, stream int) bool {
	return slices.ContainsFunc(st.outages, func(o outage) bool {
		return o.PrimaryStream == stream && o.StandbyStream != setup.NoIndex && o.From <= sim.Time(x.ResumeAt) &&
			sim.Time(x.StopAt) < o.To
	})
}

// recoveryPointOf returns the acknowledged records of a stream that the standby lacks when a group resumes there. The
// records that are merely on their way from a running cluster do not count.
func (st *Stage) recoveryPointOf(x *scenario.StandbyGroup, stream int) tally.Recovery {
	t := takeover{cluster: x.Cluster, at: sim.Time(x.ResumeAt)}
	t.failedAt, t.isDown = st.Faults.ClusterOutageStart(x.Group, t.at)
	historyStart := t.failedAt // The standby may receive the records from a mirror of an earlier topic.
	if st.CopyOnStandby(x, stream) == setup.NoIndex {
		historyStart = st.startOfRetainedHistory(stream, t.failedAt)
	}
	g := st.countGap(stream, &t, historyStart)
	r := tally.Recovery{
		IsOfGroup: true, HasMirror: g.hasMirror, MissingRecords: g.records, MissingAckedRecords: g.records,
	}
	writtenBy := func(at sim.Time) float64 { return st.Streams[stream].RecordsBetween(g.oldest, at) }
	switch records := writtenBy(t.failedAt); {
	case records < leastMissingRecords:
	case t.isDown:
		r.MissingPeriod = t.failedAt.Sub(g.oldest)
	default: // The producer may have left before the group resumes.
		r.MissingPeriod = rounding.FirstTimeAbove(g.oldest, t.failedAt, records-leastMissingRecords,
			writtenBy).Sub(g.oldest)
	}
	return r
}

// measureUnreadRecords notes the records that a group which fails over has not processed when its cluster is destroyed.
// If the cluster survives, the group skips those in flight.
func (st *Stage) measureUnreadRecords(x *scenario.StandbyGroup) {
	_, last := st.LoadAndRunEnd()
	g := st.Consumers.Outcome(x.Group)
	if !st.Faults.IsClusterDestroyed(g.Spec.Cluster, last) {
		g.SkipRecordsInFlight(func(s *recordstream.Stream) float64 { return st.recordsLeftInFlight(x, s) })
		return
	}
	destroyedAt, _ := g.LastFetchOutageStart()
	streams := g.Streams()
	for k, unread := range g.UnreadAfterFailover() {
		s := streams[k].Stream
		st.unreadAtFailover[s] = max(st.unreadAtFailover[s], unread+st.recordsInFlight(x.Group, s, destroyedAt))
	}
}
