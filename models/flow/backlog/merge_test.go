package backlog

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

func TestMergeOldRangesKeepsRecordsAndTheirAge(t *testing.T) {
	const steps, step = 5000, 15 * time.Second
	var ranges []Range
	var arrived []float64 // records that have arrived by the end of each step
	total := 0.0
	for i := range steps {
		from := sim.Time(time.Duration(i) * step)
		count := float64(1000 + i + i%3*100)
		total += count
		ranges = append(ranges, Range{Count: count, From: from, To: from.Add(step)})
		arrived = append(arrived, total)
	}
	now := ranges[steps-1].To
	var q Queue
	q.SetRanges(MergeOld(ranges, now))
	if q.recordCount != total || len(q.ranges) > steps/25 {
		t.Fatalf("got %g records in %d ranges, want %g in at most %d", q.recordCount, len(q.ranges), total, steps/25)
	}
	for i, n := range arrived[:steps-1] {
		q.Take(n-(total-q.recordCount), nil)
		want := sim.Time(time.Duration(i+1) * step)
		if got := q.OldestTimestamp(now); got.Sub(want).Abs() > now.Sub(want)/AgeResolution {
			t.Fatalf("the record of %v now has the time %v", want.Sub(0), got.Sub(0))
		}
	}
}
