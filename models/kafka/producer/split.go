package producer

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// splitJava splits a batch that the broker rejected as too large. The new batches keep its creation
// time and sequence numbers, start with zero attempts, and use no buffer.memory
// (Sender.completeBatch, RecordAccumulator.splitAndReenqueue, ProducerBatch.split).
func (p *Producer) splitJava(q *producerPartition, id BatchID, records []Record, out []Effect) []Effect {
	big := p.acc.batches[id]
	if len(records) != int(big.Count) {
		panic(fmt.Sprintf("producer: a batch of %d records is split, and the answer lists %d", big.Count, len(records)))
	}
	size := p.acc.splitSize(&big, records)
	piece, older, before := NoBatch, id, p.acc.requeuePredecessor(q, &big)
	room := unit.Bytes(0)
	for i, r := range records {
		if piece == NoBatch || p.acc.estimateSplitBatchSize(p.acc.batches[piece].uncompressedBytes)+r.Size > room {
			room = max(size, javaBatchOverhead+r.Size)
			piece = p.acc.allocateBatch(big.Partition, big.Created)
			p.acc.insertAfter(&p.acc.incomplete, incompleteLinks, older, piece)
			p.acc.enqueue(q, before, piece)
			p.acc.batches[piece].flags |= batchClosed | batchFromSplit
			if big.flags&batchSequenced != 0 {
				b := &p.acc.batches[piece]
				b.flags |= batchSequenced
				b.ProducerID, b.Epoch, b.Sequence = big.ProducerID, big.Epoch, replication.AddSequence(big.Sequence, int32(i))
				p.acc.insertAfter(&q.unacked, unackedLinks, older, piece)
			}
			older, before = piece, piece
			out = append(out, Effect{Kind: SplitBatchCreated, Batch: piece})
		}
		p.acc.appendRecord(piece, r)
	}
	p.sequences.untrackBatch(&p.acc, q, id)
	return p.acc.completeBatch(id, OutcomeSplit, ProduceMessageTooLarge, -1, out)
}

// splitSize returns the target size for the pieces of b. It is batch.size for the first split. If b
// itself came from a split, it is half of b's size, but at least enough for its largest record.
func (a *accumulator) splitSize(b *Batch, records []Record) unit.Bytes {
	if b.flags&batchFromSplit == 0 {
		return a.config.BatchSize
	}
	size := b.Bytes / 2
	for _, r := range records {
		size = max(size, javaBatchOverhead+r.Size)
	}
	return size
}

// estimateSplitBatchSize returns the estimated size of a split batch with raw bytes of records.
// After a batch was too large, the client assumes no compression. The real client then relearns the
// ratio from later batches (CompressionRatioEstimator.java); the model skips this and keeps later
// batches at their previous size.
func (a *accumulator) estimateSplitBatchSize(raw unit.Bytes) unit.Bytes {
	if a.config.CompressionRatio != 1 {
		raw = unit.Bytes(float64(raw) * javaCompressionSafetyFactor)
	}
	return javaBatchOverhead + raw
}
