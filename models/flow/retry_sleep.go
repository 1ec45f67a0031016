package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A retrySleep is the state of a member that sleeps between the attempts of a failing record, as
// Spring and Kafka Streams consumers do. The record forms a poll of its own, which lasts for all of
// its attempts.
type retrySleep struct {
	firstFailureAt     sim.Time
	outcome            scenario.FailureAction // outcome that has been counted for the record
	inheritedFailureAt sim.Time               // first failure of the next record under a previous owner, or Never
	// From missedPollAt until nextPollAt the member does not poll, which exceeds
	// max.poll.interval.ms. missedPollAt is Never if no such period is pending.
	missedPollAt, nextPollAt sim.Time
}

// sleepQueueOf returns the retry queue of a member that sleeps during backoffs, or nil.
func (g *consumerGroup) sleepQueueOf(member int32) *retryQueue {
	if g.failing.blocking.queues == nil || !g.failing.policy.BackoffBlocksConsumer() {
		return nil
	}
	return &g.failing.blocking.queues[member]
}

// markMembersThatWillSleep starts to simulate the polls of members that reach a failing record in
// this step, and reports sleeps beyond max.poll.interval.ms to the group protocol.
func (g *consumerGroup) markMembersThatWillSleep() {
	for i := range g.members {
		m, q := &g.members[i], &g.failing.blocking.queues[i]
		if q.sleep.missedPollAt <= g.now {
			if q.sleep.missedPollAt = sim.Never; m.pollRecordCount > 0 {
				g.membership.DelayNextPoll(int32(i), q.sleep.nextPollAt.Sub(g.now))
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
func (g *consumerGroup) measureSleepingMembers(next sim.Time) {
	b := &g.failing.blocking
	b.oldestRecordAge = 0
	for _, i := range g.laggingMembers {
		b.oldestRecordAge = max(b.oldestRecordAge, next.Sub(oldestTimestamp(g.members[i].currentPollRecords, next)))
	}
}

// limitPollToNextFailure returns how many of limit records a member's next poll may contain.
func (g *consumerGroup) limitPollToNextFailure(member int32, limit float64) float64 {
	switch q := g.sleepQueueOf(member); {
	case q == nil:
		return limit
	case q.recordsUntilFailure <= recordCountEpsilon:
		return 1
	default:
		return min(limit, q.recordsUntilFailure)
	}
}

// addRetriesToPoll extends the poll that a member has just begun if its record fails. It reports
// whether the poll ends within the run.
func (g *consumerGroup) addRetriesToPoll(member int32, polls float64) bool {
	f, m, q := &g.failing, &g.members[member], g.sleepQueueOf(member)
	if f.policy == nil {
		return true
	}
	if took := m.pollEnd.Sub(m.pollStart); polls == 1 && took >= g.spec.Config.MaxPollInterval && f.policy.Backoff != scenario.SleepBetweenPolls {
		g.membership.DelayNextPoll(member, took) // The threads retry failed service calls without a poll.
	}
	if q == nil {
		return true
	}
	if q.recordsUntilFailure <= recordCountEpsilon {
		g.beginSleep(q, m)
	}
	q.recordsUntilFailure -= m.pollRecordCount
	return m.pollEnd <= g.timeline.runEnd
}

// beginSleep starts the retries of the record in a member's poll. A member counts its attempts from
// zero even if a previous owner of the partition has already tried the record.
func (g *consumerGroup) beginSleep(q *retryQueue, m *consumer) {
	f := &g.failing
	at, schedule := max(m.pollEnd, oldestTimestamp(m.currentPollRecords, sim.Never-1)), f.schedule
	if len(m.currentPollRecords) == 0 || at > g.timeline.runEnd {
		at = m.pollEnd
	}
	first := min(at, q.sleep.inheritedFailureAt)
	switch remaining := f.policy.Lasts - at.Sub(first); {
	case q.sleep.inheritedFailureAt == sim.Never:
		f.counts.retried += f.blocking.failuresPerEvent
	case f.policy.Lasts == scenario.Forever:
	case remaining <= 0:
		schedule = retrySchedule{}
	default:
		schedule = newRetrySchedule(f.policy, remaining, f.attemptTime)
	}
	g.beginRetries(q, at, &schedule)
	m.pollEnd, q.sleep = q.retryEnd, retrySleep{firstFailureAt: first, inheritedFailureAt: sim.Never, missedPollAt: sim.Never}
	if q.retryEnd <= g.timeline.runEnd {
		q.sleep.outcome = schedule.outcome
	}
	from, length := at, min(schedule.duration, q.retryEnd.Sub(at))
	if f.policy.Backoff == scenario.SleepBetweenPolls {
		from, length = at.Add(schedule.longestBackoffStart), schedule.longestBackoff
	}
	if length >= g.spec.Config.MaxPollInterval {
		q.sleep.missedPollAt, q.sleep.nextPollAt = from, from.Add(length)
	}
}

// passOnFailingRecord is called when a member loses partition p. If the member is sleeping for a
// record of p, the next owner gets that record.
func (g *consumerGroup) passOnFailingRecord(p, member int32) {
	f, m, q := &g.failing, &g.members[member], g.sleepQueueOf(member)
	if q == nil || q.retryEnd <= g.now || len(m.currentPollRecords) == 0 {
		return
	}
	if m.currentPollRecords[0].partition == allPartitions {
		failing := g.drawPartitionOf(member, p)
		for k := range m.currentPollRecords {
			m.currentPollRecords[k].partition = failing
		}
	}
	if m.currentPollRecords[0].partition != p {
		return
	}
	f.blocking.inheritedFailures[p] = q.sleep.firstFailureAt
	f.counts.addOutcome(q.sleep.outcome, -f.blocking.failuresPerEvent)
	x := &g.partitions[p]
	for _, l := range m.currentPollRecords {
		l.partition = p
		x.backlog = append(x.backlog, l)
	}
	m.currentPollRecords, m.pollEnd, q.retryEnd = m.currentPollRecords[:0], g.now, g.now
	if q.sleep.missedPollAt == sim.Never { // A member that was removed from the group still finishes its sleep.
		m.pollEnd = max(g.now, q.sleep.nextPollAt)
	}
	q.sleep.missedPollAt = sim.Never
}

// drawPartitionOf returns the partition of a random record of a member, or fallback if the member
// receives no records.
func (g *consumerGroup) drawPartitionOf(member, fallback int32) int32 {
	draw := g.failing.random.Float64()
	for p := range g.partitions {
		if x := &g.partitions[p]; x.ownerIndex == member && x.blockedSince == sim.Never {
			if draw -= g.partitionFractionOfMember(int32(p), &g.members[member]); draw < 0 {
				return int32(p)
			}
		}
	}
	return fallback
}

// inheritFailingRecord makes the new owner of partition p retry the record that the previous owner
// did not finish.
func (g *consumerGroup) inheritFailingRecord(p int32) {
	if since := &g.failing.blocking.inheritedFailures[p]; *since != sim.Never {
		q := g.sleepQueueOf(g.partitions[p].ownerIndex)
		q.recordsUntilFailure, q.sleep.inheritedFailureAt, *since = 0, *since, sim.Never
	}
}

// retryStepLength returns the step length of a group with blocking retries, given the usual time
// slice. It returns 0 if the usual rules apply.
func (g *consumerGroup) retryStepLength(slice time.Duration) time.Duration {
	if b := &g.failing.blocking; b.queues != nil && len(g.blockedPartitions) == b.heldCount {
		return max(slice, b.minStepLength)
	}
	return 0
}
