package batch

import (
	"iter"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// A recorded run merges and frees batches exactly like any other run. The event log keeps the original batches and
// records, so the recorder translates the IDs of the simulation.

// logBatchAllocated notes that a batchID no longer refers to the batch that it may have referred to before.
func (h recorderHooks) logBatchAllocated(id batchID) {
	if h.recorder != nil {
		h.recorder.forgetBatch(id)
	}
}

// logBatchCreated logs a batch that a producer or a coordinator has created.
func (h recorderHooks) logBatchCreated(id batchID) {
	if h.recorder != nil {
		h.recorder.addBatch(id)
	}
}

// logFinalBatchState logs the state of a batch that is about to be merged or freed.
func (h recorderHooks) logFinalBatchState(id batchID) {
	if h.recorder != nil {
		h.recorder.updateBatch(id)
	}
}

// logRangesJoined notes that the records of a range are about to be added to another.
func (h recorderHooks) logRangesJoined(into, id recordID) {
	if h.recorder != nil {
		h.recorder.joinNumbers(into, id)
	}
}

// logRangeSplit notes that a range has been split after n records.
func (h recorderHooks) logRangeSplit(head, tail recordID, n int32) {
	if h.recorder == nil {
		return
	}
	if numbers, isMerged := h.recorder.mergedNumbers[head]; isMerged {
		h.recorder.mergedNumbers[head], h.recorder.mergedNumbers[tail] = slices.Clip(numbers[:n]), numbers[n:]
	}
}

// logRangeFreed notes that a recordID is free.
func (h recorderHooks) logRangeFreed(id recordID) {
	if h.recorder != nil {
		delete(h.recorder.mergedNumbers, id)
	}
}

func (r *eventLogRecorder) forgetBatch(id batchID) {
	for int(id) >= len(r.batchIndexes) {
		r.batchIndexes = append(r.batchIndexes, 0)
	}
	r.batchIndexes[id] = eventlog.NoIndex
}

func (r *eventLogRecorder) addBatch(id batchID) {
	r.batchIndexes[id], r.Batches = int32(len(r.Batches)), append(r.Batches, eventlog.Batch{})
}

// updateBatch copies the state of a batch to the event log. That of a merged batch applies to the batches
// from which its records came.
func (r *eventLogRecorder) updateBatch(id batchID) {
	c := &r.world.cluster
	b, index := &c.batches[id], int32(0)
	if b.mergedCount == 0 {
		r.Batches[r.batchIndexes[id]] = eventlog.Batch{
			FirstRecordID: eventlog.NoIndex, RecordCount: b.recordCount, Bytes: b.bytes, Producer: int32(b.producer), Partition: int32(b.partition),
			AppendCount: int32(b.appendCount), OccurrencesInFinalLog: int32(b.occurrencesInFinalLog), Acked: b.outcome == batchAcked,
			DeletedByRetention: b.deletedByRetention, Aborted: b.aborted, TransactionTimedOut: b.txnTimedOut, TransactionEpoch: b.txnEpoch,
			ResendWay: b.resendWay,
		}
	}
	for x := b.firstRecord; x >= 0; x = c.records[x].nextInBatch {
		for _, number := range r.numbersOf(x) {
			record := &r.Records[number]
			if b.mergedCount == 0 {
				record.Batch, record.IndexInBatch, index = r.batchIndexes[id], index, index+1
			}
			original := &r.Batches[record.Batch]
			if record.IndexInBatch == 0 {
				original.FirstRecordID = number
				original.OccurrencesInFinalLog, original.DeletedByRetention = int32(b.occurrencesInFinalLog), b.deletedByRetention
			}
			if r.groupMasks != nil {
				r.groupMasks[number] = c.records[x].processedByGroupMask
			}
		}
	}
}

func (r *eventLogRecorder) joinNumbers(into, id recordID) {
	numbers, isMerged := r.mergedNumbers[into]
	if !isMerged {
		numbers = r.appendNumbers(nil, into)
	}
	r.mergedNumbers[into] = r.appendNumbers(numbers, id)
}

func (r *eventLogRecorder) appendNumbers(numbers []int32, id recordID) []int32 {
	for _, number := range r.numbersOf(id) {
		numbers = append(numbers, number)
	}
	return numbers
}

// numbersOf iterates over the records of a range. It yields their indexes in the range and in the event log.
func (r *eventLogRecorder) numbersOf(id recordID) iter.Seq2[int32, int32] {
	return func(yield func(int32, int32) bool) {
		x, merged := r.world.cluster.records[id], r.mergedNumbers[id]
		for k := range x.count {
			number := int32(x.number) + k
			if merged != nil {
				number = merged[k]
			}
			if !yield(k, number) {
				return
			}
		}
	}
}
