package producer

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// javaConfig returns the Java client's default settings.
func javaConfig() scenario.ProducerConfig {
	return scenario.ProducerConfig{
		Acks: scenario.AcksAll, Idempotence: true, Linger: 5 * time.Millisecond, BatchSize: 16 * unit.KiB,
		BufferMemory: int64(32 * unit.MiB), BufferRecords: scenario.Unbounded, MaxBlock: time.Minute,
		DeliveryTimeout: 2 * time.Minute, RequestTimeout: 30 * time.Second, Retries: scenario.Unbounded,
		RetryBackoff: 100 * time.Millisecond, RetryBackoffMax: time.Second,
		ReconnectBackoff: 50 * time.Millisecond, ReconnectBackoffMax: time.Second,
		ConnectTimeout: 10 * time.Second, ConnectTimeoutMax: 30 * time.Second,
		MaxInFlight: 5, MaxRequestSize: unit.MiB, MetadataMaxAge: 5 * time.Minute,
		AdaptivePartitioner: true, AvailabilityTimeout: scenario.Forever, CompressionRatio: 1,
	}
}

// kgoConfig returns franz-go's default settings, without compression.
func kgoConfig() scenario.ProducerConfig {
	return scenario.ProducerConfig{
		Acks:                scenario.AcksAll,
		Idempotence:         true,
		Linger:              10 * time.Millisecond,
		BatchSize:           1000012,
		BufferMemory:        scenario.Unbounded,
		BufferRecords:       10000,
		MaxBlock:            scenario.Forever,
		DeliveryTimeout:     scenario.Forever,
		RequestTimeout:      10 * time.Second,
		RequestOverhead:     10 * time.Second,
		Retries:             scenario.Unbounded,
		RetryBackoff:        250 * time.Millisecond,
		RetryBackoffMax:     5 * time.Second,
		ConnectTimeout:      10 * time.Second,
		ConnectTimeoutMax:   10 * time.Second,
		MaxInFlight:         5,
		MaxRequestSize:      100 * unit.MiB,
		MetadataMaxAge:      5 * time.Minute,
		MetadataMinAge:      5 * time.Second,
		AvailabilityTimeout: scenario.Forever,
		CompressionRatio:    1,
	}
}

// A steadyStateDriver drives a producer in steady state: every request succeeds 2 ms after it is sent.
type steadyStateDriver struct {
	producer            *Producer
	now                 sim.Time
	wakeAt              sim.Time
	effects             []Effect
	inFlight            []pendingRequest // FIFO queue of requests, starting at oldestInFlightIndex
	oldestInFlightIndex int
	results             []BatchResult
	recordSize          unit.Bytes
	sentBatchCount      int
	partitionMetadata   []PartitionMetadata
}

type pendingRequest struct {
	id         ProduceRequestID
	batchCount int32
	responseAt sim.Time
}

func newSteadyStateDriver(client scenario.Client, size unit.Bytes) *steadyStateDriver {
	o := Options{
		Client: client, Partitioner: scenario.DefaultPartitioner, Config: javaConfig(),
		PartitionCount: 12, BrokerCount: 3, ProducerID: 1, RandomStream: rng.New(1, "steady", "choices"),
	}
	if client == scenario.FranzGo {
		o.Config = kgoConfig()
		o.Config.BufferRecords = 100_000
	}
	s := &steadyStateDriver{
		producer: New(o), wakeAt: sim.Never, recordSize: size, results: make([]BatchResult, 12),
		inFlight: make([]pendingRequest, 0, 1024), effects: make([]Effect, 0, 1024),
	}
	for part := range 12 {
		s.partitionMetadata = append(s.partitionMetadata, PartitionMetadata{
			Leader: kafka.BrokerID(1 + part%3), AllReplicasInSync: true,
		})
		s.results[part].CurrentLeader = kafka.NoBroker
	}
	s.applyEffects(s.producer.Start(0, s.effects[:0]))
	for range 20000 {
		s.sendRecord()
	}
	return s
}

func (s *steadyStateDriver) applyEffects(effects []Effect) {
	metadata := false
	connect := kafka.NoBroker
	for i := range effects {
		switch e := &effects[i]; e.Kind {
		case ScheduleWakeUp:
			s.wakeAt = e.WakeAt
		case SendProduce:
			s.inFlight = append(s.inFlight, pendingRequest{e.RequestID, e.BatchCount, s.now.Add(2 * time.Millisecond)})
			s.sentBatchCount += int(e.BatchCount)
		case RequestMetadata:
			metadata = true
		case ConnectTo:
			connect = e.Broker
		case BatchDone, SplitBatchCreated, RecordAdmitted, RecordDropped, DisconnectFrom, BatchOpened, RangeCreated,
			BatchMoved:
		}
	}
	s.effects = effects[:0]
	if metadata {
		s.applyEffects(s.producer.OnMetadata(s.now, s.partitionMetadata, s.effects))
	}
	if connect != kafka.NoBroker {
		s.applyEffects(s.producer.OnConnected(s.now, connect, s.effects))
	}
}

// sendRecord advances time by 10 µs and sends one record, for a rate of 100,000 records per second.
func (s *steadyStateDriver) sendRecord() {
	s.now += sim.Time(10 * time.Microsecond)
	for s.wakeAt <= s.now {
		s.wakeAt = sim.Never
		s.applyEffects(s.producer.OnWake(s.now, s.effects))
	}
	for s.oldestInFlightIndex < len(s.inFlight) && s.inFlight[s.oldestInFlightIndex].responseAt <= s.now {
		r := s.inFlight[s.oldestInFlightIndex]
		s.oldestInFlightIndex++
		if s.oldestInFlightIndex == len(s.inFlight) {
			s.inFlight = s.inFlight[:0]
			s.oldestInFlightIndex = 0
		} else if s.oldestInFlightIndex == 512 {
			s.inFlight, s.oldestInFlightIndex = s.inFlight[:copy(s.inFlight, s.inFlight[s.oldestInFlightIndex:])], 0
		}
		s.applyEffects(s.producer.OnProduceResponse(s.now, r.id, s.results[:r.batchCount], s.effects))
	}
	_, _, _, out := s.producer.SendRecord(s.now, Record{ID: 1, Partition: AnyPartition, Size: s.recordSize}, s.effects)
	s.applyEffects(out)
}

func TestProducerAllocatesNothing(t *testing.T) {
	for _, client := range []scenario.Client{scenario.Java, scenario.FranzGo} {
		s := newSteadyStateDriver(client, 1000)
		if n := testing.AllocsPerRun(20000, s.sendRecord); n != 0 {
			t.Errorf("client %d: %v allocations a record", client, n)
		}
		if s.sentBatchCount < 100 {
			t.Errorf("client %d sent only %d batches", client, s.sentBatchCount)
		}
	}
}

func BenchmarkProducer(b *testing.B) {
	for _, c := range []struct {
		name   string
		client scenario.Client
		size   unit.Bytes
	}{
		{"java-100B", scenario.Java, 100},
		{"java-1kB", scenario.Java, 1000},
		{"java-4kB", scenario.Java, 4000},
		{"kgo-1kB", scenario.FranzGo, 1000},
	} {
		b.Run(c.name, func(b *testing.B) {
			s := newSteadyStateDriver(c.client, c.size)
			s.sentBatchCount = 0
			b.ReportAllocs()
			for b.Loop() {
				s.sendRecord()
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(max(1, s.sentBatchCount)), "ns/batch")
		})
	}
}
