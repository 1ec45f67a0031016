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
// faults create, which come last.
func Replicas(spec *scenario.Spec, seed uint64) [][][]kafka.BrokerID {
	all := make([][][]kafka.BrokerID, len(spec.Topics))
	assignments := Assignments(spec, seed)
	for t := range spec.Topics {
		topic := &spec.Topics[t]
		place := NewPlacer(&spec.Clusters[topic.Cluster], topic.Name, topic.ReplicationFactor, seed)
		if assignments[t] == nil {
			all[t] = place(topic.Partitions)
		}
		for _, replicas := range assignments[t] {
			ids := make([]kafka.BrokerID, len(replicas))
			for i, b := range replicas {
				ids[i] = kafka.BrokerID(b)
			}
			all[t] = append(all[t], ids)
		}
		if added := spec.FinalPartitionCount(t) - topic.Partitions; added > 0 {
			all[t] = append(all[t], place(added)...)
		}
	}
	return all
}

// NewPlacer returns a function that places further partitions of a topic on a cluster's initial
// brokers, as Kafka does. Its random draws depend only on the seed and the topic's name.
func NewPlacer(
	c *scenario.Cluster,
	topic string,
	replicationFactor int,
	seed uint64,
) func(partitions int) [][]kafka.BrokerID {
	var racks []string
	for _, b := range c.InitialBrokers() {
		racks = append(racks, b.Rack)
	}
	random := rng.New(seed, "topic/"+topic, "placement")
	return func(partitions int) [][]kafka.BrokerID {
		return controller.PlaceReplicas(racks, partitions, replicationFactor, random.IntN)
	}
}
