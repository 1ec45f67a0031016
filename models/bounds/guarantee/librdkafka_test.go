package guarantee

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func TestLibrdkafkaDefaultsProveNothing(t *testing.T) {
	for _, c := range []struct {
		producer, group, metric string
		isProven                bool
	}{
		{"", "", "records.lost.skipped", false},
		{"", "enable.auto.offset.store: false", "records.lost.skipped", true},
		{"", "enable.auto.commit: false", "records.lost.skipped", true},
		{"", "", "records.lost.buffer", false},
		{"retries: 0", "", "records.duplicated.produced", false},
		{"enable.idempotence: true, message.timeout.ms: 0", "", "records.duplicated.produced", true},
	} {
		spec, problems := parse.Scenario("s.yaml", []byte(`scenario: s
duration: 1 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KB, client: librdkafka, config: {`+c.producer+`}}]
consumers: [{group: g, topics: [t], members: 1, processing: 1 ms, client: librdkafka, config: {auto.offset.reset: earliest, `+c.group+`}}]
faults: [{at: 10 s, kind: consumer_crash, target: member 1 of g, duration: 1 s}]
`), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		got := slices.ContainsFunc(Bounds(spec), func(b Bound) bool { return b.Metric == c.metric && b.None == "" })
		if got != c.isProven {
			t.Errorf("%+v: has a bound: %v", c, got)
		}
	}
}
