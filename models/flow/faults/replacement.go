package faults

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/sim"
)

// withRestartsAfterOutage returns the crashes of brokers with full disks. Kafka does not recover from
// them by itself, but every incident of the yearly model must end. That model assumes that the brokers
// get more space and are restarted as soon as the object store is back.
func (st *Stage) withRestartsAfterOutage(diskFull []BrokerFault) (all []BrokerFault) {
	if st.ClusterLifetime == 0 {
		return diskFull
	}
	for _, crash := range diskFull {
		crash.Downtime = time.Second
		if end := st.NextObjectStoreChange(crash.At); end != sim.Never {
			crash.Downtime = end.Sub(crash.At)
		}
		all = st.appendFaultWithLogRecovery(all, crash)
	}
	return all
}

// assumeReplacement ends a long outage at the time when the cluster's operator will normally replace
// its brokers, so that later faults can hit them again. RestorePlannedDowntimes undoes this before
// the operator runs.
func (st *Stage) assumeReplacement(b BrokerFault) BrokerFault {
	if len(b.Brokers) == 0 {
		return b
	}
	if c := &st.Spec.Clusters[st.Cluster.ClusterOf(b.Brokers[0])]; c.HasAutomaticBrokerReplacement() &&
		classify.IsBrokerFault(b.Kind) && b.Downtime > c.Operator.ReplaceAfter {
		b.plannedDowntime, b.Downtime = b.Downtime, c.Operator.ReplaceAfter
	}
	return b
}
