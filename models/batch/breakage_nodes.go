package batch

import (
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
)

// loseNode kills the members of a node. The fault ends when they ask for room elsewhere.
func (w *breakage) loseNode(now sim.Time, i int32, f *scenarios.Fault, a *activeFault) {
	lost, again := w.consumers.nodes.Lose(now, f)
	if len(lost) == 0 {
		w.skip(i, f, nodes.Nowhere)
		return
	}
	for _, m := range lost {
		for number := range w.plan.spec.Groups[m.Group].ConsumersOf(m.Number) {
			n := w.nodeOfMember(m.Group, number)
			a.nodes = append(a.nodes, n)
			w.consumers.scaling[m.Group].joins[number] = sim.Never
			w.tellFault(now, i, n, true)
			if p := &w.processes[n]; p.paused {
				w.replanWork(p.pausedAt, now, w.memberOf(n))
			}
			w.crashMember(now, w.memberOf(n))
		}
	}
	w.engine.Schedule(again, evHeal, sim.Entity(i), 0)
}

// replaceMember finds room for a member that has lost its node, if it is still wanted.
func (w *breakage) replaceMember(now sim.Time, i memberID) {
	x := &w.consumers.members[i]
	if s := &w.consumers.scaling[x.group]; x.number < s.members && s.joins[x.number] == sim.Never {
		m := nodes.Member{Group: x.group, Number: w.groupOf(i).PodOf(x.number)}
		w.startAt(w.consumers.nodes.Ask(now, m), m)
	}
}

// startAt starts the consumers of a pod when there is room for it.
func (w *breakage) startAt(room sim.Time, m nodes.Member) {
	g := &w.plan.spec.Groups[m.Group]
	joins := room.Add(g.Startup)
	for number := range g.ConsumersOf(m.Number) {
		w.consumers.scaling[m.Group].joins[number] = joins
		w.engine.Schedule(joins, evScaled, w.nodeOfMember(m.Group, number), 0)
	}
}

func (w *breakage) nodeOfMember(group, number int) nodeID {
	return nodeID(w.plan.memberAt + w.plan.groups[group].first + number)
}
