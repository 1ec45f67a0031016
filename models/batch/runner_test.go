package batch

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

// TestReusedRunnerMatchesFreshRunner checks that a Runner carries no state from one scenario to the
// next. Incident simulations run on whichever Runner is free, so a reused Runner must give the same
// result as a new one. Earlier results must also stay unchanged when the Runner is reused for a
// larger or smaller scenario.
func TestReusedRunnerMatchesFreshRunner(t *testing.T) {
	t.Parallel()
	small := mixedBrokerFaultsScenario()
	small.topicsYAML = "  - {name: events, partitions: 2, replication_factor: 2}\n"
	var reused Runner
	var got, want []result.Replication
	for _, a := range []testScenario{small, mixedBrokerFaultsScenario(), small} {
		s := a.newRunner(t)
		reused.SetModel(s.runner.model)
		out, err := reused.Run(t.Context(), len(got))
		if err != nil {
			t.Fatal(err)
		}
		got, want = append(got, out), append(want, s.run(len(want)).result)
	}
	for i := range got {
		if got[i].Fingerprint != want[i].Fingerprint ||
			!slices.Equal(formatResultAsLines(got[i]), formatResultAsLines(want[i])) {
			t.Errorf("scenario %d has another result with a used runner than with a new one", i+1)
		}
	}
}
