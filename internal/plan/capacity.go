package plan

import (
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// CapacityOf returns the figures of `plan --cluster` for a scenario, or nil if that command rejects it.
func CapacityOf(spec *scenario.Spec) *planpage.Capacity {
	if c := clusterWithDefaultFlags(spec); c != nil {
		return c.Capacity()
	}
	return nil
}

// MoveBetween returns the reassignment from one version of a cluster to another. It is nil if they have as many
// brokers and no more replicas, or if `plan --cluster` rejects either.
func MoveBetween(before, after *scenario.Spec) *planpage.Move {
	from, to := clusterWithDefaultFlags(before), clusterWithDefaultFlags(after)
	if from == nil || to == nil {
		return nil
	}
	return from.MoveTo(to, sizing.ProviderCatalogue(ProviderOf(before)).Quotas(before.Clusters[0].Brokers[0].Hardware))
}

func clusterWithDefaultFlags(spec *scenario.Spec) *planpage.Cluster {
	catalogues := []*sizing.Catalogue{sizing.ProviderCatalogue(ProviderOf(spec))}
	c, err := NewExistingCluster(&Workload{Spec: spec, flags: DefaultFlags()}, catalogues)
	if err != nil {
		return nil
	}
	return c.Cluster
}
