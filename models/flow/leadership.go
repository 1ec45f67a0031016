package flow

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An interimLeader is a period in which a partition is led by a broker other than its preferred
// leader.
type interimLeader struct {
	span
	partition                 int32
	leader                    kafka.BrokerID
	endsWithPreferredElection bool // false if another election ends the period
}

// A leaderHistory holds the interim leaders of a replication, in order of their start times.
type leaderHistory struct {
	periods []interimLeader
	latest  []int32 // by partition: 1 + index of its latest period, or 0
	next    int     // during a replay, index of the first period that has not started
}

// add records a period of interim leadership and ends the partition's previous one.
func (r *leaderHistory) add(x *interimLeader, partitions int) {
	if r.latest == nil {
		r.latest = make([]int32, partitions)
	}
	if i := r.latest[x.partition]; i > 0 && r.periods[i-1].to > x.from {
		r.periods[i-1].to, r.periods[i-1].endsWithPreferredElection = x.from, false
	}
	r.periods = append(r.periods, *x)
	r.latest[x.partition] = int32(len(r.periods))
}

// rewind prepares the history for a replay from the start, and returns the times of the preferred
// leader elections.
func (r *leaderHistory) rewind() (elections []sim.Time) {
	clear(r.latest)
	r.next = 0
	slices.SortStableFunc(r.periods, func(a, b interimLeader) int { return cmp.Compare(a.from, b.from) })
	for i := range r.periods {
		if x := &r.periods[i]; x.endsWithPreferredElection && !slices.Contains(elections, x.to) {
			elections = append(elections, x.to)
		}
	}
	return elections
}

// advanceTo activates all periods that have started by the given time.
func (r *leaderHistory) advanceTo(at sim.Time) {
	for ; r.next < len(r.periods) && r.periods[r.next].from <= at; r.next++ {
		r.latest[r.periods[r.next].partition] = int32(r.next + 1)
	}
}

// leaderAt returns a partition's leader at the given time: its latest active interim leader, or
// else its preferred leader.
func (c *cluster) leaderAt(p int32, at sim.Time) kafka.BrokerID {
	if c.interimLeaders.latest != nil {
		if i := c.interimLeaders.latest[p]; i > 0 && at < c.interimLeaders.periods[i-1].to && slices.Contains(c.replicas[p], c.interimLeaders.periods[i-1].leader) {
			return c.interimLeaders.periods[i-1].leader
		}
	}
	return c.replicas[p][0]
}

// replicasLeaderFirst returns a partition's replicas with the leader at the given time first.
func (c *cluster) replicasLeaderFirst(p int32, at sim.Time) []kafka.BrokerID {
	leader := c.leaderAt(p, at)
	if leader == c.replicas[p][0] {
		return c.replicas[p]
	}
	all := slices.DeleteFunc(slices.Clone(c.replicas[p]), func(b kafka.BrokerID) bool { return b == leader })
	return slices.Insert(all, 0, leader)
}

// electInterimLeaders records the new leaders of the partitions in which an incident causes a clean
// election.
func (d *simulation) electInterimLeaders(x *incident, classes []partitionClass, outcomes []impact.Outcome) {
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		states, restoredAt := d.brokerStatesAt(b.at), make([]sim.Time, len(d.cluster.hostedPartitions)+1)
		for k := range classes {
			if classes[k].class[0] == 0 || outcomes[k].CleanElections == 0 {
				continue
			}
			for _, p := range classes[k].partitions {
				d.electLeader(p, b, states, restoredAt)
			}
		}
	}
}

// electLeader makes the first in-sync replica the leader of a partition if the fault hits its
// current leader. restoredAt caches the time at which each broker regains its preferred leadership.
func (d *simulation) electLeader(p int32, b *brokerFault, states []brokerState, restoredAt []sim.Time) {
	replicas := d.cluster.replicas[p]
	next := slices.IndexFunc(replicas, func(r kafka.BrokerID) bool { return states[r] == brokerInSync })
	if next < 0 || !slices.Contains(b.brokers, d.cluster.leaderAt(p, b.at)) {
		return
	}
	first, until := replicas[0], b.at
	if next > 0 {
		if restoredAt[first] == 0 {
			restoredAt[first] = d.preferredElectionTime(first, b.at)
		}
		until = restoredAt[first]
	}
	d.cluster.interimLeaders.add(&interimLeader{span{b.at, until}, p, replicas[next], next > 0}, len(d.cluster.replicas))
}

// preferredElectionTime returns when a failed broker regains leadership of its partitions. This
// happens at the controller's first periodic check (leader.imbalance.check.interval.seconds) at
// which the broker is in sync.
func (d *simulation) preferredElectionTime(broker kafka.BrokerID, at sim.Time) sim.Time {
	clusterIndex := d.cluster.clusterOf(broker)
	config := &d.spec.Clusters[clusterIndex].Config
	if !config.AutoLeaderRebalance {
		return sim.Never
	}
	random := rng.New(d.seed, fmt.Sprint("cluster/", clusterIndex+1), "looks at leaders")
	phase, interval := sim.Time(random.UniformDuration(0, config.LeaderImbalanceInterval)), sim.Time(config.LeaderImbalanceInterval)
	for at != sim.Never {
		at += interval - (at+interval-phase)%interval
		i := slices.IndexFunc(d.brokerFaults, func(b brokerFault) bool {
			return b.at <= at && at < b.inSyncAt() && slices.Contains(b.brokers, broker)
		})
		if i < 0 {
			return at
		}
		at = d.brokerFaults[i].inSyncAt()
	}
	return sim.Never
}

// countPreferredElections counts the preferred leader elections before the end of the load as clean
// elections.
func (d *simulation) countPreferredElections() {
	ends, _ := d.endTimes()
	for i := range d.cluster.interimLeaders.periods {
		if r := &d.cluster.interimLeaders.periods[i]; r.endsWithPreferredElection && r.to < ends {
			topic, _ := d.cluster.topicOf(r.partition)
			d.topics[topic].CleanElections++
		}
	}
}
