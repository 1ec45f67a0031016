package incidents

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka"
)

// markSafeStreams marks the record streams whose acknowledged records an incident cannot lose in a
// set of equally affected partitions.
func (st *Stage) markSafeStreams(x *Incident, class *AffectedPartitionSet) {
	topic := &st.Spec.Topics[class.topicIndex]
	class.ackedRecordsSafeByStream = make([]bool, len(st.Streams))
	replicaFaults := x.replicaFaultsOf(&st.Cluster, class.partitions[0])
	for _, i := range st.StreamIndexesByTopic[class.topicIndex] {
		class.ackedRecordsSafeByStream[i] = !slices.ContainsFunc(replicaFaults, func(h guarantee.ReplicaFault) bool {
			return !h.PreservesAcked(st.Streams[i].Config.Acks, topic, &st.Spec.Clusters[topic.Cluster])
		})
	}
}

// replicaFaultsOf returns the faults of the incident that affect a partition, in the form that
// package guarantee uses.
func (x *Incident) replicaFaultsOf(c *topology.Topology, partition int32) []guarantee.ReplicaFault {
	var all []guarantee.ReplicaFault
	for i := range x.BrokerFaults {
		b := &x.BrokerFaults[i]
		stops := func(r kafka.BrokerID) bool { return slices.Contains(b.Brokers, r) }
		left := slices.DeleteFunc(slices.Clone(c.Replicas(partition)), stops)
		if b.Partition != nil { // A network partition stops no replica, but any of them may be deposed or fall behind.
			all = append(all, guarantee.ReplicaFault{
				Kind: b.Kind, StartAt: b.At.Sub(0), RestartAt: b.RestartAt().Sub(0),
				InSyncAt: b.InSyncAt().Add(faults.MinRejoinTime).Sub(0), MayAffectLeader: true, IsCompound: true,
			})
			continue
		}
		all = append(all, guarantee.ReplicaFault{
			Kind: b.Kind, StartAt: b.At.Sub(0), RestartAt: b.RestartAt().Sub(0),
			InSyncAt: b.InSyncAt().Add(faults.MinRejoinTime).Sub(0), StoppedReplicaCount: len(c.Replicas(partition)) - len(left),
			MayAffectLeader: i > 0 || stops(c.LeaderAt(partition, b.At)), DestroysData: b.Kind.Traits().DestroysData,
		})
	}
	return guarantee.MergeOverlappingFaults(slices.DeleteFunc(all, func(h guarantee.ReplicaFault) bool {
		return h.StoppedReplicaCount == 0 && !h.IsCompound
	}))
}
