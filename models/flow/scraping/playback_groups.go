package scraping

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/sim"
)

// A groupSampler records the tracks of a group while the group is simulated.
type groupSampler struct {
	group            *consumers.View
	output           *playback.Group
	interval         time.Duration // between regular samples of the members
	nextSampleAt     sim.Time
	blockedCount     int
	sampledLag       float64
	skipped, deleted playback.Track // cumulative numbers of records
}

// ObserveGroup returns the observer that records the tracks of a group.
func (s *SceneRecorder) ObserveGroup(group int, v *consumers.View) consumers.Observer {
	declared := s.StandbyGroups.DeclaredIndex(group) // A standby group continues the tracks of the original one.
	if declared == group {
		s.scene.Groups[group] = playback.NewGroup(&s.Spec.Groups[group]) // A group may be simulated again.
	}
	s.samplers[group] = groupSampler{
		group: v, output: &s.scene.Groups[declared], interval: s.scraper.metrics.ScrapeInterval,
	}
	return &s.samplers[group]
}

// ObserveUntil records the group after a step that ends at until. It samples the members' lag at regular
// times, and whenever the group has changed noticeably.
func (gs *groupSampler) ObserveUntil(until sim.Time, _ time.Duration) {
	const noticeableLagChange = 0.1 // relative to the previous sample
	if gs.group.IsAbsent() {
		return
	}
	out := gs.output
	step := gs.group.Step()
	from := playback.MillisOf(step.Start)
	at := playback.MillisOf(until)
	// The step has no lag, and may last for hours.
	if step.Lag == 0 && step.LaggingMembers+step.BlockedPartitions == 0 {
		at = from
	}
	isDue := until >= gs.nextSampleAt || step.BlockedPartitions != gs.blockedCount ||
		math.Abs(math.Round(step.Lag)-gs.sampledLag) > noticeableLagChange*gs.sampledLag
	for i := range out.Members {
		state := &out.Members[i].State
		if now := gs.group.MemberState(int32(i), state.Last()); now != state.Last() {
			state.Set(from, now)
			isDue = true
		}
	}
	isDue = isDue || step.IsRebalancing != (out.Rebalancing.Last() == 1)
	out.Rebalancing.SetFlag(from, step.IsRebalancing)
	gs.skipped.Set(at, rounding.ToInt(step.Skipped))
	gs.deleted.Set(at, rounding.ToInt(step.Deleted))
	if isDue {
		gs.nextSampleAt = until.Add(gs.interval)
		gs.blockedCount = step.BlockedPartitions
		gs.sampledLag = math.Round(step.Lag)
		gs.group.SampleMembers(out.Members, from, at)
	}
	out.Lag.Set(at, rounding.ToInt(step.Lag))
}
