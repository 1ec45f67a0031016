package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
)

// lastSequence is the sequence of a batch's last record; sequences wrap from
// 2³¹−1 to 0 (DefaultRecordBatch.incrementSequence).
func lastSequence(first, count int32) int32 {
	return int32((int64(first) + int64(count) - 1) & 0x7fffffff)
}

// admit runs the idempotence check of a batch and reports whether it is to be
// appended; if not, the part's code says what to answer, with the offset of a
// duplicate.
func (rep *replica) admit(p *part, count int32) bool {
	known := rep.producers.Of(p.pid)
	verdict, offset := known.Check(p.pepoch, p.sequence, lastSequence(p.sequence, count))
	switch verdict {
	case replication.DedupAppend:
		known.Append(p.pepoch, p.sequence, lastSequence(p.sequence, count), rep.log.end)
		return true
	case replication.DedupDuplicate:
		p.code, p.from = uint8(producer.ProduceOK), offset
	case replication.DedupOutOfOrder:
		p.code = uint8(producer.ProduceOutOfOrderSequence)
	case replication.DedupFenced:
		p.code = uint8(producer.ProduceInvalidProducerEpoch)
	}
	return false
}

// remember rebuilds what a new leader knows of its producers from its log, as a
// follower's producer state follows its log (ProducerStateManager).
func (s *servers) remember(rep *replica) {
	rep.producers.Forget()
	s.recallTransactions(rep)
	for _, e := range rep.log.entries {
		if b := &s.cluster.batches[e.batch]; b.fate != fateCommit && b.pid >= 0 {
			rep.producers.Of(b.pid).Append(b.epoch, b.sequence, lastSequence(b.sequence, b.count), e.base)
		}
	}
}

// recallTransactions finds in a new leader's log where open transactions begin.
func (s *servers) recallTransactions(rep *replica) {
	t := &s.cluster.transactions
	if len(t.of) == 0 || rep.epoch < t.leaders[rep.partition] {
		return
	}
	t.leaders[rep.partition] = rep.epoch
	t.starts[rep.partition] = t.starts[rep.partition][:0]
	for _, e := range rep.log.entries {
		if b := &s.cluster.batches[e.batch]; t.has(b) {
			t.join(b.producer, rep.partition, e.base)
		}
	}
}
