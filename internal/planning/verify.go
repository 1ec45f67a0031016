package planning

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// simulatedIncidentsPerPlan is the number of times that each incident is simulated to estimate its
// impact when a capacity plan is verified. It is low enough to verify three plans in a minute.
const simulatedIncidentsPerPlan = 12

// verifyPlans simulates a day of load on each recommended cluster (a plan). A plan that fails is
// replaced by a larger one, and the first plan that passes is listed first. After an interrupt or
// when --max-time expires, the results so far are kept.
func (r *Runner) verifyPlans(ctx context.Context, p *Provider) (status Status, err error) {
	p.NotSimulatedReason = p.ReasonCannotSimulate()
	if p.NotSimulatedReason != "" {
		return Status{Outcome: Inconclusive}, nil
	}
	verifications, err := p.SimulatePlans(func(spec *scenario.Spec) (*result.Set, error) {
		return r.simulatePlan(ctx, spec)
	})
	if err != nil && ctx.Err() == nil {
		return Status{}, err
	}
	if err != nil {
		status = earlyStopStatus(ctx,
			fmt.Sprintf("%d of %d plans were simulated", len(verifications), len(p.Recommendation.Plans)))
	}
	r.noteUnverifiedPlans(ctx, p, p.Recommendation.Plans[len(verifications):])
	if len(verifications) > 0 {
		if status.Outcome == Inconclusive {
			status = Status{} // Ignore the timeout, because the best plan was simulated before --max-time expired.
		}
		if err := r.rankVerifiedPlans(ctx, p, verifications); err != nil {
			return Status{}, err
		}
		if p.SimulationOutcomes[0].FailureReason != "" {
			status = cmp.Or(status, Status{Outcome: Failed})
		} else if len(p.GuessesThatPreventProof()) > 0 {
			status = cmp.Or(status, Status{Outcome: Inconclusive})
		}
	}
	return status, nil
}

// rankVerifiedPlans moves the first passing plan to the front. If the best plan failed for a reason
// other than overload, it searches for a fix.
func (r *Runner) rankVerifiedPlans(
	ctx context.Context,
	p *Provider,
	verifications []proof.PlanVerification,
) error {
	p.ApplySimulationOutcomes(verifications)
	if x := &p.SimulationOutcomes[0]; x.FailureReason != "" && !x.Results.HasOverloadedBrokers() {
		return r.findFixForFailedPlan(ctx, p, x)
	}
	return nil
}

// findFixForFailedPlan replays the worst run of a failed plan to find the root cause and a fix, as `kafkasim
// run` does.
func (r *Runner) findFixForFailedPlan(
	ctx context.Context,
	p *Provider,
	x *proof.PlanVerification,
) error {
	spec, err := p.SpecForPlan(&x.Plan)
	if err != nil || x.Results.Plane == modelname.Yearly {
		return err
	}
	if err := r.FindRootCause(ctx, spec, x.Results); err != nil && ctx.Err() == nil {
		return err
	}
	return nil
}

// noteUnverifiedPlans records which plans were not simulated, with a hint on how to verify them.
func (r *Runner) noteUnverifiedPlans(ctx context.Context, p *Provider, plans []plan.Plan) {
	var names []string
	for i := range plans {
		names = append(names, proof.PlanName(&plans[i]))
	}
	if len(names) == 0 {
		return
	}
	message := "not simulated"
	hint := "use --machines " + plans[0].Machine.Name + " to simulate the first of them"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		message += fmt.Sprintf(" within %v", r.MaxTime)
		hint = fmt.Sprintf("allow more time with --max-time %.0fm", math.Ceil(10*r.MaxTime.Minutes()))
	}
	p.NotSimulatedReason = message + ": " + strings.Join(names, ", ") + "; " + hint
}

// simulatePlan simulates a planned scenario. If --max-time expires first, the verdicts are based on
// the finished runs.
func (r *Runner) simulatePlan(ctx context.Context, spec *scenario.Spec) (*result.Set, error) {
	set, err := r.Simulate(ctx, spec, Simulation{SamplesPerIncident: simulatedIncidentsPerPlan})
	timedOut := errors.Is(ctx.Err(), context.DeadlineExceeded) && set != nil && set.Replications > 0
	if err != nil && !timedOut {
		return nil, err
	}
	return set, nil
}
