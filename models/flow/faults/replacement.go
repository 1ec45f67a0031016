package faults

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// assumeReplacement ends a long outage at the time when the cluster's operator will normally replace
// its brokers, so that later faults can hit them again. RestorePlannedDowntimes undoes this before
// the operator runs.
func (st *Stage) assumeReplacement(b BrokerFault) BrokerFault {
	if len(b.Brokers) == 0 {
		return b
	}
	if c := &st.Spec.Clusters[st.Cluster.ClusterOf(b.Brokers[0])]; c.HasAutomaticBrokerReplacement() &&
		classify.IsBrokerFault(b.Kind) && b.Downtime > c.Operator.ReplaceAfter {
		b.plannedDowntime = b.Downtime
		b.Downtime = c.Operator.ReplaceAfter
	}
	return b
}

// appendBrokerReplacement appends the fault for a broker that is replaced with an empty machine. If the
// broker is already down, the replacement ends that outage; otherwise the broker shuts down
// cleanly. The fault counts as a disk loss if the other replicas might not have all the data.
func appendBrokerReplacement(
	spec *scenario.Spec,
	all []BrokerFault,
	f *scenario.Fault,
	broker kafka.BrokerID,
) []BrokerFault {
	at := sim.Time(f.At)
	b := BrokerFault{
		At: at, Kind: scenario.BrokerStop, Downtime: max(f.Move.Away, time.Second), Brokers: []kafka.BrokerID{broker},
		ScenarioFault: f, ReplacementFault: f,
	}
	if i := ActiveFaultIndex(all, broker, at); i >= 0 {
		old := all[i]
		b.At, b.Kind, b.Downtime, b.FailedControllerIDs = old.At, old.Kind, b.Downtime+at.Sub(old.At),
			old.FailedControllerIDs
		all[i].RemoveBroker(broker)
		if len(all[i].Brokers) == 0 {
			all = slices.Delete(all, i, i+1)
		}
	}
	hasUnreplicatedTopic := slices.ContainsFunc(spec.Topics, func(t scenario.Topic) bool {
		return t.ReplicationFactor == 1
	})
	if hasUnreplicatedTopic ||
		slices.ContainsFunc(all, func(x BrokerFault) bool { return x.At <= at && at < x.RestartAt() }) {
		b.Kind = scenario.DiskLoss
	}
	return append(all, b)
}
