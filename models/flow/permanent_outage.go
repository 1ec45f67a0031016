package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// blockReadsUntilRunEnds adds read outages to the partitions of a class if their high watermark never
// advances again. A sample does not show these outages, because it measures the delay of a record only
// when the record is delivered. They matter if the leader still acknowledges records that consumers
// cannot see, and if a network partition or a group that is cut off would otherwise make unwritten
// records count as lag.
func (sm *simulation) blockReadsUntilRunEnds(x *incident, class *affectedPartitionSet, writeStall impact.TimeInterval) {
	acksEarly := slices.ContainsFunc(sm.streamIndexesByTopic[class.topicIndex], func(i int) bool { return sm.streams[i].Config.Acks != scenario.AcksAll })
	if !acksEarly && !x.hasNetworkPartition() && !sm.canConsumersBeCutOff(class.topicIndex) {
		return
	}
	stopsAt := sm.highWatermarkStopTime(x, class)
	if stopsAt == sim.Never {
		return
	}
	_, last := sm.loadAndRunEnd()
	at, end := x.brokerFaults[0].at, last+1
	writesStopAt := end
	if at.Add(writeStall.To) >= end {
		writesStopAt = at.Add(writeStall.From)
		sm.addPermanentReadOutage(class, readOutage{from: writesStopAt, recordsVisibleAt: end, producerExpiryCutoff: end})
	}
	if acksEarly && stopsAt < writesStopAt {
		sm.addPermanentReadOutage(class, readOutage{from: stopsAt, recordsVisibleAt: end, waitsForFollower: true})
	}
}

// addPermanentReadOutage adds an outage to each partition of a class, for each group that consumes it.
func (sm *simulation) addPermanentReadOutage(class *affectedPartitionSet, outage readOutage) {
	for _, p := range class.partitions {
		for g, index := range sm.groupsConsuming(sm.cluster.TopicOf(p)) {
			outage.partition = index
			sm.readOutagesByGroup[g] = append(sm.readOutagesByGroup[g], outage)
		}
	}
}

// keepArrivals stores the records that have reached a blocked partition when its writes stall. If the
// stall outlasts the run, those above the high watermark never count as lag. The records of a short block
// were consumed or have stalled too, because a sampled fetch stall begins at the last response, up to
// fetch.max.wait.ms before the fault.
func (g *consumerGroup) keepArrivals(t *readOutage, wasHidden bool) {
	x := &g.partitions[t.partition]
	isShort := g.now.Sub(x.blockedSince) <= max(2*g.spec.Config.FetchMaxWait, time.Second)
	switch n := g.arrivedWhileBlocked(t.partition, g.now); {
	case n <= backlog.Epsilon:
	case t.producerExpiryCutoff > g.timeline.runEnd && (wasHidden || isShort):
		x.neverVisibleRecords += n
	case isShort:
	case n >= 1: // A fraction of a record would count with its full age in lag.time.
		x.backlog = append(x.backlog, backlog.Range{Count: n, From: x.blockedSince, To: g.now, Partition: t.partition})
	}
}

// highWatermarkStopTime returns when the high watermark of a class of partitions stops for the rest of
// the run, or Never. It stops when a replica is permanently lost and either fewer than min.insync.replicas
// remain (Partition.maybeIncrementLeaderHW) or no controller removes the replica from the ISR.
func (sm *simulation) highWatermarkStopTime(x *incident, class *affectedPartitionSet) sim.Time {
	_, last := sm.loadAndRunEnd()
	topic := sm.topicAt(class.topicIndex, last)
	session := sm.spec.Clusters[topic.Cluster].Config.SessionTimeout
	remaining := slices.Clone(sm.cluster.Replicas(class.partitions[0]))
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		if b.partition != nil || b.inSyncAt() != sim.Never || !b.affectsAnyBroker(remaining) {
			continue
		}
		remaining = slices.DeleteFunc(remaining, func(r kafka.BrokerID) bool { return slices.Contains(b.brokers, r) })
		if len(remaining) < topic.EffectiveMinISR() || sm.nextActiveControllerTime(topic.Cluster, b.at.Add(session)) > max(last, b.at.Add(session)) {
			return b.at
		}
	}
	return sim.Never
}
