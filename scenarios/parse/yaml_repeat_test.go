package parse

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// repeatedEntriesScenario returns a scenario whose topics, producers and groups use count.
func repeatedEntriesScenario(t *testing.T) string {
	t.Helper()
	source, err := os.ReadFile("testdata/in-few-lines.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return string(source)
}

func TestCountKeyExpandsToNumberedEntries(t *testing.T) {
	t.Parallel()
	s := mustParse(t, repeatedEntriesScenario(t))
	if len(s.Topics) != 31 || len(s.Producers) != 31 || len(s.Groups) != 31 {
		t.Fatalf("%d topics, %d producers, %d groups; want 31 of each", len(s.Topics), len(s.Producers), len(s.Groups))
	}
	for i := range 30 {
		topic := &s.Topics[i]
		producer := &s.Producers[i]
		group := &s.Groups[i]
		if topic.Name != fmt.Sprintf("events-%d", i+1) || topic.Partitions != 24 {
			t.Errorf("topic %d is %+v", i, topic)
		}
		if producer.Name != fmt.Sprintf("service-%d", i+1) || !slices.Equal(producer.TopicIndexes(), []int{i}) ||
			producer.Rate.Peak != 60_000 {
			t.Errorf("producer %d is %+v", i, producer)
		}
		if group.Name != fmt.Sprintf("router-%d", i+1) || !slices.Equal(group.Topics, []int{i, 30}) {
			t.Errorf("group %d is %+v", i, group)
		}
	}
	if gateway, archive := &s.Producers[30], &s.Groups[30]; len(gateway.Topics) != 31 || len(archive.Topics) != 30 {
		t.Errorf("without a count they have %d and %d topics, want 31 and 30", len(gateway.Topics), len(archive.Topics))
	}
	if s.Faults[0].Target.Topic != 6 || s.Faults[1].Target.Group != 2 {
		t.Errorf("targets %+v, %+v", s.Faults[0].Target, s.Faults[1].Target)
	}
	changed := mustParse(t,
		strings.Replace(repeatedEntriesScenario(t), "topic: events-*", "topics: [events-*, errors]", 1),
		"producers.service-*.config.transactional.id=x")
	// Each message about the 30 repeated producers must appear once, plus the unrelated messages.
	if len(changed.Warnings) != 2 || len(changed.UnsupportedBy(scenario.BatchModel)) != 2 {
		t.Errorf("what is alike is not said once: %v, %v", changed.Warnings, changed.Unsupported)
	}
}

func TestCountKeyIsEquivalentToExplicitEntries(t *testing.T) {
	t.Parallel()
	const head = "scenario: x\nduration: 1 min\ncluster: {brokers: 1}\n"
	short := mustParse(t, head+`topics: [{name: t*-x, count: 2, partitions: 1, replication_factor: 1}]
producers: [{name: p-*, count: 2, topic: t*-x, rate: 1/s, record_size: 1 KiB}]
`)
	long := mustParse(t,
		head+
			`topics: [{name: t1-x, partitions: 1, replication_factor: 1}, {name: t2-x, partitions: 1, replication_factor: 1}]
producers: [{name: p-1, topic: t1-x, rate: 1/s, record_size: 1 KiB}, {name: p-2, topic: t2-x, rate: 1/s, record_size: 1 KiB}]
`)
	if short.SHA256 != long.SHA256 {
		t.Errorf("%+v\n%+v", short, long)
	}
}

// For a list entry repeated with count:, an override can name one copy (events-7) or the pattern
// for all copies (events-*). The override of one copy wins, regardless of order.
func TestOverridesOfRepeatedEntries(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	source := repeatedEntriesScenario(t)
	s := mustParse(t, source, "topics.events-7.partitions=48", "topics.events-7.config.min.insync.replicas=2",
		"topics.events-*.partitions=12",
		"topics.events-*.count=31", "producers.service-*.count=31", "consumers.router-*.count=31",
		"producers.service-31.rate={shape: diurnal, peak: 1 MB/s, peak_to_trough: 5}",
		"consumers.archive.topics=[events-30]")
	if a, b, c := s.Topics[5].Partitions, s.Topics[6].Partitions,
		s.Topics[30].Partitions; a != 12 || b != 48 || c != 12 {
		t.Errorf("partitions %d, %d, %d; want 12, 48, 12", a, b, c)
	}
	if a, b := s.Topics[5].Config.MinInsyncReplicas, s.Topics[6].Config.MinInsyncReplicas; a != 1 || b != 2 {
		t.Errorf("min.insync.replicas %d, %d; want 1, 2", a, b)
	}
	p := &s.Producers[30]
	if p.Topic != 30 || p.Rate.Shape != scenario.DiurnalRate || p.Rate.Peak != 1000 ||
		s.Producers[29].Rate.Shape != scenario.ConstantRate {
		t.Errorf("the last producer is %+v", p)
	}
	for _, set := range []string{
		"topics.events-31.partitions=1",
		"topics.events-07.partitions=1",
		"topics.events-7.partitions=x",
		"topics.events-7.count=3",
		"topics.events-*.partitions=x",
	} {
		checkSingleProblem(t, messages, set, mustReject(t, source, set))
	}
}

// This test would take minutes if names were looked up by linear search.
func TestManyEntriesParseQuickly(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	s := mustParse(t, `scenario: many
duration: 1 h
cluster: {brokers: 100}
topics: [{name: t-*, count: 10000, partitions: 3, replication_factor: 3}]
producers: [{name: p-*, count: 10000, topic: t-*, rate: 1/s, record_size: 1 KiB, config: {acks: all}}]
consumers:
  - {group: g-*, count: 10000, topics: [t-*], members: 1, processing: {time: 1 ms}}
  - {group: all, topics: [t-*], members: 1, processing: {time: 1 ms}}
`)
	if len(s.Groups) != 10_001 || len(s.Groups[10_000].Topics) != 10_000 {
		t.Errorf("%d groups", len(s.Groups))
	}
}

func BenchmarkParseLargeCluster(b *testing.B) {
	source := []byte(`scenario: large
duration: 24 h
cluster: {brokers: 4000, hardware: i3en.2xlarge}
topics: [{name: t-*, count: 800, partitions: 30, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p-*, count: 1800, topics: [t-1], rate: {shape: diurnal, peak: 1 MB/s, peak_to_trough: 5}, record_size: 1 KiB, config: {acks: 1}}]
consumers: [{group: g-*, count: 1800, topics: [t-1], members: 5, processing: {time: 0.4 ms}}]
`)
	b.ReportAllocs()
	for b.Loop() {
		if _, problems := Scenario("large.yaml", source, Options{}); len(problems) > 0 {
			b.Fatal(problems[0])
		}
	}
}
