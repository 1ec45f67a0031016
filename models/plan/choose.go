package plan

import (
	"cmp"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	// maxBrokers is the size above which a cluster is better split in two. It is a judgement call;
	// MSK allows 60 brokers on KRaft by default.
	maxBrokers = 150
	// PriceTolerance is the price ratio up to which a plan with fewer brokers is preferred over a
	// cheaper one, because every broker must be patched and restarted and can fail. It is a
	// judgement call.
	PriceTolerance = 1.01
)

// A Plan is a cluster that is sized for a Demand.
type Plan struct {
	Machine           *Machine
	Disk              Disk
	Brokers           int
	Partitions        int
	ConsumersPerGroup int // number of consumers in each group
	Usages            []Usage
	Cost              Cost
	// BindingConstraint explains why the plan cannot have fewer brokers. It is the most strained
	// resource of the next smaller cluster, or of this cluster if it is already the smallest
	// allowed.
	BindingConstraint Usage
}

// BrokerCapacity returns the sustained capacity of each broker in the plan.
func (p *Plan) BrokerCapacity() BrokerCapacity { return p.Machine.capacityWith(p.Disk) }

// A Rejection records an instance type for which no cluster size meets the demand.
type Rejection struct {
	Machine    *Machine
	Brokers    int   // largest number of brokers that was tried
	Bottleneck Usage // the resource that is still overloaded at that size
}

// ChoosePlans finds the cheapest cluster of each instance type that meets the demand, and rejects
// the types that have none. The best plan comes first: the cheapest, or one with fewer brokers that
// costs only slightly more.
func ChoosePlans(c *Catalogue, d *Demand) ([]Plan, []Rejection) {
	var plans []Plan
	var rejected []Rejection
	sizes := d.candidateSizes()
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
			if plans[i].Cost.Total() <= plans[0].Cost.Total()*PriceTolerance && plans[i].Brokers < plans[first].Brokers {
				first = i
			}
		}
		best := plans[first]
		plans = slices.Insert(slices.Delete(plans, first, first+1), 0, best)
	}
	return plans, rejected
}

// A candidateSize is a number of brokers, together with the demand and its partition count at that
// size.
type candidateSize struct {
	brokers int
	demand  Demand
}

// MinBrokersForReplicas returns the number of brokers needed to hold all replicas of a partition.
func (d *Demand) MinBrokersForReplicas() int {
	return max(1, ceilInt(d.ReplicationFactor), d.MinBrokers)
}

// MinBalancedBrokers returns the smallest broker count that holds all replicas and balances leaders
// evenly.
func (d *Demand) MinBalancedBrokers() int { return d.nextBalancedSize(d.MinBrokersForReplicas() - 1) }

// candidateSizes returns the cluster sizes to try, from MinBalancedBrokers up to maxBrokers.
func (d *Demand) candidateSizes() []candidateSize {
	var all []candidateSize
	for n := d.MinBalancedBrokers(); n <= maxBrokers; n = d.nextBalancedSize(n) {
		s := candidateSize{n, *d}
		s.demand.Partitions = d.PartitionCountFor(n)
		all = append(all, s)
	}
	return all
}

// nextBalancedSize returns the next larger broker count that has equally many brokers per zone and
// lets every broker lead under Kafka's default placement. For each partition Kafka advances by one
// zone and by one broker within each zone. With three zones of three brokers it returns to the
// first broker after three partitions, so six of the nine brokers lead nothing.
//
// Source: metadata/.../placement/StripedReplicaPlacer.java, whose comment uses this example.
func (d *Demand) nextBalancedSize(brokers int) int {
	zones := max(1, d.Zones)
	for each := brokers/zones + 1; ; each++ {
		if gcd(each, zones) == 1 {
			return each * zones
		}
	}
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
func (c *Catalogue) cheapestPlanFor(m *Machine, sizes []candidateSize) (best *Plan, rejection Rejection) {
	kinds := make([]*Volume, 0, len(c.Volumes))
	if m.LocalDiskSize > 0 {
		kinds = append(kinds, nil)
	}
	if m.VolumeBandwidth > 0 {
		for i := range c.Volumes {
			kinds = append(kinds, &c.Volumes[i])
		}
	}
	for _, v := range kinds {
		p, rejected := c.smallestPlanWith(m, v, sizes)
		switch {
		case p == nil && (rejection.Machine == nil || rejected.Bottleneck.Strain() < rejection.Bottleneck.Strain()):
			rejection = rejected
		case p != nil && (best == nil || p.Cost.Total() < best.Cost.Total()):
			best = p
		}
	}
	return best, rejection
}

// smallestPlanWith returns the smallest cluster of an instance type and a volume type that meets
// the demand.
func (c *Catalogue) smallestPlanWith(m *Machine, v *Volume, sizes []candidateSize) (*Plan, Rejection) {
	var before Usage
	for i := range sizes {
		p := c.planWithSize(m, v, &sizes[i])
		busiest := MostStrained(p.Usages)
		if busiest.Strain() <= 1 {
			if i > 0 {
				p.BindingConstraint = before
			}
			return &p, Rejection{}
		}
		before = busiest
	}
	return nil, Rejection{m, sizes[len(sizes)-1].brokers, before}
}

// planWithSize returns the plan for a given cluster size, whether or not it meets the demand.
func (c *Catalogue) planWithSize(m *Machine, v *Volume, s *candidateSize) Plan {
	d := &s.demand
	p := Plan{Machine: m, Disk: c.chooseDisk(m, v, d, s.brokers), Brokers: s.brokers, Partitions: d.Partitions, ConsumersPerGroup: d.ConsumersForPartitions(d.Partitions)}
	b := p.BrokerCapacity()
	p.Usages = d.Usages(&b, s.brokers)
	p.BindingConstraint = MostStrained(p.Usages)
	p.Cost = c.monthlyCost(&p, d)
	return p
}

// NextLargerPlan returns plan p with the next larger balanced number of brokers.
func (c *Catalogue) NextLargerPlan(p *Plan, d *Demand) Plan {
	s := candidateSize{d.nextBalancedSize(p.Brokers), *d}
	s.demand.Partitions = d.PartitionCountFor(s.brokers)
	larger := c.planWithSize(p.Machine, p.Disk.Volume, &s)
	larger.BindingConstraint = p.BindingConstraint
	return larger
}

// usagesWithBrokers returns the resource usage of plan p if it had n brokers, with their disks
// resized to match.
func (c *Catalogue) usagesWithBrokers(p *Plan, d *Demand, n int) []Usage {
	b := p.Machine.capacityWith(c.chooseDisk(p.Machine, p.Disk.Volume, d, n))
	return d.Usages(&b, n)
}

// chooseDisk returns the disk for each of n brokers: the instance's local disks, or a volume with
// the size and throughput that the demand needs, within the limits of the volume type.
func (c *Catalogue) chooseDisk(m *Machine, v *Volume, d *Demand, n int) Disk {
	if v == nil {
		return Disk{Size: m.LocalDiskSize, Throughput: m.DiskWrite}
	}
	const step = 10 * unit.GiB
	needed, _ := d.diskUsage(n)
	size := unit.Bytes(math.Ceil(needed/DiskSpace.maxUtilization(Healthy)/float64(step))) * step
	disk := Disk{Volume: v, Size: min(size, v.MaxSize)}
	maxThroughput := min(m.VolumeBandwidth, v.maxSustainedThroughput(disk.Size))
	b := m.capacityWith(Disk{Volume: v, Size: disk.Size, Throughput: maxThroughput})
	for _, u := range d.Usages(&b, n) {
		if u.Resource == DiskThroughput {
			disk.Throughput = max(disk.Throughput, unit.ByteRate(u.Load/u.MaxUtilization))
		}
	}
	const mib = unit.ByteRate(unit.MiB)
	disk.Throughput = min(max(unit.ByteRate(math.Ceil(float64(disk.Throughput/mib)))*mib, min(v.Throughput, maxThroughput)), v.maxSustainedThroughput(disk.Size))
	return disk
}
