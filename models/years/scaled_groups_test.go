package years

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const scaledOnLag = `
scenario: scaled-on-lag
duration: 365 d
cluster: {brokers: 3, controllers: 3}
topics: [{name: orders, partitions: 48, replication_factor: 3}]
producers: [{name: shop, topic: orders, record_size: 1 KiB, keys: {count: 10000},
             rate: {shape: diurnal, peak: 3000/s, peak_to_trough: 5}}]
consumers: [{group: g, topics: [orders], processing: 5 ms, protocol: cooperative,
             autoscaler: {kind: keda, lag_threshold: 500, min: 6, max: 48}}]
`

func TestAutoscaledGroupIsSimulatedOnlyAroundAnIncident(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("test.yaml", []byte(scaledOnLag), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	s := &Study{layout: newClusterLayout(spec)}
	s.Sampler = impact.NewSampler(spec, impact.Options{})
	s.layout.computeTraffic()
	if err := s.simulateBaseline(t.Context()); err != nil {
		t.Fatal(err)
	}

	period := timespan.Span{From: sim.Time(4 * time.Hour), To: sim.Time(6 * time.Hour)}
	run, _, err := s.summarize(t.Context(), s.flowModelAround(nil, 12*time.Hour, scaledPeriods{0: period}), 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range run.Decisions {
		if at := sim.Time(d.At); at < period.From || at > period.To.Add(scalingMargin) {
			t.Fatalf("the autoscaler acts at %v", d.At)
		}
	}

	meanSize := func(decisions []result.Decision) float64 {
		var sum, count float64
		for _, d := range decisions {
			if period.Contains(sim.Time(d.At)) && d.To != d.From {
				sum += float64(d.To)
				count++
			}
		}
		return sum / count
	}
	// The size oscillates by a third, with another phase in each run.
	if got, want := meanSize(run.Decisions), meanSize(s.scaling[0]); !(math.Abs(got/want-1) < 0.2) {
		t.Errorf("the mean size is %.1f, and %.1f in the whole day", got, want)
	}
}

func TestProducerCrashSimulatesOnlyTheGroupsThatItReaches(t *testing.T) {
	t.Parallel()
	spec := &scenario.Spec{
		Producers: []scenario.Producer{{Topic: 0}},
		Groups:    []scenario.Group{{Topics: []int{0}, Forward: new(1)}, {Topics: []int{1}}, {Topics: []int{2}}},
	}
	history := scalingHistory{0: nil, 1: nil, 2: nil}

	for kind, want := range map[scenario.FaultKind][]bool{
		scenario.ProducerCrash: {true, true, false},
		scenario.BrokerCrash:   {true, true, true},
	} {
		f := scenario.Fault{Kind: kind, At: time.Hour, Target: scenario.Target{Kind: scenario.TargetProducer}}
		periods := history.periodsAround(spec, &incident{faults: []scenario.Fault{f}}, 0)
		for g := range want {
			if periods[g].Contains(sim.Time(f.At)) != want[g] {
				t.Errorf("%v: group %d is simulated in %v", kind, g, periods[g])
			}
		}
	}
}
