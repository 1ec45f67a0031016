// Package producer models how client libraries buffer and batch records, choose their partition, and
// send, retry and fail them.
//
// Its components mirror Kafka's client: accumulator (batches and queues), connections (brokers and
// requests in flight), sequenceTracker (idempotence) and partitionPicker (the partition of a record
// without a key). These components only hold state. Producer handles the inputs, emits the requests
// and applies the rules of its client library (clientrules.Producer). The Java client, franz-go (kgo) and
// librdkafka have steps of their own, and all other libraries share those of common*.go.
//
// Records either come one by one through SendRecord, or the producer draws them from a Load, many at a
// time (load.go).
package producer

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Options holds the settings of a Producer.
type Options struct {
	Client                scenario.Client
	ClientVersion         kafkaconfig.LibraryVersion
	Partitioner           scenario.Partitioner
	Config                scenario.ProducerConfig
	PartitionCount        int // the topic's partition count, including partitions added later; at least 1
	InitialPartitionCount int // number of partitions that exist when the client starts; 0 means PartitionCount
	BrokerCount           int // number of brokers, with ids 1..BrokerCount
	// is added to these ids, for a cluster whose brokers are numbered after those of another
	BrokerIDOffset int
	ProducerID     int64 // producer id, for idempotence
	SkipsWrites    bool  // see clientrules.SkipsWrites; the caller holds the requests back
	// InitialMetadataAge is how old the first metadata response is assumed to be. It brings the
	// first periodic refresh (metadata.max.age.ms) forward by that much.
	InitialMetadataAge time.Duration
	// RandomStream supplies the random numbers for backoff jitter and partition choice. The
	// producer takes ownership of it.
	RandomStream rng.Stream
}

// A Producer is one client instance that writes to one topic. It holds the buffer, partitioner,
// requests in flight, retries and cluster metadata, and behaves like the library that
// Options.Client selects.
//
// It is a pure state machine: each input method takes the current time, appends the resulting
// effects to out and returns it. The caller must follow these rules:
//   - Call Start first. Input times must never decrease.
//   - Carry out the effects in order, before the next input.
//   - For ScheduleWakeUp, keep one wake-up per producer, the one requested last. A superseded
//     wake-up that still fires is harmless.
//   - After SendProduce, deliver the response with OnProduceResponse, in request order per
//     connection, or report the end of the connection with OnDisconnected. Call neither after
//     DisconnectFrom. With acks=0 there is no response, and BatchDone follows immediately.
//   - Maintain each batch's record ids as a linked list from FirstRecordID to LastRecordID: when a
//     record is placed after record q, set next[q] to its id. Link the record that SendRecord
//     places before handling the effects of that call. BatchDone completes all records of the
//     batch.
//   - A completed batch's storage is reused from the next input on. Copy the batch if it is needed
//     for longer, such as for a request that is still on the wire.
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
	config      *scenario.ProducerConfig // producer settings, shared read-only with the producer's components
	client      scenario.Client
	rules       clientrules.Producer
	steps       steps
	partitioner scenario.Partitioner
	rng         rng.Stream
	crashed     bool
	picksTwice  bool // see clientrules.Batching.PicksTwiceSince
	skipsWrites bool

	acc                     accumulator
	connections             connections
	sequenceTracker         sequenceTracker
	metadata                producerMetadata
	knownPartitionCount     int         // number of partitions in the latest metadata
	waitingRecords          recordQueue // records waiting for buffer memory or metadata
	stickyPartition         stickyPartition
	lastRoundRobinPartition int32 // AnyPartition before the first record
	sends                   failedSends
	load                    *load // nil unless the producer draws its records itself

	wakeAt     sim.Time // time of the scheduled wake-up
	scanTimer  ScanTimer
	nextScanAt sim.Time // time of librdkafka's next scan; Never for other clients
}

// New returns a producer with no metadata and no connections. It panics on options that a valid
// Spec cannot produce.
func New(o Options) *Producer {
	if o.PartitionCount < 1 || o.BrokerCount < 1 {
		panic(fmt.Sprintf("producer: a producer needs partitions and brokers, got %d and %d",
			o.PartitionCount, o.BrokerCount))
	}
	if o.Config.MaxInFlight < 1 || o.Config.BatchSize < 1 || o.Config.Acks == 0 || o.Client == 0 || o.Partitioner == 0 {
		panic(fmt.Sprintf("producer: incomplete producer options %+v", o))
	}
	rules := clientrules.ProducerOf(o.Client)
	if clientrules.LooksUpForever(&o.Config) {
		rules.Leaderless = clientrules.WaitForLeader
	}
	lastBrokerID := o.BrokerIDOffset + o.BrokerCount
	p := &Producer{
		config:              &o.Config,
		client:              o.Client,
		rules:               rules,
		steps:               stepsOf(rules.Steps),
		partitioner:         o.Partitioner,
		rng:                 o.RandomStream,
		knownPartitionCount: o.InitialPartitionCount,
		picksTwice:          rules.PicksTwice(o.ClientVersion),
		skipsWrites:         o.SkipsWrites,
		acc:                 newAccumulator(rules, &o.Config, o.PartitionCount, lastBrokerID),
		connections: connections{
			rules:         rules,
			config:        &o.Config,
			firstBrokerID: o.BrokerIDOffset + 1,
			brokers:       make([]brokerConnection, lastBrokerID+1),
			timedBrokers:  make(indexSet, bitsetWordCount(lastBrokerID+1)),
		},
		sequenceTracker: sequenceTracker{enabled: o.Config.Idempotence && rules.Steps != clientrules.FranzGoSteps},
	}
	if o.InitialPartitionCount == 0 {
		p.knownPartitionCount = o.PartitionCount
	}
	p.reset(o.ProducerID)
	p.metadata.initialAge = o.InitialMetadataAge
	return p
}

// reset clears all metadata, connections and buffered records, as for a new process.
func (p *Producer) reset(id int64) {
	p.crashed = false
	p.acc.reset()
	p.connections.reset()
	p.sequenceTracker = sequenceTracker{enabled: p.sequenceTracker.enabled, producerID: id}
	p.waitingRecords.clear()
	p.metadata = producerMetadata{}
	p.sends = failedSends{}
	p.stickyPartition = stickyPartition{partition: AnyPartition}
	p.lastRoundRobinPartition = AnyPartition
	p.wakeAt = sim.Never
	p.nextScanAt = sim.Never
}

// Start starts the client, which requests metadata.
func (p *Producer) Start(now sim.Time, out []Effect) []Effect {
	p.metadata.needsUpdate = true
	if p.rules.ScansForTimeouts {
		p.scanTimer = NewScanTimer(&p.rng)
		p.nextScanAt = p.scanTimer.Next(now)
	}
	return p.runDueActions(now, out)
}

// Crash kills the client's process. All incomplete records are lost, with one effect per batch and
// per waiting record. The caller closes the connections. Until Restart, the producer rejects
// records and ignores all other inputs.
func (p *Producer) Crash(now sim.Time, out []Effect) []Effect {
	if p.crashed {
		return out
	}
	p.acc.recycleBatches()
	out = p.abandonLoad(now, OutcomeCrashed, out)
	for i := range p.connections.requests {
		if p.connections.requests[i].inFlight {
			for b := p.connections.requests[i].firstBatch; b != NoBatch; b = p.acc.batches[b].NextInRequest {
				p.acc.batches[b].flags &^= batchInFlight
				p.acc.releaseBatch(b)
			}
		}
	}
	for b := p.acc.incompleteBatches.head; b != NoBatch; {
		next := p.acc.batches[b].linksByList[incompleteBatchList].next
		out = p.acc.completeBatch(b, OutcomeCrashed, ProduceOK, -1, out)
		b = next
	}
	for p.waitingRecords.length > 0 {
		out = append(out, Effect{
			Kind: RecordDropped, RecordID: p.waitingRecords.front().record.ID, Outcome: OutcomeCrashed,
		})
		p.waitingRecords.pop()
	}
	p.reset(p.sequenceTracker.producerID)
	p.crashed = true
	return out
}

// Restart starts a new process after Crash. The producer id must not have been used before.
func (p *Producer) Restart(now sim.Time, id int64, out []Effect) []Effect {
	p.acc.recycleBatches()
	out = p.unblockStreams(now, out)
	p.reset(id)
	return p.Start(now, out)
}

// runDueActions performs the work that has become possible after an input to the producer. It
// resolves sequence numbers left uncertain by expired batches, moves waiting records into the
// buffer, sends requests, refreshes metadata and schedules the next wake-up.
func (p *Producer) runDueActions(now sim.Time, out []Effect) []Effect {
	for {
		p.sequenceTracker.resolveAndBumpEpoch(&p.acc, now)
		out = p.admitArrivals(now, p.admitWaitingRecords(now, out))
		p.acc.mayAdmitRecords = false
		if p.rules.Steps == clientrules.CommonSteps {
			out = p.handleLeaderlessBatches(now, out)
		}
		out = p.sendReadyBatches(now, out)
		if !p.acc.mayAdmitRecords || (p.waitingRecords.length == 0 && !p.load.isBlocked()) {
			break
		}
	}
	p.reviewStickyRun(now)
	out = p.refreshMetadata(now, out)
	return p.scheduleWake(p.nextDeadline(now), out)
}

// OnWake handles the wake-up requested by a ScheduleWakeUp effect.
func (p *Producer) OnWake(now sim.Time, out []Effect) []Effect {
	if p.crashed {
		return out
	}
	p.acc.recycleBatches()
	if now >= p.wakeAt {
		p.wakeAt = sim.Never
	}
	out = p.dropExpiredWaitingRecords(now, out)
	out = p.timeOutRequests(now, out)
	out = p.expireBatches(now, out)
	if now >= p.nextScanAt {
		out = p.scanLibrdkafka(now, out)
	}
	out = p.requeueDueSends(now, out)
	p.acc.endExpiredLingers(now)
	for part := range p.acc.partitionsInBackoff.members {
		p.acc.updateReadiness(now, part)
	}
	for b := range p.connections.timedBrokers.members {
		if p.connections.brokers[b].backoffWakeAt <= now {
			p.connections.brokers[b].backoffWakeAt = sim.Never
			p.acc.markBrokerForDrain(kafka.BrokerID(b))
		}
	}
	return p.runDueActions(now, out)
}

// Flush sends all lingering batches immediately (RecordAccumulator.beginFlush; kgo Client.Flush).
func (p *Producer) Flush(now sim.Time, out []Effect) []Effect {
	if p.crashed {
		return out
	}
	p.acc.recycleBatches()
	p.acc.stopLingeringForOlderBatches(now, 0)
	return p.runDueActions(now, out)
}

// scheduleWake requests a wake-up at time at, unless an earlier one is pending.
func (p *Producer) scheduleWake(at sim.Time, out []Effect) []Effect {
	if at >= p.wakeAt {
		return out
	}
	p.wakeAt = at
	return append(out, Effect{Kind: ScheduleWakeUp, WakeAt: at})
}

// nextDeadline returns the time at which the producer's next timer expires.
func (p *Producer) nextDeadline(now sim.Time) sim.Time {
	at := min(p.nextScanAt, p.connections.nextDeadline(), p.sends.nextRetryAt())
	if b := p.acc.lingeringBatches.head; b != NoBatch {
		at = min(at, p.acc.batches[b].lingerStart.Add(p.config.Linger))
	}
	if b := p.acc.incompleteBatches.head; b != NoBatch && p.rules.Expiry == clientrules.ExpireOnTimer {
		at = min(at, p.acc.batches[b].CreatedAt.Add(p.config.DeliveryTimeout))
	}
	if p.waitingRecords.length > 0 {
		at = min(at, p.waitingRecords.front().deadline)
	}
	for part := range p.acc.partitionsInBackoff.members {
		at = min(at, p.acc.batches[p.acc.partitions[part].queue.head].retryAt)
	}
	if p.metadata.awaitingBroker {
		return at
	}
	return min(at, p.metadata.nextUpdateAt(now, p.config.MetadataMaxAge))
}

// jitteredBackoff returns an exponential backoff with random jitter for the given number of
// attempts. The Java client draws new jitter each time it checks a backoff, whereas the model draws
// it once.
func (p *Producer) jitteredBackoff(base, maxBackoff time.Duration, attempts int32) time.Duration {
	return ExponentialBackoff(&p.rng, p.client, base, maxBackoff, attempts)
}

// ExponentialBackoff returns base × 2^attempts with ±20% jitter, capped at maxBackoff, as all clients compute
// it (ExponentialBackoff.java; kgo config.go defaultCfg). Some libraries also apply the cap before the jitter.
func ExponentialBackoff(
	s *rng.Stream,
	client scenario.Client,
	base, maxBackoff time.Duration,
	attempts int32,
) time.Duration {
	if base >= maxBackoff {
		return maxBackoff
	}
	d := math.Ldexp(float64(base), int(max(attempts, 0)))
	if clientrules.ProducerOf(client).CapsBackoffFirst {
		d = min(d, float64(maxBackoff))
	}
	return time.Duration(min(d*(0.8+0.4*s.Float64()), float64(maxBackoff)))
}

// BufferUsage returns the number of records in incomplete batches, and the buffer memory in use.
func (p *Producer) BufferUsage() (records int, memory unit.Bytes) {
	return int(p.acc.recordCount), p.acc.memoryUsed
}

// WaitingRecordCount returns the number of records of SendRecord that wait for buffer memory or metadata.
func (p *Producer) WaitingRecordCount() int { return p.waitingRecords.length }
