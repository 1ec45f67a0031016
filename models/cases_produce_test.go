package models_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
)

// TestOversizedRecordsAreRejected checks that no record above the broker's size limit is
// acknowledged (measured: 0 of 20). The producer fails each record, and the consumers receive none.
func TestOversizedRecordsAreRejected(t *testing.T) {
	t.Parallel()
	set, err := models.Simulate(t.Context(), loadCase(t, "records-above-the-brokers-limit"), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	generated := metricValues(t, set, "records.generated")
	acked, delivered, expired := metricValues(t, set, "records.acked"), metricValues(t, set, "records.delivered"), metricValues(t, set, "records.lost.expired")
	for i, n := range generated {
		if n == 0 || acked[i] != 0 || delivered[i] != 0 || expired[i] != n {
			t.Errorf("replication %d: of %v records %v were acknowledged, %v delivered, %v given up; want all given up", i+1, n, acked[i], delivered[i], expired[i])
		}
	}
}

// TestRaisingMaxMessageBytesAcceptsLargeRecords checks that oversized records are delivered once
// the topic's max.message.bytes matches the client's request size.
func TestRaisingMaxMessageBytesAcceptsLargeRecords(t *testing.T) {
	t.Parallel()
	set, err := models.Simulate(t.Context(), loadCase(t, "records-above-the-brokers-limit", "topics.t.config.max.message.bytes=4000000"), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	generated, delivered := metricValues(t, set, "records.generated"), metricValues(t, set, "records.delivered")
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
	effort.SkipIfShort(t)
	t.Parallel()
	set, err := models.Simulate(t.Context(), loadCase(t, "transaction-left-open", "replications=2"), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	waits, pending := metricValues(t, set, "lag.time"), metricValues(t, set, "records.in_flight_at_end{producer=other}")
	for i := range waits {
		// The crash is followed by 4 minutes of load and 1 minute of drain; a transaction lasts 100
		// ms.
		if waits[i] < 299 || waits[i] > 301 {
			t.Errorf("replication %d: the readers are %v s behind at the end, want 300", i+1, waits[i])
		}
		// The other producer writes 100 records/s for 4 minutes to 3 partitions, and the
		// transaction blocks at least one of them. A sixth of the records is safely below the
		// expected third.
		if pending[i] < 24000/6 {
			t.Errorf("replication %d: %v records of the other producer wait", i+1, pending[i])
		}
	}
}
