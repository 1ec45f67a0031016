package flow

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// TestRandomFaultsMatchEquivalentExplicitFaults checks that a run with random broker and member
// faults gives the same results as a scenario that lists those faults explicitly.
func TestRandomFaultsMatchEquivalentExplicitFaults(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("day.yaml", []byte(`scenario: unlucky
duration: 24 h
cluster: {brokers: 6, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics:
  - {name: events, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, instances: 4, rate: 1000/s, record_size: 1 KB, config: {acks: 1}}
consumers:
  - {group: readers, topics: [events], members: 4, processing: {time: 0.1 ms}}
faults:
  - {process: exponential, mtbf: 48 h, each: broker, kind: broker_crash, duration: {exponential: 20 min}}
  - {process: exponential, mtbf: 24 h, each: client, kind: consumer_crash, duration: 5 min}
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if unsupported := spec.UnsupportedBy(scenario.FlowModel); len(unsupported) > 0 {
		t.Fatal(unsupported)
	}
	const number = 2 // index of a replication in which brokers crash seven times
	sampler := impact.NewSampler(spec, impact.Options{SamplesPerIncident: 4, Workers: 1})
	drawn, err := New(spec).NewRunner(sampler).Run(t.Context(), number)
	if err != nil {
		t.Fatal(err)
	}
	explicit, err := New(failures.SampleRandomFaults(spec, rng.DeriveSeed(spec.Seed, number))).NewRunner(sampler).Run(
		t.Context(), number)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{
		"produce.stall", "elections.clean", "leaderless.time", "under_replicated.time", "rebalances", "lag.time",
	} {
		a, b := metricValue(t, drawn, name), metricValue(t, explicit, name)
		if a != b || a == 0 {
			t.Errorf("%s: %g at random, %g as written; want the same, and not 0", name, a, b)
		}
	}
}

// TestLostAckedRecordsStayWithinReportedLossBound checks the loss bound of each producer, for different acks settings
// and replication factors.
func TestLostAckedRecordsStayWithinReportedLossBound(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{
		"{at: 4 h, kind: rolling_restart, pause: 1 min}",
		"{process: exponential, mtbf: 15 h, each: broker, kind: machine_loss, duration: 20 min}",
	} {
		run := runScenario(t, `scenario: unlucky
duration: 24 h
cluster: {brokers: 3, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics:
  - {name: events, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: alone, partitions: 3, replication_factor: 1}
producers:
  - {name: quick, topic: events, instances: 4, rate: 1000/s, record_size: 1 KB, client: java, config: {acks: 1}}
  - {name: safe, topic: events, instances: 4, rate: 1000/s, record_size: 1 KB, client: java, config: {acks: all}}
  - {name: lone, topic: alone, instances: 4, rate: 100/s, record_size: 1 KB, client: java, config: {acks: all}}
faults: [`+fault+"]\n")
		for _, name := range []string{"quick", "safe", "lone"} {
			lost := metricValue(t, run, "records.lost.acked{producer="+name+"}")
			bound := metricValue(t, run, "loss.bound.acked{producer="+name+"}")
			// A clean restart cannot lose the records of a single replica.
			isSafe := name == "safe" || (name == "lone" && strings.Contains(fault, "rolling_restart"))
			if (isSafe && !(bound <= 0)) || (!isSafe && bound == 0) || !(lost <= bound) {
				t.Errorf("%s: %s loses %g acknowledged records, of %g at most", fault, name, lost, bound)
			}
		}
	}
}
