package models_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// progressScenario returns one run of a small scenario with the given duration and faults.
func progressScenario(t *testing.T, rest string) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("progress.yaml", []byte(`scenario: progress
replications: 1
cluster: {brokers: 3}
topics: [{name: events, partitions: 1, replication_factor: 3}]
producers: [{name: writer, topic: events, rate: 10/s, record_size: 1 KiB}]
`+rest), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func TestProgressMovesWithinOneRun(t *testing.T) {
	t.Parallel()
	const crash = "duration: 30 s\nfaults: [{at: 10 s, kind: broker_crash, target: broker 1, duration: 5 s}]"
	for model, rest := range map[string]string{
		"batch": crash, "flow": crash,
		"years": "duration: 8760 h\nfaults: [{kind: broker_stop, each: broker, process: exponential, mtbf: 4000 h, " +
			"duration: 10 s}]",
	} {
		t.Run(model, func(t *testing.T) {
			t.Parallel()
			var fractions []float64
			ctx := progress.Observe(t.Context(), func(_ progress.Phase, done float64) {
				fractions = append(fractions, done)
			})
			if _, err := models.Simulate(ctx, progressScenario(t, rest),
				models.Options{Plane: model, Workers: 1}); err != nil {
				t.Fatal(err)
			}
			// The stages of a model give fewer than ten values. The others come from within the batch model's runs.
			percents := map[int]bool{}
			for _, done := range fractions {
				percents[int(100*done)] = true
			}
			if len(percents) < 20 || !slices.IsSorted(fractions) {
				t.Errorf("%d percentages are shown; in order: %v", len(percents), slices.IsSorted(fractions))
			}
		})
	}
}

// RerunCountsOnly runs in the caller's goroutine, so it returns only when the model itself stops.
func TestCancellationStopsALaggingGroup(t *testing.T) {
	t.Parallel()
	spec := progressScenario(t,
		"duration: 24 h\nconsumers: [{group: slow, topics: [events], members: 1, processing: {time: 200 ms}}]")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	const amongGroups = 0.36 // just after the stage of the groups has begun
	last := 0.0
	ctx = progress.BeginPhase(progress.Observe(ctx, func(_ progress.Phase, done float64) {
		last = done
		if done > amongGroups {
			cancel()
		}
	}), "run")
	_, err := models.RerunCountsOnly(ctx, spec, models.Options{Plane: "flow"}, 0)
	if !errors.Is(err, context.Canceled) || !(last < amongGroups+0.02) {
		t.Errorf("the run ended at %v with %v", last, err)
	}
}
