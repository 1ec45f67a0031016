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

// An accumulator has the records that a producer has taken and that have not ended: batches, in a queue for
// each partition, and which of these may be sent (RecordAccumulator.java; recBuf and sink of kgo). It knows
// the leaders, and nothing of connections and requests.
type accumulator struct {
	client scenario.Client
	config *scenario.ProducerConfig

	partitions []producerPartition
	active     indexSet // partitions with a queue
	ready      indexSet // partitions with a queue that may be sent now
	backingOff indexSet // partitions whose first batch may wait for a back-off
	leaderless indexSet
	every      indexSet // all partitions
	led        indexSet // of broker b: words b*words ..
	dirty      indexSet // brokers that may have something new to send
	anyDirty   bool
	words      int

	batches   []Batch
	freeBatch BatchID
	limbo     []BatchID
	born      batchList
	lingering batchList

	exhausted bool // a record waits for memory
	freed     bool // memory came back since records were last admitted
	records   int64
	memory    unit.Bytes
	seen      int // partitions that have had a batch
}

// A producerPartition is what a producer knows of one partition and has for it.
type producerPartition struct {
	leader    kafka.BrokerID
	epoch     kafka.LeaderEpoch // newest seen
	inSync    bool              // every replica is in the ISR
	loadError bool              // kgo: the last metadata had no leader; the old one is kept
	failing   bool              // kgo: nothing is sent until metadata comes
	muted     bool              // Java, one request in flight: a batch is under way
	proven    bool              // kgo okOnSink: the last answer of this leader was a success
	rewrite   bool              // Java: sequences are rewritten at the next epoch bump
	restart   bool              // kgo needSeqReset: the next first batch begins at sequence 0
	seen      bool              // has had a batch

	queue    batchList // to be sent, in order
	queued   int32
	inFlight int32          // requests in flight with a batch of it
	flightOn kafka.BrokerID // kgo inflightOnSink: where they are
	buffered int64          // records that have not ended
	// flight is, for kgo, what was sent and not answered; for an idempotent Java
	// producer what has a sequence and has not ended, whether in flight or queued
	// again. In the order of the sequences.
	flight batchList

	next            int32 // sequence of the next batch to be sent
	firstUnanswered int32 // kgo batch0Seq: sequence of the oldest batch
	lastAcked       int32 // sequence, -1 for none
	sequenceEpoch   int16 // producer epoch of the sequences
	unresolved      int32 // Java: sequence after the last expired batch; -1 for none
}

func newAccumulator(client scenario.Client, config *scenario.ProducerConfig, partitions, brokers int) accumulator {
	words := wordsFor(partitions)
	a := accumulator{
		client: client, config: config,
		partitions: make([]producerPartition, partitions),
		active:     make(indexSet, words),
		ready:      make(indexSet, words),
		backingOff: make(indexSet, words),
		leaderless: make(indexSet, words),
		every:      make(indexSet, words),
		led:        make(indexSet, words*(brokers+1)),
		dirty:      make(indexSet, wordsFor(brokers+1)),
		words:      words,
		freeBatch:  NoBatch,
	}
	for i := range a.partitions {
		a.every.add(int32(i))
	}
	return a
}

// reset forgets leaders, queues and records.
func (a *accumulator) reset() {
	for i := range a.partitions {
		a.partitions[i] = producerPartition{
			leader: kafka.NoBroker, epoch: -1, queue: emptyBatchList(), flight: emptyBatchList(), flightOn: kafka.NoBroker,
			lastAcked: -1, sequenceEpoch: replication.NoProducerEpoch, unresolved: -1,
		}
	}
	a.active.clear()
	a.ready.clear()
	a.backingOff.clear()
	a.led.clear()
	a.dirty.clear()
	copy(a.leaderless, a.every)
	a.anyDirty = false
	a.born, a.lingering = emptyBatchList(), emptyBatchList()
	a.exhausted, a.freed, a.records, a.memory = false, false, 0, 0
	a.seen = 0
}

// append adds r to b.
func (a *accumulator) append(b BatchID, r Record) (previous int32) {
	batch := &a.batches[b]
	previous = batch.Last
	if batch.Count == 0 {
		batch.First = r.ID
	}
	batch.Last = r.ID
	batch.Count++
	batch.raw += r.Size
	batch.Bytes = a.wireSize(batch.raw)
	a.partitions[batch.Partition].buffered++
	a.records++
	return previous
}

// estimate is how large Java takes a batch with raw bytes of records to be
// (MemoryRecordsBuilder.estimatedBytesWritten).
func (a *accumulator) estimate(raw unit.Bytes) unit.Bytes {
	if a.config.CompressionRatio != 1 {
		raw = unit.Bytes(EstimatedSize(a.config, float64(raw)))
	}
	return javaBatchOverhead + raw
}

// EstimatedSize is the room that the Java client reserves in a batch for raw bytes of records.
func EstimatedSize(c *scenario.ProducerConfig, raw float64) float64 {
	if c.CompressionRatio == 1 {
		return raw
	}
	return raw * c.CompressionRatio * javaCompressionSafety
}

// wireSize is the size of a batch in a request.
func (a *accumulator) wireSize(raw unit.Bytes) unit.Bytes {
	if ratio := a.config.CompressionRatio; ratio != 1 {
		raw = unit.Bytes(float64(raw) * ratio)
	}
	return javaBatchOverhead + raw
}

// full is MemoryRecordsBuilder.isFull.
func (a *accumulator) full(b BatchID) bool {
	batch := &a.batches[b]
	return batch.flags&batchClosed != 0 || a.estimate(batch.raw) >= batch.memory
}

// exhaust makes everything that lingers ready once a record waits for memory
// (RecordAccumulator.partitionReady "exhausted"; kgo unlingerDueToMaxRecsBuffered).
func (a *accumulator) exhaust(now sim.Time) {
	if a.exhausted {
		return
	}
	a.exhausted = true
	for part := a.active.next(a.every, 0); part >= 0; part = a.active.next(a.every, part+1) {
		a.refresh(now, part)
	}
}

// endLingers makes ready what has lingered for linger.ms.
func (a *accumulator) endLingers(now sim.Time) {
	a.unlinger(now, a.config.Linger)
}

// unlinger makes ready what has lingered for so long.
func (a *accumulator) unlinger(now sim.Time, least time.Duration) {
	for b := a.lingering.head; b != NoBatch && a.batches[b].lingerFrom.Add(least) <= now; b = a.lingering.head {
		a.stopLinger(b)
		a.refresh(now, a.batches[b].Partition)
	}
}

// refresh finds out whether the first batch of a partition may be sent now. It
// is called whenever something has changed that decides that.
func (a *accumulator) refresh(now sim.Time, part int32) {
	q := &a.partitions[part]
	a.ready.remove(part)
	a.backingOff.remove(part)
	head := q.queue.head
	if head == NoBatch {
		return
	}
	b := &a.batches[head]
	if a.client == scenario.Java {
		a.noteLeader(q, b)
	}
	switch {
	case b.retryAt > now:
		a.backingOff.add(part)
	case q.leader == kafka.NoBroker, q.failing, q.muted:
	case q.queued > 1, b.flags&batchLingers == 0, a.exhausted, a.client == scenario.Java && a.full(head):
		a.ready.add(part)
		a.touch(q.leader)
	}
}

// touch marks a broker to be tried when the input has been taken.
func (a *accumulator) touch(b kafka.BrokerID) {
	a.dirty.add(int32(b))
	a.anyDirty = true
}

func (a *accumulator) ledBy(b kafka.BrokerID) indexSet {
	return a.led[int(b)*a.words : (int(b)+1)*a.words]
}

// setLeader moves a partition to another leader, or to none.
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

// drainStart is where a round over the partitions that a broker leads begins: at
// the first one at from or behind it.
func (a *accumulator) drainStart(id kafka.BrokerID, from int32) int32 {
	led := a.ledBy(id)
	if start := led.next(led, from); start >= 0 {
		return start
	}
	return led.next(led, 0)
}

// round goes through the partitions that a broker leads and that have something
// queued, once around from start.
func (a *accumulator) round(id kafka.BrokerID, start int32) iter.Seq[int32] {
	return func(yield func(part int32) bool) {
		led := a.ledBy(id)
		for part := a.active.next(led, start); part >= 0; part = a.active.next(led, part+1) {
			if !yield(part) {
				return
			}
		}
		for part := a.active.next(led, 0); part >= 0 && part < start; part = a.active.next(led, part+1) {
			if !yield(part) {
				return
			}
		}
	}
}

// drainedBatches is the content of a request: a chain of batches.
type drainedBatches struct {
	first, last BatchID
	count       int32
	bytes       unit.Bytes
}

// take moves a batch from its partition's queue into a request.
func (a *accumulator) take(d *drainedBatches, id BatchID) {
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

// assumeDelivered ends batches sent with acks=0: no answer comes.
func (a *accumulator) assumeDelivered(first BatchID, out []Effect) []Effect {
	for b := first; b != NoBatch; b = a.batches[b].Next {
		if a.client == scenario.FranzGo {
			a.unlink(&a.partitions[a.batches[b].Partition].flight, flightLinks, b)
		}
		out = a.end(b, OutcomeAcked, ProduceOK, -1, out)
	}
	return out
}
