package ledger_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

func TestConsumedRecordCountsAsDelivered(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[]")
	p := s.addProducer(0)
	m := s.addConsumer(1, 0)
	a := p.send(millis(100))
	p.ackSend(millis(105), a, 0, 0)
	m.consume(millis(110), 0, 0, 1, a)
	p.shutDown()
	m.shutDown()
	s.setFinalLog(0, a)
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{"generated": 1, "acked": 1, "delivered": 1})
	if d := got.metricByName("produce.latency").Distribution; d.Count() != 1 || d.Max() != int64(millis(5)) {
		t.Errorf("produce.latency: %d of up to %d ns", d.Count(), d.Max())
	}
	if d := got.metricByName("delivery.latency{group=g}").Distribution; d.Max() != int64(millis(11)) {
		t.Errorf("delivery.latency up to %d ns", d.Max())
	}
	got.checkMetricValues(map[string]float64{"loss.bound.acked": math.NaN(), "lag.drain": math.NaN(), "rebalances": 0})
	if len(got.TypedWarnings) > 0 {
		t.Errorf("warnings: %q", got.TypedWarnings)
	}
}

func TestTruncatedAckedRecordIsLostUnlessConsumed(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "1", "[]")
	p := s.addProducer(0)
	m := s.addConsumer(1, 0)
	lost := p.send(millis(100))
	read := p.send(millis(200))
	kept := p.send(millis(300))
	p.ackSend(millis(105), lost, 0, 1)
	p.ackSend(millis(205), read, 0, 2)
	p.ackSend(millis(305), kept, 0, 1)
	// This record is consumed before it is truncated, so it still counts as delivered.
	m.consume(millis(210), 0, 2, 1, read)
	m.consume(millis(310), 0, 1, 1, kept)
	p.shutDown()
	m.shutDown()
	s.observations.LogStartOffsets[ledger.Partition{}] = 1
	s.setFinalLog(0, kept)
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{
		"generated": 3, "acked": 3, "delivered": 2, "lost.acked": 1, "truncated": 2,
	})
	got.checkMetricValues(map[string]float64{
		"records.lost.acked{producer=p}": 1, "records.lost.acked{topic=events}": 1,
	})
}

func TestFailedSendsAreClassifiedByError(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[]")
	p := s.addProducer(0)
	expired := p.send(millis(100))
	phantom := p.send(millis(200))
	dropped := p.send(millis(300))
	pending := p.send(millis(400))
	p.failSend(millis(900), expired, 0, journal.CodeTimedOut)
	p.failSend(millis(900), phantom, 0, journal.CodeTimedOut)
	p.failSend(millis(900), dropped, -1, journal.CodeBufferFull)
	p.shutDown()
	p.failSend(13*time.Second, pending, 1, journal.CodeClientClosed)
	s.setFinalLog(0, phantom)
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{
		"generated": 4, "lost.expired": 1, "lost.buffer": 1, "phantom": 1, "in_flight_at_end": 2,
	})
	// The pending record waits from 400 ms until the end of the run.
	got.checkMetricValues(map[string]float64{"produce.stall{topic=events}": 10.6})
}

func TestFailureWithoutPartitionStallsTheChosenPartition(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[]")
	p := s.addProducer(0)
	id := p.send(millis(100))
	p.addEntry(millis(100), journal.Entry{Kind: journal.RecordPartitioned, RecordID: id, Partition: 1})
	p.failSend(millis(900), id, -1, journal.CodeConnectionFailed)
	p.shutDown()
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{"generated": 1, "lost.expired": 1})
	got.checkMetricValues(map[string]float64{"produce.stall{topic=events}": 0.8})
}

func TestMissingRecordWithAcksZeroIsLostUnconfirmed(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "0", "[]")
	p := s.addProducer(0)
	a, b := p.send(millis(100)), p.send(millis(200))
	p.ackSend(millis(100), a, 0, -1)
	p.ackSend(millis(200), b, 0, -1)
	p.shutDown()
	s.setFinalLog(0, b)
	s.analyzeWithIdleClients().checkRecordCounts(map[string]float64{
		"generated": 2, "acked": 2, "lost.unconfirmed": 1, "in_flight_at_end": 1,
	})
}

func TestProducerCrashAndRestartLosesUnwrittenRecords(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "1", "[{at: 2 s, kind: producer_crash, target: producer p, duration: 3 s}]")
	s.observations.Faults = []ledger.AppliedFault{
		{At: runStartTime().Add(2 * time.Second), HealedAt: runStartTime().Add(5 * time.Second)},
	}
	p := s.addProducer(0)
	inMemory := p.send(millis(1998))
	written := p.send(millis(1999))
	// These two records are generated while the producer is down.
	s.observations.RecordScheduledTimes[0][0] = append(s.observations.RecordScheduledTimes[0][0], millis(3000),
		millis(4000))
	p = s.addProducer(1)
	after := p.send(millis(6000))
	p.ackSend(millis(6004), after, 0, 1)
	// This record is still queued in the application when the run ends.
	s.observations.RecordScheduledTimes[0][0] = append(s.observations.RecordScheduledTimes[0][0], millis(9000))
	p.addEntry(12*time.Second, journal.Entry{Kind: journal.ShutdownRequested})
	p.addEntry(12*time.Second, journal.Entry{
		Kind: journal.ShutdownCompleted, RecordID: journal.RecordID{SequenceNumber: 5}, Count: 1,
	})
	s.setFinalLog(0, written, after)
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{"generated": 6, "acked": 1, "lost.client_crash": 3, "in_flight_at_end": 3})
	if inMemory.SequenceNumber != 0 || len(got.TypedWarnings) > 0 {
		t.Errorf("warnings: %q", got.TypedWarnings)
	}
}

func TestUnexpectedProducerCrashProducesWarning(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	s := newBasicRun(t, "1", "[]")
	s.addProducer(0).send(millis(500))
	s.observations.RecordScheduledTimes[0][0] = append(s.observations.RecordScheduledTimes[0][0], millis(9000))
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{"generated": 2, "lost.client_crash": 2})
	checkDisturbance(t, messages, "producer exit", got.TypedWarnings)
}

// The journal of a stuck consumer ends as abruptly as that of a crashed one.
func TestStuckConsumerIsNotACrash(t *testing.T) {
	t.Parallel()
	for _, isAlive := range []bool{true, false} {
		s := newBasicRun(t, "1", "[]")
		m := s.addConsumer(1, 0)
		s.observations.Journals[m.journalIndex].OutlivedRun = isAlive
		if got := s.analyzeWithIdleClients(); (len(got.TypedWarnings) == 0) != isAlive {
			t.Errorf("alive after the run: %v; warnings: %q", isAlive, got.TypedWarnings)
		}
	}
}

func TestRetentionLosesOnlyUnconsumedRecords(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[]")
	p := s.addProducer(0)
	m := s.addConsumer(1, 0)
	read := p.send(millis(100))
	unread := p.send(millis(200))
	kept := p.send(millis(300))
	for i, id := range []journal.RecordID{read, unread, kept} {
		p.ackSend(millis(400+i), id, 0, int64(i))
	}
	m.consume(millis(500), 0, 0, 1, read)
	p.shutDown()
	m.shutDown()
	s.observations.LogStartOffsets[ledger.Partition{}] = 2
	s.setFinalLog(0, kept)
	s.analyzeWithIdleClients().checkRecordCounts(map[string]float64{
		"generated": 3, "acked": 3, "delivered": 1, "lost.retention": 1, "in_flight_at_end": 1,
	})
}

func TestConsumerCrashAfterEarlyCommitSkipsRecords(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[{at: 2 s, kind: consumer_crash, target: member 1 of g}]")
	s.observations.Faults = []ledger.AppliedFault{{At: runStartTime().Add(2 * time.Second)}}
	p := s.addProducer(0)
	m := s.addConsumer(1, 0)
	successor := s.addConsumer(2, 1)
	ids := make([]journal.RecordID, 0, 6)
	for i := range 6 {
		id := p.send(millis(100 + i))
		p.ackSend(millis(110+i), id, 0, int64(i))
		ids = append(ids, id)
	}
	m.addEntry(millis(1990), journal.Entry{Kind: journal.OffsetCommitted, Partition: 0, Offset: 4, GroupGeneration: 1})
	m.consume(millis(1990), 0, 0, 2, ids[:4]...)
	// The group skips generation 2, which had no members and is not counted as a rebalance.
	successor.addEntry(millis(7000), journal.Entry{Kind: journal.PartitionAssigned, Partition: 0, GroupGeneration: 3})
	successor.addEntry(millis(7006), journal.Entry{Kind: journal.FirstFetchAfterAssignment, Partition: 0})
	successor.consume(millis(7010), 0, 4, 1, ids[4:]...)
	p.shutDown()
	successor.shutDown()
	s.setFinalLog(0, ids...)
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{
		"generated": 6, "acked": 6, "delivered": 3, "lost.skipped": 2, "in_flight_at_end": 1,
	})
	got.checkMetricValues(map[string]float64{"rebalances": 1, "rebalance.pause{group=g}": 5.006})
	// The consumer group has two members for the first 41 samples and one member afterwards. Each
	// sample has a weight of 50 ms, the sampling interval.
	d := got.metricByName("consumers.members{group=g}").Distribution
	if d.Max() != 2 || d.Min() != 1 || d.Count() != 221*uint64(millis(50)) {
		t.Errorf("members from %d to %d, weight %d", d.Min(), d.Max(), d.Count())
	}
}

// A paused member stops consuming at 2 s, and another one takes over its partition at 7 s.
func TestRebalancePauseStartsWhenConsumerIsPaused(t *testing.T) {
	t.Parallel()
	for _, target := range []string{"member 3 of g", "members of g"} {
		s := newRunFromYAML(t, strings.NewReplacer(
			"ACKS", "all", "members: 2,", "members: 2, autoscaler: {kind: keda, lag_threshold: 100, max: 3},",
			"FAULTS", "[{at: 2 s, kind: consumer_pause, duration: 1 s, target: "+target+"}]",
		).Replace(basicScenario))
		s.observations.Faults = []ledger.AppliedFault{{At: runStartTime().Add(2 * time.Second)}}
		p := s.addProducer(0)
		successor := s.addConsumer(1)
		s.addConsumer(2).shutDown()
		paused := s.addConsumer(3, 0)
		paused.addEntry(-2*time.Second, journal.Entry{Kind: journal.FirstFetchAfterAssignment, Partition: 0})
		id := p.send(millis(2500))
		p.ackSend(millis(2510), id, 0, 0)
		successor.addEntry(millis(7000), journal.Entry{
			Kind: journal.PartitionAssigned, Partition: 0, GroupGeneration: 2,
		})
		successor.addEntry(millis(7006), journal.Entry{Kind: journal.FirstFetchAfterAssignment, Partition: 0})
		successor.consume(millis(7010), 0, 0, 1, id)
		p.shutDown()
		successor.shutDown()
		paused.shutDown()
		s.setFinalLog(0, id)
		s.analyzeWithIdleClients().checkMetricValues(map[string]float64{"rebalance.pause{group=g}": 5.006})
	}
}

// The owner of an empty partition gives it up at 2 s, and another member gets it at 5 s.
func TestRebalancePauseEndsIfTheNewOwnerHasNothingToRead(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[]")
	s.addProducer(0).shutDown()
	former := s.addConsumer(1, 0)
	former.addEntry(-2*time.Second, journal.Entry{Kind: journal.FirstFetchAfterAssignment, Partition: 0})
	former.addEntry(millis(2000), journal.Entry{Kind: journal.PartitionRevoked, Partition: 0, GroupGeneration: 1})
	former.shutDown()
	successor := s.addConsumer(2)
	successor.addEntry(millis(5000), journal.Entry{Kind: journal.PartitionAssigned, Partition: 0, GroupGeneration: 2})
	successor.shutDown()
	s.analyzeWithIdleClients().checkMetricValues(map[string]float64{"rebalance.pause{group=g}": 3})
}

// The only owner of partition 0 gives it up at 2 s, and no member takes it over.
func TestRebalancePauseThatOutlastsTheRunCountsIfRecordsWait(t *testing.T) {
	t.Parallel()
	for _, isRead := range []bool{false, true} {
		s := newBasicRun(t, "all", "[]")
		p := s.addProducer(0)
		m := s.addConsumer(1, 0)
		s.addConsumer(2).shutDown()
		m.addEntry(-2*time.Second, journal.Entry{Kind: journal.FirstFetchAfterAssignment, Partition: 0})
		id := p.send(millis(100))
		p.ackSend(millis(110), id, 0, 0)
		want := s.observations.RunEndTime.Sub(runStartTime()).Seconds() - 2
		if isRead {
			m.consume(millis(200), 0, 0, 1, id)
			want = 0
		}
		m.addEntry(millis(2000), journal.Entry{Kind: journal.PartitionRevoked, Partition: 0, GroupGeneration: 1})
		p.shutDown()
		m.shutDown()
		s.setFinalLog(0, id)
		s.analyzeWithIdleClients().checkMetricValues(map[string]float64{"rebalance.pause{group=g}": want})
	}
}

func TestCountsDuplicateAndOutOfOrderRecords(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[]")
	p := s.addProducer(0)
	m := s.addConsumer(1, 0)
	other := s.addConsumer(2, 1)
	a := p.send(millis(100))
	b := p.send(millis(101))
	c := p.send(millis(102))
	for i, id := range []journal.RecordID{a, b, c} {
		p.ackSend(millis(110+i), id, 0, 0)
	}
	m.consume(millis(200), 0, 0, 4, b, a, b, c) // The consumer reads record b twice, and record a out of order.
	m.addEntry(millis(300), journal.Entry{Kind: journal.PartitionRevoked, Partition: 0, GroupGeneration: 1})
	other.addEntry(millis(400), journal.Entry{Kind: journal.PartitionAssigned, Partition: 0, GroupGeneration: 2})
	other.consume(millis(500), 0, 3, 1, c)
	for _, l := range []clientJournalBuilder{p, m, other} {
		l.shutDown()
	}
	s.setFinalLog(0, b, a, b, c)
	s.analyzeWithIdleClients().checkRecordCounts(map[string]float64{
		"generated":           3,
		"acked":               3,
		"delivered":           3,
		"duplicated.produced": 1,
		"duplicated.consumed": 2,
		"out_of_order":        1,
	})
}

func TestEventsAfterRunEndAreIgnored(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[]")
	p := s.addProducer(0)
	m := s.addConsumer(1, 0)
	a, b := p.send(millis(9990)), p.send(millis(9991))
	p.ackSend(millis(9995), a, 0, 0)
	p.ackSend(11*time.Second+millis(1), b, 0, 1)
	m.consume(11*time.Second+millis(1), 0, 0, 2, a, b)
	m.addEntry(12*time.Second, journal.Entry{Kind: journal.PartitionRevoked, Partition: 0, GroupGeneration: 9})
	p.shutDown()
	m.shutDown()
	s.setFinalLog(0, a, b)
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{"generated": 2, "acked": 1, "in_flight_at_end": 2})
	got.checkMetricValues(map[string]float64{"rebalances": 0})
}

// TestRunEndsWhenAllRecordsAreConsumed checks that a measured run ends at the first lag sample
// after the last record is consumed, as a simulated run does. The harness itself notices the end
// later.
func TestRunEndsWhenAllRecordsAreConsumed(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[]")
	s.observations.LogEndOffsets = map[ledger.Partition]int64{}
	p := s.addProducer(0)
	m := s.addConsumer(1, 0)
	a := p.send(millis(9990))
	p.ackSend(millis(10_020), a, 0, 0)
	m.consume(millis(10_110), 0, 0, 1, a)
	m.addEntry(millis(10_300), journal.Entry{Kind: journal.PartitionRevoked, Partition: 0, GroupGeneration: 1})
	m.addEntry(millis(10_400), journal.Entry{Kind: journal.PartitionAssigned, Partition: 0, GroupGeneration: 2})
	p.shutDown()
	m.shutDown()
	s.setFinalLog(0, a)
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{"generated": 1, "acked": 1, "delivered": 1})
	got.checkMetricValues(map[string]float64{"consumers.time": 2 * (10.15 + 0.05), "rebalances": 0})
	if line := got.Series[2]; math.IsNaN(line.Values[20]) || !math.IsNaN(line.Values[21]) {
		t.Errorf("series %s: %v", line.Name, line.Values)
	}
}

func TestInconsistentObservationsReturnError(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, change := range map[string]func(s *syntheticRun){
		"unsent record in the log": func(s *syntheticRun) { s.setFinalLog(0, journal.RecordID{SequenceNumber: 7}) },
		"shared offset": func(s *syntheticRun) {
			p := s.addProducer(0)
			a := p.send(millis(1))
			p.shutDown()
			s.setFinalLog(0, a)
			s.setFinalLog(0, a)
		},
		"two acknowledgements": func(s *syntheticRun) {
			p := s.addProducer(0)
			a := p.send(millis(1))
			p.ackSend(millis(2), a, 0, 0)
			p.ackSend(millis(3), a, 0, 0)
		},
		"skipped record": func(s *syntheticRun) {
			p := s.addProducer(0)
			p.send(millis(1))
			s.observations.RecordScheduledTimes[0][0] = append(s.observations.RecordScheduledTimes[0][0], millis(2))
			p.send(millis(3))
		},
		"acknowledgement without a send": func(s *syntheticRun) {
			s.addProducer(0).ackSend(millis(3), journal.RecordID{}, 0, 0)
		},
		"unscheduled record": func(s *syntheticRun) {
			s.addProducer(0).send(millis(1))
			s.observations.RecordScheduledTimes[0][0] = nil
		},
		"wrong scheduled time": func(s *syntheticRun) {
			s.addProducer(0).send(millis(1))
			s.observations.RecordScheduledTimes[0][0][0] = millis(2)
		},
		"missing journal": func(s *syntheticRun) {
			s.observations.Spec.Groups[0].Members = 3
			s.addConsumer(1)
			s.addConsumer(2)
			s.addConsumer(4)
		},
		"processing without a poll": func(s *syntheticRun) {
			s.addConsumer(1, 0).addEntry(millis(5), journal.Entry{Kind: journal.RecordProcessed})
		},
		"missing schedule": func(s *syntheticRun) { s.addIdleClients(); s.observations.RecordScheduledTimes = nil },
		"early end":        func(s *syntheticRun) { s.observations.RunEndTime = runStartTime() },
		"unknown fault":    func(s *syntheticRun) { s.observations.Faults = []ledger.AppliedFault{{FaultIndex: 3}} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newBasicRun(t, "all", "[]")
			change(s)
			s.addIdleClients()
			_, err := ledger.Analyze(s.observations)
			if err == nil {
				t.Fatal("got no error")
			}
			messages.Check(t, name, err.Error())
		})
	}
}

// TestAbortedRecordIsNotCountedAsTruncated uses two acknowledged records that are missing from the
// log. The first record's offset is empty, so its transaction was aborted. The second record's
// offset now holds a transaction marker, so that record was truncated.
func TestAbortedRecordIsNotCountedAsTruncated(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all, transactional.id: mine", "[{at: 1 s, kind: producer_crash, target: p}]")
	s.observations.Faults = []ledger.AppliedFault{{At: runStartTime().Add(time.Second)}}
	p := s.addProducer(0)
	p.ackSend(millis(105), p.send(millis(100)), 0, 0)
	p.ackSend(millis(205), p.send(millis(200)), 0, 1)
	s.observations.LogEndOffsets[ledger.Partition{}] = 2
	s.observations.TransactionMarkerOffsets = map[ledger.Partition][]int64{{}: {1}}
	s.analyzeWithIdleClients().checkRecordCounts(map[string]float64{
		"generated": 2, "acked": 2, "lost.client_crash": 1, "lost.acked": 1, "truncated": 1,
	})
}

// A member stops polling at 2 s, but keeps its partition until a rebalance ends at 6 s. Its successor starts at 7 s.
func TestRebalancePauseStartsWhenConsumerBeginsToClose(t *testing.T) {
	t.Parallel()
	s := newRunFromYAML(t, strings.NewReplacer("ACKS", "all", "FAULTS", "[]").Replace(basicScenario))
	p := s.addProducer(0)
	successor := s.addConsumer(1)
	closing := s.addConsumer(2, 0)
	closing.addEntry(-2*time.Second, journal.Entry{Kind: journal.FirstFetchAfterAssignment, Partition: 0})
	closing.addEntry(2*time.Second, journal.Entry{Kind: journal.ShutdownRequested})
	closing.addEntry(6*time.Second, journal.Entry{Kind: journal.PartitionRevoked, Partition: 0})
	closing.addEntry(6*time.Second, journal.Entry{Kind: journal.ShutdownCompleted})
	successor.addEntry(7*time.Second, journal.Entry{Kind: journal.PartitionAssigned, Partition: 0, GroupGeneration: 2})
	successor.addEntry(7*time.Second, journal.Entry{Kind: journal.FirstFetchAfterAssignment, Partition: 0})
	p.shutDown()
	successor.shutDown()
	s.setFinalLog(0)
	s.analyzeWithIdleClients().checkMetricValues(map[string]float64{"rebalance.pause{group=g}": 5})
}
