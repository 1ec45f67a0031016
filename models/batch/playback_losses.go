package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/sim"
)

// A lossRecorder finds the time at which each lost record was lost. The ledger determines only whether it was.
//
// Its tables are indexed by the simulation's own IDs, and it counts the losses of a batch before the batch is freed.
// It therefore needs memory only for the batches and ranges that the simulation holds.
type lossRecorder struct {
	*eventLogRecorder
	tally          lossTally
	batchHistories []batchHistory // by batchID
	// by recordID, from the ledger's verdict until it is counted
	outcomes    []eventlog.RecordOutcome
	forwardedAt []sim.Time // by recordID: when a forwarded copy was created
	// by forwarded copy: the outcomes of the records lost with it
	sourceOutcomes    map[recordID][]eventlog.RecordOutcome
	lastFailedAt      map[recordID]time.Duration // of the records whose processing has failed
	eventsByPartition []partitionEvents
}

// A batchHistory holds the facts that date the loss of a batch, as far as batchState lacks them.
type batchHistory struct {
	baseOffset  kafka.Offset // of its latest log entry
	completedAt time.Duration
	leaderEpoch kafka.LeaderEpoch // of its latest log entry
}

func newLossRecorder(events *eventLogRecorder, partitions int) *lossRecorder {
	return &lossRecorder{
		eventLogRecorder:  events,
		tally:             newLossTally(partitions),
		eventsByPartition: make([]partitionEvents, partitions),
		sourceOutcomes:    map[recordID][]eventlog.RecordOutcome{},
		lastFailedAt:      map[recordID]time.Duration{},
	}
}

// slotOf returns an element of a table, which it extends with zero values if necessary.
func slotOf[T any, ID ~int32](table *[]T, id ID) *T {
	if missing := int(id) + 1 - len(*table); missing > 0 {
		*table = append(*table, make([]T, missing)...)
	}
	return &(*table)[id]
}

//go:noinline
func (l *lossRecorder) resetHistory(id batchID) { *slotOf(&l.batchHistories, id) = batchHistory{} }

//go:noinline
func (l *lossRecorder) noteEntry(e *logEntry) {
	h := &l.batchHistories[e.batch]
	h.baseOffset = e.baseOffset
	h.leaderEpoch = e.leaderEpoch
}

// noteGenerated keeps the creation time of a forwarded copy, which the simulation may change when it appends the copy.
func (l *lossRecorder) noteGenerated(id recordID, i producerID) {
	if l.Producers[i].IsForwarder {
		*slotOf(&l.forwardedAt, id) = l.world.cluster.records[id].first
	}
}

// noteLostCopy makes the loss of a record count at the time and in the partition of its forwarded copy.
func (l *lossRecorder) noteLostCopy(id, lostCopy recordID) {
	l.sourceOutcomes[lostCopy] = append(l.sourceOutcomes[lostCopy], l.outcomes[id])
	l.outcomes[id] = eventlog.OutcomeUndetermined
}

// countDropped counts a range of records that never reached a batch.
func (l *lossRecorder) countDropped(i producerID, id recordID, reason producer.DeliveryOutcome, at sim.Time) {
	r := &l.world.cluster.records[id]
	if !l.Producers[i].IsForwarder {
		l.tally.add(noPartition, outcomeOfDropped(reason), timeSinceScenarioStart(max(r.last, at)), r.count)
	}
}

// countRemaining counts the losses of the batches that the simulation holds at the end of the run.
func (l *lossRecorder) countRemaining() {
	for _, e := range l.ProcessingFailures {
		l.lastFailedAt[recordID(e.Record)] = e.LastAttemptAt
	}
	for id := range l.world.cluster.batches {
		l.countBatch(batchID(id))
	}
}

// countBatch counts the records of a batch that the ledger has found to be lost.
func (l *lossRecorder) countBatch(id batchID) {
	c := &l.world.cluster
	b := &c.batches[id]
	index := int32(0)
	if b.producer < 0 {
		return
	}
	for r := b.firstRecord; r >= 0; r = c.records[r].nextInBatch {
		lost := lostRange{
			batch: b, history: &l.batchHistories[id], id: r, indexInBatch: index, created: c.records[r].evenTimes,
		}
		outcome := slotOf(&l.outcomes, r)
		if l.Producers[b.producer].IsForwarder {
			lost.created = singleTime(l.forwardedAt[r])
			for _, lost.outcome = range l.sourceOutcomes[r] {
				l.countRange(&lost)
			}
		} else {
			lost.outcome = *outcome
			if lost.outcome >= eventlog.LostAcked {
				l.countRange(&lost)
			}
		}
		*outcome = eventlog.OutcomeUndetermined
		index += c.records[r].count
	}
}

// A lostRange is a range of lost records in its batch.
type lostRange struct {
	batch        *batchState
	history      *batchHistory
	id           recordID
	indexInBatch int32
	created      evenTimes
	outcome      eventlog.RecordOutcome
}

// countRange counts lost records at the time of the event that lost them, but not before they were written.
//
// Different events may have lost the parts of a merged range, so it is divided at their offsets. The records that
// were written after their event are counted in batches of the mean size, at interpolated times.
func (l *lossRecorder) countRange(r *lostRange) {
	l.takeEvents()
	b := r.batch
	offset := int64(r.history.baseOffset) + int64(r.indexInBatch)
	if b.mergedCount == 0 {
		at := max(l.eventTime(r, offset), timeSinceScenarioStart(r.created.last), r.history.completedAt)
		l.tally.add(b.partition, r.outcome, at, r.created.count)
		return
	}
	appended := evenTimes{b.firstAppendAt, b.lastAppendAt, b.recordCount}
	index := r.indexInBatch
	for end := offset + int64(r.created.count); offset < end; {
		at := l.eventTime(r, offset)
		to := l.eventsByPartition[b.partition].nextBoundary(offset, end)
		for offset < to {
			n := int32(to - offset)
			if at < timeSinceScenarioStart(b.lastAppendAt) {
				n = min(n, max(1, b.recordCount/b.mergedCount))
			}
			offset += int64(n)
			index += n
			l.tally.add(b.partition, r.outcome, max(at, timeSinceScenarioStart(appended.at(index-1))), n)
		}
	}
}
