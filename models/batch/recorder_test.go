package batch

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// runWithAndWithoutRecorder runs a replication twice, and returns the plain result, the recorded
// result and the event log.
func runWithAndWithoutRecorder(t *testing.T, spec *scenario.Spec, number int) (plain, recorded result.Replication, s *eventlog.Log) {
	t.Helper()
	model, err := New(spec)
	if err != nil {
		t.Fatal(err)
	}
	runner := model.NewRunner()
	recorded, s, err = runner.Record(t.Context(), number)
	if err != nil {
		t.Fatal(err)
	}
	plain, err = runner.Run(t.Context(), number) // reuses the first run's memory
	if err != nil {
		t.Fatal(err)
	}
	return plain, recorded, s
}

// TestRecordingDoesNotChangeResults checks that a recorded replication has the same events and
// results as an unrecorded one, for every kind of client and fault, and that its event log agrees
// with the ledger.
func TestRecordingDoesNotChangeResults(t *testing.T) {
	var specs []*scenario.Spec
	names := []string{"unclean-election-elr-off", "leader-crash-acks-1", "leader-pause-15s", "consumer-crash-eager"}
	for _, name := range names[:effort.ByTestMode(1, 3, len(names))] {
		e, found := scenarios.ByName(name)
		if !found {
			t.Fatalf("no scenario %s", name)
		}
		specs = append(specs, mustParse(t, string(e.Source)))
	}
	for seed := uint64(1); seed <= effort.ByTestMode[uint64](0, 3, 100); seed++ {
		text, _ := swarmScenario(seed)
		specs = append(specs, mustParse(t, text))
	}
	for _, spec := range specs {
		t.Run(spec.Name, func(t *testing.T) {
			t.Parallel()
			plain, recorded, s := runWithAndWithoutRecorder(t, spec, 0)
			if plain.Fingerprint != recorded.Fingerprint {
				t.Errorf("fingerprints %x and %x", plain.Fingerprint, recorded.Fingerprint)
			}
			if a, b := resultLines(plain), resultLines(recorded); !slices.Equal(a, b) {
				t.Error("the results differ")
			}
			checkEventLog(t, recorded, s)
		})
	}
}

// checkEventLog compares an event log with the metrics of its replication.
func checkEventLog(t *testing.T, rep result.Replication, s *eventlog.Log) {
	t.Helper()
	o := runResult{t, rep}
	ends := map[eventlog.RecordOutcome]int{}
	for i := range s.Records {
		// The ledger counts a record once, and not again for each copy that a consumer writes.
		if r := &s.Records[i]; !s.Producers[r.Producer].IsForwarder {
			ends[r.Outcome]++
		}
	}
	for _, e := range append(eventlog.LossOutcomes(), eventlog.Delivered, eventlog.InFlight) {
		if want := int(o.value(e.Metric())); ends[e] != want {
			t.Errorf("the story has %d records that ended as %s, the ledger %d", ends[e], e.Metric(), want)
		}
	}
	duplicates := 0
	for i := range s.ProcessedRecords {
		if s.ProcessedRecords[i].IsDuplicate {
			duplicates++
		}
	}
	if want := int(o.value("records.duplicated.consumed")); duplicates != want {
		t.Errorf("the story has %d records processed again, the ledger %d", duplicates, want)
	}
	fences, want := len(s.Fencings), int(o.value("fencings"))
	if fences != want {
		t.Errorf("the story has %d fencings, the result %d", fences, want)
	}
	clean, unclean := 0, 0
	for i := range s.PartitionChanges {
		if e := &s.PartitionChanges[i]; !s.Partitions[e.Partition].Internal {
			switch e.Kind {
			case eventlog.CleanElection, eventlog.PreferredElection:
				clean++
			case eventlog.UncleanElection, eventlog.LastKnownLeader:
				unclean++
			case eventlog.NoElection:
			}
		}
	}
	if clean != int(o.value("elections.clean")) || unclean != int(o.value("elections.unclean")) {
		t.Errorf("the story has %d clean and %d unclean elections, the result %g and %g", clean, unclean,
			o.value("elections.clean"), o.value("elections.unclean"))
	}
	checkAppends(t, s)
}

// checkAppends checks that the event log has one entry for each time that a leader appended a
// batch.
func checkAppends(t *testing.T, s *eventlog.Log) {
	t.Helper()
	appends := make([]int32, len(s.Batches))
	for i := range s.Appends {
		appends[s.Appends[i].Batch]++
	}
	for i := range s.Batches {
		if b := &s.Batches[i]; b.FirstRecord >= 0 && appends[i] != b.AppendCount {
			t.Errorf("batch %d was appended %d times, and %d are written down", i, b.AppendCount, appends[i])
		}
	}
}
