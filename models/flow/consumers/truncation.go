package consumers

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// observeTruncations schedules an observation of the group's backlog just before each truncation's leader
// fails. Earlier faults of the incident may have caused that backlog. If a mirror reads the topic, only mirrors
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
		g.scheduleAction(max(0, t.LastRead-1), func() {
			// The backlog may be concentrated in the truncated partitions. Only the mean includes blocked ones.
			unfetched := max(float64(t.RecordFraction*g.unfetchedRecords(k)), g.backlogInTruncatedPartitions(k, t))
			t.NoteUnfetched(unfetched)
			g.unprocessedCountsByStream[k].TruncatedUnfetched.Add(way.Count{
				Records: t.ExtraLoss(unfetched), First: t.LastRead.Sub(0),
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
	isScheduled := map[sim.Time]bool{}
	for i := range st.Effects.Truncations() {
		if at := st.Effects.Truncations()[i].LastRead; !isScheduled[at] {
			isScheduled[at] = true
			g.scheduleAction(max(0, at-1), func() { g.truncateBacklogs(st.Effects.Truncations(), at) })
		}
	}
}

// truncatedByPartition returns the records that the failure at the given time truncates in each of
// the group's partitions.
func (g *group) truncatedByPartition(all []effects.Truncation, at sim.Time) []float64 {
	truncated := make([]float64, len(g.partitions))
	for i := range all {
		topic := slices.Index(g.spec.Topics, all[i].Stream.TopicIndex)
		if all[i].LastRead != at || topic < 0 {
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

// truncateBacklogs removes the records that the failure at the given time truncates from the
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

// backlogInTruncatedPartitions returns the records of stream k that the group's members have yet to fetch from the
// partitions of a truncation.
func (g *group) backlogInTruncatedPartitions(k int, t *effects.Truncation) float64 {
	topic := g.streams[k].groupTopicIndex
	unread := g.unreadByStream()
	if unread[k] <= 0 {
		return 0
	}
	unreadInTopic := 0.0
	for i := range g.streams {
		if g.streams[i].groupTopicIndex == topic {
			unreadInTopic += max(0, unread[i])
		}
	}
	records := 0.0
	for p := range g.partitions {
		if x := &g.partitions[p]; x.topicIndex == topic && t.ByPartition[x.partitionNumber] > 0 {
			records += g.backlogOfOwner(int32(p))
		}
	}
	return records * unread[k] / unreadInTopic
}

// backlogOfOwner returns the records that the owner of partition p can fetch from it.
func (g *group) backlogOfOwner(p int32) (records float64) {
	x := &g.partitions[p]
	if x.ownerIndex == noOwner || x.blockedSince != sim.Never {
		return 0
	}
	m := &g.members[x.ownerIndex]
	share := g.partitionFractionOfMember(p, m)
	for _, r := range m.brokerBacklog.Ranges() {
		switch {
		case r.Redelivered:
		case r.Partition == p:
			records += r.Count
		case r.Partition == backlog.AllPartitions:
			records += float64(share * r.Count)
		}
	}
	return records
}
