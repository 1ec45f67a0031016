package scenario

// StrimziNames are the Kubernetes names that a cluster's Strimzi manifests imply. They label the
// series that alert rules read and do not affect the simulation.
type StrimziNames struct {
	Cluster, Namespace string // Kafka resource name and namespace; empty if the manifests omit them
	// Brokers and Controllers are the pods in the order of the simulated nodes. Controllers has only
	// the pods that are not brokers.
	Brokers, Controllers []StrimziPod
	NextNodeID           int // next unused Kafka node ID
}

// A StrimziPod is a node of a node pool. Strimzi names it CLUSTER-POOL-ID.
type StrimziPod struct {
	Pool   string
	NodeID int
	Volume string // ID of the pod's first JBOD volume; empty without JBOD
}

// DefaultNodePool is the pool name in the pods of a Kafka resource that has no node pools.
const DefaultNodePool = "kafka"

// StrimziPodOfNode returns the Strimzi pod of a broker (IDs from 1) or a dedicated controller (IDs from 101). If
// the scenario has more nodes than the imported manifests, the extra nodes join the last node pool
// of their role.
func (c *Cluster) StrimziPodOfNode(id int, isBroker bool) StrimziPod {
	n := c.Strimzi
	if n == nil || len(n.Brokers) == 0 {
		return StrimziPod{Pool: DefaultNodePool, NodeID: id}
	}
	pods := n.Brokers
	index := id - 1
	next := n.NextNodeID
	if !isBroker {
		pods = n.Controllers
		index = id - FirstControllerID
		next += max(0, len(c.Brokers)-len(n.Brokers))
	}
	if index < len(pods) {
		return pods[index]
	}
	added := StrimziPod{Pool: "controller"}
	if len(pods) > 0 {
		added = pods[len(pods)-1]
	}
	added.NodeID = next + index - len(pods)
	return added
}
