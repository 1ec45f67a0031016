package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Replica state is allocated in advance on every broker that hosts a partition at any time during
// the run. Replicas that a reassignment adds are listed after the partition's initial replicas. A
// replica is marked absent (kafka.PartitionState) until a reassignment adds it, and again after a
// reassignment removes it.

// placeReplicas draws the initial replica assignment for seed and plans the scenario's
// reassignments. It returns, for each partition, every broker that hosts it during the run.
func (p *topology) placeReplicas(seed uint64) [][]kafka.BrokerID {
	inCluster := p.drawReplicaAssignments(seed)
	assigned := p.renumberBrokers(inCluster)
	if !p.spec.HasReplicaMoves() {
		return assigned
	}
	for _, c := range p.clusters {
		p.planReassignments(c, inCluster)
	}
	p.partitions = slices.Clone(p.partitions)
	p.replicaCount = 0
	for i := range assigned {
		for _, m := range p.reassignments {
			for _, b := range m.ReplicasAfter[i] {
				if !slices.Contains(assigned[i], b) {
					assigned[i] = append(slices.Clip(assigned[i]), b)
				}
			}
		}
		p.partitions[i].firstReplica = p.replicaCount
		p.replicaCount += len(assigned[i])
	}
	return assigned
}

// renumberBrokers converts the broker IDs of each partition from those within its cluster to those of the model.
func (p *topology) renumberBrokers(inCluster [][]kafka.BrokerID) [][]kafka.BrokerID {
	renumbered := make([][]kafka.BrokerID, len(inCluster))
	for i, ids := range inCluster {
		renumbered[i] = shiftBrokerIDs(ids, p.clusterOfPartition(kafka.PartitionID(i)).firstBroker)
	}
	return renumbered
}

// planReassignments adds the reassignments of one cluster, given the result of drawReplicaAssignments.
func (p *topology) planReassignments(c *clusterInfo, inCluster [][]kafka.BrokerID) {
	own := make([][]kafka.BrokerID, len(inCluster))
	topics := make([]int, len(inCluster))
	for i := range topics {
		topics[i] = p.partitions[i].topicIndex
	}
	for _, id := range c.partitions {
		own[id] = inCluster[id]
	}
	spec := *p.spec
	spec.Topics = p.originalSpec.Topics // Leave out the retry topics, so that they are reassigned like internal topics.
	for _, r := range scenario.Reassignments(&spec, c.index, own, topics) {
		r.ReplicasBefore = p.renumberBrokers(r.ReplicasBefore)
		r.ReplicasAfter = p.renumberBrokers(r.ReplicasAfter)
		p.reassignments = append(p.reassignments, r)
	}
}
