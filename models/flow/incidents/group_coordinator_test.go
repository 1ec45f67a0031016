package incidents

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/sim"
)

func TestGroupHasNoCoordinatorUntilAnElection(t *testing.T) {
	t.Parallel()
	const group = "[{group: g, topics: [t], members: 1, processing: 1 ms}]"
	healthy := newStage(t, "consumers", group)
	replicas := healthy.OffsetsReplicasOf(&healthy.Spec.Groups[0])
	crash := fmt.Sprintf("{at: 2 min, kind: broker_crash, target: broker %d, duration: 5 min}", replicas[0])
	cut := fmt.Sprintf("{at: 1 min, kind: partition, between: [[broker %d], [broker %d, broker %d]], duration: 1 min},",
		replicas[0], replicas[1], replicas[2])
	const noQuorum = `{at: 1 min, kind: controller_crash, target: controller 101},
		{at: 1 min, kind: controller_crash, target: controller 102},`

	for before, want := range map[string]time.Duration{
		"":       9 * time.Second,
		cut:      5 * time.Minute,
		noQuorum: sim.Never.Sub(sim.Time(2 * time.Minute)), // The restarted broker cannot register.
	} {
		st := newStage(t, "consumers", group, "faults", "["+before+crash+"]")
		got := st.PeriodsWithoutCoordinator(&st.Spec.Groups[0])
		const logRecovery = 5 * time.Second // at most, for 4 MB
		if len(got) != 1 || !flowtest.IsNear(got[0].Length(), want, logRecovery) {
			t.Errorf("after %q, the periods are %v, want one of %v", before, got, want)
		}
	}
}
