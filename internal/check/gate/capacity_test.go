package gate

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// The mean rate is 2,000/s, and a week of it needs 1.2 TB. The group processes about 4,000/s.
const dayScenario = `scenario: day
duration: 24 h
cluster: {brokers: 3, controllers: 3, racks: 3, hardware: {profile: m7g.large, disk: 2000 GiB}}
topics:
  - {name: orders, partitions: 12, replication_factor: 3, config: {min.insync.replicas: 2, retention.ms: 604800000}}
producers:
  - name: shop
    topic: orders
    record_size: 1 KB
    keys: {count: 1000000}
    rate: {shape: diurnal, peak: 3000/s, peak_to_trough: 3} # rate
consumers:
  - group: billing
    topics: [orders]
    members: 4
    processing: 1 ms # time
objectives: [max(lag.time) < 3 min]
`

func TestCalculatedFindings(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	addTopic := func(keys string) []string {
		return []string{"topics:\n", "topics:\n  - {name: refunds, partitions: 2, " + keys + "}\n"}
	}
	offsetsReplicas := func(count string) []string {
		return []string{"racks: 3,", "racks: 3, config: {offsets.topic.replication.factor: " + count + "},"}
	}
	scaled := func(threshold string) []string {
		return []string{"members: 4", "autoscaler: {kind: keda, min: 1, max: 6, lag_threshold: " + threshold + "}"}
	}
	pollLimit := func(millis string) []string {
		return []string{"members: 4", "members: 4\n    config: {max.poll.interval.ms: " + millis + "}"}
	}
	const threeGroups = "  - {group: more-*, count: 3, topics: [orders], members: 4, processing: 1 ms}\n"
	// 120 MB/s at the peak.
	busy := []string{
		"1 KB", "40 KB", "604800000", "60000", "brokers: 3", "brokers: 10", "disk: 2000 GiB", "network: 100 MB/s",
	}

	for _, c := range []struct {
		name         string
		both, change []string // replacements in both versions, and then in the new one
		want         Severity
	}{
		{"a smaller disk that suffices", nil, []string{"2000 GiB", "1300 GiB"}, SeverityInfo},
		{"a small disk", nil, []string{"2000 GiB", "1000 GiB"}, SeverityFailure},
		{"a longer retention", nil, []string{"604800000", "1814400000"}, SeverityFailure},
		{"a record above the limit", nil, []string{"retention.ms", "max.message.bytes: 900, retention.ms"}, SeverityFailure},
		{
			"a guessed record above the limit",
			[]string{"1 KB", "1 KB # guess: x"},
			[]string{"retention.ms", "max.message.bytes: 900, retention.ms"},
			SeverityInfo,
		},
		{"no retention limit", nil, []string{"604800000", "-1"}, SeverityFailure},
		{"a small disk at a guessed rate", []string{"# rate", "# guess: x"}, []string{"2000 GiB", "100 GiB"}, SeverityInfo},
		{"a disk that was too small", []string{"2000 GiB", "900 GiB"}, []string{"900 GiB", "1000 GiB"}, SeverityInfo},
		{"an even smaller disk", []string{"2000 GiB", "900 GiB"}, []string{"900 GiB", "500 GiB"}, SeverityFailure},
		{
			"a disk above its objective",
			[]string{"3 min]", "3 min, max(disk.used) < 80%]"},
			[]string{"2000 GiB", "1300 GiB"},
			SeverityFailure,
		},

		{"more consumers", nil, []string{"members: 4", "members: 6"}, SeverityInfo},
		{"too few for the day", nil, []string{"members: 4", "members: 1"}, SeverityFailure},
		{"too few for the peak", nil, []string{"1 ms", "1.6 ms"}, SeverityFailure},
		{"a lag that the objective allows", []string{"3 min", "6 h"}, []string{"1 ms", "1.6 ms"}, SeverityInfo},
		{"a peak without an objective", []string{"max(lag.time) < 3 min", ""}, []string{"1 ms", "1.6 ms"}, SeverityInfo},
		{"consumers without partitions", []string{"members: 4", "members: 99"}, []string{"1 ms", "7 ms"}, SeverityFailure},
		{"a guessed time", []string{"# time", "# guess: x"}, []string{"members: 4", "members: 1"}, SeverityInfo},
		{"a guessed rate", []string{"# rate", "# guess: x"}, []string{"members: 4", "members: 1"}, SeverityInfo},
		{"a guessed share", []string{"# rate", "# guess: x [share]"}, []string{"members: 4", "members: 1"}, SeverityInfo},
		{"a renamed slow group", []string{"members: 4", "members: 1"}, []string{"billing", "invoices"}, SeverityInfo},
		{"a slow group that improves", []string{"1 ms", "3 ms"}, []string{"3 ms", "1.6 ms"}, SeverityInfo},

		{"a short poll interval", nil, pollLimit("1000"), SeverityInfo},
		{"a poll interval below a full poll", nil, pollLimit("400"), SeverityFailure},
		{"polls that a fetch cannot fill", nil, pollLimit("400, max.partition.fetch.bytes: 100000"), SeverityInfo},

		{"a higher lag target", scaled("100"), []string{"100}", "10000}"}, SeverityInfo},
		{"a lag target beyond the objective", scaled("100"), []string{"100}", "20000000}"}, SeverityFailure},
		{
			"a lag target that rare checkpoints reach",
			append(scaled("100"), "topics: [orders]", "topics: [orders]\n    state: {size: 1 MB, checkpoint: 30 min}"),
			[]string{"100}", "1500000}"},
			SeverityInfo,
		},
		{"a lag target that was too high", scaled("20000000"), []string{"20000000", "30000000"}, SeverityInfo},
		{"a high lag target above enough pods", scaled("100"), []string{"1, max", "4, max", "100}", "20000000}"}, SeverityInfo},

		{"more brokers", busy, []string{"brokers: 10", "brokers: 12"}, SeverityInfo},
		{"too few brokers", busy, []string{"brokers: 10", "brokers: 3"}, SeverityFailure},
		{
			"too few without a zone",
			slices.Concat(busy, []string{"consumers:\n", "consumers:\n" + threeGroups}),
			[]string{"brokers: 10", "brokers: 8"},
			SeverityFailure,
		},

		{"a safe topic", nil, addTopic("replication_factor: 3, config: {min.insync.replicas: 2}"), SeverityInfo},
		{"a topic with one replica", nil, addTopic("replication_factor: 1"), SeverityFailure},
		{"a topic with a lower minimum", nil, addTopic("replication_factor: 3"), SeverityFailure},
		{
			"a topic like the others",
			[]string{"min.insync.replicas: 2", "min.insync.replicas: 1"},
			addTopic("replication_factor: 3"), SeverityNotice,
		},
		{
			"a topic on the only broker",
			[]string{"brokers: 3, controllers: 3, racks: 3", "brokers: 1", "factor: 3", "factor: 1", "replicas: 2", "replicas: 1"},
			addTopic("replication_factor: 1"), SeverityNotice,
		},

		{"offsets with one replica", nil, offsetsReplicas("1"), SeverityFailure},
		{"offsets with two replicas", nil, offsetsReplicas("2"), SeverityFailure},
		{"offsets that had one replica", offsetsReplicas("1"), []string{"members: 4", "members: 6"}, SeverityInfo},
		{"offsets with more replicas", offsetsReplicas("1"), []string{"factor: 1", "factor: 2"}, SeverityInfo},

		{"fewer partitions", nil, []string{"partitions: 12", "partitions: 8"}, SeverityFailure},
		{"more partitions with keys", nil, []string{"partitions: 12", "partitions: 24"}, SeverityNotice},
		{"more without keys", []string{"keys:", "# keys:"}, []string{"partitions: 12", "partitions: 24"}, SeverityInfo},
	} {
		before := strings.NewReplacer(c.both...).Replace(dayScenario)
		after := strings.NewReplacer(c.change...).Replace(before)
		if before == after {
			t.Fatalf("%s changes nothing", c.name)
		}

		was := mustParse(t, before)
		entry := NewEntry("day.yaml", was, nil, nil)
		changes, _ := MatchWithBaseline(
			[]StoredScenario{{&entry, was}},
			[]CurrentScenario{{"day.yaml", mustParse(t, after)}},
		)

		got := SeverityInfo
		var texts []string
		for _, f := range changes[0].Calculated {
			got = max(got, f.Severity)
			texts = append(texts, f.Message)
		}
		if got != c.want {
			t.Errorf("%s: got severity %d, want %d: %q", c.name, got, c.want, texts)
		}
		if len(texts) > 0 {
			messages.Check(t, c.name, strings.Join(texts, "\n"))
		}
	}
}
