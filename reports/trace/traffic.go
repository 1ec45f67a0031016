package trace

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// drawProducers draws, for each producer instance, its sends and responses by partition, each batch
// from its first send to its completion, and its dropped records.
func (t *tracer) drawProducers() {
	begun := make([]bool, len(t.Batches))
	for i := range t.Sends {
		s := &t.Sends[i]
		b := &t.Batches[s.Batch]
		pid := t.pids.producer + s.Producer
		if !begun[s.Batch] {
			begun[s.Batch] = true
			t.add(event{
				at: s.At, phase: 'b', pid: pid, tid: partitionThread(b.Partition), id: int64(s.Batch), name: "batch", category: "batch",
				args: []arg{{name: "partition", text: t.Partitions[b.Partition].Name}, {name: "records", value: int64(b.Count)}, {name: "bytes", value: int64(b.Bytes)}},
			})
		}
		t.addSlice(pid, partitionThread(b.Partition), s.At, s.At+minSliceDuration, fmt.Sprintf("send to broker %d", s.Broker+1), "produce",
			arg{name: "batch", value: int64(s.Batch)}, arg{name: "records", value: int64(b.Count)})
	}
	for i := range t.ProduceResponses {
		a := &t.ProduceResponses[i]
		name := a.Error
		if name == "" {
			name = "acknowledged"
		}
		t.addSlice(t.pids.producer+a.Producer, partitionThread(t.Batches[a.Batch].Partition), a.At, a.At+minSliceDuration, name, "produce", arg{name: "batch", value: int64(a.Batch)})
	}
	for i := range t.BatchCompletions {
		e := &t.BatchCompletions[i]
		b := &t.Batches[e.Batch]
		if begun[e.Batch] {
			begun[e.Batch] = false
			t.add(event{at: e.At, phase: 'e', pid: t.pids.producer + b.Producer, tid: partitionThread(b.Partition), id: int64(e.Batch), name: "batch", category: "batch"})
		}
		if e.Outcome != eventlog.Acked {
			t.addInstant(t.pids.producer+b.Producer, partitionThread(b.Partition), e.At, "batch given up", "loss", arg{name: "batch", value: int64(e.Batch)}, arg{name: "records", value: int64(b.Count)})
		}
	}
	for id, open := range begun {
		if open {
			b := &t.Batches[id]
			t.add(event{at: t.End, phase: 'e', pid: t.pids.producer + b.Producer, tid: partitionThread(b.Partition), id: int64(id), name: "batch", category: "batch"})
		}
	}
	for i := range t.Disconnects {
		d := &t.Disconnects[i]
		t.addInstant(t.pids.producer+d.Producer, lifecycleThread, d.At, fmt.Sprintf("connection to broker %d closed", d.Broker+1), "produce")
	}
	for i := range t.Drops {
		d := &t.Drops[i]
		t.addInstant(t.pids.producer+d.Producer, lifecycleThread, d.At, "record dropped", "loss", arg{name: "buffered records", value: int64(d.BufferedRecords)})
	}
	t.drawClientLifecycles(len(t.Producers), t.ProducerNode(0), func(i int32) (pid, tid int32) { return t.pids.producer + i, lifecycleThread })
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
		t.addInstant(pid, tid, l.At, name, "life")
	}
}

// drawReplication draws the appends of leaders and followers, with flows for the produce and
// replication requests.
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
		here := flowEndpoint{a.At, t.serverPID(a.Broker), partitionThread(a.Partition)}
		t.addSlice(here.pid, here.tid, a.At, a.At+minSliceDuration, "append", "produce",
			arg{name: "offset", value: a.BaseOffset}, arg{name: "records", value: int64(b.Count)}, arg{name: "batch", value: int64(a.Batch)})
		if n := lastSend[a.Batch]; n > 0 {
			s := &t.Sends[n-1]
			t.addFlow(flowEndpoint{s.At, t.pids.producer + s.Producer, partitionThread(b.Partition)}, here, "produce")
		}
		logs[a.Partition] = append(logs[a.Partition], here)
		baseOffsets[a.Partition] = append(baseOffsets[a.Partition], a.BaseOffset)
	}
	for ; nextFollowerAppend < len(t.FollowerAppends); nextFollowerAppend++ {
		t.drawFollowerAppend(&t.FollowerAppends[nextFollowerAppend], logs, baseOffsets)
	}
}

// drawFollowerAppend draws a follower's append, with a flow from the last leader append that it
// contains.
func (t *tracer) drawFollowerAppend(k *eventlog.FollowerAppend, logs [][]flowEndpoint, baseOffsets [][]int64) {
	here := flowEndpoint{k.At, t.serverPID(k.Broker), partitionThread(k.Partition)}
	t.addSlice(here.pid, here.tid, k.At, k.At+minSliceDuration, fmt.Sprintf("copy from broker %d", k.Leader+1), "replicate",
		arg{name: "offset", value: k.BaseOffset}, arg{name: "records", value: k.EndOffset - k.BaseOffset})
	if from, found := lastAppendBelow(logs[k.Partition], baseOffsets[k.Partition], k.EndOffset, t.serverPID(k.Leader)); found {
		t.addFlow(from, here, "replicate")
	}
}

// maxAppendsSearched limits how many recent appends are searched for the source of a flow.
const maxAppendsSearched = 64

// lastAppendBelow returns the most recent append on the broker with the given pid whose base offset
// is less than below.
func lastAppendBelow(log []flowEndpoint, bases []int64, below int64, pid int32) (flowEndpoint, bool) {
	for i := len(log) - 1; i >= 0 && i >= len(log)-maxAppendsSearched; i-- {
		if bases[i] < below && log[i].pid == pid {
			return log[i], true
		}
	}
	return flowEndpoint{}, false
}

// drawGroups draws each consumer group's states and its members' fetches, polls, commits and
// assignments.
func (t *tracer) drawGroups() {
	t.drawGroupStates()
	logs := make([][]flowEndpoint, len(t.Partitions))
	bases := make([][]int64, len(t.Partitions))
	next := 0
	for i := range t.Fetches {
		f := &t.Fetches[i]
		for next < len(t.Appends) && t.Appends[next].At < f.At {
			a := &t.Appends[next]
			logs[a.Partition] = append(logs[a.Partition], flowEndpoint{a.At, t.serverPID(a.Broker), partitionThread(a.Partition)})
			bases[a.Partition] = append(bases[a.Partition], a.BaseOffset)
			next++
		}
		pid, tid := t.memberThread(f.Member, fetchThread)
		t.addSlice(pid, tid, f.At, f.At+minSliceDuration, "fetched "+t.Partitions[f.Partition].Name, "fetch",
			arg{name: "offset", value: f.From}, arg{name: "records", value: f.To - f.From}, arg{name: "broker", value: int64(f.Broker) + 1})
		if from, found := lastAppendBelow(logs[f.Partition], bases[f.Partition], f.To, t.serverPID(f.Broker)); found {
			t.addFlow(from, flowEndpoint{f.At, pid, tid}, "fetch")
		}
	}
	t.drawPolls()
	for i := range t.Commits {
		c := &t.Commits[i]
		pid, tid := t.memberThread(c.Member, fetchThread)
		name := "committed"
		if c.Error != "" {
			name = "commit failed: " + c.Error
		}
		t.addInstant(pid, tid, c.At, name, "commit", arg{name: "partition", text: t.Partitions[c.Partition].Name}, arg{name: "offset", value: c.Offset})
	}
	for i := range t.OwnershipChanges {
		o := &t.OwnershipChanges[i]
		pid, tid := t.memberThread(o.Member, fetchThread)
		name := "gives up "
		if o.Owns {
			name = "is assigned "
		}
		t.addInstant(pid, tid, o.At, name+t.Partitions[o.Partition].Name, "rebalance")
	}
	t.drawClientLifecycles(len(t.Members), t.MemberNode(0), func(i int32) (pid, tid int32) { return t.memberThread(i, pollThread) })
}

// Offsets of a member's threads within its group's trace process.
const (
	fetchThread = iota
	pollThread
	threadsPerMember
)

// memberThread returns the process and thread ID for the fetchThread or pollThread of member i.
func (t *tracer) memberThread(i, offset int32) (pid, tid int32) {
	m := &t.Members[i]
	return t.pids.group + m.Group, firstPartitionThread + m.Number*threadsPerMember + offset
}

// drawGroupStates draws the coordinator states of each consumer group.
func (t *tracer) drawGroupStates() {
	for g := range t.Spec.Groups {
		var last *eventlog.GroupState
		until := t.End
		for i := range t.Groups {
			s := &t.Groups[i]
			if int(s.Group) != g {
				continue
			}
			if last != nil {
				t.addSlice(t.pids.group+int32(g), lifecycleThread, last.At, s.At, last.State, "rebalance", arg{name: "generation", value: int64(last.Generation)})
			}
			last = s
		}
		if last != nil {
			t.addSlice(t.pids.group+int32(g), lifecycleThread, last.At, until, last.State, "rebalance", arg{name: "generation", value: int64(last.Generation)})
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
		pid, tid := t.memberThread(i, pollThread)
		t.addSlice(pid, tid, t.Polls[firstPoll[i]-1].At, e.At, "at work", "process", arg{name: "records", value: records[i]})
		firstPoll[i], records[i] = 0, 0
	}
	for i := range t.PollEnds {
		e := t.PollEnds[i]
		for next < len(t.Polls) && t.Polls[next].At < e.At {
			p := &t.Polls[next]
			if firstPoll[p.Member] == 0 {
				firstPoll[p.Member] = next + 1
			}
			records[p.Member] += p.To - p.From
			next++
		}
		end(e.Member, e)
	}
	for i := range t.Members {
		end(int32(i), eventlog.PollEnd{At: t.End})
	}
}
