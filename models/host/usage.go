package host

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A Resource is a hardware resource that a broker can saturate.
type Resource uint8

// Resources of a broker.
const (
	CPU Resource = iota
	NetworkIn
	NetworkOut
	DiskBusyTime
	resourceCount
)

// String returns the name of the resource as it appears in reports.
func (r Resource) String() string {
	switch r {
	case CPU:
		return "cpu"
	case NetworkIn:
		return "network in"
	case NetworkOut:
		return "network out"
	case DiskBusyTime:
		return "disk"
	case resourceCount:
	}
	return "unknown"
}

// Usage holds the cumulative resource usage of a broker's machine up to time At. BusyTime is
// averaged over a resource's servers if it has several, and includes the work of other brokers that
// share the resource, but not of clients.
type Usage struct {
	At       sim.Time
	BusyTime [resourceCount]time.Duration
}

// Usage returns the resource usage of broker b up to now.
func (m *Machines) Usage(now sim.Time, b int) Usage {
	x := &m.brokers[b]
	cpu := x.cpu
	busy := float64(max(0, cpu.BusyTime(now)-cpu.clientTime)) / float64(cpu.ServerCount())
	// Remove the slowdown that background CPU load caused in the busy time, because the background
	// load is added as a separate term.
	busy = busy/x.backgroundCPUSlowdownFactor + float64(x.baselineCPUFraction*float64(now))
	usage := Usage{At: now}
	usage.BusyTime[CPU] = time.Duration(busy)
	usage.BusyTime[NetworkIn] = x.inbound.BusyTime(now)
	usage.BusyTime[NetworkOut] = x.outbound.BusyTime(now)
	usage.BusyTime[DiskBusyTime] = x.disk.BusyTime(now)
	return usage
}

// Utilization returns the fraction of time, from 0 to 1, for which resource r was busy between the
// snapshot earlier and u. It returns 0 if no time has passed.
func (u Usage) Utilization(r Resource, earlier Usage) float64 {
	if u.At <= earlier.At {
		return 0
	}
	return float64(u.BusyTime[r]-earlier.BusyTime[r]) / float64(u.At.Sub(earlier.At))
}
