// Package topology tracks which brokers host and lead each partition during one run of the flow model, and
// the settings and partition counts of the topics.
//
// A Topology holds the whole history of a run, and shows it at one point in time. The stages record changes
// with AddReassignment and AddInterimLeader, and select a time with SetPlacementToTime. Callers must not
// change the slices that it returns. Apart from itself, it changes only the run's copy of the scenario
// (ApplyTopicFaults) and the partition shares that were passed to Follow.
package topology

import (
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/placement"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Topology holds the replica placement of one simulation run. Brokers are numbered consecutively
// across all clusters of the scenario, so the second cluster's brokers follow the first one's.
type Topology struct {
	// for each cluster of the scenario, the number of brokers in earlier clusters
	brokerIDOffsets       []int
	brokers               []*scenario.Broker // all brokers of the scenario, indexed by broker ID - 1
	firstPartitionByTopic []int              // global index of each topic's first partition
	topicByPartition      []int32
	replicasByPartition   [][]kafka.BrokerID // brokers that host each partition, with the preferred leader first
	partitionsByBroker    [][]int32          // sorted partitions of each broker, indexed by broker ID - 1
	// periods in which a partition is led by a broker other than its preferred leader
	interimLeaders           leaderHistory
	reassignments            []Reassignment // partition reassignments of the run, sorted by completion time
	appliedReassignmentCount int            // number of reassignments that the current replica placement includes
	topics                   *TopicHistory  // nil unless a fault changes a topic
}

// New assigns the replicas of the partitions that exist at the start of a run to brokers.
func New(spec *scenario.Spec, seed uint64) Topology {
	var c Topology
	for i := range spec.Clusters {
		c.brokerIDOffsets = append(c.brokerIDOffsets, len(c.brokers))
		brokers := BrokersWithTLSCost(spec, i)
		for b := range brokers {
			c.brokers = append(c.brokers, &brokers[b])
		}
	}
	c.placePartitions(spec, spec, seed)
	return c
}

// WithPlacement returns a topology with the same brokers and a single topic, whose partitions have the
// given replicas. It serves for Kafka's internal topics.
func (c *Topology) WithPlacement(replicasByPartition [][]kafka.BrokerID) Topology {
	internal := Topology{brokers: c.brokers, firstPartitionByTopic: []int{0}, replicasByPartition: replicasByPartition}
	internal.topicByPartition = make([]int32, len(replicasByPartition))
	internal.indexHostedPartitions()
	return internal
}

// BrokerCount returns the number of brokers in all clusters.
func (c *Topology) BrokerCount() int { return len(c.brokers) }

// Broker returns a broker. Its hardware includes the CPU cost of TLS.
func (c *Topology) Broker(id kafka.BrokerID) *scenario.Broker { return c.brokers[id-1] }

// Brokers returns all brokers, indexed by broker ID - 1.
func (c *Topology) Brokers() []*scenario.Broker { return c.brokers }

// BrokerIDOffset returns the number of brokers in the clusters before the given one.
func (c *Topology) BrokerIDOffset(clusterIndex int) int { return c.brokerIDOffsets[clusterIndex] }

// PartitionCount returns the number of partitions of all topics, including those that are added later.
func (c *Topology) PartitionCount() int { return len(c.replicasByPartition) }

// FirstPartition returns the global index of a topic's first partition.
func (c *Topology) FirstPartition(topic int) int { return c.firstPartitionByTopic[topic] }

// Replicas returns the brokers that host a partition, with the preferred leader first.
func (c *Topology) Replicas(p int32) []kafka.BrokerID { return c.replicasByPartition[p] }

// ReplicasOf is like Replicas, for a partition given by its topic and its number.
func (c *Topology) ReplicasOf(topic, number int) []kafka.BrokerID {
	return c.replicasByPartition[c.firstPartitionByTopic[topic]+number]
}

// Placement returns the replicas of every partition.
func (c *Topology) Placement() [][]kafka.BrokerID { return c.replicasByPartition }

// PartitionsOn returns the partitions that a broker hosts, in ascending order.
func (c *Topology) PartitionsOn(id kafka.BrokerID) []int32 { return c.partitionsByBroker[id-1] }

// placePartitions places as many partitions of each topic as it has in the final scenario, exactly as
// the batch model does.
func (c *Topology) placePartitions(initial, final *scenario.Spec, seed uint64) {
	c.firstPartitionByTopic = nil
	c.topicByPartition = nil
	c.replicasByPartition = nil
	for t, placed := range placement.Replicas(initial, seed) {
		c.firstPartitionByTopic = append(c.firstPartitionByTopic, len(c.replicasByPartition))
		for _, replicas := range placed[:final.Topics[t].Partitions] {
			for i := range replicas {
				replicas[i] += kafka.BrokerID(c.brokerIDOffsets[initial.Topics[t].Cluster])
			}
			c.replicasByPartition = append(c.replicasByPartition, replicas)
			c.topicByPartition = append(c.topicByPartition, int32(t))
		}
	}
	c.indexHostedPartitions()
}

// indexHostedPartitions rebuilds the list of partitions on each broker.
func (c *Topology) indexHostedPartitions() {
	c.partitionsByBroker = make([][]int32, len(c.brokers))
	for p, replicas := range c.replicasByPartition {
		if !c.isCreated(int32(p)) {
			continue
		}
		for _, b := range replicas {
			c.partitionsByBroker[b-1] = append(c.partitionsByBroker[b-1], int32(p))
		}
	}
}

// TopicOf returns the topic of global partition p and the partition's number within that topic.
func (c *Topology) TopicOf(p int32) (topic, number int) {
	topic = int(c.topicByPartition[p])
	return topic, int(p) - c.firstPartitionByTopic[topic]
}

// ClusterOf returns the index of the scenario cluster that contains a broker.
func (c *Topology) ClusterOf(broker kafka.BrokerID) int {
	return sort.SearchInts(c.brokerIDOffsets, int(broker)) - 1
}

// BrokersOf returns the brokers of one of the scenario's clusters.
func (c *Topology) BrokersOf(clusterIndex int) []kafka.BrokerID {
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

// BrokersWithTLSCost returns a cluster's brokers, with the mean cost of TLS included in their CPU time
// per MB.
func BrokersWithTLSCost(spec *scenario.Spec, cluster int) []scenario.Broker {
	original := spec.Clusters[cluster].Brokers
	share := spec.TLSShare(cluster)
	if share == 0 {
		return original
	}
	brokers := slices.Clone(original)
	for b := range brokers {
		if b > 0 && original[b].Hardware == original[b-1].Hardware {
			brokers[b].Hardware = brokers[b-1].Hardware
			continue
		}
		h := *original[b].Hardware
		tls := time.Duration(share * float64(scenario.TLSCPUPerMB(h.Speed)))
		h.CPUPerMB, h.CPUPerMBInline = h.CPUPerMB+tls, h.InlineCPUPerMB()+tls
		brokers[b].Hardware = &h
	}
	return brokers
}
