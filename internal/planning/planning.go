// Package planning runs the steps of `kafkasim plan`: it chooses among providers, verifies their plans
// by simulation, and tests an existing cluster at a peak or up to its ceiling. Package models/plan
// calculates the sizes, and package capacity writes the reports.
package planning

import (
	"context"
	"errors"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Runner runs the simulations of one planning request.
type Runner struct {
	SkipsSimulation bool // only calculate
	ComparesSafety  bool
	HasStandby      bool
	MaxTime         time.Duration // for each call of an exported method

	Cache *models.Cache // the one that Simulate uses
	// Simulate simulates a scenario and evaluates its objectives. It must be safe for concurrent use.
	Simulate func(context.Context, *scenario.Spec, Simulation) (*result.Set, error)
	// FindRootCause adds the root cause and its fixes to a result.
	FindRootCause func(context.Context, *scenario.Spec, *result.Set) error
}

// A Simulation holds the options for one call of Runner.Simulate.
type Simulation struct {
	ModelName          string // "" for the automatic choice
	SamplesPerIncident int    // 0 for the default
	HidesProgress      bool
	FindsRootCause     bool
	// NeedsMargins is false for a new plan and a ceiling, which are sized up to their limits.
	NeedsMargins bool
}

// An Outcome is the overall verdict on a plan or a cluster.
type Outcome uint8

// The outcomes.
const (
	Passed Outcome = iota // no check has failed or is undecided
	Inconclusive
	Failed
	Interrupted
)

// A Status is how the simulations ended. A report can be written for every status.
type Status struct {
	Outcome  Outcome
	Progress string // how far the work had got, if it was interrupted
}

// earlyStopStatus returns the status after ctx is done: Inconclusive if the time ran out, and
// Interrupted otherwise.
func earlyStopStatus(ctx context.Context, progress string) Status {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return Status{Outcome: Inconclusive}
	}
	return Status{Outcome: Interrupted, Progress: progress}
}
