package batch

import (
	"maps"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

func TestEvenTimesAreCountedByBin(t *testing.T) {
	times := evenTimes{first: 5, last: 95, count: 31} // 5, 8, 11 and so on
	got := maps.Collect(times.countByBin(func(at sim.Time) int { return int(at / 40) }))
	if want := map[int]int32{0: 12, 1: 13, 2: 6}; !maps.Equal(got, want) {
		t.Errorf("the bins hold %v; want %v", got, want)
	}
	if before, after := times.countBefore(41), times.countBefore(42); before != 12 || after != 13 {
		t.Errorf("%d times are before 41 and %d before 42; want 12 and 13", before, after)
	}
}

// Over many ranges, each record must have a mean weight of 1, or the tails of the latencies would be biased.
func TestRangeSampleGivesEveryRecordTheSameWeight(t *testing.T) {
	const ranges, from, count = 10_000, 3, 50
	var weights [count]float64
	for i := range time.Duration(ranges) {
		sample := sampleOf(from, count, time.Millisecond+i, 0)
		total := int32(0)
		for j := range sample.size {
			k, weight := sample.point(j)
			weights[k] += float64(weight) / ranges
			total += weight
		}
		if total != count-from || sample.size > minStrataPerRange+2 {
			t.Fatalf("%d records have the weight %d", sample.size, total)
		}
	}
	for _, weight := range weights[from:] {
		assertBetween(t, "the mean weight", weight, 0.98, 1.02) // a few of the 435 times that each is selected
	}
}

// Ten records of 1 ms each are being processed, and the fourth has begun after 3.5 ms.
func TestSplitPollIsolatesTheRecordInProgress(t *testing.T) {
	c := cluster{
		env:     &env{preparedScenario: &preparedScenario{}},
		records: []recordRange{{evenTimes: evenTimes{0, 90, 10}, nextInBatch: -1}},
	}
	m := memberState{polledRecords: []polledRecord{{count: 10, offset: 100, baseProcessingTime: 10 * time.Millisecond}}}
	threadFreeTimes{0}.assignRecordsToThreads(m.polledRecords, &m.downstreamDependency, 0)
	if used := m.polledRecords[0].computeTimeUntil(3500 * time.Microsecond); used != 3500*time.Microsecond {
		t.Errorf("the records have used %v", used)
	}
	c.splitPollAt(&m, 3500*time.Microsecond)
	if len(m.polledRecords) != 3 {
		t.Fatalf("the poll has the entries %+v", m.polledRecords)
	}
	done := int32(0)
	for k, count := range []int32{3, 1, 6} {
		r := m.polledRecords[k]
		if r.count != count || c.records[r.record].count != count || int32(r.offset) != 100+done ||
			r.createdAt != sim.Time(10*done) ||
			r.startDelay != time.Duration(done)*time.Millisecond ||
			r.finishDelay != time.Duration(done+count)*time.Millisecond {
			t.Errorf("entry %d is %+v", k, r)
		}
		done += count
	}
}
