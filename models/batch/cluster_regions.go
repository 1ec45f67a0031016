package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// This file measures what only scenarios with several clusters have: the delay of records that cross a link, and the
// records that are destroyed with a cluster.

// regionMetrics holds the measurements of a run with several clusters.
type regionMetrics struct {
	// from a record's creation until the acknowledgement of its copy, for groups that write across a link
	forwardingDelay stats.Sketch
	destroyedAt     []sim.Time // by cluster, or Never; nil until the run has ended, and with a single cluster
}

// unmeasured is the creation time of a forwarded record that does not count in regions.delay.
const unmeasured = sim.Never

// crossingStart returns the creation time of a record that a consumer is about to forward across a link, or unmeasured.
// Like its delivery latency, the delay of a record counts only the first time that the group processes it.
func (c *cluster) crossingStart(m *memberState, r *polledRecord) sim.Time {
	t := c.topology
	isRepeated := c.records[r.record].processedByGroupMask>>t.groups[m.groupIndex].processedByBitIndex&1 != 0
	if isRepeated || m.config.Forward == nil || !t.spec.CrossesLink(m.config) || r.createdAt < c.metrics.warmupEnd {
		return unmeasured
	}
	if c.lineage.hasOtherForwardedBy(r.record, t.groups[m.groupIndex].scenarioIndex) {
		return unmeasured
	}
	return r.createdAt
}

// countCrossing counts the delay of a forwarded record whose copy has been acknowledged.
func (c *cluster) countCrossing(now, start sim.Time) {
	if start != unmeasured {
		c.metrics.regions.forwardingDelay.Add(int64(now.Sub(start)), 1)
	}
}

// crossRegionDelay returns the distribution of the time until records have crossed a link: until a
// producer or a forwarding group that uses it has their acknowledgement, or until any other group
// that reads across it has processed them.
func (c *cluster) crossRegionDelay() *stats.Sketch {
	spec := c.topology.originalSpec
	delay := new(stats.Sketch)
	delay.Merge(&c.metrics.regions.forwardingDelay)
	for i := range spec.Producers {
		if spec.PublishesRemotely(&spec.Producers[i]) {
			delay.Merge(&c.metrics.produceLatency[i])
		}
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; spec.CrossesLink(g) && g.Forward == nil {
			for k := range g.Topics {
				delay.Merge(&c.metrics.deliveryLatency[c.topology.groups[i].firstSubscriptionIndex+k])
			}
		}
	}
	return delay
}

// findDestroyedClusters notes at the end of a run which of several clusters have permanently lost
// all their machines or disks.
func (inj *injector) findDestroyedClusters() {
	if len(inj.topology.clusters) == 1 {
		return
	}
	for _, c := range inj.topology.clusters {
		at := sim.Time(0)
		for b := range c.brokerNodes() {
			at = max(at, inj.destructionTime(b))
		}
		inj.cluster.metrics.regions.destroyedAt = append(inj.cluster.metrics.regions.destroyedAt, at)
	}
}

// destructionTime returns when a fault destroyed the data of a broker that has not returned, or
// Never. The loss of a whole cluster also destroys the brokers that were down already.
func (inj *injector) destructionTime(b nodeID) sim.Time {
	at := sim.Never
	for i := range inj.faults.progressByFault {
		f := &inj.topology.spec.Faults[i]
		progress := &inj.faults.progressByFault[i]
		hitsCluster := f.Target.Kind == scenario.TargetCluster && f.Target.Cluster == inj.topology.clusterOf(b).index
		if progress.started && f.Kind.DestroysPermanently(f.Duration) && !inj.net.processes[b].up &&
			(hitsCluster || slices.Contains(progress.affectedNodes, b)) {
			at = min(at, sim.Time(prologueDuration).Add(f.At))
		}
	}
	return at
}

// destroyedAt returns when the cluster of a partition was destroyed, or Never.
func (c *cluster) destroyedAt(p kafka.PartitionID) sim.Time {
	if c.metrics.regions.destroyedAt == nil {
		return sim.Never
	}
	return c.metrics.regions.destroyedAt[c.topology.clusterOfPartition(p).index]
}

// isLostWithCluster reports whether a batch that is missing from the final log was there until its
// cluster was destroyed.
func (c *cluster) isLostWithCluster(id batchID) bool {
	b := &c.batches[id]
	at := c.destroyedAt(b.partition)
	return at != sim.Never && b.appendCount > 0 && c.removalOf(id).at >= at
}

// isMirrored reports whether a destroyed cluster's mirrors have copied a range that is missing there in the given way.
func (c *cluster) isMirrored(x *finalPlace, how way.Way) bool {
	t := c.topology
	return how != way.NotMirrored &&
		slices.ContainsFunc(t.topics[t.partitions[x.partition].topicIndex].subscribers, func(s topicSubscriber) bool {
			return t.spec.IsMirror(&t.spec.Groups[s.groupIndex])
		})
}

// destructionOf returns how records were lost with their cluster, given the groups that had not processed them. It also
// returns the scenarioIndex of the group that was too late. The way is None if the records do not count as destroyed.
//
// Records that a mirror has copied survive. Without a mirror, they are lost only if the group has
// left the cluster or their producer can. Otherwise the application waits for it, so they remain in
// flight, as they do with a single cluster. If no group reads the topic from which a producer has
// failed over, all its records are lost.
func (c *cluster) destructionOf(b *batchState, missingGroupMask uint32) (how mishap, group int) {
	how.at = c.destroyedAt(b.partition)
	if how.at == sim.Never || b.outcome != batchAcked || b.appendCount == 0 {
		return mishap{}, noGroup
	}
	t := c.topology
	hasMirror := false
	group = noGroup
	topic := t.partitions[b.partition].topicIndex
	r := c.routingOf(b.producer)
	if r != nil && r.hasFailedOver && r.spec.Topic == topic && len(t.topics[topic].subscribers) == 0 {
		return mishap{way.NotMirrored, how.at}, noGroup
	}
	for _, s := range t.topics[topic].subscribers {
		g := &t.spec.Groups[s.groupIndex]
		isMirror := t.spec.IsMirror(g)
		isMissing := missingGroupMask>>t.groups[s.groupIndex].processedByBitIndex&1 != 0
		if isMirror && isMissing {
			return mishap{way.NotMirrored, how.at}, t.groups[s.groupIndex].scenarioIndex
		}
		hasMirror = hasMirror || isMirror
		if isMissing && group == noGroup {
			group = t.groups[s.groupIndex].scenarioIndex
		}
	}
	switch {
	case hasMirror || group == noGroup:
	case c.groupDepartureOf(group) != nil:
		return mishap{way.NotMirrored, how.at}, group
	case c.routingOf(b.producer) != nil:
		return mishap{way.UnreadInLostCluster, how.at}, group
	}
	return mishap{}, noGroup
}

// verdictUnlessDestroyed returns the loss of records that were destroyed with their cluster before
// the missing groups had processed them, or else the given verdict.
func (w *world) verdictUnlessDestroyed(x *finalPlace, missing uint32, otherwise verdict) verdict {
	b := &w.cluster.batches[x.batch]
	switch how, group := w.cluster.destructionOf(b, missing); {
	case how.way == way.None:
		return otherwise
	case w.cluster.producers[b.producer].config.Acks == scenario.AcksNone:
		return verdict{eventlog.LostUnconfirmed, how, group}
	default:
		return verdict{eventlog.LostAcked, how, group}
	}
}
