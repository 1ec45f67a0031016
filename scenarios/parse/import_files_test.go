package parse

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Spec stores the files that its scenario imports, so the scenario can be parsed again without
// the original files.
func TestSpecStoresImportedFiles(t *testing.T) {
	t.Parallel()
	const source = `scenario: files
duration: 1 min
cluster: {from: settings/kafka.yaml, hardware: machine.yaml, config: {file: settings/server.properties, log.roll.hours: 3}}
topics: [{from: settings/topics.yaml}]
producers:
  - {name: shop, topic: orders, rate: {shape: trace, file: day.csv}, record_size: 1 KiB, config: {file: settings/producer.properties}}
consumers:
  - {group: billing, topics: [orders], autoscaler: {from: autoscalers/scaledobject.yaml}, processing: {time: 1 ms}, config: {file: settings/consumer.properties}}
  - {group: audit, topics: [orders], autoscaler: {from: autoscalers/hpa.yaml}, processing: {time: 1 ms}}
  - {group: search, topics: [orders], autoscaler: {from: autoscalers/target-tracking.json, min: 2, max: 4}, processing: {time: 1 ms}}
`
	read := func(name string) ([]byte, error) {
		switch name {
		case "day.csv":
			return []byte("time;rate\r\n0;10\r\n30;20\r\n"), nil
		case "machine.yaml":
			return []byte("profile: container\ncores: 3\n"), nil
		}
		return os.ReadFile(filepath.Join("testdata", name))
	}
	spec := mustParseFiles(t, source, read, "topics.orders.config.min.insync.replicas=1")
	reparsed, problems := Scenario("again.yaml", []byte(spec.Text), Options{
		Overrides: spec.Overrides, ReadFile: ReadFiles(spec.Files),
	})
	if len(problems) > 0 || reparsed.SHA256 != spec.SHA256 {
		t.Fatalf("it means something else: %v", problems)
	}
	texts := make(map[string]string)
	for i, f := range spec.Files {
		texts[f.Name] = f.Text
		if f != reparsed.Files[i] {
			t.Errorf("%s is kept as\n%s\nand then as\n%s", f.Name, f.Text, reparsed.Files[i].Text)
		}
		if strings.Contains(f.Text, "swordfish") {
			t.Errorf("%s has a password:\n%s", f.Name, f.Text)
		}
	}
	if len(texts) != 10 {
		t.Errorf("%d files are kept, want 10", len(texts))
	}
	for name, want := range map[string]string{
		"settings/consumer.properties": `auto.commit.interval.ms=5000
auto.offset.reset=earliest
enable.auto.commit=true
fetch.max.bytes=52428800
fetch.max.wait.ms=500
fetch.min.bytes=1
heartbeat.interval.ms=10000
isolation.level=read_uncommitted
max.partition.fetch.bytes=1048576
max.poll.interval.ms=300000
max.poll.records=500
partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor
request.timeout.ms=40000
retry.backoff.max.ms=1000
retry.backoff.ms=100
security.protocol=SASL_SSL
session.timeout.ms=30000
`,
		"settings/topics.yaml": `kind: KafkaTopic
metadata:
  labels:
    strimzi.io/cluster: orders
  name: orders
spec:
  config:
    retention.ms: 604800000
    segment.bytes: 1073741824
  partitions: 12
  replicas: 3
---
kind: KafkaTopic
metadata:
  labels:
    strimzi.io/cluster: orders
  name: customers-by-id
spec:
  topicName: customers_by_id
  config:
    cleanup.policy: compact
    min.cleanable.dirty.ratio: 0.1
---
kind: KafkaTopic
metadata:
  labels:
    strimzi.io/cluster: orders
  name: consumer-offsets---84e7a678d08f4bd226872e5cdd4eb527fadc1c6a
spec:
  topicName: __consumer_offsets
  partitions: 50
  replicas: 3
`,
		"machine.yaml": "profile: container\ncores: 3\n",
		"day.csv":      "time;rate\n0;10\n30;20\n",
	} {
		if texts[name] != want {
			t.Errorf("%s is kept as\n%s\nwant\n%s", name, texts[name], want)
		}
	}
}

// A Strimzi cluster is imported with its topics, and keys next to from: take precedence.
func TestImportsStrimziClusterAndTopics(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const source = `scenario: strimzi
duration: 1 min
cluster: {from: kafka.yaml}
topics: [{from: topics.yaml, config: {segment.ms: 1000}}]
`
	s := mustParseFiles(t, source, readSettingsTestdata, "topics.orders.partitions=24",
		"cluster.config.min.insync.replicas=1")
	c := &s.Clusters[0]
	if c.Version != scenario.V41 || len(c.Brokers) != 4 || c.Controllers != 3 || c.Brokers[1].Rack != "eu-1a" ||
		c.Brokers[2].Rack != "eu-1b" {
		t.Errorf("cluster %+v", c)
	}
	if len(s.Topics) != 2 {
		t.Fatalf("topics %+v", s.Topics)
	}
	orders := &s.Topics[0]
	customers := &s.Topics[1]
	if orders.Name != "orders" || orders.Partitions != 24 || orders.ReplicationFactor != 3 ||
		orders.Config.MinInsyncReplicas != 1 || orders.Config.SegmentTime.Seconds() != 1 {
		t.Errorf("topic %+v", orders)
	}
	if customers.Name != "customers_by_id" || customers.Partitions != 1 || customers.ReplicationFactor != 3 ||
		customers.Config.RetentionTime != scenario.Forever {
		t.Errorf("topic %+v", customers)
	}
	checkProblems(t, messages, "warnings", s.Warnings)
}

func TestReportsErrorsInStrimziManifests(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const pool = "kind: KafkaNodePool\nspec: {replicas: 3, roles: [controller, broker]}\n"
	const spread = "kind: Kafka\nspec: {kafka: {rack: {topologyKey: zone}}}\n---\nkind: KafkaNodePool\n" +
		"spec: {replicas: 3, roles: [broker], " +
		"template: {pod: {topologySpreadConstraints: [{topologyKey: zone, minDomains: 3}]}}}\n"
	s, problems := parseWithFiles(strings.Replace(smallScenario, "{brokers: 3, racks: [east, west, north]}",
		"{from: x.yaml}", 1), map[string]string{"x.yaml": spread})
	if len(problems) > 0 || len(s.Clusters[0].Racks()) != 3 {
		t.Errorf("brokers that are spread over three zones: %v", problems)
	}
	for _, c := range []struct {
		cluster, file string
		isRejected    bool
		location      string
	}{
		{"{from: x.yaml}", "kind: Kafka\nspec: {kafka: {version: 4.1.0}}\n", true, ""},
		{"{from: x.yaml}", "kind: Deployment\n", true, ""},
		{"{from: x.yaml}", "kind: Kafka\nspec: {kafka: {version: {{ .Values.kafka }}}}\n", true, "x.yaml:2:"},
		{"{from: x.yaml}", "kind: Kafka\n---\nkind: Kafka\n", true, "x.yaml:3:1:"},
		{"{from: x.yaml}", "kind: Kafka\nspec: {kafka: {version: 3.1.0}}\n---\n" + pool, true, "x.yaml:2:25:"},
		{
			"{from: x.yaml}",
			"kind: Kafka\nspec: {kafka: {config: {min.insync.replicas: two}}}\n---\n" + pool,
			true,
			"x.yaml:2:25:",
		},
		{"{from: x.yaml, kafka: 4.3}", "kind: Kafka\nspec: {kafka: {version: 3.1.0}}\n---\n" + pool, false, ""},
		{
			"{from: x.yaml}",
			"kind: Kafka\nmetadata: {name: shop}\n---\nkind: KafkaNodePool\n" +
				"metadata: {labels: {strimzi.io/cluster: lab}}\nspec: {replicas: 3, roles: [broker]}\n",
			true,
			"",
		},
		{"{from: x.yaml}", "kind: KafkaNodePool\nspec: {replicas: 3.0, roles: [broker]}\n", true, "x.yaml:2:18:"},
		{"{from: x.yaml, brokers: 5}", "kind: Kafka\nspec: {kafka: {version: 4.1.0}}\n", false, ""},
		{"{from: y.yaml}", "", true, ""},
	} {
		_, problems := parseWithFiles(strings.Replace(smallScenario, "{brokers: 3, racks: [east, west, north]}",
			c.cluster, 1), map[string]string{"x.yaml": c.file})
		if c.isRejected {
			checkSingleProblem(t, messages, c.cluster+" "+c.file, problems)
			checkLocation(t, problems, c.location)
		} else if len(problems) > 0 {
			t.Errorf("%s with %q: %v", c.cluster, c.file, problems)
		}
	}
}

// Any file is either imported or rejected with problems. Parsing again from the copy stored in the
// Spec must give the same scenario hash.
func FuzzImportedFiles(f *testing.F) {
	for _, name := range []string{
		"server.properties", "producer.properties", "consumer.properties", "kafka.yaml", "topics.yaml",
	} {
		source, err := readSettingsTestdata(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(source)
	}
	for _, framework := range []string{
		"spring-boot", "spring-cloud-stream", "quarkus", "connect", "applications", "containers",
	} {
		archive, err := txtar.ParseFile("testdata/frameworks/" + framework + ".txtar")
		if err != nil {
			f.Fatal(err)
		}
		for _, file := range archive.Files[:len(archive.Files)-1] {
			f.Add(file.Data)
		}
	}
	f.Add([]byte("kind: List\nitems: [{kind: Kafka, spec: {kafka: {replicas: 3}}}, {kind: KafkaTopic}, " +
		"{kind: KafkaNodePool, spec: []}]"))
	f.Add([]byte("a\\\n\\u00\nacks=\\\\all\n\\"))
	f.Fuzz(func(t *testing.T, source []byte) {
		for _, text := range []string{
			scenarioWithClusterConfig("file: x"),
			strings.Replace(smallScenario, "rate: 10/s,", "rate: 10/s, config: {file: x},", 1),
			strings.Replace(smallScenario, "members: 2,", "members: 2, config: {file: x},", 1),
			strings.Replace(smallScenario, "{brokers: 3,", "{from: x,", 1),
			strings.Replace(smallScenario, "topics:\n", "topics:\n  - {from: x}\n", 1),
		} {
			spec, problems := Scenario("fuzz.yaml", []byte(text), Options{
				ReadFile: func(string) ([]byte, error) { return source, nil },
			})
			if (spec == nil) == (len(problems) == 0) {
				t.Fatalf("spec %v with %d problems", spec != nil, len(problems))
			}
			if spec == nil {
				continue
			}
			checkSpecInvariants(t, spec)
			if reparsed, problems := Scenario("again.yaml", []byte(text),
				Options{ReadFile: ReadFiles(spec.Files)}); len(problems) > 0 || reparsed.SHA256 != spec.SHA256 {
				t.Errorf("what is kept means something else: %v\n%s", problems, spec.Files[0].Text)
			}
		}
	})
}
