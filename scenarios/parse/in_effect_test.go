package parse

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// inEffect is a setting as `kafkasim settings` has it; the empty one where there is none.
func inEffect(s *scenario.Spec, path, name string) scenario.InEffect {
	for _, of := range s.InEffect() {
		if i := slices.IndexFunc(of.Settings, func(e scenario.InEffect) bool { return e.Name == name }); i >= 0 && slices.Contains(of.Paths, path) {
			return of.Settings[i]
		}
	}
	return scenario.InEffect{}
}

// Each setting says where it comes from, whichever way it came.
func TestWhereSettingsComeFrom(t *testing.T) {
	t.Parallel()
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
	s, problems := withFiles(source, files, scenario.Override{Path: "consumers.billing.config.max.poll.records", Value: "9"}, scenario.Override{Path: "topics.copies-2.config.segment.ms", Value: "5000"})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for _, c := range []struct {
		path string
		want scenario.InEffect
	}{
		{"cluster", scenario.InEffect{Name: "num.io.threads", Value: "4", From: "test.yaml:3"}},
		{"cluster", scenario.InEffect{Name: "log.retention.hours", Value: "24", From: "kafka.yaml:8"}},
		{"cluster", scenario.InEffect{Name: "num.network.threads", Value: "3", Default: "Kafka"}},
		{"topics.orders", scenario.InEffect{Name: "retention.ms", Value: "86400000", From: "kafka.yaml:8"}},
		{"topics.copies-1", scenario.InEffect{Name: "segment.ms", Value: "604800000", Default: "Kafka"}},
		{"topics.copies-2", scenario.InEffect{Name: "segment.ms", Value: "5000", From: "--set"}},
		{"producers.shop", scenario.InEffect{Name: "acks", Value: "1", From: "application.yml:4"}},
		{"producers.shop", scenario.InEffect{Name: "linger.ms", Value: "7", From: "test.yaml:6"}},
		{"producers.shop", scenario.InEffect{Name: "enable.idempotence", Value: "false"}}, // as acks has it
		{"producers.shop", scenario.InEffect{Name: "bootstrap.servers", Value: "kafka:9092", From: "application.yml:7", Status: kafkaconfig.Harmless, Reason: "Names, addresses and paths do not change timing or durability"}},
		{"producers.till", scenario.InEffect{Name: "linger.ms", Value: "10", Default: "franz-go"}},
		{"producers.till", scenario.InEffect{Name: "compression.type", Value: "snappy", Default: "franz-go"}},
		{"producers.till", scenario.InEffect{Name: "retry_backoff", Value: "1 s", From: "test.yaml:7"}},
		{"producers.till", scenario.InEffect{}}, // it has no buffer.memory
		{"producers.sums", scenario.InEffect{Name: "linger.ms", Value: "100", Default: "Kafka Streams"}},
		{"consumers.billing", scenario.InEffect{Name: "max.poll.records", Value: "9", From: "--set"}},
		{"consumers.billing", scenario.InEffect{Name: "enable.auto.commit", Value: "false", Default: "Spring Boot"}},
		{"consumers.sums", scenario.InEffect{Name: "max.poll.records", Value: "1000", Default: "Kafka Streams"}},
	} {
		name := c.want.Name
		if name == "" {
			name = "buffer.memory"
		}
		if got := inEffect(s, c.path, name); got != c.want {
			t.Errorf("%s of %s: %+v, want %+v", name, c.path, got, c.want)
		}
	}
	const want = "3 from this scenario, 1 from kafka.yaml, 2 from --set, 1 from application.yml, the rest are defaults"
	if words, files := s.Basis(); words != want || !files {
		t.Errorf("the scenario rests on %q, want %q", words, want)
	}
}

// What is listed is what is simulated: said in the scenario it changes nothing.
func TestSettingsInEffectAreSimulated(t *testing.T) {
	t.Parallel()
	const set = "producers.web.config.acks=1"
	before := mustParse(t, plentiful, set)
	said := 0
	for _, of := range before.InEffect() {
		for _, e := range of.Settings {
			path := fmt.Sprintf("%s.config.%s", of.Paths[0], e.Name)
			if strings.Contains(e.Name, "_") {
				path = fmt.Sprintf("%s.client_options.%s", of.Paths[0], e.Name)
			}
			spec, problems := Scenario("test.yaml", []byte(plentiful), Options{Overrides: append(overrides(t, set), scenario.Override{Path: path, Value: e.Value})})
			if len(problems) > 0 || e.Name == "reconnect.backoff.ms" { // which said alone is the longest wait too
				continue
			}
			if said++; spec.SHA256 != before.SHA256 {
				t.Errorf("%s=%s is another scenario", path, e.Value)
			}
		}
	}
	if said < 100 {
		t.Errorf("only %d settings could be said", said)
	}
}
