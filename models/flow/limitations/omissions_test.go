package limitations

import (
	"fmt"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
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
		spec, problems := parse.Scenario("hour.yaml", []byte(text), parse.Options{Overrides: overrides})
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

func TestUncountedLossesOfLibrariesAreOmitted(t *testing.T) {
	t.Parallel()
	const (
		text = `scenario: s
duration: 10 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, record_size: 1 KiB, %s}]
consumers: [{group: g, topics: [t], members: 1, client: kafkajs, processing: %s}]
faults: [{at: 1 min, %s}]`
		crash, delay    = "kind: broker_crash, target: broker 1", "kind: network_delay, target: broker 1, delay: 600 ms"
		sarama, expired = "rate: 1/s, client: sarama", "records.lost.expired"
	)
	for _, c := range []struct{ producer, processing, fault, metric, want string }{
		{sarama, "1 ms", crash, expired, "computed"},
		{sarama + ", transactions: {every: 1 s}", "1 ms", crash, expired, "omitted"},
		{sarama, "1 ms", "kind: network_loss, target: broker 1, loss: 20 %", expired, "omitted"},
		{sarama, "1 ms", delay, expired, "omitted if 0"},
		{"rate: 1/s, client: kafkajs", "1 ms", delay, expired, "omitted"}, // It has 1 s to connect.
		{"rate: 1/s, config: {retries: 3}", "1 ms", delay, expired, "computed"},
		{"rate: 1/s, config: {retries: 0}", "1 ms", crash, expired, "omitted if 0"},
		{sarama, "40 s", delay, "records.lost.skipped", "omitted"},
		{sarama, "1 ms", crash, "rebalances", "omitted"},
		{sarama, "1 ms", "kind: rolling_restart, target: members of g, duration: 2 s", "rebalances", "computed"},
	} {
		spec, problems := parse.Scenario(
			"s.yaml",
			fmt.Appendf(nil, text, c.producer, c.processing, c.fault),
			parse.Options{},
		)
		if spec == nil {
			t.Fatal(problems)
		}
		got := "computed"
		all := Omissions(spec, false)
		i := slices.IndexFunc(all, func(o result.Omission) bool { return slices.Contains(o.Metrics, c.metric) })
		if i >= 0 {
			got = map[bool]string{false: "omitted", true: "omitted if 0"}[all[i].AppliesOnlyToZero]
		}
		if got != c.want {
			t.Errorf("%+v: the metric is %s", c, got)
		}
	}
}

func TestLagBehindSaramaCommitsIsOmitted(t *testing.T) {
	t.Parallel()
	const text = `scenario: s
duration: 10 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, record_size: 1 KiB, rate: 1/s}]
consumers: [{group: g, topics: [t], members: 1, client: sarama, processing: 1 ms, commit: %s}]`
	for _, commit := range []string{"after_each_poll", "after_processing"} {
		spec, problems := parse.Scenario("s.yaml", fmt.Appendf(nil, text, commit), parse.Options{})
		if spec == nil {
			t.Fatal(problems)
		}
		isOmitted := slices.ContainsFunc(Omissions(spec, false), func(o result.Omission) bool {
			return !o.AppliesOnlyToZero && slices.Contains(o.Metrics, "lag.time")
		})
		if isOmitted != (commit == "after_each_poll") {
			t.Errorf("%s: the lag is omitted: %t", commit, isOmitted)
		}
	}
}

func TestDegradedLinkOmitsTheResults(t *testing.T) {
	t.Parallel()
	const text = `scenario: s
duration: 10 min
clusters: {east: {brokers: 3}, west: {brokers: 3}}
links: [{between: [east, west], rtt: 60 ms}]
topics: [{name: t, cluster: east, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]
faults: [{at: 1 min, duration: 1 min, %s}]`
	const link = "between: [[cluster east], [cluster west]], "
	for _, c := range []struct {
		fault     string
		isOmitted bool
	}{
		{link + "kind: network_loss, loss: 1 %", true},
		{link + "kind: network_delay, delay: 10 ms", true},
		{link + "kind: network_loss, loss: 100 %", false},
		{"cluster: west, between: [[broker 1], [broker 2]], kind: network_loss, loss: 1 %", false},
		{"between: [[producer p], [cluster east]], kind: network_loss, loss: 1 %", false},
	} {
		spec, problems := parse.Scenario("s.yaml", fmt.Appendf(nil, text, c.fault), parse.Options{})
		if spec == nil {
			t.Fatal(problems)
		}
		got := slices.ContainsFunc(Omissions(spec, false), func(o result.Omission) bool {
			return !o.AppliesOnlyToZero && slices.Contains(o.Metrics, "regions.delay")
		})
		if got != c.isOmitted {
			t.Errorf("%s: regions.delay is omitted: %t", c.fault, got)
		}
	}
}

func TestOverloadWithholdsLossesAndDuplicatesOfAcksOne(t *testing.T) {
	t.Parallel()
	for _, acks := range []string{"1", "all"} {
		overrides := []scenario.Override{{Path: "producers.p.config.acks", Value: acks}}
		spec, problems := parse.Scenario("hour.yaml", []byte(oneHourScenario), parse.Options{Overrides: overrides})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		all := RunOmissions(spec, RunFacts{IsOverloaded: true, ClustersFailingInOverload: []int{0}})
		for _, metric := range []string{"records.lost.acked", "records.duplicated.consumed"} {
			got := slices.ContainsFunc(all, func(o result.Omission) bool { return slices.Contains(o.Metrics, metric) })
			if got != (acks == "1") {
				t.Errorf("with acks=%s, %s is omitted: %t", acks, metric, got)
			}
		}
	}
}
