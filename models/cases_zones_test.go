package models_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
)

// TestALostZoneLeavesAQuorum: in whichever order the file lists its brokers, two of three
// controllers are left, and writes stand still until the lost brokers are fenced and no longer.
// That takes 7 s at least, and 13.5 s where the active controller is lost with them (kafka.md
// A.8); then a request may still have its whole request.timeout.ms of 5 s before it, and its
// client a second to find the new leader. Without a quorum it would be the 40 s of the loss.
func TestALostZoneLeavesAQuorum(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, name := range []string{"zones-listed-by-zone", "zones-listed-in-turn"} {
		set, err := models.Simulate(t.Context(), caseOf(t, name, "replications=6"), models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		for i, stall := range valuesOf(t, set, "produce.stall") {
			if stall < 7 || stall > 13.5+5+1 {
				t.Errorf("%s, replication %d: writes stood still for %.1f s, want 7 to 19.5 s", name, i+1, stall)
			}
		}
		if len(set.Warnings) > 0 {
			t.Errorf("%s: %s", name, set.Warnings)
		}
	}
}

// TestALostQuorumStopsAllWrites: the broker that is left leads half of the partitions, and acks=all
// waits there for the other one, which nobody takes out of the ISR. So what has come 2 minutes before
// the zone is back expires, also what went to these partitions as the others had no leader.
func TestALostQuorumStopsAllWrites(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, plane := range []string{"batch", "flow"} {
		set, err := models.Simulate(t.Context(), caseOf(t, "quorum-lost-with-a-zone"), models.Options{Plane: plane})
		if err != nil {
			t.Fatal(err)
		}
		const want = 50 * (6 - 2) * 60
		for i, expired := range valuesOf(t, set, "records.lost.expired") {
			if expired < 0.9*want || expired > 1.1*want { // the brokers take up to 20 s to be back
				t.Errorf("%s, replication %d: %v records expired, want %v", plane, i+1, expired, want)
			}
		}
	}
}

// TestAZoneLostSoonLosesWhatWasWritten: all copies are lost with what the last half minute has brought, and the scenario
// has run for ten seconds: 200 records in each of them, within a tenth for those that come at random.
func TestAZoneLostSoonLosesWhatWasWritten(t *testing.T) {
	t.Parallel()
	for _, plane := range []string{"batch", "flow"} {
		for i, lost := range valuesOf(t, simulateOn(t, caseOf(t, "zone-lost-soon"), plane, nil), "records.lost.acked") {
			if lost < 1800 || lost > 2200 {
				t.Errorf("%s, run %d: %v records are lost, want about 2000", plane, i+1, lost)
			}
		}
	}
}
