package explain

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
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
	c := &result.Cause{Metric: e.Metric, Run: e.Replication + 1, Title: e.Title, Why: e.DescribeRootCause(), Cures: ToResultFixes(e.Fixes)}
	c.Facts = e.Facts
	if e.eventLog != nil {
		c.Machines, c.Topics = summarizeMachines(e.eventLog), lostRecordTopics(e.eventLog, e.Metric)
	}
	if e.IsSampledIncident {
		c.Where, c.Title = "based on a sampled incident", e.Title+" "+e.timelineIntro
	}
	if first := slices.IndexFunc(e.Steps, func(s TimelineStep) bool { return s.isAboutRecordOrStall }); first >= 0 {
		c.At = e.Steps[first].At
	}
	if ex := (explainer{Log: e.eventLog}); ex.Log != nil && e.Metric == eventlog.LostToFullBuffer.MetricName() { // The timeline starts earlier, with the stall.
		if id, _ := ex.firstRecordWithOutcome(eventlog.LostToFullBuffer); id >= 0 {
			c.At = ex.Records[id].At
		}
	}
	for i := range e.Steps {
		c.Steps = append(c.Steps, result.TimelineEvent{At: e.Steps[i].At, Words: e.Steps[i].Description})
	}
	for _, r := range e.Rules {
		c.Rules = append(c.Rules, result.KafkaBehavior(r))
	}
	return c
}

// DescribeRootCause returns the root cause, followed by the affected topic or consumer group if the
// cause does not name it and the scenario has several.
func (e *Explanation) DescribeRootCause() string {
	if e.unnamedResource == "" {
		return e.RootCause
	}
	return e.RootCause + " (" + e.unnamedResource + ")"
}

// Includes reports whether the root cause of e repeats that of another explanation in full, either
// because both are the same or because e builds on the other.
func (e *Explanation) Includes(other *Explanation) bool {
	return strings.Contains(e.RootCause, other.RootCause)
}

// quoteLag notes that the root cause continues with that of another explanation, which may state a lag.
func (e *Explanation) quoteLag(quoted *Explanation) {
	if quoted.Facts.Form.IsAboutLag() {
		e.Facts.Form, e.Facts.Groups = result.NamesLag, quoted.Facts.Groups
	}
}

// namesOnlyFault reports whether the scenario has a single fault, and the root cause includes its description.
func (rd *runDiagnoser) namesOnlyFault(e *Explanation) bool {
	fault, _ := rd.results.About.OnlyFault()
	return fault != nil && strings.Contains(e.RootCause, fault.Describe())
}

// findUnnamedResource returns the consumer group or topic that an explanation is about, as in
// "group billing". It returns "" if the root cause already names one, or if there is only one. The
// topics of a record loss are stored in result.Cause.Topics instead. It also notes a topic in e.Facts.
func (rd *runDiagnoser) findUnnamedResource(e *Explanation) string {
	words := strings.Fields(e.RootCause)
	isNamed := func(name string) bool { // A topic may also appear in the name of a partition, such as orders-3.
		return slices.ContainsFunc(words, func(w string) bool {
			rest, found := strings.CutPrefix(w, name)
			return found && strings.Trim(rest, "-0123456789.,:;") == ""
		})
	}
	switch {
	case !e.HasCause():
	case e.Metric == MetricStall || e.Metric == MetricDuplicatedProduced:
		topic := rd.topicWithLargestMetric(e.Metric)
		if topic != nil && len(rd.spec.Topics) > 1 && !slices.ContainsFunc(rd.spec.Topics, func(t scenario.Topic) bool { return isNamed(t.Name) }) {
			e.Facts.Topic, e.Facts.WhyWithoutTopic = topic.Name, e.RootCause
			return "topic " + topic.Name
		}
	case e.Group != "" && len(rd.spec.Groups) > 1 && !isNamed(e.Group):
		return "group " + e.Group
	}
	return ""
}

// ToResultFixes converts fixes to result.Fix, the type that is stored with simulation results.
func ToResultFixes(fixes []Fix) []result.Fix {
	var out []result.Fix
	for _, fix := range fixes {
		converted := result.Fix{Setting: fix.Description, TradeOff: fix.TradeOff, StartsShareGroup: fix.StartsShareGroup}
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
		switch s.Spec.Faults[f.ScenarioFaultIndex].Kind { //nolint:exhaustive // other faults show up as changes in the state of a process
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
		return "the leader acknowledged records and died before its followers had replicated them"
	case "lagging follower":
		return "the new leader was still in the ISR, but lagged far behind the old leader"
	case "planned move":
		return "during a leadership change, the old leader briefly kept acknowledging records that the new leader never received"
	case "zombie leader":
		return "a replaced leader kept acknowledging records, and truncated them when it became a follower"
	case "unclean election":
		return "an unclean leader election chose a replica that did not have the newest records"
	case "last known leader":
		return "the ISR was empty, and the last known leader came back with an incomplete log"
	case "machine loss":
		return "a broker's host failed while acknowledged records were only in its page cache"
	case "no leader at the end":
		return "the brokers that held the records were still down when the run ended"
	case "taken for a duplicate":
		return "the leader discarded the records as duplicates of a batch that had expired earlier"
	case failureModeNoMetadata:
		return "a producer had just started, and max.block.ms expired before it received the topic's metadata"
	case "too large":
		return "records were larger than max.request.size or the topic's max.message.bytes"
	case "refused":
		return "the broker rejected the batch with a non-retriable error"
	case "no process", "unsent", "unanswered", "waiting for room":
		return "the producer crashed with unacknowledged records in its buffer"
	case failureModeTransactionTimeout:
		return "the transaction was still open after transaction.timeout.ms, so the coordinator aborted it"
	case "left open":
		return "the producer crashed during a transaction, which was then aborted"
	case "retention":
		return "retention deleted the records before the group had read them"
	case "committed before it was processed":
		return "a consumer committed its offsets before processing the records, and then crashed"
	case "failed":
		return "the consumer skipped records that it failed to process"
	case "blocked service":
		return "a service ran out of threads, and its callers timed out"
	case "position past it":
		return "the group resumed at a later offset and skipped the records"
	case "never arrived":
		return "with acks=0, the producer kept sending to a leader that was gone"
	}
	return describeDuplicateFailureMode(failureMode)
}

// describeDuplicateFailureMode returns the root cause text for a failure mode in which records are
// written or processed twice. It passes other failure modes to describeStallFailureMode.
func describeDuplicateFailureMode(failureMode string) string {
	switch failureMode {
	case "sent again", "written twice":
		return "a producer got no response and retried a batch that had already been written"
	case "too long a poll":
		return "a consumer exceeded max.poll.interval.ms, so its partitions were reassigned before it could commit"
	case "switched":
		return "the group failed over to another cluster and resumed at different offsets"
	case "redelivered":
		return "a rebalance reassigned a partition, and its new consumer resumed at the last committed offset"
	}
	return describeStallFailureMode(failureMode)
}

// describeStallFailureMode returns the root cause text for a failure mode in which producers stall,
// or "" for any other failure mode.
func describeStallFailureMode(failureMode string) string {
	switch failureMode {
	case "dead leader":
		return "the leader died, and a new one was elected only after broker.session.timeout.ms expired"
	case "lost machine":
		return "the leader's host failed without closing its connections, so clients waited for their request timeout"
	case "silent leader":
		return "the leader froze with its connections open, so clients kept waiting for responses"
	case "stopped leader":
		return "the leader shut down, and clients had to discover the new leader"
	case "silent follower":
		return "acks=all waits for every replica in the ISR, and one of them stopped responding"
	case "rejoined broker":
		return "a broker rejoined, and writes with acks=all waited for it to catch up"
	case "no leader":
		return "all in-sync replicas were down, so the partition had no leader"
	case failureModeUnderMinISR:
		return "the ISR shrank below min.insync.replicas, so writes with acks=all were rejected"
	case "network":
		return "a network partition cut the clients off from the leader"
	case "slow":
		return "a slow disk, CPU or network delayed every request"
	case "no controller":
		return "the controllers lost their quorum, so no leader could be elected"
	case "election":
		return "the partition's leader changed, and followers and clients had to discover the new one"
	case failureModeReReplication:
		return "live records waited behind re-replication traffic"
	case failureModeLoad:
		return formatUnknownCause("no fault, election or quota affected the partition, but batches queued in the producer")
	case failureModeOutOfOrder:
		return "a new leader accepted a later batch first, and rejected all earlier ones as out of order (KAFKA-14359)"
	}
	return ""
}
