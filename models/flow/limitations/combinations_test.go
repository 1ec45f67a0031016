package limitations

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestCombinationsThatAreLeftOutGetAWarning(t *testing.T) {
	t.Parallel()
	const text = `scenario: combined
duration: 3 h
cluster: {brokers: 3, racks: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}, {name: u, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KB, arrivals: after_ack}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}, forward: u, delivery: exactly_once}]
faults: [{at: 1 h, kind: add_partitions, topic: t, partitions: 6}]
`
	for _, c := range []struct{ path, value, want string }{
		{"seed", "2", ""},
		{"consumers.g.processing.time", "200 ms", "transaction.timeout.ms"}, // 500 records take 100 s.
		{"consumers.g.config", "{auto.offset.reset: 'by_duration:PT1M'}", "by_duration"},
		{"faults", "[{at: 1 h, kind: config_change, topic: u, config: {max.message.bytes: 500}}]", "max.message.bytes"},
		{"faults", "[{at: 1 h, kind: partition, between: [[broker 1], [broker 2]]}, {at: 1 h, kind: add_brokers, count: 3}]", ""},
		{"cluster.logs", "full", "without earlier records"},
		{"producers.p.zones", "all", "lost zone"},
	} {
		spec, problems := scenarios.Parse("combined.yaml", []byte(text), []scenario.Override{{Path: c.path, Value: c.value}})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		got := strings.Join(diag.Texts(CombinationWarnings(spec)), "\n")
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s=%s: got the warnings %q, want %q", c.path, c.value, got, c.want)
		}
	}
}
