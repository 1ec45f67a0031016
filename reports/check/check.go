// Package check keeps the former import path of the evaluation of objectives working.
//
// Deprecated: Use Run of github.com/kafkasim/kafkasim, which evaluates objectives itself.
package check

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Judge evaluates the objectives of spec, stores the verdicts in set.Objectives and returns them.
func Judge(set *result.Set, spec *scenario.Spec) []result.ObjectiveResult {
	return objectives.Evaluate(set, spec)
}

// ExitCode returns the exit code of `kafkasim run` for the verdicts.
func ExitCode(verdicts []result.ObjectiveResult) int { return objectives.ExitCode(verdicts) }
