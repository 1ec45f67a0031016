package eventlog

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Entities lists the brokers, controllers, partitions and clients of a run. Nodes are numbered from 0
// in this order: the brokers of all clusters, their dedicated controllers, producer instances,
// group members. Producer and consumer events use an index into Producers or Members rather than a
// node number.
type Entities struct {
	BrokerCount     int32
	ControllerCount int32     // number of dedicated controllers
	Clusters        []Cluster // empty unless there are several
	Partitions      []Partition
	// all producer instances; a scenario's producer with several instances has several entries
	Producers []Producer
	Members   []Member
}

// A Cluster is one of several clusters of a run.
type Cluster struct {
	Name                         string
	BrokerCount, ControllerCount int32
}

// A Partition describes one partition of a topic.
type Partition struct {
	Name            string // topic name and partition number, such as events-0; with several clusters, events-0 in east
	Topic           int32  // index of the topic in Spec.Topics; an index past the end denotes __consumer_offsets
	IsInternalTopic bool
	Replicas        []int32        // indices (from 0) of the brokers that host the replicas, in assignment order
	FirstBroker     int32          // index of the first broker of the partition's cluster
	InitialState    PartitionState // the partition's leader and ISR before the first logged event

	// the original topic whose settings a retry topic inherits; nil if this is not a retry topic
	RetrySourceTopic *scenario.Topic
}

// A Producer is one instance of a producer.
type Producer struct {
	ScenarioProducerIndex int32 // index into Spec.Producers
	Instance              int32 // instance number, from 0
	// whether the producer republishes the records that a consumer reads, as MirrorMaker does
	IsForwarder bool
}

// A Member is one member of a consumer group.
type Member struct {
	Group        int32 // index into Spec.Groups
	IndexInGroup int32 // index of the member within its consumer group, from 0
}

// ProducerNode returns the node number of producer instance i.
func (e *Entities) ProducerNode(i int32) int32 { return e.BrokerCount + e.ControllerCount + i }

// MemberNode returns the node number of group member i.
func (e *Entities) MemberNode(i int32) int32 { return e.ProducerNode(int32(len(e.Producers))) + i }

// ClusterOf returns the index of the cluster of a broker or dedicated controller.
func (e *Entities) ClusterOf(node int32) int {
	cluster, _ := e.locateServer(node)
	return cluster
}

// ServerID returns the ID that a broker or dedicated controller has within its cluster.
func (e *Entities) ServerID(node int32) int32 {
	_, index := e.locateServer(node)
	if node >= e.BrokerCount {
		return scenario.FirstControllerID + index
	}
	return index + 1
}

// locateServer returns the cluster of a node, and the node's index among that cluster's brokers or
// dedicated controllers.
func (e *Entities) locateServer(node int32) (cluster int, index int32) {
	index = node
	if node >= e.BrokerCount {
		index -= e.BrokerCount
	}
	for ; cluster < len(e.Clusters)-1; cluster++ {
		count := e.Clusters[cluster].BrokerCount
		if node >= e.BrokerCount {
			count = e.Clusters[cluster].ControllerCount
		}
		if index < count {
			break
		}
		index -= count
	}
	return cluster, index
}

// NameInCluster adds the name of a cluster to that of one of its parts, if there are several clusters.
func (e *Entities) NameInCluster(name string, cluster int) string {
	if len(e.Clusters) == 0 {
		return name
	}
	return name + " in " + e.Clusters[cluster].Name
}

// ProducerName returns the display name of producer instance i.
func (l *Log) ProducerName(i int32) string {
	p := &l.Producers[i]
	spec := &l.Spec.Producers[p.ScenarioProducerIndex]
	if spec.Instances == 1 {
		return "producer " + spec.Name
	}
	return fmt.Sprintf("producer %s (instance %d)", spec.Name, p.Instance+1)
}

// MemberName returns the display name of group member i.
func (l *Log) MemberName(i int32) string {
	m := &l.Members[i]
	return fmt.Sprintf("member %d of %s", m.IndexInGroup+1, l.Spec.Groups[m.Group].Name)
}

// NodeName returns the display name of node n.
func (l *Log) NodeName(n int32) string {
	switch {
	case n < 0:
		return "nobody"
	case n < l.BrokerCount:
		return l.NameInCluster(fmt.Sprintf("broker %d", l.ServerID(n)), l.ClusterOf(n))
	case n < l.ProducerNode(0):
		return l.NameInCluster(fmt.Sprintf("controller %d", l.ServerID(n)), l.ClusterOf(n))
	case n < l.MemberNode(0):
		return l.ProducerName(n - l.ProducerNode(0))
	default:
		return l.MemberName(n - l.MemberNode(0))
	}
}

// FormatReplicaSet lists the brokers in a bit set of the partition's replicas, as in "1, 2".
func (p *Partition) FormatReplicaSet(set uint32) string {
	var names []string
	for i, b := range p.Replicas {
		if set&(1<<uint(i)) != 0 {
			names = append(names, fmt.Sprint(b-p.FirstBroker+1))
		}
	}
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ", ")
}

// ReplicaSetContains reports whether broker b is in a bit set of the partition's replicas.
func (p *Partition) ReplicaSetContains(set uint32, b int32) bool {
	for i, r := range p.Replicas {
		if r == b {
			return set&(1<<uint(i)) != 0
		}
	}
	return false
}
