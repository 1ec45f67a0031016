package plan

import (
	"math"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestReplicationFactorMeetsDurabilityObjective assumes that a broker loses its data 0.11 times per
// year and re-replicates it within a day. A record retained for three days is then lost with
// probability 0.11 × 3/365 with one replica, and 2 × 0.11 × 0.11/365 × 3/365 with two.
func TestReplicationFactorMeetsDurabilityObjective(t *testing.T) {
	t.Parallel()
	nines := func(n float64) []scenario.Objective {
		return []scenario.Objective{{Metric: "durability.acked.nines", Op: scenario.OpGreaterEqual, Value: n}}
	}
	for _, c := range []struct {
		toleratedFailure ClusterState
		objectives       []scenario.Objective
		want             float64
		reason           string
	}{
		{ZoneLost, nil, 3, "with a zone down"},
		{ZoneLost, nines(4), 3, "with a zone down"},
		{Healthy, nil, 3, "the usual choice"},
		{Healthy, nines(3), 1, "factor 1, which gives 3.0 nines"},
		{Healthy, nines(5), 2, "1 would give 3.0"},
		{Healthy, []scenario.Objective{{Metric: "durability.acked", Op: scenario.OpGreater, Value: 0.99999}}, 2, "factor 2"},
		{BrokerLost, nines(12), 4, "3 would give"},
	} {
		d := typicalDemand()
		d.ToleratedFailure = c.toleratedFailure
		if reason := d.ChooseReplicationFactor(c.objectives); d.ReplicationFactor != c.want || !strings.Contains(reason, c.reason) {
			t.Errorf("%v, %v: %g copies (%s), want %g", c.toleratedFailure, c.objectives, d.ReplicationFactor, reason, c.want)
		}
	}
	d := typicalDemand()
	d.ReplicationFactor = 2
	lost := scenario.DataLossesPerYear(scenario.AWSNVMe)
	if got, want := d.durabilityNines(), -math.Log10(2*lost*lost/365*3/365); !(math.Abs(got-want) <= 1e-9) {
		t.Errorf("two copies keep %g nines, want %g", got, want)
	}
}
