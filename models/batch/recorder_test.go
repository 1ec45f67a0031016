package batch

import (
	"errors"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// runWithAndWithoutRecorder performs the same simulation run twice. It returns the result without
// event logging, the result with event logging, and the event log.
func runWithAndWithoutRecorder(
	t *testing.T,
	spec *scenario.Spec,
	number int,
) (plain, recorded result.Replication, eventLog *eventlog.Log) {
	t.Helper()
	model, err := New(spec)
	if err != nil {
		t.Fatal(err)
	}
	runner := model.NewRunner()
	recorded, eventLog, err = runner.Record(t.Context(), number)
	if err != nil {
		t.Fatal(err)
	}
	// Use the same runner again, which also tests that it can reuse the first run's memory.
	plain, err = runner.Run(t.Context(), number)
	if err != nil {
		t.Fatal(err)
	}
	return plain, recorded, eventLog
}

// TestRecordingDoesNotChangeResults checks that a run with event logging has the same events and
// results as one without, for every kind of client and fault. It also checks that the event log
// agrees with the run's record counts.
func TestRecordingDoesNotChangeResults(t *testing.T) {
	var specs []*scenario.Spec
	names := []string{"unclean-election-elr-off", "leader-crash-acks-1", "leader-pause-15s", "consumer-crash-eager"}
	for _, name := range effort.Cases(1, names) {
		e, found := scenarios.ByName(name)
		if !found {
			t.Fatalf("no scenario %s", name)
		}
		specs = append(specs, mustParse(t, string(e.Source)))
	}
	for _, seed := range effort.Seeds(t, effort.Counts{First: 1, Quick: 1, Long: 4}) {
		text := generateRandomScenario(uint64(seed))
		specs = append(specs, mustParse(t, text))
	}
	for _, spec := range specs {
		t.Run(spec.Name, func(t *testing.T) {
			t.Parallel()
			plain, recorded, eventLog := runWithAndWithoutRecorder(t, spec, 0)
			if plain.Fingerprint != recorded.Fingerprint {
				t.Errorf("fingerprints %x and %x", plain.Fingerprint, recorded.Fingerprint)
			}
			if a, b := formatResultAsLines(plain), formatResultAsLines(recorded); !slices.Equal(a, b) {
				t.Error("the results differ")
			}
			checkEventLog(t, recorded, eventLog)
		})
	}
}

// checkEventLog compares an event log with the metrics of the same simulation run.
func checkEventLog(t *testing.T, rep result.Replication, eventLog *eventlog.Log) {
	t.Helper()
	o := runResult{t, rep}
	ends := map[eventlog.RecordOutcome]int{}
	for i := range eventLog.Records {
		// Skip forwarded copies, because the run's metrics count only the original record.
		if r := &eventLog.Records[i]; !eventLog.Producers[r.Producer].IsForwarder {
			ends[r.Outcome] += int(r.Count)
		}
	}
	for _, e := range append(slices.Clip(eventlog.LossOutcomes), eventlog.Delivered, eventlog.InFlight) {
		if want := int(o.metricValue(e.MetricName())); ends[e] != want {
			t.Errorf("the story has %d records that ended as %s, the ledger %d", ends[e], e.MetricName(), want)
		}
	}
	duplicates := 0
	for i := range eventLog.ProcessedRecords {
		if eventLog.ProcessedRecords[i].IsDuplicate {
			duplicates += int(eventLog.ProcessedRecords[i].Count)
		}
	}
	if want := int(o.metricValue("records.duplicated.consumed")); duplicates != want {
		t.Errorf("the story has %d records processed again, the ledger %d", duplicates, want)
	}
	fences, want := len(eventLog.Fencings), int(o.metricValue("fencings"))
	if fences != want {
		t.Errorf("the story has %d fencings, the result %d", fences, want)
	}
	clean := 0
	unclean := 0
	for i := range eventLog.PartitionChanges {
		if e := &eventLog.PartitionChanges[i]; !eventLog.Partitions[e.Partition].IsInternalTopic {
			switch e.ElectionKind {
			case eventlog.CleanElection, eventlog.PreferredElection:
				clean++
			case eventlog.UncleanElection, eventlog.LastKnownLeaderElection:
				unclean++
			case eventlog.NoElection:
			}
		}
	}
	if clean != int(o.metricValue("elections.clean")) || unclean != int(o.metricValue("elections.unclean")) {
		t.Errorf("the story has %d clean and %d unclean elections, the result %g and %g", clean, unclean,
			o.metricValue("elections.clean"), o.metricValue("elections.unclean"))
	}
	checkLeaderAppendsAreLogged(t, eventLog)
}

// checkLeaderAppendsAreLogged checks that the event log has one entry for each time that a leader appended a
// batch.
func checkLeaderAppendsAreLogged(t *testing.T, eventLog *eventlog.Log) {
	t.Helper()
	appends := make([]int32, len(eventLog.Batches))
	for i := range eventLog.LeaderAppends {
		appends[eventLog.LeaderAppends[i].Batch]++
	}
	for i := range eventLog.Batches {
		if b := &eventLog.Batches[i]; b.FirstRecordID >= 0 && appends[i] != b.AppendCount {
			t.Errorf("batch %d was appended %d times, and %d are written down", i, b.AppendCount, appends[i])
		}
	}
}

func TestRecordingStopsWhenTheEventLogIsFull(t *testing.T) {
	r := testScenario{duration: "60 s", producersYAML: evenRateProducer}.newRunner(t)
	rec := newEventLogRecorder()
	rec.maxEntries = 1000
	_, err := r.runner.run(t.Context(), 0, recorderHooks{recorder: rec, trafficRecorder: rec})
	if !errors.Is(err, ErrEventLogTooLarge) {
		t.Errorf("got the error %v", err)
	}
	assertBetween(t, "entries", float64(len(rec.Records)+len(rec.Batches)), 1000, 1000+2*eventsPerContextCheck)
}
