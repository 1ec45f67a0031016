package consumers

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A member that cannot reach its coordinator keeps processing the partitions whose leaders it can reach,
// but commits nothing. Its client decides when it gives them up (groups.Member.OnSessionTimeout).

// updateCoordinatorConnection suspends or resumes the heartbeats and commits of a member.
func (c *groupConnectivity) updateCoordinatorConnection(g *group, member int32) {
	previous, wasCutOff := c.coordinatorOutageAt(member, g.now-1)
	outage, isCutOff := c.coordinatorOutageAt(member, g.now)
	switch {
	case isCutOff && !wasCutOff:
		g.blockCommitsOfCutOffMember(member, outage.To)
	case wasCutOff && !isCutOff:
		c.processReassignedPartitions(g, member, previous)
	}
	g.membership.SetDisconnected(member, isCutOff, g.now.Sub(g.members[member].lastCommitTime(g, g.now)))
}

// blockCommitsOfCutOffMember blocks the synchronous commits of a member that cannot reach its coordinator.
// The first commit is sent, and waits for at least the request timeout.
func (g *group) blockCommitsOfCutOffMember(member int32, until sim.Time) {
	if !g.awaitsCommits() || g.spec.IsShareGroup() {
		return
	}
	outage := commitOutage{
		until:   until,
		timeout: max(g.spec.Config.RequestTimeout, clientrules.SyncCommitTimeout(g.spec)),
		cause:   wait.RequestTimeout,
	}
	if !g.retriesCommits() || g.spec.Delivery == scenario.ExactlyOnce { // Later commits fail at once.
		outage.until = min(until, g.now.Add(g.spec.Config.RequestTimeout))
	}
	g.startCommitOutage(member, outage)
}

// redeliverAfterCoordinatorOutage adds to the backlog of a lost partition the records that its owner processed
// but could not commit. processedUntil is when the owner stopped consuming the partition. A member that
// reconnects learns of its removal with its next heartbeat.
func (c *groupConnectivity) redeliverAfterCoordinatorOutage(
	g *group,
	v *rebalance.OwnershipChange,
	processedUntil sim.Time,
) {
	outage, ok := c.coordinatorOutageAt(v.Member, g.now)
	if !ok {
		outage, ok = c.coordinatorOutageAt(v.Member, g.now.Add(-g.spec.Config.HeartbeatInterval))
	}
	if !ok || v.CommitAt != sim.Never {
		return
	}
	x := &g.partitions[v.Partition]
	m := &g.members[v.Member]
	m.lostPartitionsAt = v.At
	uncommitted := timespan.Span{From: max(0, m.lastCommitTime(g, outage.From)), To: processedUntil}
	if !c.canFetchDuring(v.Member, v.Partition, timespan.Span{From: outage.From, To: min(outage.To, v.At)}) {
		uncommitted.To = min(uncommitted.To, outage.From)
	}
	arrived := g.partitionArrivals(x, uncommitted)
	records := arrived
	for _, l := range x.backlog { // These records are unprocessed, or already marked for redelivery.
		if l.From < uncommitted.To && l.To > uncommitted.From {
			records -= l.Count
		}
	}
	if records > backlog.Epsilon {
		end := uncommitted.From.Add(timespan.Scale(uncommitted.To.Sub(uncommitted.From), records/arrived))
		x.backlog = slices.Insert(x.backlog, 0,
			backlog.Range{Count: records, From: uncommitted.From, To: end, Partition: v.Partition, Redelivered: true})
	}
}

// processReassignedPartitions counts the duplicates of a Java member that reconnects after other members
// have taken over its partitions. The first broker that it reaches serves its fetches at once. The member
// finds the coordinator retry.backoff.ms later, and handles its removal after the poll that is then in
// progress (AbstractCoordinator.ensureCoordinatorReady).
func (c *groupConnectivity) processReassignedPartitions(g *group, member int32, outage timespan.Span) {
	m := &g.members[member]
	client := &g.membership.Members[member]
	if !g.rules.FetchesOnlyInPoll || g.spec.IsShareGroup() || !client.Up || client.Paused || g.isHung(member) {
		return
	}
	lost := slices.DeleteFunc(slices.Clone(g.membership.OwnedPartitions(member)), func(p int32) bool {
		return g.partitions[p].ownerIndex == member
	})
	onFirstBroker := max(1, float64(len(lost))/float64(g.brokerCount))
	limit := g.recordsDuringBackoff(member, g.recordsPerStalePoll(onFirstBroker))
	for _, p := range lost {
		x := &g.partitions[p]
		if c.canFetchDuring(member, p, outage) { // The member has consumed it along with the new owner.
			reassigned := timespan.Span{From: max(outage.From, m.lostPartitionsAt), To: g.now}
			g.countStaleRecords(x, m.lostPartitionsWay, reassigned.From, g.partitionArrivals(x, reassigned))
			continue
		}
		records := min(g.partitionArrivals(x, outage)*onFirstBroker, limit) / float64(len(lost))
		g.countStaleRecords(x, m.lostPartitionsWay, outage.From, records)
	}
}

// recordsDuringBackoff returns the records in the polls of a given size that a member begins within retry.backoff.ms.
func (g *group) recordsDuringBackoff(member int32, poll float64) float64 {
	return poll * max(1, math.Ceil(g.spec.Config.RetryBackoff.Seconds()/(poll*g.secondsPerRecord(&g.members[member]))))
}

// recordsPerStalePoll returns the size of a poll after one fetch from partitions with a long backlog.
func (g *group) recordsPerStalePoll(partitions float64) float64 {
	return min(g.maxPollRecords(), partitions*max(1, float64(g.spec.Config.PartitionFetchMax)/g.meanRecordBytes))
}

// countStaleRecords counts the duplicates that a member processes from a partition that it no longer owns. how
// is None if it has not lost any yet.
func (g *group) countStaleRecords(x *groupPartition, how way.Way, createdAt sim.Time, records float64) {
	g.metrics.addDuplicates(x.topicIndex, g.countOf(cmp.Or(how, way.SessionExpired), records, g.now))
	g.metrics.replayedRecords.Add(createdAt, createdAt, records)
}

// handleClusterOutage applies a cluster outage to a group. A franz-go member drops its partitions
// when no broker is listening, because kgo retries a request only if another broker is available.
// It then tries to rejoin, with a backoff that grows to retry.backoff.max.ms. A library that ends its
// session with the connection to the coordinator does the same, with its own backoff.
func (g *group) handleClusterOutage(until sim.Time) {
	if !g.rules.RunsInBackground && !g.rules.EndsSessionOnDisconnect {
		return
	}
	g.waits.noteRebalance(wait.CoordinatorFailover)
	backoff := cmp.Or(g.spec.Config.Library.JoinBackoff, g.spec.Config.RetryBackoffMax)
	g.membership.DisconnectUntil(until.Add(time.Duration(g.random.Float64() * float64(backoff))))
	g.applyOwnershipChanges()
}

func (st *Stage) scheduleClusterOutages(g *group) {
	for _, x := range st.Incidents.ClusterOutages() {
		if x.ClusterIndex == g.spec.Cluster {
			g.scheduleEvent(memberEvent{at: x.From, kind: clusterGoesDown, outageEnd: x.To})
		}
	}
}
