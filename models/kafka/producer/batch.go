package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Batch is the records that a producer sends to one partition in one
// piece. Exported fields are for the caller to read.
type Batch struct {
	Partition   int32 // index in the topic
	Count       int32 // records
	First, Last int32 // record ids; the caller chains those between
	Bytes       unit.Bytes
	Created     sim.Time
	// Sequence of the first record, ProducerID and Epoch are set when the batch is
	// first sent, if the producer is idempotent. An epoch bump rewrites them:
	// copy them when a request is sent.
	Sequence   int32
	ProducerID int64
	Epoch      int16
	// Next batch of the same request, or NoBatch.
	Next BatchID

	state         batchState
	flags         batchFlags
	attempts      int32             // sends that came back without success
	leaderEpoch   kafka.LeaderEpoch // newest that was known when the batch was looked at
	leaderChanged int32             // attempts when leaderEpoch last grew
	raw           unit.Bytes        // records before compression
	memory        unit.Bytes        // taken from the buffer
	lingerFrom    sim.Time
	retryAt       sim.Time // a back-off ends; 0 without one
	links         [4]batchLink
}

// batchState is where a batch is.
type batchState uint8

const (
	batchFree    batchState = iota
	batchQueued             // in its partition's queue
	batchSent               // in a request, not in the queue
	batchEnded              // BatchDone was said; a request may still hold it
	batchRetired            // nothing of the producer holds it
)

// batchFlags are facts about a batch.
type batchFlags uint16

const (
	batchClosed     batchFlags = 1 << iota // takes no more records
	batchInFlight                          // a request holds it
	batchLingers                           // in the linger list
	batchSequenced                         // has a sequence
	batchRetried                           // was queued again after a send
	batchReset                             // an epoch bump has rewritten its sequence since it was last sent
	batchUnsure                            // kgo: may be in a log, so it must not be given up
	batchUnanswered                        // kgo: sent, and no answer came since
	batchPiece                             // Java: of a batch that was split
)

// listKind says which of a batch's links a list uses.
type listKind uint8

const (
	queueLinks  listKind = iota // of a partition, to be sent
	bornLinks                   // all that have not ended, oldest first
	lingerLinks                 // all that linger, oldest first
	flightLinks                 // of a partition, see producerPartition.flight
)

// A batchLink is the place of a batch in one list.
type batchLink struct{ prev, next BatchID }

// A batchList is a doubly linked list through the slab of batches.
type batchList struct{ head, tail BatchID }

func emptyBatchList() batchList { return batchList{NoBatch, NoBatch} }

func (a *accumulator) pushBack(l *batchList, k listKind, b BatchID) { a.insertAfter(l, k, l.tail, b) }

// insertAfter puts b behind after, or first if that is NoBatch.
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

// takeSlot is the slot of an empty batch of a partition, which is in no list yet.
func (a *accumulator) takeSlot(part int32, created sim.Time) BatchID {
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

// newBatch queues a new batch of a partition, without records.
func (a *accumulator) newBatch(now sim.Time, part int32) BatchID {
	b := a.takeSlot(part, now)
	a.pushBack(&a.born, bornLinks, b)
	q := &a.partitions[part]
	a.enqueue(q, q.queue.tail, b)
	if !q.seen {
		q.seen = true
		a.seen++
	}
	if a.config.Linger > 0 {
		a.linger(now, b)
	}
	return b
}

// enqueue puts b into its partition's queue behind after.
func (a *accumulator) enqueue(q *producerPartition, after, b BatchID) {
	a.insertAfter(&q.queue, queueLinks, after, b)
	a.batches[b].state = batchQueued
	q.queued++
	a.active.add(a.batches[b].Partition)
}

// dequeue takes b from its partition's queue.
func (a *accumulator) dequeue(q *producerPartition, b BatchID) {
	a.unlink(&q.queue, queueLinks, b)
	q.queued--
	if q.queued == 0 {
		a.active.remove(a.batches[b].Partition)
		a.ready.remove(a.batches[b].Partition)
	}
	a.stopLinger(b)
}

func (a *accumulator) linger(now sim.Time, b BatchID) {
	batch := &a.batches[b]
	if batch.flags&batchLingers == 0 {
		batch.flags |= batchLingers
		batch.lingerFrom = now
		a.pushBack(&a.lingering, lingerLinks, b)
	}
}

func (a *accumulator) stopLinger(b BatchID) {
	batch := &a.batches[b]
	if batch.flags&batchLingers != 0 {
		batch.flags &^= batchLingers
		a.unlink(&a.lingering, lingerLinks, b)
	}
}

// end says how a batch that is in no queue ended.
func (a *accumulator) end(b BatchID, outcome Outcome, code ProduceError, offset kafka.Offset, out []Effect) []Effect {
	batch := &a.batches[b]
	batch.state = batchEnded
	a.unlink(&a.born, bornLinks, b)
	a.partitions[batch.Partition].buffered -= int64(batch.Count)
	a.records -= int64(batch.Count)
	a.retire(b)
	return append(out, Effect{Kind: BatchDone, Batch: b, Outcome: outcome, Error: code, Offset: offset})
}

// retire gives back what an ended batch holds, as soon as it may. The memory of
// a Java batch that expires in flight stays taken until its request ends
// (Sender.failBatch, KAFKA-19012); kgo counts records, which end with it.
func (a *accumulator) retire(b BatchID) {
	batch := &a.batches[b]
	if batch.state != batchEnded {
		return
	}
	if batch.flags&batchInFlight == 0 || a.client == scenario.FranzGo {
		a.memory -= batch.memory
		batch.memory = 0
		a.freed = true
	}
	if batch.flags&batchInFlight == 0 {
		batch.state = batchRetired
		a.limbo = append(a.limbo, b)
	}
}

// sweep frees the slots that the last input retired.
func (a *accumulator) sweep() {
	for _, b := range a.limbo {
		a.batches[b].state, a.batches[b].Next = batchFree, a.freeBatch
		a.freeBatch = b
	}
	a.limbo = a.limbo[:0]
}

// Oldest is when the first of the batches began that have not ended; Never without one.
func (p *Producer) Oldest() sim.Time {
	if p.acc.born.head == NoBatch {
		return sim.Never
	}
	return p.acc.batches[p.acc.born.head].Created
}

// Batch is a batch of p, to be read until the next input.
func (p *Producer) Batch(b BatchID) *Batch { return &p.acc.batches[b] }
