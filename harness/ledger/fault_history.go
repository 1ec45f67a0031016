package ledger

import (
	"cmp"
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
	brokerID           int
	startTime, endTime scenarioTime
	paused             bool // true if the process is paused, false if it is down
	// registeredAt is the time at which the restarted broker registered with the controllers again.
	registeredAt scenarioTime
}

// A networkPartition is a period in which no traffic passes between two sets of nodes.
type networkPartition struct {
	nodeIDsBySide      [2][]int
	startTime, endTime scenarioTime
}

// A minISRChange is a change to a topic's min.insync.replicas during the run.
type minISRChange struct {
	effectiveAt scenarioTime
	topicIndex  int
	minISR      int
}

// A brokerHealthChange is a point in time at which a broker fails, or recovers without having been
// restarted.
type brokerHealthChange struct {
	at        scenarioTime
	brokerID  int
	recovered bool
}

// A faultHistory records how the injected faults affected brokers, the network and topic settings
// over time.
type faultHistory struct {
	outages           []brokerOutage
	networkPartitions []networkPartition
	minISRChanges     []minISRChange
	healthChanges     []brokerHealthChange // broker failures and recoveries, sorted by time
	stateChangeTimes  []scenarioTime
}

// readFaultHistory builds the fault history from the faults that were injected. A broker in
// controlled shutdown counts as running until the metadata log shows that the controller approved
// the shutdown; the process exits shortly after that.
func (a *runAnalyzer) readFaultHistory() error {
	h := &a.faults
	for i := range a.runObservations.Faults {
		f := &a.runObservations.Faults[i]
		if f.FaultIndex < 0 || f.FaultIndex >= len(a.spec.Faults) {
			return fmt.Errorf("fault %d does not exist; the scenario has %d", f.FaultIndex, len(a.spec.Faults))
		}
		if !f.At.IsZero() && f.SkipReason == "" {
			a.addFaultToHistory(f, &a.spec.Faults[f.FaultIndex])
		}
	}
	slices.SortStableFunc(h.healthChanges, func(x, y brokerHealthChange) int { return cmp.Compare(x.at, y.at) })
	for _, c := range h.outages {
		h.stateChangeTimes = append(h.stateChangeTimes, c.startTime, c.endTime, c.registeredAt)
	}
	for _, c := range h.networkPartitions {
		h.stateChangeTimes = append(h.stateChangeTimes, c.startTime, c.endTime)
	}
	for _, s := range h.minISRChanges {
		h.stateChangeTimes = append(h.stateChangeTimes, s.effectiveAt)
	}
	return nil
}

// faultEndTime returns when a fault was healed, or the end of the run if it was not.
func (a *runAnalyzer) faultEndTime(f *AppliedFault) scenarioTime {
	if f.HealedAt.IsZero() {
		return a.runEnd
	}
	return min(a.toScenarioTime(f.HealedAt), a.runEnd)
}

func (a *runAnalyzer) addFaultToHistory(f *AppliedFault, s *scenario.Fault) {
	switch s.Kind { //nolint:exhaustive // other faults are irrelevant to the history of brokers and networks
	case scenario.BrokerCrash, scenario.MachineLoss, scenario.RackLoss, scenario.DiskLoss, scenario.ControllerCrash,
		scenario.BrokerPause, scenario.BrokerStop:
		for _, n := range f.BrokerIDs {
			a.readBrokerFault(f, s.Kind, n)
		}
	case scenario.ReplaceBroker:
		a.readBrokerFault(f, scenario.BrokerStop, f.BrokerIDs[0])
	case scenario.RollingRestart:
		a.readRollingRestart(f)
	case scenario.NetworkPartition:
		if len(a.spec.Clusters) == 1 { // A partition between two clusters separates no nodes that work together.
			a.readNetworkPartition(f, s)
		}
	case scenario.NetworkLoss:
		if s.Loss >= 1 {
			a.readNetworkPartition(f, s)
		}
	case scenario.ConfigChange:
		topic := a.spec.Topics[s.Topic].Config
		for _, c := range s.Change {
			if err := kafkaconfig.ApplyTopicSetting(&topic, c.Name, c.Value); err == nil &&
				c.Name == "min.insync.replicas" {
				a.faults.minISRChanges = append(a.faults.minISRChanges, minISRChange{
					effectiveAt: a.toScenarioTime(f.At), topicIndex: s.Topic, minISR: topic.MinInsyncReplicas,
				})
			}
		}
	}
}

// readBrokerFault records the effect of a crash, stop or pause on one broker.
func (a *runAnalyzer) readBrokerFault(f *AppliedFault, kind scenario.FaultKind, node int) {
	h := &a.faults
	c := brokerOutage{
		brokerID:  node,
		startTime: a.toScenarioTime(f.At),
		endTime:   a.faultEndTime(f),
		paused:    kind == scenario.BrokerPause,
	}
	h.healthChanges = append(h.healthChanges, brokerHealthChange{at: c.startTime, brokerID: node})
	if c.paused && !f.HealedAt.IsZero() {
		h.healthChanges = append(h.healthChanges, brokerHealthChange{at: c.endTime, brokerID: node, recovered: true})
	}
	if kind == scenario.BrokerStop {
		stoppedAt, approved := a.shutdownApprovalTime(node, c.startTime)
		if !approved || stoppedAt >= c.endTime {
			return
		}
		c.startTime = stoppedAt
	}
	c.registeredAt = a.nextRegistrationTime(node, c.startTime)
	// The outage ends at the latest when a broker registers with this ID again.
	c.endTime = min(c.endTime, c.registeredAt)
	h.outages = append(h.outages, c)
}

// nextRegistrationTime returns when a broker that went down at downAt registered again, or the end
// of the run if it did not.
func (a *runAnalyzer) nextRegistrationTime(node int, downAt scenarioTime) scenarioTime {
	for i := range a.runObservations.MetadataHistory.Changes {
		c := &a.runObservations.MetadataHistory.Changes[i]
		if c.Kind == metadatalog.BrokerRegistered && int(c.NodeID) == node && a.toScenarioTime(c.At) >= downAt {
			return min(a.toScenarioTime(c.At)+a.spec.Clusters[0].Config.QuorumAppendLinger, a.runEnd)
		}
	}
	return a.runEnd
}

// shutdownApprovalTime returns when the controller allowed a broker in controlled shutdown to exit.
// The controller fences the broker, which then stops
// (ReplicationControlManager.processBrokerHeartbeat, SHUTDOWN_NOW).
func (a *runAnalyzer) shutdownApprovalTime(node int, from scenarioTime) (scenarioTime, bool) {
	for i := range a.runObservations.MetadataHistory.Changes {
		c := &a.runObservations.MetadataHistory.Changes[i]
		if c.Kind == metadatalog.BrokerFenced && c.InControlledShutdown && int(c.NodeID) == node &&
			a.toScenarioTime(c.At) >= from {
			return a.toScenarioTime(c.At), true
		}
	}
	return 0, false
}

// readRollingRestart reads the outages of a rolling restart from the metadata history. Each broker
// is asked to stop and announces its shutdown in a heartbeat. By the time it exits it leads no
// partition and is in no ISR, so no partition depends on it until it registers again.
func (a *runAnalyzer) readRollingRestart(f *AppliedFault) {
	h := &a.faults
	stoppedAt := map[int]scenarioTime{}
	for i := range a.runObservations.MetadataHistory.Changes {
		c := &a.runObservations.MetadataHistory.Changes[i]
		at := a.toScenarioTime(c.At)
		node := int(c.NodeID)
		if at < a.toScenarioTime(f.At) || at > a.runEnd || !slices.Contains(f.BrokerIDs, node) {
			continue
		}
		switch c.Kind { //nolint:exhaustive // other metadata changes are not part of a restart
		case metadatalog.BrokerInControlledShutdown:
			if k := slices.Index(f.BrokerIDs, node); k < len(f.StopRequestTimes) {
				// Date the shutdown from the stop request, which precedes the broker's announcement.
				at = a.toScenarioTime(f.StopRequestTimes[k])
			}
			h.healthChanges = append(h.healthChanges, brokerHealthChange{at: at, brokerID: node})
		case metadatalog.BrokerFenced:
			stoppedAt[node] = at
		case metadatalog.BrokerRegistered:
			if from, stopped := stoppedAt[node]; stopped {
				h.outages = append(h.outages, brokerOutage{
					brokerID: node, startTime: from, endTime: at, registeredAt: at,
				})
				delete(stoppedAt, node)
			}
		}
	}
}

// readNetworkPartition records an injected network partition. A broker that is cut off from the
// active controller counts as failed, because it will lose its partition leaderships.
func (a *runAnalyzer) readNetworkPartition(f *AppliedFault, s *scenario.Fault) {
	h := &a.faults
	c := networkPartition{
		nodeIDsBySide: a.resolveNetworkFaultSides(f, s), startTime: a.toScenarioTime(f.At), endTime: a.faultEndTime(f),
	}
	active, known := a.runObservations.MetadataHistory.ActiveControllerAt(f.At)
	wasReachable := make([]bool, len(a.spec.Clusters[0].Brokers)+1)
	for b := 1; known && b < len(wasReachable); b++ {
		wasReachable[b] = h.isReachable(b, int(active), c.startTime)
	}
	h.networkPartitions = append(h.networkPartitions, c)
	for b := 1; known && b < len(wasReachable); b++ {
		if wasReachable[b] && !h.isReachable(b, int(active), c.startTime) {
			h.healthChanges = append(h.healthChanges, brokerHealthChange{at: c.startTime, brokerID: b})
			if !f.HealedAt.IsZero() {
				h.healthChanges = append(h.healthChanges, brokerHealthChange{
					at: c.endTime, brokerID: b, recovered: true,
				})
			}
		}
	}
}

// resolveNetworkFaultSides returns the node IDs on each side of a network fault at the time it began. A fault
// with a single target separates that target from all other nodes and the clients.
func (a *runAnalyzer) resolveNetworkFaultSides(f *AppliedFault, s *scenario.Fault) (sides [2][]int) {
	if len(s.Between[0]) > 0 {
		for k := range s.Between {
			for i := range s.Between[k] {
				sides[k] = append(sides[k], a.resolveTargetNodeIDs(f, &s.Between[k][i])...)
			}
		}
		return sides
	}
	sides[0] = a.resolveTargetNodeIDs(f, &s.Target)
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
		all = append(all, scenario.FirstControllerID+i)
	}
	return all
}

// resolveTargetNodeIDs returns the node IDs that a fault's target referred to when the fault began.
func (a *runAnalyzer) resolveTargetNodeIDs(f *AppliedFault, t *scenario.Target) (nodes []int) {
	switch t.Kind {
	case scenario.TargetBroker, scenario.TargetController:
		return []int{t.Node}
	case scenario.TargetActiveController:
		if active, known := a.runObservations.MetadataHistory.ActiveControllerAt(f.At); known {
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
		return append(nodes, a.spec.Faults[f.FaultIndex].AffectedControllerIDs(&a.spec.Clusters[0], t, 0)...)
	case scenario.TargetRandomBroker:
		return f.BrokerIDs
	case scenario.TargetEachBroker, scenario.TargetCluster:
		for i := range a.spec.Clusters[0].Brokers {
			nodes = append(nodes, i+1)
		}
		return nodes
	case scenario.NoTarget, scenario.TargetGroupMember, scenario.TargetProducer, scenario.TargetClients,
		scenario.TargetService, scenario.TargetConsumerNode:
	}
	return []int{clientsNodeID}
}

// resolveReplicaTarget returns the broker that a "leader of" or "follower of" target referred to:
// the partition's leader or its first responsive follower.
func (a *runAnalyzer) resolveReplicaTarget(f *AppliedFault, t *scenario.Target) []int {
	state, known := a.runObservations.MetadataHistory.PartitionAt(f.At, a.spec.Topics[t.Topic].Name, int32(t.Partition))
	if !known {
		return nil
	}
	if t.Kind == scenario.TargetLeaderOf {
		return []int{int(state.Leader)}
	}
	for _, b := range state.Replicas {
		if b != state.Leader && a.faults.isResponsive(int(b), a.toScenarioTime(f.At)) {
			return []int{int(b)}
		}
	}
	return nil
}

// canLead reports whether a broker can act as a partition leader at the given time. A paused broker
// still counts, because it stays registered with the controllers. A broker that went down cannot
// lead until it has registered again.
func (h *faultHistory) canLead(node int, at scenarioTime) bool {
	for _, c := range h.outages {
		if c.brokerID == node && !c.paused && c.startTime <= at && at < c.registeredAt {
			return false
		}
	}
	return true
}

// isResponsive reports whether a broker's process is running and not paused.
func (h *faultHistory) isResponsive(node int, at scenarioTime) bool {
	for _, c := range h.outages {
		if c.brokerID == node && c.startTime <= at && at < c.endTime {
			return false
		}
	}
	return true
}

// isReachable reports whether nodes x and y can communicate at the given time.
func (h *faultHistory) isReachable(x, y int, at scenarioTime) bool {
	for i := range h.networkPartitions {
		c := &h.networkPartitions[i]
		if at < c.startTime || at >= c.endTime {
			continue
		}
		if (slices.Contains(c.nodeIDsBySide[0], x) && slices.Contains(c.nodeIDsBySide[1], y)) ||
			(slices.Contains(c.nodeIDsBySide[0], y) && slices.Contains(c.nodeIDsBySide[1], x)) {
			return x == y
		}
	}
	return true
}

func (a *runAnalyzer) minISRAt(topic int, at scenarioTime) int {
	value := a.spec.Topics[topic].Config.MinInsyncReplicas
	for _, s := range a.faults.minISRChanges {
		if s.topicIndex == topic && s.effectiveAt <= at {
			value = s.minISR
		}
	}
	return value
}
