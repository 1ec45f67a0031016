package ledger_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// newRunWithRecords returns a run of basicScenario with other keys for its group. Partition 0 has
// four records, which are generated at 0.1 s and visible from 0.2 s on.
func newRunWithRecords(t *testing.T, groupKeys, faults string) (s *syntheticRun, ids []journal.RecordID) {
	t.Helper()
	s = newRunFromYAML(
		t, strings.NewReplacer("ACKS", "all", "FAULTS", faults,
			"protocol: eager, processing: {time: 1 ms}, client: franz-go", groupKeys).Replace(basicScenario),
	)
	producer := s.addProducer(0)
	for offset := range int64(4) {
		ids = append(ids, producer.send(millis(100)))
		producer.ackSend(millis(110), ids[offset], 0, offset)
	}
	producer.shutDown()
	s.setFinalLog(0, ids...)
	for i := range s.observations.Watermarks {
		if w := &s.observations.Watermarks[i]; w.Partition.Partition == 0 && w.At.Sub(runStartTime()) >= millis(200) {
			w.HighWatermark = 4
		}
	}
	return s, ids
}

// deliver journals a poll with one record of partition 0, and the outcome of processing it.
func (j clientJournalBuilder) deliver(
	at time.Duration,
	id journal.RecordID,
	deliveryCount int32,
	outcome journal.EntryKind,
) {
	offset := int64(id.SequenceNumber)
	j.addEntry(at, journal.Entry{Kind: journal.RecordsPolled, Offset: offset, Count: 1})
	j.addEntry(at+millis(1), journal.Entry{Kind: outcome, Offset: offset, RecordID: id, Count: deliveryCount})
}

// checkEverySecond checks the values of a series at 1 s, 2 s and so on.
func (t analysisResultChecker) checkEverySecond(name string, want ...float64) {
	t.Helper()
	for i, value := range want {
		if got := t.seriesValues(name)[2*(i+1)]; got != value {
			t.Errorf("%s is %v at %d s, want %v", name, got, i+1, value)
		}
	}
}

func TestShareGroupFinishesRecordsInAnyOrder(t *testing.T) {
	t.Parallel()
	s, ids := newRunWithRecords(
		t, "protocol: share, processing: {time: 1 ms, failures: {share: 1 %, lasts: forever}}, "+
			"config: {share.delivery.count.limit: 2}", "[]",
	)
	s.observations.ShareGroups = map[int]*ledger.ShareGroupState{0: {FirstEpoch: 3, LastEpoch: 4}}
	first, second := s.addConsumer(1), s.addConsumer(2)
	first.deliver(millis(1500), ids[2], 1, journal.RecordProcessed)
	first.deliver(millis(2500), ids[1], 1, journal.ProcessingFailed)
	second.deliver(millis(3500), ids[1], 2, journal.ProcessingFailed) // The record is archived.
	second.deliver(millis(4500), ids[0], 2, journal.RecordProcessed)
	first.deliver(millis(5500), ids[0], 1, journal.RecordProcessed) // Its lock has expired.
	first.deliver(millis(5600), ids[3], 1, journal.ProcessingFailed)
	first.shutDown()
	second.shutDown()
	r := s.analyze()
	r.checkRecordCounts(map[string]float64{
		"generated":           4,
		"acked":               4,
		"delivered":           2,
		"lost.skipped":        1,
		"in_flight_at_end":    1,
		"duplicated.consumed": 1,
		"out_of_order":        1,
		"retried":             2,
	})
	r.checkMetricValues(map[string]float64{"rebalances": 1})
	r.checkEverySecond("lag.records{group=g}", 4, 3, 3, 2, 1, 1)
}

func TestRecordsArchivedWithoutJournalEntryAreLost(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	s, _ := newRunWithRecords(t, "protocol: share, processing: {time: 1 ms}", "[]")
	s.observations.ShareGroups = map[int]*ledger.ShareGroupState{0: {StartOffsets: map[ledger.Partition]int64{{}: 3}}}
	r := s.analyzeWithIdleClients()
	r.checkRecordCounts(map[string]float64{"generated": 4, "acked": 4, "lost.skipped": 3, "in_flight_at_end": 1})
	i := diag.Index(r.TypedWarnings, diag.ShareLagOverstated)
	if i < 0 {
		t.Fatalf("no warning about the lag in %q", r.TypedWarnings)
	}
	messages.Check(t, "lag", r.TypedWarnings[i].Text)
}

func TestBackgroundCommitSkipsRestOfBatchAfterCrash(t *testing.T) {
	t.Parallel()
	s, ids := newRunWithRecords(t, "client: librdkafka, processing: {time: 1 ms, batch: 500}",
		"[{at: 2.5 s, kind: consumer_crash, target: member 1 of g}]")
	s.observations.Faults = []ledger.AppliedFault{{At: runStartTime().Add(millis(2500))}}
	s.observations.CommitsByGroup = map[int][]journal.Entry{
		0: {{Kind: journal.OffsetCommitted, Offset: 4, AtUnixNanos: runStartTime().Add(millis(1700)).UnixNano()}},
	}
	s.addConsumer(1, 0).consume(millis(1500), 0, 0, 1, ids...)
	survivor := s.addConsumer(2, 1)
	survivor.addEntry(millis(3500), journal.Entry{Kind: journal.PartitionAssigned, GroupGeneration: 2})
	survivor.shutDown()
	r := s.analyze()
	r.checkRecordCounts(map[string]float64{"generated": 4, "acked": 4, "delivered": 1, "lost.skipped": 3})
	r.checkEverySecond("lag.records{group=g}", 4, 3, 3, 0)
}
