package models_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models"
)

// TestControllerQuorumSurvivesZoneLoss checks that two of three controllers survive, in whichever
// order the brokers are listed, so writes stall only until the lost brokers are fenced. Fencing
// takes at least 7 s, and 13.5 s if the active controller is lost too (kafka.md A.8). A request may
// then need its full request.timeout.ms of 5 s, and the client a second to find the new leader.
// Without a quorum, the stall would last the whole 40 s outage.
func TestControllerQuorumSurvivesZoneLoss(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"zones-listed-by-zone", "zones-listed-in-turn"} {
		set, err := models.Simulate(t.Context(), loadTestdataScenario(t, name, "replications=6"), models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		for i, stall := range metricValuesPerRun(t, set, "produce.stall") {
			if !(stall >= 7 && stall <= 13.5+5+1) {
				t.Errorf("%s, replication %d: writes stood still for %.1f s, want 7 to 19.5 s", name, i+1, stall)
			}
		}
		if len(set.Warnings) > 0 {
			t.Errorf("%s: %s", name, set.Warnings)
		}
	}
}

// TestLostQuorumStopsAllWrites loses the controller quorum and all but one broker, which leads half
// of the partitions. With acks=all, writes to these partitions wait for the lost broker, because no
// controller can shrink the ISR. The other partitions have no leader. All records produced more
// than 2 minutes before the zone returns therefore expire.
func TestLostQuorumStopsAllWrites(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		set, err := models.Simulate(t.Context(), loadTestdataScenario(t, "quorum-lost-with-a-zone"),
			models.Options{Plane: model})
		if err != nil {
			t.Fatal(err)
		}
		const want = 50 * (6 - 2) * 60
		for i, expired := range metricValuesPerRun(t, set, "records.lost.expired") {
			// Allow 10 %, because the brokers take up to 20 s to restart.
			if !(expired >= 0.9*want && expired <= 1.1*want) {
				t.Errorf("%s, replication %d: %v records expired, want %v", model, i+1, expired, want)
			}
		}
	}
}

// TestEarlyZoneLossLosesAllWrittenRecords loses the machines of all replicas ten seconds into the
// scenario. The kernel takes about 30 s to flush records to disk, so everything written so far is
// lost: 200 records/s for 10 s, within 10 % for random arrivals.
func TestEarlyZoneLossLosesAllWrittenRecords(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		for i, lost := range metricValuesPerRun(t,
			simulateWithModel(t, loadTestdataScenario(t, "zone-lost-soon"), model, nil), "records.lost.acked") {
			if !(lost >= 1800 && lost <= 2200) {
				t.Errorf("%s, run %d: %v records are lost, want about 2000", model, i+1, lost)
			}
		}
	}
}
