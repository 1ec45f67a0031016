package batch

import (
	"testing"

	"github.com/kafkasim/kafkasim/sim"
)

// TestLargeBatchesAreSplit: a Java client fills batches up to batch.size, which is more
// than the topic takes, splits them until they fit, and loses nothing.
func TestLargeBatchesAreSplit(t *testing.T) {
	s := act{
		topics:    "  - {name: events, partitions: 2, replication_factor: 3, config: {min.insync.replicas: 2, max.message.bytes: 5000}}\n",
		producers: "  - {name: p, topic: events, rate: 2000/s, record_size: 1000 B, client: java, config: {linger.ms: 20}}\n",
		consumers: members("1", "cooperative", "java", ""),
		duration:  "5 s", drain: "5 s",
	}.set(t)
	o := s.watch(0, func(*world, *sim.Event) {})
	if got, all := o.value("records.delivered"), o.value("records.generated"); got != all || all < 9000 {
		t.Errorf("%v of %v records were delivered", got, all)
	}
	split, largest := 0, int32(0)
	w := &s.runner.world
	for i := range w.cluster.batches {
		switch b := &w.cluster.batches[i]; {
		case b.fate == fateCommit:
		case b.count == 0:
			split++
		default:
			largest = max(largest, b.bytes)
		}
	}
	// 20 ms of one partition are some 20 records, of which 16 fit into batch.size. All of
	// them fit into one batch again, then 7 into half of its 16,061 bytes, and then 3 into
	// half of 7,061.
	if split < 500 || largest != 3061 {
		t.Errorf("%d batches were split, and the largest that was not has %d bytes, want 3061", split, largest)
	}
}

// TestOnlyTheRecordItselfIsTooLarge: of records of many sizes, a Java client loses those
// that no batch can hold, and none that were in a batch with them.
func TestOnlyTheRecordItselfIsTooLarge(t *testing.T) {
	s := act{
		topics: "  - {name: events, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2, max.message.bytes: 5000}}\n",
		producers: "  - {name: p, topic: events, rate: 500/s, record_size: {mean: 1000 B, p99: 6000 B}, client: java," +
			" config: {linger.ms: 20, batch.size: 100000}}\n",
		consumers: members("1", "cooperative", "java", ""),
		duration:  "5 s", drain: "5 s",
	}.set(t)
	o := s.watch(0, func(*world, *sim.Event) {})
	lone := 0
	for _, size := range s.runner.world.cluster.sizes {
		const header = 61 // DefaultRecordBatch.RECORD_BATCH_OVERHEAD
		if size+header > 5000 {
			lone++
		}
	}
	if lone < 10 {
		t.Fatalf("%d records are too large: too few to show anything", lone)
	}
	if got := o.value("records.lost.expired"); got != float64(lone) {
		t.Errorf("%v records were given up, want the %d that are too large", got, lone)
	}
	if got, want := o.value("records.delivered"), o.value("records.generated")-float64(lone); got != want {
		t.Errorf("%v records were delivered, want %v", got, want)
	}
}
