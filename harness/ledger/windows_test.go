package ledger_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
)

// TestWindowResultsAreScoredAgainstGeneratedRecords gives each of six sessions a different outcome.
func TestWindowResultsAreScoredAgainstGeneratedRecords(t *testing.T) {
	t.Parallel()
	s := newRunFromYAML(t, strings.NewReplacer(
		"ACKS", "all", "FAULTS", "[]", "record_size: 100 B", "record_size: 100 B, sessions: {length: 5 s, every: 1 s}",
		"members: 2", "members: 2, windows: {session: 3 s}",
	).Replace(basicScenario))
	const correct, countedTwice, partlyLate, neverWritten, partlyInFlight, split = 0, 1, 2, 3, 4, 5
	sessions := []int32{
		correct, correct, countedTwice, partlyLate, partlyLate, partlyInFlight, split, split, neverWritten,
		partlyInFlight,
	}
	s.observations.RecordSessionIDs = [][][]int32{{sessions}}
	producer := s.addProducer(0)
	var ids []journal.RecordID
	for i := range sessions { // Record i has the timestamp i × 100 ms, without the microsecond.
		ids = append(ids, producer.send(millis(100*i)+time.Microsecond))
	}
	written := ids[:8]
	for i, id := range written {
		producer.ackSend(time.Second, id, 0, int64(i))
	}
	producer.failSend(time.Second, ids[8], 0, journal.CodeTimedOut)
	producer.shutDown()
	s.setFinalLog(0, written...)

	consumer := s.addConsumer(1, 0)
	consumer.consume(2*time.Second, 0, 0, len(written), written...)
	for _, update := range []struct{ session, startMillis, endMillis, count int }{
		{correct, 0, 0, 1},
		{correct, 0, 0, 0},
		{correct, 0, 100, 2},
		{countedTwice, 200, 200, 1},
		{countedTwice, 200, 200, 2},
		{partlyLate, 300, 300, 1},
		{partlyInFlight, 500, 500, 1},
		{split, 600, 600, 1},
		{split, 700, 700, 1},
	} {
		consumer.addEntry(3*time.Second, journal.Entry{
			Kind:                 journal.WindowUpdated,
			Offset:               int64(update.session),
			Count:                int32(update.count),
			ScheduledAtUnixNanos: int64(millis(update.startMillis)),
			RecordID:             journal.RecordID{SequenceNumber: uint64(millis(update.endMillis))},
		})
	}
	consumer.addEntry(3*time.Second, journal.Entry{Kind: journal.RecordDroppedAsLate, RecordID: ids[4]})
	consumer.shutDown()
	s.analyzeWithIdleClients().checkMetricValues(map[string]float64{
		"windows.total": 6, "windows.wrong": 4, "windows.missing": 1, "records.late": 1,
	})
}
