package consumers

import (
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/result/playback"
)

// MemberState returns the playback state of a member whose previous state is given.
func (v *View) MemberState(i int32, previous int64) int64 {
	g := v.group
	switch m := &g.membership.Members[i]; {
	case !m.Up && (previous == playback.Absent || m.Leaving || g.now <= 0):
		return playback.Absent
	case !m.Up:
		return playback.Down
	case m.Leaving:
		return playback.Stopping
	case m.Paused || g.isHung(i):
		return playback.Paused
	case g.members[i].slowdownFactor > 1:
		return playback.Slow
	}
	return playback.Running
}

// SampleMembers records the partition count of each member at stepStart, and its lag at the given time.
func (v *View) SampleMembers(members []playback.Member, stepStart, at playback.Millis) {
	g := v.group
	counts := make([]int64, len(members))
	for p := range g.partitions {
		if owner := g.partitions[p].ownerIndex; owner != noOwner {
			counts[owner]++
		}
	}
	for i := range members {
		members[i].Partitions.Set(stepStart, counts[i])
		members[i].Lag.Set(at, rounding.ToInt(g.members[i].unprocessedRecords()))
	}
}
