package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// A logEntry is one batch in a replica's log.
type logEntry struct {
	baseOffset       kafka.Offset
	leaderEpoch      kafka.LeaderEpoch
	batch            batchID
	diskBytePosition int64     // total bytes that the broker had appended to all its logs, including this batch
	remnant          remnantID // what compaction has left of the batch
}

// A replicaLog is the log of one partition replica. The position of an entry is its index, which changes when
// older batches are deleted, merged or unpacked. A position that is kept between events is therefore only a hint.
type replicaLog struct {
	entries          []logEntry
	startOffset      kafka.Offset // log start offset
	endOffset        kafka.Offset // log end offset
	leaderEpochCache replication.EpochCache
	sizeBytes        int64 // current size of the log
	// flushedOffset is the offset below which the broker has explicitly synced the log, regardless
	// of the kernel's write-back (LocalLog.recoveryPoint, to the extent that flushes advance it).
	flushedOffset        kafka.Offset
	flushedAt            sim.Time // time of the last flush, or when the log was loaded
	rolledAt             sim.Time // when the active segment became writable
	lastDiskReadPosition int64    // diskBytePosition of the last batch that was read from disk
	// size of the active segment; underestimated after a truncation into an older segment
	activeSegmentBytes     int64
	activeSegmentStartTime sim.Time // timestamp of the first batch in the active segment

	deletedFiles deletedFiles // segment files that were removed from the log but still occupy the disk
	tiers        logTiers
	cleaning     *cleaningState // nil unless the log is compacted
}

// endPosition returns the position at which the next batch will be appended.
func (l *replicaLog) endPosition() int64 { return int64(len(l.entries)) }

// entryAt returns the entry at a position, which must be within the log.
func (l *replicaLog) entryAt(position int64) *logEntry { return &l.entries[position] }

// offsetAfter returns the offset that follows the batch at a position.
func (l *replicaLog) offsetAfter(position int64) kafka.Offset {
	if i := position + 1; i < int64(len(l.entries)) {
		return l.entries[i].baseOffset
	}
	return l.endOffset
}

// append adds a batch of count records to the end of the log.
func (l *replicaLog) append(epoch kafka.LeaderEpoch, id batchID, count int32, bytes, disk int64) {
	l.leaderEpochCache.Assign(epoch, l.endOffset)
	e := appendZero(&l.entries)
	e.baseOffset = l.endOffset
	e.leaderEpoch = epoch
	e.batch = id
	e.diskBytePosition = disk
	e.remnant = wholeBatch
	l.endOffset += kafka.Offset(count)
	l.sizeBytes += bytes
	l.activeSegmentBytes += bytes
	if l.cleaning != nil {
		l.cleaning.activeBytes += bytes
	}
}

// subtractBytes reduces the log's size by the bytes of truncated batches.
func (l *replicaLog) subtractBytes(bytes int64) {
	l.sizeBytes -= bytes
	l.activeSegmentBytes = max(0, l.activeSegmentBytes-bytes)
	l.tiers.truncate(l.endOffset, l.sizeBytes)
	l.cleaning.onTruncated(l.endOffset, bytes)
}

// positionOf returns the position of the batch that contains offset, which must be between the log
// start and end offsets. For the log end offset it returns endPosition. hint is a likely position,
// which is checked first.
func (l *replicaLog) positionOf(offset kafka.Offset, hint int64) int64 {
	if offset >= l.endOffset {
		return l.endPosition()
	}
	if hint >= 0 && hint < l.endPosition() && l.entryAt(hint).baseOffset <= offset && offset < l.offsetAfter(hint) {
		return hint
	}
	low, high := max(0, len(l.entries)-1), len(l.entries)
	// Search backward from the end of the log in growing steps, because most lookups are near the end.
	for back := 4; low > 0 && l.entries[low].baseOffset > offset; back *= 4 {
		low, high = max(0, low-back), low
	}
	for low < high {
		mid := int(uint(low+high) >> 1)
		if l.entries[mid].baseOffset <= offset {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return int64(low) - 1
}

// lastEpoch returns the latest leader epoch in the log's epoch cache.
func (l *replicaLog) lastEpoch() kafka.LeaderEpoch { return l.leaderEpochCache.Latest() }

// isMoreRecentThan reports whether the log's last batch has a higher leader epoch than that of
// other, or the same epoch and a higher end offset.
func (l *replicaLog) isMoreRecentThan(other *replicaLog) bool {
	if a, b := l.lastBatchEpoch(), other.lastBatchEpoch(); a != b {
		return a > b
	}
	return l.endOffset > other.endOffset
}

// lastBatchEpoch returns the leader epoch of the last batch, or NoEpoch if the log is empty. Unlike
// lastEpoch, it ignores the epoch of a leader that has appended nothing.
func (l *replicaLog) lastBatchEpoch() kafka.LeaderEpoch {
	if n := len(l.entries); n > 0 {
		return l.entries[n-1].leaderEpoch
	}
	return replication.NoEpoch
}

// truncate removes the batches at or above the given offset and returns their entries, which are
// valid until the next append (UnifiedLog.truncateTo). The caller must subtract their bytes from
// the log size. An offset below the log start leaves an empty log that starts at that offset.
func (l *replicaLog) truncate(to kafka.Offset) []logEntry {
	if to >= l.endOffset {
		// Truncate the epoch cache anyway, because a leader that appended nothing may have left an
		// entry at the log end offset.
		l.leaderEpochCache.TruncateFromEnd(l.endOffset)
		return nil
	}
	if to < l.startOffset {
		removed := l.entries
		l.entries = l.entries[:0]
		l.startOffset = to
		l.endOffset = to
		l.flushedOffset = to
		l.leaderEpochCache.Entries = l.leaderEpochCache.Entries[:0]
		return removed
	}
	keep := l.positionOf(to, 0)
	removed := l.entries[keep:]
	l.entries = l.entries[:keep]
	l.endOffset = removed[0].baseOffset
	l.flushedOffset = min(l.flushedOffset, l.endOffset)
	l.leaderEpochCache.TruncateFromEnd(l.endOffset)
	return removed
}

// removeOldestBatches removes the oldest n batches, whose total size is bytes.
func (l *replicaLog) removeOldestBatches(n int, bytes int64) {
	l.entries = l.entries[n:]
	l.sizeBytes -= bytes
	if len(l.entries) > 0 {
		l.startOffset = l.entries[0].baseOffset
	} else {
		l.startOffset = l.endOffset
		l.activeSegmentBytes = 0
	}
	l.flushedOffset = max(l.flushedOffset, l.startOffset)
	l.leaderEpochCache.TruncateFromStart(l.startOffset)
}

// reset empties the log and restarts it at the given offset (UnifiedLog.truncateFullyAndStartAt).
func (l *replicaLog) reset(offset kafka.Offset) {
	if c := l.cleaning; c != nil {
		*c = cleaningState{checkpoint: offset, prior: c.prior, recordBytes: c.recordBytes}
	}
	l.entries = l.entries[:0]
	l.startOffset = offset
	l.endOffset = offset
	l.flushedOffset = offset
	l.leaderEpochCache.Entries = l.leaderEpochCache.Entries[:0]
	l.sizeBytes = 0
	l.activeSegmentBytes = 0
	l.deletedFiles.obsoleteBytes = 0
	l.tiers = logTiers{}
}
