package consumers

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// handleClusterOutage applies a cluster outage to a group. A franz-go member drops its partitions
// when no broker is listening, because kgo retries a request only if another broker is available.
// It then tries to rejoin, with a backoff that grows to retry.backoff.max.ms.
func (g *Group) handleClusterOutage(until sim.Time) {
	if g.Spec.Client != scenario.FranzGo {
		return
	}
	g.Membership.DisconnectUntil(until.Add(time.Duration(g.random.Float64() * float64(g.Spec.Config.RetryBackoffMax))))
	g.applyOwnershipChanges()
}

func (st *Stage) scheduleClusterOutages(g *Group) {
	for _, x := range st.Incidents.ClusterOutages() {
		if x.ClusterIndex == g.Spec.Cluster {
			g.scheduleEvent(memberEvent{at: x.From, kind: clusterGoesDown, outageEnd: x.To})
		}
	}
}
