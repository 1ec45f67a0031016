package producer

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Bytes of a batch beyond its records: Java counts the header of record batch
// format 2 (DefaultRecordBatch.RECORD_BATCH_OVERHEAD), kgo also its length
// prefix (sink.go newRecordBatch).
const (
	javaBatchOverhead unit.Bytes = 61
	kgoBatchOverhead  unit.Bytes = 65
)

// javaCompressionSafety is how much larger than estimated Java takes a batch
// that it compresses (AbstractRecords COMPRESSION_RATE_ESTIMATION_FACTOR).
const javaCompressionSafety = 1.05

// A waitingRecord waits outside the buffer.
type waitingRecord struct {
	record   Record
	deadline sim.Time
}

// A recordQueue is a first-in first-out queue of waiting records. It is a list of blocks, so that a
// queue of millions of records grows without copying and frees its memory as it drains.
type recordQueue struct {
	first, last *recordBlock
	head, tail  int // the first record in first, and the end of the records in last
	length      int
	spare       *recordBlock // avoids allocations while the length is steady
}

const recordsPerBlock = 63 // a block takes 1.5 KiB

type recordBlock struct {
	next    *recordBlock
	records [recordsPerBlock]waitingRecord
}

func (q *recordQueue) front() *waitingRecord { return &q.first.records[q.head] }

func (q *recordQueue) push(r waitingRecord) {
	if q.last == nil {
		q.first = new(recordBlock)
		q.last = q.first
	}
	if q.tail == recordsPerBlock {
		if q.spare == nil {
			q.spare = new(recordBlock)
		}
		q.last.next = q.spare
		q.last, q.tail, q.spare = q.spare, 0, nil
	}
	q.last.records[q.tail] = r
	q.tail++
	q.length++
}

func (q *recordQueue) pop() {
	q.head++
	q.length--
	switch {
	case q.length == 0:
		q.clear()
	case q.head == recordsPerBlock:
		q.spare, q.first, q.head = q.first, q.first.next, 0
		q.spare.next = nil
	}
}

func (q *recordQueue) clear() { q.first, q.head, q.tail, q.length = q.last, 0, 0, 0 }

// Record is an application sending r. Where it was appended, batch is where
// and previous the record of the batch before it (or NoRecord).
//
// A record that finds the buffer full or no metadata waits behind earlier ones,
// each for max.block.ms from its own call: load is open loop, where a thread
// of an application would call the later.
func (p *Producer) Record(now sim.Time, r Record, out []Effect) (placed Placement, batch BatchID, previous int32, effects []Effect) {
	p.acc.sweep()
	if reason := p.refuse(r); reason != 0 {
		return RecordRefused, NoBatch, NoRecord, append(out, Effect{Kind: RecordDropped, Record: r.ID, Outcome: reason})
	}
	if p.waiting.length == 0 && p.metadata.known {
		if batch, previous = p.place(now, r); batch != NoBatch {
			if p.acc.anyDirty || p.acc.batches[batch].Count == 1 {
				out = p.settle(now, out)
			}
			return RecordAppended, batch, previous, out
		}
	}
	if p.config.MaxBlock <= 0 {
		return RecordRefused, NoBatch, NoRecord, append(out, Effect{Kind: RecordDropped, Record: r.ID, Outcome: p.blockedOn()})
	}
	p.waiting.push(waitingRecord{r, now.Add(p.config.MaxBlock)})
	if p.metadata.known {
		p.acc.exhaust(now)
	}
	if p.acc.anyDirty {
		out = p.settle(now, out)
	}
	return RecordWaits, NoBatch, NoRecord, p.arm(p.waiting.front().deadline, out)
}

// refuse says why a record is lost at once, or 0.
func (p *Producer) refuse(r Record) Outcome {
	switch {
	case p.dead:
		return OutcomeCrashed
	case Refuses(p.client, p.config, r.Size):
		return OutcomeTooLarge
	}
	return 0
}

// Refuses says whether a client takes no record of a size, whatever the topic.
func Refuses(client scenario.Client, c *scenario.ProducerConfig, size unit.Bytes) bool {
	if client == scenario.Java { // KafkaProducer.ensureValidRecordSize
		size += javaBatchOverhead
		return size > c.MaxRequestSize || int64(size) > c.BufferMemory
	}
	return kgoBatchOverhead+size > c.BatchSize || int64(size) > c.BufferMemory
}

func (p *Producer) blockedOn() Outcome {
	if p.metadata.known {
		return OutcomeBufferFull
	}
	return OutcomeNoMetadata
}

// admit places the records that wait, oldest first, until one does not fit.
func (p *Producer) admit(now sim.Time, out []Effect) []Effect {
	if p.waiting.length == 0 || !p.metadata.known {
		return out
	}
	for p.waiting.length > 0 {
		r := p.waiting.front().record
		batch, previous := p.place(now, r)
		if batch == NoBatch {
			p.acc.exhaust(now)
			return out
		}
		p.waiting.pop()
		out = append(out, Effect{Kind: RecordAdmitted, Record: r.ID, Batch: batch, Previous: previous})
	}
	p.acc.exhausted = false
	return out
}

// dropOverdue gives up the records that have waited for max.block.ms.
func (p *Producer) dropOverdue(now sim.Time, out []Effect) []Effect {
	for p.waiting.length > 0 && p.waiting.front().deadline <= now {
		out = append(out, Effect{Kind: RecordDropped, Record: p.waiting.front().record.ID, Outcome: p.blockedOn()})
		p.waiting.pop()
	}
	return out
}

// place appends r to a batch of its partition, or returns NoBatch if the
// buffer has no room.
func (p *Producer) place(now sim.Time, r Record) (BatchID, int32) {
	if p.client == scenario.FranzGo {
		return p.placeKgo(now, r)
	}
	return p.placeJava(now, r)
}

// placeJava is RecordAccumulator.append. Memory is taken by the batch:
// batch.size bytes, however few records come to be in it.
func (p *Producer) placeJava(now sim.Time, r Record) (BatchID, int32) {
	keyed := r.Partition != AnyPartition
	part := r.Partition
	if !keyed {
		part = p.picker(now).stickyJava()
	}
	for {
		q := &p.acc.partitions[part]
		tail := q.queue.tail
		if !keyed && (tail == NoBatch || p.acc.full(tail)) && p.picker(now).advanceSticky(0, true) {
			part = p.sticky.partition
			continue
		}
		if tail != NoBatch && p.acc.batches[tail].flags&batchClosed == 0 {
			if batch := &p.acc.batches[tail]; p.acc.estimate(batch.raw)+r.Size <= batch.memory {
				return p.appendJava(now, tail, r, keyed)
			}
			p.acc.batches[tail].flags |= batchClosed
			p.acc.refresh(now, part)
			continue
		}
		need := max(p.config.BatchSize, javaBatchOverhead+r.Size)
		if int64(p.acc.memory+need) > p.config.BufferMemory {
			return NoBatch, NoRecord
		}
		b := p.acc.newBatch(now, part)
		p.acc.memory += need
		p.acc.batches[b].memory = need
		return p.appendJava(now, b, r, keyed)
	}
}

func (p *Producer) appendJava(now sim.Time, b BatchID, r Record, keyed bool) (BatchID, int32) {
	before := p.acc.estimate(p.acc.batches[b].raw)
	if p.acc.batches[b].Count == 0 {
		before = 0 // a new batch counts its header too (AppendNewBatch)
	}
	previous := p.acc.append(b, r)
	full := p.acc.full(b)
	if full || p.acc.batches[b].Count == 1 {
		p.acc.refresh(now, p.acc.batches[b].Partition)
	}
	if !keyed {
		p.picker(now).advanceSticky(p.acc.estimate(p.acc.batches[b].raw)-before, full)
	}
	return b, previous
}

// placeKgo is Client.produce, doPartition and recBuf.bufferRecord: the limit is
// on records and their bytes, and the partition is chosen once there is room.
func (p *Producer) placeKgo(now sim.Time, r Record) (BatchID, int32) {
	if p.acc.records >= p.config.BufferRecords || int64(p.acc.memory+r.Size) > p.config.BufferMemory {
		return NoBatch, NoRecord
	}
	part := r.Partition
	if part == AnyPartition {
		part = p.picker(now).stickyKgo(r.Size)
	}
	b := p.acc.partitions[part].queue.tail
	if b == NoBatch || p.acc.batches[b].flags&batchClosed != 0 || kgoBatchOverhead+p.acc.batches[b].raw+r.Size > p.config.BatchSize {
		b = p.acc.newBatch(now, part)
	}
	previous := p.acc.append(b, r)
	p.acc.memory += r.Size
	p.acc.batches[b].memory += r.Size
	if p.acc.batches[b].Count == 1 {
		p.acc.refresh(now, part)
	}
	return b, previous
}
