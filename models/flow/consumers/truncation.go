package consumers

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// observeTruncations schedules an observation of the group's backlog just before each truncation,
// while the incident has not yet blocked any partition. If a mirror reads the topic, only mirrors
// count, because the records that they have copied survive.
func (st *Stage) observeTruncations(g *group) {
	for i := range st.Effects.Truncations() {
		t := &st.Effects.Truncations()[i]
		k := slices.IndexFunc(g.streams, func(s consumedStream) bool { return s.Stream == t.Stream })
		if k < 0 || (!st.Spec.IsMirror(g.spec) && st.isMirrored(t.Stream.TopicIndex)) ||
			!g.residence.measured.Contains(t.At) {
			continue
		}
		if st.IsMirroredOnlyForFailover(t.Stream.TopicIndex) &&
			st.Faults.IsClusterDestroyed(g.spec.Cluster, g.timeline.runEnd) {
			continue // Package regions counts the records that were neither mirrored nor processed.
		}
		g.scheduleAction(max(0, t.At-1), func() {
			unfetched := g.unfetchedRecords(k)
			t.NoteUnfetched(unfetched)
			g.unprocessedCountsByStream[k].TruncatedUnfetched.Add(way.Count{
				Records: t.ExtraLoss(unfetched), First: t.At.Sub(0),
			})
		})
	}
	// The backlog of a mirror, or of a group whose cluster is destroyed or replaced by a standby, is
	// needed later to count what the group has missed (countUnreadLosses in package regions).
	_, last := st.LoadAndRunEnd()
	if len(st.Effects.Truncations()) == 0 || st.Spec.IsMirror(g.spec) ||
		st.Faults.IsClusterDestroyed(g.spec.Cluster, last) ||
		slices.ContainsFunc(g.streams, func(s consumedStream) bool { return s.IsRerouted }) {
		return
	}
	for i := range st.Effects.Truncations() {
		if at := st.Effects.Truncations()[i].At; i == 0 || at != st.Effects.Truncations()[i-1].At {
			g.scheduleAction(max(0, at-1), func() { g.truncateBacklogs(st.Effects.Truncations(), at) })
		}
	}
}

// truncatedByPartition returns the records that the incident at the given time truncates in each of
// the group's partitions.
func (g *group) truncatedByPartition(all []effects.Truncation, at sim.Time) []float64 {
	truncated := make([]float64, len(g.partitions))
	for i := range all {
		topic := slices.Index(g.spec.Topics, all[i].Stream.TopicIndex)
		if all[i].At != at || topic < 0 {
			continue
		}
		for p := range g.partitions {
			if x := &g.partitions[p]; x.topicIndex == topic {
				truncated[p] += all[i].ByPartition[x.partitionNumber]
			}
		}
	}
	return truncated
}

// truncateBacklogs removes the records that the incident at the given time truncates from the
// backlogs of the group's members. They keep the records that they have already fetched.
func (g *group) truncateBacklogs(all []effects.Truncation, at sim.Time) {
	truncated := g.truncatedByPartition(all, at)
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		records := 0.0
		share := 0.0
		for p := range g.partitions {
			if x := &g.partitions[p]; x.ownerIndex == i && truncated[p] > 0 && x.blockedSince == sim.Never {
				records += truncated[p]
				share += g.partitionFractionOfMember(int32(p), m)
			}
		}
		if records == 0 {
			continue
		}
		g.identical.isStale = true
		m.brokerBacklog.RemoveNewest(records, func(partition int32) float64 {
			if partition == backlog.AllPartitions {
				return min(1, share)
			}
			return min(1, math.Ceil(truncated[partition]))
		})
	}
}

func (st *Stage) isMirrored(topic int) bool {
	for g := range st.GroupsConsuming(topic, 0) {
		if st.Spec.IsMirror(&st.Spec.Groups[g]) {
			return true
		}
	}
	return false
}

// unfetchedRecords returns the group's backlog in record stream k, without the records that its
// members have already fetched. It divides the fetched records among the streams by their backlog.
func (g *group) unfetchedRecords(k int) float64 {
	backlogs := g.unreadByStream()
	total := 0.0
	fetched := 0.0
	for i := range backlogs {
		backlogs[i] = max(0, backlogs[i])
		total += backlogs[i]
	}
	for _, i := range g.laggingMembers {
		fetched += g.members[i].fetchBuffer.Count() + g.members[i].pollRecordCount
	}
	if total <= fetched {
		return 0
	}
	return backlogs[k] * (total - fetched) / total
}

// LostWithUnfetchedTruncations returns the acknowledged records that each producer loses in incidents,
// including the truncated records that a lagging group had not fetched.
func (st *Stage) LostWithUnfetchedTruncations() setup.ByProducerTopic[float64] {
	lost := make(setup.ByProducerTopic[float64], len(st.Effects.Losses()))
	for i := range lost {
		for _, l := range st.Effects.Losses()[i] {
			lost[i] = append(lost[i], l.LostAcked)
		}
	}
	for _, t := range st.Effects.Truncations() {
		*lost.Of(st.Scenario, t.Stream) += t.ExtraLoss(t.Unfetched)
	}
	return lost
}
