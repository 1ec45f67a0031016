package producer

import (
	"math"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Per-batch overhead in bytes. Java counts the header of record batch format 2
// (DefaultRecordBatch.RECORD_BATCH_OVERHEAD), and kgo also counts its length prefix (sink.go
// newRecordBatch).
const (
	JavaBatchOverhead unit.Bytes = 61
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
	firstBlock, lastBlock *recordBlock
	head, tail            int // head indexes the oldest record in firstBlock; tail, the next free entry in lastBlock
	length                int
	spareBlock            *recordBlock // an emptied block, kept for reuse to avoid allocations
}

const recordsPerBlock = 63 // This count makes one recordBlock about 1.5 KiB in size.

type recordBlock struct {
	next    *recordBlock
	records [recordsPerBlock]waitingRecord
}

func (q *recordQueue) front() *waitingRecord { return &q.firstBlock.records[q.head] }

func (q *recordQueue) push(r waitingRecord) {
	if q.lastBlock == nil {
		q.firstBlock = new(recordBlock)
		q.lastBlock = q.firstBlock
	}
	if q.tail == recordsPerBlock {
		if q.spareBlock == nil {
			q.spareBlock = new(recordBlock)
		}
		q.lastBlock.next = q.spareBlock
		q.lastBlock = q.spareBlock
		q.tail = 0
		q.spareBlock = nil
	}
	q.lastBlock.records[q.tail] = r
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
		q.spareBlock = q.firstBlock
		q.firstBlock = q.firstBlock.next
		q.head = 0
		q.spareBlock.next = nil
	}
}

func (q *recordQueue) clear() {
	q.firstBlock = q.lastBlock
	q.head = 0
	q.tail = 0
	q.length = 0
}

// SendRecord submits r on behalf of the application. If r was appended, batch is its batch and
// previous is the preceding record in that batch, or NoRecord.
//
// If the buffer is full or there is no metadata, r waits behind earlier records for up to
// max.block.ms, counted from this call. Further records keep arriving meanwhile, whereas a real
// application thread would block and submit its next record later.
func (p *Producer) SendRecord(
	now sim.Time,
	r Record,
	out []Effect,
) (placed RecordStatus, batch BatchID, previous int32, effects []Effect) {
	p.acc.recycleBatches()
	if reason := p.rejectionReason(r); reason != 0 {
		return RecordRejected, NoBatch, NoRecord, append(out, Effect{
			Kind: RecordDropped, RecordID: r.ID, Outcome: reason,
		})
	}
	if p.waitingRecords.length == 0 && p.canAppend() {
		batch, previous = p.steps.appendRecord(p, now, r)
		if batch != NoBatch {
			if p.acc.hasBrokersToDrain || p.acc.batches[batch].RecordCount == 1 {
				out = p.runDueActions(now, out)
			}
			return RecordAppended, batch, previous, out
		}
	}
	if p.config.MaxBlock <= 0 {
		return RecordRejected, NoBatch, NoRecord, append(out, Effect{
			Kind: RecordDropped, RecordID: r.ID, Outcome: p.maxBlockTimeoutOutcome(),
		})
	}
	p.waitingRecords.push(waitingRecord{r, now.Add(p.config.MaxBlock)})
	if p.metadata.hasReceivedMetadata {
		p.acc.markBufferExhausted(now)
	}
	if p.acc.hasBrokersToDrain {
		out = p.runDueActions(now, out)
	}
	return RecordWaiting, NoBatch, NoRecord, p.scheduleWake(p.waitingRecords.front().deadline, out)
}

// rejectionReason returns the reason why r must be rejected immediately, or 0 if there is none.
func (p *Producer) rejectionReason(r Record) DeliveryOutcome {
	switch {
	case p.crashed:
		return OutcomeCrashed
	case isRecordTooLarge(&p.rules, p.config, r.Size):
		return OutcomeTooLarge
	}
	return 0
}

// IsRecordTooLarge reports whether the client rejects a record of the given size, regardless of the
// topic's settings.
func IsRecordTooLarge(client scenario.Client, c *scenario.ProducerConfig, size unit.Bytes) bool {
	return isRecordTooLarge(new(clientrules.ProducerOf(client)), c, size)
}

func isRecordTooLarge(rules *clientrules.Producer, c *scenario.ProducerConfig, size unit.Bytes) bool {
	if !rules.LimitsRecordToBatchSize { // KafkaProducer.ensureValidRecordSize, rd_kafka_msg_new0
		size += JavaBatchOverhead
		return size > c.MaxRequestSize || int64(size) > c.BufferMemory
	}
	return kgoBatchOverhead+size > c.BatchSize || int64(size) > c.BufferMemory
}

func (p *Producer) maxBlockTimeoutOutcome() DeliveryOutcome {
	if p.canAppend() {
		return OutcomeBufferFull
	}
	return OutcomeNoMetadata
}

// admitWaitingRecords moves waiting records into the buffer, oldest first, until one does not fit.
func (p *Producer) admitWaitingRecords(now sim.Time, out []Effect) []Effect {
	if p.waitingRecords.length == 0 || !p.canAppend() {
		return out
	}
	for p.waitingRecords.length > 0 {
		r := p.waitingRecords.front().record
		batch, previous := p.steps.appendRecord(p, now, r)
		if batch == NoBatch {
			p.acc.markBufferExhausted(now)
			return out
		}
		p.waitingRecords.pop()
		out = append(out, Effect{Kind: RecordAdmitted, RecordID: r.ID, Batch: batch, PreviousRecordID: previous})
	}
	p.acc.isBufferExhausted = false
	return out
}

// dropExpiredWaitingRecords fails the records that have waited for max.block.ms.
func (p *Producer) dropExpiredWaitingRecords(now sim.Time, out []Effect) []Effect {
	for p.waitingRecords.length > 0 && p.waitingRecords.front().deadline <= now {
		out = append(out, Effect{
			Kind: RecordDropped, RecordID: p.waitingRecords.front().record.ID, Outcome: p.maxBlockTimeoutOutcome(),
		})
		p.waitingRecords.pop()
	}
	return out
}

// canAppend reports whether the client has the metadata that it needs to buffer a record.
func (p *Producer) canAppend() bool {
	return p.metadata.hasReceivedMetadata || p.rules.QueuesWithoutMetadata
}

// appendRecordToBufferJava appends r as the Java client does (RecordAccumulator.append). Each batch reserves
// batch.size bytes of memory, however few records it ends up holding.
func (p *Producer) appendRecordToBufferJava(now sim.Time, r Record) (BatchID, int32) {
	keyed := r.Partition != AnyPartition
	partition := r.Partition
	if !keyed {
		partition = p.newPartitionPicker(now).stickyPartitionJava()
	}
	for {
		q := &p.acc.partitions[partition]
		tail := q.queue.tail
		if !keyed && (tail == NoBatch || p.acc.isFull(tail)) &&
			p.newPartitionPicker(now).updateStickyPartition(0, true) {
			partition = p.stickyPartition.partition
			continue
		}
		if tail != NoBatch && p.acc.batches[tail].flags&batchClosed == 0 {
			batch := &p.acc.batches[tail]
			if p.acc.estimateBatchSize(batch.uncompressedBytes)+r.Size <= batch.reservedMemory {
				return p.appendRecordJava(now, tail, r, keyed)
			}
			p.acc.batches[tail].flags |= batchClosed
			p.acc.updateReadiness(now, partition)
			continue
		}
		need := max(p.config.BatchSize, JavaBatchOverhead+r.Size)
		if int64(p.acc.memoryUsed+need) > p.config.BufferMemory {
			return NoBatch, NoRecord
		}
		b := p.acc.newBatch(now, partition)
		p.acc.memoryUsed += need
		p.acc.batches[b].reservedMemory = need
		return p.appendRecordJava(now, b, r, keyed)
	}
}

func (p *Producer) appendRecordJava(now sim.Time, b BatchID, r Record, keyed bool) (BatchID, int32) {
	before := p.acc.estimateBatchSize(p.acc.batches[b].uncompressedBytes)
	if p.acc.batches[b].RecordCount == 0 {
		before = 0 // Count the header of a new batch among the appended bytes, as Kafka does (appendNewBatch).
	}
	previous := p.acc.appendRecord(b, r)
	full := p.acc.isFull(b)
	if full || p.acc.batches[b].RecordCount == 1 {
		p.acc.updateReadiness(now, p.acc.batches[b].Partition)
	}
	if !keyed {
		p.newPartitionPicker(now).updateStickyPartition(p.acc.estimateBatchSize(p.acc.batches[b].uncompressedBytes)-
			before, full)
	}
	return b, previous
}

// appendRecordToBufferKgo appends r as kgo does (Client.produce, doPartition, recBuf.bufferRecord). The buffer
// limits the number and bytes of records, and the partition is chosen once there is room.
func (p *Producer) appendRecordToBufferKgo(now sim.Time, r Record) (BatchID, int32) {
	if !p.acc.hasRoomFor(r) {
		return NoBatch, NoRecord
	}
	partition := r.Partition
	if partition == AnyPartition {
		partition = p.newPartitionPicker(now).stickyPartitionKgo(r.Size)
	}
	b := p.acc.partitions[partition].queue.tail
	if b == NoBatch || !p.acc.fitsInBatch(b, r) {
		b = p.acc.newBatch(now, partition)
	}
	return b, p.acc.appendAndReserve(now, b, r)
}

// hasRoomFor reports whether r fits into a buffer that accounts for each record separately.
func (a *accumulator) hasRoomFor(r Record) bool {
	return a.recordCount < a.config.BufferRecords && int64(a.memoryUsed+r.Size) <= a.config.BufferMemory
}

// fitsInBatch reports whether batch b can take r, if batch.size counts bytes before compression.
func (a *accumulator) fitsInBatch(b BatchID, r Record) bool {
	return a.batches[b].flags&batchClosed == 0 &&
		kgoBatchOverhead+a.batches[b].uncompressedBytes+r.Size <= a.config.BatchSize
}

// RecordsPerFullBatch returns how many records of the given size fit into one batch. Only the Java client counts
// them after compression. Some libraries also limit their number.
func RecordsPerFullBatch(client scenario.Client, c *scenario.ProducerConfig, size unit.Bytes) float64 {
	rules := clientrules.ProducerOf(client)
	if rules.AllocatesBatches {
		return max(1, math.Floor(float64(c.BatchSize-JavaBatchOverhead)/EstimatedCompressedSize(c, float64(size))))
	}
	bytes, records := BatchCapacity(&rules, c)
	return float64(max(1, min(records, int64((bytes-kgoBatchOverhead)/size))))
}

// appendAndReserve adds r to batch b, reserves its memory and returns the batch's previous last record.
func (a *accumulator) appendAndReserve(now sim.Time, b BatchID, r Record) (previous int32) {
	previous = a.appendRecord(b, r)
	a.memoryUsed += r.Size
	a.batches[b].reservedMemory += r.Size
	if a.batches[b].RecordCount == 1 {
		a.updateReadiness(now, a.batches[b].Partition)
	}
	return previous
}
