package consumers

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// BenchmarkConsumerGroup measures only the consumer group of the 24-hour scenario from the Netflix
// talk, with about 200 rebalances: one when a member leaves and two when it returns.
func BenchmarkConsumerGroup(b *testing.B) {
	spec, problems := parse.Scenario("day.yaml", []byte(large.NetflixDayScenario(1, 1000, 67)), parse.Options{})
	if len(problems) > 0 {
		b.Fatal(problems)
	}
	spec.Faults = spec.Faults[3:] // Drop the first three faults, which target brokers.
	b.ReportAllocs()
	for b.Loop() {
		simulateGroup(spec)
	}
}
