package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// A recorded run merges and frees batches exactly like any other run. The event log keeps the original batches and
// ranges, so the recorder translates the IDs of the simulation. It splits an entry of Records whenever the simulation
// splits its range, and restores their order at the end.

// recordEntries maps the ranges of the simulation to the entries of the event log's Records.
type recordEntries struct {
	entryByRange  []int32              // by recordID, unless the range is in mergedEntries
	mergedEntries map[recordID][]int32 // of the ranges that result from merging
	nextPart      []int32              // by entry: the entry that was split off its end, or NoIndex
}

// logBatchAllocated notes that a batchID no longer refers to the batch that it may have referred to before.
func (h recorderHooks) logBatchAllocated(id batchID) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.forgetBatch(id)
	}
	if h.lossRecorder != nil {
		h.lossRecorder.resetHistory(id)
	}
}

// logBatchCreated logs a batch that a producer or a coordinator has created.
func (h recorderHooks) logBatchCreated(id batchID) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.addBatch(id)
	}
}

// logFinalBatchState logs the state of a batch that is about to be merged or freed.
func (h recorderHooks) logFinalBatchState(id batchID) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.updateBatch(id)
	}
	if h.lossRecorder != nil {
		h.lossRecorder.countBatch(id)
	}
}

// logRangesJoined notes that the records of a range are about to be added to another.
func (h recorderHooks) logRangesJoined(into, id recordID) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.joinEntries(into, id)
	}
}

// logRangeSplit notes that a range has been split after n records.
func (h recorderHooks) logRangeSplit(head, tail recordID, n int32) {
	if h.trafficRecorder != nil {
		h.trafficRecorder.splitEntries(head, tail, n)
	}
}

// logRangeFreed notes that a recordID is free.
func (h recorderHooks) logRangeFreed(id recordID) {
	if h.trafficRecorder != nil {
		delete(h.trafficRecorder.mergedEntries, id)
	}
}

func (r *eventLogRecorder) forgetBatch(id batchID) {
	*slotOf(&r.batchIndexes, id) = eventlog.NoIndex
}

func (r *eventLogRecorder) addBatch(id batchID) {
	r.batchIndexes[id] = int32(len(r.Batches))
	r.Batches = append(r.Batches, eventlog.Batch{})
}

// updateBatch copies the state of a batch to the event log. That of a merged batch applies to the batches
// from which its records came.
func (r *eventLogRecorder) updateBatch(id batchID) {
	c := &r.world.cluster
	b := &c.batches[id]
	index := int32(0)
	if b.mergedCount == 0 {
		r.Batches[r.batchIndexes[id]] = eventlog.Batch{
			FirstRecordID:         eventlog.NoIndex,
			RecordCount:           b.recordCount,
			Bytes:                 b.bytes,
			Producer:              int32(b.producer),
			Partition:             int32(b.partition),
			AppendCount:           int32(b.appendCount),
			OccurrencesInFinalLog: int32(b.occurrencesInFinalLog),
			Aborted:               b.aborted,
			TransactionTimedOut:   b.txnTimedOut,
			TransactionEpoch:      b.txnEpoch,
			ResendWay:             b.resendWay,
		}
	}
	for x := b.firstRecord; x >= 0; x = c.records[x].nextInBatch {
		for _, entry := range r.entriesOf(x) {
			record := &r.Records[entry]
			if b.mergedCount == 0 {
				record.Batch = r.batchIndexes[id]
				record.IndexInBatch = index
				index += record.Count
			}
			original := &r.Batches[record.Batch]
			if record.IndexInBatch == 0 {
				original.FirstRecordID = entry
				original.OccurrencesInFinalLog = int32(b.occurrencesInFinalLog)
			}
		}
	}
}

// entriesOf returns the entries of a range, in order. Only a range that results from merging has several.
func (r *eventLogRecorder) entriesOf(id recordID) []int32 {
	if entries, isMerged := r.mergedEntries[id]; isMerged {
		return entries
	}
	return r.entryByRange[id : id+1 : id+1]
}

func (r *eventLogRecorder) setEntries(id recordID, entries ...int32) {
	for int(id) >= len(r.entryByRange) {
		r.entryByRange = append(r.entryByRange, eventlog.NoIndex)
	}
	r.entryByRange[id] = entries[0]
	if len(entries) > 1 {
		r.mergedEntries[id] = entries
	} else {
		delete(r.mergedEntries, id)
	}
}

func (r *eventLogRecorder) addEntry(x eventlog.Record, nextPart int32) int32 {
	r.Records = append(r.Records, x)
	r.nextPart = append(r.nextPart, nextPart)
	return int32(len(r.Records) - 1)
}

//go:noinline
func (r *eventLogRecorder) addGeneratedRecords(id recordID, i producerID) {
	times := r.world.cluster.records[id].evenTimes
	r.setEntries(id, r.addEntry(eventlog.Record{Series: seriesOf(times), Producer: int32(i), Batch: eventlog.NoIndex},
		eventlog.NoIndex))
}

func seriesOf(t evenTimes) eventlog.Series {
	return eventlog.Series{At: timeSinceScenarioStart(t.first), LastAt: timeSinceScenarioStart(t.last), Count: t.count}
}

// splitSeries returns the first n records of a series, which must have more, and the others.
func splitSeries(s eventlog.Series, n int32) (head, tail eventlog.Series) {
	timeOf := func(at time.Duration) sim.Time { return sim.Time(prologueDuration).Add(at) }
	t := evenTimes{timeOf(s.At), timeOf(s.LastAt), s.Count}
	return seriesOf(t.head(n)), seriesOf(t.tail(n))
}

func (r *eventLogRecorder) joinEntries(into, id recordID) {
	r.setEntries(into, append(r.entriesOf(into), r.entriesOf(id)...)...)
}

func (r *eventLogRecorder) splitEntries(head, tail recordID, n int32) {
	entries := r.entriesOf(head)
	k := 0
	for ; n >= r.Records[entries[k]].Count; k++ {
		n -= r.Records[entries[k]].Count
	}
	first := slices.Clone(entries[:k])
	entry := entries[k]
	if n > 0 {
		rest := r.Records[entry]
		r.Records[entry].Series, rest.Series = splitSeries(rest.Series, n)
		rest.IndexInBatch += n
		part := r.addEntry(rest, r.nextPart[entry])
		r.nextPart[entry], entries[k], first = part, part, append(first, entry)
	}
	r.setEntries(tail, entries[k:]...)
	r.setEntries(head, first...)
}

// setOutcome records the final outcome of a range of records.
func (r *eventLogRecorder) setOutcome(id recordID, outcome eventlog.RecordOutcome, how way.Way) {
	for _, entry := range r.entriesOf(id) {
		r.Records[entry].Outcome = outcome
		r.Records[entry].Way = how
	}
}

// addProcessedRecords records that a consumer has processed a range of records.
func (r *eventLogRecorder) addProcessedRecords(times evenTimes, m *memberState, p *polledRecord, duplicate way.Way) {
	done := int32(0)
	x := eventlog.ProcessedRecord{
		Member:    int32(r.world.memberOf(m.node)),
		Partition: int32(r.world.cluster.batches[p.batch].partition),
		Way:       duplicate,
	}
	for _, entry := range r.entriesOf(p.record) {
		n := r.Records[entry].Count
		x.Series = seriesOf(times.tail(done).head(n))
		x.Record = entry
		x.Offset = int64(p.offset) + int64(done)
		done += n
		if r.reserveEventCapacity() {
			r.ProcessedRecords = append(r.ProcessedRecords, x)
		}
	}
}

// linkCopies gives each copy its source.
func (r *eventLogRecorder) linkCopies() {
	for id, link := range r.world.cluster.lineage.links {
		if link.source != noRecord && id < len(r.entryByRange) { // The recorder of a scene logs no records.
			x := &r.Records[r.entryByRange[id]]
			x.IsCopy = true
			x.SourceID = r.entryByRange[link.source]
		}
	}
}

// splitProcessedRecords divides the processed records whose entry was split later.
func (r *eventLogRecorder) splitProcessedRecords() {
	for i := 0; i < len(r.ProcessedRecords); i++ {
		x := &r.ProcessedRecords[i]
		if n := r.Records[x.Record].Count; n < x.Count {
			rest := *x
			x.Series, rest.Series = splitSeries(x.Series, n)
			rest.Record = r.nextPart[x.Record]
			rest.Offset = x.Offset + int64(n)
			r.ProcessedRecords = append(r.ProcessedRecords, rest)
		}
	}
}

// renumberRecords moves each part of a split entry behind the part before it, and updates the references.
func (r *eventLogRecorder) renumberRecords() {
	newIDs := slices.Repeat([]int32{eventlog.NoIndex}, len(r.Records))
	records := make([]eventlog.Record, 0, len(r.Records))
	for first := range int32(len(r.Records)) { // The first part of an entry is older than its other parts.
		for entry := first; entry != eventlog.NoIndex && newIDs[entry] == eventlog.NoIndex; entry = r.nextPart[entry] {
			newIDs[entry] = int32(len(records))
			records = append(records, r.Records[entry])
		}
	}
	r.Records = records
	renumber := func(id *int32) {
		if *id != eventlog.NoIndex {
			*id = newIDs[*id]
		}
	}
	for i := range r.Records {
		renumber(&r.Records[i].LostForwardedCopyID)
		renumber(&r.Records[i].SourceID)
	}
	for i := range r.Batches {
		renumber(&r.Batches[i].FirstRecordID)
	}
	for i := range r.ProcessedRecords {
		renumber(&r.ProcessedRecords[i].Record)
	}
	for i := range r.ProcessingFailures {
		renumber(&r.ProcessingFailures[i].Record)
	}
	for i := range r.DroppedRecords {
		renumber(&r.DroppedRecords[i].Record)
	}
}
