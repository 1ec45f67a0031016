package limitations

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const oneHourScenario = `scenario: hour
duration: 1 h
drain: 10 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1200/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 4, processing: {time: 1 ms}, client: java, protocol: cooperative}]
`

func TestNetworkOmissionsFollowTheConfiguredTimeouts(t *testing.T) {
	t.Parallel()
	shortSession := []string{"cluster.config", "{broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 500}"}
	shortConsumerSession := []string{"consumers.g.config", "{session.timeout.ms: 6000, heartbeat.interval.ms: 2000}"}
	shortRequests := []string{"producers.p.config", "{enable.idempotence: false, request.timeout.ms: 1000}"}
	for _, c := range []struct {
		fault, metric string
		settings      []string
		isOmitted     bool
	}{
		{"network_delay, delay: 600 ms", "fencings", nil, false},
		{"network_delay, delay: 600 ms, jitter: 600 ms", "fencings", nil, true},
		{"network_delay, delay: 600 ms", "fencings", shortSession, true},
		{"network_delay, delay: 600 ms", "rebalances", shortConsumerSession, true},
		{"network_delay, delay: 600 ms", "records.duplicated.produced", shortRequests, true},
		{"network_delay, delay: 600 ms", "fencings", shortRequests, false},
		{"network_delay, delay: 1 s, duration: 2 s", "fencings", nil, false},
		{"network_loss, loss: 3 %", "fencings", nil, false},
		{"network_loss, loss: 3 %", "fencings", shortSession, true},
		{"network_loss, loss: 5 %", "fencings", nil, true},
	} {
		var overrides []scenario.Override
		if c.settings != nil {
			overrides = []scenario.Override{{Path: c.settings[0], Value: c.settings[1]}}
		}
		text := oneHourScenario + "faults: [{at: 1 min, target: broker 1, kind: " + c.fault + "}]"
		spec, problems := scenarios.Parse("hour.yaml", []byte(text), overrides)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		got := slices.ContainsFunc(Omissions(spec, false), func(o result.Omission) bool {
			return slices.Contains(o.Metrics, c.metric)
		})
		if got != c.isOmitted {
			t.Errorf("%s with %v: %s is omitted: %t", c.fault, c.settings, c.metric, got)
		}
	}
}
