package scenario

import (
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// Hardware is a machine profile: data, with a source for each figure in the
// profile's file. All rates are per machine.
type Hardware struct {
	Name          string
	Cores         int           // vCPU
	Speed         float64       // relative core speed, m5 = 1
	NetworkBase   unit.ByteRate // each direction, sustained
	NetworkBurst  unit.ByteRate // each direction, while burst credit lasts; equal to base without burst
	NetworkCredit time.Duration // full-burst time of a full bucket; 0 without burst
	RTTSameRack   Latency
	RTTCrossRack  Latency
	DiskWrite     unit.ByteRate
	DiskRead      unit.ByteRate
	DiskBurst     unit.ByteRate // write burst (gp2, EBS); equal to DiskWrite without burst
	DiskCredit    time.Duration
	DiskShared    bool    // one disk under all brokers (containers on one machine)
	NetworkShared bool    // one link under all brokers
	CPUShared     bool    // one set of cores under all brokers
	Fsync         Latency // one fdatasync
	DiskSeek      time.Duration
	CPUPerMB      time.Duration // vCPU time for 10^6 bytes moved, at this machine's own speed
	CPUPerRequest time.Duration // vCPU time a request
	CPUIdle       float64       // vCPU always in use, a broker
	CPUOther      float64       `json:",omitzero"` // vCPU of the machine in use by neither brokers nor clients: its kernel, other processes
	Wakeup        Latency       // from work being ready until a thread that waits for it begins
	ClientDelay   Latency       // a client's own way from deciding on a request to its leaving, and from an answer's arrival to who asked
	ClientCPU     time.Duration // vCPU time of the brokers' machine that a client takes for a request and its answer; 0 where clients run elsewhere
	JavaClientCPU time.Duration `json:",omitzero"` // the same of a client on Kafka's own library; 0: as much as ClientCPU
	ReplicaDelay  Latency       // what a replica fetcher takes from an answer's arrival to its next fetch, beside processor time
	MetadataApply Latency       // from a metadata record's arrival at a broker until the broker acts on it
	GCEvery       Latency       `json:",omitzero"` // vCPU time that a broker uses between two collections of garbage; 0: it collects none
	GCPause       Latency       `json:",omitzero"` // for which a collection stops all threads of a broker
	PageCache     unit.Bytes    // a broker's
	RecoveryRate  unit.ByteRate // log recovery, bytes/s a thread
	CleanLoad     Latency       // start of the process until it is ready to be unfenced, clean logs; each start draws its own
	PricePerHour  float64       // USD
	Disk          unit.Bytes    `json:",omitempty"` // what a broker's log directory holds; 0: it is not known, and never full
}

// Latency is a lognormal delay given by its median and 99th percentile.
type Latency struct {
	Median time.Duration
	P99    time.Duration
}

// Alike looks at the brokers whose machine equals that of broker b, counted from 0: which
// is the first, how many there are, and how many are before b. What a profile says is
// shared, the processors, the network or the disk, these brokers share.
func Alike(brokers []Broker, b int) (first, sharers, place int) {
	first = b
	h := brokers[b].Hardware
	for i := range brokers {
		// Most brokers share one copy of their profile, which saves comparing it.
		if other := brokers[i].Hardware; other != h && *other != *h {
			continue
		}
		first = min(first, i)
		sharers++
		if i < b {
			place++
		}
	}
	return first, sharers, place
}

// CPUTaken is how many processors of a machine are in use before anybody asks a broker for
// anything, where so many brokers have one that equals it: CPUIdle of each that runs on
// them, and CPUOther.
func (h *Hardware) CPUTaken(sharers int) float64 {
	if !h.CPUShared {
		sharers = 1
	}
	return float64(float64(sharers)*h.CPUIdle) + h.CPUOther
}
