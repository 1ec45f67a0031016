package models_test

import (
	"context"
	"errors"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
)

// TestCancellationReturnsFinishedReplications checks that a canceled run returns a partial result
// with only the replications that were completed.
func TestCancellationReturnsFinishedReplications(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	set, err := models.Simulate(ctx, loadEmbeddedScenario(t, "healthy-500", "replications=100"), models.Options{
		Workers: 2, Progress: func(done, _ int) {
			if done == 3 {
				cancel()
			}
		},
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("the run ends with %v", err)
	}
	// Each of the two workers can have started at most two replications beyond the first three.
	if !set.Partial || set.Replications < 3 || set.Replications > 3+4 {
		t.Errorf("%d replications are there, partial: %v", set.Replications, set.Partial)
	}
}

// TestCanceledReplicationStopsPromptly checks that even a large replication stops within a few
// events of its cancellation.
func TestCanceledReplicationStopsPromptly(t *testing.T) {
	t.Parallel()
	model, err := batch.New(mustParse(t, "members", []byte(large.ManyConsumersScenario(100))))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	runner := model.NewRunner()
	if _, err := runner.Run(ctx, 0); !errors.Is(err, context.Canceled) || runner.EventCount() > 100 {
		t.Errorf("a stopped replication ends after %d events with %v", runner.EventCount(), err)
	}
}
