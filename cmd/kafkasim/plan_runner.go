package main

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// planRunner connects package plan to the session's simulator and progress display.
func (s *session) planRunner(o *planOptions) *plan.Runner {
	return &plan.Runner{
		SkipsSimulation: o.skipSimulation,
		ComparesSafety:  o.comparesSafety,
		HasStandby:      o.load.HasStandby,
		MaxTime:         o.maxTime,
		Judge: func(ctx context.Context, spec *scenario.Spec, options study.Options) (*study.Result, error) {
			spec = spec.WithoutLoadGuesses() // A plan varies or names them itself, and its searches need verdicts.
			return s.judge(ctx, spec, options, s.newProgressDisplay(spec, o.quiet))
		},
		Explain: func(ctx context.Context, judged *study.Result) (*result.Set, error) {
			return s.explain(ctx, judged, o.quiet)
		},
	}
}

// planExitError returns the error that sets the exit code for a status.
func planExitError(status plan.Status) error {
	switch status.Outcome {
	case plan.Passed:
	case plan.Inconclusive:
		return silentExitError(exitInconclusive)
	case plan.Failed:
		return silentExitError(exitObjectiveFailed)
	case plan.Interrupted:
		return &exitError{exitInterrupted, errors.New("interrupted; " + status.Progress)}
	}
	return nil
}
