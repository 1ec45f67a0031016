package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// The files common*.go implement clientrules.CommonSteps. They follow only the rules of the table, and
// docs/kafka.md B cites each library's source. This file appends and sends records.

// BatchCapacity returns the bytes before compression, and the records, at which a batch is full.
func BatchCapacity(rules *clientrules.Producer, c *scenario.ProducerConfig) (bytes unit.Bytes, records int64) {
	bytes = c.BatchSize
	records = unlimited
	if rules.GrowsOneBatch {
		bytes = c.MaxRequestSize
	}
	if limit := max(c.Librdkafka.BatchRecords, c.Library.BatchRecords); limit > 0 {
		records = int64(limit)
	}
	return bytes, records
}

// appendRecordCommon appends r to the last batch of its partition, or to a new one.
func (p *Producer) appendRecordCommon(now sim.Time, r Record) (BatchID, int32) {
	if !p.acc.hasRoomFor(r) {
		return NoBatch, NoRecord
	}
	partition := r.Partition
	if partition == AnyPartition {
		if p.stickyPartition.partition == AnyPartition { // A record that has to wait keeps its partition.
			p.stickyPartition.partition = p.pickPartitionPerRecord(now)
			if p.picksTwice && !p.fitsOpenBatch(now, p.stickyPartition.partition, r) {
				p.stickyPartition.partition = p.pickPartitionPerRecord(now)
			}
		}
		partition = p.stickyPartition.partition
	}
	id := p.acc.partitions[partition].queue.tail
	switch {
	case p.fitsOpenBatch(now, partition, r):
	case !p.isBatchOpen(now, id):
		id = p.acc.newBatch(now, partition)
	case p.rules.GrowsOneBatch:
		return NoBatch, NoRecord
	default:
		p.acc.stopLinger(id)
		p.acc.updateReadiness(now, partition)
		id = p.acc.newBatch(now, partition)
	}
	previous := p.acc.appendAndReserve(now, id, r)
	b := &p.acc.batches[id]
	if r.Partition == AnyPartition {
		p.stickyPartition.partition = AnyPartition
		b.flags |= batchHasNoKey
	}
	if _, maxRecords := BatchCapacity(&p.rules, p.config); int64(b.RecordCount) >= maxRecords {
		b.flags |= batchClosed
	}
	if b.flags&batchLingering != 0 &&
		(int64(b.RecordCount) >= p.recordsToEndLinger() || b.uncompressedBytes >= p.config.BatchSize) {
		p.acc.stopLinger(id)
		p.acc.updateReadiness(now, partition)
	}
	return id, previous
}

// isBatchOpen reports whether a batch, which may be NoBatch, still takes records that fit into it.
func (p *Producer) isBatchOpen(now sim.Time, id BatchID) bool {
	return id != NoBatch && p.acc.batches[id].flags&batchClosed == 0 && now < p.closingTime(&p.acc.batches[id])
}

// fitsOpenBatch reports whether the last batch of a partition takes a record.
func (p *Producer) fitsOpenBatch(now sim.Time, partition int32, r Record) bool {
	id := p.acc.partitions[partition].queue.tail
	maxBytes, _ := BatchCapacity(&p.rules, p.config)
	return p.isBatchOpen(now, id) && kgoBatchOverhead+p.acc.batches[id].uncompressedBytes+r.Size <= maxBytes
}

// runLimitCommon mirrors appendRecordCommon.
func (p *Producer) runLimitCommon(b *Batch) runLimit {
	bytes, records := BatchCapacity(&p.rules, p.config)
	if b.flags&batchLingering != 0 {
		bytes = min(bytes, p.config.BatchSize)
		records = p.recordsToEndLinger()
	}
	return runLimit{
		records - int64(b.RecordCount) - 1, bytes - kgoBatchOverhead - b.uncompressedBytes, p.closingTime(b),
	}
}

// closingTime returns the time from which a batch takes no more records, or Never.
func (p *Producer) closingTime(b *Batch) sim.Time {
	if p.rules.ClosesAfterLinger {
		return b.CreatedAt.Add(p.config.Linger)
	}
	return sim.Never
}

// recordsToEndLinger returns the number of records at which a batch stops waiting for more.
func (p *Producer) recordsToEndLinger() int64 {
	if n := max(p.config.Library.FlushRecords, p.config.Library.BatchRecords); n > 0 {
		return int64(n)
	}
	return unlimited
}

// pickPartitionPerRecord chooses the partition of one record without a key.
func (p *Producer) pickPartitionPerRecord(now sim.Time) int32 {
	if p.rules.Keyless == clientrules.RoundRobin && p.partitioner == scenario.DefaultPartitioner {
		// KafkaJS starts at random, and instances of other libraries soon drift apart.
		if p.lastRoundRobinPartition == AnyPartition {
			p.lastRoundRobinPartition = int32(p.rng.IntN(p.knownPartitionCount))
		}
		p.lastRoundRobinPartition = (p.lastRoundRobinPartition + 1) % int32(p.knownPartitionCount)
		return p.lastRoundRobinPartition
	}
	return p.newPartitionPicker(now).pickPartitionJava() // uniform among the preferred partitions
}

// drainBatchesCommon builds a request. Unless it carries one partition, lingering batches go along with the ready ones.
func (p *Producer) drainBatchesCommon(now sim.Time, id kafka.BrokerID, out []Effect) (drainedBatches, []Effect) {
	b := &p.connections.brokers[id]
	d := drainedBatches{first: NoBatch, last: NoBatch}
	isOrdered := p.config.Acks != scenario.AcksNone &&
		(p.rules.OneBatchInFlight || p.config.Idempotence || p.config.MaxInFlight == 1)
	for partition := range p.acc.partitionsToDrain(id, p.acc.firstPartitionToDrain(id, b.nextDrainPartition)) {
		q := &p.acc.partitions[partition]
		head := q.queue.head
		if q.muted || q.awaitingMetadata || p.acc.batches[head].retryAt > now ||
			p.sequenceTracker.shouldStopDrain(&p.acc, q, head) ||
			(p.rules.OnePartitionPerRequest && !p.acc.readyPartitions.has(partition)) {
			continue
		}
		out = p.endRun(now, head, out)
		if d.count > 0 && !p.rules.GrowsOneBatch && d.bytes+p.acc.batches[head].Bytes > p.config.MaxRequestSize {
			break
		}
		out = p.expireBehindHead(now, q, out)
		p.acc.drainBatch(&d, head)
		p.sequenceTracker.assignSequence(&p.acc, q, head)
		q.muted = isOrdered
		b.nextDrainPartition = partition + 1
		p.acc.updateReadiness(now, partition)
		if p.rules.OnePartitionPerRequest {
			break
		}
	}
	p.acc.mayAdmitRecords = p.acc.mayAdmitRecords || (p.rules.GrowsOneBatch && d.count > 0)
	return d, out
}

// awaitConnection makes the ready partitions of a broker wait for the outcome of its connection attempt, even if
// they get another leader meanwhile.
func (p *Producer) awaitConnection(now sim.Time, id kafka.BrokerID) {
	if !p.rules.ConnectUsesRetry {
		return
	}
	led := p.acc.partitionsLedBy(id)
	for partition := range p.acc.readyPartitions.commonMembers(led, 0) {
		q := &p.acc.partitions[partition]
		q.muted = true
		q.connectingTo = id
		p.acc.updateReadiness(now, partition)
	}
}

// endConnectionAttempt releases the partitions of awaitConnection. If the attempt has failed, so has one attempt of
// each batch that waited for it.
func (p *Producer) endConnectionAttempt(now sim.Time, id kafka.BrokerID, hasFailed bool, out []Effect) []Effect {
	if !p.rules.ConnectUsesRetry {
		return out
	}
	for partition := range p.acc.partitions {
		q := &p.acc.partitions[partition]
		if q.connectingTo != id {
			continue
		}
		q.muted = false
		q.connectingTo = kafka.NoBroker
		if hasFailed {
			out = p.failQueuedAttempts(now, q, out)
		}
		p.acc.updateReadiness(now, int32(partition))
	}
	return out
}

// failQueuedAttempts counts a failed attempt for a partition's first batch, or for all if each is a send of its own.
func (p *Producer) failQueuedAttempts(now sim.Time, q *producerPartition, out []Effect) []Effect {
	id := q.queue.head
	if p.rules.RetriesEachSend {
		id = q.queue.tail // Go backwards, because a batch that returns to the queue becomes its head.
	}
	for id != NoBatch {
		previous := p.acc.batches[id].linksByList[partitionQueueList].prev
		out = p.endRun(now, id, out)
		p.acc.dequeue(q, id)
		p.acc.batches[id].flags |= batchClosed
		out = p.retryOrFail(now, id, ProduceNetworkError, true, out)
		id = previous
	}
	return out
}
