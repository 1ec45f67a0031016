package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// machineSlowdown holds the factors by which faults slow down a broker's CPU and disk. A factor is 0
// without a fault.
type machineSlowdown struct{ cpu, disk float64 }

// slowdownOf returns the slowdown of a broker at the given time. The latest fault of each kind applies.
func (sm *simulation) slowdownOf(broker kafka.BrokerID, at sim.Time) (s machineSlowdown) {
	clusterIndex := sm.cluster.ClusterOf(broker)
	target := scenario.Target{Kind: scenario.TargetBroker, Node: int(broker) - sm.cluster.BrokerIDOffset(clusterIndex)}
	for i := range sm.degradedPeriods {
		x := &sm.degradedPeriods[i]
		for k := 0; x.request.ClusterIndex == clusterIndex && x.From <= at && at < x.To && k < len(x.request.Faults); k++ {
			switch f := &x.request.Faults[k]; {
			case !slices.Contains(f.Between[0], target):
			case f.Kind == scenario.SlowCPU:
				s.cpu = f.Factor
			case f.Kind == scenario.SlowDisk:
				s.disk = f.Factor
			}
		}
	}
	return s
}

// apply returns the utilization of a slowed machine, given that of a healthy one.
func (s machineSlowdown) apply(use [4]float64, h *scenario.Hardware) [4]float64 {
	use[host.CPU] = s.applyToCPU(use[host.CPU], h)
	if s.disk > 0 {
		use[host.DiskBusyTime] = min(1, use[host.DiskBusyTime]*s.disk)
	}
	return use
}

// applyToCPU returns the CPU utilization of a slowed broker, given that of a healthy one.
func (s machineSlowdown) applyToCPU(use float64, h *scenario.Hardware) float64 {
	if s.cpu == 0 {
		return use
	}
	idle := h.CPUIdle / float64(max(1, h.Cores))
	return min(1, idle+float64((use-idle)*s.cpu))
}

// warnOfBrokerFaultsDuring warns if a broker fails while its cluster is degraded. The impact of
// such a failure is sampled from a cluster that is otherwise healthy.
func (sm *simulation) warnOfBrokerFaultsDuring(periods []degradedPeriod) {
	warning := diag.FaultDuringDegradation.Warning(
		"a broker is down while its cluster is degraded, and the two are simulated separately; " +
			"slow followers can make a failover lose more records and leave fewer replicas in sync")
	for i := range periods {
		x := &periods[i]
		if x.request.IsFaultFree() && !x.atPeakLoad.HasLaggingFollower() {
			continue
		}
		if !slices.Contains(sm.warnings, warning) && slices.ContainsFunc(sm.brokerFaults, func(b brokerFault) bool {
			return b.at < x.To && x.From < b.restartAt() && len(b.brokers) > 0 && sm.cluster.ClusterOf(b.brokers[0]) == x.request.ClusterIndex
		}) {
			sm.warnings = append(sm.warnings, warning)
		}
	}
}
