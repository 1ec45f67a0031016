package trace

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// drawProducers draws the activity of each producer instance: sends and responses by partition, the
// lifetime of each batch from its first send to its completion, and dropped records.
func (t *tracer) drawProducers() {
	begun := make([]bool, len(t.Batches))
	for i := range t.Sends {
		s := &t.Sends[i]
		b := &t.Batches[s.Batch]
		pid := t.processIDs.producer + s.Producer
		if !begun[s.Batch] {
			begun[s.Batch] = true
			t.add(event{
				at: s.At, phase: 'b', pid: pid, tid: partitionThreadID(b.Partition), id: int64(s.Batch), name: "batch", category: "batch",
				args: []eventArg{{name: "partition", text: t.Partitions[b.Partition].Name}, {name: "records", value: int64(b.RecordCount)}, {name: "bytes", value: int64(b.Bytes)}},
			})
		}
		t.addDurationEvent(pid, partitionThreadID(b.Partition), s.At, s.At+minDrawnDuration, fmt.Sprintf("send to broker %d", s.Broker+1), "produce",
			eventArg{name: "batch", value: int64(s.Batch)}, eventArg{name: "records", value: int64(b.RecordCount)})
	}
	for i := range t.ProduceResponses {
		a := &t.ProduceResponses[i]
		name := a.Error
		if name == "" {
			name = "acknowledged"
		}
		t.addDurationEvent(t.processIDs.producer+a.Producer, partitionThreadID(t.Batches[a.Batch].Partition), a.At, a.At+minDrawnDuration, name, "produce", eventArg{name: "batch", value: int64(a.Batch)})
	}
	for i := range t.BatchCompletions {
		e := &t.BatchCompletions[i]
		b := &t.Batches[e.Batch]
		if begun[e.Batch] {
			begun[e.Batch] = false
			t.add(event{at: e.At, phase: 'e', pid: t.processIDs.producer + b.Producer, tid: partitionThreadID(b.Partition), id: int64(e.Batch), name: "batch", category: "batch"})
		}
		if e.Outcome != eventlog.Acked {
			t.addInstantEvent(t.processIDs.producer+b.Producer, partitionThreadID(b.Partition), e.At, "batch given up", "loss", eventArg{name: "batch", value: int64(e.Batch)}, eventArg{name: "records", value: int64(b.RecordCount)})
		}
	}
	for id, open := range begun {
		if open {
			b := &t.Batches[id]
			t.add(event{at: t.EndTime, phase: 'e', pid: t.processIDs.producer + b.Producer, tid: partitionThreadID(b.Partition), id: int64(id), name: "batch", category: "batch"})
		}
	}
	for i := range t.Disconnects {
		d := &t.Disconnects[i]
		t.addInstantEvent(t.processIDs.producer+d.Producer, lifecycleThreadID, d.At, fmt.Sprintf("connection to broker %d closed", d.Broker+1), "produce")
	}
	for i := range t.DroppedRecords {
		d := &t.DroppedRecords[i]
		t.addInstantEvent(t.processIDs.producer+d.Producer, lifecycleThreadID, d.At, "record dropped", "loss", eventArg{name: "buffered records", value: int64(d.BufferedRecords)})
	}
	t.drawClientLifecycles(len(t.Producers), t.ProducerNode(0), func(i int32) (pid, tid int32) { return t.processIDs.producer + i, lifecycleThreadID })
}

// drawClientLifecycles adds an instant event for each lifecycle change of the n clients whose node
// numbers start at firstNode.
func (t *tracer) drawClientLifecycles(n int, firstNode int32, threadOf func(i int32) (pid, tid int32)) {
	for i := range t.ProcessEvents {
		l := &t.ProcessEvents[i]
		if l.Node < firstNode || l.Node >= firstNode+int32(n) {
			continue
		}
		pid, tid := threadOf(l.Node - firstNode)
		name := processStateName(l.Kind)
		if name == "" {
			name = "resumes"
		}
		t.addInstantEvent(pid, tid, l.At, name, "life")
	}
}

// drawReplication draws the log appends of leaders and followers, with flow arrows for the produce
// and replication requests.
func (t *tracer) drawReplication() {
	lastSend := make([]int, len(t.Batches)) // per batch: 1 + the index in Sends of its latest send, or 0
	next := 0
	logs := make([][]flowEndpoint, len(t.Partitions)) // per partition: the leader appends so far; baseOffsets holds their offsets
	baseOffsets := make([][]int64, len(t.Partitions))
	nextFollowerAppend := 0
	for i := range t.Appends {
		a := &t.Appends[i]
		for next < len(t.Sends) && t.Sends[next].At <= a.At {
			lastSend[t.Sends[next].Batch] = next + 1
			next++
		}
		for nextFollowerAppend < len(t.FollowerAppends) && t.FollowerAppends[nextFollowerAppend].At < a.At {
			t.drawFollowerAppend(&t.FollowerAppends[nextFollowerAppend], logs, baseOffsets)
			nextFollowerAppend++
		}
		b := &t.Batches[a.Batch]
		here := flowEndpoint{a.At, t.serverPID(a.Broker), partitionThreadID(a.Partition)}
		t.addDurationEvent(here.pid, here.tid, a.At, a.At+minDrawnDuration, "append", "produce",
			eventArg{name: "offset", value: a.BaseOffset}, eventArg{name: "records", value: int64(b.RecordCount)}, eventArg{name: "batch", value: int64(a.Batch)})
		if n := lastSend[a.Batch]; n > 0 {
			s := &t.Sends[n-1]
			t.addFlowArrow(flowEndpoint{s.At, t.processIDs.producer + s.Producer, partitionThreadID(b.Partition)}, here, "produce")
		}
		logs[a.Partition] = append(logs[a.Partition], here)
		baseOffsets[a.Partition] = append(baseOffsets[a.Partition], a.BaseOffset)
	}
	for ; nextFollowerAppend < len(t.FollowerAppends); nextFollowerAppend++ {
		t.drawFollowerAppend(&t.FollowerAppends[nextFollowerAppend], logs, baseOffsets)
	}
}

// drawFollowerAppend draws a follower's log append, with a flow arrow from the last leader append
// that it replicates.
func (t *tracer) drawFollowerAppend(k *eventlog.FollowerAppend, logs [][]flowEndpoint, baseOffsets [][]int64) {
	here := flowEndpoint{k.At, t.serverPID(k.Broker), partitionThreadID(k.Partition)}
	t.addDurationEvent(here.pid, here.tid, k.At, k.At+minDrawnDuration, fmt.Sprintf("copy from broker %d", k.Leader+1), "replicate",
		eventArg{name: "offset", value: k.BaseOffset}, eventArg{name: "records", value: k.EndOffset - k.BaseOffset})
	if from, found := lastAppendBelowOffset(logs[k.Partition], baseOffsets[k.Partition], k.EndOffset, t.serverPID(k.Leader)); found {
		t.addFlowArrow(from, here, "replicate")
	}
}

// maxAppendsSearched limits how many recent log appends are searched for the start of a flow arrow.
const maxAppendsSearched = 64

// lastAppendBelowOffset returns the most recent log append whose base offset is less than the
// offset below. It considers only the broker whose trace process ID is pid.
func lastAppendBelowOffset(log []flowEndpoint, bases []int64, below int64, pid int32) (flowEndpoint, bool) {
	for i := len(log) - 1; i >= 0 && i >= len(log)-maxAppendsSearched; i-- {
		if bases[i] < below && log[i].pid == pid {
			return log[i], true
		}
	}
	return flowEndpoint{}, false
}

// drawConsumerGroups draws each consumer group's states and its members' fetches, polls, commits and
// assignments.
func (t *tracer) drawConsumerGroups() {
	t.drawGroupStates()
	logs := make([][]flowEndpoint, len(t.Partitions))
	bases := make([][]int64, len(t.Partitions))
	next := 0
	for i := range t.Fetches {
		f := &t.Fetches[i]
		for next < len(t.Appends) && t.Appends[next].At < f.At {
			a := &t.Appends[next]
			logs[a.Partition] = append(logs[a.Partition], flowEndpoint{a.At, t.serverPID(a.Broker), partitionThreadID(a.Partition)})
			bases[a.Partition] = append(bases[a.Partition], a.BaseOffset)
			next++
		}
		pid, tid := t.memberThreadIDs(f.Member, fetchThreadOffset)
		t.addDurationEvent(pid, tid, f.At, f.At+minDrawnDuration, "fetched "+t.Partitions[f.Partition].Name, "fetch",
			eventArg{name: "offset", value: f.FromOffset}, eventArg{name: "records", value: f.ToOffset - f.FromOffset}, eventArg{name: "broker", value: int64(f.Broker) + 1})
		if from, found := lastAppendBelowOffset(logs[f.Partition], bases[f.Partition], f.ToOffset, t.serverPID(f.Broker)); found {
			t.addFlowArrow(from, flowEndpoint{f.At, pid, tid}, "fetch")
		}
	}
	t.drawPolls()
	for i := range t.Commits {
		c := &t.Commits[i]
		pid, tid := t.memberThreadIDs(c.Member, fetchThreadOffset)
		name := "committed"
		if c.Error != "" {
			name = "commit failed: " + c.Error
		}
		t.addInstantEvent(pid, tid, c.At, name, "commit", eventArg{name: "partition", text: t.Partitions[c.Partition].Name}, eventArg{name: "offset", value: c.Offset})
	}
	for i := range t.OwnershipChanges {
		o := &t.OwnershipChanges[i]
		pid, tid := t.memberThreadIDs(o.Member, fetchThreadOffset)
		name := "gives up "
		if o.IsAssigned {
			name = "is assigned "
		}
		t.addInstantEvent(pid, tid, o.At, name+t.Partitions[o.Partition].Name, "rebalance")
	}
	t.drawClientLifecycles(len(t.Members), t.MemberNode(0), func(i int32) (pid, tid int32) { return t.memberThreadIDs(i, pollThreadOffset) })
}

// Each consumer has two threads in its group's trace process. These are their offsets from the
// consumer's first thread ID.
const (
	fetchThreadOffset = iota
	pollThreadOffset
	threadsPerMember
)

// memberThreadIDs returns the trace process ID and thread ID of a thread of group member i. offset
// is fetchThreadOffset or pollThreadOffset.
func (t *tracer) memberThreadIDs(i, offset int32) (pid, tid int32) {
	m := &t.Members[i]
	return t.processIDs.group + m.Group, firstPartitionThreadID + m.IndexInGroup*threadsPerMember + offset
}

// drawGroupStates draws the coordinator states of each consumer group.
func (t *tracer) drawGroupStates() {
	for g := range t.Spec.Groups {
		var last *eventlog.GroupStateChange
		until := t.EndTime
		for i := range t.GroupStateChanges {
			s := &t.GroupStateChanges[i]
			if int(s.Group) != g {
				continue
			}
			if last != nil {
				t.addDurationEvent(t.processIDs.group+int32(g), lifecycleThreadID, last.At, s.At, last.State, "rebalance", eventArg{name: "generation", value: int64(last.Generation)})
			}
			last = s
		}
		if last != nil {
			t.addDurationEvent(t.processIDs.group+int32(g), lifecycleThreadID, last.At, until, last.State, "rebalance", eventArg{name: "generation", value: int64(last.Generation)})
		}
	}
}

// drawPolls draws the periods in which each member's application processes polled records.
func (t *tracer) drawPolls() {
	firstPoll := make([]int, len(t.Members)) // per member: 1 + the index in Polls of the first unfinished poll, or 0
	records := make([]int64, len(t.Members))
	next := 0
	end := func(i int32, e eventlog.PollEnd) {
		if firstPoll[i] == 0 {
			return
		}
		pid, tid := t.memberThreadIDs(i, pollThreadOffset)
		t.addDurationEvent(pid, tid, t.Polls[firstPoll[i]-1].At, e.At, "at work", "process", eventArg{name: "records", value: records[i]})
		firstPoll[i], records[i] = 0, 0
	}
	for i := range t.PollEnds {
		e := t.PollEnds[i]
		for next < len(t.Polls) && t.Polls[next].At < e.At {
			p := &t.Polls[next]
			if firstPoll[p.Member] == 0 {
				firstPoll[p.Member] = next + 1
			}
			records[p.Member] += p.ToOffset - p.FromOffset
			next++
		}
		end(e.Member, e)
	}
	for i := range t.Members {
		end(int32(i), eventlog.PollEnd{At: t.EndTime})
	}
}
