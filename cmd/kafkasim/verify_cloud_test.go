package main

import (
	"testing"

	"github.com/kafkasim/kafkasim/models"
)

// TestCloudFeaturesAgreeWithSavedMeasurements checks the median of 40 simulated runs against that of
// three runs on real Kafka. The tolerance of 25 % is over two standard errors for the noisiest metric,
// the latency with large buffers. Without its feature, each metric is off by at least a factor of 2.
func TestCloudFeaturesAgreeWithSavedMeasurements(t *testing.T) {
	t.Parallel()
	const saved = "../../reports/studies/accuracy/2026-12-29-cloud"
	for name, metrics := range map[string][]string{
		"cloud-follower-fetching": {
			"value network.cross_zone{traffic=consumers}", "p50 delivery.latency{group=nearby}",
		},
		"cloud-link-large-buffers": {"p50 delivery.latency"},
		"cloud-compaction":         {"value records.superseded", "value compaction.size"},
		"cloud-tiered-storage":     {"value tiered.local.size", "value tiered.read"},
	} {
		got := executeCommand(models.Simulate, "verify", name, "--measured", saved, "--hardware", saved+"/profile.yaml",
			"--runs", "40", "--json", "-")
		ratios := map[string]float64{}
		for _, row := range parseVerification(t, got.stdout).Scenarios[0].Rows {
			ratios[row.Statistic+" "+row.Metric] = float64(row.PredictedMedian / row.MeasuredMedian)
			// The interval covers a paused franz-go consumer only if its commit timer keeps its phase.
			if name == "cloud-tiered-storage" && row.Metric == "lag.committed" && row.ValuesInsideInterval == 0 {
				t.Errorf("%s: %s of lag.committed: %s", name, row.Statistic, row.Explanation)
			}
		}
		for _, metric := range metrics {
			if ratio := ratios[metric]; !(ratio > 0.75 && ratio < 1.25) {
				t.Errorf("%s: %s is predicted at %.2f times the measurement", name, metric, ratio)
			}
		}
	}
}
