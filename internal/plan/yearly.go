package plan

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// verifyYearlyObjectives checks objectives about how often data is lost by running the yearly model
// on the best capacity plan. If the plan has already failed, or the simulation is skipped or
// interrupted, the report shows how to verify these objectives instead. A failed objective fails
// the plan, as in `kafkasim run`.
func (r *Runner) verifyYearlyObjectives(ctx context.Context, p *Provider) error {
	spec, err := p.SpecForPlan(&p.Recommendation.Plans[0])
	if err != nil {
		return nil //nolint:nilerr // verifyPlans reports this error.
	}
	yearlyObjectives := planpage.DurabilityObjectives(spec)
	if len(yearlyObjectives) == 0 {
		return nil
	}

	// Reuse the verdicts if the plan was already simulated with the yearly model.
	if len(p.SimulationOutcomes) > 0 && p.SimulationOutcomes[0].Results.Plane == modelname.Yearly {
		p.DurabilityVerdicts = slices.DeleteFunc(slices.Clone(p.SimulationOutcomes[0].Results.Objectives),
			func(o result.ObjectiveResult) bool { return !sizing.NeedsYear(o.Metric) })
		p.DurabilityCoverage = p.SimulationOutcomes[0].Results.Years.DescribeCoverage()
	} else if !r.SkipsSimulation && p.Status.Outcome == Passed {
		year := p.OneYearDurabilitySpec(spec)
		judged, err := r.judgeWithoutMargins(ctx, year, modelname.Yearly, 0)
		switch {
		case ctx.Err() != nil:
			p.Status = earlyStopStatus(ctx, "the yearly simulation did not finish")
		case err != nil:
			return err
		default:
			p.DurabilityVerdicts = judged.Set.Objectives
			p.DurabilityCoverage = judged.Set.Years.DescribeCoverage()
			isFailed := func(o result.ObjectiveResult) bool { return o.Verdict == result.Fail }
			if slices.ContainsFunc(p.DurabilityVerdicts, isFailed) {
				p.Status = Status{Outcome: Failed}
			}
		}
	}

	p.DurabilityObjectives = yearlyObjectives
	return nil
}
