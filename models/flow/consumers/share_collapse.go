package consumers

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A collapseTimer gives the partitions of a share group the random backlogs from which they do not
// recover (impact.ShareCollapse). Average rates never produce them, so the batch model provides their
// times. The fluid queue then shows whether and when the partition catches up.
type collapseTimer struct {
	sample      func(at sim.Time) (*impact.ShareCollapse, error)
	err         error
	random      rng.Stream
	nextCheckAt sim.Time
	partitions  []collapseProgress
}

// A collapseProgress tracks how close a partition is to its next collapse, under a changing load.
type collapseProgress struct {
	elapsedFraction float64 // sum of the time at each load, divided by the time to the collapse at that load
	sampleIndex     int     // which of the sampled partitions this one follows
	extraTime       float64 // time beyond the end of the sample, in multiples of the mean time to a collapse
}

const (
	// maxSampledUtilization is the load, relative to the members' capacity, above which the fluid queue
	// builds a backlog so quickly that a sample adds nothing.
	maxSampledUtilization = 1.1
	// A check can delay a collapse by one interval. These two ratios of the elapsed time to the interval keep that
	// error below 0.5 % of the elapsed time, and limit a long run to about 1,000 more checks each time it doubles.
	earlyCollapseCheckRatio = 240  // reaches one minute after 4 h
	lateCollapseCheckRatio  = 1440 // exceeds one minute after a day
)

// attachCollapseTimer makes a share group sample its collapses. A sample has one topic and all of the
// group's members, so the busiest topic carries the load of all topics in it.
func (st *Stage) attachCollapseTimer(group int, g *Group) {
	c, topics := &g.Share.collapse, st.Spec.Topics
	load := func(t int) float64 { return float64(st.Producers.PeakPartitionRate(t)) * float64(topics[t].Partitions) }
	busiest := slices.MaxFunc(g.Spec.Topics, func(a, b int) int {
		return cmp.Or(cmp.Compare(load(a), load(b)), cmp.Compare(topics[b].Name, topics[a].Name))
	})
	combined := func(rateOf func(topic int) unit.Rate) (sum unit.Rate) {
		for _, t := range g.Spec.Topics {
			sum += unit.Rate(float64(rateOf(t)) * (float64(topics[t].Partitions) / float64(topics[busiest].Partitions)))
		}
		return sum
	}
	*c = collapseTimer{
		random:     rng.New(st.Seed, "group/"+g.Spec.Name, "collapses"),
		partitions: make([]collapseProgress, len(g.Partitions)),
	}
	peak := combined(st.Producers.PeakPartitionRate)
	c.sample = func(at sim.Time) (*impact.ShareCollapse, error) {
		rate := combined(func(t int) unit.Rate { return st.MeanPartitionRate(t, at) })
		return st.Sampler.ShareCollapse(st.Ctx, busiest, group, rate, peak)
	}
	first := c.random.IntN(len(g.Partitions))
	for p := range c.partitions {
		c.partitions[p] = collapseProgress{sampleIndex: first + p, extraTime: c.random.Exp()}
	}
}

// collapseCheckInterval returns how often a run looks up the load of a share group: every second at first, every
// minute from the fourth hour, and less often after a day. A check ends a step, so an interval that depended on the
// length of the run would change its early results.
func collapseCheckInterval(elapsed time.Duration) time.Duration {
	return max(time.Second, min(elapsed/earlyCollapseCheckRatio, time.Minute), elapsed/lateCollapseCheckRatio)
}

// checkForCollapses advances the partitions towards their collapses if a check is due, and returns
// the time of the next check.
func (s *ShareGroup) checkForCollapses() sim.Time {
	c := &s.collapse
	if c.sample == nil || c.err != nil || s.Now >= s.Timeline.LoadEnd {
		return sim.Never
	}
	if s.Now < c.nextCheckAt {
		return c.nextCheckAt
	}
	interval := collapseCheckInterval(s.Now.Sub(0))
	c.nextCheckAt = min(s.Now.Add(interval), s.Timeline.LoadEnd)
	rate := s.recordsBetween(s.Now, c.nextCheckAt) / c.nextCheckAt.Sub(s.Now).Seconds()
	if !s.isSampleRelevant(rate) {
		return c.nextCheckAt
	}
	var sample *impact.ShareCollapse
	if sample, c.err = c.sample(s.Now); c.err != nil || sample.Onsets == nil {
		return c.nextCheckAt
	}
	stall := timespan.Scale(time.Second, sample.BacklogRecords*float64(len(c.partitions))/rate)
	for p := range c.partitions {
		x := &c.partitions[p]
		if s.shared[p].backlog >= sample.BacklogRecords/2 || !s.isServed(int32(p)) {
			continue
		}
		if x.elapsedFraction += interval.Seconds() / max(x.timeToOnset(sample), 1).Seconds(); x.elapsedFraction >= 1 {
			s.blockPartition(&effects.ReadOutage{
				Partition: int32(p), MemberResumeTimes: []effects.ConsumerResumeTime{{At: s.Now.Add(stall)}},
			})
			*x = collapseProgress{sampleIndex: x.sampleIndex + 1, extraTime: c.random.Exp()}
		}
	}
	return c.nextCheckAt
}

// isSampleRelevant reports whether the batch model's sample describes the group at the given records per second.
func (s *ShareGroup) isSampleRelevant(rate float64) bool {
	utilization := rate / s.maxThroughput(&Member{slowdownFactor: 1}) / float64(max(1, s.Metrics.runningMemberCount))
	if s.autoscaler != nil && s.Metrics.runningMemberCount > s.Spec.Members && utilization < impact.AutoscaledUtilization {
		return false // The sampled group has fewer members.
	}
	return rate > 0 && utilization <= maxSampledUtilization
}

func (x *collapseProgress) timeToOnset(c *impact.ShareCollapse) time.Duration {
	if onset := c.Onsets[x.sampleIndex%len(c.Onsets)]; onset != scenario.Forever {
		return onset
	}
	return c.SampleDuration + timespan.Scale(c.MeanTimeToOnset(), x.extraTime)
}

// samplingError returns the error of a share group's sampling, if there was one.
func (st *Stage) samplingError() error {
	for _, g := range st.groups {
		if g != nil && g.Share != nil && g.Share.collapse.err != nil {
			return g.Share.collapse.err
		}
	}
	return nil
}
