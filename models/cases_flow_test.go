package models_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
)

// TestFlowModelReportsCommittedLagSeries checks that the lag.committed time series add up to the
// lag of the whole group. It covers a topic with one series per partition, and one with too many
// partitions for separate series.
func TestFlowModelReportsCommittedLagSeries(t *testing.T) {
	t.Parallel()
	for _, partitions := range []string{"4", "100"} {
		set := simulateWithModel(t,
			loadTestdataScenario(t, "consumers-away-for-20min", "topics.events.partitions="+partitions), "flow", nil)
		var sum []float64
		for _, s := range set.Series {
			if strings.HasPrefix(s.Name, "lag.committed{group=readers,topic=events") {
				sum = append(sum, make([]float64, len(s.Mean)-len(sum))...)
				for i, v := range s.Mean {
					sum[i] += v
				}
			}
		}
		// Expect a peak of about 240,000 uncommitted records. Without the fault, expect at most the
		// 1,000 records that arrive in the 5 s between two commits.
		peak := slices.Max(sum)
		baseline := sum[len(sum)/10]
		if !(peak >= 234_000 && peak <= 242_000) || !(baseline > 0 && baseline <= 1000) {
			t.Errorf("%s partitions: %.0f records are not committed at most, want 240,000; %.0f while all is well",
				partitions, peak, baseline)
		}
	}
}

// TestFlowModelBaselineLatencyWithLargeRecords checks that the flow model's fault-free produce
// latency for 2 MiB records matches the batch model. It would be too high if the flow model
// simulated a byte rate that overloads the brokers.
func TestFlowModelBaselineLatencyWithLargeRecords(t *testing.T) {
	t.Parallel()
	median := func(model, rate string) float64 {
		set := simulateWithModel(t, loadTestdataScenario(t, "videos-of-2-mib", "producers.app.rate="+rate), model, nil)
		latency, _ := set.Metric("produce.latency")
		return latency.Quantiles[0].Value
	}
	want := median("batch", "1/s")
	for _, rate := range []string{"1/s", "1/min"} {
		if got := median("flow", rate); !(got >= 0.9*want && got <= 1.1*want) {
			t.Errorf("%s: half of the records are acknowledged within %g s, want %g", rate, got, want)
		}
	}
}

// TestOverloadedDisksFailTheObjectives uses disks too slow for the load, so that the batch model
// drops records. The flow model must then fail the objectives on latency and losses.
func TestOverloadedDisksFailTheObjectives(t *testing.T) {
	t.Parallel()
	spec := loadTestdataScenario(t, "disks-write-half")
	for _, o := range objectives.Evaluate(simulateWithModel(t, spec, "flow", nil), spec) {
		if o.Verdict != result.Fail {
			t.Errorf("%s: %v, want fail: %s", o.Expression, o.Verdict, o.Words)
		}
	}
	set := simulateWithModel(t, loadTestdataScenario(t, "disks-write-half", "duration=2 min", "replications=1"),
		"batch", nil)
	// Expect at least 20,000 of the 120,000 records to be dropped.
	if lost := metricValuesPerRun(t, set, "records.lost.buffer")[0]; !(lost >= 20_000) {
		t.Errorf("batch by batch %.0f records find no room, want a quarter", lost)
	}
}

// TestPreferredLeadersReturnWithDelay checks, in the batch and flow models, that leaderships pile
// up on some brokers during a rolling restart. If leaderships returned immediately, a broker would
// lead only its own ten partitions plus a share of the stopped broker's.
func TestPreferredLeadersReturnWithDelay(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		set := simulateWithModel(t, loadTestdataScenario(t, "brokers-restart-in-turn"), model, nil)
		peak := 0.0
		for _, s := range set.Series {
			if strings.HasPrefix(s.Name, "leaders{") {
				peak = max(peak, slices.Max(s.Max))
			}
		}
		if !(peak >= 17 && peak <= 28) {
			t.Errorf("%s: a broker leads %.0f of 60 partitions at most, want some 20", model, peak)
		}
	}
}
