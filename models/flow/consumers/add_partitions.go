package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
)

// groupGrowth holds the state of a group whose topics gain partitions during the run.
type groupGrowth struct {
	createdCounts []groups.PartitionCount // partitions that exist now, by topic of the group; nil if no topic gains any
	// unwrittenPartitions lists the added partitions that no producer writes to yet. They are not in
	// BlockedPartitions, so that the group can skip the time in which it keeps up.
	unwrittenPartitions []int32
}

// partitionCountsAt returns how many partitions each of a group's topics has at the given time.
func (st *Stage) partitionCountsAt(g *scenario.Group, at sim.Time) (counts []groups.PartitionCount) {
	for _, t := range g.Topics {
		counts = append(counts, groups.PartitionCount(st.TopicAt(t, at).Partitions))
	}
	return counts
}

// scheduleAddedPartitions schedules the effects of add_partitions faults on a group that has not
// formed yet.
func (st *Stage) scheduleAddedPartitions(g *group) {
	for _, t := range g.spec.Topics {
		for _, x := range st.Cluster.Topics().ChangesOf(scenario.AddPartitions, t) {
			counts := st.partitionCountsAt(g.spec, x.From)
			g.scheduleAction(x.From, func() {
				g.growth.createdCounts = counts
				g.resumeMembershipClock()
				g.membership.SetPartitionCounts(counts)
				g.waits.noteRebalance(wait.RebalanceAfterScaling)
			})
			// Only the group's leader starts a rebalance for new partitions, so only its refresh matters.
			refreshAt := faults.NextMetadataRefresh(st.Seed, "member/"+g.spec.Name+"/0", g.spec.Config.MetadataMaxAge,
				x.From)
			g.scheduleAction(refreshAt, g.refreshMetadata)
			g.growth.createdCounts = st.partitionCountsAt(g.spec, -1)
		}
	}
	if g.growth.createdCounts == nil {
		return
	}
	g.membership.SetPartitionCounts(g.growth.createdCounts)
	if g.state != nil {
		g.state.SetInitialTaskCount(g.growth.createdPartitionCount(g))
		if g.spec.UsesWarmupReplicas() {
			st.Warn(diag.StreamsPartitionsAdded.Warning(
				"group " + g.spec.Name +
					" is assumed to own the added partitions from the start, but a stateful Kafka Streams " +
					"application stops when its input topic has more partitions than its changelog topics").OfClient(metricname.OfGroup(g.spec.Name)))
		}
	}
	for k := range g.streams {
		if h := g.streams[k].Partitioning(); h != nil {
			g.streams[k].usualFractions = h.Steps()[0].Fractions
			for _, step := range h.Steps()[1:] {
				g.scheduleAction(step.From, func() { g.growth.repartition(g, k, step.Fractions) })
			}
		}
	}
}

// isCreated reports whether one of the group's partitions exists at the group's current time.
func (gg *groupGrowth) isCreated(g *group, p int) bool {
	return gg.createdCounts == nil ||
		g.partitions[p].partitionNumber < int(gg.createdCounts[g.partitions[p].topicIndex])
}

// setAsideAddedPartitions removes the partitions that do not exist yet from the blocked partitions
// of a group that has just formed.
func (gg *groupGrowth) setAsideAddedPartitions(g *group) {
	g.blockedPartitions = slices.DeleteFunc(g.blockedPartitions, func(p int32) bool {
		if gg.isCreated(g, int(p)) {
			return false
		}
		g.partitions[p].unownedSince = sim.Never
		gg.unwrittenPartitions = append(gg.unwrittenPartitions, p)
		return true
	})
}

// refreshMetadata lets the members discover the partitions that exist now. A paused member
// discovers them at a later refresh.
func (g *group) refreshMetadata() {
	if g.failedToForm {
		return
	}
	g.resumeMembershipClock()
	g.waits.noteRebalance(wait.RebalanceAfterScaling)
	if !g.membership.RefreshMetadata() {
		g.scheduleAction(g.now.Add(max(g.spec.Config.MetadataMaxAge, time.Second)), g.refreshMetadata)
	}
}

// repartition changes how one of the group's record streams is divided among its partitions.
func (gg *groupGrowth) repartition(g *group, stream int, fractions []float64) {
	for _, p := range g.blockedPartitions { // Store the records that have arrived with the old shares.
		if x := &g.partitions[p]; x.topicIndex == g.streams[stream].groupTopicIndex && x.recordsVisibleAt <= g.now {
			g.moveArrivalsToBacklog(p)
		}
	}
	g.streams[stream].storeCurrentFractions()
	g.streams[stream].usualFractions = fractions
	g.uneven.updateArrivalShares(g, stream)
	gg.unwrittenPartitions = slices.DeleteFunc(gg.unwrittenPartitions, func(p int32) bool {
		x := &g.partitions[p]
		if x.topicIndex != g.streams[stream].groupTopicIndex || fractions[x.partitionNumber] == 0 {
			return false
		}
		// The first owner of a partition finds no committed offset and follows auto.offset.reset.
		x.resetToLatest = way.None
		if x.ownerIndex == noOwner && x.unownedSince == sim.Never && resetsToLatest(&g.spec.Config) {
			x.resetToLatest = way.NewPartitions
		}
		x.blockedSince = g.now
		x.unownedSince = sim.Never
		g.blockedPartitions = append(g.blockedPartitions, p)
		return true
	})
}

// withoutUncreatedPartitions removes the partitions that do not exist yet from a list that has one
// entry for each of the group's partitions.
func (gg *groupGrowth) withoutUncreatedPartitions(
	g *group,
	offsets []autoscale.PartitionOffsets,
) []autoscale.PartitionOffsets {
	if gg.createdCounts == nil {
		return offsets
	}
	created := offsets[:0]
	for p := range offsets {
		if gg.isCreated(g, p) {
			created = append(created, offsets[p])
		}
	}
	return created
}

// createdPartitionCount returns how many of the group's partitions exist now.
func (gg *groupGrowth) createdPartitionCount(g *group) (count int) {
	if gg.createdCounts == nil {
		return len(g.partitions)
	}
	for _, n := range gg.createdCounts {
		count += int(n)
	}
	return count
}

// createdPartitionCountOf returns how many partitions the topic of a record stream has now.
func (gg *groupGrowth) createdPartitionCountOf(s *consumedStream) int {
	if gg.createdCounts == nil {
		return s.PartitionCount()
	}
	return int(gg.createdCounts[s.groupTopicIndex])
}
