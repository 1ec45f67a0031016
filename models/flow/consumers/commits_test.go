package consumers

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/sim"
)

func TestTotalCommittedLagMatchesPerPartitionSum(t *testing.T) {
	t.Parallel()
	const keys = "{count: 1000, skew: 0.9}" // skewed keys give the partitions different rates
	for _, keyed := range []string{"none", keys} {
		g := parseAndSimulateGroup(t, flowtest.OneHourScenario, "producers.p.keys", keyed, "consumers.g.autoscaler",
			"{kind: keda, min: 4, max: 4}")
		for _, at := range []time.Duration{
			0, 1200 * time.Millisecond, 4 * time.Second, 5 * time.Second, 11 * time.Minute,
		} {
			g.now = sim.Time(30*time.Minute + at)
			lag := func(all []autoscale.PartitionOffsets) (sum int64) {
				for _, p := range all {
					sum += p.LogEnd - p.Committed
				}
				return sum
			}
			g.autoscaler.observeTotalOffsets(g)
			all := g.autoscaler.observedState.Partitions
			total := lag(all)
			g.autoscaler.observeOffsets(g)
			// The offsets of the 12 partitions are rounded separately, so the totals may differ by
			// 12.
			if perPartition := lag(g.autoscaler.observedState.Partitions); total < perPartition-12 ||
				total > perPartition+12 || perPartition < 100 {
				t.Errorf("keys %s, %v: %d records have no commit, %d by partition", keyed, at, total, perPartition)
			}
			if n := all[0].MergedPartitionCount + 1; len(all) != 1 || n != 12 {
				t.Errorf("it stands for %d partitions", n)
			}
		}
	}
}
