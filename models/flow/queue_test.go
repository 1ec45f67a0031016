package flow

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// TestQueueIgnoresRoundingRemainder checks that the tiny remainder left by taking a backlog in
// fractions does not count as a waiting record.
func TestQueueIgnoresRoundingRemainder(t *testing.T) {
	at := func(d time.Duration) sim.Time { return sim.Time(0).Add(d) }
	var q recordQueue
	q.add(recordRange{count: 10, from: at(0), to: at(time.Second)})
	for range 3 {
		q.take(10*(1-1e-9)/3, nil)
	}
	if !(q.recordCount > 0 && q.recordCount <= recordCountEpsilon) {
		t.Fatalf("%g records are left, and a rest was to be", q.recordCount)
	}
	if got := q.oldestTimestamp(at(time.Hour)); got != at(time.Hour) {
		t.Errorf("the oldest record that waits is of %s, and none does", got)
	}
	q.add(recordRange{count: 1, from: at(time.Minute), to: at(2 * time.Minute)})
	if got := q.oldestTimestamp(at(time.Hour)); got != at(time.Minute) {
		t.Errorf("the oldest record that waits is of %s, want %s", got, at(time.Minute))
	}
}

// TestFetchReturnsOldestRecordsOfEachPartition checks that a fetch takes the oldest records of each
// partition up to the limit, even if they span several ranges.
func TestFetchReturnsOldestRecordsOfEachPartition(t *testing.T) {
	at := func(s int) sim.Time { return sim.Time(0).Add(time.Duration(s) * time.Second) }
	var q, response recordQueue
	for _, l := range []recordRange{
		{count: 6, from: at(0), to: at(6), partition: 1},
		{count: 20, from: at(0), to: at(20), partition: 2},
		{count: 8, from: at(6), to: at(10), partition: 1},
		{count: 8, from: at(20), to: at(21), partition: 2},
	} {
		q.append(l)
	}
	q.fetchInto(10, 2, &response, func(int32) bool { return true }, nil)
	want := []recordRange{
		{count: 6, from: at(0), to: at(6), partition: 1},
		{count: 10, from: at(0), to: at(10), partition: 2},
		{count: 4, from: at(6), to: at(8), partition: 1},
	}
	if !slices.Equal(response.ranges, want) {
		t.Errorf("the answer holds %+v, want %+v", response.ranges, want)
	}
	if q.recordCount != 22 || response.recordCount != 20 {
		t.Errorf("%g records wait and %g are fetched, want 22 and 20", q.recordCount, response.recordCount)
	}
}
