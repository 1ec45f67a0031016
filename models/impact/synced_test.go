package impact

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestSyncedRecordsOutliveTheirMachines: a power cut that hits all copies takes what the kernel had
// not written yet, of 35 s at most, and not all that was kept for twelve hours.
func TestSyncedRecordsOutliveTheirMachines(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	const rate = 10
	m := NewMarket(parsed(t, quietDay), Options{Incidents: 4, Workers: 2})
	cut := Incident{Topic: 0, Brokers: 3, Rate: rate, Classes: []Class{"\x01\x02\x03"}, Kept: 12 * time.Hour}
	for node := 1; node <= 3; node++ {
		cut.Faults = append(cut.Faults, scenario.Fault{
			At: 12 * time.Hour, Kind: scenario.MachineLoss, Duration: time.Minute, Target: scenario.Target{Kind: scenario.TargetBroker, Node: node},
		})
	}
	for i := range m.Incidents() {
		outcomes, err := m.Outcomes(t.Context(), cut, i)
		if err != nil {
			t.Fatal(err)
		}
		if lost := outcomes[0].Truncated; lost < 20*rate || lost > 40*rate {
			t.Errorf("%.0f records truncated, want those of some 30 s: 300", lost)
		}
	}
}
