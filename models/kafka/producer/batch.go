package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Batch is a group of records that a producer sends to one partition as a unit. The caller may
// read the exported fields.
type Batch struct {
	Partition   int32 // partition index within the topic
	Count       int32 // number of records
	First, Last int32 // first and last record id; the caller links the records in between
	Bytes       unit.Bytes
	Created     sim.Time
	// Sequence (of the first record), ProducerID and Epoch are set when an idempotent producer
	// first sends the batch. An epoch bump rewrites them, so the caller must copy them when a
	// request is sent.
	Sequence   int32
	ProducerID int64
	Epoch      int16
	// Next is the next batch in the same request, or NoBatch.
	Next BatchID

	state                  batchState
	flags                  batchFlags
	attempts               int32             // number of failed send attempts
	leaderEpoch            kafka.LeaderEpoch // newest leader epoch known when the batch was last checked
	attemptsAtLeaderChange int32             // value of attempts when leaderEpoch last increased
	uncompressedBytes      unit.Bytes        // total size of the records before compression
	reservedMemory         unit.Bytes        // buffer memory held by this batch
	lingerStart            sim.Time
	retryAt                sim.Time // end of the retry backoff; 0 if none
	links                  [4]batchLink
}

// batchState is the stage of a batch's lifecycle.
type batchState uint8

const (
	batchFree      batchState = iota
	batchQueued               // in its partition's queue
	batchSent                 // in a request, not in the queue
	batchCompleted            // BatchDone was emitted, but a request may still reference the batch
	batchRetired              // no longer referenced by the producer
)

// batchFlags is a bit set of batch properties.
type batchFlags uint16

const (
	batchClosed           batchFlags = 1 << iota // accepts no more records
	batchInFlight                                // part of a request in flight
	batchLingering                               // in the linger list
	batchSequenced                               // has been assigned a sequence number
	batchRetried                                 // was requeued after a failed send
	batchSequenceReset                           // an epoch bump has rewritten its sequence since it was last sent
	batchMaybeAppended                           // kgo: may already be in a log, so it must not be failed
	batchAwaitingResponse                        // kgo: has had no response since it was last sent
	batchFromSplit                               // Java: created by splitting a larger batch
)

// listKind selects which of a batch's links a list uses.
type listKind uint8

const (
	queueLinks      listKind = iota // a partition's send queue
	incompleteLinks                 // all incomplete batches, oldest first
	lingerLinks                     // all lingering batches, oldest first
	unackedLinks                    // a partition's unacknowledged batches; see producerPartition.unacked
)

// A batchLink holds a batch's neighbours in one list.
type batchLink struct{ prev, next BatchID }

// A batchList is a doubly linked list through the slab of batches.
type batchList struct{ head, tail BatchID }

func emptyBatchList() batchList { return batchList{NoBatch, NoBatch} }

func (a *accumulator) pushBack(l *batchList, k listKind, b BatchID) { a.insertAfter(l, k, l.tail, b) }

// insertAfter inserts b after the batch after, or at the head of the list if after is NoBatch.
func (a *accumulator) insertAfter(l *batchList, k listKind, after, b BatchID) {
	next := l.head
	if after != NoBatch {
		next = a.batches[after].links[k].next
	}
	a.batches[b].links[k] = batchLink{after, next}
	if after == NoBatch {
		l.head = b
	} else {
		a.batches[after].links[k].next = b
	}
	if next == NoBatch {
		l.tail = b
	} else {
		a.batches[next].links[k].prev = b
	}
}

func (a *accumulator) unlink(l *batchList, k listKind, b BatchID) {
	link := a.batches[b].links[k]
	if link.prev == NoBatch {
		l.head = link.next
	} else {
		a.batches[link.prev].links[k].next = link.next
	}
	if link.next == NoBatch {
		l.tail = link.prev
	} else {
		a.batches[link.next].links[k].prev = link.prev
	}
}

// allocateBatch returns a new empty batch for a partition. The batch is not in any list yet.
func (a *accumulator) allocateBatch(part int32, created sim.Time) BatchID {
	b := a.freeBatch
	if b != NoBatch {
		a.freeBatch = a.batches[b].Next
	} else {
		b = BatchID(len(a.batches))
		a.batches = append(a.batches, Batch{})
	}
	a.batches[b] = Batch{
		Partition: part, First: NoRecord, Last: NoRecord, Created: created,
		Sequence: -1, ProducerID: -1, Epoch: replication.NoProducerEpoch,
		Next: NoBatch, state: batchQueued, leaderEpoch: -1,
	}
	return b
}

// newBatch creates an empty batch at the end of a partition's queue.
func (a *accumulator) newBatch(now sim.Time, part int32) BatchID {
	b := a.allocateBatch(part, now)
	a.pushBack(&a.incomplete, incompleteLinks, b)
	q := &a.partitions[part]
	a.enqueue(q, q.queue.tail, b)
	if !q.hasHadBatch {
		q.hasHadBatch = true
		a.usedPartitions++
	}
	if a.config.Linger > 0 {
		a.startLinger(now, b)
	}
	return b
}

// enqueue inserts b into its partition's queue, following the batch after.
func (a *accumulator) enqueue(q *producerPartition, after, b BatchID) {
	a.insertAfter(&q.queue, queueLinks, after, b)
	a.batches[b].state = batchQueued
	q.queuedBatches++
	a.nonEmpty.add(a.batches[b].Partition)
}

// dequeue removes b from its partition's queue.
func (a *accumulator) dequeue(q *producerPartition, b BatchID) {
	a.unlink(&q.queue, queueLinks, b)
	q.queuedBatches--
	if q.queuedBatches == 0 {
		a.nonEmpty.remove(a.batches[b].Partition)
		a.ready.remove(a.batches[b].Partition)
	}
	a.stopLinger(b)
}

func (a *accumulator) startLinger(now sim.Time, b BatchID) {
	batch := &a.batches[b]
	if batch.flags&batchLingering == 0 {
		batch.flags |= batchLingering
		batch.lingerStart = now
		a.pushBack(&a.lingering, lingerLinks, b)
	}
}

func (a *accumulator) stopLinger(b BatchID) {
	batch := &a.batches[b]
	if batch.flags&batchLingering != 0 {
		batch.flags &^= batchLingering
		a.unlink(&a.lingering, lingerLinks, b)
	}
}

// completeBatch completes a batch that is not in any queue and emits its BatchDone effect.
func (a *accumulator) completeBatch(b BatchID, outcome Outcome, code ProduceError, offset kafka.Offset, out []Effect) []Effect {
	batch := &a.batches[b]
	batch.state = batchCompleted
	a.unlink(&a.incomplete, incompleteLinks, b)
	a.partitions[batch.Partition].bufferedRecords -= int64(batch.Count)
	a.recordCount -= int64(batch.Count)
	a.releaseBatch(b)
	return append(out, Effect{Kind: BatchDone, Batch: b, Outcome: outcome, Error: code, Offset: offset})
}

// releaseBatch frees the memory and slot of a completed batch as soon as possible. A Java batch
// that expires in flight holds its memory until its request finishes (Sender.failBatch,
// KAFKA-19012). kgo counts records, which are released when the batch completes.
func (a *accumulator) releaseBatch(b BatchID) {
	batch := &a.batches[b]
	if batch.state != batchCompleted {
		return
	}
	if batch.flags&batchInFlight == 0 || a.client == scenario.FranzGo {
		a.memoryUsed -= batch.reservedMemory
		batch.reservedMemory = 0
		a.memoryFreed = true
	}
	if batch.flags&batchInFlight == 0 {
		batch.state = batchRetired
		a.retiredBatches = append(a.retiredBatches, b)
	}
}

// freeRetiredBatches makes the batch slots that the previous input retired available for reuse.
func (a *accumulator) freeRetiredBatches() {
	for _, b := range a.retiredBatches {
		a.batches[b].state, a.batches[b].Next = batchFree, a.freeBatch
		a.freeBatch = b
	}
	a.retiredBatches = a.retiredBatches[:0]
}

// OldestBatchTime returns the creation time of the oldest incomplete batch, or Never if there is
// none.
func (p *Producer) OldestBatchTime() sim.Time {
	if p.acc.incomplete.head == NoBatch {
		return sim.Never
	}
	return p.acc.batches[p.acc.incomplete.head].Created
}

// Batch returns the batch with id b. The pointer is read-only and valid until the next input.
func (p *Producer) Batch(b BatchID) *Batch { return &p.acc.batches[b] }
