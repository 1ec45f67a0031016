package sizing

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// BrokerCapacity holds the sustained resource limits of one broker.
type BrokerCapacity struct {
	Cores                       int
	BaselineCores               float64       // cores in use even without traffic
	CPUPerMB                    time.Duration // CPU time per 10^6 bytes received or sent
	TLSCPUPerMB                 time.Duration // additional CPU time per 10^6 encrypted bytes
	CPUPerRequest               time.Duration
	CPUPerPartition             time.Duration // CPU time per fetch for each partition of its session
	NetworkRate                 unit.ByteRate // network bandwidth in each direction
	DiskWriteRate, DiskReadRate unit.ByteRate // disk throughput when only writing or only reading
	DiskSize                    unit.Bytes    // disk size per broker; 0 if unknown
	PageCache                   unit.Bytes

	// Whether all brokers share these resources of one machine, as containers do.
	CPUShared, NetworkShared, DiskShared bool

	// The limits that a managed service publishes; 0 if it publishes none.
	MaxIngress, MaxEgress unit.ByteRate
	MaxPartitionIngress   unit.ByteRate
	MaxReplicas           int
	MaxUtilization        float64 // like Demand.MaxUtilization
	HasManagedStorage     bool    // a replaced broker has no data to re-replicate
	IsReplacedOnFailure   bool    // the service replaces a failed broker, so its replicas never move to the others
}

const (
	// These costs are those of a reference core (RelativeCPUSpeed 1). The i3en.2xlarge profile cites
	// their sources. highestCPUPerMB is derived from Netflix's test data (service-capacity-modeling
	// dc693073), and includes the cost of small requests.
	cpuPerMB        = 2500 * time.Microsecond
	cpuPerRequest   = 60 * time.Microsecond
	cpuPerPartition = 4 * time.Microsecond
	highestCPUPerMB = 15 * time.Millisecond
	baselineCores   = 0.25
	// maxIOSize is the largest I/O that counts as one operation on a gp2 volume (Amazon EC2 user
	// guide).
	maxIOSize = 256 * unit.KiB
)

// WorstCaseCPUPerMB scales a typical CPU time per MB up to the highest value that has been
// observed.
func WorstCaseCPUPerMB(usual time.Duration) time.Duration {
	return time.Duration(float64(usual) * float64(highestCPUPerMB) / float64(cpuPerMB))
}

// CapacityOf returns the capacity of a broker on a scenario's hardware. The disk size is left
// unknown.
func CapacityOf(h *scenario.Hardware) BrokerCapacity {
	return BrokerCapacity{
		Cores: h.Cores, BaselineCores: h.CPUIdle, CPUPerMB: h.CPUPerMB, NetworkRate: h.NetworkBase,
		DiskWriteRate: h.DiskWrite, DiskReadRate: h.DiskRead, PageCache: h.PageCache,
		TLSCPUPerMB: scenario.TLSCPUPerMB(h.Speed), CPUPerPartition: h.CPUPerPartition, CPUPerRequest: h.CPUPerRequest,
		CPUShared: h.CPUShared, NetworkShared: h.NetworkShared, DiskShared: h.DiskShared,
	}
}

// IsShared reports whether all brokers share a resource, so that more brokers add no capacity.
func (b *BrokerCapacity) IsShared(r Resource) bool {
	return (r == CPU && b.CPUShared) || (r == DiskThroughput && b.DiskShared) ||
		((r == NetworkIn || r == NetworkOut) && b.NetworkShared)
}

// shareOf returns the fraction of a resource that each of the running brokers gets.
func (b *BrokerCapacity) shareOf(r Resource, brokers float64) float64 {
	if b.IsShared(r) {
		return 1 / max(1, brokers)
	}
	return 1
}

// A Disk is the storage for a broker's logs: either the instance's local disks or a network volume.
type Disk struct {
	Volume     *VolumeType // type of network volume; nil for the instance's local disks
	Size       unit.Bytes  // storage size per broker
	Throughput unit.ByteRate
}

// IsManaged reports whether the provider stores the logs, so that the broker has no disk of its own.
func (d Disk) IsManaged() bool { return d.Volume == nil && d.Size == 0 }

// String returns the disk's type and size.
func (d Disk) String() string {
	if d.IsManaged() {
		return "managed storage"
	}
	name := "local disks"
	if d.Volume != nil {
		name = d.Volume.Name
	}
	return name + " " + format.DiskSize(float64(d.Size))
}

func (m *InstanceType) brokerCapacityWithDisk(disk Disk) BrokerCapacity {
	b := BrokerCapacity{
		Cores:               m.Cores,
		BaselineCores:       baselineCores,
		CPUPerMB:            time.Duration(float64(cpuPerMB) / m.RelativeCPUSpeed),
		NetworkRate:         m.Network,
		DiskWriteRate:       m.DiskWrite,
		DiskReadRate:        m.DiskRead,
		DiskSize:            disk.Size,
		PageCache:           m.PageCache,
		TLSCPUPerMB:         scenario.TLSCPUPerMB(m.RelativeCPUSpeed),
		CPUPerPartition:     time.Duration(float64(cpuPerPartition) / m.RelativeCPUSpeed),
		CPUPerRequest:       time.Duration(float64(cpuPerRequest) / m.RelativeCPUSpeed),
		MaxIngress:          m.MaxIngress,
		MaxEgress:           m.MaxEgress,
		MaxReplicas:         m.MaxReplicas,
		MaxUtilization:      m.maxUtilization,
		HasManagedStorage:   disk.IsManaged(),
		IsReplacedOnFailure: m.isReplacedOnFailure,
	}
	if disk.IsManaged() {
		b.DiskWriteRate = m.VolumeBandwidth
		b.DiskReadRate = m.VolumeBandwidth
	}
	if disk.Volume != nil {
		b.DiskWriteRate = min(m.VolumeBandwidth, disk.Throughput)
		b.DiskReadRate = b.DiskWriteRate
	}
	return b
}

// maxSustainedThroughput returns the highest sustained throughput that a volume of the given size
// has or can be provisioned with.
func (v *VolumeType) maxSustainedThroughput(size unit.Bytes) unit.ByteRate {
	most := max(v.Throughput, v.MaxThroughput)
	if v.IOPSPerGiB > 0 {
		most = min(most, unit.ByteRate(v.baselineIOPS(size)*float64(maxIOSize)))
	}
	return most
}

// baselineIOPS returns the baseline IOPS of a gp2 volume: 3 per GiB, and at least 100 (Amazon EC2
// user guide).
func (v *VolumeType) baselineIOPS(size unit.Bytes) float64 {
	return max(100, v.IOPSPerGiB*float64(size)/float64(unit.GiB))
}
