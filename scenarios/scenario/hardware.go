package scenario

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// ContainerProfile names the hardware of the containers in which kafkasim measures real Kafka. It is the default.
const ContainerProfile = "container"

// Hardware is a machine profile. The profile's file cites a source for each figure. All rates are
// per machine.
type Hardware struct {
	Name         string
	Cores        int           // number of vCPUs
	Speed        float64       // core speed relative to an AWS m5 instance
	NetworkBase  unit.ByteRate // sustained bandwidth in each direction
	NetworkBurst unit.ByteRate // burst bandwidth in each direction; equals NetworkBase if the machine cannot burst
	// how long a full bucket of burst credits sustains NetworkBurst; 0 if the machine cannot burst
	NetworkCredit time.Duration
	RTTSameRack   Latency
	RTTCrossRack  Latency

	// TCPWindowRatio is the data in flight on a connection divided by its configured socket buffer. It is
	// up to 2 on kernels that measure their overhead instead of reserving half. If it is 0,
	// TCPWindowRatioInRegion applies within a region. The default of both is 1.
	TCPWindowRatio         float64
	TCPWindowRatioInRegion float64

	DiskWrite     unit.ByteRate
	DiskRead      unit.ByteRate
	DiskBurst     unit.ByteRate // burst write rate (gp2, EBS); equals DiskWrite if the disk cannot burst
	DiskCredit    time.Duration
	DiskShared    bool    // true if all brokers share one disk, as containers on one machine do
	NetworkShared bool    // true if all brokers share one network link
	CPUShared     bool    // true if all brokers share one set of CPU cores
	Fsync         Latency // latency of one fdatasync call
	DiskSeek      time.Duration
	CPUPerMB      time.Duration // vCPU time per 10^6 bytes transferred, at this machine's speed
	CPUPerRequest time.Duration // vCPU time per request
	CPUIdle       float64       // vCPUs that each broker uses when idle
	// vCPUs used by the kernel and by processes other than brokers and clients
	CPUOther    float64
	Wakeup      Latency // scheduling delay from work becoming ready until a waiting thread starts it
	ClientDelay Latency // delay inside a client to send a request, or to hand a response to the caller
	// vCPU time per request of a client that shares the brokers' machine; 0 if clients run elsewhere
	ClientCPU time.Duration
	// vCPU time per request of a Java client on the brokers' machine; 0 means ClientCPU applies
	JavaClientCPU time.Duration
	ReplicaDelay  Latency // a replica fetcher's delay from a response to its next fetch, excluding CPU time
	MetadataApply Latency // time from a metadata record's arrival until the broker applies it
	// vCPU time that a broker uses between garbage collections; 0 means no GC
	GCEvery      Latency
	GCPause      Latency       // length of a broker's stop-the-world GC pause
	PageCache    unit.Bytes    // page cache size per broker
	RecoveryRate unit.ByteRate // log recovery rate per thread
	// broker startup time after a clean shutdown, until it can be unfenced; sampled at each start
	CleanLoad    Latency
	PricePerHour float64 // machine price in USD per hour
	// capacity of a broker's log directory; 0 means unknown, and the disk never fills up
	Disk unit.Bytes

	// A profile without the following figures does not have their costs.
	CPUPerMBInline time.Duration // see InlineCPUPerMB
	// vCPU time for each partition of a produce request or fetch session, per request
	CPUPerPartition time.Duration
	SegmentRoll     time.Duration // how long an append waits for a new log segment
	// how long the file system blocks appends, once per WriteStallPeriod
	WriteStall Latency
	// additional stall per WriteStallPeriod while consumers read from disk at a high rate
	BacklogStall time.Duration
	IsCalibrated bool // the latencies were fitted to a measurement of the user's cluster
}

// Latency is a lognormal delay given by its median and 99th percentile.
type Latency struct {
	Median time.Duration
	P99    time.Duration
}

// Mean returns the mean of the delay.
func (l Latency) Mean() time.Duration {
	if l.Median <= 0 || l.P99 <= l.Median {
		return l.Median
	}
	return time.Duration(lognormalMean(l.Median, l.P99))
}

// BrokersWithSameHardware finds all brokers with the same hardware profile as brokers[b]. It
// returns the index of the first such broker, their count, and the position of b among them, from
// 0. If the profile marks the CPU, network or disk as shared, these are the brokers that share it.
func BrokersWithSameHardware(brokers []Broker, b int) (first, count, rank int) {
	first = b
	h := brokers[b].Hardware
	for i := range brokers {
		// Most brokers point to the same profile, so comparing pointers first avoids comparing the
		// structs.
		if other := brokers[i].Hardware; other != h && *other != *h {
			continue
		}
		first = min(first, i)
		count++
		if i < b {
			rank++
		}
	}
	return first, count, rank
}

// BackgroundCPUCores returns the number of a machine's cores that are busy even without requests.
// It is CPUOther plus CPUIdle for each broker that runs on the machine. The brokers parameter is
// the number of brokers with this hardware profile, and matters only if they share their cores.
func (h *Hardware) BackgroundCPUCores(brokers int) float64 {
	if !h.CPUShared {
		brokers = 1
	}
	return float64(float64(brokers)*h.CPUIdle) + h.CPUOther
}

// OmittedHardware marks the resources of a broker whose capacity comes from the default profile,
// because the scenario names no profile and does not set that capacity.
type OmittedHardware struct{ CPU, Network, Disk bool }

// Has reports whether a resource is omitted. resource is "cpu", "network" or "disk", as in the label
// of broker.utilization.
func (o OmittedHardware) Has(resource string) bool {
	return (resource == "cpu" && o.CPU) || (resource == "network" && o.Network) || (resource == "disk" && o.Disk)
}

// Without returns the resources that are still omitted after the settings of an inline profile.
func (o OmittedHardware) Without(settings []Setting) OmittedHardware {
	lacks := func(prefixes ...string) bool {
		return !slices.ContainsFunc(settings, func(s Setting) bool {
			return s.Name == "profile" ||
				slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s.Name, p) })
		})
	}
	return OmittedHardware{
		CPU:     o.CPU && lacks("cores", "speed", "cpu_per_"),
		Network: o.Network && lacks("network"),
		Disk:    o.Disk && lacks("disk_write", "disk_read"),
	}
}
