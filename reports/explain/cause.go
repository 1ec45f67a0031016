package explain

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Cause is like Explain, but returns the explanation as a result.Cause, the type that is stored
// with simulation results. It returns nil if there is nothing to explain.
func Cause(s *eventlog.Log, metric string) *result.Cause {
	explanation, found := Explain(s, metric)
	if !found {
		return nil
	}
	return explanation.Cause()
}

// Cause converts the explanation to a result.Cause, the type that is stored with simulation
// results.
func (e *Explanation) Cause() *result.Cause {
	c := &result.Cause{Metric: e.Metric, Run: e.Replication + 1, Title: e.Title, Why: e.RootCause, Cures: ToResultFixes(e.Fixes)}
	if e.eventLog != nil {
		c.Machines, c.Topics = summarizeMachines(e.eventLog), lostRecordTopics(e.eventLog, e.Metric)
	}
	if e.IsSampledIncident {
		c.Where, c.Title = "based on a sampled incident", e.Title+" "+e.timelineIntro
	}
	if first := slices.IndexFunc(e.Steps, func(s TimelineStep) bool { return s.isAboutRecordOrStall }); first >= 0 {
		c.At = e.Steps[first].At
	}
	for i := range e.Steps {
		c.Steps = append(c.Steps, result.TimelineEvent{At: e.Steps[i].At, Words: e.Steps[i].Description})
	}
	for _, r := range e.Rules {
		c.Rules = append(c.Rules, result.KafkaBehavior(r))
	}
	return c
}

// ToResultFixes converts fixes to result.Fix, the type that is stored with simulation results.
func ToResultFixes(fixes []Fix) []result.Fix {
	var out []result.Fix
	for _, fix := range fixes {
		converted := result.Fix{Setting: fix.Description, TradeOff: fix.TradeOff}
		for _, o := range fix.Overrides {
			converted.Overrides = append(converted.Overrides, o.String())
		}
		out = append(out, converted)
	}
	return out
}

// maxDiagramMachines is the number of machines that fit in a diagram. For a larger cluster, only
// the affected machines are shown.
const maxDiagramMachines = 60

// summarizeMachines lists the brokers and dedicated controllers of a run, with the faults that
// affected each.
func summarizeMachines(s *eventlog.Log) []result.Machine {
	cluster := &s.Spec.Clusters[0]
	var all []result.Machine
	large := int(s.BrokerCount+s.ControllerCount) > maxDiagramMachines
	for node := range s.BrokerCount + s.ControllerCount {
		m := result.Machine{Name: s.NodeName(node), Outcome: describeNodeFailures(s, node)}
		if int(node) < len(cluster.Brokers) {
			m.Rack = cluster.Brokers[node].Rack
		} else if i := int(node) - len(cluster.Brokers); i < len(cluster.ControllerRacks) {
			m.Rack = cluster.ControllerRacks[i]
		}
		if (m.Outcome != "" || !large) && len(all) < maxDiagramMachines {
			all = append(all, m)
		}
	}
	return all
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
			event = "lost with its machine"
		case eventlog.Stopping:
			event = "stopped"
		case eventlog.Paused:
			event = "paused"
		case eventlog.Exited, eventlog.Started, eventlog.Serving, eventlog.Resumed:
			continue
		}
		all = append(all, event+" at "+formatDuration(l.At))
	}
	for i := range s.Faults {
		f := &s.Faults[i]
		if !f.IsStart {
			continue
		}
		switch s.Spec.Faults[f.ScenarioFaultIndex].Kind { //nolint:exhaustive // other faults show up as changes in the state of a process
		case scenario.NetworkPartition:
			if isNodeIsolatedByFault(s, f, node) {
				all = append(all, "cut off at "+formatDuration(f.At))
			}
		case scenario.SlowDisk:
			if f.Node == node {
				all = append(all, "slow disk from "+formatDuration(f.At))
			}
		}
	}
	const maxListed = 2
	if len(all) > maxListed {
		return strings.Join(all[:maxListed], ", ") + " and " + pluralize(len(all)-maxListed, "more time")
	}
	return strings.Join(all, ", ")
}

// isNodeIsolatedByFault reports whether a network partition separates a node from at least half of the other
// nodes.
func isNodeIsolatedByFault(s *eventlog.Log, f *eventlog.Fault, node int32) bool {
	nodes, unreachable := s.BrokerCount+s.ControllerCount, int32(0)
	for other := range nodes {
		if other != node && f.AffectsLink(node, other) {
			unreachable++
		}
	}
	return unreachable > 0 && 2*unreachable >= nodes-1
}

// describeFailureMode returns the standard root cause text for a failure mode, or "" if there is no
// standard text.
func describeFailureMode(failureMode string) string {
	switch failureMode {
	case "crash tail":
		return "the leader acknowledged records, and died before a follower had fetched them"
	case "lagging follower":
		return "the new leader was in the ISR and still far behind the old one"
	case "planned move":
		return "the old leader went on acknowledging for a moment after its successor had taken over"
	case "zombie leader":
		return "the old leader did not know that it had been replaced, and went on acknowledging; it had to drop what it took"
	case "unclean election":
		return "a replica that was not in sync became the leader, and the others cut their logs to its own"
	case "last known leader":
		return "no replica in sync was left, and the last known leader came back without all of its log"
	case "machine loss":
		return "the machine was lost with what its page cache held: acknowledged, and not yet on the disk"
	case "no leader at the end":
		return "the brokers that held the records were not back when the run ended"
	case "taken for a duplicate":
		return "the leader took the records for a batch that the client had given up earlier"
	case failureModeNoMetadata:
		return "a producer had just started, and max.block.ms expired before it received the topic's metadata"
	case "too large":
		return "records were larger than max.request.size or the topic's max.message.bytes"
	case "refused":
		return "the broker refused the batch for good"
	case "no process", "unsent", "unanswered", "waiting for room":
		return "the producer died with the records in its memory"
	case failureModeTransactionTimeout:
		return "the transaction was still open after transaction.timeout.ms, so the coordinator aborted it"
	case "left open":
		return "the producer died within a transaction, which was then aborted"
	case "retention":
		return "retention deleted the records before the group came to read them"
	case "committed before it was processed":
		return "the consumer committed its offsets before it had processed the records, and died"
	case "failed":
		return "its processing failed, and the consumer went on without it"
	case "blocked service":
		return "a service had no free thread, and whoever called it gave up"
	case "position past it":
		return "the group went on behind the records"
	case "never arrived":
		return "with acks=0 nobody hears that a leader is gone"
	}
	return describeDuplicateFailureMode(failureMode)
}

// describeDuplicateFailureMode returns the root cause text for a failure mode in which records are
// written or processed twice. It passes other failure modes to describeStallFailureMode.
func describeDuplicateFailureMode(failureMode string) string {
	switch failureMode {
	case "sent again", "written twice":
		return "a producer had no answer, and sent again what had already been written"
	case "too long a poll":
		return "a consumer worked on one poll for longer than max.poll.interval.ms, and its group gave the records to another"
	case "switched":
		return "the group went on at the offsets that it found in the other cluster"
	case "redelivered":
		return "a rebalance gave a partition to a consumer which resumed at the last committed offset"
	}
	return describeStallFailureMode(failureMode)
}

// describeStallFailureMode returns the root cause text for a failure mode in which producers stall,
// or "" for any other failure mode.
func describeStallFailureMode(failureMode string) string {
	switch failureMode {
	case "dead leader":
		return "the leader died, and the controller notices that only when broker.session.timeout.ms is over"
	case "lost machine":
		return "the leader's machine was lost without closing its connections, and clients waited for their request timeout"
	case "silent leader":
		return "the leader was paused: its connections stayed open, and clients waited for an answer"
	case "stopped leader":
		return "the leader stopped, and clients had to hear of the new one"
	case "silent follower":
		return "acks=all waits for every replica in sync, and one of them did not respond"
	case "rejoined broker":
		return "a broker came back, and acks=all waited for it though it had not caught up"
	case "no leader":
		return "no replica in sync was alive, so the partition had no leader"
	case failureModeUnderMinISR:
		return "fewer replicas were in sync than min.insync.replicas asks for, so writes were refused"
	case "network":
		return "the network was cut between the clients and the leader"
	case "slow":
		return "a slow disk, CPU or network made every request late"
	case "no controller":
		return "no controller was active: too few were left for a majority, and nobody else elects leaders"
	case "election":
		return "the partition got a new leader, and followers and clients had to find it"
	case failureModeReReplication:
		return "live records waited behind re-replication traffic"
	case failureModeLoad:
		return formatUnknownCause("no fault, election or quota affected the partition, but batches queued in the producer")
	case failureModeOutOfOrder:
		return "a new leader took a later batch first, and refused all earlier ones (KAFKA-14359)"
	}
	return ""
}
