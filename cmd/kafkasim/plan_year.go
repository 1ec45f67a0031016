package main

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// verifyYearlyObjectives checks objectives about how often data is lost by running the yearly model
// on the best capacity plan. If the plan has already failed, or the simulation is skipped or
// interrupted, the report shows how to verify these objectives instead. A failed objective results in
// exitObjectiveFailed, as in `kafkasim run`.
func (s *session) verifyYearlyObjectives(
	ctx context.Context,
	p *capacityPlanningState,
	o *planOptions,
	priorErr error,
) (exitErr, err error) {
	spec, err := p.SpecForPlan(&p.Recommendation.Plans[0])
	if err != nil { // Ignore the error here, because verifyPlans reports it.
		return priorErr, nil
	}
	yearlyObjectives := capacity.DurabilityObjectives(spec)
	if len(yearlyObjectives) == 0 {
		return priorErr, nil
	}
	exitErr = priorErr
	// Reuse the verdicts if the plan was already simulated with the yearly model.
	if len(p.SimulationOutcomes) > 0 && p.SimulationOutcomes[0].Results.Plane == modelname.Yearly {
		p.DurabilityVerdicts = slices.DeleteFunc(slices.Clone(p.SimulationOutcomes[0].Results.Objectives),
			func(o result.ObjectiveResult) bool { return !plan.IsDurabilityMetric(o.Metric) })
		p.DurabilityCoverage = p.SimulationOutcomes[0].Results.Years.DescribeCoverage()
	} else if !o.skipSimulation && priorErr == nil {
		year := p.OneYearDurabilitySpec(spec)
		set, err := s.simulateForVerdicts(ctx, year, kafkasim.Options{Plane: modelname.Yearly},
			s.newProgressDisplay(year, o.quiet), nil)
		switch {
		case ctx.Err() != nil:
			exitErr = earlyStopError(ctx, "the yearly simulation did not finish")
		case err != nil:
			return nil, err
		default:
			p.DurabilityVerdicts = set.Objectives
			p.DurabilityCoverage = set.Years.DescribeCoverage()
			if slices.ContainsFunc(p.DurabilityVerdicts, func(o result.ObjectiveResult) bool {
				return o.Verdict == result.Fail
			}) {
				exitErr = silentExitError(exitObjectiveFailed)
			}
		}
	}
	p.DurabilityObjectives = yearlyObjectives
	return exitErr, nil
}
