package regions

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A replay holds the output of a group in a destroyed cluster that the group writes again on the standby.
type replay struct {
	records float64 // only those that no mirror had copied
	newer   float64 // the records after them, whose input is not on the standby
}

// Recreated returns how many unmirrored records of a stream in a destroyed cluster their group has
// written again, because it has read its input again on the standby.
func (st *Stage) Recreated(s *recordstream.Stream) float64 { return st.replays[s].records }

// Unreplaced returns how many of the last records of a stream remain lost with their cluster,
// because neither a group nor an outbox writes them again on the standby.
func (st *Stage) Unreplaced(s *recordstream.Stream, last float64) float64 {
	return st.withoutReplaced(s, last, st.replays[s], sim.Never, func(r *effects.Resend) bool {
		return st.Faults.IsClusterDestroyed(st.Spec.Topics[s.TopicIndex].Cluster, r.At)
	})
}

// unreplacedAtTakeover returns how many of the last records of a stream, which the given period covers, have not been
// written again on the standby when it takes over.
func (st *Stage) unreplacedAtTakeover(s *recordstream.Stream, last float64, period timespan.Span, at sim.Time) float64 {
	var replayed replay
	if x := st.StandbyGroups.Replacing(s.ForwardingGroupIndex); x != nil && sim.Time(x.ResumeAt) < at {
		replayed = st.replays[s]
	}
	return st.withoutReplaced(s, last, replayed, at, func(r *effects.Resend) bool {
		return r.At <= at && r.Sent.Overlaps(period)
	})
}

// withoutReplaced subtracts a replay and the selected resends from the last records of a stream.
// Each instance of a relay has its own checkpoint, so a resend replaces at most the instance's
// share.
func (st *Stage) withoutReplaced(
	s *recordstream.Stream, last float64, replayed replay, until sim.Time, isSelected func(*effects.Resend) bool,
) float64 {
	rest := last - replayed.records
	for _, r := range st.Effects.Resends() {
		if r.From != st.OriginalStreamOf(s) || !isSelected(&r) || !st.reachesStandbyOf(s, &r, until) {
			continue
		}
		resent := min(last, st.recordsCoveredBy(&r, s))
		resent -= min(replayed.records, max(0, resent-replayed.newer))
		rest -= resent * r.Records / r.From.SentRecords(r.Sent.From, r.Sent.To)
	}
	return max(0, rest)
}

// recordsCoveredBy returns how many of the last records of a stream have originals in the period of a
// resend. The records that a forwarding group had not processed are not among them.
func (st *Stage) recordsCoveredBy(r *effects.Resend, s *recordstream.Stream) float64 {
	if s == r.From {
		return s.SentRecords(r.Sent.From, r.Sent.To)
	}
	records := s.RecordsBetween(0, s.RateCurve().End())
	forwarded := 1.0
	for s != r.From {
		group := s.ForwardingGroupIndex
		source := &st.Streams[s.SourceStreamIndex]
		forwarded *= retry.ForwardedFraction(&st.Spec.Groups[group])
		records -= float64(forwarded * st.recordsInFlight(group, source, r.Sent.To))
		s = source
	}
	return max(0, records-float64(forwarded*s.RecordsBetween(0, r.Sent.From)))
}

// reachesStandbyOf reports whether the records of a resend reach, before a time, a topic that
// replaces that of a stream: the output of its group after the failover, or a mirror.
func (st *Stage) reachesStandbyOf(s *recordstream.Stream, r *effects.Resend, until sim.Time) bool {
	if s == r.From {
		return true
	}
	successor := st.StandbyGroups.Replacing(s.ForwardingGroupIndex)
	mirrors := st.Spec.TopicsReachedFrom(s.TopicIndex)
	for i := range st.Streams {
		to := &st.Streams[i]
		replaces := (successor != nil && to.ForwardingGroupIndex == successor.Index) ||
			(to.TopicIndex != s.TopicIndex && slices.Contains(mirrors, to.TopicIndex))
		if replaces && st.OriginalStreamOf(to) == r.To && st.isForwardedTo(to, r.At, until) {
			return true
		}
	}
	return false
}

// isForwardedTo reports whether the records that were sent at sentAt reach a stream. Every consumer group that
// forwards them on the way must read them, and a group that fails over must resume before until.
func (st *Stage) isForwardedTo(s *recordstream.Stream, sentAt, until sim.Time) bool {
	for ; s.ForwardingGroupIndex != setup.NoIndex; s = &st.Streams[s.SourceStreamIndex] {
		x := st.StandbyGroups.WithIndex(s.ForwardingGroupIndex)
		if (x != nil && sim.Time(x.ResumeAt) >= until) ||
			!st.Consumers.Outcome(s.ForwardingGroupIndex).ReadsRecordsOf(sentAt) {
			return false
		}
	}
	return true
}

// measureReplays determines the records that groups leave behind when they fail over, and those that they write again.
func (st *Stage) measureReplays() {
	st.unreadAtFailover = map[*recordstream.Stream]float64{}
	st.replays = map[*recordstream.Stream]replay{}
	for i := range st.StandbyGroups {
		st.measureUnreadRecords(&st.StandbyGroups[i])
		st.measureRecreatedRecords(&st.StandbyGroups[i])
	}
}

// measureRecreatedRecords finds the output that a group replaces when it reads its input again on the standby. The
// replay and the unmirrored output both end with the last record that the group processed, so the shorter one is their
// overlap. The replay lacks the input that was not mirrored either.
func (st *Stage) measureRecreatedRecords(x *scenario.StandbyGroup) {
	_, last := st.LoadAndRunEnd()
	g := st.Consumers.Outcome(x.Group)
	if g.Spec.Forward == nil || g.Spec.IgnoresRereads() || st.Spec.Topics[*g.Spec.Forward].Cluster != g.Spec.Cluster ||
		!st.Faults.IsClusterDestroyed(g.Spec.Cluster, last) {
		return
	}
	streams := g.Streams()
	forwarded := retry.ForwardedFraction(g.Spec)
	for _, i := range st.StreamIndexesByTopic[*g.Spec.Forward] {
		output := &st.Streams[i]
		if output.ForwardingGroupIndex != x.Group {
			continue
		}
		k := slices.Index(st.StreamsOfGroup(x.Group), output.SourceStreamIndex)
		unavailable := max(0, st.unmirroredRecords(streams[k].Stream, x.Cluster)-st.unreadAtFailover[streams[k].Stream])
		missing := st.unmirroredRecords(output, x.Cluster) - float64(forwarded*unavailable)
		st.replays[output] = replay{
			max(0, min(forwarded*st.replayedRecords(x, streams, k), missing)), forwarded * unavailable,
		}
	}
}

// replayedRecords returns how many records of streams[k] a group reads again on the standby. The
// group counts them only by the standby's topic, which may mirror several, so each stream gets its
// share of the records that were processed.
func (st *Stage) replayedRecords(x *scenario.StandbyGroup, streams []consumers.StreamOutcome, k int) (records float64) {
	standby := st.Consumers.Outcome(x.Index)
	topic := x.Topics[streams[k].TopicPosition]
	processed := 0.0
	for _, c := range standby.Rereads(slices.Index(standby.Spec.Topics, topic)) {
		if c.Way.IsSwitch() {
			records += c.Records
		}
	}
	for i := range streams {
		if x.Topics[streams[i].TopicPosition] == topic {
			processed += streams[i].Processed
		}
	}
	return records * streams[k].Processed / max(1, processed)
}

// unmirroredRecords returns how many records of a stream in a destroyed cluster never reach the standby.
func (st *Stage) unmirroredRecords(s *recordstream.Stream, standby int) float64 {
	if m := st.Spec.MirrorOf(s.TopicIndex, standby); m >= 0 {
		mirror := st.Consumers.Outcome(m)
		streams := mirror.Streams()
		if k := slices.IndexFunc(streams, func(o consumers.StreamOutcome) bool { return o.Stream == s }); k >= 0 {
			records, _ := st.destroyedBacklog(mirror, &streams[k])
			return records
		}
	}
	return s.RecordsBetween(0, s.RateCurve().End())
}
