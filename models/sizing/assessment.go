package sizing

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An Assessment holds the capacity of an existing cluster under a permanent load, and its headroom.
type Assessment struct {
	Limits []Limit // as from FindLimits
	// Usages are those of an average broker, except for disk space, which is that of the fullest disk.
	Usages           []ResourceUsage
	RequiredDiskSize float64 // bytes per broker, with headroom

	finder   *limitFinder
	capacity *BrokerCapacity
}

// Assess calculates the limits and the headroom of the scenario's cluster. d is the scenario's load.
func Assess(spec *scenario.Spec, d *Demand, b *BrokerCapacity) *Assessment {
	spec = d.withLocalRetention(spec)
	f := newLimitFinder(spec, new(workload.PartitionFractionCache))
	n := len(spec.Clusters[0].Brokers)
	a := &Assessment{Limits: f.findLimits(b, 0), Usages: d.ResourceUsages(b, n), finder: f, capacity: b}
	rates := f.retainedRates(0)
	room := d.diskReserveFactor(b, n)
	bytes, doubled := room*f.fullestDiskBytes(rates, 1), room*f.fullestDiskBytes(rates, 2)
	a.RequiredDiskSize = bytes / DiskSpace.maxUtilization(Healthy)
	if i := slices.IndexFunc(a.Usages, func(u ResourceUsage) bool { return u.Resource == DiskSpace }); i >= 0 {
		a.Usages[i].Load = bytes
		a.Usages[i].FixedLoad = max(0, bytes-(doubled-bytes))
	}
	return a
}

// LimitsWithBrokers returns the limits after the partitions have been rebalanced over n brokers.
func (a *Assessment) LimitsWithBrokers(n int) []Limit {
	return newLimitFinder(rebalanced(a.finder.DeclaredSpec(), n),
		a.finder.PartitionShareCache).findLimits(a.capacity, 0)
}

// rebalanced returns a copy of a scenario whose partitions are spread over n brokers.
func rebalanced(spec *scenario.Spec, n int) *scenario.Spec {
	spec = withBrokerCount(spec, n)
	spec.Clusters[0].BalancedLeaders = true
	spec.Topics = slices.Clone(spec.Topics)
	for t := range spec.Topics {
		spec.Topics[t].Assignment = nil
	}
	return spec
}

// withBrokerCount returns a copy of a scenario whose first cluster has n brokers, spread over its racks.
func withBrokerCount(spec *scenario.Spec, n int) *scenario.Spec {
	resized := *spec
	racks := spec.Clusters[0].Racks()
	resized.Clusters = slices.Clone(spec.Clusters)
	c := &resized.Clusters[0]
	c.Brokers = slices.Repeat(c.Brokers[:1], n)
	c.Added = 0
	for i := range c.Brokers {
		c.Brokers[i].ID = i + 1
		c.Brokers[i].Rack = racks[i%len(racks)]
	}
	return &resized
}

// withLocalRetention returns the scenario with d.LocalRetention set for the topics that it applies to.
func (d *Demand) withLocalRetention(spec *scenario.Spec) *scenario.Spec {
	result := *spec
	result.Topics = slices.Clone(spec.Topics)
	for t := range result.Topics {
		if c := &result.Topics[t].Config; d.tiersTopic(c) {
			c.Tiered.Enabled = true
			c.Tiered.LocalRetentionTime = d.LocalRetention
		}
	}
	return &result
}
