package backlog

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
	var q Queue
	q.Add(Range{Count: 10, From: at(0), To: at(time.Second)})
	for range 3 {
		q.Take(10*(1-1e-9)/3, nil)
	}
	if !(q.recordCount > 0 && q.recordCount <= Epsilon) {
		t.Fatalf("%g records are left, and a rest was to be", q.recordCount)
	}
	if got := q.OldestTimestamp(at(time.Hour)); got != at(time.Hour) {
		t.Errorf("the oldest record that waits is of %s, and none does", got)
	}
	q.Add(Range{Count: 1, From: at(time.Minute), To: at(2 * time.Minute)})
	if got := q.OldestTimestamp(at(time.Hour)); got != at(time.Minute) {
		t.Errorf("the oldest record that waits is of %s, want %s", got, at(time.Minute))
	}
}

// TestFetchReturnsOldestRecordsOfEachPartition checks that a fetch takes the oldest records of each
// partition up to the limit, even if they span several ranges.
func TestFetchReturnsOldestRecordsOfEachPartition(t *testing.T) {
	at := func(s int) sim.Time { return sim.Time(0).Add(time.Duration(s) * time.Second) }
	var q, response Queue
	for _, l := range []Range{
		{Count: 6, From: at(0), To: at(6), Partition: 1},
		{Count: 20, From: at(0), To: at(20), Partition: 2},
		{Count: 8, From: at(6), To: at(10), Partition: 1},
		{Count: 8, From: at(20), To: at(21), Partition: 2},
	} {
		q.Append(l)
	}
	q.FetchInto(10, 2, &response, func(int32) bool { return true }, nil)
	want := []Range{
		{Count: 6, From: at(0), To: at(6), Partition: 1},
		{Count: 10, From: at(0), To: at(10), Partition: 2},
		{Count: 4, From: at(6), To: at(8), Partition: 1},
	}
	if !slices.Equal(response.ranges, want) {
		t.Errorf("the answer holds %+v, want %+v", response.ranges, want)
	}
	if q.recordCount != 22 || response.recordCount != 20 {
		t.Errorf("%g records wait and %g are fetched, want 22 and 20", q.recordCount, response.recordCount)
	}
}
