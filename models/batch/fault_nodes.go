package batch

import (
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// loseNode kills the members of a node. The fault ends when they ask for room elsewhere.
func (inj *injector) loseNode(now sim.Time, i int32, f *scenario.Fault, a *activeFault) {
	lost, again := inj.cluster.consumers.nodes.Lose(now, f)
	if len(lost) == 0 {
		inj.skip(i, f, nodes.Nowhere)
		return
	}
	for _, m := range lost {
		for number := range inj.plan.spec.Groups[m.Group].ConsumersOf(m.Number) {
			n := inj.nodeOfMember(m.Group, number)
			a.nodes = append(a.nodes, n)
			inj.cluster.consumers.scaling[m.Group].joins[number] = sim.Never
			inj.tellFault(now, i, n, true)
			if p := &inj.net.processes[n]; p.paused {
				inj.clients.replanWork(p.pausedAt, now, inj.memberOf(n))
			}
			inj.clients.crashMember(now, inj.memberOf(n))
		}
	}
	inj.engine.Schedule(again, evHeal, sim.Entity(i), 0)
}

// replaceMember finds room for a member that has lost its node, if it is still wanted.
func (inj *injector) replaceMember(now sim.Time, i memberID) {
	x := &inj.cluster.consumers.members[i]
	if s := &inj.cluster.consumers.scaling[x.group]; x.number < s.members && s.joins[x.number] == sim.Never {
		m := nodes.Member{Group: x.group, Number: inj.groupOf(i).PodOf(x.number)}
		inj.startAt(inj.cluster.consumers.nodes.Ask(now, m), m)
	}
}

// startAt starts the consumers of a pod when there is room for it.
func (inj *injector) startAt(room sim.Time, m nodes.Member) {
	g := &inj.plan.spec.Groups[m.Group]
	joins := room.Add(g.Startup)
	for number := range g.ConsumersOf(m.Number) {
		inj.cluster.consumers.scaling[m.Group].joins[number] = joins
		inj.engine.Schedule(joins, evScaled, inj.nodeOfMember(m.Group, number), 0)
	}
}

func (inj *injector) nodeOfMember(group, number int) nodeID {
	return nodeID(inj.plan.memberAt + inj.plan.groups[group].first + number)
}
