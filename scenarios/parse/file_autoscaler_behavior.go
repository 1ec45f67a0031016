package parse

import (
	"errors"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// fileBehavior is a block as Kubernetes has it.
type fileBehavior struct{ up, down value[fileRules] }

type fileRules struct {
	window    value[int] // s
	tolerance value[float64]
	selects   value[autoscale.Selection]
	policies  value[[]value[filePolicy]]
}

type filePolicy struct {
	kind          value[string]
	value, period value[int]
}

func behaviorShape(f *fileBehavior) shape {
	return shape{"a behavior block", []field{
		{"scaleUp", "how members are added; at most 4 or as many again in 15 s", false, mapForm(&f.up, rulesShape)},
		{"scaleDown", "how members are removed; what was wanted within 300 s counts", false, mapForm(&f.down, rulesShape)},
	}}
}

func rulesShape(f *fileRules) shape {
	return shape{"scaling rules", []field{
		{"stabilizationWindowSeconds", "how long what was wanted before still counts", false, wholeForm(&f.window, 0, 3600)},
		{"tolerance", "relative error that changes nothing", false, toleranceForm(&f.tolerance)},
		{"selectPolicy", "which policy counts; Max", false, wordForm(&f.selects,
			word[autoscale.Selection]{"Max", autoscale.MostChange}, word[autoscale.Selection]{"Min", autoscale.LeastChange}, word[autoscale.Selection]{"Disabled", autoscale.NoChange})},
		{"policies", "as in [{type: Pods, value: 4, periodSeconds: 15}]", false, listForm(&f.policies, maxEntries, func(p *value[filePolicy]) form {
			return mapForm(p, policyShape)
		})},
	}}
}

// toleranceForm reads 5 %, 0.05, and 50m as Kubernetes has it.
func toleranceForm(dst *value[float64]) form {
	return scalar(dst, func(text string) (float64, error) {
		v, err := parseTolerance(text)
		if err == nil && (v < 0 || v > 1000) {
			err = errors.New("is out of range; write a ratio from 0 to 1000, such as 0.05")
		}
		return v, err
	}, func() *schema { return &schema{Types: []string{"string", "number"}} })
}

func parseTolerance(text string) (float64, error) {
	if v, err := parseQuantity(text); err == nil {
		return v, nil
	}
	return quantity.DecodeRatio(text)
}

func policyShape(f *filePolicy) shape {
	return shape{"a scaling policy", []field{
		{"type", "Pods or Percent", true, wordForm(&f.kind, word[string]{"Pods", "Pods"}, word[string]{"Percent", "Percent"})},
		{"value", "how many, or what share of them", true, wholeForm(&f.value, 1, maxClients)},
		{"periodSeconds", "in which time", true, wholeForm(&f.period, 1, 1800)},
	}}
}

// fill replaces what a file gives; a list of policies replaces all of them.
func (f *fileRules) fill(r *autoscale.ScalingRules) {
	if f.window.known {
		r.Window = time.Duration(f.window.is) * time.Second
	}
	r.Tolerance = f.tolerance.or(r.Tolerance)
	r.Select = f.selects.or(r.Select)
	if len(f.policies.is) > 0 {
		r.Policies = nil
	}
	for i := range f.policies.is {
		p := &f.policies.is[i].is
		policy := autoscale.ScalingPolicy{Period: time.Duration(p.period.is) * time.Second}
		if p.kind.is == "Percent" {
			policy.Share = float64(p.value.is) / 100
		} else {
			policy.Members = p.value.is
		}
		r.Policies = append(r.Policies, policy)
	}
}
