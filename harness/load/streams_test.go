package load

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/harness/journal"
)

const streamsClients = `producers:
  - {name: playback, topic: events, instances: 3, rate: 200/s, record_size: 300 B, sessions: {length: 1 s, every: 100 ms}}
consumers:
  - {group: history, topics: [events], members: 1, framework: streams, processing: {time: 1 ms}, windows: {size: 2 s, grace: 500 ms}, deduplicate: true}
  - {group: plain, topics: [events], members: 1, processing: {time: 1 ms}, windows: {session: 3 s}}
`

// TestStreamsRunsWithSimulatedSettings checks the settings whose defaults differ between Kafka
// Streams and a plain consumer.
func TestStreamsRunsWithSimulatedSettings(t *testing.T) {
	t.Parallel()
	spec := specWithClients(t, streamsClients)
	start := time.Unix(1_700_000_000, 0)
	for index, want := range []struct {
		windows  javaWindowsConfig
		settings map[string]string
	}{
		{
			javaWindowsConfig{
				SizeMillis: 2000, GraceMillis: 500, Deduplicate: true, ScenarioStartNanos: start.UnixNano(),
			},
			map[string]string{
				"application.id":      "history",
				"commit.interval.ms":  "30000",
				"max.poll.records":    "1000",
				"auto.offset.reset":   "earliest",
				assignmentStrategyKey: "",
			},
		},
		{
			javaWindowsConfig{GapMillis: 3000, ScenarioStartNanos: start.UnixNano(), LeavesGroup: true},
			map[string]string{
				"application.id":     "plain",
				"commit.interval.ms": "5000",
				"max.poll.records":   "500",
				"auto.offset.reset":  "latest",
			},
		},
	} {
		plan := ClientProcessConfig{
			Spec:    spec,
			Role:    journal.RoleConsumer,
			Index:   index,
			Member:  1,
			Zero:    start,
			Journal: filepath.Join(t.TempDir(), "journal"),
		}
		config, err := plan.newContainerClientConfig()
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(&want.windows, config.Windows); diff != "" {
			t.Error(diff)
		}
		for name, value := range want.settings {
			if got := config.PropertiesPerClient[0][name]; got != value {
				t.Errorf("group %d has %s=%q, want %q", index, name, got, value)
			}
		}
	}
}

// TestScheduledKeysFormSessionsAcrossInstances checks that the records of a key are at least
// sessions.every apart, whichever instances send them.
func TestScheduledKeysFormSessionsAcrossInstances(t *testing.T) {
	t.Parallel()
	spec := specWithClients(t, streamsClients)
	timesByKey := map[string][]time.Duration{}
	records := 0
	for _, s := range newRecordSchedules(spec, 0, 1) {
		for r, more := s.next(); more; r, more = s.next() {
			timesByKey[string(r.key)] = append(timesByKey[string(r.key)], r.dueAt)
			records++
		}
	}
	if len(timesByKey) >= records {
		t.Fatalf("%d records have %d keys, so no session has two events", records, len(timesByKey))
	}
	for key, times := range timesByKey {
		slices.Sort(times)
		for i := 1; i < len(times); i++ {
			if gap := times[i] - times[i-1]; gap < spec.Producers[0].Sessions.Every {
				t.Fatalf("two events of session %q are only %s apart", key, gap)
			}
		}
	}
}
