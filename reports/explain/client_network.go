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

// hitsOnlyNamedClients reports whether one side of a network fault consists of particular clients,
// so that replication and all other clients are unaffected.
func (t *teller) hitsOnlyNamedClients(f *eventlog.Fault) bool {
	return slices.ContainsFunc(f.Sides[:], func(side []int32) bool { return len(side) > 0 && side[0] >= t.ProducerNode(0) })
}

// affectsClient reports whether a network fault affects a client's link to any broker.
func (t *teller) affectsClient(f *eventlog.Fault, node int32) bool {
	for b := range t.BrokerCount {
		if f.Parts(node, b) {
			return true
		}
	}
	return false
}

// hitsClientOf reports whether a network fault is aimed at a producer or consumer of a partition.
func (t *teller) hitsClientOf(f *eventlog.Fault, p int32) bool {
	for _, side := range f.Sides {
		if slices.Contains(side, eventlog.Clients) {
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
func (t *teller) isClientOf(node, p int32) bool {
	switch {
	case node >= t.MemberNode(0):
		return t.reads(int(t.Members[node-t.MemberNode(0)].Group), p)
	case node >= t.ProducerNode(0):
		return int32(t.Spec.Producers[t.Producers[node-t.ProducerNode(0)].Spec].Topic) == t.Partitions[p].Topic
	}
	return false
}

// degrading returns a delay or packet loss on the link between two nodes that was active at some
// time between from and to, or nil.
func (t *teller) degrading(a, b int32, from, to time.Duration) *eventlog.Fault {
	for i := range t.Faults {
		f := &t.Faults[i]
		if f.Begin && f.At <= to && f.Parts(a, b) && t.Spec.Faults[f.Index].Kind != scenario.NetworkPartition && !t.healed(i, from) {
			return f
		}
	}
	return nil
}

// weighProducerLinks adds to w the faults between a producer's own instances and the leader of a
// partition.
func (t *teller) weighProducerLinks(w *weight, p int32, producer *scenario.Producer, from, to time.Duration) {
	leader := t.StateAt(p, from).Leader
	for i := range t.Producers {
		node := t.ProducerNode(int32(i))
		// A fault that separates the leader from all clients is in w already, and ends with its leadership.
		if t.Spec.Producers[t.Producers[i].Spec].Name == producer.Name && t.parted(leader, eventlog.Clients, from, to) == 0 {
			if cut := t.parted(leader, node, from, to); cut > w.cut {
				w.cut, w.producerCut = cut, true
			}
			w.slow = w.slow || t.degrading(leader, node, from, to) != nil
		}
	}
}

// blameConsumerLinks explains a wait by a network fault between the partition's consumer and the
// brokers. It returns "" if there was none, or if another cause, which lasted for other, weighs more.
// busy is the share of the wait that the consumers spent processing.
func (t *teller) blameConsumerLinks(w *wait, owners []tenure, other time.Duration, busy float64) string {
	waited, leader := w.to-w.from, t.StateAt(w.partition, w.from).Leader
	if t.parted(leader, eventlog.Clients, w.from, w.to) > 0 {
		return "" // no client reached the leader, so the fault is the leader's
	}
	for _, o := range owners {
		if o.to < w.from {
			continue
		}
		node, name := t.MemberNode(o.member), t.MemberName(o.member)
		if cut := t.parted(leader, node, w.from, w.to); cut > waited/2 && cut >= other {
			return t.blameCutOffConsumer(w, o.member, leader, owners)
		}
		if f := t.degrading(leader, node, w.from, w.to); f != nil && other < waited/2 && busy < 0.5 {
			t.told.Why = fmt.Sprintf("%s fetched from %s over a slow network (%s)", name, t.NodeName(leader), t.faultName(f.Index))
			t.rule("A consumer has one fetch in flight per broker, so its throughput falls as the round-trip time grows.",
				"clients/.../consumer/internals/AbstractFetch.java, prepareFetchRequests")
			return classConsumerNetwork
		}
	}
	return ""
}

// blameCutOffConsumer explains a wait during which a member could not reach the partition's leader.
func (t *teller) blameCutOffConsumer(w *wait, member, leader int32, owners []tenure) string {
	g := &t.Spec.Groups[t.Members[member].Group]
	if owners[len(owners)-1].member != member {
		t.told.Why = fmt.Sprintf("%s was cut off from the brokers, and its partitions moved to other members only after session.timeout.ms (%s)",
			t.MemberName(member), span(g.Config.SessionTimeout))
		return "silent member"
	}
	t.told.Why = fmt.Sprintf("%s was cut off from %s, the leader of %s, for %s", t.MemberName(member), t.NodeName(leader),
		t.Partitions[w.partition].Name, span(t.parted(leader, t.MemberNode(member), w.from, w.to)))
	t.rule("A consumer keeps its partitions as long as its heartbeats reach the group coordinator, even if it cannot fetch from their leaders.",
		"clients/.../consumer/internals/AbstractCoordinator.java")
	return classConsumerNetwork
}
