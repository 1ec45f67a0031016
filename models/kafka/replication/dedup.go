package replication

import (
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// retainedBatchCount is how many batches a broker remembers of each producer and
// partition (storage/.../ProducerStateEntry.NUM_BATCHES_TO_RETAIN).
const retainedBatchCount = 5

// NoProducerEpoch means that there is no producer epoch (RecordBatch.NO_PRODUCER_EPOCH).
const NoProducerEpoch int16 = -1

// SequenceCheckResult is a partition leader's decision on a batch from an idempotent producer.
type SequenceCheckResult uint8

// Results of ProducerState.CheckSequence.
const (
	// DedupAppend means that the batch is next in sequence and can be appended.
	DedupAppend SequenceCheckResult = iota + 1
	// DedupDuplicate means that the batch was already appended. The leader responds with ProduceOK
	// and the original offset.
	DedupDuplicate
	// DedupOutOfOrder means that the sequence is unexpected. The leader responds with
	// ProduceOutOfOrderSequence.
	DedupOutOfOrder
	// DedupFenced means that the producer epoch is old. The leader responds with
	// ProduceInvalidProducerEpoch.
	DedupFenced
)

// A ProducerState is a partition's record of one producer: its epoch and its last five batches. The
// zero value is an unknown producer. It contains no pointers, so copies are independent and states
// can be compared with ==.
//
// Source: storage/.../ProducerStateEntry.java, ProducerAppendInfo.java,
// UnifiedLog.analyzeAndValidateProducerState.
type ProducerState struct {
	batchCount uint8                             // number of entries used in batches; 0 for an unknown producer
	epoch      int16                             // producer epoch of the retained batches
	batches    [retainedBatchCount]appendedBatch // the producer's most recently appended batches, oldest first
}

// appendedBatch holds the sequences and offset of one retained batch.
type appendedBatch struct {
	firstSequence, lastSequence int32
	firstOffset                 kafka.Offset
}

// CheckSequence validates the epoch and sequences of a client's batch. Sequences wrap from 2³¹−1 to 0. For
// DedupDuplicate, offset is the first offset of the original batch.
//
// A partition accepts any sequence from an unknown producer (ProducerAppendInfo.checkSequence).
// After a truncation or an unclean election, a retry can therefore be appended even though an
// earlier batch is missing.
func (s *ProducerState) CheckSequence(
	epoch int16,
	firstSequence, lastSequence int32,
) (verdict SequenceCheckResult, offset kafka.Offset) {
	if s.batchCount == 0 {
		return DedupAppend, -1
	}
	if epoch == s.epoch {
		for _, b := range s.batches[:s.batchCount] {
			if b.firstSequence == firstSequence && b.lastSequence == lastSequence {
				return DedupDuplicate, b.firstOffset
			}
		}
	}
	expected := int32(0) // Expect sequence 0 unless the batch continues the current producer epoch.
	if epoch == s.epoch {
		expected = IncrementSequence(s.batches[s.batchCount-1].lastSequence, 1)
	}
	switch {
	case epoch < s.epoch:
		return DedupFenced, -1
	case firstSequence != expected:
		return DedupOutOfOrder, -1
	default:
		return DedupAppend, -1
	}
}

// AddBatch records a batch that passed CheckSequence, or that a follower received through
// replication without a check. A new producer epoch discards the batches of the old epoch.
func (s *ProducerState) AddBatch(epoch int16, firstSequence, lastSequence int32, firstOffset kafka.Offset) {
	if epoch != s.epoch {
		*s = ProducerState{epoch: epoch}
	}
	if s.batchCount == retainedBatchCount {
		copy(s.batches[:], s.batches[1:])
		s.batchCount--
	}
	s.batches[s.batchCount] = appendedBatch{firstSequence, lastSequence, firstOffset}
	s.batchCount++
}

// Epoch returns the producer's epoch, or NoProducerEpoch if the producer is unknown.
func (s *ProducerState) Epoch() int16 {
	if s.batchCount == 0 {
		return NoProducerEpoch
	}
	return s.epoch
}

// ProducerStates holds the state of every producer that has written to a partition, keyed by
// producer id (storage/.../ProducerStateManager.java). The zero value is empty and ready to use.
type ProducerStates struct {
	producers       []producerEntry // state of each producer, sorted by producer id
	firstID, lastID int64           // ids of the first and the last entry, if there are any
}

// producerEntry is the state of a producer that has written to a partition.
type producerEntry struct {
	id    int64
	state ProducerState
}

// GetOrCreate returns the state of a producer, adding an empty one if needed. The pointer is valid
// until the next call.
func (s *ProducerStates) GetOrCreate(id int64) *ProducerState {
	// The instances of a producer have consecutive ids, so the distances from both ends leave few positions to search.
	count := int64(len(s.producers))
	low := min(count, max(0, count-1-(s.lastID-id)))
	high := max(0, min(count, id-s.firstID))
	at := int(low) + sort.Search(int(high-low), func(i int) bool { return s.producers[int(low)+i].id >= id })
	if at == len(s.producers) || s.producers[at].id != id {
		s.producers = slices.Insert(s.producers, at, producerEntry{id: id})
		s.firstID = s.producers[0].id
		s.lastID = s.producers[count].id
	}
	return &s.producers[at].state
}

// Clear removes the state of all producers.
func (s *ProducerStates) Clear() { s.producers = s.producers[:0] }

// IncrementSequence returns the sequence number n records after s, for n ≥ 0. It wraps from 2³¹−1 to 0
// (DefaultRecordBatch.incrementSequence).
func IncrementSequence(s, n int32) int32 { return int32((int64(s) + int64(n)) & 0x7fffffff) }
