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
		Acks: scenario.AcksAll, Idempotence: true, Linger: 10 * time.Millisecond, BatchSize: 1000012,
		BufferMemory: scenario.Unbounded, BufferRecords: 10000, MaxBlock: scenario.Forever,
		DeliveryTimeout: scenario.Forever, RequestTimeout: 10 * time.Second, RequestOverhead: 10 * time.Second,
		Retries: scenario.Unbounded, RetryBackoff: 250 * time.Millisecond, RetryBackoffMax: 5 * time.Second,
		ConnectTimeout: 10 * time.Second, ConnectTimeoutMax: 10 * time.Second,
		MaxInFlight: 5, MaxRequestSize: 100 * unit.MiB, MetadataMaxAge: 5 * time.Minute, MetadataMinAge: 5 * time.Second,
		AvailabilityTimeout: scenario.Forever, CompressionRatio: 1,
	}
}

// A steadyProducer drives a producer in steady state: every request succeeds 2 ms after it is sent.
type steadyProducer struct {
	p        *Producer
	now      sim.Time
	wakeAt   sim.Time
	effects  []Effect
	inFlight []steadyRequest // FIFO queue of requests, starting at head
	head     int
	results  []BatchResult
	size     unit.Bytes
	batches  int
	view     []PartitionMetadata
}

type steadyRequest struct {
	id    ProduceRequestID
	count int32
	due   sim.Time
}

func newSteadyProducer(client scenario.Client, size unit.Bytes) *steadyProducer {
	o := Options{
		Client: client, Partitioner: scenario.DefaultPartitioner, Config: javaConfig(),
		Partitions: 12, Brokers: 3, ID: 1, Stream: rng.New(1, "steady", "choices"),
	}
	if client == scenario.FranzGo {
		o.Config = kgoConfig()
		o.Config.BufferRecords = 100_000
	}
	s := &steadyProducer{
		p: New(o), wakeAt: sim.Never, size: size, results: make([]BatchResult, 12),
		inFlight: make([]steadyRequest, 0, 1024), effects: make([]Effect, 0, 1024),
	}
	for part := range 12 {
		s.view = append(s.view, PartitionMetadata{Leader: kafka.BrokerID(1 + part%3), InSync: true})
		s.results[part].Leader = kafka.NoBroker
	}
	s.applyEffects(s.p.Start(0, s.effects[:0]))
	for range 20000 {
		s.sendRecord()
	}
	return s
}

func (s *steadyProducer) applyEffects(effects []Effect) {
	metadata, connect := false, kafka.NoBroker
	for i := range effects {
		switch e := &effects[i]; e.Kind {
		case WakeAt:
			s.wakeAt = e.At
		case SendProduce:
			s.inFlight = append(s.inFlight, steadyRequest{e.Request, e.Count, s.now.Add(2 * time.Millisecond)})
			s.batches += int(e.Count)
		case RequestMetadata:
			metadata = true
		case ConnectTo:
			connect = e.Broker
		case BatchDone, SplitBatchCreated, RecordAdmitted, RecordDropped, DisconnectFrom:
		}
	}
	s.effects = effects[:0]
	if metadata {
		s.applyEffects(s.p.OnMetadata(s.now, s.view, s.effects))
	}
	if connect != kafka.NoBroker {
		s.applyEffects(s.p.OnConnected(s.now, connect, s.effects))
	}
}

// sendRecord advances time by 10 µs and sends one record, for a rate of 100,000 records per second.
func (s *steadyProducer) sendRecord() {
	s.now += sim.Time(10 * time.Microsecond)
	for s.wakeAt <= s.now {
		s.wakeAt = sim.Never
		s.applyEffects(s.p.OnWake(s.now, s.effects))
	}
	for s.head < len(s.inFlight) && s.inFlight[s.head].due <= s.now {
		r := s.inFlight[s.head]
		s.head++
		if s.head == len(s.inFlight) {
			s.inFlight, s.head = s.inFlight[:0], 0
		} else if s.head == 512 {
			s.inFlight, s.head = s.inFlight[:copy(s.inFlight, s.inFlight[s.head:])], 0
		}
		s.applyEffects(s.p.OnProduceResponse(s.now, r.id, s.results[:r.count], s.effects))
	}
	_, _, _, out := s.p.Record(s.now, Record{ID: 1, Partition: AnyPartition, Size: s.size}, s.effects)
	s.applyEffects(out)
}

func TestProducerAllocatesNothing(t *testing.T) {
	for _, client := range []scenario.Client{scenario.Java, scenario.FranzGo} {
		s := newSteadyProducer(client, 1000)
		if n := testing.AllocsPerRun(20000, s.sendRecord); n != 0 {
			t.Errorf("client %d: %v allocations a record", client, n)
		}
		if s.batches < 100 {
			t.Errorf("client %d sent only %d batches", client, s.batches)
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
			s := newSteadyProducer(c.client, c.size)
			s.batches = 0
			b.ReportAllocs()
			for b.Loop() {
				s.sendRecord()
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(max(1, s.batches)), "ns/batch")
		})
	}
}
