package excerpt_test

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/excerpt"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

const keyedScenario = `
scenario: keyed
duration: 70 s
drain: 0 s
runs: 1
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: i3en.2xlarge, config: {min.insync.replicas: 2}}
topics: [{name: clicks, partitions: 24, replication_factor: 3}]
producers:
  - {name: web, topic: clicks, instances: 16, rate: 15000/s, record_size: 600 B, keys: {count: 100000},
     config: {linger.ms: 20}}
consumers: [{group: sessions, topics: [clicks], members: 12, processing: 0.6 ms}]
faults: [{at: 10 s, kind: machine_loss, target: broker 1}]
`

func parseWith(t *testing.T, overrides ...scenario.Override) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("keyed.yaml", []byte(keyedScenario), parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func TestCoarseCopiesKeepLargeLagsAndStalls(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	run := func(c excerpt.Coarseness) *result.Set {
		set, err := models.Simulate(t.Context(), excerpt.Coarsen(parseWith(t), c),
			models.Options{Plane: modelname.Batch, Workers: 1})
		if err != nil {
			t.Fatal(err)
		}
		return set
	}

	full := run(excerpt.Coarseness{})
	for _, c := range excerpt.Coarsenesses {
		coarse := run(c)
		cost := float64(coarse.Work.Total()) / float64(full.Work.Total())
		for _, name := range []string{metricname.LagTime, metricname.ProduceStall, metricname.ProduceLatency} {
			got, want := coarse.MaxOrZero(name), full.MaxOrZero(name)
			t.Logf("%+v: %s is %.1f s for %.1f s, at %.2f of the work", c, name, got, want, cost)
			if !(want <= excerpt.Tolerance*got && got <= excerpt.Tolerance*want && cost < 1) {
				t.Fail()
			}
		}
	}
}

// A day with a ratio of 5 has the rate 0.6 + 0.4 cos x, which is above 0.98 while cos x is above 0.95.
func TestPeakOfADay(t *testing.T) {
	t.Parallel()
	peak := excerpt.FindPeak(parseWith(t, scenario.Override{Path: "duration", Value: "24 h"},
		scenario.Override{Path: "producers.web.rate", Value: "{shape: diurnal, peak: 1000/s, peak_to_trough: 5}"}))

	const step = 0.024 // hours
	want := 24 * math.Acos(0.95) / math.Pi
	if !(math.Abs(peak.At.Hours()-12) <= step && math.Abs(peak.Longest.Hours()-want) <= 2*step) {
		t.Errorf("got %+v, want %.2f h around noon", peak, want)
	}
}
