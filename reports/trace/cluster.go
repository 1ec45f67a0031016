package trace

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// traceServerEvents adds trace events for the lifecycle of each broker and controller. It also
// covers fencing, registration changes, log truncation, retention and replica role changes.
func (t *tracer) traceServerEvents() {
	for node := range t.ProducerNode(0) {
		t.traceServerLifecycle(node)
	}
	for i := range t.Fencings {
		f := &t.Fencings[i]
		t.addInstantEvent(t.serverPID(f.Broker), lifecycleThreadID, f.At, "session expired", "fencing", eventArg{
			name: "last heartbeat", text: fmt.Sprintf("%.6f s", f.LastHeartbeat.Seconds()),
		})
	}
	for i := range t.BrokerRegistrationChanges {
		b := &t.BrokerRegistrationChanges[i]
		name := ""
		switch b.Kind {
		case eventlog.Registered:
			name = "registered"
		case eventlog.Fenced:
			name = "fenced"
		case eventlog.Unfenced:
			name = "unfenced"
		case eventlog.InControlledShutdown:
			name = "controlled shutdown"
		}
		t.addInstantEvent(t.serverPID(b.Broker), lifecycleThreadID, b.At, name, "fencing")
	}
	for i := range t.Truncations {
		c := &t.Truncations[i]
		name := map[eventlog.TruncationReason]string{
			eventlog.DivergedFromLeader: "truncated",
			eventlog.UnsyncedDataLost:   "unsynced bytes lost",
			eventlog.DisksLost:          "disks lost",
		}[c.Reason]
		t.addInstantEvent(t.serverPID(c.Broker), partitionThreadID(c.Partition), c.At, name, "log",
			eventArg{name: "from offset", value: c.FromOffset},
			eventArg{name: "records", value: c.ToOffset - c.FromOffset})
	}
	for i := range t.RetentionDeletions {
		r := &t.RetentionDeletions[i]
		t.addInstantEvent(t.serverPID(r.Broker), partitionThreadID(r.Partition), r.At, "deleted by retention", "log",
			eventArg{name: "from offset", value: r.FromOffset},
			eventArg{name: "records", value: r.ToOffset - r.FromOffset})
	}
	for i := range t.ReplicaRoleChanges {
		r := &t.ReplicaRoleChanges[i]
		name := "follows"
		if r.IsLeader {
			name = "leads"
		}
		t.addInstantEvent(t.serverPID(r.Broker), partitionThreadID(r.Partition), r.At, name, "log",
			eventArg{name: "leader epoch", value: int64(r.LeaderEpoch)},
			eventArg{name: "log end", value: r.LogEndOffset})
	}
}

// processStateName returns the name of the state that a process enters with a lifecycle event, or
// "" for normal operation.
func processStateName(kind eventlog.ProcessEventKind) string {
	switch kind {
	case eventlog.Killed:
		return "down (killed)"
	case eventlog.MachineLost:
		return "down (machine lost)"
	case eventlog.Stopping:
		return "stopping"
	case eventlog.Exited:
		return "down (stopped)"
	case eventlog.Started:
		return "starting"
	case eventlog.Paused:
		return "paused"
	case eventlog.Serving, eventlog.Resumed:
	}
	return ""
}

// traceServerLifecycle adds a trace event for each period in which a broker or controller was not
// operating normally. Each event is named after the state, such as "paused".
func (t *tracer) traceServerLifecycle(node int32) {
	pid := t.serverPID(node)
	since := time.Duration(0)
	state := ""
	endState := func(at time.Duration) {
		if state != "" {
			t.addDurationEvent(pid, lifecycleThreadID, since, at, state, "life")
		}
	}
	for i := range t.ProcessEvents {
		l := &t.ProcessEvents[i]
		if l.Node != node {
			continue
		}
		endState(l.At)
		since = l.At
		state = processStateName(l.Kind)
		if l.Kind == eventlog.Started && node >= t.BrokerCount {
			state = "" // Do not show a "starting" state for a dedicated controller, because it has no startup phase.
		}
	}
	endState(t.EndTime)
}

// traceClusterMetadata adds trace events that show each partition's leader and ISR, on one trace
// thread per partition. One more thread shows the active controller.
func (t *tracer) traceClusterMetadata() {
	pid := t.firstPIDs.metadata
	changes := make([][]*eventlog.PartitionChange, len(t.Partitions))
	for i := range t.PartitionChanges {
		e := &t.PartitionChanges[i]
		changes[e.Partition] = append(changes[e.Partition], e)
	}
	for p := range t.Partitions {
		state := t.Partitions[p].InitialState
		since := time.Duration(0)
		for _, e := range changes[p] {
			t.addDurationEvent(pid, partitionThreadID(int32(p)), since, e.At,
				t.describePartitionState(int32(p), &state), "metadata")
			t.tracePartitionChange(int32(p), e)
			state = e.After
			since = e.At
		}
		t.addDurationEvent(pid, partitionThreadID(int32(p)), since, t.EndTime,
			t.describePartitionState(int32(p), &state), "metadata")
	}
	for i := range t.ControllerChanges {
		c := &t.ControllerChanges[i]
		to := t.EndTime
		name := "no active controller"
		later := t.ControllerChanges[i+1:]
		next := slices.IndexFunc(later, func(x eventlog.ControllerChange) bool { return x.Cluster == c.Cluster })
		if next >= 0 {
			to = later[next].At
		}
		if c.Node != eventlog.NoIndex {
			name = t.NodeName(c.Node) + " is active"
		}
		t.addDurationEvent(pid, t.controllersThreadID(c.Cluster), c.At, to, name, "metadata")
	}
}

// describePartitionState formats a partition's leader, ISR and ELR.
func (t *tracer) describePartitionState(p int32, s *eventlog.PartitionState) string {
	leader := "no leader"
	if s.Leader != eventlog.NoIndex {
		leader = fmt.Sprintf("leader %d", t.ServerID(s.Leader))
	}
	name := leader + ", ISR " + t.Partitions[p].FormatReplicaSet(s.ISR)
	if s.ELR != 0 {
		name += ", ELR " + t.Partitions[p].FormatReplicaSet(s.ELR)
	}
	return name
}

// tracePartitionChange adds instant events for a leader election and for ISR changes.
func (t *tracer) tracePartitionChange(p int32, e *eventlog.PartitionChange) {
	mark := func(name, category string) {
		t.addInstantEvent(t.firstPIDs.metadata, partitionThreadID(p), e.At, name, category,
			eventArg{name: "leader epoch", value: int64(e.After.LeaderEpoch)}, eventArg{
				name: "ISR", text: t.Partitions[p].FormatReplicaSet(e.After.ISR),
			})
	}
	switch e.ElectionKind {
	case eventlog.CleanElection:
		mark(fmt.Sprintf("clean election of broker %d", t.ServerID(e.After.Leader)), "election")
	case eventlog.PreferredElection:
		mark(fmt.Sprintf("preferred election of broker %d", t.ServerID(e.After.Leader)), "election")
	case eventlog.UncleanElection:
		mark(fmt.Sprintf("unclean election of broker %d", t.ServerID(e.After.Leader)), "election")
	case eventlog.LastKnownLeaderElection:
		mark(fmt.Sprintf("election of the last known leader, broker %d", t.ServerID(e.After.Leader)), "election")
	case eventlog.NoElection:
	}
	if out := e.Before.ISR &^ e.After.ISR; out != 0 {
		mark("ISR shrinks, removing "+t.Partitions[p].FormatReplicaSet(out), "isr")
	}
	if in := e.After.ISR &^ e.Before.ISR; in != 0 {
		mark("ISR expands, adding "+t.Partitions[p].FormatReplicaSet(in), "isr")
	}
}

// addTraceEventsForFault adds the thread of one injected fault. Each node that the fault hits gets an instant event,
// and each period in which it is active on any node gets a duration event.
func (t *tracer) addTraceEventsForFault(index int32) {
	since := time.Duration(0)
	open := 0
	name := t.Spec.Faults[index].Kind.String()
	pid := t.firstPIDs.faults
	tid := index + 1
	for i := range t.Faults {
		f := &t.Faults[i]
		switch {
		case f.ScenarioFaultIndex != index:
		case f.IsStart:
			if open == 0 {
				since = f.At
			}
			open++
			where := "links"
			if f.Node != eventlog.NoIndex {
				where = t.NodeName(f.Node)
			}
			t.addInstantEvent(pid, tid, f.At, name, "fault", eventArg{name: "at", text: where})
		default:
			open--
			if open == 0 {
				t.addDurationEvent(pid, tid, since, f.At, name, "fault")
			}
		}
	}
	if open > 0 {
		t.addDurationEvent(pid, tid, since, t.EndTime, name, "fault")
	}
}
