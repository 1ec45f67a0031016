package degradation

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// MachineSlowdown holds the factors by which faults slow down a broker's CPU and disk. A factor is 0
// without a fault.
type MachineSlowdown struct{ CPU, Disk float64 }

// SlowdownOf returns the slowdown of a broker at the given time. The latest fault of each kind applies.
func (st *Stage) SlowdownOf(broker kafka.BrokerID, at sim.Time) (s MachineSlowdown) {
	clusterIndex := st.Cluster.ClusterOf(broker)
	target := scenario.Target{Kind: scenario.TargetBroker, Node: int(broker) - st.Cluster.BrokerIDOffset(clusterIndex)}
	for i := range st.degradedPeriods {
		x := &st.degradedPeriods[i]
		for k := 0; x.Request.ClusterIndex == clusterIndex && x.From <= at && at < x.To &&
			k < len(x.Request.Faults); k++ {
			switch f := &x.Request.Faults[k]; {
			case !slices.Contains(f.Between[0], target):
			case f.Kind == scenario.SlowCPU:
				s.CPU = f.Factor
			case f.Kind == scenario.SlowDisk:
				s.Disk = f.Factor
			}
		}
	}
	return s
}

// Apply returns the utilization of a slowed machine, given that of a healthy one.
func (s MachineSlowdown) Apply(use [4]float64, h *scenario.Hardware) [4]float64 {
	use[host.CPU] = s.ApplyToCPU(use[host.CPU], h)
	if s.Disk > 0 {
		use[host.DiskBusyTime] = min(1, use[host.DiskBusyTime]*s.Disk)
	}
	return use
}

// ApplyToCPU returns the CPU utilization of a slowed broker, given that of a healthy one.
func (s MachineSlowdown) ApplyToCPU(use float64, h *scenario.Hardware) float64 {
	if s.CPU == 0 {
		return use
	}
	idle := h.CPUIdle / float64(max(1, h.Cores))
	return min(1, idle+float64((use-idle)*s.CPU))
}

// RoundTripDelay returns the time that the period's network_delay faults add to a round trip between a broker and its
// peer, which is another broker or one member of a group. The IDs of brokers are those within their cluster.
func (x *Period) RoundTripDelay(broker int, peer scenario.Target) (delay time.Duration) {
	includes := func(side []scenario.Target, node scenario.Target) bool {
		whole := scenario.Target{Kind: node.Kind, Group: node.Group}
		return slices.Contains(side, node) || (node.Kind == scenario.TargetGroupMember &&
			(slices.Contains(side, whole) || slices.Contains(side, scenario.Target{Kind: scenario.TargetClients})))
	}
	ends := [2]scenario.Target{{Kind: scenario.TargetBroker, Node: broker}, peer}
	for i := range x.Request.Faults {
		f := &x.Request.Faults[i]
		separates := func(a, b scenario.Target) bool {
			return includes(f.Between[0], a) && (includes(f.Between[1], b) || len(f.Between[1]) == 0)
		}
		if f.Kind == scenario.NetworkDelay && (separates(ends[0], ends[1]) || separates(ends[1], ends[0])) {
			delay += 2 * f.Delay
		}
	}
	return delay
}
