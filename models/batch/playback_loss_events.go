package batch

import (
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim"
)

// partitionEvents are the events that can lose the records of one partition.
type partitionEvents struct {
	roles       []eventlog.ReplicaRoleChange
	truncations []eventlog.Truncation
	deletions   []deletion // in the order of their times and their offsets
	positions   []eventlog.ConsumerPositionChange
}

// A deletion is the first time that retention deleted the records before an offset, on any replica.
type deletion struct {
	at       time.Duration
	toOffset int64
}

// takeEvents moves the events that can lose records from the event log to their partitions.
func (l *lossRecorder) takeEvents() {
	events := l.eventsByPartition
	for _, e := range l.ReplicaRoleChanges {
		events[e.Partition].roles = append(events[e.Partition].roles, e)
	}
	for _, e := range l.Truncations {
		events[e.Partition].truncations = append(events[e.Partition].truncations, e)
	}
	for _, e := range l.RetentionDeletions {
		if p := &events[e.Partition]; p.deletionOf(e.ToOffset-1) == nil {
			p.deletions = append(p.deletions, deletion{e.At, e.ToOffset})
		}
	}
	for _, e := range l.ConsumerPositionChanges {
		events[e.Partition].positions = append(events[e.Partition].positions, e)
	}
	l.ReplicaRoleChanges = nil
	l.Truncations = nil
	l.RetentionDeletions = nil
	l.ConsumerPositionChanges = nil
}

// eventTime returns the time of the event that lost the record of a range at the given offset, or 0 if there is none.
func (l *lossRecorder) eventTime(r *lostRange, offset int64) time.Duration {
	switch b, events := r.batch, &l.eventsByPartition[r.batch.partition]; {
	case b.aborted:
		return l.abortTime(r)
	case r.outcome == eventlog.LostToRetention:
		if d := events.deletionOf(offset); d != nil {
			return d.at
		}
	case r.outcome == eventlog.LostSkipped:
		return l.skipTime(r.id, events, offset)
	case b.outcome == batchAcked && b.occurrencesInFinalLog > 0 &&
		l.world.cluster.destroyedAt(b.partition) != sim.Never:
		return timeSinceScenarioStart(l.world.cluster.destroyedAt(b.partition))
	case b.outcome == batchAcked && b.appendCount > 0:
		if b.mergedCount == 0 { // A log loses a batch as a whole.
			offset = int64(r.history.baseOffset)
		}
		return events.removalTime(offset, timeSinceScenarioStart(b.lastAppendAt), int32(r.history.leaderEpoch))
	}
	return 0
}

// abortTime returns when the transaction of a range timed out or its producer died, or 0 if neither happened.
func (l *lossRecorder) abortTime(r *lostRange) time.Duration {
	b := r.batch
	for _, e := range l.TransactionTimeouts {
		if b.txnTimedOut && e.Producer == int32(b.producer) && e.ProducerEpoch == b.txnEpoch {
			return e.At
		}
	}
	for _, e := range l.ProcessEvents {
		if !b.txnTimedOut && e.Node == l.ProducerNode(int32(b.producer)) &&
			e.At >= timeSinceScenarioStart(r.created.first) {
			return e.At
		}
	}
	return 0
}

// skipTime returns when a group gave up on a record or resumed after it, or 0 if neither is logged.
func (l *lossRecorder) skipTime(id recordID, events *partitionEvents, offset int64) time.Duration {
	if at, hasFailed := l.lastFailedAt[id]; hasFailed {
		return at
	}
	for _, e := range events.positions {
		bit := l.world.topology.groups[l.Members[e.Member].Group].processedByBitIndex
		if e.Offset > offset && l.world.cluster.records[id].processedByGroupMask>>bit&1 == 0 {
			return e.At
		}
	}
	return 0
}

// deletionOf returns the deletion that includes an offset, or nil if there is none.
func (p *partitionEvents) deletionOf(offset int64) *deletion {
	i := sort.Search(len(p.deletions), func(i int) bool { return offset < p.deletions[i].toOffset })
	if i < len(p.deletions) {
		return &p.deletions[i]
	}
	return nil
}

// removalTime returns when an appended record ceased to be part of its partition: when a leader took
// over without it, or when its last replica lost it, whichever came first.
func (p *partitionEvents) removalTime(offset int64, appendedAt time.Duration, leaderEpoch int32) (at time.Duration) {
	for _, e := range p.truncations {
		if e.At >= appendedAt && e.FromOffset <= offset && offset < e.ToOffset {
			at = e.At
		}
	}
	for _, e := range p.roles {
		isSuccessor := e.IsLeader && (e.LeaderEpoch > leaderEpoch || e.At > appendedAt)
		if isSuccessor && e.LogEndOffset <= offset && (at == 0 || e.At < at) {
			return e.At
		}
	}
	return at
}

// nextBoundary returns the first offset after from at which the effect of an event begins or ends. It returns limit
// if there is none before that.
func (p *partitionEvents) nextBoundary(from, limit int64) int64 {
	consider := func(offset int64) {
		if offset > from {
			limit = min(limit, offset)
		}
	}
	for _, e := range p.roles {
		consider(e.LogEndOffset)
	}
	for _, e := range p.truncations {
		consider(e.FromOffset)
		consider(e.ToOffset)
	}
	for _, e := range p.positions {
		consider(e.Offset)
	}
	if d := p.deletionOf(from); d != nil {
		consider(d.toOffset)
	}
	return limit
}
