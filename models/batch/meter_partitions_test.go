package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/sim"
)

// mixedBrokerFaultsScenario pauses, stops and crashes brokers, which loses, duplicates and reorders
// records and moves leaders.
func mixedBrokerFaultsScenario() testScenario {
	return testScenario{
		topicsYAML: "  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
		producersYAML: `  - {name: p, topic: events, instances: 2, rate: 600/s, record_size: 200 B, client: java, config: {acks: 1}}
  - {name: q, topic: events, rate: 100/s, record_size: 200 B, client: franz-go, config: {acks: 0, enable.idempotence: false}}
`,
		consumersYAML: "  - {group: a, topics: [events], members: 3, processing: {time: 0 ms}, client: java}\n" +
			"  - {group: b, topics: [events], members: 1, processing: {time: 0 ms}, client: franz-go}\n",
		faultsYAML: "  - {at: 5 s, kind: broker_pause, target: broker 1, duration: 12 s}\n  - {at: 20 s, " +
			"kind: broker_stop, target: broker 2, duration: 1 s}\n  - {at: 30 s, kind: broker_crash, " +
			"target: broker 3, duration: 3 s}\n",
		duration: "60 s",
	}
}

// TestPartitionImpactsSumToRunTotals checks that the per-partition measurements add up to the run's
// metrics, and that measuring does not change the run.
func TestPartitionImpactsSumToRunTotals(t *testing.T) {
	t.Parallel()
	s := mixedBrokerFaultsScenario().newRunner(t)
	plain := s.run(0)
	s.runner.partitionMeter = newPartitionMeter(s.runner.model.prepared.topology)
	// Add a fault time that never comes, so that the meter does not end the run early at recovery.
	s.runner.partitionMeter.faultBoundaryTimes = append(s.runner.partitionMeter.faultBoundaryTimes, sim.Never)
	o := s.run(0)
	if o.result.Fingerprint != plain.result.Fingerprint {
		t.Errorf("the run has fingerprint %v when it is looked at, and else %v",
			o.result.Fingerprint, plain.result.Fingerprint)
	}
	sums := map[string]float64{}
	for _, p := range s.runner.partitionMeter.partitionImpacts(&s.runner.world) {
		sums["produce.stall"] = max(sums["produce.stall"],
			(p.LongestWriteStall.To - p.LongestWriteStall.From).Seconds())
		sums["leaderless.time"] += p.Leaderless.Seconds()
		sums["under_replicated.time"] += p.UnderReplicated.Seconds()
		sums["under_min_isr.time"] += p.UnderMinISR.Seconds()
		sums["records.lost.acked"] += float64(p.LostAcked)
		sums["records.truncated"] += float64(p.Truncated)
		sums["records.phantom"] += float64(p.FailedButWritten)
		sums["records.duplicated.produced"] += float64(p.Duplicated)
		sums["elections.clean"] += float64(p.CleanElections + p.PreferredElections)
		sums["elections.unclean"] += float64(p.UncleanElections)
		sums["isr.shrinks"] += float64(p.ISRShrinks)
		sums["isr.expands"] += float64(p.ISRExpands)
		for _, r := range p.Groups {
			sums["records.out_of_order"] += float64(r.OutOfOrderRecords)
		}
	}
	for name, sum := range sums { // order: each sum is checked independently
		assertBetween(t, "the sum of "+name, sum, o.metricValue(name)-1e-6, o.metricValue(name)+1e-6)
	}
	for _, name := range []string{"records.lost.acked", "elections.clean", "leaderless.time", "isr.shrinks"} {
		if sums[name] == 0 {
			t.Errorf("%s is 0, and the comparison empty", name)
		}
	}
}

// TestMeasureImpactStopsAtFullRecovery checks that the run ends shortly after the last fault does,
// at 33 s, once the broker has restarted and caught up.
func TestMeasureImpactStopsAtFullRecovery(t *testing.T) {
	t.Parallel()
	s := mixedBrokerFaultsScenario().newRunner(t)
	v, err := s.runner.MeasureImpact(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	assertBetween(t, "the end of the view", v.RecoveredAt.Seconds(), 35, 50)
	for i, p := range v.Partitions {
		if last := p.StatesAtFaultBoundaries[len(p.StatesAtFaultBoundaries)-1]; last != (PartitionState{}) {
			t.Errorf("partition %d lacks something at the end: %+v", i, last)
		}
		if len(p.StatesAtFaultBoundaries) != 7 {
			t.Errorf("partition %d was looked at %d times, want each beginning and end of a fault, and the last",
				i, len(p.StatesAtFaultBoundaries))
		}
	}
}

// TestUnreplicatedRecordsPredictCrashLoss counts the records that are unreplicated at 2 s in a run
// without faults. A run with the same seed, in which the leader crashes at 2 s, must lose exactly
// that many. The test tries 30 seeds.
func TestUnreplicatedRecordsPredictCrashLoss(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	a := testScenario{
		duration: "2100 ms",
		producersYAML: "  - {name: p, topic: events, instances: 4, rate: 3000/s, record_size: 200 B, client: java, " +
			"config: {acks: 1, linger.ms: 0}}\n",
	}
	baseline := a.newRunner(t)
	a.faultsYAML = "  - {at: 2 s, kind: broker_crash, target: broker 1}\n"
	faulty := a.newRunner(t)
	n := 30
	runsWithLoss := 0
	for i := range n {
		_, inFlight, err := baseline.runner.MeasureInFlight(t.Context(), i)
		if err != nil {
			t.Fatal(err)
		}
		want := int64(0)
		for _, x := range inFlight[0].UnreplicatedIntervals {
			if x.Span.From < 2*time.Second && x.Span.To >= 2*time.Second {
				want += x.RecordCount
			}
		}
		if lost := faulty.run(i).metricValue("records.lost.acked"); lost != float64(want) {
			t.Errorf("replication %d loses %g records in a crash, and its leader had %d alone", i, lost, want)
		}
		if want > 0 {
			runsWithLoss++
		}
	}
	if runsWithLoss < n/6 {
		t.Errorf("in %d of %d replications the leader had something alone: too few to tell", runsWithLoss, n)
	}
}
