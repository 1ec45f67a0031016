package topology

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// An InterimLeaderPeriod is a period in which a partition is led by a broker other than its preferred
// leader.
type InterimLeaderPeriod struct {
	timespan.Span
	Partition int32
	Leader    kafka.BrokerID
	// true if the preferred leader takes over at the end, false if another election does
	EndsWithPreferredElection bool
}

// A leaderHistory holds the periods of one run in which partitions are not led by their preferred
// leaders, in order of their start times.
type leaderHistory struct {
	periods                 []InterimLeaderPeriod
	latestPeriodByPartition []int32 // 1 + index into periods of each partition's latest period; 0 if it has none
	nextPeriodIndex         int     // index of the first period that AdvanceLeadersTo has not reached yet
}

// AddInterimLeader records a period of interim leadership and ends the partition's previous one.
func (c *Topology) AddInterimLeader(x *InterimLeaderPeriod) {
	h := &c.interimLeaders
	if h.latestPeriodByPartition == nil {
		h.latestPeriodByPartition = make([]int32, len(c.replicasByPartition))
	}
	if i := h.latestPeriodByPartition[x.Partition]; i > 0 && h.periods[i-1].To > x.From {
		h.periods[i-1].To = x.From
		h.periods[i-1].EndsWithPreferredElection = false
	}
	h.periods = append(h.periods, *x)
	h.latestPeriodByPartition[x.Partition] = int32(len(h.periods))
}

// RewindLeaders prepares the interim leaders for a replay from the start, and returns the times of the preferred
// leader elections.
func (c *Topology) RewindLeaders() (elections []sim.Time) {
	h := &c.interimLeaders
	clear(h.latestPeriodByPartition)
	h.nextPeriodIndex = 0
	slices.SortStableFunc(h.periods, func(a, b InterimLeaderPeriod) int { return cmp.Compare(a.From, b.From) })
	for i := range h.periods {
		if x := &h.periods[i]; x.EndsWithPreferredElection && !slices.Contains(elections, x.To) {
			elections = append(elections, x.To)
		}
	}
	return elections
}

// AdvanceLeadersTo activates the interim leaders that have started by the given time.
func (c *Topology) AdvanceLeadersTo(at sim.Time) {
	h := &c.interimLeaders
	for ; h.nextPeriodIndex < len(h.periods) && h.periods[h.nextPeriodIndex].From <= at; h.nextPeriodIndex++ {
		h.latestPeriodByPartition[h.periods[h.nextPeriodIndex].Partition] = int32(h.nextPeriodIndex + 1)
	}
}

// LeaderAt returns a partition's leader at the given time: its latest active interim leader, or
// else its preferred leader.
func (c *Topology) LeaderAt(p int32, at sim.Time) kafka.BrokerID {
	if c.interimLeaders.latestPeriodByPartition != nil {
		if i := c.interimLeaders.latestPeriodByPartition[p]; i > 0 && at < c.interimLeaders.periods[i-1].To &&
			slices.Contains(c.replicasByPartition[p], c.interimLeaders.periods[i-1].Leader) {
			return c.interimLeaders.periods[i-1].Leader
		}
	}
	return c.replicasByPartition[p][0]
}

// ReplicasLeaderFirst returns a partition's replicas with the leader at the given time first.
func (c *Topology) ReplicasLeaderFirst(p int32, at sim.Time) []kafka.BrokerID {
	leader := c.LeaderAt(p, at)
	if leader == c.replicasByPartition[p][0] {
		return c.replicasByPartition[p]
	}
	all := slices.DeleteFunc(slices.Clone(c.replicasByPartition[p]), func(b kafka.BrokerID) bool {
		return b == leader
	})
	return slices.Insert(all, 0, leader)
}

// InterimLeaders returns all periods of interim leadership.
func (c *Topology) InterimLeaders() []InterimLeaderPeriod { return c.interimLeaders.periods }
