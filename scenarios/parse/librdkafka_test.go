package parse

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// parseClients parses a scenario with further keys for its producer and group, and one file, "app".
func parseClients(producer, group, file string, overrides ...scenario.Override) (*scenario.Spec, []scenario.Problem) {
	text := fmt.Sprintf(`scenario: s
duration: 1 min
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB, %s}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}, %s}]
`, producer, group)
	return Scenario("s.yaml", []byte(text), Options{
		Overrides: overrides, ReadFile: ReadFiles([]scenario.File{{Name: "app", Text: file}}),
	})
}

func TestLibrdkafkaSynonymsAndDerivedDefaults(t *testing.T) {
	s, problems := parseClients(
		"client: librdkafka, config: {request.required.acks: 1, queue.buffering.max.ms: 7.5, delivery.timeout.ms: 0}",
		"client: librdkafka, delivery: at_least_once, config: {auto.offset.reset: smallest}", "", scenario.Override{
			Path: "producers.p.config.acks", Value: "all",
		},
	)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	c := &s.Producers[0].Config
	if c.Acks != scenario.AcksAll || c.Idempotence || c.Librdkafka.StickyLinger != 15*time.Millisecond ||
		c.DeliveryTimeout != scenario.Forever {
		t.Errorf("producer: %+v", c)
	}
	g := &s.Groups[0]
	if g.StoresOffsetsBeforeProcessing() || !g.Config.ResetEarliest || !g.Config.ReadCommitted ||
		g.Config.MaxPollRecords != 1 {
		t.Errorf("group: %+v", g.Config)
	}
}

func TestLibrdkafkaProblemsShowTheCorrection(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, c := range [][2]string{
		{"buffer.memory: 1000", ""},
		{"message.timeout.mss: 1", ""},
		{"enable.idempotence: true, request.required.acks: 1", ""},
		{"linger.ms: 400000", ""},
		{"socket.max.fails: 0", ""},
		{"partitioner: consistent", ""},
		{"", "fetch.max.wait.ms: 10"},
		{"", "max.poll.records: 10"},
		{"", "max.poll.interval.ms: 10000"},
		{"", "partition.assignment.strategy: sticky"},
	} {
		s, problems := parseClients("client: librdkafka, config: {"+c[0]+"}", "client: librdkafka, config: {"+c[1]+"}",
			"")
		if s != nil {
			problems = s.Warnings
		}
		checkProblems(t, messages, c[0]+c[1], problems)
	}
}

func TestImportedFileSelectsLibrdkafka(t *testing.T) {
	for _, file := range []string{
		`{"Kafka": {"Producer": {"Acks": "Leader", "MessageTimeoutMs": 4000, "Partitioner": "Murmur2Random"}, "Consumer": {"EnableAutoOffsetStore": false}}}`,
		"topic.request.required.acks=1\ndelivery.timeout.ms=4000\nenable.auto.offset.store=false\n",
		"producer.acks=1\nproducer.message.timeout.ms=4000\nconsumer.enable.auto.offset.store=false\n",
		"KAFKA_ACKS=1\nKAFKA_MESSAGE_TIMEOUT_MS=4000\nKAFKA_ENABLE_AUTO_OFFSET_STORE=False\n",
	} {
		s, problems := parseClients("config: {file: app}", "config: {file: app}", file)
		if len(problems) > 0 {
			t.Fatal(file, problems)
		}
		c := &s.Producers[0].Config
		if s.UsesClient(scenario.Java) || c.Acks != scenario.AcksLeader || c.DeliveryTimeout != 4*time.Second ||
			s.Groups[0].StoresOffsetsBeforeProcessing() {
			t.Errorf("%s: got %v and %v", file, s.Producers[0].Settings, s.Groups[0].Settings)
		}
		if stored, err := WithOverrides(s, nil, ReadFiles(s.Files)); err != nil || stored.SHA256 != s.SHA256 {
			t.Errorf("the stored file %v has another meaning: %v", s.Files, err)
		}
	}
}

func TestScenarioWithJavaSettingsAndLibrdkafkaFileStillRuns(t *testing.T) {
	messages := golden.NewMessages(t)
	s, problems := parseClients("config: {file: app, max.block.ms: 0}", "", "request.required.acks=1\n")
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if p := &s.Producers[0]; p.Client != scenario.Java || p.Config.Acks != scenario.AcksLeader {
		t.Errorf("client %s, acks %v", p.Client.Name(), p.Config.Acks)
	}
	checkWarning(t, messages, "request.required.acks=1", caveatsOf(s), diag.ImportCaveat)
}

// Each of the 3 connections carries one partition, and therefore at most 1,000 / linger.ms requests per second.
func TestWarnsAboutQueuingLibrdkafkaRequests(t *testing.T) {
	for linger, want := range map[string]bool{"1": true, "5": false} {
		s, _ := parseClients("client: librdkafka, keys: {count: 100}, config: {linger.ms: "+linger+"}", "", "",
			scenario.Override{Path: "producers.p.rate", Value: "9000/s"})
		if got := hasWarningOfKind(s, "requests_may_queue"); got != want {
			t.Errorf("linger.ms=%s: %v", linger, s.Warnings)
		}
	}
}

func parseProducerConfig(t *testing.T, producerConfig string, files []scenario.File) *scenario.Spec {
	t.Helper()
	base, _ := parseClients("", "", "")
	s, err := WithOverrides(base, []scenario.Override{{Path: "producers.p.config", Value: producerConfig}},
		ReadFiles(files))
	if err != nil {
		t.Fatal(producerConfig, err)
	}
	if stored, err := WithOverrides(s, nil, ReadFiles(s.Files)); err != nil || stored.SHA256 != s.SHA256 ||
		strings.Contains(fmt.Sprint(s.Files), "hunter2") {
		t.Errorf("%s: the stored files %v have another meaning or a secret: %v", producerConfig, s.Files, err)
	}
	return s
}

func TestFileIsReadWithItsProfileFilesAndDependencies(t *testing.T) {
	messages := golden.NewMessages(t)
	files := []scenario.File{
		{Name: "net/appsettings.json", Text: `{"Kafka": {"Acks": "All", "LingerMs": 7}}`},
		{Name: "net/appsettings.Production.json", Text: `{"Kafka": {"Acks": "Leader", "SaslPassword": "hunter2"}}`},
		{Name: "application.properties", Text: "spring.kafka.producer.properties.linger.ms=7\n"},
		{Name: "application-eu.yml", Text: "spring: {kafka: {producer: {acks: 1}}}\n"},
		{Name: "js/config/default.json", Text: `{"kafka": {"linger.ms": 7}}`},
		{Name: "js/config/production.json", Text: `{"kafka": {"request.required.acks": 1}}`},
		{
			Name: "py/config.ini",
			Text: "[default]\nacks=all\nlinger.ms=7 ; tuned\n[producer]\nacks=1\n[consumer]\nacks=all\n",
		},
		{Name: "py/requirements.txt", Text: "confluent-kafka==2.6.0\n"},
		{Name: "go/config.yaml", Text: "kafka:\n  producer: {required_acks: WaitForLocal, flush_frequency: 7ms}\n"},
		{Name: "go/go.mod", Text: "require github.com/IBM/sarama v1.43.0\n"},
		{Name: "old/settings/kafka.env", Text: "KAFKA_LINGER_MS=7\n"},
		{Name: "old/requirements.txt", Text: "kafka-python==2.0.2\n"},
		{Name: "any/config.yaml", Text: "kafka: {linger_ms: 7}\n"},
		{Name: "any/requirements.txt", Text: "kafka-python\n"},
	}
	for config, want := range map[string]struct {
		values string
		caveat diag.Kind
	}{
		"{file: net/appsettings.json}":                      {"librdkafka true 7ms", ""},
		"{file: net/appsettings.json, profile: Production}": {"librdkafka true 7ms", ""},
		"{file: net/appsettings.Production.json}":           {"librdkafka true 7ms", ""},
		"{file: net/appsettings.json, profile: Prodution}":  {"librdkafka false 7ms", diag.ImportCaveat},
		"{file: application.properties, profile: eu}":       {"java true 7ms", ""},
		"{file: js/config/default.json}":                    {"librdkafka true 7ms", ""},
		"{file: py/config.ini}":                             {"librdkafka true 7ms", ""},
		"{file: go/config.yaml}":                            {"sarama true 7ms", "client_version_differs"},
		"{file: old/settings/kafka.env}":                    {"kafka-python true 7ms", ""},
		"{file: any/config.yaml}":                           {"kafka-python false 7ms", diag.ImportCaveat},
	} {
		s := parseProducerConfig(t, config, files)
		p := &s.Producers[0]
		got := fmt.Sprintf("%s %t %v", p.Client.Name(), p.Config.Acks == scenario.AcksLeader, p.Config.Linger)
		if got != want.values {
			t.Errorf("%s: got %s, want %s", config, got, want.values)
		}
		checkWarning(t, messages, config, caveatsOf(s), want.caveat)
	}
}

func TestOverriddenClientConvertsSettings(t *testing.T) {
	messages := golden.NewMessages(t)
	switchTo := func(client, producer, group string) *scenario.Spec {
		s, problems := parseClients(producer, group, "", scenario.Override{Path: "producers.p.client", Value: client},
			scenario.Override{Path: "consumers.g.client", Value: client})
		if len(problems) > 0 {
			t.Fatal(client, problems)
		}
		return s
	}
	const producer, group = "client: librdkafka, config: {request.required.acks: 1, message.timeout.ms: 4000, " +
		"queue.buffering.max.kbytes: 2048}", "client: librdkafka, config: {enable.auto.offset.store: false}"
	s := switchTo("java", producer, group)
	if c := &s.Producers[0].Config; c.DeliveryTimeout != 4*time.Second || c.BufferMemory != 2<<20 {
		t.Errorf("java: %+v", c)
	}
	checkWarning(t, messages, "java", caveatsOf(s), diag.ImportCaveat)
	s = switchTo("franz-go", producer, group)
	if s.Producers[0].Config.Acks != scenario.AcksLeader {
		t.Errorf("franz-go: %v", s.Producers[0].Settings)
	}
	s = switchTo("librdkafka", "config: {buffer.memory: 2097152, max.block.ms: 0}", "config: {max.poll.records: 20}")
	if s.Producers[0].Config.BufferMemory != 2<<20 || s.Groups[0].Config.MaxPollRecords != 20 {
		t.Errorf("librdkafka: %v, %+v", s.Producers[0].Settings, s.Groups[0].Config)
	}
}

func TestOverriddenAutoscalerRangeMovesMembers(t *testing.T) {
	s, problems := parseClients("", "autoscaler: {kind: hpa, metric: cpu, target: 70 %, min: 1, max: 3}",
		"", scenario.Override{Path: "consumers.g.autoscaler.min", Value: "2"})
	if len(problems) > 0 || s.Groups[0].Members != 2 {
		t.Errorf("the group does not start with 2 members: %v", problems)
	}
}

func TestYearsWarnThatConsumersDoNotCrash(t *testing.T) {
	for client, want := range map[string]bool{"librdkafka": true, "java": false} {
		s, _ := parseClients("", "client: "+client, "")
		got := s.ExtendedToYears(1).AmbiguityWarnings()
		if strings.Contains(fmt.Sprint(got), "consumer_crash") != want {
			t.Errorf("%s: %v", client, got)
		}
	}
}
