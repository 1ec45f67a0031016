package flow

import (
	"context"
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// incidentSampleCache lets tests with similar scenarios reuse sampled incidents.
var incidentSampleCache impact.Cache

// runScenario parses a scenario and runs its first replication in the flow model.
func runScenario(t *testing.T, text string, set ...scenario.Override) result.Replication {
	t.Helper()
	spec, problems := parse.Scenario("day.yaml", []byte(text), parse.Options{Overrides: set})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if unsupported := spec.UnsupportedBy(scenario.FlowModel); len(unsupported) > 0 {
		t.Fatal(unsupported)
	}
	sampler := impact.NewSampler(spec, impact.Options{SamplesPerIncident: 12, Workers: 2, Cache: &incidentSampleCache})
	out, err := New(spec).NewRunner(sampler).Run(context.Background(), 0)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// metricValue returns the value of a metric, or its mean if the metric is a distribution.
func metricValue(t *testing.T, r result.Replication, name string) float64 {
	t.Helper()
	for i := range r.Observations {
		if o := &r.Observations[i]; o.Name == name && o.Observed {
			if o.Distribution != nil {
				return o.Distribution.Mean()
			}
			return o.Value
		}
	}
	t.Fatalf("%s was not observed", name)
	return 0
}

func assertWithinRelativeTolerance(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if !(math.Abs(got-want) <= tolerance*math.Abs(want)) {
		t.Errorf("%s is %g, want %g within %g %%", what, got, want, 100*tolerance)
	}
}

const twoRegionsScenario = `scenario: regions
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

// TestBrokerCrashAffectsOnlyItsOwnCluster checks that the crash of broker 2 in one cluster does not
// affect broker 2 of the other cluster.
func TestBrokerCrashAffectsOnlyItsOwnCluster(t *testing.T) {
	t.Parallel()
	run := runScenario(t, twoRegionsScenario)
	if east := metricValue(t, run, "leaderless.time{cluster=east,topic=events}"); east != 0 {
		t.Errorf("partitions in the east had no leader for %g s", east)
	}
	// An unresponsive broker is fenced 9 s after its last heartbeat (kafka.md A.8), give or take
	// half a heartbeat interval. A sixth of the 12 partitions is leaderless for that long.
	assertWithinRelativeTolerance(t, "time without a leader in the west",
		metricValue(t, run, "leaderless.time{cluster=west,topic=events}"), 2*9, 0.2)
	// Each of the three eastern brokers receives all eastern writes, and each of the six western
	// brokers receives half of the western writes.
	for name, want := range map[string]float64{"{cluster=east,broker=1}": 1.2e6, "{cluster=west,broker=1}": 1.2e6} {
		assertWithinRelativeTolerance(t, "network.in"+name, metricValue(t, run, "network.in"+name), want, 0.05)
	}
	// Outbound traffic is (consumers + RF - 1) × the produce rate, spread evenly because all
	// brokers lead equally many partitions.
	assertWithinRelativeTolerance(t, "network.out", metricValue(t, run, "network.out"), 3*(1.2e6+2.4e6)/9, 0.02)
}

// metricMax returns the maximum of a distribution metric.
func metricMax(t *testing.T, r result.Replication, name string) float64 {
	t.Helper()
	for i := range r.Observations {
		if o := &r.Observations[i]; o.Name == name && o.Observed {
			return float64(o.Distribution.Max())
		}
	}
	t.Fatalf("%s was not observed", name)
	return 0
}
