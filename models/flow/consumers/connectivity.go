package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// groupConnectivity holds the effects of network partitions on the members of a group.
type groupConnectivity struct {
	cuts []effects.MemberCut
	// for each member, the periods in which it cannot reach the coordinator; nil if all can
	withoutCoordinator [][]timespan.Span
	isolations         []isolation // empty unless the group measures waits
}

// An isolation is a period in which a member can reach no broker.
type isolation struct {
	timespan.Span
	member int32
}

// scheduleConnectivityChanges schedules an event wherever a member of a group loses or regains a
// partition leader or its coordinator.
func (st *Stage) scheduleConnectivityChanges(g *group) {
	g.connectivity.cuts = st.Effects.MemberCutsOf(g.index)
	var times []sim.Time
	for i := range g.connectivity.cuts {
		for _, s := range slices.Concat(g.connectivity.cuts[i].FetchStalls...) {
			times = append(times, s.From, s.To)
		}
	}
	for _, p := range st.Faults.NetworkPartitions() {
		if g.failedToForm {
			continue
		}
		if p.ClusterIndex == st.Spec.CoordinatorCluster(g.spec) && p.AnyClientSides() != 0 {
			times = append(times, st.cutOffFromCoordinator(p, g)...)
		}
		if p.ClusterIndex != g.spec.Cluster {
			continue
		}
		if slices.Contains(p.Deposed.IsDeposed, true) {
			st.scheduleMetadataRefreshes(p, g)
		}
		if p.AnyClientSides() != 0 {
			st.noteIsolations(p, g)
		}
	}
	slices.Sort(times)
	for _, at := range slices.Compact(times) {
		g.scheduleEvent(memberEvent{at: at, kind: connectivityChanges})
	}
}

// cutOffFromCoordinator records the periods in which a network partition separates the members of a
// group from their coordinator, and returns the times at which they start and end.
func (st *Stage) cutOffFromCoordinator(p *faults.NetworkPartition, g *group) (times []sim.Time) {
	c := &g.connectivity
	for _, coordinator := range st.Incidents.CoordinatorPeriods(g.spec) {
		for m := range g.members {
			if !coordinator.IsUnreachable(p, g.index, m) {
				continue
			}
			if c.withoutCoordinator == nil {
				c.withoutCoordinator = make([][]timespan.Span, len(g.members))
			}
			period := timespan.Span{
				From: max(p.From, coordinator.From), To: min(c.reconnectTime(int32(m), p.To), coordinator.To),
			}
			c.withoutCoordinator[m] = timespan.Union(append(c.withoutCoordinator[m], period))
			times = append(times, period.From, period.To)
		}
	}
	return times
}

func isCutOffFromAll(p *faults.NetworkPartition, client faults.SideSet, brokers []kafka.BrokerID) bool {
	return !slices.ContainsFunc(brokers, func(b kafka.BrokerID) bool { return !client.IsCutOffFrom(p.BrokerSides[b]) })
}

// noteIsolations records the members of a group that a network partition separates from all brokers.
func (st *Stage) noteIsolations(p *faults.NetworkPartition, g *group) {
	brokers := st.Cluster.BrokersOf(g.spec.Cluster)
	for m := 0; st.MeasuresWaits && m < len(g.members); m++ {
		if isCutOffFromAll(p, p.SidesOfMember(g.index, m), brokers) {
			g.connectivity.isolations = append(g.connectivity.isolations, isolation{p.Span, int32(m)})
		}
	}
}

// isIsolated reports whether a member can reach no broker at the given time.
func (c *groupConnectivity) isIsolated(member int32, at sim.Time) bool {
	return slices.ContainsFunc(c.isolations, func(x isolation) bool { return x.member == member && x.Contains(at) })
}

// isolatesAllMembers reports whether a group has running members, and none of them can reach a broker.
func (c *groupConnectivity) isolatesAllMembers(g *group) bool {
	if len(c.isolations) == 0 || g.metrics.runningMemberCount == 0 {
		return false
	}
	for i := range int32(len(g.members)) {
		if g.membership.Members[i].Up && !c.isIsolated(i, g.now) {
			return false
		}
	}
	return true
}

// reconnectTime returns when a member reaches a broker again after a network partition heals. The
// connection to the coordinator is assumed to recover together with the first one to a leader.
func (c *groupConnectivity) reconnectTime(member int32, healsAt sim.Time) sim.Time {
	at := sim.Never
	for i := range c.cuts {
		for p := range c.cuts[i].FetchStalls {
			if s := c.cuts[i].StallOf(member, int32(p)); s.From < healsAt && healsAt <= s.To {
				at = min(at, s.To)
			}
		}
	}
	if at == sim.Never {
		return healsAt
	}
	return at
}

// canFetch reports whether a member can reach the leader of a partition at the given time.
func (c *groupConnectivity) canFetch(member, p int32, at sim.Time) bool {
	for i := range c.cuts {
		if c.cuts[i].StallOf(member, p).Contains(at) {
			return false
		}
	}
	return true
}

// coordinatorOutageAt returns the period without a coordinator that a member is in at the given
// time, or false if there is none.
func (c *groupConnectivity) coordinatorOutageAt(member int32, at sim.Time) (timespan.Span, bool) {
	if c.withoutCoordinator != nil {
		for _, s := range c.withoutCoordinator[member] {
			if s.Contains(at) {
				return s, true
			}
		}
	}
	return timespan.Span{}, false
}

// update blocks the partitions whose owners cannot reach their
// leaders, and suspends or resumes the heartbeats of members.
func (c *groupConnectivity) update(g *group) {
	for i := range g.partitions {
		if x := &g.partitions[i]; x.ownerIndex != noOwner && !c.canFetch(x.ownerIndex, int32(i), g.now) {
			unread := c.drawUnconsumedRecords(g, int32(i))
			g.blockPartition(&effects.ReadOutage{Partition: int32(i), RecordsUnreadAtStart: unread})
		}
	}
	for i := range int32(len(g.members)) {
		c.updateCoordinatorConnection(g, i)
	}
	g.applyOwnershipChanges()
	// Wake the group when a session expires, because it may have no lag.
	if at := g.membership.NextDeadline(); g.now < at && at != sim.Never {
		g.scheduleEvent(memberEvent{at: at, kind: connectivityChanges})
	}
}

// drawUnconsumedRecords returns how many written records of a partition its owner has not received, if it
// is cut off from the leader now. They wait for the owner even if later records expire in their producers.
func (c *groupConnectivity) drawUnconsumedRecords(g *group, p int32) float64 {
	for i := range c.cuts {
		cut := &c.cuts[i]
		if s := cut.StallOf(g.partitions[p].ownerIndex, p); s.From == g.now && s.To > s.From &&
			g.partitions[p].blockedSince >= g.now.Add(-time.Second) {
			return float64(cut.Unconsumed.DrawRecordCount(g.random.Float64()))
		}
	}
	return 0
}

// deferStartUntilReconnect postpones the start of a member that could not reach its coordinator, and
// reports whether it did.
func (c *groupConnectivity) deferStartUntilReconnect(g *group, f *memberEvent) bool {
	s, isCutOff := c.coordinatorOutageAt(f.member, g.now)
	if !isCutOff || f.kind != memberStarts {
		return false
	}
	later := *f
	later.at = s.To
	g.scheduleEvent(later)
	return true
}

// canFetchDuring reports whether a member can reach the leader of a partition in the middle of a period.
func (c *groupConnectivity) canFetchDuring(member, p int32, period timespan.Span) bool {
	return c.canFetch(member, p, period.From+(period.To-period.From)/2)
}
