package producer

import (
	"iter"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// An accumulator holds a producer's incomplete records as batches, with one queue per partition,
// and tracks which partitions are ready to send (RecordAccumulator.java; kgo's recBuf and sink). It
// tracks partition leaders, but not connections or requests.
type accumulator struct {
	rules  clientrules.Producer
	config *scenario.ProducerConfig

	partitions              []producerPartition
	nonEmptyPartitions      indexSet // partitions with queued batches
	readyPartitions         indexSet // partitions whose first queued batch may be sent now
	partitionsInBackoff     indexSet // partitions whose first batch may be in retry backoff
	leaderlessPartitions    indexSet
	allPartitions           indexSet // set of every partition, for use as a mask
	partitionsByLeader      indexSet // bit sets of the partitions that each broker leads, concatenated in broker order
	brokersToDrain          indexSet // brokers that may have something new to send
	hasBrokersToDrain       bool
	wordsPerPartitionBitset int

	batches           []Batch
	lastBatchSerial   int32
	firstFreeBatch    BatchID
	batchesToRecycle  []BatchID
	incompleteBatches batchList
	lingeringBatches  batchList

	isBufferExhausted bool // true while a record is waiting for buffer memory
	// true if buffer memory was released or metadata arrived since waiting records were last admitted
	mayAdmitRecords    bool
	recordCount        int64
	memoryUsed         unit.Bytes
	usedPartitionCount int // number of partitions for which the producer has created at least one batch
}

// A producerPartition holds a producer's metadata, batches and sequence state for one partition.
type producerPartition struct {
	leader            kafka.BrokerID
	leaderEpoch       kafka.LeaderEpoch // newest leader epoch seen
	allReplicasInSync bool              // every replica is in the ISR
	// true if the last metadata listed no leader, so franz-go keeps the previous leader
	hasMetadataLoadError bool
	// true while the client sends nothing until new metadata arrives (franz-go's "failing" flag)
	awaitingMetadata bool
	// true while the client holds back sends because a batch is in flight or waits for a connection
	muted bool
	// true if the last response from the current leader was a success (franz-go's okOnSink)
	lastSendSucceeded bool
	// true if a Java producer must renumber this partition's batches at the next epoch bump
	needsSequenceRewrite bool
	// true if franz-go must restart sequences at 0 once no batch is in flight (needSeqReset)
	needsSequenceReset bool
	hasHadBatch        bool

	queue                batchList // batches waiting to be sent, in order
	lastRequeued         BatchID   // a hint for enqueueInOrder; the ID may have been reused
	queuedBatchCount     int32
	inFlightRequestCount int32 // number of requests in flight that contain a batch of this partition
	inFlightRecordCount  int32 // number of records in flight; used only by an idempotent librdkafka producer
	// broker to which this partition's in-flight requests were sent (franz-go's inflightOnSink)
	inFlightBroker kafka.BrokerID
	// number of this partition's records that are neither acknowledged nor failed yet
	bufferedRecordCount int64
	// unackedBatches lists unacknowledged batches in sequence order. For franz-go (kgo), these are
	// the batches sent and not yet answered. For an idempotent Java producer, they are all
	// incomplete batches that have a sequence number, whether in flight or requeued.
	unackedBatches batchList

	nextSequence         int32 // sequence of the next batch to be sent
	firstUnackedSequence int32 // sequence number of the oldest unacknowledged batch (franz-go's batch0Seq)
	lastAckedSequence    int32 // sequence number of the last acknowledged record; -1 if there is none
	producerEpoch        int16 // producer epoch that the partition's sequence numbers belong to
	// sequence number that follows the last batch that expired after a retry; -1 if none (Java only)
	unresolvedSequence int32

	connectingTo     kafka.BrokerID // broker for whose connection the queued batches wait, or NoBroker
	failedLookups    int32          // number of consecutive lookups that found no leader
	breakerOpenUntil sim.Time
}

func newAccumulator(rules clientrules.Producer, config *scenario.ProducerConfig, partitions, brokers int) accumulator {
	words := bitsetWordCount(partitions)
	a := accumulator{
		rules: rules, config: config,
		partitions:              make([]producerPartition, partitions),
		nonEmptyPartitions:      make(indexSet, words),
		readyPartitions:         make(indexSet, words),
		partitionsInBackoff:     make(indexSet, words),
		leaderlessPartitions:    make(indexSet, words),
		allPartitions:           make(indexSet, words),
		partitionsByLeader:      make(indexSet, words*(brokers+1)),
		brokersToDrain:          make(indexSet, bitsetWordCount(brokers+1)),
		wordsPerPartitionBitset: words,
		firstFreeBatch:          NoBatch,
	}
	for i := range a.partitions {
		a.allPartitions.add(int32(i))
	}
	return a
}

// reset clears all leaders, queues and records.
func (a *accumulator) reset() {
	for i := range a.partitions {
		a.partitions[i] = producerPartition{
			leader:             kafka.NoBroker,
			leaderEpoch:        -1,
			queue:              emptyBatchList(),
			unackedBatches:     emptyBatchList(),
			inFlightBroker:     kafka.NoBroker,
			connectingTo:       kafka.NoBroker,
			lastAckedSequence:  -1,
			producerEpoch:      replication.NoProducerEpoch,
			unresolvedSequence: -1,
		}
	}
	a.nonEmptyPartitions.clear()
	a.readyPartitions.clear()
	a.partitionsInBackoff.clear()
	a.partitionsByLeader.clear()
	a.brokersToDrain.clear()
	copy(a.leaderlessPartitions, a.allPartitions)
	a.hasBrokersToDrain = false
	a.incompleteBatches = emptyBatchList()
	a.lingeringBatches = emptyBatchList()
	a.isBufferExhausted = false
	a.mayAdmitRecords = false
	a.recordCount = 0
	a.memoryUsed = 0
	a.usedPartitionCount = 0
}

// appendRecord adds r to batch b and returns the id of the batch's previous last record.
func (a *accumulator) appendRecord(b BatchID, r Record) (previous int32) {
	batch := &a.batches[b]
	previous = batch.LastRecordID
	if batch.RecordCount == 0 {
		batch.FirstRecordID = r.ID
	}
	batch.LastRecordID = r.ID
	a.growBatch(batch, 1, r.Size)
	return previous
}

// growBatch counts further records, of the given total size, in a batch.
func (a *accumulator) growBatch(batch *Batch, count int64, size unit.Bytes) {
	batch.RecordCount += int32(count)
	batch.uncompressedBytes += size
	batch.Bytes = a.wireSize(batch.uncompressedBytes)
	a.partitions[batch.Partition].bufferedRecordCount += count
	a.recordCount += count
}

// estimateBatchSize returns the Java client's size estimate for a batch whose records have the
// given uncompressed size (MemoryRecordsBuilder.estimatedBytesWritten).
func (a *accumulator) estimateBatchSize(uncompressed unit.Bytes) unit.Bytes {
	if a.config.CompressionRatio != 1 {
		uncompressed = unit.Bytes(EstimatedCompressedSize(a.config, float64(uncompressed)))
	}
	return JavaBatchOverhead + uncompressed
}

// EstimatedCompressedSize returns the bytes that the Java client reserves in a batch for records of
// the given uncompressed size in bytes.
func EstimatedCompressedSize(c *scenario.ProducerConfig, uncompressed float64) float64 {
	if c.CompressionRatio == 1 {
		return uncompressed
	}
	return uncompressed * c.CompressionRatio * javaCompressionSafetyFactor
}

// wireSize is the size of a batch in a request.
func (a *accumulator) wireSize(uncompressed unit.Bytes) unit.Bytes {
	if ratio := a.config.CompressionRatio; ratio != 1 {
		uncompressed = unit.Bytes(float64(uncompressed) * ratio)
	}
	return JavaBatchOverhead + uncompressed
}

// isFull reports whether batch b can take no more records (MemoryRecordsBuilder.isFull).
func (a *accumulator) isFull(b BatchID) bool {
	batch := &a.batches[b]
	return batch.flags&batchClosed != 0 || a.estimateBatchSize(batch.uncompressedBytes) >= batch.reservedMemory
}

// markBufferExhausted makes all lingering batches ready because a record is waiting for memory
// (RecordAccumulator.partitionReady "exhausted"; kgo unlingerDueToMaxRecsBuffered).
func (a *accumulator) markBufferExhausted(now sim.Time) {
	if a.isBufferExhausted {
		return
	}
	a.isBufferExhausted = true
	for partition := range a.nonEmptyPartitions.members {
		a.updateReadiness(now, partition)
	}
}

// endExpiredLingers makes the batches that have lingered for linger.ms ready.
func (a *accumulator) endExpiredLingers(now sim.Time) {
	a.stopLingeringForOlderBatches(now, a.config.Linger)
}

// stopLingeringForOlderBatches makes the batches that have lingered for at least minLinger ready.
func (a *accumulator) stopLingeringForOlderBatches(now sim.Time, minLinger time.Duration) {
	for b := a.lingeringBatches.head; b != NoBatch &&
		a.batches[b].lingerStart.Add(minLinger) <= now; b = a.lingeringBatches.head {
		a.stopLinger(b)
		a.batches[b].noteLingerEnd(now)
		a.updateReadiness(now, a.batches[b].Partition)
	}
}

// updateReadiness recomputes whether the first batch of a partition may be sent now. It must be
// called after any change that affects this.
func (a *accumulator) updateReadiness(now sim.Time, partition int32) {
	q := &a.partitions[partition]
	a.readyPartitions.remove(partition)
	a.partitionsInBackoff.remove(partition)
	head := q.queue.head
	if head == NoBatch {
		return
	}
	b := &a.batches[head]
	if a.rules.SkipsBackoffForNewLeader {
		a.maybeUpdateLeaderEpoch(q, b)
	}
	switch {
	case b.retryAt > now:
		a.partitionsInBackoff.add(partition)
	case q.leader == kafka.NoBroker, q.awaitingMetadata, q.muted:
	case q.queuedBatchCount > 1, b.flags&batchLingering == 0, a.isBufferExhausted,
		a.rules.AllocatesBatches && a.isFull(head):
		b.noteLingerEnd(now)
		a.readyPartitions.add(partition)
		a.markBrokerForDrain(q.leader)
	}
}

// markBrokerForDrain marks a broker that may have batches to send. The producer tries to send them
// before the current call returns.
func (a *accumulator) markBrokerForDrain(b kafka.BrokerID) {
	a.brokersToDrain.add(int32(b))
	a.hasBrokersToDrain = true
}

func (a *accumulator) partitionsLedBy(b kafka.BrokerID) indexSet {
	return a.partitionsByLeader[int(b)*a.wordsPerPartitionBitset : (int(b)+1)*a.wordsPerPartitionBitset]
}

// setLeader sets the leader of a partition, which may be NoBroker.
func (a *accumulator) setLeader(partition int32, leader kafka.BrokerID) {
	q := &a.partitions[partition]
	if q.leader == leader {
		return
	}
	if q.leader == kafka.NoBroker {
		a.leaderlessPartitions.remove(partition)
	} else {
		a.partitionsLedBy(q.leader).remove(partition)
	}
	q.leader = leader
	if leader == kafka.NoBroker {
		a.leaderlessPartitions.add(partition)
	} else {
		a.partitionsLedBy(leader).add(partition)
	}
}

// firstPartitionToDrain returns the first partition led by broker id at or after from, wrapping around if
// there is none.
func (a *accumulator) firstPartitionToDrain(id kafka.BrokerID, from int32) int32 {
	led := a.partitionsLedBy(id)
	if start := led.nextCommonMember(led, from); start >= 0 {
		return start
	}
	return led.nextCommonMember(led, 0)
}

// partitionsToDrain iterates over the partitions that broker id leads and that have queued batches,
// beginning at start and wrapping around once.
func (a *accumulator) partitionsToDrain(id kafka.BrokerID, start int32) iter.Seq[int32] {
	return func(yield func(partition int32) bool) {
		led := a.partitionsLedBy(id)
		for partition := range a.nonEmptyPartitions.commonMembers(led, start) {
			if !yield(partition) {
				return
			}
		}
		for partition := a.nonEmptyPartitions.nextCommonMember(led, 0); partition >= 0 &&
			partition < start; partition = a.nonEmptyPartitions.nextCommonMember(led, partition+1) {
			if !yield(partition) {
				return
			}
		}
	}
}

// drainedBatches is the chain of batches in one produce request.
type drainedBatches struct {
	first, last BatchID
	count       int32
	bytes       unit.Bytes
}

// drainBatch moves a batch from its partition's queue into a request.
func (a *accumulator) drainBatch(d *drainedBatches, id BatchID) {
	b := &a.batches[id]
	q := &a.partitions[b.Partition]
	a.dequeue(q, id)
	b.state = batchSent
	b.flags |= batchClosed
	b.retryAt = 0
	b.NextInRequest = NoBatch
	if d.count == 0 {
		d.first = id
	} else {
		a.batches[d.last].NextInRequest = id
	}
	d.last = id
	d.count++
	d.bytes += b.Bytes
}

// completeAcksZeroBatches completes batches sent with acks=0, which get no response.
func (a *accumulator) completeAcksZeroBatches(first BatchID, out []Effect) []Effect {
	for b := first; b != NoBatch; b = a.batches[b].NextInRequest {
		if a.rules.Steps == clientrules.FranzGoSteps {
			a.unlink(&a.partitions[a.batches[b].Partition].unackedBatches, unackedBatchList, b)
		}
		out = a.completeBatch(b, OutcomeAcked, ProduceOK, -1, out)
	}
	return out
}
