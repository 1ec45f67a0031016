package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A clusterOutage is a period that starts when no broker of a cluster accepts connections and ends
// when its partitions have leaders again.
type clusterOutage struct {
	timespan.Span
	clusterIndex int
}

// recordClusterOutage records a cluster outage if the incident leaves a cluster without any broker.
func (sm *simulation) recordClusterOutage(x *incident, outcomes []impact.Outcome) {
	longest := time.Duration(0)
	for i := range outcomes {
		longest = max(longest, outcomes[i].LeaderlessTime)
	}
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		cluster := sm.cluster.ClusterOf(b.brokers[0])
		if !x.allRefuseConnections(sm.cluster.BrokersOf(cluster), b.at) {
			continue
		}
		// Extend the previous outage if it overlaps, as when another topic has recorded it.
		if n := len(sm.clusterOutages); n > 0 && sm.clusterOutages[n-1].clusterIndex == cluster && sm.clusterOutages[n-1].To >= b.at {
			sm.clusterOutages[n-1].To = max(sm.clusterOutages[n-1].To, b.at.Add(longest))
			continue
		}
		sm.clusterOutages = append(sm.clusterOutages, clusterOutage{timespan.Span{From: b.at, To: b.at.Add(longest)}, cluster})
	}
}

// allRefuseConnections reports whether all the given brokers are down while their machines still
// run, so that connection attempts fail immediately.
func (x *incident) allRefuseConnections(brokers []kafka.BrokerID, at sim.Time) bool {
	return !slices.ContainsFunc(brokers, func(broker kafka.BrokerID) bool {
		i := activeFaultIndex(x.brokerFaults, broker, at)
		return i < 0 || !slices.Contains([]scenario.FaultKind{scenario.BrokerCrash, scenario.BrokerStop, scenario.DiskLoss}, x.brokerFaults[i].kind)
	})
}

// handleClusterOutage applies a cluster outage to a group. A franz-go member drops its partitions
// when no broker is listening, because kgo retries a request only if another broker is available.
// It then tries to rejoin, with a backoff that grows to retry.backoff.max.ms.
func (g *consumerGroup) handleClusterOutage(until sim.Time) {
	if g.spec.Client != scenario.FranzGo {
		return
	}
	g.membership.DisconnectUntil(until.Add(time.Duration(g.random.Float64() * float64(g.spec.Config.RetryBackoffMax))))
	g.applyOwnershipChanges()
}
