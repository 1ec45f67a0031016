package batch

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A retrySleep is a consumer thread's sleep before it retries a failed record (scenario.Backoff).
// The thread does not poll in the meantime, so the sleep counts against max.poll.interval.ms.
type retrySleep struct {
	endsAt sim.Time
	// poll that the sleep belongs to; a newer poll generation, as after a crash, cancels the sleep
	pollGeneration   int64
	asleep           bool
	remainingRecords []polledRecord // polled records to process after the sleep (only with SleepInProcessing)
}

// needsBackoff reports whether the consumer has to sleep before its next poll.
func (m *memberState) needsBackoff(now sim.Time) bool {
	return now < m.retryBackoffSleep.endsAt && m.retryBackoffSleep.pollGeneration == m.pollGeneration
}

// isSleeping reports whether the consumer's thread is sleeping before a retry.
func (m *memberState) isSleeping() bool {
	return m.retryBackoffSleep.asleep && m.retryBackoffSleep.pollGeneration == m.pollGeneration
}

// setRetryBackoff sets the backoff that follows a poll in which a record has failed.
func (cl *clients) setRetryBackoff(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.retryBackoffSleep = retrySleep{
		endsAt: now, pollGeneration: m.pollGeneration, remainingRecords: m.retryBackoffSleep.remainingRecords[:0],
	}
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		if r.result == attemptRetryInPlace {
			m.retryBackoffSleep.endsAt = max(m.retryBackoffSleep.endsAt, cl.nextAttemptAt(now, m, r))
		}
		if r.result.blocksPartition() && m.config.Processing.Failing.Backoff == scenario.SleepInProcessing {
			m.retryBackoffSleep.remainingRecords = append(m.retryBackoffSleep.remainingRecords, *r)
		}
	}
}

// startBackoffSleep blocks the consumer's thread until its retry backoff ends. The consumer neither
// polls nor processes records in the meantime.
func (cl *clients) startBackoffSleep(now sim.Time, m *memberState) {
	cl.cluster.setActivity(now, m, backingOff)
	m.pollGeneration++
	m.retryBackoffSleep.pollGeneration = m.pollGeneration
	m.retryBackoffSleep.asleep = true
	m.isProcessing = true
	m.processingStart = sim.Never
	cl.engine.Schedule(m.retryBackoffSleep.endsAt, evPollProcessingDone, m.node, m.pollGeneration)
}

// endBackoffSleep ends the consumer's backoff and reports whether records of the current poll remain to be
// processed.
func (m *memberState) endBackoffSleep() bool {
	m.retryBackoffSleep.asleep = false
	for k := range m.retryBackoffSleep.remainingRecords {
		if r := &m.retryBackoffSleep.remainingRecords[k]; m.stillOwnsPartitionOf(r) {
			m.polledRecords = append(m.polledRecords, *r)
		}
	}
	m.retryBackoffSleep.remainingRecords = m.retryBackoffSleep.remainingRecords[:0]
	m.isProcessing = len(m.polledRecords) > 0
	return m.isProcessing
}
