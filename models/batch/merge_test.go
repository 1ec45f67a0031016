package batch

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// newMergingRunners returns a runner that never merges, and one that merges as early and as coarsely as it can.
func newMergingRunners(t *testing.T, text string) (plain, merging *testRunner) {
	t.Helper()
	newRunner := func(policy mergePolicy) *testRunner {
		model, err := New(mustParse(t, text))
		if err != nil {
			t.Fatal(err)
		}
		model.prepared.mergePolicy = policy
		return &testRunner{t, model.NewRunner()}
	}
	return newRunner(mergePolicy{minSlots: math.MaxInt}), newRunner(mergePolicy{
		minAge: 2 * time.Second, windowsPerAge: 4,
	})
}

// recordCounts returns the values of the metrics that count records, and the numbers of their latencies.
func recordCounts(r result.Replication) map[string]float64 {
	counts := map[string]float64{}
	for _, o := range r.Observations {
		if strings.HasPrefix(o.Name, "records.") {
			counts[o.Name] = o.Value
		} else if strings.Contains(o.Name, ".latency") {
			counts[o.Name] = float64(o.Distribution.Count())
		}
	}
	return counts
}

func assertSameCounts(t *testing.T, plain, merged result.Replication) {
	t.Helper()
	got := recordCounts(merged)
	for name, want := range recordCounts(plain) { // order: each metric is compared on its own
		if got[name] != want {
			t.Errorf("%s is %v with merging and %v without", name, got[name], want)
		}
	}
}

const (
	twoProducersYAML = evenRateProducer +
		"  - {name: q, topic: events, instances: 3, rate: 50/s, record_size: 300 B, client: java}\n"
	readerYAML = "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, " +
		"config: {auto.offset.reset: earliest}}\n"
)

// lateFaultScenarios have a fault that affects records long after they were merged. Each is keyed by a metric that the
// fault makes positive.
func lateFaultScenarios() map[string]testScenario {
	const (
		oneReplica = "  - {name: events, partitions: 1, replication_factor: 1, assignment: [[1]]}\n"
		unclean    = "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]], " +
			"config: {unclean.leader.election.enable: true}}\n"
		stopped = "  - {at: 5 s, kind: consumer_crash, target: member 1 of g, duration: 110 s}\n"
	)
	return map[string]testScenario{
		"records.lost.acked after the loss of the only disk": {
			topicsYAML: oneReplica, faultsYAML: "  - {at: 100 s, kind: disk_loss, target: broker 1, duration: 5 s}\n",
		},
		"records.lost.acked after the loss of unsynced data": {
			topicsYAML: oneReplica,
			faultsYAML: "  - {at: 100 s, kind: machine_loss, target: broker 1, duration: 5 s}\n",
		},
		"records.lost.acked after an unclean election": {
			topicsYAML: unclean,
			faultsYAML: "  - {at: 20 s, kind: broker_stop, target: broker 2, duration: 85 s}\n  - {at: 100 s, " +
				"kind: broker_crash, target: broker 1}\n",
		},
		"records.delivered from a re-replicated log": {
			consumersYAML: readerYAML,
			faultsYAML: stopped + "  - {at: 80 s, kind: disk_loss, target: broker 2, duration: 1 s}\n" +
				"  - {at: 100 s, kind: broker_stop, target: broker 1}\n",
		},
		"records.delivered after a machine is lost soon after catching up": {
			consumersYAML: readerYAML,
			faultsYAML: "  - {at: 20 s, kind: broker_stop, target: broker 2, duration: 60 s}\n" +
				"  - {at: 100 s, kind: machine_loss, target: broker 2, duration: 1 s}\n",
		},
		"records.delivered to a share group that was down": {
			consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: share, " +
				"processing: {time: 0.1 ms}}\n",
			faultsYAML: "  - {at: 5 s, kind: consumer_stop, target: member 1 of g, duration: 110 s}\n",
		},
		"records.duplicated.consumed after a reset to the earliest offset": {
			consumersYAML: readerYAML,
			faultsYAML: "  - {at: 100 s, kind: group_switch, offsets: earliest, target: members of g, " +
				"duration: 5 s}\n",
		},
		"records.lost.skipped after a reset to the latest offset": {
			consumersYAML: readerYAML,
			faultsYAML: "  - {at: 5 s, kind: group_switch, offsets: latest, target: members of g, " +
				"duration: 100 s}\n",
		},
		"records.duplicated.consumed after a new coordinator has loaded merged commits": {
			consumersYAML: readerYAML,
			faultsYAML: "  - {at: 32 s, kind: consumer_crash, target: member 1 of g, duration: 85 s}\n" +
				"  - {at: 90 s, kind: broker_stop, target: broker 1, duration: 3 s}\n  - {at: 98 s, " +
				"kind: broker_stop, target: broker 2, duration: 3 s}\n" +
				"  - {at: 106 s, kind: broker_stop, target: broker 3, duration: 3 s}\n",
		},
	}
}

func TestMergingKeepsRecordCountsUnderLateFaults(t *testing.T) {
	for name, s := range lateFaultScenarios() { // order: the subtests are independent
		t.Run(name, func(t *testing.T) {
			s.duration = "120 s"
			s.producersYAML = twoProducersYAML
			plain, merging := newMergingRunners(t, s.yaml())
			want := plain.run(0)
			got := merging.run(0)
			if metric, _, _ := strings.Cut(name, " "); want.metricValue(metric) == 0 {
				t.Errorf("%s is 0", metric)
			}
			if merging.runner.world.cluster.merging.mergedEnds[0] < 5000 {
				t.Error("less than the first 35 s was merged")
			}
			assertSameCounts(t, want.result, got.result)
		})
	}
}

// A group that was down for 110 s reads merged records, whose times are interpolated. With even
// arrivals, that is exact.
func TestMergedRecordsKeepTheirLatencies(t *testing.T) {
	s := testScenario{
		duration: "120 s", producersYAML: evenRateProducer, consumersYAML: readerYAML,
		faultsYAML: "  - {at: 5 s, kind: consumer_crash, target: member 1 of g, duration: 110 s}\n",
	}
	plain, merging := newMergingRunners(t, s.yaml())
	want := plain.run(0)
	got := merging.run(0)
	for _, name := range []string{"delivery.latency", "lag.time"} {
		for _, q := range []float64{0.25, 0.5, 0.99, 1} {
			x := want.metricObservation(name).Distribution.Quantile(q)
			// a bucket of the sketch
			assertBetween(t, fmt.Sprint(name, " at ", q), got.metricObservation(name).Distribution.Quantile(q), 0.995*x,
				1.005*x)
		}
	}
}

// Retention deletes whole segments, whose ends lie within merged batches. All batches have one record of the same size.
func TestRetentionDeletesTheSameRecordsOfMergedBatches(t *testing.T) {
	s := testScenario{
		clusterYAML: defaultCluster + ", config: {log.retention.check.interval.ms: 5000}",
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, config: {retention.ms: 70000, " +
			"segment.ms: 7005}}\n",
		duration: "120 s", producersYAML: evenRateProducer, consumersYAML: readerYAML,
		faultsYAML: "  - {at: 5 s, kind: consumer_crash, target: member 1 of g, duration: 110 s}\n",
	}
	plain, merging := newMergingRunners(t, s.yaml())
	want := plain.run(0)
	assertBetween(t, "records.lost.retention", want.metricValue("records.lost.retention"), 2500, 4500)
	assertSameCounts(t, want.result, merging.run(0).result)
}

// The producers alternate in the log, differ in size, and one of them has a single batch in many windows. With even
// arrivals, interpolation can only swap batches that were appended at nearly the same time.
func TestMergedBatchesOfSeveralProducersAlternate(t *testing.T) {
	const reader = "  - {group: g, topics: [events], members: 1, processing: {time: 2 ms}, " +
		"config: {max.poll.records: 20, auto.offset.reset: %s}}\n"
	for metric, s := range map[string]testScenario{ // order: the subtests are independent
		"records.lost.skipped": {
			consumersYAML: fmt.Sprintf(reader, `"by_duration:PT85S"`),
			faultsYAML:    "  - {at: 0 s, kind: consumer_crash, target: member 1 of g, duration: 115 s}\n",
		},
		"records.lost.retention": {
			clusterYAML: defaultCluster + ", config: {log.retention.check.interval.ms: 5000}",
			topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, config: {retention.ms: 70000, " +
				"segment.ms: 7005}}\n",
		},
		"records.delivered": {},
	} {
		t.Run(metric, func(t *testing.T) {
			s.duration = "120 s"
			s.producersYAML = evenRateProducer +
				"  - {name: q, topic: events, rate: 70/s, arrivals: even, record_size: 2000 B, client: java}\n" +
				"  - {name: r, topic: events, rate: 0.1/s, arrivals: even, record_size: 100 B, client: java}\n"
			s.consumersYAML = cmp.Or(s.consumersYAML, fmt.Sprintf(reader, "earliest"))
			s.faultsYAML = cmp.Or(s.faultsYAML,
				"  - {at: 5 s, kind: consumer_crash, target: member 1 of g, duration: 110 s}\n")
			plain, merging := newMergingRunners(t, s.yaml())
			want := plain.run(0)
			got := merging.run(0)
			assertBetween(t, metric, want.metricValue(metric), 1000, math.Inf(1))
			counts := recordCounts(got.result)
			for name, n := range recordCounts(want.result) { // order: each metric is compared on its own
				assertBetween(t, name, counts[name], n-3, n+3) // a record of each producer
			}
			for _, q := range []float64{0.25, 0.5, 0.99, 1} {
				x := want.metricObservation("lag.time").Distribution.Quantile(q)
				assertBetween(t, fmt.Sprint("lag.time at ", q),
					got.metricObservation("lag.time").Distribution.Quantile(q), 0.995*x, 1.005*x)
			}
		})
	}
}

// After the loss of its only disk, a partition reuses the offsets of batches that were merged.
func TestBatchesAtReusedOffsetsWaitForTheDisk(t *testing.T) {
	s := lateFaultScenarios()["records.lost.acked after the loss of the only disk"]
	s.duration = "120 s"
	s.producersYAML = twoProducersYAML
	_, merging := newMergingRunners(t, s.yaml())
	merging.run(0)
	c := &merging.runner.world.cluster
	rep := &c.replicasOf(0)[0]
	onDisk := rep.log.countOnDisk(int64(c.net.machines.host.LastSyncedPosition(int(rep.broker))))
	if durable := c.durableEntryCount(rep); durable != onDisk || onDisk == len(rep.log.entries) {
		t.Errorf("%d of %d entries count as durable, and %d are on disk", durable, len(rep.log.entries), onDisk)
	}
}

func TestArrivalsOfBillionsOfRecordsAreCounted(t *testing.T) {
	const records = 2_000_000_000
	r := testScenario{duration: "2 s", producersYAML: evenRateProducer}.newRunner(t)
	r.run(0)
	c := &r.runner.world.cluster
	i := slices.IndexFunc(c.batches, func(b batchState) bool { return b.producer >= 0 && b.appendCount > 0 })
	b := c.batches[i]
	b.recordCount = records
	b.maxTimestamp = c.records[b.firstRecord].first
	c.batches = []batchState{b, b}
	table := arrivalTable{cluster: c}
	assertBetween(t, "arrivals", table.recordsBefore(b.partition, 2*time.Second), 2*records, 2*records)
}

// Segments are uploaded long after their batches were merged, and read by a group that was down.
func TestTieredStorageMovesTheSameBytesOfMergedBatches(t *testing.T) {
	s := testScenario{
		clusterYAML: defaultCluster + ", config: {remote.log.storage.system.enable: true, " +
			"log.retention.check.interval.ms: 5000, remote.log.manager.task.interval.ms: 5000}",
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, " +
			"config: {remote.storage.enable: true, local.retention.ms: 10000, segment.ms: 7005}}\n",
		duration: "120 s", producersYAML: evenRateProducer, consumersYAML: readerYAML,
		faultsYAML: "  - {at: 5 s, kind: consumer_crash, target: member 1 of g, duration: 110 s}\n" +
			"  - {at: 10 s, kind: object_store_outage, duration: 70 s}\n",
	}
	plain, merging := newMergingRunners(t, s.yaml())
	assertSameCounts(t, plain.run(0).result, merging.run(0).result)
	want := plain.runner.world.servers.tiered.counts
	got := merging.runner.world.servers.tiered.counts
	if merging.runner.world.cluster.merging.mergedEnds[0] < 5000 || want.ReadBytes == 0 ||
		got.UploadedBytes != want.UploadedBytes || got.ReadBytes != want.ReadBytes ||
		got.LocalBytes != want.LocalBytes {
		t.Errorf("the tiers have moved %+v with merging and %+v without", got, want)
	}
}

// Every run must keep its invariants and bounds. A run with the same events must have the same counts, unless retention
// ends a segment a few records earlier or later, because the sizes and times within a merged batch are averages.
//
// The events change if a run reads merged batches. Later faults then hit other records, so the test surveys whether
// the counts stay close.
func TestMergingInRandomScenarios(t *testing.T) {
	const countsAgree = "the counts agree"
	s := survey.New(t, effort.Counts{First: 1, Quick: 3, Long: 7})
	same := 0
	for _, seed := range s.Seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			text := generateRandomScenario(uint64(seed))
			if seed%3 == 0 {
				text = randomTieredScenario(uint64(seed))
			}
			plain, merging := newMergingRunners(t, text)
			got, err := runWithEventBudget(merging.runner, merging.runner.model.prepared.topology.originalSpec)
			if err != nil {
				t.Fatal(err)
			}
			want := plain.run(0).result
			if want.Fingerprint == got.Fingerprint && recordCounts(got)["records.lost.retention"] == 0 {
				same++
				assertSameCounts(t, want, got)
			}
			s.Check(t, seed, countsAgree, largestDifference(want, got))
		})
	}
	if same == 0 && !effort.IsMeasuring() {
		t.Error("merging changed the events of every run")
	}
}

// largestDifference returns how far any count of records differs, in percent of all records and rounded up. It does not
// name the count, which is a matter of chance once the events differ. It returns "" up to 0.1 %, which is less than a
// second of a random scenario's traffic.
func largestDifference(plain, merged result.Replication) string {
	want := recordCounts(plain)
	got := recordCounts(merged)
	largest := 0.0
	for name := range want {
		if strings.HasPrefix(name, "records.") && !strings.Contains(name, "{") {
			largest = max(largest, math.Abs(got[name]-want[name]))
		}
	}

	if largest <= 0.001*want["records.generated"] {
		return ""
	}
	return fmt.Sprintf("%.0f %%", math.Ceil(100*largest/want["records.generated"]))
}

func TestEventLogOfMergingRunHasTheOriginalRecords(t *testing.T) {
	s := lateFaultScenarios()["records.lost.acked after an unclean election"]
	s.duration = "120 s"
	s.producersYAML = twoProducersYAML
	plain, merging := newMergingRunners(t, s.yaml())
	_, want, err := plain.runner.Record(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	recorded, got, err := merging.runner.Record(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	first := merging.run(0).result
	if !reflect.DeepEqual(recorded.Ways, first.Ways) || recorded.Fingerprint != first.Fingerprint {
		t.Errorf("the recorded run differs from the first: %v and %v", recorded.Ways, first.Ways)
	}
	if !slices.ContainsFunc(got.Records, func(r eventlog.Record) bool { return r.Outcome == eventlog.LostAcked }) {
		t.Error("no record is lost")
	}
	if !slices.Equal(got.Records, want.Records) || !slices.Equal(got.Batches, want.Batches) ||
		!slices.Equal(got.LeaderAppends, want.LeaderAppends) {
		t.Error("the event logs differ")
	}
}

// A fast producer's records are ranges, which polls and unpacking split after they have been logged.
func TestEventLogCountsTheRecordsOfSplitRanges(t *testing.T) {
	s := testScenario{
		duration: "70 s",
		producersYAML: "  - {name: p, topic: events, rate: 10000/s, record_size: 100 B, client: java, " +
			"config: {linger.ms: 100, batch.size: 131072}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.01 ms}, " +
			"config: {max.poll.records: 300}}\n",
		faultsYAML: "  - {at: 60 s, kind: group_switch, offsets: earliest, target: members of g, duration: 5 s}\n",
	}
	_, merging := newMergingRunners(t, s.yaml())
	rep, log, err := merging.runner.Record(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	checkEventLog(t, rep, log)
	assertBetween(t, "records per entry", runResult{t, rep}.metricValue("records.delivered")/float64(len(log.Records)),
		20, 500)
	for _, x := range log.ProcessedRecords {
		r := &log.Records[x.Record]
		if x.Count != r.Count || x.At < r.At || x.Offset != firstOffsetOf(log, r.Batch)+int64(r.IndexInBatch) {
			t.Fatalf("%+v was processed as %+v", *r, x)
		}
	}
}

func firstOffsetOf(log *eventlog.Log, batch int32) int64 {
	return log.LeaderAppends[slices.IndexFunc(log.LeaderAppends, func(a eventlog.LeaderAppend) bool {
		return a.Batch == batch
	})].BaseOffset
}

// The heap includes the recorder of a scene. The test is not parallel because it measures the shared heap.
func TestLiveHeapDoesNotGrowWithTheRun(t *testing.T) {
	heapAfter := func(duration string) float64 {
		s := testScenario{
			clusterYAML: `brokers: 4, controllers: 1, hardware: container, config: {log.retention.check.interval.ms: 5000}`,
			topicsYAML: defaultTopic + "  - {name: brief, partitions: 1, replication_factor: 2, " +
				"config: {retention.ms: 5000, segment.ms: 1000}}\n",
			duration:  duration,
			drainTime: "1 s",
			producersYAML: twoProducersYAML +
				"  - {name: r, topic: brief, rate: 50/s, record_size: 100 B, client: java}\n",
			consumersYAML: readerYAML +
				"  - {group: stopped, topics: [events], members: 1, processing: {time: 0.1 ms}}\n",
			faultsYAML: "  - {at: 5 s, kind: broker_crash, target: broker 3}\n  - {at: 5 s, " +
				"kind: consumer_crash, target: member 1 of stopped}\n",
		}
		_, merging := newMergingRunners(t, s.yaml())
		merging.recordScene()
		var held, released runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&held)
		merging.runner.world = world{}
		runtime.GC()
		runtime.ReadMemStats(&released)
		runtime.KeepAlive(merging)
		return float64(held.HeapAlloc - released.HeapAlloc)
	}
	short := heapAfter("150 s")
	// one step in the growth of a slice
	assertBetween(t, "the heap after a run six times as long", heapAfter("900 s"), 0.75*short, 1.25*short)
}
