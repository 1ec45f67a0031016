//go:build !windows

package measure

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func parseLoad(t *testing.T, producer, consumer scenario.Client, rate float64, members int) *scenario.Spec {
	t.Helper()
	spec, problems := scenarios.Parse("load.yaml", fmt.Appendf(nil, `scenario: load
duration: 100 s
cluster: {brokers: 3, controllers: 1, hardware: container}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: p, topic: t, rate: %g/s, record_size: 100 B, client: %s}]
consumers: [{group: g, topics: [t], members: %d, client: %s, processing: 0.001 ms}]
`, rate, producer.Name(), members, consumer.Name()), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func TestRateAboveTheLimitOfAClientIsRejected(t *testing.T) {
	t.Parallel()
	for _, library := range kafkaconfig.ClientLibraries {
		limit := maxRates[library]
		if err := Check(parseLoad(t, library, library, limit, 1)); err != nil {
			t.Errorf("%s at its limit: %v", library.Name(), err)
		}
		if got := unsupportedRateReasons(parseLoad(t, library, library, limit+1, 1)); len(got) != 2 {
			t.Errorf("%s above its limit: %q, want the producer and the group", library.Name(), got)
		}
		if got := unsupportedRateReasons(parseLoad(t, library, library, limit+1, 2)); len(got) != 1 {
			t.Errorf("%s with two consumers: %q, want only the producer", library.Name(), got)
		}
	}
}

func TestLoadThatExceedsTheMemoryIsRejected(t *testing.T) {
	t.Parallel()
	spec := parseLoad(t, scenario.Java, scenario.Java, 10_000, 1)
	const needed = 1e6 * (3*100 + 3*bytesPerObservation)

	if err := checkMemory(spec, 1.01*needed); err != nil {
		t.Error(err)
	}
	if checkMemory(spec, 0.99*needed) == nil {
		t.Error("a load that needs more than the engine's memory was accepted")
	}
}

func TestMembersWithoutAPartitionShareNoLoad(t *testing.T) {
	t.Parallel()
	const partitions = 6
	spec := parseLoad(t, scenario.FranzGo, scenario.KafkaJS, (partitions+1)*maxRates[scenario.KafkaJS], 2*partitions)
	if got := unsupportedRateReasons(spec); len(got) != 1 {
		t.Errorf("got %q, want the group", got)
	}
}

func TestCapacityNamesTheMemoryBeforeTheCores(t *testing.T) {
	t.Parallel()
	spec := parseLoad(t, scenario.Java, scenario.Java, 20_000, 1)
	if err := CheckCapacity(spec, 1, 1<<20); err == nil || !strings.Contains(err.Error(), "it has 1 MiB") {
		t.Errorf("got %v, want the engine's memory", err)
	}
}

func TestCapacityDependsOnTheCores(t *testing.T) {
	t.Parallel()
	spec := parseLoad(t, scenario.Java, scenario.Java, 20_000, 1)
	if one, two := CheckCapacity(spec, 1, 1<<40), CheckCapacity(spec, 2, 1<<40); one == nil || two != nil {
		t.Errorf("one core: %v; two cores: %v", one, two)
	}
}
