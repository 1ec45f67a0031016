package groups

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// OffsetExpiry determines when the coordinator deletes the committed offsets of an empty group (KIP-211,
// OffsetMetadataManager.cleanupExpiredOffsets). That happens at its first periodic check after
// offsets.retention.minutes. The offsets of a group with members never expire, because all members subscribe to all
// of its topics.
type OffsetExpiry struct {
	retention     time.Duration
	checkInterval time.Duration
	firstCheckAt  sim.Time
	hasMembers    bool
	retainedUntil sim.Time // Never unless the group is empty and has offsets
}

// NewOffsetExpiry returns the expiry of a group that has yet to get members. The run begins at start, at a random
// point of the check interval, because the coordinator has been running before.
func NewOffsetExpiry(spec *scenario.Spec, g *scenario.Group, seed uint64, start sim.Time) OffsetExpiry {
	interval := spec.Clusters[g.Cluster].Config.OffsetsRetentionCheckInterval
	random := rng.New(seed, "group/"+g.Name, "offset expiry")
	return OffsetExpiry{
		retention:     spec.OffsetsRetentionOf(g),
		checkInterval: interval,
		firstCheckAt:  start.Add(random.UniformDuration(0, interval)),
		retainedUntil: sim.Never,
	}
}

// Observe must follow each input to the group's coordinator. lastContact is the time of the latest request from any
// member. It reports whether the group has just become empty.
//
// A classic group's retention counts from that moment. With the consumer protocol, it counts from the last commit, for
// which lastContact stands in (offsetExpirationCondition in ClassicGroup.java and ConsumerGroup.java).
func (e *OffsetExpiry) Observe(now sim.Time, g *Group, lastContact sim.Time) (hasBecomeEmpty bool) {
	switch {
	case g.state == GroupDead: // The next coordinator loads the times with the group.
		return false
	case g.state != GroupEmpty:
		e.hasMembers = true
		e.retainedUntil = sim.Never
		return false
	case !e.hasMembers:
		return false
	}

	e.hasMembers = false
	e.retainedUntil = now.Add(e.retention)
	if g.usesConsumerProtocol() {
		e.retainedUntil = max(now, lastContact.Add(e.retention))
	}
	return true
}

// RestartChecks makes the next check follow one interval from now. A coordinator does that when it has loaded the
// group, and after a check has failed (GroupCoordinatorShard.scheduleGroupMetadataExpiration).
func (e *OffsetExpiry) RestartChecks(now sim.Time) { e.firstCheckAt = now.Add(e.checkInterval) }

// DueAt returns the time of the check that will delete the offsets unless a member joins first, or Never.
func (e *OffsetExpiry) DueAt() sim.Time {
	if e.retainedUntil == sim.Never || e.retainedUntil <= e.firstCheckAt {
		return max(e.retainedUntil, e.firstCheckAt)
	}
	sinceCheck := e.retainedUntil.Sub(e.firstCheckAt) % e.checkInterval
	return e.retainedUntil.Add((e.checkInterval - sinceCheck) % e.checkInterval)
}

// OnDeleted notes that the offsets have been deleted. Nothing is due until the group becomes empty again.
func (e *OffsetExpiry) OnDeleted() { e.retainedUntil = sim.Never }
