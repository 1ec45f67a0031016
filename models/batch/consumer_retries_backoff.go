package batch

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A backoff is a consumer thread's sleep before it retries a failed record (scenario.Backoff).
// The thread does not poll meanwhile, so the sleep counts against max.poll.interval.ms.
type backoff struct {
	until  sim.Time
	poll   int64 // memberState.polls; the backoff is void once that changes, as after a crash
	asleep bool
	rest   []polledRecord // SleepInProcessing: the records of the poll to process after the sleep
}

// backsOff reports whether a member has to sleep before its next poll.
func (m *memberState) backsOff(now sim.Time) bool {
	return now < m.backoff.until && m.backoff.poll == m.polls
}

// sleeps reports whether a member's thread is in a backoff.
func (m *memberState) sleeps() bool { return m.backoff.asleep && m.backoff.poll == m.polls }

// planBackoff sets the backoff that follows a poll in which a record has failed.
func (cl *clients) planBackoff(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.backoff = backoff{until: now, poll: m.polls, rest: m.backoff.rest[:0]}
	for k := range m.polled {
		r := &m.polled[k]
		if r.trial == repeats {
			m.backoff.until = max(m.backoff.until, cl.nextTry(now, m, r))
		}
		if r.trial.waits() && m.config.Processing.Failing.Backoff == scenario.SleepInProcessing {
			m.backoff.rest = append(m.backoff.rest, *r)
		}
	}
}

// sleep keeps a member busy, without any records, until its backoff ends.
func (m *memberState) sleep(engine *sim.Engine) {
	m.polls++
	m.backoff.poll, m.backoff.asleep = m.polls, true
	m.processing, m.workFrom = true, sim.Never
	engine.Schedule(m.backoff.until, evPollDone, m.node, m.polls)
}

// wake ends a backoff and reports whether the member continues with the poll that it has.
func (m *memberState) wake() bool {
	m.backoff.asleep = false
	for k := range m.backoff.rest {
		if r := &m.backoff.rest[k]; m.stillOwns(r) {
			m.polled = append(m.polled, *r)
		}
	}
	m.backoff.rest = m.backoff.rest[:0]
	m.processing = len(m.polled) > 0
	return m.processing
}
