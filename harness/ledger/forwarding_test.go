package ledger_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/models/result"
)

// forwardingScenario is a scenario in which group g forwards its input to a second topic, which
// group r consumes.
const forwardingScenario = `
scenario: story
duration: 10 s
drain: 10 s
warmup: 0 s
cluster: {kafka: "4.3", brokers: 3, controllers: 1, hardware: container}
topics:
  - {name: events, partitions: 1, replication_factor: 3}
  - {name: copies, partitions: 1, replication_factor: 3}
producers:
  - {name: p, topic: events, rate: 10/s, record_size: 100 B, client: franz-go}
consumers:
  - {group: g, topics: [events], members: 2, forward: copies, delivery: DELIVERY, processing: {time: 1 ms}, client: franz-go}
  - {group: r, topics: [copies], members: 1, processing: {time: 1 ms}, client: franz-go, config: {isolation.level: read_committed}}
faults: [{at: 1 s, kind: consumer_crash, target: member 1 of g}]
`

// forwardRecord records that the consumer forwarded the input record at offset from, and that the output
// record was acknowledged at offset to.
func (j clientJournalBuilder) forwardRecord(at time.Duration, sequence uint64, from, to int64) journal.RecordID {
	id := journal.RecordID{ProducerIndex: 1, InstanceIndex: uint16(j.journalIndex), SequenceNumber: sequence}
	j.addEntry(at, journal.Entry{
		Kind: journal.RecordSent, RecordID: id, Offset: from, ScheduledAtUnixNanos: runStartTime().Add(at).UnixNano(),
	})
	j.addEntry(at+millis(5), journal.Entry{Kind: journal.RecordAcked, RecordID: id, TopicIndex: 1, Offset: to})
	return id
}

func (j clientJournalBuilder) commitOffset(at time.Duration, offset int64) {
	j.addEntry(at, journal.Entry{Kind: journal.OffsetCommitted, Offset: offset, GroupGeneration: 1})
}

// TestForwarderCrashBeforeCommitDuplicatesUnlessExactlyOnce crashes a consumer that has forwarded a record but not
// committed it, so that its successor forwards the record again. With exactly-once delivery, the
// first attempt counts as neither processed nor produced.
func TestForwarderCrashBeforeCommitDuplicatesUnlessExactlyOnce(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		delivery                      string
		wantDuplicates, wantLatencyMs float64 // expected duplicate count, and the second record's delivery latency
	}{{"exactly_once", 0, 4900}, {"at_least_once", 1, 101}} {
		t.Run(c.delivery, func(t *testing.T) {
			t.Parallel()
			s := newRunFromYAML(t, strings.Replace(forwardingScenario, "DELIVERY", c.delivery, 1))
			s.observations.Faults = []ledger.AppliedFault{{At: runStartTime().Add(time.Second)}}
			p := s.addProducer(0)
			a, b := p.send(millis(100)), p.send(millis(200))
			p.ackSend(millis(105), a, 0, 0)
			p.ackSend(millis(205), b, 0, 1)
			p.shutDown()

			crashed := s.addConsumer(1, 0)
			successor := s.addConsumer(2)
			crashed.consume(millis(110), 0, 0, 1, a)
			first := crashed.forwardRecord(millis(112), 0, 0, 0)
			// This commit writes a transaction marker at offset 1 of the output topic.
			crashed.commitOffset(millis(200), 1)
			crashed.consume(millis(300), 0, 1, 1, b)
			// This output record is at offset 2, followed by a transaction marker at offset 3.
			uncommitted := crashed.forwardRecord(millis(302), 1, 1, 2)
			successor.addEntry(5*time.Second, journal.Entry{Kind: journal.PartitionAssigned, GroupGeneration: 2})
			successor.consume(millis(5010), 0, 1, 1, b)
			second := successor.forwardRecord(millis(5012), 0, 1, 4)
			// This commit writes a transaction marker at offset 5 of the output topic.
			successor.commitOffset(millis(5100), 2)
			successor.shutDown()

			downstream := s.addJournal(journal.RoleConsumer, 1, 1, 0)
			downstream.addEntry(-3*time.Second, journal.Entry{
				Kind: journal.PartitionAssigned, TopicIndex: 1, GroupGeneration: 1,
			})
			for i, id := range []journal.RecordID{first, second} {
				at := []time.Duration{millis(210), millis(5110)}[i]
				downstream.addEntry(at, journal.Entry{
					Kind: journal.RecordsPolled, TopicIndex: 1, Offset: int64(4 * i), Count: 1,
				})
				downstream.addEntry(at+millis(1), journal.Entry{
					Kind: journal.RecordProcessed, TopicIndex: 1, Offset: int64(4 * i), RecordID: id,
				})
			}
			downstream.shutDown()

			s.setFinalLog(0, a, b)
			output := ledger.Partition{Topic: 1}
			s.observations.FinalLogsByPartition[output] = []ledger.LogRecord{
				{Offset: 0, ID: first}, {Offset: 4, ID: second},
			}
			if c.delivery == "at_least_once" {
				s.observations.FinalLogsByPartition[output] = append(s.observations.FinalLogsByPartition[output],
					ledger.LogRecord{Offset: 2, ID: uncommitted})
			}
			s.observations.TransactionMarkerOffsets = map[ledger.Partition][]int64{output: {1, 3, 5}}
			s.observations.LogEndOffsets[output] = 6
			got := s.analyze()
			got.checkRecordCounts(map[string]float64{
				"generated":           2,
				"acked":               2,
				"delivered":           2,
				"duplicated.consumed": c.wantDuplicates,
				"duplicated.produced": c.wantDuplicates,
			})
			d := got.metricByName("delivery.latency{group=g}").Distribution
			if d.Max() != int64(c.wantLatencyMs)*int64(time.Millisecond) {
				t.Errorf("the second record counts as processed after %v, want %v ms",
					time.Duration(d.Max()), c.wantLatencyMs)
			}
		})
	}
}

// twoForwardersScenario has two groups that both copy topic 0 to topic 1.
const twoForwardersScenario = `
scenario: story
duration: 10 s
drain: 10 s
warmup: 0 s
cluster: {brokers: 3}
topics:
  - {name: events, partitions: 1, replication_factor: 3}
  - {name: copies, partitions: 1, replication_factor: 3}
producers: [{name: p, topic: events, rate: 10/s, record_size: 100 B}]
consumers:
  - {group: a, topics: [events], members: 1, forward: copies, delivery: DELIVERY, processing: 1 ms}
  - {group: b, topics: [events], members: 1, forward: copies, processing: 1 ms}
`

// newTwoForwardersRun returns a run with one record, which both groups process. The listed groups
// forward it, in that order.
func newTwoForwardersRun(t *testing.T, source string, writers ...int) (s *syntheticRun, copies []journal.RecordID) {
	t.Helper()
	s = newRunFromYAML(t, source)
	p := s.addProducer(0)
	id := p.send(millis(100))
	p.ackSend(millis(105), id, 0, 0)
	p.shutDown()
	s.setFinalLog(0, id)
	members := []clientJournalBuilder{s.addMember(0, 0, -time.Second, 0), s.addMember(1, 0, -time.Second, 0)}
	for _, m := range members {
		m.process(millis(110), 0, 0, id)
	}
	output := ledger.Partition{Topic: 1}
	for i, g := range writers {
		copies = append(copies, members[g].forwardRecord(millis(120+10*i), 0, 0, int64(i)))
		s.observations.FinalLogsByPartition[output] = append(s.observations.FinalLogsByPartition[output],
			ledger.LogRecord{Offset: int64(i), ID: copies[i]})
		s.observations.LogEndOffsets[output]++
	}
	for _, m := range members {
		m.shutDown()
	}
	return s, copies
}

func TestSecondWriterOfATopicCreatesTheDuplicate(t *testing.T) {
	t.Parallel()
	source := strings.Replace(twoForwardersScenario, "DELIVERY", "at_least_once", 1) +
		"  - {group: r, topics: [copies], members: 1, processing: 1 ms}\n"
	s, copies := newTwoForwardersRun(t, source, 1, 0)
	reader := s.addMember(2, 0, -time.Second, 1)
	reader.process(millis(200), 1, 0, copies...)
	reader.shutDown()

	got := s.analyze()
	got.checkRecordCounts(map[string]float64{
		"generated": 1, "acked": 1, "delivered": 1, "duplicated.produced": 1, "duplicated.consumed": 1,
	})
	s.checkPath(got, 1, map[string]result.StepCounts{"a": {Duplicated: 1}})
}

func TestRecordWithWipedCopiesIsTruncatedOnce(t *testing.T) {
	t.Parallel()
	for name, wiped := range map[string][]ledger.Partition{
		"both copies":      {{Topic: 1}},
		"the original too": {{Topic: 0}, {Topic: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source := strings.Replace(twoForwardersScenario, "DELIVERY", "at_least_once", 1)
			s, _ := newTwoForwardersRun(t, source, 0, 1)
			for _, at := range wiped {
				s.observations.FinalLogsByPartition[at] = nil
				s.observations.LogEndOffsets[at] = 0
			}

			got := s.analyze()
			got.checkRecordCounts(map[string]float64{"generated": 1, "acked": 1, "lost.acked": 1, "truncated": 1})
		})
	}
}

// TestFinalGroupIsJudgedByItsOwnCopies has one path for each group, whose third step is the group.
func TestFinalGroupIsJudgedByItsOwnCopies(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		deliveryOfA string
		writers     []int
		outcome     map[string]float64
	}{
		"both write": {
			"at_least_once", []int{0, 1}, map[string]float64{"delivered": 1, "duplicated.produced": 1},
		},
		"a has yet to write":               {"at_least_once", []int{1}, map[string]float64{"in_flight_at_end": 1}},
		"a never writes":                   {"at_most_once", []int{1}, map[string]float64{"lost.skipped": 1}},
		"a never writes, and b has yet to": {"at_most_once", nil, map[string]float64{"lost.skipped": 1}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := newTwoForwardersRun(t, strings.Replace(twoForwardersScenario, "DELIVERY", c.deliveryOfA, 1),
				c.writers...)
			got := s.analyze()
			c.outcome["generated"] = 1
			c.outcome["acked"] = 1
			got.checkRecordCounts(c.outcome)
			want := []result.PathCounts{{Steps: make([]result.StepCounts, 4)}, {Steps: make([]result.StepCounts, 4)}}
			want[0].Steps[2].Lost = c.outcome["lost.skipped"]
			if diff := cmp.Diff(want, got.Paths); diff != "" {
				t.Errorf("paths (-want +got):\n%s", diff)
			}
		})
	}
}
