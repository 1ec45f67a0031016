package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A partition has a replica on each broker that it will ever be on in a run, behind those that it begins with. They are
// absent (kafka.PartitionState) until a reassignment adds them, and again when one has removed them.

// place finds where partitions stand in the run with a seed, and where its faults move them. It returns the brokers of all
// replicas.
func (p *plan) place(seed uint64) [][]kafka.BrokerID {
	assigned := p.assignments(seed)
	if !p.spec.MovesData() {
		return assigned
	}
	topics := make([]int, len(p.partitions))
	for i := range topics {
		topics[i] = p.partitions[i].topic
	}
	spec := *p.spec
	spec.Topics = p.given.Topics // retry topics move as Kafka's own
	p.moves = scenario.Reassignments(&spec, 0, slices.Clone(assigned), topics)
	p.partitions, p.replicas = slices.Clone(p.partitions), 0
	for i := range assigned {
		for _, m := range p.moves {
			for _, b := range m.To[i] {
				if !slices.Contains(assigned[i], b) {
					assigned[i] = append(slices.Clip(assigned[i]), b)
				}
			}
		}
		p.partitions[i].replica = p.replicas
		p.replicas += len(assigned[i])
	}
	return assigned
}
