package parse

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// configFilesScenario imports all its Kafka settings from files.
const configFilesScenario = `scenario: own
duration: 1 min
cluster: {brokers: 3, config: {file: server.properties, log.retention.hours: 48}}
topics: [{name: orders}]
producers:
  - {name: shop, topic: orders, rate: 10/s, record_size: 1 KiB, config: {file: producer.properties, linger.ms: 5}}
consumers:
  - {group: billing, topics: [orders], members: 2, processing: {time: 1 ms}, config: {file: consumer.properties}}
`

// readSettingsTestdata reads a file from testdata/settings.
func readSettingsTestdata(name string) ([]byte, error) {
	return os.ReadFile(filepath.Join("testdata/settings", name))
}

// parseWithFiles parses a scenario that can read the given in-memory files.
func parseWithFiles(
	source string,
	files map[string]string,
	set ...scenario.Override,
) (*scenario.Spec, []scenario.Problem) {
	return Scenario("test.yaml", []byte(source), Options{Overrides: set, ReadFile: func(name string) ([]byte, error) {
		if text, ok := files[name]; ok {
			return []byte(text), nil
		}
		return nil, fmt.Errorf("there is no %s", name)
	}})
}

func mustParseFiles(t *testing.T, source string, read ReadFile, set ...string) *scenario.Spec {
	t.Helper()
	spec, problems := Scenario("test.yaml", []byte(source), Options{
		Overrides: mustParseOverrides(t, set...), ReadFile: read,
	})
	if len(problems) > 0 {
		t.Fatalf("Scenario finds problems:\n%s", RenderProblems([]byte(source), problems))
	}
	return spec
}

// Real broker and client configuration files can be imported. Relevant settings are applied, and
// one warning lists the rest.
func TestImportsSettingsFromPropertiesFiles(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	s := mustParseFiles(t, configFilesScenario, readSettingsTestdata)
	topic := &s.Topics[0]
	if topic.Partitions != 4 || topic.ReplicationFactor != 3 || topic.Config.MinInsyncReplicas != 2 ||
		topic.Config.FlushTime != time.Second {
		t.Errorf("the topic does not have the cluster's defaults: %+v", topic)
	}
	if topic.Config.RetentionTime != 48*time.Hour {
		t.Errorf("retention is %v; the scenario's own 48 hours come first", topic.Config.RetentionTime)
	}
	if p := &s.Producers[0].Config; p.Linger != 5*time.Millisecond || !p.Transactional || p.CompressionRatio == 1 {
		t.Errorf("producer %+v", p)
	}
	g := &s.Groups[0]
	if g.Protocol != scenario.Cooperative || g.Config.SessionTimeout != 30*time.Second ||
		g.Commit != scenario.CommitAfterProcessing {
		t.Errorf("group %+v", g)
	}
	checkWarning(t, messages, "harmless settings", s.Warnings, "setting_harmless")
}

func TestInlineSettingsEqualImportedSettings(t *testing.T) {
	t.Parallel()
	pasted := configFilesScenario
	for _, file := range []string{"server.properties", "producer.properties", "consumer.properties"} {
		source, err := readSettingsTestdata(file)
		if err != nil {
			t.Fatal(err)
		}
		var entries []string
		err = importer.EachProperty(source, func(name, value string, _ int) {
			if !strings.Contains(configFilesScenario, name+":") && !kafkaconfig.IsRemovedInKafka4(name) {
				entries = append(entries, fmt.Sprintf("%s: %q", name, value))
			}
		})
		if err != nil {
			t.Fatal(err)
		}
		pasted = strings.Replace(pasted, "file: "+file, strings.Join(entries, ", "), 1)
	}
	a := mustParseFiles(t, configFilesScenario, readSettingsTestdata)
	b := mustParse(t, pasted)
	if a.SHA256 != b.SHA256 {
		t.Error(cmp.Diff(a, b))
	}
}

// One application file can configure several clients, using prefixes or a framework's names.
func TestImportsSeveralClientsFromOneFile(t *testing.T) {
	t.Parallel()
	const clients = `scenario: clients
duration: 1 min
cluster: {brokers: 3, config: {file: broker.env}}
topics: [{name: orders, partitions: 1, replication_factor: 3}]
producers: [{name: shop, topic: orders, rate: 10/s, record_size: 1 KiB, config: {file: app.properties}}]
consumers: [{group: billing, topics: [orders], members: 2, processing: {time: 1 ms}, config: {file: app.properties}}]
`
	const env = "KAFKA_LOG_RETENTION_HOURS=24\nKAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a:9092\n"
	for name, app := range map[string]string{
		"clients of one application": "request.timeout.ms=20000\nproducer.acks=1\nproducer.batch.size=32768\n" +
			"consumer.heartbeat.interval.ms=2000\nadmin.retries=1",
		"Spring Boot": "spring.application.name=shop\nspring.kafka.bootstrap-servers=a:9092\n" +
			"spring.kafka.properties.request.timeout.ms=20000\nspring.kafka.producer.acks=1\n" +
			"spring.kafka.producer.batch-size=32KB\nspring.kafka.consumer.heartbeat-interval=2s\n" +
			"spring.kafka.consumer.properties.fetch.min.bytes=1\nserver.port=8080",
	} {
		files := map[string]string{"broker.env": env, "app.properties": app}
		s, problems := parseWithFiles(clients, files)
		if len(problems) > 0 {
			t.Errorf("%s: %v", name, problems)
			continue
		}
		p := &s.Producers[0].Config
		g := &s.Groups[0].Config
		if p.Acks != scenario.AcksLeader || p.BatchSize != 32*unit.KiB || p.RequestTimeout != 20*time.Second ||
			g.HeartbeatInterval != 2*time.Second || g.RequestTimeout != 20*time.Second {
			t.Errorf("%s: producer %+v, group %+v", name, p, g)
		}
		if s.Topics[0].Config.RetentionTime != 24*time.Hour {
			t.Errorf("the environment of a broker is not read: %v", s.Topics[0].Config.RetentionTime)
		}
		if reparsed, problems := Scenario("again.yaml", []byte(clients),
			Options{ReadFile: ReadFiles(s.Files)}); len(problems) > 0 || reparsed.SHA256 != s.SHA256 {
			t.Errorf("%s: what is kept means something else: %v, %+v", name, problems, s.Files)
		}
	}
}

func TestScenarioKeysOverrideFrameworkDefaults(t *testing.T) {
	t.Parallel()
	for file, app := range map[string]string{
		"spring.properties":  "spring.kafka.consumer.max-poll-records=20\nspring.kafka.listener.concurrency=7",
		"streams.properties": "application.id=billing\nnum.stream.threads=7\nmax.poll.records=20",
		"quarkus.properties": "mp.messaging.incoming.in.max.poll.records=20\n" +
			"mp.messaging.incoming.in.session.timeout.ms=20000\nmp.messaging.incoming.in.partitions=7",
	} {
		for protocol, want := range map[string]scenario.Protocol{
			"eager": scenario.Eager, "cooperative": scenario.Cooperative, "consumer": scenario.ConsumerProtocol,
		} {
			keys := "members: 2, protocol: " + protocol + ", commit: after_processing, config: {file: " + file + "},"
			s, problems := parseWithFiles(strings.Replace(smallScenario, "members: 2,", keys, 1),
				map[string]string{file: app})
			if len(problems) > 0 {
				t.Errorf("%s: %v", file, problems)
			} else if g := &s.Groups[0]; g.Members != 2 || g.Protocol != want ||
				g.Commit != scenario.CommitAfterProcessing || g.Config.MaxPollRecords != 20 {
				t.Errorf("%s: the group is %+v", file, g)
			}
		}
		goClient := strings.Replace(smallScenario, "members: 2,",
			"members: 2, client: franz-go, config: {file: "+file+"},", 1)
		if _, problems := parseWithFiles(goClient, map[string]string{file: app}); len(problems) > 0 {
			t.Errorf("%s for franz-go: %v", file, problems)
		}
	}
}

// scenarioWithClusterConfig returns smallScenario with the given cluster config, which is on line
// 3.
func scenarioWithClusterConfig(config string) string {
	return strings.Replace(smallScenario, "{brokers: 3,", "{config: {"+config+"}, brokers: 3,", 1)
}

// An error in an imported file is reported with its line number, and a setting that affects the
// results is never silently ignored.
func TestReportsErrorsInSettingsFiles(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for file, location := range map[string]string{
		"\nmin.insync.replicas=two":   "test.yaml:3:26: server.properties:2:",
		"min.insync.replica=2":        "server.properties:1:",
		"linger.ms=5":                 "server.properties:1:",
		"compression.type=zstd":       "server.properties:1:",
		repeatLine(40_000, "a%d=1\n"): "2001",
	} {
		_, problems := parseWithFiles(scenarioWithClusterConfig("file: server.properties"),
			map[string]string{"server.properties": file})
		checkSingleProblem(t, messages, fmt.Sprintf("%.40s", file), problems)
		checkLocation(t, problems, location)
	}
	if _, problems := parseWithFiles(scenarioWithClusterConfig("file: server.properties, compression.type: producer"),
		map[string]string{"server.properties": "compression.type=zstd"}); len(problems) > 0 {
		t.Errorf("a setting beside file does not come first: %v", problems)
	}
	if _, problems := Scenario("test.yaml", []byte(scenarioWithClusterConfig("fetch.max.bytes: 104857600")),
		Options{}); len(problems) > 0 {
		t.Errorf("a limit that nothing reaches is refused: %v", problems)
	}
	_, problems := parseWithFiles(scenarioWithClusterConfig("file: other.properties"), nil)
	checkSingleProblem(t, messages, "a missing file", problems)
	_, problems = Scenario("stdin", []byte(scenarioWithClusterConfig("file: x")), Options{})
	checkSingleProblem(t, messages, "a scenario from stdin", problems)
}

// An inline setting overrides the file even if the file uses a synonym with another unit.
func TestInlineSettingsOverrideSynonymsInFile(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		file, inline string
		want         func(*scenario.TopicConfig) time.Duration
	}{
		{
			"log.retention.ms=604800000",
			"log.retention.hours: 1",
			func(c *scenario.TopicConfig) time.Duration { return c.RetentionTime },
		},
		{
			"log.retention.ms=604800000",
			"log.retention.minutes: 60",
			func(c *scenario.TopicConfig) time.Duration { return c.RetentionTime },
		},
		{
			"log.retention.minutes=30\nlog.retention.hours=5",
			"log.retention.hours: 1",
			func(c *scenario.TopicConfig) time.Duration { return c.RetentionTime },
		},
		{
			"log.retention.hours=5",
			"log.retention.ms: 3600000",
			func(c *scenario.TopicConfig) time.Duration { return c.RetentionTime },
		},
		{
			"log.roll.ms=60000",
			"log.roll.hours: 1",
			func(c *scenario.TopicConfig) time.Duration { return c.SegmentTime },
		},
		{
			"log.flush.interval.ms=60000",
			"log.flush.scheduler.interval.ms: 3600000",
			func(c *scenario.TopicConfig) time.Duration { return c.FlushTime },
		},
	} {
		s, problems := parseWithFiles(scenarioWithClusterConfig("file: x, "+c.inline), map[string]string{"x": c.file})
		if len(problems) > 0 {
			t.Errorf("%s: %v", c.inline, problems)
		} else if got := c.want(&s.Topics[0].Config); got != time.Hour {
			t.Errorf("%s beside %q means %v", c.inline, c.file, got)
		}
	}
	s, problems := parseWithFiles(scenarioWithClusterConfig("file: x"), map[string]string{
		"x": "log.retention.hours=1\nlog.retention.minutes=30",
	})
	if len(problems) > 0 || s.Topics[0].Config.RetentionTime != 30*time.Minute {
		t.Errorf("within a file the finest unit counts: %v", problems)
	}
}

func TestLibrdkafkaSettingSuggestsKafkaName(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const pasted = "request.required.acks: all, socket.keepalive.enable: true, log.connection.close: false"
	_, problems := Scenario("test.yaml",
		[]byte(strings.Replace(smallScenario, "rate: 10/s,", "rate: 10/s, config: {"+pasted+"},", 1)), Options{})
	checkSingleProblem(t, messages, pasted, problems)
}

// A group's protocol and commit mode are derived from its settings, unless the scenario sets those
// keys.
func TestGroupProtocolAndCommitModeFollowKafkaSettings(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for config, want := range map[string]struct {
		protocol scenario.Protocol
		commit   scenario.CommitMode
	}{
		"": {scenario.Eager, scenario.CommitAfterProcessing},
		"partition.assignment.strategy: cooperative-sticky": {
			scenario.Cooperative, scenario.CommitAfterProcessing,
		},
		"partition.assignment.strategy: 'range,cooperative-sticky'": {scenario.Eager, scenario.CommitAfterProcessing},
		"group.protocol: classic, enable.auto.commit: true":         {scenario.Eager, scenario.CommitAfterProcessing},
		"group.protocol: consumer, enable.auto.commit: false": {
			scenario.ConsumerProtocol, scenario.CommitAfterEachPoll,
		},
	} {
		s := mustParse(t, strings.Replace(smallScenario, "members: 2,", "members: 2, config: {"+config+"},", 1))
		if g := &s.Groups[0]; g.Protocol != want.protocol || g.Commit != want.commit {
			t.Errorf("%q: protocol %v, commit %v", config, g.Protocol, g.Commit)
		}
	}
	inFile := strings.Replace(smallScenario, "members: 2,", "members: 2, protocol: cooperative, config: {file: x},", 1)
	s, problems := parseWithFiles(inFile, map[string]string{"x": "group.protocol=consumer"})
	if len(problems) > 0 || s.Groups[0].Protocol != scenario.Cooperative {
		t.Errorf("a group's own protocol does not come before that of a file: %v", problems)
	}
	for _, keys := range []string{
		"protocol: eager, config: {partition.assignment.strategy: cooperative-sticky}",
		"protocol: eager, config: {group.protocol: consumer}",
		"commit: after_processing, config: {enable.auto.commit: false}",
	} {
		checkSingleProblem(t, messages, keys,
			mustReject(t, strings.Replace(smallScenario, "members: 2,", "members: 2, "+keys+",", 1)))
	}
}

// Some settings are left out of the scenario hash when they have their default value. Any other
// value, including 0, must change the hash.
func TestSettingWithValueZeroChangesScenarioHash(t *testing.T) {
	t.Parallel()
	baseHash := mustParse(t, smallScenario).SHA256
	for _, set := range []string{
		"topics.0.config.flush.ms=0",
		"producers.0.config.socket.connection.setup.timeout.ms=0",
		"topics.0.config.max.message.bytes=0",
	} {
		if mustParse(t, smallScenario, set).SHA256 == baseHash {
			t.Errorf("%s means what a scenario without it means", set)
		}
	}
}

func TestDefaultValuedSettingsAreListedButNotHashed(t *testing.T) {
	t.Parallel()
	const plain = `scenario: settings
duration: 1 s
cluster: {brokers: 1}
topics: [{name: events, partitions: 1, replication_factor: 1}]
`
	const withDefaults = `scenario: settings
duration: 1 s
cluster: {brokers: 1, config: {broker.session.timeout.ms: "9000", log.flush.interval.messages: 9223372036854775807}}
topics: [{name: events, partitions: 1, replication_factor: 1, config: {min.insync.replicas: 1}}]
`
	without, problems := Scenario("settings.yaml", []byte(plain), Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	with, problems := Scenario("settings.yaml", []byte(withDefaults), Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	positions := cmpopts.IgnoreFields(scenario.Setting{}, "Line", "Column", "ValueLine", "ValueColumn")
	want := []scenario.Setting{
		{Name: "broker.session.timeout.ms", Value: "9000"},
		{Name: "log.flush.interval.messages", Value: "9223372036854775807"},
	}
	if diff := cmp.Diff(want, with.Clusters[0].Settings, positions); diff != "" {
		t.Errorf("the cluster's settings (-want +got):\n%s", diff)
	}
	want = []scenario.Setting{{Name: "min.insync.replicas", Value: "1"}}
	if diff := cmp.Diff(want, with.Topics[0].Settings, positions); diff != "" {
		t.Errorf("the topic's settings (-want +got):\n%s", diff)
	}
	if with.SHA256 != without.SHA256 {
		t.Error("settings that mean what is the default change the hash of the scenario")
	}
}
