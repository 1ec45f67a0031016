package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resolveTarget returns the nodes that a fault's target refers to at this moment, or the reason why
// there are none.
func (inj *injector) resolveTarget(f *scenario.Fault, t *scenario.Target) (nodes []nodeID, reason string) {
	kind := f.Kind
	c := &inj.cluster.controlPlane.controllers[t.Cluster]
	switch t.Kind {
	case scenario.TargetBroker:
		nodes = []nodeID{c.brokerNode(t.Node)}
	case scenario.TargetController:
		nodes = []nodeID{c.controllerNode(t.Node)}
	case scenario.TargetActiveController:
		if c.activeController < 0 {
			return nil, "no controller is active"
		}
		nodes = inj.choose(t, c.activeController)
	case scenario.TargetLeaderOf, scenario.TargetFollowerOf:
		return inj.resolveReplicaTarget(t, kind)
	case scenario.TargetGroupMember:
		nodes = inj.resolveMemberTarget(t)
	case scenario.TargetProducer, scenario.TargetRack:
		nodes = inj.resolveProducerOrRackTarget(f, t)
		if len(nodes) == 0 {
			return nil, "no broker is in that rack"
		}
	case scenario.TargetRandomBroker:
		up := inj.liveBrokers(c.clusterInfo)
		if len(up) == 0 {
			return nil, "no broker is up"
		}
		nodes = inj.choose(t, up[inj.faultRNG.IntN(len(up))])
	case scenario.TargetEachBroker, scenario.TargetCluster:
		nodes = slices.Collect(c.brokerNodes())
	case scenario.TargetClients, scenario.NoTarget, scenario.TargetService, scenario.TargetConsumerNode:
		switch kind { //nolint:exhaustive // other faults cannot target clients as a whole
		case scenario.ConfigChange, scenario.AddPartitions:
			// Return a placeholder node, because these faults apply to a topic and not to a node.
			return []nodeID{0}, ""
		case scenario.SlowDownstream:
			nodes = inj.membersOfTargetedClusters(t)
		default:
			return nil, "its target matches no node"
		}
	}
	if kind == scenario.RollingRestart && t.Kind == scenario.TargetGroupMember {
		kind = scenario.ConsumerStop // Filter as for consumer_stop, so that only running members are restarted.
	}
	return inj.filterRunningNodes(nodes, kind)
}

// choose records that a target selected a broker or controller, and returns it as the target's only node.
func (inj *injector) choose(t *scenario.Target, n nodeID) []nodeID {
	inj.faults.choices.AddTarget(inj.topology.spec.Faults, t, inj.topology.serverID(n))
	return []nodeID{n}
}

// resolveMemberTarget returns the nodes of the group members that a target refers to: one member, or all
// of them.
func (inj *injector) resolveMemberTarget(t *scenario.Target) (nodes []nodeID) {
	g := &inj.topology.groups[t.Group]
	for i := range g.maxMembers {
		if t.Node == 0 || t.Node == i+1 {
			nodes = append(nodes, nodeID(inj.topology.firstMemberNode+g.firstMember+i))
		}
	}
	return nodes
}

// membersOfTargetedClusters returns the members of all groups, unless the target names the clients of one cluster.
func (inj *injector) membersOfTargetedClusters(t *scenario.Target) (nodes []nodeID) {
	for n := nodeID(inj.topology.firstMemberNode); int(n) < inj.topology.nodeCount; n++ {
		if !t.OneCluster || inj.topology.clusterOf(n).index == t.Cluster {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// resolveProducerOrRackTarget returns the producer instances that a target refers to. For a rack, it
// returns the rack's brokers and the controllers that fail with them.
func (inj *injector) resolveProducerOrRackTarget(f *scenario.Fault, t *scenario.Target) (nodes []nodeID) {
	if t.Kind == scenario.TargetProducer {
		for i := range inj.topology.producers {
			p := &inj.topology.producers[i]
			if p.specIndex == t.Producer && (t.Node == 0 || t.Node == p.instanceIndex+1) {
				nodes = append(nodes, nodeID(inj.topology.firstProducerNode+i))
			}
		}
		return nodes
	}
	c := &inj.cluster.controlPlane.controllers[t.Cluster]
	activeID := 0
	for b := range c.brokerNodes() {
		if inj.topology.brokers[b].Rack == t.Rack {
			nodes = append(nodes, b)
		}
	}
	if c.activeController >= 0 {
		activeID = inj.topology.serverID(c.activeController)
	}
	for _, id := range f.AffectedControllerIDs(c.Cluster, t, activeID) {
		nodes = append(nodes, c.controllerNode(id))
	}
	return nodes
}

// resolveReplicaTarget returns the broker that leads the target's partition, or its first live
// follower.
func (inj *injector) resolveReplicaTarget(t *scenario.Target, kind scenario.FaultKind) ([]nodeID, string) {
	p := inj.topology.topics[t.Topic].firstPartition + kafka.PartitionID(t.Partition)
	s := &inj.cluster.controlPlane.committedPartitionStates[p]
	name := inj.partitionName(p)
	if t.Kind == scenario.TargetLeaderOf {
		if s.Leader == kafka.NoReplica {
			return nil, name + " has no leader"
		}
		return inj.filterRunningNodes(inj.choose(t, nodeID(inj.cluster.replicaAssignments[p][s.Leader])-1), kind)
	}
	for i, id := range inj.cluster.replicaAssignments[p] {
		b := nodeID(id) - 1
		if kafka.ReplicaIndex(i) != s.Leader && !s.AbsentReplicas.Has(kafka.ReplicaIndex(i)) &&
			inj.net.processes[b].up && !inj.net.processes[b].paused {
			return inj.choose(t, b), ""
		}
	}
	return nil, name + " has no live follower"
}

// filterRunningNodes returns the nodes that a fault of the given kind can affect. A fault that stops a
// process applies only to nodes that are up, not paused and not already stopping.
func (inj *injector) filterRunningNodes(nodes []nodeID, kind scenario.FaultKind) ([]nodeID, string) {
	if !kind.Traits().StopsTarget || kind == scenario.RollingRestart || kind == scenario.ReplaceBroker {
		return nodes, ""
	}
	var up []nodeID
	for _, n := range nodes {
		if p := &inj.net.processes[n]; p.up && !p.paused && !inj.isStopping(n) {
			up = append(up, n)
		}
	}
	if len(up) == 0 {
		return nil, "its target is already down"
	}
	return up, ""
}

// isStopping reports whether a node is a broker that is shutting down or a consumer that is
// closing.
func (inj *injector) isStopping(n nodeID) bool {
	if int(n) < inj.topology.brokerCount {
		return inj.net.brokers[n].state == brokerStopping
	}
	i := int(inj.memberOf(n))
	return i >= 0 && i < len(inj.cluster.consumers.members) && inj.cluster.consumers.members[i].stopStage != notStopping
}

// liveBrokers returns the brokers of a cluster that are up and not paused.
func (inj *injector) liveBrokers(c *clusterInfo) []nodeID {
	return slices.DeleteFunc(slices.Collect(c.brokerNodes()), func(b nodeID) bool {
		return !inj.cluster.isUpAndNotPaused(b)
	})
}
