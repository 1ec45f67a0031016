package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Batch is a group of records that a producer sends to one partition as a unit. The caller may
// read the exported fields.
type Batch struct {
	Partition                   int32 // partition index within the topic
	RecordCount                 int32 // number of records
	FirstRecordID, LastRecordID int32 // first and last record id; the caller links the records in between
	Bytes                       unit.Bytes
	CreatedAt                   sim.Time
	// LingerEndedAt is when the batch first stopped waiting for more records, or Never. The producer does not use it.
	LingerEndedAt sim.Time
	// BaseSequence (the sequence number of the first record), ProducerID and ProducerEpoch are set
	// when an idempotent producer first sends the batch. An epoch bump rewrites them, so the caller
	// must copy them when a request is sent.
	BaseSequence  int32
	ProducerID    int64
	ProducerEpoch int16
	// NextInRequest is the next batch in the same request, or NoBatch.
	NextInRequest BatchID

	state          batchState
	flags          batchFlags
	failedAttempts int32 // number of failed send attempts
	serial         int32 // increases in the order in which batches are created
	// newest leader epoch known when the batch was last checked for a leader change
	leaderEpoch            kafka.LeaderEpoch
	attemptsAtLeaderChange int32      // value of failedAttempts when leaderEpoch last increased
	uncompressedBytes      unit.Bytes // total size of the records before compression
	reservedMemory         unit.Bytes // buffer memory held by this batch
	lingerStart            sim.Time
	retryAt                sim.Time      // end of the retry backoff; 0 if none
	backoff                time.Duration // length of the latest retry backoff; only for the common steps
	linksByList            [4]batchLink
}

// batchState is the stage of a batch's lifecycle.
type batchState uint8

const (
	batchFree       batchState = iota
	batchQueued                // the batch is waiting in its partition's send queue
	batchSent                  // the batch has left its partition's queue in a produce request
	batchCompleted             // BatchDone was emitted, but a request may still reference the batch
	batchRecyclable            // the producer no longer references the batch, so its storage can be reused
)

// batchFlags is a bit set of batch properties.
type batchFlags uint16

const (
	batchClosed      batchFlags = 1 << iota // the batch accepts no more records
	batchInFlight                           // the batch is part of a request in flight
	batchLingering                          // the batch is waiting for linger.ms to elapse
	batchHasSequence                        // the batch has been assigned a sequence number
	batchRetried                            // the batch was requeued after a failed send
	// batchSequenceReset means that a producer epoch bump has rewritten the batch's sequence number since
	// it was last sent.
	batchSequenceReset
	// batchPossiblyInLog means that the broker may have appended the batch, so an idempotent franz-go
	// producer must not fail it.
	batchPossiblyInLog
	// batchAwaitingResponse means that franz-go has received no response for the batch since it last sent it.
	batchAwaitingResponse
	// batchFromSplit means that the Java client created the batch by splitting one that was too large.
	batchFromSplit
	// batchMissesAttempt means that the next failed attempt of an earlier batch uses up no retry of this one.
	batchMissesAttempt
	// batchHasNoKey means that the partitioner chose the partition of its records; only for the common steps.
	batchHasNoKey
)

// batchListKind identifies one of the linked lists that a batch can be in. It is an index into
// Batch.linksByList.
type batchListKind uint8

const (
	partitionQueueList  batchListKind = iota // a partition's send queue
	incompleteBatchList                      // all incomplete batches, oldest first
	lingeringBatchList                       // all lingering batches, oldest first
	unackedBatchList                         // a partition's unacknowledged batches, in sequence order
)

// A batchLink holds a batch's neighbours in one list.
type batchLink struct{ prev, next BatchID }

// A batchList is a doubly linked list of batches. Its links are indexes into accumulator.batches.
type batchList struct{ head, tail BatchID }

func emptyBatchList() batchList { return batchList{NoBatch, NoBatch} }

func (a *accumulator) pushBack(l *batchList, k batchListKind, b BatchID) {
	a.insertAfter(l, k, l.tail, b)
}

// insertAfter inserts batch b into list l, directly behind the batch given by the parameter after.
// If after is NoBatch, b becomes the head of the list.
func (a *accumulator) insertAfter(l *batchList, k batchListKind, after, b BatchID) {
	next := l.head
	if after != NoBatch {
		next = a.batches[after].linksByList[k].next
	}
	a.batches[b].linksByList[k] = batchLink{after, next}
	if after == NoBatch {
		l.head = b
	} else {
		a.batches[after].linksByList[k].next = b
	}
	if next == NoBatch {
		l.tail = b
	} else {
		a.batches[next].linksByList[k].prev = b
	}
}

func (a *accumulator) unlink(l *batchList, k batchListKind, b BatchID) {
	link := a.batches[b].linksByList[k]
	if link.prev == NoBatch {
		l.head = link.next
	} else {
		a.batches[link.prev].linksByList[k].next = link.next
	}
	if link.next == NoBatch {
		l.tail = link.prev
	} else {
		a.batches[link.next].linksByList[k].prev = link.prev
	}
}

// allocateBatch returns a new empty batch for a partition. The batch is not in any list yet.
func (a *accumulator) allocateBatch(partition int32, created sim.Time) BatchID {
	b := a.firstFreeBatch
	if b != NoBatch {
		a.firstFreeBatch = a.batches[b].NextInRequest
	} else {
		b = BatchID(len(a.batches))
		a.batches = append(a.batches, Batch{})
	}
	a.lastBatchSerial++
	a.batches[b] = Batch{
		Partition:     partition,
		FirstRecordID: NoRecord,
		LastRecordID:  NoRecord,
		CreatedAt:     created,
		LingerEndedAt: created,
		BaseSequence:  -1,
		ProducerID:    -1,
		ProducerEpoch: replication.NoProducerEpoch,
		NextInRequest: NoBatch,
		state:         batchQueued,
		leaderEpoch:   -1,
		serial:        a.lastBatchSerial,
	}
	return b
}

// newBatch creates an empty batch at the end of a partition's queue.
func (a *accumulator) newBatch(now sim.Time, partition int32) BatchID {
	b := a.allocateBatch(partition, now)
	a.pushBack(&a.incompleteBatches, incompleteBatchList, b)
	q := &a.partitions[partition]
	if q.queue.tail != NoBatch {
		a.batches[q.queue.tail].noteLingerEnd(now)
	}
	a.enqueue(q, q.queue.tail, b)
	if !q.hasHadBatch {
		q.hasHadBatch = true
		a.usedPartitionCount++
	}
	if a.config.Linger > 0 {
		a.startLinger(now, b)
		a.batches[b].LingerEndedAt = sim.Never
	}
	return b
}

// enqueue inserts batch b into its partition's queue, directly behind the batch given by the
// parameter after. If after is NoBatch, b becomes the head of the queue.
func (a *accumulator) enqueue(q *producerPartition, after, b BatchID) {
	a.insertAfter(&q.queue, partitionQueueList, after, b)
	a.batches[b].state = batchQueued
	q.queuedBatchCount++
	a.nonEmptyPartitions.add(a.batches[b].Partition)
}

// enqueueInOrder returns a batch to a queue that is sorted by creation. The many requests of a connection fail oldest
// first, so the search starts at the batch that returned last.
func (a *accumulator) enqueueInOrder(q *producerPartition, id BatchID) {
	b := &a.batches[id]
	after := NoBatch
	next := q.queue.head
	last := &a.batches[q.lastRequeued]
	if last.state == batchQueued && last.Partition == b.Partition && last.serial < b.serial {
		next = q.lastRequeued
	}

	for next != NoBatch && a.batches[next].serial < b.serial {
		after = next
		next = a.batches[next].linksByList[partitionQueueList].next
	}
	a.enqueue(q, after, id)
	q.lastRequeued = id
}

// dequeue removes b from its partition's queue.
func (a *accumulator) dequeue(q *producerPartition, b BatchID) {
	a.unlink(&q.queue, partitionQueueList, b)
	q.queuedBatchCount--
	if q.queuedBatchCount == 0 {
		a.nonEmptyPartitions.remove(a.batches[b].Partition)
		a.readyPartitions.remove(a.batches[b].Partition)
	}
	a.stopLinger(b)
}

func (a *accumulator) startLinger(now sim.Time, b BatchID) {
	batch := &a.batches[b]
	if batch.flags&batchLingering == 0 {
		batch.flags |= batchLingering
		batch.lingerStart = now
		a.pushBack(&a.lingeringBatches, lingeringBatchList, b)
	}
}

func (a *accumulator) stopLinger(b BatchID) {
	batch := &a.batches[b]
	if batch.flags&batchLingering != 0 {
		batch.flags &^= batchLingering
		a.unlink(&a.lingeringBatches, lingeringBatchList, b)
	}
}

func (b *Batch) noteLingerEnd(now sim.Time) { b.LingerEndedAt = min(b.LingerEndedAt, now) }

// completeBatch completes a batch that is not in any queue and emits its BatchDone effect.
func (a *accumulator) completeBatch(
	b BatchID,
	outcome DeliveryOutcome,
	code ProduceError,
	offset kafka.Offset,
	out []Effect,
) []Effect {
	batch := &a.batches[b]
	batch.state = batchCompleted
	a.unlink(&a.incompleteBatches, incompleteBatchList, b)
	a.partitions[batch.Partition].bufferedRecordCount -= int64(batch.RecordCount)
	a.recordCount -= int64(batch.RecordCount)
	a.releaseBatch(b)
	return append(out, Effect{Kind: BatchDone, Batch: b, Outcome: outcome, Error: code, Offset: offset})
}

// releaseBatch frees a completed batch's buffer memory and marks the batch for reuse, as soon as
// each is possible. A Java batch that expires in flight holds its memory until its request finishes
// (Sender.failBatch, KAFKA-19012). franz-go (kgo) accounts for memory per record, and releases it
// when the batch completes.
func (a *accumulator) releaseBatch(b BatchID) {
	batch := &a.batches[b]
	if batch.state != batchCompleted {
		return
	}
	if batch.flags&batchInFlight == 0 || a.rules.Steps == clientrules.FranzGoSteps {
		a.memoryUsed -= batch.reservedMemory
		batch.reservedMemory = 0
		a.mayAdmitRecords = true
	}
	if batch.flags&batchInFlight == 0 {
		batch.state = batchRecyclable
		a.batchesToRecycle = append(a.batchesToRecycle, b)
	}
}

// recycleBatches moves the batches that the previous producer call released to the free list. The
// delay lets the caller read them while it handles that call's effects.
func (a *accumulator) recycleBatches() {
	for _, b := range a.batchesToRecycle {
		a.batches[b].state = batchFree
		a.batches[b].NextInRequest = a.firstFreeBatch
		a.firstFreeBatch = b
	}
	a.batchesToRecycle = a.batchesToRecycle[:0]
}

// OldestBatchTime returns the creation time of the oldest incomplete batch, or Never if there is
// none.
func (p *Producer) OldestBatchTime() sim.Time {
	if p.acc.incompleteBatches.head == NoBatch {
		return sim.Never
	}
	return p.acc.batches[p.acc.incompleteBatches.head].CreatedAt
}

// OldestBatch returns the oldest incomplete batch of a partition, or of all for AnyPartition. It returns nil if
// there is none. The pointer is valid as for Batch.
func (p *Producer) OldestBatch(partition int32) *Batch {
	if partition != AnyPartition && p.acc.partitions[partition].bufferedRecordCount == 0 {
		return nil
	}
	first := p.acc.incompleteBatches.head
	for id := first; id != NoBatch; id = p.acc.batches[id].linksByList[incompleteBatchList].next {
		if b := &p.acc.batches[id]; partition == AnyPartition || b.Partition == partition {
			return b
		}
	}
	return nil
}

// Batch returns the batch with id b. The pointer is read-only, and valid until the next call that
// changes the producer.
func (p *Producer) Batch(b BatchID) *Batch { return &p.acc.batches[b] }

// BufferedRecordCount returns the number of records in a partition's incomplete batches.
func (p *Producer) BufferedRecordCount(partition int32) int64 {
	return p.acc.partitions[partition].bufferedRecordCount
}
