package sharegroup

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A collapseTimer gives the partitions of a share group the random backlogs from which they do not
// recover (impact.ShareCollapse). Average rates never produce them, so the batch model provides their
// times. The fluid queue then shows whether and when the partition catches up.
type collapseTimer struct {
	sample      collapseSampler
	err         error // has ended the sampling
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

// A check can delay a collapse by one interval. These two ratios of the elapsed time to the interval keep that
// error below 0.5 % of the elapsed time, and limit a long run to about 1,000 more checks each time it doubles.
const (
	earlyCollapseCheckRatio = 240  // reaches one minute after 4 h
	lateCollapseCheckRatio  = 1440 // exceeds one minute after a day
)

// A collapseSampler returns the collapses of a group at the load of the given time.
type collapseSampler func(at sim.Time) (*impact.ShareCollapse, error)

// newCollapseSampler returns the sampler of a group. A sample has one topic and all of the group's members, so
// the busiest topic carries the load of all topics in it. peakRate returns the peak of one partition.
func newCollapseSampler(run *setup.Run, group int, peakRate func(topic int) unit.Rate) collapseSampler {
	g := &run.Spec.Groups[group]
	topics := run.Spec.Topics
	load := func(t int) float64 { return float64(peakRate(t)) * float64(topics[t].Partitions) }
	busiest := slices.MaxFunc(g.Topics, func(a, b int) int {
		return cmp.Or(cmp.Compare(load(a), load(b)), cmp.Compare(topics[b].Name, topics[a].Name))
	})
	combined := func(rateOf func(topic int) unit.Rate) (sum unit.Rate) {
		for _, t := range g.Topics {
			sum += unit.Rate(float64(rateOf(t)) * (float64(topics[t].Partitions) / float64(topics[busiest].Partitions)))
		}
		return sum
	}
	peak := combined(peakRate)
	return func(at sim.Time) (*impact.ShareCollapse, error) {
		rate := combined(func(t int) unit.Rate { return run.MeanPartitionRate(t, at) })
		return run.Sampler.ShareCollapse(run.Ctx, busiest, group, rate, peak)
	}
}

// newCollapseTimer returns the timer of the named group.
func newCollapseTimer(seed uint64, group string, partitions int, sample collapseSampler) collapseTimer {
	c := collapseTimer{sample: sample, random: rng.New(seed, "group/"+group, "collapses")}
	first := c.random.IntN(partitions)
	for p := range partitions {
		c.partitions = append(c.partitions, collapseProgress{sampleIndex: first + p, extraTime: c.random.Exp()})
	}
	return c
}

// nextCheck returns the time of the next check, or Never. If a check is due now, advance may follow.
func (c *collapseTimer) nextCheck(now, loadEnd sim.Time) (next sim.Time, isDue bool) {
	if c.sample == nil || c.err != nil || now >= loadEnd {
		return sim.Never, false
	}
	isDue = now >= c.nextCheckAt
	if isDue {
		c.nextCheckAt = min(now.Add(collapseCheckInterval(now.Sub(0))), loadEnd)
	}
	return c.nextCheckAt, isDue
}

// advance moves the partitions one check interval towards their collapses, at the group's records per second.
// It returns those that collapse, and how long they must stall to build up their backlog. It skips a partition
// for which backlogOf returns half of that backlog or more.
func (c *collapseTimer) advance(now sim.Time, rate float64, backlogOf func(p int32) float64) ([]int32, time.Duration) {
	var sample *impact.ShareCollapse
	sample, c.err = c.sample(now)
	if c.err != nil || sample.Onsets == nil {
		return nil, 0
	}
	var collapsed []int32
	interval := collapseCheckInterval(now.Sub(0))
	for p := range int32(len(c.partitions)) {
		if backlogOf(p) >= sample.BacklogRecords/2 {
			continue
		}
		x := &c.partitions[p]
		x.elapsedFraction += interval.Seconds() / max(x.timeToOnset(sample), 1).Seconds()
		if x.elapsedFraction >= 1 {
			collapsed = append(collapsed, p)
			*x = collapseProgress{sampleIndex: x.sampleIndex + 1, extraTime: c.random.Exp()}
		}
	}
	return collapsed, timespan.Scale(time.Second, sample.BacklogRecords*float64(len(c.partitions))/rate)
}

// collapseCheckInterval returns how often a run looks up the load of a share group: every second at first, every
// minute from the fourth hour, and less often after a day. A check ends a step, so an interval that depended on the
// length of the run would change its early results.
func collapseCheckInterval(elapsed time.Duration) time.Duration {
	return max(time.Second, min(elapsed/earlyCollapseCheckRatio, time.Minute), elapsed/lateCollapseCheckRatio)
}

func (x *collapseProgress) timeToOnset(c *impact.ShareCollapse) time.Duration {
	if onset := c.Onsets[x.sampleIndex%len(c.Onsets)]; onset != scenario.Forever {
		return onset
	}
	return c.SampleDuration + timespan.Scale(c.MeanTimeToOnset(), x.extraTime)
}
