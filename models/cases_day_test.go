package models_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/models/result"
)

// TestCommittedLagInADay: it is a time line of the whole group, whether its partitions have one each
// or are too many for that.
func TestCommittedLagInADay(t *testing.T) {
	t.Parallel()
	for _, partitions := range []string{"4", "100"} {
		set := simulateOn(t, caseOf(t, "consumers-away-for-20min", "topics.events.partitions="+partitions), "flow", nil)
		var sum []float64
		for _, s := range set.Series {
			if strings.HasPrefix(s.Name, "lag.committed{group=readers,topic=events") {
				sum = append(sum, make([]float64, len(s.Mean)-len(sum))...)
				for i, v := range s.Mean {
					sum[i] += v
				}
			}
		}
		// In 5 s, the time between two commits, 1,000 records come.
		if most, usual := slices.Max(sum), sum[len(sum)/10]; most < 234_000 || most > 242_000 || usual <= 0 || usual > 1000 {
			t.Errorf("%s partitions: %.0f records are not committed at most, want 240,000; %.0f while all is well", partitions, most, usual)
		}
	}
}

// TestLargeRecordsInADay: what a day takes for a quiet time has no more bytes than its machines carry.
func TestLargeRecordsInADay(t *testing.T) {
	t.Parallel()
	median := func(plane, rate string) float64 {
		set := simulateOn(t, caseOf(t, "videos-of-2-mib", "producers.app.rate="+rate), plane, nil)
		latency, _ := set.Metric("produce.latency")
		return latency.Quantiles[0].Value
	}
	want := median("batch", "1/s")
	for _, rate := range []string{"1/s", "1/min"} {
		if got := median("flow", rate); got < 0.9*want || got > 1.1*want {
			t.Errorf("%s: half of the records are acknowledged within %g s, want %g", rate, got, want)
		}
	}
}

// TestOverloadedDisksInADay: a day has no data for objectives that fail batch by batch.
func TestOverloadedDisksInADay(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	spec := caseOf(t, "disks-write-half")
	for _, o := range objectives.Judge(simulateOn(t, spec, "flow", nil), spec) {
		if o.Verdict != result.NoData {
			t.Errorf("%s: %v, want no data: %s", o.Expression, o.Verdict, o.Words)
		}
	}
	set := simulateOn(t, caseOf(t, "disks-write-half", "duration=2 min", "replications=1"), "batch", nil)
	if lost := valuesOf(t, set, "records.lost.buffer")[0]; lost < 20_000 { // of 120,000
		t.Errorf("batch by batch %.0f records find no room, want a quarter", lost)
	}
}

// TestLeadersReturnLate: in days as in seconds. Were they back at once no broker would lead more than its own ten
// partitions and a part of those of the one that is away.
func TestLeadersReturnLate(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, plane := range []string{"batch", "flow"} {
		set := simulateOn(t, caseOf(t, "brokers-restart-in-turn"), plane, nil)
		most := 0.0
		for _, s := range set.Series {
			if strings.HasPrefix(s.Name, "leaders{") {
				most = max(most, slices.Max(s.Max))
			}
		}
		if most < 17 || most > 28 {
			t.Errorf("%s: a broker leads %.0f of 60 partitions at most, want some 20", plane, most)
		}
	}
}
