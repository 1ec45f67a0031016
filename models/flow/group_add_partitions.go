package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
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
	// blockedPartitions, so that the group can skip the time in which it keeps up.
	unwrittenPartitions []int32
}

// recordFractionOfPartition returns the fraction of the record stream that goes to a partition at
// the group's current time.
func (s consumedStream) recordFractionOfPartition(partition int) float64 {
	if s.currentFractions != nil {
		return s.currentFractions[partition]
	}
	return s.Stream.RecordFractionOfPartition(partition)
}

// partitionCountsAt returns how many partitions each of a group's topics has at the given time.
func (sm *simulation) partitionCountsAt(g *scenario.Group, at sim.Time) (counts []groups.PartitionCount) {
	for _, t := range g.Topics {
		counts = append(counts, groups.PartitionCount(sm.topicAt(t, at).Partitions))
	}
	return counts
}

// scheduleAddedPartitions schedules the effects of add_partitions faults on a group that has not
// formed yet.
func (sm *simulation) scheduleAddedPartitions(g *consumerGroup) {
	for _, t := range g.spec.Topics {
		for _, x := range sm.cluster.Topics().ChangesOf(scenario.AddPartitions, t) {
			counts := sm.partitionCountsAt(g.spec, x.From)
			g.scheduleAction(x.From, func() {
				g.growth.createdCounts = counts
				g.resumeMembershipClock()
				g.membership.SetPartitionCounts(counts)
			})
			// Only the group's leader starts a rebalance for new partitions, so only its refresh matters.
			g.scheduleAction(nextMetadataRefresh(sm.seed, "member/"+g.spec.Name+"/0", g.spec.Config.MetadataMaxAge, x.From), g.refreshMetadata)
			g.growth.createdCounts = sm.partitionCountsAt(g.spec, -1)
		}
	}
	if g.growth.createdCounts == nil {
		return
	}
	g.membership.SetPartitionCounts(g.growth.createdCounts)
	if t := g.stateTracker; t != nil { // The state is that of the initial partitions.
		t.restoreTime = timespan.Scale(t.restoreTime, float64(len(g.partitions))/float64(g.createdPartitionCount()))
		if t.taskStores != nil {
			t.taskStores.fullRestoreTime = t.restoreTime
			sm.warnings = append(sm.warnings, diag.StreamsPartitionsAdded.Warning(
				"group "+g.spec.Name+" is assumed to own the added partitions from the start, but a stateful Kafka Streams "+
					"application stops when its input topic has more partitions than its changelog topics"))
		}
	}
	for k := range g.streams {
		if h := g.streams[k].Partitioning(); h != nil {
			g.streams[k].currentFractions = h.Steps()[0].Fractions
			for _, step := range h.Steps()[1:] {
				g.scheduleAction(step.From, func() { g.repartition(k, step.Fractions) })
			}
		}
	}
}

// isCreated reports whether one of the group's partitions exists at the group's current time.
func (g *consumerGroup) isCreated(p int) bool {
	return g.growth.createdCounts == nil || g.partitions[p].partitionNumber < int(g.growth.createdCounts[g.partitions[p].topicIndex])
}

// setAsideAddedPartitions removes the partitions that do not exist yet from the blocked partitions
// of a group that has just formed.
func (g *consumerGroup) setAsideAddedPartitions() {
	g.blockedPartitions = slices.DeleteFunc(g.blockedPartitions, func(p int32) bool {
		if g.isCreated(int(p)) {
			return false
		}
		g.partitions[p].unownedSince, g.growth.unwrittenPartitions = sim.Never, append(g.growth.unwrittenPartitions, p)
		return true
	})
}

// resumeMembershipClock lets the group protocol run, at a random point of the heartbeat interval.
func (g *consumerGroup) resumeMembershipClock() {
	if !g.failedToForm {
		g.membership.ResumeClock(time.Duration(g.random.Float64() * float64(g.spec.Config.HeartbeatInterval)))
	}
}

// refreshMetadata lets the members discover the partitions that exist now. A paused member
// discovers them at a later refresh.
func (g *consumerGroup) refreshMetadata() {
	if g.failedToForm {
		return
	}
	g.resumeMembershipClock()
	if !g.membership.RefreshMetadata() {
		g.scheduleAction(g.now.Add(max(g.spec.Config.MetadataMaxAge, time.Second)), g.refreshMetadata)
	}
}

// repartition changes how one of the group's record streams is divided among its partitions.
func (g *consumerGroup) repartition(stream int, fractions []float64) {
	for _, p := range g.blockedPartitions { // Store the records that have arrived with the old shares.
		if x := &g.partitions[p]; x.topicIndex == g.streams[stream].groupTopicIndex && x.recordsVisibleAt <= g.now {
			g.moveArrivalsToBacklog(p)
		}
	}
	adjustShares := func(sign float64) {
		for p := range g.partitions {
			if x := &g.partitions[p]; x.blockedSince == sim.Never && x.topicIndex == g.streams[stream].groupTopicIndex {
				g.adjustMemberShares(int32(p), x.ownerIndex, sign)
			}
		}
	}
	adjustShares(-1)
	g.streams[stream].currentFractions = fractions
	adjustShares(1)
	g.identicalMemberSetsStale = true
	g.growth.unwrittenPartitions = slices.DeleteFunc(g.growth.unwrittenPartitions, func(p int32) bool {
		x := &g.partitions[p]
		if x.topicIndex != g.streams[stream].groupTopicIndex || fractions[x.partitionNumber] == 0 {
			return false
		}
		// The first owner of a partition finds no committed offset and follows auto.offset.reset.
		x.resetsToLatest = x.ownerIndex == noOwner && x.unownedSince == sim.Never && resetsToLatest(&g.spec.Config)
		x.blockedSince, x.unownedSince, g.blockedPartitions = g.now, sim.Never, append(g.blockedPartitions, p)
		return true
	})
}

// moveArrivalsToBacklog adds the records that have arrived in a blocked partition to its backlog.
func (g *consumerGroup) moveArrivalsToBacklog(p int32) {
	x := &g.partitions[p]
	if n := g.arrivedWhileBlocked(p, g.now); n > backlog.Epsilon {
		x.backlog = append(x.backlog, backlog.Range{Count: n, From: max(x.blockedSince, x.earliestAppendTime), To: g.now, Partition: p})
	}
	x.blockedSince = max(x.blockedSince, g.now)
}

// withoutUncreatedPartitions removes the partitions that do not exist yet from a list that has one
// entry for each of the group's partitions.
func (g *consumerGroup) withoutUncreatedPartitions(offsets []autoscale.PartitionOffsets) []autoscale.PartitionOffsets {
	if g.growth.createdCounts == nil {
		return offsets
	}
	created := offsets[:0]
	for p := range offsets {
		if g.isCreated(p) {
			created = append(created, offsets[p])
		}
	}
	return created
}

// createdPartitionCount returns how many of the group's partitions exist now.
func (g *consumerGroup) createdPartitionCount() (count int) {
	if g.growth.createdCounts == nil {
		return len(g.partitions)
	}
	for _, n := range g.growth.createdCounts {
		count += int(n)
	}
	return count
}

// createdPartitionCountOf returns how many partitions the topic of a record stream has now.
func (g *consumerGroup) createdPartitionCountOf(s *consumedStream) int {
	if g.growth.createdCounts == nil {
		return s.PartitionCount()
	}
	return int(g.growth.createdCounts[s.groupTopicIndex])
}

// scheduleAction schedules a function to run when the group reaches the given time.
func (g *consumerGroup) scheduleAction(at sim.Time, action func()) {
	g.scheduleEvent(memberEvent{at: at, action: action})
}
