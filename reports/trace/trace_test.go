package trace

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A decodedEvent is a trace event as a viewer parses it.
type decodedEvent struct {
	Phase            string         `json:"ph"`
	TimestampMicros  *float64       `json:"ts"`
	DurationMicros   float64        `json:"dur"`
	PID              int            `json:"pid"`
	TID              int            `json:"tid"`
	ID               int64          `json:"id"`
	Name             string         `json:"name"`
	Category         string         `json:"cat"`
	FlowBindingPoint string         `json:"bp"`
	Args             map[string]any `json:"args"`
}

// recordScenarioEvents runs the first replication of a built-in scenario and returns its event log.
func recordScenarioEvents(t *testing.T, name string, sets ...string) *eventlog.Log {
	t.Helper()
	e, found := scenarios.ByName(name)
	if !found {
		t.Fatalf("no scenario %s", name)
	}
	overrides := make([]scenario.Override, 0, len(sets))
	for _, set := range sets {
		o, err := parse.OverrideFlag(set)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, o)
	}
	spec, problems := parse.Scenario(e.Name, e.Source, parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	log, _, err := models.RecordEventLog(t.Context(), spec, models.Options{}, 0)
	if err != nil {
		t.Fatal(err)
	}
	return log
}

// writeAndDecodeTrace writes the trace of an event log and parses it as a viewer would.
func writeAndDecodeTrace(t *testing.T, s *eventlog.Log) []decodedEvent {
	t.Helper()
	var text bytes.Buffer
	n, err := Write(&text, s)
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		TraceEvents []decodedEvent `json:"traceEvents"`
	}
	if err := json.Unmarshal(text.Bytes(), &file); err != nil {
		t.Fatalf("no JSON: %v", err)
	}
	events := 0
	for i := range file.TraceEvents {
		if file.TraceEvents[i].Phase != "M" {
			events++
		}
	}
	if events != n || n == 0 {
		t.Errorf("Write told of %d events, and there are %d", n, events)
	}
	t.Logf("%s: %d events, %d bytes", s.Spec.Name, n, text.Len())
	return file.TraceEvents
}

// TestTraceIsWellFormed checks the requirements of trace viewers, using scenarios with many kinds
// of faults and clients. Processes and threads have names, timestamps never decrease, and duration
// events on a thread do not overlap. Each flow arrow has one start and one later end, both within
// duration events, and every asynchronous span ends.
func TestTraceIsWellFormed(t *testing.T) {
	for _, name := range effort.Cases(2, []string{
		"unclean-election-elr-on",
		"publish-buffer-full",
		"member-leaves-cooperative",
		"combined-leader-kill",
		"leader-pause-15s",
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			events := writeAndDecodeTrace(t, recordScenarioEvents(t, name))
			checkNamesAndTimeOrder(t, events)
			checkDurationEvents(t, events)
			checkBeginEndPairs(t, events, "s", "f")
			checkBeginEndPairs(t, events, "b", "e")
		})
	}
}

type thread struct{ pid, tid int }

// checkNamesAndTimeOrder checks that every process and thread is named before its first event, and that
// timestamps never decrease.
func checkNamesAndTimeOrder(t *testing.T, events []decodedEvent) {
	t.Helper()
	processes := map[int]string{}
	threads := map[thread]string{}
	last := 0.0
	for i := range events {
		e := &events[i]
		if e.Phase == "M" {
			name, _ := e.Args["name"].(string)
			switch e.Name {
			case "process_name":
				processes[e.PID] = name
			case "thread_name":
				threads[thread{e.PID, e.TID}] = name
			}
			continue
		}
		if processes[e.PID] == "" || threads[thread{e.PID, e.TID}] == "" {
			t.Fatalf("event %d (%s) is of process %d and thread %d, which have no name", i, e.Name, e.PID, e.TID)
		}
		if e.TimestampMicros == nil || !(*e.TimestampMicros >= last) || e.Name == "" || e.Category == "" {
			t.Fatalf("event %d is %+v, after one at %f", i, e, last)
		}
		last = *e.TimestampMicros
	}
	all := make([]string, 0, len(processes))
	for _, name := range processes {
		all = append(all, name)
	}
	for _, want := range []string{"broker 1", "metadata", "faults"} {
		if !strings.Contains(strings.Join(all, ","), want) {
			t.Errorf("no process is called %s: %q", want, all)
		}
	}
}

// checkDurationEvents checks that duration events on a thread do not overlap, and that each end of
// a flow arrow lies within such an event. It allows one nanosecond for floating-point rounding.
func checkDurationEvents(t *testing.T, events []decodedEvent) {
	t.Helper()
	const ns = 0.0011
	end := map[thread]float64{}
	for i := range events {
		e := &events[i]
		key := thread{e.PID, e.TID}
		if e.Phase == "X" {
			if !(*e.TimestampMicros >= end[key]-ns) || !(e.DurationMicros >= 0) {
				t.Fatalf("slice %s at %f begins before the last one of its thread ends, at %f",
					e.Name, *e.TimestampMicros, end[key])
			}
			end[key] = *e.TimestampMicros + e.DurationMicros
		}
	}
	begins := map[thread][]*decodedEvent{}
	for i := range events {
		if e := &events[i]; e.Phase == "X" {
			begins[thread{e.PID, e.TID}] = append(begins[thread{e.PID, e.TID}], e)
		}
	}
	next := map[thread]int{}
	for i := range events {
		e := &events[i]
		if e.Phase != "s" && e.Phase != "f" {
			continue
		}
		key := thread{e.PID, e.TID}
		list := begins[key]
		n := next[key]
		for n+1 < len(list) && *list[n+1].TimestampMicros <= *e.TimestampMicros {
			n++
		}
		next[key] = n
		if len(list) == 0 || !(*list[n].TimestampMicros <= *e.TimestampMicros) ||
			!(*list[n].TimestampMicros+list[n].DurationMicros >= *e.TimestampMicros-ns) {
			t.Fatalf("the end of flow %d at %f is in no slice", e.ID, *e.TimestampMicros)
		}
	}
}

// checkBeginEndPairs checks that each event ID has exactly one begin event, followed by exactly one
// end event. first and second are the trace phases of the begin and end events.
func checkBeginEndPairs(t *testing.T, events []decodedEvent, first, second string) {
	t.Helper()
	type pair struct{ begins, ends int }
	type key struct {
		category string
		id       int64
	}
	pairs := map[key]pair{}
	for i := range events {
		e := &events[i]
		k := key{e.Category, e.ID}
		p := pairs[k]
		switch e.Phase {
		case first:
			p.begins++
		case second:
			if p.begins == 0 {
				t.Fatalf("%s %d ends at %f and has not begun", e.Category, e.ID, *e.TimestampMicros)
			}
			p.ends++
		default:
			continue
		}
		pairs[k] = p
	}
	if len(pairs) == 0 {
		t.Errorf("there are no pairs of %s and %s", first, second)
	}
	for k, p := range pairs {
		if p.begins != 1 || p.ends != 1 {
			t.Errorf("%s %d begins %d times and ends %d times", k.category, k.id, p.begins, p.ends)
		}
	}
}

// TestTraceShowsLeaderCrashAndRecovery checks that a leader crash and each of its consequences
// appear exactly once in the trace. It also checks that each append of produced records has one
// flow arrow from its producer.
func TestTraceShowsLeaderCrashAndRecovery(t *testing.T) {
	messages := golden.NewMessages(t)
	s := recordScenarioEvents(t, "leader-crash-acks-1")
	seen := map[string]int{}
	elections := 0
	var lifecycle []string
	for _, e := range writeAndDecodeTrace(t, s) {
		seen[e.Phase+" "+e.Name]++
		switch e.Category {
		case "election":
			elections++
		case "fencing", "life":
			lifecycle = append(lifecycle, e.Phase+" "+e.Name)
		}
	}
	for _, c := range []struct {
		event string
		want  int
	}{
		{"X broker_crash", 1},
		{"i broker_crash", 1},
		{"s produce", countProduceAppends(s)},
		{"X append", countAppendsAfterStart(s)},
	} {
		if seen[c.event] != c.want {
			t.Errorf("%d events %q, want %d", seen[c.event], c.event, c.want)
		}
	}
	messages.Check(t, "the crashed broker", strings.Join(lifecycle, "\n"))
	want := 0
	for i := range s.PartitionChanges {
		if e := &s.PartitionChanges[i]; e.ElectionKind != eventlog.NoElection {
			want++
		}
	}
	if elections != want || want < 4 {
		t.Errorf("%d elections, want the story's %d, and 4 or more", elections, want)
	}
}

// countProduceAppends returns the number of appends that came from produce requests rather than
// offset commits.
func countProduceAppends(s *eventlog.Log) int {
	n := 0
	for i := range s.LeaderAppends {
		if s.Batches[s.LeaderAppends[i].Batch].FirstRecordID >= 0 {
			n++
		}
	}
	return n
}

// countAppendsAfterStart returns the number of appends that are visible in the trace, which starts
// at the scenario's time 0.
func countAppendsAfterStart(s *eventlog.Log) int {
	n := 0
	for i := range s.LeaderAppends {
		if s.LeaderAppends[i].At+minTraceEventDuration > 0 {
			n++
		}
	}
	return n
}

func TestOversizedTraceIsRejectedWithAdvice(t *testing.T) {
	s := recordScenarioEvents(t, "leader-crash-acks-1", "duration=16 s", "warmup=1 s", "drain=5 s")
	var text bytes.Buffer
	n, err := writeWithLimit(&text, s, 1000)
	var tooLarge *TooLargeError
	if !errors.As(err, &tooLarge) || tooLarge.EventCount != n || n <= 1000 || text.Len() > 0 {
		t.Fatalf("%d events, %d bytes, %v", n, text.Len(), err)
	}
	if message := err.Error(); !strings.Contains(message, "1,000") || !strings.Contains(message, "--set duration") {
		t.Errorf("it says %q", message)
	}
}

func TestGroupThatFailsOverHasProcessInEachCluster(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("failover.yaml", []byte(`
scenario: failover
duration: 12 s
runs: 2
clusters: {east: {brokers: 3}, west: {brokers: 3}}
topics:
  - {name: t, cluster: east, partitions: 1, replication_factor: 3}
  - {name: t, cluster: west, partitions: 1, replication_factor: 3}
producers: [{name: app, topic: t, cluster: east, rate: 5/s, record_size: 100 B, standby: {topic: t, after: 5 s}}]
consumers:
  - {group: ledger, cluster: east, topics: [t], members: 1, processing: 1 ms}
  - {group: mm2, cluster: east, topics: [t], framework: connect, members: 1, processing: 0.05 ms, forward: {topic: t, cluster: west}}
faults:
  - {at: 4 s, kind: group_switch, target: members of ledger, offsets: earliest, duration: 1 s}
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	log, _, err := models.RecordEventLog(t.Context(), spec, models.Options{Plane: "batch"}, 0)
	if err != nil {
		t.Fatal(err)
	}
	events := writeAndDecodeTrace(t, log)
	counts := map[any]int{}
	checkNamesAndTimeOrder(t, events)
	for i := range events {
		if events[i].Name == "process_name" {
			counts[events[i].Args["name"]]++
		}
	}
	for _, name := range []string{"group ledger in east", "group ledger in west", "broker 1 in west"} {
		if counts[name] != 1 {
			t.Errorf("want one process named %q, got %v", name, counts)
		}
	}
}
