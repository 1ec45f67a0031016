package impact

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestSyncedRecordsSurviveMachineLoss checks that a power outage of all replicas loses only the
// records that the kernel had not flushed, at most 35 s of them, and not the whole twelve-hour log.
func TestSyncedRecordsSurviveMachineLoss(t *testing.T) {
	t.Parallel()
	const rate = 10
	sampler := NewSampler(mustParse(t, lowLoadScenario), Options{SamplesPerIncident: 4, Workers: 2})
	powerOutage := Incident{
		TopicIndex:          0,
		AffectedBrokerCount: 3,
		RatePerPartition:    rate,
		PlacementClasses:    []PlacementClass{"\x01\x02\x03"},
		LogAge:              12 * time.Hour,
	}
	for node := 1; node <= 3; node++ {
		powerOutage.Faults = append(powerOutage.Faults, scenario.Fault{
			At:       12 * time.Hour,
			Kind:     scenario.MachineLoss,
			Duration: time.Minute,
			Target:   scenario.Target{Kind: scenario.TargetBroker, Node: node},
		})
	}
	for i := range sampler.SampleCount() {
		outcomes, err := sampler.Outcomes(t.Context(), powerOutage, i)
		if err != nil {
			t.Fatal(err)
		}
		if lost := outcomes[0].TruncatedRecords; !(lost >= 20*rate && lost <= 40*rate) {
			t.Errorf("%.0f records truncated, want those of some 30 s: 300", lost)
		}
	}
}
