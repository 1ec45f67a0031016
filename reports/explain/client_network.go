package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// classConsumerNetwork is lag caused by a network fault that is aimed at particular consumers.
const classConsumerNetwork = "consumer network"

// targetsSpecificClients reports whether one side of a network fault consists of particular clients,
// so that replication and all other clients are unaffected.
func (t *explainer) targetsSpecificClients(f *eventlog.Fault) bool {
	return slices.ContainsFunc(f.Sides[:], func(side []int32) bool { return len(side) > 0 && side[0] >= t.ProducerNode(0) })
}

// affectsClient reports whether a network fault affects a client's link to any broker.
func (t *explainer) affectsClient(f *eventlog.Fault, node int32) bool {
	for b := range t.BrokerCount {
		if f.AffectsLink(node, b) {
			return true
		}
	}
	return false
}

// targetsClientOf reports whether a network fault is aimed at a producer or consumer of a partition.
func (t *explainer) targetsClientOf(f *eventlog.Fault, p int32) bool {
	for _, side := range f.Sides {
		if slices.Contains(side, eventlog.AllClients) {
			continue
		}
		for _, node := range side {
			if t.isClientOf(node, p) && t.affectsClient(f, node) {
				return true
			}
		}
	}
	return false
}

// isClientOf reports whether a node produces to or consumes from a partition's topic.
func (t *explainer) isClientOf(node, p int32) bool {
	switch {
	case node >= t.MemberNode(0):
		return t.groupReadsPartition(int(t.Members[node-t.MemberNode(0)].Group), p)
	case node >= t.ProducerNode(0):
		return int32(t.Spec.Producers[t.Producers[node-t.ProducerNode(0)].SpecIndex].Topic) == t.Partitions[p].Topic
	}
	return false
}

// findLinkDegradation returns a delay or packet loss fault on the link between two nodes that was
// active at some time between from and to, or nil.
func (t *explainer) findLinkDegradation(a, b int32, from, to time.Duration) *eventlog.Fault {
	for i := range t.Faults {
		f := &t.Faults[i]
		if f.IsStart && f.At <= to && f.AffectsLink(a, b) && t.Spec.Faults[f.Index].Kind != scenario.NetworkPartition && !t.hasFaultEnded(i, from) {
			return f
		}
	}
	return nil
}

// measureProducerLinkFaults adds to w the network faults between a producer's instances and the
// leader of a partition.
func (t *explainer) measureProducerLinkFaults(w *stallCauses, p int32, producer *scenario.Producer, from, to time.Duration) {
	leader := t.StateAt(p, from).Leader
	for i := range t.Producers {
		node := t.ProducerNode(int32(i))
		// A fault that separates the leader from all clients is already counted in w, and ends when
		// the leader changes.
		if t.Spec.Producers[t.Producers[i].SpecIndex].Name == producer.Name && t.timeCutOff(leader, eventlog.AllClients, from, to) == 0 {
			if cut := t.timeCutOff(leader, node, from, to); cut > w.leaderUnreachable {
				w.leaderUnreachable, w.isProducerCutOff = cut, true
			}
			w.hasSlowdown = w.hasSlowdown || t.findLinkDegradation(leader, node, from, to) != nil
		}
	}
}

// blameConsumerLinks attributes a record's wait to a network fault between the partition's consumer
// and the brokers. It returns "" if there was no such fault, or if another cause, whose duration is
// other, matters more. busy is the share of the wait that the consumers spent processing.
func (t *explainer) blameConsumerLinks(w *recordWait, owners []ownershipPeriod, other time.Duration, busy float64) string {
	waited, leader := w.to-w.from, t.StateAt(w.partition, w.from).Leader
	if t.timeCutOff(leader, eventlog.AllClients, w.from, w.to) > 0 {
		return "" // no client could reach the leader, so the consumer is not the cause
	}
	for _, o := range owners {
		if o.to < w.from {
			continue
		}
		node, name := t.MemberNode(o.member), t.MemberName(o.member)
		if cut := t.timeCutOff(leader, node, w.from, w.to); cut > waited/2 && cut >= other {
			return t.blameCutOffConsumer(w, o.member, leader, owners)
		}
		if f := t.findLinkDegradation(leader, node, w.from, w.to); f != nil && other < waited/2 && busy < 0.5 {
			t.explanation.RootCause = fmt.Sprintf("%s fetched from %s over a slow network (%s)", name, t.NodeName(leader), t.faultName(f.Index))
			t.addRule("A consumer has one fetch in flight per broker, so its throughput falls as the round-trip time grows.",
				"clients/.../consumer/internals/AbstractFetch.java, prepareFetchRequests")
			return classConsumerNetwork
		}
	}
	return ""
}

// blameCutOffConsumer explains a wait during which a member could not reach the partition's leader.
func (t *explainer) blameCutOffConsumer(w *recordWait, member, leader int32, owners []ownershipPeriod) string {
	g := &t.Spec.Groups[t.Members[member].Group]
	if owners[len(owners)-1].member != member {
		t.explanation.RootCause = fmt.Sprintf("%s was cut off from the brokers, and its partitions moved to other members only after session.timeout.ms (%s)",
			t.MemberName(member), formatDuration(g.Config.SessionTimeout))
		return "silent member"
	}
	t.explanation.RootCause = fmt.Sprintf("%s was cut off from %s, the leader of %s, for %s", t.MemberName(member), t.NodeName(leader),
		t.Partitions[w.partition].Name, formatDuration(t.timeCutOff(leader, t.MemberNode(member), w.from, w.to)))
	t.addRule("A consumer keeps its partitions as long as its heartbeats reach the group coordinator, even if it cannot fetch from their leaders.",
		"clients/.../consumer/internals/AbstractCoordinator.java")
	return classConsumerNetwork
}
