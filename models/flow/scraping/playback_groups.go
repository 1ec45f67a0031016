package scraping

import (
	"math"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/sim"
)

// A groupSampler holds what a SceneRecorder remembers about a group between two steps.
type groupSampler struct {
	nextSampleAt     sim.Time
	blockedCount     int
	sampledLag       float64
	skipped, deleted playback.Track // cumulative numbers of records
}

// sampleGroup records a group after a step that ends at until. It samples the members' lag at regular
// times, and whenever the group has changed noticeably.
func (s *SceneRecorder) sampleGroup(index int, g *consumers.Group, until sim.Time) {
	const noticeableLagChange = 0.1 // relative to the previous sample
	if s == nil {
		return
	}
	out, sampler, from := &s.scene.Groups[index], &s.samplers[index], playback.MillisOf(g.Now)
	lag, at := g.Metrics.PreviousStepLag.LagRecords, playback.MillisOf(until)
	if lag == 0 && len(g.LaggingMembers)+len(g.BlockedPartitions) == 0 { // The step has no lag, and may last for hours.
		at = from
	}
	before := sampler.sampledLag
	isDue := until >= sampler.nextSampleAt || len(g.BlockedPartitions) != sampler.blockedCount ||
		math.Abs(math.Round(lag)-before) > noticeableLagChange*before
	for i := range out.Members {
		state := &out.Members[i].State
		if now := g.MemberState(int32(i), state.Last()); now != state.Last() {
			state.Set(from, now)
			isDue = true
		}
	}
	isRebalancing := g.RebalanceProgressAt != sim.Never
	isDue = isDue || isRebalancing != (out.Rebalancing.Last() == 1)
	out.Rebalancing.SetFlag(from, isRebalancing)
	sampler.sampleLosses(g, at)
	if isDue {
		sampler.nextSampleAt, sampler.blockedCount = until.Add(s.scraper.ScrapedMetrics.ScrapeInterval), len(g.BlockedPartitions)
		sampler.sampledLag = math.Round(lag)
		g.SampleMembers(out.Members, from, at)
	}
	out.Lag.Set(at, rounding.ToInt(lag))
}

func (gs *groupSampler) sampleLosses(g *consumers.Group, at playback.Millis) {
	skipped, deleted := 0.0, 0.0
	for _, n := range g.UnprocessedCountsByStream {
		skipped, deleted = skipped+n.Skipped, deleted+n.Deleted
	}
	gs.skipped.Set(at, rounding.ToInt(skipped))
	gs.deleted.Set(at, rounding.ToInt(deleted))
}
