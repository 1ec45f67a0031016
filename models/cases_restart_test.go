package models_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models"
)

// TestGracefulRestartWhileOtherBrokersAreDown restarts the last of three brokers within 5 s. Its
// registration is rejected until its previous session expires, and it then becomes leader in a
// clean election. In three runs on Kafka 4.3.1 with franz-go, writes stalled for 13.8 to 15.7 s.
// The broker retries every 2 s and the client backs off for up to 5 s, so single runs vary by that
// much. Only tens of milliseconds of traffic are lost, at the shutdowns themselves (kafka.md J.2).
func TestGracefulRestartWhileOtherBrokersAreDown(t *testing.T) {
	t.Parallel()
	set, err := models.Simulate(t.Context(), loadTestdataScenario(t, "orderly-restart-while-others-away",
		"producers.app.client=franz-go", "producers.app.keys={count: 1000}"), models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	stalls := metricValuesPerRun(t, set, "produce.stall")
	unclean := metricValuesPerRun(t, set, "elections.unclean")
	lost := metricValuesPerRun(t, set, "records.lost.acked")
	sum := 0.0
	for i := range stalls {
		sum += stalls[i]
		if unclean[i] != 0 ||
			!(lost[i] <= 12) { // Allow the loss of 12 records, which is 0.2 s of traffic at 60 records/s.
			t.Errorf("replication %d: %v unclean elections and %v records lost", i+1, unclean[i], lost[i])
		}
	}
	mean := sum / float64(len(stalls))
	if !(mean >= 12.5 && mean <= 16.5) || !(slices.Min(stalls) >= 9) || !(slices.Max(stalls) <= 18) {
		t.Errorf("writes stand still for %.4g s in the mean, and from %v to %v s",
			mean, slices.Min(stalls), slices.Max(stalls))
	}
}
