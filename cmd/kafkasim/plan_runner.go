package main

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/planning"
	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// planRunner connects package planning to the session's simulator and progress display.
func (s *session) planRunner(o *planOptions) *planning.Runner {
	return &planning.Runner{
		SkipsSimulation: o.skipSimulation,
		ComparesSafety:  o.comparesSafety,
		HasStandby:      o.hasStandby,
		MaxTime:         o.maxTime,
		Cache:           &s.incidentCache,
		Simulate: func(ctx context.Context, spec *scenario.Spec, run planning.Simulation) (*result.Set, error) {
			return s.simulateForPlan(ctx, spec, run, o.quiet)
		},
		FindRootCause: func(ctx context.Context, spec *scenario.Spec, set *result.Set) error {
			replayer := replay.Replayer{
				Spec:          spec,
				Results:       set,
				ModelName:     set.Plane,
				IncidentCache: &s.incidentCache,
				SkipSearch:    s.skipSearch,
			}
			return s.showLaterPhases(ctx, spec, o.quiet, replayer.FindRootCause)
		},
	}
}

// simulateForPlan ignores the scenario's precision, because the planner chooses the number of runs.
func (s *session) simulateForPlan(
	ctx context.Context,
	spec *scenario.Spec,
	run planning.Simulation,
	quiet bool,
) (*result.Set, error) {
	display := silentProgress()
	if !run.HidesProgress {
		display = s.newProgressDisplay(spec, quiet)
	}
	fixed := *spec
	fixed.Precision = nil
	fixed.MayAddRuns = false
	options := kafkasim.Options{Plane: run.ModelName, SkipCause: !run.FindsRootCause, SkipReplay: true}
	options.SkipAnalyses = true // The planner decides which of its trials need a year.
	return s.simulateWithProgress(ctx, &fixed, options, display, func(o *models.Options) {
		o.SamplesPerIncident = run.SamplesPerIncident
		o.OmitsMargins = !run.NeedsMargins
	})
}

// planExitError returns the error that sets the exit code for a status.
func planExitError(status planning.Status) error {
	switch status.Outcome {
	case planning.Passed:
	case planning.Inconclusive:
		return silentExitError(exitInconclusive)
	case planning.Failed:
		return silentExitError(exitObjectiveFailed)
	case planning.Interrupted:
		return &exitError{exitInterrupted, errors.New("interrupted; " + status.Progress)}
	}
	return nil
}
