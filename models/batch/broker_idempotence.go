package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// lastSequence returns the sequence number of a batch's last record. Sequence numbers wrap from
// 2³¹−1 to 0 (DefaultRecordBatch.incrementSequence).
func lastSequence(first, count int32) int32 {
	return int32((int64(first) + int64(count) - 1) & 0x7fffffff)
}

// checkSequence runs the idempotence check on a batch and reports whether it should be appended. If
// not, it sets the response code in p, and the original offset if the batch is a duplicate.
func (rep *replica) checkSequence(p *partitionData, count int32) bool {
	state := rep.producers.GetOrCreate(p.kafkaProducerID)
	verdict, offset := state.CheckSequence(p.producerEpoch, p.baseSequence, lastSequence(p.baseSequence, count))
	switch verdict {
	case replication.DedupAppend:
		state.AddBatch(p.producerEpoch, p.baseSequence, lastSequence(p.baseSequence, count), rep.log.endOffset)
		return true
	case replication.DedupDuplicate:
		p.errorCode = uint8(producer.ProduceOK)
		p.fromOffset = offset
	case replication.DedupOutOfOrder:
		p.errorCode = uint8(producer.ProduceOutOfOrderSequence)
	case replication.DedupFenced:
		p.errorCode = uint8(producer.ProduceInvalidProducerEpoch)
	}
	return false
}

// overtakesFirstBatch reports whether a batch arrives before its producer's first batch of the run, at a
// leader that knows the producer from before the run. Only a leader that does not know the producer
// accepts such a batch (KAFKA-14359). That includes added partitions, and logs whose start may have been
// deleted.
func (s *servers) overtakesFirstBatch(rep *replica, p *partitionData) bool {
	if !s.topology.clusterOf(rep.broker).HasEstablishedProducers() || p.kafkaProducerID < 0 || p.baseSequence == 0 ||
		rep.log.startOffset > 0 ||
		rep.producers.GetOrCreate(p.kafkaProducerID).Epoch() != replication.NoProducerEpoch {
		return false
	}
	topic := &s.topology.topics[s.topology.partitions[rep.partition].topicIndex]
	return int(rep.partition)-int(topic.firstPartition) < topic.initialPartitionCount &&
		!slices.ContainsFunc(s.topology.spec.Faults, func(f scenario.Fault) bool { return f.Kind == scenario.DiskLoss })
}

// rebuildProducerState rebuilds a new leader's producer state from its log. In Kafka, followers
// maintain this state as they append (ProducerStateManager).
func (s *servers) rebuildProducerState(rep *replica) {
	rep.producers.Clear()
	s.rebuildOpenTransactions(rep)
	for _, e := range rep.log.entries {
		if b := &s.cluster.batches[e.batch]; b.outcome != batchFromGroupCoordinator && b.kafkaProducerID >= 0 {
			rep.producers.GetOrCreate(b.kafkaProducerID).AddBatch(b.producerEpoch, b.baseSequence,
				lastSequence(b.baseSequence, b.recordCount), e.baseOffset)
		}
	}
}

// rebuildOpenTransactions finds the first offset of each open transaction in a new leader's log.
func (s *servers) rebuildOpenTransactions(rep *replica) {
	t := &s.cluster.transactions
	if len(t.byProducer) == 0 || rep.leaderEpoch < t.leaderEpochs[rep.partition] {
		return
	}
	t.leaderEpochs[rep.partition] = rep.leaderEpoch
	t.openTxnStartsByPartition[rep.partition] = t.openTxnStartsByPartition[rep.partition][:0]
	for _, e := range rep.log.entries {
		if b := &s.cluster.batches[e.batch]; t.containsBatch(b) {
			t.addPartition(b.producer, rep.partition, e.baseOffset)
		}
	}
}
