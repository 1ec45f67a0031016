package flow

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/sim"
)

// A truncation holds the acknowledged records of a record stream that one incident removes from the
// end of the logs. The sampled incident has no backlog, so it counts most of them as already read.
type truncation struct {
	stream          *recordstream.Stream
	at              sim.Time
	recordFraction  float64         // share of the stream's records that go to the truncated partitions
	truncated, lost float64         // lost is the part that the sampled incident counts as lost
	unfetched       float64         // records of the stream that the slowest group had yet to fetch
	byPartition     map[int]float64 // truncated records by partition number
}

// noteTruncation adds the truncation of one partition to that of its incident and record stream.
func (sm *simulation) noteTruncation(partition int, t truncation) {
	if t.truncated <= t.lost {
		return
	}
	for i := len(sm.truncations) - 1; i >= 0 && sm.truncations[i].at == t.at; i-- {
		if x := &sm.truncations[i]; x.stream == t.stream {
			x.recordFraction, x.truncated, x.lost = x.recordFraction+t.recordFraction, x.truncated+t.truncated, x.lost+t.lost
			x.byPartition[partition] += t.truncated
			return
		}
	}
	t.byPartition = map[int]float64{partition: t.truncated}
	sm.truncations = append(sm.truncations, t)
}

// observeTruncations schedules an observation of the group's backlog just before each truncation,
// while the incident has not yet blocked any partition. If a mirror reads the topic, only mirrors
// count, because the records that they have copied survive.
func (sm *simulation) observeTruncations(g *consumerGroup) {
	for i := range sm.truncations {
		t := &sm.truncations[i]
		k := slices.IndexFunc(g.streams, func(s consumedStream) bool { return s.Stream == t.stream })
		if k < 0 || !sm.spec.IsMirror(g.spec) && sm.isMirrored(t.stream.TopicIndex) {
			continue
		}
		g.scheduleAction(max(0, t.at-1), func() { t.unfetched = max(t.unfetched, g.unfetchedRecords(k)) })
	}
	// The backlog of a mirror, or of a group whose cluster is destroyed or replaced by a standby, is
	// needed later to count what the group has missed (countUnreadLosses).
	_, last := sm.loadAndRunEnd()
	if len(sm.truncations) == 0 || sm.spec.IsMirror(g.spec) || sm.isClusterDestroyed(g.spec.Cluster, last) ||
		slices.ContainsFunc(g.streams, func(s consumedStream) bool { return s.IsRerouted }) {
		return
	}
	for i := range sm.truncations {
		if at := sm.truncations[i].at; i == 0 || at != sm.truncations[i-1].at {
			g.scheduleAction(max(0, at-1), func() { g.truncateBacklogs(sm.truncations, at) })
		}
	}
}

// truncatedByPartition returns the records that the incident at the given time truncates in each of
// the group's partitions.
func (g *consumerGroup) truncatedByPartition(all []truncation, at sim.Time) []float64 {
	truncated := make([]float64, len(g.partitions))
	for i := range all {
		topic := slices.Index(g.spec.Topics, all[i].stream.TopicIndex)
		if all[i].at != at || topic < 0 {
			continue
		}
		for p := range g.partitions {
			if x := &g.partitions[p]; x.topicIndex == topic {
				truncated[p] += all[i].byPartition[x.partitionNumber]
			}
		}
	}
	return truncated
}

// truncateBacklogs removes the records that the incident at the given time truncates from the
// backlogs of the group's members. They keep the records that they have already fetched.
func (g *consumerGroup) truncateBacklogs(all []truncation, at sim.Time) {
	truncated := g.truncatedByPartition(all, at)
	for _, i := range g.laggingMembers {
		m, records, share := &g.members[i], 0.0, 0.0
		for p := range g.partitions {
			if x := &g.partitions[p]; x.ownerIndex == i && truncated[p] > 0 && x.blockedSince == sim.Never {
				records, share = records+truncated[p], share+g.partitionFractionOfMember(int32(p), m)
			}
		}
		if records == 0 {
			continue
		}
		g.identicalMemberSetsStale = true
		m.brokerBacklog.RemoveNewest(records, func(partition int32) float64 {
			if partition == backlog.AllPartitions {
				return min(1, share)
			}
			return min(1, math.Ceil(truncated[partition]))
		})
	}
}

func (sm *simulation) isMirrored(topic int) bool {
	for g := range sm.groupsConsuming(topic, 0) {
		if sm.spec.IsMirror(&sm.spec.Groups[g]) {
			return true
		}
	}
	return false
}

// unfetchedRecords returns the group's backlog in record stream k, without the records that its
// members have already fetched. It divides the fetched records among the streams by their backlog.
func (g *consumerGroup) unfetchedRecords(k int) float64 {
	backlogs, total, fetched := g.unprocessedByStream(), 0.0, 0.0
	for i, gone := range g.unprocessedCountsByStream {
		backlogs[i] = max(0, backlogs[i]-gone.skipped-gone.deleted-gone.superseded)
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

// lostWithUnfetchedTruncations returns the acknowledged records that each producer loses in incidents,
// including the truncated records that a lagging group had not fetched. Both the truncated and the
// unfetched records are the newest of their partitions, so the smaller number is lost.
func (sm *simulation) lostWithUnfetchedTruncations() byProducerTopic[float64] {
	lost := make(byProducerTopic[float64], len(sm.losses))
	for i := range lost {
		lost[i] = mapSlice(sm.losses[i], func(l *recordLosses) float64 { return l.lostAcked })
	}
	for _, t := range sm.truncations {
		*lost.of(sm.precomputedScenario, t.stream) += max(0, min(t.truncated, float64(t.recordFraction*t.unfetched))-t.lost)
	}
	return lost
}
