package main

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/capacity"
)

// verifyYearlyObjectives runs the yearly model on the best plan if there are objectives about the
// frequency of losses and the plan has passed so far. Otherwise, or after an interrupt, it prints
// how to verify those objectives. A failed objective results in exitFailed, as in `kafkasim run`.
func (s *session) verifyYearlyObjectives(ctx context.Context, p *planState, o *planOptions, priorErr error) (exitErr, err error) {
	spec, err := p.SpecForPlan(&p.Recommendation.Plans[0])
	if err != nil { // verifyPlans has already reported this error
		return priorErr, nil
	}
	yearlyObjectives := capacity.DurabilityObjectives(spec)
	if len(yearlyObjectives) == 0 {
		return priorErr, nil
	}
	exitErr = priorErr
	if len(p.Proofs) > 0 && p.Proofs[0].Results.Plane == "years" { // the plan was already verified with the yearly model
		p.YearVerdicts = slices.DeleteFunc(slices.Clone(p.Proofs[0].Results.Objectives), func(o result.ObjectiveResult) bool { return !plan.IsDurabilityMetric(o.Metric) })
	} else if !o.skipSimulation && priorErr == nil {
		year := p.YearlySpec(spec)
		set, err := s.simulateForVerdicts(ctx, year, kafkasim.Options{Plane: "years"}, s.newProgress(year, o.quiet), nil)
		switch {
		case ctx.Err() != nil:
			exitErr = earlyStopError(ctx, "the year is not summed up")
		case err != nil:
			return nil, err
		default:
			p.YearVerdicts = set.Objectives
			if slices.ContainsFunc(p.YearVerdicts, func(o result.ObjectiveResult) bool { return o.Verdict == result.Fail }) {
				exitErr = silentExit(exitFailed)
			}
		}
	}
	p.YearObjectives = yearlyObjectives
	return exitErr, s.printPlanText(o, p.DurabilityText(s.outputWidth()))
}
