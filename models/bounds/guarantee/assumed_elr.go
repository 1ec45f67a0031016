package guarantee

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// WithoutAssumedELR returns a scenario without the eligible leader replicas that its file does not state, as on a
// cluster that was upgraded. It returns nil if they protect no topic.
func WithoutAssumedELR(spec *scenario.Spec) *scenario.Spec {
	if !slices.ContainsFunc(spec.Topics, func(t scenario.Topic) bool { return HasAssumedELR(spec, &t) }) {
		return nil
	}
	upgraded := *spec
	upgraded.Clusters = slices.Clone(spec.Clusters)
	for i := range upgraded.Clusters {
		c := &upgraded.Clusters[i]
		c.ELR = c.ELR && !c.IsELRAssumed
		c.IsELRAssumed = false
	}
	return &upgraded
}

// HasAssumedELR reports whether a topic is protected by eligible leader replicas that the file does not state.
func HasAssumedELR(spec *scenario.Spec, t *scenario.Topic) bool {
	c := &spec.Clusters[t.Cluster]
	return c.IsELRAssumed && minElectableReplicas(c.ELR, t.EffectiveMinISR()) > 1
}

// WithHealthyISR returns the scenario to calculate with if runs show that no ISR falls below min.insync.replicas. Only
// a smaller ISR needs eligible leader replicas (KIP-966), so every cluster then behaves as if it had them. That carries
// over to other timings and placements only if the servers have a single outage. Otherwise it returns spec.
func WithHealthyISR(spec *scenario.Spec) *scenario.Spec {
	faults := slices.DeleteFunc(
		slices.Clone(spec.Faults),
		func(f scenario.Fault) bool { return !f.Kind.AffectsServers() },
	)
	if len(faults) != 1 || faults[0].Process != nil || !faults[0].Kind.Traits().StopsTarget {
		return spec
	}

	healthy := *spec
	healthy.Clusters = slices.Clone(spec.Clusters)
	for i := range healthy.Clusters {
		healthy.Clusters[i].ELR = true
	}
	return &healthy
}
