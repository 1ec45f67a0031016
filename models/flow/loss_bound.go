package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// addAckedLossBound adds the maximum number of acknowledged records that an incident can lose in a
// set of equally affected partitions. It also marks the record streams whose acknowledged records
// are safe.
func (sm *simulation) addAckedLossBound(x *incident, class *affectedPartitionSet) {
	topic := &sm.spec.Topics[class.topicIndex]
	cluster := &sm.spec.Clusters[topic.Cluster]
	load, _ := sm.loadAndRunEnd()
	class.ackedRecordsSafeByStream = make([]bool, len(sm.streams))
	replicaFaults := x.replicaFaultsOf(&sm.cluster, class.partitions[0])
	for i := range sm.streams {
		s := &sm.streams[i]
		if s.topicIndex != class.topicIndex {
			continue
		}
		class.ackedRecordsSafeByStream[i] = true
		share := 0.0
		for _, p := range class.partitions {
			_, number := sm.cluster.topicOf(p)
			share += s.recordFractionOfPartition(number)
		}
		for _, h := range replicaFaults {
			if h.PreservesAcked(s.config.Acks, topic, cluster) {
				continue
			}
			class.ackedRecordsSafeByStream[i] = false
			for _, w := range h.LossRiskWindows(topic.ReplicationFactor, &cluster.Config) {
				past := min(sm.priorUptime, max(0, -w.From)) // Part of the risk window may precede the run. Count it at the record rate of the fault's start.
				if from, to := sim.Time(max(0, w.From)), min(load, sim.Time(w.To)); from < to {
					sm.lossesOf(s).ackedLossBound += share * (s.recordsBetween(from, to) + s.rateAt(x.brokerFaults[0].at)*past.Seconds())
				}
			}
		}
	}
}

// replicaFaultsOf returns the faults of the incident that affect a partition, in the form that
// package guarantee uses.
func (x *incident) replicaFaultsOf(c *cluster, partition int32) []guarantee.ReplicaFault {
	var all []guarantee.ReplicaFault
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		stops := func(r kafka.BrokerID) bool { return slices.Contains(b.brokers, r) }
		left := slices.DeleteFunc(slices.Clone(c.replicasByPartition[partition]), stops)
		if b.partition != nil { // A network partition stops no replica, but any of them may be deposed or fall behind.
			all = append(all, guarantee.ReplicaFault{Kind: b.kind, StartAt: b.at.Sub(0), RestartAt: b.restartAt().Sub(0), InSyncAt: b.inSyncAt().Add(minRejoinTime).Sub(0), MayAffectLeader: true, IsCompound: true})
			continue
		}
		all = append(all, guarantee.ReplicaFault{
			Kind: b.kind, StartAt: b.at.Sub(0), RestartAt: b.restartAt().Sub(0), InSyncAt: b.inSyncAt().Add(minRejoinTime).Sub(0), StoppedReplicaCount: len(c.replicasByPartition[partition]) - len(left),
			MayAffectLeader: i > 0 || stops(c.leaderAt(partition, b.at)), DestroysData: b.kind.Traits().DestroysData,
		})
	}
	return guarantee.MergeOverlappingFaults(slices.DeleteFunc(all, func(h guarantee.ReplicaFault) bool { return h.StoppedReplicaCount == 0 && !h.IsCompound }))
}
