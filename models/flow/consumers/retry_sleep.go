package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A retrySleep is the state of a member that sleeps between the attempts of a failing record, as
// Spring and Kafka Streams consumers do. The record forms a poll of its own. That poll lasts for all
// of its attempts, or for one attempt and its backoff if the member seeks back (retry_seek.go).
type retrySleep struct {
	record    failedRecord
	outcome   scenario.FailureAction // outcome that has been counted for the record
	seeksBack bool                   // the record returns to its partition when the poll ends
	// From missedPollAt until nextPollAt the member does not poll, which exceeds
	// max.poll.interval.ms. missedPollAt is Never if no such period is pending.
	missedPollAt, nextPollAt sim.Time
}

// A failedRecord is a record that has failed at least once and is not finished.
type failedRecord struct {
	firstFailureAt   sim.Time
	attemptsByMember map[int32]int // nil unless members seek back
}

// sleepQueueOf returns the retry queue of a member that sleeps during backoffs, or nil.
func (b *blockingRetries) sleepQueueOf(g *group, member int32) *retryQueue {
	if b.queues == nil || !g.failing.policy.BackoffBlocksConsumer() {
		return nil
	}
	return &b.queues[member]
}

// markMembersThatWillSleep starts to simulate the polls of members that reach a failing record in
// this step, and reports sleeps beyond max.poll.interval.ms to the group protocol.
func (b *blockingRetries) markMembersThatWillSleep(g *group) {
	for i := range g.members {
		m := &g.members[i]
		q := &b.queues[i]
		if missedPollAt := q.sleep.missedPollAt; missedPollAt <= g.now {
			q.sleep.missedPollAt = sim.Never
			if m.pollRecordCount > 0 {
				g.setBusy(m, timespan.Span{From: missedPollAt, To: q.sleep.nextPollAt})
			}
		}
		if m.isLagging {
			continue
		}
		if records := g.recordsArrivingFor(m); records > q.recordsUntilFailure {
			g.markLagging(int32(i))
		} else {
			q.recordsUntilFailure -= records
		}
	}
}

// measureSleepingMembers notes the age of the oldest failing record at the end of a step.
func (b *blockingRetries) measureSleepingMembers(g *group, next sim.Time) {
	b.oldestRecord.age = 0
	for _, i := range g.laggingMembers {
		b.noteOldest(waitingRecord{at: next, member: i, partition: backlog.AllPartitions},
			g.members[i].currentPollRecords)
	}
}

// limitPollToNextFailure returns how many of limit records a member's next poll may contain.
func (b *blockingRetries) limitPollToNextFailure(g *group, member int32, limit float64) float64 {
	switch q := b.sleepQueueOf(g, member); {
	case q == nil:
		return limit
	case q.recordsUntilFailure <= backlog.Epsilon:
		return 1
	default:
		return min(limit, q.recordsUntilFailure)
	}
}

// limitPollToFailedRecord returns how many of limit records a member takes from its fetch buffer, so
// that a record that has failed before forms a poll of its own.
func (b *blockingRetries) limitPollToFailedRecord(m *member, limit float64) float64 {
	if len(b.failedRecords) == 0 {
		return limit
	}
	before := 0.0
	for _, l := range m.fetchBuffer.Ranges() {
		switch {
		case before >= limit:
			return limit
		case !b.startsWithFailedRecord(l):
			before += l.Count
		case before > backlog.Epsilon:
			return before
		default:
			return before + min(1, l.Count)
		}
	}
	return limit
}

// startsWithFailedRecord reports whether a range belongs to a partition whose next record has failed
// before.
func (b *blockingRetries) startsWithFailedRecord(l backlog.Range) bool {
	_, found := b.failedRecords[l.Partition]
	return found && l.Count > backlog.Epsilon && !l.Redelivered
}

// extendPoll extends the poll that a member has just begun if its record fails. It reports
// whether the poll finishes its records within the run.
func (b *blockingRetries) extendPoll(g *group, member int32) bool {
	f := &g.failing
	m := &g.members[member]
	if f.policy == nil {
		return true
	}
	q := b.sleepQueueOf(g, member)
	if q == nil {
		return true
	}
	q.sleep.seeksBack = false
	switch k := slices.IndexFunc(m.currentPollRecords, b.startsWithFailedRecord); {
	case k >= 0:
		p := m.currentPollRecords[k].Partition
		b.beginSleep(g, member, b.failedRecords[p])
		delete(b.failedRecords, p)
	case q.recordsUntilFailure <= backlog.Epsilon:
		f.counts.retried += b.failuresPerEvent
		q.recordsUntilFailure = b.drawFailureGap(f) - m.pollRecordCount
		b.beginSleep(g, member, failedRecord{firstFailureAt: sim.Never})
	default:
		q.recordsUntilFailure -= m.pollRecordCount
	}
	return m.pollEnd <= g.timeline.runEnd && !q.sleep.seeksBack
}

// beginSleep makes an attempt on the record in a member's poll, and extends the poll by the retries
// that follow. Each member counts only its own attempts.
func (b *blockingRetries) beginSleep(g *group, member int32, r failedRecord) {
	f := &g.failing
	m := &g.members[member]
	q := b.sleepQueueOf(g, member)
	// The record may arrive later in the time slice.
	at := max(m.pollEnd, backlog.OldestTimestamp(m.currentPollRecords, sim.Never-1))
	if at > g.timeline.runEnd {
		at = m.pollEnd
	}
	r.firstFailureAt = min(r.firstFailureAt, at)
	if b.seeksBack {
		if r.attemptsByMember == nil {
			r.attemptsByMember = map[int32]int{}
		}
		r.attemptsByMember[member]++
	}
	schedule, seeksBack := b.scheduleAfterAttempt(f, r.attemptsByMember[member], at.Sub(r.firstFailureAt))
	b.beginRetries(g, member, at, &schedule)
	m.pollEnd = q.retryEnd
	q.sleep = retrySleep{record: r, seeksBack: seeksBack, missedPollAt: sim.Never}
	if q.retryEnd <= g.timeline.runEnd {
		q.sleep.outcome = schedule.Outcome
	}
	from := at
	length := min(schedule.Duration, q.retryEnd.Sub(at))
	if f.policy.Backoff == scenario.SleepBetweenPolls {
		from = at.Add(schedule.LongestBackoffStart)
		length = schedule.LongestBackoff
	}
	if length >= g.processingLimit {
		q.sleep.missedPollAt = from
		q.sleep.nextPollAt = from.Add(length)
	}
}

// scheduleAfterAttempt returns the retries that follow an attempt within the same poll, and whether
// the consumer then seeks back for a further attempt. elapsed is the time since the record first
// failed.
func (b *blockingRetries) scheduleAfterAttempt(
	f *failingRecords, attempts int, elapsed time.Duration,
) (s retry.Schedule, seeksBack bool) {
	backoffs := f.policy.Pauses
	switch {
	case elapsed > 0 && elapsed >= f.policy.Lasts:
		return retry.Schedule{}, false
	case b.seeksBack && attempts > len(backoffs) && retry.GivesUp(f.policy.Last):
		return retry.Schedule{Outcome: f.policy.Last}, false
	case b.seeksBack:
		backoff := backoffs[min(attempts, len(backoffs))-1]
		return retry.Schedule{Duration: backoff, LongestBackoff: backoff}, true
	case elapsed == 0 || f.policy.Lasts == scenario.Forever:
		return f.schedule, false
	}
	return retry.NewSchedule(f.policy, f.policy.Lasts-elapsed, f.attemptTime), false
}

// assignFailedRecord returns the partition of the failing record in a member's poll. It draws one if
// the poll is spread over all of the member's partitions.
func (b *blockingRetries) assignFailedRecord(g *group, member, fallback int32) int32 {
	records := g.members[member].currentPollRecords
	p := records[len(records)-1].Partition
	if p == backlog.AllPartitions {
		p = b.drawPartitionOf(g, member, fallback)
	}
	for k := range records {
		records[k].Partition = p
	}
	return p
}

// passOnFailingRecord is called when a member loses partition p. If the member is sleeping for a
// record of p, the next owner gets that record.
func (b *blockingRetries) passOnFailingRecord(g *group, p, member int32) {
	f := &g.failing
	m := &g.members[member]
	q := b.sleepQueueOf(g, member)
	if q == nil || q.retryEnd <= g.now || len(m.currentPollRecords) == 0 || b.assignFailedRecord(g, member, p) != p {
		return
	}
	b.failedRecords[p] = q.sleep.record
	f.counts.addOutcome(q.sleep.outcome, -b.failuresPerEvent)
	g.partitions[p].backlog = append(g.partitions[p].backlog, m.currentPollRecords...)
	m.currentPollRecords = m.currentPollRecords[:0]
	m.pollEnd = g.now
	q.retryEnd = g.now
	if q.sleep.missedPollAt == sim.Never { // A member that was removed from the group still finishes its sleep.
		m.pollEnd = max(g.now, q.sleep.nextPollAt)
	}
	q.sleep.missedPollAt = sim.Never
}

// drawPartitionOf returns the partition of a random record of a member, or fallback if the member
// receives no records.
func (b *blockingRetries) drawPartitionOf(g *group, member, fallback int32) int32 {
	draw := g.failing.random.Float64()
	for p := range g.partitions {
		if x := &g.partitions[p]; x.ownerIndex == member && x.blockedSince == sim.Never {
			draw -= g.partitionFractionOfMember(int32(p), &g.members[member])
			if draw < 0 {
				return int32(p)
			}
		}
	}
	return fallback
}

// stepLength returns the step length of a group with blocking retries, given the usual time
// slice. It returns 0 if the usual rules apply.
func (b *blockingRetries) stepLength(g *group, slice time.Duration) time.Duration {
	if b.queues != nil && len(g.blockedPartitions) == b.heldCount {
		return max(slice, b.minStepLength)
	}
	return 0
}
