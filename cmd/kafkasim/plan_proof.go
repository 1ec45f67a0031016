package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/replay"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// incidentSamplesPerPlan is the number of incidents simulated for each impact estimate when a plan
// is verified. It is low enough to verify three plans in a minute.
const incidentSamplesPerPlan = 12

// verifyPlans simulates a day for each of the best plans. A plan that fails is replaced by a larger
// one, and the first plan that passes is listed first. After an interrupt or when --max-time
// expires, the results so far are kept. The caller returns exitErr once all outputs are written.
func (s *session) verifyPlans(ctx context.Context, p *planState, o *planOptions) (exitErr, err error) {
	if p.NotSimulatedReason = p.WhyNotSimulable(); p.NotSimulatedReason != "" {
		return silentExit(exitInconclusive), s.printPlanText(o, p.SimulationText(s.outputWidth()))
	}
	proofs, err := p.SimulatePlans(func(spec *scenario.Spec) (*result.Set, error) { return s.simulatePlan(ctx, spec, o.quiet) })
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	if err != nil {
		exitErr = earlyStopError(ctx, fmt.Sprintf("%d of the %d plans are proven", len(proofs), len(p.Recommendation.Plans)))
	}
	p.noteUnverifiedPlans(ctx, p.Recommendation.Plans[len(proofs):], o)
	if len(proofs) > 0 {
		if exitCode(exitErr) == exitInconclusive {
			exitErr = nil // the best plan has a verdict, so the result is conclusive
		}
		if err := s.rankVerifiedPlans(ctx, p, proofs); err != nil {
			return nil, err
		}
		if p.Proofs[0].FailureReason != "" {
			exitErr = cmp.Or(exitErr, silentExit(exitFailed))
		}
	}
	return exitErr, s.printPlanText(o, p.SimulationText(s.outputWidth()))
}

// rankVerifiedPlans moves the first passing plan to the front. If the best plan failed for a reason
// other than overload, it searches for a fix.
func (s *session) rankVerifiedPlans(ctx context.Context, p *planState, proofs []proof.Verification) error {
	p.ApplySimulations(proofs)
	if x := &p.Proofs[0]; x.FailureReason != "" && !x.Results.Overloaded() {
		return s.findFix(ctx, p, x)
	}
	return nil
}

// findFix replays the worst run of a failed plan to find the root cause and a fix, as `kafkasim
// run` does.
func (s *session) findFix(ctx context.Context, p *planState, x *proof.Verification) error {
	spec, err := p.SpecForPlan(&x.Plan)
	if err != nil || x.Results.Plane == "years" {
		return err
	}
	replayer := replay.Replayer{Spec: spec, Set: x.Results, Model: x.Results.Plane, Cache: &s.incidentCache}
	if err := replayer.FindCause(ctx); err != nil && ctx.Err() == nil {
		return err
	}
	return nil
}

// earlyStopError returns the error for a plan verification that was stopped early: exitInconclusive
// if --max-time expired, and exitInterrupted otherwise.
func earlyStopError(ctx context.Context, status string) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return silentExit(exitInconclusive)
	}
	return &exitError{exitInterrupted, errors.New("interrupted; " + status)}
}

// noteUnverifiedPlans records which plans were not simulated, with a hint on how to verify them.
func (p *planState) noteUnverifiedPlans(ctx context.Context, plans []plan.Plan, o *planOptions) {
	var names []string
	for i := range plans {
		names = append(names, proof.PlanName(&plans[i]))
	}
	if len(names) == 0 {
		return
	}
	message, hint := "not simulated", "--machines "+plans[0].Machine.Name+" proves that one"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		message += fmt.Sprintf(" within %v", o.maxTime)
		hint = fmt.Sprintf("--max-time %.0fm gives them longer", math.Ceil(10*o.maxTime.Minutes()))
	}
	p.NotSimulatedReason = message + ": " + strings.Join(names, ", ") + "; " + hint
}

// simulatePlan simulates a planned scenario. If --max-time expires first, the verdicts are based on
// the finished runs.
func (s *session) simulatePlan(ctx context.Context, spec *scenario.Spec, quiet bool) (*result.Set, error) {
	set, err := s.simulateForVerdicts(ctx, spec, kafkasim.Options{}, s.newProgress(spec, quiet), func(o *models.Options) { o.IncidentSamples = incidentSamplesPerPlan })
	if timedOut := errors.Is(ctx.Err(), context.DeadlineExceeded) && set != nil && set.Replications > 0; err != nil && !timedOut {
		return nil, err
	}
	return set, nil
}

// parsePlanned parses a planned scenario as if it were in the file that the load comes from.
func (p *planState) parsePlanned(source []byte) (*scenario.Spec, error) {
	planned := scenarioText{name: "the planned scenario", source: source}
	if p.loadScenario != nil {
		planned.name, planned.readFile = p.loadScenario.name, p.loadScenario.readFile
	}
	spec, problems := planned.parse()
	if len(problems) > 0 {
		return nil, &exitError{exitInvalid, errors.New(problems[0].Message)}
	}
	return spec, nil
}
