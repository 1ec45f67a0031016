package ledger

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// advanceGroup applies a consumer group's events up to now. Events before time 0 describe the
// initial formation of the group.
func (a *runAnalyzer) advanceGroup(b *groupLedger, now runTime) {
	for ; b.nextEvent < len(b.events) && b.events[b.nextEvent].at <= now; b.nextEvent++ {
		e := &b.events[b.nextEvent]
		switch e.kind {
		case eventJournalEntry:
			a.applyJournalEntry(b, e)
		case eventPollDone:
			a.completePoll(b, e.memberIndex, e.poll)
		case eventMemberExit:
			for partitionIndex := range b.partitionStates {
				b.releasePartition(partitionIndex, e.memberIndex, e.at)
			}
		case eventMemberPause:
			for partitionIndex := range b.partitionStates {
				if s := &b.partitionStates[partitionIndex]; s.owner == e.memberIndex {
					s.markStopped(e.at)
				}
			}
		}
	}
}

// applyJournalEntry updates the group's state from one entry of a consumer's journal.
func (a *runAnalyzer) applyJournalEntry(b *groupLedger, e *groupEvent) {
	b.recordGeneration(e.at, e.entry.Generation)
	partitionIndex, subscribed := b.partitionIndex[partitionOf(e.entry)]
	if !subscribed {
		return
	}
	s := &b.partitionStates[partitionIndex]
	switch e.entry.Kind { //nolint:exhaustive // the others change nothing of a share
	case journal.Assigned:
		s.owner, s.needsPosition = e.memberIndex, true
		s.position = max(s.committed, a.partition(b.partitions[partitionIndex]).log.start)
	case journal.Revoked, journal.PartitionLost:
		b.releasePartition(partitionIndex, e.memberIndex, e.at)
	case journal.Polled:
		if s.owner != e.memberIndex {
			return
		}
		if s.needsPosition {
			a.countCommittedRecords(b, s, e.entry.Offset, e.at)
			s.uncommitted = s.uncommitted[:0]
			s.needsPosition, s.position = false, e.entry.Offset
		}
		if e.entry.Count > 0 {
			b.markResumed(s, e.at)
		}
	case journal.FirstFetched:
		if s.owner == e.memberIndex {
			b.markResumed(s, e.at)
		}
	case journal.OffsetReset:
		if s.owner == e.memberIndex {
			s.needsPosition, s.position = false, e.entry.Offset
		}
	case journal.Committed:
		s.committed = e.entry.Offset
		a.countCommittedRecords(b, s, s.committed, e.at)
		if a.spec.Groups[b.index].Commit != scenario.CommitBeforeProcessing { // the commit may lie beyond transaction markers
			s.position = max(s.position, s.committed)
		}
	case journal.CommitFailed:
		if s.owner == e.memberIndex && a.isExactlyOnce(b) {
			s.uncommitted, s.needsPosition = s.uncommitted[:0], true // everything after the last commit is consumed again
		}
	}
}

// recordGeneration records that a consumer took part in a group generation; 0 means no generation.
// Generations without members, such as the one after the last member leaves, are never recorded and
// do not count as completed rebalances.
func (b *groupLedger) recordGeneration(at runTime, generation int32) {
	switch {
	case at < 0:
		b.initialGeneration = max(b.initialGeneration, generation)
	case generation > b.initialGeneration:
		b.newGenerations[generation] = true
	}
}

// releasePartition ends a consumer's ownership of a partition, if it is the current owner.
func (b *groupLedger) releasePartition(partitionIndex, memberIndex int, at runTime) {
	if s := &b.partitionStates[partitionIndex]; s.owner == memberIndex {
		s.owner = noOwner
		s.markStopped(at)
	}
}

// markStopped records that the partition is not being consumed from the given time on.
func (s *partitionState) markStopped(at runTime) {
	if !s.stopped {
		s.stopped, s.stoppedAt = true, at
	}
}

// completePoll counts the records of a poll that were processed before the poll finished or its
// consumer died, and advances each position to the first unprocessed record. Like the batch model,
// it handles a whole poll at a time, in log order.
func (a *runAnalyzer) completePoll(b *groupLedger, memberIndex int, p *pollResult) {
	slices.SortStableFunc(p.processed, func(x, y *journal.Entry) int {
		return cmp.Or(cmp.Compare(b.partitionIndex[partitionOf(x)], b.partitionIndex[partitionOf(y)]), cmp.Compare(x.Offset, y.Offset))
	})
	for _, e := range p.processed {
		if partitionIndex, subscribed := b.partitionIndex[partitionOf(e)]; subscribed && a.isExactlyOnce(b) {
			b.partitionStates[partitionIndex].uncommitted = append(b.partitionStates[partitionIndex].uncommitted, e)
		} else {
			a.countProcessed(b, e, a.unixToRunTime(e.At))
		}
	}
	for _, r := range p.ranges {
		partitionIndex, subscribed := b.partitionIndex[r.partition]
		if !subscribed || b.partitionStates[partitionIndex].owner != memberIndex {
			continue
		}
		next, log := r.firstOffset, &a.partition(r.partition).log
		for _, e := range p.processed {
			if partitionOf(e) == r.partition && e.Offset == next {
				next = log.skipMarkers(next + 1)
			}
		}
		b.partitionStates[partitionIndex].position = max(b.partitionStates[partitionIndex].position, next)
	}
}

// countProcessed counts a record as processed by a group's application at the given time. It also
// detects duplicate and out-of-order deliveries.
func (a *runAnalyzer) countProcessed(b *groupLedger, e *journal.Entry, at runTime) {
	r := a.recordByID(e.ID)
	partitionIndex, subscribed := b.partitionIndex[partitionOf(e)]
	if r == nil || !subscribed {
		return
	}
	if r.offset == unknownIndex {
		r.offset = e.Offset
	}
	if r.partition == unknownIndex {
		r.partition = e.Partition
	}
	read := &b.topicReads[e.Topic]
	if r.processedMask&b.groupBit != 0 {
		read.duplicated++
		return
	}
	r.processedMask |= b.groupBit
	r.deliveredAt = at
	if r.scheduledAt >= a.warmupEnd {
		read.deliveryLatency.Add(max(0, int64(at-r.scheduledAt)), 1)
		a.services.recordViewAge(e.ID, at)
	}
	key := orderingKey{partitionIndex, e.ID.Producer, e.ID.Instance}
	if last, found := b.lastSequence[key]; found && e.ID.Sequence < last {
		read.outOfOrder++
		return
	}
	b.lastSequence[key] = e.ID.Sequence
}

// finalPosition returns the offset that the group would process next in a partition at the end of
// the run. That is the owner's position, or the committed offset if there is no owner.
func (b *groupLedger) finalPosition(at Partition) int64 {
	s := &b.partitionStates[b.partitionIndex[at]]
	if s.owner != noOwner {
		return s.position
	}
	committed, found := b.committed[at]
	if !found {
		committed = s.committed
	}
	return max(committed, 0)
}

// markResumed ends a partition's consumption pause, because its owner has received records from it.
func (b *groupLedger) markResumed(s *partitionState, at runTime) {
	if !s.stopped {
		return
	}
	s.stopped = false
	if s.stoppedAt >= 0 {
		b.hasPaused = true
		b.longestPause = max(b.longestPause, at-s.stoppedAt)
	}
}
