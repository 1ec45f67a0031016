package ledger

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// clientsNodeID is the pseudo node ID that represents all clients.
const clientsNodeID = 0

// A brokerOutage is a period in which a fault kept a broker process down or paused.
type brokerOutage struct {
	node     int
	from, to runTime
	paused   bool // true if the process is paused, false if it is down
	// registeredAt is when a broker that was down registered with the controllers again.
	registeredAt runTime
}

// A networkPartition is a period in which no traffic passes between two sets of nodes.
type networkPartition struct {
	sides    [2][]int
	from, to runTime
}

// A minISRChange is a change to a topic's min.insync.replicas during the run.
type minISRChange struct {
	from  runTime
	topic int
	value int
}

// A brokerTransition is a point in time at which a broker fails, or recovers without having been
// restarted.
type brokerTransition struct {
	at        runTime
	node      int
	recovered bool
}

// A faultHistory records how the injected faults affected brokers, the network and topic settings
// over time.
type faultHistory struct {
	outages           []brokerOutage
	networkPartitions []networkPartition
	minISRChanges     []minISRChange
	transitions       []brokerTransition // sorted by time
	changeTimes       []runTime
}

// readFaultHistory builds the fault history from the faults that were injected. A broker in
// controlled shutdown counts as running until the metadata log shows that the controller approved
// the shutdown; the process exits shortly after that.
func (a *runAnalyzer) readFaultHistory() error {
	h := &a.faults
	for i := range a.observed.Faults {
		f := &a.observed.Faults[i]
		if f.Index < 0 || f.Index >= len(a.spec.Faults) {
			return fmt.Errorf("fault %d is none of the scenario's %d", f.Index, len(a.spec.Faults))
		}
		if !f.At.IsZero() && f.SkipReason == "" {
			a.readFault(f, &a.spec.Faults[f.Index])
		}
	}
	slices.SortStableFunc(h.transitions, func(x, y brokerTransition) int { return compareTimes(x.at, y.at) })
	for _, c := range h.outages {
		h.changeTimes = append(h.changeTimes, c.from, c.to, c.registeredAt)
	}
	for _, c := range h.networkPartitions {
		h.changeTimes = append(h.changeTimes, c.from, c.to)
	}
	for _, s := range h.minISRChanges {
		h.changeTimes = append(h.changeTimes, s.from)
	}
	return nil
}

// faultEndTime returns when a fault was healed, or the end of the run if it was not.
func (a *runAnalyzer) faultEndTime(f *AppliedFault) runTime {
	if f.HealedAt.IsZero() {
		return a.end
	}
	return min(a.toRunTime(f.HealedAt), a.end)
}

func (a *runAnalyzer) readFault(f *AppliedFault, s *scenario.Fault) {
	switch s.Kind { //nolint:exhaustive // the others leave brokers and networks alone
	case scenario.BrokerCrash, scenario.MachineLoss, scenario.RackLoss, scenario.DiskLoss, scenario.ControllerCrash,
		scenario.BrokerPause, scenario.BrokerStop:
		for _, n := range f.Brokers {
			a.readBrokerFault(f, s.Kind, n)
		}
	case scenario.ReplaceBroker:
		a.readBrokerFault(f, scenario.BrokerStop, f.Brokers[0])
	case scenario.RollingRestart:
		a.readRollingRestart(f)
	case scenario.NetworkPartition:
		a.readNetworkPartition(f, s)
	case scenario.NetworkLoss:
		if s.Loss >= 1 {
			a.readNetworkPartition(f, s)
		}
	case scenario.ConfigChange:
		topic := a.spec.Topics[s.Topic].Config
		for _, c := range s.Change {
			if err := kafkaconfig.ApplyTopicSetting(&topic, c.Name, c.Value); err == nil && c.Name == "min.insync.replicas" {
				a.faults.minISRChanges = append(a.faults.minISRChanges, minISRChange{from: a.toRunTime(f.At), topic: s.Topic, value: topic.MinInsyncReplicas})
			}
		}
	}
}

// readBrokerFault records the effect of a crash, stop or pause on one broker.
func (a *runAnalyzer) readBrokerFault(f *AppliedFault, kind scenario.FaultKind, node int) {
	h := &a.faults
	c := brokerOutage{node: node, from: a.toRunTime(f.At), to: a.faultEndTime(f), paused: kind == scenario.BrokerPause}
	h.transitions = append(h.transitions, brokerTransition{at: c.from, node: node})
	if c.paused && !f.HealedAt.IsZero() {
		h.transitions = append(h.transitions, brokerTransition{at: c.to, node: node, recovered: true})
	}
	if kind == scenario.BrokerStop {
		stoppedAt, approved := a.shutdownApprovalTime(node, c.from)
		if !approved || stoppedAt >= c.to {
			return
		}
		c.from = stoppedAt
	}
	c.registeredAt = a.nextRegistrationTime(node, c.from)
	c.to = min(c.to, c.registeredAt) // a new registration means that the broker has been replaced
	h.outages = append(h.outages, c)
}

// nextRegistrationTime returns when a broker that went down at time ended registered again, or the
// end of the run if it did not.
func (a *runAnalyzer) nextRegistrationTime(node int, ended runTime) runTime {
	for i := range a.observed.MetadataHistory.Changes {
		c := &a.observed.MetadataHistory.Changes[i]
		if c.Kind == metadatalog.BrokerRegistered && int(c.Broker) == node && a.toRunTime(c.At) >= ended {
			return min(a.toRunTime(c.At)+a.spec.Clusters[0].Config.QuorumAppendLinger, a.end)
		}
	}
	return a.end
}

// shutdownApprovalTime returns when the controller allowed a broker in controlled shutdown to exit.
// The controller fences the broker, which then stops
// (ReplicationControlManager.processBrokerHeartbeat, SHUTDOWN_NOW).
func (a *runAnalyzer) shutdownApprovalTime(node int, from runTime) (runTime, bool) {
	for i := range a.observed.MetadataHistory.Changes {
		c := &a.observed.MetadataHistory.Changes[i]
		if c.Kind == metadatalog.BrokerFenced && c.InControlledShutdown && int(c.Broker) == node && a.toRunTime(c.At) >= from {
			return a.toRunTime(c.At), true
		}
	}
	return 0, false
}

// readRollingRestart reads the outages of a rolling restart from the metadata history. Each broker
// is asked to stop and announces its shutdown in a heartbeat. By the time it exits it leads no
// partition and is in no ISR, so no partition depends on it until it registers again.
func (a *runAnalyzer) readRollingRestart(f *AppliedFault) {
	h := &a.faults
	stoppedAt := map[int]runTime{}
	for i := range a.observed.MetadataHistory.Changes {
		c := &a.observed.MetadataHistory.Changes[i]
		at, node := a.toRunTime(c.At), int(c.Broker)
		if at < a.toRunTime(f.At) || at > a.end || !slices.Contains(f.Brokers, node) {
			continue
		}
		switch c.Kind { //nolint:exhaustive // the others are no part of a restart
		case metadatalog.BrokerStopping:
			if k := slices.Index(f.Brokers, node); k < len(f.StopRequestTimes) {
				at = a.toRunTime(f.StopRequestTimes[k]) // the stop request precedes the broker's announcement
			}
			h.transitions = append(h.transitions, brokerTransition{at: at, node: node})
		case metadatalog.BrokerFenced:
			stoppedAt[node] = at
		case metadatalog.BrokerRegistered:
			if from, stopped := stoppedAt[node]; stopped {
				h.outages = append(h.outages, brokerOutage{node: node, from: from, to: at, registeredAt: at})
				delete(stoppedAt, node)
			}
		}
	}
}

// readNetworkPartition records a network partition. Brokers that it separates from the active
// controller count as failed, because they will lose their partition leaderships.
func (a *runAnalyzer) readNetworkPartition(f *AppliedFault, s *scenario.Fault) {
	h := &a.faults
	c := networkPartition{sides: a.resolveSides(f, s), from: a.toRunTime(f.At), to: a.faultEndTime(f)}
	active, known := a.observed.MetadataHistory.ActiveControllerAt(f.At)
	wasReachable := make([]bool, len(a.spec.Clusters[0].Brokers)+1)
	for b := 1; known && b < len(wasReachable); b++ {
		wasReachable[b] = h.isReachable(b, int(active), c.from)
	}
	h.networkPartitions = append(h.networkPartitions, c)
	for b := 1; known && b < len(wasReachable); b++ {
		if wasReachable[b] && !h.isReachable(b, int(active), c.from) {
			h.transitions = append(h.transitions, brokerTransition{at: c.from, node: b})
			if !f.HealedAt.IsZero() {
				h.transitions = append(h.transitions, brokerTransition{at: c.to, node: b, recovered: true})
			}
		}
	}
}

// resolveSides returns the node IDs on each side of a network fault at the time it began. A fault
// with a single target separates that target from all other nodes and the clients.
func (a *runAnalyzer) resolveSides(f *AppliedFault, s *scenario.Fault) (sides [2][]int) {
	if len(s.Between[0]) > 0 {
		for k := range s.Between {
			for i := range s.Between[k] {
				sides[k] = append(sides[k], a.resolveTarget(f, &s.Between[k][i])...)
			}
		}
		return sides
	}
	sides[0] = a.resolveTarget(f, &s.Target)
	for _, n := range append(a.allNodeIDs(), clientsNodeID) {
		if !slices.Contains(sides[0], n) {
			sides[1] = append(sides[1], n)
		}
	}
	return sides
}

// allNodeIDs returns the IDs of all brokers and dedicated controllers.
func (a *runAnalyzer) allNodeIDs() (all []int) {
	for i := range a.spec.Clusters[0].Brokers {
		all = append(all, i+1)
	}
	for i := range a.spec.Clusters[0].Controllers {
		all = append(all, 101+i)
	}
	return all
}

// resolveTarget returns the node IDs that a fault's target referred to when the fault began.
func (a *runAnalyzer) resolveTarget(f *AppliedFault, t *scenario.Target) (nodes []int) {
	switch t.Kind {
	case scenario.TargetBroker, scenario.TargetController:
		return []int{t.Node}
	case scenario.TargetActiveController:
		if active, known := a.observed.MetadataHistory.ActiveControllerAt(f.At); known {
			return []int{int(active)}
		}
		return nil
	case scenario.TargetLeaderOf, scenario.TargetFollowerOf:
		return a.resolveReplicaTarget(f, t)
	case scenario.TargetRack:
		for i := range a.spec.Clusters[0].Brokers {
			if a.spec.Clusters[0].Brokers[i].Rack == t.Rack {
				nodes = append(nodes, i+1)
			}
		}
		return append(nodes, a.spec.Faults[f.Index].AffectedControllers(&a.spec.Clusters[0], t)...)
	case scenario.TargetRandomBroker:
		return f.Brokers
	case scenario.TargetEach, scenario.TargetCluster:
		for i := range a.spec.Clusters[0].Brokers {
			nodes = append(nodes, i+1)
		}
		return nodes
	case scenario.NoTarget, scenario.TargetMember, scenario.TargetProducer, scenario.TargetClients, scenario.TargetService, scenario.TargetNode:
	}
	return []int{clientsNodeID}
}

// resolveReplicaTarget returns the broker that a "leader of" or "follower of" target referred to:
// the partition's leader or its first responsive follower.
func (a *runAnalyzer) resolveReplicaTarget(f *AppliedFault, t *scenario.Target) []int {
	state, known := a.observed.MetadataHistory.PartitionAt(f.At, a.spec.Topics[t.Topic].Name, int32(t.Partition))
	if !known {
		return nil
	}
	if t.Kind == scenario.TargetLeaderOf {
		return []int{int(state.Leader)}
	}
	for _, b := range state.Replicas {
		if b != state.Leader && a.faults.isResponsive(int(b), a.toRunTime(f.At)) {
			return []int{int(b)}
		}
	}
	return nil
}

// canLead reports whether a broker's current process, even if paused, is the one registered with
// the controllers. A restarted broker cannot lead until it has registered again.
func (h *faultHistory) canLead(node int, at runTime) bool {
	for _, c := range h.outages {
		if c.node == node && !c.paused && c.from <= at && at < c.registeredAt {
			return false
		}
	}
	return true
}

// isResponsive reports whether a broker's process is running and not paused.
func (h *faultHistory) isResponsive(node int, at runTime) bool {
	for _, c := range h.outages {
		if c.node == node && c.from <= at && at < c.to {
			return false
		}
	}
	return true
}

// isReachable reports whether nodes x and y can communicate at the given time.
func (h *faultHistory) isReachable(x, y int, at runTime) bool {
	for i := range h.networkPartitions {
		c := &h.networkPartitions[i]
		if at < c.from || at >= c.to {
			continue
		}
		if slices.Contains(c.sides[0], x) && slices.Contains(c.sides[1], y) ||
			slices.Contains(c.sides[0], y) && slices.Contains(c.sides[1], x) {
			return x == y
		}
	}
	return true
}

// minISRAt returns a topic's min.insync.replicas at the given time.
func (a *runAnalyzer) minISRAt(topic int, at runTime) int {
	value := a.spec.Topics[topic].Config.MinInsyncReplicas
	for _, s := range a.faults.minISRChanges {
		if s.topic == topic && s.from <= at {
			value = s.value
		}
	}
	return value
}
