package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// failureModeConsumerNetwork is the failure mode of lag caused by an injected network fault that
// targets particular consumers.
const failureModeConsumerNetwork = "consumer network"

// targetsSpecificClients reports whether one side of a network fault consists of particular clients,
// so that replication and all other clients are unaffected.
func (ex *explainer) targetsSpecificClients(f *eventlog.Fault) bool {
	return slices.ContainsFunc(f.NodesBySide[:], func(side []int32) bool { return len(side) > 0 && side[0] >= ex.ProducerNode(0) })
}

// faultAffectsClient reports whether a network fault affects a client's link to any broker.
func (ex *explainer) faultAffectsClient(f *eventlog.Fault, node int32) bool {
	for b := range ex.BrokerCount {
		if f.AffectsLink(node, b) {
			return true
		}
	}
	return false
}

// targetsClientOfPartition reports whether a network fault is aimed at a producer or consumer of a partition.
func (ex *explainer) targetsClientOfPartition(f *eventlog.Fault, p int32) bool {
	for _, side := range f.NodesBySide {
		if slices.Contains(side, eventlog.AllClients) {
			continue
		}
		for _, node := range side {
			if ex.isClientOfPartition(node, p) && ex.faultAffectsClient(f, node) {
				return true
			}
		}
	}
	return false
}

// isClientOfPartition reports whether a node produces to or consumes from a partition's topic.
func (ex *explainer) isClientOfPartition(node, p int32) bool {
	switch {
	case node >= ex.MemberNode(0):
		return ex.groupReadsPartition(int(ex.Members[node-ex.MemberNode(0)].Group), p)
	case node >= ex.ProducerNode(0):
		return int32(ex.Spec.Producers[ex.Producers[node-ex.ProducerNode(0)].ScenarioProducerIndex].Topic) == ex.Partitions[p].Topic
	}
	return false
}

// findLinkDelayOrLossFault returns a delay or packet loss fault on the link between two nodes that was
// active at some time between from and to, or nil.
func (ex *explainer) findLinkDelayOrLossFault(a, b int32, from, to time.Duration) *eventlog.Fault {
	for i := range ex.Faults {
		f := &ex.Faults[i]
		if f.IsStart && f.At <= to && f.AffectsLink(a, b) && ex.Spec.Faults[f.ScenarioFaultIndex].Kind != scenario.NetworkPartition && !ex.hasFaultEnded(i, from) {
			return f
		}
	}
	return nil
}

// measureProducerLinkFaults adds to causes the injected network faults between a producer's
// instances and the leader of a partition.
func (ex *explainer) measureProducerLinkFaults(causes *stallCauseDurations, p int32, producer *scenario.Producer, from, to time.Duration) {
	leader := ex.PartitionStateAt(p, from).Leader
	for i := range ex.Producers {
		node := ex.ProducerNode(int32(i))
		// Skip faults that separate the leader from all clients. They are already counted in
		// causes, and they stop affecting the partition when its leader changes.
		if ex.Spec.Producers[ex.Producers[i].ScenarioProducerIndex].Name == producer.Name && ex.networkPartitionDuration(leader, eventlog.AllClients, from, to) == 0 {
			if cut := ex.networkPartitionDuration(leader, node, from, to); cut > causes.timeLeaderUnreachable {
				causes.timeLeaderUnreachable, causes.isProducerCutOff = cut, true
			}
			causes.hadSlowHardwareOrNetwork = causes.hadSlowHardwareOrNetwork || ex.findLinkDelayOrLossFault(leader, node, from, to) != nil
		}
	}
}

// blameConsumerNetworkFault attributes a record's wait to a network fault between the partition's
// consumer and the brokers, and returns the failure mode. It returns "" if there was no such fault
// or if another cause matters more. longestOtherCause is how long the main competing cause lasted.
// consumerBusyFraction is the fraction of the wait that the consumers spent processing.
func (ex *explainer) blameConsumerNetworkFault(w *recordWait, owners []partitionOwnershipPeriod, longestOtherCause time.Duration, busyFraction float64) string {
	waited, leader := w.to-w.from, ex.PartitionStateAt(w.partitionIndex, w.from).Leader
	if ex.networkPartitionDuration(leader, eventlog.AllClients, w.from, w.to) > 0 {
		return "" // Do not blame the consumer's network, because no client at all could reach the leader.
	}
	for _, o := range owners {
		if o.to < w.from {
			continue
		}
		node, name := ex.MemberNode(o.memberIndex), ex.MemberName(o.memberIndex)
		if cut := ex.networkPartitionDuration(leader, node, w.from, w.to); cut > waited/2 && cut >= longestOtherCause {
			return ex.blameCutOffConsumer(w, o.memberIndex, leader, owners)
		}
		if f := ex.findLinkDelayOrLossFault(leader, node, w.from, w.to); f != nil && longestOtherCause < waited/2 && busyFraction < 0.5 {
			ex.explanation.RootCause = fmt.Sprintf("%s fetched from %s over a slow network (%s)", name, ex.NodeName(leader), ex.faultName(f.ScenarioFaultIndex))
			ex.addKafkaRule("A consumer has one fetch in flight per broker, so its throughput falls as the round-trip time grows.",
				"clients/.../consumer/internals/AbstractFetch.java, prepareFetchRequests")
			return failureModeConsumerNetwork
		}
	}
	return ""
}

// blameCutOffConsumer explains a wait during which a member could not reach the partition's leader.
func (ex *explainer) blameCutOffConsumer(w *recordWait, member, leader int32, owners []partitionOwnershipPeriod) string {
	g := &ex.Spec.Groups[ex.Members[member].Group]
	if owners[len(owners)-1].memberIndex != member {
		ex.explanation.RootCause = fmt.Sprintf("%s was cut off from the brokers. Its partitions moved to other members only after session.timeout.ms (%s)",
			ex.MemberName(member), format.Duration(g.Config.SessionTimeout))
		return "silent member"
	}
	ex.explanation.RootCause = fmt.Sprintf("%s was cut off from %s, the leader of %s, for %s", ex.MemberName(member), ex.NodeName(leader),
		ex.Partitions[w.partitionIndex].Name, format.Duration(ex.networkPartitionDuration(leader, ex.MemberNode(member), w.from, w.to)))
	ex.addKafkaRule("A consumer keeps its partitions as long as its heartbeats reach the group coordinator, even if it cannot fetch from their leaders.",
		"clients/.../consumer/internals/AbstractCoordinator.java")
	return failureModeConsumerNetwork
}
