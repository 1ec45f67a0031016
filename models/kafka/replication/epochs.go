package replication

import (
	"github.com/kafkasim/kafkasim/models/kafka"
)

// NoEpoch is an undefined leader epoch. It is -1 in the Kafka protocol.
const NoEpoch kafka.LeaderEpoch = -1

// An EpochEntry records the offset at which a leader epoch began in one log.
type EpochEntry struct {
	Epoch       kafka.LeaderEpoch
	StartOffset kafka.Offset
}

// An EpochCache holds a log's leader epochs. Both epochs and offsets are strictly increasing
// (storage/.../epoch/LeaderEpochFileCache.java).
type EpochCache struct {
	Entries []EpochEntry
}

// Assign records that epoch begins at offset start, because a batch of that epoch was appended
// there or its leader took over at that log end. An epoch keeps its first start offset. Conflicting
// entries are removed, so the epoch of a leader that appended nothing disappears
// (LeaderEpochFileCache.assign, maybeTruncateNonMonotonicEntries).
func (c *EpochCache) Assign(epoch kafka.LeaderEpoch, start kafka.Offset) {
	n := len(c.Entries)
	if n > 0 && c.Entries[n-1].Epoch == epoch && c.Entries[n-1].StartOffset <= start {
		return
	}
	for n > 0 && (c.Entries[n-1].Epoch >= epoch || c.Entries[n-1].StartOffset >= start) {
		n--
	}
	c.Entries = append(c.Entries[:n], EpochEntry{epoch, start})
}

// Latest returns the newest epoch, whether or not it has any batches yet, or NoEpoch if the cache
// is empty.
func (c *EpochCache) Latest() kafka.LeaderEpoch {
	if len(c.Entries) == 0 {
		return NoEpoch
	}
	return c.Entries[len(c.Entries)-1].Epoch
}

// EndOffset returns the largest known epoch that is at most requested, and its end offset in a log
// that ends at logEnd (LeaderEpochFileCache.endOffsetFor). If requested is below all known epochs,
// its batches have been deleted, and the result is requested and the start of the first known
// epoch. If it is above all known epochs or is NoEpoch, the result is NoEpoch and UnknownOffset.
func (c *EpochCache) EndOffset(requested kafka.LeaderEpoch, logEnd kafka.Offset) (kafka.LeaderEpoch, kafka.Offset) {
	n := len(c.Entries)
	if requested == NoEpoch || n == 0 || c.Entries[n-1].Epoch < requested {
		return NoEpoch, UnknownOffset
	}
	end := logEnd
	for i := n - 1; i >= 0; i-- {
		e := c.Entries[i]
		if e.Epoch <= requested {
			return e.Epoch, end
		}
		end = e.StartOffset
	}
	return requested, end
}

// TruncateFromEnd drops epochs that begin at or after the new log end
// (LeaderEpochFileCache.truncateFromEnd).
func (c *EpochCache) TruncateFromEnd(logEnd kafka.Offset) {
	n := len(c.Entries)
	for n > 0 && c.Entries[n-1].StartOffset >= logEnd {
		n--
	}
	c.Entries = c.Entries[:n]
}

// TruncateFromStart drops the epochs that end at or before the new log start, and moves the start
// of the epoch that contains it up to logStart (LeaderEpochFileCache.truncateFromStart).
func (c *EpochCache) TruncateFromStart(logStart kafka.Offset) {
	dropped := 0
	for dropped < len(c.Entries) && c.Entries[dropped].StartOffset <= logStart {
		dropped++
	}
	if dropped == 0 {
		return
	}
	c.Entries[dropped-1].StartOffset = logStart
	c.Entries = append(c.Entries[:0], c.Entries[dropped-1:]...)
}

// A DivergingEpoch describes where a follower's log stops matching its leader's. It holds the
// leader's largest epoch that is at most the follower's last epoch, and the end offset of that
// epoch on the leader.
type DivergingEpoch struct {
	Epoch     kafka.LeaderEpoch
	EndOffset kafka.Offset
}

// FetchCheckResult is the result of a leader's validation of a fetch position.
type FetchCheckResult uint8

// Results of EpochCache.CheckFetch.
const (
	// FetchInRange means that the fetch can be served.
	FetchInRange FetchCheckResult = iota + 1
	// FetchDiverges means that the fetcher must first truncate its log according to the returned
	// DivergingEpoch.
	FetchDiverges
	// FetchOutOfRange means that the leader responds with OFFSET_OUT_OF_RANGE.
	FetchOutOfRange
)

// CheckFetch validates a fetch position against a leader's log with offsets [start, end)
// (Partition.readRecords, LocalLog.read). from is the fetch offset, and lastEpoch is the leader
// epoch of the fetcher's last batch. The logs diverge if lastEpoch ends before the fetch offset on
// the leader, or if the leader has only an older epoch. A lastEpoch of NoEpoch skips the divergence
// check.
func (c *EpochCache) CheckFetch(
	lastEpoch kafka.LeaderEpoch,
	from, start, end kafka.Offset,
) (FetchCheckResult, DivergingEpoch) {
	if lastEpoch != NoEpoch {
		epoch, epochEnd := c.EndOffset(lastEpoch, end)
		switch {
		case epoch == NoEpoch || from < start:
			return FetchOutOfRange, DivergingEpoch{}
		case epoch < lastEpoch || epochEnd < from:
			return FetchDiverges, DivergingEpoch{epoch, epochEnd}
		}
	}
	if from < start || from > end {
		return FetchOutOfRange, DivergingEpoch{}
	}
	return FetchInRange, DivergingEpoch{}
}

// TruncationOffset returns the offset to which a follower whose log ends at logEnd truncates after
// a divergence (AbstractFetcherThread.getOffsetTruncationState). It is the smaller of the two logs'
// end offsets for the epoch. If the follower does not have that epoch, it truncates to the end of
// its largest older epoch and fetches again (KIP-279). The result may be below the follower's log
// start.
func (c *EpochCache) TruncationOffset(d DivergingEpoch, logEnd kafka.Offset) kafka.Offset {
	epoch, end := c.EndOffset(d.Epoch, logEnd)
	switch epoch {
	case NoEpoch: // The follower has no end offset for this epoch, so truncate to the leader's end offset for it.
		return min(d.EndOffset, logEnd)
	case d.Epoch:
		return min(end, d.EndOffset, logEnd)
	default:
		return min(end, logEnd)
	}
}
