package impact

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestConsumersResumeBeforeLostRackReturns checks that clients which try to connect to a lost
// machine resume within minutes, not when the machine returns an hour later.
func TestConsumersResumeBeforeLostRackReturns(t *testing.T) {
	t.Parallel()
	sampler := NewSampler(mustParse(t, lowLoadScenario), Options{SamplesPerIncident: 12, Workers: 2})
	lost := crashIncident(0, 10, time.Hour)
	lost.AffectedBrokerCount = 3
	lost.Faults = nil
	for node := 1; node <= 3; node++ {
		lost.Faults = append(lost.Faults, scenario.Fault{
			At:       12 * time.Hour,
			Kind:     scenario.MachineLoss,
			Duration: time.Hour,
			Target:   scenario.Target{Kind: scenario.TargetBroker, Node: node},
		})
	}
	for i := range sampler.SampleCount() {
		outcomes, err := sampler.Outcomes(t.Context(), lost, i)
		if err != nil {
			t.Fatal(err)
		}
		for _, o := range nonempty.List(t, outcomes) {
			for _, read := range o.ConsumerGroupOutcomes[0].DeliveryDelays {
				checkDurationBetween(t, "time until readers go on", read.To, 0, 3*time.Minute)
			}
		}
	}
}
