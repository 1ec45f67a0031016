package catchup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// partitionCatchUpJobs returns a catch-up job for each network partition of a cluster that heals.
func (st *Stage) partitionCatchUpJobs(clusterIndex int) (jobs []catchUpJob) {
	for _, p := range st.Faults.NetworkPartitions() {
		if p.ClusterIndex == clusterIndex && p.To != sim.Never && len(p.CatchUp.Brokers) > 0 {
			jobs = append(jobs, catchUpJob{dueAt: p.To, brokerFault: &p.CatchUp})
		}
	}
	return jobs
}

// missedRecords reports whether a fault kept a broker from replicating a partition. During a network
// partition, that is true of a follower that could not reach the leader, and of a fenced leader,
// which did not learn of its successor.
func (cs *catchUpSimulator) missedRecords(b *faults.BrokerFault, p int32, broker kafka.BrokerID) bool {
	if b.Partition == nil {
		return slices.Contains(b.Brokers, broker)
	}
	leader := faults.FirstLiveReplica(&cs.Cluster, p, cs.Faults.BrokerFaults(), b.RestartAt()-1)
	wasReplaced := broker != leader && broker == faults.FirstLiveReplica(&cs.Cluster, p, cs.Faults.BrokerFaults(), b.At-1) &&
		slices.Contains(b.Brokers, broker)
	return leader != kafka.NoBroker && (wasReplaced || b.Partition.Separates(broker, leader))
}

// inSyncCountDuringPartition returns how many replicas of p kept replicating during a network
// partition.
func (cs *catchUpSimulator) inSyncCountDuringPartition(b *faults.BrokerFault, p int32) int {
	return len(slices.DeleteFunc(slices.Clone(cs.replicasByPartition[p]), func(x kafka.BrokerID) bool {
		return cs.missedRecords(b, p, x)
	}))
}
