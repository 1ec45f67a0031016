package models_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models"
)

// TestBatchModelConsumesNothingWithoutOffsetsTopic uses fewer brokers than
// offsets.topic.replication.factor. No group starts, so every record is acknowledged but none is
// consumed (measured with one and with two brokers). A warning names the setting to change, and
// with that change all records are consumed.
func TestBatchModelConsumesNothingWithoutOffsetsTopic(t *testing.T) {
	t.Parallel()
	const setting = "offsets.topic.replication.factor"
	for _, client := range []string{"java", "franz-go"} {
		for _, factor := range []string{"", "2"} {
			overrides := []string{"consumers.r.client=" + client}
			if factor != "" {
				overrides = append(overrides, "cluster.config."+setting+"="+factor)
			}
			set, err := models.Simulate(t.Context(),
				loadTestdataScenario(t, "two-brokers-default-settings", overrides...), models.Options{})
			if err != nil {
				t.Fatal(err)
			}
			acked := metricValuesPerRun(t, set, "records.acked")
			delivered := metricValuesPerRun(t, set, "records.delivered")
			for i, n := range metricValuesPerRun(t, set, "records.generated") {
				wantDelivered := 0.0
				if factor != "" {
					wantDelivered = n
				}
				if n == 0 || acked[i] != n || delivered[i] != wantDelivered {
					t.Errorf("%v: of %v records %v were acknowledged and %v read, want %v read",
						overrides, n, acked[i], delivered[i], wantDelivered)
				}
			}
			warned := len(set.Warnings) > 0 && strings.Contains(set.Warnings[0].Text, setting+": 2")
			if warned == (factor != "") {
				t.Errorf("%v: warnings %q", overrides, set.Warnings)
			}
		}
	}
}

// TestFlowModelConsumesNothingWithoutOffsetsTopic uses too few brokers to create the offsets topic.
// It checks that nothing is consumed, even after the consumers restart.
func TestFlowModelConsumesNothingWithoutOffsetsTopic(t *testing.T) {
	t.Parallel()
	set, err := models.Simulate(t.Context(), loadTestdataScenario(t, "two-brokers-default-settings", "duration=3 h",
		"faults=[{at: 1 h, kind: consumer_stop, target: members of r, duration: 1 h}]"), models.Options{Plane: "flow"})
	if err != nil {
		t.Fatal(err)
	}
	waiting := metricValuesPerRun(t, set, "records.in_flight_at_end")
	members := metricValuesPerRun(t, set, "consumers.time")
	for i, n := range metricValuesPerRun(t, set, "records.generated") {
		if n == 0 || waiting[i] != n || !(members[i] <= 2.1*3600) {
			t.Errorf("of %v records %v were not read, by members that ran for %v s", n, waiting[i], members[i])
		}
	}
}

// TestYearlyModelRejectsTooFewBrokersForOffsetsTopic checks that the scenario is rejected, because
// incident impact is measured against a baseline in which nothing would be consumed.
func TestYearlyModelRejectsTooFewBrokersForOffsetsTopic(t *testing.T) {
	t.Parallel()
	const setting = "offsets.topic.replication.factor"
	if _, err := models.ChooseModel(loadTestdataScenario(t, "two-brokers-default-settings"), "years"); err == nil ||
		!strings.Contains(err.Error(), setting+": 2") {
		t.Errorf("years of a group that never starts: %v", err)
	}
	if _, err := models.ChooseModel(loadTestdataScenario(t, "two-brokers-default-settings",
		"cluster.config."+setting+"=2"), "years"); err != nil {
		t.Error(err)
	}
}
