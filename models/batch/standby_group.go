package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A groupFailover moves a group to its standby group. The members stop when the fault begins. Once
// the last has gone, the records that the group has not processed are the standby group's lag. Its
// members start when the fault ends.
type groupFailover struct {
	*scenario.StandbyGroup
	mirroredTopics []mirroredTopic
	downSince      sim.Time        // since when the group has had no broker, or Never
	resumedAt      sim.Time        // or Never
	recovery       *tally.Recovery // nil until the members stop
}

func (c *cluster) newGroupFailover(x *scenario.StandbyGroup) groupFailover {
	standby := &c.consumers.groups[x.Index]
	standby.isAbsent = true
	standby.isSuspended = true
	return groupFailover{
		StandbyGroup: x, mirroredTopics: c.newMirroredTopics(x), downSince: sim.Never, resumedAt: sim.Never,
	}
}

// failoverStartedBy returns the failover that a fault starts, or nil.
func (c *cluster) failoverStartedBy(f *scenario.Fault) *groupFailover {
	i := slices.IndexFunc(c.failovers.groups, func(x groupFailover) bool { return x.Switch == f.Switch })
	if i >= 0 {
		return &c.failovers.groups[i]
	}
	return nil
}

// groupDepartureOf returns the failover of a group that has left its cluster, or nil.
func (c *cluster) groupDepartureOf(group int) *groupFailover {
	i := slices.IndexFunc(c.failovers.groups, func(x groupFailover) bool { return x.Group == group })
	if i >= 0 && c.consumers.groups[group].isAbsent {
		return &c.failovers.groups[i]
	}
	return nil
}

// presentGroup returns the group that currently represents a group of the scenario: itself or its standby group.
func (c *cluster) presentGroup(declared int) int {
	if x := c.groupDepartureOf(declared); x != nil {
		return x.Index
	}
	return declared
}

// presentReadersOf returns the bit mask of a topic's subscribers that are not absent.
func (c *cluster) presentReadersOf(topic *topicInfo) uint32 {
	mask := topic.subscriberGroupMask
	for i := 0; len(c.failovers.groups) > 0 && i < len(topic.subscribers); i++ {
		if group := topic.subscribers[i].groupIndex; c.consumers.groups[group].isAbsent {
			mask &^= 1 << c.topology.groups[group].processedByBitIndex
		}
	}
	return mask
}

// beginGroupFailover stops the members of a group, unless they are down already.
func (inj *injector) beginGroupFailover(now sim.Time, fault int32, x *groupFailover) {
	c := inj.cluster
	f := &inj.topology.spec.Faults[fault]
	c.consumers.groups[x.Group].isSuspended = true
	x.recovery = &tally.Recovery{
		IsOfGroup:         true,
		HasConsumers:      true,
		FailedAt:          timeSinceScenarioStart(min(now, x.downSince)),
		ConsumersResumeAt: scenario.Forever,
		ResumeAtByGroup:   map[int]time.Duration{x.Group: scenario.Forever},
	}
	c.failovers.recoveries = append(c.failovers.recoveries, x.recovery)
	nodes := inj.resolveMemberTarget(&scenario.Target{Group: x.Group})
	inj.faults.progressByFault[fault].affectedNodes = nodes
	for _, n := range nodes {
		inj.logInjectedFault(now, fault, n, true)
		if inj.net.processes[n].paused {
			inj.killMember(now, n)
		} else {
			inj.clients.stopMember(now, inj.memberOf(n))
		}
	}
	if f.Duration != scenario.Forever {
		inj.engine.Schedule(now.Add(f.Duration), evFaultEnd, sim.Entity(fault), 0)
	}
}

// endGroupFailover kills the members that are still closing, and starts those of the standby group.
func (inj *injector) endGroupFailover(now sim.Time, fault int32, x *groupFailover) {
	c := inj.cluster
	progress := &inj.faults.progressByFault[fault]
	progress.ended = true
	for _, n := range progress.affectedNodes {
		inj.logInjectedFault(now, fault, n, false)
		if !c.consumers.members[inj.memberOf(n)].down {
			inj.killMember(now, n)
		}
	}
	c.advanceGroupFailover(now, x)
	x.resumedAt = now
	c.consumers.groups[x.Index].isSuspended = false
	inj.importOffsets(now, x)
	if now < inj.loadEndTime {
		c.measureRecoveryPointOfGroup(now, x)
	}
	for _, n := range inj.resolveMemberTarget(&scenario.Target{Group: x.Index}) {
		inj.clients.restartMember(now, inj.memberOf(n))
	}
}

// importOffsets gives a standby group its first committed offsets.
func (inj *injector) importOffsets(now sim.Time, x *groupFailover) {
	g := &inj.cluster.consumers.groups[x.Index]
	info := &inj.topology.groups[x.Index]
	offsets := inj.cluster.syncedOffsets(x)
	for k, subscribed := range info.partitions[:info.nonRetryPartitionCount] {
		h := &g.positionHistories[k]
		offsets[k] = offsetAfterSwitch(x.Switch, inj.cluster.mostAdvancedReplica(subscribed.partition), offsets[k])
		// The group has processed the copies before its position, but not the records that were
		// written only to the standby.
		h.switched = (mishap{way.ClusterSwitch, now})
		if offsets[k] >= 0 {
			h.skips.add(h.switched, 0, offsets[k])
		} else {
			h.skips.add(mishap{way.UntranslatedOffsets, now}, 0, g.processedOffsets[k])
		}
		// The records to be read again lag before the members have joined.
		if 0 <= offsets[k] && offsets[k] < g.processedOffsets[k] {
			h.rewinds.add(h.switched, offsets[k], g.processedOffsets[k])
			g.processedOffsets[k] = offsets[k]
			g.waits.hasMixedWork = true
		}
	}
	g.importedOffsets = offsets
	g.waits.hasFailedOver = true
	copy(g.committedOffsets, offsets)
}

// advanceGroupFailover takes the checkpoints that are due, and notes when the group loses its
// cluster, has left it, and can read on the standby.
func (c *cluster) advanceGroupFailover(now sim.Time, x *groupFailover) {
	if x.resumedAt != sim.Never {
		if x.recovery.ConsumersResumeAt == scenario.Forever && c.canReadAllPartitions(x.Index) {
			x.recovery.ConsumersResumeAt = timeSinceScenarioStart(now)
			x.recovery.ResumeAtByGroup[x.Group] = x.recovery.ConsumersResumeAt
		}
		return
	}
	x.downSince = min(x.downSince, now)
	if c.hasBroker(c.membersOf(x.Group)[0].node) {
		x.downSince = sim.Never
	}
	for i := range x.mirroredTopics {
		c.takeCheckpoints(now, x, &x.mirroredTopics[i])
	}
	g := &c.consumers.groups[x.Group]
	if g.isSuspended && !g.isAbsent && c.runningMemberCount(x.Group) == 0 {
		c.handOverToStandby(x)
	}
	if g.isAbsent {
		copy(c.consumers.groups[x.Index].committedOffsets, c.syncedOffsets(x))
	}
}

// syncedOffsets returns the offset that the mirrors have committed for each partition of a standby group, or -1.
func (c *cluster) syncedOffsets(x *groupFailover) []kafka.Offset {
	info := &c.topology.groups[x.Index]
	offsets := c.offsetsOnStandby(x, func(m *mirroredTopic, number int) kafka.Offset { return m.written[number] })
	for k, subscribed := range info.partitions[:info.nonRetryPartitionCount] {
		offsets[k] = min(offsets[k], c.mostAdvancedReplica(subscribed.partition).highWatermark)
	}
	return offsets
}

// hasBroker reports whether any broker of its cluster responds to a client.
func (c *cluster) hasBroker(client nodeID) bool {
	for b := range c.topology.clusterOf(client).brokerNodes() {
		if c.canUseBroker(client, b) {
			return true
		}
	}
	return false
}

// handOverToStandby makes the standby group measure the lag and the pause of a group that has no members left.
func (c *cluster) handOverToStandby(x *groupFailover) {
	g := &c.consumers.groups[x.Group]
	standby := &c.consumers.groups[x.Index]
	g.isAbsent = true
	standby.isAbsent = false
	standby.waits.chargeAbsence(period{sim.Time(prologueDuration).Add(x.StopAt), c.engine.Now()})
	for k := range g.consumptionStoppedAt {
		g.consumptionStoppedAt[k] = sim.Never
	}
	for k, offset := range c.offsetsOnStandby(x, func(m *mirroredTopic, number int) kafka.Offset {
		return m.offsets[number].targetOf(g.processedOffsets[m.firstInGroup+number])
	}) {
		standby.processedOffsets[k] = max(0, offset)
		standby.consumptionStoppedAt[k] = sim.Time(prologueDuration).Add(x.StopAt)
	}
}

// verdictAfterFailover corrects the verdict on a record that a group has not processed, if the
// group has left the record's cluster. It will never read the record there, so only a copy on the
// standby can still deliver it.
func (w *world) verdictAfterFailover(x *finalPlace, group int, v verdict) verdict {
	departure := w.cluster.groupDepartureOf(group)
	if departure == nil ||
		(v.outcome != eventlog.InFlight && v.outcome != eventlog.LostAcked && v.outcome != eventlog.LostUnconfirmed) {
		return v
	}
	if v.outcome == eventlog.InFlight && x.isInLog() && departure.resumedAt != sim.Never {
		v = verdict{eventlog.LostSkipped, mishap{way.ClusterSwitch, departure.resumedAt}, group}
	}
	return w.verdictUnlessDestroyed(x,
		w.topology.topics[w.topology.partitions[x.partition].topicIndex].subscriberGroupMask, v)
}
