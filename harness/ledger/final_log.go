package ledger

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A finalLog is a partition's log as it was read back after the run, plus the acknowledged records
// that were truncated from it.
type finalLog struct {
	start   int64
	records []*record // indexed by offset - start; nil if the offset holds no scenario record
	// truncated holds, by offset, the records that were acknowledged at an offset that now holds a
	// different record or no record.
	truncated map[int64][]*record
	markers   []int64 // offsets of transaction markers, ascending
}

// countRecords returns the number of offsets in [from, to) that are not transaction markers.
func (l *finalLog) countRecords(from, to int64) int64 {
	first, _ := slices.BinarySearch(l.markers, from)
	last, _ := slices.BinarySearch(l.markers, to)
	return to - from - int64(last-first)
}

// skipMarkers returns the first offset at or after offset that is not a transaction marker.
func (l *finalLog) skipMarkers(offset int64) int64 {
	at, found := slices.BinarySearch(l.markers, offset)
	for ; found && at < len(l.markers) && l.markers[at] == offset; at++ {
		offset++
	}
	return offset
}

// A pendingChange is a change by one in the number of records that are waiting for a produce
// response from a partition.
type pendingChange struct {
	at           runTime
	isCompletion bool // true if a record stops waiting, false if one starts
	acked        bool
}

// readLogs indexes the records of all final logs and computes each partition's longest produce
// stall.
func (a *runAnalyzer) readLogs() error {
	var firstErr error
	a.eachPartition(func(at Partition, _ *partitionLedger) {
		if firstErr == nil {
			firstErr = a.readLog(at)
		}
	})
	a.eachRecord(a.addRecordToPartition)
	for _, c := range a.forwarded {
		a.addRecordToPartition(0, &c.record)
	}
	a.eachPartition(func(_ Partition, b *partitionLedger) {
		b.longestStall = longestProduceStall(b.pendingChanges, a.warmupEnd, a.end)
		b.pendingChanges = nil
	})
	return firstErr
}

// addRecordToPartition adds the time that r waited for a produce response to the ledger of its
// partition. It also marks r as truncated if the final log does not hold r at its acknowledged
// offset.
func (a *runAnalyzer) addRecordToPartition(_ int, r *record) {
	if r.partition == unknownIndex || !a.hasPartition(Partition{r.topic, r.partition}) {
		return
	}
	b := a.partition(Partition{r.topic, r.partition})
	if r.status == sendAcked && r.offset >= 0 && b.log.recordAt(r.offset) != r {
		if b.log.truncated == nil {
			b.log.truncated = map[int64][]*record{}
		}
		b.log.truncated[r.offset] = append(b.log.truncated[r.offset], r)
	}
	if !r.sentBeforeEnd || r.status == sendDropped || r.enqueuedAt >= a.end {
		return // the record never entered the client's buffer
	}
	b.pendingChanges = append(b.pendingChanges, pendingChange{at: r.enqueuedAt})
	if r.status != sendPending {
		b.pendingChanges = append(b.pendingChanges, pendingChange{at: r.completedAt, isCompletion: true, acked: r.status == sendAcked})
	}
}

func (a *runAnalyzer) readLog(at Partition) error {
	log := &a.partition(at).log
	log.start, log.markers = a.observed.LogStart[at], a.observed.Markers[at]
	for _, l := range a.observed.Logs[at] {
		r := a.recordByID(l.ID)
		if r == nil || r.topic != at.Topic || !r.sent {
			return fmt.Errorf("%s has at offset %d a record that nobody has sent there: %+v", a.partitionName(at), l.Offset, l.ID)
		}
		if l.Offset < log.start {
			return fmt.Errorf("%s begins at offset %d, and has a record at %d", a.partitionName(at), log.start, l.Offset)
		}
		for log.start+int64(len(log.records)) <= l.Offset {
			log.records = append(log.records, nil)
		}
		if log.records[l.Offset-log.start] != nil {
			return fmt.Errorf("%s has two records at offset %d", a.partitionName(at), l.Offset)
		}
		log.records[l.Offset-log.start] = r
		if r.partition == unknownIndex {
			r.partition = at.Partition
		}
	}
	return nil
}

// recordAt returns the record at offset, or nil if there is none.
func (l *finalLog) recordAt(offset int64) *record {
	if i := offset - l.start; i >= 0 && i < int64(len(l.records)) {
		return l.records[i]
	}
	return nil
}

// oldestRecord returns the first record in [offset, hw) of the log as it was at time now, or nil if
// there is none. Records generated after now are ignored.
func (l *finalLog) oldestRecord(offset, hw int64, now runTime) *record {
	for ; offset < hw; offset++ {
		if r := l.recordAt(offset); r != nil && r.scheduledAt <= now {
			return r
		}
		for _, r := range slices.Backward(l.truncated[offset]) {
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
func longestProduceStall(changes []pendingChange, warmupEnd, end runTime) (longest runTime) {
	slices.SortStableFunc(changes, func(x, y pendingChange) int {
		if x.at == y.at && x.isCompletion != y.isCompletion {
			if y.isCompletion {
				return -1
			}
			return 1
		}
		return compareTimes(x.at, y.at)
	})
	from, pending := runTime(0), 0
	closeGap := func(at runTime) {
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

// classifyRecords assigns every record exactly one final outcome, starting with the records in the
// final logs (design: the ledger).
func (a *runAnalyzer) classifyRecords() error {
	a.classifyForwardedRecords()
	a.eachPartition(func(at Partition, _ *partitionLedger) { a.classifyLoggedRecords(at) })
	a.eachRecord(a.classifyMissingRecord)
	for p := range a.producers {
		s := &a.producers[p].counts
		classified := s.Delivered + s.LostAcked + s.LostBuffer + s.LostExpired + s.LostUnconfirmed + s.LostClientCrash +
			s.LostRetention + s.LostSkipped + s.InFlight
		if classified != s.Generated {
			return errors.New("producer " + a.spec.Producers[p].Name + ": not every record has exactly one end")
		}
	}
	return nil
}

// classifyLoggedRecords counts the final outcome of each record in a partition's final log.
func (a *runAnalyzer) classifyLoggedRecords(at Partition) {
	log, mask := &a.partition(at).log, a.topics[at.Topic].groupMask
	forwarders, atMostOnce := a.forwardingGroups(at.Topic)
	for i, r := range log.records {
		if r == nil || int(r.producer) >= len(a.producers) {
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
		missing := mask &^ r.processedMask
		switch {
		case missing == 0 && r.forwardedMask&forwarders == forwarders:
			s.Delivered++
		case missing == 0 && r.forwardOutcome == forwardLost:
			s.LostAcked++
		case missing == 0 && (r.forwardOutcome == forwardSkipped || atMostOnce):
			s.LostSkipped++
		case missing == 0:
			s.InFlight++
		case a.isSkippedByAll(at, log.start+int64(i), missing):
			s.LostSkipped++
		default:
			s.InFlight++
		}
		if r.status == sendFailed {
			s.Phantom++
		}
	}
}

// isSkippedByAll reports whether every consumer group in the bit mask missing has moved past
// offset, and so will never process the record there.
func (a *runAnalyzer) isSkippedByAll(at Partition, offset int64, missing uint32) bool {
	for g := range a.groups {
		if missing&(1<<g) != 0 && a.groups[g].finalPosition(at) <= offset {
			return false
		}
	}
	return true
}

// classifyMissingRecord counts the final outcome of a record that is not in any final log. It
// ignores records that are.
func (a *runAnalyzer) classifyMissingRecord(p int, r *record) {
	if r.timesInLog > 0 {
		return
	}
	s := &a.producers[p].counts
	mask := a.topics[r.topic].groupMask
	confirmed := r.status == sendAcked && a.spec.Producers[p].Config.Acks != scenario.AcksNone
	deletedByRetention := r.offset >= 0 && r.partition != unknownIndex && r.offset < a.partition(Partition{r.topic, r.partition}).log.start
	aborted := !deletedByRetention && a.isAborted(p, r)
	if confirmed && r.offset >= 0 && !deletedByRetention && !aborted {
		s.Truncated++
	}
	switch {
	case mask != 0 && r.processedMask&mask == mask, deletedByRetention && mask == 0:
		s.Delivered++
	case deletedByRetention:
		s.LostRetention++
	case r.status == sendPending:
		s.InFlight++
	case r.status == sendDropped:
		s.LostBuffer++
	case r.status == sendFailed:
		s.LostExpired++
	case r.status == sendCrashed, aborted:
		s.LostClientCrash++
	case confirmed:
		s.LostAcked++
	default:
		s.LostUnconfirmed++
	}
}

// isAborted reports whether a record that is missing from the final logs belonged to an aborted
// transaction. In that case the log still covers the record's offset but returns nothing for it.
// After a truncation, another record or a marker would have taken the offset.
func (a *runAnalyzer) isAborted(p int, r *record) bool {
	at := Partition{r.topic, r.partition}
	if !a.spec.Producers[p].Config.Transactional || r.status != sendAcked || !a.hasPartition(at) {
		return false
	}
	log := &a.partition(at).log
	return r.offset >= 0 && r.offset < a.observed.LogEnd[at] && log.recordAt(r.offset) == nil && log.skipMarkers(r.offset) == r.offset
}

// producerCountsOf returns the record counts of the producer that sent r.
func (a *runAnalyzer) producerCountsOf(r *record) *tally.RecordCounts {
	return &a.producers[r.producer].counts
}
