package impact

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestReadersOfALostRackGoOnBeforeItReturns: clients that try to reach a machine which is
// gone take over a minute, and not until it is back an hour later.
func TestReadersOfALostRackGoOnBeforeItReturns(t *testing.T) {
	if testing.Short() {
		t.Skip("it buys an hour of three brokers, a dozen times")
	}
	t.Parallel()
	m := NewMarket(parsed(t, quietDay), Options{Incidents: 12, Workers: 2})
	lost := crash(0, 10, time.Hour)
	lost.Brokers = 3
	lost.Faults = nil
	for node := 1; node <= 3; node++ {
		lost.Faults = append(lost.Faults, scenario.Fault{
			At: 12 * time.Hour, Kind: scenario.MachineLoss, Duration: time.Hour, Target: scenario.Target{Kind: scenario.TargetBroker, Node: node},
		})
	}
	for i := range m.Incidents() {
		outcomes, err := m.Outcomes(t.Context(), lost, i)
		if err != nil {
			t.Fatal(err)
		}
		for _, o := range outcomes {
			for _, read := range o.Reads[0].Readers {
				within(t, "time until readers go on", read.To, 0, 3*time.Minute)
			}
		}
	}
}
