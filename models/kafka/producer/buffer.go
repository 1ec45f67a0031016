package producer

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Per-batch overhead in bytes. Java counts the header of record batch format 2
// (DefaultRecordBatch.RECORD_BATCH_OVERHEAD), and kgo also counts its length prefix (sink.go
// newRecordBatch).
const (
	javaBatchOverhead unit.Bytes = 61
	kgoBatchOverhead  unit.Bytes = 65
)

// javaCompressionSafetyFactor is the margin by which the Java client inflates its size estimate for
// a compressed batch (AbstractRecords COMPRESSION_RATE_ESTIMATION_FACTOR).
const javaCompressionSafetyFactor = 1.05

// A waitingRecord is a record that is blocked waiting for buffer memory or metadata.
type waitingRecord struct {
	record   Record
	deadline sim.Time
}

// A recordQueue is a first-in first-out queue of waiting records. It is a list of blocks, so that a
// queue of millions of records grows without copying and frees its memory as it drains.
type recordQueue struct {
	first, last *recordBlock
	head, tail  int // index of the front record in first, and of the next free slot in last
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

// Record submits r on behalf of the application. If r was appended, batch is its batch and previous
// is the preceding record in that batch, or NoRecord.
//
// If the buffer is full or there is no metadata, r waits behind earlier records for up to
// max.block.ms from its own call. The load is open-loop, whereas a real application thread would
// block and submit its next record later.
func (p *Producer) Record(now sim.Time, r Record, out []Effect) (placed RecordStatus, batch BatchID, previous int32, effects []Effect) {
	p.acc.freeRetiredBatches()
	if reason := p.rejectionReason(r); reason != 0 {
		return RecordRejected, NoBatch, NoRecord, append(out, Effect{Kind: RecordDropped, Record: r.ID, Outcome: reason})
	}
	if p.waiting.length == 0 && p.metadata.received {
		if batch, previous = p.placeRecord(now, r); batch != NoBatch {
			if p.acc.anyDirty || p.acc.batches[batch].Count == 1 {
				out = p.advance(now, out)
			}
			return RecordAppended, batch, previous, out
		}
	}
	if p.config.MaxBlock <= 0 {
		return RecordRejected, NoBatch, NoRecord, append(out, Effect{Kind: RecordDropped, Record: r.ID, Outcome: p.blockedOutcome()})
	}
	p.waiting.push(waitingRecord{r, now.Add(p.config.MaxBlock)})
	if p.metadata.received {
		p.acc.markExhausted(now)
	}
	if p.acc.anyDirty {
		out = p.advance(now, out)
	}
	return RecordWaiting, NoBatch, NoRecord, p.scheduleWake(p.waiting.front().deadline, out)
}

// rejectionReason returns the reason why r must be rejected immediately, or 0 if there is none.
func (p *Producer) rejectionReason(r Record) Outcome {
	switch {
	case p.crashed:
		return OutcomeCrashed
	case IsRecordTooLarge(p.client, p.config, r.Size):
		return OutcomeTooLarge
	}
	return 0
}

// IsRecordTooLarge reports whether the client rejects a record of the given size, regardless of the
// topic's settings.
func IsRecordTooLarge(client scenario.Client, c *scenario.ProducerConfig, size unit.Bytes) bool {
	if client == scenario.Java { // KafkaProducer.ensureValidRecordSize
		size += javaBatchOverhead
		return size > c.MaxRequestSize || int64(size) > c.BufferMemory
	}
	return kgoBatchOverhead+size > c.BatchSize || int64(size) > c.BufferMemory
}

func (p *Producer) blockedOutcome() Outcome {
	if p.metadata.received {
		return OutcomeBufferFull
	}
	return OutcomeNoMetadata
}

// admitWaitingRecords moves waiting records into the buffer, oldest first, until one does not fit.
func (p *Producer) admitWaitingRecords(now sim.Time, out []Effect) []Effect {
	if p.waiting.length == 0 || !p.metadata.received {
		return out
	}
	for p.waiting.length > 0 {
		r := p.waiting.front().record
		batch, previous := p.placeRecord(now, r)
		if batch == NoBatch {
			p.acc.markExhausted(now)
			return out
		}
		p.waiting.pop()
		out = append(out, Effect{Kind: RecordAdmitted, Record: r.ID, Batch: batch, PreviousRecord: previous})
	}
	p.acc.exhausted = false
	return out
}

// dropExpiredWaitingRecords fails the records that have waited for max.block.ms.
func (p *Producer) dropExpiredWaitingRecords(now sim.Time, out []Effect) []Effect {
	for p.waiting.length > 0 && p.waiting.front().deadline <= now {
		out = append(out, Effect{Kind: RecordDropped, Record: p.waiting.front().record.ID, Outcome: p.blockedOutcome()})
		p.waiting.pop()
	}
	return out
}

// placeRecord appends r to a batch of its partition, or returns NoBatch if the buffer is full.
func (p *Producer) placeRecord(now sim.Time, r Record) (BatchID, int32) {
	if p.client == scenario.FranzGo {
		return p.placeKgo(now, r)
	}
	return p.placeJava(now, r)
}

// placeJava appends r as the Java client does (RecordAccumulator.append). Each batch reserves
// batch.size bytes of memory, however few records it ends up holding.
func (p *Producer) placeJava(now sim.Time, r Record) (BatchID, int32) {
	keyed := r.Partition != AnyPartition
	part := r.Partition
	if !keyed {
		part = p.newPicker(now).stickyPartitionJava()
	}
	for {
		q := &p.acc.partitions[part]
		tail := q.queue.tail
		if !keyed && (tail == NoBatch || p.acc.isFull(tail)) && p.newPicker(now).advanceSticky(0, true) {
			part = p.sticky.partition
			continue
		}
		if tail != NoBatch && p.acc.batches[tail].flags&batchClosed == 0 {
			if batch := &p.acc.batches[tail]; p.acc.estimateBatchSize(batch.uncompressedBytes)+r.Size <= batch.reservedMemory {
				return p.appendJava(now, tail, r, keyed)
			}
			p.acc.batches[tail].flags |= batchClosed
			p.acc.updateReadiness(now, part)
			continue
		}
		need := max(p.config.BatchSize, javaBatchOverhead+r.Size)
		if int64(p.acc.memoryUsed+need) > p.config.BufferMemory {
			return NoBatch, NoRecord
		}
		b := p.acc.newBatch(now, part)
		p.acc.memoryUsed += need
		p.acc.batches[b].reservedMemory = need
		return p.appendJava(now, b, r, keyed)
	}
}

func (p *Producer) appendJava(now sim.Time, b BatchID, r Record, keyed bool) (BatchID, int32) {
	before := p.acc.estimateBatchSize(p.acc.batches[b].uncompressedBytes)
	if p.acc.batches[b].Count == 0 {
		before = 0 // a new batch counts its header too (AppendNewBatch)
	}
	previous := p.acc.appendRecord(b, r)
	full := p.acc.isFull(b)
	if full || p.acc.batches[b].Count == 1 {
		p.acc.updateReadiness(now, p.acc.batches[b].Partition)
	}
	if !keyed {
		p.newPicker(now).advanceSticky(p.acc.estimateBatchSize(p.acc.batches[b].uncompressedBytes)-before, full)
	}
	return b, previous
}

// placeKgo appends r as kgo does (Client.produce, doPartition, recBuf.bufferRecord). The buffer
// limits the number and bytes of records, and the partition is chosen once there is room.
func (p *Producer) placeKgo(now sim.Time, r Record) (BatchID, int32) {
	if p.acc.recordCount >= p.config.BufferRecords || int64(p.acc.memoryUsed+r.Size) > p.config.BufferMemory {
		return NoBatch, NoRecord
	}
	part := r.Partition
	if part == AnyPartition {
		part = p.newPicker(now).stickyPartitionKgo(r.Size)
	}
	b := p.acc.partitions[part].queue.tail
	if b == NoBatch || p.acc.batches[b].flags&batchClosed != 0 || kgoBatchOverhead+p.acc.batches[b].uncompressedBytes+r.Size > p.config.BatchSize {
		b = p.acc.newBatch(now, part)
	}
	previous := p.acc.appendRecord(b, r)
	p.acc.memoryUsed += r.Size
	p.acc.batches[b].reservedMemory += r.Size
	if p.acc.batches[b].Count == 1 {
		p.acc.updateReadiness(now, part)
	}
	return b, previous
}
