package models_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models"
)

// TestProduceStallWithUnresponsiveLeader checks that, after a 35 s network partition, writes resume
// with the next SYN of a new connection. This was measured with franz-go, and follows from the
// source of the Java client. A leader that is paused for 65 s stalls a Java client for its 30 s
// request timeout, and no longer.
func TestProduceStallWithUnresponsiveLeader(t *testing.T) {
	for _, c := range []struct {
		name      string
		low, high float64
	}{
		{"leader-cut-from-clients-35s", 35.1, 35.4},
		{"leader-frozen-65s-java", 30, 30.2},
	} {
		set, err := models.Simulate(t.Context(), loadTestdataScenario(t, c.name), models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		stalls := metricValuesPerRun(t, set, "produce.stall")
		if shortest, longest := slices.Min(stalls), slices.Max(stalls); !(shortest >= c.low) || !(longest <= c.high) {
			t.Errorf("%s: stalls of %.2f to %.2f s, want %g to %g", c.name, shortest, longest, c.low, c.high)
		}
	}
}

// TestConsumerLagWithUnresponsiveLeader checks that both models report the 30 s of lag that has
// built up when the clients' requests time out. The consumers then clear the backlog within 1.5 s,
// so the flow model would miss the peak unless it measures lag at that moment.
func TestConsumerLagWithUnresponsiveLeader(t *testing.T) {
	for _, model := range []string{"batch", "flow"} {
		set, err := models.Simulate(t.Context(),
			loadTestdataScenario(t, "leader-frozen-65s-java", "consumers.r.processing.time=1 ms", "replications=6"),
			models.Options{Plane: model})
		if err != nil {
			t.Fatal(err)
		}
		for i, lag := range metricValuesPerRun(t, set, "lag.time") {
			if !(lag >= 27 && lag <= 31) {
				t.Errorf("%s, replication %d: readers were up to %.1f s behind, want 30", model, i+1, lag)
			}
		}
	}
}
