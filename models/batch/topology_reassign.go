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
	assigned := p.drawReplicaAssignments(seed)
	if !p.spec.HasReplicaMoves() {
		return assigned
	}
	topics := make([]int, len(p.partitions))
	for i := range topics {
		topics[i] = p.partitions[i].topicIndex
	}
	spec := *p.spec
	spec.Topics = p.originalSpec.Topics // Leave out the retry topics, so that they are reassigned like internal topics.
	p.reassignments = scenario.Reassignments(&spec, 0, slices.Clone(assigned), topics)
	p.partitions, p.replicaCount = slices.Clone(p.partitions), 0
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
