package incidents

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// batchModelFaults returns the faults with which the batch model simulates the incident for the
// partitions from first to end-1, and the number of failed brokers. A broker counts as down until
// it has recovered its logs and caught up, because it is out of sync until then.
func (x *incident) batchModelFaults(replicaCounts []int, first, end int32) (faults []scenario.Fault, brokers int) {
	// for each broker fault: index into faults of the latest fault on each of its brokers
	latest := make([][]int, len(x.brokerFaults))
	var represented []kafka.BrokerID // for each broker of the incident, a real broker that is hit in the same way
	faults = slices.Grow(faults, x.brokerCount()+1)
	add := func(i, n int) {
		for range n {
			brokers++
			represented = append(represented, x.brokerFaults[i].Brokers[0])
			latest[i] = append(latest[i], len(faults))
			target := scenario.Target{Kind: scenario.TargetBroker, Node: brokers}
			faults = append(faults, x.batchModelFault(i, x.brokerFaults[i].Kind, target, first, end))
		}
	}
	for i := range x.brokerFaults {
		add(i, replicaCounts[i])
		for _, v := range x.brokerFaults[i].FailedControllerIDs {
			target := scenario.Target{Kind: scenario.TargetController, Node: v}
			faults = append(faults, x.batchModelFault(i, x.controllerFaultKind(i), target, 0, 0))
		}
	}
	// Add the failed brokers that host no replica of the simulated partitions. They matter to
	// clients that contact an arbitrary broker and find it down.
	for i := range x.brokerFaults {
		if x.firstFaultOnSameBrokers(i) == i {
			add(i, len(x.brokerFaults[i].Brokers)-replicaCounts[i])
		}
	}
	for i := range x.brokerFaults {
		same := x.firstFaultOnSameBrokers(i)
		for k := 0; same != i && k < len(latest[same]); k++ {
			before := &faults[latest[same][k]]
			again := x.batchModelFault(i, x.brokerFaults[i].Kind, before.Target, first, end)
			if !mergeFaults(before, &again) {
				latest[same][k] = len(faults)
				faults = append(faults, again)
			}
		}
	}
	return x.withContextFaults(faults, represented), brokers
}

// batchModelFault returns the batch model's fault for one node of broker fault i. A rack loss becomes a
// machine loss.
func (x *incident) batchModelFault(
	i int,
	kind scenario.FaultKind,
	target scenario.Target,
	first, end int32,
) scenario.Fault {
	if kind == scenario.RackLoss {
		kind = scenario.MachineLoss
	}
	b := &x.brokerFaults[i]
	f := *b.ScenarioFault
	// Clear the fields that do not affect the fault's impact.
	f.IsSampled = false
	f.Move = nil
	f.Kind = kind
	f.Target = target
	f.Pause = 0
	f.At = b.At.Sub(x.brokerFaults[0].At)
	f.Duration = b.OutOfSyncTimeOfPartitions(first, end)
	// A controller is down only until its restart, as it does not wait for its broker's logs.
	if target.Kind == scenario.TargetController {
		f.Duration = b.Downtime
		// A combined node stops its controller after its broker's controlled shutdown
		// (KafkaRaftServer.shutdown).
		if b.Kind == scenario.BrokerStop {
			f.At += classify.ControllerHeartbeatWait
		}
	}
	return f
}

// controllerFaultKind returns how the controllers of fault i fail. Brokers need longer to give up on a
// lost machine than on a crashed process, which prolongs the stalls of successive faults.
func (x *incident) controllerFaultKind(i int) scenario.FaultKind {
	if x.isStaggered() && quorum.VoterFaultKind(x.brokerFaults[i].Kind) == scenario.MachineLoss {
		return scenario.MachineLoss
	}
	return scenario.ControllerCrash
}

// firstFaultOnSameBrokers returns the index of the first fault that hits the same brokers as fault
// i.
func (x *incident) firstFaultOnSameBrokers(i int) int {
	return slices.IndexFunc(x.brokerFaults, func(b faults.BrokerFault) bool {
		return slices.Equal(b.Brokers, x.brokerFaults[i].Brokers)
	})
}

// mergeFaults merges a broker's second fault into the first if the broker has not rejoined the ISR
// by then, and reports whether it did.
func mergeFaults(first, second *scenario.Fault) bool {
	isPartition := first.Kind == scenario.NetworkPartition || second.Kind == scenario.NetworkPartition
	if isPartition || (first.Duration != scenario.Forever && second.At > first.At+first.Duration) {
		return false
	}
	if second.Duration == scenario.Forever {
		first.Duration = scenario.Forever
	} else {
		first.Duration = max(first.Duration, second.At+second.Duration-first.At)
	}
	if second.Kind == scenario.DiskLoss {
		first.Kind = second.Kind
	}
	return true
}
