package models_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
)

// TestRecordsAboveTheBrokersLimit: none of the records is acknowledged (measured: 0 of
// 20); their producer gives up each of them, and the readers get none.
func TestRecordsAboveTheBrokersLimit(t *testing.T) {
	t.Parallel()
	set, err := models.Simulate(t.Context(), caseOf(t, "records-above-the-brokers-limit"), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	generated := valuesOf(t, set, "records.generated")
	acked, delivered, expired := valuesOf(t, set, "records.acked"), valuesOf(t, set, "records.delivered"), valuesOf(t, set, "records.lost.expired")
	for i, n := range generated {
		if n == 0 || acked[i] != 0 || delivered[i] != 0 || expired[i] != n {
			t.Errorf("replication %d: of %v records %v were acknowledged, %v delivered, %v given up; want all given up", i+1, n, acked[i], delivered[i], expired[i])
		}
	}
}

// TestATopicTakesWhatItIsSetTo: with max.message.bytes as large as the client's requests
// the same records arrive.
func TestATopicTakesWhatItIsSetTo(t *testing.T) {
	t.Parallel()
	set, err := models.Simulate(t.Context(), caseOf(t, "records-above-the-brokers-limit", "topics.t.config.max.message.bytes=4000000"), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	generated, delivered := valuesOf(t, set, "records.generated"), valuesOf(t, set, "records.delivered")
	for i, n := range generated {
		if n == 0 || delivered[i] != n {
			t.Errorf("replication %d: %v of %v records were delivered", i+1, delivered[i], n)
		}
	}
}

// TestTransactionLeftOpen: its producer dies after a minute, and transaction.timeout.ms is
// longer than the run: the oldest record that a reader of what is committed waits for is
// as old at the end as the crash, whoever wrote it.
func TestTransactionLeftOpen(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	set, err := models.Simulate(t.Context(), caseOf(t, "transaction-left-open", "replications=2"), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	waits, left := valuesOf(t, set, "lag.time"), valuesOf(t, set, "records.in_flight_at_end{producer=other}")
	for i := range waits {
		// 4 minutes of load and 1 of drain follow the crash; a transaction lasts 100 ms.
		if waits[i] < 299 || waits[i] > 301 {
			t.Errorf("replication %d: the readers are %v s behind at the end, want 300", i+1, waits[i])
		}
		// 100 records/s for 4 minutes into 3 partitions, of which the transaction had
		// touched one or more; a sixth is far below a third.
		if left[i] < 24000/6 {
			t.Errorf("replication %d: %v records of the other producer wait", i+1, left[i])
		}
	}
}
