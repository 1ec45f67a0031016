package ledger

import (
	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A sharePartition holds the history of one partition in a share group. Its records finish in any
// order, so a single position cannot describe the group's progress.
type sharePartition struct {
	// handled has the end of the poll in which each record was first processed or was archived.
	// As in a consumer group, the records of a poll leave the lag together.
	handled finishTimes
	// acknowledged has the end of the poll that made each record's last delivery, which is when the
	// consumer sends the acknowledgement. The broker ignores those of earlier deliveries.
	acknowledged   finishTimes
	deliveryCounts map[int64]int32 // highest delivery count by offset
}

// finishTimes maps offsets to the times at which their records finished. It is never iterated.
type finishTimes map[int64]scenarioTime

func (f finishTimes) isFinished(offset int64, now scenarioTime) bool {
	at, found := f[offset]
	return found && at <= now
}

// countFinished returns the number of offsets in [from, to) that had finished by now.
func (f finishTimes) countFinished(from, to int64, now scenarioTime) (count int64) {
	for offset := from; f != nil && offset < to; offset++ {
		if f.isFinished(offset, now) {
			count++
		}
	}
	return count
}

// firstUnfinished returns the lowest offset, starting at from, of a record that had not finished by now.
func (f finishTimes) firstUnfinished(log *finalLog, from int64, now scenarioTime) int64 {
	offset := log.skipTransactionMarkers(max(from, log.startOffset))
	for f.isFinished(offset, now) {
		offset = log.skipTransactionMarkers(offset + 1)
	}
	return offset
}

// readShareDeliveries builds the history of a share group's partitions from its sorted events.
func (a *runAnalyzer) readShareDeliveries(b *groupLedger) {
	for i := range b.partitionStates {
		b.partitionStates[i].share = sharePartition{finishTimes{}, finishTimes{}, map[int64]int32{}}
	}
	for i := range b.events {
		if event := &b.events[i]; event.kind == eventPollProcessed {
			for _, e := range event.poll.processedEntries {
				a.readShareDelivery(b, e, event.at)
			}
		}
	}
}

// readShareDelivery adds one attempt to process a record, from a poll that ended at pollEnd.
func (a *runAnalyzer) readShareDelivery(b *groupLedger, e *journal.Entry, pollEnd scenarioTime) {
	g := &a.spec.Groups[b.groupIndex]
	s := &b.partitionStates[b.indexByPartition[partitionOf(e)]].share
	if e.Kind == journal.ProcessingFailed && g.Processing.Failing.Then != scenario.SkipRecord &&
		int(e.Count) < g.Config.Share.DeliveryLimit {
		if e.Count == 1 {
			b.consumptionByTopic[e.TopicIndex].retriedCount++
		}
		return // The record was released for another delivery.
	}
	if !s.handled.isFinished(e.Offset, pollEnd) {
		s.handled[e.Offset] = pollEnd
	}
	if e.Count >= s.deliveryCounts[e.Offset] {
		s.deliveryCounts[e.Offset] = e.Count
		s.acknowledged[e.Offset] = pollEnd
	}
}

// applyShareEventsUntil counts the records that a share group processed up to now. It moves each
// position to the oldest unhandled record, and each committed offset to the share-partition start
// offset.
func (a *runAnalyzer) applyShareEventsUntil(b *groupLedger, now scenarioTime) {
	for ; b.nextEventIndex < len(b.events) && b.events[b.nextEventIndex].at <= now; b.nextEventIndex++ {
		if e := &b.events[b.nextEventIndex]; e.kind == eventJournalEntry && e.entry.Kind == journal.RecordProcessed {
			a.countProcessed(b, e.entry, e.at)
		}
	}
	for i, at := range b.partitions {
		s := &b.partitionStates[i]
		log := &a.partitionLedgerOf(at).log
		s.position = s.share.handled.firstUnfinished(log, s.position, now)
		s.committedOffset = s.share.acknowledged.firstUnfinished(log, s.committedOffset, now)
	}
}

// isArchived reports whether a share group has given up the unprocessed record at an offset. The
// broker's start offset also covers records that were archived because their consumer died.
func (g *groupLedger) isArchived(at Partition, offset int64) bool {
	s := &g.partitionStates[g.indexByPartition[at]]
	_, handled := s.share.handled[offset]
	return handled || offset < g.share.StartOffsets[at]
}

// warnAboutUnobservedArchiving adds a warning if the broker finished a record whose last delivery
// is in no journal. The time at which such a record left the lag is unknown.
func (a *runAnalyzer) warnAboutUnobservedArchiving(b *groupLedger) {
	for i, at := range b.partitions {
		if position := b.partitionStates[i].position; position < b.share.StartOffsets[at] {
			a.warnings = append(a.warnings, diag.ShareLagOverstated.Warningf(
				"the lag of group %s is too high: Kafka moved past offset %d of %s, which no consumer finished, "+
					"at an unknown time",
				a.spec.Groups[b.groupIndex].Name, position, a.partitionName(at)))
			return
		}
	}
}
