package batch

import (
	"testing"

	"github.com/kafkasim/kafkasim/sim"
)

// TestLargeBatchesAreSplit checks that a Java client whose batch.size exceeds the topic's
// max.message.bytes splits its batches until they fit, and loses nothing.
func TestLargeBatchesAreSplit(t *testing.T) {
	s := testScenario{
		topicsYAML: "  - {name: events, partitions: 2, replication_factor: 3, config: {min.insync.replicas: 2, " +
			"max.message.bytes: 5000}}\n",
		producersYAML: "  - {name: p, topic: events, rate: 2000/s, record_size: 1000 B, client: java, " +
			"config: {linger.ms: 20}}\n",
		consumersYAML: consumerGroupYAML("1", "cooperative", "java", ""),
		duration:      "5 s", drainTime: "5 s",
	}.newRunner(t)
	o := s.runWithHook(0, func(*world, *sim.Event) {})
	got := o.metricValue("records.delivered")
	all := o.metricValue("records.generated")
	if got != all || !(all >= 9000) {
		t.Errorf("%v of %v records were delivered", got, all)
	}
	split := 0
	largest := int32(0)
	w := &s.runner.world
	for i := range w.cluster.batches {
		switch b := &w.cluster.batches[i]; {
		case b.outcome == batchFromGroupCoordinator:
		case b.recordCount == 0:
			split++
		default:
			largest = max(largest, b.bytes)
		}
	}
	// One partition receives about 20 records in 20 ms, of which 16 fit into batch.size, making a
	// batch of 16,061 bytes. The first split keeps all 16 in one batch. Each further split halves
	// the size limit, which gives 7 records (7,061 bytes) and finally 3 records (3,061 bytes).
	if split < 500 || largest != 3061 {
		t.Errorf("%d batches were split, and the largest that was not has %d bytes, want 3061", split, largest)
	}
}

// TestOnlyOversizedRecordsAreRejected checks that a Java client loses only the records that are too
// large for any batch, and none of those that shared a batch with them.
func TestOnlyOversizedRecordsAreRejected(t *testing.T) {
	s := testScenario{
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2, " +
			"max.message.bytes: 5000}}\n",
		producersYAML: "  - {name: p, topic: events, rate: 500/s, record_size: {mean: 1000 B, p99: 6000 B}, " +
			"client: java," +
			" config: {linger.ms: 20, batch.size: 100000}}\n",
		consumersYAML: consumerGroupYAML("1", "cooperative", "java", ""),
		duration:      "5 s", drainTime: "5 s",
	}.newRunner(t)
	o := s.runWithHook(0, func(*world, *sim.Event) {})
	oversized := 0
	for _, size := range s.runner.world.cluster.recordSizes {
		const header = 61 // size of a record batch header, in bytes (DefaultRecordBatch.RECORD_BATCH_OVERHEAD)
		if size+header > 5000 {
			oversized++
		}
	}
	if oversized < 10 {
		t.Fatalf("%d records are too large: too few to show anything", oversized)
	}
	if got := o.metricValue("records.lost.expired"); got != float64(oversized) {
		t.Errorf("%v records were given up, want the %d that are too large", got, oversized)
	}
	got, want := o.metricValue("records.delivered"), o.metricValue("records.generated")-float64(oversized)
	if got != want {
		t.Errorf("%v records were delivered, want %v", got, want)
	}
}

// A high max.request.size alone must not make the model keep the size of every record.
func TestOnlyTopicsWithLargeBatchesTrackTheirRecords(t *testing.T) {
	for _, c := range []struct {
		producer string
		want     bool
	}{
		{"record_size: 100 B, config: {max.request.size: 2000000}", false},
		{"record_size: {mean: 1000 B, p99: 6000 B}, config: {max.request.size: 2000000}", false},
		{"record_size: {mean: 100 KB, p99: 600 KB}, config: {max.request.size: 2000000}", true},
		{"record_size: {mean: 100 KB, p99: 600 KB}", false},
		{"record_size: 100 B, config: {batch.size: 2000000}", true},
	} {
		s := testScenario{
			duration:      "2 s",
			producersYAML: "  - {name: p, topic: events, rate: 10/s, client: java, " + c.producer + "}\n",
		}
		if got := s.newRunner(t).runner.model.prepared.topology.topics[0].tracksRecords; got != c.want {
			t.Errorf("%s: tracksRecords is %v", c.producer, got)
		}
	}
}
