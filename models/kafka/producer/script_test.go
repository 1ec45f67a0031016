package producer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/kafkatest"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// TestProducerScripts runs the scripts in testdata/producer and testdata/partitioner, each of which
// drives one client. `go test -run TestProducerScripts -args -rewrite` updates the expected output.
// Every command except new accepts at=TIME, and first processes everything that is due by then. The
// commands are:
//
//	new client=java|kgo|LIBRARY [partitions=2] [brokers=2] [partitioner=..] [cold] [SETTING=VALUE ..]
//	records n=1 [partition=P] [size=BYTES]: send records
//	answer request=N [ERROR ..]: respond with one error (or ok) per batch
//	lose broker=B: reset the connection
//	open broker=B, refuse broker=B, hang broker=B: finish a connection attempt
//	metadata [leaders=(B,..)] [lagging=(P,..)]: deliver a metadata response
//	metadata-fails: fail the metadata request
//	wait: only advance time
//	abort: end the current transaction with an abort
//	crash, restart
//	buffer: print the buffer usage
//
// Unless cold is given, a new client has metadata (partition p is led by broker 1 + p mod brokers)
// and an open connection to every broker. The error not_leader:B names broker B as the leader, in a
// new epoch if the client knows a different leader. In a metadata response, leader 0 means no
// leader, and a changed leader gets a new epoch.
func TestProducerScripts(t *testing.T) {
	for _, dir := range []string{"producer", "partitioner"} {
		datadriven.Walk(t, "testdata/"+dir, func(t *testing.T, path string) {
			t.Helper()
			var s *producerScript
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				t.Helper()
				if d.Cmd == "new" {
					s = newProducerScript(t, d)
				} else {
					s.run(t, d)
				}
				return s.takeOutput()
			})
		})
	}
}

// A producerScript holds the producer that a script drives, and its output since the last command.
type producerScript struct {
	producer          *Producer
	now               sim.Time
	wakeAt            sim.Time
	partitionMetadata []PartitionMetadata
	nextRecordID      int32
	recordSizes       []unit.Bytes // size of each record, needed to split a batch that is too large
	nextRecordInBatch []int32      // for each record, the next record in its batch
	output            strings.Builder
	suppressOutput    bool
}

func newProducerScript(t *testing.T, d *datadriven.TestData) *producerScript {
	t.Helper()
	o := Options{
		Client: scenario.Java, Partitioner: scenario.DefaultPartitioner, Config: javaConfig(),
		PartitionCount: 2, BrokerCount: 2, ProducerID: 100, RandomStream: rng.New(1, "script", "choices"),
	}
	if d.HasArg("client") {
		var client string
		d.ScanArgs(t, "client", &client)
		if client == "kgo" {
			o.Client = scenario.FranzGo
			o.Config = kgoConfig()
		}
		for library := scenario.Sarama; library <= scenario.AIOKafka; library++ {
			if library.Name() == client {
				o.Client, o.Config = library, kafkaconfig.DefaultProducerConfig(library)
			}
		}
	}
	cold := false
	for _, a := range d.CmdArgs {
		value := ""
		if len(a.Vals) > 0 {
			value = a.Vals[0]
		}
		switch a.Key {
		case "client":
		case "cold":
			cold = true
		case "partitions":
			o.PartitionCount = kafkatest.ParseInt(t, value)
		case "brokers":
			o.BrokerCount = kafkatest.ParseInt(t, value)
		case "partitioner":
			o.Partitioner = map[string]scenario.Partitioner{
				"default": scenario.DefaultPartitioner, "avoid_unavailable": scenario.AvoidUnavailable,
				"avoid_under_replicated": scenario.AvoidUnderReplicated,
			}[value]
		default:
			applySetting(t, &o.Config, a.Key, value)
		}
	}
	s := &producerScript{
		producer: New(o), wakeAt: sim.Never, partitionMetadata: make([]PartitionMetadata, o.PartitionCount),
	}
	for part := range s.partitionMetadata {
		s.partitionMetadata[part] = PartitionMetadata{
			Leader: kafka.BrokerID(1 + part%o.BrokerCount), AllReplicasInSync: true,
		}
	}
	s.suppressOutput = !cold
	s.printEffects(s.producer.Start(0, nil))
	if !cold {
		s.printEffects(s.producer.OnMetadata(0, s.partitionMetadata, nil))
		for b := 1; b <= o.BrokerCount; b++ {
			s.producer.connections.brokers[b].state = connectionOpen
		}
	}
	s.suppressOutput = false
	return s
}

// applySetting sets the producer setting with the given script name.
func applySetting(t *testing.T, c *scenario.ProducerConfig, key, value string) {
	t.Helper()
	switch key {
	case "acks":
		c.Acks = map[string]scenario.Acks{
			"0": scenario.AcksNone, "1": scenario.AcksLeader, "all": scenario.AcksAll,
		}[value]
		c.Idempotence = c.Idempotence && c.Acks == scenario.AcksAll
	case "idempotence":
		c.Idempotence = value == "on"
	case "linger":
		c.Linger = kafkatest.ParseDuration(t, value)
	case "batch":
		c.BatchSize = unit.Bytes(kafkatest.ParseInt(t, value))
	case "memory":
		c.BufferMemory = int64(kafkatest.ParseInt(t, value))
	case "max_records":
		c.BufferRecords = int64(kafkatest.ParseInt(t, value))
	case "max_block":
		c.MaxBlock = kafkatest.ParseDuration(t, value)
	case "delivery_timeout":
		c.DeliveryTimeout = kafkatest.ParseDuration(t, value)
	case "request_timeout":
		c.RequestTimeout = kafkatest.ParseDuration(t, value)
	case "retries":
		c.Retries = int64(kafkatest.ParseInt(t, value))
	case "in_flight":
		c.MaxInFlight = kafkatest.ParseInt(t, value)
	case "max_request":
		c.MaxRequestSize = unit.Bytes(kafkatest.ParseInt(t, value))
	case "compression":
		// The script gives the compressed size as a percentage of the uncompressed size.
		c.CompressionRatio = float64(kafkatest.ParseInt(t, value)) / 100
	case "min_age":
		c.MetadataMinAge = kafkatest.ParseDuration(t, value)
	case "max_age":
		c.MetadataMaxAge = kafkatest.ParseDuration(t, value)
	case "availability_timeout":
		c.AvailabilityTimeout = kafkatest.ParseDuration(t, value)
	default:
		t.Fatalf("unknown setting %q", key)
	}
}

// run executes one script command.
func (s *producerScript) run(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	if d.HasArg("at") {
		s.advanceTimeTo(sim.Time(kafkatest.DurationArg(t, d, "at", 0)))
	}
	broker := 0
	d.MaybeScanArgs(t, "broker", &broker)
	b := kafka.BrokerID(broker)
	switch d.Cmd {
	case "wait":
	case "records":
		s.sendRecords(t, d)
	case "answer":
		s.respond(t, d)
	case "lose":
		s.printEffects(s.producer.OnDisconnected(s.now, b, nil))
	case "open":
		s.printEffects(s.producer.OnConnected(s.now, b, nil))
	case "refuse":
		s.printEffects(s.producer.OnConnectFailed(s.now, b, ConnectionRefused, nil))
	case "hang":
		s.printEffects(s.producer.OnConnectFailed(s.now, b, ConnectionTimedOut, nil))
	case "metadata":
		s.deliverMetadata(t, d)
	case "metadata-fails":
		s.printEffects(s.producer.OnMetadataFailed(s.now, nil))
	case "abort":
		s.producer.OnTransactionAborted()
	case "crash":
		s.printEffects(s.producer.Crash(s.now, nil))
	case "restart":
		s.printEffects(s.producer.Restart(s.now, s.producer.sequenceTracker.producerID+1, nil))
	case "buffer":
		records, memory := s.producer.BufferUsage()
		fmt.Fprintf(&s.output, "%d records in batches, %d bytes taken, %d waiting\n",
			records, memory, s.producer.WaitingRecordCount())
	default:
		t.Fatalf("unknown command %q", d.Cmd)
	}
}

func (s *producerScript) advanceTimeTo(to sim.Time) {
	for s.wakeAt <= to {
		s.now = s.wakeAt
		s.wakeAt = sim.Never
		s.printEffects(s.producer.OnWake(s.now, nil))
	}
	s.now = to
}

func (s *producerScript) sendRecords(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	n := 1
	part := int(AnyPartition)
	size := 1000
	d.MaybeScanArgs(t, "n", &n)
	d.MaybeScanArgs(t, "partition", &part)
	d.MaybeScanArgs(t, "size", &size)
	type recordRange struct {
		status      string
		first, last int32
		effects     []Effect
	}
	var runs []recordRange
	for range n {
		placed, batch, previous, effects := s.producer.SendRecord(s.now,
			Record{ID: s.nextRecordID, Partition: int32(part), Size: unit.Bytes(size)}, nil)
		s.recordSizes = append(s.recordSizes, unit.Bytes(size))
		s.nextRecordInBatch = append(s.nextRecordInBatch, NoRecord)
		if previous != NoRecord {
			s.nextRecordInBatch[previous] = s.nextRecordID
		}
		status := "refused"
		switch placed {
		case RecordAppended:
			status = fmt.Sprintf("in batch %d of partition %d", batch, s.producer.Batch(batch).Partition)
		case RecordWaiting:
			status = "waiting"
		case RecordRejected:
		}
		last := len(runs) - 1
		if last >= 0 && runs[last].status == status && len(withoutWakeUps(runs[last].effects)) == 0 {
			runs[last].last = s.nextRecordID
			runs[last].effects = append(runs[last].effects, effects...)
		} else {
			runs = append(runs, recordRange{status, s.nextRecordID, s.nextRecordID, effects})
		}
		s.nextRecordID++
	}
	for _, r := range runs {
		name := fmt.Sprintf("record %d", r.first)
		if r.last > r.first {
			name = fmt.Sprintf("records %d-%d", r.first, r.last)
		}
		s.logf("%s %s", name, r.status)
		s.printEffects(r.effects)
	}
}

// withoutWakeUps returns effects without the ScheduleWakeUp effects, which the script does not
// print.
func withoutWakeUps(effects []Effect) []Effect {
	var out []Effect
	for _, e := range effects {
		if e.Kind != ScheduleWakeUp {
			out = append(out, e)
		}
	}
	return out
}

func (s *producerScript) respond(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	serial := 0
	d.ScanArgs(t, "request", &serial)
	id := ProduceRequestID(-1)
	for i := range s.producer.connections.requests {
		if r := &s.producer.connections.requests[i]; r.inFlight && int64(r.id)>>32 == int64(serial) {
			id = r.id
		}
	}
	if id < 0 {
		s.logf("no request %d is in flight", serial)
		return
	}
	results := make([]BatchResult, s.producer.connections.requests[s.producer.connections.findRequest(id)].batchCount)
	for i := range results {
		results[i].CurrentLeader = kafka.NoBroker
		results[i].Offset = 10
	}
	i := 0
	for _, a := range d.CmdArgs {
		if a.Key == "request" || a.Key == "at" {
			continue
		}
		name, leader, hinted := strings.Cut(a.Key, ":")
		code := ProduceOK
		for _, c := range errorNames() {
			if c.name == name {
				code = c.code
			}
		}
		if code == ProduceOK && name != "ok" {
			t.Fatalf("unknown error %q", name)
		}
		results[i] = BatchResult{Error: code, Offset: -1, CurrentLeader: kafka.NoBroker}
		if code == ProduceMessageTooLarge {
			b := s.producer.Batch(s.batchInRequest(id, i))
			for r := b.FirstRecordID; len(results[i].RecordsToSplit) < int(b.RecordCount); r = s.nextRecordInBatch[r] {
				results[i].RecordsToSplit = append(results[i].RecordsToSplit, Record{ID: r, Size: s.recordSizes[r]})
			}
		}
		if hinted {
			q := &s.producer.acc.partitions[s.producer.Batch(s.batchInRequest(id, i)).Partition]
			results[i].CurrentLeader = kafka.BrokerID(kafkatest.ParseInt(t, leader))
			results[i].CurrentLeaderEpoch = q.leaderEpoch
			if results[i].CurrentLeader != q.leader {
				results[i].CurrentLeaderEpoch++
			}
		}
		i++
	}
	s.printEffects(s.producer.OnProduceResponse(s.now, id, results, nil))
}

func (s *producerScript) batchInRequest(id ProduceRequestID, i int) BatchID {
	b := s.producer.FirstBatchOfRequest(id)
	for range i {
		b = s.producer.Batch(b).NextInRequest
	}
	return b
}

func (s *producerScript) deliverMetadata(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	for part := range s.partitionMetadata {
		s.partitionMetadata[part].AllReplicasInSync = true
	}
	for _, a := range d.CmdArgs {
		switch a.Key {
		case "leaders":
			for part, text := range a.Vals {
				leader := kafka.BrokerID(kafkatest.ParseInt(t, text))
				if leader == 0 {
					leader = kafka.NoBroker
				}
				if leader != s.partitionMetadata[part].Leader {
					s.partitionMetadata[part].Leader = leader
					s.partitionMetadata[part].Epoch = max(s.partitionMetadata[part].Epoch,
						s.producer.acc.partitions[part].leaderEpoch) + 1
				}
			}
		case "lagging":
			for _, text := range a.Vals {
				s.partitionMetadata[kafkatest.ParseInt(t, text)].AllReplicasInSync = false
			}
		case "at":
		default:
			t.Fatalf("metadata knows no %q", a.Key)
		}
	}
	s.printEffects(s.producer.OnMetadata(s.now, s.partitionMetadata, nil))
}

type errorName struct {
	code ProduceError
	name string
}

func errorNames() []errorName {
	return []errorName{
		{ProduceOK, "ok"},
		{ProduceNotLeader, "not_leader"},
		{ProduceNotEnoughReplicas, "not_enough_replicas"},
		{ProduceNotEnoughReplicasAfterAppend, "not_enough_replicas_after_append"},
		{ProduceTimedOut, "timed_out"},
		{ProduceLeaderNotAvailable, "leader_not_available"},
		{ProduceOutOfOrderSequence, "out_of_order"},
		{ProduceDuplicateSequence, "duplicate"},
		{ProduceUnknownProducer, "unknown_producer"},
		{ProduceMessageTooLarge, "too_large"},
		{ProduceInvalidRecord, "invalid_record"},
		{ProduceNetworkError, "network"},
	}
}

// printEffects prints the effects and records the requested wake-up time.
func (s *producerScript) printEffects(effects []Effect) {
	for _, e := range effects {
		switch e.Kind {
		case ScheduleWakeUp:
			s.wakeAt = e.WakeAt
		case SendProduce:
			s.logf("request %d to broker %d:%s", int64(e.RequestID)>>32, e.Broker, s.formatBatches(e.Batch))
		case RequestMetadata:
			if e.Broker == kafka.NoBroker {
				s.logf("asks for metadata")
			} else {
				s.logf("asks broker %d for metadata", e.Broker)
			}
		case SplitBatchCreated:
			b := s.producer.Batch(e.Batch)
			s.logf("records %d-%d in batch %d", b.FirstRecordID, b.LastRecordID, e.Batch)
		case BatchDone:
			s.logf("batch %d %s%s", e.Batch, outcomeName(e.Outcome), s.errorSuffix(e))
		case RecordAdmitted:
			s.logf("record %d, which waited, in batch %d", e.RecordID, e.Batch)
		case RecordDropped:
			s.logf("record %d lost: %s", e.RecordID, outcomeName(e.Outcome))
		case ConnectTo:
			s.logf("connects to broker %d", e.Broker)
		case DisconnectFrom:
			s.logf("disconnects from broker %d", e.Broker)
		case BatchMoved:
			s.logf("batch %d moves to partition %d", e.Batch, s.producer.Batch(e.Batch).Partition)
		case BatchOpened, RangeCreated: // Scripts send single records.
		}
	}
}

func (s *producerScript) errorSuffix(e Effect) string {
	for _, c := range errorNames() {
		if c.code == e.Error && e.Error != ProduceOK {
			return " (" + c.name + ")"
		}
	}
	return ""
}

func (s *producerScript) formatBatches(first BatchID) string {
	var text strings.Builder
	for id := first; id != NoBatch; id = s.producer.Batch(id).NextInRequest {
		b := s.producer.Batch(id)
		fmt.Fprintf(&text, " batch %d of partition %d, %d records", id, b.Partition, b.RecordCount)
		if b.BaseSequence >= 0 {
			fmt.Fprintf(&text, " from %d/%d", b.ProducerEpoch, b.BaseSequence)
		}
		text.WriteString(";")
	}
	return strings.TrimSuffix(text.String(), ";")
}

func outcomeName(o DeliveryOutcome) string {
	return map[DeliveryOutcome]string{
		OutcomeAcked:            "acknowledged",
		OutcomeExpired:          "expired",
		OutcomeRetriesExhausted: "out of retries",
		OutcomeFatal:            "failed",
		OutcomeBufferFull:       "buffer full",
		OutcomeNoMetadata:       "no metadata",
		OutcomeTooLarge:         "too large",
		OutcomeCrashed:          "crashed",
		OutcomeSplit:            "split",
		OutcomeNoLeader:         "has no leader",
	}[o]
}

func (s *producerScript) logf(format string, args ...any) {
	if !s.suppressOutput {
		fmt.Fprintf(&s.output, "%9s  %s\n",
			time.Duration(s.now).Round(100*time.Microsecond), fmt.Sprintf(format, args...))
	}
}

func (s *producerScript) takeOutput() string {
	text := s.output.String()
	s.output.Reset()
	if text == "" {
		return "nothing\n"
	}
	return text
}
