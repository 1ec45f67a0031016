package flow

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// electInterimLeaders records the new leaders of the partitions in which an incident causes a clean
// election.
func (sm *simulation) electInterimLeaders(x *incident, classes []affectedPartitionSet, outcomes []impact.Outcome) {
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		states, restoredAt := sm.brokerStatesAt(b.at), make([]sim.Time, sm.cluster.BrokerCount()+1)
		for k := range classes {
			if classes[k].placement[0] == 0 || outcomes[k].CleanElections == 0 {
				continue
			}
			for _, p := range classes[k].partitions {
				sm.electLeader(p, b, states, restoredAt)
			}
		}
	}
}

// electLeader makes the first in-sync replica the leader of a partition if the fault hits its
// current leader. restoreEndByTask caches the time at which each broker regains its preferred leadership.
func (sm *simulation) electLeader(p int32, b *brokerFault, states []brokerState, restoredAt []sim.Time) {
	replicas := sm.cluster.Replicas(p)
	next := slices.IndexFunc(replicas, func(r kafka.BrokerID) bool { return states[r] == brokerInSync })
	if next < 0 || !slices.Contains(b.brokers, sm.cluster.LeaderAt(p, b.at)) {
		return
	}
	first, until := replicas[0], b.at
	if next > 0 {
		if restoredAt[first] == 0 {
			restoredAt[first] = min(sm.preferredElectionTime(first, b.at), sm.operatorElectionTime(first, b.at))
		}
		until = restoredAt[first]
	}
	sm.cluster.AddInterimLeader(&topology.InterimLeaderPeriod{
		Span: timespan.Span{From: b.at, To: until}, Partition: p, Leader: replicas[next], EndsWithPreferredElection: next > 0,
	})
}

// preferredElectionTime returns when a failed broker regains leadership of its partitions. This
// happens at the controller's first periodic check (leader.imbalance.check.interval.seconds) at
// which the broker is in sync.
func (sm *simulation) preferredElectionTime(broker kafka.BrokerID, at sim.Time) sim.Time {
	clusterIndex := sm.cluster.ClusterOf(broker)
	config := &sm.spec.Clusters[clusterIndex].Config
	if !config.AutoLeaderRebalance {
		return sim.Never
	}
	random := rng.New(sm.seed, fmt.Sprint("cluster/", clusterIndex+1), "looks at leaders")
	phase, interval := sim.Time(random.UniformDuration(0, config.LeaderImbalanceInterval)), sim.Time(config.LeaderImbalanceInterval)
	for at != sim.Never {
		at += interval - (at+interval-phase)%interval
		i := slices.IndexFunc(sm.brokerFaults, func(b brokerFault) bool {
			return b.at <= at && at < b.inSyncAt() && slices.Contains(b.brokers, broker)
		})
		if i < 0 {
			return at
		}
		at = sm.brokerFaults[i].inSyncAt()
	}
	return sim.Never
}

// countPreferredElections counts the preferred leader elections before the end of the load as clean
// elections.
func (sm *simulation) countPreferredElections() {
	ends, _ := sm.loadAndRunEnd()
	for i := range sm.cluster.InterimLeaders() {
		if r := &sm.cluster.InterimLeaders()[i]; r.EndsWithPreferredElection && r.To < ends {
			topic, _ := sm.cluster.TopicOf(r.Partition)
			sm.topicResults[topic].CleanElections++
		}
	}
}
