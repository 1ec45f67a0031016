package trace

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// traceProducers adds trace events for each producer instance: sends and responses by partition,
// the lifetime of each batch from its first send to its completion, and dropped records.
func (t *tracer) traceProducers() {
	begun := make([]bool, len(t.Batches))
	for i := range t.BatchSends {
		s := &t.BatchSends[i]
		b := &t.Batches[s.Batch]
		pid := t.firstPIDs.producer + s.Producer
		if !begun[s.Batch] {
			begun[s.Batch] = true
			t.add(event{
				at:       s.At,
				phase:    'b',
				pid:      pid,
				tid:      partitionThreadID(b.Partition),
				id:       int64(s.Batch),
				name:     "batch",
				category: "batch",
				args: []eventArg{
					{name: "partition", text: t.Partitions[b.Partition].Name},
					{name: "records", value: int64(b.RecordCount)},
					{name: "bytes", value: int64(b.Bytes)},
				},
			})
		}
		t.addDurationEvent(pid, partitionThreadID(b.Partition), s.At, s.At+minTraceEventDuration,
			fmt.Sprintf("send to broker %d", t.ServerID(s.Broker)), "produce",
			eventArg{name: "batch", value: int64(s.Batch)}, eventArg{name: "records", value: int64(b.RecordCount)})
	}
	for i := range t.ProduceResponses {
		a := &t.ProduceResponses[i]
		name := a.Error
		if name == "" {
			name = "acknowledged"
		}
		t.addDurationEvent(t.firstPIDs.producer+a.Producer, partitionThreadID(t.Batches[a.Batch].Partition), a.At,
			a.At+minTraceEventDuration, name, "produce", eventArg{name: "batch", value: int64(a.Batch)})
	}
	for i := range t.BatchCompletions {
		e := &t.BatchCompletions[i]
		b := &t.Batches[e.Batch]
		if begun[e.Batch] {
			begun[e.Batch] = false
			t.add(event{
				at:       e.At,
				phase:    'e',
				pid:      t.firstPIDs.producer + b.Producer,
				tid:      partitionThreadID(b.Partition),
				id:       int64(e.Batch),
				name:     "batch",
				category: "batch",
			})
		}
		if e.Outcome != eventlog.Acked {
			t.addInstantEvent(t.firstPIDs.producer+b.Producer, partitionThreadID(b.Partition), e.At, "batch failed",
				"loss", eventArg{name: "batch", value: int64(e.Batch)}, eventArg{
					name: "records", value: int64(b.RecordCount),
				})
		}
	}
	for id, open := range begun {
		if open {
			b := &t.Batches[id]
			t.add(event{
				at:       t.EndTime,
				phase:    'e',
				pid:      t.firstPIDs.producer + b.Producer,
				tid:      partitionThreadID(b.Partition),
				id:       int64(id),
				name:     "batch",
				category: "batch",
			})
		}
	}
	for i := range t.Disconnects {
		d := &t.Disconnects[i]
		t.addInstantEvent(t.firstPIDs.producer+d.Producer, lifecycleThreadID, d.At,
			fmt.Sprintf("connection to broker %d closed", t.ServerID(d.Broker)), "produce")
	}
	for i := range t.DroppedRecords {
		d := &t.DroppedRecords[i]
		name := "record dropped"
		if n := t.Records[d.Record].Count; n > 1 {
			name = fmt.Sprintf("%d records dropped", n)
		}
		t.addInstantEvent(t.firstPIDs.producer+d.Producer, lifecycleThreadID, d.At, name, "loss",
			eventArg{name: "buffered records", value: int64(d.BufferedRecords)})
	}
	t.traceClientLifecycles(len(t.Producers), t.ProducerNode(0), func(i int32) (pid, tid int32) {
		return t.firstPIDs.producer + i, lifecycleThreadID
	})
}

// traceClientLifecycles adds an instant event for each lifecycle change of the n clients whose node
// numbers start at firstNode.
func (t *tracer) traceClientLifecycles(n int, firstNode int32, threadOf func(i int32) (pid, tid int32)) {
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

// traceLogAppends adds trace events for the log appends of leaders and followers, with flow arrows
// for the produce and replication requests.
func (t *tracer) traceLogAppends() {
	// For each batch, lastSend holds 1 + the index of its latest send, or 0 if it has not been sent.
	lastSend := make([]int, len(t.Batches))
	next := 0
	// For each partition, logs holds the trace positions of the leader's appends so far.
	logs := make([][]flowArrowEndpoint, len(t.Partitions))
	baseOffsets := make([][]int64, len(t.Partitions))
	nextFollowerAppend := 0
	for i := range t.LeaderAppends {
		a := &t.LeaderAppends[i]
		for next < len(t.BatchSends) && t.BatchSends[next].At <= a.At {
			lastSend[t.BatchSends[next].Batch] = next + 1
			next++
		}
		for nextFollowerAppend < len(t.FollowerAppends) && t.FollowerAppends[nextFollowerAppend].At < a.At {
			t.traceFollowerAppend(&t.FollowerAppends[nextFollowerAppend], logs, baseOffsets)
			nextFollowerAppend++
		}
		b := &t.Batches[a.Batch]
		here := flowArrowEndpoint{a.At, t.serverPID(a.Broker), partitionThreadID(a.Partition)}
		t.addDurationEvent(here.pid, here.tid, a.At, a.At+minTraceEventDuration, "append", "produce",
			eventArg{name: "offset", value: a.BaseOffset}, eventArg{name: "records", value: int64(b.RecordCount)},
			eventArg{name: "batch", value: int64(a.Batch)})
		if n := lastSend[a.Batch]; n > 0 {
			s := &t.BatchSends[n-1]
			t.addFlowArrow(flowArrowEndpoint{s.At, t.firstPIDs.producer + s.Producer, partitionThreadID(b.Partition)},
				here, "produce")
		}
		logs[a.Partition] = append(logs[a.Partition], here)
		baseOffsets[a.Partition] = append(baseOffsets[a.Partition], a.BaseOffset)
	}
	for ; nextFollowerAppend < len(t.FollowerAppends); nextFollowerAppend++ {
		t.traceFollowerAppend(&t.FollowerAppends[nextFollowerAppend], logs, baseOffsets)
	}
}

// traceFollowerAppend adds a trace event for a follower's log append. A flow arrow leads to it from
// the last leader append that the follower replicates.
func (t *tracer) traceFollowerAppend(k *eventlog.FollowerAppend, logs [][]flowArrowEndpoint, baseOffsets [][]int64) {
	here := flowArrowEndpoint{k.At, t.serverPID(k.Broker), partitionThreadID(k.Partition)}
	t.addDurationEvent(here.pid, here.tid, k.At, k.At+minTraceEventDuration,
		fmt.Sprintf("replicate from broker %d", t.ServerID(k.Leader)), "replicate",
		eventArg{name: "offset", value: k.BaseOffset}, eventArg{name: "records", value: k.EndOffset - k.BaseOffset})
	from, found := lastAppendBelowOffset(logs[k.Partition], baseOffsets[k.Partition], k.EndOffset,
		t.serverPID(k.Leader))
	if found {
		t.addFlowArrow(from, here, "replicate")
	}
}

// maxAppendsSearched limits how many recent log appends are searched for the start of a flow arrow.
const maxAppendsSearched = 64

// lastAppendBelowOffset returns the most recent log append that starts before a given offset, which
// is passed as below. It considers only the broker whose trace process ID is pid.
func lastAppendBelowOffset(log []flowArrowEndpoint, bases []int64, below int64, pid int32) (flowArrowEndpoint, bool) {
	for i := len(log) - 1; i >= 0 && i >= len(log)-maxAppendsSearched; i-- {
		if bases[i] < below && log[i].pid == pid {
			return log[i], true
		}
	}
	return flowArrowEndpoint{}, false
}

// traceConsumerGroups adds trace events for each consumer group's states and for its members'
// fetches, polls, commits and assignments.
func (t *tracer) traceConsumerGroups() {
	t.traceGroupStates()
	logs := make([][]flowArrowEndpoint, len(t.Partitions))
	bases := make([][]int64, len(t.Partitions))
	next := 0
	for i := range t.Fetches {
		f := &t.Fetches[i]
		for next < len(t.LeaderAppends) && t.LeaderAppends[next].At < f.At {
			a := &t.LeaderAppends[next]
			logs[a.Partition] = append(logs[a.Partition], flowArrowEndpoint{
				a.At, t.serverPID(a.Broker), partitionThreadID(a.Partition),
			})
			bases[a.Partition] = append(bases[a.Partition], a.BaseOffset)
			next++
		}
		pid, tid := t.memberThreadIDs(f.Member, fetchThreadOffset)
		t.addDurationEvent(pid, tid, f.At, f.At+minTraceEventDuration, "fetched "+t.Partitions[f.Partition].Name,
			"fetch",
			eventArg{name: "offset", value: f.FromOffset}, eventArg{name: "records", value: f.ToOffset - f.FromOffset},
			eventArg{name: "broker", value: int64(f.Broker) + 1})
		from, found := lastAppendBelowOffset(logs[f.Partition], bases[f.Partition], f.ToOffset, t.serverPID(f.Broker))
		if found {
			t.addFlowArrow(from, flowArrowEndpoint{f.At, pid, tid}, "fetch")
		}
	}
	t.traceConsumerPolls()
	for i := range t.OffsetCommits {
		c := &t.OffsetCommits[i]
		pid, tid := t.memberThreadIDs(c.Member, fetchThreadOffset)
		name := "committed"
		if c.Error != "" {
			name = "commit failed: " + c.Error
		}
		t.addInstantEvent(pid, tid, c.At, name, "commit",
			eventArg{name: "partition", text: t.Partitions[c.Partition].Name}, eventArg{
				name: "offset", value: c.Offset,
			})
	}
	for i := range t.AssignmentChanges {
		o := &t.AssignmentChanges[i]
		pid, tid := t.memberThreadIDs(o.Member, fetchThreadOffset)
		name := "releases "
		if o.IsAssigned {
			name = "is assigned "
		}
		t.addInstantEvent(pid, tid, o.At, name+t.Partitions[o.Partition].Name, "rebalance")
	}
	t.traceClientLifecycles(len(t.Members), t.MemberNode(0), func(i int32) (pid, tid int32) {
		return t.memberThreadIDs(i, pollThreadOffset)
	})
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
	return t.firstPIDs.group + m.Group, firstPartitionThreadID + m.IndexInGroup*threadsPerMember + offset
}

// traceGroupStates adds a trace event for each state that a consumer group passes through on its
// coordinator.
func (t *tracer) traceGroupStates() {
	for g := range t.Spec.Groups {
		var last *eventlog.GroupStateChange
		until := t.EndTime
		for i := range t.GroupStateChanges {
			s := &t.GroupStateChanges[i]
			if int(s.Group) != g {
				continue
			}
			if last != nil {
				t.addDurationEvent(t.firstPIDs.group+int32(g), lifecycleThreadID, last.At, s.At, last.State,
					"rebalance", eventArg{name: "generation", value: int64(last.Generation)})
			}
			last = s
		}
		if last != nil {
			t.addDurationEvent(t.firstPIDs.group+int32(g), lifecycleThreadID, last.At, until, last.State, "rebalance",
				eventArg{name: "generation", value: int64(last.Generation)})
		}
	}
}

// traceConsumerPolls adds a trace event for each period in which a group member's application
// processes polled records.
func (t *tracer) traceConsumerPolls() {
	// For each member, firstPoll holds 1 + the index of its first unfinished poll, or 0 if there is none.
	firstPoll := make([]int, len(t.Members))
	records := make([]int64, len(t.Members))
	next := 0
	end := func(i int32, e eventlog.PollProcessingEnd) {
		if firstPoll[i] == 0 {
			return
		}
		pid, tid := t.memberThreadIDs(i, pollThreadOffset)
		t.addDurationEvent(pid, tid, t.Polls[firstPoll[i]-1].At, e.At, "processing", "process", eventArg{
			name: "records", value: records[i],
		})
		firstPoll[i] = 0
		records[i] = 0
	}
	for i := range t.PollProcessingEnds {
		e := t.PollProcessingEnds[i]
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
		end(int32(i), eventlog.PollProcessingEnd{At: t.EndTime})
	}
}
