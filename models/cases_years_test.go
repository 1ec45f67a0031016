package models_test

import (
	"math"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

// TestYearlyModelAcceptsExactlyOnceGroup uses one random fault instead of the default fleet, which takes ten times as
// long. The loss of all disks destroys the seven days of the output topic, which no group reads.
func TestYearlyModelAcceptsExactlyOnceGroup(t *testing.T) {
	t.Parallel()
	spec := loadTestdataScenario(t, "years-exactly-once",
		"year={faults: [{process: exponential, mtbf: 876000 h, each: cluster, kind: disk_loss, duration: 1 h}]}")
	set := simulateWithModel(t, spec.ExtendedToYears(1), "years", nil)
	if got, want := set.MeanOrZero("durability.acked.nines"), -math.Log10(0.01*7/365); !(math.Abs(got-want) <= 0.05) {
		t.Errorf("%.2f nines, want %.2f", got, want)
	}
	if !slices.Equal(set.Years.UncountedDuplicates, []string{"settle"}) {
		t.Errorf("duplicates are not counted for %v, want settle", set.Years.UncountedDuplicates)
	}
	for _, name := range []string{
		"records.duplicated.consumed", "records.duplicated.consumed{group=settle}", "records.duplicated.produced",
	} {
		if m, _ := set.Metric(name); !math.IsNaN(m.Mean) || set.FindOmission(name) == nil {
			t.Errorf("%s is %v, with the omission %v", name, m.Mean, set.FindOmission(name))
		}
	}
}

// TestYearlyRegionLossCountsUnmirroredRecords checks that each loss of the region loses the records of about one round
// trip of the mirror, 200/s × 0.4 s. The outbox keeps the records of the four hours without a cluster.
func TestYearlyRegionLossCountsUnmirroredRecords(t *testing.T) {
	t.Parallel()
	const lossesPerYear, roundTripRecords = 0.01, 80
	const standby = "producers.relay.standby={topic: payments, after: 30 s}"
	for _, overrides := range [][]string{nil, {standby}} {
		set := simulateWithModel(t, loadTestdataScenario(t, "years-region-loss", overrides...), "years", nil)
		lost := set.MeanOrZero("records.lost.acked") / lossesPerYear
		if !(lost >= 0.9*roundTripRecords && lost <= 1.1*roundTripRecords) {
			t.Errorf("%v: %v records are lost with the region, want about %v", overrides, lost, roundTripRecords)
		}
		if rejected := set.MeanOrZero(
			"records.lost.buffer",
		) + set.MeanOrZero(
			"records.lost.expired",
		); !(rejected <= 0) {
			t.Errorf("%v: the outbox loses %v records a year", overrides, rejected)
		}
		c := set.Years.Covered
		if len(c) != 1 || c[0].Failure != result.RegionLoss || !slices.Equal(c[0].Clusters, []string{"east"}) {
			t.Errorf("%v: covers %v", overrides, c)
		}
	}
}
