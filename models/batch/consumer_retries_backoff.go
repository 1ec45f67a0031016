package batch

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A retrySleep is a consumer thread's sleep before it retries a failed record (scenarios.Backoff).
// The thread does not poll in the meantime, so the sleep counts against max.poll.interval.ms.
type retrySleep struct {
	until            sim.Time
	pollGeneration   int64 // the sleep is void once the consumer's pollGeneration differs, as after a crash
	asleep           bool
	remainingRecords []polledRecord // with SleepInProcessing, the polled records to process after the sleep
}

// needsBackoff reports whether the consumer has to sleep before its next poll.
func (m *memberState) needsBackoff(now sim.Time) bool {
	return now < m.backoff.until && m.backoff.pollGeneration == m.pollGeneration
}

// isSleeping reports whether the consumer's thread is sleeping before a retry.
func (m *memberState) isSleeping() bool {
	return m.backoff.asleep && m.backoff.pollGeneration == m.pollGeneration
}

// setRetryBackoff sets the backoff that follows a poll in which a record has failed.
func (cl *clients) setRetryBackoff(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.backoff = retrySleep{until: now, pollGeneration: m.pollGeneration, remainingRecords: m.backoff.remainingRecords[:0]}
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		if r.result == attemptRetryInPlace {
			m.backoff.until = max(m.backoff.until, cl.nextAttemptAt(now, m, r))
		}
		if r.result.blocksPartition() && m.config.Processing.Failing.Backoff == scenario.SleepInProcessing {
			m.backoff.remainingRecords = append(m.backoff.remainingRecords, *r)
		}
	}
}

// sleep keeps the consumer busy, without any records, until its backoff ends.
func (m *memberState) sleep(engine *sim.Engine) {
	m.pollGeneration++
	m.backoff.pollGeneration, m.backoff.asleep = m.pollGeneration, true
	m.processing, m.processingStart = true, sim.Never
	engine.Schedule(m.backoff.until, evPollDone, m.node, m.pollGeneration)
}

// wake ends the consumer's backoff and reports whether records of the current poll remain to be
// processed.
func (m *memberState) wake() bool {
	m.backoff.asleep = false
	for k := range m.backoff.remainingRecords {
		if r := &m.backoff.remainingRecords[k]; m.stillOwns(r) {
			m.polledRecords = append(m.polledRecords, *r)
		}
	}
	m.backoff.remainingRecords = m.backoff.remainingRecords[:0]
	m.processing = len(m.polledRecords) > 0
	return m.processing
}
