package sizing

import (
	"cmp"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	// MaxBrokers is the size above which a cluster is better split in two. It is a judgement call;
	// MSK allows 60 brokers on KRaft by default.
	MaxBrokers = 150
	// MaxPriceRatioForFewerBrokers limits how much more a plan with fewer brokers may cost and
	// still be preferred over the cheapest plan. Fewer brokers are preferable because every broker
	// must be patched and restarted, and can fail. The value is a judgement call.
	MaxPriceRatioForFewerBrokers = 1.01
)

// A Plan is a cluster that is sized for a Demand.
type Plan struct {
	Catalogue         *Catalogue
	Machine           *InstanceType
	Disk              Disk
	Brokers           int
	Partitions        int
	ConsumersPerGroup int // number of consumers in each group
	ResourceUsages    []ResourceUsage
	Cost              MonthlyCost
	// BindingConstraint explains why the plan cannot have fewer brokers. It is the resource that is
	// most overloaded in the next smaller cluster. If this cluster is already the smallest allowed,
	// it is the resource closest to its limit.
	BindingConstraint ResourceUsage
}

// BrokerCapacity returns the sustained capacity of each broker in the plan.
func (p *Plan) BrokerCapacity() BrokerCapacity { return p.Machine.brokerCapacityWithDisk(p.Disk) }

// A RejectedInstanceType records an instance type for which no cluster size meets the demand.
type RejectedInstanceType struct {
	Machine    *InstanceType
	Brokers    int           // largest number of brokers that was tried
	Bottleneck ResourceUsage // usage of the resource that is still overloaded with that many brokers
}

// ChoosePlans finds the cheapest cluster of each instance type that meets the demand, and rejects
// the types that have none. The best plan comes first: the cheapest, or one with fewer brokers that
// costs only slightly more.
func ChoosePlans(c *Catalogue, d *Demand) ([]Plan, []RejectedInstanceType) {
	var plans []Plan
	var rejected []RejectedInstanceType
	if c.UnsupportedReason(d) != "" {
		return nil, nil
	}
	sizes := d.candidateClusterSizes(c.brokerLimit())
	for i := range c.Machines {
		m := &c.Machines[i]
		best, rejection := c.cheapestPlanFor(m, sizes)
		if best == nil {
			rejected = append(rejected, rejection)
			continue
		}
		plans = append(plans, *best)
	}
	slices.SortStableFunc(plans, func(a, b Plan) int { return cmp.Compare(a.Cost.Total(), b.Cost.Total()) })
	if len(plans) > 0 {
		first := 0
		for i := range plans {
			if plans[i].Cost.Total() <= plans[0].Cost.Total()*MaxPriceRatioForFewerBrokers &&
				plans[i].Brokers < plans[first].Brokers {
				first = i
			}
		}
		best := plans[first]
		plans = slices.Insert(slices.Delete(plans, first, first+1), 0, best)
	}
	return plans, rejected
}

// A candidateClusterSize is a broker count to evaluate, together with a copy of the demand whose
// partition count suits that many brokers.
type candidateClusterSize struct {
	brokers int
	demand  Demand
}

// MinBrokersForReplicas returns the number of brokers needed to hold all replicas of a partition.
func (d *Demand) MinBrokersForReplicas() int {
	return max(1, ceilInt(d.ReplicationFactor), d.MinBrokers)
}

// MinBalancedBrokers returns the smallest broker count that holds all replicas and balances leaders
// evenly.
func (d *Demand) MinBalancedBrokers() int {
	return d.nextBalancedBrokerCount(d.MinBrokersForReplicas() - 1)
}

// candidateClusterSizes returns the cluster sizes to try, from MinBalancedBrokers up to limit.
func (d *Demand) candidateClusterSizes(limit int) []candidateClusterSize {
	var all []candidateClusterSize
	for n := d.MinBalancedBrokers(); n <= limit; n = d.nextBalancedBrokerCount(n) {
		s := candidateClusterSize{n, *d}
		s.demand.Partitions = d.PartitionCountFor(n)
		all = append(all, s)
	}
	return all
}

// nextBalancedBrokerCount returns the next larger broker count that has equally many brokers per
// zone and gives every broker leaders under Kafka's default placement. For each partition, Kafka
// advances by one zone and by one broker within each zone. With three zones of three brokers, it
// returns to the first broker after three partitions, so six of the nine brokers lead no partition.
//
// Source: metadata/.../placement/StripedReplicaPlacer.java, whose comment uses this example.
func (d *Demand) nextBalancedBrokerCount(brokers int) int {
	zones := max(1, d.Zones)
	for each := brokers/zones + 1; ; each++ {
		if gcd(each, zones) == 1 {
			return each * zones
		}
	}
}

// PreviousBalancedBrokerCount returns the next smaller broker count that plans consider, or 0.
func (d *Demand) PreviousBalancedBrokerCount(brokers int) (previous int) {
	for n := d.MinBalancedBrokers(); n < brokers; n = d.nextBalancedBrokerCount(n) {
		previous = n
	}
	return previous
}

// gcd returns the greatest common divisor of a and b.
func gcd(a, b int) int {
	for b > 0 {
		a, b = b, a%b
	}
	return a
}

// cheapestPlanFor returns the cheapest cluster of an instance type, over all storage options that
// the type supports.
func (c *Catalogue) cheapestPlanFor(
	m *InstanceType,
	sizes []candidateClusterSize,
) (best *Plan, rejection RejectedInstanceType) {
	for _, v := range c.storageOptions(m) {
		p, rejected := c.smallestSufficientPlan(m, v, sizes)
		switch {
		case p == nil && (rejection.Machine == nil ||
			rejected.Bottleneck.FractionOfAllowedLoad() < rejection.Bottleneck.FractionOfAllowedLoad()):
			rejection = rejected
		case p != nil && (best == nil || p.Cost.Total() < best.Cost.Total()):
			best = p
		}
	}
	return best, rejection
}

// smallestSufficientPlan returns the smallest cluster of an instance type and a volume type that meets
// the demand.
func (c *Catalogue) smallestSufficientPlan(
	m *InstanceType,
	v *VolumeType,
	sizes []candidateClusterSize,
) (*Plan, RejectedInstanceType) {
	var before ResourceUsage
	for i := range sizes {
		p := c.planWithSize(m, v, &sizes[i])
		busiest := UsageClosestToLimit(p.ResourceUsages)
		if busiest.FractionOfAllowedLoad() <= 1 {
			if i > 0 {
				p.BindingConstraint = before
			}
			return &p, RejectedInstanceType{}
		}
		before = busiest
	}
	return nil, RejectedInstanceType{m, sizes[len(sizes)-1].brokers, before}
}

// planWithSize returns the plan for a given cluster size, whether or not it meets the demand.
func (c *Catalogue) planWithSize(m *InstanceType, v *VolumeType, s *candidateClusterSize) Plan {
	d := &s.demand
	p := Plan{
		Catalogue:         c,
		Machine:           m,
		Disk:              c.chooseDisk(m, v, d, s.brokers),
		Brokers:           s.brokers,
		Partitions:        d.Partitions,
		ConsumersPerGroup: d.ConsumersForPartitions(d.Partitions),
	}
	b := p.BrokerCapacity()
	p.ResourceUsages = d.ResourceUsages(&b, s.brokers)
	p.BindingConstraint = UsageClosestToLimit(p.ResourceUsages)
	p.Cost = c.monthlyCost(&p, d, controllerCount)
	return p
}

// NextLargerPlan returns plan p with the next larger balanced number of brokers, or p itself if
// a managed service allows no more.
func (c *Catalogue) NextLargerPlan(p *Plan, d *Demand) Plan {
	s := candidateClusterSize{d.nextBalancedBrokerCount(p.Brokers), *d}
	if c.Managed != nil && s.brokers > c.brokerLimit() {
		return *p
	}
	s.demand.Partitions = d.PartitionCountFor(s.brokers)
	larger := c.planWithSize(p.Machine, p.Disk.Volume, &s)
	larger.BindingConstraint = p.BindingConstraint
	return larger
}

// ResizedFor returns the smallest cluster of the plan's instance and volume types for another demand.
// If there is none, it returns the provider's best plan, which may be nil.
func (p *Plan) ResizedFor(d *Demand) *Plan {
	c := p.Catalogue
	if c.UnsupportedReason(d) == "" {
		resized, _ := c.smallestSufficientPlan(p.Machine, p.Disk.Volume, d.candidateClusterSizes(c.brokerLimit()))
		if resized != nil {
			return resized
		}
	}
	return c.BestPlan(d)
}

// usagesWithBrokers returns the resource usage of plan p if it had n brokers, with their disks
// resized to match.
func (c *Catalogue) usagesWithBrokers(p *Plan, d *Demand, n int) []ResourceUsage {
	b := p.Machine.brokerCapacityWithDisk(c.chooseDisk(p.Machine, p.Disk.Volume, d, n))
	return d.ResourceUsages(&b, n)
}

// chooseDisk returns the disk for each of n brokers: the instance's local disks, or a volume with
// the size and throughput that the demand needs, within the limits of the volume type.
func (c *Catalogue) chooseDisk(m *InstanceType, v *VolumeType, d *Demand, n int) Disk {
	if v == nil {
		return Disk{Size: m.LocalDiskSize, Throughput: m.DiskWrite}
	}
	const step = 10 * unit.GiB
	needed := d.RequiredDiskSize(new(m.brokerCapacityWithDisk(Disk{})), n)
	size := unit.Bytes(math.Ceil(needed/float64(step))) * step
	disk := Disk{Volume: v, Size: min(size, v.MaxSize)}
	maxThroughput := min(m.VolumeBandwidth, v.maxSustainedThroughput(disk.Size))
	b := m.brokerCapacityWithDisk(Disk{Volume: v, Size: disk.Size, Throughput: maxThroughput})
	for _, u := range d.ResourceUsages(&b, n) {
		if u.Resource == DiskThroughput {
			disk.Throughput = max(disk.Throughput, unit.ByteRate(u.Load/u.MaxUtilization))
		}
	}
	const mib = unit.ByteRate(unit.MiB)
	disk.Throughput = min(max(unit.ByteRate(math.Ceil(float64(disk.Throughput/mib)))*mib,
		min(v.Throughput, maxThroughput)), v.maxSustainedThroughput(disk.Size))
	return disk
}
