package batch

import (
	"cmp"

	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// This file recognizes the duplicates that a group processes or forwards, and finds where they were created.

// A duplicateCause is how, when and where an extra copy of a record was created.
type duplicateCause struct {
	mishap
	group int // scenarioIndex of the group that created it, or noGroup
}

// exists is false for the zero value, which is the cause of a record that is not a duplicate.
func (d duplicateCause) exists() bool { return d.way != way.None }

// isRereadBy reports whether a group created the duplicate by reading a record again, perhaps in another cluster.
func (d duplicateCause) isRereadBy(scenarioGroup int) bool {
	return d.group == scenarioGroup && d.way != way.SeveralRoutes
}

// nameOfGroup returns the name under which the ways of a group are reported. That of noGroup is empty.
func (p *topology) nameOfGroup(group int) string {
	if group == noGroup {
		return ""
	}
	return p.spec.Groups[group].Name
}

// resendOf returns the cause of a record that is in its log more than once.
func (c *cluster) resendOf(id recordID, batch batchID) duplicateCause {
	return duplicateCause{c.batches[batch].resend(), int(c.lineage.linkOf(id).group)}
}

// causeOfProcessing returns how a group comes to process records that it has processed before, in any copy.
func (c *cluster) causeOfProcessing(now sim.Time, group int, p *polledRecord) duplicateCause {
	g := &c.topology.groups[group]
	switch {
	case c.records[p.record].processedByGroupMask>>g.processedByBitIndex&1 != 0:
		if c.isSecondAppend(group, p) {
			return c.resendOf(p.record, p.batch)
		}
		return duplicateCause{c.rereadOf(now, group, p), g.scenarioIndex}
	case !c.lineage.hasFamily(p.record):
		return duplicateCause{}
	}
	return c.causeOfOtherCopy(now, g.scenarioIndex, p.record, func(id recordID) bool {
		topic := int(c.lineage.links[id].topic)
		processedBy := c.records[id].processedByGroupMask
		return processedBy != 0 && !c.topology.isRetryTopic(topic) &&
			processedBy&c.topology.readersOf(topic, func(reader int) bool { return reader == g.scenarioIndex }) != 0
	})
}

// causeOfForwarding returns how a group comes to forward a record that it has forwarded before, in any copy. A crash
// can leave a record processed but not forwarded, and an aborted transaction the opposite.
func (c *cluster) causeOfForwarding(now sim.Time, group int, p *polledRecord) duplicateCause {
	l := &c.lineage
	own := c.topology.groups[group].scenarioIndex
	if !l.hasFamily(p.record) {
		return duplicateCause{}
	}
	for id := range l.copiesBy(p.record, own) {
		if l.links[id].sourceOffset == int32(p.offset) {
			return duplicateCause{c.rereadOf(now, group, p), own}
		}
	}
	if l.hasCopyBy(p.record, own) {
		return c.resendOf(p.record, p.batch)
	}
	return c.causeOfOtherCopy(now, own, p.record, func(id recordID) bool { return l.hasCopyBy(id, own) })
}

// causeOfOtherCopy compares a record with the closest relative that a group has seen, and returns why there are two.
func (c *cluster) causeOfOtherCopy(
	now sim.Time,
	scenarioGroup int,
	id recordID,
	hasSeen func(recordID) bool,
) duplicateCause {
	l := &c.lineage
	var otherSend, otherTopic duplicateCause
	for other := range l.family(id) {
		if other == id || !hasSeen(other) {
			continue
		}
		switch a, b := l.sendOf(id), l.sendOf(other); {
		case a != b:
			otherSend = l.causes[max(a, b)]
		case l.links[other].topic != l.links[id].topic:
			otherTopic = c.topology.causeOfJoin(now, inflow{scenarioGroup, l.links[other].topic}, inflow{
				scenarioGroup, l.links[id].topic,
			})
		default:
			join := c.topology.causeOfJoin(now, l.inflowOf(min(id, other)), l.inflowOf(max(id, other)))
			return cmp.Or(l.causes[id], l.causes[other], join)
		}
	}
	return cmp.Or(otherTopic, otherSend)
}

// An inflow is a group together with the topic from which it took a record.
type inflow struct {
	group int
	topic int32
}

// inflowOf returns how a forwarded copy came into its topic.
func (l *lineage) inflowOf(id recordID) inflow {
	return inflow{int(l.links[id].group), l.links[l.links[id].source].topic}
}

// causeOfJoin returns the cause of a record that reaches a group or a topic twice, although no step has repeated it.
// Either a group has failed over to another cluster, or the scenario has two routes.
func (p *topology) causeOfJoin(now sim.Time, earlier, later inflow) duplicateCause {
	isOnStandby := func(x inflow) bool { return p.spec.Topics[x.topic].Cluster != p.spec.Groups[x.group].Cluster }
	switch {
	case isOnStandby(earlier) == isOnStandby(later):
		return duplicateCause{mishap{way.SeveralRoutes, now}, later.group}
	case isOnStandby(later):
		return duplicateCause{mishap{way.ClusterSwitch, now}, later.group}
	}
	return duplicateCause{mishap{way.ClusterSwitch, now}, earlier.group}
}

// dropsDuplicate reports whether a group ignores a duplicate because of its deduplicate key.
func (p *topology) dropsDuplicate(group int, cause duplicateCause) bool {
	g := &p.spec.Groups[group]
	return g.IgnoresRereads() || (g.IgnoresUpstreamDuplicates() && !cause.isRereadBy(p.groups[group].scenarioIndex))
}

// countDuplicates counts records that a group has processed before, and reports whether the group dropped them.
func (c *cluster) countDuplicates(group int, p *polledRecord, cause duplicateCause) (isDropped bool) {
	g := &c.topology.groups[group]
	n := float64(p.count)
	isDropped = p.isDropped || c.topology.dropsDuplicate(group, cause)
	if !isDropped {
		counts := &c.metrics.consumptionBySubscription[g.partitions[p.groupPartitionIndex].subscriptionIndex]
		counts.duplicated += int64(p.count)
		// The copies of a producer have no place of their own, so their way names the group that reads them.
		counts.duplicateWays.Add(cause.countOf(p.count,
			cmp.Or(c.topology.nameOfGroup(cause.group), c.topology.nameOfGroup(group))))
	}
	if c.topology.spec.Groups[group].Writer != nil && (!isDropped || cause.isRereadBy(g.scenarioIndex)) {
		return isDropped // The ledger counts the copies that reach the group's output.
	}
	for r, counts := range c.pathsOf(c.producerOfOriginal(p)) {
		if !r.hasGroup(g.scenarioIndex) {
			continue
		}
		if cause.group == g.scenarioIndex {
			counts.Steps[r.stepOf(cause.group, cause.way)].Duplicated += n
		}
		if isDropped {
			counts.Steps[r.stepOf(g.scenarioIndex, way.None)].Deduplicated += n
		} else {
			counts.Duplicated += n
		}
	}
	return isDropped
}
