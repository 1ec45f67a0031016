package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// A txnProgress tracks a transactional producer's current transaction from the application's side.
type txnProgress struct {
	stage          txnStage
	generation     int64 // number of the current transaction, used to ignore events of earlier transactions
	producerEpoch  int32 // producer epoch that the application sends with
	isOpen         bool  // whether records have been sent since the last commit
	hasSentOffsets bool  // whether the group coordinator has accepted the transaction's offsets
	// whether the client has given up on a batch, so that the transaction cannot commit
	hasFailedBatch bool
	heldRecords    []producer.Record // records held back during a commit, to be sent after it completes
}

// A txnStage is a stage of a producer's transaction.
type txnStage uint8

const (
	txnWriting  txnStage = iota
	txnFlushing          // the commit is waiting for outstanding produce responses
	txnEnding            // the commit is waiting for the transaction coordinator's decision
	txnEnded             // the transaction coordinator has committed or aborted, and its response is in flight
)

// tryAddRecordToTxn reports whether the application may send a record now, and begins a transaction if
// none is open. During a commit it holds the record back and returns false, because
// KafkaProducer.commitTransaction blocks and a producer has only one transaction at a time.
func (cl *clients) tryAddRecordToTxn(now sim.Time, i producerID, r producer.Record) bool {
	s := &cl.cluster.producers[i].txnProgress
	if s.stage != txnWriting {
		s.heldRecords = append(s.heldRecords, r)
		p := cl.partitionOfHeldRecord(i, r)
		cl.cluster.writes.partitions[p].latestWriter = i
		cl.cluster.addUnackedRecords(now, p, 1)
		return false
	}
	if !s.isOpen {
		s.isOpen = true
		s.generation++
		cl.engine.Schedule(now.Add(cl.topology.spec.Producers[cl.topology.producers[i].specIndex].CommitEvery),
			evTxnCommitDue, cl.producerNode(i), s.generation)
	}
	return true
}

// partitionOfHeldRecord returns the partition for which a held record waits in produce.stall.
// Records without keys have no partition yet, so they are spread evenly.
func (cl *clients) partitionOfHeldRecord(i producerID, r producer.Record) kafka.PartitionID {
	topic := &cl.topology.topics[cl.cluster.producers[i].topicIndex]
	if r.Partition == producer.AnyPartition {
		return topic.firstPartition +
			kafka.PartitionID(cl.cluster.records[r.ID].number%int64(topic.initialPartitionCount))
	}
	return topic.firstPartition + kafka.PartitionID(r.Partition)
}

// endWaitOfHeldRecords stops counting held records as waiting, because they were sent or discarded.
func (cl *clients) endWaitOfHeldRecords(now sim.Time, i producerID, held []producer.Record) {
	for _, r := range held {
		cl.cluster.removeUnackedRecords(now, cl.partitionOfHeldRecord(i, r), 1, noBatch)
	}
}

// onTransactionCommitDue starts committing a producer's transaction, or retries its request to the
// coordinator. A commit flushes all lingering batches and waits for their responses.
func (cl *clients) onTransactionCommitDue(now sim.Time, i producerID, generation int64) {
	p := &cl.cluster.producers[i]
	switch {
	case p.down || p.txnProgress.generation != generation:
	case p.txnProgress.stage == txnEnding:
		cl.endTransaction(now, i)
	case p.txnProgress.stage == txnWriting && cl.servers.exactlyOnceMemberOf(i) >= 0:
		cl.onTxnCommitDue(now, cl.servers.exactlyOnceMemberOf(i))
	default:
		cl.commitTransaction(now, i)
	}
}

// commitTransaction starts a transaction's commit by flushing the producer.
func (cl *clients) commitTransaction(now sim.Time, i producerID) {
	p := &cl.cluster.producers[i]
	p.txnProgress.stage = txnFlushing
	// Invalidate the pending commit interval timer, because this commit may start before it fires.
	p.txnProgress.generation++
	cl.applyProducerEffects(now, i, p.stateMachine.Flush(now, cl.producerEffectBuffer[:0]))
	cl.endTxnIfFlushed(now, i)
}

// endTxnIfFlushed continues a commit once the producer has no outstanding records.
func (cl *clients) endTxnIfFlushed(now sim.Time, i producerID) {
	p := &cl.cluster.producers[i]
	if p.txnProgress.stage == txnFlushing && p.stateMachine.OldestBatchTime() == sim.Never &&
		p.stateMachine.WaitingRecordCount() == 0 {
		p.txnProgress.stage = txnEnding
		cl.endTransaction(now, i)
	}
}

// endTransaction sends the commit to the transaction coordinator. An empty transaction ends without
// a request.
func (cl *clients) endTransaction(now sim.Time, i producerID) {
	p := &cl.cluster.producers[i]
	if cl.topology.producers[i].member < 0 && (p.txnProgress.hasFailedBatch || cl.isProducerFenced(i)) {
		cl.abortFailedTxn(now, i)
		return
	}
	if cl.isProducerFenced(i) {
		cl.recoverFromTxnAbort(now, i)
		return
	}
	if m := cl.servers.exactlyOnceMemberOf(i); m >= 0 && !p.txnProgress.hasSentOffsets {
		switch wait, outcome := cl.servers.sendOffsetsToTransaction(now, m); outcome {
		case txnOffsetsRejected:
			cl.abortConsumerTxn(now, i)
		case txnOffsetsAccepted:
			p.txnProgress.hasSentOffsets = true
			fallthrough
		case txnOffsetsRetry:
			cl.engine.Schedule(now.Add(wait), evTxnCommitDue, cl.producerNode(i), p.txnProgress.generation)
		}
		return
	}
	at := now
	if t := &cl.cluster.transactions.byProducer[i]; t.startedAt != sim.Never && !t.markersPending {
		answered, done := cl.servers.commitTransaction(now, i)
		if !done {
			cl.retryEndTransaction(now, i)
			return
		}
		at = answered
		p.txnProgress.producerEpoch = t.producerEpoch
	}
	p.txnProgress.stage = txnEnded
	p.relay.confirmBatches()
	cl.engine.Schedule(at, evTxnCommitted, cl.producerNode(i), p.txnProgress.generation)
}

// retryEndTransaction repeats a producer's request to its coordinator after a backoff.
func (cl *clients) retryEndTransaction(now sim.Time, i producerID) {
	p := &cl.cluster.producers[i]
	cl.engine.Schedule(now.Add(max(p.config.RetryBackoff, concurrentTxnRetryBackoff)), evTxnCommitDue,
		cl.producerNode(i), p.txnProgress.generation)
}

// abortFailedTxn aborts a transaction that has timed out or contains a failed batch
// (TransactionManager.maybeTransitionToErrorState). The application blocks until the coordinator is
// available and has written all pending markers. Until then, both EndTxn and InitProducerId fail with
// CONCURRENT_TRANSACTIONS (TransactionCoordinator.prepareInitProducerIdTransit).
func (cl *clients) abortFailedTxn(now sim.Time, i producerID) {
	_, status := cl.servers.txnCoordinator(now, i, cl.producerNode(i))
	if status != txnCoordinatorReady || cl.cluster.transactions.byProducer[i].markersPending {
		cl.retryEndTransaction(now, i)
		return
	}
	cl.servers.abortTransaction(now, i, way.FailedTransaction)
	cl.recoverFromTxnAbort(now, i)
}

// isProducerFenced reports whether the coordinator has aborted a producer's transaction and the application
// has not started a new one.
func (cl *clients) isProducerFenced(i producerID) bool {
	return cl.cluster.producers[i].config.Transactional &&
		cl.cluster.producers[i].txnProgress.producerEpoch != cl.cluster.transactions.byProducer[i].producerEpoch
}

// onProducerFenced handles a batch that fails after the coordinator has aborted its transaction. The
// application ends the transaction without waiting for its commit interval.
func (cl *clients) onProducerFenced(now sim.Time, i producerID, b *batchState) {
	b.abort(now, way.TransactionTimeout)
	if s := &cl.cluster.producers[i].txnProgress; s.stage == txnWriting && cl.isProducerFenced(i) {
		cl.engine.Schedule(now, evTxnCommitDue, cl.producerNode(i), s.generation)
	}
}

// recoverFromTxnAbort lets a fenced application continue with a new transaction. An exactly-once
// consumer reads its input again. A relay sends the records again. Other applications do not resend
// the aborted records, just as they do not resend records that expire.
func (cl *clients) recoverFromTxnAbort(now sim.Time, i producerID) {
	if cl.servers.exactlyOnceMemberOf(i) >= 0 {
		cl.abortConsumerTxn(now, i)
		return
	}
	cl.cluster.producers[i].stateMachine.OnTransactionAborted()
	cl.cluster.rewindRelay(now, i)
	s := &cl.cluster.producers[i].txnProgress
	s.stage = txnEnded
	s.producerEpoch = cl.cluster.transactions.byProducer[i].producerEpoch
	cl.engine.Schedule(now, evTxnCommitted, cl.producerNode(i), s.generation)
}

// initTransactions aborts the transaction that the previous process left open, and gives the new
// process an epoch that fences requests still in flight
// (TransactionCoordinator.handleInitProducerId).
func (cl *clients) initTransactions(now sim.Time, i producerID) {
	if !cl.cluster.producers[i].config.Transactional {
		return
	}
	cl.servers.abortTransaction(now, i, way.AbandonedTransaction)
	cl.cluster.transactions.byProducer[i].producerEpoch++
	cl.cluster.producers[i].txnProgress.producerEpoch = cl.cluster.transactions.byProducer[i].producerEpoch
}

// onTransactionEnded resumes an application after its transaction has ended, and sends the records
// that it held back.
func (cl *clients) onTransactionEnded(now sim.Time, i producerID, generation int64) {
	p := &cl.cluster.producers[i]
	if p.down || p.txnProgress.generation != generation {
		return
	}
	p.txnProgress.stage = txnWriting
	p.txnProgress.isOpen = false
	p.txnProgress.hasSentOffsets = false
	p.txnProgress.hasFailedBatch = false
	held := p.txnProgress.heldRecords
	p.txnProgress.heldRecords = nil
	for _, r := range held {
		if cl.tryAddRecordToTxn(now, i, r) {
			cl.passRecordToClientLibrary(now, i, r)
		}
	}
	cl.endWaitOfHeldRecords(now, i, held)
	if p.txnProgress.heldRecords == nil {
		p.txnProgress.heldRecords = held[:0]
	}
	cl.wakeRelay(now, i)
	if m := cl.servers.exactlyOnceMemberOf(i); m >= 0 {
		cl.onConsumerTxnCommitted(now, m)
	}
}

// discardTxnOnCrash resets a crashed producer's transaction state and counts its held records as
// lost.
func (cl *clients) discardTxnOnCrash(now sim.Time, i producerID) {
	s := &cl.cluster.producers[i].txnProgress
	cl.endWaitOfHeldRecords(now, i, s.heldRecords)
	for _, r := range s.heldRecords {
		cl.cluster.countDroppedRecords(i, recordID(r.ID), producer.OutcomeCrashed, singleTime(now))
	}
	*s = txnProgress{generation: s.generation + 1, producerEpoch: s.producerEpoch, heldRecords: s.heldRecords[:0]}
}

// abortConsumerTxn aborts the transaction of an exactly-once consumer that cannot commit. The
// consumer restarts from the committed offsets.
func (cl *clients) abortConsumerTxn(now sim.Time, i producerID) {
	// The group coordinator has rejected the transaction's offsets.
	p := &cl.cluster.producers[i]
	how := way.Rebalance
	if cl.isProducerFenced(i) {
		how = way.TransactionTimeout
	}
	cl.cluster.noteAbortedPolls(&cl.cluster.consumers.members[cl.servers.exactlyOnceMemberOf(i)], mishap{how, now})
	cl.servers.abortTransaction(now, i, way.FailedTransaction)
	p.stateMachine.OnTransactionAborted()
	cl.endWaitOfHeldRecords(now, i, p.txnProgress.heldRecords)
	p.txnProgress = txnProgress{
		generation:    p.txnProgress.generation + 1,
		producerEpoch: cl.cluster.transactions.byProducer[i].producerEpoch,
		heldRecords:   p.txnProgress.heldRecords[:0],
	}
	cl.onConsumerTxnAborted(now, cl.servers.exactlyOnceMemberOf(i))
}
