package batch

import (
	"iter"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/cleaner"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// compactionState holds what a run needs only if a topic is compacted.
//
// Compaction preserves offsets, so a compacted batch stays in the log. Its entry refers to a remnant,
// which followers and consumers receive with it.
type compactionState struct {
	keyByRecord    []int32
	remnants       []remnant // indexed by remnantID; never modified
	cleaners       []logCleaner
	countsByTopic  []tally.Compaction
	expiredEntries []logEntry // compacted batches that retention has deleted from a leader
	hasRunEnded    bool
	offsetMap      map[int32]kafka.Offset // scratch space: the latest offset of each key
}

// A remnant is what compaction has left of a batch.
type remnant struct {
	bytes     int64
	isRemoved []bool // by position in the batch
}

type remnantID int32

const (
	wholeBatch remnantID = iota
	emptyBatch
)

// batchHeaderBytes is DefaultRecordBatch.RECORD_BATCH_OVERHEAD.
const batchHeaderBytes = 61

func newCompactionState(topics, brokers int) *compactionState {
	return &compactionState{
		remnants:      make([]remnant, emptyBatch+1),
		cleaners:      make([]logCleaner, brokers),
		countsByTopic: make([]tally.Compaction, topics),
		offsetMap:     map[int32]kafka.Offset{},
	}
}

// entryBytes returns the size of a batch in a log.
func (c *cluster) entryBytes(e *logEntry) int64 {
	if e.remnant == wholeBatch {
		return int64(c.batches[e.batch].bytes)
	}
	return c.compaction.remnants[e.remnant].bytes
}

// isRemoved reports whether compaction has removed the record at an offset of a batch.
func (c *cluster) isRemoved(e *logEntry, offset kafka.Offset) bool {
	return e.remnant != wholeBatch &&
		(e.remnant == emptyBatch || c.compaction.remnants[e.remnant].isRemoved[offset-e.baseOffset])
}

// recordsOfEntry iterates over the offsets and records of a batch, including the removed ones.
func (c *cluster) recordsOfEntry(e *logEntry) iter.Seq2[kafka.Offset, recordID] {
	return func(yield func(kafka.Offset, recordID) bool) {
		b := &c.batches[e.batch]
		for i, r := int32(0),
			b.firstRecord; i < b.recordCount && r >= 0 && yield(e.baseOffset+kafka.Offset(i), r); i++ {
			r = c.records[r].nextInBatch
		}
	}
}

// cleaningState is the cleaner's view of one log.
type cleaningState struct {
	checkpoint    kafka.Offset // first dirty offset
	dirtySegments []closedSegment
	activeBytes   int64 // bytes after the last closed segment, without prior data
	prior         priorData
	recordBytes   float64
	pass          *cleaningPass // the pass in progress, or nil
}

// A closedSegment is a segment that has rolled, or the part of it after the checkpoint.
type closedSegment struct {
	endOffset      kafka.Offset
	bytes          int64
	oldest, newest sim.Time
}

// priorData holds the bytes that a full log has from before the run. They count in the cleaner's
// decisions and work, but have no records.
type priorData struct {
	live, clean, dirty float64
	uncleanable        float64 // becomes dirty together with the first segment that the run closes
	seconds            float64 // age of the oldest dirty record when the load starts
	bytesPerSecond     float64
	bytesPerPass       float64 // dirty bytes whose keys fill the offset map
}

func (p *priorData) bytes() float64 { return p.clean + p.dirty + p.uncleanable }

// applyRetention deletes the oldest prior bytes of a log that also holds newBytes from the run.
// Retention deletes whole segments, which leaves half a segment more on average.
func (p *priorData) applyRetention(c *scenario.TopicConfig, elapsed time.Duration, newBytes float64) {
	segment := min(float64(c.SegmentBytes), p.bytesPerSecond*c.MaxSegmentTime().Seconds())
	room := max(0, segment/2+
		min(float64(c.RetentionBytes)-newBytes, p.bytesPerSecond*(c.RetentionTime.Seconds()-elapsed.Seconds())))
	for _, section := range []*float64{&p.uncleanable, &p.dirty, &p.clean} {
		*section = min(*section, room)
		room -= *section
	}
}

// noteSegmentRoll adds the active segment of a cleaned log to its dirty segments.
func (s *servers) noteSegmentRoll(log *replicaLog) {
	c := log.cleaning
	segment := closedSegment{endOffset: log.endOffset, bytes: c.activeBytes, oldest: log.activeSegmentStartTime}
	if n := len(log.entries); n > 0 {
		segment.newest = s.cluster.batches[log.entries[n-1].batch].maxTimestamp
	}
	c.dirtySegments = append(c.dirtySegments, segment)
	c.activeBytes = 0
}

// onTruncated aborts the pass over a log that now ends at the given offset, and reopens the segment
// that contains it (LogManager.truncateTo).
func (c *cleaningState) onTruncated(end kafka.Offset, removedBytes int64) {
	if c == nil {
		return
	}
	for n := len(c.dirtySegments) - 1; n >= 0 && c.dirtySegments[n].endOffset > end; n-- {
		c.activeBytes += c.dirtySegments[n].bytes
		c.dirtySegments = c.dirtySegments[:n]
	}
	c.checkpoint = min(c.checkpoint, end)
	c.activeBytes = max(0, c.activeBytes-removedBytes)
	c.pass = nil
}

// cleanableSections returns the sections of a log and the offset at which the dirty one ends
// (LogCleanerManager.cleanableOffsets).
func (s *servers) cleanableSections(now sim.Time, rep *replica) (x cleaner.Sections, end kafka.Offset) {
	log := &rep.log
	c := rep.log.cleaning
	if log.startOffset > c.checkpoint { // Retention has deleted dirty records.
		c.checkpoint = log.startOffset
		c.activeBytes = min(c.activeBytes, log.sizeBytes)
		c.dirtySegments = slices.DeleteFunc(c.dirtySegments, func(d closedSegment) bool {
			return d.endOffset <= log.startOffset
		})
	}
	stable := s.cluster.transactions.lastStableOffset(rep.partition, rep.highWatermark)
	minLag := s.configOf(rep).Compaction.MinLag
	clean := log.sizeBytes - c.activeBytes
	isCleanable := true
	end = c.checkpoint
	for _, d := range c.dirtySegments {
		clean -= d.bytes
		isCleanable = isCleanable && d.endOffset <= stable && now.Sub(d.newest) >= minLag
		if isCleanable {
			end = d.endOffset
			x.DirtyBytes += float64(d.bytes)
			x.DirtySeconds = max(x.DirtySeconds, now.Sub(d.oldest).Seconds())
			c.prior.dirty += c.prior.uncleanable
			c.prior.uncleanable = 0
		}
	}
	x.CleanBytes = float64(max(0, clean)) + c.prior.clean
	if c.prior.dirty > 0 {
		x.DirtyBytes += c.prior.dirty
		x.DirtySeconds = c.prior.seconds + now.Sub(sim.Time(prologueDuration)).Seconds()
	}
	return x, end
}

// A cleaningPass is a pass in progress. Its changes take effect together when it finishes.
type cleaningPass struct {
	cleaner.Pass
	replica                *replica
	endOffset              kafka.Offset
	changes                []logEntry
	indexedBytes           int64   // DirtyBytes without prior data
	priorDirty, priorClean float64 // prior bytes that the pass indexes, and that remain after it
	diskReadBytes          float64
	chunkCount, chunksDone int
}

func (p *cleaningPass) isAborted() bool { return p.replica.log.cleaning.pass != p }

// planPass determines which records a pass removes and what it costs.
func (s *servers) planPass(now sim.Time, rep *replica) *cleaningPass {
	log := &rep.log
	c := rep.log.cleaning
	b := int(rep.broker)
	sections, end := s.cleanableSections(now, rep)
	p := &cleaningPass{replica: rep, priorDirty: min(c.prior.dirty, c.prior.bytesPerPass)}
	if p.priorDirty < c.prior.dirty { // The prior data alone fills the offset map.
		end = c.checkpoint
	}
	p.endOffset, p.indexedBytes = s.buildOffsetMap(rep.broker, log, end)
	p.Pass = cleaner.Pass{
		CleanBytes: sections.CleanBytes, DirtyBytes: float64(p.indexedBytes) + p.priorDirty, RecordBytes: c.recordBytes,
	}
	evicted := 0.0
	prior := c.prior.clean + p.priorDirty
	if prior*float64(len(s.cluster.replicasByBroker[b])) > float64(s.net.machines.PageCacheSize(b)) {
		evicted = prior
	}
	for i := 0; i < len(log.entries) && log.entries[i].baseOffset < p.endOffset; i++ {
		e := log.entries[i]
		if e.remnant == emptyBatch {
			continue
		}
		if !s.net.machines.IsInPageCache(b, e.diskBytePosition) {
			evicted += float64(s.cluster.entryBytes(&e))
		}
		if id := s.cluster.filterBatch(&e, log.offsetAfter(int64(i)) == p.endOffset); id != e.remnant {
			e.remnant = id
			p.changes = append(p.changes, e)
		}
		p.WrittenBytes += float64(s.cluster.entryBytes(&e))
	}
	p.priorClean = min(c.prior.clean+p.priorDirty, max(0, c.prior.live-p.WrittenBytes))
	p.WrittenBytes += p.priorClean
	p.diskReadBytes = p.DiskReadBytes(evicted, float64(s.net.machines.PageCacheSize(b)))
	p.chunkCount = 1 + int(p.ReadBytes()/cleanerChunkBytes)
	c.pass = p
	return p
}

// buildOffsetMap indexes the dirty batches below limit until the map is full, and returns the offset
// that it reached and their size. Aborted records do not supersede others (Cleaner.buildOffsetMap).
func (s *servers) buildOffsetMap(b nodeID, log *replicaLog, limit kafka.Offset) (end kafka.Offset, bytes int64) {
	state := s.cluster.compaction
	maxKeys := cleaner.MaxKeysPerPass(&s.topology.clusterOf(b).Config.Cleaner)
	clear(state.offsetMap)
	end = log.cleaning.checkpoint
	for at := log.positionOf(end, 0); end < limit && len(state.offsetMap) < maxKeys; at++ {
		e := log.entryAt(at)
		for offset, r := range s.cluster.recordsOfEntry(e) {
			if !s.cluster.batches[e.batch].aborted && !s.cluster.isRemoved(e, offset) {
				state.offsetMap[state.keyByRecord[r]] = offset
			}
		}
		end = log.offsetAfter(at)
		bytes += s.cluster.entryBytes(e)
	}
	return end, bytes
}

// filterBatch returns what remains of a batch under the current offset map. The last batch of a pass
// keeps its header even if it is empty (Cleaner.cleanInto).
func (c *cluster) filterBatch(e *logEntry, isLast bool) remnantID {
	state := c.compaction
	b := &c.batches[e.batch]
	isRemoved := make([]bool, b.recordCount)
	kept := int64(0)
	hasChanged := false
	for offset, r := range c.recordsOfEntry(e) {
		wasRemoved := c.isRemoved(e, offset)
		if wasRemoved || b.aborted || state.offsetMap[state.keyByRecord[r]] > offset {
			isRemoved[offset-e.baseOffset] = true
			hasChanged = hasChanged || !wasRemoved
		} else {
			kept++
		}
	}
	switch {
	case kept == 0 && !isLast:
		return emptyBatch
	case !hasChanged:
		return e.remnant
	}
	header := min(batchHeaderBytes, int64(b.bytes))
	state.remnants = append(state.remnants, remnant{
		header + (int64(b.bytes)-header)*kept/int64(b.recordCount), isRemoved,
	})
	return remnantID(len(state.remnants) - 1)
}

// finishPass swaps in the cleaned segments. The old ones stay on disk for file.delete.delay.ms.
func (s *servers) finishPass(now sim.Time, p *cleaningPass) {
	log := &p.replica.log
	c := p.replica.log.cleaning
	position := int64(0)
	for i := range p.changes {
		if change := &p.changes[i]; change.baseOffset >= log.startOffset {
			position = log.positionOf(change.baseOffset, position+1)
			e := log.entryAt(position)
			log.sizeBytes += s.cluster.entryBytes(change) - s.cluster.entryBytes(e)
			e.remnant = change.remnant
		}
	}
	for len(c.dirtySegments) > 0 && c.dirtySegments[0].endOffset <= p.endOffset {
		p.indexedBytes -= c.dirtySegments[0].bytes
		c.dirtySegments = c.dirtySegments[1:]
	}
	if len(c.dirtySegments) > 0 {
		c.dirtySegments[0].bytes = max(0, c.dirtySegments[0].bytes-max(0, p.indexedBytes))
	}
	c.checkpoint = max(c.checkpoint, p.endOffset)
	c.pass = nil
	indexed := min(p.priorDirty, c.prior.dirty) // Retention may have deleted prior data during the pass.
	c.prior.clean = min(p.priorClean, c.prior.clean+indexed)
	c.prior.dirty -= indexed
	log.deletedFiles.obsoleteBytes += int64(p.CleanBytes + p.DirtyBytes)
	log.deletedFiles.scheduleObsoleteFileRemoval(now, s.configOf(p.replica).FileDeleteDelay,
		int64(s.net.processes[p.replica.broker].incarnation))
}
