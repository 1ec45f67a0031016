//go:build !windows

package measure

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/clients"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func parseLoad(t *testing.T, producer, consumer scenario.Client, rate float64, members int) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("load.yaml", fmt.Appendf(nil, `scenario: load
duration: 100 s
cluster: {brokers: 3, controllers: 1, hardware: container}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: p, topic: t, rate: %g/s, record_size: 100 B, client: %s}]
consumers: [{group: g, topics: [t], members: %d, client: %s, processing: 0.001 ms}]
`, rate, producer.Name(), members, consumer.Name()), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func withAmpleMemory(cores int) EngineSize { return EngineSize{Cores: cores, MemoryBytes: 1 << 40} }

func TestRateAboveTheLimitOfAClientIsRejected(t *testing.T) {
	t.Parallel()
	for _, library := range kafkaconfig.ClientLibraries {
		limits := clients.MaxRates(library)
		for _, c := range []struct {
			name               string
			producer, consumer scenario.Client
			rate               float64
			members, reasons   int
		}{
			{"a producer at its limit", library, scenario.FranzGo, limits.Send, 1, 0},
			{"a producer above its limit", library, scenario.FranzGo, limits.Send + 1, 2, 1},
			{"a consumer at its limit", scenario.FranzGo, library, limits.Process, 1, 0},
		} {
			got := unsupportedRateReasons(parseLoad(t, c.producer, c.consumer, c.rate, c.members))
			if len(got) != c.reasons {
				t.Errorf("%s, %s: %q, want %d reasons", library.Name(), c.name, got, c.reasons)
			}
		}

		if err := Check(parseLoad(t, library, library, limits.Send, 1)); err != nil {
			t.Errorf("%s at its limit: %v", library.Name(), err)
		}

		overloaded := parseLoad(t, library, library, limits.Process+1, 1)
		if got := unsupportedRateReasons(overloaded); len(got) != 2 || Check(overloaded) == nil {
			t.Errorf("%s above both limits: %q, want the producer and the group", library.Name(), got)
		}
	}
}

func TestLoadThatExceedsTheMemoryIsRejected(t *testing.T) {
	t.Parallel()
	spec := parseLoad(t, scenario.Java, scenario.Java, 10_000, 4)
	const needed = 1e6*(3*100+3*bytesPerObservation) + (1+4)*bytesPerJavaClient

	if err := (EngineSize{Cores: 1, MemoryBytes: 1.01 * needed}).CheckLoad(spec); err != nil {
		t.Error(err)
	}
	if (EngineSize{Cores: 1, MemoryBytes: 0.99 * needed}).CheckLoad(spec) == nil {
		t.Error("a load that needs more than the engine's memory was accepted")
	}
}

func TestMembersWithoutAPartitionShareNoLoad(t *testing.T) {
	t.Parallel()
	const partitions = 6
	rate := (partitions + 1) * clients.MaxRates(scenario.KafkaJS).Process
	spec := parseLoad(t, scenario.FranzGo, scenario.KafkaJS, rate, 2*partitions)
	if got := unsupportedRateReasons(spec); len(got) != 1 {
		t.Errorf("got %q, want the group", got)
	}
}

func TestCapacityNamesTheMemoryBeforeTheCores(t *testing.T) {
	t.Parallel()
	spec := parseLoad(t, scenario.Java, scenario.Java, 20_000, 1)
	small := EngineSize{Cores: 1, MemoryBytes: 1 << 20}
	if err := small.CheckCapacity(spec); err == nil || !strings.Contains(err.Error(), "it has 1 MiB") {
		t.Errorf("got %v, want the engine's memory", err)
	}
}

func TestCapacityDependsOnTheCores(t *testing.T) {
	t.Parallel()
	spec := parseLoad(t, scenario.Java, scenario.Java, 20_000, 1)
	one := withAmpleMemory(1).CheckCapacity(spec)
	two := withAmpleMemory(2).CheckCapacity(spec)
	if one == nil || two != nil {
		t.Errorf("one core: %v; two cores: %v", one, two)
	}
}

func TestCoresMustCarryTheBusiestSecondOfAllProducers(t *testing.T) {
	t.Parallel()
	// The first producer sends until 10 s. Each fits on one core, and so does their mean.
	for secondStart, isCarried := range map[string]bool{"9 s": false, "10 s": true} {
		spec, problems := parse.Scenario("turns.yaml", fmt.Appendf(nil, `scenario: turns
duration: 20 s
cluster: {brokers: 3, controllers: 1, hardware: container}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers:
  - {name: a, topic: t, record_size: 100 B, rate: {shape: steps, steps: [{at: 0 s, rate: 9000/s}, {at: 10 s, rate: 0/s}]}}
  - {name: b, topic: t, record_size: 100 B, rate: {shape: steps, steps: [{at: 0 s, rate: 0/s}, {at: %s, rate: 9000/s}]}}
`, secondStart), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		if err := withAmpleMemory(1).CheckLoad(spec); (err == nil) != isCarried {
			t.Errorf("with the second producer from %s: %v", secondStart, err)
		}
	}
}
