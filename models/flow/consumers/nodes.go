package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// groupNodes connects a group to the node pools on which its pods run.
type groupNodes struct {
	pools      *nodes.NodePools // Kubernetes node pools that run the pods; nil if capacity is unlimited
	groupIndex int
	stage      *Stage
}

func (n *groupNodes) pod(number int) nodes.PodID {
	return nodes.PodID{GroupIndex: n.groupIndex, PodIndex: number}
}

// schedulePod starts a pod as soon as a node has capacity for it.
func (g *Group) schedulePod(pod int) {
	g.startPodAt(g.nodes.pools.SchedulePod(g.Now, g.nodes.pod(pod)), pod)
}

func (g *Group) startPodAt(scheduledAt sim.Time, pod int) {
	for i := range g.Spec.ConsumersOfPod(pod) {
		g.scheduleEvent(memberEvent{at: scheduledAt.Add(g.Spec.Startup), member: int32(i), kind: memberStarts})
	}
}

// cancelPodStart cancels the pending start of a pod.
func (g *Group) cancelPodStart(pod int) {
	g.pendingEvents = slices.DeleteFunc(g.pendingEvents, func(f memberEvent) bool {
		return f.kind == memberStarts && g.Spec.PodOfConsumer(int(f.member)) == pod
	})
}

// releasePod gives the node capacity of a removed pod to a pending pod of any group.
func (g *Group) releasePod(pod int) {
	if next, moved := g.nodes.pools.ReleasePod(g.Now, g.nodes.pod(pod)); moved {
		other := g.nodes.stage.groups[next.GroupIndex]
		other.cancelPodStart(next.PodIndex)
		other.startPodAt(next.NodeReadyAt, next.PodIndex)
	}
}

// failNode crashes the members of all groups on a failed node and reschedules their pods.
func (g *Group) failNode(fault int) {
	d, f := g.nodes.stage, &g.faults[fault]
	lost, rescheduleAt := g.nodes.pools.LoseNode(g.Now, f)
	if len(lost) == 0 {
		d.Warn(diag.FaultSkipped.Warningf(
			"fault %d (line %d) at %s was skipped: %s", fault+1, f.Line, f.At, nodes.NodeFaultSkipReason))
	}
	for _, m := range lost {
		other := d.groups[m.GroupIndex]
		other.cancelPodStart(m.PodIndex)
		if g.nodes.pools.HasConnectWorker(g.Now, m.GroupIndex) {
			other.moveConnectTasks(m.PodIndex, g.Now, rescheduleAt)
			continue
		}
		for i := range other.Spec.ConsumersOfPod(m.PodIndex) {
			if other.Membership.Members[i].Up {
				other.scheduleEvent(memberEvent{at: g.Now, member: int32(i), kind: memberCrashes, isHostLost: true})
			}
			other.scheduleEvent(memberEvent{at: rescheduleAt, member: int32(i), kind: memberRescheduled})
		}
	}
}

// moveConnectTasks restarts the tasks of a Kafka Connect worker on the surviving workers after its
// node is lost. The worker's pod still gets a new node, but the tasks do not wait for it.
func (g *Group) moveConnectTasks(pod int, lostAt, rescheduleAt sim.Time) {
	for i := range g.Spec.ConsumersOfPod(pod) {
		g.scheduleFault(&scenario.Fault{Kind: scenario.ConsumerCrash, Duration: scenario.Forever}, int32(i), lostAt)
	}
	g.scheduleEvent(memberEvent{at: rescheduleAt, action: func() {
		if pod < g.Spec.PodCountForConsumers(g.desiredMemberCount()) {
			g.nodes.pools.SchedulePod(g.Now, g.nodes.pod(pod))
		}
	}})
}

// applyNodeEvent applies the node-related part of an event and reports whether the event is fully
// handled.
func (g *Group) applyNodeEvent(f *memberEvent) bool {
	l, pod := &g.nodes, g.Spec.PodOfConsumer(int(f.member))
	switch f.kind { //nolint:exhaustive // other events do not depend on the member's node
	case nodeFails:
		g.failNode(f.faultIndex)
		return true
	case memberRescheduled:
		if int(f.member) < g.desiredMemberCount() && l.pools.NodeReadyAt(l.pod(pod)) == sim.Never {
			g.schedulePod(pod)
		}
		return true
	case memberStarts: // Ignore the start while the member's pod is still waiting for a node.
		return l.pools.NodeReadyAt(l.pod(pod)) > g.Now && !l.pools.HasConnectWorker(g.Now, l.groupIndex)
	}
	return false
}
