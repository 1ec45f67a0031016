package incidents

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// blockReadsUntilRunEnds adds read outages to the partitions of a class if their high watermark never
// advances again. A sample does not show these outages, because it measures the delay of a record only
// when the record is delivered. They matter if the leader still acknowledges records that consumers
// cannot see, and if a network partition or a group that is cut off would otherwise make unwritten
// records count as lag.
func (st *Stage) blockReadsUntilRunEnds(x *incident, class *partitionClass, writeStall impact.TimeInterval) {
	acksEarly := slices.ContainsFunc(st.StreamIndexesByTopic[class.topicIndex], func(i int) bool {
		return st.Streams[i].Config.Acks != scenario.AcksAll
	})
	if !acksEarly && !x.hasNetworkPartition() && !st.Faults.CanConsumersBeCutOff(class.topicIndex) {
		return
	}
	stopsAt := st.highWatermarkStopTime(x, class)
	if stopsAt == sim.Never {
		return
	}
	_, last := st.LoadAndRunEnd()
	at := x.brokerFaults[0].At
	end := last + 1
	writesStopAt := end
	if at.Add(writeStall.To) >= end {
		writesStopAt = at.Add(writeStall.From)
		st.addPermanentReadOutage(class, effects.ReadOutage{
			From: writesStopAt, RecordsVisibleAt: end, ProducerExpiryCutoff: end, StallCause: class.stallCause,
		})
	}
	if acksEarly && stopsAt < writesStopAt {
		st.addPermanentReadOutage(class, effects.ReadOutage{
			From: stopsAt, RecordsVisibleAt: end, WaitsForFollower: true,
		})
	}
}

// addPermanentReadOutage adds an outage to each partition of a class, for each group that consumes it.
func (st *Stage) addPermanentReadOutage(class *partitionClass, outage effects.ReadOutage) {
	for _, p := range class.partitions {
		for g, index := range st.GroupsConsuming(st.Cluster.TopicOf(p)) {
			outage.Partition = index
			st.Effects.AddReadOutage(g, outage)
		}
	}
}

// highWatermarkStopTime returns when the high watermark of a class of partitions stops for the rest of
// the run, or Never. It stops when a replica is permanently lost and either fewer than min.insync.replicas
// remain (Partition.maybeIncrementLeaderHW) or no controller removes the replica from the ISR.
func (st *Stage) highWatermarkStopTime(x *incident, class *partitionClass) sim.Time {
	_, last := st.LoadAndRunEnd()
	topic := st.TopicAt(class.topicIndex, last)
	session := st.Spec.Clusters[topic.Cluster].Config.SessionTimeout
	remaining := slices.Clone(st.Cluster.Replicas(class.partitions[0]))
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		if b.Partition != nil || b.InSyncAt() != sim.Never || !b.AffectsAnyBroker(remaining) {
			continue
		}
		remaining = slices.DeleteFunc(remaining, func(r kafka.BrokerID) bool { return slices.Contains(b.Brokers, r) })
		if len(remaining) < topic.EffectiveMinISR() ||
			st.Faults.NextActiveControllerTime(topic.Cluster, b.At.Add(session)) > max(last, b.At.Add(session)) {
			return b.At
		}
	}
	return sim.Never
}
