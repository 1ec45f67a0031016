package producer

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// splitBatchJava splits a batch that the broker rejected as too large. The new batches keep its creation
// time and sequence numbers, start with zero attempts, and use no buffer.memory
// (Sender.completeBatch, RecordAccumulator.splitAndReenqueue, ProducerBatch.split).
func (p *Producer) splitBatchJava(q *producerPartition, id BatchID, records []Record, out []Effect) []Effect {
	oversized := p.acc.batches[id]
	if len(records) != int(oversized.RecordCount) {
		panic(fmt.Sprintf("producer: a batch of %d records is split, and the answer lists %d",
			oversized.RecordCount, len(records)))
	}
	size := p.acc.splitTargetSize(&oversized, records)
	piece := NoBatch
	older := id
	before := p.acc.requeuePredecessor(q, &oversized)
	room := unit.Bytes(0)
	for i, r := range records {
		if piece == NoBatch || p.acc.estimateSplitBatchSize(p.acc.batches[piece].uncompressedBytes)+r.Size > room {
			room = max(size, JavaBatchOverhead+r.Size)
			piece = p.acc.allocateBatch(oversized.Partition, oversized.CreatedAt)
			p.acc.insertAfter(&p.acc.incompleteBatches, incompleteBatchList, older, piece)
			p.acc.enqueue(q, before, piece)
			p.acc.batches[piece].flags |= batchClosed | batchFromSplit
			if oversized.flags&batchHasSequence != 0 {
				b := &p.acc.batches[piece]
				b.flags |= batchHasSequence
				b.ProducerID = oversized.ProducerID
				b.ProducerEpoch = oversized.ProducerEpoch
				b.BaseSequence = replication.IncrementSequence(oversized.BaseSequence, int32(i))
				p.acc.insertAfter(&q.unackedBatches, unackedBatchList, older, piece)
			}
			older = piece
			before = piece
			out = append(out, Effect{Kind: SplitBatchCreated, Batch: piece})
		}
		p.acc.appendRecord(piece, r)
	}
	p.sequenceTracker.untrackBatch(&p.acc, q, id)
	return p.acc.completeBatch(id, OutcomeSplit, ProduceMessageTooLarge, -1, out)
}

// splitTargetSize returns the target size for the pieces of b. It is batch.size for the first split. If b
// itself came from a split, it is half of b's size, but at least enough for its largest record.
func (a *accumulator) splitTargetSize(b *Batch, records []Record) unit.Bytes {
	if b.flags&batchFromSplit == 0 {
		return a.config.BatchSize
	}
	size := b.Bytes / 2
	for _, r := range records {
		size = max(size, JavaBatchOverhead+r.Size)
	}
	return size
}

// estimateSplitBatchSize returns the estimated size of a batch created by a split, given the
// uncompressed size of its records. After a batch was too large, the client assumes no compression.
// The real client then relearns the compression ratio from later batches
// (CompressionRatioEstimator.java); the model skips this and keeps later batches at their previous
// size.
func (a *accumulator) estimateSplitBatchSize(uncompressed unit.Bytes) unit.Bytes {
	if a.config.CompressionRatio != 1 {
		uncompressed = unit.Bytes(float64(uncompressed) * javaCompressionSafetyFactor)
	}
	return JavaBatchOverhead + uncompressed
}
