package trace

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// drawCluster draws the lifecycle of each broker and controller, along with fencing, registration
// changes, log truncation, retention and role changes.
func (t *tracer) drawCluster() {
	for node := range t.ProducerNode(0) {
		t.drawLifecycle(node)
	}
	for i := range t.Fencings {
		f := &t.Fencings[i]
		t.addInstant(t.serverPID(f.Broker), lifecycleThread, f.At, "found silent", "fencing", arg{name: "last heartbeat", text: fmt.Sprintf("%.6f s", f.LastHeartbeat.Seconds())})
	}
	for i := range t.BrokerChanges {
		b := &t.BrokerChanges[i]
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
		t.addInstant(t.serverPID(b.Broker), lifecycleThread, b.At, name, "fencing")
	}
	for i := range t.Truncations {
		c := &t.Truncations[i]
		name := map[eventlog.TruncationReason]string{eventlog.DivergedFromLeader: "truncated", eventlog.UnsyncedDataLost: "unsynced bytes lost", eventlog.DisksLost: "disks lost"}[c.Reason]
		t.addInstant(t.serverPID(c.Broker), partitionThread(c.Partition), c.At, name, "log", arg{name: "from offset", value: c.From}, arg{name: "records", value: c.To - c.From})
	}
	for i := range t.RetentionDeletions {
		r := &t.RetentionDeletions[i]
		t.addInstant(t.serverPID(r.Broker), partitionThread(r.Partition), r.At, "deleted by retention", "log", arg{name: "from offset", value: r.From}, arg{name: "records", value: r.To - r.From})
	}
	for i := range t.RoleChanges {
		r := &t.RoleChanges[i]
		name := "follows"
		if r.IsLeader {
			name = "leads"
		}
		t.addInstant(t.serverPID(r.Broker), partitionThread(r.Partition), r.At, name, "log", arg{name: "leader epoch", value: int64(r.Epoch)}, arg{name: "log end", value: r.LogEndOffset})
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

// drawLifecycle draws the periods in which a server was not operating normally, and the reasons, on
// its lifecycle thread.
func (t *tracer) drawLifecycle(node int32) {
	pid, since, state := t.serverPID(node), time.Duration(0), ""
	endState := func(at time.Duration) {
		if state != "" {
			t.addSlice(pid, lifecycleThread, since, at, state, "life")
		}
	}
	for i := range t.ProcessEvents {
		l := &t.ProcessEvents[i]
		if l.Node != node {
			continue
		}
		endState(l.At)
		since, state = l.At, processStateName(l.Kind)
		if l.Kind == eventlog.Started && node >= t.BrokerCount {
			state = "" // a controller has no startup phase
		}
	}
	endState(t.End)
}

// drawMetadata draws each partition's leader and ISR on a separate thread, and the active
// controller on another.
func (t *tracer) drawMetadata() {
	pid := t.pids.metadata
	changes := make([][]*eventlog.PartitionChange, len(t.Partitions))
	for i := range t.PartitionChanges {
		e := &t.PartitionChanges[i]
		changes[e.Partition] = append(changes[e.Partition], e)
	}
	for p := range t.Partitions {
		state, since := t.Partitions[p].InitialState, time.Duration(0)
		for _, e := range changes[p] {
			t.addSlice(pid, partitionThread(int32(p)), since, e.At, t.describePartitionState(int32(p), &state), "metadata")
			t.drawPartitionChange(int32(p), e)
			state, since = e.After, e.At
		}
		t.addSlice(pid, partitionThread(int32(p)), since, t.End, t.describePartitionState(int32(p), &state), "metadata")
	}
	for i := range t.ControllerChanges {
		c := &t.ControllerChanges[i]
		to, name := t.End, "no active controller"
		if i+1 < len(t.ControllerChanges) {
			to = t.ControllerChanges[i+1].At
		}
		if c.Node != eventlog.None {
			name = t.NodeName(c.Node) + " is active"
		}
		t.addSlice(pid, lifecycleThread, c.At, to, name, "metadata")
	}
}

// describePartitionState formats a partition's leader, ISR and ELR.
func (t *tracer) describePartitionState(p int32, s *eventlog.PartitionState) string {
	leader := "no leader"
	if s.Leader != eventlog.None {
		leader = fmt.Sprintf("leader %d", s.Leader+1)
	}
	name := leader + ", ISR " + t.Partitions[p].FormatBrokers(s.ISR)
	if s.ELR != 0 {
		name += ", ELR " + t.Partitions[p].FormatBrokers(s.ELR)
	}
	return name
}

// drawPartitionChange adds instant events for a leader election and for ISR changes.
func (t *tracer) drawPartitionChange(p int32, e *eventlog.PartitionChange) {
	mark := func(name, category string) {
		t.addInstant(t.pids.metadata, partitionThread(p), e.At, name, category, arg{name: "leader epoch", value: int64(e.After.Epoch)}, arg{name: "ISR", text: t.Partitions[p].FormatBrokers(e.After.ISR)})
	}
	switch e.Kind {
	case eventlog.CleanElection:
		mark(fmt.Sprintf("clean election of broker %d", e.After.Leader+1), "election")
	case eventlog.PreferredElection:
		mark(fmt.Sprintf("preferred election of broker %d", e.After.Leader+1), "election")
	case eventlog.UncleanElection:
		mark(fmt.Sprintf("unclean election of broker %d", e.After.Leader+1), "election")
	case eventlog.LastKnownLeader:
		mark(fmt.Sprintf("election of the last known leader, broker %d", e.After.Leader+1), "election")
	case eventlog.NoElection:
	}
	if out := e.Before.ISR &^ e.After.ISR; out != 0 {
		mark("ISR loses "+t.Partitions[p].FormatBrokers(out), "isr")
	}
	if in := e.After.ISR &^ e.Before.ISR; in != 0 {
		mark("ISR gets "+t.Partitions[p].FormatBrokers(in), "isr")
	}
}

// drawFaults draws each of the scenario's faults on a separate thread.
func (t *tracer) drawFaults() {
	for index := range t.Spec.Faults {
		t.drawFault(int32(index))
	}
}

// drawFault draws an instant event for each node that a fault hits, and a slice for each period in
// which the fault is active on any node.
func (t *tracer) drawFault(index int32) {
	since, open := time.Duration(0), 0
	name, pid, tid := t.Spec.Faults[index].Kind.String(), t.pids.faults, index+1
	for i := range t.Faults {
		f := &t.Faults[i]
		switch {
		case f.Index != index:
		case f.IsStart:
			if open == 0 {
				since = f.At
			}
			open++
			where := "links"
			if f.Node != eventlog.None {
				where = t.NodeName(f.Node)
			}
			t.addInstant(pid, tid, f.At, name, "fault", arg{name: "at", text: where})
		default:
			open--
			if open == 0 {
				t.addSlice(pid, tid, since, f.At, name, "fault")
			}
		}
	}
	if open > 0 {
		t.addSlice(pid, tid, since, t.End, name, "fault")
	}
}
