package coarse_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/shrink/coarse"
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

func parseKeyed(t *testing.T) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("keyed.yaml", []byte(keyedScenario), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func TestCoarseCopiesKeepLargeLagsAndStalls(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	run := func(c coarse.Level) *result.Set {
		set, err := models.Simulate(t.Context(), coarse.Copy(parseKeyed(t), c),
			models.Options{Plane: modelname.Batch, Workers: 1})
		if err != nil {
			t.Fatal(err)
		}
		return set
	}

	full := run(coarse.Level{})
	for _, c := range coarse.Levels {
		copied := run(c)
		cost := float64(copied.Work.Total()) / float64(full.Work.Total())
		for _, name := range []string{metricname.LagTime, metricname.ProduceStall, metricname.ProduceLatency} {
			got, want := copied.MaxOrZero(name), full.MaxOrZero(name)
			t.Logf("%+v: %s is %.1f s for %.1f s, at %.2f of the work", c, name, got, want, cost)
			if !(want <= coarse.Tolerance*got && got <= coarse.Tolerance*want && cost < 1) {
				t.Fail()
			}
		}
	}
}
