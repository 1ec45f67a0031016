// Package producer holds what a producer does with its records: it buffers and batches them,
// chooses their partition, sends, tries again and gives up, as the Java client and franz-go do.
//
// Its parts are those of Kafka's own client: accumulator (batches and queues), connections
// (brokers and requests in flight), sequences (idempotence), picker (the partition of a record
// without a key). None of them sends anything: Producer takes the inputs, and has the habits of
// either client (java.go, kgo.go).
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

// Options is what a Producer is made of.
type Options struct {
	Client      scenario.Client
	Partitioner scenario.Partitioner
	Config      scenario.ProducerConfig
	Partitions  int   // of the topic, at least 1, with those that it gets later
	Known       int   // of them, when the client starts; 0: all
	Brokers     int   // ids 1..Brokers
	ID          int64 // producer id, for idempotence
	// MetadataAge is how much older than it is the first metadata counts for
	// metadata.max.age.ms.
	MetadataAge time.Duration
	// Stream gives the draws for back-off jitter and the choice of partitions;
	// the producer owns it.
	Stream rng.Stream
}

// A Producer is one client instance that writes to one topic: its buffer, its
// partitioner, its requests in flight, its retries and what it knows of the
// cluster. It has the habits of the Java client or of franz-go (kgo), as
// scenario.Client says.
//
// It is a pure machine: each input has the time, and appends what follows to
// out and returns it. The caller's duties:
//   - Start comes first; times of inputs never fall.
//   - Effects are carried out in their order before the next input.
//   - WakeAt: keep one wake-up a producer, the one asked for last. A wake-up
//     that comes although a later WakeAt replaced it does no harm.
//   - SendProduce: an answer comes by OnProduceResponse, in the order of the
//     requests of a connection, unless acks=0; the end of the connection comes by
//     OnDisconnected. After DisconnectFrom neither comes. With acks=0 BatchDone
//     follows at once.
//   - A batch's record ids are First, those that the caller chains, and Last:
//     when a record is placed behind record q, next[q] = it; do that for what
//     Record returns before its effects. BatchDone ends all of them. A batch's
//     slot is used again from the next input on; whoever needs it longer (a request
//     on the wire, whose batches may have ended) copies it.
//   - RequestMetadata: OnMetadata or OnMetadataFailed follows.
//   - ConnectTo: OnConnected or OnConnectFailed follows (the latter also when
//     the set-up timeout passes).
//
// What is left out: the round trip of InitProducerId (the id is there from the
// start, as an epoch bump needs none), transactions, whose ends the caller knows, closing
// idle connections.
//
// Sources: clients/.../producer/internals/{RecordAccumulator, Sender,
// BuiltInPartitioner, TransactionManager}.java, NetworkClient.java,
// Metadata.java; franz-go pkg/kgo/{sink, producer, metadata, partitioner}.go.
type Producer struct {
	config      *scenario.ProducerConfig // never changed, so that its parts share it
	client      scenario.Client
	partitioner scenario.Partitioner
	rng         rng.Stream
	dead        bool

	acc         accumulator
	connections connections
	sequences   sequences
	metadata    producerMetadata
	known       int         // partitions that metadata has named: the first ones
	waiting     recordQueue // records that wait outside the buffer
	sticky      stickyPartition

	wake sim.Time // pending
}

// New returns a producer that knows no metadata and no connection. It
// panics on options that a valid Spec cannot have.
func New(o Options) *Producer {
	if o.Partitions < 1 || o.Brokers < 1 {
		panic(fmt.Sprintf("kafka: a producer needs partitions and brokers, got %d and %d", o.Partitions, o.Brokers))
	}
	if o.Config.MaxInFlight < 1 || o.Config.BatchSize < 1 || o.Config.Acks == 0 || o.Client == 0 || o.Partitioner == 0 {
		panic(fmt.Sprintf("kafka: incomplete producer options %+v", o))
	}
	p := &Producer{
		config: &o.Config, client: o.Client, partitioner: o.Partitioner, rng: o.Stream, known: o.Known,
		acc:         newAccumulator(o.Client, &o.Config, o.Partitions, o.Brokers),
		connections: connections{client: o.Client, config: &o.Config, brokers: make([]producerBroker, o.Brokers+1)},
		sequences:   sequences{on: o.Config.Idempotence && o.Client == scenario.Java},
	}
	if o.Known == 0 {
		p.known = o.Partitions
	}
	p.reset(o.ID)
	p.metadata.older = o.MetadataAge
	return p
}

// reset is a new life: nothing is known, nothing is buffered.
func (p *Producer) reset(id int64) {
	p.dead = false
	p.acc.reset()
	p.connections.reset()
	p.sequences = sequences{on: p.sequences.on, id: id}
	p.waiting.clear()
	p.metadata = producerMetadata{}
	p.sticky = stickyPartition{partition: AnyPartition}
	p.wake = sim.Never
}

// Start begins the client's life: it asks for metadata.
func (p *Producer) Start(now sim.Time, out []Effect) []Effect {
	p.metadata.wanted = true
	return p.settle(now, out)
}

// Crash is the death of the client's process: every record that has not ended
// is lost, with effects for each batch and each waiting record. The caller
// closes its connections. Until Restart the producer refuses records and
// ignores everything else.
func (p *Producer) Crash(now sim.Time, out []Effect) []Effect {
	if p.dead {
		return out
	}
	p.acc.sweep()
	for i := range p.connections.requests {
		if p.connections.requests[i].live {
			for b := p.connections.requests[i].first; b != NoBatch; b = p.acc.batches[b].Next {
				p.acc.batches[b].flags &^= batchInFlight
				p.acc.retire(b)
			}
		}
	}
	for b := p.acc.born.head; b != NoBatch; {
		next := p.acc.batches[b].links[bornLinks].next
		out = p.acc.end(b, OutcomeCrashed, ProduceOK, -1, out)
		b = next
	}
	for p.waiting.length > 0 {
		out = append(out, Effect{Kind: RecordDropped, Record: p.waiting.front().record.ID, Outcome: OutcomeCrashed})
		p.waiting.pop()
	}
	p.reset(p.sequences.id)
	p.dead = true
	return out
}

// Restart begins a new life after Crash, with a producer id never used before.
func (p *Producer) Restart(now sim.Time, id int64, out []Effect) []Effect {
	p.acc.sweep()
	p.reset(id)
	return p.Start(now, out)
}

// settle does what the input just taken allows: sequences are resolved,
// waiting records admitted, requests sent, metadata asked for, the next wake-up
// found.
func (p *Producer) settle(now sim.Time, out []Effect) []Effect {
	for {
		p.acc.freed = false
		p.sequences.settle(&p.acc, now)
		out = p.admit(now, out)
		out = p.sendAll(now, out)
		if !p.acc.freed || p.waiting.length == 0 {
			break
		}
	}
	out = p.refreshMetadata(now, out)
	return p.arm(p.deadline(now), out)
}

// OnWake is the wake-up that WakeAt asked for.
func (p *Producer) OnWake(now sim.Time, out []Effect) []Effect {
	if p.dead {
		return out
	}
	p.acc.sweep()
	if now >= p.wake {
		p.wake = sim.Never
	}
	out = p.dropOverdue(now, out)
	out = p.timeOutRequests(now, out)
	out = p.expireBatches(now, out)
	p.acc.endLingers(now)
	for part := p.acc.backingOff.next(p.acc.every, 0); part >= 0; part = p.acc.backingOff.next(p.acc.every, part+1) {
		p.acc.refresh(now, part)
	}
	for b := range p.connections.brokers {
		if p.connections.brokers[b].waitUntil <= now {
			p.connections.brokers[b].waitUntil = sim.Never
			p.acc.touch(kafka.BrokerID(b))
		}
	}
	return p.settle(now, out)
}

// Flush sends what lingers at once (RecordAccumulator.beginFlush; kgo Client.Flush).
func (p *Producer) Flush(now sim.Time, out []Effect) []Effect {
	if p.dead {
		return out
	}
	p.acc.sweep()
	p.acc.unlinger(now, 0)
	return p.settle(now, out)
}

// arm asks for a wake-up at the instant at, unless an earlier one is pending.
func (p *Producer) arm(at sim.Time, out []Effect) []Effect {
	if at >= p.wake {
		return out
	}
	p.wake = at
	return append(out, Effect{Kind: WakeAt, At: at})
}

// deadline is the next instant at which something happens by itself.
func (p *Producer) deadline(now sim.Time) sim.Time {
	at := sim.Never
	if b := p.acc.lingering.head; b != NoBatch {
		at = min(at, p.acc.batches[b].lingerFrom.Add(p.config.Linger))
	}
	if b := p.acc.born.head; b != NoBatch && p.client == scenario.Java {
		at = min(at, p.acc.batches[b].Created.Add(p.config.DeliveryTimeout))
	}
	if p.waiting.length > 0 {
		at = min(at, p.waiting.front().deadline)
	}
	for part := p.acc.backingOff.next(p.acc.every, 0); part >= 0; part = p.acc.backingOff.next(p.acc.every, part+1) {
		at = min(at, p.acc.batches[p.acc.partitions[part].queue.head].retryAt)
	}
	for b := range p.connections.brokers {
		broker := &p.connections.brokers[b]
		at = min(at, broker.waitUntil)
		if broker.requestHead != noRequest {
			at = min(at, p.connections.requests[broker.requestHead].deadline)
		}
	}
	if p.metadata.connects {
		return at
	}
	return min(at, p.metadata.due(now, p.config.MetadataMaxAge))
}

// jitter is the producer's next back-off; Java draws again at each look, here it is
// drawn once.
func (p *Producer) jitter(base, most time.Duration, attempts int32) time.Duration {
	return BackOff(&p.rng, p.client, base, most, attempts)
}

// BackOff is 2^attempts times base with ±20 %, at most most: the back-off of both
// clients (ExponentialBackoff.java; kgo config.go defaultCfg). Java cuts before
// and after the jitter, kgo after it.
func BackOff(s *rng.Stream, client scenario.Client, base, most time.Duration, attempts int32) time.Duration {
	if base >= most {
		return most
	}
	d := math.Ldexp(float64(base), int(max(attempts, 0)))
	if client == scenario.Java {
		d = min(d, float64(most))
	}
	return time.Duration(min(d*(0.8+0.4*s.Float64()), float64(most)))
}

// Buffered is the number of records in batches that have not ended, and the
// buffer memory in use.
func (p *Producer) Buffered() (records int, memory unit.Bytes) {
	return int(p.acc.records), p.acc.memory
}

// Waiting is the number of records that wait outside the buffer.
func (p *Producer) Waiting() int { return p.waiting.length }
