package plan

import "github.com/kafkasim/kafkasim/sim/unit"

const (
	hoursPerMonth   = 30 * 24
	secondsPerMonth = hoursPerMonth * 3600
	controllerCount = 3
)

// A CostLineItem is one item of a monthly bill.
type CostLineItem struct {
	Item  string  `json:"what"`
	Price float64 `json:"price"` // price per 30-day month, in the catalogue's currency
}

// A MonthlyCost is the itemized cost of a cluster for a 30-day month.
type MonthlyCost struct {
	Lines []CostLineItem `json:"lines"`
	// FollowerFetchSavings is the amount saved if consumers fetch from the nearest replica
	// (client.rack, KIP-392).
	FollowerFetchSavings float64 `json:"nearest"`
}

// Total returns the sum of all cost lines.
func (c *MonthlyCost) Total() float64 {
	sum := 0.0
	for _, l := range c.Lines {
		sum += l.Price
	}
	return sum
}

// PriceOf returns the monthly price of the named line item, or 0 if the bill has no such item.
func (c *MonthlyCost) PriceOf(item string) float64 {
	for _, l := range c.Lines {
		if l.Item == item {
			return l.Price
		}
	}
	return 0
}

// The names of the line items in a cluster's monthly bill.
const (
	CostBrokers       = "brokers"
	CostVolumes       = "volumes"
	CostObjectStorage = "object storage"
	CostControllers   = "controllers"
	CostZoneTransfer  = "transfer between zones"
	CostConsumers     = "consumers"
)

func (c *Catalogue) monthlyCost(p *Plan, d *Demand) MonthlyCost {
	n := float64(p.Brokers)
	lines := []CostLineItem{{CostBrokers, n * p.Machine.PricePerHour * hoursPerMonth}}
	if v := p.Disk.Volume; v != nil {
		each := float64(p.Disk.Size)/float64(unit.GiB)*v.PricePerGiBMonth +
			max(0, float64(p.Disk.Throughput-v.Throughput))/float64(unit.MiB)*v.PricePerMiB
		lines = append(lines, CostLineItem{CostVolumes, n * each})
	}
	if d.TieredBytes > 0 {
		lines = append(lines, CostLineItem{CostObjectStorage, float64(d.TieredBytes) / float64(unit.GiB) * c.ObjectStoragePrice})
	}
	zones := c.zoneTransferCost(d, false)
	small, share := &c.cheapestInstanceType, 1.0
	if d.Autoscaled {
		share = d.MeanToPeakRatio
	}
	lines = append(lines,
		CostLineItem{CostControllers, controllerCount * small.PricePerHour * hoursPerMonth},
		CostLineItem{CostZoneTransfer, zones},
		CostLineItem{CostConsumers, float64(p.ConsumersPerGroup) * d.ConsumerGroupsPerByte * share * c.ConsumerHourlyPrice() * hoursPerMonth},
	)
	return MonthlyCost{lines, zones - c.zoneTransferCost(d, true)}
}

// zoneTransferCost returns the monthly cost of cross-zone traffic.
func (c *Catalogue) zoneTransferCost(d *Demand, fetchFromFollower bool) float64 {
	return float64(d.CrossZoneTraffic(fetchFromFollower)) * secondsPerMonth / float64(unit.GiB) * c.ZoneTransferPrice
}

// CrossZoneTraffic returns the traffic between zones, averaged over the day. With Z zones, a client
// is in the same zone as its leader 1/Z of the time. A follower is in a different zone from its
// leader unless there are more replicas than zones. With client.rack, consumers fetch from the
// nearest replica, which is free if every zone has one.
func (d *Demand) CrossZoneTraffic(fetchFromFollower bool) unit.ByteRate {
	if d.Zones < 2 {
		return 0
	}
	z := float64(d.Zones)
	remoteFraction, replication := 1-1/z, d.ReplicationFactor-1
	if d.ReplicationFactor > z {
		replication = d.ReplicationFactor * remoteFraction
	}
	reads := d.ConsumerGroupsPerByte * remoteFraction
	if fetchFromFollower {
		reads = d.ConsumerGroupsPerByte * max(0, 1-d.ReplicationFactor/z)
	}
	return unit.ByteRate(float64(d.PeakIngress) * d.MeanToPeakRatio * (remoteFraction + replication + reads))
}
