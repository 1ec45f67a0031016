package batch

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
)

// TestARunnerTakesNothingAlongButMemory: which runner a price gets is chance, so that its result must be
// that of a new one, and stay so while the runner goes on to larger and smaller scenarios.
func TestARunnerTakesNothingAlongButMemory(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	small := frozenLeader()
	small.topics = "  - {name: events, partitions: 2, replication_factor: 2}\n"
	var used Runner
	var got, want []result.Replication
	for _, a := range []act{small, frozenLeader(), small} {
		s := a.set(t)
		used.SwitchTo(s.runner.plane)
		out, err := used.Run(t.Context(), len(got))
		if err != nil {
			t.Fatal(err)
		}
		got, want = append(got, out), append(want, s.run(len(want)).rep)
	}
	for i := range got {
		if got[i].Fingerprint != want[i].Fingerprint || !slices.Equal(sheetText(got[i]), sheetText(want[i])) {
			t.Errorf("scenario %d has another result with a used runner than with a new one", i+1)
		}
	}
}
