package gate

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestDetectedClientIsNoChangeFromAnEarlierBaseline(t *testing.T) {
	t.Parallel()
	const text = `scenario: s
duration: 1 min
cluster: {brokers: 3, kafka: "3.9"}
topics: [{name: t, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB, config: {file: app.yml}}]
`
	mustParseWith := func(read parse.ReadFile, overrides ...string) *scenario.Spec {
		options := parse.Options{ReadFile: read}
		for _, text := range overrides {
			path, value, _ := strings.Cut(text, "=")
			options.Overrides = append(options.Overrides, scenario.Override{Path: path, Value: value})
		}
		spec, problems := parse.Scenario("s.yaml", []byte(text), options)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		return spec
	}
	// This is how commit fe3d8a6 stored the file.
	entry := &BaselineEntry{Name: "s", Files: []scenario.File{{Name: "app.yml", Text: "producer.p/acks=1\n"}}}
	for _, c := range []struct {
		settings              string
		isUnchanged, isWeaker bool
	}{
		{"acks: 1, max_attempts: 3", true, false},
		{"acks: 1, linger.ms: 7", false, false},
		{"acks: 0", false, true},
	} {
		read := parse.ReadFiles([]scenario.File{
			{Name: "app.yml", Text: "kafka: {producer: {" + c.settings + "}}"},
			{Name: "go.mod", Text: "require github.com/segmentio/kafka-go v0.4.50"},
		})
		current, stored := mustParseWith(read), StoredScenario{entry, mustParseWith(parse.ReadFiles(entry.Files))}
		e := stored.EntryWithDetectedClients(current, mustParseWith(parse.WithoutDependencyFiles(read)))
		before := mustParseWith(parse.ReadFiles(e.Files), e.Overrides...)
		failures, _ := checkWithoutRuns([]CurrentScenario{{"s.yaml", before}}, []CurrentScenario{{"s.yaml", current}})
		if before.Producers[0].Client != scenario.KafkaGo || IsScenarioUnchanged(before, current) != c.isUnchanged ||
			(len(failures) > 0) != c.isWeaker {
			t.Errorf("%s: compared with %+v, the failures are %v", c.settings, e, failures)
		}
	}
}
