package trace

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"
)

// writeJSON writes the names of all processes and threads, followed by the events.
func (t *tracer) writeJSON(out io.Writer) error {
	w := bufio.NewWriterSize(out, 1<<16)
	// Write errors can be ignored here because bufio.Writer returns the first one from Flush.
	_, _ = w.WriteString(`{"displayTimeUnit":"ms","otherData":{"scenario":` + quoteJSON(t.Spec.Name) +
		`,"spec_sha256":` + quoteJSON(t.Spec.SHA256) + `,"seed":"` + strconv.FormatUint(t.Spec.Seed, 10) +
		`","replication":"` + strconv.Itoa(t.RunIndex+1) + `"},"traceEvents":[`)
	line := t.appendProcessAndThreadNames(nil)
	for i := range t.events {
		if len(line) > 0 || i > 0 {
			line = append(line, ',', '\n')
		}
		line = t.events[i].appendJSON(line)
		_, _ = w.Write(line)
		line = line[:0]
	}
	_, _ = w.Write(line)
	_, _ = w.WriteString("]}\n")
	return w.Flush()
}

func quoteJSON(s string) string {
	text, err := json.Marshal(s)
	if err != nil {
		panic("trace: " + err.Error()) // This panic is unreachable, because marshaling a string cannot fail.
	}
	return string(text)
}

func (e *event) appendJSON(line []byte) []byte {
	line = append(line, `{"ph":"`...)
	line = append(line, e.phase)
	line = append(line, `","ts":`...)
	line = appendMicros(line, e.at)
	line = append(line, `,"pid":`...)
	line = strconv.AppendInt(line, int64(e.pid), 10)
	line = append(line, `,"tid":`...)
	line = strconv.AppendInt(line, int64(e.tid), 10)
	line = append(line, `,"cat":`...)
	line = append(line, quoteJSON(e.category)...)
	line = append(line, `,"name":`...)
	line = append(line, quoteJSON(e.name)...)
	switch e.phase {
	case 'X':
		line = append(line, `,"dur":`...)
		line = appendMicros(line, e.duration)
	case 'i':
		line = append(line, `,"s":"t"`...)
	case 's', 'f', 'b', 'e':
		line = append(line, `,"id":`...)
		line = strconv.AppendInt(line, e.id, 10)
		if e.phase == 'f' {
			line = append(line, `,"bp":"e"`...)
		}
	}
	if len(e.args) > 0 {
		line = append(line, `,"args":{`...)
		for i := range e.args {
			if i > 0 {
				line = append(line, ',')
			}
			line = e.args[i].appendJSON(line)
		}
		line = append(line, '}')
	}
	return append(line, '}')
}

func (a *eventArg) appendJSON(line []byte) []byte {
	line = append(line, quoteJSON(a.name)...)
	line = append(line, ':')
	if a.text != "" {
		return append(line, quoteJSON(a.text)...)
	}
	return strconv.AppendInt(line, a.value, 10)
}

// appendMicros appends a duration in microseconds, with nanoseconds as decimals.
func appendMicros(line []byte, d time.Duration) []byte {
	line = strconv.AppendInt(line, int64(d/time.Microsecond), 10)
	if ns := int64(d % time.Microsecond); ns != 0 {
		line = append(line, '.', byte('0'+ns/100), byte('0'+ns/10%10), byte('0'+ns%10))
	}
	return line
}

// appendProcessAndThreadNames appends the metadata events that give a display name to every process
// and thread used in the trace.
func (t *tracer) appendProcessAndThreadNames(line []byte) []byte {
	type thread struct{ pid, tid int32 }
	var used []thread
	seen := map[thread]bool{}
	for i := range t.events {
		if k := (thread{t.events[i].pid, t.events[i].tid}); !seen[k] {
			seen[k] = true
			used = append(used, k)
		}
	}
	slices.SortFunc(used, func(a, b thread) int { return cmp.Or(cmp.Compare(a.pid, b.pid), cmp.Compare(a.tid, b.tid)) })
	comma := func() {
		if len(line) > 0 {
			line = append(line, ',', '\n')
		}
	}
	last := int32(-1)
	for _, k := range used {
		if k.pid != last {
			last = k.pid
			comma()
			line = fmt.Appendf(line, `{"ph":"M","pid":%d,"tid":0,"name":"process_name","args":{"name":%s}}`,
				k.pid, quoteJSON(t.processName(k.pid)))
			comma()
			line = fmt.Appendf(line, `{"ph":"M","pid":%d,"tid":0,"name":"process_sort_index","args":{"sort_index":%d}}`,
				k.pid, k.pid)
		}
		comma()
		line = fmt.Appendf(line, `{"ph":"M","pid":%d,"tid":%d,"name":"thread_name","args":{"name":%s}}`,
			k.pid, k.tid, quoteJSON(t.threadName(k.pid, k.tid)))
	}
	return line
}

func (t *tracer) processName(pid int32) string {
	switch {
	case pid < t.firstPIDs.metadata:
		return t.NodeName(pid - t.firstPIDs.broker)
	case pid == t.firstPIDs.metadata:
		return "metadata"
	case pid == t.firstPIDs.faults:
		return "faults"
	case pid < t.firstPIDs.group:
		return t.ProducerName(pid - t.firstPIDs.producer)
	default:
		g := &t.Spec.Groups[pid-t.firstPIDs.group] // A group that fails over has a process in each cluster.
		return t.NameInCluster("group "+g.Name, g.Cluster)
	}
}

// threadName returns the display name of a thread in a trace process.
func (t *tracer) threadName(pid, tid int32) string {
	switch {
	case pid == t.firstPIDs.faults && t.IsSample:
		return "stand-in fault: " + t.Spec.Faults[tid-1].Kind.String()
	case pid == t.firstPIDs.faults:
		f := &t.Spec.Faults[tid-1]
		return fmt.Sprintf("fault %d: %s", tid, f.Kind)
	case pid >= t.firstPIDs.group:
		if tid == lifecycleThreadID {
			return "coordinator"
		}
		member := fmt.Sprintf("member %d", (tid-firstPartitionThreadID)/threadsPerMember+1)
		if (tid-firstPartitionThreadID)%threadsPerMember == fetchThreadOffset {
			return member + ": client"
		}
		return member + ": application"
	case tid == lifecycleThreadID && pid == t.firstPIDs.metadata:
		return t.NameInCluster("controllers", 0)
	case tid >= t.controllersThreadID(1):
		return t.NameInCluster("controllers", int(tid-t.controllersThreadID(1))+1)
	case tid == lifecycleThreadID:
		return "process"
	default:
		return t.Partitions[tid-firstPartitionThreadID].Name
	}
}
