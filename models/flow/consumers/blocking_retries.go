package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// blockingRetries simulates on_failure: block, one failing record at a time. A failing record
// blocks a retryQueue: its partition, or its whole member if the consumer sleeps during the backoff
// (retry_sleep.go).
//
// A partition is held from just before a failure until it has caught up again. A held partition is
// one of the group's blockedPartitions, so lag, retention, autoscalers and scrapes see its backlog.
// Its owner processes that backlog in advanceHeldPartitions.
type blockingRetries struct {
	queues           []retryQueue // one per partition, or one per member; nil if no record blocks
	failuresPerEvent float64      // number of failures that are simulated as one longer failure
	minStepLength    time.Duration
	heldCount        int           // number of held partitions
	oldestRecord     waitingRecord // the oldest blocked record at the end of the last step
	budgets          []memberBudget
	peakRateByStream []float64 // scratch buffer of limitToNextFailure

	// The remaining fields are used only if consumers sleep.
	failedRecords map[int32]failedRecord // failed records that wait for their next attempt, by partition
	seeksBack     bool                   // each attempt is a poll of its own
}

// A retryQueue is a sequence of records that a failing record blocks.
type retryQueue struct {
	recordsUntilFailure float64
	retryEnd            sim.Time // when the current or last failing record is finished
	failingRecordTime   sim.Time // creation time of that record
	isHeld              bool
	sleep               retrySleep
}

// A memberBudget is the capacity that a member has for its held partitions in one step.
type memberBudget struct {
	heldRecords  float64 // arrivals in its held partitions
	seconds      float64 // processing time that is left
	speed        float64 // records per second at which a held partition catches up
	startSeconds float64 // processing time at the start of the step
}

// These limits keep the simulation of blocking retries to a few seconds per run.
const (
	maxSimulatedFailures = 6_000_000
	maxRetryQueueSteps   = 6_000_000 // steps multiplied by retry queues
)

// retryQueueCount returns how many failing records can block a group at the same time.
func retryQueueCount(g *scenario.Group, partitions int) int {
	if g.Processing.Failing.BackoffBlocksConsumer() {
		return g.MaxMembers()
	}
	return partitions
}

// retryResolution returns how many failures to merge and the shortest step that keep a run within
// maxSimulatedFailures and maxRetryQueueSteps. Each failure blocks one queue for the time blocked.
func retryResolution(
	failures float64,
	queues int,
	blocked, run time.Duration,
) (failuresPerEvent float64, minStep time.Duration) {
	failures = min(failures, float64(queues)*run.Seconds()/blocked.Seconds())
	busySeconds := min(run.Seconds(), failures*blocked.Seconds())
	return max(1, math.Ceil(failures/maxSimulatedFailures)),
		min(longestGroupStep, time.Duration(busySeconds*float64(queues)/maxRetryQueueSteps*float64(time.Second)))
}

func (b *blockingRetries) prepare(g *group) {
	f := &g.failing
	b.queues = make([]retryQueue, retryQueueCount(g.spec, len(g.partitions)))
	failures := f.policy.Share * g.recordsBetween(0, g.timeline.loadEnd)
	run := g.timeline.runEnd.Sub(0)
	b.failuresPerEvent, b.minStepLength = retryResolution(failures, len(b.queues), f.schedule.Duration, run)
	b.seeksBack = b.failuresPerEvent == 1 && canSimulateSeeks(g.spec, failures, len(g.partitions), run)
	b.failedRecords = map[int32]failedRecord{}
	for i := range b.queues {
		b.queues[i] = retryQueue{
			recordsUntilFailure: b.drawFailureGap(f) - 1, sleep: retrySleep{missedPollAt: sim.Never},
		}
	}
	b.budgets = make([]memberBudget, len(g.members))
	b.peakRateByStream = make([]float64, len(g.streams))
}

// drawFailureGap returns the number of records from one simulated failure to the next. For merged
// failures it is the sum of their gaps, which is nearly normal from maxSummedGaps on.
func (b *blockingRetries) drawFailureGap(f *failingRecords) (records float64) {
	const maxSummedGaps = 16
	n := b.failuresPerEvent
	p := f.policy.Share
	if n > maxSummedGaps {
		return max(n, (n+float64(f.random.Norm()*math.Sqrt(n*(1-p))))/p)
	}
	for range int(n) {
		records += drawGeometric(&f.random, p)
	}
	return records
}

// beginRetries blocks a queue from the given time, and counts the outcome if the run includes it.
func (b *blockingRetries) beginRetries(g *group, queue int32, at sim.Time, s *retry.Schedule) {
	f := &g.failing
	q := &b.queues[queue]
	q.retryEnd = g.timeline.runEnd.Add(time.Second)
	if seconds := s.Duration.Seconds() * b.failuresPerEvent; seconds <= g.timeline.runEnd.Sub(at).Seconds() {
		q.retryEnd = at.Add(timespan.Scale(s.Duration, b.failuresPerEvent))
		f.counts.addOutcome(s.Outcome, b.failuresPerEvent)
	}
	g.waits.noteRetry(g, queue, timespan.Span{From: at, To: q.retryEnd})
}

// recordsOfQueue returns the part of the given records per stream that goes to retry queue i.
func (b *blockingRetries) recordsOfQueue(g *group, i int, recordsByStream []float64) (sum float64) {
	for k, n := range recordsByStream {
		if g.failing.policy.BackoffBlocksConsumer() {
			sum += float64(g.members[i].recordFractionByStream[k] * n)
		} else if x, s := &g.partitions[i], &g.streams[k]; s.groupTopicIndex == x.topicIndex {
			sum += float64(s.currentFractionOfPartition(x.partitionNumber) * n)
		}
	}
	return sum
}

// limitToNextFailure returns a time, at most end, before which no record blocks a group that keeps
// up.
func (b *blockingRetries) limitToNextFailure(g *group, end sim.Time) sim.Time {
	if b.queues == nil || len(g.laggingMembers) > 0 || len(g.blockedPartitions) > 0 {
		return end
	}
	end = min(end, g.now.Add(keepUpLookahead))
	for k := range g.streams {
		b.peakRateByStream[k] = g.streams[k].peakRate(g.now, end)
	}
	seconds := end.Sub(g.now).Seconds()
	for i := range b.queues {
		if rate := b.recordsOfQueue(g, i, b.peakRateByStream); rate*seconds > b.queues[i].recordsUntilFailure {
			seconds = b.queues[i].recordsUntilFailure / max(rate, backlog.Epsilon)
			if seconds < max(setup.ShortestGroupStep, b.minStepLength).Seconds() {
				return g.now
			}
			end = g.now.Add(time.Duration(seconds * float64(time.Second)))
		}
	}
	return end
}

// skipSuccessfulRecords counts the records of a lag-free period towards the next failures.
func (b *blockingRetries) skipSuccessfulRecords(g *group, until sim.Time) {
	if b.queues == nil {
		return
	}
	for k := range g.streams {
		g.arrivalsByStream[k] = g.streams[k].unabortedRecordsBetween(g.now, until)
	}
	for i := range b.queues {
		b.queues[i].recordsUntilFailure = max(0,
			b.queues[i].recordsUntilFailure-b.recordsOfQueue(g, i, g.arrivalsByStream))
	}
	b.oldestRecord.age = 0
}

// beginStep finds the queues that reach a failing record in the step that ends at next.
func (b *blockingRetries) beginStep(g *group, next sim.Time) {
	switch {
	case b.queues == nil:
	case g.failing.policy.BackoffBlocksConsumer():
		b.markMembersThatWillSleep(g)
	default:
		b.holdPartitionsThatWillFail(g, next.Sub(g.now).Seconds())
	}
}

// endStep completes a step after the lagging members have been advanced.
func (b *blockingRetries) endStep(g *group, next sim.Time) {
	switch {
	case b.queues == nil:
	case g.failing.policy.BackoffBlocksConsumer():
		b.measureSleepingMembers(g, next)
	default:
		b.advanceHeldPartitions(g, next)
	}
}

// holdPartitionsThatWillFail moves the partitions that reach a failing record in this step, with
// their backlog, from their owners to the held partitions.
func (b *blockingRetries) holdPartitionsThatWillFail(g *group, seconds float64) {
	for p := range g.partitions {
		x := &g.partitions[p]
		q := &b.queues[p]
		if x.blockedSince != sim.Never || !g.isConsuming(x.ownerIndex) {
			continue
		}
		m := &g.members[x.ownerIndex]
		records := b.recordsOfQueue(g, p, g.arrivalsByStream)
		share := 0.0
		if m.isLagging {
			share = g.partitionFractionOfMember(int32(p), m)
			records = min(records+float64(share*m.queuedRecords()), share*seconds*g.maxThroughput(m))
		}
		if records <= q.recordsUntilFailure {
			q.recordsUntilFailure -= records
			continue
		}
		if m.isLagging {
			x.backlog = m.fetchBuffer.RemovePartition(int32(p), share, x.backlog)
			x.backlog = m.brokerBacklog.RemovePartition(int32(p), share, x.backlog)
		}
		g.adjustMemberShares(int32(p), x.ownerIndex, -1)
		x.blockedSince = g.now
		q.isHeld = true
		g.blockedPartitions = append(g.blockedPartitions, int32(p))
		b.heldCount++
	}
}

// keepsBlocked is called when a blocked partition is readable, and reports whether it is
// held. A partition whose backlog contains a failing record becomes held.
func (b *blockingRetries) keepsBlocked(g *group, p int32) bool {
	x := &g.partitions[p]
	if b.queues == nil || g.failing.policy.BackoffBlocksConsumer() {
		return false
	}
	q := &b.queues[p]
	isHeld := x.resetToLatest == way.None && (q.isHeld || g.blockedBacklog(p, g.now) > q.recordsUntilFailure)
	if isHeld && !q.isHeld {
		q.isHeld = true
		b.heldCount++
	} else if !isHeld && q.isHeld {
		q.isHeld = false
		q.retryEnd = 0
		b.heldCount--
	}
	return q.isHeld
}

// isHeld reports whether a partition is held.
func (b *blockingRetries) isHeld(p int32) bool { return b.heldCount > 0 && b.queues[p].isHeld }

// canProcessHeldPartition reports whether p is held and its owner can read it.
func (b *blockingRetries) canProcessHeldPartition(g *group, p int32) bool {
	return b.queues[p].isHeld && g.isReadableAt(p, g.now) && g.isConsuming(g.partitions[p].ownerIndex)
}

// advanceHeldPartitions processes the held partitions until next, and gives those that have caught
// up back to their owners.
func (b *blockingRetries) advanceHeldPartitions(g *group, next sim.Time) {
	b.oldestRecord.age = 0
	if b.heldCount == 0 {
		return
	}
	b.computeMemberBudgets(g, next.Sub(g.now).Seconds())
	undelayed := 0.0
	n := len(g.blockedPartitions)
	first := g.failing.random.IntN(n) // Vary the order, because the first partitions may use up the budget.
	for i := range n {
		if p := g.blockedPartitions[(first+i)%n]; b.canProcessHeldPartition(g, p) {
			undelayed += b.processHeldPartition(g, p, next)
			b.noteOldest(waitingRecord{at: next, partition: p}, g.partitions[p].backlog)
		}
	}
	if next > g.metrics.warmupEnd {
		g.metrics.lagFreeLoadHistogram.Add(g.recordsBetween(g.now, next)/next.Sub(g.now).Seconds(), 0, undelayed)
	}
	for _, i := range g.laggingMembers { // The time spent on held partitions delays the member's current poll.
		m := &g.members[i]
		x := &b.budgets[i]
		if m.pollRecordCount > 0 {
			m.pollEnd = m.pollEnd.Add(time.Duration((x.startSeconds - x.seconds) * float64(time.Second)))
		}
	}
	g.blockedPartitions = slices.DeleteFunc(g.blockedPartitions, func(p int32) bool {
		x := &g.partitions[p]
		if len(x.backlog) > 0 || x.blockedSince != next || !b.canProcessHeldPartition(g, p) {
			return false
		}
		x.blockedSince = sim.Never
		b.queues[p].isHeld = false
		b.heldCount--
		g.adjustMemberShares(p, x.ownerIndex, 1)
		return true
	})
}

// noteOldest makes r the oldest blocked record, if the ranges that it stands for have an older one.
func (b *blockingRetries) noteOldest(r waitingRecord, ranges []backlog.Range) {
	r.age = r.at.Sub(backlog.OldestTimestamp(ranges, r.at))
	if r.age > b.oldestRecord.age {
		b.oldestRecord = r
	}
}

// computeMemberBudgets determines how much of a step each member has for its held partitions: the
// time that its other partitions leave, and at least their fair share.
func (b *blockingRetries) computeMemberBudgets(g *group, seconds float64) {
	clear(b.budgets)
	for _, p := range g.blockedPartitions {
		if owner := g.partitions[p].ownerIndex; b.queues[p].isHeld && owner != noOwner {
			b.budgets[owner].heldRecords += b.recordsOfQueue(g, int(p), g.arrivalsByStream) + backlog.Epsilon
		}
	}
	for i := range b.budgets {
		m := &g.members[i]
		x := &b.budgets[i]
		if x.heldRecords == 0 {
			continue
		}
		other := g.recordsArrivingFor(m)
		throughput := g.maxThroughput(m)
		share := x.heldRecords / (x.heldRecords + other)
		if m.unprocessedRecords() <= backlog.Epsilon {
			share = max(share, 1-other/(throughput*seconds))
		}
		x.seconds = share * seconds
		x.startSeconds = share * seconds
		x.speed = share * throughput
	}
}

// processHeldPartition processes a held partition's records in order until next. It returns the
// number of records that did not wait.
func (b *blockingRetries) processHeldPartition(g *group, p int32, next sim.Time) (undelayed float64) {
	f := &g.failing
	x := &g.partitions[p]
	q := &b.queues[p]
	budget := &b.budgets[x.ownerIndex]
	throughput := g.maxThroughput(&g.members[x.ownerIndex])
	g.metrics.endRebalancePause(x, g.now)
	if x.blockedSince < next {
		x.backlog = backlog.Extend(x.backlog, backlog.Range{
			Count: g.arrivedWhileBlocked(p, next), Partition: p,
			From: min(next, max(x.blockedSince, x.earliestAppendTime)), To: next,
		})
		x.blockedSince = next
		x.baselineInFlightRecords = 0
	}
	if backlog.OldestTimestamp(x.backlog, next) > q.failingRecordTime { // Retention has deleted the failing record.
		q.retryEnd = 0
	}
	done := 0
	for at := max(g.now, q.retryEnd); done < len(x.backlog) && at < next; {
		l := &x.backlog[done]
		switch {
		case l.Count <= backlog.Epsilon:
			done++
		case q.recordsUntilFailure <= backlog.Epsilon && !l.Redelivered:
			b.beginRetries(g, p, max(at, l.From), &f.schedule)
			at = q.retryEnd
			q.failingRecordTime = l.From
			q.recordsUntilFailure = b.drawFailureGap(f)
			f.counts.retried += b.failuresPerEvent
		default:
			limit := min(next.Sub(at).Seconds()*budget.speed, budget.seconds*throughput)
			if limit <= backlog.Epsilon {
				at = next
				continue
			}
			end, records, hadToWait := b.processHeldRange(g, l, q, at, limit, budget.speed)
			at = end
			budget.seconds -= records / throughput
			if !hadToWait {
				undelayed += records
			}
		}
	}
	x.backlog = slices.DeleteFunc(x.backlog, func(l backlog.Range) bool { return l.Count <= backlog.Epsilon })
	return undelayed
}

// NegligibleWait is the wait below which a held partition counts as having caught up.
const NegligibleWait = time.Millisecond

// processHeldRange processes up to limit records from the front of l at the given records per
// second. It stops at a failing record, and when it has caught up with the arrivals.
func (b *blockingRetries) processHeldRange(
	g *group, l *backlog.Range, q *retryQueue, at sim.Time, limit, speed float64,
) (end sim.Time, records float64, hadToWait bool) {
	records = min(l.Count, limit)
	wait := at.Sub(l.From)
	if gain := l.To.Sub(l.From).Seconds()/l.Count - 1/speed; wait > NegligibleWait && gain > 0 {
		records = min(records, max(1, wait.Seconds()/gain))
	}
	if !l.Redelivered {
		records = min(records, q.recordsUntilFailure)
		q.recordsUntilFailure -= records
	}
	first, rest := l.Split(records)
	*l = rest
	end = max(first.To, at.Add(time.Duration(records/speed*float64(time.Second))))
	hadToWait = first.Redelivered || max(wait, end.Sub(first.To)) > NegligibleWait
	switch topic := g.partitions[first.Partition].topicIndex; {
	case first.Redelivered:
		g.countRedelivered(topic, first.Way, records)
		g.noteReplay(&first, records, 0)
	case hadToWait && first.From >= g.metrics.warmupEnd:
		backlog.AddUniformDistribution(&g.metrics.DeliveryLatencyByTopic[topic], wait, end.Sub(first.To), records)
		processed := timespan.Span{From: at, To: end}
		g.waits.recordDelivery(topic, waitingRecord{partition: first.Partition}, processed, wait, end.Sub(first.To),
			records)
	}
	return end, records, hadToWait
}
