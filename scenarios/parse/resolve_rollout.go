package parse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// resolveRollout returns the rollout of a request source, or nil if it has none or an invalid one.
func (s *resolver) resolveRollout(source *rawRequestSource) *scenario.Rollout {
	f := &source.rollout.val
	if !source.rollout.valid || !f.targetService.valid {
		return nil
	}
	to, found := s.lookupService("to", &f.targetService)
	if !found {
		return nil
	}
	if f.targetService.val == source.targetService.val {
		s.errorf(f.targetService.node.Position,
			"to: %s already receives these requests; name the service that replaces it", f.targetService.val)
	}
	r := &scenario.Rollout{
		To:            to,
		Steps:         s.resolveRolloutSteps(f),
		Users:         f.users.orDefault(scenario.Unbounded),
		Shadow:        f.shadow.val,
		RollbackAfter: f.rollbackAfter.val,
	}
	if f.validator.valid {
		r.Validator = &scenario.Validator{
			Sample: f.validator.val.sample.orDefault(1), Mismatches: f.validator.val.mismatches.orDefault(1),
		}
	}
	switch {
	case len(f.steps.val) == 0 && !f.shadow.isSet():
		s.errorf(source.rollout.node.Position,
			"the rollout sends no requests to %s; add steps: [{at: 0 s, share: 1 %%}] or shadow: 100 %%",
			f.targetService.val)
	case f.validator.isSet() && !f.shadow.isSet():
		s.errorf(f.validator.node.Position,
			"the validator compares shadow requests, but there are none; add shadow: 100 %%")
	case f.rollbackAfter.isSet() && !f.validator.isSet():
		s.errorf(f.rollbackAfter.node.Position,
			"rollback_after starts at the validator's alarm; add validator: {sample: 10 %%, mismatches: 5}")
	}
	return r
}

func (s *resolver) resolveRolloutSteps(f *rawRollout) (steps []scenario.RolloutStep) {
	for i := range f.steps.val {
		step := &f.steps.val[i].val
		if !step.at.valid {
			continue
		}
		switch n := len(steps); {
		case n > 0 && step.at.val <= steps[n-1].At:
			s.errorf(step.at.node.Position, "at: %s is not after the previous step at %s; list the steps in time order",
				format.ExactDuration(step.at.val), format.ExactDuration(steps[n-1].At))
		case s.file.duration.valid && step.at.val >= s.spec.Duration:
			s.errorf(
				step.at.node.Position,
				"at: %s is not within the scenario's duration of %s, so the step would never start; "+
					"use an earlier time or a longer duration",
				format.ExactDuration(step.at.val), format.ExactDuration(s.spec.Duration),
			)
		}
		steps = append(steps, scenario.RolloutStep{At: step.at.val, Share: step.share.val})
	}
	return steps
}

// rolloutStepNumbers returns the values of the label step, from 1 to the most steps of any rollout.
func (s *resolver) rolloutStepNumbers() (numbers []string) {
	for i := range s.spec.Requests {
		for r := s.spec.Requests[i].Rollout; r != nil && len(numbers) < len(r.Steps); {
			numbers = append(numbers, strconv.Itoa(len(numbers)+1))
		}
	}
	return numbers
}

// warnAboutRollout warns about a validator that compares nothing, and about steps that lower the
// share. A step to 0 % is a planned rollback.
func (s *resolver) warnAboutRollout(f *rawRollout) {
	switch sample := &f.validator.val.sample; {
	case f.validator.valid && f.shadow.valid && f.shadow.val == 0:
		s.warn(diag.ValidatorInactive, f.shadow.node.Position,
			"the validator can never raise its alarm, because there are no shadow requests to compare; "+
				"raise shadow above 0 %%")
	case sample.valid && sample.val == 0:
		s.warn(diag.ValidatorInactive, sample.node.Position,
			"the validator can never raise its alarm, because it compares none of the shadow requests; "+
				"raise sample above 0 %%")
	}
	for i := 1; i < len(f.steps.val); i++ {
		switch before, after := &f.steps.val[i-1].val.share, &f.steps.val[i].val.share; {
		case !before.valid || !after.valid || after.val >= before.val || after.val == 0:
		case !strings.Contains(before.node.Text, "%"):
			s.warn(diag.RolloutShareLowered, before.node.Position,
				"share: %[1]s means %[2]s %% of users, and the next step lowers that to %[3]s; "+
					"if you meant a percentage, write %[1]s %%",
				before.node.Text, strconv.FormatFloat(100*before.val, 'g', 6, 64), after.node.Text)
		default:
			s.warn(diag.RolloutShareLowered, after.node.Position,
				"this step lowers the share of users on the new path from %s to %s; each share is the total, "+
					"not an increase, so list them in ascending order",
				before.node.Text, after.node.Text)
		}
	}
}

// warnAboutUnseenWrongResults warns about service_wrong faults that no request can reach.
func (s *resolver) warnAboutUnseenWrongResults(entryServices []int) {
	calls := s.spec.CallFanOut(entryServices...)
	for i := range s.spec.Services {
		isWrong := func(f scenario.Fault) bool { return f.Kind == scenario.ServiceWrong && f.Target.Service == i }
		if calls[i] == 0 && slices.ContainsFunc(s.spec.Faults, isWrong) {
			s.warn(diag.FaultWithoutEffect, s.file.services.val[i].pos,
				"service_wrong on %s has no effect: only responses to requests are checked, "+
					"and no request calls it; target a service that requests reach", s.spec.Services[i].Name)
		}
	}
}
