package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/replay"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// simulatedIncidentsPerPlan is the number of times that each incident is simulated to estimate its
// impact when a capacity plan is verified. It is low enough to verify three plans in a minute.
const simulatedIncidentsPerPlan = 12

// verifyPlans simulates a day of load on each recommended cluster (a plan). A plan that fails is
// replaced by a larger one, and the first plan that passes is listed first. After an interrupt or
// when --max-time expires, the results so far are kept. The caller returns exitErr once all outputs
// are written.
func (s *session) verifyPlans(ctx context.Context, p *capacityPlanningState, o *planOptions) (exitErr, err error) {
	p.NotSimulatedReason = p.ReasonCannotSimulate()
	if p.NotSimulatedReason != "" {
		return silentExitError(exitInconclusive), nil
	}
	verifications, err := p.SimulatePlans(func(spec *scenario.Spec) (*result.Set, error) {
		return s.simulatePlan(ctx, spec, o.quiet)
	})
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	if err != nil {
		exitErr = earlyStopError(ctx,
			fmt.Sprintf("%d of %d plans were simulated", len(verifications), len(p.Recommendation.Plans)))
	}
	p.noteUnverifiedPlans(ctx, p.Recommendation.Plans[len(verifications):], o)
	if len(verifications) > 0 {
		if exitCode(exitErr) == exitInconclusive {
			exitErr = nil // Clear the timeout error, because the best plan was simulated before --max-time expired.
		}
		if err := s.rankVerifiedPlans(ctx, p, verifications, o.quiet); err != nil {
			return nil, err
		}
		if p.SimulationOutcomes[0].FailureReason != "" {
			exitErr = cmp.Or(exitErr, silentExitError(exitObjectiveFailed))
		} else if len(p.GuessesThatPreventProof()) > 0 {
			exitErr = cmp.Or(exitErr, silentExitError(exitInconclusive))
		}
	}
	return exitErr, nil
}

// rankVerifiedPlans moves the first passing plan to the front. If the best plan failed for a reason
// other than overload, it searches for a fix.
func (s *session) rankVerifiedPlans(
	ctx context.Context,
	p *capacityPlanningState,
	verifications []proof.PlanVerification,
	quiet bool,
) error {
	p.ApplySimulationOutcomes(verifications)
	if x := &p.SimulationOutcomes[0]; x.FailureReason != "" && !x.Results.HasOverloadedBrokers() {
		return s.findFixForFailedPlan(ctx, p, x, quiet)
	}
	return nil
}

// findFixForFailedPlan replays the worst run of a failed plan to find the root cause and a fix, as `kafkasim
// run` does.
func (s *session) findFixForFailedPlan(
	ctx context.Context,
	p *capacityPlanningState,
	x *proof.PlanVerification,
	quiet bool,
) error {
	spec, err := p.SpecForPlan(&x.Plan)
	if err != nil || x.Results.Plane == modelname.Yearly {
		return err
	}
	replayer := replay.Replayer{
		Spec:          spec,
		Results:       x.Results,
		ModelName:     x.Results.Plane,
		IncidentCache: &s.incidentCache,
		SkipSearch:    s.skipSearch,
	}
	if err := s.showLaterPhases(ctx, spec, quiet, replayer.FindRootCause); err != nil && ctx.Err() == nil {
		return err
	}
	return nil
}

// earlyStopError returns the error for a plan verification that was stopped early: exitInconclusive
// if --max-time expired, and exitInterrupted otherwise.
func earlyStopError(ctx context.Context, status string) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return silentExitError(exitInconclusive)
	}
	return &exitError{exitInterrupted, errors.New("interrupted; " + status)}
}

// noteUnverifiedPlans records which plans were not simulated, with a hint on how to verify them.
func (p *capacityPlanningState) noteUnverifiedPlans(ctx context.Context, plans []plan.Plan, o *planOptions) {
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
		message += fmt.Sprintf(" within %v", o.maxTime)
		hint = fmt.Sprintf("allow more time with --max-time %.0fm", math.Ceil(10*o.maxTime.Minutes()))
	}
	p.NotSimulatedReason = message + ": " + strings.Join(names, ", ") + "; " + hint
}

// simulatePlan simulates a planned scenario. If --max-time expires first, the verdicts are based on
// the finished runs.
func (s *session) simulatePlan(ctx context.Context, spec *scenario.Spec, quiet bool) (*result.Set, error) {
	set, err := s.simulateForVerdicts(ctx, spec, kafkasim.Options{}, s.newProgressDisplay(spec, quiet),
		func(o *models.Options) { o.SamplesPerIncident = simulatedIncidentsPerPlan })
	if timedOut := errors.Is(ctx.Err(), context.DeadlineExceeded) && set != nil && set.Replications > 0; err != nil &&
		!timedOut {
		return nil, err
	}
	return set, nil
}

// parsePlannedScenario parses the scenario generated for a capacity plan. If the workload came from
// a scenario file, referenced files are resolved relative to that file.
func (p *capacityPlanningState) parsePlannedScenario(
	source []byte,
	overrides ...scenario.Override,
) (*scenario.Spec, error) {
	planned := scenarioText{name: "the planned scenario", source: source}
	if p.workloadScenario != nil {
		planned.name = p.workloadScenario.name
		planned.readFile = p.workloadScenario.readFile
		planned.overrides = p.workloadScenario.overrides
	}
	planned.overrides = slices.Concat(planned.overrides, overrides)
	spec, problems := planned.parse()
	if len(problems) > 0 {
		return nil, &exitError{exitInvalidInput, errors.New(problems[0].Message)}
	}
	return spec, nil
}
