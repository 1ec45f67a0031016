package producer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/kafkatest"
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
//	new client=java|kgo [partitions=2] [brokers=2] [partitioner=..] [cold] [SETTING=VALUE ..]
//	records n=1 [partition=P] [size=BYTES]: send records
//	answer request=N [ERROR ..]: respond with one error (or ok) per batch
//	lose broker=B: reset the connection
//	open broker=B, refuse broker=B, hang broker=B: finish a connection attempt
//	metadata [leaders=(B,..)] [lagging=(P,..)]: deliver a metadata response
//	metadata-fails: fail the metadata request
//	wait: only advance time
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
				return s.flush()
			})
		})
	}
}

// A producerScript holds the producer that a script drives, and its output since the last command.
type producerScript struct {
	p            *Producer
	now          sim.Time
	wakeAt       sim.Time
	view         []PartitionMetadata
	nextRecordID int32
	sizes        []unit.Bytes // size of each record, needed to split a batch that is too large
	nextInBatch  []int32      // for each record, the next record in its batch
	output       strings.Builder
	quiet        bool
}

func newProducerScript(t *testing.T, d *datadriven.TestData) *producerScript {
	t.Helper()
	o := Options{
		Client: scenario.Java, Partitioner: scenario.DefaultPartitioner, Config: javaConfig(),
		Partitions: 2, Brokers: 2, ID: 100, Stream: rng.New(1, "script", "choices"),
	}
	if d.HasArg("client") {
		var client string
		d.ScanArgs(t, "client", &client)
		if client == "kgo" {
			o.Client, o.Config = scenario.FranzGo, kgoConfig()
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
			o.Partitions = kafkatest.ParseInt(t, value)
		case "brokers":
			o.Brokers = kafkatest.ParseInt(t, value)
		case "partitioner":
			o.Partitioner = map[string]scenario.Partitioner{
				"default": scenario.DefaultPartitioner, "avoid_unavailable": scenario.AvoidUnavailable,
				"avoid_under_replicated": scenario.AvoidUnderReplicated,
			}[value]
		default:
			applySetting(t, &o.Config, a.Key, value)
		}
	}
	s := &producerScript{p: New(o), wakeAt: sim.Never, view: make([]PartitionMetadata, o.Partitions)}
	for part := range s.view {
		s.view[part] = PartitionMetadata{Leader: kafka.BrokerID(1 + part%o.Brokers), InSync: true}
	}
	s.quiet = !cold
	s.printEffects(s.p.Start(0, nil))
	if !cold {
		s.printEffects(s.p.OnMetadata(0, s.view, nil))
		for b := 1; b <= o.Brokers; b++ {
			s.p.connections.brokers[b].state = connectionOpen
		}
	}
	s.quiet = false
	return s
}

// applySetting sets the producer setting with the given script name.
func applySetting(t *testing.T, c *scenario.ProducerConfig, key, value string) {
	t.Helper()
	switch key {
	case "acks":
		c.Acks = map[string]scenario.Acks{"0": scenario.AcksNone, "1": scenario.AcksLeader, "all": scenario.AcksAll}[value]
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
		c.CompressionRatio = float64(kafkatest.ParseInt(t, value)) / 100 // percentage of the uncompressed size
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
		s.advance(sim.Time(kafkatest.DurationArg(t, d, "at", 0)))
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
		s.printEffects(s.p.OnDisconnected(s.now, b, nil))
	case "open":
		s.printEffects(s.p.OnConnected(s.now, b, nil))
	case "refuse":
		s.printEffects(s.p.OnConnectFailed(s.now, b, ConnectionRefused, nil))
	case "hang":
		s.printEffects(s.p.OnConnectFailed(s.now, b, ConnectionTimedOut, nil))
	case "metadata":
		s.deliverMetadata(t, d)
	case "metadata-fails":
		s.printEffects(s.p.OnMetadataFailed(s.now, nil))
	case "crash":
		s.printEffects(s.p.Crash(s.now, nil))
	case "restart":
		s.printEffects(s.p.Restart(s.now, s.p.sequences.producerID+1, nil))
	case "buffer":
		records, memory := s.p.Buffered()
		fmt.Fprintf(&s.output, "%d records in batches, %d bytes taken, %d waiting\n", records, memory, s.p.WaitingCount())
	default:
		t.Fatalf("unknown command %q", d.Cmd)
	}
}

func (s *producerScript) advance(to sim.Time) {
	for s.wakeAt <= to {
		s.now, s.wakeAt = s.wakeAt, sim.Never
		s.printEffects(s.p.OnWake(s.now, nil))
	}
	s.now = to
}

func (s *producerScript) sendRecords(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	n, part, size := 1, int(AnyPartition), 1000
	d.MaybeScanArgs(t, "n", &n)
	d.MaybeScanArgs(t, "partition", &part)
	d.MaybeScanArgs(t, "size", &size)
	type run struct {
		what        string
		first, last int32
		effects     []Effect
	}
	var runs []run
	for range n {
		placed, batch, previous, effects := s.p.Record(s.now, Record{ID: s.nextRecordID, Partition: int32(part), Size: unit.Bytes(size)}, nil)
		s.sizes, s.nextInBatch = append(s.sizes, unit.Bytes(size)), append(s.nextInBatch, NoRecord)
		if previous != NoRecord {
			s.nextInBatch[previous] = s.nextRecordID
		}
		what := "refused"
		switch placed {
		case RecordAppended:
			what = fmt.Sprintf("in batch %d of partition %d", batch, s.p.Batch(batch).Partition)
		case RecordWaiting:
			what = "waiting"
		case RecordRejected:
		}
		if last := len(runs) - 1; last >= 0 && runs[last].what == what && len(withoutWakeUps(runs[last].effects)) == 0 {
			runs[last].last = s.nextRecordID
			runs[last].effects = append(runs[last].effects, effects...)
		} else {
			runs = append(runs, run{what, s.nextRecordID, s.nextRecordID, effects})
		}
		s.nextRecordID++
	}
	for _, r := range runs {
		name := fmt.Sprintf("record %d", r.first)
		if r.last > r.first {
			name = fmt.Sprintf("records %d-%d", r.first, r.last)
		}
		s.logf("%s %s", name, r.what)
		s.printEffects(r.effects)
	}
}

// withoutWakeUps returns effects without the WakeAt effects, which the script handles silently.
func withoutWakeUps(effects []Effect) []Effect {
	var out []Effect
	for _, e := range effects {
		if e.Kind != WakeAt {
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
	for i := range s.p.connections.requests {
		if r := &s.p.connections.requests[i]; r.inFlight && int64(r.id)>>32 == int64(serial) {
			id = r.id
		}
	}
	if id < 0 {
		s.logf("no request %d is in flight", serial)
		return
	}
	results := make([]BatchResult, s.p.connections.requests[s.p.connections.findRequest(id)].batchCount)
	for i := range results {
		results[i].Leader = kafka.NoBroker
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
		results[i] = BatchResult{Error: code, Offset: -1, Leader: kafka.NoBroker}
		if code == ProduceMessageTooLarge {
			b := s.p.Batch(s.batchOf(id, i))
			for r := b.First; len(results[i].Records) < int(b.Count); r = s.nextInBatch[r] {
				results[i].Records = append(results[i].Records, Record{ID: r, Size: s.sizes[r]})
			}
		}
		if hinted {
			q := &s.p.acc.partitions[s.p.Batch(s.batchOf(id, i)).Partition]
			results[i].Leader, results[i].Epoch = kafka.BrokerID(kafkatest.ParseInt(t, leader)), q.leaderEpoch
			if results[i].Leader != q.leader {
				results[i].Epoch++
			}
		}
		i++
	}
	s.printEffects(s.p.OnProduceResponse(s.now, id, results, nil))
}

func (s *producerScript) batchOf(id ProduceRequestID, i int) BatchID {
	b := s.p.RequestBatches(id)
	for range i {
		b = s.p.Batch(b).Next
	}
	return b
}

func (s *producerScript) deliverMetadata(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	for part := range s.view {
		s.view[part].InSync = true
	}
	for _, a := range d.CmdArgs {
		switch a.Key {
		case "leaders":
			for part, text := range a.Vals {
				leader := kafka.BrokerID(kafkatest.ParseInt(t, text))
				if leader == 0 {
					leader = kafka.NoBroker
				}
				if leader != s.view[part].Leader {
					s.view[part].Leader = leader
					s.view[part].Epoch = max(s.view[part].Epoch, s.p.acc.partitions[part].leaderEpoch) + 1
				}
			}
		case "lagging":
			for _, text := range a.Vals {
				s.view[kafkatest.ParseInt(t, text)].InSync = false
			}
		case "at":
		default:
			t.Fatalf("metadata knows no %q", a.Key)
		}
	}
	s.printEffects(s.p.OnMetadata(s.now, s.view, nil))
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
		case WakeAt:
			s.wakeAt = e.At
		case SendProduce:
			s.logf("request %d to broker %d:%s", int64(e.Request)>>32, e.Broker, s.formatBatches(e.Batch))
		case RequestMetadata:
			if e.Broker == kafka.NoBroker {
				s.logf("asks for metadata")
			} else {
				s.logf("asks broker %d for metadata", e.Broker)
			}
		case SplitBatchCreated:
			b := s.p.Batch(e.Batch)
			s.logf("records %d-%d in batch %d", b.First, b.Last, e.Batch)
		case BatchDone:
			s.logf("batch %d %s%s", e.Batch, outcomeName(e.Outcome), s.errorSuffix(e))
		case RecordAdmitted:
			s.logf("record %d, which waited, in batch %d", e.Record, e.Batch)
		case RecordDropped:
			s.logf("record %d lost: %s", e.Record, outcomeName(e.Outcome))
		case ConnectTo:
			s.logf("connects to broker %d", e.Broker)
		case DisconnectFrom:
			s.logf("disconnects from broker %d", e.Broker)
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
	for id := first; id != NoBatch; id = s.p.Batch(id).Next {
		b := s.p.Batch(id)
		fmt.Fprintf(&text, " batch %d of partition %d, %d records", id, b.Partition, b.Count)
		if b.Sequence >= 0 {
			fmt.Fprintf(&text, " from %d/%d", b.Epoch, b.Sequence)
		}
		text.WriteString(";")
	}
	return strings.TrimSuffix(text.String(), ";")
}

func outcomeName(o Outcome) string {
	return map[Outcome]string{
		OutcomeAcked: "acknowledged", OutcomeExpired: "expired", OutcomeRetriesExhausted: "out of retries",
		OutcomeFatal: "failed", OutcomeBufferFull: "buffer full", OutcomeNoMetadata: "no metadata",
		OutcomeTooLarge: "too large", OutcomeCrashed: "crashed", OutcomeSplit: "split",
	}[o]
}

func (s *producerScript) logf(format string, args ...any) {
	if !s.quiet {
		fmt.Fprintf(&s.output, "%9s  %s\n", time.Duration(s.now).Round(100*time.Microsecond), fmt.Sprintf(format, args...))
	}
}

func (s *producerScript) flush() string {
	text := s.output.String()
	s.output.Reset()
	if text == "" {
		return "nothing\n"
	}
	return text
}
