package ledger

import (
	"errors"
	"slices"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A forwardedRecord is a record that a consumer produced to an output topic after processing a
// source record.
type forwardedRecord struct {
	trackedRecord

	sourceRecord *trackedRecord
	groupIndex   int
}

// A forwardOutcome explains why a record that a consumer should forward to an output topic did not
// reach the downstream consumers.
type forwardOutcome uint8

const (
	forwardPending forwardOutcome = iota // the record has not yet been forwarded, or not yet been consumed downstream
	forwardSkipped                       // downstream consumers skipped the forwarded record
	forwardLost                          // the forwarded record was acknowledged but is in no log
)

// readForwardedRecords reads the consumers' journals and collects the records that they forwarded
// to output topics.
func (a *runAnalyzer) readForwardedRecords() error {
	a.forwardedIndexByID = map[journal.RecordID]int{}
	for i := range a.runObservations.Journals {
		file := &a.runObservations.Journals[i]
		if file.Header.Role != journal.RoleConsumer || a.spec.Groups[file.Header.SpecIndex].Writer == nil {
			continue
		}
		if err := a.readForwarderJournal(file); err != nil {
			return err
		}
	}
	return nil
}

// readForwarderJournal reads the forwarded records from the journal of one consumer.
func (a *runAnalyzer) readForwarderJournal(file *journal.File) error {
	type logPosition struct {
		Partition

		offset int64
	}
	processed := map[logPosition]journal.RecordID{} // Map each log position to the ID of the record that was processed there.
	for k := range file.Entries {
		e := &file.Entries[k]
		at := a.unixToScenarioTime(e.AtUnixNanos)
		switch e.Kind { //nolint:exhaustive // other entries do not describe forwarded records
		case journal.RecordProcessed:
			processed[logPosition{partitionOf(e), e.Offset}] = e.RecordID
		case journal.RecordSent:
			original := a.recordByID(processed[logPosition{partitionOf(e), e.Offset}])
			if original == nil {
				return errors.New("a consumer forwarded a record that it had not processed")
			}
			a.forwardedIndexByID[e.RecordID] = len(a.forwardedRecords)
			a.forwardedRecords = append(a.forwardedRecords, &forwardedRecord{groupIndex: file.Header.SpecIndex, sourceRecord: original, trackedRecord: trackedRecord{
				scheduledAt: a.unixToScenarioTime(e.ScheduledAtUnixNanos), enqueuedAt: at, completedAt: a.runEnd, offset: unknownOffsetOrPartition, partition: unknownOffsetOrPartition,
				producerIndex: e.RecordID.ProducerIndex, topicIndex: uint16(*a.spec.Groups[file.Header.SpecIndex].Forward), sent: true, sentBeforeEnd: at <= a.runEnd,
			}})
		case journal.RecordAcked, journal.RecordFailed:
			if c, known := a.forwardedIndexByID[e.RecordID]; known && at <= a.runEnd {
				r := &a.forwardedRecords[c].trackedRecord
				r.partition, r.completedAt, r.status = e.Partition, at, sendFailed
				if e.Kind == journal.RecordAcked {
					r.status, r.offset = sendAcked, e.Offset
				}
			}
		}
	}
	return nil
}

// classifyForwardedRecords determines the outcome of every forwarded record and propagates it to
// the source record.
func (a *runAnalyzer) classifyForwardedRecords() {
	a.forEachPartition(func(at Partition, b *partitionLedger) {
		for i, r := range b.log.records {
			if r == nil || int(r.producerIndex) < len(a.producerLedgers) {
				continue
			}
			r.timesInLog = 1
			if missing := a.topicLedgers[at.Topic].consumerGroupMask &^ r.processedByGroupMask; missing != 0 {
				r.forwardOutcome = forwardSkipped
				if !a.isSkippedByAllGroups(at, b.log.startOffset+int64(i), missing) {
					r.forwardOutcome = forwardPending
				}
				continue
			}
			r.forwardedByGroupMask = 1
		}
	})
	for _, c := range a.forwardedRecords {
		exactlyOnce := a.spec.Groups[c.groupIndex].Delivery == scenario.ExactlyOnce
		switch {
		case c.forwardedByGroupMask != 0:
			c.sourceRecord.forwardedByGroupMask |= 1 << c.groupIndex
		case c.forwardOutcome == forwardSkipped:
			c.sourceRecord.forwardOutcome = forwardSkipped
		case c.timesInLog == 0 && c.status == sendAcked && !exactlyOnce: // Exactly-once groups are excluded, because their missing records belong to aborted transactions.
			c.sourceRecord.forwardOutcome = forwardLost
		}
	}
}

// forwardingGroupMask returns the bit mask of the consumer groups that forward a topic's records to
// an output topic. atMostOnce reports whether any such group uses at-most-once delivery, and so
// never retries a failed forward.
func (a *runAnalyzer) forwardingGroupMask(topic uint16) (groups uint32, atMostOnce bool) {
	for g := range a.spec.Groups {
		if s := &a.spec.Groups[g]; s.Writer != nil && slices.Contains(s.Topics, int(topic)) {
			groups |= 1 << g
			atMostOnce = atMostOnce || s.Delivery == scenario.AtMostOnce
		}
	}
	return groups, atMostOnce
}

// isExactlyOnce reports whether a group uses exactly-once delivery, in which a record counts as
// processed only when its transaction commits.
func (a *runAnalyzer) isExactlyOnce(b *groupLedger) bool {
	return a.spec.Groups[b.groupIndex].Delivery == scenario.ExactlyOnce
}

// countCommittedRecords handles an offset commit of an exactly-once group. It takes the records
// that were waiting for their transaction to commit, and counts those below the committed offset as
// processed.
func (a *runAnalyzer) countCommittedRecords(b *groupLedger, s *partitionConsumptionState, committed int64, now scenarioTime) {
	rest := s.uncommittedEntries[:0]
	for _, e := range s.uncommittedEntries {
		if e.Offset < committed {
			a.countProcessed(b, e, now)
		} else {
			rest = append(rest, e)
		}
	}
	s.uncommittedEntries = rest
}
