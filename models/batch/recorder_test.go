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

// followed runs a replication with and without a recorder and returns both results
// and the story.
func followed(t *testing.T, spec *scenario.Spec, number int) (plain, told result.Replication, s *eventlog.Story) {
	t.Helper()
	plane, err := New(spec)
	if err != nil {
		t.Fatal(err)
	}
	runner := plane.NewRunner()
	told, s, err = runner.Follow(t.Context(), number)
	if err != nil {
		t.Fatal(err)
	}
	plain, err = runner.Run(t.Context(), number) // with the memory of the other
	if err != nil {
		t.Fatal(err)
	}
	return plain, told, s
}

// TestARecorderChangesNothing: a replication that is written down has the same events
// and the same result as one that is not, in scenarios with every kind of client and
// fault; and what was written down agrees with the ledger.
func TestARecorderChangesNothing(t *testing.T) {
	var specs []*scenario.Spec
	names := []string{"unclean-election-elr-off", "leader-crash-acks-1", "leader-pause-15s", "consumer-crash-eager"}
	for _, name := range names[:effort.Choose(1, 3, len(names))] {
		e, found := scenarios.ByName(name)
		if !found {
			t.Fatalf("no scenario %s", name)
		}
		specs = append(specs, parse(t, string(e.Source)))
	}
	for seed := uint64(1); seed <= effort.Choose[uint64](0, 3, 100); seed++ {
		text, _ := swarmScenario(seed)
		specs = append(specs, parse(t, text))
	}
	for _, spec := range specs {
		t.Run(spec.Name, func(t *testing.T) {
			t.Parallel()
			plain, told, s := followed(t, spec, 0)
			if plain.Fingerprint != told.Fingerprint {
				t.Errorf("fingerprints %x and %x", plain.Fingerprint, told.Fingerprint)
			}
			if a, b := sheetText(plain), sheetText(told); !slices.Equal(a, b) {
				t.Error("the results differ")
			}
			checkStory(t, told, s)
		})
	}
}

// checkStory compares a story with the counts of its replication.
func checkStory(t *testing.T, rep result.Replication, s *eventlog.Story) {
	t.Helper()
	o := outcome{t, rep}
	ends := map[eventlog.End]int{}
	for i := range s.Records {
		// The ledger counts a record once, and not again for each copy that a consumer writes.
		if r := &s.Records[i]; !s.Producers[r.Producer].OfMember {
			ends[r.End]++
		}
	}
	for _, e := range append(eventlog.Losses(), eventlog.Delivered, eventlog.InFlight) {
		if want := int(o.value(e.Metric())); ends[e] != want {
			t.Errorf("the story has %d records that ended as %s, the ledger %d", ends[e], e.Metric(), want)
		}
	}
	again := 0
	for i := range s.Reads {
		if s.Reads[i].Again {
			again++
		}
	}
	if want := int(o.value("records.duplicated.consumed")); again != want {
		t.Errorf("the story has %d records processed again, the ledger %d", again, want)
	}
	fences, want := len(s.Fencings), int(o.value("fencings"))
	if fences != want {
		t.Errorf("the story has %d fencings, the result %d", fences, want)
	}
	clean, unclean := 0, 0
	for i := range s.Elections {
		if e := &s.Elections[i]; !s.Partitions[e.Partition].Internal {
			switch e.Kind {
			case eventlog.Clean, eventlog.Preferred:
				clean++
			case eventlog.Unclean, eventlog.LastKnownLeader:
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

// checkAppends: each batch that a leader appended is written down as often.
func checkAppends(t *testing.T, s *eventlog.Story) {
	t.Helper()
	appends := make([]int32, len(s.Batches))
	for i := range s.Appends {
		appends[s.Appends[i].Batch]++
	}
	for i := range s.Batches {
		if b := &s.Batches[i]; b.First >= 0 && appends[i] != b.Appended {
			t.Errorf("batch %d was appended %d times, and %d are written down", i, b.Appended, appends[i])
		}
	}
}
