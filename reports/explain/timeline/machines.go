package timeline

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxDiagramMachines is the number of machines that fit in a diagram. For a larger cluster, only
// the affected machines are shown.
const maxDiagramMachines = 60

// Machines lists the brokers and dedicated controllers of a run, with the faults that
// affected each.
func Machines(s *eventlog.Log) []result.Machine {
	var all []result.Machine
	large := int(s.BrokerCount+s.ControllerCount) > maxDiagramMachines
	for node := range s.BrokerCount + s.ControllerCount {
		m := result.Machine{Name: s.NodeName(node), Outcome: describeNodeFailures(s, node)}
		m.Rack = rackOf(s, node)
		if m.Rack != "" {
			m.Rack = s.NameInCluster(m.Rack, s.ClusterOf(node))
		}
		if (m.Outcome != "" || !large) && len(all) < maxDiagramMachines {
			all = append(all, m)
		}
	}
	return all
}

// rackOf returns the rack of a broker or dedicated controller, or "" if it has none.
func rackOf(s *eventlog.Log, node int32) string {
	cluster := &s.Spec.Clusters[s.ClusterOf(node)]
	id := int(s.ServerID(node))
	switch {
	case node < s.BrokerCount && id <= len(cluster.Brokers):
		return cluster.Brokers[id-1].Rack
	case node >= s.BrokerCount && id-scenario.FirstControllerID < len(cluster.ControllerRacks):
		return cluster.ControllerRacks[id-scenario.FirstControllerID]
	}
	return ""
}

// describeNodeFailures describes the first two failures of a node, such as kills and pauses, and
// counts any further failures.
func describeNodeFailures(s *eventlog.Log, node int32) string {
	var all []string
	for i := range s.ProcessEvents {
		l := &s.ProcessEvents[i]
		if l.Node != node {
			continue
		}
		event := ""
		switch l.Kind {
		case eventlog.Killed:
			event = "killed"
			if slices.Contains(s.DiskFullEvents, eventlog.DiskFullEvent{At: l.At, Broker: node}) {
				event = "disk full"
			}
		case eventlog.MachineLost:
			event = "host lost"
		case eventlog.Stopping:
			event = "stopped"
		case eventlog.Paused:
			event = "paused"
		case eventlog.Exited, eventlog.Started, eventlog.Serving, eventlog.Resumed:
			continue
		}
		all = append(all, event+" at "+format.Duration(l.At))
	}
	for i := range s.Faults {
		f := &s.Faults[i]
		if !f.IsStart {
			continue
		}
		//nolint:exhaustive // other faults show up as changes in the state of a process
		switch s.Spec.Faults[f.ScenarioFaultIndex].Kind {
		case scenario.NetworkPartition:
			if isNodeIsolatedByFault(s, f, node) {
				all = append(all, "cut off at "+format.Duration(f.At))
			}
		case scenario.SlowDisk:
			if f.Node == node {
				all = append(all, "slow disk from "+format.Duration(f.At))
			}
		}
	}
	const maxListed = 2
	if len(all) > maxListed {
		return strings.Join(all[:maxListed], ", ") + " and " + format.Count(len(all)-maxListed, "more time")
	}
	return strings.Join(all, ", ")
}

// isNodeIsolatedByFault reports whether a network partition separates a node from at least half of the other
// nodes of its cluster.
func isNodeIsolatedByFault(s *eventlog.Log, f *eventlog.Fault, node int32) bool {
	peers := 0
	unreachable := 0
	for other := range s.BrokerCount + s.ControllerCount {
		if other == node || s.ClusterOf(other) != s.ClusterOf(node) {
			continue
		}
		peers++
		if f.AffectsLink(node, other) {
			unreachable++
		}
	}
	return unreachable > 0 && 2*unreachable >= peers
}
