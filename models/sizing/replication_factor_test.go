package sizing

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestReplicationFactorMeetsDurabilityObjective assumes that a broker loses its data 0.11 times per
// year and re-replicates it within a day. A record retained for three days is then lost with
// probability 0.11 × 3/365 with one replica, and 2 × 0.11 × 0.11/365 × 3/365 with two.
func TestReplicationFactorMeetsDurabilityObjective(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	nines := func(n float64) []scenario.Objective {
		return []scenario.Objective{{Metric: "durability.acked.nines", Op: scenario.OpGreaterEqual, Value: n}}
	}
	for _, c := range []struct {
		name             string
		toleratedFailure ClusterState
		objectives       []scenario.Objective
		want             float64
	}{
		{"zone loss", ZoneLost, nil, 3},
		{"zone loss, 4 nines", ZoneLost, nines(4), 3},
		{"no objective", Healthy, nil, 3},
		{"3 nines", Healthy, nines(3), 1},
		{"5 nines", Healthy, nines(5), 2},
		{
			"99.999 %",
			Healthy,
			[]scenario.Objective{{Metric: "durability.acked", Op: scenario.OpGreater, Value: 0.99999}},
			2,
		},
		{"broker loss, 12 nines", BrokerLost, nines(12), 4},
	} {
		d := typicalDemand()
		d.ToleratedFailure = c.toleratedFailure
		messages.Check(t, c.name, d.ChooseReplicationFactor(c.objectives))
		if d.ReplicationFactor != c.want {
			t.Errorf("%s: %g replicas, want %g", c.name, d.ReplicationFactor, c.want)
		}
	}
	d := typicalDemand()
	d.ReplicationFactor = 2
	lost := scenario.DataLossesPerYear(scenario.AWSNVMe)
	if got, want := d.durabilityNines(), -math.Log10(2*lost*lost/365*3/365); !(math.Abs(got-want) <= 1e-9) {
		t.Errorf("two copies keep %g nines, want %g", got, want)
	}
}
