package flow

import (
	"sort"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A cluster is where the partitions of a day stand, in one replication. Brokers are numbered
// through all clusters of a scenario: those of the second follow those of the first.
type cluster struct {
	before  []int              // by cluster of the scenario: how many brokers those before it have
	nodes   []*scenario.Broker // by broker, from 0
	first   []int              // number of each topic's first partition
	placed  [][]kafka.BrokerID // by partition, preferred leader first
	hosts   [][]int32          // by broker, from 0: its partitions, ascending
	reigns  reigns             // of those that others lead for a while
	shifts  []shift            // in the order in which they are through
	shifted int                // how many of them placed and hosts have
}

// place puts the partitions where the truth model would: from the same draws.
func place(spec *scenario.Spec, seed uint64) cluster {
	var c cluster
	racks := make([][]string, len(spec.Clusters))
	for i := range spec.Clusters {
		c.before = append(c.before, len(c.nodes))
		for b := range spec.Clusters[i].Brokers {
			broker := &spec.Clusters[i].Brokers[b]
			c.nodes = append(c.nodes, broker)
			racks[i] = append(racks[i], broker.Rack)
		}
		racks[i] = racks[i][:len(spec.Clusters[i].Founders())]
	}
	for t := range spec.Topics {
		topic := &spec.Topics[t]
		c.first = append(c.first, len(c.placed))
		before := kafka.BrokerID(c.before[topic.Cluster])
		if topic.Assignment != nil {
			c.placed = append(c.placed, assigned(topic.Assignment, before)...)
			continue
		}
		draws := rng.New(seed, "topic/"+topic.Name, "placement")
		for _, replicas := range controller.PlaceReplicas(racks[topic.Cluster], topic.Partitions, topic.ReplicationFactor, draws.IntN) {
			for i := range replicas {
				replicas[i] += before
			}
			c.placed = append(c.placed, replicas)
		}
	}
	c.host()
	return c
}

// assigned is a placement that the scenario gives, behind the brokers of other clusters.
func assigned(assignment [][]int, before kafka.BrokerID) [][]kafka.BrokerID {
	placed := make([][]kafka.BrokerID, len(assignment))
	for p, replicas := range assignment {
		for _, b := range replicas {
			placed[p] = append(placed[p], before+kafka.BrokerID(b))
		}
	}
	return placed
}

// topicOf is the topic of a partition, and its number there.
func (c *cluster) topicOf(p int32) (topic, number int) {
	topic = sort.SearchInts(c.first, int(p)+1) - 1
	return topic, int(p) - c.first[topic]
}

// clusterOf is which of the scenario's clusters a broker is in.
func (c *cluster) clusterOf(broker kafka.BrokerID) int {
	return sort.SearchInts(c.before, int(broker)) - 1
}

// brokersOf are the brokers of one of the scenario's clusters.
func (c *cluster) brokersOf(which int) []kafka.BrokerID {
	end := len(c.nodes)
	if which+1 < len(c.before) {
		end = c.before[which+1]
	}
	brokers := make([]kafka.BrokerID, 0, end-c.before[which])
	for b := c.before[which]; b < end; b++ {
		brokers = append(brokers, kafka.BrokerID(b+1))
	}
	return brokers
}
