package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// pauseMember records that a member stops consuming its partitions now.
func (g *group) pauseMember(member int32) {
	m := &g.members[member]
	g.transactions.leaveOpenUntilEvent(g, member, memberResumes)
	g.markLagging(member)
	g.membership.PauseMember(member, g.now.Sub(m.lastCommitTime(g, g.now)))
	m.pausedAt = g.now
	g.identical.isStale = true
	for p := range g.partitions {
		if x := &g.partitions[p]; x.ownerIndex == member {
			x.unownedSince = min(x.unownedSince, g.now)
		}
	}
}

// resumeMember resumes a paused member in the middle of its poll, with the partitions that it still
// owns. A fetch returns a partition's whole backlog, so the member works through its partitions one
// at a time.
func (g *group) resumeMember(member int32) {
	m := &g.members[member]
	pausedFor := g.now.Sub(m.pausedAt)
	m.pollStart = m.pollStart.Add(pausedFor)
	m.pollEnd = m.pollEnd.Add(pausedFor)
	g.identical.isStale = true
	if m.busy.To != 0 {
		m.busy.To = m.busy.To.Add(pausedFor)
	}
	var waiting []backlog.Range
	for p := range g.partitions {
		x := &g.partitions[p]
		if x.ownerIndex != member || x.blockedSince != sim.Never {
			continue
		}
		x.fetchesToSkip = 0
		g.metrics.endRebalancePause(x, g.now)
		share := g.partitionFractionOfMember(int32(p), m)
		for _, l := range m.brokerBacklog.Ranges() {
			if l.Partition == backlog.AllPartitions {
				l.Partition = int32(p)
				l.Count = l.Count * share
				waiting = append(waiting, l)
			}
		}
	}
	if len(waiting) > 0 {
		isSpread := func(l backlog.Range) bool { return l.Partition == backlog.AllPartitions }
		waiting = append(waiting, slices.DeleteFunc(m.brokerBacklog.Ranges(), isSpread)...)
		m.brokerBacklog.SetRanges(waiting)
	}
	work := g.processStaleFetch(member)
	if work > 0 {
		g.setBusy(m, timespan.Span{From: g.now, To: g.now.Add(work)})
	}
	if m.busy.To > g.now {
		g.membership.StartProcessing(member, g.missedPollTime(m))
	}
	g.membership.ResumeMember(member, max(work, m.remainingPollTime(g.now)))
}

// hangMember keeps a member from starting work on another record until the given time. Its heartbeats
// continue, so the group removes it only max.poll.interval.ms after the poll that is stuck.
func (g *group) hangMember(member int32, until sim.Time) {
	m := &g.members[member]
	c := &g.membership.Members[member]
	if !c.Up || c.Paused || c.Leaving || until <= m.hangsUntil {
		return
	}
	g.transactions.leaveOpenUntilEvent(g, member, memberHangEnds)
	g.holdMember(member, until)
}

// holdMember delays the rest of a member's work until the given time, which must be after its hangsUntil.
func (g *group) holdMember(member int32, until sim.Time) {
	m := &g.members[member]
	g.markLagging(member)
	from := max(g.now, m.hangsUntil)
	m.hangsUntil = until
	g.identical.isStale = true
	recordEnd := from.Add(timespan.Scale(time.Second, g.secondsPerRecord(m)*g.processingCost.threadCount))
	switch {
	case g.spec.IsShareGroup():
		g.setBusy(m, timespan.Span{From: g.now, To: until})
		g.membership.StartProcessing(member, g.missedPollTime(m))
	case m.pollRecordCount > 1 && m.pollEnd > from && (from > g.now || m.pollEnd > recordEnd):
		// The rest of the poll waits.
		m.pollEnd = m.pollEnd.Add(until.Sub(from))
		g.setBusy(m, timespan.Span{From: m.pollStart, To: m.pollEnd})
	}
}

// endHang lets a member of a share group poll again. Other members poll when their stuck poll ends.
func (g *group) endHang(member int32) {
	if g.spec.IsShareGroup() && !g.isHung(member) {
		g.membership.Poll(member)
	}
	g.identical.isStale = true
}

func (g *group) isHung(member int32) bool { return g.now < g.members[member].hangsUntil }

// processStaleFetch counts the duplicates that a resumed member processes from partitions that it
// lost while paused, and returns their processing time. A Java client handles its removal from the group only
// between polls. If it finishes a record within retry.backoff.ms, it has time to fetch the backlog of those
// partitions, beginning with the first broker that responds.
func (g *group) processStaleFetch(member int32) time.Duration {
	m := &g.members[member]
	owned := g.membership.OwnedPartitions(member)
	if len(owned) == 0 || g.partitions[owned[0]].ownerIndex == member {
		return 0
	}
	if g.spec.Delivery == scenario.AtMostOnce { // The commit that precedes processing fails for a removed member.
		return 0
	}
	if !g.rules.BacksOffAfterSessionTimeout || g.spec.Protocol == scenario.ConsumerProtocol || g.spec.IsShareGroup() ||
		g.secondsPerRecord(m) >= g.spec.Config.RetryBackoff.Seconds() {
		return 0
	}
	paused := timespan.Span{From: m.pausedAt, To: g.now}
	onFirstBroker := max(1, float64(len(owned))/float64(g.brokerCount))
	waiting := onFirstBroker * g.partitionArrivals(&g.partitions[owned[0]], paused)
	poll := max(1, min(waiting, g.recordsPerStalePoll(onFirstBroker)))
	limit := g.recordsDuringBackoff(member, poll) / float64(len(owned)) // per partition
	records := 0.0
	for _, p := range owned {
		x := &g.partitions[p]
		stale := min(g.partitionArrivals(x, paused), limit)
		g.countStaleRecords(x, m.lostPartitionsWay, m.pausedAt, stale)
		records += stale
	}
	return time.Duration(records * g.secondsPerRecord(m) * float64(time.Second))
}
