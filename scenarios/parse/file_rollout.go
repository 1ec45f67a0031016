package parse

import "time"

const (
	maxRolloutSteps        = 100
	maxValidatorMismatches = 100_000
	maxRolloutUsers        = 2_000_000_000
)

type rawRollout struct {
	targetService yamlValue[string]
	steps         yamlValue[[]yamlValue[rawRolloutStep]]
	users         yamlValue[int]
	shadow        yamlValue[float64]
	validator     yamlValue[rawValidator]
	rollbackAfter yamlValue[time.Duration]
}

func rolloutSchema(f *rawRollout) mapSchema {
	return mapSchema{"a rollout", []mapField{
		{"to", "the service that is the new path", referenceDecoder(&f.targetService).required()},
		{
			"steps",
			"the share of users on the new path over time, such as [{at: 0 s, share: 1 %}, {at: 2 h, " +
				"share: 5 %}] (default: none)",
			mapListDecoder(&f.steps, maxRolloutSteps, rolloutStepSchema),
		},
		{
			"users",
			"number of equally active users, for rollout.users_affected (default: each request counts as a " +
				"different user)",
			intDecoder(&f.users, 1, maxRolloutUsers),
		},
		{
			"shadow",
			"share of the old path's requests that are also sent to the new path, " +
				"whose result is discarded (default: 0 %)",
			ratioDecoder(&f.shadow, 0, 1),
		},
		{
			"validator",
			"compares shadow results with the old path's, such as {sample: 10 %, mismatches: 5} (default: none)",
			mapDecoder(&f.validator, validatorSchema),
		},
		{
			"rollback_after",
			"time from the validator's alarm until all traffic returns to the old path (default: 0 s)",
			durationDecoder(&f.rollbackAfter, 0),
		},
	}}
}

type rawRolloutStep struct {
	at    yamlValue[time.Duration]
	share yamlValue[float64]
}

func rolloutStepSchema(f *rawRolloutStep) mapSchema {
	return mapSchema{"a rollout step", []mapField{
		{"at", "when the step starts, such as 2 h", pointInTimeDecoder(&f.at, false).required()},
		{"share", "share of users on the new path, such as 5 %", ratioDecoder(&f.share, 0, 1).required()},
	}}
}

type rawValidator struct {
	sample     yamlValue[float64]
	mismatches yamlValue[int]
}

func validatorSchema(f *rawValidator) mapSchema {
	return mapSchema{"a validator", []mapField{
		{"sample", "share of the shadow requests that are compared (default: 100 %)", ratioDecoder(&f.sample, 0, 1)},
		{
			"mismatches",
			"number of wrong, failed or timed-out results at which the alarm is raised (default: 1)",
			intDecoder(&f.mismatches, 1, maxValidatorMismatches),
		},
	}}
}
