package producer

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// splitJava cuts a batch that a broker found too large into smaller ones. They keep its
// age and its sequences, count as never tried, and take nothing of buffer.memory
// (Sender.completeBatch, RecordAccumulator.splitAndReenqueue, ProducerBatch.split).
func (p *Producer) splitJava(q *producerPartition, id BatchID, records []Record, out []Effect) []Effect {
	big := p.acc.batches[id]
	if len(records) != int(big.Count) {
		panic(fmt.Sprintf("kafka: a batch of %d records is split, and the answer lists %d", big.Count, len(records)))
	}
	size := p.acc.splitSize(&big, records)
	piece, older, before := NoBatch, id, p.acc.placeInQueue(q, &big)
	room := unit.Bytes(0)
	for i, r := range records {
		if piece == NoBatch || p.acc.splitEstimate(p.acc.batches[piece].raw)+r.Size > room {
			room = max(size, javaBatchOverhead+r.Size)
			piece = p.acc.takeSlot(big.Partition, big.Created)
			p.acc.insertAfter(&p.acc.born, bornLinks, older, piece)
			p.acc.enqueue(q, before, piece)
			p.acc.batches[piece].flags |= batchClosed | batchPiece
			if big.flags&batchSequenced != 0 {
				b := &p.acc.batches[piece]
				b.flags |= batchSequenced
				b.ProducerID, b.Epoch, b.Sequence = big.ProducerID, big.Epoch, replication.AddSequence(big.Sequence, int32(i))
				p.acc.insertAfter(&q.flight, flightLinks, older, piece)
			}
			older, before = piece, piece
			out = append(out, Effect{Kind: BatchCut, Batch: piece})
		}
		p.acc.append(piece, r)
	}
	p.sequences.forget(&p.acc, q, id)
	return p.acc.end(id, OutcomeSplit, ProduceMessageTooLarge, -1, out)
}

// splitSize is how large the pieces of a batch become: batch.size, or half of a batch
// that is a piece itself, but room for its largest record.
func (a *accumulator) splitSize(b *Batch, records []Record) unit.Bytes {
	if b.flags&batchPiece == 0 {
		return a.config.BatchSize
	}
	size := b.Bytes / 2
	for _, r := range records {
		size = max(size, javaBatchOverhead+r.Size)
	}
	return size
}

// splitEstimate is how large a piece with raw bytes of records is taken to be: after a
// batch that was too large the client expects nothing of compression. It learns that
// anew from each batch that follows, which is left out: they are as large as before
// (CompressionRatioEstimator.java).
func (a *accumulator) splitEstimate(raw unit.Bytes) unit.Bytes {
	if a.config.CompressionRatio != 1 {
		raw = unit.Bytes(float64(raw) * javaCompressionSafety)
	}
	return javaBatchOverhead + raw
}
