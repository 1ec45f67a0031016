package ledger

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// applyGroupEventsUntil applies a consumer group's events up to now. Events before the scenario
// starts describe the initial formation of the group.
func (a *runAnalyzer) applyGroupEventsUntil(b *groupLedger, now scenarioTime) {
	if b.share != nil {
		a.applyShareEventsUntil(b, now)
		return
	}
	for ; b.nextEventIndex < len(b.events) && b.events[b.nextEventIndex].at <= now; b.nextEventIndex++ {
		e := &b.events[b.nextEventIndex]
		switch e.kind {
		case eventJournalEntry:
			a.applyJournalEntry(b, e)
		case eventPollProcessed:
			a.completePoll(b, e.memberIndex, e.poll)
		case eventMemberExit:
			for partitionIndex := range b.partitionStates {
				b.releasePartition(partitionIndex, e.memberIndex, e.at)
			}
		case eventMemberPause:
			for partitionIndex := range b.partitionStates {
				if s := &b.partitionStates[partitionIndex]; s.ownerMemberIndex == e.memberIndex {
					s.markStopped(e.at)
				}
			}
		}
	}
}

// applyJournalEntry updates the group's state from one entry of a consumer's journal.
func (a *runAnalyzer) applyJournalEntry(b *groupLedger, e *groupEvent) {
	b.recordGeneration(e.at, a.uniqueGeneration(b, e.entry))
	partitionIndex, subscribed := b.indexByPartition[partitionOf(e.entry)]
	if !subscribed {
		return
	}
	s := &b.partitionStates[partitionIndex]
	s.observeStandby(e)
	switch e.entry.Kind { //nolint:exhaustive // other entries do not change a partition's consumption state
	case journal.PartitionAssigned:
		s.ownerMemberIndex = e.memberIndex
		s.assignedAt = e.at
		s.needsPosition = true
		s.position = max(s.committedOffset, a.partitionLedgerOf(b.partitions[partitionIndex]).log.startOffset)
	case journal.PartitionRevoked, journal.PartitionLost:
		b.releasePartition(partitionIndex, e.memberIndex, e.at)
	case journal.RecordsPolled:
		if s.ownerMemberIndex != e.memberIndex {
			return
		}
		if s.needsPosition {
			a.countCommittedRecords(b, s, e.entry.Offset, e.at)
			s.uncommittedEntries = s.uncommittedEntries[:0]
			s.needsPosition = false
			s.position = e.entry.Offset
		}
		if e.entry.Count > 0 {
			b.markResumed(s, e.at)
		}
	case journal.FirstFetchAfterAssignment:
		if s.ownerMemberIndex == e.memberIndex {
			b.markResumed(s, e.at)
		}
	case journal.OffsetReset:
		if s.ownerMemberIndex == e.memberIndex {
			s.needsPosition = false
			s.position = e.entry.Offset
		}
	case journal.OffsetCommitted:
		s.committedOffset = e.entry.Offset
		a.countCommittedRecords(b, s, s.committedOffset, e.at)
		// Advance the position to the committed offset, which may be past transaction markers that
		// polls never return. A commit that no member journaled was made in the background, and can
		// include records that are still being processed.
		if a.spec.Groups[b.groupIndex].Commit != scenario.CommitBeforeProcessing && e.memberIndex != noOwner {
			s.position = max(s.position, s.committedOffset)
		}
	case journal.CommitFailed:
		if s.ownerMemberIndex == e.memberIndex && a.isExactlyOnce(b) {
			// Discard the uncommitted records, because the consumer reads them again after the failed commit.
			s.uncommittedEntries = s.uncommittedEntries[:0]
			s.needsPosition = true
		}
	}
}

// recordGeneration records that a consumer took part in a group generation; 0 means no generation.
// Generations without members, such as the one after the last member leaves, are never recorded and
// do not count as completed rebalances.
func (g *groupLedger) recordGeneration(at scenarioTime, generation int32) {
	switch {
	case at < 0:
		g.initialGeneration = max(g.initialGeneration, generation)
	case generation > g.initialGeneration:
		g.generationsAfterStart[generation] = true
	}
}

// releasePartition ends a consumer's ownership of a partition, if it is the current owner.
func (g *groupLedger) releasePartition(partitionIndex, memberIndex int, at scenarioTime) {
	if s := &g.partitionStates[partitionIndex]; s.ownerMemberIndex == memberIndex {
		s.ownerMemberIndex = noOwner
		s.markStopped(at)
	}
}

// markStopped records that the partition is not being consumed from the given time on.
func (s *partitionConsumptionState) markStopped(at scenarioTime) {
	if !s.isConsumptionStopped {
		s.isConsumptionStopped = true
		s.stoppedAt = at
	}
}

// completePoll counts the processed records of one poll. If the consumer died during the poll,
// these are only some of the polled records. It then advances the position in each partition to the
// first unprocessed record. Like the batch model, it handles a whole poll at a time, in log order.
func (a *runAnalyzer) completePoll(b *groupLedger, memberIndex int, p *pollResult) {
	slices.SortStableFunc(p.processedEntries, func(x, y *journal.Entry) int {
		return cmp.Or(cmp.Compare(b.indexByPartition[partitionOf(x)], b.indexByPartition[partitionOf(y)]),
			cmp.Compare(x.Offset, y.Offset))
	})
	for _, e := range p.processedEntries {
		if partitionIndex, subscribed := b.indexByPartition[partitionOf(e)]; subscribed && a.isExactlyOnce(b) {
			b.partitionStates[partitionIndex].uncommittedEntries = append(
				b.partitionStates[partitionIndex].uncommittedEntries, e,
			)
		} else {
			a.countProcessed(b, e, a.unixToScenarioTime(e.AtUnixNanos))
		}
	}
	for _, r := range p.offsetRanges {
		partitionIndex, subscribed := b.indexByPartition[r.partition]
		if !subscribed || b.partitionStates[partitionIndex].ownerMemberIndex != memberIndex {
			continue
		}
		b.partitionStates[partitionIndex].position = max(b.partitionStates[partitionIndex].position,
			a.firstUnprocessedOffset(p, r))
	}
}

// firstUnprocessedOffset returns the offset at which the processed records of a polled range end. The
// poll's entries must be sorted.
func (a *runAnalyzer) firstUnprocessedOffset(p *pollResult, r polledRange) int64 {
	next := r.firstOffset
	log := &a.partitionLedgerOf(r.partition).log
	isCompacted := a.spec.Topics[r.partition.Topic].Config.IsCompacted()
	for _, e := range p.processedEntries {
		if partitionOf(e) == r.partition &&
			(e.Offset == next || (isCompacted && log.isCompactedRange(next, e.Offset))) {
			next = log.skipTransactionMarkers(e.Offset + 1)
		}
	}
	return next
}

// countProcessed counts a record as processed by a group's application at the given time. It also
// detects duplicate and out-of-order deliveries.
func (a *runAnalyzer) countProcessed(b *groupLedger, e *journal.Entry, at scenarioTime) {
	position := logPosition{partitionOf(e), e.Offset}
	r := a.recordAtPosition(e.RecordID, position)
	partitionIndex, subscribed := b.indexByPartition[partitionOf(e)]
	if r == nil || !subscribed {
		return
	}
	if r.offset == unknownOffsetOrPartition {
		r.offset = e.Offset
	}
	if r.partition == unknownOffsetOrPartition {
		r.partition = e.Partition
	}
	// A copy is as old as its own send.
	read := &b.consumptionByTopic[b.primaryTopic(int(e.TopicIndex))]
	sentAt := r.scheduledAt
	r = a.originalOf(e.RecordID)
	if a.hasRoutes(r) {
		a.lineage.addRead(r, b.groupIndex, position, at)
		a.passCopiesInStandby(b, r)
	}
	if r.processedByGroupMask&b.groupMaskBit != 0 {
		read.duplicateCount++
		return
	}
	r.processedByGroupMask |= b.groupMaskBit
	r.deliveredAt = at
	if sentAt >= a.warmupEnd {
		read.deliveryLatency.Add(max(0, int64(at-sentAt)), 1)
		a.serviceHistory.recordRequestToProcessingTime(e.RecordID, at)
	}
	key := orderingKey{partitionIndex, e.RecordID.ProducerIndex, e.RecordID.InstanceIndex}
	if last, found := b.lastSequenceByKey[key]; found && e.RecordID.SequenceNumber < last {
		read.outOfOrderCount++
		return
	}
	b.lastSequenceByKey[key] = e.RecordID.SequenceNumber
}

// hasSkipped reports whether the group will never process the unprocessed record at an offset.
func (g *groupLedger) hasSkipped(at Partition, offset int64) bool {
	if g.share != nil {
		return g.isArchived(at, offset)
	}
	return g.finalPosition(at) > offset
}

// finalPosition returns the offset that the group would process next in a partition at the end of
// the run. That is the position of the assigned consumer, or the committed offset if the partition
// is unassigned.
func (g *groupLedger) finalPosition(at Partition) int64 {
	s := &g.partitionStates[g.indexByPartition[at]]
	if s.ownerMemberIndex != noOwner {
		return s.position
	}
	committed, found := g.finalCommittedOffsets[at]
	if !found {
		committed = s.committedOffset
	}
	return max(committed, 0)
}

// markResumed ends a partition's consumption pause, because its owner is reading it.
func (g *groupLedger) markResumed(s *partitionConsumptionState, at scenarioTime) {
	if !s.isConsumptionStopped {
		return
	}
	s.isConsumptionStopped = false
	if s.stoppedAt >= 0 {
		g.hasConsumptionPause = true
		g.longestConsumptionPause = max(g.longestConsumptionPause, at-s.stoppedAt)
	}
}

// resumeIfNothingToRead ends a pause at the partition's assignment, if a high watermark that was certainly read after it
// shows no record for the new owner. No client reports an empty fetch.
func (g *groupLedger) resumeIfNothingToRead(s *partitionConsumptionState, sample *watermarkSample) {
	hasNewOwner := s.ownerMemberIndex != noOwner && s.assignedAt >= s.stoppedAt
	if hasNewOwner && sample.at-s.assignedAt > maxLagSampleAge && sample.highWatermark <= s.position {
		g.markResumed(s, s.assignedAt)
	}
}
