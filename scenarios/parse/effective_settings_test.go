package parse

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// effectiveSetting returns a setting as `kafkasim settings` lists it, or the zero value if it is
// not listed.
func effectiveSetting(s *scenario.Spec, path, name string) scenario.EffectiveSetting {
	for _, owner := range s.EffectiveSettings() {
		i := slices.IndexFunc(owner.Settings, func(e scenario.EffectiveSetting) bool { return e.Name == name })
		if i >= 0 && slices.Contains(owner.ComponentPaths, path) {
			return owner.Settings[i]
		}
	}
	return scenario.EffectiveSetting{}
}

func TestEffectiveSettingsReportTheirSource(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const source = `scenario: origins
duration: 1 min
cluster: {from: kafka.yaml, config: {num.io.threads: 4}}
topics: [{name: orders, partitions: 2, replication_factor: 3}, {name: copies-*, count: 2, partitions: 2, replication_factor: 3}]
producers:
  - {name: shop, topic: orders, rate: 10/s, record_size: 1 KiB, config: {file: application.yml, linger.ms: 7}}
  - {name: till, topic: orders, rate: 10/s, record_size: 1 KiB, client: franz-go, client_options: {retry_backoff: 1 s}}
consumers:
  - {group: billing, topics: [orders], members: 2, processing: {time: 1 ms}, config: {file: application.yml}}
  - {group: sums, topics: [orders], members: 2, processing: {time: 1 ms}, framework: streams, forward: copies-1}
`
	files := map[string]string{
		"kafka.yaml": `apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: main}
spec:
  kafka:
    replicas: 3
    config:
      log.retention.hours: 24
      num.io.threads: 16
`,
		"application.yml": `spring:
  kafka:
    producer:
      acks: 1
      client-id: till
    properties:
      bootstrap.servers: kafka:9092
`,
	}
	s, problems := parseWithFiles(source, files,
		scenario.Override{Path: "consumers.billing.config.max.poll.records", Value: "9"}, scenario.Override{
			Path: "topics.copies-2.config.segment.ms", Value: "5000",
		})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for _, c := range []struct {
		path string
		want scenario.EffectiveSetting
	}{
		{"cluster", scenario.EffectiveSetting{Name: "num.io.threads", Value: "4", SourceLocation: "test.yaml:3"}},
		{
			"cluster",
			scenario.EffectiveSetting{Name: "log.retention.hours", Value: "24", SourceLocation: "kafka.yaml:8"},
		},
		{"cluster", scenario.EffectiveSetting{Name: "num.network.threads", Value: "3", DefaultSource: "Kafka"}},
		{
			"topics.orders",
			scenario.EffectiveSetting{Name: "retention.ms", Value: "86400000", SourceLocation: "kafka.yaml:8"},
		},
		{"topics.copies-1", scenario.EffectiveSetting{Name: "segment.ms", Value: "604800000", DefaultSource: "Kafka"}},
		{"topics.copies-2", scenario.EffectiveSetting{Name: "segment.ms", Value: "5000", SourceLocation: "--set"}},
		{"producers.shop", scenario.EffectiveSetting{Name: "acks", Value: "1", SourceLocation: "application.yml:4"}},
		{"producers.shop", scenario.EffectiveSetting{Name: "linger.ms", Value: "7", SourceLocation: "test.yaml:6"}},
		// Setting acks=1 turns idempotence off.
		{"producers.shop", scenario.EffectiveSetting{Name: "enable.idempotence", Value: "false"}},
		{
			"producers.shop",
			scenario.EffectiveSetting{
				Name:           "bootstrap.servers",
				Value:          "kafka:9092",
				SourceLocation: "application.yml:7",
				Status:         kafkaconfig.NoEffectOnResults,
			},
		},
		{"producers.till", scenario.EffectiveSetting{Name: "linger.ms", Value: "10", DefaultSource: "franz-go"}},
		{
			"producers.till",
			scenario.EffectiveSetting{Name: "compression.type", Value: "snappy", DefaultSource: "franz-go"},
		},
		{
			"producers.till",
			scenario.EffectiveSetting{Name: "retry_backoff", Value: "1 s", SourceLocation: "test.yaml:7"},
		},
		// Expect no entry for buffer.memory, which franz-go does not have.
		{"producers.till", scenario.EffectiveSetting{}},
		{"producers.sums", scenario.EffectiveSetting{Name: "linger.ms", Value: "100", DefaultSource: "Kafka Streams"}},
		{"consumers.billing", scenario.EffectiveSetting{Name: "max.poll.records", Value: "9", SourceLocation: "--set"}},
		{
			"consumers.billing",
			scenario.EffectiveSetting{Name: "enable.auto.commit", Value: "false", DefaultSource: "Spring Boot"},
		},
		{
			"consumers.sums",
			scenario.EffectiveSetting{Name: "max.poll.records", Value: "1000", DefaultSource: "Kafka Streams"},
		},
	} {
		name := c.want.Name
		if name == "" {
			name = "buffer.memory"
		}
		got := effectiveSetting(s, c.path, name)
		if c.want.Status == kafkaconfig.NoEffectOnResults {
			messages.Check(t, name, got.StatusReason)
			got.StatusReason = ""
		}
		c.want.OwnName = c.want.Name
		c.want.OwnValue = c.want.Value
		if got != c.want {
			t.Errorf("%s of %s: %+v, want %+v", name, c.path, got, c.want)
		}
	}
	summary, hasFiles := s.SummarizeSettingSources()
	if !hasFiles {
		t.Error("the imported files are not among the sources")
	}
	messages.Check(t, "summary", summary)
}

// Each value that `kafkasim settings` lists must be the simulated value, so setting it explicitly
// must not change the scenario's hash.
func TestEffectiveSettingsMatchSimulatedValues(t *testing.T) {
	t.Parallel()
	const set = "producers.web.config.acks=1"
	before := mustParse(t, allSectionsScenario, set)
	checked := 0
	for _, owner := range before.EffectiveSettings() {
		for _, e := range owner.Settings {
			path := fmt.Sprintf("%s.config.%s", owner.ComponentPaths[0], e.Name)
			switch {
			case e.Name == "reconnect.backoff.ms", // Setting it changes reconnect.backoff.max.ms.
				e.Name == "auto.offset.reset" && e.DefaultSource == "franz-go",       // Setting it ends its rewinding.
				e.Name == "members" && e.Value == "0",                                // Only an autoscaler starts a group without members.
				e.Name == "max.poll.records" && e.Value == fmt.Sprint(math.MaxInt64): // franz-go has no limit.
				continue
			case e.IsScenarioKey:
				path = owner.ComponentPaths[0] + "." + e.Name
			case strings.Contains(e.Name, "_"):
				path = fmt.Sprintf("%s.client_options.%s", owner.ComponentPaths[0], e.Name)
			}
			spec, problems := Scenario("test.yaml", []byte(allSectionsScenario), Options{
				Overrides: append(mustParseOverrides(t, set), scenario.Override{Path: path, Value: e.Value}),
			})
			if len(problems) > 0 {
				t.Errorf("%s=%s is rejected: %v", path, e.Value, problems)
				continue
			}
			checked++
			if spec.SHA256 != before.SHA256 {
				t.Errorf("%s=%s is another scenario", path, e.Value)
			}
		}
	}
	if checked < 100 {
		t.Errorf("only %d settings could be said", checked)
	}
}
