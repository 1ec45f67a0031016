package impact

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A paused leader acknowledges the records of a request that is younger than request.timeout.ms, 30 s. A producer
// without keys sends that request as soon as it chooses the leader, which takes a slow one much longer.
func TestMeansSampleOnlyProportionalLossesAtLowRate(t *testing.T) {
	t.Parallel()
	sampler := NewSampler(mustParse(t, lowLoadScenario), Options{NeedsOnlyMeans: true})
	for name, c := range map[string]struct {
		kind      scenario.FaultKind
		duration  time.Duration
		rate      unit.Rate
		isLowRate bool
	}{
		"crash":                 {scenario.BrokerCrash, time.Minute, 500, true},
		"controlled shutdown":   {scenario.BrokerStop, time.Minute, 500, false},
		"short pause":           {scenario.BrokerPause, 30 * time.Second, 500, false},
		"long pause":            {scenario.BrokerPause, 45 * time.Second, 500, true},
		"long pause, low rate":  {scenario.BrokerPause, 41 * time.Second, 1, false},
		"pause beyond metadata": {scenario.BrokerPause, 6 * time.Minute, 1, true},
	} {
		incident := crashIncident(0, c.rate, c.duration)
		incident.Faults[0].Kind = c.kind
		bracket, _ := sampler.bracketAndTimelineOf(&incident)
		k := &bracket.lowerRateKey
		if got := !k.isRateSensitive && k.log2Rate == minLog2Rate; got != c.isLowRate {
			t.Errorf("%s: sampled at %v records/s; rate-sensitive: %t", name, k.rate(), k.isRateSensitive)
		}
	}
}

func TestLongPauseLosesNoAckedRecordsAtAnyRate(t *testing.T) {
	t.Parallel()
	incident := crashIncident(0, 64, 45*time.Second)
	incident.Faults[0].Kind = scenario.BrokerPause
	for _, needsOnlyMeans := range []bool{false, true} {
		sampler := NewSampler(mustParse(t, lowLoadScenario), Options{NeedsOnlyMeans: needsOnlyMeans})
		if sampler.isRateSensitive(&incident) == needsOnlyMeans {
			t.Fatalf("means %t: the sample is of the wrong kind", needsOnlyMeans)
		}
		outcomes, err := sampler.Outcomes(t.Context(), incident, 0)
		if err != nil {
			t.Fatal(err)
		}
		if o := &outcomes[0]; o.LostAckedRecords != 0 || o.ProduceStall.duration() == 0 {
			t.Errorf("means %t: lost %g records in a stall of %v", needsOnlyMeans, o.LostAckedRecords, o.ProduceStall)
		}
	}
}
