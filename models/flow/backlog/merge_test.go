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

// Each round of a rebalance loop puts one redelivered record in front, and adds two new ones after a short gap.
func TestMergeOldKeepsBacklogOfRebalanceLoopShort(t *testing.T) {
	const rounds, round, gap = 5000, 2 * time.Second, 100 * time.Millisecond
	ranges := make([]Range, 2*rounds)
	for i := range rounds {
		from := sim.Time(time.Duration(i) * round)
		ranges[rounds-1-i] = Range{Count: 1, From: from, To: from.Add(round), Redelivered: true}
		ranges[rounds+i] = Range{Count: 2, From: from.Add(gap), To: from.Add(round)}
	}
	now := sim.Time(rounds * round)

	var q Queue
	q.SetRanges(MergeOld(ranges, now))

	if q.Count() != 3*rounds || len(q.Ranges()) > maxUnmergedRanges {
		t.Errorf("got %g records in %d ranges, want %d in at most %d",
			q.Count(), len(q.Ranges()), 3*rounds, maxUnmergedRanges)
	}
	if want := (Range{Count: rounds, To: now, Redelivered: true}); q.Ranges()[0] != want {
		t.Errorf("the first range is %+v, want %+v", q.Ranges()[0], want)
	}
}
