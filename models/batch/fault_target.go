package batch

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resolve finds the nodes that a fault's target names now, or says why there is none.
func (inj *injector) resolve(f *scenario.Fault, t *scenario.Target) (nodes []nodeID, why string) {
	kind := f.Kind
	switch t.Kind {
	case scenario.TargetBroker:
		nodes = []nodeID{nodeID(t.Node - 1)}
	case scenario.TargetController:
		nodes = []nodeID{inj.controllerNode(t.Node)}
	case scenario.TargetActiveController:
		if inj.cluster.control.active < 0 {
			return nil, "no controller is active"
		}
		nodes = []nodeID{inj.cluster.control.active}
	case scenario.TargetLeaderOf, scenario.TargetFollowerOf:
		return inj.resolveReplica(t, kind)
	case scenario.TargetMember:
		nodes = inj.membersNamed(t)
	case scenario.TargetProducer, scenario.TargetRack:
		if nodes = inj.named(f, t); len(nodes) == 0 {
			return nil, "no broker stands there"
		}
	case scenario.TargetRandomBroker:
		up := inj.liveBrokers()
		if len(up) == 0 {
			return nil, "no broker is up"
		}
		nodes = []nodeID{up[inj.faultStream.IntN(len(up))]}
	case scenario.TargetEach, scenario.TargetCluster:
		for b := range inj.net.brokers {
			nodes = append(nodes, nodeID(b))
		}
	case scenario.TargetClients, scenario.NoTarget, scenario.TargetService, scenario.TargetNode:
		switch kind { //nolint:exhaustive // other faults do not happen to clients at large
		case scenario.ConfigChange, scenario.AddPartitions:
			return []nodeID{0}, "" // its topic says what it hits
		case scenario.SlowDownstream:
			for i := range inj.plan.members {
				nodes = append(nodes, nodeID(inj.plan.memberAt+i))
			}
		default:
			return nil, "it names no node"
		}
	}
	if kind == scenario.RollingRestart && t.Kind == scenario.TargetMember {
		kind = scenario.ConsumerStop // of those that are there, one after the other
	}
	return inj.standing(nodes, kind)
}

// membersNamed is one member of a group, or all of them.
func (inj *injector) membersNamed(t *scenario.Target) (nodes []nodeID) {
	g := &inj.plan.groups[t.Group]
	for i := range g.count {
		if t.Node == 0 || t.Node == i+1 {
			nodes = append(nodes, nodeID(inj.plan.memberAt+g.first+i))
		}
	}
	return nodes
}

// named are the instances of a producer, or the brokers of a rack and the controllers that
// the fault takes along.
func (inj *injector) named(f *scenario.Fault, t *scenario.Target) (nodes []nodeID) {
	if t.Kind == scenario.TargetProducer {
		for i := range inj.plan.producers {
			if p := &inj.plan.producers[i]; p.producer == t.Producer && (t.Node == 0 || t.Node == p.instance+1) {
				nodes = append(nodes, nodeID(inj.plan.producerAt+i))
			}
		}
		return nodes
	}
	for b, rack := range inj.plan.brokerRacks {
		if rack == t.Rack {
			nodes = append(nodes, nodeID(b))
		}
	}
	for _, id := range f.TakenAlong(inj.plan.cluster, t) {
		nodes = append(nodes, inj.controllerNode(id))
	}
	return nodes
}

// resolveReplica finds the broker that leads a partition, or the first one that
// follows.
func (inj *injector) resolveReplica(t *scenario.Target, kind scenario.FaultKind) ([]nodeID, string) {
	p := inj.plan.topics[t.Topic].first + kafka.PartitionID(t.Partition)
	s := &inj.cluster.control.image[p]
	name := fmt.Sprintf("%s-%d", inj.plan.topics[t.Topic].name, t.Partition)
	if t.Kind == scenario.TargetLeaderOf {
		if s.Leader == kafka.NoReplica {
			return nil, name + " has no leader"
		}
		return inj.standing([]nodeID{nodeID(inj.cluster.assigned[p][s.Leader]) - 1}, kind)
	}
	for i, id := range inj.cluster.assigned[p] {
		if b := nodeID(id) - 1; kafka.ReplicaIndex(i) != s.Leader && !s.Absent.Has(kafka.ReplicaIndex(i)) && inj.net.processes[b].up && !inj.net.processes[b].paused {
			return []nodeID{b}, ""
		}
	}
	return nil, name + " has no live follower"
}

// standing keeps of nodes those to which a fault can happen.
func (inj *injector) standing(nodes []nodeID, kind scenario.FaultKind) ([]nodeID, string) {
	if !kind.Traits().Stops || kind == scenario.RollingRestart || kind == scenario.ReplaceBroker {
		return nodes, ""
	}
	var up []nodeID
	for _, n := range nodes {
		if p := &inj.net.processes[n]; p.up && !p.paused && !inj.ending(n) {
			up = append(up, n)
		}
	}
	if len(up) == 0 {
		return nil, "its target is down already"
	}
	return up, ""
}

// ending reports whether a broker is shutting down, or a member closing.
func (inj *injector) ending(n nodeID) bool {
	if int(n) < inj.plan.brokers {
		return inj.net.brokers[n].life == lifeStopping
	}
	i := int(inj.memberOf(n))
	return i >= 0 && i < len(inj.cluster.consumers.members) && inj.cluster.consumers.members[i].stop != notStopping
}

// controllerNode is the node of controller 101.., or in combined mode of the
// broker that has that id.
func (inj *injector) controllerNode(id int) nodeID {
	if inj.plan.combined {
		return nodeID(id - 1)
	}
	return nodeID(inj.plan.brokers + id - 101)
}

// liveBrokers are the brokers whose process runs.
func (inj *injector) liveBrokers() []nodeID {
	var up []nodeID
	for b := range inj.net.brokers {
		if inj.net.processes[b].up && !inj.net.processes[b].paused {
			up = append(up, nodeID(b))
		}
	}
	return up
}
