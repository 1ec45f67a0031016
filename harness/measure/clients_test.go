package measure

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// mixedClientsScenario has a librdkafka group, and a share group that cannot process every fifth record.
const mixedClientsScenario = `scenario: mixed
duration: 4 s
drain: 30 s
warmup: 0 s
cluster:
  kafka: "4.3"
  brokers: 1
  controllers: 0
  hardware: container
  config:
    offsets.topic.replication.factor: 1
    offsets.topic.num.partitions: 1
    share.coordinator.state.topic.replication.factor: 1
    share.coordinator.state.topic.min.isr: 1
    share.coordinator.state.topic.num.partitions: 1
topics: [{name: jobs, partitions: 1, replication_factor: 1}, {name: events, partitions: 2, replication_factor: 1}]
producers:
  - {name: scheduler, topic: jobs, client: librdkafka, rate: 25/s, record_size: 200 B}
  - {name: playback, topic: events, client: librdkafka, instances: 2, rate: 50/s, record_size: 200 B}
consumers:
  - {group: readers, topics: [events], client: librdkafka, members: 1, protocol: cooperative, commit: after_each_poll, processing: {time: 2 ms, batch: 10, threads: 2}, config: {auto.offset.reset: earliest}}
  - {group: workers, topics: [jobs], protocol: share, members: 1, processing: {time: 1 ms, failures: {share: 20 %, lasts: forever}}, config: {share.delivery.count.limit: 2, share.auto.offset.reset: earliest}}
`

func TestRealLibrdkafkaAndShareGroup(t *testing.T) {
	set, err := Measure(t.Context(), mustParseScenario(t, mixedClientsScenario), realKafkaOptions(t))
	if err != nil {
		t.Fatal(err)
	}
	poison := singleMetricValue(t, set, "records.retried")
	if !(poison >= 1 && poison <= 45) { // The count is Poisson with a mean of 20 and a standard deviation of 4.5.
		t.Errorf("%v records failed, want about 20", poison)
	}
	for name, want := range map[string]float64{
		"records.delivered":                        singleMetricValue(t, set, "records.generated") - poison,
		"records.lost.skipped{producer=scheduler}": poison,
		"records.duplicated.consumed":              0,
	} {
		if got := singleMetricValue(t, set, name); got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
	// Without the commits from the offsets topic, this lag would grow to all of the topic's records.
	lag, _ := set.Metric("lag.committed{group=readers}")
	peak, all := lag.PerRunValues("max")[0], singleMetricValue(t, set, "records.generated{topic=events}")
	if !(peak <= 0.9*all) {
		t.Errorf("the committed lag reached %v of %v records", peak, all)
	}
}

func TestCheckRejectsFeaturesThatClientProgramsLack(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	if err := Check(mustParseScenario(t, mixedClientsScenario)); err != nil {
		t.Errorf("a scenario that can be measured: %v", err)
	}
	for _, c := range []struct{ from, to string }{
		{"lasts: forever", "lasts: 1 s"},
		{"time: 1 ms", "time: 1 ms, on_failure: dead_letter"},
		{"protocol: share", "protocol: share, forward: events"},
		{"group: readers", "group: readers, forward: jobs"},
	} {
		checkUnsupported(t, messages, c.to, strings.Replace(mixedClientsScenario, c.from, c.to, 1))
	}
}

func TestOnlyCommitsAreDecodedFromOffsetsTopic(t *testing.T) {
	t.Parallel()
	a := &admin{spec: mustParseScenario(t, mixedClientsScenario)}
	key := func(version int16, topic string) []byte {
		return (&kmsg.OffsetCommitKey{Version: version, Group: "readers-1", Topic: topic, Partition: 1}).AppendTo(nil)
	}
	value := (&kmsg.OffsetCommitValue{Version: 3, Offset: 42}).AppendTo(nil)
	group, commit := a.decodeOffsetCommit(&kgo.Record{Key: key(1, "events"), Value: value, Timestamp: time.Unix(0, 7)})
	want := (journal.Entry{Kind: journal.OffsetCommitted, AtUnixNanos: 7, TopicIndex: 1, Partition: 1, Offset: 42})
	if group != "readers-1" || commit != want {
		t.Errorf("group %q committed %+v, want %+v", group, commit, want)
	}
	for name, record := range map[string]*kgo.Record{
		"a tombstone":     {Key: key(1, "events")},
		"member metadata": {Key: key(5, "events"), Value: value},
		"another topic":   {Key: key(1, warmupTopic), Value: value},
	} {
		if group, _ := a.decodeOffsetCommit(record); group != "" {
			t.Errorf("%s was decoded as a commit", name)
		}
	}
}
