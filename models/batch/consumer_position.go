package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim"
)

// setPosition gives an owned partition its position.
func (cl *clients) setPosition(m *memberState, o *ownedPartition, at kafka.Offset) {
	o.fetch, o.taken, o.done = at, at, at
	o.takenEpoch = replication.NoEpoch
	cl.cluster.consumers.groups[m.group].processed[o.flat] = at
}

// resetPosition is auto.offset.reset. With by_duration Java asks for what is not older
// than that (AutoOffsetResetStrategy.timestamp), kgo for what is not so much older than
// the newest record (LookbackOffset).
func (cl *clients) resetPosition(now sim.Time, i memberID, o *ownedPartition) {
	m := &cl.cluster.consumers.members[i]
	c := &m.config.Config
	o.lastEpoch, o.why = replication.NoEpoch, eventlog.FromReset
	switch {
	case c.ResetNone:
		o.stopped = true
		cl.warn("a member of group " + m.config.Name + " stopped: the log has no position for it, and auto.offset.reset is none")
	case c.ResetDuration > 0 && m.franzGo():
		o.fetch, o.position = positionLookback, int64(c.ResetDuration)
	case c.ResetDuration > 0:
		o.fetch, o.position = positionSince, int64(now.Add(-c.ResetDuration))
	case c.ResetEarliest:
		o.fetch = positionEarliest
	default:
		o.fetch = positionLatest
	}
}

// overtaken is a position that the log does not have. Java goes by auto.offset.reset; so
// does kgo as long as it has consumed nothing. Later it resumes at the start of the log
// where retention has overtaken it: all that is left is new to it. Else the log has lost
// records, it cannot tell which, and it goes back a minute from the last one that it has
// read, unless auto.offset.reset is given (source.go, consumer.go listOffsetsForBrokerLoad,
// RewindOffset).
func (cl *clients) overtaken(now sim.Time, i memberID, o *ownedPartition, p *part) {
	m := &cl.cluster.consumers.members[i]
	c := &m.config.Config
	cl.resetPosition(now, i, o)
	switch {
	case !m.franzGo() || c.ResetNone || o.takenEpoch == replication.NoEpoch:
	case p.from < p.hw: // the log's start
		o.fetch, o.why = positionEarliest, eventlog.FromStart
	case c.ResetRewind > 0:
		o.fetch, o.position = positionSince, int64(cl.cluster.records[o.last].at.Add(-c.ResetRewind))
		o.why = eventlog.FromRewind
	}
}

// truncatedPosition is a consumer whose position the log has lost: with a reset
// policy it goes on where the logs diverged (SubscriptionState.maybeCompleteValidation;
// kgo reports ErrDataLoss and does the same).
func (cl *clients) truncatedPosition(now sim.Time, i memberID, o *ownedPartition, p *part) {
	m := &cl.cluster.consumers.members[i]
	if m.config.Config.ResetNone {
		cl.resetPosition(now, i, o)
		return
	}
	o.lastEpoch = replication.NoEpoch
	cl.setPosition(m, o, p.from)
	cl.tellPosition(i, o, p.from, eventlog.FromCut)
}

// resolved is the position that a leader found. Where nothing is as new as asked for, kgo
// takes the end, and Java asks again when request.timeout.ms is over
// (OffsetFetcher.resetPositionsAsync, handleListOffsetResponse). A position that goes back
// never goes forward.
func (cl *clients) resolved(now sim.Time, i memberID, o *ownedPartition, p *part) {
	m := &cl.cluster.consumers.members[i]
	at := p.from
	if at < 0 && !m.franzGo() {
		cl.lookLater(now, m, o, m.config.Config.RequestTimeout)
		o.position = int64(o.retryAt.Add(-m.config.Config.ResetDuration))
		return
	}
	if at < 0 {
		at = p.hw
	}
	if o.why == eventlog.FromRewind {
		at = min(at, o.taken)
	}
	cl.setPosition(m, o, at)
	cl.tellPosition(i, o, at, o.why)
}

// positionLater lets a partition wait whose position a broker could not tell: Java for
// retry.backoff.ms (OffsetFetcher), kgo for a second (consumer.go listOrEpoch).
func (cl *clients) positionLater(now sim.Time, i memberID, o *ownedPartition) {
	m := &cl.cluster.consumers.members[i]
	wait := m.config.Config.RetryBackoff
	if m.franzGo() {
		wait = kgoReloadWait
	}
	cl.lookLater(now, m, o, wait)
}

func (cl *clients) lookLater(now sim.Time, m *memberState, o *ownedPartition, wait time.Duration) {
	o.retryAt = now.Add(wait)
	cl.engine.Schedule(o.retryAt, evSourceRetry, m.node, 0)
}
