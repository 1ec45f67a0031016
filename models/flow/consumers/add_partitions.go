package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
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
func (st *Stage) scheduleAddedPartitions(g *Group) {
	for _, t := range g.Spec.Topics {
		for _, x := range st.Cluster.Topics().ChangesOf(scenario.AddPartitions, t) {
			counts := st.partitionCountsAt(g.Spec, x.From)
			g.scheduleAction(x.From, func() {
				g.growth.createdCounts = counts
				g.resumeMembershipClock()
				g.Membership.SetPartitionCounts(counts)
			})
			// Only the group's leader starts a rebalance for new partitions, so only its refresh matters.
			refreshAt := faults.NextMetadataRefresh(st.Seed, "member/"+g.Spec.Name+"/0", g.Spec.Config.MetadataMaxAge, x.From)
			g.scheduleAction(refreshAt, g.refreshMetadata)
			g.growth.createdCounts = st.partitionCountsAt(g.Spec, -1)
		}
	}
	if g.growth.createdCounts == nil {
		return
	}
	g.Membership.SetPartitionCounts(g.growth.createdCounts)
	if g.state != nil {
		g.state.SetInitialTaskCount(g.growth.createdPartitionCount(g))
		if g.Spec.UsesWarmupReplicas() {
			st.Warn(diag.StreamsPartitionsAdded.Warning(
				"group " + g.Spec.Name + " is assumed to own the added partitions from the start, but a stateful Kafka Streams " +
					"application stops when its input topic has more partitions than its changelog topics"))
		}
	}
	for k := range g.Streams {
		if h := g.Streams[k].Partitioning(); h != nil {
			g.Streams[k].currentFractions = h.Steps()[0].Fractions
			for _, step := range h.Steps()[1:] {
				g.scheduleAction(step.From, func() { g.growth.repartition(g, k, step.Fractions) })
			}
		}
	}
}

// isCreated reports whether one of the group's partitions exists at the group's current time.
func (gg *groupGrowth) isCreated(g *Group, p int) bool {
	return gg.createdCounts == nil ||
		g.Partitions[p].PartitionNumber < int(gg.createdCounts[g.Partitions[p].TopicIndex])
}

// setAsideAddedPartitions removes the partitions that do not exist yet from the blocked partitions
// of a group that has just formed.
func (gg *groupGrowth) setAsideAddedPartitions(g *Group) {
	g.BlockedPartitions = slices.DeleteFunc(g.BlockedPartitions, func(p int32) bool {
		if gg.isCreated(g, int(p)) {
			return false
		}
		g.Partitions[p].unownedSince, gg.unwrittenPartitions = sim.Never, append(gg.unwrittenPartitions, p)
		return true
	})
}

// refreshMetadata lets the members discover the partitions that exist now. A paused member
// discovers them at a later refresh.
func (g *Group) refreshMetadata() {
	if g.failedToForm {
		return
	}
	g.resumeMembershipClock()
	if !g.Membership.RefreshMetadata() {
		g.scheduleAction(g.Now.Add(max(g.Spec.Config.MetadataMaxAge, time.Second)), g.refreshMetadata)
	}
}

// repartition changes how one of the group's record streams is divided among its partitions.
func (gg *groupGrowth) repartition(g *Group, stream int, fractions []float64) {
	for _, p := range g.BlockedPartitions { // Store the records that have arrived with the old shares.
		if x := &g.Partitions[p]; x.TopicIndex == g.Streams[stream].GroupTopicIndex && x.recordsVisibleAt <= g.Now {
			g.moveArrivalsToBacklog(p)
		}
	}
	adjustShares := func(sign float64) {
		for p := range g.Partitions {
			if x := &g.Partitions[p]; x.BlockedSince == sim.Never && x.TopicIndex == g.Streams[stream].GroupTopicIndex {
				g.adjustMemberShares(int32(p), x.OwnerIndex, sign)
			}
		}
	}
	adjustShares(-1)
	g.Streams[stream].currentFractions = fractions
	adjustShares(1)
	g.identical.isStale = true
	gg.unwrittenPartitions = slices.DeleteFunc(gg.unwrittenPartitions, func(p int32) bool {
		x := &g.Partitions[p]
		if x.TopicIndex != g.Streams[stream].GroupTopicIndex || fractions[x.PartitionNumber] == 0 {
			return false
		}
		// The first owner of a partition finds no committed offset and follows auto.offset.reset.
		x.resetsToLatest = x.OwnerIndex == noOwner && x.unownedSince == sim.Never && resetsToLatest(&g.Spec.Config)
		x.BlockedSince, x.unownedSince, g.BlockedPartitions = g.Now, sim.Never, append(g.BlockedPartitions, p)
		return true
	})
}

// withoutUncreatedPartitions removes the partitions that do not exist yet from a list that has one
// entry for each of the group's partitions.
func (gg *groupGrowth) withoutUncreatedPartitions(g *Group, offsets []autoscale.PartitionOffsets) []autoscale.PartitionOffsets {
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
func (gg *groupGrowth) createdPartitionCount(g *Group) (count int) {
	if gg.createdCounts == nil {
		return len(g.Partitions)
	}
	for _, n := range gg.createdCounts {
		count += int(n)
	}
	return count
}

// createdPartitionCountOf returns how many partitions the topic of a record stream has now.
func (gg *groupGrowth) createdPartitionCountOf(s *ConsumedStream) int {
	if gg.createdCounts == nil {
		return s.PartitionCount()
	}
	return int(gg.createdCounts[s.GroupTopicIndex])
}
