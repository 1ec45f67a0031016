package agreement_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// withTopics returns the replacement that adds topics to standbyScenario.
func withTopics(topics ...string) []string {
	text := ""
	for _, t := range topics {
		text += "  - {partitions: 2, " + t + "}\n"
	}
	return []string{"producers:\n", text + "producers:\n"}
}

// withSettle returns the replacement that puts settle between t and ledger, which then reads out.
func withSettle(moreGroups string) []string {
	return []string{
		"  - {group: ledger, cluster: east, topics: [t],",
		`  - {group: settle, cluster: east, topics: [t], members: 1, processing: 0.1 ms,
      forward: {topic: out, cluster: east}}
` + moreGroups + "  - {group: ledger, cluster: east, topics: [out],",
	}
}

const (
	outInEast   = "name: out, cluster: east, replication_factor: 3"
	outInWest   = "name: out, cluster: west, replication_factor: 3"
	mirrorOfOut = "  - {group: mm2-out, cluster: east, topics: [out], members: 1, processing: 0.05 ms, " +
		"forward: {topic: out, cluster: west}}\n"
)

func TestModelsCountEachRecordOnceInTheRPO(t *testing.T) {
	effort.Long(t)
	const outputMirrorStops = "{at: 70 s, kind: consumer_stop, target: members of mm2-out}, "
	pipeline := slices.Concat(withTopics(outInEast, outInWest), withSettle(mirrorOfOut))
	cache := new(impact.Cache)
	failovers := eastIsLost + failoverOf("settle", "earliest") + failoverOf("ledger", "earliest")
	for _, c := range []standbyCase{
		// The records from 60 s to 70 s are in west's out.
		{"both mirrors down", mirrorStops + outputMirrorStops + failovers, pipeline, figureRanges{
			"rpo.acked":         around(3000, 20),
			"records.truncated": around(4000, 20), // The records that are missing from both logs count once.
		}},
		{"input mirror down", mirrorStops + failovers, pipeline, figureRanges{"rpo.acked": {0, 20}}},
		{"output mirror down", outputMirrorStops + failovers, pipeline, figureRanges{
			"rpo.acked": around(3000, 20), "records.truncated": {0, 20}, // settle writes its output again.
		}},
		{
			"output is not written again",
			outputMirrorStops + eastIsLost + failoverOf("settle", "latest") + failoverOf("ledger", "earliest"),
			pipeline,
			figureRanges{"records.truncated": around(3000, 20)},
		},
		{
			"output is replayed before its reader resumes",
			outputMirrorStops + eastIsLost + failoverOf("ledger", "earliest") +
				"{at: 100 s, kind: group_switch, target: members of settle, offsets: earliest, duration: 10 s}",
			pipeline,
			figureRanges{"rpo.acked": {0, 20}},
		},
	} {
		t.Run(c.name, func(t *testing.T) { c.check(t, cache) })
	}
}

func TestModelsFailOverForwardingGroup(t *testing.T) {
	none := around(0, 0)
	cache := new(impact.Cache)
	for _, c := range []standbyCase{
		// mm2 copies t and u to one topic. settle writes all 20,000 records again, which replaces
		// its 6,000 unmirrored ones.
		{
			"two topics with one mirror",
			"{at: 70 s, kind: consumer_stop, target: members of mm2-out}, " + eastIsLost +
				failoverOf("settle", "earliest"),
			[]string{
				"producers:\n",
				withTopics(outInEast, outInWest, "name: u, cluster: east, replication_factor: 3")[1] +
					"  - {name: other, topic: u, cluster: east, location: east, rate: 100/s, arrivals: even, " +
					"record_size: 100 B}\n",
				"  - {group: ledger, cluster: east, topics: [t],",
				`  - {group: settle, cluster: east, topics: [t, u], members: 1, processing: 0.1 ms,
      forward: {topic: out, cluster: east}}
` + mirrorOfOut + "  - {group: ledger, cluster: west, topics: [out],",
				"mm2, cluster: east, topics: [t]",
				"mm2, cluster: east, topics: [t, u]",
			},
			figureRanges{rereadByLedger: around(14000, 40), "records.lost.acked": {0, 40}},
		},
		// West's out has one replica, and is still empty when its disks are lost.
		{
			"no output before the failover",
			"{at: 50 s, kind: disk_loss, cluster: west, target: broker 1, duration: 5 s}, " +
				failoverOf("settle", "translated"),
			slices.Concat([]string{"producers:\n", "  - {" + outInEast + ", partitions: 2}\n" +
				"  - {name: out, cluster: west, partitions: 3, replication_factor: 1}\nproducers:\n"}, withSettle("")),
			figureRanges{"records.truncated": none, "records.lost.acked": none},
		},
	} {
		t.Run(c.name, func(t *testing.T) { c.check(t, cache) })
	}
}

// mm2 skips 10 s before the failover of ledger, and 10 s after it. Only the latter are lost to ledger.
func TestModelsDivideTheMirrorsLossesAtAFailover(t *testing.T) {
	skip := func(at string) string {
		return "{at: " + at + ", kind: group_switch, target: members of mm2, offsets: latest, duration: 10 s}, "
	}
	c := standbyCase{
		faults: skip("20 s") + skip("170 s") + failoverOf("ledger", "earliest"),
		want:   figureRanges{lostOnPath: around(1000, 20)},
	}
	c.check(t, new(impact.Cache))
}

// The relay moves to west at 120 s, and sends the records between its last checkpoint and the failure at 100 s again.
func TestModelsRepeatOutboxAfterAFailover(t *testing.T) {
	const brokersDown = "{at: 100 s, kind: broker_crash, target: cluster east, duration: 40 s}, "
	outbox := []string{
		"name: relay,",
		"name: relay, source: outbox, checkpoint_interval: 100 s,",
		"ledger, cluster: east",
		"ledger, cluster: west",
	}
	spec := (&standbyCase{replacements: outbox}).parse(t)
	timer := workload.NewCheckpointTimer(&spec.Producers[0], 0, rng.DeriveSeed(spec.Seed, 0))
	checkpointAt := timer.Latest(120 * time.Second).Seconds()
	if !(checkpointAt <= 90) {
		t.Fatalf("the checkpoint at %g s leaves too few records to repeat", checkpointAt)
	}
	none := [2]float64{0, 5}
	repeated := around(100*(100-checkpointAt), 20)
	cache := new(impact.Cache)
	noMirror := append([]string{"  - {group: mm2", "# "}, outbox...)
	const produced = "records.duplicated.produced"
	for _, c := range []standbyCase{
		{
			"brokers down",
			brokersDown,
			outbox,
			figureRanges{produced: repeated, rereadByLedger: repeated, duplicatedOnPath: repeated, "rpo.acked": none},
		},
		{"no mirror", brokersDown, noMirror, figureRanges{produced: repeated, rereadByLedger: none}},
		{
			"region lost",
			eastIsLost,
			outbox,
			figureRanges{produced: repeated, rereadByLedger: repeated, "rpo.acked": none},
		},
		{"region lost without a mirror", eastIsLost, noMirror, figureRanges{
			produced:             none,
			rereadByLedger:       none,
			"rpo.acked":          around(100*checkpointAt, 20),
			"records.lost.acked": around(100*checkpointAt, 20),
		}},
	} {
		t.Run(c.name, func(t *testing.T) { c.check(t, cache) })
	}
}

// A mirror in the lost region holds up to 2 s of the 100 records/s in its open batches. Without
// them, the RPO is about 5 records.
func TestModelsLoseTheOpenBatchesOfAMirror(t *testing.T) {
	c := standbyCase{faults: eastIsLost, want: figureRanges{"rpo.acked": {15, 210}}, replacements: []string{
		"group: mm2, cluster: east,", "group: mm2, cluster: east, location: east,",
		"consumers:", "  - {name: mm2, config: {linger.ms: 2000}}\nconsumers:",
	}}
	c.check(t, new(impact.Cache))
}

// Neither the mirror of out nor ledger reads after 85 s. The relay repeats everything at 120 s, and
// settle resumes at 130 s.
func TestModelsRepeatOutboxThroughAPipelineAfterAFailover(t *testing.T) {
	faults := func(offsets string) string {
		return "{at: 85 s, kind: consumer_stop, target: members of mm2-out}, {at: 85 s, kind: consumer_stop, " +
			"target: members of ledger}, " +
			eastIsLost + failoverOf("ledger", "earliest") +
			"{at: 100 s, kind: group_switch, target: members of settle, offsets: " + offsets + ", duration: 30 s}"
	}
	pipeline := exactlyOncePipeline(mirrorOfOut, outInEast, outInWest)
	none := around(0, 0)
	cache := new(impact.Cache)
	pipeline[1] += " checkpoint_interval: 1 h,"
	for _, c := range []standbyCase{
		{"repeats are processed", faults("earliest"), pipeline, figureRanges{
			"records.lost.acked": none,
			lostOnPath:           none,
			"rpo.records":        none,
			"rpo.time":           none,
			"records.truncated":  none,
			// ledger has read the first copies of only the 8,500 records before 85 s.
			"records.duplicated.consumed{group=ledger} by relayed_again": around(8500, 20),
		}},
		{
			"two outboxes", faults("earliest"),
			append([]string{
				"consumers:\n",
				`  - {name: other, source: outbox, checkpoint_interval: 1 h, topic: t, cluster: east, location: east, rate: 50/s,
      arrivals: even, record_size: 100 B, standby: {topic: t, after: 20 s}}
consumers:
`,
			}, pipeline...),
			figureRanges{"records.duplicated.consumed{group=ledger} by relayed_again": around(8500+4250, 30)},
		},
		// The 1,500 records since 85 s stay missing, apart from those in flight.
		{
			"repeats are skipped",
			faults("latest"),
			pipeline,
			figureRanges{"rpo.records": around(1500, 20), "rpo.time": around(15, 0.3)},
		},
	} {
		t.Run(c.name, func(t *testing.T) { c.check(t, cache) })
	}
}

// The load and both groups leave east, which keeps running. No mirror copies t.
func TestModelsLimitTheRPOOfAPlannedMoveToItsRecords(t *testing.T) {
	faults := func(evacuationAt string) string {
		return "{at: 5 s, kind: group_switch, target: members of settle, offsets: earliest, duration: 10 s}, " +
			"{at: 5 s, kind: group_switch, target: members of ledger, offsets: earliest, duration: 10 s}, " +
			"{at: " + evacuationAt + ", kind: evacuation, target: cluster east, to: cluster west}"
	}
	pipeline := append(exactlyOncePipeline(mirrorOfOut, outInEast, outInWest),
		"duration: 200 s", "duration: 20 s", "drain: 130 s", "drain: 10 s", "100/s", "1000/s")
	// The records of the last few milliseconds reach t after settle has stopped. If more follow,
	// the flow model's members process them for another step of 50 ms.
	inFlight := [2]float64{1, 15}
	withBacklog := [2]float64{1950, 2015}
	cache := new(impact.Cache)
	for _, c := range []standbyCase{
		{"together", faults("5 s"), pipeline, figureRanges{
			"rpo.records":          inFlight,
			"records.lost.skipped": inFlight,
			lostOnPath:             inFlight,
			"rpo.time":             {0.0005, 0.015},
		}},
		{"load leaves later", faults("7 s"), pipeline, figureRanges{
			"rpo.records": withBacklog, "records.lost.skipped": withBacklog, "rpo.time": {1.95, 2.015},
		}},
		{
			"load leaves first",
			faults("3 s"),
			pipeline,
			figureRanges{"rpo.records": {0, 0}, "records.lost.skipped": {0, 0}, "rpo.time": {0, 0}},
		},
	} {
		t.Run(c.name, func(t *testing.T) { c.check(t, cache) })
	}
}
