package ledger

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A finalLog is a partition's log as it was read back after the run, plus the acknowledged records
// that were truncated from it.
type finalLog struct {
	startOffset int64
	// records in the log, indexed by offset - startOffset; nil at offsets without a harness record
	records []*trackedRecord
	// truncatedByOffset holds the acknowledged records that were later truncated. The key is the
	// acknowledged offset, which now holds a different record or none.
	truncatedByOffset map[int64][]*trackedRecord
	txnMarkerOffsets  []int64 // offsets of transaction markers, ascending
}

// countRecords returns the number of offsets in [from, to) that are not transaction markers.
func (l *finalLog) countRecords(from, to int64) int64 {
	first, _ := slices.BinarySearch(l.txnMarkerOffsets, from)
	last, _ := slices.BinarySearch(l.txnMarkerOffsets, to)
	return to - from - int64(last-first)
}

// skipTransactionMarkers returns the first offset at or after offset that is not a transaction marker.
func (l *finalLog) skipTransactionMarkers(offset int64) int64 {
	at, found := slices.BinarySearch(l.txnMarkerOffsets, offset)
	for ; found && at < len(l.txnMarkerOffsets) && l.txnMarkerOffsets[at] == offset; at++ {
		offset++
	}
	return offset
}

// A pendingRecordEvent marks the moment at which one record starts or stops waiting for a produce
// response from a partition.
type pendingRecordEvent struct {
	at           scenarioTime
	isCompletion bool // true if a record stops waiting, false if one starts
	acked        bool
}

// indexFinalLogs indexes the records of all final logs and computes each partition's longest produce
// stall.
func (a *runAnalyzer) indexFinalLogs() error {
	var firstErr error
	a.forEachPartition(func(at Partition, _ *partitionLedger) {
		if firstErr == nil {
			firstErr = a.indexFinalLog(at)
		}
	})
	if firstErr != nil {
		return firstErr
	}
	a.restoreCompactedRecords()
	a.forEachRecord(a.addRecordToPartition)
	for _, c := range a.forwardedRecords {
		a.addRecordToPartition(0, &c.trackedRecord)
	}
	for _, c := range a.lineage.allMirrorSends {
		a.addProduceWait(c)
	}
	a.forEachPartition(func(_ Partition, b *partitionLedger) {
		b.longestProduceStall = longestProduceStall(b.pendingRecordEvents, a.warmupEnd, a.runEnd)
		b.pendingRecordEvents = nil
	})
	return nil
}

// addRecordToPartition adds the time that r waited for a produce response to the ledger of its
// partition. It also marks r as truncated if the final log does not hold r at its acknowledged
// offset.
func (a *runAnalyzer) addRecordToPartition(_ int, r *trackedRecord) {
	if r.partition == unknownOffsetOrPartition || !a.hasPartition(Partition{r.topicIndex, r.partition}) {
		return
	}
	b := a.partitionLedgerOf(Partition{r.topicIndex, r.partition})
	if r.status == sendAcked && r.offset >= 0 && b.log.recordAt(r.offset) != r {
		if b.log.truncatedByOffset == nil {
			b.log.truncatedByOffset = map[int64][]*trackedRecord{}
		}
		b.log.truncatedByOffset[r.offset] = append(b.log.truncatedByOffset[r.offset], r)
	}
	a.addProduceWait(r)
}

// addProduceWait adds the time that r waited for a produce response to the ledger of its partition.
func (a *runAnalyzer) addProduceWait(r *trackedRecord) {
	if !r.sentBeforeEnd || r.status == sendDropped || r.enqueuedAt >= a.runEnd {
		return // The record never entered the client's buffer, so it never waited for a response.
	}
	b := a.partitionLedgerOf(Partition{r.topicIndex, r.partition})
	b.pendingRecordEvents = append(b.pendingRecordEvents, pendingRecordEvent{at: r.enqueuedAt})
	if r.status != sendPending {
		b.pendingRecordEvents = append(b.pendingRecordEvents, pendingRecordEvent{
			at: r.completedAt, isCompletion: true, acked: r.status == sendAcked,
		})
	}
}

func (a *runAnalyzer) indexFinalLog(at Partition) error {
	log := &a.partitionLedgerOf(at).log
	log.startOffset = a.runObservations.LogStartOffsets[at]
	log.txnMarkerOffsets = a.runObservations.TransactionMarkerOffsets[at]
	for _, l := range a.runObservations.FinalLogsByPartition[at] {
		r := a.recordAtPosition(l.ID, logPosition{at, l.Offset})
		if r == nil || !r.sent {
			return fmt.Errorf("%s has a record at offset %d that was never sent to it: %+v",
				a.partitionName(at), l.Offset, l.ID)
		}
		if l.Offset < log.startOffset {
			return fmt.Errorf("%s begins at offset %d, and has a record at %d",
				a.partitionName(at), log.startOffset, l.Offset)
		}
		for log.startOffset+int64(len(log.records)) <= l.Offset {
			log.records = append(log.records, nil)
		}
		if log.records[l.Offset-log.startOffset] != nil {
			return fmt.Errorf("%s has two records at offset %d", a.partitionName(at), l.Offset)
		}
		log.records[l.Offset-log.startOffset] = r
		if r.partition == unknownOffsetOrPartition {
			r.partition = at.Partition
		}
		if original := a.originalOf(l.ID); a.hasRoutes(original) {
			a.addCopy(original, r, logPosition{at, l.Offset})
		}
	}
	return nil
}

// recordAt returns the record at offset, or nil if there is none.
func (l *finalLog) recordAt(offset int64) *trackedRecord {
	if i := offset - l.startOffset; i >= 0 && i < int64(len(l.records)) {
		return l.records[i]
	}
	return nil
}

// oldestRecord returns the first record in [offset, hw) of the log as it was at time now, or nil if
// there is none. Records generated after now are ignored.
func (l *finalLog) oldestRecord(offset, hw int64, now scenarioTime) *trackedRecord {
	for ; offset < hw; offset++ {
		if r := l.recordAt(offset); r != nil && r.scheduledAt <= now {
			return r
		}
		for _, r := range slices.Backward(l.truncatedByOffset[offset]) {
			if r.scheduledAt <= now {
				return r
			}
		}
	}
	return nil
}

// longestProduceStall returns the longest time that a partition acknowledged nothing while at least
// one record was waiting. Time before warmupEnd is not counted. Records that never get a response
// wait until the end of the run.
func longestProduceStall(changes []pendingRecordEvent, warmupEnd, end scenarioTime) (longest scenarioTime) {
	slices.SortStableFunc(changes, func(x, y pendingRecordEvent) int {
		if x.at == y.at && x.isCompletion != y.isCompletion {
			if y.isCompletion {
				return -1
			}
			return 1
		}
		return cmp.Compare(x.at, y.at)
	})
	from := scenarioTime(0)
	pending := 0
	closeGap := func(at scenarioTime) {
		longest = max(longest, at-max(from, warmupEnd))
		from = at
	}
	for _, w := range changes {
		if w.isCompletion {
			pending--
			if w.acked || pending == 0 {
				closeGap(w.at)
			}
			continue
		}
		if pending == 0 {
			from = w.at
		}
		pending++
	}
	if pending > 0 {
		closeGap(end)
	}
	return longest
}

// classifyRecords assigns every record exactly one final outcome, such as delivered, lost or still
// in flight. It classifies the records found in the final logs first, and then the records missing
// from them (design: the ledger).
func (a *runAnalyzer) classifyRecords() error {
	a.forEachPartition(func(at Partition, _ *partitionLedger) { a.classifyLoggedRecords(at) })
	a.forEachRecord(a.classifyMissingRecord)
	a.forEachRecord(a.classifyAlongRoutes)
	a.countTruncatedCopies()
	for p := range a.producerLedgers {
		s := &a.producerLedgers[p].recordCounts
		classified := s.Delivered + s.LostAcked + s.LostToFullBuffer + s.LostExpired + s.LostUnconfirmed +
			s.LostToClientCrash +
			s.LostToRetention + s.LostSkipped + s.InFlightAtEnd
		if classified != s.Generated {
			return errors.New("producer " + a.spec.Producers[p].Name + ": not every record has exactly one outcome")
		}
	}
	return nil
}

// classifyLoggedRecords counts the final outcome of each record in a partition's final log.
func (a *runAnalyzer) classifyLoggedRecords(at Partition) {
	log := &a.partitionLedgerOf(at).log
	mask := a.topicLedgers[at.Topic].consumerGroupMask
	for i, r := range log.records {
		if r == nil || int(r.producerIndex) >= len(a.producerLedgers) {
			continue
		}
		s := a.producerCountsOf(r)
		if r.timesInLog < 255 {
			r.timesInLog++
		}
		if r.timesInLog > 1 {
			s.DuplicatedWrites++
			continue
		}
		missing := mask &^ r.processedByGroupMask
		if a.partitionLedgerOf(at).isDestroyed && a.isConfirmed(r) && a.isLostWithCluster(int(at.Topic), missing) {
			a.countTruncated(r)
		}
		switch {
		case a.hasRoutes(r):
		case r.isCompacted:
			s.Delivered++
			a.countSuperseded(at.Topic, missing)
		case missing == 0:
			s.Delivered++
		case a.isSkippedByAllGroups(at, log.startOffset+int64(i), missing):
			s.LostSkipped++
		default:
			s.InFlightAtEnd++
		}
		if r.status == sendFailed {
			s.WrittenButReportedFailed++
		}
	}
}

// isSkippedByAllGroups reports whether every consumer group in groupMask has moved past offset, and
// so will never process the record there.
func (a *runAnalyzer) isSkippedByAllGroups(at Partition, offset int64, groupMask uint32) bool {
	for g := range a.groupLedgers {
		if groupMask&(1<<g) != 0 && !a.groupLedgers[g].hasSkipped(at, offset) {
			return false
		}
	}
	return true
}

// classifyMissingRecord counts the final outcome of a record that is absent from the logs at the
// end of the run. It does nothing if r was found in a log.
func (a *runAnalyzer) classifyMissingRecord(p int, r *trackedRecord) {
	if r.timesInLog > 0 {
		return
	}
	s := &a.producerLedgers[p].recordCounts
	mask := a.topicLedgers[r.topicIndex].consumerGroupMask
	if a.isExpectedInLog(r) {
		a.countTruncated(r)
	}
	switch {
	case a.hasRoutes(r):
	case mask != 0 && r.processedByGroupMask&mask == mask, a.isDeletedByRetention(r) && mask == 0:
		s.Delivered++
	default:
		a.countUndelivered(r)
	}
}

// countTruncated counts a producer's record as truncated, once for all of its copies.
func (a *runAnalyzer) countTruncated(r *trackedRecord) {
	if !r.isTruncated {
		r.isTruncated = true
		a.producerCountsOf(r).Truncated++
	}
}

// isExpectedInLog reports whether only a truncation or a wipe can explain that the final log lacks a record or a copy.
func (a *runAnalyzer) isExpectedInLog(r *trackedRecord) bool {
	return a.isConfirmed(r) && r.offset >= 0 && !a.isDeletedByRetention(r) && !a.isInAbortedTransaction(r)
}

// isConfirmed reports whether a broker acknowledged a record or a copy.
func (a *runAnalyzer) isConfirmed(r *trackedRecord) bool {
	return r.status == sendAcked && a.writerOf(r).Config.Acks != scenario.AcksNone
}

func (a *runAnalyzer) isDeletedByRetention(r *trackedRecord) bool {
	return r.offset >= 0 && r.partition != unknownOffsetOrPartition &&
		r.offset < a.partitionLedgerOf(Partition{r.topicIndex, r.partition}).log.startOffset
}

// countUndelivered counts the outcome of a record that was not delivered, and that its topic does not hold.
func (a *runAnalyzer) countUndelivered(r *trackedRecord) {
	switch s := a.producerCountsOf(r); {
	case a.isDeletedByRetention(r):
		s.LostToRetention++
	case r.status == sendPending:
		s.InFlightAtEnd++
	case r.status == sendDropped:
		s.LostToFullBuffer++
	case r.status == sendFailed:
		s.LostExpired++
	case r.status == sendLostInCrash, a.isInAbortedTransaction(r):
		s.LostToClientCrash++
	case a.isConfirmed(r):
		s.LostAcked++
	default:
		s.LostUnconfirmed++
	}
}

// isInAbortedTransaction reports whether a record that is missing from the final logs belonged to
// an aborted transaction. An aborted record leaves an empty offset below the log end offset. A
// truncated record does not, because another record or a transaction marker takes its offset.
func (a *runAnalyzer) isInAbortedTransaction(r *trackedRecord) bool {
	at := Partition{r.topicIndex, r.partition}
	if !a.writerOf(r).Config.Transactional || r.status != sendAcked || !a.hasPartition(at) {
		return false
	}
	log := &a.partitionLedgerOf(at).log
	return r.offset >= 0 && r.offset < a.runObservations.LogEndOffsets[at] && log.recordAt(r.offset) == nil &&
		log.skipTransactionMarkers(r.offset) == r.offset
}

func (a *runAnalyzer) producerCountsOf(r *trackedRecord) *tally.RecordCounts {
	return &a.producerLedgers[r.producerIndex].recordCounts
}
