package models_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models"
)

// TestOversizedRecordsAreRejected checks that no record above the broker's size limit is
// acknowledged (measured: 0 of 20). The producer fails each record, and the consumers receive none.
func TestOversizedRecordsAreRejected(t *testing.T) {
	t.Parallel()
	set, err := models.Simulate(t.Context(), loadTestdataScenario(t, "records-above-the-brokers-limit"),
		models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	generated := metricValuesPerRun(t, set, "records.generated")
	acked := metricValuesPerRun(t, set, "records.acked")
	delivered := metricValuesPerRun(t, set, "records.delivered")
	expired := metricValuesPerRun(t, set, "records.lost.expired")
	for i, n := range generated {
		if n == 0 || acked[i] != 0 || delivered[i] != 0 || expired[i] != n {
			t.Errorf("replication %d: of %v records %v were acknowledged, %v delivered, %v given up; want all given up",
				i+1, n, acked[i], delivered[i], expired[i])
		}
	}
}

// TestRaisingMaxMessageBytesAcceptsLargeRecords checks that oversized records are delivered once
// the topic's max.message.bytes matches the client's request size.
func TestRaisingMaxMessageBytesAcceptsLargeRecords(t *testing.T) {
	t.Parallel()
	set, err := models.Simulate(t.Context(),
		loadTestdataScenario(t, "records-above-the-brokers-limit", "topics.t.config.max.message.bytes=4000000"),
		models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	generated := metricValuesPerRun(t, set, "records.generated")
	delivered := metricValuesPerRun(t, set, "records.delivered")
	for i, n := range generated {
		if n == 0 || delivered[i] != n {
			t.Errorf("replication %d: %v of %v records were delivered", i+1, delivered[i], n)
		}
	}
}

// TestOpenTransactionBlocksReadCommittedConsumers crashes a producer after a minute, with a
// transaction.timeout.ms longer than the run. At the end, the oldest record that a read_committed
// consumer waits for dates from the crash, whichever producer wrote it.
func TestOpenTransactionBlocksReadCommittedConsumers(t *testing.T) {
	t.Parallel()
	set, err := models.Simulate(t.Context(), loadTestdataScenario(t, "transaction-left-open", "replications=2"),
		models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	waits := metricValuesPerRun(t, set, "lag.time")
	pending := metricValuesPerRun(t, set, "records.in_flight_at_end{producer=other}")
	for i := range waits {
		// The consumers stay blocked from the crash until the end: 4 minutes of load plus 1 minute
		// after the producers stop, or 300 s. The open transaction began at most 100 ms before the
		// crash.
		if !(waits[i] >= 299 && waits[i] <= 301) {
			t.Errorf("replication %d: the readers are %v s behind at the end, want 300", i+1, waits[i])
		}
		// The other producer writes 24,000 records to 3 partitions (100 records/s for 4 minutes).
		// The open transaction blocks at least one partition, so about a third of the records
		// should be unread. The test requires only a sixth, to leave a margin.
		if !(pending[i] >= 24000/6) {
			t.Errorf("replication %d: %v records of the other producer wait", i+1, pending[i])
		}
	}
}
