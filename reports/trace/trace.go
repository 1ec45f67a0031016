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

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim/format"
)

// MaxEvents is the maximum number of events in a trace. That is about 300 MB, which a browser can
// still load.
const MaxEvents = 2_000_000

// A TooLargeError reports that a trace would exceed the limit on the number of events.
type TooLargeError struct{ EventCount, Limit int }

// Error describes the problem and suggests how to get a smaller trace.
func (e *TooLargeError) Error() string {
	return fmt.Sprintf("the trace would have %s events, but browsers cannot load more than %s; shorten the run, "+
		"as in --set duration=20s, or lower its rates",
		format.Number(float64(e.EventCount)), format.Number(float64(e.Limit)))
}

// An event is one event in the Trace Event Format.
type event struct {
	at       time.Duration
	duration time.Duration // length of a duration event (phase 'X'); unused for other event types
	// event type: 'X' duration, 'i' instant, 's' and 'f' ends of a flow arrow, 'b' and 'e' ends of an async span
	phase    byte
	pid, tid int32
	id       int64 // ID shared by the begin and end events of a flow arrow or of an asynchronous span
	name     string
	category string
	args     []eventArg
}

// An eventArg is a named value that the viewer shows with an event.
type eventArg struct {
	name  string
	text  string // text value of the argument; if empty, the numeric value is shown instead
	value int64
}

// minTraceEventDuration is the duration given to an instantaneous action such as a send, because trace
// viewers attach flow arrows only to events that have a duration.
const minTraceEventDuration = time.Microsecond

// A tracer converts an event log to trace events.
type tracer struct {
	*eventlog.Log
	events          []event
	firstPIDs       firstPIDByProcessKind
	lastFlowArrowID int64
}

// firstPIDByProcessKind holds the first trace process ID for each kind of process.
type firstPIDByProcessKind struct{ broker, controller, metadata, faults, producer, group int32 }

// Write writes the trace of an event log and returns the number of trace events. If there are more
// than MaxEvents, it writes nothing and returns a *TooLargeError.
func Write(w io.Writer, log *eventlog.Log) (events int, err error) {
	return writeWithLimit(w, log, MaxEvents)
}

// writeWithLimit is like Write but takes the maximum number of events as a parameter.
func writeWithLimit(w io.Writer, log *eventlog.Log, limit int) (events int, err error) {
	t := &tracer{Log: log}
	t.assignPIDs()
	t.traceServerEvents()
	t.traceClusterMetadata()
	for index := range t.Spec.Faults {
		t.addTraceEventsForFault(int32(index))
	}
	t.traceProducers()
	t.traceLogAppends()
	t.traceConsumerGroups()
	if n := len(t.events); n > limit {
		return n, &TooLargeError{n, limit}
	}
	t.sortEventsAndTrimOverlaps()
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
	t.firstPIDs.broker = allocate(int(t.BrokerCount))
	t.firstPIDs.controller = allocate(int(t.ControllerCount))
	t.firstPIDs.metadata = allocate(1)
	t.firstPIDs.faults = allocate(1)
	t.firstPIDs.producer = allocate(len(t.Producers))
	t.firstPIDs.group = allocate(len(t.Spec.Groups))
}

// Thread IDs within a trace process. The threads of partitions are numbered from
// firstPartitionThreadID.
const (
	lifecycleThreadID      = 1
	firstPartitionThreadID = 2
)

func partitionThreadID(p int32) int32 { return firstPartitionThreadID + p }

// controllersThreadID returns the trace thread ID of a cluster's controllers. Those of all clusters
// but the first follow the threads of the partitions.
func (t *tracer) controllersThreadID(cluster int32) int32 {
	if cluster == 0 {
		return lifecycleThreadID
	}
	return partitionThreadID(int32(len(t.Partitions))) + cluster - 1
}

// serverPID returns the trace process ID of a broker or controller.
func (t *tracer) serverPID(node int32) int32 { return t.firstPIDs.broker + node }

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

func (t *tracer) addDurationEvent(pid, tid int32, from, to time.Duration, name, category string, args ...eventArg) {
	t.add(event{
		at: from, duration: to - from, phase: 'X', pid: pid, tid: tid, name: name, category: category, args: args,
	})
}

func (t *tracer) addInstantEvent(pid, tid int32, at time.Duration, name, category string, args ...eventArg) {
	t.add(event{at: at, phase: 'i', pid: pid, tid: tid, name: name, category: category, args: args})
}

// A flowArrowEndpoint identifies the trace event at which a flow arrow starts or ends.
type flowArrowEndpoint struct {
	at       time.Duration
	pid, tid int32
}

// addFlowArrow adds an arrow between two trace events.
func (t *tracer) addFlowArrow(from, to flowArrowEndpoint, name string) {
	if from.at < 0 {
		return
	}
	t.lastFlowArrowID++
	t.add(event{
		at: from.at, phase: 's', pid: from.pid, tid: from.tid, id: t.lastFlowArrowID, name: name, category: name,
	})
	t.add(event{at: to.at, phase: 'f', pid: to.pid, tid: to.tid, id: t.lastFlowArrowID, name: name, category: name})
}

// sortEventsAndTrimOverlaps sorts the events by time and shortens any duration event that overlaps
// the next one on the same thread. Overlaps arise when an event is drawn longer than it really
// lasted.
func (t *tracer) sortEventsAndTrimOverlaps() {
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
