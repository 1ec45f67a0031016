package incidents

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A ClusterOutage is a period that starts when no broker of a cluster accepts connections and ends
// when its partitions have leaders again.
type ClusterOutage struct {
	timespan.Span
	ClusterIndex int
}

// recordClusterOutage records a cluster outage if the incident leaves a cluster without any broker.
func (st *Stage) recordClusterOutage(x *incident, outcomes []impact.Outcome) {
	longest := time.Duration(0)
	for i := range outcomes {
		longest = max(longest, outcomes[i].LeaderlessTime)
	}
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		cluster := st.Cluster.ClusterOf(b.Brokers[0])
		if !x.allRefuseConnections(st.Cluster.BrokersOf(cluster), b.At) {
			continue
		}
		// Extend the previous outage if it overlaps, as when another topic has recorded it.
		if n := len(st.clusterOutages); n > 0 && st.clusterOutages[n-1].ClusterIndex == cluster &&
			st.clusterOutages[n-1].To >= b.At {
			st.clusterOutages[n-1].To = max(st.clusterOutages[n-1].To, b.At.Add(longest))
			continue
		}
		st.clusterOutages = append(st.clusterOutages, ClusterOutage{
			timespan.Span{From: b.At, To: b.At.Add(longest)}, cluster,
		})
	}
}

// allRefuseConnections reports whether all the given brokers are down while their machines still
// run, so that connection attempts fail immediately.
func (x *incident) allRefuseConnections(brokers []kafka.BrokerID, at sim.Time) bool {
	refusing := []scenario.FaultKind{scenario.BrokerCrash, scenario.BrokerStop, scenario.DiskLoss}
	return !slices.ContainsFunc(brokers, func(broker kafka.BrokerID) bool {
		i := faults.ActiveFaultIndex(x.brokerFaults, broker, at)
		return i < 0 || !slices.Contains(refusing, x.brokerFaults[i].Kind)
	})
}
