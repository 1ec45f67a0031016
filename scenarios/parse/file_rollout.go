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
		{"to", "the service that is the new path", true, referenceDecoder(&f.targetService)},
		{
			"steps",
			"the share of users on the new path over time, such as [{at: 0 s, share: 1 %}, {at: 2 h, " +
				"share: 5 %}] (default: none)",
			false,
			mapListDecoder(&f.steps, maxRolloutSteps, rolloutStepSchema),
		},
		{
			"users",
			"number of equally active users, for rollout.users_affected (default: each request counts as a " +
				"different user)",
			false,
			intDecoder(&f.users, 1, maxRolloutUsers),
		},
		{
			"shadow",
			"share of the old path's requests that are also sent to the new path, " +
				"whose result is discarded (default: 0 %)",
			false,
			ratioDecoder(&f.shadow, 0, 1),
		},
		{
			"validator",
			"compares shadow results with the old path's, such as {sample: 10 %, mismatches: 5} (default: none)",
			false,
			mapDecoder(&f.validator, validatorSchema),
		},
		{
			"rollback_after",
			"time from the validator's alarm until all traffic returns to the old path (default: 0 s)",
			false,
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
		{"at", "when the step starts, such as 2 h", true, pointInTimeDecoder(&f.at, false)},
		{"share", "share of users on the new path, such as 5 %", true, ratioDecoder(&f.share, 0, 1)},
	}}
}

type rawValidator struct {
	sample     yamlValue[float64]
	mismatches yamlValue[int]
}

func validatorSchema(f *rawValidator) mapSchema {
	return mapSchema{"a validator", []mapField{
		{
			"sample",
			"share of the shadow requests that are compared (default: 100 %)",
			false,
			ratioDecoder(&f.sample, 0, 1),
		},
		{
			"mismatches",
			"number of wrong, failed or timed-out results at which the alarm is raised (default: 1)",
			false,
			intDecoder(&f.mismatches, 1, maxValidatorMismatches),
		},
	}}
}
