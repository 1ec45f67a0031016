package tally

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// FoldStandbyGroups adds the counts of each standby group to those of the group that it replaces, and removes it from
// Groups and Spec. The two must have measured their lag and their members in separate periods. Window results remain
// those of the original group.
func (c *Counts) FoldStandbyGroups(all scenario.StandbyGroups) {
	for i := range all {
		x := &all[i]
		first, second := &c.Groups[x.Group], &c.Groups[x.Index]
		first.addLaterPeriod(second)
		for k, t := range c.Spec.Groups[x.Index].Topics {
			first.ConsumptionByTopic[slices.Index(x.Topics, t)].add(&second.ConsumptionByTopic[k])
		}
	}
	c.Spec = all.RemoveFrom(c.Spec)
	c.Groups = c.Groups[:len(c.Spec.Groups)]
}

func (g *Group) addLaterPeriod(o *Group) {
	g.Rebalances += o.Rebalances
	g.LongestRebalancePause = max(g.LongestRebalancePause, o.LongestRebalancePause)
	g.HasRebalancePause = g.HasRebalancePause || o.HasRebalancePause
	g.LongestRestore = max(g.LongestRestore, o.LongestRestore)
	g.LagPeak.addLaterPeriod(&o.LagPeak)
	g.LagRecords = union(g.LagRecords, o.LagRecords)
	g.LagTime = union(g.LagTime, o.LagTime)
	g.CommittedOffsetLag = union(g.CommittedOffsetLag, o.CommittedOffsetLag)
	g.MemberCountDistribution = union(g.MemberCountDistribution, o.MemberCountDistribution)
	g.TotalMemberRunTime += o.TotalMemberRunTime
	g.ThrottledTime += o.ThrottledTime
}

func (p *LagPeakTracker) addLaterPeriod(o *LagPeakTracker) {
	switch {
	case o.peakLag > p.peakLag:
		*p = *o
	case p.IsUndrained() && o.lastSampleAt > p.lastSampleAt:
		p.drainedAt = max(p.lastSampleAt, o.drainedAt)
		p.isDrained = !o.IsUndrained()
		p.lastSampleAt = o.lastSampleAt
	}
}

func (t *TopicConsumption) add(o *TopicConsumption) {
	t.DuplicatedRecords += o.DuplicatedRecords
	t.DuplicateWays.Merge(o.DuplicateWays)
	t.OutOfOrderRecords += o.OutOfOrderRecords
	t.DeliveryLatency = union(t.DeliveryLatency, o.DeliveryLatency)
	t.RetriedRecords += o.RetriedRecords
	t.DeadLetteredRecords += o.DeadLetteredRecords
	t.SupersededRecords += o.SupersededRecords
}

// union returns the values of two sketches, either of which may be nil. It changes neither, because groups share them.
func union(a, b *stats.Sketch) *stats.Sketch {
	if b == nil {
		return a
	}
	all := new(stats.Sketch)
	if a != nil {
		all.Merge(a)
	}
	all.Merge(b)
	return all
}
