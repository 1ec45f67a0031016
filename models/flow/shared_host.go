package flow

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// hostOf returns the index of the first broker on a broker's host, and the number of brokers there.
// As in host.NewMachines, the brokers of a cluster that have the same hardware run on one host if
// the hardware has a shared resource.
func (sm *simulation) hostOf(broker int) (first, brokerCount int) {
	if h := sm.cluster.Brokers()[broker].Hardware; !h.CPUShared && !h.NetworkShared && !h.DiskShared {
		return broker, 1
	}
	c := sm.cluster.ClusterOf(kafka.BrokerID(broker + 1))
	offset := sm.cluster.BrokerIDOffset(c)
	first, brokerCount, _ = scenario.BrokersWithSameHardware(sm.spec.Clusters[c].Brokers, broker-offset)
	return offset + first, brokerCount
}

// A hostLoad is the total load of the brokers on a shared host at one time.
type hostLoad struct {
	traffic      traffic
	cpu          float64 // CPU utilization, including slow_cpu faults
	diskSlowdown float64 // the largest slow_disk factor of any broker; 0 if there is none
}

// sumHostLoads returns the load of each shared host at each sample, indexed by the host's first
// broker. The entries of other brokers are nil.
func (iv *steadyInterval) sumHostLoads(machines []machineUsage, samples []loadSample) [][]hostLoad {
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
			t, l := traffic{}, &loads[m.firstBrokerOnHost][k]
			t.setTotal(iv, b, samples[k].bytesPerSecond)
			l.traffic.add(&t)
			l.cpu += m.slowdown.applyToCPU(t.cpuUtilization(m.hardware), m.hardware)
			l.diskSlowdown = max(l.diskSlowdown, m.slowdown.disk)
		}
	}
	return loads
}
