package flow

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// TestRandomFaultsAreFaults: a day in which brokers and members fail at random is the day in which
// somebody has written down the same faults.
func TestRandomFaultsAreFaults(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	spec, problems := scenarios.Parse("day.yaml", []byte(`scenario: unlucky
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
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if lacking := spec.UnsupportedBy(scenario.FlowPlane); len(lacking) > 0 {
		t.Fatal(lacking)
	}
	const number = 2 // in which brokers crash seven times
	market := impact.NewMarket(spec, impact.Options{Incidents: 4, Workers: 1})
	drawn, err := New(spec).NewRunner(market).Run(t.Context(), number)
	if err != nil {
		t.Fatal(err)
	}
	written, err := New(failures.Of(spec, rng.Derive(spec.Seed, number))).NewRunner(market).Run(t.Context(), number)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"produce.stall", "elections.clean", "leaderless.time", "under_replicated.time", "rebalances", "lag.time"} {
		a, b := valueOf(t, drawn, name), valueOf(t, written, name)
		if a != b || a == 0 {
			t.Errorf("%s: %g at random, %g as written; want the same, and not 0", name, a, b)
		}
	}
}

// TestADayLosesNoMoreThanItsIncidentsCan: of each producer, whatever it has for acks, however many copies its topic has.
func TestADayLosesNoMoreThanItsIncidentsCan(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, fault := range []string{
		"{at: 4 h, kind: rolling_restart, pause: 1 min}",
		"{process: exponential, mtbf: 15 h, each: broker, kind: machine_loss, duration: 20 min}",
	} {
		day := runDay(t, `scenario: unlucky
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
			lost, most := valueOf(t, day, "records.lost.acked{producer="+name+"}"), valueOf(t, day, "loss.bound.acked{producer="+name+"}")
			if lost > most || (most > 0) == (name == "safe") {
				t.Errorf("%s: %s loses %g acknowledged records, of %g at most", fault, name, lost, most)
			}
		}
	}
}

// TestADayHasNoControllersToLose: the loss of one is refused, and not taken for that of all brokers.
func TestADayHasNoControllersToLose(t *testing.T) {
	t.Parallel()
	const text = `scenario: quorum
duration: 24 h
cluster: {brokers: 6, controllers: 3, racks: 3}
topics:
  - {name: events, partitions: 12, replication_factor: 3}
faults:
  - {at: 3 h, kind: machine_loss, target: broker 1, duration: 5 min}
`
	for target, want := range map[string]bool{"broker 1": true, "controller 101": false, "active controller": false} {
		spec, problems := scenarios.Parse("day.yaml", []byte(strings.Replace(text, "broker 1", target, 1)), nil)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		if what, _ := Lacks(spec); (what == "") != want {
			t.Errorf("%s: a day lacks %q", target, what)
		}
	}
}
