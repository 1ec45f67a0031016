package batch

import (
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// injectNodeLoss kills the consumers on a Kubernetes node. The fault ends when their pods are due
// to be rescheduled.
func (inj *injector) injectNodeLoss(now sim.Time, i int32, f *scenario.Fault, a *activeFault) {
	lost, rescheduleAt := inj.cluster.consumers.nodePools.LoseNode(now, f)
	if len(lost) == 0 {
		inj.warnFaultSkipped(i, f, nodes.NoNodeReason)
		return
	}
	for _, m := range lost {
		for number := range inj.topology.spec.Groups[m.Group].ConsumersOf(m.Index) {
			n := inj.nodeOfMember(m.Group, number)
			a.nodes = append(a.nodes, n)
			inj.cluster.consumers.scaling[m.Group].startedAt[number] = sim.Never
			inj.recordFault(now, i, n, true)
			if p := &inj.net.processes[n]; p.paused {
				inj.clients.rescheduleProcessing(p.pausedAt, now, inj.memberOf(n))
			}
			inj.clients.crashMember(now, inj.memberOf(n))
		}
	}
	inj.engine.Schedule(rescheduleAt, evFaultEnd, sim.Entity(i), 0)
}

// rescheduleMember requests a new node for a consumer that lost its own, if the group still needs
// the consumer.
func (inj *injector) rescheduleMember(now sim.Time, i memberID) {
	x := &inj.cluster.consumers.members[i]
	if s := &inj.cluster.consumers.scaling[x.group]; x.number < s.desiredMembers && s.startedAt[x.number] == sim.Never {
		m := nodes.Member{Group: x.group, Index: inj.groupOf(i).PodOf(x.number)}
		inj.startPod(inj.cluster.consumers.nodePools.Schedule(now, m), m)
	}
}

// startPod starts the consumers of a pod that gets a node at scheduledAt, after the group's startup
// time.
func (inj *injector) startPod(scheduledAt sim.Time, m nodes.Member) {
	g := &inj.topology.spec.Groups[m.Group]
	joinAt := scheduledAt.Add(g.Startup)
	for number := range g.ConsumersOf(m.Index) {
		inj.cluster.consumers.scaling[m.Group].startedAt[number] = joinAt
		inj.engine.Schedule(joinAt, evReconcileMember, inj.nodeOfMember(m.Group, number), 0)
	}
}

func (inj *injector) nodeOfMember(group, number int) nodeID {
	return nodeID(inj.topology.firstMemberNode + inj.topology.groups[group].firstMember + number)
}
