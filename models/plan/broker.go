package plan

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Broker is what one broker sustains.
type Broker struct {
	Cores       int
	Idle        float64       // cores always in use
	CPUPerMB    time.Duration // processor time for 10^6 bytes received or sent
	Network     unit.ByteRate // each way
	Write, Read unit.ByteRate // of its disks, when they do nothing else
	Space       unit.Bytes    // 0: not known
	PageCache   unit.Bytes
}

const (
	// cpuPerMB is for a core of speed 1, and idle cores of a broker: 3.5 to 15 ms and 0.24 to
	// 0.28, from Netflix's test data and Confluent's benchmark of 2020
	// (service-capacity-modeling dc693073), derived.
	cpuPerMB        = 6 * time.Millisecond
	highestCPUPerMB = 15 * time.Millisecond
	idle            = 0.25
	// ioSize is the most that counts as one operation on a gp2 volume (Amazon EC2 user guide).
	ioSize = 256 * unit.KiB
)

// HighestCPU is what has been seen at most where usual is likely.
func HighestCPU(usual time.Duration) time.Duration {
	return time.Duration(float64(usual) * float64(highestCPUPerMB) / float64(cpuPerMB))
}

// Of is the broker that a scenario's machine makes. It does not say how large its disks are.
func Of(h *scenario.Hardware) Broker {
	return Broker{
		Cores: h.Cores, Idle: h.CPUIdle, CPUPerMB: h.CPUPerMB, Network: h.NetworkBase,
		Write: h.DiskWrite, Read: h.DiskRead, PageCache: h.PageCache,
	}
}

// A Disk is what a broker's log lies on: its machine's own disks, or a volume.
type Disk struct {
	Volume     *Volume    // nil: local disks
	Size       unit.Bytes // of each broker
	Throughput unit.ByteRate
}

// String names it with its size.
func (d Disk) String() string {
	name := "local disks"
	if d.Volume != nil {
		name = d.Volume.Name
	}
	return name + " " + SizeWords(float64(d.Size))
}

// SizeWords is the size of a disk, as people name it.
func SizeWords(bytes float64) string {
	if bytes < 0.9995e12 {
		return fmt.Sprintf("%.3g GB", bytes/1e9)
	}
	return fmt.Sprintf("%.3g TB", bytes/1e12)
}

// broker is a machine with a disk as a Broker.
func (m *Machine) broker(disk Disk) Broker {
	b := Broker{
		Cores: m.Cores, Idle: idle, CPUPerMB: time.Duration(float64(cpuPerMB) / m.Speed), Network: m.Network,
		Write: m.DiskWrite, Read: m.DiskRead, Space: disk.Size, PageCache: m.PageCache,
	}
	if disk.Volume != nil {
		b.Write = min(m.Link, disk.Throughput)
		b.Read = b.Write
	}
	return b
}

// sustained is the most throughput that a volume of this size has or can get, for good.
func (v *Volume) sustained(size unit.Bytes) unit.ByteRate {
	most := max(v.Throughput, v.Most)
	if v.IOPSPerGiB > 0 {
		most = min(most, unit.ByteRate(v.iops(size)*float64(ioSize)))
	}
	return most
}

// iops is what a gp2 volume earns: 3 a GiB, at least 100 (Amazon EC2 user guide).
func (v *Volume) iops(size unit.Bytes) float64 {
	return max(100, v.IOPSPerGiB*float64(size)/float64(unit.GiB))
}
