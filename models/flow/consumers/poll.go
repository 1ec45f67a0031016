package consumers

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// advanceMember simulates a lagging member until next, and returns the number of records that
// arrived for it. Records that arrive during a time slice are available at its start. A member that
// clears its backlog by the end of a slice has caught up and processes the remaining records as
// they arrive.
func (g *group) advanceMember(i int32, next sim.Time, slice time.Duration) (arrived float64) {
	m := &g.members[i]
	c := &g.membership.Members[i]
	if g.drawn.isReceivedBy(m) {
		g.drawn.advanceMember(g, i, next)
		return g.recordsArrivingFor(m)
	}
	rate := g.recordsArrivingFor(m) / float64(next.Sub(g.now))
	arrivedUntil := g.now
	addArrivals := func(until sim.Time) {
		amount := rate * float64(until.Sub(arrivedUntil))
		m.brokerBacklog.Add(backlog.Range{
			Count: amount, From: arrivedUntil, To: until, Partition: backlog.AllPartitions,
		})
		arrived += amount
		arrivedUntil = until
	}
	if !c.Up || c.Paused || (m.pollRecordCount > 0 && m.pollEnd > next) {
		addArrivals(next)
		return arrived
	}
	for at := g.now; at < next; {
		if at >= arrivedUntil {
			if at == arrivedUntil && at > g.now && m.pollRecordCount == 0 && m.queuedRecords() <= backlog.Epsilon &&
				!m.isInCommitOutage(at) {
				return arrived
			}
			addArrivals(min(next, at.Add(slice-at.Sub(g.now)%slice)))
		}
		if m.pollRecordCount == 0 && !g.tryPoll(i, at, next) {
			at = arrivedUntil
			continue
		}
		at = m.pollEnd
		if at > next || !g.endPoll(i) {
			break
		}
	}
	if arrivedUntil < next {
		addArrivals(next)
	}
	return arrived
}

// tryPoll starts a member's next poll in the step that ends at next, and reports whether it got records.
func (g *group) tryPoll(i int32, at, next sim.Time) bool {
	m := &g.members[i]
	if m.queuedRecords() >= g.maxPollRecords() {
		m.batchCallEndsAt = min(m.batchCallEndsAt, at)
	} else if g.uneven.awaitsFlushes() && m.batchCallEndsAt > g.now+(next-g.now)/2 {
		// Flushes are delivered when a step ends. A call that is open for most of the step receives them.
		return false
	}
	return !g.membership.Members[i].Leaving && at >= max(m.busy.To, m.commitReturnsAt) && g.canPoll(m) &&
		g.startPoll(i, at, g.pollsToCombine(i, next.Sub(at)))
}

// endPoll ends a member's poll, and reports whether the next one may start in the same step. It may not
// if the client has a part of a rebalance to do first.
func (g *group) endPoll(i int32) bool {
	g.retries.seekToFailedRecord(g, i)
	g.finishPoll(i)
	m := &g.members[i]
	m.awaitCommit(m.pollEnd)
	if g.usesBatchCalls() && g.uneven.awaitsFlushes() {
		m.batchCallEndsAt = m.pollEnd.Add(scenario.BatchCallTimeout)
	}
	return g.members[i].busy.To == 0 || !g.membership.AwaitsPoll(i)
}

// minPollsToCombine is the number of consecutive polls from which the flow model always simulates
// them as one large poll, to save time. Fewer polls are combined only if the member's backlog is
// spread over all of its partitions.
const minPollsToCombine = 8

// pollsToCombine returns how many consecutive polls to simulate as one large poll. If the polls are
// similar or numerous, the result is about the number of polls that the member completes in the
// time left. Otherwise it is 1.
func (g *group) pollsToCombine(member int32, left time.Duration) float64 {
	m := &g.members[member]
	if g.isHung(member) || m.isInCommitOutage(g.now) || (g.drawn.isEnabled() && g.spec.Processing.Time >= minLongPoll) {
		return 1
	}
	n := math.Floor(min(g.maxThroughput(m)*left.Seconds(), m.queuedRecords()) / g.maxPollRecords())
	switch {
	case n >= 2 && m.hasUniformBacklog():
		return n
	case n >= minPollsToCombine:
		return n - 2
	}
	return 1
}

// hasUniformBacklog reports whether the member's backlog is spread over all of its partitions, with
// no separate backlog for any one partition.
func (m *member) hasUniformBacklog() bool {
	return backlog.CoversAllPartitions(m.currentPollRecords) && backlog.CoversAllPartitions(m.fetchBuffer.Ranges()) &&
		backlog.CoversAllPartitions(m.brokerBacklog.Ranges())
}

// queuedRecords returns the number of records that wait for the member, excluding its current poll.
func (m *member) queuedRecords() float64 {
	return m.brokerBacklog.Count() + m.fetchBuffer.Count()
}

// unprocessedRecords returns the number of records that wait for the member, including its current
// poll.
func (m *member) unprocessedRecords() float64 {
	return m.queuedRecords() + max(0, m.pollRecordCount-m.revokedRecordCount)
}

// startPoll gives a member the records in its client's buffer and reports whether there were any.
// It also refills the buffer, because both the Java and the franz-go client fetch again as soon as
// the application has taken a broker's records.
func (g *group) startPoll(member int32, at sim.Time, polls float64) bool {
	m := &g.members[member]
	limit := g.fetchLimits.limitPoll(g, member, polls*g.maxPollRecords())
	limit = g.retries.limitPollToNextFailure(g, member, limit)
	polls = math.Ceil(limit / g.maxPollRecords())
	wasEmpty := m.fetchBuffer.Count() <= backlog.Epsilon
	if wasEmpty && m.brokerBacklog.Count() <= backlog.Epsilon {
		return false
	}
	startsWithFirstResponse := wasEmpty && !g.usesBatchCalls()
	if startsWithFirstResponse {
		// The buffer is empty, so fetch only the first partition's records. The member is waiting
		// and processes the first response at once.
		var few [4]backlog.Range
		others := m.brokerBacklog.KeepFirstPartition(few[:0])
		if p := m.brokerBacklog.Ranges()[0].Partition; p != backlog.AllPartitions {
			g.partitions[p].fetchesToSkip = 0
		}
		g.refillBuffer(m, at, 0)
		for _, l := range others {
			m.brokerBacklog.Append(l)
		}
	}
	if m.isNewlySlowed || (m.isDrainingWriteStall && startsWithFirstResponse) {
		// Producers need many round trips to flush their buffers, so a waiting fetch returns only a part
		// of the backlog. Full polls would keep the members in phase and overstate the peak of the lag.
		// After a slowdown, equal first polls would likewise make all members leave and rejoin together.
		polls = 1
		m.isNewlySlowed = false
		limit = min(limit, max(1, g.random.Float64()*min(g.maxPollRecords(), m.fetchBuffer.Count())))
	}
	// librdkafka fetches while the application works.
	if (polls > 1 || (g.rules.Prefetches && !startsWithFirstResponse)) && m.fetchBuffer.Count() < limit {
		g.refillBuffer(m, at, limit-m.fetchBuffer.Count())
	}
	m.currentPollRecords = m.fetchBuffer.Take(g.retries.limitPollToFailedRecord(m, limit), m.currentPollRecords[:0])
	for k := range m.currentPollRecords {
		m.pollRecordCount += m.currentPollRecords[k].Count
	}
	if m.fetchBuffer.Count() <= backlog.Epsilon {
		g.refillBuffer(m, at, 0)
	}
	begin := max(at, m.hangsUntil, m.batchCallEndsAt)
	m.pollStart = at
	m.revokedRecordCount = 0
	m.busy = timespan.Span{}
	m.pollEnd = begin.Add(g.pollTime(m, begin, m.pollRecordCount) + time.Duration(polls)*g.commitLatency())
	if polls == 1 {
		g.noteTimeBetweenPolls(m)
	}
	if g.retries.extendPoll(g, member) {
		g.metrics.recordPoll(g, member, at)
		g.merger.forwardPoll(g, member)
	}
	return true
}

// usesBatchCalls reports whether the group's polls are librdkafka calls for several records. They collect the
// responses of all brokers.
func (g *group) usesBatchCalls() bool {
	return g.rules.WaitsForFullBatch && g.maxPollRecords() > 1
}

// awaitFullBatch delays the next poll of a waiting member that has just received a backlog. A batch call
// of librdkafka returns only when it is full or times out (waitForFullBatch in models/batch).
func (g *group) awaitFullBatch(m *member) {
	switch {
	case !g.usesBatchCalls() || m.pollRecordCount > 0:
	case m.queuedRecords() >= g.maxPollRecords():
		m.batchCallEndsAt = 0
	case m.batchCallEndsAt <= g.now:
		m.batchCallEndsAt = g.now.Add(timespan.Scale(scenario.BatchCallTimeout, g.random.Float64()))
	}
}

// maxSkippedFetches is the maximum number of fetches that omit a partition after it becomes
// readable again. A client does not fetch from a broker while it buffers data for one of that
// broker's partitions (kafka.md H), and a fetch that was already pending completes first. The batch
// model shows zero, one or two skipped fetches about equally often.
const maxSkippedFetches = 2

// includeInFetch reports whether the next fetch includes a partition. If not, it counts the fetch
// as skipped. librdkafka omits no partition, because it fetches while it buffers data.
func (g *group) includeInFetch(p int32) bool {
	x := &g.partitions[p]
	if x.fetchesToSkip == 0 || g.rules.Prefetches {
		return true
	}
	x.fetchesToSkip--
	return false
}

// refillBuffer fetches up to max.partition.fetch.bytes from each partition, or more if that is
// needed to get the given number of records.
func (g *group) refillBuffer(m *member, at sim.Time, records float64) {
	if g.isCutOffFromSource() {
		return
	}
	partitions := 0.0
	for k := range g.streams {
		partitions += m.recordFractionByStream[k] * float64(g.growth.createdPartitionCountOf(&g.streams[k]))
	}
	partitions = max(1, partitions)
	var read func(backlog.Range, float64) (first, rest backlog.Range)
	if g.compacted != nil {
		read = func(l backlog.Range, count float64) (first, rest backlog.Range) { return g.compacted.read(l, m, count) }
	}
	perPartition := float64(g.spec.Config.PartitionFetchMax) / g.meanRecordBytes
	if g.rules.InterleavesPartitions { // Short fetches make the partitions take turns.
		perPartition = min(perPartition, g.maxThroughput(m)*setup.ShortestGroupStep.Seconds())
	}
	m.brokerBacklog.FetchInto(max(1, perPartition, records/partitions), partitions, &m.fetchBuffer, g.includeInFetch,
		read)
	for _, l := range m.fetchBuffer.Ranges() {
		if l.Partition == backlog.AllPartitions {
			continue
		}
		g.metrics.endRebalancePause(&g.partitions[l.Partition], at)
	}
}

// finishPoll completes the member's current poll and commits if a commit is due. A member that has
// exceeded max.poll.interval.ms has left the group, so only its earlier background commits count.
func (g *group) finishPoll(member int32) {
	m := &g.members[member]
	m.uncommittedRecords += max(0, m.pollRecordCount-m.revokedRecordCount)
	commitBy := m.pollEnd
	canCommit := g.membership.CanCommit(member) && m.pollEnd.Add(m.commitOutage.timeout) >= m.commitOutage.until
	if missed := g.missedPollTime(m); missed != 0 {
		commitBy = missed
		canCommit = g.commitsInBackground()
	}
	canCommit = canCommit && !g.commitTracker.isStalled(commitBy)
	m.hasFailedCommit = !canCommit
	if canCommit && commitBy >= m.nextCommitAt {
		due := g.commit(m, commitBy)
		if g.commitsInBackground() {
			stored := g.storedRecordsAt(m, due) / max(m.pollRecordCount, backlog.Epsilon)
			m.uncommittedRecords = max(0, m.pollRecordCount-m.revokedRecordCount) * (1 - stored)
		} else if m.pollRecordCount > g.maxPollRecords() {
			// Several polls were simulated as one, so count the records processed after the commit.
			m.uncommittedRecords = m.pollEnd.Sub(due).Seconds() / g.secondsPerRecord(m)
		}
	}
	m.pollRecordCount = 0
	m.revokedRecordCount = 0
	m.currentPollRecords = m.currentPollRecords[:0]
}

// commit makes a lagging member's periodic commits up to the given time, and returns when the last
// one was due.
func (g *group) commit(m *member, until sim.Time) (due sim.Time) {
	interval := g.spec.CommitInterval()
	due = m.nextCommitAt.Add(until.Sub(m.nextCommitAt).Truncate(interval))
	m.uncommittedRecords = 0
	m.nextCommitAt = due.Add(interval)
	return due
}
