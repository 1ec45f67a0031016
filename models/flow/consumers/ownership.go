package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// applyOwnershipChanges applies the partition assignments and revocations that the group protocol
// has produced since the last call.
func (g *group) applyOwnershipChanges() {
	if len(g.membership.OwnershipChanges) > 0 {
		g.waits.noteReassignment(g)
	}
	for k := range g.membership.OwnershipChanges {
		v := &g.membership.OwnershipChanges[k]
		if g.spec.IsShareGroup() {
			g.applyShareAssignment(v)
			continue
		}
		x := &g.partitions[v.Partition]
		g.rebalanceProgressAt = g.now
		// Revoke the partition on behalf of an owner that has not noticed its removal from the group.
		if v.IsAssignment && x.ownerIndex != noOwner &&
			(x.ownerIndex != v.Member || g.membership.IsUnresponsive(v.Member)) {
			g.revokePartition(&rebalance.OwnershipChange{
				At: v.At, Partition: v.Partition, Member: x.ownerIndex, CommitAt: sim.Never,
				HasExceededPollInterval: g.membership.HasExceededPollInterval(x.ownerIndex),
				HasMissedRebalance:      g.membership.HasMissedRebalance(x.ownerIndex),
			})
		}
		switch {
		case v.IsAssignment && x.ownerIndex == noOwner:
			x.ownerIndex = v.Member
			x.endReplicaWait()
			g.applySeek(x, way.ClusterSwitch)
			// The new owner fetches the committed offset and then records, which takes two round
			// trips.
			readyAt := g.staleMetadata.readyTime(v.Partition, v.Member, v.At)
			g.delayUntilRestored(v.Partition, v.Member, readyAt.Add(4*g.oneWayNetworkDelay), readyAt > v.At)
			g.expiry.resetPosition(v.Partition)
		case !v.IsAssignment && x.ownerIndex == v.Member:
			g.revokePartition(v)
		}
	}
	g.membership.OwnershipChanges = g.membership.OwnershipChanges[:0]
}

// revokePartition takes a partition from its owner. Records that were processed but not committed
// will be delivered again.
func (g *group) revokePartition(v *rebalance.OwnershipChange) {
	x := &g.partitions[v.Partition]
	m := &g.members[v.Member]
	if v.CommitAt == sim.Never {
		m.lostPartitionsWay = g.handoverWay(v)
	}
	processedUntil := min(x.blockedSince, v.At)
	g.unsent.loseAtCrash(g, v, processedUntil)
	// The partition was being consumed, so move its records from the member to its backlog.
	if x.blockedSince == sim.Never {
		g.identical.isStale = true
		share := g.partitionFractionOfMember(v.Partition, m)
		g.retries.passOnFailingRecord(g, v.Partition, v.Member)
		g.skipCallInProgress(m, v)
		done, since := g.processedSinceCommit(m, v)
		if redelivered := done * share; redelivered > backlog.Epsilon {
			x.backlog = append(x.backlog, backlog.Range{
				Count: redelivered, From: max(0, since), To: v.At, Partition: v.Partition, Redelivered: true,
			})
		}
		m.uncommittedRecords = max(0, done) * (1 - share)
		x.backlog = g.returnInFlightRecords(v, m, share, x.backlog)
		x.backlog = m.fetchBuffer.RemovePartition(v.Partition, share, x.backlog)
		x.backlog = m.brokerBacklog.RemovePartition(v.Partition, share, x.backlog)
		x.laggingReplay = (laggingReplay{})
		if m.isLagging {
			g.noteLaggingReplay(x, timespan.Span{From: max(0, since), To: v.At}, done*share)
		}
		g.adjustMemberShares(v.Partition, v.Member, -1)
		x.blockedSince = g.now
		g.blockedPartitions = append(g.blockedPartitions, v.Partition)
	}
	g.connectivity.redeliverAfterCoordinatorOutage(g, v, processedUntil)
	g.noteRewind(x, g.handoverWay(v), v.At)
	x.ownerIndex = noOwner
	x.unownedSince = min(x.unownedSince, v.At)
}

// returnInFlightRecords appends to backlog the records of a revoked partition that are in the
// owner's current poll and must be read again. A live Java or librdkafka member gives up partitions
// only between polls, so it has no such records (ConsumerCoordinator.onJoinPrepare, called from poll). A
// franz-go member, or one that was paused, continues to process them. A crashed member never
// processes the rest of its poll.
func (g *group) returnInFlightRecords(
	v *rebalance.OwnershipChange, m *member, share float64, returned []backlog.Range,
) []backlog.Range {
	if len(m.currentPollRecords) == 0 {
		return returned
	}
	alive := g.membership.Members[v.Member].Up
	done := 1.0
	if !alive && m.pollEnd > m.pollStart {
		done = min(1, v.At.Sub(m.pollStart).Seconds()/m.pollEnd.Sub(m.pollStart).Seconds())
	}
	committed := g.isPollCommitted(v, alive)
	stored := 1.0
	switch {
	case !alive && g.unsent != nil && !g.commitsEachRecord(): // The copies are written at the end of the poll.
		done = 0
	case !alive && (g.commitsEachRecord() || clientrules.CommitsPerBatch(g.spec)):
		// drawProcessedInBatch counts the batch.
		done, stored = g.pollProgressAtCrash(m, done)
	case !committed:
		stored = g.committedPollFraction(m, v)
	}
	for i := range m.currentPollRecords {
		l := &m.currentPollRecords[i]
		part := *l
		switch l.Partition {
		case backlog.AllPartitions:
			part.Count *= share
		case v.Partition:
		default:
			continue
		}
		l.Count -= part.Count
		m.revokedRecordCount += part.Count
		part.Partition = v.Partition
		skipped := part
		if stored > done {
			skipped.Count *= stored - done
			g.dropRecords(&skipped, m, anyTopic, way.OfEarlyCommit(g.spec))
		}
		redelivered := part
		if done > stored {
			redelivered.Count *= done - stored
			redelivered.Redelivered = true
			redelivered.Way = way.None
			returned = append(returned, redelivered)
		}
		part.Count *= 1 - max(done, stored)
		if part.Count > 0 {
			returned = append(returned, part)
		}
	}
	return returned
}

// isPollCommitted reports whether the offsets of the owner's whole current poll are committed when
// it loses a partition.
func (g *group) isPollCommitted(v *rebalance.OwnershipChange, alive bool) bool {
	committed := g.commitTiming == scenario.CommitBeforeProcessing ||
		(alive && v.CommitAt != sim.Never && !g.rules.RunsInBackground)
	return committed && (g.state == nil || (alive && g.spec.UsesWarmupReplicas()))
}

// partitionFractionOfMember returns the fraction of a member's records that come from partition p.
func (g *group) partitionFractionOfMember(p int32, m *member) float64 {
	x := &g.partitions[p]
	part := 0.0
	total := 0.0
	for k := range g.streams {
		s := &g.streams[k]
		// a nonzero rate avoids dividing zero by zero after the load has ended
		rate := max(s.unabortedRateAt(g.now), backlog.Epsilon)
		total += m.recordFractionByStream[k] * rate
		if s.groupTopicIndex == x.topicIndex {
			part += s.currentFractionOfPartition(x.partitionNumber) * rate
		}
	}
	if total == 0 {
		return 0
	}
	return min(part/total, 1)
}

// processedSinceCommit returns how many records a member has processed since its last commit,
// excluding the current poll, and the time of that commit. It is called when the member gives up a
// partition. The count can be positive even in an orderly rebalance: a cooperative Java member
// commits before it rejoins, and then keeps processing while the coordinator rejects its commits.
func (g *group) processedSinceCommit(m *member, v *rebalance.OwnershipChange) (done float64, since sim.Time) {
	since = m.lastCommitTime(g, v.At)
	switch {
	// Nothing is uncommitted, because Kafka Streams commits a task when it revokes it.
	case v.CommitAt != sim.Never && g.spec.UsesWarmupReplicas():
		return 0, v.At
	case g.state != nil && m.isLagging:
		// A stateful group resumes from its last checkpoint, whatever the rebalance commits.
		return m.uncommittedRecords, since
	case g.state != nil:
	case v.CommitAt != sim.Never && m.isLagging:
		if m.rebalanceCommitAt != v.CommitAt {
			available := max(m.uncommittedRecords, g.arrivalsBetween(m, v.CommitAt, v.At))
			m.rebalanceCommitAt = v.CommitAt
			m.uncommittedRecords = min(available, v.At.Sub(v.CommitAt).Seconds()/g.secondsPerRecord(m))
		}
		return m.uncommittedRecords, v.CommitAt
	case v.CommitAt != sim.Never:
		return g.arrivalsBetween(m, v.CommitAt, v.At), v.CommitAt
	case clientrules.CommitsPerBatch(g.spec) && !m.hasFailedCommit:
		return g.drawProcessedInBatch(m, v), since
	case g.commitTiming == scenario.CommitAfterEachPoll && m.hasFailedCommit:
		return m.uncommittedRecords, since
	case g.commitTiming != scenario.CommitAfterProcessing && g.spec.Delivery != scenario.ExactlyOnce:
		return 0, since // No earlier poll is uncommitted, because the member commits each poll.
	case g.committedPollFraction(m, v) > 0:
		return 0, since
	case m.isLagging:
		return m.uncommittedRecords, since
	}
	return g.arrivalsBetween(m, since, v.At), since
}

// blockPartition applies a read outage to a partition. Each consumer discovers the new leader
// independently, so members resume at different times, but all partitions of one member resume
// together.
func (g *group) blockPartition(t *effects.ReadOutage) {
	x := &g.partitions[t.Partition]
	if t.BlocksAllOwnerPartitions && x.ownerIndex != noOwner {
		g.blockAllPartitionsOfOwner(t)
		return
	}
	if t.ChangesLeader {
		g.share.OnLeaderChange(t.Partition)
	}
	hidden := t.RecordsVisibleAt
	wasHidden := x.recordsVisibleAt > g.now
	if t.IsForwarded {
		x.earliestAppendTime = max(x.recordsVisibleAt, hidden)
	}
	if x.ownerIndex != noOwner && len(t.MemberResumeTimes) > 0 {
		resume := t.MemberResumeTimes[(int(x.ownerIndex)+t.FirstMemberResumeIndex)%len(t.MemberResumeTimes)]
		if g.share.HasSeveralMembers(t.Partition) { // One late member does not stall a shared partition.
			resume = effects.MedianResumeTime(t.MemberResumeTimes)
		}
		g.delayPartition(t.Partition, resume.At, t.ResumeCause)
		if resume.LagVisibleAt > 0 {
			hidden = resume.LagVisibleAt
		}
	}
	if hidden > x.recordsVisibleAt {
		x.recordsVisibleAt = hidden
		x.flushSecondsPerRecord = t.FlushSecondsPerRecord
	}
	g.waits.noteStall(t.Partition, timespan.Span{From: g.now, To: hidden}, t.StallCause)
	if x.blockedSince == sim.Never {
		g.adjustMemberShares(t.Partition, x.ownerIndex, -1)
		x.blockedSince = g.now
		g.blockedPartitions = append(g.blockedPartitions, t.Partition)
	}
	if t.RecordsUnreadAtStart > 0 {
		x.backlog = append(x.backlog, backlog.Range{
			Count: t.RecordsUnreadAtStart, From: g.now, To: g.now, Partition: t.Partition,
		})
		x.baselineInFlightRecords += t.RecordsUnreadAtStart
	}
	if t.AppendedRecords > 0 {
		x.aboveHighWatermark = backlog.Range{Count: t.AppendedRecords, From: g.now, To: g.now, Partition: t.Partition}
	}
	if t.ProducerExpiryCutoff > x.blockedSince {
		g.keepArrivals(t, wasHidden)
		g.recordExpired(x, timespan.Span{From: max(x.blockedSince, g.now), To: max(t.ProducerExpiryCutoff, g.now)})
		x.blockedSince = max(t.ProducerExpiryCutoff,
			min(x.recordsVisibleAt, g.nextAdmissionTime(x, t.ProducerExpiryCutoff)))
	}
}

// delayPartition keeps a partition's owner from reading it before the given time. The zero cause stands for the
// rebalance that has assigned the partition.
func (g *group) delayPartition(p int32, until sim.Time, cause wait.State) {
	if x := &g.partitions[p]; until > x.consumableAt {
		x.consumableAt = until
		g.waits.noteDelay(p, cause)
	}
}

// nextAdmissionTime returns the first time, from the given one on, at which a producer admits a record for a
// partition whose write stall begins now. A full buffer has room again whenever its records expire, which is
// once per delivery.timeout.ms.
func (g *group) nextAdmissionTime(x *groupPartition, from sim.Time) sim.Time {
	first := sim.Never
	for k := range g.streams {
		s := &g.streams[k]
		if s.groupTopicIndex != x.topicIndex {
			continue
		}
		i := slices.IndexFunc(s.DropPeriods, func(full timespan.Span) bool { return full.Contains(from) })
		timeout := s.Config.DeliveryTimeout
		if i < 0 || timeout <= 0 {
			return from
		}
		first = min(first, s.DropPeriods[i].To, from.Add(timeout-from.Sub(g.now)%timeout))
	}
	return first
}

// blockAllPartitionsOfOwner extends a read outage to the other partitions of the same member.
func (g *group) blockAllPartitionsOfOwner(t *effects.ReadOutage) {
	x := &g.partitions[t.Partition]
	g.transactions.leaveOpen(g, x.ownerIndex, t.MemberResumeTimes[0].At, 0)
	for p := range g.partitions {
		if g.partitions[p].ownerIndex == x.ownerIndex {
			g.blockPartition(&effects.ReadOutage{
				Partition: int32(p), MemberResumeTimes: t.MemberResumeTimes, ResumeCause: t.ResumeCause,
			})
		}
	}
}

// nextMeasurementAroundUnblock returns the next lag measurement that comes just before or just after a blocked
// partition becomes readable, or Never. A longer step would miss the peak of the partition's lag, and would
// release the backlogs of several partitions together although they arrive one after another.
func (g *group) nextMeasurementAroundUnblock() sim.Time {
	const interval = sim.Time(setup.ShortestGroupStep)
	first := sim.Never
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		if at := max(x.consumableAt, x.recordsVisibleAt); x.ownerIndex != noOwner && at > g.now {
			first = min(first, at)
		}
	}
	if first == sim.Never {
		return first
	}
	return max(first-first%interval, g.now-g.now%interval+interval)
}

// maxDelayOfWaitingFetch allows for the step length. If a partition is unblocked within this time after its records
// became visible, its owner's fetch was already waiting for them.
const maxDelayOfWaitingFetch = 2 * setup.ShortestGroupStep

// unblockPartitions resumes the blocked partitions that have become readable. Their owners receive
// the accumulated backlog at once.
func (g *group) unblockPartitions() {
	before := len(g.blockedPartitions)
	flushTime := time.Duration(0)
	defer func() {
		g.hasJustUnblockedPartition = len(g.blockedPartitions) < before
		if g.hasJustUnblockedPartition {
			g.metrics.recordLagAfterUnblock(g, flushTime)
		}
	}()
	g.blockedPartitions = slices.DeleteFunc(g.blockedPartitions, func(p int32) bool {
		x := &g.partitions[p]
		if !g.isReadableAt(p, g.now) || g.retries.keepsBlocked(g, p) {
			return false
		}
		g.applyOffsetReset(p)
		g.markLagging(x.ownerIndex)
		g.identical.isStale = true
		m := &g.members[x.ownerIndex]
		for _, l := range x.backlog {
			m.brokerBacklog.Add(l)
		}
		arrived := g.drawn.round(g.arrivedWhileBlocked(p, g.now))
		if g.fetchesAtOnce(m) || (len(x.backlog) == 0 && arrived <= backlog.Epsilon) {
			g.metrics.endRebalancePause(x, g.now)
		}
		m.brokerBacklog.Add(g.releaseAppendedRecords(p, g.maxThroughput(m)))
		x.backlog = x.backlog[:0]
		x.baselineInFlightRecords = 0
		m.brokerBacklog.Add(backlog.Range{
			Count: arrived, From: max(x.blockedSince, x.earliestAppendTime), To: g.now, Partition: p,
		})
		g.awaitFullBatch(m)
		x.blockedSince = sim.Never
		x.fetchesToSkip = g.random.IntN(maxSkippedFetches + 1)
		switch delay := g.now.Sub(x.recordsVisibleAt); {
		case delay <= maxDelayOfWaitingFetch:
			m.isDrainingWriteStall = true
			x.fetchesToSkip = 0
			flushTime = max(flushTime, timespan.Scale(time.Second, arrived*x.flushSecondsPerRecord))
		case delay <= maxSkippedFetches*g.spec.Config.FetchMaxWait+maxDelayOfWaitingFetch:
			// A sampled consumer waits out its pending fetches, so the delay already includes them.
			x.fetchesToSkip = max(0,
				x.fetchesToSkip-int(delay/max(setup.ShortestGroupStep, g.spec.Config.FetchMaxWait))-1)
		}
		g.adjustMemberShares(p, x.ownerIndex, 1)
		return true
	})
}

// fetchesAtOnce reports whether a member fetches from a new partition without waiting for the
// application to take its buffered records or to poll again (maybeFetch in models/batch).
func (g *group) fetchesAtOnce(m *member) bool {
	return g.rules.Prefetches ||
		(m.fetchBuffer.Count() <= backlog.Epsilon && (m.pollRecordCount == 0 || !g.rules.FetchesOnlyInPoll))
}

// applyOffsetReset skips the whole backlog of a partition whose offset is reset to the end of the log.
func (g *group) applyOffsetReset(p int32) {
	x := &g.partitions[p]
	if x.resetToLatest == way.None {
		return
	}
	for k := range x.backlog {
		g.dropRecords(&x.backlog[k], nil, x.topicIndex, x.resetToLatest)
	}
	arrived := backlog.Range{Count: g.arrivedWhileBlocked(p, g.now), From: x.blockedSince, To: g.now, Partition: p}
	g.dropRecords(&arrived, nil, x.topicIndex, x.resetToLatest)
	x.resetToLatest = way.None
	x.backlog = x.backlog[:0]
	x.blockedSince = g.now
}

// isReadableAt reports whether a blocked partition has an owner that can read it at the given time.
func (g *group) isReadableAt(p int32, now sim.Time) bool {
	x := &g.partitions[p]
	return x.ownerIndex != noOwner && max(x.consumableAt, x.recordsVisibleAt) <= now &&
		g.connectivity.canFetch(x.ownerIndex, p, now)
}

// arrivedWhileBlocked returns how many records have arrived in a partition since it became blocked.
func (g *group) arrivedWhileBlocked(p int32, now sim.Time) float64 {
	x := &g.partitions[p]
	if now <= x.blockedSince { // Nothing has arrived, because the records sent so far expire in their producers.
		return 0
	}
	// Cache the arrivals, because many partitions are blocked for the same period.
	if x.blockedSince != g.blockedArrivalsPeriod.From || now != g.blockedArrivalsPeriod.To {
		g.blockedArrivalsPeriod = timespan.Span{From: x.blockedSince, To: now}
		for k := range g.streams {
			g.blockedArrivalsByStream[k] = g.streams[k].unabortedRecordsBetween(x.blockedSince, now)
		}
	}
	sum := 0.0
	for k := range g.streams {
		if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
			total := g.steeredTotal(s, x, now, g.blockedArrivalsByStream[k])
			sum += float64(s.usualFractionOfPartition(x.partitionNumber) * total)
		}
	}
	return sum
}

// blockedBacklog returns how many records a blocked partition holds for its next consumer.
func (g *group) blockedBacklog(p int32, now sim.Time) float64 {
	return g.partitions[p].backlogWith(g.arrivedWhileBlocked(p, now))
}

// backlogWith returns the sum of the given records and those in the partition's backlog.
func (x *groupPartition) backlogWith(records float64) float64 {
	for i := range x.backlog {
		records += x.backlog[i].Count
	}
	return records
}

// totalLag returns the number of records that the group has not processed, and how many of them
// count as lag. Records that are not readable yet do not count if a waiting consumer will receive
// them as soon as they are.
func (g *group) totalLag(now sim.Time) (all, visible float64) {
	for _, i := range g.laggingMembers {
		all += g.members[i].unprocessedRecords()
	}
	visible = all
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		arrived := g.arrivedWhileBlocked(p, now)
		n := max(0, x.backlogWith(arrived)-x.baselineInFlightRecords)
		all += n + x.neverVisibleRecords
		if x.recordsVisibleAt > now || g.isReadableAt(p, now) {
			n = max(0, n-arrived) // Retention may have deleted the baseline's records from the backlog.
		}
		visible += n + g.share.ProcessedInOpenPolls(p)
	}
	return all, visible
}

// moveArrivalsToBacklog adds the records that have arrived in a blocked partition to its backlog.
func (g *group) moveArrivalsToBacklog(p int32) {
	x := &g.partitions[p]
	if n := g.arrivedWhileBlocked(p, g.now); n > backlog.Epsilon {
		x.backlog = append(x.backlog, backlog.Range{
			Count: n, From: max(x.blockedSince, x.earliestAppendTime), To: g.now, Partition: p,
		})
	}
	x.blockedSince = max(x.blockedSince, g.now)
}

// keepArrivals stores the records that have reached a blocked partition when its writes stall. If the
// stall outlasts the run, those above the high watermark never count as lag. The records of a short block
// were consumed or have stalled too, because a sampled fetch stall begins at the last response, up to
// fetch.max.wait.ms before the fault.
func (g *group) keepArrivals(t *effects.ReadOutage, wasHidden bool) {
	x := &g.partitions[t.Partition]
	isShort := g.now.Sub(x.blockedSince) <= max(2*g.spec.Config.FetchMaxWait, time.Second)
	switch n := g.arrivedWhileBlocked(t.Partition, g.now); {
	case n <= backlog.Epsilon:
	case t.ProducerExpiryCutoff > g.timeline.runEnd && (wasHidden || isShort):
		x.neverVisibleRecords += n
	case isShort:
	case n >= 1: // A fraction of a record would count with its full age in lag.time.
		x.backlog = append(x.backlog, backlog.Range{Count: n, From: x.blockedSince, To: g.now, Partition: t.Partition})
	}
}
