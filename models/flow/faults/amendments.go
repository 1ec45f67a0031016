package faults

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The catch-up stage amends the broker faults after their targets are resolved, because only it finds out when
// replicas are in sync and what an operator does. This file holds every change that it may make.

// StartCatchUp records that the brokers have begun to fetch. They stay out of sync until SetCatchUpTimes is called.
func (b *BrokerFault) StartCatchUp() { b.CatchUpTime = scenario.Forever }

// SetCatchUpTimes stores the catch-up times of the partitions that need any, sorted by partition. Unless
// isComplete is set, the brokers never get back in sync.
func (b *BrokerFault) SetCatchUpTimes(partitions []PartitionCatchUp, isComplete bool) {
	b.CatchUpTime = 0
	b.PartitionCatchUps = partitions
	for _, c := range partitions {
		b.CatchUpTime = max(b.CatchUpTime, c.Duration)
	}
	if !isComplete {
		b.CatchUpTime = scenario.Forever
	}
}

// SetCatchUpLimit records what limited the catch-up for the longest time.
func (b *BrokerFault) SetCatchUpLimit(limit CatchUpLimit) { b.CatchUpLimit = limit }

// CopyCatchUpToFencedBrokers keeps the brokers that a network partition fenced out of sync until the
// partition's catch-up has ended.
func (st *Stage) CopyCatchUpToFencedBrokers() {
	for i := range st.brokerFaults {
		if b := &st.brokerFaults[i]; b.Partition != nil {
			b.CatchUpTime = b.Partition.CatchUp.CatchUpTime
			b.PartitionCatchUps = b.Partition.CatchUp.PartitionCatchUps
			b.CatchUpLimit = b.Partition.CatchUp.CatchUpLimit
		}
	}
}

// SetRegistrationWait records how long the restarted brokers wait for a reachable controller.
func (b *BrokerFault) SetRegistrationWait(wait time.Duration) { b.RegistrationWait = wait }

// FailRegistration records that the restarted brokers found no controller in time, exited and stay down.
func (b *BrokerFault) FailRegistration() { b.Downtime = scenario.Forever }

// RemoveBroker removes a broker from the fault, which may leave it without any. Copies of the fault keep the broker.
func (b *BrokerFault) RemoveBroker(broker kafka.BrokerID) {
	b.Brokers = slices.DeleteFunc(slices.Clone(b.Brokers), func(x kafka.BrokerID) bool { return x == broker })
}

// ContinueOutage makes a replacement the end of an earlier outage of its broker. The fault then begins as
// that outage did, and the time of the restart stays the same.
func (b *BrokerFault) ContinueOutage(outage *BrokerFault) {
	b.At, b.Kind, b.Downtime = outage.At, outage.Kind, b.Downtime+b.At.Sub(outage.At)
}

// MarkAsDiskLoss records that the empty disk of a replacement loses records, because no other replica has them.
func (b *BrokerFault) MarkAsDiskLoss() { b.Kind = scenario.DiskLoss }

// RestorePlannedDowntimes undoes assumeReplacement, so that the operators can decide when to replace brokers.
func (st *Stage) RestorePlannedDowntimes() {
	for i := range st.brokerFaults {
		if b := &st.brokerFaults[i]; b.plannedDowntime > 0 {
			b.Downtime = b.plannedDowntime
			b.plannedDowntime = 0
		}
	}
}

// ReplaceBrokerFaults replaces the broker faults with a list that an operator has changed, in time order.
func (st *Stage) ReplaceBrokerFaults(all []BrokerFault) {
	markQuorumLoss(&st.Cluster, st.Spec, all)
	st.brokerFaults = all
}

// RecordSkipDuring records that a fault skipped a broker because of an outage, if that is a rolling restart.
func (st *Stage) RecordSkipDuring(outage *BrokerFault) {
	if f := outage.ScenarioFault; f != nil && f.Kind == scenario.RollingRestart {
		st.hasSkipInRestart = true
	}
}
