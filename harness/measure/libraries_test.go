package measure

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// A libraryUse is a producer and a group of one library. The keys are added to their entries.
type libraryUse struct{ client, producerKeys, groupKeys string }

// librariesScenario returns a scenario in which use i has the topic, producer and group "appI".
func librariesScenario(uses ...libraryUse) string {
	var topics, producers, groups []string
	for i, u := range uses {
		topics = append(topics, fmt.Sprintf("{name: app%d, partitions: 2, replication_factor: 1}", i))
		producers = append(
			producers, fmt.Sprintf("{name: app%d, topic: app%[1]d, rate: 20/s, record_size: 200 B, client: %s, %s}",
				i, u.client, u.producerKeys),
		)
		groups = append(groups,
			fmt.Sprintf("{group: app%d, topics: [app%[1]d], members: 1, client: %s, %s}", i, u.client, u.groupKeys))
	}
	return fmt.Sprintf(`scenario: libraries
duration: 2 s
drain: 30 s
warmup: 0 s
cluster: {kafka: "4.3", brokers: 1, controllers: 0, hardware: container, config: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1}}
topics: [%s]
producers: [%s]
consumers: [%s]
`, strings.Join(topics, ", "), strings.Join(producers, ", "), strings.Join(groups, ", "))
}

// Each producer gets a setting that shows in the result: a linger that makes its records wait, or acks=0,
// which needs the logs to resolve the offsets.
func TestRealLibrariesDeliverEveryRecord(t *testing.T) {
	const (
		processing = "processing: {time: 1 ms}, "
		python     = processing + "config: {auto_offset_reset: earliest}"
	)
	uses := []libraryUse{
		{
			"sarama",
			"config: {Producer.Flush.Frequency: 400ms}",
			processing + "config: {Consumer.Offsets.Initial: OffsetOldest}",
		},
		{"kafka-go", "config: {BatchTimeout: 400ms}", processing + "config: {MaxWait: 500ms}"},
		{`kafka-python, client_version: "2.0.2"`, "config: {linger_ms: 400}", python},
		{"kafka-python", "config: {linger_ms: 400}", python},
		{"aiokafka", "config: {linger_ms: 400}", python},
		{"kafkajs", "config: {acks: 0}", processing + "config: {fromBeginning: true, maxWaitTimeInMs: 500}"},
	}
	set, err := Measure(t.Context(), mustParseScenario(t, librariesScenario(uses...)), realKafkaOptions(t))
	if err != nil {
		t.Fatal(err)
	}
	for i, u := range uses {
		label := fmt.Sprintf("{topic=app%d}", i)
		generated := singleMetricValue(t, set, "records.generated"+label)
		for name, want := range map[string]float64{
			"records.acked":               generated,
			"records.delivered":           generated,
			"records.truncated":           0,
			"records.duplicated.consumed": 0,
		} {
			if got := singleMetricValue(t, set, name+label); got != want {
				t.Errorf("%s: %s is %v, want %v", u.client, name, got, want)
			}
		}
		if stall := singleMetricValue(t, set, "produce.stall"+label); u.client != "kafkajs" && !(stall > 0.35) {
			t.Errorf("%s: the longest wait was %v s, want the linger of 0.4 s", u.client, stall)
		}
	}
}

func TestCheckRejectsWhatLibraryProgramsCannotRun(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const keys, processing = "instances: 1", "processing: {time: 1 ms}"
	for name, u := range map[string]libraryUse{
		"version":      {`kafka-python, client_version: "2.1.5"`, keys, processing},
		"transactions": {"kafka-python", "transactions: {every: 1 s}", processing},
		"partitioner":  {"librdkafka", "partitioner: avoid_unavailable", processing},
		"codec":        {"aiokafka", "config: {compression_type: zstd}", processing},
		"threads":      {"kafka-go", keys, "processing: {time: 1 ms, threads: 2}"},
		"batch":        {"kafkajs", keys, "processing: {time: 1 ms, batch: 10}"},
		"at most once": {"sarama", keys, processing + ", delivery: at_most_once"},
	} {
		checkUnsupported(t, messages, name, librariesScenario(u))
	}
	compressed := librariesScenario(libraryUse{"kafkajs", keys, processing})
	checkUnsupported(t, messages, "codec of the input",
		strings.Replace(compressed, "kafkajs", "java, config: {compression.type: zstd}", 1))
}

func TestOnlyGenerationsWithMembersAreDecoded(t *testing.T) {
	t.Parallel()
	key := (&kmsg.GroupMetadataKey{Version: groupMetadataKeyVersion, Group: "readers-1"}).AppendTo(nil)
	value := kmsg.GroupMetadataValue{Version: 3, Generation: 7}
	if group, _ := decodeGeneration(&kgo.Record{Key: key, Value: value.AppendTo(nil)}); group != "" {
		t.Error("an empty group counts as a completed rebalance")
	}
	value.Members = make([]kmsg.GroupMetadataValueMember, 1)
	group, e := decodeGeneration(&kgo.Record{Key: key, Value: value.AppendTo(nil)})
	if group != "readers-1" || e.GroupGeneration != 7 || e.Partition >= 0 {
		t.Errorf("group %q has the entry %+v, want generation 7 without a partition", group, e)
	}
}
