package producer

import (
	"iter"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// An accumulator holds a producer's incomplete records as batches, with one queue per partition,
// and tracks which partitions are ready to send (RecordAccumulator.java; kgo's recBuf and sink). It
// tracks partition leaders, but not connections or requests.
type accumulator struct {
	client scenario.Client
	config *scenario.ProducerConfig

	partitions    []producerPartition
	nonEmpty      indexSet // partitions with queued batches
	ready         indexSet // partitions whose first batch may be sent now
	backingOff    indexSet // partitions whose first batch may be in retry backoff
	leaderless    indexSet
	allPartitions indexSet // set of every partition, for use as a mask
	ledByBroker   indexSet // one partition set per broker; broker b's starts at word b*wordsPerSet
	dirtyBrokers  indexSet // brokers that may have something new to send
	anyDirty      bool
	wordsPerSet   int

	batches        []Batch
	freeBatch      BatchID
	retiredBatches []BatchID
	incomplete     batchList
	lingering      batchList

	exhausted      bool // a record is waiting for buffer memory
	memoryFreed    bool // memory was released since waiting records were last admitted
	recordCount    int64
	memoryUsed     unit.Bytes
	usedPartitions int // number of partitions that have had a batch
}

// A producerPartition holds a producer's metadata, batches and sequence state for one partition.
type producerPartition struct {
	leader               kafka.BrokerID
	leaderEpoch          kafka.LeaderEpoch // newest leader epoch seen
	inSync               bool              // every replica is in the ISR
	loadError            bool              // kgo: the last metadata had no leader; the old one is kept
	awaitingMetadata     bool              // kgo's failing flag: nothing is sent until new metadata arrives
	muted                bool              // Java with max.in.flight=1: a batch is in flight
	lastSendSucceeded    bool              // kgo okOnSink: the last response from this leader was a success
	needsSequenceRewrite bool              // Java: sequences are rewritten at the next epoch bump
	needsSequenceReset   bool              // kgo needSeqReset: the next oldest batch starts at sequence 0
	hasHadBatch          bool

	queue           batchList // batches waiting to be sent, in order
	queuedBatches   int32
	inFlight        int32          // requests in flight that contain a batch of this partition
	inFlightBroker  kafka.BrokerID // kgo inflightOnSink: the broker that has the requests in flight
	bufferedRecords int64          // records not yet completed
	// unacked lists batches in sequence order. For kgo, it holds those sent and not yet answered.
	// For an idempotent Java producer, it holds all incomplete batches that have a sequence,
	// whether in flight or requeued.
	unacked batchList

	nextSequence         int32 // sequence of the next batch to be sent
	firstUnackedSequence int32 // kgo batch0Seq: sequence of the oldest batch
	lastAckedSequence    int32 // -1 if no batch has been acknowledged
	sequenceEpoch        int16 // producer epoch of the sequences
	unresolvedSequence   int32 // Java: sequence after the last expired batch; -1 for none
}

func newAccumulator(client scenario.Client, config *scenario.ProducerConfig, partitions, brokers int) accumulator {
	words := wordsFor(partitions)
	a := accumulator{
		client: client, config: config,
		partitions:    make([]producerPartition, partitions),
		nonEmpty:      make(indexSet, words),
		ready:         make(indexSet, words),
		backingOff:    make(indexSet, words),
		leaderless:    make(indexSet, words),
		allPartitions: make(indexSet, words),
		ledByBroker:   make(indexSet, words*(brokers+1)),
		dirtyBrokers:  make(indexSet, wordsFor(brokers+1)),
		wordsPerSet:   words,
		freeBatch:     NoBatch,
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
			leader: kafka.NoBroker, leaderEpoch: -1, queue: emptyBatchList(), unacked: emptyBatchList(), inFlightBroker: kafka.NoBroker,
			lastAckedSequence: -1, sequenceEpoch: replication.NoProducerEpoch, unresolvedSequence: -1,
		}
	}
	a.nonEmpty.clear()
	a.ready.clear()
	a.backingOff.clear()
	a.ledByBroker.clear()
	a.dirtyBrokers.clear()
	copy(a.leaderless, a.allPartitions)
	a.anyDirty = false
	a.incomplete, a.lingering = emptyBatchList(), emptyBatchList()
	a.exhausted, a.memoryFreed, a.recordCount, a.memoryUsed = false, false, 0, 0
	a.usedPartitions = 0
}

// appendRecord adds r to batch b and returns the id of the batch's previous last record.
func (a *accumulator) appendRecord(b BatchID, r Record) (previous int32) {
	batch := &a.batches[b]
	previous = batch.Last
	if batch.Count == 0 {
		batch.First = r.ID
	}
	batch.Last = r.ID
	batch.Count++
	batch.uncompressedBytes += r.Size
	batch.Bytes = a.wireSize(batch.uncompressedBytes)
	a.partitions[batch.Partition].bufferedRecords++
	a.recordCount++
	return previous
}

// estimateBatchSize returns the Java client's size estimate for a batch with raw bytes of
// uncompressed records (MemoryRecordsBuilder.estimatedBytesWritten).
func (a *accumulator) estimateBatchSize(raw unit.Bytes) unit.Bytes {
	if a.config.CompressionRatio != 1 {
		raw = unit.Bytes(EstimatedSize(a.config, float64(raw)))
	}
	return javaBatchOverhead + raw
}

// EstimatedSize returns the space that the Java client reserves in a batch for raw bytes of
// uncompressed records.
func EstimatedSize(c *scenario.ProducerConfig, raw float64) float64 {
	if c.CompressionRatio == 1 {
		return raw
	}
	return raw * c.CompressionRatio * javaCompressionSafetyFactor
}

// wireSize is the size of a batch in a request.
func (a *accumulator) wireSize(raw unit.Bytes) unit.Bytes {
	if ratio := a.config.CompressionRatio; ratio != 1 {
		raw = unit.Bytes(float64(raw) * ratio)
	}
	return javaBatchOverhead + raw
}

// isFull reports whether batch b can take no more records (MemoryRecordsBuilder.isFull).
func (a *accumulator) isFull(b BatchID) bool {
	batch := &a.batches[b]
	return batch.flags&batchClosed != 0 || a.estimateBatchSize(batch.uncompressedBytes) >= batch.reservedMemory
}

// markExhausted makes all lingering batches ready because a record is waiting for memory
// (RecordAccumulator.partitionReady "exhausted"; kgo unlingerDueToMaxRecsBuffered).
func (a *accumulator) markExhausted(now sim.Time) {
	if a.exhausted {
		return
	}
	a.exhausted = true
	for part := a.nonEmpty.next(a.allPartitions, 0); part >= 0; part = a.nonEmpty.next(a.allPartitions, part+1) {
		a.updateReadiness(now, part)
	}
}

// expireLingers makes the batches that have lingered for linger.ms ready.
func (a *accumulator) expireLingers(now sim.Time) {
	a.stopLingeringAfter(now, a.config.Linger)
}

// stopLingeringAfter makes the batches that have lingered for at least minLinger ready.
func (a *accumulator) stopLingeringAfter(now sim.Time, minLinger time.Duration) {
	for b := a.lingering.head; b != NoBatch && a.batches[b].lingerStart.Add(minLinger) <= now; b = a.lingering.head {
		a.stopLinger(b)
		a.updateReadiness(now, a.batches[b].Partition)
	}
}

// updateReadiness recomputes whether the first batch of a partition may be sent now. It must be
// called after any change that affects this.
func (a *accumulator) updateReadiness(now sim.Time, part int32) {
	q := &a.partitions[part]
	a.ready.remove(part)
	a.backingOff.remove(part)
	head := q.queue.head
	if head == NoBatch {
		return
	}
	b := &a.batches[head]
	if a.client == scenario.Java {
		a.maybeUpdateLeaderEpoch(q, b)
	}
	switch {
	case b.retryAt > now:
		a.backingOff.add(part)
	case q.leader == kafka.NoBroker, q.awaitingMetadata, q.muted:
	case q.queuedBatches > 1, b.flags&batchLingering == 0, a.exhausted, a.client == scenario.Java && a.isFull(head):
		a.ready.add(part)
		a.markBrokerDirty(q.leader)
	}
}

// markBrokerDirty marks a broker for a send attempt at the end of the current input.
func (a *accumulator) markBrokerDirty(b kafka.BrokerID) {
	a.dirtyBrokers.add(int32(b))
	a.anyDirty = true
}

func (a *accumulator) ledBy(b kafka.BrokerID) indexSet {
	return a.ledByBroker[int(b)*a.wordsPerSet : (int(b)+1)*a.wordsPerSet]
}

// setLeader sets the leader of a partition, which may be NoBroker.
func (a *accumulator) setLeader(part int32, leader kafka.BrokerID) {
	q := &a.partitions[part]
	if q.leader == leader {
		return
	}
	if q.leader == kafka.NoBroker {
		a.leaderless.remove(part)
	} else {
		a.ledBy(q.leader).remove(part)
	}
	q.leader = leader
	if leader == kafka.NoBroker {
		a.leaderless.add(part)
	} else {
		a.ledBy(leader).add(part)
	}
}

// drainStart returns the first partition led by broker id at or after from, wrapping around if
// there is none.
func (a *accumulator) drainStart(id kafka.BrokerID, from int32) int32 {
	led := a.ledBy(id)
	if start := led.next(led, from); start >= 0 {
		return start
	}
	return led.next(led, 0)
}

// partitionsToDrain iterates over the partitions that broker id leads and that have queued batches,
// beginning at start and wrapping around once.
func (a *accumulator) partitionsToDrain(id kafka.BrokerID, start int32) iter.Seq[int32] {
	return func(yield func(part int32) bool) {
		led := a.ledBy(id)
		for part := a.nonEmpty.next(led, start); part >= 0; part = a.nonEmpty.next(led, part+1) {
			if !yield(part) {
				return
			}
		}
		for part := a.nonEmpty.next(led, 0); part >= 0 && part < start; part = a.nonEmpty.next(led, part+1) {
			if !yield(part) {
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
	b.Next = NoBatch
	if d.count == 0 {
		d.first = id
	} else {
		a.batches[d.last].Next = id
	}
	d.last = id
	d.count++
	d.bytes += b.Bytes
}

// assumeDelivered completes batches sent with acks=0, which get no response.
func (a *accumulator) assumeDelivered(first BatchID, out []Effect) []Effect {
	for b := first; b != NoBatch; b = a.batches[b].Next {
		if a.client == scenario.FranzGo {
			a.unlink(&a.partitions[a.batches[b].Partition].unacked, unackedLinks, b)
		}
		out = a.completeBatch(b, OutcomeAcked, ProduceOK, -1, out)
	}
	return out
}
