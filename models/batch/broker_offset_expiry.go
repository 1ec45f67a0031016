package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// scheduleOffsetExpiry schedules the check that deletes the offsets of an empty group, if one is due.
func (s *servers) scheduleOffsetExpiry(group int) {
	if at := s.cluster.consumers.groups[group].offsetExpiry.DueAt(); at != sim.Never {
		s.engine.Schedule(max(s.engine.Now(), at), evOffsetExpiry, sim.Entity(group), 0)
	}
}

// restartOffsetChecks starts the periodic checks of a group's coordinator again.
func (s *servers) restartOffsetChecks(now sim.Time, group int) {
	s.cluster.consumers.groups[group].offsetExpiry.RestartChecks(now)
	s.scheduleOffsetExpiry(group)
}

// onOffsetExpiry deletes a group's committed offsets if they are still due. It writes tombstones to the offsets topic,
// so that the next coordinator does not load them again.
func (s *servers) onOffsetExpiry(now sim.Time, group int) {
	g := &s.cluster.consumers.groups[group]
	if g.stateMachine.State() != groups.GroupEmpty || now < g.offsetExpiry.DueAt() {
		return
	}
	r := s.cluster.replicaOnBroker(g.offsetsPartition, int(g.coordinator))
	if rep := &s.cluster.replicas[r]; rep.role != roleLeader || !rep.leaderState.HasMinISR() {
		s.restartOffsetChecks(now, group)
		return
	}

	g.offsetExpiry.OnDeleted()
	if g.expiredOffsets == nil {
		g.expiredOffsets = slices.Repeat([]kafka.Offset{-1}, len(g.committedOffsets))
	}
	tombstones := commitRecord{groupIndex: int32(group)}
	for k := range g.committedOffsets {
		p := groupPartitionID(k)
		g.expiredOffsets[p] = g.lastCommittedOffset(p)
		g.applyLoggedCommit(p, -1)
		tombstones.offsets = append(tombstones.offsets, partitionOffset{p, -1})
	}
	s.appendToOffsetsTopic(now, r, tombstones,
		offsetsBatchOverheadBytes+offsetRecordBytes*int32(len(tombstones.offsets)))
	s.completeReplicaFetches(now)
}

// hasExpiredOffset reports whether a partition has no committed offset because that has expired.
func (g *groupState) hasExpiredOffset(p groupPartitionID) bool {
	return g.committedOffsets[p] < 0 && g.expiredOffsets != nil && g.expiredOffsets[p] >= 0
}

// lastCommittedOffset returns a partition's committed offset even if it has expired, or -1. Measurements use it,
// because an expiry changes nothing about the records until a consumer applies auto.offset.reset.
func (g *groupState) lastCommittedOffset(p groupPartitionID) kafka.Offset {
	if g.hasExpiredOffset(p) {
		return g.expiredOffsets[p]
	}
	return g.committedOffsets[p]
}
