package results

import (
	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/overload"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A machineUsage accumulates the resource usage of one broker's machine.
type machineUsage struct {
	hardware                *scenario.Hardware
	firstBrokerOnHost       int // index of the first broker on the same host
	brokersOnHost           int
	burstCredit             brokerload.BurstCredit
	slowdown                degradation.MachineSlowdown
	elapsedSeconds          float64
	busySecondsByResource   [4]float64 // time for which each resource (CPU, network in, network out, disk) was busy
	peakUtilization         [4]float64 // highest utilization, by resource
	wasOverloadedByResource [4]bool    // whether the demand for each resource has ever exceeded its capacity
}

// addTraffic adds the given seconds of a broker's traffic and returns the utilization of each
// resource during that time. total is the load of the broker's host, or nil if the broker has the host
// to itself. As in host.Usage, the utilization of a shared resource includes the work of all brokers.
func (m *machineUsage) addTraffic(own *brokerload.Traffic, total *hostLoad, requestCores, seconds float64) [4]float64 {
	h := m.hardware
	t := *own
	cpu := own.CPUUtilization(m.hardware)
	slowdown := m.slowdown
	if total != nil {
		if h.CPUShared {
			cpu = total.cpu
			slowdown.CPU = 0
		}
		if h.NetworkShared {
			t.NetworkIn = total.traffic.NetworkIn
			t.NetworkOut = total.traffic.NetworkOut
		}
		if h.DiskShared {
			t.DiskWrite = total.traffic.DiskWrite
			t.DiskRead = total.traffic.DiskRead
			slowdown.Disk = total.diskSlowdown
		}
	}
	use := m.burstCredit.ChargeTraffic(&t, h, seconds)
	use[host.CPU] = cpu
	if own.NetworkIn > 0 { // A broker without traffic is down or has no partitions.
		use[host.CPU] = brokerload.WithRequestCPU(cpu, (requestCores-own.RequestCores)/float64(h.Cores))
	}
	m.elapsedSeconds += seconds
	for r, share := range slowdown.Apply(use, h) {
		m.busySecondsByResource[r] += share * seconds
		m.peakUtilization[r] = max(m.peakUtilization[r], share)
	}
	return use
}

// fillUtilization records the busiest resource of each broker and the busiest broker for each
// resource.
func fillUtilization(counts *tally.Counts, machines []machineUsage) {
	if machines[0].elapsedSeconds == 0 { // Report no utilization if the whole load fell within the warm-up.
		return
	}
	counts.UtilizationByResource = make([]tally.ResourceUtilization, len(machines[0].busySecondsByResource))
	raise := func(x *tally.Utilization, v float64) {
		*x = tally.Utilization{BusyFraction: max(x.BusyFraction, min(v, 1)), Known: true}
	}
	for b := range machines {
		m := &machines[b]
		broker := &counts.Brokers[b]
		for r := range m.busySecondsByResource {
			resource := &counts.UtilizationByResource[r]
			resource.Name = host.Resource(r).String()
			for _, x := range []*tally.Utilization{
				&resource.MeanUtilization, &broker.MeanUtilization, &counts.MeanUtilization,
			} {
				raise(x, m.busySecondsByResource[r]/m.elapsedSeconds)
			}
			for _, x := range []*tally.Utilization{
				&resource.PeakUtilization, &broker.PeakUtilization, &counts.PeakUtilization,
			} {
				raise(x, m.peakUtilization[r])
			}
		}
	}
	// Report one "network" resource with the utilization of the busier direction, as the batch
	// model does.
	in := &counts.UtilizationByResource[host.NetworkIn]
	out := &counts.UtilizationByResource[host.NetworkOut]
	network := tally.ResourceUtilization{
		Name: "network", MeanUtilization: in.MeanUtilization, PeakUtilization: in.PeakUtilization,
	}
	raise(&network.MeanUtilization, out.MeanUtilization.BusyFraction)
	raise(&network.PeakUtilization, out.PeakUtilization.BusyFraction)
	counts.UtilizationByResource = append(counts.UtilizationByResource, network)
}

// recordOverloads counts the resources of a machine that are overloaded for the first time.
func recordOverloads(o *overload.Stats, at sim.Time, m *machineUsage, use *[4]float64) {
	for r, share := range use {
		if share > 1 && !m.wasOverloadedByResource[r] {
			m.wasOverloadedByResource[r] = true
			o.Add(r, at, m.burstCredit.CanBurst(host.Resource(r)))
		}
	}
}

// A hostLoad is the total load of the brokers on a shared host at one time.
type hostLoad struct {
	traffic      brokerload.Traffic
	cpu          float64 // CPU utilization, including slow_cpu faults
	diskSlowdown float64 // the largest slow_disk factor of any broker; 0 if there is none
}

// sumHostLoads returns the load of each shared host at each sample, indexed by the host's first
// broker. The entries of other brokers are nil.
func sumHostLoads(iv *load.SteadyInterval, machines []machineUsage, samples []load.Sample) [][]hostLoad {
	loads := make([][]hostLoad, len(machines))
	for b := range machines {
		m := &machines[b]
		if m.brokersOnHost == 1 {
			continue
		}
		if b == m.firstBrokerOnHost {
			loads[b] = make([]hostLoad, len(samples))
		}
		for k := range samples {
			t := brokerload.Traffic{}
			l := &loads[m.firstBrokerOnHost][k]
			iv.ReadTotalTraffic(&t, b, samples[k].BytesPerSecond)
			l.traffic.Add(&t)
			l.cpu += m.slowdown.ApplyToCPU(t.CPUUtilization(m.hardware), m.hardware)
			l.diskSlowdown = max(l.diskSlowdown, m.slowdown.Disk)
		}
	}
	return loads
}
