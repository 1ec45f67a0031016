package ledger_test

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/harness/metadatalog"
)

// newPartitionRegistration returns the metadata of a partition with replicas on brokers 1 to 3 and the given
// leader, epoch and ISR.
func newPartitionRegistration(leader, epoch int32, isr ...int32) metadatalog.PartitionRegistration {
	return metadatalog.PartitionRegistration{Leader: leader, LeaderEpoch: epoch, Replicas: []int32{1, 2, 3}, ISR: isr}
}

// addBrokerMetadataChange adds a broker metadata change that takes effect at the given time. Its
// timestamp is 25 ms earlier, because the controller delays metadata writes by its append linger.
func (s *syntheticRun) addBrokerMetadataChange(at time.Duration, kind metadatalog.ChangeKind, id int32, stopping bool) {
	s.observations.MetadataHistory.Changes = append(s.observations.MetadataHistory.Changes, metadatalog.MetadataChange{
		At: runStartTime().Add(at - 25*time.Millisecond), Kind: kind, NodeID: id, InControlledShutdown: stopping,
	})
}

func (s *syntheticRun) addFault(at, healed time.Duration, brokers ...int) {
	f := ledger.AppliedFault{FaultIndex: len(s.observations.Faults), At: runStartTime().Add(at), BrokerIDs: brokers}
	if healed > 0 {
		f.HealedAt = runStartTime().Add(healed)
	}
	s.observations.Faults = append(s.observations.Faults, f)
}

func (t analysisResultChecker) checkAvailability(name string, unavailable time.Duration, totalSeconds float64) {
	t.Helper()
	o := t.metricByName(name)
	got := o.Denominator - o.Numerator
	if !(math.Abs(got-float64(unavailable)) <= 1) || o.Denominator != totalSeconds*float64(time.Second) {
		t.Errorf("%s: %v of %v away, want %v of %v s",
			name, time.Duration(got), time.Duration(o.Denominator), unavailable, totalSeconds)
	}
}

// checkFailovers checks the count and the maximum of the leader.failover metric.
func (t analysisResultChecker) checkFailovers(count uint64, longest time.Duration) {
	t.Helper()
	if d := t.metricByName("leader.failover").Distribution; d.Count() != count || d.Max() != int64(longest) {
		t.Errorf("%d failovers of up to %v, want %d of %v", d.Count(), time.Duration(d.Max()), count, longest)
	}
}

// TestLeaderCrashCausesFailover crashes broker 1, which is the leader of partition 0 and a follower
// of partition 1.
func TestLeaderCrashCausesFailover(t *testing.T) {
	t.Parallel()
	for acks, unavailable := range map[string]time.Duration{"1": 4 * time.Second, "all": 8 * time.Second} {
		t.Run(acks, func(t *testing.T) {
			t.Parallel()
			s := newBasicRun(t, acks, "[{at: 1 s, kind: broker_crash, target: broker 1}]")
			s.addFault(time.Second, 0, 1)
			s.addBrokerMetadataChange(5*time.Second, metadatalog.BrokerFenced, 1, false)
			s.addPartitionChange(5*time.Second, 0, 0, newPartitionRegistration(2, 1, 2, 3))
			s.addPartitionChange(5*time.Second, 0, 1, newPartitionRegistration(2, 0, 2, 3))
			s.addPartitionChange(10500*time.Millisecond, 0, 1, newPartitionRegistration(2, 0, 1, 2, 3))
			got := s.analyzeWithIdleClients()
			got.checkFailovers(1, 4*time.Second)
			// Check the unavailable time. With acks=all it is longer, because the crashed follower
			// also blocks writes to partition 1.
			got.checkAvailability("produce.availability{topic=events}", unavailable, 20)
			got.checkMetricValues(map[string]float64{
				"leaderless.time": 4, "under_replicated.time": 6 + 5.5, "under_min_isr.time": 0, "fencings": 1,
				"elections.clean": 1, "elections.unclean": 0, "isr.shrinks": 2, "isr.expands": 1,
			})
			if series := got.Series[2]; series.Name != "leaderless" || series.Values[2] != 1 || series.Values[11] != 0 {
				t.Errorf("series %s: %v", series.Name, series.Values)
			}
			series := got.Series[3]
			if series.Name != "under_replicated" || series.Values[9] != 0 || series.Values[10] != 2 ||
				series.Values[21] != 1 {
				t.Errorf("series %s: %v", series.Name, series.Values)
			}
			// A crashed broker counts as leading no partitions, although it stays registered as
			// leader until 5 s.
			broker1 := got.seriesValues("leaders{broker=1}")
			broker2 := got.seriesValues("leaders{broker=2}")
			if broker1[1] != 1 || broker1[2] != 0 || broker1[12] != 0 || broker2[2] != 1 || broker2[11] != 2 {
				t.Errorf("broker 1 leads %v, broker 2 %v", broker1, broker2)
			}
		})
	}
}

// TestRestartedLeaderCannotLeadUntilRegistered restarts a leader immediately. The controller
// rejects the new registration until the old session expires, so the partition is leaderless until
// then. Partitions that the broker follows recover as soon as it is running.
func TestRestartedLeaderCannotLeadUntilRegistered(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[{at: 1 s, kind: broker_crash, target: broker 1, duration: 0.1 s}]")
	s.addFault(time.Second, 1100*time.Millisecond, 1)
	s.addBrokerMetadataChange(9*time.Second, metadatalog.BrokerRegistered, 1, false)
	s.addPartitionChange(9*time.Second, 0, 0, newPartitionRegistration(2, 1, 2, 3))
	got := s.analyzeWithIdleClients()
	got.checkFailovers(1, 8*time.Second)
	got.checkAvailability("produce.availability{topic=events}", 8100*time.Millisecond, 20)
	got.checkMetricValues(map[string]float64{"leaderless.time": 8, "fencings": 0, "elections.clean": 1})
}

func TestShortLeaderPauseIsNotCountedAsFailover(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t,
		"1", "[{at: 1 s, kind: broker_pause, target: broker 1, duration: 2 s}, {at: 6 s, kind: broker_pause, "+
			"target: broker 1}]")
	s.addFault(time.Second, 3*time.Second, 1)
	s.addFault(6*time.Second, 0, 1)
	s.addPartitionChange(8*time.Second, 0, 0, newPartitionRegistration(3, 1, 3))
	got := s.analyzeWithIdleClients()
	// Only the second pause causes a failover, because the leader recovers from the first.
	got.checkFailovers(1, 2*time.Second)
	got.checkAvailability("produce.availability", 4*time.Second, 20)
	got.checkMetricValues(map[string]float64{"leaderless.time": 0, "under_min_isr.time": 3, "elections.clean": 1})
}

func TestLoweringMinISRRestoresAvailability(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[{at: 4 s, kind: config_change, topic: events, config: {min.insync.replicas: 1}}]")
	s.addFault(4*time.Second, 0)
	s.addPartitionChange(2*time.Second, 0, 0, newPartitionRegistration(1, 0, 1))
	got := s.analyzeWithIdleClients()
	got.checkAvailability("produce.availability", 2*time.Second, 20)
	if under := got.seriesValues("under_min_isr"); under[3] != 0 || under[4] != 1 || under[8] != 0 {
		t.Errorf("under min ISR over time: %v", under)
	}
	got.checkMetricValues(map[string]float64{"under_min_isr.time": 2, "under_replicated.time": 9, "isr.shrinks": 1})
}

func TestCountsLeaderlessTimeAndUncleanElections(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "1", "[]")
	s.addPartitionChange(2*time.Second, 0, 0, metadatalog.PartitionRegistration{
		Leader: -1, LeaderEpoch: 1, Replicas: []int32{1, 2, 3}, ELR: []int32{1},
	})
	s.addPartitionChange(3*time.Second, 0, 0, newPartitionRegistration(1, 2, 1))
	s.addPartitionChange(4*time.Second, 0, 1, metadatalog.PartitionRegistration{
		Leader: -1, LeaderEpoch: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{2},
	})
	s.addPartitionChange(5*time.Second, 0, 1, newPartitionRegistration(3, 2, 3))
	// This change comes after the end of the run, so the analysis must ignore it.
	s.addPartitionChange(20*time.Second, 0, 1, newPartitionRegistration(1, 3, 1))
	got := s.analyzeWithIdleClients()
	got.checkMetricValues(map[string]float64{
		"leaderless.time": 2, "elections.clean": 1, "elections.unclean": 1, "under_min_isr.time": 9 + 7,
	})
	got.checkAvailability("produce.availability", 2*time.Second, 20)
}

// TestControlledShutdownIsNotCountedAsFencing stops a leader gracefully. The broker loses its
// leaderships and leaves all ISRs before it exits, and its final fencing is not counted.
func TestControlledShutdownIsNotCountedAsFencing(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "all", "[{at: 1 s, kind: broker_stop, target: broker 1, duration: 5 s}]")
	s.addFault(time.Second, 7*time.Second, 1)
	s.addBrokerMetadataChange(1040*time.Millisecond, metadatalog.BrokerInControlledShutdown, 1, false)
	s.addPartitionChange(1040*time.Millisecond, 0, 0, newPartitionRegistration(2, 1, 2, 3))
	s.addPartitionChange(1040*time.Millisecond, 0, 1, newPartitionRegistration(2, 0, 2, 3))
	s.addBrokerMetadataChange(3*time.Second, metadatalog.BrokerFenced, 1, true)
	got := s.analyzeWithIdleClients()
	got.checkFailovers(1, 40*time.Millisecond)
	got.checkMetricValues(map[string]float64{"fencings": 0, "leaderless.time": 0, "elections.clean": 1})
	got.checkAvailability("produce.availability", 0, 20)
}

func TestRollingRestartFailoverStartsAtStopRequest(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "1", "[{at: 1 s, kind: rolling_restart, target: each}]")
	s.addFault(time.Second, 6*time.Second, 1, 2, 3)
	s.observations.Faults[0].StopRequestTimes = []time.Time{
		runStartTime().Add(time.Second), runStartTime().Add(4950 * time.Millisecond),
	}
	s.addBrokerMetadataChange(1030*time.Millisecond, metadatalog.BrokerInControlledShutdown, 1, false)
	s.addPartitionChange(1030*time.Millisecond, 0, 0, newPartitionRegistration(2, 1, 2, 3))
	s.addBrokerMetadataChange(2*time.Second, metadatalog.BrokerFenced, 1, true)
	s.addBrokerMetadataChange(4*time.Second, metadatalog.BrokerRegistered, 1, false)
	s.addPartitionChange(4500*time.Millisecond, 0, 0, newPartitionRegistration(2, 1, 1, 2, 3))
	s.addBrokerMetadataChange(5*time.Second, metadatalog.BrokerInControlledShutdown, 2, false)
	s.addPartitionChange(5*time.Second, 0, 0, newPartitionRegistration(1, 2, 1, 3))
	s.addPartitionChange(5*time.Second, 0, 1, newPartitionRegistration(3, 1, 1, 3))
	got := s.analyzeWithIdleClients()
	got.checkFailovers(3, 50*time.Millisecond) // Failover time is measured from each broker's stop request.
	got.checkMetricValues(map[string]float64{"fencings": 0, "elections.clean": 3, "leaderless.time": 0})
}

// TestAvailabilityWhenLeaderIsIsolatedFromBrokersButNotClients separates a leader from the controller and the
// other brokers while clients can still reach it.
func TestAvailabilityWhenLeaderIsIsolatedFromBrokersButNotClients(t *testing.T) {
	t.Parallel()
	const networkPartition = "[{at: 1 s, kind: partition, between: [[leader of events-0], [broker 2, broker 3, " +
		"controller 101]], duration: 8 s}]"
	for acks, unavailable := range map[string]time.Duration{"1": 0, "all": 6*time.Second - millis(5) + 3*time.Second} {
		t.Run(acks, func(t *testing.T) {
			t.Parallel()
			s := newBasicRun(t, acks, networkPartition)
			s.observations.MetadataHistory.Changes = append([]metadatalog.MetadataChange{
				{At: runStartTime().Add(-time.Minute), Kind: metadatalog.ControllerElected, NodeID: 101},
			},
				s.observations.MetadataHistory.Changes...)
			s.addFault(time.Second, 9*time.Second, 1)
			s.addPartitionChange(4*time.Second, 0, 0, newPartitionRegistration(2, 1, 2, 3))
			s.addPartitionChange(6995*time.Millisecond, 0, 1, newPartitionRegistration(2, 0, 2, 3))
			got := s.analyzeWithIdleClients()
			got.checkFailovers(1, 3*time.Second)
			got.checkAvailability("produce.availability", unavailable, 20)
			got.checkMetricValues(map[string]float64{"leaderless.time": 0})
		})
	}
}

func TestTotalPacketLossMakesLeaderUnavailable(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "1", "[{at: 1 s, kind: network_loss, loss: 100 %, target: broker 2, duration: 3 s}]")
	s.addFault(time.Second, 4*time.Second, 2)
	s.analyzeWithIdleClients().checkAvailability("produce.availability", 3*time.Second, 20)
}

func TestConsumerLagMetrics(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "1", "[]")
	s.observations.Watermarks = nil
	p := s.addProducer(0)
	m := s.addConsumer(1, 0)
	ids := make([]journal.RecordID, 0, 8)
	for i := range 8 {
		id := p.send(time.Second + millis(10*i))
		p.ackSend(time.Second+millis(10*i+5), id, 0, int64(i))
		ids = append(ids, id)
	}
	for at := time.Duration(0); at < 11*time.Second; at += millis(40) {
		switch {
		case at < 1100*time.Millisecond:
			s.addWatermark(at, 0, 1, 0)
		case at < 4*time.Second:
			s.addWatermark(at, 0, 1, 8)
		case at < 6*time.Second:
			s.addWatermark(at, 0, 3, 5) // Broker 3 is not the leader, so the analysis must ignore its high watermark.
			s.addWatermark(at, 0, 1, 8)
		default:
			s.addWatermark(at, 0, 1, 8)
		}
		s.addWatermark(at, 1, 2, 0)
	}
	m.consume(3*time.Second, 0, 0, 6, ids[:6]...)
	m.addEntry(5*time.Second, journal.Entry{Kind: journal.OffsetCommitted, Partition: 0, Offset: 6, GroupGeneration: 1})
	m.consume(8*time.Second, 0, 6, 2, ids[6:]...)
	p.shutDown()
	m.shutDown()
	s.setFinalLog(0, ids...)
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{"generated": 8, "acked": 8, "delivered": 8})
	// The lag is 8 records from the first watermark sample after 1.1 s until 3.006 s, and then 2
	// records until 8.002 s.
	lag := got.metricByName("lag.records{group=g}").Distribution
	age := got.metricByName("lag.time").Distribution
	committed := got.metricByName("lag.committed").Distribution
	if sum := lag.Sum() / float64(millis(50)); sum != 8*38+2*100 {
		t.Errorf("the lag sums up to %v samples of a record, want %d", sum, 8*38+2*100)
	}
	if lag.Max() != 8 || lag.Count() != 221*uint64(millis(50)) {
		t.Errorf("lag up to %d, weight %d", lag.Max(), lag.Count())
	}
	// The time lag peaks just before the seventh record is polled.
	if want := 8*time.Second - (time.Second + millis(60)); age.Max() != int64(want) {
		t.Errorf("age up to %v, want %v", time.Duration(age.Max()), want)
	}
	if sum := committed.Sum() / float64(millis(50)); sum != 8*77+2*121 {
		t.Errorf("what is not committed sums up to %v", sum)
	}
	// The drain time runs from the lag peak, first sampled at 1.15 s, until the lag is zero.
	got.checkMetricValues(map[string]float64{"lag.drain{group=g}": 8.05 - 1.15, "lag.drain": 8.05 - 1.15})
	series := got.Series[4]
	if series.Name != "lag.records{group=g}" || series.Values[4] != 8 || series.Values[8] != 2 ||
		series.Values[20] != 0 || !math.IsNaN(series.Values[23]) {
		t.Errorf("series %s: %v", series.Name, series.Values)
	}
	generated := got.Series[0]
	if generated.Values[2] != 2 || generated.Values[3] != 14 || generated.Values[4] != 0 {
		t.Errorf("series %s: %v", generated.Name, generated.Values)
	}
	// Six records are processed in the half second after 3 s, and two in the half second after 8 s.
	delivered := got.seriesValues("records.delivered")
	if delivered[7] != 12 || delivered[17] != 4 || delivered[8] != 0 {
		t.Errorf("delivered over time: %v", delivered)
	}
}

// TestLagIsInferredFromPollsBetweenWatermarkSamples checks that the offsets in a consumer's poll
// raise the known high watermark before the next watermark sample arrives. It also checks that a
// poll is ignored if the leader then reports a lower high watermark, because a former leader served
// that poll.
func TestLagIsInferredFromPollsBetweenWatermarkSamples(t *testing.T) {
	t.Parallel()
	for next, want := range map[int64]int64{3: 3, 2: 0} {
		s := newBasicRun(t, "1", "[]")
		s.observations.Watermarks = nil
		p := s.addProducer(0)
		m := s.addConsumer(1, 0)
		var ids []journal.RecordID
		for i := range 3 {
			id := p.send(time.Second + millis(i))
			p.ackSend(time.Second+millis(5), id, 0, int64(i))
			ids = append(ids, id)
		}
		m.addEntry(1990*time.Millisecond, journal.Entry{Kind: journal.RecordsPolled, Partition: 0, Count: 3})
		for i, id := range ids {
			m.addEntry(2060*time.Millisecond, journal.Entry{
				Kind: journal.RecordProcessed, Partition: 0, Offset: int64(i), RecordID: id,
			})
		}
		for at := time.Duration(0); at < 11*time.Second; at += millis(300) {
			hw := int64(0)
			if at > 2*time.Second {
				hw = next
			}
			s.addWatermark(at, 0, 1, hw)
			// Broker 3 is not the leader, so the analysis must ignore its high watermark.
			s.addWatermark(at+millis(1), 0, 3, 9)
			s.addWatermark(at, 1, 2, 0)
		}
		p.shutDown()
		m.shutDown()
		s.setFinalLog(0, ids...)
		if lag := s.analyzeWithIdleClients().metricByName("lag.records{group=g}").Distribution; lag.Max() != want {
			t.Errorf("the lag was up to %d, want %d", lag.Max(), want)
		}
	}
}

// TestTimeLagIncludesRecordsThatAreLaterTruncated checks the time lag when the record waiting at offset 0 is later
// truncated and replaced by another record.
func TestTimeLagIncludesRecordsThatAreLaterTruncated(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "1", "[]")
	s.observations.Watermarks = nil
	p := s.addProducer(0)
	m := s.addConsumer(1, 0)
	lost := p.send(time.Second)
	p.ackSend(time.Second+millis(2), lost, 0, 0)
	kept := p.send(4 * time.Second)
	p.ackSend(4*time.Second+millis(2), kept, 0, 0)
	for at := time.Duration(0); at < 11*time.Second; at += millis(50) {
		hw := int64(0)
		if (at > time.Second && at < 3*time.Second) || at > 4*time.Second {
			hw = 1
		}
		s.addWatermark(at, 0, 1, hw)
		s.addWatermark(at, 1, 2, 0)
	}
	p.shutDown()
	m.shutDown()
	s.setFinalLog(0, kept)
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{
		"generated": 2, "acked": 2, "lost.acked": 1, "truncated": 1, "in_flight_at_end": 1,
	})
	series := got.Series[5]
	if series.Name != "lag.time{group=g}" || series.Values[5] != 1.5 || series.Values[7] != 0 ||
		series.Values[10] != 1 {
		t.Errorf("series %s: %v", series.Name, series.Values)
	}
	if len(got.TypedWarnings) != 0 {
		t.Errorf("warnings: %q", got.TypedWarnings)
	}
}

// TestLagUsesSimultaneousWatermarkAndPosition checks that the lag of a fast consumer equals the
// records in transit to it. The lag must not be underestimated because the high watermark is
// sampled less often than the consumer polls.
func TestLagUsesSimultaneousWatermarkAndPosition(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "1", "[]")
	s.observations.Watermarks = nil
	p := s.addProducer(0)
	m := s.addConsumer(1, 0)
	var ids []journal.RecordID
	for i := range 800 { // Send a record every 10 ms. Each is visible after 2 ms and processed after 8 ms.
		at := time.Second + millis(10*i)
		id := p.send(at)
		p.ackSend(at+millis(2), id, 0, int64(i))
		m.consume(at+millis(7), 0, int64(i), 1, id)
		ids = append(ids, id)
	}
	// Sample every 39 ms, so that the samples fall on every phase of the 10 ms record interval.
	for at := time.Duration(0); at < 11*time.Second; at += millis(39) {
		visible := int64(0)
		if at >= time.Second+millis(2) {
			visible = min(800, int64((at-time.Second-millis(2))/millis(10))+1)
		}
		s.addWatermark(at, 0, 1, visible)
		s.addWatermark(at, 1, 2, 0)
	}
	p.shutDown()
	m.shutDown()
	s.setFinalLog(0, ids...)
	lag := s.analyzeWithIdleClients().metricByName("lag.records{group=g}").Distribution
	// A record is visible but unprocessed for 6 ms out of every 10 ms, so the mean lag is 0.6
	// records during the load, which lasts 8 of the 11 s. Sampling every 39 ms gives 205 samples.
	// The tolerance is 3 standard errors.
	got := lag.Mean()
	want := 0.6 * 8 / 11
	tolerance := 3 * 0.49 / math.Sqrt(205) * 8 / 11
	if !(math.Abs(got-want) <= tolerance) {
		t.Errorf("the mean lag is %.3f records, want %.3f ± %.3f", got, want, tolerance)
	}
}
