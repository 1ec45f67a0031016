package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// offsetExpiry deletes the committed offsets of a group that has been empty for too long, and applies
// auto.offset.reset for the next owners. It schedules no events, so it does not change the steps of a group that keeps
// its offsets. Call check before reading groupPartition.hasExpiredOffset outside a rebalance.
type offsetExpiry struct {
	rewinder
	rule groups.OffsetExpiry
}

// attachOffsetExpiry must be called before the group forms.
func (st *Stage) attachOffsetExpiry(g *group) {
	e := &g.expiry
	e.rewinder = st.newRewinder(g)
	g.membership.ObserveCoordinator = func(now sim.Time, coordinator *groups.Group, lastContact sim.Time) {
		e.check(now)
		e.rule.Observe(now, coordinator, lastContact)
	}
}

// check deletes the offsets if the coordinator has done so by the given time.
func (e *offsetExpiry) check(now sim.Time) {
	if now < e.rule.DueAt() {
		return
	}
	e.rule.OnDeleted()
	g := e.group
	for p := range g.partitions {
		g.partitions[p].hasExpiredOffset = !slices.Contains(g.growth.unwrittenPartitions, int32(p))
	}
}

// resetPosition applies auto.offset.reset to a newly assigned partition, if its offset has expired.
func (e *offsetExpiry) resetPosition(p int32) {
	g := e.group
	x := &g.partitions[p]
	if !x.hasExpiredOffset {
		return
	}
	x.hasExpiredOffset = false
	g.retentionByTopic[x.topicIndex].CatchUp(g.now)

	switch c := &g.spec.Config; {
	case c.ResetNone: // blockForever has stopped the group.
	case c.ResetEarliest:
		e.rewindToTime(p, startOfLog, way.OffsetsExpired)
	case c.ResetDuration > 0:
		e.seekToTime(p, g.now.Add(-c.ResetDuration))
	default:
		x.resetToLatest = way.OffsetsExpired
	}
}

// seekToTime moves the position in a blocked partition to the first record from the given time on.
func (e *offsetExpiry) seekToTime(p int32, at sim.Time) {
	g := e.group
	if at <= 0 || g.logEndOffset(int(p), at) <= g.blockedPosition(p) {
		e.rewindToTime(p, at, way.OffsetsExpired)
		return
	}
	x := &g.partitions[p]
	g.seekToEnd(p)
	x.skipsUntil = at
	g.applySeek(x, way.OffsetsExpired)
}
