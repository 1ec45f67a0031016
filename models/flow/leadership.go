package flow

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An interimLeaderPeriod is a period in which a partition is led by a broker other than its preferred
// leader.
type interimLeaderPeriod struct {
	timespan.Span
	partition                 int32
	leader                    kafka.BrokerID
	endsWithPreferredElection bool // true if the preferred leader takes over at the end, false if another election does
}

// A leaderHistory holds the periods of one run in which partitions are not led by their preferred
// leaders, in order of their start times.
type leaderHistory struct {
	periods                 []interimLeaderPeriod
	latestPeriodByPartition []int32 // 1 + index into periods of each partition's latest period; 0 if it has none
	nextPeriodIndex         int     // index of the first period that advanceTo has not reached yet
}

// add records a period of interim leadership and ends the partition's previous one.
func (h *leaderHistory) add(x *interimLeaderPeriod, partitions int) {
	if h.latestPeriodByPartition == nil {
		h.latestPeriodByPartition = make([]int32, partitions)
	}
	if i := h.latestPeriodByPartition[x.partition]; i > 0 && h.periods[i-1].To > x.From {
		h.periods[i-1].To, h.periods[i-1].endsWithPreferredElection = x.From, false
	}
	h.periods = append(h.periods, *x)
	h.latestPeriodByPartition[x.partition] = int32(len(h.periods))
}

// rewind prepares the history for a replay from the start, and returns the times of the preferred
// leader elections.
func (h *leaderHistory) rewind() (elections []sim.Time) {
	clear(h.latestPeriodByPartition)
	h.nextPeriodIndex = 0
	slices.SortStableFunc(h.periods, func(a, b interimLeaderPeriod) int { return cmp.Compare(a.From, b.From) })
	for i := range h.periods {
		if x := &h.periods[i]; x.endsWithPreferredElection && !slices.Contains(elections, x.To) {
			elections = append(elections, x.To)
		}
	}
	return elections
}

// advanceTo activates all periods that have started by the given time.
func (h *leaderHistory) advanceTo(at sim.Time) {
	for ; h.nextPeriodIndex < len(h.periods) && h.periods[h.nextPeriodIndex].From <= at; h.nextPeriodIndex++ {
		h.latestPeriodByPartition[h.periods[h.nextPeriodIndex].partition] = int32(h.nextPeriodIndex + 1)
	}
}

// leaderAt returns a partition's leader at the given time: its latest active interim leader, or
// else its preferred leader.
func (c *cluster) leaderAt(p int32, at sim.Time) kafka.BrokerID {
	if c.interimLeaders.latestPeriodByPartition != nil {
		if i := c.interimLeaders.latestPeriodByPartition[p]; i > 0 && at < c.interimLeaders.periods[i-1].To && slices.Contains(c.replicasByPartition[p], c.interimLeaders.periods[i-1].leader) {
			return c.interimLeaders.periods[i-1].leader
		}
	}
	return c.replicasByPartition[p][0]
}

// replicasLeaderFirst returns a partition's replicas with the leader at the given time first.
func (c *cluster) replicasLeaderFirst(p int32, at sim.Time) []kafka.BrokerID {
	leader := c.leaderAt(p, at)
	if leader == c.replicasByPartition[p][0] {
		return c.replicasByPartition[p]
	}
	all := slices.DeleteFunc(slices.Clone(c.replicasByPartition[p]), func(b kafka.BrokerID) bool { return b == leader })
	return slices.Insert(all, 0, leader)
}

// electInterimLeaders records the new leaders of the partitions in which an incident causes a clean
// election.
func (sm *simulation) electInterimLeaders(x *incident, classes []affectedPartitionSet, outcomes []impact.Outcome) {
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		states, restoredAt := sm.brokerStatesAt(b.at), make([]sim.Time, len(sm.cluster.partitionsByBroker)+1)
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
	replicas := sm.cluster.replicasByPartition[p]
	next := slices.IndexFunc(replicas, func(r kafka.BrokerID) bool { return states[r] == brokerInSync })
	if next < 0 || !slices.Contains(b.brokers, sm.cluster.leaderAt(p, b.at)) {
		return
	}
	first, until := replicas[0], b.at
	if next > 0 {
		if restoredAt[first] == 0 {
			restoredAt[first] = min(sm.preferredElectionTime(first, b.at), sm.operatorElectionTime(first, b.at))
		}
		until = restoredAt[first]
	}
	sm.cluster.interimLeaders.add(&interimLeaderPeriod{timespan.Span{From: b.at, To: until}, p, replicas[next], next > 0}, len(sm.cluster.replicasByPartition))
}

// preferredElectionTime returns when a failed broker regains leadership of its partitions. This
// happens at the controller's first periodic check (leader.imbalance.check.interval.seconds) at
// which the broker is in sync.
func (sm *simulation) preferredElectionTime(broker kafka.BrokerID, at sim.Time) sim.Time {
	clusterIndex := sm.cluster.clusterOf(broker)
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
	for i := range sm.cluster.interimLeaders.periods {
		if r := &sm.cluster.interimLeaders.periods[i]; r.endsWithPreferredElection && r.To < ends {
			topic, _ := sm.cluster.topicOf(r.partition)
			sm.topicResults[topic].CleanElections++
		}
	}
}
