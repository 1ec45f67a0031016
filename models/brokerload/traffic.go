// Package brokerload calculates how much of a broker's CPU, network and disk its traffic needs, and how much a
// machine has. The flow model, its samples and capacity plans all use this calculation.
//
// Produce requests, fetches, re-replication and log cleaners are each described as [Traffic], which
// [Traffic.Demand] converts to [Amounts] of the four resources. [Requests] gives the number and the cost of a
// producer's requests, and [BurstCredit] the capacity of a machine.
package brokerload

import (
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Resources is the number of values of host.Resource.
const Resources = 4

// Amounts holds a rate for each host.Resource: cores for the CPU, and bytes/s for the others. Disk reads count as
// the bytes that could be written in the same time.
type Amounts [Resources]float64

// Traffic is the work of a broker per second.
type Traffic struct {
	NetworkIn, NetworkOut, DiskWrite float64 // bytes/s
	DiskRead                         float64 // bytes/s that are no longer in the page cache
	CleanerCores                     float64
	// RequestCores is the fixed cost of produce requests if they are as large as their clients can make them.
	// That of fetches is left out, because they get larger and fewer as the broker slows down.
	RequestCores float64
}

// Add adds other to t.
func (t *Traffic) Add(other *Traffic) {
	t.NetworkIn += other.NetworkIn
	t.NetworkOut += other.NetworkOut
	t.DiskWrite += other.DiskWrite
	t.DiskRead += other.DiskRead
	t.CleanerCores += other.CleanerCores
	t.RequestCores += other.RequestCores
}

// Scaled returns the traffic multiplied by n.
func (t *Traffic) Scaled(n float64) *Traffic {
	return &Traffic{
		t.NetworkIn * n, t.NetworkOut * n, t.DiskWrite * n, t.DiskRead * n, t.CleanerCores * n, t.RequestCores * n,
	}
}

// Demand returns how much of each resource the traffic needs. It uses only the hardware's CPU time per MB and its
// disk throughputs.
func (t *Traffic) Demand(h *scenario.Hardware) Amounts {
	return Amounts{
		host.CPU:          t.cores(h),
		host.NetworkIn:    t.NetworkIn,
		host.NetworkOut:   t.NetworkOut,
		host.DiskBusyTime: t.DiskWriteEquivalent(h),
	}
}

func (t *Traffic) cores(h *scenario.Hardware) float64 {
	return t.CleanerCores + t.RequestCores + float64((t.NetworkIn+t.NetworkOut)/1e6*h.CPUPerMB.Seconds())
}

// DiskWriteEquivalent returns the disk's part of Demand.
func (t *Traffic) DiskWriteEquivalent(h *scenario.Hardware) float64 {
	return t.DiskWrite + t.DiskRead*float64(h.DiskWrite)/float64(h.DiskRead)
}

// CPUUtilization returns the fraction of a machine's cores that one broker with this traffic uses.
func (t *Traffic) CPUUtilization(h *scenario.Hardware) float64 {
	return (h.CPUIdle + t.cores(h)) / float64(max(1, h.Cores))
}

// Sustained returns the capacity that a machine has for traffic without burst credit.
func Sustained(h *scenario.Hardware, brokersWithSameHardware int) Amounts {
	const minCores = 1e-6 // keeps utilizations finite
	return Amounts{
		host.CPU:          max(minCores, float64(h.Cores)-h.BackgroundCPUCores(brokersWithSameHardware)),
		host.NetworkIn:    float64(h.NetworkBase),
		host.NetworkOut:   float64(h.NetworkBase),
		host.DiskBusyTime: float64(h.DiskWrite),
	}
}

// Shared reports for each resource whether all brokers with this hardware use the same one.
func Shared(h *scenario.Hardware) [Resources]bool {
	return [Resources]bool{h.CPUShared, h.NetworkShared, h.NetworkShared, h.DiskShared}
}

// Utilization returns the highest ratio of a demand to the capacity of its resource.
func (a Amounts) Utilization(capacity Amounts) (highest float64) {
	for r := range a {
		highest = max(highest, a[r]/capacity[r])
	}
	return highest
}
