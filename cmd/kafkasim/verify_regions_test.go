package main

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
)

// TestRegionsAgreeWithSavedMeasurements checks that at least three of four runs on real Kafka are
// within the interval of 40 simulated runs. Without its rule, each metric has at most one.
func TestRegionsAgreeWithSavedMeasurements(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	const saved = "../../reports/studies/accuracy/2026-12-30-regions"
	for name, metrics := range map[string][]string{
		"regions-failover": {
			"mean delivery.latency{group=ledger}", // Records that are read again do not count.
			"mean lag.committed{group=ledger}",    // The standby has the synced offsets before the group arrives.
			"value records.truncated",             // Records that were mirrored do not count.
		},
		// TCP starts slowly after a timeout.
		"regions-link-cut": {"max delivery.latency"},
		// The first offset sync blocks the producer.
		"regions-mirror-killed": {"value produce.stall{cluster=west,topic=payments}"},
	} {
		got := executeCommand(models.Simulate, "verify", name, "--measured", saved, "--hardware", saved+"/profile.yaml",
			"--runs", "40", "--json", "-")
		var covered []string
		for _, row := range parseVerification(t, got.stdout).Scenarios[0].Rows {
			if row.ValuesInsideInterval >= 3 {
				covered = append(covered, row.Statistic+" "+row.Metric)
			}
		}
		for _, metric := range metrics {
			if !slices.Contains(covered, metric) {
				t.Errorf("%s: fewer than three measurements of %s are within its interval", name, metric)
			}
		}
	}
}
