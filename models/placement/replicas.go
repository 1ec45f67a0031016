package placement

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Replicas returns the brokers of each partition in the run with the given seed, indexed by topic
// and partition, with the preferred leader first. Brokers are numbered from 1 in each cluster.
// Kafka places the topics for which Assignments returns nil, and the partitions that add_partitions
// faults create, which come last. Its random draws depend only on the seed and the topic's name.
func Replicas(spec *scenario.Spec, seed uint64) [][][]kafka.BrokerID {
	all, assignments := make([][][]kafka.BrokerID, len(spec.Topics)), Assignments(spec, seed)
	for t := range spec.Topics {
		topic := &spec.Topics[t]
		var racks []string
		for _, b := range spec.Clusters[topic.Cluster].InitialBrokers() {
			racks = append(racks, b.Rack)
		}
		random := rng.New(seed, "topic/"+topic.Name, "placement")
		if assignments[t] == nil {
			all[t] = controller.PlaceReplicas(racks, topic.Partitions, topic.ReplicationFactor, random.IntN)
		}
		for _, replicas := range assignments[t] {
			ids := make([]kafka.BrokerID, len(replicas))
			for i, b := range replicas {
				ids[i] = kafka.BrokerID(b)
			}
			all[t] = append(all[t], ids)
		}
		if added := addedPartitionCount(spec, t); added > 0 {
			all[t] = append(all[t], controller.PlaceReplicas(racks, added, topic.ReplicationFactor, random.IntN)...)
		}
	}
	return all
}

func addedPartitionCount(spec *scenario.Spec, topic int) (added int) {
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Kind == scenario.AddPartitions && f.Topic == topic {
			added = max(added, f.Partitions-spec.Topics[topic].Partitions)
		}
	}
	return added
}
