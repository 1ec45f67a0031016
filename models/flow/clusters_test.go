package flow

import (
	"context"
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// stock has what the days of these tests have simulated, for those that are alike in it.
var stock impact.Stock //nolint:gochecknoglobals // tests have nothing else in common

// runDay runs the first replication of a day that a test has written.
func runDay(t *testing.T, text string, set ...scenario.Override) result.Replication {
	t.Helper()
	spec, problems := scenarios.Parse("day.yaml", []byte(text), set)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if lacking := spec.UnsupportedBy(scenario.FlowPlane); len(lacking) > 0 {
		t.Fatal(lacking)
	}
	if what, _ := Lacks(spec); what != "" {
		t.Fatal(what)
	}
	out, err := New(spec).NewRunner(impact.NewMarket(spec, impact.Options{Incidents: 12, Workers: 2, Stock: &stock})).Run(context.Background(), 0)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// valueOf is the value of a metric, or the mean of a distribution.
func valueOf(t *testing.T, r result.Replication, name string) float64 {
	t.Helper()
	for i := range r.Observations {
		if o := &r.Observations[i]; o.Name == name {
			if o.Distribution != nil {
				return o.Distribution.Mean()
			}
			return o.Value
		}
	}
	t.Fatalf("there is no %s", name)
	return 0
}

func about(t *testing.T, what string, got, want, share float64) {
	t.Helper()
	if math.Abs(got-want) > share*math.Abs(want) {
		t.Errorf("%s is %g, want %g within %g %%", what, got, want, 100*share)
	}
}

const twoRegions = `scenario: regions
duration: 1 h
warmup: 1 min
clusters:
  east: {brokers: 3, racks: 3, hardware: i3en.2xlarge}
  west: {brokers: 6, racks: 3, hardware: i3en.2xlarge}
topics:
  - {name: events, cluster: east, partitions: 12, replication_factor: 3}
  - {name: events, cluster: west, partitions: 12, replication_factor: 3}
producers:
  - {name: apps-east, cluster: east, topic: events, rate: 1200/s, record_size: 1 KB, client: java, config: {acks: 1}}
  - {name: apps-west, cluster: west, topic: events, rate: 2400/s, record_size: 1 KB, client: java, config: {acks: 1}}
consumers:
  - {group: readers-east, cluster: east, topics: [events], members: 3, processing: {time: 0.1 ms}, client: java}
  - {group: readers-west, cluster: west, topics: [events], members: 3, processing: {time: 0.1 ms}, client: java}
faults:
  - {at: 30 min, kind: broker_crash, cluster: west, target: broker 2, duration: 1 min}
`

// TestABrokerDiesInItsOwnCluster: the other one has a broker 2 too, and does not notice.
func TestABrokerDiesInItsOwnCluster(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	day := runDay(t, twoRegions)
	if east := valueOf(t, day, "leaderless.time{cluster=east,topic=events}"); east != 0 {
		t.Errorf("partitions in the east had no leader for %g s", east)
	}
	// A silent broker is taken for dead after 9 s, from its last heartbeat (kafka.md A.8): a
	// sixth of 12 partitions has no leader that long, and 9 s is half a heartbeat more or less.
	about(t, "time without a leader in the west", valueOf(t, day, "leaderless.time{cluster=west,topic=events}"), 2*9, 0.2)
	// Each of three brokers gets all that is written in the east, each of six half of what is in the west.
	for name, want := range map[string]float64{"{cluster=east,broker=1}": 1.2e6, "{cluster=west,broker=1}": 1.2e6} {
		about(t, "network.in"+name, valueOf(t, day, "network.in"+name), want, 0.05)
	}
	// Out goes (consumers + RF - 1) × in, shared evenly where each broker leads as many.
	about(t, "network.out", valueOf(t, day, "network.out"), 3*(1.2e6+2.4e6)/9, 0.02)
}

// maxOf is the highest value of a distribution.
func maxOf(t *testing.T, r result.Replication, name string) float64 {
	t.Helper()
	for i := range r.Observations {
		if o := &r.Observations[i]; o.Name == name {
			return float64(o.Distribution.Max())
		}
	}
	t.Fatalf("there is no %s", name)
	return 0
}
