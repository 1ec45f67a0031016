package plan

import "strings"

// ClusterPrice returns the monthly price of a given number of brokers with their volumes,
// controllers and traffic between zones. Consumers are not included. If hardware names an instance
// type of the catalogue, such as "m5.large" or "m5.large-gp3", the brokers are of that type;
// otherwise they are the cheapest type that meets the demand. The result is 0 if there is no such
// type.
func (c *Catalogue) ClusterPrice(d *Demand, brokers int, hardware string) float64 {
	instance, volume, _ := strings.Cut(hardware, "-")
	s := candidateClusterSize{brokers, *d}
	s.demand.Partitions = d.PartitionCountFor(brokers)
	price := func(p *Plan) float64 { return p.Cost.Total() - p.Cost.PriceOf(CostConsumers) }
	cheapest := 0.0
	for i := range c.Machines {
		m := &c.Machines[i]
		if m.Name == instance {
			return price(new(c.planWithSize(m, c.findVolumeType(m, volume), &s)))
		}
		if p, _ := c.cheapestPlanFor(m, []candidateClusterSize{s}); p != nil && (cheapest == 0 || price(p) < cheapest) {
			cheapest = price(p)
		}
	}
	return cheapest
}

// findVolumeType returns the named volume type, or else the catalogue's first. It returns nil for
// an instance with local disks.
func (c *Catalogue) findVolumeType(m *InstanceType, name string) *VolumeType {
	if m.LocalDiskSize > 0 {
		return nil
	}
	for i := range c.Volumes {
		if c.Volumes[i].Name == name {
			return &c.Volumes[i]
		}
	}
	return &c.Volumes[0]
}
