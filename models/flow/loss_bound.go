package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/lossbound"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// fillLossBound adds the worst-case loss of acknowledged records to counts.
func (sm *simulation) fillLossBound(counts *tally.Counts) {
	run := lossbound.Run{Seed: sm.seed, PriorUptime: sm.priorUptime, KeyShares: sm.partitionShareCache}
	for i := range sm.brokerFaults {
		b := &sm.brokerFaults[i]
		if b.scenarioFault.Kind == scenario.RollingRestart || b.isOperatorStop { // Package lossbound times these steps itself.
			continue
		}
		for _, id := range b.brokers {
			cluster := sm.cluster.ClusterOf(id)
			run.Outages = append(run.Outages, lossbound.Outage{
				Cluster: cluster, Broker: id - kafka.BrokerID(sm.cluster.BrokerIDOffset(cluster)),
				StartAt: b.at.Sub(0), RestartAt: b.restartAt().Sub(0), InSyncAt: b.inSyncAt().Sub(0),
			})
		}
	}
	run.Fill(counts)
}

// markSafeStreams marks the record streams whose acknowledged records an incident cannot lose in a
// set of equally affected partitions.
func (sm *simulation) markSafeStreams(x *incident, class *affectedPartitionSet) {
	topic := &sm.spec.Topics[class.topicIndex]
	class.ackedRecordsSafeByStream = make([]bool, len(sm.streams))
	replicaFaults := x.replicaFaultsOf(&sm.cluster, class.partitions[0])
	for _, i := range sm.streamIndexesByTopic[class.topicIndex] {
		class.ackedRecordsSafeByStream[i] = !slices.ContainsFunc(replicaFaults, func(h guarantee.ReplicaFault) bool {
			return !h.PreservesAcked(sm.streams[i].Config.Acks, topic, &sm.spec.Clusters[topic.Cluster])
		})
	}
}

// replicaFaultsOf returns the faults of the incident that affect a partition, in the form that
// package guarantee uses.
func (x *incident) replicaFaultsOf(c *topology.Topology, partition int32) []guarantee.ReplicaFault {
	var all []guarantee.ReplicaFault
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		stops := func(r kafka.BrokerID) bool { return slices.Contains(b.brokers, r) }
		left := slices.DeleteFunc(slices.Clone(c.Replicas(partition)), stops)
		if b.partition != nil { // A network partition stops no replica, but any of them may be deposed or fall behind.
			all = append(all, guarantee.ReplicaFault{Kind: b.kind, StartAt: b.at.Sub(0), RestartAt: b.restartAt().Sub(0), InSyncAt: b.inSyncAt().Add(minRejoinTime).Sub(0), MayAffectLeader: true, IsCompound: true})
			continue
		}
		all = append(all, guarantee.ReplicaFault{
			Kind: b.kind, StartAt: b.at.Sub(0), RestartAt: b.restartAt().Sub(0),
			InSyncAt: b.inSyncAt().Add(minRejoinTime).Sub(0), StoppedReplicaCount: len(c.Replicas(partition)) - len(left),
			MayAffectLeader: i > 0 || stops(c.LeaderAt(partition, b.at)), DestroysData: b.kind.Traits().DestroysData,
		})
	}
	return guarantee.MergeOverlappingFaults(slices.DeleteFunc(all, func(h guarantee.ReplicaFault) bool { return h.StoppedReplicaCount == 0 && !h.IsCompound }))
}
