package scenario

import (
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// Hardware is a machine profile. The profile's file cites a source for each figure. All rates are
// per machine.
type Hardware struct {
	Name          string
	Cores         int           // number of vCPUs
	Speed         float64       // core speed relative to an AWS m5 instance
	NetworkBase   unit.ByteRate // sustained bandwidth in each direction
	NetworkBurst  unit.ByteRate // bandwidth in each direction while burst credit lasts; NetworkBase without bursting
	NetworkCredit time.Duration // how long a full credit bucket lasts at NetworkBurst; 0 without bursting
	RTTSameRack   Latency
	RTTCrossRack  Latency
	DiskWrite     unit.ByteRate
	DiskRead      unit.ByteRate
	DiskBurst     unit.ByteRate // burst write rate (gp2, EBS); DiskWrite without bursting
	DiskCredit    time.Duration
	DiskShared    bool    // all brokers share one disk, as containers on one machine do
	NetworkShared bool    // all brokers share one network link
	CPUShared     bool    // all brokers share one set of cores
	Fsync         Latency // latency of one fdatasync call
	DiskSeek      time.Duration
	CPUPerMB      time.Duration // vCPU time per 10^6 bytes transferred, at this machine's speed
	CPUPerRequest time.Duration // vCPU time per request
	CPUIdle       float64       // vCPUs that each broker uses when idle
	CPUOther      float64       `json:",omitzero"` // vCPUs used by the kernel and by processes other than brokers and clients
	Wakeup        Latency       // scheduling delay from work becoming ready until a waiting thread starts it
	ClientDelay   Latency       // delay inside a client to send a request, or to hand a response to the caller
	ClientCPU     time.Duration // a client's vCPU time per request and response on the brokers' machine; 0 if clients run elsewhere
	JavaClientCPU time.Duration `json:",omitzero"` // ClientCPU for the Java client; 0 means equal to ClientCPU
	ReplicaDelay  Latency       // a replica fetcher's delay from a response to its next fetch, excluding CPU time
	MetadataApply Latency       // time from a metadata record's arrival until the broker applies it
	GCEvery       Latency       `json:",omitzero"` // vCPU time that a broker uses between garbage collections; 0 means no GC
	GCPause       Latency       `json:",omitzero"` // length of a broker's stop-the-world GC pause
	PageCache     unit.Bytes    // page cache size per broker
	RecoveryRate  unit.ByteRate // log recovery rate per thread
	CleanLoad     Latency       // time from process start until ready to be unfenced, with clean logs; sampled per start
	PricePerHour  float64       // USD
	Disk          unit.Bytes    `json:",omitempty"` // capacity of a broker's log directory; 0 means unknown and never full
}

// Latency is a lognormal delay given by its median and 99th percentile.
type Latency struct {
	Median time.Duration
	P99    time.Duration
}

// BrokersWithSameHardware finds the brokers whose hardware equals that of the broker with index b.
// It returns the index of the first one, their count, and how many of them precede b. These brokers
// share whichever of CPU, network and disk the profile marks as shared.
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

// BackgroundCPU returns the number of a machine's cores that are busy without any requests: CPUIdle
// for each broker on those cores, plus CPUOther. brokers is the number of brokers with this
// hardware.
func (h *Hardware) BackgroundCPU(brokers int) float64 {
	if !h.CPUShared {
		brokers = 1
	}
	return float64(float64(brokers)*h.CPUIdle) + h.CPUOther
}
