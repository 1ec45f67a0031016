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
	record

	source *record
	group  int
}

// A forwardOutcome describes what happened to the forwarded versions of a record that were not
// delivered.
type forwardOutcome uint8

const (
	forwardPending forwardOutcome = iota // not yet forwarded, or not yet consumed downstream
	forwardSkipped                       // downstream consumers skipped the forwarded record
	forwardLost                          // the forwarded record was acknowledged but is in no log
)

// readForwardedRecords reads the records that forwarding consumers produced from their journals.
func (a *runAnalyzer) readForwardedRecords() error {
	a.forwardedByID = map[journal.RecordID]int{}
	for i := range a.observed.Journals {
		file := &a.observed.Journals[i]
		if file.Header.Role != journal.RoleConsumer || a.spec.Groups[file.Header.Index].Writer == nil {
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
	processed := map[logPosition]journal.RecordID{} // never iterated, so map order is irrelevant
	for k := range file.Entries {
		e := &file.Entries[k]
		at := a.unixToRunTime(e.At)
		switch e.Kind { //nolint:exhaustive // the others tell of no copy
		case journal.Processed:
			processed[logPosition{partitionOf(e), e.Offset}] = e.ID
		case journal.Sent:
			original := a.recordByID(processed[logPosition{partitionOf(e), e.Offset}])
			if original == nil {
				return errors.New("a member has copied a record that it has not processed")
			}
			a.forwardedByID[e.ID] = len(a.forwarded)
			a.forwarded = append(a.forwarded, &forwardedRecord{group: file.Header.Index, source: original, record: record{
				scheduledAt: a.unixToRunTime(e.ScheduledAt), enqueuedAt: at, completedAt: a.end, offset: unknownIndex, partition: unknownIndex,
				producer: e.ID.Producer, topic: uint16(*a.spec.Groups[file.Header.Index].Forward), sent: true, sentBeforeEnd: at <= a.end,
			}})
		case journal.Acked, journal.Failed:
			if c, known := a.forwardedByID[e.ID]; known && at <= a.end {
				r := &a.forwarded[c].record
				r.partition, r.completedAt, r.status = e.Partition, at, sendFailed
				if e.Kind == journal.Acked {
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
	a.eachPartition(func(at Partition, b *partitionLedger) {
		for i, r := range b.log.records {
			if r == nil || int(r.producer) < len(a.producers) {
				continue
			}
			r.timesInLog = 1
			if missing := a.topics[at.Topic].groupMask &^ r.processedMask; missing != 0 {
				r.forwardOutcome = forwardSkipped
				if !a.isSkippedByAll(at, b.log.start+int64(i), missing) {
					r.forwardOutcome = forwardPending
				}
				continue
			}
			r.forwardedMask = 1
		}
	})
	for _, c := range a.forwarded {
		exactlyOnce := a.spec.Groups[c.group].Delivery == scenario.ExactlyOnce
		switch {
		case c.forwardedMask != 0:
			c.source.forwardedMask |= 1 << c.group
		case c.forwardOutcome == forwardSkipped:
			c.source.forwardOutcome = forwardSkipped
		case c.timesInLog == 0 && c.status == sendAcked && !exactlyOnce: // with exactly-once, a missing record means an aborted transaction
			c.source.forwardOutcome = forwardLost
		}
	}
}

// forwardingGroups returns the bit mask of the consumer groups that forward a topic's records.
// atMostOnce reports whether any of them uses at-most-once delivery, and so never retries a record
// that it failed to forward.
func (a *runAnalyzer) forwardingGroups(topic uint16) (groups uint32, atMostOnce bool) {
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
	return a.spec.Groups[b.index].Delivery == scenario.ExactlyOnce
}

// countCommittedRecords counts as processed the partition's uncommitted records that lie below the
// newly committed offset.
func (a *runAnalyzer) countCommittedRecords(b *groupLedger, s *partitionState, committed int64, now runTime) {
	rest := s.uncommitted[:0]
	for _, e := range s.uncommitted {
		if e.Offset < committed {
			a.countProcessed(b, e, now)
		} else {
			rest = append(rest, e)
		}
	}
	s.uncommitted = rest
}
