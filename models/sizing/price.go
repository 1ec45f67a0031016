package sizing

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// ProviderOf returns the provider that offers the hardware's instance type, or "" if none does.
func ProviderOf(h *scenario.Hardware) string {
	entry, _ := hardware.FindInstanceType(h.InstanceType())
	return entry.Provider
}

// FindInstanceType returns the catalogue's entry for the hardware, or nil. It also finds the MSK
// broker that runs on an EC2 type, and the reverse.
func (c *Catalogue) FindInstanceType(h *scenario.Hardware) *InstanceType {
	i := slices.IndexFunc(c.Machines, func(m InstanceType) bool {
		return BaseTypeName(m.Name) == BaseTypeName(h.InstanceType())
	})
	if i >= 0 {
		return &c.Machines[i]
	}
	return nil
}

// LargerInstanceTypes returns the larger sizes in the family of the hardware's instance type, smallest first.
func (c *Catalogue) LargerInstanceTypes(h *scenario.Hardware) (larger []*InstanceType) {
	family := func(name string) string {
		if end := strings.LastIndexAny(name, ".-"); end >= 0 {
			return name[:end]
		}
		return name[:max(0, strings.IndexAny(name, "0123456789"))]
	}
	current := c.FindInstanceType(h)
	for i := 0; current != nil && i < len(c.Machines); i++ { // A catalogue lists each family from the smallest size up.
		if m := &c.Machines[i]; family(m.Name) == family(current.Name) && m.Cores > current.Cores {
			larger = append(larger, m)
		}
	}
	return larger
}

// BaseTypeName returns the name of an instance type without the prefix that MSK adds.
func BaseTypeName(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(name, "kafka."), "express.")
}

// PriceCluster returns an existing cluster as a plan, with its bill. If
// diskSize is 0, the volumes are sized for the demand. If the catalogue lacks the cluster's instance
// type, the brokers are of the cheapest type that meets the demand, and the result is nil if there is none.
func (c *Catalogue) PriceCluster(d *Demand, cluster *scenario.Cluster, diskSize unit.Bytes) *Plan {
	h := cluster.Brokers[0].Hardware
	s := candidateClusterSize{len(cluster.Brokers), *d}
	s.demand.Partitions = d.PartitionCountFor(s.brokers)
	var p *Plan
	if m := c.FindInstanceType(h); m != nil {
		p = new(c.planWithSize(m, c.volumeOf(m, h), &s))
		p.Disk.Throughput = h.DiskWrite
	} else {
		p = c.cheapestPlanOfSize(s)
		if p == nil {
			return nil
		}
	}
	if p.Disk.Volume != nil && diskSize > 0 {
		p.Disk.Size = diskSize
	}
	p.Cost = c.monthlyCost(p, d, cluster.Controllers)
	p.Cost.Consumers = MonthlyPrice(float64(d.initialConsumers) * c.ConsumerHourlyPrice())
	return p
}

// ScenarioClusterPrice returns the monthly list price in USD of one of a scenario's clusters, without its
// consumers. An instance type that no catalogue has is priced at its price_per_hour, which may be 0.
func ScenarioClusterPrice(spec *scenario.Spec, cluster int) float64 {
	brokers := spec.Clusters[cluster].InitialBrokers()
	h := brokers[0].Hardware
	provider := ProviderOf(h)
	if provider == "" {
		return float64(len(brokers)) * MonthlyPrice(h.PricePerHour)
	}
	existing := spec.Clusters[cluster]
	d := Demand{ToleratedFailure: ZoneLost, FetchesFromFollowers: AllGroupsFetchFromFollowers(spec)}
	disk := h.Disk
	if d.SetLoadFromScenario(spec) != nil { // The stored data is unknown, so only the traffic and the volumes count.
		d = peakTraffic(spec, cluster)
		disk = cmp.Or(h.Disk, unit.TiB)
		var meanIngress float64
		for t, rate := range spec.PartitionWriteRatesByTopic(0) {
			if topic := &spec.Topics[t]; topic.Cluster == cluster {
				meanIngress += float64(rate * float64(topic.Partitions))
			}
		}
		d.MeanToPeakRatio = min(1, meanIngress/float64(d.PeakIngress))
		d.FetchesFromFollowers = AllGroupsFetchFromFollowers(spec)
	}
	existing.Brokers = brokers
	d.ConsumerThroughput = cmp.Or(d.ConsumerThroughput, d.PeakIngress)
	d.SetZoneCountFromCluster(&existing)
	return ProviderCatalogue(provider).PriceCluster(&d, &existing, disk).Cost.Total()
}

// FindVolumeType returns the hardware's volume type. It is nil for local disks, managed storage and unknown hardware.
func (c *Catalogue) FindVolumeType(h *scenario.Hardware) *VolumeType {
	if m := c.FindInstanceType(h); m != nil {
		return c.volumeOf(m, h)
	}
	return nil
}

// volumeOf returns the volume type that the hardware's name mentions, or else the instance type's default
// storage, which is nil for local disks.
func (c *Catalogue) volumeOf(m *InstanceType, h *scenario.Hardware) *VolumeType {
	options := c.storageOptions(m)
	named := slices.IndexFunc(options, func(v *VolumeType) bool {
		return v != nil && strings.Contains(h.Name, "-"+v.Name)
	})
	return options[max(0, named)]
}

func (c *Catalogue) cheapestPlanOfSize(s candidateClusterSize) (cheapest *Plan) {
	for i := range c.Machines {
		p, _ := c.cheapestPlanFor(&c.Machines[i], []candidateClusterSize{s})
		if p != nil && (cheapest == nil || p.Cost.Total() < cheapest.Cost.Total()) {
			cheapest = p
		}
	}
	return cheapest
}

// ApplyPublishedLimits adds the limits that a managed service publishes for the hardware, if any.
func (c *Catalogue) ApplyPublishedLimits(b *BrokerCapacity, h *scenario.Hardware) {
	q := c.Quotas(h)
	b.MaxPartitionIngress = q.PartitionIngress
	b.IsReplacedOnFailure = q.ReplacesFailedBrokers
	if m := c.FindInstanceType(h); m != nil {
		b.MaxIngress = m.MaxIngress
		b.MaxEgress = m.MaxEgress
		b.MaxReplicas = m.MaxReplicas
		b.HasManagedStorage = c.HasManagedStorage()
		b.MaxUtilization = m.maxUtilization
	}
}
