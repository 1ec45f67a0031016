package planpage

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// hardwareGuess returns nil unless the bottleneck is a resource that the scenario omits, and the load
// exceeds its limit.
func hardwareGuess(spec *scenario.Spec, bottleneck *sizing.ResourceUsage) *result.HardwareGuess {
	resource := bottleneck.Resource.HardwareName()
	if bottleneck.FractionOfAllowedLoad() <= 1 || !spec.Clusters[0].Brokers[0].Omitted.Has(resource) {
		return nil
	}
	return sizing.NewHardwareGuess(spec, 0, resource, 1)
}

// explainSharedMachine corrects a verdict whose bottleneck is a machine that all brokers share.
func (c *Cluster) explainSharedMachine(a *Answer, spec *scenario.Spec, usages []sizing.ResourceUsage) {
	u := sizing.FirstToExceedMaxUtilization(usages)
	if !c.BrokerCapacity.IsShared(u.Resource) {
		return
	}
	a.HardwareGuess = hardwareGuess(spec, &u)
	switch {
	case a.HardwareGuess != nil:
		a.Verdict = result.Inconclusive
		a.Fix = ""
	case u.FractionOfAllowedLoad() > 1:
		a.Fix = "All brokers share one machine, so more brokers do not help. " +
			"Run `kafkasim plan` to find an instance type."
	case spec.Clusters[0].Brokers[0].Omitted.Has(u.Resource.HardwareName()):
		a.Details += " The scenario names no instance type, so all brokers share one machine; " +
			"name yours in cluster.hardware."
	default:
		a.Details += " All brokers share one machine."
	}
}
