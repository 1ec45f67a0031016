package parse

import (
	"errors"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// rawHPABehavior is the behavior block of a Kubernetes HorizontalPodAutoscaler.
type rawHPABehavior struct{ scaleUp, scaleDown yamlValue[rawScalingRules] }

type rawScalingRules struct {
	stabilizationWindowSeconds yamlValue[int]
	tolerance                  yamlValue[float64]
	selectPolicy               yamlValue[autoscale.SelectPolicy]
	policies                   yamlValue[[]yamlValue[rawScalingPolicy]]
}

type rawScalingPolicy struct {
	policyType                   yamlValue[string]
	podsOrPercent, periodSeconds yamlValue[int]
}

func hpaBehaviorSchema(f *rawHPABehavior) mapSchema {
	return mapSchema{"a behavior block", []mapField{
		{
			"scaleUp",
			"rules for scaling up (default: add up to 4 pods or 100 % every 15 s)",
			mapDecoder(&f.scaleUp, scalingRulesSchema),
		},
		{
			"scaleDown",
			"rules for scaling down (default: a stabilization window of 300 s)",
			mapDecoder(&f.scaleDown, scalingRulesSchema),
		},
	}}
}

func scalingRulesSchema(f *rawScalingRules) mapSchema {
	return mapSchema{"scaling rules", []mapField{
		{
			"stabilizationWindowSeconds",
			"how long earlier recommendations are taken into account, in seconds",
			intDecoder(&f.stabilizationWindowSeconds, 0, 3600),
		},
		{"tolerance", "relative deviation from the target that causes no scaling", toleranceDecoder(&f.tolerance)},
		{"selectPolicy", "which policy applies if there are several (default: Max)", enumDecoder(&f.selectPolicy,
			choice("Max", autoscale.SelectMax),
			choice("Min", autoscale.SelectMin), choice("Disabled", autoscale.SelectDisabled))},
		{
			"policies",
			"limits on the rate of scaling, such as [{type: Pods, value: 4, periodSeconds: 15}]",
			mapListDecoder(&f.policies, maxListEntries, scalingPolicySchema),
		},
	}}
}

// toleranceDecoder decodes a tolerance written as 5 %, as 0.05, or as the Kubernetes quantity 50m.
func toleranceDecoder(dst *yamlValue[float64]) decoder {
	return scalarDecoder(dst, func(text string) (float64, error) {
		v, err := parseTolerance(text)
		if err == nil && (v < 0 || v > 1000) {
			err = errors.New("is out of range; write a ratio from 0 to 1000, such as 0.05")
		}
		return v, err
	}, func() *jsonSchema { return &jsonSchema{Types: []string{"string", "number"}} })
}

func parseTolerance(text string) (float64, error) {
	if v, err := quantity.DecodeKubernetes(text); err == nil {
		return v, nil
	}
	return quantity.DecodeRatio(text)
}

func scalingPolicySchema(f *rawScalingPolicy) mapSchema {
	return mapSchema{"a scaling policy", []mapField{
		{"type", "Pods or Percent", wordDecoder(&f.policyType, "Pods", "Percent").required()},
		{"value", "the number of pods, or the percentage", intDecoder(&f.podsOrPercent, 1, maxClients).required()},
		{
			"periodSeconds",
			"the period to which the limit applies, in seconds",
			intDecoder(&f.periodSeconds, 1, 1800).required(),
		},
	}}
}

// applyTo overwrites the fields of r that the file sets. A list of policies replaces all default
// policies.
func (f *rawScalingRules) applyTo(r *autoscale.ScalingRules) {
	if f.stabilizationWindowSeconds.valid {
		r.Window = time.Duration(f.stabilizationWindowSeconds.val) * time.Second
	}
	r.Tolerance = f.tolerance.orDefault(r.Tolerance)
	r.Select = f.selectPolicy.orDefault(r.Select)
	if len(f.policies.val) > 0 {
		r.Policies = nil
	}
	for i := range f.policies.val {
		p := &f.policies.val[i].val
		policy := autoscale.ScalingPolicy{Period: time.Duration(p.periodSeconds.val) * time.Second}
		if p.policyType.val == "Percent" {
			policy.Share = float64(p.podsOrPercent.val) / 100
		} else {
			policy.Members = p.podsOrPercent.val
		}
		r.Policies = append(r.Policies, policy)
	}
}
