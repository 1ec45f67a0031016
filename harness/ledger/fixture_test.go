package ledger_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// basicScenario is a small scenario with one producer, one topic and one group of two consumers.
const basicScenario = `
scenario: story
duration: 10 s
drain: 10 s
warmup: 0 s
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 2, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: p, topic: events, rate: 10/s, record_size: 100 B, client: franz-go, config: {acks: ACKS}}
consumers:
  - {group: g, topics: [events], members: 2, protocol: eager, processing: {time: 1 ms}, client: franz-go}
faults: FAULTS
`

// runStartTime returns the wall-clock time of scenario time 0 in all synthetic runs.
func runStartTime() time.Time { return time.Unix(1_800_000_000, 0) }

// A syntheticRun builds the observations of a run by hand: the client journals and the history of
// the cluster.
type syntheticRun struct {
	*testing.T
	observations *ledger.RunObservations
}

// newBasicRun returns a run of basicScenario. Initially brokers 1 and 2 lead the two partitions,
// all replicas are in sync and no records are sent. By default each consumer owns one partition.
// The run ends 1 s after the load.
func newBasicRun(t *testing.T, acks, faults string) *syntheticRun {
	t.Helper()
	return newRunFromYAML(t, strings.NewReplacer("ACKS", acks, "FAULTS", faults).Replace(basicScenario))
}

func newRunFromYAML(t *testing.T, source string) *syntheticRun {
	t.Helper()
	spec, problems := parse.Scenario("story.yaml", []byte(source), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	s := &syntheticRun{T: t, observations: &ledger.RunObservations{
		Spec:                    spec,
		TimeSeriesGrid:          result.Grid{Step: 500 * time.Millisecond, Count: 40},
		ScenarioStart:           runStartTime(),
		LoadEnd:                 runStartTime().Add(spec.Duration),
		RunEndTime:              runStartTime().Add(spec.Duration + time.Second),
		FinalLogsByPartition:    map[ledger.Partition][]ledger.LogRecord{},
		LogStartOffsets:         map[ledger.Partition]int64{},
		LogEndOffsets:           map[ledger.Partition]int64{},
		CommittedOffsetsByGroup: map[int]map[ledger.Partition]int64{},
	}}
	// Leave one offset of partition 1 unconsumed, so that the analysis does not end the run early.
	s.observations.LogEndOffsets[ledger.Partition{Partition: 1}] = 1
	for p := range spec.Producers {
		s.observations.RecordScheduledTimes = append(s.observations.RecordScheduledTimes,
			make([][]time.Duration, spec.Producers[p].Instances))
	}
	for topic := range spec.Topics {
		for p := range spec.Topics[topic].Partitions {
			s.addPartitionChange(-5*time.Second, topic, p, metadatalog.PartitionRegistration{
				Leader: int32(p%3) + 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3},
			})
		}
	}
	for at := -time.Second; at < spec.Duration+spec.Drain; at += 40 * time.Millisecond {
		s.observations.ClockSamples = append(s.observations.ClockSamples, ledger.ClockSample{
			WallTime: runStartTime().Add(at), MonotonicTime: at + time.Hour,
		})
		for p := range spec.Topics[0].Partitions {
			s.addWatermark(at, p, p%3+1, 0)
		}
	}
	return s
}

// addPartitionChange adds a partition metadata change that takes effect at the given time. Its
// timestamp is 25 ms earlier, because the controller delays metadata writes by its append linger.
func (s *syntheticRun) addPartitionChange(at time.Duration, topic, partition int, r metadatalog.PartitionRegistration) {
	h := &s.observations.MetadataHistory
	c := metadatalog.MetadataChange{
		At:                    runStartTime().Add(at - 25*time.Millisecond),
		Kind:                  metadatalog.PartitionRegistered,
		Topic:                 ledger.TopicName(s.observations.Spec, topic),
		Partition:             int32(partition),
		PartitionRegistration: r,
	}
	if before, known := h.PartitionAt(c.At, c.Topic, c.Partition); known {
		c.Kind = metadatalog.PartitionChanged
		c.PreviousRegistration = before
	}
	h.Changes = append(h.Changes, c)
}

// addWatermark records that a broker reported a high watermark.
func (s *syntheticRun) addWatermark(at time.Duration, partition, leader int, hw int64) {
	s.observations.Watermarks = append(s.observations.Watermarks, ledger.HighWatermarkReading{
		At:            runStartTime().Add(at),
		Partition:     ledger.Partition{Partition: int32(partition)},
		HighWatermark: hw,
		LeaderID:      leader,
	})
}

// A clientJournalBuilder writes the journal of one incarnation of a client process.
type clientJournalBuilder struct {
	syntheticRun *syntheticRun
	journalIndex int
}

func (s *syntheticRun) addJournal(role string, index, member, incarnation int) clientJournalBuilder {
	s.observations.Journals = append(s.observations.Journals, journal.File{
		Header: journal.Header{Role: role, SpecIndex: index, MemberNumber: member, Incarnation: incarnation},
	})
	return clientJournalBuilder{s, len(s.observations.Journals) - 1}
}

// addProducer starts the journal of one incarnation of the producer.
func (s *syntheticRun) addProducer(incarnation int) clientJournalBuilder {
	return s.addJournal(journal.RoleProducer, 0, 0, incarnation)
}

// addConsumer starts the journal of a consumer's first process. The partitions listed in owned are
// assigned to the consumer before the scenario starts.
func (s *syntheticRun) addConsumer(number int, owned ...int32) clientJournalBuilder {
	l := s.addJournal(journal.RoleConsumer, 0, number, 0)
	l.addEntry(-8*time.Second, journal.Entry{Kind: journal.ClientReady})
	for _, p := range owned {
		l.addEntry(-3*time.Second, journal.Entry{Kind: journal.PartitionAssigned, Partition: p, GroupGeneration: 1})
	}
	return l
}

func (j clientJournalBuilder) addEntry(at time.Duration, e journal.Entry) {
	e.AtUnixNanos = runStartTime().Add(at).UnixNano()
	file := &j.syntheticRun.observations.Journals[j.journalIndex]
	file.Entries = append(file.Entries, e)
}

// send schedules the producer's next record at the given time and sends it without delay.
func (j clientJournalBuilder) send(at time.Duration) journal.RecordID {
	list := &j.syntheticRun.observations.RecordScheduledTimes[0][0]
	*list = append(*list, at)
	id := journal.RecordID{SequenceNumber: uint64(len(*list) - 1)}
	j.addEntry(at, journal.Entry{
		Kind: journal.RecordSent, RecordID: id, ScheduledAtUnixNanos: runStartTime().Add(at).UnixNano(),
	})
	return id
}

func (j clientJournalBuilder) ackSend(at time.Duration, id journal.RecordID, partition int32, offset int64) {
	j.addEntry(at, journal.Entry{Kind: journal.RecordAcked, RecordID: id, Partition: partition, Offset: offset})
}

func (j clientJournalBuilder) failSend(at time.Duration, id journal.RecordID, partition int32, code int16) {
	j.addEntry(at, journal.Entry{Kind: journal.RecordFailed, RecordID: id, Partition: partition, ErrorCode: code})
}

// consume polls consecutive records starting at offset and processes the first processedCount of
// them, taking one millisecond each.
func (j clientJournalBuilder) consume(
	at time.Duration,
	partition int32,
	offset int64,
	processedCount int,
	ids ...journal.RecordID,
) {
	j.addEntry(at, journal.Entry{
		Kind: journal.RecordsPolled, Partition: partition, Offset: offset, Count: int32(len(ids)),
	})
	for i, id := range ids[:processedCount] {
		j.addEntry(at+time.Duration(i+1)*time.Millisecond, journal.Entry{
			Kind: journal.RecordProcessed, Partition: partition, Offset: offset + int64(i), RecordID: id,
		})
	}
}

// shutDown records a clean shutdown of the client after the run. A producer reports that it sent
// all its scheduled records.
func (j clientJournalBuilder) shutDown() {
	at := j.syntheticRun.observations.RunEndTime.Sub(runStartTime()) + time.Second
	j.addEntry(at, journal.Entry{Kind: journal.ShutdownRequested})
	if h := j.syntheticRun.observations.Journals[j.journalIndex].Header; h.Role == journal.RoleProducer {
		for i, list := range j.syntheticRun.observations.RecordScheduledTimes[h.SpecIndex] {
			id := journal.RecordID{
				ProducerIndex: uint16(h.SpecIndex), InstanceIndex: uint16(i), SequenceNumber: uint64(len(list)),
			}
			j.addEntry(at, journal.Entry{Kind: journal.ShutdownCompleted, RecordID: id})
		}
		return
	}
	j.addEntry(at, journal.Entry{Kind: journal.ShutdownCompleted})
}

// setFinalLog sets the records that a partition's log holds at the end of the run.
func (s *syntheticRun) setFinalLog(partition int32, ids ...journal.RecordID) {
	at := ledger.Partition{Partition: partition}
	for i, id := range ids {
		s.observations.FinalLogsByPartition[at] = append(s.observations.FinalLogsByPartition[at], ledger.LogRecord{
			Offset: s.observations.LogStartOffsets[at] + int64(i), ID: id,
		})
	}
	s.observations.LogEndOffsets[at] = s.observations.LogStartOffsets[at] + int64(len(ids))
}

// addIdleClients adds an idle producer and idle consumers for the clients that have no journal yet.
func (s *syntheticRun) addIdleClients() {
	roles := map[string]int{}
	for _, f := range s.observations.Journals {
		roles[f.Header.Role]++
	}
	if roles[journal.RoleProducer] == 0 {
		s.addProducer(0).shutDown()
	}
	for m := roles[journal.RoleConsumer]; len(s.observations.Spec.Groups) > 0 &&
		m < s.observations.Spec.Groups[0].Members; m++ {
		s.addConsumer(m+1, int32(m)).shutDown()
	}
}

// analyzeWithIdleClients adds idle clients where journals are missing and returns the result of the
// run.
func (s *syntheticRun) analyzeWithIdleClients() analysisResultChecker {
	s.Helper()
	s.addIdleClients()
	return s.analyze()
}

// A analysisResultChecker is the result of a synthetic run, with helpers for assertions.
type analysisResultChecker struct {
	*testing.T
	result.Replication
}

func (s *syntheticRun) analyze() analysisResultChecker {
	s.Helper()
	r, err := ledger.Analyze(s.observations)
	if err != nil {
		s.Fatal(err)
	}
	return analysisResultChecker{s.T, r}
}

// metricByName returns the result of the named metric, and fails the test if there is none.
func (t analysisResultChecker) metricByName(name string) result.Observation {
	t.Helper()
	for _, o := range t.Observations {
		if o.Name == name {
			return o
		}
	}
	t.Fatalf("there is no %s", name)
	return result.Observation{}
}

// seriesValues returns the values of the named time series, and fails the test if there is none.
func (t analysisResultChecker) seriesValues(name string) []float64 {
	t.Helper()
	for _, s := range t.Series {
		if s.Name == name {
			return s.Values
		}
	}
	t.Fatalf("there is no series %s", name)
	return nil
}

func (t analysisResultChecker) checkMetricValues(values map[string]float64) {
	t.Helper()
	for name, want := range values {
		o := t.metricByName(name)
		if math.IsNaN(want) {
			if o.Observed {
				t.Errorf("%s = %v, want nothing", name, o.Value)
			}
			continue
		}
		if !o.Observed || !(math.Abs(o.Value-want) <= 1e-9) {
			t.Errorf("%s = %v (observed %v), want %v", name, o.Value, o.Observed, want)
		}
	}
}

// checkRecordCounts checks the total of every records.* metric. Metrics that are not in want must
// be 0.
func (t analysisResultChecker) checkRecordCounts(want map[string]float64) {
	t.Helper()
	for _, o := range t.Observations {
		short, found := strings.CutPrefix(o.Name, "records.")
		if !found || strings.Contains(short, "{") {
			continue
		}
		if o.Value != want[short] {
			t.Errorf("%s = %v, want %v", o.Name, o.Value, want[short])
		}
	}
}

// millis returns a duration of n milliseconds.
func millis(n int) time.Duration { return time.Duration(n) * time.Millisecond }
