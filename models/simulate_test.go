package models_test

import (
	"context"
	"errors"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/internal/large"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
)

// TestAStopLeavesWhatIsDone: the replications that were added before it, and no others.
func TestAStopLeavesWhatIsDone(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	set, err := models.Simulate(ctx, embedded(t, "healthy-500", "replications=100"), models.Options{Workers: 2, Progress: func(done, _ int) {
		if done == 3 {
			stop()
		}
	}})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("the run ends with %v", err)
	}
	// Two workers have begun no more than two replications each beyond those.
	if !set.Partial || set.Replications < 3 || set.Replications > 3+4 {
		t.Errorf("%d replications are there, partial: %v", set.Replications, set.Partial)
	}
}

// TestALargeReplicationStopsSoon: within as many events as take a moment, also where one
// takes long.
func TestALargeReplicationStopsSoon(t *testing.T) {
	t.Parallel()
	plane, err := batch.New(parsed(t, "members", []byte(large.Members(100))))
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	stop()
	runner := plane.NewRunner()
	if _, err := runner.Run(ctx, 0); !errors.Is(err, context.Canceled) || runner.Events() > 100 {
		t.Errorf("a stopped replication ends after %d events with %v", runner.Events(), err)
	}
}
