// Package trace writes the events of one replication as a Chrome trace, the JSON format that
// Perfetto (ui.perfetto.dev) and chrome://tracing load. Each broker is a process with one thread
// per partition. The cluster metadata, the scenario's faults, each producer and each consumer group
// are separate processes. Produce, fetch and replication requests are drawn as flows between them.
//
// The format is the JSON object form of the "Trace Event Format" (Google, 2016). Times are in
// microseconds since the scenario's time 0, with nanoseconds as decimals. Earlier events are
// omitted, but states that still hold at time 0 are shown.
package trace

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// MaxEvents is the maximum number of events in a trace. That is about 300 MB, which a browser can
// still load.
const MaxEvents = 2_000_000

// A TooLargeError reports that a trace would exceed the limit on the number of events.
type TooLargeError struct{ Events, Limit int }

// Error describes the problem and suggests how to get a smaller trace.
func (e *TooLargeError) Error() string {
	return fmt.Sprintf("the trace would have %s events, and more than %s no browser loads; make the run smaller, as in --set duration=20s, or lower its rates",
		result.FormatNumber(float64(e.Events)), result.FormatNumber(float64(e.Limit)))
}

// An event is one event in the Trace Event Format.
type event struct {
	at       time.Duration
	duration time.Duration // used by slices only
	phase    byte          // 'X' slice, 'i' instant, 's' and 'f' ends of a flow, 'b' and 'e' ends of an asynchronous span
	pid, tid int32
	id       int64 // identifies a flow or an asynchronous span
	name     string
	category string
	args     []arg
}

// An arg is a named value that the viewer shows with an event.
type arg struct {
	name  string
	text  string // shown instead of value if not empty
	value int64
}

// minSliceDuration is the duration with which an instantaneous event is drawn, because a flow must
// start and end in a slice.
const minSliceDuration = time.Microsecond

// A tracer converts an event log to trace events.
type tracer struct {
	*eventlog.Log
	events     []event
	pids       pidLayout
	lastFlowID int64
}

// pidLayout holds the first trace process ID for each kind of process.
type pidLayout struct{ broker, controller, metadata, faults, producer, group int32 }

// Write writes the trace of an event log and returns the number of trace events. If there are more
// than MaxEvents, it writes nothing and returns a *TooLargeError.
func Write(w io.Writer, s *eventlog.Log) (events int, err error) {
	return writeWithLimit(w, s, MaxEvents)
}

// writeWithLimit is like Write but takes the maximum number of events as a parameter.
func writeWithLimit(w io.Writer, s *eventlog.Log, limit int) (events int, err error) {
	t := &tracer{Log: s}
	t.assignPIDs()
	t.drawCluster()
	t.drawMetadata()
	t.drawFaults()
	t.drawProducers()
	t.drawReplication()
	t.drawGroups()
	if n := len(t.events); n > limit {
		return n, &TooLargeError{n, limit}
	}
	t.sortAndTrim()
	return len(t.events), t.writeJSON(w)
}

// assignPIDs assigns the trace process IDs. They start at 1 because some viewers hide process 0.
func (t *tracer) assignPIDs() {
	next := int32(1)
	allocate := func(n int) int32 {
		first := next
		next += int32(n)
		return first
	}
	t.pids.broker = allocate(int(t.BrokerCount))
	t.pids.controller = allocate(int(t.ControllerCount))
	t.pids.metadata = allocate(1)
	t.pids.faults = allocate(1)
	t.pids.producer = allocate(len(t.Producers))
	t.pids.group = allocate(len(t.Spec.Groups))
}

// Thread IDs within a trace process. The threads of partitions are numbered from
// firstPartitionThread.
const (
	lifecycleThread      = 1
	firstPartitionThread = 2
)

// partitionThread returns the trace thread ID of partition p.
func partitionThread(p int32) int32 { return firstPartitionThread + p }

// serverPID returns the trace process ID of a broker or controller.
func (t *tracer) serverPID(node int32) int32 { return t.pids.broker + node }

func (t *tracer) add(e event) {
	if e.at < 0 {
		if e.phase != 'X' || e.at+e.duration <= 0 {
			return
		}
		e.duration += e.at
		e.at = 0
	}
	t.events = append(t.events, e)
}

// addSlice adds an event that lasts from one time to another.
func (t *tracer) addSlice(pid, tid int32, from, to time.Duration, name, category string, args ...arg) {
	t.add(event{at: from, duration: to - from, phase: 'X', pid: pid, tid: tid, name: name, category: category, args: args})
}

// addInstant adds an event without a duration.
func (t *tracer) addInstant(pid, tid int32, at time.Duration, name, category string, args ...arg) {
	t.add(event{at: at, phase: 'i', pid: pid, tid: tid, name: name, category: category, args: args})
}

// A flowEndpoint identifies the slice in which a flow starts or ends.
type flowEndpoint struct {
	at       time.Duration
	pid, tid int32
}

// addFlow adds an arrow between two slices.
func (t *tracer) addFlow(from, to flowEndpoint, name string) {
	if from.at < 0 {
		return
	}
	t.lastFlowID++
	t.add(event{at: from.at, phase: 's', pid: from.pid, tid: from.tid, id: t.lastFlowID, name: name, category: name})
	t.add(event{at: to.at, phase: 'f', pid: to.pid, tid: to.tid, id: t.lastFlowID, name: name, category: name})
}

// sortAndTrim sorts the events by time and shortens any slice that overlaps the next slice on the
// same thread. Overlaps arise when a slice is drawn longer than it really lasted.
func (t *tracer) sortAndTrim() {
	slices.SortStableFunc(t.events, func(a, b event) int {
		return cmp.Compare(a.at, b.at)
	})
	type thread struct{ pid, tid int32 }
	last := map[thread]int{}
	for i := range t.events {
		e := &t.events[i]
		if e.phase != 'X' {
			continue
		}
		key := thread{e.pid, e.tid}
		if k, ok := last[key]; ok {
			if previous := &t.events[k]; previous.at+previous.duration > e.at {
				previous.duration = e.at - previous.at
			}
		}
		last[key] = i
	}
}
