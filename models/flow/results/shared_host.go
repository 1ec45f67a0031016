package results

import (
	"github.com/kafkasim/kafkasim/models/flow/load"
)

// A hostLoad is the total load of the brokers on a shared host at one time.
type hostLoad struct {
	traffic      load.Traffic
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
			t, l := load.Traffic{}, &loads[m.firstBrokerOnHost][k]
			t.SetTotal(iv, b, samples[k].BytesPerSecond)
			l.traffic.Add(&t)
			l.cpu += m.slowdown.ApplyToCPU(t.CPUUtilization(m.hardware), m.hardware)
			l.diskSlowdown = max(l.diskSlowdown, m.slowdown.Disk)
		}
	}
	return loads
}
