package sizing

import (
	"cmp"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Resource is a broker resource that can be exhausted.
type Resource uint8

// The resources of a broker.
const (
	NetworkIn Resource = iota
	NetworkOut
	DiskThroughput
	CPU
	DiskSpace
	PartitionCount
	IngressLimit // a managed service's limit on the traffic from producers
	EgressLimit  // a managed service's limit on the traffic to consumers
	Uploads      // the mean upload rate that the quota and the copier threads of tiered storage allow
)

// Label returns the name of the resource for people.
func (r Resource) Label() string {
	return [...]string{
		"network in", "network out", "disk throughput", "CPU", "disk space", "replica count", "ingress quota",
		"egress quota", "upload rate",
	}[r]
}

// String returns the name of the resource in JSON.
func (r Resource) String() string {
	return [...]string{
		"network in", "network out", "disk throughput", "cpu", "disk space", "partitions", "ingress quota",
		"egress quota", "upload rate",
	}[r]
}

// Unit returns the unit of the resource's load, in the form that format.Quantity accepts.
func (r Resource) Unit() string {
	return [...]string{"bytes/s", "bytes/s", "bytes/s", "cores", "bytes", "", "bytes/s", "bytes/s", "bytes/s"}[r]
}

// maxUtilization returns the fraction of a resource that a plan may use in state s. The rest is
// headroom for unforeseen load.
//
// Source: the default goals of Cruise Control (0.7 for CPU, 0.8 for network and disk). Catch-up and
// re-replication are computed to finish in time, so they may use the full capacity. AWS's MSK
// sizing script uses 0.75 of the published ingress limit, and all of the egress limit.
func (r Resource) maxUtilization(s ClusterState) float64 {
	switch {
	case s.IsRecovery() || r == PartitionCount || r == EgressLimit:
		return 1
	case r == IngressLimit:
		return 0.75
	case r == CPU:
		return 0.7
	}
	return 0.8
}

// A ResourceUsage is the load on one resource of a broker in one cluster state.
type ResourceUsage struct {
	Resource       Resource
	State          ClusterState
	Load           float64 // amount of the resource in use, in the unit given by Resource.Unit
	FixedLoad      float64 // part of Load that does not grow with the demand
	Capacity       float64 // total amount of the resource on one broker
	MaxUtilization float64 // fraction of Capacity that a plan may use
}

// Utilization returns the load as a fraction of the capacity.
func (u ResourceUsage) Utilization() float64 { return u.Load / u.Capacity }

// FractionOfAllowedLoad returns the utilization divided by MaxUtilization. A plan is insufficient
// if this exceeds 1 for any resource.
func (u ResourceUsage) FractionOfAllowedLoad() float64 { return u.Utilization() / u.MaxUtilization }

// LoadFactorAtSaturation returns the multiple of the demand at which the resource reaches its full
// capacity.
func (u ResourceUsage) LoadFactorAtSaturation() float64 { return u.loadFactorAt(u.Capacity) }

// SafeGrowthFactor returns the multiple of the demand at which the resource reaches MaxUtilization.
func (u ResourceUsage) SafeGrowthFactor() float64 {
	return u.loadFactorAt(u.Capacity * u.MaxUtilization)
}

func (u ResourceUsage) loadFactorAt(limit float64) float64 {
	if u.Load <= u.FixedLoad {
		return math.Inf(1)
	}
	return max(0, limit-u.FixedLoad) / (u.Load - u.FixedLoad)
}

// ResourceUsages returns the load that the demand puts on each of n brokers, for every required state and
// resource.
func (d *Demand) ResourceUsages(b *BrokerCapacity, n int) []ResourceUsage {
	states := d.clusterStatesToTolerate()
	all := make([]ResourceUsage, 0, 4*len(states)+2)
	add := func(r Resource, s ClusterState, load, fixed, limit float64) {
		most := r.maxUtilization(s)
		if s == Healthy && r <= CPU {
			most = min(most, cmp.Or(d.MaxUtilization, 1), cmp.Or(b.MaxUtilization, 1))
		}
		// Only one of the brokers on the machine has the extra load.
		if s == Rereplicating && b.IsShared(r) && r != NetworkOut {
			// all starts with the healthy state, in the order of Resource.
			load = all[r].Load + (load-all[r].Load)/float64(n)
		}
		limit *= b.shareOf(r, float64(n)*(1-d.fractionOfBrokersDown(n, s)))
		all = append(all, ResourceUsage{r, s, load, fixed, limit, most})
	}
	cleanerDisk, cleanerCores := d.cleanerLoad(b, n)
	fixedCores, _ := d.CPUCost(b, n)
	for _, s := range states {
		if s == Rereplicating && b.HasManagedStorage {
			continue
		}
		t := d.TrafficPerBroker(n, s)
		if s == CatchingUp && b.pageCacheSeconds(t.DiskWrite) > d.ToleratedConsumerOutage.Seconds() {
			t.DiskRead = 0
		}
		demand := d.resourceDemand(b, n, s, t)
		add(NetworkIn, s, demand[host.NetworkIn], 0, float64(b.NetworkRate))
		add(NetworkOut, s, demand[host.NetworkOut], 0, float64(b.NetworkRate))
		add(DiskThroughput, s, demand[host.DiskBusyTime]+cleanerDisk, 0, float64(b.DiskWriteRate))
		add(CPU, s, cleanerCores+fixedCores+demand[host.CPU], fixedCores, float64(b.Cores))
	}
	replicas := float64(d.PartitionCountFor(n)) * d.ReplicationFactor / float64(n)
	add(PartitionCount, Healthy, replicas, replicas, float64(b.RecommendedReplicas()))
	ingress := float64(d.PeakIngress) / float64(n)
	if b.MaxIngress > 0 && b.MaxEgress > 0 {
		add(IngressLimit, Healthy, ingress, 0, float64(b.MaxIngress))
		add(EgressLimit, Healthy, ingress*(d.ConsumerGroupsPerByte+d.mirrorCount()), 0, float64(b.MaxEgress))
	}
	if d.maxUploadRate > 0 && !b.HasManagedStorage {
		for _, s := range slices.Compact([]ClusterState{Healthy, d.ToleratedFailure}) {
			add(Uploads, s, float64(d.PeakIngress)*d.meanUploadShare/float64(n)/(1-d.fractionOfBrokersDown(n, s)), 0,
				d.maxUploadRate)
		}
	}
	if b.DiskSize > 0 {
		space, fixed := d.diskUsage(b, n)
		add(DiskSpace, Healthy, space, fixed, float64(b.DiskSize))
	}
	return all
}

// pageCacheSeconds returns how many seconds of writes at the given rate fit in the page cache.
func (b *BrokerCapacity) pageCacheSeconds(write unit.ByteRate) float64 {
	return float64(b.PageCache) / float64(write)
}

// diskUsage returns the disk space in bytes that each of n brokers uses. The total includes the
// broker's share of all replicas and of the files awaiting deletion. It also includes up to one
// segment per replica, because the active segment is never deleted (UnifiedLog.deleteOldSegments).
// The second result is the space for those segments alone. Both results include any room
// for a share of a lost broker's data.
func (d *Demand) diskUsage(b *BrokerCapacity, n int) (bytes, fixed float64) {
	fixed = float64(d.PartitionCountFor(n)) * d.ReplicationFactor / float64(n) *
		min(defaultSegmentBytes, float64(d.RetainedBytes)/float64(d.PartitionCountFor(n)))
	bytes = float64(d.RetainedBytes+d.PendingDeleteBytes)*d.ReplicationFactor/float64(n) + fixed
	return bytes * d.diskReserveFactor(b, n), fixed * d.diskReserveFactor(b, n)
}

// diskReserveFactor returns by how much each disk's data grows if it takes its share of a lost broker's.
func (d *Demand) diskReserveFactor(b *BrokerCapacity, n int) float64 {
	if d.NeedsRoomForLostBroker(b, n) {
		return float64(n) / float64(n-1)
	}
	return 1
}

// NeedsRoomForLostBroker reports whether the disks of n brokers need room for a lost broker's replicas.
// They do not if every broker already holds every partition, or if the provider replaces the broker.
func (d *Demand) NeedsRoomForLostBroker(b *BrokerCapacity, n int) bool {
	return d.ToleratedFailure != Healthy && float64(n) > d.ReplicationFactor && !b.IsReplacedOnFailure
}

// RequiredDiskSize returns the disk size in bytes that each of n brokers needs, including headroom.
func (d *Demand) RequiredDiskSize(b *BrokerCapacity, n int) float64 {
	bytes, _ := d.diskUsage(b, n)
	return bytes / DiskSpace.maxUtilization(Healthy)
}

// UsageClosestToLimit returns the usage whose utilization is highest relative to its
// MaxUtilization.
func UsageClosestToLimit(usages []ResourceUsage) ResourceUsage {
	most := usages[0]
	for _, u := range usages[1:] {
		if u.FractionOfAllowedLoad() > most.FractionOfAllowedLoad() {
			most = u
		}
	}
	return most
}

// FirstToSaturate returns the usage that first reaches full capacity as the demand grows. Volumes
// are assumed to grow online up to their maximum. Catch-up and re-replication are ignored, because
// they only become slower.
func (p *Plan) FirstToSaturate(d *Demand) ResourceUsage {
	b := p.capacityWithMaxVolume()
	return FirstToSaturate(d.ResourceUsages(&b, p.Brokers))
}

// capacityWithMaxVolume returns the capacity of the plan's brokers with the largest and fastest
// volume of their volume type.
func (p *Plan) capacityWithMaxVolume() BrokerCapacity {
	if v := p.Disk.Volume; v != nil {
		return p.Machine.brokerCapacityWithDisk(Disk{v, v.MaxSize, v.maxSustainedThroughput(v.MaxSize)})
	}
	return p.BrokerCapacity()
}

// FirstToSaturate returns the usage that first reaches full capacity as the demand on an unchanged
// cluster grows.
func FirstToSaturate(usages []ResourceUsage) ResourceUsage {
	return minUsageBy(usages, ResourceUsage.LoadFactorAtSaturation)
}

// SafeGrowthFactor returns the highest multiple of the demand that the plan can handle if its
// volumes are enlarged.
func (p *Plan) SafeGrowthFactor(d *Demand) float64 { return p.FirstToReachLimit(d).SafeGrowthFactor() }

// FirstToReachLimit returns the usage that first reaches its MaxUtilization as the demand and the
// plan's volumes grow. It includes catch-up and re-replication, which must finish in time.
func (p *Plan) FirstToReachLimit(d *Demand) ResourceUsage {
	b := p.capacityWithMaxVolume()
	return FirstToReachLimit(d.ResourceUsages(&b, p.Brokers))
}

// FirstToReachLimit is like FirstToExceedMaxUtilization, but includes catch-up and re-replication.
func FirstToReachLimit(usages []ResourceUsage) ResourceUsage {
	return slices.MinFunc(usages, func(u, v ResourceUsage) int {
		return cmp.Compare(u.SafeGrowthFactor(), v.SafeGrowthFactor())
	})
}

// FirstToExceedMaxUtilization returns the usage that first reaches its MaxUtilization as the demand grows.
func FirstToExceedMaxUtilization(usages []ResourceUsage) ResourceUsage {
	return minUsageBy(usages, ResourceUsage.SafeGrowthFactor)
}

func minUsageBy(usages []ResourceUsage, factor func(ResourceUsage) float64) ResourceUsage {
	least := usages[0]
	for _, u := range usages[1:] {
		if !u.State.IsRecovery() && factor(u) < factor(least) {
			least = u
		}
	}
	return least
}

// loadFactorAtSaturation returns the multiple of the demand at which resource r reaches full capacity in
// any state.
func (r Resource) loadFactorAtSaturation(usages []ResourceUsage) float64 {
	least := math.Inf(1)
	for _, u := range usages {
		if u.Resource == r {
			least = min(least, u.LoadFactorAtSaturation())
		}
	}
	return least
}
