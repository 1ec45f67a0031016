package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// taskFlushes simulates the commits of a stateful Kafka Streams application (taskFlush in models/batch). Short commits
// only lower the members' throughput. Long ones are events, in which all members begin to commit together.
type taskFlushes struct {
	group           *group
	delayedPeriods  []degradation.Period // those with a network_delay, in time order
	offsetsReplicas []kafka.BrokerID
	brokerIDOffset  int
	amortized       time.Duration // the part of each commit that processingCost.flushFraction covers
	isAlwaysLong    bool
}

// scheduleTaskFlushes schedules the first commit of a stateful Kafka Streams application.
func (st *Stage) scheduleTaskFlushes(g *group) {
	if !g.spec.FlushesTasks() {
		return
	}
	f := &taskFlushes{
		group:           g,
		offsetsReplicas: st.Incidents.OffsetsReplicasOf(g.spec),
		brokerIDOffset:  st.Cluster.BrokerIDOffset(g.spec.Cluster),
	}
	isDelay := func(f scenario.Fault) bool { return f.Kind == scenario.NetworkDelay }
	for _, x := range st.Degradation.Periods() {
		if x.Request.ClusterIndex == g.spec.Cluster && slices.ContainsFunc(x.Request.Faults, isDelay) {
			f.delayedPeriods = append(f.delayedPeriods, x)
		}
	}
	usual := slices.Max(f.durations(new(degradation.Period), timespan.Span{To: sim.Time(f.interval())}))
	f.isAlwaysLong = usual >= minLongPoll
	if !f.isAlwaysLong {
		f.amortized = usual
		g.processingCost.flushFraction = usual.Seconds() / f.interval().Seconds()
	}
	g.scheduleAction(g.members[0].commitPhase, f.commit)
}

func (f *taskFlushes) interval() time.Duration {
	return max(f.group.spec.CommitInterval(), time.Millisecond)
}

// commit blocks each member for the time of its commit, and schedules the next commit that may be long.
func (f *taskFlushes) commit() {
	g := f.group
	period := new(degradation.Period)
	for len(f.delayedPeriods) > 0 && f.delayedPeriods[0].To <= g.now {
		f.delayedPeriods = f.delayedPeriods[1:]
	}
	if len(f.delayedPeriods) > 0 && f.delayedPeriods[0].From <= g.now {
		period = &f.delayedPeriods[0]
	}
	ends := make([]sim.Time, len(g.members))
	for _, p := range g.blockedPartitions { // A partition's changelog is unavailable together with it.
		if x := &g.partitions[p]; x.ownerIndex != noOwner && x.blockedSince > g.now.Add(-f.interval()) {
			ends[x.ownerIndex] = max(ends[x.ownerIndex], min(x.recordsVisibleAt, g.timeline.runEnd))
		}
	}
	last := g.now
	lastResume := g.now
	for i, d := range f.durations(period, timespan.Span{From: max(0, g.now.Add(-f.interval())), To: g.now}) {
		end := max(g.now, ends[i]).Add(max(0, d-f.amortized))
		if end.Sub(g.now) >= minLongPoll/2 && g.isConsuming(int32(i)) && g.membership.CanCommit(int32(i)) {
			resumeAt := end.Add(f.refetchTime(period, int32(i)))
			g.holdMember(int32(i), resumeAt)
			last = max(last, end)
			lastResume = max(lastResume, resumeAt)
		}
	}
	if last > g.now {
		g.waits.noteBlockedCommits(lastResume, wait.SyncCommit)
	}
	next := last.Add(f.interval())
	if from := f.nextLongCommitsFrom(); from < g.timeline.loadEnd && next < g.timeline.runEnd {
		g.scheduleAction(next.Add(max(0, from.Sub(next)+f.interval()).Truncate(f.interval())), f.commit)
	}
}

// refetchTime returns the lag that round trips add to a commit of a member without a backlog. The records that arrive
// during the round trip before the commit miss it, and the thread fetches them only afterwards.
func (f *taskFlushes) refetchTime(period *degradation.Period, member int32) time.Duration {
	g := f.group
	if g.members[member].unprocessedRecords() >= 1 {
		return 0
	}
	return min(2*f.clientRoundTrip(period, member, f.offsetsReplicas[0]), f.interval()/2)
}

// nextLongCommitsFrom returns the earliest time from now on at which a commit may be long, or Never.
func (f *taskFlushes) nextLongCommitsFrom() sim.Time {
	g := f.group
	from := sim.Never
	if f.isAlwaysLong || len(g.blockedPartitions) > 0 {
		return g.now
	}
	if len(f.delayedPeriods) > 0 {
		from = f.delayedPeriods[0].From
	}
	if outages := g.timeline.readOutages; len(outages) > 0 {
		from = min(from, outages[0].From)
	}
	return max(g.now, from)
}

// durations returns the mean time that each member needs to commit the records of an interval.
func (f *taskFlushes) durations(period *degradation.Period, interval timespan.Span) []time.Duration {
	g := f.group
	all := make([]time.Duration, len(g.members))
	for p := range g.partitions {
		x := &g.partitions[p]
		if x.ownerIndex == noOwner {
			continue
		}
		d := f.writeTime(period, x.ownerIndex,
			g.replicas.cluster.ReplicasOf(g.spec.Topics[x.topicIndex], x.partitionNumber))
		if g.spec.Config.Streams.IsUncached {
			all[x.ownerIndex] = max(all[x.ownerIndex], d)
			continue
		}
		// A task without new records is not flushed. Records that arrived during the last commit count too.
		since := timespan.Span{From: max(0, interval.From.Add(-all[x.ownerIndex])), To: interval.To}
		all[x.ownerIndex] += timespan.Scale(d, -math.Expm1(-g.partitionArrivals(x, since)))
	}
	for i := range all {
		if all[i] == 0 {
			continue
		}
		d := f.writeTime(period, int32(i), f.offsetsReplicas)
		// transactionCommitLatency covers the round trips within a healthy cluster.
		if g.spec.Delivery == scenario.ExactlyOnce {
			d = (d - 4*g.oneWayNetworkDelay) * roundTripsPerTransactionCommit / 2
		}
		all[i] += d
	}
	return all
}

// writeTime returns how long a member waits for a small write: one round trip to the leader, and one from there to the
// slowest follower.
func (f *taskFlushes) writeTime(period *degradation.Period, member int32, replicas []kafka.BrokerID) time.Duration {
	g := f.group
	leader := int(replicas[0]) - f.brokerIDOffset
	replication := time.Duration(0)
	for _, b := range replicas[1:] {
		replication = max(replication, period.RoundTripDelay(leader, scenario.Target{
			Kind: scenario.TargetBroker, Node: int(b) - f.brokerIDOffset,
		}))
	}
	return 4*g.oneWayNetworkDelay + f.clientRoundTrip(period, member, replicas[0]) + replication
}

// clientRoundTrip returns what links and faults add to the round trip between a member and a broker.
func (f *taskFlushes) clientRoundTrip(period *degradation.Period, member int32, broker kafka.BrokerID) time.Duration {
	client := scenario.Target{Kind: scenario.TargetGroupMember, Group: f.group.index, Node: int(member) + 1}
	return f.group.linkRoundTrip + period.RoundTripDelay(int(broker)-f.brokerIDOffset, client)
}
