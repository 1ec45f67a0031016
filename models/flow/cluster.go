package flow

import (
	"sort"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/placement"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A cluster holds the replica placement of one simulation run. Brokers are numbered consecutively
// across all clusters of the scenario, so the second cluster's brokers follow the first one's.
type cluster struct {
	brokerIDOffsets          []int              // for each cluster of the scenario, the number of brokers in earlier clusters
	brokers                  []*scenario.Broker // all brokers of the scenario, indexed by broker ID - 1
	firstPartitionByTopic    []int              // global index of each topic's first partition
	replicasByPartition      [][]kafka.BrokerID // brokers that host each partition, with the preferred leader first
	partitionsByBroker       [][]int32          // sorted partitions of each broker, indexed by broker ID - 1
	interimLeaders           leaderHistory      // periods in which a partition is led by a broker other than its preferred leader
	reassignments            []reassignment     // partition reassignments of the run, sorted by completion time
	appliedReassignmentCount int                // number of reassignments that the current replica placement includes
	operators                []*clusterOperator // by scenario cluster; nil for a cluster without an operator
	topics                   *topicHistory      // nil unless a fault changes a topic
}

// placeReplicas assigns the replicas of the partitions that exist at the start of a run to brokers.
func placeReplicas(spec *scenario.Spec, seed uint64) cluster {
	var c cluster
	for i := range spec.Clusters {
		c.brokerIDOffsets = append(c.brokerIDOffsets, len(c.brokers))
		brokers := brokersWithTLSCost(spec, i)
		for b := range brokers {
			c.brokers = append(c.brokers, &brokers[b])
		}
	}
	c.placePartitions(spec, spec, seed)
	return c
}

// placePartitions places as many partitions of each topic as it has in the final scenario, exactly as
// the batch model does.
func (c *cluster) placePartitions(initial, final *scenario.Spec, seed uint64) {
	c.firstPartitionByTopic, c.replicasByPartition = nil, nil
	for t, placed := range placement.Replicas(initial, seed) {
		c.firstPartitionByTopic = append(c.firstPartitionByTopic, len(c.replicasByPartition))
		for _, replicas := range placed[:final.Topics[t].Partitions] {
			for i := range replicas {
				replicas[i] += kafka.BrokerID(c.brokerIDOffsets[initial.Topics[t].Cluster])
			}
			c.replicasByPartition = append(c.replicasByPartition, replicas)
		}
	}
	c.indexHostedPartitions()
}

// topicOf returns the topic of global partition p and the partition's number within that topic.
func (c *cluster) topicOf(p int32) (topic, number int) {
	topic = sort.SearchInts(c.firstPartitionByTopic, int(p)+1) - 1
	return topic, int(p) - c.firstPartitionByTopic[topic]
}

// clusterOf returns the index of the scenario cluster that contains a broker.
func (c *cluster) clusterOf(broker kafka.BrokerID) int {
	return sort.SearchInts(c.brokerIDOffsets, int(broker)) - 1
}

// brokersOf returns the brokers of one of the scenario's clusters.
func (c *cluster) brokersOf(clusterIndex int) []kafka.BrokerID {
	end := len(c.brokers)
	if clusterIndex+1 < len(c.brokerIDOffsets) {
		end = c.brokerIDOffsets[clusterIndex+1]
	}
	brokers := make([]kafka.BrokerID, 0, end-c.brokerIDOffsets[clusterIndex])
	for b := c.brokerIDOffsets[clusterIndex]; b < end; b++ {
		brokers = append(brokers, kafka.BrokerID(b+1))
	}
	return brokers
}
