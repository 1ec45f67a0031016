package batch

import (
	"fmt"
	"iter"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Brokers and partitions are numbered across all clusters of a scenario, and a kafka.BrokerID is a
// broker's node plus 1. Only a cluster's controller, its quotas and its operator, and everything
// that users read or write, use the numbers within the cluster.

// A brokerRange holds the nodes [firstBroker, endBroker), which are the brokers of one cluster.
type brokerRange struct{ firstBroker, endBroker nodeID }

func (r brokerRange) brokerCount() int { return int(r.endBroker - r.firstBroker) }

// brokerNode returns the node of the broker with the given ID, which counts from 1 in each cluster.
func (r brokerRange) brokerNode(id int) nodeID { return r.firstBroker + nodeID(id) - 1 }

// brokerAfter returns the broker that follows b in round-robin order. b may also be firstBroker - 1.
func (r brokerRange) brokerAfter(b nodeID) nodeID {
	if b+1 == r.endBroker {
		return r.firstBroker
	}
	return b + 1
}

func (r brokerRange) brokerNodes() iter.Seq[nodeID] {
	return func(yield func(nodeID) bool) {
		for b := r.firstBroker; b < r.endBroker; b++ {
			if !yield(b) {
				return
			}
		}
	}
}

// shiftBrokerIDs returns a copy of ids with an offset added to each, or nil if ids is nil.
func shiftBrokerIDs(ids []kafka.BrokerID, offset nodeID) (shifted []kafka.BrokerID) {
	if offset == 0 {
		return ids
	}
	for _, id := range ids {
		shifted = append(shifted, id+kafka.BrokerID(offset))
	}
	return shifted
}

// A clusterInfo describes one Kafka cluster of a scenario, and the region that is named after it.
type clusterInfo struct {
	*scenario.Cluster
	brokerRange
	index           int                 // in Spec.Clusters
	firstController nodeID              // the first dedicated controller, if there is one
	voters          []nodeID            // the dedicated controllers, or in combined mode some of the brokers
	partitions      []kafka.PartitionID // indexed by partitionInfo.idInCluster
	// index of __consumer_offsets in topology.topics; -1 if it is unused or cannot be created
	offsetsTopicIndex int
}

func (c *clusterInfo) isCombined() bool { return c.Controllers == 0 }

// controllerNode returns the node of the controller with the given ID, which is a broker's ID in combined mode.
func (c *clusterInfo) controllerNode(id int) nodeID {
	if c.isCombined() {
		return c.brokerNode(id)
	}
	return c.firstController + nodeID(id-scenario.FirstControllerID)
}

// maxFollowerLag returns the longest time by which the winner of a clean election can be behind the old leader.
func (c *clusterInfo) maxFollowerLag() time.Duration { return guarantee.MaxFollowerLag(&c.Config) }

// A nodeInfo describes where a node runs. A client reads or writes the topics of only one cluster,
// so a consumer that forwards records to another cluster and its producer are separate nodes.
type nodeInfo struct {
	cluster   *clusterInfo
	region    *clusterInfo  // differs from cluster only for a client with a location
	rack      string        // one of the region's racks
	linkDelay time.Duration // one way, between the region and the cluster
	// coordinating is the target cluster of a MirrorMaker 2 task, which has its coordinator. It is nil for other nodes.
	coordinating         *clusterInfo
	coordinatorLinkDelay time.Duration
}

// connectsTo reports whether the node exchanges messages with the servers of a cluster.
func (n *nodeInfo) connectsTo(c *clusterInfo) bool { return c == n.cluster || c == n.coordinating }

func (n *nodeInfo) isRemote() bool { return n.region != n.cluster }

// addServers numbers the brokers of all clusters, followed by their dedicated controllers.
func (p *topology) addServers() {
	for i := range p.spec.Clusters {
		c := &clusterInfo{Cluster: &p.spec.Clusters[i], index: i, offsetsTopicIndex: -1}
		c.brokerRange = brokerRange{nodeID(len(p.nodes)), nodeID(len(p.nodes) + len(c.Brokers))}
		for _, b := range c.Brokers {
			p.brokers = append(p.brokers, b)
			p.nodes = append(p.nodes, nodeInfo{cluster: c, region: c, rack: b.Rack})
		}
		p.clusters = append(p.clusters, c)
		p.maxReplicaFetchers = max(p.maxReplicaFetchers, c.Config.ReplicaFetchers)
	}
	for _, c := range p.clusters {
		c.firstController = nodeID(len(p.nodes))
		if c.isCombined() {
			for _, b := range c.VoterBrokerIndexes() {
				c.voters = append(c.voters, c.brokerNode(b+1))
			}
		}
		for k := range c.Controllers {
			c.voters = append(c.voters, nodeID(len(p.nodes)))
			p.nodes = append(p.nodes, nodeInfo{cluster: c, region: c, rack: c.ControllerRacks[k]})
		}
	}
	p.brokerCount = len(p.brokers)
	p.brokerAndControllerCount = len(p.nodes)
	p.serverNames = eventlog.Entities{
		BrokerCount: int32(p.brokerCount), ControllerCount: int32(len(p.nodes) - p.brokerCount),
	}
	for i := 0; len(p.clusters) > 1 && i < len(p.clusters); i++ {
		c := p.clusters[i]
		p.serverNames.Clusters = append(p.serverNames.Clusters, eventlog.Cluster{
			Name: c.Name, BrokerCount: int32(c.brokerCount()), ControllerCount: int32(c.Controllers),
		})
	}
}

// addClientNodes adds the nodes of all producer instances and members. Clients are assigned to racks round-robin.
func (p *topology) addClientNodes() {
	p.firstProducerNode = len(p.nodes)
	for _, x := range p.producers {
		spec := &p.spec.Producers[x.writerIndex]
		location := spec.Location
		if x.member >= 0 {
			location = p.spec.Groups[p.members[x.member].groupIndex].Location
		}
		p.addClientNode(p.topics[spec.Topic].cluster, location, spec.Zones, x.instanceIndex, x.instanceIndex)
	}
	p.firstMemberNode = len(p.nodes)
	for _, m := range p.members {
		g := &p.spec.Groups[m.groupIndex]
		p.addClientNode(p.clusters[g.Cluster], g.Location, g.Zones, g.PodOfConsumer(m.indexInGroup), m.indexInGroup)
		c := p.spec.CoordinatorCluster(g)
		n := &p.nodes[len(p.nodes)-1]
		if c != g.Cluster {
			n.coordinating = p.clusters[c]
			n.coordinatorLinkDelay = p.spec.RoundTripTime(g.Location, c) / 2
		}
	}
	p.nodeCount = len(p.nodes)
}

// addClientNode adds the node of a client of cluster c. number is its position in its producer or group.
func (p *topology) addClientNode(c *clusterInfo, location *scenario.Location, zones []string, pod, number int) {
	n := nodeInfo{cluster: c, region: c, linkDelay: p.spec.RoundTripTime(location, c.index) / 2}
	if location != nil {
		n.region = p.clusters[location.Cluster]
	}
	n.rack = n.region.ClientRack(zones, pod, number)
	p.nodes = append(p.nodes, n)
}

// clusterOf returns the cluster to which a server belongs, or which a client uses.
func (p *topology) clusterOf(n nodeID) *clusterInfo { return p.nodes[n].cluster }

func (p *topology) clusterOfPartition(id kafka.PartitionID) *clusterInfo {
	return p.topics[p.partitions[id].topicIndex].cluster
}

// serverID returns the ID that a broker or dedicated controller has within its cluster.
func (p *topology) serverID(n nodeID) int { return int(p.serverNames.ServerID(int32(n))) }

// brokerName returns a name such as "broker 2". It includes the cluster if there are several.
func (p *topology) brokerName(b nodeID) string {
	return p.serverNames.NameInCluster(fmt.Sprintf("broker %d", p.serverID(b)), p.clusterOf(b).index)
}
