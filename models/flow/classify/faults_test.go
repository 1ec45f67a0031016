package classify

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestFaultsAreClassifiedByTheirEffect(t *testing.T) {
	t.Parallel()
	type class struct{ stopsBrokers, isPartition, isDegradation bool }
	members := scenario.Target{Kind: scenario.TargetGroupMember}
	for _, c := range []struct {
		name  string
		fault scenario.Fault
		want  class
	}{
		{"some packets are lost", scenario.Fault{Kind: scenario.NetworkLoss, Loss: 0.99}, class{isDegradation: true}},
		{"all packets are lost", scenario.Fault{Kind: scenario.NetworkLoss, Loss: 1}, class{isPartition: true}},
		{"brokers restart", scenario.Fault{Kind: scenario.RollingRestart}, class{stopsBrokers: true}},
		{"consumers restart", scenario.Fault{Kind: scenario.RollingRestart, Target: members}, class{}},
	} {
		if got := (class{StopsBrokers(&c.fault), IsPartitionFault(&c.fault), IsDegradation(&c.fault)}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
