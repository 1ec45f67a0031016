package worstcase_test

import (
	"context"
	"testing"

	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// Long faults of the busy cluster run in the flow model, but the short loss of a disk is expensive in the batch model.
func TestLongRunsAtFullSizeHaveTheirOwnPhase(t *testing.T) {
	t.Parallel()
	for rate, wantPhases := range map[string]int{"5/s": 1, "40000/s": 2} {
		spec := mustParse(t, safeScenario, "worst_case.duration=10 min", "cluster.hardware=i3en.3xlarge",
			"topics=[{name: t, partitions: 3, replication_factor: 1}]", "producers.p.rate="+rate,
			"producers.p.instances=20")

		ctx, cancel := context.WithCancel(t.Context())
		phases := map[progress.Phase]bool{}
		ctx = progress.Observe(ctx, func(phase progress.Phase, _ float64) {
			phases[phase] = true
			if len(phases) > 1 {
				cancel() // The runs themselves do not matter.
			}
		})
		_, err := worstcase.Search(ctx, spec, worstcase.Options{Faults: 1, BudgetShare: 0.01})
		cancel()

		if len(phases) != wantPhases {
			t.Errorf("at %s: got the phases %v and the error %v, want %d phases", rate, phases, err, wantPhases)
		}
	}
}
