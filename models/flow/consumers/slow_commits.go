package consumers

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// minCommitWaitChange is the smallest change of a commit's wait that is simulated, as a fraction of the time for a
// full poll and its commit.
const minCommitWaitChange = 0.05

// scheduleSlowCommits lengthens a group's synchronous commits while they are replicated through busy brokers.
// A member processes at most one poll per commit.
func (st *Stage) scheduleSlowCommits(g *group) {
	if g.commitLatency() == 0 || g.spec.Delivery == scenario.ExactlyOnce || g.spec.IsShareGroup() ||
		!st.Load.MayQueueFetches(st.Spec.CoordinatorCluster(g.spec)) {
		return
	}
	replicas := st.Incidents.OffsetsReplicasOf(g.spec)
	if len(replicas) == 1 {
		return
	}
	pollSeconds := g.maxPollRecords() / g.usualThroughput()
	current := 0.0
	setWait := func(at sim.Time, seconds float64) {
		if math.Abs(seconds-current) <= minCommitWaitChange*(pollSeconds+current) {
			return
		}
		current = seconds
		g.scheduleAction(at, func() { g.setCommitWait(timespan.Scale(time.Second, seconds)) })
	}
	for _, coordinator := range st.Incidents.CoordinatorPeriods(g.spec) {
		for _, q := range st.fetchQueuesOf(coordinator.Broker) {
			if coordinator.Contains(q.From) {
				behindCopies := st.Load.CopyWaitSeconds(coordinator.Broker, replicas, q.Middle())
				setWait(q.From, max(behindCopies, g.commitWaitIn(&q, pollSeconds)))
			}
		}
	}
	setWait(sim.Time(st.Spec.Duration), 0)
}

func (g *group) setCommitWait(wait time.Duration) {
	c := &g.processingCost
	c.commitLatency += wait - c.commitWait
	c.commitWait = wait
	c.commitSecondsPerRecord = c.commitLatency.Seconds() / c.maxPollRecords
	g.keepsUpUntil = 0
}

// fetchQueuesOf returns the queues of a broker, which all groups share.
func (st *Stage) fetchQueuesOf(b kafka.BrokerID) []load.QueuePeriod {
	if len(st.fetchQueues) == 0 {
		st.loadIntervals = st.Load.SteadyIntervals(nil)
	}
	if st.fetchQueues[b] == nil {
		st.fetchQueues[b] = st.Load.FetchQueuesOf(b, st.loadIntervals)
	}
	return st.fetchQueues[b]
}

// commitWaitIn returns the seconds that the group's commits wait in a queue. A group that falls behind reads less,
// which shortens the queue, so the function bisects for the wait at which both agree.
func (g *group) commitWaitIn(q *load.QueuePeriod, pollSeconds float64) float64 {
	const iterations = 12
	rate := 0.0
	for k := range g.streams {
		rate += g.streams[k].RecordsBetween(q.From, q.To) / q.Length().Seconds()
	}
	recordsPerRound := g.maxPollRecords() * float64(g.spec.ActiveMembers(g.spec.MaxMembers(), len(g.partitions)))
	low := 0.0
	high := q.WaitSeconds(0)
	if high <= minCommitWaitChange*pollSeconds {
		return high
	}
	for range iterations {
		seconds := (low + high) / 2
		unread := max(0, rate-recordsPerRound/(pollSeconds+seconds))
		if q.WaitSeconds(unread*g.meanRecordBytes*q.LedFraction) > seconds {
			low = seconds
		} else {
			high = seconds
		}
	}
	return high
}
