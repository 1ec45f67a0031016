// Package producer models how the Java client and franz-go buffer and batch records, choose their
// partition, and send, retry and fail them.
//
// Its parts mirror Kafka's client: accumulator (batches and queues), connections (brokers and
// requests in flight), sequenceTracker (idempotence) and partitionPicker (the partition of a record
// without a key). None of them sends anything. Producer takes the inputs and implements the
// behaviour of either client (java.go, kgo.go).
package producer

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Options holds the settings of a Producer.
type Options struct {
	Client          scenario.Client
	Partitioner     scenario.Partitioner
	Config          scenario.ProducerConfig
	Partitions      int   // the topic's partition count, including partitions added later; at least 1
	KnownPartitions int   // partitions that exist when the client starts; 0 means all
	Brokers         int   // number of brokers, with ids 1..Brokers
	ID              int64 // producer id, for idempotence
	// MetadataAge is the age that the first metadata response is assumed to have for the purpose of
	// metadata.max.age.ms.
	MetadataAge time.Duration
	// Stream supplies the random draws for backoff jitter and partition choice. The producer takes
	// ownership of it.
	Stream rng.Stream
}

// A Producer is one client instance that writes to one topic. It holds the buffer, partitioner,
// requests in flight, retries and cluster metadata, and behaves like the Java client or franz-go
// (kgo), depending on scenarios.Client.
//
// It is a pure state machine: each input takes the current time, appends the resulting effects to
// out and returns it. The caller must follow these rules:
//   - Call Start first. Input times must never decrease.
//   - Carry out the effects in order, before the next input.
//   - For WakeAt, keep one wake-up per producer, the one requested last. A superseded wake-up that
//     still fires is harmless.
//   - After SendProduce, deliver the response with OnProduceResponse, in request order per
//     connection, or report the end of the connection with OnDisconnected. Call neither after
//     DisconnectFrom. With acks=0 there is no response, and BatchDone follows immediately.
//   - A batch's record ids form a chain from First to Last, which the caller maintains: when a
//     record is placed after record q, set next[q] to its id. Link the record that Record places
//     before handling the effects of that call. BatchDone completes all records of the batch.
//   - A completed batch's slot is reused from the next input on. Copy the batch if it is needed for
//     longer, such as for a request that is still on the wire.
//   - After RequestMetadata, call OnMetadata or OnMetadataFailed.
//   - After ConnectTo, call OnConnected or OnConnectFailed, the latter also when the setup timeout
//     expires.
//
// The model omits the InitProducerId round trip (the id exists from the start, and an epoch bump
// needs no request), transactions (the caller tracks their outcome) and the closing of idle
// connections.
//
// Sources: clients/.../producer/internals/{RecordAccumulator, Sender, BuiltInPartitioner,
// TransactionManager}.java, NetworkClient.java, Metadata.java; franz-go pkg/kgo/{sink, producer,
// metadata, partitioner}.go.
type Producer struct {
	config      *scenario.ProducerConfig // immutable; shared with the producer's components
	client      scenario.Client
	partitioner scenario.Partitioner
	rng         rng.Stream
	crashed     bool

	acc             accumulator
	connections     connections
	sequences       sequenceTracker
	metadata        producerMetadata
	knownPartitions int         // number of partitions in the latest metadata
	waiting         recordQueue // records blocked outside the buffer
	sticky          stickyPartition

	wakeAt sim.Time // time of the scheduled wake-up
}

// New returns a producer with no metadata and no connections. It panics on options that a valid
// Spec cannot produce.
func New(o Options) *Producer {
	if o.Partitions < 1 || o.Brokers < 1 {
		panic(fmt.Sprintf("producer: a producer needs partitions and brokers, got %d and %d", o.Partitions, o.Brokers))
	}
	if o.Config.MaxInFlight < 1 || o.Config.BatchSize < 1 || o.Config.Acks == 0 || o.Client == 0 || o.Partitioner == 0 {
		panic(fmt.Sprintf("producer: incomplete producer options %+v", o))
	}
	p := &Producer{
		config: &o.Config, client: o.Client, partitioner: o.Partitioner, rng: o.Stream, knownPartitions: o.KnownPartitions,
		acc:         newAccumulator(o.Client, &o.Config, o.Partitions, o.Brokers),
		connections: connections{client: o.Client, config: &o.Config, brokers: make([]producerBroker, o.Brokers+1)},
		sequences:   sequenceTracker{enabled: o.Config.Idempotence && o.Client == scenario.Java},
	}
	if o.KnownPartitions == 0 {
		p.knownPartitions = o.Partitions
	}
	p.reset(o.ID)
	p.metadata.initialAge = o.MetadataAge
	return p
}

// reset clears all metadata, connections and buffered records, as for a new process.
func (p *Producer) reset(id int64) {
	p.crashed = false
	p.acc.reset()
	p.connections.reset()
	p.sequences = sequenceTracker{enabled: p.sequences.enabled, producerID: id}
	p.waiting.clear()
	p.metadata = producerMetadata{}
	p.sticky = stickyPartition{partition: AnyPartition}
	p.wakeAt = sim.Never
}

// Start starts the client, which requests metadata.
func (p *Producer) Start(now sim.Time, out []Effect) []Effect {
	p.metadata.needsUpdate = true
	return p.advance(now, out)
}

// Crash kills the client's process. All incomplete records are lost, with one effect per batch and
// per waiting record. The caller closes the connections. Until Restart, the producer rejects
// records and ignores all other inputs.
func (p *Producer) Crash(now sim.Time, out []Effect) []Effect {
	if p.crashed {
		return out
	}
	p.acc.freeRetiredBatches()
	for i := range p.connections.requests {
		if p.connections.requests[i].inFlight {
			for b := p.connections.requests[i].firstBatch; b != NoBatch; b = p.acc.batches[b].Next {
				p.acc.batches[b].flags &^= batchInFlight
				p.acc.releaseBatch(b)
			}
		}
	}
	for b := p.acc.incomplete.head; b != NoBatch; {
		next := p.acc.batches[b].links[incompleteLinks].next
		out = p.acc.completeBatch(b, OutcomeCrashed, ProduceOK, -1, out)
		b = next
	}
	for p.waiting.length > 0 {
		out = append(out, Effect{Kind: RecordDropped, Record: p.waiting.front().record.ID, Outcome: OutcomeCrashed})
		p.waiting.pop()
	}
	p.reset(p.sequences.producerID)
	p.crashed = true
	return out
}

// Restart starts a new process after Crash. The producer id must not have been used before.
func (p *Producer) Restart(now sim.Time, id int64, out []Effect) []Effect {
	p.acc.freeRetiredBatches()
	p.reset(id)
	return p.Start(now, out)
}

// advance performs the work that the last input made possible: it resolves sequences, admits
// waiting records, sends requests, refreshes metadata and schedules the next wake-up.
func (p *Producer) advance(now sim.Time, out []Effect) []Effect {
	for {
		p.acc.memoryFreed = false
		p.sequences.resolveAndBumpEpoch(&p.acc, now)
		out = p.admitWaitingRecords(now, out)
		out = p.sendAll(now, out)
		if !p.acc.memoryFreed || p.waiting.length == 0 {
			break
		}
	}
	out = p.refreshMetadata(now, out)
	return p.scheduleWake(p.nextDeadline(now), out)
}

// OnWake handles the wake-up requested by a WakeAt effect.
func (p *Producer) OnWake(now sim.Time, out []Effect) []Effect {
	if p.crashed {
		return out
	}
	p.acc.freeRetiredBatches()
	if now >= p.wakeAt {
		p.wakeAt = sim.Never
	}
	out = p.dropExpiredWaitingRecords(now, out)
	out = p.timeOutRequests(now, out)
	out = p.expireBatches(now, out)
	p.acc.expireLingers(now)
	for part := p.acc.backingOff.next(p.acc.allPartitions, 0); part >= 0; part = p.acc.backingOff.next(p.acc.allPartitions, part+1) {
		p.acc.updateReadiness(now, part)
	}
	for b := range p.connections.brokers {
		if p.connections.brokers[b].waitUntil <= now {
			p.connections.brokers[b].waitUntil = sim.Never
			p.acc.markBrokerDirty(kafka.BrokerID(b))
		}
	}
	return p.advance(now, out)
}

// Flush sends all lingering batches immediately (RecordAccumulator.beginFlush; kgo Client.Flush).
func (p *Producer) Flush(now sim.Time, out []Effect) []Effect {
	if p.crashed {
		return out
	}
	p.acc.freeRetiredBatches()
	p.acc.stopLingeringAfter(now, 0)
	return p.advance(now, out)
}

// scheduleWake requests a wake-up at time at, unless an earlier one is pending.
func (p *Producer) scheduleWake(at sim.Time, out []Effect) []Effect {
	if at >= p.wakeAt {
		return out
	}
	p.wakeAt = at
	return append(out, Effect{Kind: WakeAt, At: at})
}

// nextDeadline returns the time at which the producer's next timer expires.
func (p *Producer) nextDeadline(now sim.Time) sim.Time {
	at := sim.Never
	if b := p.acc.lingering.head; b != NoBatch {
		at = min(at, p.acc.batches[b].lingerStart.Add(p.config.Linger))
	}
	if b := p.acc.incomplete.head; b != NoBatch && p.client == scenario.Java {
		at = min(at, p.acc.batches[b].Created.Add(p.config.DeliveryTimeout))
	}
	if p.waiting.length > 0 {
		at = min(at, p.waiting.front().deadline)
	}
	for part := p.acc.backingOff.next(p.acc.allPartitions, 0); part >= 0; part = p.acc.backingOff.next(p.acc.allPartitions, part+1) {
		at = min(at, p.acc.batches[p.acc.partitions[part].queue.head].retryAt)
	}
	for b := range p.connections.brokers {
		broker := &p.connections.brokers[b]
		at = min(at, broker.waitUntil)
		if broker.requestHead != noRequest {
			at = min(at, p.connections.requests[broker.requestHead].deadline)
		}
	}
	if p.metadata.awaitingConnection {
		return at
	}
	return min(at, p.metadata.nextUpdateAt(now, p.config.MetadataMaxAge))
}

// jitteredBackoff returns the producer's next backoff. Java redraws the jitter on every check,
// whereas the model draws it once.
func (p *Producer) jitteredBackoff(base, maxBackoff time.Duration, attempts int32) time.Duration {
	return BackOff(&p.rng, p.client, base, maxBackoff, attempts)
}

// BackOff returns base × 2^attempts with ±20% jitter, capped at maxBackoff, as both clients compute
// it (ExponentialBackoff.java; kgo config.go defaultCfg). Java applies the cap before and after the
// jitter, kgo only after it.
func BackOff(s *rng.Stream, client scenario.Client, base, maxBackoff time.Duration, attempts int32) time.Duration {
	if base >= maxBackoff {
		return maxBackoff
	}
	d := math.Ldexp(float64(base), int(max(attempts, 0)))
	if client == scenario.Java {
		d = min(d, float64(maxBackoff))
	}
	return time.Duration(min(d*(0.8+0.4*s.Float64()), float64(maxBackoff)))
}

// Buffered returns the number of records in incomplete batches, and the buffer memory in use.
func (p *Producer) Buffered() (records int, memory unit.Bytes) {
	return int(p.acc.recordCount), p.acc.memoryUsed
}

// WaitingCount returns the number of records blocked outside the buffer.
func (p *Producer) WaitingCount() int { return p.waiting.length }
